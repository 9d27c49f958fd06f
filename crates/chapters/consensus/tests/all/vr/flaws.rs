//! Shows why each rule is needed: without it, an acknowledged write is lost.

use lightcone_consensus::vr::Vr;
use lightcone_sim::{Action, Ns};
use lightcone_story::{A, B, C, shared_log, with};

type Stage = shared_log::Stage<Vr>;

fn span(start: u64, end: u64) -> (Ns, Ns) {
    (Ns::ms(start), Ns::ms(end))
}

/// Asserts that the scripted run loses a write with `variant`, but not with the correct protocol.
fn loses_a_write_without_the_rule(variant: &str, tell: fn(&mut Stage)) {
    let mut stage = Stage::new(variant, 3);
    // Use equal timeouts, so that the timing of view changes is predictable.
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

/// Server A is cut off with two writes that no other replica has. B becomes the primary, commits a write of x, and
/// crashes.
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

/// C recovers twice, and acknowledges x in between. The responses to its first recovery, which lack x, arrive during
/// the second.
#[test]
fn an_answer_may_belong_to_an_earlier_crash() {
    loses_a_write_without_the_rule("no-nonce", |stage| {
        stage.restart(C, Ns::ms(900));
        stage.late("RecoveryResponse", (A, C), Ns::ms(900), Ns::ms(1_115));
        stage.late("RecoveryResponse", (B, C), Ns::ms(900), Ns::ms(1_116));
        // C retries and recovers. B never receives x, and A is cut off once C has recovered without x.
        stage.cut(A, B, span(1_050, 1_130)).ask(Ns::ms(1_060), 0, "put x 1", A);
        stage.restart(C, Ns::ms(1_110)).cut_off(A, span(1_120, 2_500));
    });
}

/// B and C each request view 1, crash, and recover in view 0. Then C acknowledges x, while its old view change messages
/// are still in flight.
#[test]
fn what_was_said_before_a_crash_may_come_after_it() {
    loses_a_write_without_the_rule("count-old-messages", |stage| {
        // B loses contact with A and requests view 1. The request reaches C after B has recovered in view 0.
        stage.cut(A, B, span(800, 1_030)).cut(B, A, span(800, 1_030));
        stage.late("StartViewChange", (B, C), Ns::ms(900), Ns::ms(1_200)).restart(B, Ns::ms(1_035));
        // C joins the view change and sends B an empty log. Then C restarts and forgets both messages.
        stage.cut(C, A, span(1_195, 1_211));
        stage.late("DoViewChange", (C, B), Ns::ms(1_199), Ns::ms(1_441));
        stage.late("StartViewChange", (C, B), Ns::ms(1_199), Ns::ms(1_440)).restart(C, Ns::ms(1_206));
        stage.cut(A, B, span(1_390, 1_460)).ask(Ns::ms(1_400), 0, "put x 1", A);
    });
}

/// A and C have x. B starts view 1 with C's log, but C misses the STARTVIEW. Then B crashes, and A reconnects.
#[test]
fn nobody_may_discard_what_others_may_need() {
    loses_a_write_without_the_rule("truncate-first", |stage| {
        stage.cut(A, B, span(790, 850)).ask(Ns::ms(800), 0, "put x 1", A).cut_off(A, span(832, 1_100));
        let (message, sent) = stage.message("StartView", (B, C), Ns::ms(900));
        stage.at(sent + Ns::ms(4), Action::Drop { message }).at(Ns::ms(1_045), Action::Crash { node: B });
    });
}
