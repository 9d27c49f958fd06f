//! State invariants for the explorer.

use itertools::Itertools;
use lightcone_building_blocks::txn::outcome::TxnOutcome;
use lightcone_sim::NodeId;
use lightcone_sim::exploration::explored::{Broken, Explored, World};
use lightcone_sim::exploration::single_step::Local;

use super::monitors::CONSTRAINT;
use super::{STORE, State, TxnStore};

const COMMITTED: &str = "a transaction commits";

impl Explored for TxnStore {
    const PROPERTIES: &'static [&'static str] = &[CONSTRAINT];
    const LOOKS_AT_ALL: bool = true;
    const SOMETIMES: &'static [&'static str] = &[COMMITTED];

    fn always(&self, world: &World<'_, TxnStore>) -> Result<(), Broken> {
        let store = world.nodes.iter().find(|(node, _)| *node == STORE);
        // The constraint applies only from the first commit on.
        let disk = store.map(|(_, local)| &local.stable).filter(|disk| disk.commits > 0);
        match disk.and_then(|disk| self.broken(disk)) {
            Some(text) => Err(Broken { property: CONSTRAINT, text }),
            None => Ok(()),
        }
    }

    fn looks_alike(&self, one: &Local<TxnStore>, other: &Local<TxnStore>) -> bool {
        one.stable.items == other.stable.items
    }

    fn sometimes(&self, _: NodeId, local: &Local<TxnStore>) -> Vec<&'static str> {
        let is_committed = local.stable.ended.values().any(|(_, outcome)| *outcome == TxnOutcome::Committed);
        is_committed.then_some(COMMITTED).into_iter().collect_vec()
    }

    fn may_end(&self, world: &World<'_, TxnStore>) -> bool {
        !world
            .nodes
            .iter()
            .any(|(_, local)| matches!(&local.state, Some(State::Client(client)) if client.running.is_some()))
    }
}
