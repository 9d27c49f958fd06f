mod flaws;

use lightcone_consensus::vr::Vr;
use lightcone_sim::ids::{EventId, MsgId};
use lightcone_sim::{Action, NodeId, Ns, ProtocolEntry};
use lightcone_story::{A, B, C, cards, example, play, quiet, with_script};

fn op(text: &str) -> Action {
    Action::Op { client: NodeId::client(0), op: text.to_owned(), node: None }
}

#[test]
fn a_request_is_committed_after_one_round_trip_and_no_disk_is_written() {
    let story = play::<Vr>(with_script(quiet::<Vr>(), [(Ns::ms(800), op("put x 1"))]));
    assert_eq!(story.broken(), Vec::<&str>::new());
    let trace = story.session().trace();
    let answered = trace.ops().next().and_then(|op| op.returned).unwrap();
    // Every message takes 10 ms: to the primary, to the backups and back, and to the client.
    assert_eq!(trace.event(EventId { node: NodeId::client(0), index: answered }).unwrap().at(), Ns::ms(840));
    let starts: Vec<Vec<String>> = [A, B, C].map(|node| story.field(node, Ns::s(3), "view-number")).to_vec();
    assert_eq!(starts, [["0"], ["0"], ["0"]], "nobody wants another primary");
}

#[test]
fn what_a_majority_knows_survives_the_primary() {
    // B has the operation, C does not, and the primary is gone before it can tell anybody that it is committed.
    let cut = Action::Cut { from: A, to: C, until: Some(Ns::s(1)) };
    let script = [(Ns::ms(790), cut), (Ns::ms(800), op("put x 1")), (Ns::ms(825), Action::Crash { node: A })];
    let story = play::<Vr>(with_script(quiet::<Vr>(), script));
    assert_eq!(story.broken(), Vec::<&str>::new());
    assert_eq!(story.role(B, Ns::s(2)), Some("primary"));
    assert_eq!(story.field(C, Ns::s(2), "state machine"), ["x=1"]);
    assert_eq!(story.answers(), [Some("ok".to_owned())]);
}

#[test]
fn each_replica_can_lose_everything_in_turn() {
    let scenario = example::<Vr>("One replica after the other loses its memory");
    let end = scenario.until;
    let story = play::<Vr>(scenario);
    assert_eq!(story.broken(), Vec::<&str>::new());
    let answers = story.answers();
    assert!(answers.len() > 10 && answers.iter().rev().skip(1).all(Option::is_some), "{answers:?}");
    let machines = [A, B, C].map(|node| story.field(node, end, "state machine"));
    assert!(machines[0][0].contains("x=") && machines[1] == machines[2], "{machines:?}");
}

#[test]
fn if_too_many_lose_their_memory_at_once_nobody_serves() {
    let gone = [A, B].map(|node| (Ns::ms(900), Action::Amnesia { node }));
    let back = [A, B].map(|node| (Ns::ms(950), Action::Recover { node }));
    let script = gone.into_iter().chain(back).chain([(Ns::s(1), op("get x"))]);
    let story = play::<Vr>(with_script(quiet::<Vr>(), script));
    assert_eq!(story.role(A, Ns::s(3)), Some("recovering"));
    assert_eq!(story.answers(), [None]);
}

#[test]
fn the_story_tells_a_view_change_and_a_recovery() {
    let script = [
        (Ns::ms(790), Action::Cut { from: A, to: C, until: Some(Ns::ms(900)) }),
        (Ns::ms(800), op("put x 1")),
        (Ns::ms(815), Action::Crash { node: A }),
        (Ns::ms(1_400), Action::Recover { node: A }),
    ];
    assert_eq!(
        play::<Vr>(with_script(quiet::<Vr>(), script)).headings(),
        [
            "write x=1 has to wait: A is down",
            "C asks for view 1: it suspects A",
            "B begins view 1 with its own log",
            "B commits x=1: it counts 2 of 3",
            "A restarts empty: its log was in memory",
            "A has recovered with B's log of view 1",
        ]
    );
}

#[test]
#[ignore = "slow"]
fn slow_every_line_of_the_card_runs() {
    // B's PREPAREOK arrives after B has crashed and recovered.
    let message = MsgId::new(B, 1);
    let script = [
        (Ns::ms(800), op("put x 1")),
        (Ns::ms(824), Action::Hold { message }),
        (Ns::ms(900), Action::Crash { node: B }),
        (Ns::ms(910), Action::Recover { node: B }),
        (Ns::ms(1_100), Action::Deliver { message }),
    ];
    let outdated = play::<Vr>(with_script(quiet::<Vr>(), script));
    cards::assert_every_line_runs(&ProtocolEntry::of::<Vr>(), Vr::scenario(None), vec![outdated]);
}
