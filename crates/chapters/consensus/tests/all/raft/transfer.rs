//! A leader hands over before it is switched off (dissertation, §3.10).

use lightcone_consensus::raft::Params;
use lightcone_sim::{Action, Ns, Scenario};

use super::stage::*;

/// C leads from 202 ms on, and is switched off at 1.5 s.
fn maintenance() -> Scenario {
    let mut scenario = quiet(5);
    scenario.push(Ns::ms(1_500), Action::Crash { node: C });
    scenario
}

/// Returns the time without a leader between 1.3 s and 2 s, around C's shutdown.
fn idle(stage: &Stage) -> Ns {
    let led = |&ms: &u64| !stage.leaders(Ns::ms(ms)).is_empty();
    let idle = (1_300..2_000).filter(|ms| !led(ms)).count();
    Ns::ms(idle as u64)
}

#[test]
fn who_hands_over_leaves_the_others_without_a_leader_for_two_round_trips_at_most() {
    let stage = play(maintenance());
    assert!(idle(&stage) >= Ns::ms(150), "an election timeout, and an election: {}", idle(&stage));
    let stage = play(with(maintenance(), |params| params.transfer_after = Ns::ms(1_200)));
    stage.assert_safe();
    assert!(idle(&stage) <= Ns::ms(80), "{}", idle(&stage));
    assert_eq!(stage.leaders(Ns::ms(1_499)), [(A, 2)]);
}

#[test]
fn the_target_is_brought_up_to_date_first() {
    let mut scenario = quiet(3);
    // Neither follower has this entry when the transfer starts.
    scenario.push(Ns::ms(1_360), op("put x 1", C));
    scenario.push(Ns::ms(1_365), Action::Cut { from: C, to: A, until: Some(Ns::ms(1_450)) });
    scenario.push(Ns::ms(1_365), Action::Cut { from: C, to: B, until: Some(Ns::ms(1_450)) });
    let stage = play(with(scenario, |params| params.transfer_after = Ns::ms(1_200)));
    stage.assert_safe();
    let (leader, _) = stage.leaders(Ns::ms(1_900))[0];
    assert_ne!(leader, C);
    assert_eq!(stage.field(leader, "state machine", Ns::ms(1_900)), "x=1");
    assert!(stage.notes().contains(&format!("C: C hands over to {leader}")), "{}", stage.notes());
}

#[test]
fn a_target_that_does_not_take_over_is_not_waited_for_longer_than_an_election_timeout() {
    let mut scenario = quiet(5);
    scenario.push(Ns::ms(1_390), Action::Crash { node: A });
    scenario.push(Ns::ms(1_410), op("put x 1", C));
    let change = |params: &mut Params| params.transfer_after = Ns::ms(1_200);
    let stage = play(with(scenario, change));
    stage.assert_safe();
    assert_eq!(stage.leaders(Ns::ms(1_800)), [(C, 1)]);
    assert!(
        stage
            .notes()
            .contains("C: C has not heard that A has taken over, so it leads on (dissertation, §3.10)."),
        "{}",
        stage.notes()
    );
    assert_eq!(stage.answered(), 1);
}

/// CheckQuorum normally makes servers ignore vote requests, but not those of a leadership transfer.
#[test]
fn check_quorum_does_not_stand_in_the_way() {
    let stage = play(with(maintenance(), |params| {
        params.transfer_after = Ns::ms(1_200);
        (params.check_quorum, params.pre_vote) = (true, true);
    }));
    stage.assert_safe();
    let leaders = stage.leaders(Ns::ms(1_499));
    assert!(leaders.len() == 1 && leaders[0].0 != C, "{leaders:?}");
}
