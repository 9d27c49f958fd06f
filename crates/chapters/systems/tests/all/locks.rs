use lightcone_sim::scenario::Latency;
use lightcone_sim::{Action, NodeId, Ns, Scenario};
use lightcone_story::clients::{answers, cut, op};
use lightcone_story::*;
use lightcone_systems::locks::Locks;

use crate::calls::*;
use crate::late::{each_late, late};

const D: NodeId = NodeId::server(3);
const C1: NodeId = NodeId::client(0);

#[test]
fn a_token_stops_a_holder_that_was_paused() {
    let script = [
        call(600, 1, "lock"),
        call(700, 2, "lock"),
        call(710, 2, "write b"),
        (Ns::ms(890), Action::Pause { node: C1, vm: false }),
        call(900, 1, "write a"),
        (Ns::s(2), Action::Resume { node: C1 }),
    ];
    for (variant, value, broken) in
        [("correct", "b", &[][..]), ("no-fencing", "a", &["writes in lock order"])]
    {
        let story = play::<Locks>(with(scripted::<Locks>(script.clone()), "variant", variant));
        assert_eq!((last(&story, D, "value").as_str(), &story.broken()[..]), (value, broken));
        assert_eq!(last(&story, C1, "token"), "–");
    }
}

/// The storage can fence an old token only after it has seen a newer one.
#[test]
fn an_old_holder_can_write_until_its_successor_has_written() {
    let script = [
        call(600, 1, "lock"),
        call(700, 2, "lock"),
        cut(900, [&[C1], &[A, B, C]], 4_000),
        call(2_000, 1, "write a"),
        call(2_100, 2, "write b"),
        call(2_200, 1, "write c"),
    ];
    let story = play::<Locks>(scripted::<Locks>(script));
    assert_eq!(answers(&story), ["token 1", "ok", "refused: old token", "token 2", "ok"]);
    assert_eq!(story.role(NodeId::client(1), Ns::ms(1_990)), Some("holder"));
}

#[test]
fn a_create_whose_answer_is_lost_makes_one_znode() {
    let story = play::<Locks>(scripted::<Locks>([call(600, 1, "lock"), cut_one_way(600, A, C1, 750)]));
    assert_eq!(answers(&story), ["token 1"]);
    assert_eq!(last(&story, B, "znodes"), "1:c1");
}

#[test]
fn a_waiter_whose_predecessor_crashes_watches_the_holder() {
    let locks = (1..=3).map(|client| call(500 + 100 * u64::from(client), client, "lock"));
    let story = play::<Locks>(scripted::<Locks>(locks.chain([crash(1_000, NodeId::client(1))])));
    assert_eq!(last(&story, NodeId::client(2), "watches"), "1");
    assert_eq!(story.role(NodeId::client(2), Ns::s(3)), Some("waiting"));
}

#[test]
fn tokens_grow_across_a_restart_of_the_whole_ensemble() {
    let restarts = [A, B, C].into_iter().flat_map(|server| [crash(1_000, server), recover(1_100, server)]);
    let calls = [call(600, 1, "lock"), call(800, 1, "unlock"), call(2_000, 2, "lock")];
    assert_eq!(
        answers(&play::<Locks>(scripted::<Locks>(restarts.chain(calls)))),
        ["token 1", "ok", "token 2"]
    );
}

#[test]
fn an_unlock_wakes_one_client_or_the_herd() {
    let locks = (1..=4).map(|client| call(500 + 100 * u64::from(client), client, "lock"));
    let scenario = scripted::<Locks>(locks.chain((1..=4).map(|client| call(1_100, client, "unlock"))));
    for (variant, woken) in [("correct", 3), ("herd", 3 + 2 + 1)] {
        let story = play::<Locks>(with(scenario.clone(), "variant", variant));
        assert_eq!(answers(&story).join(" "), "token 1 ok token 2 ok token 3 ok token 4 ok");
        assert_eq!(story.labels_of("notify").len(), woken, "{variant}");
    }
}

#[test]
fn the_lock_and_its_watch_survive_the_crash_of_any_server() {
    for server in [A, B, C] {
        let script =
            [call(600, 1, "lock"), call(700, 2, "lock"), crash(900, server), call(3_000, 1, "unlock")];
        let story = play::<Locks>(with(scripted::<Locks>(script), "session", Ns::ms(1_200).0));
        assert_eq!(story.role(NodeId::client(1), Ns::ms(2_990)), Some("waiting"), "{server}");
        assert_eq!(answers(&story), ["token 1", "ok", "token 2"], "{server}");
    }
}

#[test]
fn a_holder_that_is_cut_off_still_believes_in_its_lock() {
    let script = [call(600, 1, "lock"), call(700, 2, "lock"), cut(900, [&[C1], &[A, B, C]], 3_000)];
    let story = play::<Locks>(scripted::<Locks>(script));
    let roles = |ms| [0, 1].map(|client| story.role(NodeId::client(client), Ns::ms(ms)).unwrap());
    assert_eq!([roles(2_000), roles(3_500)], [["holder", "holder"], ["client", "holder"]]);
}

