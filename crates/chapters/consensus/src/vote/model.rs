//! The small system that `lightcone explore` searches.

use lightcone_building_blocks::model::{Context, Model, Query, Searched};

use super::{Params, Value, Variant, Vote};

impl Searched for Vote {
    const MODEL: Model = Model {
        settings: &[
            ("acceptors", "acceptors", 3),
            ("proposers", "proposers, each with a value of its own: 1 to 4", 3),
            ("quorum", "votes that choose a value; 0: a majority", 0),
            ("liars", "acceptors that vote for every proposal", 0),
            ("learners", "clients that hear the votes; 0: all", 0),
            ("recovery", "whether one more client ends the vote and learns what it may have chosen", 0),
            ("silent", "silent acceptors that a recovery does not wait for", 0),
            ("variant", "what acceptors vote for: 0 what they hear first, 1 water, whatever was proposed", 0),
        ],
        of_runs: None,
        ..Model::new::<Vote>(ask)
    };
}

fn ask(context: Context<'_>) -> Result<Query, String> {
    let recovery = context.number::<u64>("recovery")? != 0;
    let params = Params {
        variant: context.variant(&Variant::ALL)?,
        quorum: context.number("quorum")?,
        liars: context.number("liars")?,
        learners: context.number("learners")?,
        recovery,
        silent: context.number("silent")?,
    };
    let proposers: usize = context.number("proposers")?;
    let values = Value::ALL.iter();
    let mut ops: Vec<Vec<String>> =
        values.take(proposers).map(|value| vec![format!("propose {value}")]).collect();
    if ops.len() != proposers {
        return Err(format!("`proposers` cannot be {proposers}: there are four values to propose"));
    }
    ops.extend(recovery.then(|| vec!["recover".to_owned()]));
    context.with_clients::<Vote>(params, context.number("acceptors")?, &ops)
}
