use std::collections::BTreeSet;

use lightcone_consensus::paxos::Paxos;
use lightcone_sim::order::Key;
use lightcone_sim::session::PendingItem;
use lightcone_sim::{Action, NodeId, Ns, Run, Scenario};
use lightcone_story::*;
use lightcone_test_data::sample;

fn learned(story: &Played, node: NodeId, at: Ns) -> String {
    story.field(node, at, "learned").join(" ")
}

fn ballots(story: &Played) -> BTreeSet<String> {
    story.labels_of("prepare").into_iter().map(|(_, label)| label).collect()
}

#[test]
fn with_no_click_two_proposers_meet_and_one_value_is_chosen() {
    for nodes in 1..=7 {
        let story = play::<Paxos>(Paxos::scenario(Some(nodes)));
        let answers: BTreeSet<_> = story.answers().into_iter().flatten().collect();
        assert_eq!(answers.len(), 1, "{nodes} servers: {answers:?}");
        assert!(story.answers().iter().all(Option::is_some), "{nodes} servers");
        assert_eq!(story.broken(), [""; 0]);
    }
    let story = play::<Paxos>(Paxos::scenario(None));
    assert_eq!(ballots(&story), ["prepare 1.A", "prepare 1.C"].map(str::to_owned).into());
    assert!(!story.labels_of("nack").is_empty(), "one is turned down");
}

/// Steps through a held run by hand, one message or timer at a time.
struct ManualScheduler {
    scenario: Scenario,
    now: Ns,
}

impl ManualScheduler {
    /// Returns each pending message or timer, with its label and the action that releases it.
    fn waiting(&self) -> Vec<(String, Action)> {
        let story = play::<Paxos>(Scenario { until: self.now, ..self.scenario.clone() });
        let pending = story.session().pending(Key::end_of(self.now));
        let waiting = pending.into_iter().map(|one| match one.what {
            PendingItem::Message { id, to } => {
                (format!("{}→{to} {}", id.node, one.label), Action::Deliver { message: id })
            }
            PendingItem::Timer(timer) => (format!("{} {}", timer.node, one.label), Action::Fire { timer }),
        });
        waiting.collect()
    }

    fn let_happen(&mut self, label: &str) {
        let waiting = self.waiting();
        let Some((_, action)) = waiting.iter().find(|(name, _)| name.starts_with(label)) else {
            let labels: Vec<_> = waiting.iter().map(|(label, _)| label).collect();
            panic!("`{label}` does not wait at {}; there is {labels:#?}", self.now);
        };
        self.now = self.now + Ns::ms(10);
        self.scenario.push(self.now, action.clone());
    }
}

#[test]
fn a_person_can_keep_a_duel_going_by_hand_and_end_it() {
    let scenario = example::<Paxos>("A duel by hand: every message waits for you");
    let untouched = play::<Paxos>(scenario.clone());
    assert_eq!(untouched.answers(), [None, None], "nothing moves by itself");

    let mut hand = ManualScheduler { scenario, now: Ns::ms(200) };
    hand.let_happen("c1→A propose tea");
    hand.let_happen("c2→C propose coffee");
    hand.let_happen("A→B prepare 1.A");
    let turns = [("A", "1.A"), ("C", "1.C"), ("A", "2.A"), ("C", "3.C"), ("A", "4.A"), ("C", "5.C")];
    for pair in turns.windows(2) {
        let [(me, mine), (rival, theirs)] = pair else { unreachable!("windows of two") };
        hand.let_happen(&format!("B→{me} promise {mine}"));
        hand.let_happen(&format!("{rival}→B prepare {theirs}"));
        hand.let_happen(&format!("{me}→B accept {mine}"));
        hand.let_happen(&format!("B→{me} nack {theirs}"));
        hand.let_happen(&format!("{me} retry"));
    }
    let story = play::<Paxos>(Scenario { until: hand.now, ..hand.scenario.clone() });
    assert!((0..3).all(|node| learned(&story, NodeId::server(node), hand.now) == "none"));

    hand.let_happen("B→C promise 5.C");
    hand.let_happen("C→B accept 5.C");
    hand.let_happen("B→C accepted 5.C");
    let story = play::<Paxos>(Scenario { until: hand.now, ..hand.scenario });
    assert_eq!(learned(&story, C, hand.now), "coffee", "left alone for a moment, C gets its way");
    assert_eq!(story.broken(), [""; 0]);
}

#[test]
fn what_cannot_be_is_refused_with_a_reason() {
    let refused = |scenario| match Run::<Paxos>::start(scenario) {
        Ok(_) => panic!("this was accepted"),
        Err(error) => error.to_string(),
    };
    let usual = Paxos::scenario(None);
    assert!(refused(with(usual.clone(), "acceptors", 4)).contains("there are 3"));
    assert!(refused(with(usual.clone(), "timeout", 0)).contains("timeout"));
    assert!(refused(with(usual, "variant", "wrong")).contains("variant"));
}

/// Random faults on three to five servers. Every fourth seed limits the number of servers per role.
fn troubled(seed: u64) -> Scenario {
    let nodes = 3 + (seed % 3) as u16;
    let mut scenario = trouble(seed, Paxos::scenario(Some(nodes)), Ns::s(16));
    scenario.workload.count = Some(2);
    if seed.is_multiple_of(4) {
        scenario = with(scenario, "proposers", 2);
        scenario = with(scenario, "acceptors", 3);
        scenario = with(scenario, "learners", 2);
    }
    scenario
}

#[test]
fn sweep_in_any_trouble_one_value_is_chosen_and_once_it_is_over_everybody_knows() {
    for seed in sample(1..=2_000) {
        let scenario = troubled(seed);
        let (end, nodes) = (scenario.until, scenario.nodes);
        let learners = if seed.is_multiple_of(4) { nodes - 2..nodes } else { 0..nodes };
        let story = play::<Paxos>(scenario);
        assert_eq!(story.findings(), [""; 0], "seed {seed}");
        let known: BTreeSet<_> = learners.map(|node| learned(&story, NodeId::server(node), end)).collect();
        assert_eq!(known.len(), 1, "seed {seed}: {known:?}");
        assert!(!known.contains("none"), "seed {seed}");
        let answers: BTreeSet<_> = story.answers().into_iter().take(2).collect();
        assert_eq!(answers.len(), 1, "seed {seed}: {answers:?}");
    }
}

#[test]
fn a_ballot_is_called_by_its_round_and_proposer_wherever_it_is_told() {
    let story = play::<Paxos>(example::<Paxos>("Duelling proposers"));
    let session = story.session();
    let nodes = session.trace().lanes().take(3);
    let roles: Vec<String> = nodes
        .flat_map(|(_, lane)| lane.statuses.iter().filter_map(|&(_, status)| status))
        .map(|status| session.role_words(status))
        .collect();
    for words in ["preparing, ballot 1.A", "preparing, ballot 1.C", "proposing, ballot 2.A"] {
        assert!(roles.iter().any(|role| role == words), "{words}: {roles:?}");
    }
}

#[test]
fn texts() {
    texts::check(&crate::entry("paxos"), concat!(env!("CARGO_MANIFEST_DIR"), "/tests/texts/paxos"));
}
