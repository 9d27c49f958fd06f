//! Random faults. They are drawn before the run, so its events cannot affect them.
//!
//! Time is divided into slots of an eighth of the mean time between faults. Whether a fault begins in a slot, when, and
//! for how long depends only on the seed, the node or link, and the slot number. Each fault becomes script entries with
//! the ID [`EntryId::CHANCE`].

use serde::Serialize;

use crate::chance::{Chance, below};
use crate::ids::EntryId;
use crate::scenario::{Entry, How};
use crate::sorted::Set;
use crate::{Action, NodeId, Ns, Scenario};

/// The number of slots per mean time between faults.
const SLOTS_PER_MEAN_INTERVAL: u64 = 8;

/// A kind of fault that hits servers, or links between them, at random.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Fault {
    pub what: RandomFaultKind,
    /// The mean time between two such faults at one server, or on one direction of one link between two servers.
    pub every: Ns,
    /// The minimum duration or, for `RandomFaultKind::Clock`, the minimum size of the offset.
    pub min: Ns,
    /// The maximum duration; `None`: until the end of the run. For [`RandomFaultKind::Clock`], the maximum size of the
    /// offset.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub max: Option<Ns>,
    /// The duration of each step during the fault. Only for [`RandomFaultKind::Slow`].
    #[serde(skip_serializing_if = "is_zero")]
    pub step: Ns,
}

fn is_zero(span: &Ns) -> bool {
    *span == Ns::ZERO
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum RandomFaultKind {
    /// A server crashes, and restarts from its disk when the fault ends.
    Crash,
    /// A server crashes, and restarts with an empty disk when the fault ends.
    Amnesia,
    /// A server's process pauses while its clocks keep running.
    Pause,
    /// A server's machine is suspended, including its clocks.
    Suspend,
    /// A server takes [`Fault::step`] for each of its steps.
    Slow,
    /// One direction of a link between two servers is cut.
    Cut,
    /// A server's wall clock jumps to a random offset, positive or negative, from its monotonic clock.
    Clock,
    /// A server equivocates, or stops sending to one other server.
    Byzantine,
}

impl Fault {
    fn slot(&self) -> u64 {
        (self.every.0 / SLOTS_PER_MEAN_INTERVAL).max(1)
    }

    /// The number of random draws needed to schedule this fault up to `until`.
    pub(crate) fn draws(&self, servers: u16, until: Ns) -> u64 {
        let servers = u64::from(servers);
        let places = if self.what == RandomFaultKind::Cut { servers * (servers - 1) } else { servers };
        (until.0 / self.slot() + 1).saturating_mul(places)
    }

    /// The actions that begin and end one occurrence of the fault.
    fn actions(
        &self,
        node: NodeId,
        to: NodeId,
        lasts: u64,
        end: Option<Ns>,
        which: u64,
    ) -> [Option<Action>; 2] {
        let (how, field, value) = (How::Equivocate, None, None);
        match self.what {
            RandomFaultKind::Crash => [Some(Action::Crash { node }), Some(Action::Recover { node })],
            RandomFaultKind::Amnesia => [Some(Action::Amnesia { node }), Some(Action::Recover { node })],
            RandomFaultKind::Pause | RandomFaultKind::Suspend => {
                let vm = self.what == RandomFaultKind::Suspend;
                [Some(Action::Pause { node, vm }), Some(Action::Resume { node })]
            }
            RandomFaultKind::Slow => [self.step, Ns::ZERO].map(|step| Some(Action::Slow { node, step })),
            RandomFaultKind::Cut => [Some(Action::Cut { from: node, to, until: end }), None],
            RandomFaultKind::Clock => {
                let far = lasts as i64;
                let offset = Some(if which.is_multiple_of(2) { far } else { -far });
                [Some(Action::clock(node, offset, None)), None]
            }
            RandomFaultKind::Byzantine if which.is_multiple_of(2) && to != node => {
                let (how, to) = (How::Silent, Some(to));
                [Some(Action::Byzantine { node, how, to, field, value, until: end }), None]
            }
            RandomFaultKind::Byzantine => {
                [Some(Action::Byzantine { node, how, to: None, field, value, until: end }), None]
            }
        }
    }
}

/// The time at which the script ends `faults[index]`, if it does.
fn last_moment(scenario: &Scenario, index: u64) -> Option<Ns> {
    let ends = |entry: &&Entry| matches!(entry.action, Action::EndFaults { fault } if fault.is_none_or(|number| u64::from(number) == index + 1));
    // Random faults end at rank 0. If the `EndFaults` entry has a higher rank, end them 1 ns later, so that they do not
    // end before that entry acts.
    scenario.script.iter().filter(ends).map(|entry| entry.at + Ns(u64::from(entry.rank > 0))).min()
}

/// All random faults of a scenario, as entries of a script.
pub(crate) fn entries(scenario: &Scenario) -> Vec<Entry> {
    let chance = Chance::new(scenario.seed);
    let mut entries = Vec::new();
    // A node gets at most one random event per instant: a second one is delayed by a nanosecond.
    let mut taken = Set::new();
    for (fault, index) in scenario.faults.iter().zip(0..) {
        let (slot, last) = (fault.slot(), last_moment(scenario, index));
        let is_link = fault.what == RandomFaultKind::Cut;
        let servers = || (0..scenario.nodes).map(NodeId::server);
        let places = servers().flat_map(|from| servers().map(move |to| (from, to)));
        for (node, to) in places.filter(|(from, to)| (from == to) != is_link) {
            for number in 0..=scenario.until.0 / slot {
                let mut draw = chance.fault(node, to, index, number);
                if below(&mut draw, fault.every.0) >= slot {
                    continue;
                }
                let at = Ns(number * slot + below(&mut draw, slot));
                let lasts =
                    fault.min.0 + below(&mut draw, fault.max.unwrap_or_default().since(fault.min).0 + 1);
                let which = below(&mut draw, 1 << 32);
                let other = NodeId::server(below(&mut draw, u64::from(scenario.nodes)) as u16);
                // The trace records a cut link as an event on the receiver's lane.
                let (felt, to) = if is_link { (to, to) } else { (node, other) };
                let mut free = |mut at: Ns| {
                    while !taken.insert((felt, at)) {
                        at = at + Ns(1);
                    }
                    at
                };
                let at = free(at);
                let end = fault.max.map(|_| free(at + Ns(lasts.max(1))));
                let end = match last {
                    Some(last) if at >= last => continue,
                    Some(last) if end.is_none_or(|end| end > last) => Some(free(last)),
                    _ => end,
                };
                let [begins, ends] = fault.actions(node, to, lasts, end, which);
                let ends = end.zip(ends);
                for (at, action) in begins.map(|begins| (at, begins)).into_iter().chain(ends) {
                    entries.push(Entry { id: EntryId::CHANCE, at, rank: 0, action });
                }
            }
        }
    }
    entries
}
