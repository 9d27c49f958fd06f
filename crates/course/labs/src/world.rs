//! Resolves a lab's event references to moments in a run.

use lightcone_sim::ids::EventId;
use lightcone_sim::order::Key;
use lightcone_sim::{ProtocolEntry, Scenario};

use crate::read::run;

pub fn moment_of(scenario: &Scenario, event: EventId, registry: &[ProtocolEntry]) -> Option<Key> {
    let entry = registry.iter().find(|entry| entry.name == scenario.protocol)?;
    run(entry, scenario).ok()?.trace().event(event).map(|event| event.key)
}
