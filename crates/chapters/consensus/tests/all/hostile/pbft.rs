use super::*;

/// B executes the request using D's commit, which never reaches A. D crashes, and only C has requested a view change. B
/// has no pending request and never times out, so the second vote must come from the primary A.
#[test]
fn a_primary_that_lacks_a_commit_joins_the_view_change() {
    let mut script = script("pbft", 4);
    script.partition(400, &[C], &[A, B, D], 1_500);
    script.op(500, C1, "put x 1", A);
    script.cut(535, D, A, 545);
    script.act(535, Action::Crash { node: D });
    assert_eq!(answers(&script.play(1_499)), ["–"]);
    let story = script.play(4_000);
    assert_eq!(story.findings(), Vec::<&str>::new());
    assert_eq!(answers(&story), ["ok"]);
}

/// The client's first request reaches only B, and the client then restarts. Once its second request is executed, the
/// first never will be, so B must stop waiting for it.
#[test]
fn a_backup_does_not_wait_for_a_request_that_its_client_has_replaced() {
    let mut script = script("pbft", 4);
    script.cut(505, B, A, 525);
    script.op(500, C1, "put x 1", B);
    script.restart(530, C1, 540);
    script.op(550, C1, "put x 2", A);
    let story = script.play(2_000);
    assert_eq!(answers(&story), ["–", "ok"]);
    assert_eq!(story.labels_of("ViewChange"), []);
}
