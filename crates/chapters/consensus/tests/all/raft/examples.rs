//! The default scenario, and a rule for all examples. Each example also has a text in `tests/texts/raft`.

use lightcone_building_blocks::replicated::Index;
use lightcone_consensus::raft::Raft;
use lightcone_sim::{Ns, Protocol};

use super::stage::*;

#[test]
fn the_usual_scenario_commits_with_no_click() {
    let stage = play(Raft::scenario(None));
    stage.assert_safe();
    assert_eq!(stage.leaders(Ns::s(10)), [(C, 1)]);
    assert!(stage.answered() >= 15, "{:?}", stage.answers());
    for server in [A, B, C, D, E] {
        assert_eq!(stage.server(server, Ns::s(10)).1.log.last_index(), Index(21));
    }
}

#[test]
fn every_number_of_servers_elects_a_leader() {
    for nodes in [1, 2, 3, 4, 7, 26] {
        let stage = play(Raft::scenario(Some(nodes)));
        stage.assert_safe();
        assert_eq!(stage.leaders(Ns::s(10)).len(), 1, "{nodes} servers");
        assert!(stage.answered() >= 10, "{nodes} servers");
    }
}

#[test]
fn everything_a_person_did_in_an_example_had_its_effect() {
    for (title, scenario) in (Raft::INFO.examples)() {
        let script = scenario.script.clone();
        let stage = play(scenario);
        for entry in script {
            assert!(stage.run.trace().has_acted(entry.id), "{title}: {entry:?}");
        }
    }
}
