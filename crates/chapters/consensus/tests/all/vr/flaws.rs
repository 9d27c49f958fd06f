//! Shows why each rule is needed: without it, an acknowledged write is lost.

use lightcone_consensus::vr::Vr;
use lightcone_sim::scenario::Action;
use lightcone_sim::time::Ns;
use lightcone_story::{A, B, C, shared_log, with};

type Stage = shared_log::Stage<Vr>;

/// A span in milliseconds.
fn span(start: u64, end: u64) -> (Ns, Ns) {
    (Ns::ms(start), Ns::ms(end))
}

/// The story loses the write without the rule, and keeps it with the rule.
fn loses_a_write_without_the_rule(variant: &str, tell: fn(&mut Stage)) {
    let mut stage = Stage::new(variant, 3);
    // All time-outs are equal, so that it is known who wants what when.
    for name in ["primary_timeout_min", "primary_timeout_max"] {
        stage.scenario = with(stage.scenario, name, Ns::ms(200).0);
    }
    tell(&mut stage);
    for (variant, is_lost) in [(variant, true), ("correct", false)] {
        let story = stage.play(variant);
        let wrote = story.answers().iter().flatten().any(|answer| answer == "ok");
        assert!(wrote, "{variant}: a client knows that x is written");
        assert_eq!(!story.broken().is_empty(), is_lost, "{variant}: {:?}", story.findings());
    }
}

/// A is cut off with two writes that nobody else has. B leads, and x is written there. Then B crashes.
#[test]
fn a_long_log_may_be_an_old_one() {
    loses_a_write_without_the_rule("longest-log", |stage| {
        stage.cut_off(A, span(800, 1_090)).ask(Ns::ms(810), 1, "put y 1", A).ask(
            Ns::ms(811),
            2,
            "put z 1",
            A,
        );
        stage.ask(Ns::s(1), 0, "put x 1", B).at(Ns::ms(1_090), Action::Crash { node: B });
    });
}

/// Only A and B have x. B forgets it, and A is cut off.
#[test]
fn a_replica_that_has_forgotten_everything_must_not_vote() {
    loses_a_write_without_the_rule("recovering-votes", |stage| {
        stage.cut(A, C, span(790, 950)).ask(Ns::ms(800), 0, "put x 1", A);
        stage.cut_off(A, span(900, 2_000)).restart(B, Ns::ms(901));
    });
}

/// C recovers twice. What A and B have answered first comes the second time, when C knew x and has forgotten it again.
#[test]
fn an_answer_may_belong_to_an_earlier_crash() {
    loses_a_write_without_the_rule("no-nonce", |stage| {
        stage.restart(C, Ns::ms(900));
        stage.late("RecoveryResponse", (A, C), Ns::ms(900), Ns::ms(1_115));
        stage.late("RecoveryResponse", (B, C), Ns::ms(900), Ns::ms(1_116));
        // C asks again, and is back. B has no part in x, and A is gone when C believes that there is none.
        stage.cut(A, B, span(1_050, 1_130)).ask(Ns::ms(1_060), 0, "put x 1", A);
        stage.restart(C, Ns::ms(1_110)).cut_off(A, span(1_120, 2_500));
    });
}

/// B and C each want view 1, crash, and recover in view 0. Then C gets to know x. What they said before is still on its way.
#[test]
fn what_was_said_before_a_crash_may_come_after_it() {
    loses_a_write_without_the_rule("count-old-messages", |stage| {
        // B hears nothing of A, and wants view 1. C hears of that when B is back in view 0.
        stage.cut(A, B, span(800, 1_030)).cut(B, A, span(800, 1_030));
        stage.late("StartViewChange", (B, C), Ns::ms(900), Ns::ms(1_200)).restart(B, Ns::ms(1_035));
        // So C wants it, too, and tells B that it has no operations. Then it forgets both.
        stage.cut(C, A, span(1_195, 1_211));
        stage.late("DoViewChange", (C, B), Ns::ms(1_199), Ns::ms(1_441));
        stage.late("StartViewChange", (C, B), Ns::ms(1_199), Ns::ms(1_440)).restart(C, Ns::ms(1_206));
        stage.cut(A, B, span(1_390, 1_460)).ask(Ns::ms(1_400), 0, "put x 1", A);
    });
}

/// A and C have x. B begins view 1 with C's log, and C misses that. Then B is gone, and A is back.
#[test]
fn nobody_may_discard_what_others_may_need() {
    loses_a_write_without_the_rule("truncate-first", |stage| {
        stage.cut(A, B, span(790, 850)).ask(Ns::ms(800), 0, "put x 1", A).cut_off(A, span(832, 1_100));
        let (message, sent) = stage.message("StartView", (B, C), Ns::ms(900));
        stage.at(sent + Ns::ms(4), Action::Drop { message }).at(Ns::ms(1_045), Action::Crash { node: B });
    });
}
