//! Searches from the prepared states.

use lightcone_explore::{Budgets, Limits, Progress, ROLE, Shown, Watched};
use lightcone_protocols::exploration::{
    PREPARED_STATES, Query, RunQuestion, ask, ask_election, election_question, refusers,
};
use lightcone_sim::{NodeId, Scenario};

fn prepared(title: &str) -> Scenario {
    PREPARED_STATES.iter().find(|state| state.title == title).unwrap().scenario()
}

/// Whether the search finds a run. That run must replay.
fn finds(mut query: Query) -> bool {
    while query.search.run(10_000).unwrap() == Progress::More {}
    query.search.report().found.map(|found| query.search.scenario(&found).unwrap()).is_some()
}

#[test]
fn no_prepared_state_leads_to_a_violation() {
    for state in PREPARED_STATES {
        let mut run = (lightcone_protocols::find(state.protocol).unwrap().start)(state.scenario()).unwrap();
        run.run_until(state.scenario().until, u64::MAX);
        assert!(run.trace().violations().is_empty(), "{}", state.title);
    }
}

#[test]
fn the_search_finds_who_can_be_elected_in_the_figures_of_the_paper() {
    for (title, expected) in [("Figure 7", "ABDE"), ("Figure 8 (c)", "ABCE"), ("Figure 8 (e)", "ABC")] {
        let scenario = prepared(title);
        let wins = |&server: &NodeId| finds(ask_election(&scenario, server, Limits::default()).unwrap());
        let winners = (0..scenario.nodes).map(NodeId::server).filter(wins);
        assert_eq!(winners.map(|server| server.to_string()).collect::<String>(), expected, "{title}");
    }
}

#[test]
fn in_a_search_the_given_leader_restarts_as_a_follower() {
    let all_follow = |crashes| {
        let question = RunQuestion {
            budgets: Budgets { crashes, timers: Some(0), ..Budgets::default() },
            watched: Watched::Shown(Shown {
                field: ROLE.to_owned(),
                value: "follower".to_owned(),
                servers: 5,
            }),
            ..election_question(Limits::default())
        };
        finds(ask(&prepared("Figure 8 (a)"), &question).unwrap())
    };
    assert!(!all_follow(0) && all_follow(1));
}

#[test]
fn servers_with_newer_logs_refuse_a_candidate() {
    let mut scenario = prepared("Figure 8 (e)");
    let [a, b, c, _, e] = [0, 1, 2, 3, 4].map(NodeId::server);
    assert_eq!(refusers(&scenario, e), [a, b, c]);
    assert!(refusers(&scenario, b).is_empty());

    scenario.params.insert("variant".to_owned(), "vote-without-log-check".into());
    assert!(refusers(&scenario, e).is_empty());
}
