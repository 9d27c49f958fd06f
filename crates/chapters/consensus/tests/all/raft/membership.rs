//! Servers come and go while clients are served (dissertation, §4).

use lightcone_consensus::raft::Params;
use lightcone_sim::{Action, Ns, Scenario};

use super::stage::*;

/// Three of five servers are the cluster, and C leads it.
fn three_of_five(change: impl FnOnce(&mut Params)) -> Scenario {
    with(quiet(5), |params| {
        params.members = 3;
        change(params);
    })
}

fn answers(stage: &Stage) -> Vec<String> {
    stage.answers().into_iter().map(|(_, answer)| answer.unwrap_or_else(|| "–".to_owned())).collect()
}

#[test]
fn servers_that_are_not_members_wait_and_call_no_elections() {
    let stage = play(three_of_five(|_| ()));
    stage.assert_safe();
    for node in [D, E] {
        let (_, disk) = stage.server(node, Ns::s(3));
        assert_eq!((disk.current_term.0, disk.log.last_index().0), (0, 0), "{node}");
    }
    assert_eq!(stage.field(A, "servers", Ns::s(3)), "A B C");
}

#[test]
fn a_server_that_is_added_gets_the_log_and_counts() {
    let mut scenario = three_of_five(|_| ());
    scenario.push(Ns::ms(800), op("put x 1", C));
    scenario.push(Ns::s(1), op("add-server D", C));
    // After A crashes, B, C and D are still a majority of four.
    scenario.push(Ns::ms(1_500), Action::Crash { node: A });
    scenario.push(Ns::ms(1_600), op("put x 2", C));
    scenario.push(Ns::ms(2_000), Action::Crash { node: B });
    scenario.push(Ns::ms(2_100), op("put x 3", C));
    let stage = play(scenario);
    stage.assert_safe();
    assert_eq!(answers(&stage), ["ok", "ok", "ok", "–"]);
    assert_eq!(stage.field(D, "servers", Ns::ms(1_500)), "A B C D");
    assert_eq!(stage.field(D, "state machine", Ns::ms(1_900)), "x=2");
}

#[test]
fn a_learner_gets_the_log_and_does_not_count() {
    let mut scenario = three_of_five(|_| ());
    scenario.push(Ns::s(1), op("add-learner D", C));
    scenario.push(Ns::ms(1_400), op("put x 1", C));
    for node in [A, B] {
        scenario.push(Ns::ms(1_800), Action::Crash { node });
    }
    scenario.push(Ns::ms(2_000), op("put x 2", C));
    let stage = play(scenario);
    stage.assert_safe();
    assert_eq!(answers(&stage), ["ok", "ok", "–"]);
    assert_eq!(stage.field(D, "servers", Ns::ms(1_700)), "A B C (D learns)");
    assert_eq!(stage.field(D, "state machine", Ns::ms(1_700)), "x=1");
}

#[test]
fn a_leader_that_is_removed_finishes_the_change_and_steps_down() {
    let mut scenario = three_of_five(|params| params.check_quorum = true);
    scenario.push(Ns::s(1), op("remove-server C", C));
    scenario.push(Ns::ms(1_700), op("put x 1", A));
    let stage = play(scenario);
    stage.assert_safe();
    assert_eq!(answers(&stage), ["ok", "ok"]);
    assert!(stage.notes().contains("C: C is removed, and that is committed"), "{}", stage.notes());
    let leader = stage.leader(Ns::ms(2_500));
    assert!(leader == A || leader == B);
    assert_eq!(stage.server(C, Ns::s(3)).1.log.last_index().0, 2, "C gets no more of the log");
}

#[test]
fn several_at_once_go_through_a_joint_configuration() {
    let mut scenario = three_of_five(|params| params.check_quorum = true);
    scenario.push(Ns::s(1), op("add-server D remove-server A add-server E remove-server B", C));
    scenario.push(Ns::ms(1_500), op("put x 1", C));
    let stage = play(scenario);
    stage.assert_safe();
    assert_eq!(answers(&stage), ["ok", "ok"]);
    assert_eq!(stage.log(C, Ns::s(3)), ["no-op", "servers A B C → C D E", "servers C D E", "x=1"]);
    assert_eq!(stage.field(E, "state machine", Ns::s(3)), "x=1");
}

#[test]
fn a_joint_configuration_needs_both_majorities() {
    let mut scenario = three_of_five(|params| params.client_timeout = Ns::s(9));
    scenario.push(Ns::s(1), op("joint add-server D add-server E", C));
    scenario.push(Ns::ms(1_300), op("put x 1", C));
    // C, D and E are a majority of the five new voters, but not of the three old ones.
    for node in [A, B] {
        scenario.push(Ns::ms(1_500), Action::Crash { node });
    }
    scenario.push(Ns::ms(1_600), op("put x 2", C));
    scenario.push(Ns::ms(2_200), Action::Recover { node: A });
    scenario.push(Ns::ms(2_600), op("leave-joint", C));
    let stage = play(scenario);
    stage.assert_safe();
    assert_eq!(stage.field(C, "state machine", Ns::ms(2_199)), "x=1");
    assert_eq!(stage.field(C, "state machine", Ns::ms(2_500)), "x=2");
    assert_eq!(answers(&stage), ["ok", "ok", "ok", "ok"]);
    assert_eq!(stage.field(A, "servers", Ns::s(4)), "A B C D E");
}

#[test]
fn what_cannot_be_done_is_answered_and_changes_nothing() {
    let mut scenario = three_of_five(|_| ());
    let asked = [
        ("remove-server A remove-server B remove-server C", "failed"),
        ("add-server Z", "failed"),
        ("leave-joint", "failed"),
        ("add-server A", "ok"),
        ("remove-server E", "ok"),
    ];
    for (at, (text, _)) in (10..).zip(asked) {
        scenario.push(Ns::ms(at * 100), op(text, C));
    }
    let stage = play(scenario);
    stage.assert_safe();
    assert_eq!(answers(&stage), asked.map(|(_, answer)| answer));
    assert_eq!(stage.field(B, "servers", Ns::s(3)), "A B C");
}

/// A new server learns the membership from the snapshot if the leader has compacted its log.
#[test]
fn a_snapshot_knows_the_members() {
    let mut scenario = three_of_five(|params| params.snapshot_after = 3);
    scenario.push(Ns::s(1), op("add-server D", C));
    for at in 11..17 {
        scenario.push(Ns::ms(at * 100), op(&format!("put x {at}"), C));
    }
    scenario.push(Ns::ms(1_900), op("add-server E", C));
    let stage = play(scenario);
    stage.assert_safe();
    assert!(stage.server(E, Ns::s(3)).1.snapshot.is_some(), "{}", stage.notes());
    assert_eq!(stage.field(E, "servers", Ns::s(3)), "A B C D E");
    assert_eq!(stage.field(E, "state machine", Ns::s(3)), "x=16");
}

/// §4.2.3: a removed server gets no heartbeats and keeps starting elections. This deposes the leader unless
/// `check_quorum` is on.
#[test]
fn a_removed_server_disturbs_unless_the_others_keep_to_their_leader() {
    let terms = |check_quorum| {
        let mut scenario = three_of_five(|params| params.check_quorum = check_quorum);
        scenario.push(Ns::s(1), op("remove-server A", C));
        let stage = play(scenario);
        stage.assert_safe();
        stage.leaders(Ns::s(4)).first().map(|&(_, term)| term)
    };
    assert_eq!(terms(true), Some(1));
    assert!(terms(false).is_none_or(|term| term > 2), "{:?}", terms(false));
}
