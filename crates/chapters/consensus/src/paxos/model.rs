//! The small system that `lightcone explore` searches.

use lightcone_building_blocks::model::{Context, Model, Query, ScenarioSearch, Searched};

use super::{Params, Paxos, Variant};

/// Indexed by the `variant` setting.
const VARIANTS: [Variant; 4] =
    [Variant::Correct, Variant::PromiseNotPersisted, Variant::IgnoreAccepted, Variant::QuorumTooSmall];

impl Searched for Paxos {
    const MODEL: Model = Model {
        settings: &[
            ("nodes", "servers, each in every role", 3),
            ("clients", "clients, each with a value of its own", 2),
            ("proposers", "servers that propose, the first ones; 0: all", 0),
            (
                "variant",
                "the rule that is left out: 0 none, 1 promise-not-persisted, 2 ignore-accepted, 3 quorum-too-small",
                0,
            ),
        ],
        of_runs: Some(ScenarioSearch { timers: Some(0), grows: true, ..ScenarioSearch::usual::<Paxos>() }),
        ..Model::new::<Paxos>(ask)
    };
}

fn ask(context: Context<'_>) -> Result<Query, String> {
    let variant = context.variant(&VARIANTS)?;
    let params = Params { variant, proposers: context.number("proposers")?, ..Params::default() };
    let clients: u16 = context.number("clients")?;
    let ops: Vec<Vec<String>> = (1..=clients).map(|client| vec![format!("propose v{client}")]).collect();
    context.with_clients::<Paxos>(params, context.number("nodes")?, &ops)
}
