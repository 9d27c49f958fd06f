//! The small system that `lightcone explore` searches.

use lightcone_building_blocks::model::{Context, Model, Query, ScenarioSearch, Searched};
use lightcone_sim::Ns;

use super::{Level, Params, TxnStore};

impl Searched for TxnStore {
    const MODEL: Model = Model {
        summary: "A gift card of 100 that several clients spend at once, on a store of transactions",
        settings: &[
            ("clients", "clients, each of which places an order of 100 and pays with the card", 2),
            (
                "level",
                "the isolation level: 0 degree-0, 1 read-uncommitted, 2 read-committed, 3 cursor-stability, \
                 4 repeatable-read, 5 snapshot-isolation, 6 serializable",
                2,
            ),
            ("lock", "whether the card is read with a lock (`SELECT … FOR UPDATE`)", 0),
            ("scope", "whether the card is read in a separate transaction, before the one that pays", 0),
        ],
        of_runs: Some(ScenarioSearch { timers: Some(2), ..ScenarioSearch::usual::<TxnStore>() }),
        ..Model::new::<TxnStore>(ask)
    };
}

fn ask(context: Context<'_>) -> Result<Query, String> {
    let level: usize = context.number("level")?;
    let levels = Level::ALL;
    let level = *levels.get(level).ok_or_else(|| format!("there are levels 0 to {}", levels.len() - 1))?;
    let read = if context.number::<u64>("lock")? == 0 { "r" } else { "lock" };
    let between = if context.number::<u64>("scope")? == 0 { "" } else { "commit, " };
    let clients: u16 = context.number("clients")?;
    // Clients need retries only if the search may drop messages.
    let patience = if context.number::<u64>("drops")? == 0 { Ns::ZERO } else { Ns::s(1) };
    let params =
        Params { level, constraint: "card + paid* = 100".to_owned(), behind: 0, patience, idle: Ns::ZERO };
    let order =
        |client: u16| format!("txn {read} card, if card >= 100, {between}w card -100, w paid{client} 100");
    let mut ops: Vec<Vec<String>> = (1..=clients).map(|client| vec![order(client)]).collect();
    if let Some(first) = ops.first_mut() {
        first.insert(0, "txn w card 100".to_owned());
    }
    context.with_clients::<TxnStore>(params, 1, &ops)
}
