//! State invariants for the explorer.

use itertools::Itertools;
use lightcone_building_blocks::declare::numbered;
use lightcone_building_blocks::replicated::{Index, command_text as text, store};
use lightcone_sim::NodeId;
use lightcone_sim::exploration::explored::{Explored, Milestone, Modelled, Object, Setting, System};
use lightcone_sim::exploration::single_step::Local;

use super::{Params, Pbft, Variant};

/// All replicas execute the same requests in the same order.
const ONE_COMMAND: &str = "one command a slot";

const EXECUTED: &str = "a request is executed";

impl Explored for Pbft {
    const PROPERTIES: &'static [&'static str] = &[ONE_COMMAND];
    const SOMETIMES: &'static [&'static str] = &[EXECUTED];
    const OBJECT: Option<Object<Pbft>> = Some(store);

    fn milestones(&self, me: NodeId, local: &Local<Pbft>) -> Vec<Milestone> {
        let log = &local.stable.executed;
        let milestone = |n: u64| {
            let command = text(&log.get(Index(n))?.command);
            let is = log.digest_at(Index(n))?.0;
            let text = format!("{me} has executed {command} as number {n}");
            Some(Milestone { property: ONE_COMMAND, about: n, is, text })
        };
        (1..=log.last_index().0).filter_map(milestone).collect_vec()
    }

    fn sometimes(&self, _: NodeId, local: &Local<Pbft>) -> Vec<&'static str> {
        (local.stable.executed.last_index() > Index(0)).then_some(EXECUTED).into_iter().collect_vec()
    }
}

impl Modelled for Pbft {
    const SETTINGS: &'static [Setting] = &[
        ("nodes", "replicas", 2),
        ("faulty", "how many may lie; 0: as many as the protocol tolerates", 0),
        ("clients", "clients that write once", 1),
        ("variant", "the rule that is left out: 0 none, 1 no-commit, 2 trust-new-primary", 0),
        ("timeouts", "timers that may fire, in all; 0: any number", 1),
        ("idle", "whether to deliver messages that change nothing; 0: they stay under way", 0),
    ];

    fn system(set: &dyn Fn(&str) -> u64) -> Result<System<Pbft>, String> {
        let variant = numbered(
            "variants",
            set("variant"),
            &[Variant::Correct, Variant::NoCommit, Variant::TrustNewPrimary],
        )?;
        let faulty = u16::try_from(set("faulty")).map_err(|_| "so many replicas cannot lie".to_owned())?;
        let params = Params { variant, faulty, ..Params::default() };
        let calls = (1..=set("clients")).map(|client| vec![format!("put x {client}")]).collect_vec();
        Ok(System { params, servers: set("nodes"), calls })
    }
}
