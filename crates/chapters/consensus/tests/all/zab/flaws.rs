//! Shows why each rule is needed. With the usual seed, C leads first.

use lightcone_consensus::zab::Zab;
use lightcone_sim::{Action, Ns};
use lightcone_story::{A, B, C, Played, shared_log};

type Stage = shared_log::Stage<Zab>;

fn span(start: u64, end: u64) -> (Ns, Ns) {
    (Ns::ms(start), Ns::ms(end))
}

/// Asserts that the scripted run violates `promise` with `variant`, and no invariant with the correct protocol.
fn breaks_without_the_rule(variant: &str, promise: &str, tell: fn(&mut Stage)) {
    let mut stage = Stage::new(variant, 3);
    tell(&mut stage);
    let story = stage.play(variant);
    assert!(story.broken().contains(&promise), "{variant}: {:?}", story.findings());
    assert_eq!(stage.play("correct").broken(), Vec::<&str>::new(), "{variant}");
}

/// C crashes when only A and C have x. B leads next.
fn only_a_has_x(stage: &mut Stage) {
    stage
        .cut(C, B, span(990, 2_000))
        .ask(Ns::s(1), 0, "put x 1", A)
        .at(Ns::ms(1_065), Action::Crash { node: C });
}

/// C is cut off with two writes that no other server has. Meanwhile a client writes x through A.
fn c_has_an_old_tail(stage: &mut Stage) {
    stage.cut_off(C, span(800, 1_220)).ask(Ns::ms(810), 1, "put y 1", C).ask(Ns::ms(811), 2, "put z 1", C);
    stage.ask(Ns::ms(1_150), 0, "put x 1", A);
}

#[test]
fn a_new_leader_may_lack_what_others_have() {
    breaks_without_the_rule("own-history", "no leader lacks what was executed", only_a_has_x);
}

#[test]
fn a_long_history_may_be_an_old_one() {
    breaks_without_the_rule("longest-history", "no leader lacks what was executed", |stage| {
        c_has_an_old_tail(stage);
        stage.at(Ns::ms(1_220), Action::Crash { node: B });
    });
}

#[test]
fn a_follower_takes_over_the_history_and_nothing_else() {
    breaks_without_the_rule("keep-tail", "one order", c_has_an_old_tail);
}

/// A has promised epoch 2 to B and reported its history. Then a proposal of epoch 1 arrives from C.
#[test]
fn a_promise_ends_the_old_epoch() {
    breaks_without_the_rule("ignore-promise", "no leader lacks what was executed", |stage| {
        stage.cut(C, B, span(860, 1_500));
        let mut cut = Stage::new("correct", 3);
        cut.cut(C, B, span(860, 1_500)).cut(C, A, span(860, 1_500));
        let (_, promised) = cut.message("AckEpoch", (A, B), Ns::ms(860));
        stage.cut(C, A, (Ns::ms(860), promised - Ns::ms(7))).ask(promised - Ns::ms(15), 0, "put x 1", C);
    });
}

/// B has adopted a history that contains x, and accepts a new write before it has delivered x.
#[test]
fn a_primary_first_delivers_what_was_before() {
    breaks_without_the_rule("broadcast-early", "primary order", |stage| {
        only_a_has_x(stage);
        let (_, chosen) = stage.message("NewLeader", (B, A), Ns::ms(1_065));
        stage.ask(chosen - Ns::ms(5), 1, "put x 2", B);
    });
}

fn last_answer(story: &Played) -> Option<String> {
    story.answers().pop().flatten()
}

/// A and B elect a new leader and write x. The old leader C does not know, and its client calls `sync` and then reads.
#[test]
fn a_leader_must_ask_whether_it_still_leads() {
    let mut stage = Stage::new("correct", 2);
    stage.cut_off(C, span(850, 2_500)).ask(Ns::ms(1_300), 0, "put x 1", A);
    stage.ask(Ns::ms(1_370), 1, "sync", C).ask(Ns::ms(1_371), 1, "get x", C);
    assert_eq!(last_answer(&stage.play("sync-unconfirmed")).as_deref(), Some("nil"));
    assert_eq!(last_answer(&stage.play("correct")).as_deref(), Some("1"));
}

/// A client writes x through A, then reads from B, which has not received the write.
#[test]
fn a_client_never_goes_back_in_time() {
    let mut stage = Stage::new("correct", 1);
    stage.cut(C, B, span(990, 1_100)).ask(Ns::s(1), 0, "put x 1", A).ask(Ns::ms(1_070), 0, "get x", B);
    assert_eq!(last_answer(&stage.play("go-back")).as_deref(), Some("nil"));
    assert_eq!(last_answer(&stage.play("correct")).as_deref(), Some("1"));
}
