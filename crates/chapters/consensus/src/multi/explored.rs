//! State invariants for the explorer.

use std::hash::{DefaultHasher, Hash, Hasher};

use itertools::Itertools;
use lightcone_building_blocks::replicated::{Index, command_text as text, store};
use lightcone_sim::NodeId;
use lightcone_sim::exploration::explored::{Explored, Milestone, Object};
use lightcone_sim::exploration::single_step::Local;

use super::{Multi, Role, State};

/// Only one command is chosen in each slot (§2.1).
const ONE_COMMAND: &str = "one command a slot";

const ELECTED: &str = "a server leads";
const CHOSEN: &str = "a command is chosen";

impl Explored for Multi {
    const PROPERTIES: &'static [&'static str] = &[ONE_COMMAND];
    const SOMETIMES: &'static [&'static str] = &[ELECTED, CHOSEN];
    const OBJECT: Option<Object<Multi>> = Some(store);

    fn milestones(&self, me: NodeId, local: &Local<Multi>) -> Vec<Milestone> {
        let log = &local.stable.chosen;
        let milestone = |slot: u64| {
            let command = &log.get(Index(slot))?.command;
            let mut hasher = DefaultHasher::new();
            command.hash(&mut hasher);
            let text = format!("{me} has learned that {} was chosen in slot {slot}", text(command));
            Some(Milestone { property: ONE_COMMAND, about: slot, is: hasher.finish(), text })
        };
        (1..=log.last_index().0).filter_map(milestone).collect_vec()
    }

    fn sometimes(&self, _: NodeId, local: &Local<Multi>) -> Vec<&'static str> {
        let leads =
            matches!(&local.state, Some(State::Server(server)) if matches!(server.role, Role::Leader { .. }));
        let chosen = (local.stable.chosen.last_index() > Index(0)).then_some(CHOSEN);
        leads.then_some(ELECTED).into_iter().chain(chosen).collect_vec()
    }
}
