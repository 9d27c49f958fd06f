//! The lock's invariants, and a small system in which all schedules are searched.

use lightcone_building_blocks::declare::numbered;
use lightcone_sim::NodeId;
use lightcone_sim::exploration::explored::{Broken, Explored, Milestone, Modelled, Setting, System, World};
use lightcone_sim::exploration::single_step::Local;

use super::{Client, Locks, Params, State, Variant};

/// No two clients ever get the same token.
const ONE_OWNER: &str = "one client a token";
/// No holder overwrites what a later holder has written.
const IN_LOCK_ORDER: &str = "writes in lock order";
const HANDED_ON: &str = "a second holder writes";

impl Explored for Locks {
    const PROPERTIES: &'static [&'static str] = &[ONE_OWNER, IN_LOCK_ORDER];
    const LOOKS_AT_ALL: bool = true;
    const SOMETIMES: &'static [&'static str] = &[HANDED_ON];

    fn milestones(&self, me: NodeId, local: &Local<Locks>) -> Vec<Milestone> {
        let Some(State::Client(Client { token: Some(token), .. })) = local.state else { return Vec::new() };
        let text = format!("{me} has token {token}");
        vec![Milestone { property: ONE_OWNER, about: token, is: u64::from(me.number()), text }]
    }

    fn always(&self, world: &World<'_, Locks>) -> Result<(), Broken> {
        for (node, local) in &world.nodes {
            let storage = &local.stable.storage;
            if let Some((value, token)) = storage.value.as_ref().filter(|(_, token)| *token < storage.highest)
            {
                let text = format!(
                    "{node} stores {value} with token {token}, after a write with token {}.",
                    storage.highest
                );
                return Err(Broken { property: IN_LOCK_ORDER, text });
            }
        }
        Ok(())
    }

    fn sometimes(&self, _: NodeId, local: &Local<Locks>) -> Vec<&'static str> {
        if local.stable.storage.highest > 1 { vec![HANDED_ON] } else { Vec::new() }
    }
}

impl Modelled for Locks {
    const SETTINGS: &'static [Setting] = &[
        ("nodes", "servers, the storage among them", 2),
        ("variant", "the mistake: 0 none, 1 no-fencing", 0),
        ("timeouts", "timers that may fire, in all; 0: any number", 2),
        ("idle", "whether to deliver messages that change nothing; 0: they stay under way", 0),
    ];

    const BROKEN_BY: &'static [(&'static [(&'static str, u64)], &'static str)] =
        &[(&[("variant", 1)], IN_LOCK_ORDER)];

    fn system(set: &dyn Fn(&str) -> u64) -> Result<System<Locks>, String> {
        let variant = numbered("variants", set("variant"), &[Variant::Correct, Variant::NoFencing])?;
        let calls = ["a", "b"].map(|value| vec!["lock".to_owned(), format!("write {value}")]).to_vec();
        Ok(System { params: Params { variant, ..Params::default() }, servers: set("nodes"), calls })
    }
}
