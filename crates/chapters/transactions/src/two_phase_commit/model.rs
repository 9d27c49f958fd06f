//! The small system that `lightcone explore` searches.

use lightcone_building_blocks::model::{Context, Model, Query, ScenarioSearch, Searched};

use super::{Params, TwoPhaseCommit, Variant};

impl Searched for TwoPhaseCommit {
    const MODEL: Model = Model {
        settings: &[
            ("nodes", "a coordinator and participants", 3),
            (
                "variant",
                "the rule that is left out: 0 none, 1 decide-alone, 2 vote-not-persisted, 3 decision-not-forced",
                0,
            ),
        ],
        of_runs: Some(ScenarioSearch {
            timers: Some(1),
            calls: 1,
            ..ScenarioSearch::usual::<TwoPhaseCommit>()
        }),
        ..Model::new::<TwoPhaseCommit>(ask)
    };
}

fn ask(context: Context<'_>) -> Result<Query, String> {
    let variant = context.variant(&Variant::ALL)?;
    let params = Params { variant, ..Params::default() };
    let ops = [vec!["run".to_owned()]];
    context.with_clients::<TwoPhaseCommit>(params, context.number("nodes")?, &ops)
}
