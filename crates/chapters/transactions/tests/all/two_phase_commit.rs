use lightcone_sim::order::Key;
use lightcone_sim::{NodeId, Ns, Run, Scenario};
use lightcone_story::*;
use lightcone_test_data::sample;
use lightcone_transactions::two_phase_commit::TwoPhaseCommit;

fn log(story: &Played, node: NodeId, at: Ns) -> Vec<String> {
    let view = story.session().node(node, Key::end_of(at)).and_then(|node| node.view);
    view.into_iter().flat_map(|view| view.log).map(|item| item.text).collect()
}

fn answers(answers: &[&str]) -> Vec<Option<String>> {
    answers.iter().map(|answer| Some((*answer).to_owned())).collect()
}

#[test]
fn with_no_click_transactions_commit_and_abort() {
    for nodes in 2..=7 {
        let story = play::<TwoPhaseCommit>(TwoPhaseCommit::scenario(Some(nodes)));
        assert_eq!(story.answers().len(), 5, "one every two seconds");
        assert!(story.answers().iter().all(Option::is_some));
        assert_eq!(story.broken(), [""; 0]);
    }
    let story = play::<TwoPhaseCommit>(TwoPhaseCommit::scenario(None));
    let end = Ns::s(3);
    assert_eq!(story.answers()[..2], answers(&["committed t1", "committed t2"]));
    assert_eq!(log(&story, A, end)[..3], ["start-2pc t1", "commit t1", "end t1"]);
    assert_eq!(log(&story, B, end)[..2], ["yes t1", "commit t1"]);
    assert!(story.answers().contains(&Some("aborted t3".to_owned())), "to the third one, B says no");
}

#[test]
fn a_blocked_participant_shows_since_when_it_is_uncertain_and_how_often_it_has_asked() {
    let story = play::<TwoPhaseCommit>(example::<TwoPhaseCommit>("Coordinator crashes after the votes"));
    for participant in [B, C] {
        let uncertain = story.field(participant, Ns::ms(2_900), "uncertain").join("");
        assert!(uncertain.starts_with("t1 since 180 ms, asked 9"), "{uncertain}");
    }
}

#[test]
fn votes_may_be_no_by_chance() {
    let usual = Scenario { until: Ns::s(100), ..TwoPhaseCommit::scenario(None) };
    let story = play::<TwoPhaseCommit>(with(usual, "no_vote_ppm", 500_000));
    let votes = story.labels_of("vote");
    let no = votes.iter().filter(|(_, label)| label.starts_with("no ")).count();
    assert!((35..=80).contains(&no), "{no} of {}", votes.len());
}

#[test]
fn what_cannot_be_is_refused_with_a_reason() {
    let refused = |scenario| match Run::<TwoPhaseCommit>::start(scenario) {
        Ok(_) => panic!("this was accepted"),
        Err(error) => error.to_string(),
    };
    assert!(refused(TwoPhaseCommit::scenario(Some(1))).contains("at least one participant"));
    let usual = TwoPhaseCommit::scenario(None);
    assert!(refused(with(usual.clone(), "no_vote_ppm", 1_000_001)).contains("no_vote_ppm"));
    assert!(refused(with(usual, "decision_timeout", 0)).contains("decision_timeout"));
}

fn troubled(seed: u64) -> Scenario {
    let usual = TwoPhaseCommit::scenario(Some(2 + (seed % 4) as u16));
    let mut scenario = trouble(seed, usual, Ns::s(40));
    scenario.workload.every = Ns::ms(200);
    scenario.workload.count = Some(12);
    scenario = with(scenario, "no_vote_ppm", 50_000);
    with(scenario, "cooperative", seed.is_multiple_of(2))
}

#[test]
fn sweep_in_any_trouble_all_decide_alike_and_once_it_is_over_nobody_is_blocked() {
    for seed in sample(1..=1_000) {
        let scenario = troubled(seed);
        let (end, nodes) = (scenario.until, scenario.nodes);
        let story = play::<TwoPhaseCommit>(scenario);
        assert_eq!(story.findings(), [""; 0], "seed {seed}");
        assert!(story.answers().iter().all(Option::is_some), "seed {seed}: {:?}", story.answers());
        assert_eq!(story.field(A, end, "open"), [""; 0], "seed {seed}: A has ended all transactions");
        for participant in (1..nodes).map(NodeId::server) {
            let role = story.role(participant, end);
            let decided = matches!(role, Some("committed" | "aborted" | "participant"));
            assert!(decided, "seed {seed}, {participant}: {role:?}");
        }
    }
}

#[test]
fn texts() {
    let line = lightcone_transactions::protocols().into_iter().find(|line| line.entry.name == "2pc").unwrap();
    texts::check(&line.entry, concat!(env!("CARGO_MANIFEST_DIR"), "/tests/texts/2pc"));
}
