//! Tests of user actions on a document: one behaviour each, driven through the store's actions.

use std::rc::Rc;

use lightcone_formats::checksum::SealVerdict;
use lightcone_sim::ids::{EventId, NodeId};
use lightcone_sim::order::Key;
use lightcone_sim::scenario::{Action, Scenario};
use lightcone_sim::session::{Condition, PendingWhat};
use lightcone_sim::time::Ns;
use lightcone_web_state::gesture;
use lightcone_web_state::run::protocol;
use lightcone_web_state::store::Reducer;
use lightcone_web_state::work::{Fault, Intervention, Work, WorkAction};

const C: NodeId = NodeId::server(2);

fn raft(now: Ns) -> Rc<Work> {
    let entry = protocol("raft").expect("raft is registered");
    Rc::new(Work::open(1, (entry.scenario)(None), Some(Key::end_of(now)), false, || 0.0).expect("it runs"))
}

fn after(work: &Rc<Work>, actions: impl IntoIterator<Item = WorkAction>) -> Rc<Work> {
    actions.into_iter().fold(work.clone(), |work, action| work.reduce(action))
}

fn done(work: &Rc<Work>, intervention: Intervention) -> Rc<Work> {
    after(work, [WorkAction::Do(intervention)])
}

fn condition(work: &Work, node: NodeId) -> Condition {
    work.run.session().node(node, work.now).expect("it exists").condition
}

fn first_message(work: &Work) -> lightcone_sim::ids::MsgId {
    let pending = work.run.session().pending(work.now);
    let message = pending.iter().find_map(|pending| match pending.what {
        PendingWhat::Message { id, .. } if !pending.doomed => Some(id),
        _ => None,
    });
    message.expect("something is under way")
}

#[test]
fn the_address_keeps_its_checksum_while_the_playhead_moves_through_a_long_run() {
    let seal = |work: &Work| work.run.seal(work.now, work.scenario.until);
    let first = raft(Ns::ms(100));
    assert_eq!(seal(&first).at, first.now);
    let early = raft(Ns::s(1));
    assert!((first.now..=early.now).contains(&seal(&early).at));
    let strides = (1..=10).map(|steps| seal(&after(&early, (0..steps).map(|_| WorkAction::Step))));
    assert!(strides.collect::<Vec<_>>().chunk_by(PartialEq::eq).count() <= 2);

    let late = after(&early, [20, 15].map(|s| WorkAction::Go(Key::end_of(Ns::s(s)))));
    assert_eq!(seal(&late), seal(&after(&late, [WorkAction::Step])));
    let opened = Work::open(2, (*late.scenario).clone(), Some(late.now), false, || 0.0).expect("it runs");
    assert_eq!(seal(&late).compare(&*opened.run.session()), SealVerdict::Same);
    assert_ne!(seal(&late), seal(&done(&late, Intervention::Now(Action::Crash { node: C }))));
}

#[test]
fn stepping_moves_the_playhead_and_nothing_else() {
    let work = raft(Ns::s(2));
    let stepped = after(&work, [WorkAction::Step]);
    assert_eq!(stepped.place().0, work.place().0 + 1);
    assert_eq!((&stepped.scenario, stepped.can_undo()), (&work.scenario, false));
    let back = after(&stepped, [WorkAction::StepBack]);
    assert_eq!(back.place().0, work.place().0);
}

#[test]
fn a_crash_takes_its_node_down_at_the_playhead_and_undo_brings_it_back() {
    let work = raft(Ns::s(2));
    let crashed = done(&work, Intervention::Now(Action::Crash { node: C }));
    assert_eq!((condition(&crashed, C), crashed.now.at), (Condition::Down, work.now.at));
    let undone = after(&crashed, [WorkAction::Undo]);
    assert_eq!(
        (condition(&undone, C), undone.now, &undone.scenario),
        (Condition::Up, work.now, &work.scenario)
    );
    let redone = after(&undone, [WorkAction::Redo]);
    assert_eq!((condition(&redone, C), &redone.scenario), (Condition::Down, &crashed.scenario));
}

