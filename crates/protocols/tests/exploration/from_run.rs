use lightcone_explore::{
    ASKED_FOR, Budgets, Limits, Network, Progress, ROLE, Report, Shown, Start, Strategy, Watched,
};
use lightcone_protocols::consensus::raft::Raft;
use lightcone_protocols::exploration::{
    Query, RunQuestion, ask, ask_synchronous, askable, assumes_synchrony, few,
};
use lightcone_protocols::find;
use lightcone_sim::protocol::Pictures;
use lightcone_sim::{Action, NodeId, Ns, Protocol, Run, Scenario};

fn asking(at: Option<Ns>, watched: Watched) -> RunQuestion {
    let budgets = Budgets { timers: Some(1), ..Budgets::default() };
    let limits = Limits { states: 300_000, ..Limits::default() };
    let strategy = Strategy::default();
    RunQuestion { at, calls: 0, network: Network::Multiset, budgets, watched, limits, strategy }
}

fn shown(value: &str, servers: u8) -> Watched {
    Watched::Shown(Shown { field: ROLE.to_owned(), value: value.to_owned(), servers })
}

#[test]
fn a_start_with_the_33rd_server_cut_off_is_refused() {
    let mut scenario = Raft::scenario(Some(33));
    let clients = (0..scenario.workload.clients).map(NodeId::client);
    let groups = vec![(0..32).map(NodeId::server).chain(clients).collect(), vec![NodeId::server(32)]];
    scenario.push(Ns::ms(1), Action::Partition { groups, until: None, one_way: false });

    let error = Start::<Raft>::of(&scenario, Ns::ms(2)).err().unwrap();
    assert!(error.contains("only the first 32 servers"), "{error}");
}

fn answer(scenario: &Scenario, question: &RunQuestion) -> (Query, Report) {
    let mut query = ask(scenario, question).unwrap();
    while query.search.run(100_000).unwrap() == Progress::More {}
    let report = query.search.report();
    (query, report)
}

fn raft(nodes: u16) -> Scenario {
    (find("raft").unwrap().scenario)(Some(nodes))
}

fn run<P: Protocol>(scenario: &Scenario, until: Ns) -> Run<P> {
    let mut run = Run::<P>::start(scenario.clone()).unwrap();
    run.run_until(until, u64::MAX);
    run
}

/// Returns the first whole millisecond at which a server is leader.
fn led(scenario: &Scenario) -> Ns {
    let leads = |run: &Run<Raft>, node| {
        let local = run.local(node).unwrap();
        local.state.is_some_and(|state| run.protocol().status(&state, &local.stable).role == "leader")
    };
    (1..500)
        .map(Ns::ms)
        .find(|&at| {
            let run = run::<Raft>(scenario, at);
            (0..scenario.nodes).any(|server| leads(&run, NodeId::server(server)))
        })
        .unwrap()
}

#[test]
fn beside_a_leader_another_one_can_come_and_the_run_until_then_stays_what_it_was() {
    let scenario = raft(3);
    let at = led(&scenario);
    let (query, report) = answer(&scenario, &asking(Some(at), shown("leader", 2)));
    let found = report.found.unwrap();
    assert_eq!(found.property, ASKED_FOR);
    // Three steps: a follower times out, its vote request arrives, and the vote arrives.
    assert_eq!(found.path.len(), 3, "{:?}", query.search.story(&found));
    let told = query.search.scenario(&found).unwrap();
    assert!(told.is_same_world(&scenario), "an edit of the same run");
    let (before, after) = (run::<Raft>(&scenario, at), run::<Raft>(&told, at));
    assert_eq!(before.trace().order(), after.trace().order());
    let after = run::<Raft>(&told, told.until);
    let leaders = (0..3).map(NodeId::server).filter(|&server| {
        let local = after.local(server).unwrap();
        local.state.is_some_and(|state| after.protocol().status(&state, &local.stable).role == "leader")
    });
    assert_eq!(leaders.count(), 2);
}

#[test]
fn what_was_once_so_counts_from_a_moment_on() {
    // Term 1 already has a leader. If both followers lose their disks, they can elect a second one.
    let scenario = raft(3);
    let at = led(&scenario);
    let mut question = asking(Some(at), Watched::Only("election safety".to_owned()));
    question.budgets.amnesias = 2;
    let (query, report) = answer(&scenario, &question);
    let found = report.found.unwrap();
    assert_eq!(found.path.len(), 7, "{:?}", query.search.story(&found));
    let told = query.search.scenario(&found).unwrap();
    let run = run::<Raft>(&told, told.until);
    assert!(run.trace().violations().iter().any(|violation| violation.monitor == "election safety"));
}

