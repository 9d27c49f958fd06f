use super::*;

/// A leads term 1 and sends B a heartbeat to confirm a read. The heartbeat arrives when A leads term 3. Then A is cut
/// off and replaced.
fn late_heartbeat(variant: &str) -> Played {
    let mut script = script("raft", 3).set("variant", variant).set("read_index", true);
    script.fire(50, A, "election");
    script.op(200, C1, "put x 1", A);
    script.op(300, C1, "get x", A);
    let heartbeat = script.hold(315, A, B, "Heartbeat");
    script.fire(400, C, "election");
    script.fire(500, A, "election");
    script.release(600, heartbeat);
    script.partition(700, &[A, C1], &[B, C, C2], 9_000);
    script.op(1_300, C2, "put x 2", B);
    script.op(2_000, C1, "get x", A);
    script.play(2_500)
}

#[test]
fn a_heartbeat_of_an_earlier_term_confirms_no_read() {
    let story = late_heartbeat("count-old-heartbeats");
    assert_eq!(answers(&story), ["ok", "1", "1", "ok"]);
    assert_eq!(story.broken(), ["no stale read"]);
    let story = late_heartbeat("correct");
    assert_eq!(answers(&story), ["ok", "1", "–", "ok"]);
    assert_eq!(story.findings(), Vec::<&str>::new());
}

/// Server A leads term 1, and then term 3. B rejects a heartbeat of term 1 and receives none of term 3, so it may vote
/// for C.
fn late_heartbeat_with_lease(variant: &str) -> Played {
    let mut script = script("raft", 3).set("variant", variant).set("lease", Ns::ms(140).0);
    script = script.set("election_timeout_max", Ns::s(100).0);
    script.fire(50, A, "election");
    script.op(200, C1, "put x 1", A);
    script.cut(300, A, B, 515);
    script.cut(300, A, C, 9_000);
    script.cut(520, C, B, 545);
    let heartbeat = script.hold(525, A, B, "AppendEntries");
    script.fire(526, C, "election");
    script.fire(537, A, "election");
    script.cut(540, C, A, 9_000);
    script.hold(558, A, B, "AppendEntries");
    script.release(559, heartbeat);
    script.fire(560, C, "election");
    script.fire(561, C, "election");
    script.cut(575, B, A, 9_000);
    script.op(575, C2, "put x 2", C);
    script.op(620, C1, "get x", A);
    script.play(700)
}

#[test]
fn a_heartbeat_of_an_earlier_term_grants_no_lease() {
    assert_eq!(late_heartbeat_with_lease("count-old-heartbeats").broken(), ["no stale read"]);
    let story = late_heartbeat_with_lease("correct");
    assert_eq!(answers(&story), ["ok", "–", "ok"]);
    assert_eq!(story.findings(), Vec::<&str>::new());
}

/// The membership changes from {A, B} to {A, C}. C appends its own removal and restarts. Server A lacks that entry and
/// so cannot get C's vote: only C can be elected (dissertation, §4.2.2).
#[test]
fn a_leader_that_restarts_during_its_removal_is_elected_again() {
    let mut script = script("raft", 3).set("members", 2);
    script.fire(50, A, "election");
    script.op(200, C1, "add-server C", A);
    script.op(400, C1, "remove-server B", A);
    script.act(600, Action::Pause { node: B, vm: false });
    script.fire(700, C, "election");
    script.cut(995, C, A, 1_500);
    script.op(1_000, C1, "remove-server C", C);
    script.restart(1_100, C, 1_200);
    script.op(3_000, C2, "put x 1", A);
    let story = script.play(8_000);
    assert_eq!(story.findings(), Vec::<&str>::new());
    assert_eq!(answers(&story), ["ok"; 4]);
    assert_eq!(story.field(A, Ns::s(8), "servers"), ["A"]);
}

/// C, D and E fall behind, and catch up by one entry per round trip. Four clients retry often enough to grow the log
/// just as fast, and leadership changes frequently.
#[test]
fn repeated_requests_do_not_outgrow_the_followers() {
    let mut script = script("raft", 5).set("max_entries", 1).set("transfer_after", Ns::ms(700).0);
    script = script.set("client_timeout", Ns::ms(100).0);
    script.0.network.latency = Latency::Constant(Ns::ms(20));
    let workload = &mut script.0.workload;
    (workload.clients, workload.every) = (4, Ns::ms(10));
    workload.ops = vec![lightcone_sim::scenario::WeightedOp { op: "put x {c}.{n}".to_owned(), weight: 1 }];
    script.restart(100, D, 4_000);
    script.restart(100, E, 4_000);
    script.restart(4_000, C, 6_000);
    assert_eq!(lightcone_hunt::judge(script.play(16_000).session()).failure, None);
}
