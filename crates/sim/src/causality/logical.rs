//! Four logical clocks for any activation of any run. The simulator computes them for display; nodes never see them.
//!
//! The Lamport and vector clocks come from the trace. The dotted version vector is the activation's dot plus the vector
//! of its past. For the interval tree clock, the nodes split the unit interval before the run; each activation is an
//! event, a message carries the sender's stamp at the end of its activation, and the receiver joins that stamp.
//!
//! Environment events tick no clock, and have none of the four.

use std::fmt;

use crate::NodeId;
use crate::causality::stamp::dotted::Dvv;
use crate::causality::stamp::itc::Stamp;
use crate::causality::stamp::version::{Dot, VersionVector};
use crate::ids::EventId;
use crate::trace::{Cause, Trace};

/// Interval tree clocks are computed only for this many events, because each depends on all earlier events.
pub const MAX_EVENTS: usize = 200_000;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Clocks {
    pub lamport: u32,
    pub vector: VersionVector,
    /// The dotted version vector: this activation, and what had happened before it.
    pub dotted: Dvv,
    /// The interval tree clock; `None` for an event beyond [`MAX_EVENTS`].
    pub tree: Option<Stamp>,
}

/// Prints one line per clock: `Lamport 4`, `vector {A:2, B:1}`, `dotted (A:2){A:1, B:1}`, `interval tree
/// ((1,0),(0,2,1))`.
impl fmt::Display for Clocks {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Lamport {}\nvector {}\ndotted {}", self.lamport, self.vector, self.dotted)?;
        self.tree.iter().try_for_each(|tree| write!(f, "\ninterval tree {tree}"))
    }
}

/// Computes and caches the logical clocks of a run's events. An edited run needs a new instance.
#[derive(Clone, Debug, Default)]
pub struct LogicalClocks {
    /// Each node's initial stamp, then its stamp after each activation.
    stamps: Vec<Vec<Stamp>>,
    /// The number of events processed so far.
    done: usize,
}

impl LogicalClocks {
    pub fn new() -> LogicalClocks {
        LogicalClocks::default()
    }

    /// The clocks of an event; `None` if there is no such event, or it ticks no clock.
    pub fn of(&mut self, trace: &Trace, id: EventId) -> Option<Clocks> {
        let event = trace.event(id).filter(|event| event.kind.is_activation())?;
        let vector = trace.version_vector(id);
        let own = u64::from(event.activation);
        let past: VersionVector = vector
            .iter()
            .map(|(by, count)| Dot { by, count: if by == id.node { own - 1 } else { count } })
            .collect();
        let dotted = Dvv::update(past, &VersionVector::new(), id.node);
        Some(Clocks { lamport: event.lamport, vector, dotted, tree: self.tree(trace, id).cloned() })
    }

    /// The node's interval tree clock after an activation. Computes and caches all earlier stamps.
    pub fn tree(&mut self, trace: &Trace, id: EventId) -> Option<&Stamp> {
        let event = trace.event(id).filter(|event| event.kind.is_activation())?;
        let lane = trace.nodes.index(id.node)?;
        if self.stamps.is_empty() {
            self.stamps = shared_out(trace.nodes.len()).into_iter().map(|stamp| vec![stamp]).collect();
        }
        while self.stamps[lane].len() <= event.activation as usize && self.done < MAX_EVENTS {
            let next = *trace.order.get(self.done)?;
            self.done += 1;
            self.proceed(trace, next);
        }
        self.stamps[lane].get(event.activation as usize)
    }

    fn proceed(&mut self, trace: &Trace, id: EventId) {
        let (Some(event), Some(lane)) = (trace.event(id), trace.nodes.index(id.node)) else { return };
        if !event.kind.is_activation() {
            return;
        }
        let received = match event.cause {
            Cause::Message(message) => trace.cause(id).and_then(|sent| {
                let sender = trace.nodes.index(message.node)?;
                self.stamps[sender].get(trace.event(sent)?.activation as usize).map(Stamp::peek)
            }),
            _ => None,
        };
        if let Some(before) = self.stamps[lane].last() {
            let after = received.map_or_else(|| before.event(), |received| before.join(&received).event());
            self.stamps[lane].push(after);
        }
    }
}

/// Forks the seed stamp into `count` stamps, as evenly as halving allows.
fn shared_out(count: usize) -> Vec<Stamp> {
    let mut stamps = vec![Stamp::seed()];
    while stamps.len() < count {
        let lacking = count - stamps.len();
        let forked = stamps.iter().enumerate().flat_map(|(index, stamp)| match index < lacking {
            true => <[Stamp; 2]>::from(stamp.fork()).to_vec(),
            false => vec![stamp.clone()],
        });
        stamps = forked.collect();
    }
    stamps
}

impl Trace {
    fn version_vector(&self, id: EventId) -> VersionVector {
        let entry = |(by, count): (NodeId, u32)| Dot { by, count: u64::from(count) };
        self.nodes.iter().zip(self.vector(id)).map(entry).collect()
    }
}
