//! Chain replication. A, B and C are the chain, and D is the master.

use super::*;

fn chain() -> Script {
    script("chain", 4).set("lease", Ns::ms(200).0).set("fail_after", Ns::ms(300).0)
}

/// The master's reply to A's last heartbeat arrives after A has lost its disk, but before the master has learned of the
/// loss.
#[test]
fn a_head_that_has_lost_its_disk_is_removed_and_joins_as_the_tail() {
    let mut script = chain();
    script.op(300, C1, "put x 1", A);
    script.act(505, Action::Amnesia { node: A });
    script.cut(511, A, D, 530);
    script.act(512, Action::Recover { node: A });
    script.op(2_000, C1, "put y 2", A);
    script.op(2_500, C2, "get x", A);
    let story = script.play(3_000);
    assert_eq!(answers(&story), ["ok", "ok", "1"]);
    assert_eq!(story.role(A, Ns::s(3)), Some("tail"));
}

/// The history that B sends to the rejoining C is lost, and B restarts. No client writes after that.
#[test]
fn a_server_that_restarts_goes_on_copying_to_a_new_tail() {
    let mut script = chain();
    script.op(100, C1, "put x 1", A);
    script.restart(250, C, 800);
    script.cut(815, B, C, 835);
    script.restart(825, B, 850);
    script.op(2_000, C2, "get x", C);
    assert_eq!(answers(&script.play(3_000)), ["ok", "1"]);
}

/// Server A asks the tail for the committed version of x, and is then removed from the chain. Version numbers have
/// diverged: update 2 is y = 9 at A, but x = 3 in the remaining chain.
#[test]
fn the_tail_names_no_version_to_a_server_that_was_removed() {
    let mut script = chain().set("reads", "any");
    script.op(300, C1, "put x 1", A);
    script.partition(495, &[A], &[B, D], 9_000);
    script.op(500, C1, "put y 9", A);
    script.op(505, C3, "put x 2", A);
    script.op(520, C2, "get x", A);
    let question = script.hold(535, A, C, "Which");
    script.0.workload.clients = 4;
    script.op(750, NodeId::client(3), "put x 3", B);
    script.release(800, question);
    assert_eq!(answers(&script.play(1_500)), ["ok", "no answer", "no answer", "no answer", "ok"]);
}

/// C returns as the new tail, and crashes while it stores B's history.
#[test]
fn a_new_tail_is_complete_only_with_its_history() {
    for after in 1..=3 {
        let mut script = chain();
        script.op(100, C1, "put x 1", A);
        script.restart(250, C, 800);
        let story = script.play(1_000);
        let trace = story.session().trace();
        let is_copying = |&event: &_| {
            story
                .session()
                .explain(event)
                .is_some_and(|told| told.notes.iter().any(|note| note.contains("has caught up")))
        };
        let event = trace.order().iter().copied().find(is_copying).unwrap();
        script.act(801, Action::CrashInside { event, after });
        // Cut B off from C, so that C must answer from its own disk.
        script.cut(860, B, C, 9_000);
        script.act(870, Action::Recover { node: C });
        script.op(900, C2, "get x", C);
        assert_eq!(answers(&script.play(1_500)), ["ok", "1"], "after {after} effects");
    }
}
