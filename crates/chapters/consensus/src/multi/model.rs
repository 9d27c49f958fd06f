//! The small system that `lightcone explore` searches.

use lightcone_building_blocks::model::{Context, Model, Query, ScenarioSearch, Searched};

use super::{Multi, Params, Variant};

impl Searched for Multi {
    const MODEL: Model = Model {
        settings: &[
            ("nodes", "servers", 3),
            ("clients", "clients that write", 1),
            ("ops", "writes per client", 1),
            ("reads", "reads per client, after its writes", 0),
            ("prepare", "promises that make a leader; 0: a majority", 0),
            ("accept", "acceptors that choose a command; 0: a majority", 0),
            (
                "variant",
                "the rule that is left out: 0 none, 1 ignore-accepted, 2 skip-gaps, 3 accept-old-ballot, \
                 4 quorums-too-small, 5 read-at-once, 6 overruled-leader-stays",
                0,
            ),
        ],
        of_runs: Some(ScenarioSearch { timers: Some(2), grows: true, ..ScenarioSearch::usual::<Multi>() }),
        ..Model::new::<Multi>(ask)
    };
}

fn ask(context: Context<'_>) -> Result<Query, String> {
    let variant = context.variant(&Variant::ALL)?;
    let (prepare_quorum, accept_quorum) = (context.number("prepare")?, context.number("accept")?);
    let params = Params { variant, prepare_quorum, accept_quorum, ..Params::default() };
    let (clients, ops): (u16, u16) = (context.number("clients")?, context.number("ops")?);
    let reads: u16 = context.number("reads")?;
    let calls = |client: u16| {
        let writes = (1..=ops).map(|op| format!("put x {client}.{op}"));
        writes.chain((0..reads).map(|_| "get x".to_owned())).collect()
    };
    let ops: Vec<Vec<String>> = (1..=clients).map(calls).collect();
    context.with_clients::<Multi>(params, context.number("nodes")?, &ops)
}
