//! A slow disk, mostly tested with one server that writes each register to its disk before it answers.

use lightcone_protocols::consensus::raft::Raft;
use lightcone_protocols::consistency::single::Single;
use lightcone_sim::ids::EventId;
use lightcone_sim::order::Key;
use lightcone_sim::scenario::{Latency, WorkloadMode};
use lightcone_sim::trace::{Cause, EventKind};
use lightcone_sim::{Action, NodeId, Ns, Scenario};
use lightcone_story::*;

const CLIENT: NodeId = NodeId::client(0);

/// A client writes x at 100 ms. A message takes 10 ms, and a write to A's disk 50 ms.
fn slow() -> Scenario {
    let mut scenario = Single::scenario(Some(1));
    scenario.until = Ns::s(1);
    scenario.workload.ops.clear();
    scenario.workload.mode = WorkloadMode::Closed;
    scenario.network.latency = Latency::Constant(Ns::ms(10));
    scenario.push(Ns::ZERO, Action::SlowDisk { node: A, write: Some(Latency::Constant(Ns::ms(50))) });
    ask(&mut scenario, 100, "put x 1");
    scenario
}

fn ask(scenario: &mut Scenario, ms: u64, op: &str) {
    scenario.push(Ns::ms(ms), Action::Op { client: CLIENT, op: op.to_owned(), node: Some(A) });
}

fn steps(story: &Played) -> Vec<(EventKind, Ns)> {
    let events = &story.session().trace().lane(A).expect("it is there").events;
    events.iter().skip(2).map(|event| (event.kind, event.at())).collect()
}

#[test]
fn the_answer_leaves_when_the_write_is_done_and_what_comes_meanwhile_waits() {
    let mut scenario = slow();
    scenario.workload.clients = 2;
    let read = Action::Op { client: NodeId::client(1), op: "get x".to_owned(), node: Some(A) };
    scenario.push(Ns::ms(120), read);
    let story = play::<Single>(scenario);
    let (got, written) = (EventKind::Message, EventKind::Written);
    assert_eq!(steps(&story), [(got, Ns::ms(110)), (written, Ns::ms(160)), (got, Ns(160_000_001))]);
    assert_eq!(story.answers(), [Some("ok".to_owned()), Some("1".to_owned())]);
    let trace = story.session().trace();
    let lane = trace.lane(A).expect("it is there");
    assert_eq!(lane.messages[0].sent.0, Ns::ms(160));
    // The write's completion is caused by the event that began it, and the disk is unchanged until then.
    let written = EventId { node: A, index: 4 };
    assert_eq!(trace.event(written).expect("it is there").cause, Cause::Write(0));
    assert_eq!(trace.cause(written), Some(EventId { index: 3, ..written }));
    let disk = |ms| story.session().node(A, Key::end_of(Ns::ms(ms))).and_then(|node| node.view);
    assert_eq!(disk(159), disk(100));
    assert_ne!(disk(160), disk(159));
}

#[test]
fn a_crash_before_the_end_loses_the_write_and_the_answer() {
    for (crash, kept) in [(159, false), (161, true)] {
        let mut scenario = slow();
        scenario.push(Ns::ms(crash), Action::Crash { node: A });
        scenario.push(Ns::ms(200), Action::Recover { node: A });
        // Restart the client, so that it does not retry the write.
        scenario.push(Ns::ms(190), Action::Crash { node: CLIENT });
        scenario.push(Ns::ms(300), Action::Recover { node: CLIENT });
        ask(&mut scenario, 400, "get x");
        let story = play::<Single>(scenario);
        let write = story.session().trace().lane(A).expect("it is there").writes[0];
        assert_eq!(write.is_done, kept);
        let notes =
            story.session().explain(EventId { node: A, index: write.over }).expect("it is there").notes;
        assert_eq!(notes.iter().any(|note| note.contains("is lost")), !kept, "{notes:?}");
        let read = if kept { "1" } else { "nil" };
        assert_eq!(story.answers().last(), Some(&Some(read.to_owned())), "crash at {crash} ms");
    }
}

#[test]
fn a_pause_puts_off_the_rest_of_the_write() {
    let mut scenario = slow();
    scenario.push(Ns::ms(140), Action::Pause { node: A, vm: false });
    scenario.push(Ns::ms(300), Action::Resume { node: A });
    let story = play::<Single>(scenario);
    assert!(steps(&story).contains(&(EventKind::Written, Ns::ms(320))), "{:?}", steps(&story));
}

#[test]
fn a_write_that_has_begun_takes_as_long_as_it_would_though_the_disk_is_quick_again() {
    let mut scenario = slow();
    scenario.push(Ns::ms(130), Action::SlowDisk { node: A, write: None });
    ask(&mut scenario, 500, "put x 2");
    let story = play::<Single>(scenario);
    let quick = (EventKind::Message, Ns::ms(510));
    assert!(steps(&story).contains(&(EventKind::Written, Ns::ms(160))), "{:?}", steps(&story));
    assert_eq!(steps(&story).last(), Some(&quick));
}

#[test]
fn a_crash_inside_the_step_falls_before_or_after_the_write() {
    let crashed = |index: u32, after: u32| {
        let mut scenario = slow();
        scenario.push(Ns::ZERO, Action::CrashInside { event: EventId { node: A, index }, after });
        let story = play::<Single>(scenario);
        let trace = story.session().trace();
        let lane = trace.lane(A).expect("it is there");
        let crash = lane.events.iter().find(|event| event.kind == EventKind::Crash).expect("it crashed").at();
        (crash, lane.messages.len())
    };
    // Event 3 only begins the write. Event 4 completes it, and sends the answer as its second effect.
    assert_eq!(crashed(3, 5), (Ns::ms(110), 0));
    assert_eq!(crashed(4, 1), (Ns::ms(160), 0));
    assert_eq!(crashed(4, 2), (Ns::ms(160), 1));
}

#[test]
fn each_write_of_a_step_is_shown_and_named_as_soon_as_it_is_done() {
    let mut scenario = Scenario { until: Ns::ms(300), ..Raft::scenario(None) };
    scenario.push(Ns::ZERO, Action::SlowDisk { node: B, write: Some(Latency::Constant(Ns::ms(5))) });
    let story = play::<Raft>(scenario);
    let session = story.session();
    // A vote takes two writes: the new term, then the vote.
    let writes = session.trace().lane(B).expect("it is there").writes.iter().take(2).map(|write| {
        let done = EventId { node: B, index: write.over };
        let now = session.trace().event(done).expect("it is done").key;
        let view = session.node(B, now).and_then(|node| node.view).expect("it is up");
        let on_disk = view.fields.into_iter().take(2).map(|field| field.value).collect::<Vec<_>>();
        format!("{}: {}", session.explain(done).expect("it is there").title, on_disk.join(" "))
    });
    let expected = ["B's disk has written currentTerm: 1 –", "B's disk has written votedFor: 1 C"];
    assert_eq!(writes.collect::<Vec<_>>(), expected);
}
