//! The small system that `lightcone explore` searches.

use lightcone_building_blocks::model::{Context, Model, Query, ScenarioSearch, Searched, UNIT};
use lightcone_explore::Watched;
use lightcone_sim::exploration::explored::LINEARIZABLE;
use lightcone_sim::{NodeId, Ns, Scenario};

use super::{Params, Raft, Variant, narrowed};

impl Searched for Raft {
    const MODEL: Model = Model {
        settings: &[
            ("nodes", "servers", 3),
            ("clients", "clients that write", 0),
            ("ops", "writes per client", 1),
            ("noop", "whether a leader begins its term with an entry that does nothing", 1),
            ("reads", "reads per client, after its writes", 0),
            ("lease", "units for which a leader answers reads by itself; 0: reads go through the log", 0),
            ("patience", "units of the shortest election timeout, if clocks advance", 1),
            (
                "narrow",
                "1: no messages of past terms arrive, candidates do not ask again, leaders send no heartbeats",
                0,
            ),
            ("max_entries", "entries that one message carries at most", 16),
            (
                "read_index",
                "whether a leader answers reads without the log, once a majority has confirmed it",
                0,
            ),
            (
                "snapshots",
                "executed entries after which a server replaces its log by a snapshot; 0: never",
                0,
            ),
            ("transfer", "whether leaders hand over to other servers", 0),
            ("pre_vote", "whether a server asks who would vote for it before it begins a term", 0),
            ("removals", "extra clients that each remove one server, starting with the last server", 0),
            (
                "variant",
                "the rule that is left out: 0 none, 1 vote-not-persisted, 2 vote-without-log-check, \
                 3 no-consistency-check, 4 commit-older-term, 5 leader-truncates, 6 apply-uncommitted, \
                 7 pre-vote-begins-term, 8 no-sessions, 9 read-unconfirmed, \
                 10 read-too-early, 11 serve-while-transferring, \
                 12 snapshot-without-sessions, 13 change-before-commit, 14 several-changes-at-once, \
                 15 removed-leader-counts, 16 count-old-heartbeats",
                0,
            ),
        ],
        of_runs: Some(ScenarioSearch {
            timers: Some(2),
            grows: true,
            refusal: never_ending_lease,
            ..ScenarioSearch::usual::<Raft>()
        }),
        ..Model::new::<Raft>(ask)
    };
}

fn ask(context: Context<'_>) -> Result<Query, String> {
    let variant = context.variant(&Variant::ALL)?;
    let noop = context.number::<u64>("noop")? != 0;
    let max_entries = context.number("max_entries")?;
    let read_index = context.number::<u64>("read_index")? != 0;
    let pre_vote = context.number::<u64>("pre_vote")? != 0;
    let mut params = Params { variant, noop, max_entries, read_index, pre_vote, ..Params::default() };
    params.snapshot_after = context.number("snapshots")?;
    if context.number::<u64>("transfer")? != 0 {
        params.transfer_after = UNIT;
    }
    if context.number::<u64>("ticks")? > 0 {
        params.lease = Ns(UNIT.0 * u64::from(context.number::<u8>("lease")?));
        params.election_timeout_min = Ns(UNIT.0 * u64::from(context.number::<u8>("patience")?));
        params.election_timeout_max = params.election_timeout_min;
        params.heartbeat_interval = UNIT;
    }
    let (clients, ops): (u16, u16) = (context.number("clients")?, context.number("ops")?);
    let reads: u16 = context.number("reads")?;
    let calls = |client: u16| {
        let writes = (1..=ops).map(|op| format!("put x {client}.{op}"));
        writes.chain((0..reads).map(|_| "get x".to_owned())).collect()
    };
    let (removals, servers): (u16, u16) = (context.number("removals")?, context.number("nodes")?);
    let removed = (0..servers).rev().take(usize::from(removals)).map(NodeId::server);
    let removals = removed.map(|server| vec![format!("remove-server {server}")]);
    let ops: Vec<Vec<String>> = (1..=clients).map(calls).chain(removals).collect();
    let narrowed = (context.number("narrow") != Ok(0_u64)).then_some(narrowed::NARROWED);
    context.narrowed::<Raft>(params, context.number("nodes")?, &ops, narrowed)
}

/// Refuses to check a run with leases for stale reads: clocks stand still when exploring from a run, so a lease would
/// never expire.
fn never_ending_lease(scenario: &Scenario, watched: &Watched) -> Option<&'static str> {
    let has_lease =
        scenario.params.get("lease").and_then(|lease| lease.as_u64()).is_some_and(|lease| lease > 0);
    let is_asked =
        *watched == Watched::All || watched.is_only("no stale read") || watched.is_only(LINEARIZABLE);
    (has_lease && is_asked).then_some(
        "clocks stand still here, so that a lease never ends. Ask for one other invariant, set `lease` to 0, or use the \
         command line: `lightcone explore raft --set lease=1`",
    )
}