#[test]
fn what_is_done_twice_at_one_moment_happens_in_the_order_in_which_it_was_done() {
    for now in [Key::end_of(Ns::s(2)), Key::START] {
        let work = after(&raft(Ns::s(2)), [WorkAction::Go(now)]);
        let crashed = done(&work, Intervention::Now(Action::Crash { node: C }));
        let recovered = done(&crashed, Intervention::Now(Action::Recover { node: C }));
        assert_eq!(condition(&recovered, C), Condition::Up, "from {now}");
        assert_eq!(
            condition(&done(&recovered, Intervention::Now(Action::Crash { node: C })), C),
            Condition::Down
        );
    }
}

#[test]
fn after_an_edit_at_another_time_the_playhead_stands_where_its_effect_begins() {
    let work = raft(Ns::s(1));
    let span = |from, to| Intervention::Span(C, Fault::Crash, from, to);
    for (intervention, at) in [
        (Intervention::At(Ns::s(2), Action::Crash { node: C }), Ns::s(2)),
        (span(Ns::ms(700), Ns::s(3)), Ns::ms(700)),
    ] {
        let crashed = done(&work, intervention);
        assert_eq!((crashed.now.at, condition(&crashed, C)), (at, Condition::Down));
        let undone = after(&crashed, [WorkAction::Undo]);
        assert_eq!(undone.now, work.now, "undo leads back");
        // While the future is hidden, an edit does not move the playhead to it.
        let hidden = after(&work, [WorkAction::Veil(true)]);
        assert!(done(&hidden, Intervention::At(Ns::s(2), Action::Crash { node: C })).now == hidden.now);
    }
    let renamed = done(&work, Intervention::Rename(C, "Carla".to_owned()));
    assert_eq!(renamed.now, work.now, "a name changes nothing of the run");
}

#[test]
fn a_message_that_is_delivered_next_is_the_next_event() {
    let work = raft(Ns::ms(2_380));
    let message = first_message(&work);
    let delivered = done(&work, Intervention::Deliver(message));
    let session = delivered.run.session();
    let last = session.trace().last_event(delivered.now).expect("there are events");
    assert_eq!(
        session.trace().event(last).expect("it exists").cause,
        lightcone_sim::trace::Cause::Message(message)
    );
    assert_eq!(delivered.now.at, work.now.at);
}

#[test]
fn a_dropped_message_is_no_longer_under_way() {
    let work = raft(Ns::ms(2_380));
    let message = first_message(&work);
    let dropped = done(&work, Intervention::Now(Action::Drop { message }));
    let pending = dropped.run.session().pending(dropped.now);
    let is_it = |what| matches!(what, PendingWhat::Message { id, .. } if id == message);
    assert!(!pending.iter().any(|pending| is_it(pending.what)));
}

#[test]
fn while_everything_waits_a_delivery_lands_a_little_later_and_a_step_delivers() {
    let held = done(&raft(Ns::ms(2_380)), Intervention::Now(Action::HoldAll { on: true }));
    assert!(gesture::holds_all(&*held.run.session(), held.now));
    let delivered = done(&held, Intervention::Deliver(first_message(&held)));
    assert_eq!(delivered.now.at, held.now.at + Ns::ms(10));
    let stepped = after(&held, [WorkAction::ToEnd, WorkAction::Step]);
    assert_eq!(stepped.scenario.script.len(), held.scenario.script.len() + 1);
}

#[test]
fn a_number_of_an_entry_is_never_given_twice() {
    let work = raft(Ns::s(2));
    let one = done(&work, Intervention::Now(Action::Pause { node: C, vm: false }));
    let first = one.scenario.script[0].id;
    let none = done(&one, Intervention::Remove(first));
    let two = done(&none, Intervention::Now(Action::Pause { node: C, vm: false }));
    assert_ne!(two.scenario.script[0].id, first);
}

