//! A monitor for an invariant over the states of all servers that are up.

use lightcone_sim::monitor::{Monitor, Report, Seen};
use lightcone_sim::{NodeId, Protocol};

/// Describes the violation in these states, if there is one.
type Check<S> = fn(&[(NodeId, S)]) -> Option<String>;

/// Reports a violation when it appears, and again whenever its description changes.
#[derive(Clone)]
pub(crate) struct Invariant<S> {
    name: &'static str,
    check: Check<S>,
    /// Ordered by each server's last event.
    servers: Vec<(NodeId, S)>,
    violation: Option<String>,
}

impl<S> Invariant<S> {
    pub(crate) fn new(name: &'static str, check: Check<S>) -> Invariant<S> {
        Invariant { name, check, servers: Vec::new(), violation: None }
    }
}

impl<P: Protocol> Monitor<P> for Invariant<P::State> {
    fn name(&self) -> &'static str {
        self.name
    }

    fn observe(&mut self, seen: Seen<'_, P>, report: &mut Report<'_>) {
        let node = seen.event.node;
        self.servers.retain(|(other, _)| *other != node);
        let Some(state) = seen.state.filter(|_| !node.is_client()) else { return };
        self.servers.push((node, state.clone()));
        let violation = (self.check)(&self.servers);
        if violation != self.violation {
            self.violation.clone_from(&violation);
            if let Some(text) = violation {
                report.violated(text, []);
            }
        }
    }
}
