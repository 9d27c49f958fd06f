//! Runs that start from a given state.

use lightcone_protocols::find;
use lightcone_sim::order::Key;
use lightcone_sim::{Action, NodeId, Ns, Scenario};
use lightcone_story::hunted::{failure, hunt_of, keeps_its_promises};
use lightcone_story::{A, B, C, Played, open_with, with, with_script};
use serde_json::{Value, json};

fn given(protocol: &str, start: Value) -> Scenario {
    with(Scenario { until: Ns::s(2), ..Scenario::new(protocol, 3) }, "start", start)
}

fn open(scenario: Scenario) -> Result<Played, String> {
    open_with(find(&scenario.protocol).unwrap(), scenario)
}

fn call(op: &str, node: NodeId) -> [(Ns, Action); 1] {
    [(Ns::ms(100), Action::Op { client: NodeId::client(0), op: op.to_owned(), node: Some(node) })]
}

fn raft() -> Scenario {
    given(
        "raft",
        json!({ "A": { "role": "leader", "commit": 1, "log": "1:x=3 2:x+=4" }, "B": { "log": "1:x=3" } }),
    )
}

fn paxos() -> Scenario {
    given(
        "paxos",
        json!({ "A": { "accepted": "tea 2.A" }, "B": { "accepted": "2.A tea" }, "C": { "next": "2.C" } }),
    )
}

fn commit() -> Scenario {
    given("2pc", json!({ "A": { "log": "start-2pc t1" }, "B": { "log": "yes t1" } }))
}

#[test]
fn a_sitting_leader_serves_its_given_log() {
    for scenario in [raft(), with(raft(), "transport", "connections")] {
        let story = open(with_script(scenario, call("get x", A))).unwrap();
        assert_eq!(story.role(A, Ns::ZERO), Some("leader"));
        assert_eq!(story.field(A, Ns::ZERO, "state machine"), ["x=3"]);
        assert_eq!(story.answers(), [Some("34".to_owned())]);
        assert_eq!(failure(&story), None);
    }
}

#[test]
fn a_restart_does_not_bring_the_given_state_back() {
    for (fault, term) in [(Action::Crash { node: A }, "2"), (Action::Amnesia { node: A }, "0")] {
        let story =
            open(with_script(raft(), [(Ns(1), fault), (Ns(2), Action::Recover { node: A })])).unwrap();
        assert_eq!(story.role(A, Ns(2)), Some("follower"));
        assert_eq!(story.field(A, Ns(2), "commitIndex"), ["0"]);
        assert_eq!(story.field(A, Ns(2), "currentTerm"), [term]);
    }
}

#[test]
fn a_run_is_reused_only_if_its_given_state_stays() {
    let long = |scenario| Scenario { until: Ns::s(20), ..scenario };
    let (entry, first) = (find("raft").unwrap(), open(long(raft())).unwrap());
    let restart = [(Ns::s(18), Action::Crash { node: A }), (Ns::s(19), Action::Recover { node: A })];
    let edited = with_script(long(raft()), restart);
    let mut resumed = (entry.resume)(first.session(), &edited).unwrap().unwrap();
    resumed.run_until(edited.until, u64::MAX);
    let end = Key::end_of(edited.until);
    assert_eq!(resumed.hash(end), open(edited).unwrap().session().hash(end));
    let other = long(given("raft", json!({ "B": { "role": "leader" } })));
    assert!((entry.resume)(first.session(), &other).unwrap().is_none());
}

#[test]
fn a_proposer_uses_its_given_ballot_and_adopts_the_given_value() {
    let story = open(with_script(paxos(), call("propose milk", C))).unwrap();
    assert_eq!(story.field(B, Ns::ms(500), "accepted"), ["2.C tea"]);
    assert_eq!(failure(&story), None);
}

#[test]
fn a_given_transaction_goes_on_and_keeps_its_number() {
    let story = open(with_script(commit(), call("run", A))).unwrap();
    let log = story.session().log(C, Key::end_of(Ns::s(2)), 0, 9).unwrap().items;
    let records: Vec<_> = log.into_iter().map(|item| item.text).collect();
    assert_eq!(records, ["yes t1", "commit t1", "yes t2", "commit t2"]);
    assert_eq!(failure(&story), None);
}