#[test]
fn without_faults_nothing_breaks_and_the_answer_is_whole() {
    let scenario = raft(3);
    let (query, report) = answer(&scenario, &asking(Some(led(&scenario)), Watched::All));
    assert!(report.finished && report.found.is_none(), "{report:?}");
    assert!(query.assumed[0].starts_with("from "), "{:?}", query.assumed);
}

#[test]
fn a_cut_that_parts_the_servers_in_two_is_there_from_the_beginning() {
    let mut scenario = raft(3);
    let at = led(&scenario);
    let leads = |server: &NodeId| {
        let run = run::<Raft>(&scenario, at);
        let local = run.local(*server).unwrap();
        local.state.is_some_and(|state| run.protocol().status(&state, &local.stable).role == "leader")
    };
    let leader = (0..3).map(NodeId::server).find(leads).unwrap();
    let others: Vec<NodeId> = scenario.node_set().iter().filter(|&node| node != leader).collect();
    scenario.push(at, Action::Partition { groups: vec![vec![leader], others], until: None, one_way: false });
    let whole = asking(Some(at), shown("leader", 2));
    let (query, report) = answer(&scenario, &whole);
    let found = report.found.unwrap();
    assert_eq!(query.search.scenario(&found).unwrap().script.len(), 1 + 1 + found.path.len());

    let Some(entry) = scenario.script.last_mut() else { return };
    entry.action = Action::Cut { from: leader, to: NodeId::server((leader.number() + 1) % 3), until: None };
    let refused = ask(&scenario, &whole).map(|_| ()).unwrap_err();
    assert!(refused.contains("do not split the servers in two"), "{refused}");
}

#[test]
fn what_knows_no_schedules_is_refused_in_a_sentence() {
    let mut scenario = raft(3);
    scenario.push(Ns::ms(50), Action::Pause { node: NodeId::server(0), vm: false });
    let refused = ask(&scenario, &asking(Some(Ns::ms(60)), Watched::All)).map(|_| ()).unwrap_err();
    assert!(refused.contains("A is paused"), "{refused}");
    let gossip = (find("gossip").unwrap().scenario)(None);
    assert!(askable("gossip").is_none());
    let refused = ask(&gossip, &asking(None, Watched::All)).map(|_| ()).unwrap_err();
    assert!(refused.contains("gossip cannot be explored"), "{refused}");
}

#[test]
fn every_moment_of_a_run_can_be_begun_at_and_its_story_played() {
    let mut told = 0;
    for seed in 1..=6 {
        let mut scenario = raft(3);
        scenario.seed = seed;
        for at in (0..8).map(|step| Ns::ms(40 + step * 60)) {
            let mut question = asking(Some(at), shown("candidate", 2));
            question.budgets.timers = Some(2);
            let Ok(mut query) = ask(&scenario, &question) else { continue };
            while query.search.run(20_000).unwrap() == Progress::More {}
            let Some(found) = query.search.report().found else { continue };
            if found.path.is_empty() {
                continue;
            }
            let story = query.search.scenario(&found);
            let story = story.unwrap_or_else(|why| panic!("seed {seed}, {at:?}: {why}"));
            let (before, after) = (run::<Raft>(&scenario, at), run::<Raft>(&story, at));
            assert_eq!(before.trace().order(), after.trace().order());
            told += 1;
        }
    }
    assert!(told >= 20, "{told}");
}

#[test]
fn alike_states_are_one_from_the_start_and_from_within_a_run_that_is_refused_in_a_sentence() {
    let scenario = (find("two_phase").unwrap().scenario)(Some(6));
    let all = RunQuestion { network: Network::Set, ..asking(None, Watched::All) };
    let reduced = RunQuestion {
        strategy: Strategy { symmetry: true, por: true, ..Strategy::default() },
        ..all.clone()
    };
    let told = |question: &RunQuestion| {
        let mut query = ask(&scenario, question)?;
        while query.search.run(10_000).unwrap() == Progress::More {}
        let report: Report = query.search.report();
        Ok::<_, String>((report.finished, report.distinct))
    };
    let (plain, fewer) = (told(&all).unwrap(), told(&reduced).unwrap());
    assert!(plain.0 && fewer.0);
    assert!(fewer.1 * 3 < plain.1, "{fewer:?} of {plain:?}");
    let within = told(&RunQuestion { at: Some(Ns::ms(50)), ..reduced.clone() });
    assert!(within.unwrap_err().starts_with("no symmetry: "));
    let shown = Shown { field: ROLE.to_owned(), value: "committed".to_owned(), servers: 1 };
    let watched = told(&RunQuestion { watched: Watched::Shown(shown), ..reduced });
    assert!(watched.unwrap_err().starts_with("no partial-order reduction: "));
}

