//! CORFU. A is the sequencer, B and C store, and D keeps the projection.

use super::*;

/// A delayed reply from D, which names projection 1 as current, arrives just as the client is about to replace
/// projection 2.
#[test]
fn a_client_builds_on_no_projection_that_is_older_than_its_own() {
    let mut script = script("corfu", 4);
    script.act(400, Action::Crash { node: B });
    script.op(500, C1, "put x 1", A);
    let old = script.hold(script.after_next(500, D, "Kept"), D, C1, "Kept");
    script.restart(6_000, A, 6_100);
    script.op(7_000, C1, "put x 2", A);
    let asked = script.after_next(7_000, C1, "Which");
    script.release(script.after_next(asked, C1, "Which"), old);
    assert_eq!(answers(&script.play(15_000)), ["ok", "ok"]);
}

/// The answer to the first read, "the log is empty", arrives during the second.
#[test]
fn a_read_takes_no_length_of_the_log_that_was_meant_for_an_earlier_read() {
    let mut script = script("corfu", 4).set("reads", "sequencer");
    script.op(500, C1, "get x", A);
    let old = script.hold(515, A, C1, "Position");
    script.op(2_000, C2, "put x 1", A);
    script.op(3_000, C1, "get x", A);
    script.release(3_005, old);
    assert_eq!(answers(&script.play(4_000)), ["nil", "1", "ok"]);
}