#[test]
fn a_broken_invariant_is_named_at_time_zero() {
    for (protocol, start, invariant) in [
        ("raft", r#"{"A":{"role":"leader"},"B":{"role":"leader"}}"#, "election safety"),
        ("raft", r#"{"A":{"log":"1 3"},"B":{"log":"2 3"}}"#, "log matching"),
        ("raft", r#"{"A":{"log":"1 1 2"},"B":{"log":"1 2"}}"#, "one leader per term"),
        ("raft", r#"{"A":{"term":2,"vote":"B"},"B":{"term":1}}"#, "votes go to candidates"),
        ("raft", r#"{"A":{"log":"1"},"B":{"vote":"B"},"C":{"vote":"C"}}"#, "election by a majority"),
        (
            "raft",
            r#"{"A":{"log":"3"},"B":{"log":"2","term":3},"C":{"log":"2","term":3}}"#,
            "election by a majority",
        ),
        ("paxos", r#"{"A":{"accepted":"a 1"},"B":{"accepted":"b 1.C"}}"#, "one value per ballot"),
        ("raft", r#"{"A":{"log":"2"},"B":{"term":1},"C":{"term":1}}"#, "election by a majority"),
        (
            "raft",
            r#"{"A":{"role":"leader","term":3,"log":"1"},"B":{"log":"1 2"},"C":{"log":"1 2"}}"#,
            "election by a majority",
        ),
        ("raft", r#"{"A":{"role":"leader"},"B":{"log":[1]}}"#, "entries come from the leader"),
        (
            "raft",
            r#"{"A":{"log":"1","commit":1},"B":{"log":"1"},"C":{"log":"2"}}"#,
            "committed entries survive",
        ),
        ("paxos", r#"{"A":{"accepted":"a 2.A","next":"2.A"}}"#, "unique ballots"),
        ("paxos", r#"{"A":{"accepted":"a 1.A"},"B":{"accepted":"b 1.A"}}"#, "one value per ballot"),
        (
            "paxos",
            r#"{"A":{"accepted":"a 1.A"},"B":{"accepted":"b 2.B"},"C":{"promised":"none"}}"#,
            "safe proposals (P2c)",
        ),
        ("2pc", r#"{"A":{"log":"start commit"},"B":{"log":"yes"}}"#, "unanimity"),
        ("2pc", r#"{"A":{"log":"start"},"B":{"log":"yes commit"},"C":{"log":"yes"}}"#, "log before sending"),
    ] {
        let scenario = Scenario { until: Ns::ZERO, ..given(protocol, start.parse().unwrap()) };
        assert!(open(scenario.clone()).unwrap().broken().contains(&invariant), "{invariant}");
        assert!(lightcone_hunt::Hunt::new(find(protocol).unwrap(), scenario, Default::default()).is_err());
    }
}

#[test]
fn an_error_names_server_and_field() {
    for (protocol, start, error) in [
        ("raft", r#"{"D":{}}"#, "a server from A to C, not `D`"),
        ("raft", r#"{"A":{"trem":1}}"#, "A: expected one of the fields"),
        (
            "raft",
            r#"{"B":{"log":"2 1"}}"#,
            "B's log: entry 2 has term 1 after term 2, but terms in a log never decrease",
        ),
        ("raft", r#"{"B":{"log":"3","term":2}}"#, "B's term: term 2 is older than its last entry"),
        ("2pc", r#"{"B":{"log":"yes commit abort"}}"#, "a decision is never reversed"),
        ("raft", r#"{"B":{"commit":1}}"#, "B's commit: expected an index"),
        ("paxos", r#"{"A":{"accepted":"a 2.A","promised":"1.A"}}"#, "A's promised: expected at least 2.A"),
        ("2pc", r#"{"B":{"log":"abort yes"}}"#, "B's log: yes t1 cannot follow abort t1"),
        ("3pc", "{}", "cannot start from a given state"),
    ] {
        let refusal = open(given(protocol, start.parse().unwrap())).err().unwrap();
        assert!(refusal.contains(error), "{refusal}");
    }
}

#[test]
fn hostile_runs_from_a_sound_state_keep_the_promises() {
    for scenario in [raft(), paxos(), commit()] {
        let entry = find(&scenario.protocol).unwrap();
        keeps_its_promises(entry, hunt_of(entry, scenario, &[]), 30);
    }
}

#[test]
fn the_words_of_exams_give_the_same_run() {
    let cases: [(&str, &str, &str, &[&str]); 11] = [
        (
            "paxos",
            "B",
            "accepted",
            &["tea 2.A", "tea 2", "2 tea", "(2, tea)", "<2,tea>", "tea@2", "n=2, v=tea", "tea 2.1"],
        ),
        ("paxos", "B", "accepted", &["7 2.A", "2.A 7", "7 2", "(2, 7)", "n=2 v=7"]),
        ("paxos", "B", "accepted", &["none", "-", "(0, ⊥)"]),
        ("paxos", "B", "promised", &["5.A", "5", "(5, A)"]),
        ("paxos", "B", "next", &["5.B", "5"]),
        ("raft", "A", "log", &["1 1 2", "[1, 1, 2]", "1|1|2", "T1 T1 T2"]),
        ("raft", "A", "log", &["1:x=3", "1:x←3", "1:x:=3"]),
        ("raft", "A", "vote", &["none", "null", "-"]),
        ("2pc", "B", "log", &["yes t1", "prepare t1", "<ready T>", "INIT; VOTE_COMMIT", "<T1, prepared>"]),
        ("2pc", "B", "log", &["abort t2", "no T2, abort T2", "vote abort(2)"]),
        ("2pc", "A", "log", &["start-2pc abort", "START_2PC, GLOBAL_ABORT", "begin, prepare, aborted"]),
    ];
    for (protocol, server, field, texts) in cases {
        let hash = |text: &str| {
            let story = open(given(protocol, json!({ server: { field: text } }))).unwrap();
            assert!(story.broken().is_empty(), "{text}");
            story.session().hash(Key::end_of(Ns::s(2)))
        };
        texts.iter().for_each(|text| assert_eq!(hash(text), hash(texts[0]), "{text}"));
    }
}

#[test]
fn the_coordinator_needs_no_start_record() {
    for (coordinator, decision) in [("commit t1", "commit t1"), ("abort t1", "abort t1"), ("", "abort t1")] {
        let start =
            json!({ "A": { "log": coordinator }, "B": { "log": "yes" }, "C": { "log": ["yes", decision] } });
        let story = open(given("2pc", start)).unwrap();
        assert_eq!(story.session().log(B, Key::end_of(Ns::s(2)), 0, 9).unwrap().items[1].text, decision);
        assert_eq!(failure(&story), None);
    }
}
