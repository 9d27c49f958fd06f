//! *Only a proposed value may be learned* (§2).

use lightcone_sim::monitor::{Monitor, Report, Seen};
use lightcone_sim::sorted::Set;

use super::{Fast, State};
use crate::paxos::messages::{Op, Value};

#[derive(Clone, Debug, Default)]
pub(super) struct Validity {
    proposed: Set<Value>,
    is_broken: bool,
}

impl Monitor<Fast> for Validity {
    fn name(&self) -> &'static str {
        "validity"
    }

    fn observe(&mut self, seen: Seen<'_, Fast>, report: &mut Report<'_>) {
        if let Some(Op::Propose(value)) = seen.asked {
            self.proposed.insert(value.clone());
        }
        let Some(value) = seen.state.and_then(State::learned) else { return };
        if !self.is_broken && !self.proposed.contains(value) {
            self.is_broken = true;
            report.violated(format!("{} learned {value}, which no client proposed.", seen.event.node), []);
        }
    }
}
