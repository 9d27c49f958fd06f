//! Tests of log compaction (§7).

use lightcone_building_blocks::replicated::Index;
use lightcone_sim::{Action, Ns, Scenario};

use super::stage::*;

fn busy() -> Scenario {
    let mut scenario = usual(5);
    scenario.workload.every = Ns::ms(20);
    with(scenario, |params| params.snapshot_after = 10)
}

#[test]
fn logs_stay_short_however_much_is_written() {
    let stage = play(busy());
    stage.assert_safe();
    for at in [2, 5, 10].map(Ns::s) {
        for node in [A, B, C, D, E] {
            let (_, disk) = stage.server(node, at);
            let kept = disk.log.last_index().0 - disk.log.discarded().0;
            assert!(kept < 20, "{node} keeps {kept} entries at {at}");
        }
    }
    assert!(stage.server(C, Ns::s(10)).1.log.last_index() > Index(80));
}

#[test]
fn a_server_starts_again_from_its_snapshot_and_the_rest_of_its_log() {
    let mut scenario = busy();
    scenario.workload.count = Some(60);
    scenario.push(Ns::s(5), Action::Crash { node: B });
    scenario.push(Ns::ms(5_010), Action::Recover { node: B });
    let stage = play(scenario);
    stage.assert_safe();
    let (server, disk) = stage.server(B, Ns::ms(5_010));
    assert_eq!(server.expect("it is up").last_applied, disk.log.discarded());
    assert!(disk.log.discarded() > Index(10));
    let end = Ns::s(10);
    assert_eq!(stage.field(B, "state machine", end), stage.field(C, "state machine", end));
}

#[test]
fn a_follower_that_lacks_discarded_entries_is_sent_the_snapshot() {
    let mut scenario = busy();
    scenario.workload.count = Some(60);
    scenario.push(Ns::s(2), Action::Crash { node: B });
    scenario.push(Ns::s(5), Action::Recover { node: B });
    let stage = play(scenario);
    stage.assert_safe();
    assert!(!stage.messages("InstallSnapshot", |_| true).is_empty());
    assert!(stage.notes().contains("B: B takes over the state up to entry"), "{}", stage.notes());
    let end = Ns::s(10);
    assert_eq!(stage.field(B, "state machine", end), stage.field(C, "state machine", end));
    assert_eq!(stage.server(B, end).1.log.last_index(), stage.server(C, end).1.log.last_index());
}
