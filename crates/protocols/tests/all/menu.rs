//! The protocols as the page's menu opens them.

use lightcone_protocols::find;
use lightcone_sim::rules::Card;
use lightcone_sim::{Action, NodeId, Ns, Scenario};
use lightcone_story::hunted::{hunt_of, keeps_its_promises};
use lightcone_story::{A, C, Played, cards, open_with, with};

const SWITCHES: [(&str, &str); 3] = [("paxos", "only_proposer"), ("2pc", "phases"), ("3pc", "phases")];

fn usual(protocol: &str) -> Scenario {
    (find(protocol).unwrap().scenario)(None)
}

/// Makes a call every two seconds, with three servers and the switch on.
fn play(protocol: &str, switch: &str, calls: &[(&str, NodeId)]) -> Played {
    let mut scenario = Scenario { until: Ns::s(4), ..Scenario::new(protocol, 3) };
    scenario.workload.clients = 1;
    for (index, &(op, node)) in (0..).zip(calls) {
        let call = Action::Op { client: NodeId::client(0), op: op.to_owned(), node: Some(node) };
        scenario.push(Ns::ms(100 + 2_000 * index), call);
    }
    open_with(find(protocol).unwrap(), with(scenario, switch, true)).unwrap()
}

fn assert_tells(story: &Played, phrases: &[&str]) {
    let headings = story.headings().join("\n");
    assert!(phrases.iter().all(|phrase| headings.contains(phrase)), "{headings}");
}

#[test]
fn the_link_carries_the_declared_settings() {
    let link = |protocol| find(protocol).unwrap().menu_link();
    assert_eq!(link("lease"), "lease?quiet");
    assert_eq!(link("3pc"), "3pc?tidy&nodes=3&p.phases=true");
    assert_eq!(link("cristian"), r#"cristian?quiet&view.scale="true""#);
}

#[test]
fn a_switch_is_a_boolean_that_is_off_by_default() {
    for (protocol, switch) in SWITCHES {
        let entry = find(protocol).unwrap();
        assert_eq!((entry.default_params)()[switch], false);

        let refusal = open_with(entry, with(usual(protocol), switch, 7)).err().unwrap();
        assert!(refusal.contains(switch), "{refusal}");
    }
}

#[test]
fn a_second_proposer_adopts_the_chosen_value() {
    let story = play("paxos", "only_proposer", &[("propose tea", A), ("propose coffee", C)]);
    assert_tells(&story, &["tea is chosen", "adopts tea"]);
    assert_eq!(story.labels_of("accepted").len(), 4);
}

#[test]
fn two_phase_commit_has_two_named_phases() {
    let story = play("2pc", "phases", &[("run", A), ("run no=C", A)]);
    assert_tells(&story, &["yes in phase 1", "A commits t1 in phase 2", "A aborts t2 in phase 2"]);
    assert_eq!(["work", "done", "vote-request"].map(|kind| story.labels_of(kind).len()), [0, 0, 4]);

    let card = Card::at(story.session(), None).unwrap();
    assert!(cards::lines(&card).all(|line| !line.text.contains("done")));
}

#[test]
fn three_phase_commit_has_three_named_phases() {
    let story = play("3pc", "phases", &[("run", A)]);
    assert_tells(&story, &["yes in phase 1", "A pre-commits t1 in phase 2", "A commits t1 in phase 3"]);
}

#[test]
fn every_line_of_paxos_without_learners_runs() {
    let scenario = with(usual("paxos"), "only_proposer", true);
    cards::assert_every_line_runs(find("paxos").unwrap(), scenario, Vec::new());
}

/// The switches are no options of the promises, because a further option would change the run that a seed draws.
#[test]
fn the_promises_hold_with_each_switch_on() {
    for (protocol, switch) in SWITCHES {
        let entry = find(protocol).unwrap();
        keeps_its_promises(entry, hunt_of(entry, with(usual(protocol), switch, true), &[switch]), 120);
    }
}