/// The client's first ping comes a full session timeout after its `create`, so the session survives only if `Look`
/// renews it too.
#[test]
fn a_session_survives_the_loss_of_the_answer_to_its_create() {
    for seed in 0..10 {
        let script = [call(600, 1, "lock"), cut_one_way(600, A, C1, 750)];
        let mut scenario = Scenario { seed, nodes: 2, until: Ns::s(2), ..scripted::<Locks>(script) };
        scenario.network.latency = Latency::Uniform { min: Ns::ms(5), max: Ns::ms(15) };
        assert_eq!(last(&play::<Locks>(scenario), A, "znodes"), "1:c1", "{seed}");
    }
}

#[test]
fn no_late_message_undoes_a_handover() {
    let first = ["lock", "write a", "unlock", "lock", "write c", "unlock"].map(|op| call(600, 1, op));
    let second = ["lock", "write b", "unlock"].map(|op| call(640, 2, op));
    let scenario = Scenario { nodes: 2, ..scripted::<Locks>(first.into_iter().chain(second)) };
    for (name, story) in each_late::<Locks>(scenario, 1_000) {
        assert!(story.broken().is_empty(), "{name}");
        assert_eq!(last(&story, A, "znodes"), "–", "{name}");
        assert!(answers(&story).iter().all(|told| told == "ok" || told.starts_with("token")), "{name}");
    }
}

#[test]
fn a_server_that_is_cut_off_with_the_holder_cannot_keep_its_session() {
    let c2 = NodeId::client(1);
    for (server, rest) in [(A, [B, C, c2]), (B, [A, C, c2]), (C, [A, B, c2])] {
        let script = [
            op(600, C1, "lock", server),
            op(700, c2, "lock", rest[0]),
            call(710, 2, "write b"),
            cut(900, [&[server, C1], &rest], 3_000),
            call(2_800, 1, "write a"),
        ];
        let story = play::<Locks>(with(scripted::<Locks>(script), "session", Ns::ms(1_200).0));
        assert_eq!(answers(&story), ["token 1", "refused: old token", "token 2", "ok"], "{server}");
        assert_eq!(last(&story, server, "znodes"), "2:c2", "{server}");
    }
}

#[test]
fn no_session_expires_while_the_ensemble_is_down() {
    let outage = [A, B, C].into_iter().flat_map(|server| [crash(900, server), recover(2_500, server)]);
    let script = outage.chain([call(600, 1, "lock"), call(700, 2, "lock")]);
    assert_eq!(last(&play::<Locks>(scripted::<Locks>(script)), A, "znodes"), "1:c1 2:c2");
}

#[test]
fn a_holder_that_restarts_waits_for_its_own_old_session() {
    let script = [call(600, 1, "lock"), crash(900, C1), recover(910, C1), call(920, 1, "lock")];
    let story = play::<Locks>(scripted::<Locks>(script));
    assert_eq!(story.role(C1, Ns::ms(1_300)), Some("waiting"));
    assert_eq!(answers(&story), ["token 1", "token 2"]);
}

#[test]
fn a_waiter_whose_session_has_expired_does_not_get_the_lock() {
    let away = cut(900, [&[NodeId::client(1)], &[A, B, C]], 2_500);
    let script = [call(600, 1, "lock"), call(700, 2, "lock"), away, call(2_000, 1, "unlock")];
    let story = play::<Locks>(scripted::<Locks>(script));
    assert_eq!(answers(&story), ["token 1", "ok", "refused: session expired"]);
}

#[test]
fn a_grant_that_arrives_after_its_session_gives_a_token_that_the_storage_refuses() {
    let calls =
        [call(600, 1, "lock"), call(610, 1, "write a"), call(700, 2, "lock"), call(710, 2, "write b")];
    let scenario =
        with_script(scripted::<Locks>(calls), [A, B, C].map(|server| cut_one_way(700, C1, server, 4_000)));
    let story = play::<Locks>(late::<Locks>(scenario, 600, (A, "granted", C1), 2_000));
    assert_eq!(answers(&story), ["token 1", "refused: old token", "token 2", "ok"]);
}

#[test]
fn only_a_long_session_outlasts_a_server_that_loses_its_leader() {
    let script = [op(600, C1, "lock", B), cut(950, [&[B], &[A, C]], 4_000)];
    for (session, znodes) in [(600, "–"), (1_500, "1:c1")] {
        let story = play::<Locks>(with(scripted::<Locks>(script.clone()), "session", Ns::ms(session).0));
        assert_ne!(story.role(B, Ns::ms(940)), Some("leader"));
        assert_eq!(last(&story, A, "znodes"), znodes);
    }
}

#[test]
fn the_story_passes_on_the_lock_of_a_crashed_holder() {
    let story =
        play::<Locks>(scripted::<Locks>([call(600, 1, "lock"), call(700, 2, "lock"), crash(950, C1)]));
    let mut headings = story.headings();
    // The other headings begin with Zab's words.
    headings.retain(|heading| heading.starts_with(['c', 'S']));
    assert_eq!(
        headings,
        [
            "c1 takes the lock with token 1",
            "c2 waits for the lock: it watches znode 1",
            "Session 1 times out: C's timer of 600 ms fires",
            "c2 wakes up",
            "c2 takes the lock with token 2"
        ]
    );
}