#[test]
fn an_edit_in_the_past_keeps_what_was_done_later() {
    let crashed = done(&raft(Ns::s(3)), Intervention::Now(Action::Crash { node: C }));
    let earlier = after(&crashed, [WorkAction::Go(Key::end_of(Ns::s(1)))]);
    let edited = done(&earlier, Intervention::Now(Action::Pause { node: NodeId::server(0), vm: false }));
    assert_eq!((edited.scenario.script.len(), edited.now.at), (2, Ns::s(1)));
}

#[test]
fn playing_stops_at_the_last_event_and_from_there_makes_the_run_longer() {
    let work = raft(Ns::ms(9_900));
    let until = work.scenario.until;
    let over = after(&work, [WorkAction::TogglePlay, WorkAction::Tick(Ns::s(1))]);
    let (so_far, in_all) = over.place();
    assert_eq!((over.playing, so_far, over.scenario.until), (false, in_all, until));
    let last = over.run.session().trace().last_event(over.now).expect("something has happened");
    assert_eq!(over.run.session().trace().event(last).map(|event| event.at()), Some(over.now.at));
    let longer = after(&over, [WorkAction::TogglePlay, WorkAction::Tick(Ns::ms(500))]);
    assert!(longer.scenario.until > until && longer.now.at == over.now.at + Ns::ms(500) && longer.playing);
    assert!(!longer.can_undo());
}

#[test]
fn where_nothing_more_happens_no_clock_runs() {
    let entry = protocol("paxos").expect("paxos is registered");
    let mut scenario = (entry.scenario)(None);
    scenario.workload.ops.clear();
    let work = Rc::new(Work::open(1, scenario, None, false, || 0.0).expect("it runs"));
    let mut over = after(&work, [WorkAction::TogglePlay, WorkAction::Tick(work.scenario.until)]);
    // Let the proposers finish first.
    for _ in 0..20 {
        over = after(&over, [WorkAction::TogglePlay, WorkAction::Tick(Ns::s(60))]);
    }
    assert!(!over.playing);
    let again = after(&over, [WorkAction::TogglePlay]);
    assert_eq!((again.playing, again.now, &again.scenario), (false, over.now, &over.scenario));
    assert_eq!(again.announcement.text, "Nothing more happens by itself.");
}

#[test]
fn what_cannot_run_changes_nothing_and_is_said() {
    let work = raft(Ns::s(2));
    let absurd = Scenario { nodes: 60_000, ..(*work.scenario).clone() };
    let refused = after(&work, [WorkAction::Apply(Box::new(absurd))]);
    assert_eq!((&refused.scenario, &refused.run, refused.can_undo()), (&work.scenario, &work.run, false));
    assert!(refused.trouble.is_some());
    assert!(after(&refused, [WorkAction::Dismiss]).trouble.is_none());
}

#[test]
fn reset_brings_back_what_was_opened_and_can_be_undone() {
    let work = raft(Ns::s(2));
    let crashed = done(&work, Intervention::Now(Action::Crash { node: C }));
    let reset = after(&crashed, [WorkAction::Reset]);
    assert_eq!(*reset.scenario, *work.scenario);
    assert_eq!(after(&reset, [WorkAction::Undo]).scenario.script, crashed.scenario.script);
}

#[test]
fn playing_halts_where_an_invariant_breaks() {
    let entry = protocol("raft").expect("raft is registered");
    let broken = (entry.examples)().into_iter().find(|(title, _)| title.contains("not persisted"));
    let (_, scenario) = broken.expect("there is such an example");
    let mut work = Rc::new(Work::open(1, scenario, None, false, || 0.0).expect("it runs"));
    work = after(&work, [WorkAction::TogglePlay]);
    for _ in 0..100_000 {
        work = after(&work, [WorkAction::Tick(Ns::ms(1))]);
        if !work.playing {
            break;
        }
    }
    let at = {
        let session = work.run.session();
        let violation = session.trace().violations().first().expect("it breaks").clone();
        session.trace().event(violation.event).expect("it exists").at()
    };
    assert!(
        work.now.at.since(at) <= Ns::ms(1) && work.announcement.text.contains("term"),
        "{} {:?}",
        work.now.at,
        work.announcement
    );
}