#[test]
fn what_clients_are_told_is_judged_from_the_start_and_from_within_a_run_that_is_refused_in_a_sentence() {
    let mut scenario = (find("paxos").unwrap().scenario)(None);
    scenario.params.insert("variant".to_owned(), "quorum-too-small".into());
    let judged = RunQuestion { calls: 1, ..asking(None, Watched::Only("linearizable".to_owned())) };
    let mut query = ask(&scenario, &judged).unwrap();
    while query.search.run(10_000).unwrap() == Progress::More {}
    let found = query.search.report().found.unwrap();
    assert_eq!(found.property, "linearizable");
    query.search.scenario(&found).unwrap();
    let refused = |question: RunQuestion| ask(&scenario, &question).map(|_| ()).unwrap_err();
    let within = refused(RunQuestion { at: Some(Ns::ms(50)), ..judged.clone() });
    assert!(within.contains("search from the start"), "{within}");
    let reduced = refused(RunQuestion { strategy: Strategy { por: true, ..Strategy::default() }, ..judged });
    assert!(reduced.starts_with("no partial-order reduction: "), "{reduced}");
}

/// Runs the web page's default search for each protocol. Those with a large state space are searched only from boot, on
/// a reduced scenario. The others are also searched from mid-run.
#[test]
fn the_first_question_about_every_protocol_comes_to_an_answer_and_something_happens() {
    let names = [
        "raft",
        "paxos",
        "2pc",
        "tcommit",
        "two_phase",
        "paxos_commit",
        "paxos_tla",
        "lamport_mutex",
        "chang_roberts",
        "echo",
    ];
    for name in names {
        let askable = askable(name).expect(name);
        let usual = (find(name).expect(name).scenario)(None);
        let (scenario, moments) =
            if askable.grows { (few(&usual), vec![None]) } else { (usual, vec![None, Some(Ns::ms(10))]) };
        for at in moments {
            let mut question = asking(at, Watched::All);
            (question.network, question.calls, question.budgets.timers) =
                (askable.network, askable.calls, askable.timers);
            let (_, report) = answer(&scenario, &question);
            println!("{name} from {at:?}: {} states", report.distinct);
            assert!(report.finished && report.found.is_none(), "{name} from {at:?}: {report:?}");
            assert!(report.distinct > 1, "{name} from {at:?}: nothing happens");
        }
    }
}

#[test]
fn a_bully_election_is_safe_with_bounded_delays_and_not_without() {
    assert!(assumes_synchrony("bully") && !assumes_synchrony("raft") && !assumes_synchrony("gossip"));
    let (usual, askable) = ((find("bully").unwrap().scenario)(None), askable("bully").unwrap());
    let scenario = few(&usual);
    let budgets = Budgets { timers: askable.timers, ..Budgets::default() };
    let question = RunQuestion { network: askable.network, budgets, ..asking(None, Watched::All) };
    let violated = |query: Result<Query, String>| {
        let mut search = query.unwrap().search;
        while search.run(100_000).unwrap() == Progress::More {}
        let report = search.report();
        assert!(report.found.is_some() || (report.finished && report.never().next().is_none()), "{report:?}");
        report.found.map(|found| found.property)
    };
    assert_eq!(violated(ask_synchronous(&scenario, &question)), None);
    assert_eq!(violated(ask(&scenario, &question)), Some("one coordinator"));
    let lossy = RunQuestion { budgets: Budgets { drops: 2, ..budgets }, ..question.clone() };
    assert_eq!(violated(ask_synchronous(&scenario, &lossy)), Some("one coordinator"));
    let refused = ask_synchronous(&scenario, &RunQuestion { at: Some(Ns::ZERO), ..lossy }).map(|_| ());
    assert!(refused.unwrap_err().contains("only from the start"));
}

#[test]
fn where_clocks_stand_still_no_question_is_answered_that_hangs_on_a_lease() {
    let mut scenario = raft(3);
    scenario.params.insert("lease".to_owned(), Ns::ms(100).0.into());
    let refused = ask(&scenario, &asking(None, Watched::All)).map(|_| ()).unwrap_err();
    assert!(refused.contains("a lease never ends"), "{refused}");
    assert!(ask(&scenario, &asking(None, Watched::Only("election safety".to_owned()))).is_ok());
}

#[test]
fn where_clocks_stand_still_sites_of_an_epidemic_compare_in_every_cycle_or_never() {
    let mut scenario = (find("epidemic").unwrap().scenario)(Some(3));
    for (every, is_asked) in [(0, true), (1, true), (3, false)] {
        scenario.params.insert("anti_entropy".to_owned(), every.into());
        assert_eq!(ask(&scenario, &asking(None, Watched::All)).is_ok(), is_asked, "{every}");
    }
}
