use std::ops::Range;

use lightcone_check::availability::service::{answered, apdex, calls, harvest, uptime};
use lightcone_check::availability::{Availability, Level, Tally};
use lightcone_check::runs::history_of;
use lightcone_sim::ids::EntryId;
use lightcone_sim::order::Key;
use lightcone_sim::scenario::Entry;
use lightcone_sim::session::Progress;
use lightcone_sim::{Action, NodeId, Ns, Scenario, Session};
use serde_json::json;

const PATIENCE: Ns = Ns::ms(400);
/// The measured period. It starts one second after the partition, when the system has settled.
const WINDOW: Range<Ns> = Ns::s(2)..Ns::s(8);

/// Five servers, two of which are cut off after 1 s. Five clients stick to one server each, and a sixth rotates through
/// all.
fn partitioned(protocol: &str, params: &[&str]) -> Scenario {
    let mut scenario = Scenario { until: Ns::s(9), ..Scenario::new(protocol, 5) };
    params.iter().for_each(|&name| drop(scenario.params.insert(name.to_owned(), json!(true))));
    scenario.workload.clients = 6;
    let groups = [0..2, 2..5].map(|side| side.map(NodeId::server).collect()).to_vec();
    let mut deeds = vec![(Ns::s(1), Action::Partition { groups, until: None, one_way: false })];
    for round in 0..8 {
        for client in 0..6 {
            let op = if round % 2 == 0 { format!("put k{client} {round}") } else { format!("get k{client}") };
            let node = Some(NodeId::server(if client == 5 { round % 5 } else { client }));
            let at = Ns::ms(500 + 1_000 * u64::from(round) + 10 * u64::from(client));
            deeds.push((at, Action::Op { client: NodeId::client(client), op, node }));
        }
    }
    let entry = |((at, action), id)| Entry { id: EntryId(id), at, rank: 0, action };
    scenario.script = deeds.into_iter().zip(1..).map(entry).collect();
    scenario
}

fn run(scenario: Scenario) -> Box<dyn Session> {
    let entry = lightcone_protocols::find(&scenario.protocol).expect("it is registered");
    let until = scenario.until;
    let mut run = (entry.start)(scenario).expect("it is valid");
    assert_eq!(run.run_until(until, 1_000_000), Progress::Done);
    run
}

fn level(protocol: &str, params: &[&str]) -> Option<Level> {
    Availability::new(&*run(partitioned(protocol, params)), WINDOW, PATIENCE).level(None)
}

#[test]
fn last_write_wins_answers_everybody_on_both_sides() {
    assert_eq!(level("lww", &[]), Some(Level::Total));
}

#[test]
fn raft_answers_where_the_majority_is() {
    let run = run(partitioned("raft", &[]));
    let availability = Availability::new(&*run, WINDOW, PATIENCE);
    assert_eq!(availability.level(None), Some(Level::Majority));
    assert_eq!(availability.level(Some("read")), Some(Level::Majority));
    assert_eq!(availability.level(Some("txn")), None);
    let tallies = availability.tallies();
    for server in 0..5 {
        let Tally { asked, answered, refused, too_late } = tallies[&(NodeId::server(server), "write".into())];
        assert!(asked >= 3 && answered + refused + too_late == asked, "{tallies:?}");
        assert_eq!(answered, if server < 2 { 0 } else { asked }, "{tallies:?}");
    }
    assert_eq!(Availability::new(&*run, Ns::ZERO..Ns::s(1), PATIENCE).level(None), Some(Level::Total));
}

#[test]
fn to_read_ones_writes_one_must_stay_with_a_server() {
    assert_eq!(level("session", &["stick"]), Some(Level::Total));
    assert_eq!(level("session", &["stick", "read_your_writes"]), Some(Level::Sticky));
}

#[test]
fn a_server_that_is_down_owes_no_answer() {
    let mut scenario = partitioned("lww", &[]);
    let action = Action::Crash { node: NodeId::server(3) };
    scenario.script.push(Entry { id: EntryId(900), at: Ns::s(2), rank: 0, action });
    let availability = Availability::new(&*run(scenario), WINDOW, PATIENCE);
    assert_eq!(availability.level(None), Some(Level::Total));
    assert!(availability.asked.iter().all(|asked| asked.server != NodeId::server(3)));
}

#[test]
fn one_run_has_many_figures() {
    // Two clients are cut off as well: they cannot go to the other side for an answer.
    let mut scenario = partitioned("raft", &[]);
    if let Action::Partition { groups, .. } = &mut scenario.script[0].action {
        groups[0].extend([0, 1].map(NodeId::client));
        groups[1].extend([2, 3, 4, 5].map(NodeId::client));
    }
    let run = run(scenario);
    let told = history_of(&*run, Key::end_of(Ns::s(9)));
    let figures = |window| {
        let calls = calls(&*run, &told, window);
        (apdex(&calls, Ns::ms(200)), uptime(&calls, Ns::s(1), PATIENCE, 0.9), answered(&calls, PATIENCE))
    };
    assert_eq!(figures(Ns::ZERO..Ns::s(1)), (Some(1.0), Some(1.0), Some(1.0)));
    let (apdex, up, yielded) = figures(Ns::ZERO..Ns::s(8));
    assert_eq!(up, Some(1.0 / 8.0), "in each other second somebody waits in vain");
    assert!(apdex < Some(0.9) && yielded < Some(0.9) && yielded > Some(0.3), "{apdex:?} {yielded:?}");
    assert_eq!(figures(Ns::s(20)..Ns::s(30)), (None, None, None));
}

#[test]
fn a_search_gives_up_harvest_or_yield() {
    let search = |harvest: &str| {
        let entry = lightcone_protocols::find("search").expect("it is registered");
        let mut scenario = (entry.scenario)(None);
        scenario.params.insert("harvest".to_owned(), json!(harvest));
        scenario.params.insert("deadline".to_owned(), json!(Ns::ms(60).0));
        run(scenario)
    };
    let figures = |run: &dyn Session| {
        let told = history_of(run, Key::end_of(run.trace().reached()));
        let calls = calls(run, &told, Ns::ZERO..Ns::NEVER);
        (answered(&calls, Ns::s(1)).unwrap(), harvest(&calls, Ns::s(1)).unwrap())
    };
    let (partial, full) = (figures(&*search("partial")), figures(&*search("full")));
    assert!(partial.0 == 1.0 && partial.1 < 1.0, "{partial:?}");
    assert!(full.0 < 1.0 && full.1 == 1.0, "{full:?}");
}