#[test]
fn a_crash_inside_an_event_falls_between_its_effects() {
    let work = raft(Ns::s(2));
    let event = {
        let session = work.run.session();
        let many = |&&id: &&EventId| {
            session.explain(id).is_some_and(|explained| explained.effects.len() > 2) && id.node == C
        };
        *session.trace().order().iter().find(many).expect("C does several things at once")
    };
    let at = work.run.session().trace().event(event).expect("it exists").at();
    let crashed = done(&work, Intervention::At(at, Action::CrashInside { event, after: 1 }));
    let explained = crashed.run.session().explain(event).expect("it still happens");
    assert!(explained.cut_short && explained.effects.len() == 1, "{explained:?}");
}

#[test]
fn a_highlight_is_many_steps_on_and_the_way_back_is_the_same() {
    let elected = after(&raft(Ns::ZERO), [WorkAction::ToStart, WorkAction::Highlight(true)]);
    let later = after(&elected, [WorkAction::Highlight(true)]);
    assert!(later.place().0 > elected.place().0 + 1);
    let leader = elected.last_event().expect("somebody is elected").node;
    let status = elected.run.session().trace().status(leader, elected.now);
    assert_eq!(status.map(|status| status.role), Some("leader"));
    assert_eq!(after(&elected, [WorkAction::Step, WorkAction::Highlight(false)]).now, elected.now);
    let back = after(&later, [WorkAction::Highlight(false)]);
    assert_eq!(back.now, elected.now);
    assert_eq!(after(&back, [WorkAction::Highlight(false)]).now, Key::START);
}

#[test]
fn after_the_last_highlight_the_run_becomes_longer_only_for_another() {
    let mut work = after(&raft(Ns::s(2)), [WorkAction::ToEnd]);
    let until = work.scenario.until;
    let over = after(&work, [WorkAction::Highlight(true)]);
    if over.notice.is_some() {
        assert_eq!((over.now, over.scenario.until), (work.now, until));
    }
    let leader = {
        let session = work.run.session();
        let leads = |node: &NodeId| {
            session.trace().status(*node, work.now).is_some_and(|status| status.role == "leader")
        };
        session.trace().nodes().iter().find(leads).expect("somebody leads")
    };
    work =
        after(&done(&work, Intervention::Now(Action::Crash { node: leader })), [WorkAction::Highlight(true)]);
    assert!(work.now.at > until && work.scenario.until == work.now.at, "{} {:?}", work.now.at, work.trouble);
}

#[test]
fn a_story_plays_to_its_next_outcome_and_a_second_press_jumps_there() {
    let start = after(&raft(Ns::ZERO), [WorkAction::WantStory(true)]);
    let outcome = start.run.story().stops()[0];
    let playing = after(&start, [WorkAction::Highlight(true), WorkAction::Advance(1)]);
    assert!(playing.playing && start.now < playing.now && playing.now < outcome);

    for action in [WorkAction::Highlight(true), WorkAction::Advance(1_000)] {
        let there = after(&playing, [action]);
        assert_eq!((there.now, there.playing), (outcome, false));
    }
}

#[test]
fn back_from_a_storys_first_messages_keeps_the_nodes_started() {
    let start = after(&raft(Ns::ZERO), [WorkAction::WantStory(true)]);
    let back = after(&start, [WorkAction::Step, WorkAction::Step, WorkAction::Highlight(false)]);
    assert_eq!(back.now, Key::end_of(Ns::ZERO));
}
