//! State invariants and a small model for the explorer.

use itertools::Itertools;
use lightcone_building_blocks::declare::numbered;
use lightcone_building_blocks::one_log::{self, NOTHING_LOST, ONE_ORDER};
use lightcone_building_blocks::replicated::{Index, store};
use lightcone_sim::NodeId;
use lightcone_sim::exploration::explored::{
    Broken, Explored, Milestone, Modelled, Object, Setting, System, World,
};
use lightcone_sim::exploration::single_step::Local;

use super::{Params, State, Status, Variant, Vr};

const EXECUTED: &str = "an operation is executed";
const NEW_VIEW: &str = "another replica is primary";

impl Explored for Vr {
    const PROPERTIES: &'static [&'static str] = &[ONE_ORDER, NOTHING_LOST];
    const LOOKS_AT_ALL: bool = true;
    const SOMETIMES: &'static [&'static str] = &[EXECUTED, NEW_VIEW];
    const OBJECT: Option<Object<Vr>> = Some(store);

    fn milestones(&self, me: NodeId, local: &Local<Vr>) -> Vec<Milestone> {
        one_log::milestones(me, local)
    }

    fn always(&self, world: &World<'_, Vr>) -> Result<(), Broken> {
        one_log::nothing_lost(world)
    }

    fn sometimes(&self, _: NodeId, local: &Local<Vr>) -> Vec<&'static str> {
        let Some(State::Replica(replica)) = &local.state else { return Vec::new() };
        let executed = (replica.commit > Index(0)).then_some(EXECUTED);
        let began = (replica.view > 0 && replica.status == Status::Normal).then_some(NEW_VIEW);
        executed.into_iter().chain(began).collect_vec()
    }
}

impl Modelled for Vr {
    const SETTINGS: &'static [Setting] = &[
        ("nodes", "replicas", 3),
        ("clients", "clients that write once", 1),
        (
            "variant",
            "the rule that is left out: 0 none, 1 longest-log, 2 recovering-votes, 3 no-nonce, 4 count-old-messages, \
             5 truncate-first",
            0,
        ),
        ("timeouts", "timers that fire", 1),
    ];

    fn system(set: &dyn Fn(&str) -> u64) -> Result<System<Vr>, String> {
        let variant = numbered("variants", set("variant"), &Variant::ALL)?;
        let calls = (1..=set("clients")).map(|client| vec![format!("put x {client}")]).collect_vec();
        Ok(System { params: Params { variant, ..Params::default() }, servers: set("nodes"), calls })
    }
}
