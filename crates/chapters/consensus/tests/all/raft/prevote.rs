//! PreVote and CheckQuorum: an isolated server deposes no leader, and an isolated leader steps down.

use lightcone_consensus::raft::Variant;
use lightcone_sim::{Action, NodeId, Ns, Scenario};

use super::stage::*;

/// C leads term 1. B is cut off from 2 s to 3 s, while a client goes on writing.
fn follower_cut_off() -> Scenario {
    let mut scenario = Scenario { until: Ns::s(5), ..usual(5) };
    cut_off(&mut scenario, B);
    scenario
}

fn cut_off(scenario: &mut Scenario, node: NodeId) {
    let others = [A, B, C, D, E].into_iter().filter(|&other| other != node).collect();
    let groups = vec![vec![node], others];
    scenario.push(Ns::s(2), Action::Partition { groups, until: Some(Ns::s(3)), one_way: false });
}

#[test]
fn a_follower_that_was_cut_off_deposes_the_leader_unless_it_asks_first() {
    let stage = play(follower_cut_off());
    assert_eq!(stage.leaders(Ns::ms(2_999)), [(C, 1)]);
    assert!(stage.leaders(Ns::s(5))[0].1 > 1, "B's term was higher than C's");

    let stage = play(with(follower_cut_off(), |params| params.pre_vote = true));
    stage.assert_safe();
    assert_eq!(stage.leaders(Ns::s(5)), [(C, 1)]);
    let (_, disk) = stage.server(B, Ns::ms(2_999));
    assert_eq!(disk.current_term.0, 1, "it asked, and began no term");
    assert_eq!(stage.log(B, Ns::s(5)), stage.log(C, Ns::s(5)), "and it has caught up");
}

#[test]
fn a_term_that_is_only_asked_about_must_not_be_entered() {
    let stage = play(with(follower_cut_off(), |params| {
        params.pre_vote = true;
        params.variant = Variant::PreVoteBeginsTerm;
    }));
    assert!(stage.leaders(Ns::s(5)).iter().all(|&(_, term)| term > 1), "C was deposed by a question");
    let violation = &stage.run.trace().violations()[0];
    assert_eq!(violation.monitor, "no needless term");
}

#[test]
fn a_leader_that_no_majority_answers_steps_down() {
    let mut scenario = Scenario { until: Ns::s(5), ..usual(5) };
    cut_off(&mut scenario, C);
    let stage = play(scenario.clone());
    assert_eq!(stage.leaders(Ns::ms(2_999)).len(), 2, "C goes on leading nobody");

    let stage = play(with(scenario, |params| params.check_quorum = true));
    stage.assert_safe();
    assert!(stage.leaders(Ns::ms(2_700)).iter().all(|&(leader, _)| leader != C));
    assert!(stage.notes().contains("C steps down: since its last check it counts only"), "{}", stage.notes());
}

/// The leader can send but not receive. It commits nothing, yet its heartbeats prevent elections, so it must step down
/// by itself.
#[test]
fn a_leader_that_is_heard_and_hears_nobody_is_replaced() {
    let mut scenario = Scenario { until: Ns::s(5), ..usual(5) };
    for node in [A, B, D, E] {
        scenario.push(Ns::s(2), Action::Cut { from: node, to: C, until: None });
    }
    let deaf = play(scenario.clone());
    assert_eq!(deaf.leaders(Ns::s(5)), [(C, 1)], "the others hear their leader and are content");
    let stage = play(with(scenario, |params| (params.check_quorum, params.pre_vote) = (true, true)));
    stage.assert_safe();
    assert_ne!(stage.leader(Ns::s(5)), C);
    assert!(stage.answered() > deaf.answered() + 3, "{} and {}", stage.answered(), deaf.answered());
}
