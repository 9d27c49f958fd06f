mod flaws;
mod given;

use lightcone_consensus::zab::Zab;
use lightcone_sim::scenario::Latency;
use lightcone_sim::{Action, NodeId, Ns};
use lightcone_story::{A, B, C, Played, play, quiet, with, with_script};

fn op(client: u16, text: &str, node: NodeId) -> Action {
    Action::Op { client: NodeId::client(client), op: text.to_owned(), node: Some(node) }
}

fn servers(story: &Played, at: Ns) -> (NodeId, Vec<NodeId>) {
    let leads = |node: &NodeId| story.role(*node, at) == Some("leader");
    let (leader, others): (Vec<NodeId>, Vec<NodeId>) = [A, B, C].into_iter().partition(leads);
    (leader[0], others)
}

#[test]
fn a_read_from_a_follower_is_old_until_the_client_says_sync() {
    let (leader, others) = servers(&play::<Zab>(quiet::<Zab>()), Ns::ms(800));
    let (near, far) = (others[0], others[1]);
    let cut = Action::Cut { from: leader, to: far, until: Some(Ns::ms(1_080)) };
    let script = [
        (Ns::ms(990), cut),
        (Ns::ms(1_000), op(0, "put x 1", near)),
        (Ns::ms(1_060), op(1, "get x", far)),
        (Ns::ms(1_085), op(1, "sync", far)),
        (Ns::ms(1_086), op(1, "get x", far)),
    ];
    let story = play::<Zab>(with_script(quiet::<Zab>(), script));
    assert_eq!(story.broken(), Vec::<&str>::new());
    assert_eq!(story.answers(), ["ok", "nil", "ok", "1"].map(|answer| Some(answer.to_owned())));
}

/// Reordered proposals commit slowly, so the clients time out and repeat their syncs.
#[test]
fn a_burst_of_impatient_readers_is_served() {
    let mut scenario = with(with(quiet::<Zab>(), "sync_reads", true), "client_timeout", Ns::ms(150).0);
    scenario.network.latency = Latency::Uniform { min: Ns::ms(10), max: Ns::ms(30) };
    scenario.workload.clients = 12;
    scenario.until = Ns::s(4);

    let reads = (0..12).map(|client| (Ns::s(1), op(client, "get x", A)));
    let story = play::<Zab>(with_script(scenario, reads));
    assert_eq!(story.answers(), vec![Some("nil".to_owned()); 12]);
}

#[test]
fn a_new_leader_begins_with_the_latest_history_of_a_quorum() {
    let (leader, others) = servers(&play::<Zab>(quiet::<Zab>()), Ns::ms(800));
    // When the leader crashes, only one follower has the write. The client gets no reply, and retries.
    let cut = Action::Cut { from: leader, to: others[1], until: Some(Ns::s(2)) };
    let script = [
        (Ns::ms(990), cut),
        (Ns::s(1), op(0, "put x 1", leader)),
        (Ns::ms(1_025), Action::Crash { node: leader }),
    ];
    let story = play::<Zab>(with_script(quiet::<Zab>(), script));
    assert_eq!(story.broken(), Vec::<&str>::new());
    for node in others {
        assert_eq!(story.field(node, Ns::s(3), "state machine"), ["x=1"], "{node}");
    }
}

#[test]
fn the_story_tells_the_phases_of_a_new_epoch() {
    let script = [
        (Ns::ms(990), Action::Cut { from: C, to: B, until: None }),
        (Ns::s(1), op(0, "put x 1", A)),
        (Ns::ms(1_035), Action::Crash { node: C }),
        (Ns::ms(1_600), op(1, "get x", B)),
    ];
    assert_eq!(
        play::<Zab>(with_script(quiet::<Zab>(), script)).headings()[3..],
        [
            "write x=1 has to wait: C is down",
            "A and B offer to lead",
            "B ends discovery with A's history",
            "B leads epoch 2: it counts 2 of 3 that accept its history",
            "read x → 1: B reads its own copy",
        ]
    );
}
