//! Tests of user actions on a document: one behaviour each, driven through the store's actions.

use std::rc::Rc;

use lightcone_formats::checksum::SealVerdict;
use lightcone_sim::ids::EventId;
use lightcone_sim::order::Key;
use lightcone_sim::session::{Condition, PendingItem};
use lightcone_sim::{Action, NodeId, Ns, Scenario};
use lightcone_web_state::doc::{
    BannerAction, DocumentAction, Fault, Intervention, OpenDocument, PresentingAction,
};
use lightcone_web_state::gesture;
use lightcone_web_state::run::protocol;
use lightcone_web_state::store::Reducer;

const C: NodeId = NodeId::server(2);

fn raft(now: Ns) -> Rc<OpenDocument> {
    let entry = protocol("raft").expect("raft is registered");
    Rc::new(
        OpenDocument::open(1, (entry.scenario)(None), Some(Key::end_of(now)), false, || 0.0)
            .expect("it runs"),
    )
}

fn after(doc: &Rc<OpenDocument>, actions: impl IntoIterator<Item = DocumentAction>) -> Rc<OpenDocument> {
    actions.into_iter().fold(doc.clone(), |doc, action| doc.reduce(action))
}

fn done(doc: &Rc<OpenDocument>, intervention: Intervention) -> Rc<OpenDocument> {
    after(doc, [DocumentAction::Do(intervention)])
}

fn condition(doc: &OpenDocument, node: NodeId) -> Condition {
    doc.run.session().node(node, doc.now).expect("it exists").condition
}

fn first_message(doc: &OpenDocument) -> lightcone_sim::ids::MsgId {
    let pending = doc.run.session().pending(doc.now);
    let message = pending.iter().find_map(|pending| match pending.what {
        PendingItem::Message { id, .. } if !pending.doomed => Some(id),
        _ => None,
    });
    message.expect("something is under way")
}

#[test]
fn the_address_keeps_its_checksum_while_the_playhead_moves_through_a_long_run() {
    let checksum = |doc: &OpenDocument| doc.run.link_checksum(doc.now, doc.scenario.until);
    let first = raft(Ns::ms(100));
    assert_eq!(checksum(&first).at, first.now);
    let early = raft(Ns::s(1));
    assert!((first.now..=early.now).contains(&checksum(&early).at));
    let strides = (1..=10).map(|steps| checksum(&after(&early, (0..steps).map(|_| DocumentAction::Step))));
    assert!(strides.collect::<Vec<_>>().chunk_by(PartialEq::eq).count() <= 2);

    let late = after(&early, [20, 15].map(|s| DocumentAction::Go(Key::end_of(Ns::s(s)))));
    assert_eq!(checksum(&late), checksum(&after(&late, [DocumentAction::Step])));
    let opened =
        OpenDocument::open(2, (*late.scenario).clone(), Some(late.now), false, || 0.0).expect("it runs");
    assert_eq!(checksum(&late).compare(&*opened.run.session()), SealVerdict::Same);
    assert_ne!(checksum(&late), checksum(&done(&late, Intervention::Now(Action::Crash { node: C }))));
}

#[test]
fn stepping_moves_the_playhead_and_nothing_else() {
    let doc = raft(Ns::s(2));
    let stepped = after(&doc, [DocumentAction::Step]);
    assert_eq!(stepped.place().0, doc.place().0 + 1);
    assert_eq!((&stepped.scenario, stepped.can_undo()), (&doc.scenario, false));
    let back = after(&stepped, [DocumentAction::StepBack]);
    assert_eq!(back.place().0, doc.place().0);
}

#[test]
fn a_crash_takes_its_node_down_at_the_playhead_and_undo_brings_it_back() {
    let doc = raft(Ns::s(2));
    let crashed = done(&doc, Intervention::Now(Action::Crash { node: C }));
    assert_eq!((condition(&crashed, C), crashed.now.at), (Condition::Down, doc.now.at));
    let undone = after(&crashed, [DocumentAction::Undo]);
    assert_eq!(
        (condition(&undone, C), undone.now, &undone.scenario),
        (Condition::Up, doc.now, &doc.scenario)
    );
    let redone = after(&undone, [DocumentAction::Redo]);
    assert_eq!((condition(&redone, C), &redone.scenario), (Condition::Down, &crashed.scenario));
}

#[test]
fn what_is_done_twice_at_one_moment_happens_in_the_order_in_which_it_was_done() {
    for now in [Key::end_of(Ns::s(2)), Key::START] {
        let doc = after(&raft(Ns::s(2)), [DocumentAction::Go(now)]);
        let crashed = done(&doc, Intervention::Now(Action::Crash { node: C }));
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
    let doc = raft(Ns::s(1));
    let span = |from, to| Intervention::Span(C, Fault::Crash, from, to);
    for (intervention, at) in [
        (Intervention::At(Ns::s(2), Action::Crash { node: C }), Ns::s(2)),
        (span(Ns::ms(700), Ns::s(3)), Ns::ms(700)),
    ] {
        let crashed = done(&doc, intervention);
        assert_eq!((crashed.now.at, condition(&crashed, C)), (at, Condition::Down));
        let undone = after(&crashed, [DocumentAction::Undo]);
        assert_eq!(undone.now, doc.now, "undo leads back");
        // While the future is hidden, an edit does not move the playhead to it.
        let hidden = after(&doc, [DocumentAction::Presenting(PresentingAction::Veil)]);
        assert!(done(&hidden, Intervention::At(Ns::s(2), Action::Crash { node: C })).now == hidden.now);
    }
    let renamed = done(&doc, Intervention::Rename(C, "Carla".to_owned()));
    assert_eq!(renamed.now, doc.now, "a name changes nothing of the run");
}

#[test]
fn a_message_that_is_delivered_next_is_the_next_event() {
    let doc = raft(Ns::ms(2_380));
    let message = first_message(&doc);
    let delivered = done(&doc, Intervention::Deliver(message));
    let session = delivered.run.session();
    let last = session.trace().last_event(delivered.now).expect("there are events");
    assert_eq!(
        session.trace().event(last).expect("it exists").cause,
        lightcone_sim::trace::Cause::Message(message)
    );
    assert_eq!(delivered.now.at, doc.now.at);
}

#[test]
fn a_dropped_message_is_no_longer_under_way() {
    let doc = raft(Ns::ms(2_380));
    let message = first_message(&doc);
    let dropped = done(&doc, Intervention::Now(Action::Drop { message }));
    let pending = dropped.run.session().pending(dropped.now);
    let is_it = |what| matches!(what, PendingItem::Message { id, .. } if id == message);
    assert!(!pending.iter().any(|pending| is_it(pending.what)));
}

#[test]
fn while_everything_waits_a_delivery_lands_a_little_later_and_a_step_delivers() {
    let held = done(&raft(Ns::ms(2_380)), Intervention::Now(Action::HoldAll { on: true }));
    assert!(gesture::holds_all(&*held.run.session(), held.now));
    let delivered = done(&held, Intervention::Deliver(first_message(&held)));
    assert_eq!(delivered.now.at, held.now.at + Ns::ms(10));
    let stepped = after(&held, [DocumentAction::ToEnd, DocumentAction::Step]);
    assert_eq!(stepped.scenario.script.len(), held.scenario.script.len() + 1);
}

#[test]
fn a_number_of_an_entry_is_never_given_twice() {
    let doc = raft(Ns::s(2));
    let one = done(&doc, Intervention::Now(Action::Pause { node: C, vm: false }));
    let first = one.scenario.script[0].id;
    let none = done(&one, Intervention::Remove(first));
    let two = done(&none, Intervention::Now(Action::Pause { node: C, vm: false }));
    assert_ne!(two.scenario.script[0].id, first);
}

#[test]
fn an_edit_in_the_past_keeps_what_was_done_later() {
    let crashed = done(&raft(Ns::s(3)), Intervention::Now(Action::Crash { node: C }));
    let earlier = after(&crashed, [DocumentAction::Go(Key::end_of(Ns::s(1)))]);
    let edited = done(&earlier, Intervention::Now(Action::Pause { node: NodeId::server(0), vm: false }));
    assert_eq!((edited.scenario.script.len(), edited.now.at), (2, Ns::s(1)));
}

#[test]
fn playing_stops_at_the_last_event_and_from_there_makes_the_run_longer() {
    let doc = raft(Ns::ms(9_900));
    let until = doc.scenario.until;
    let over = after(&doc, [DocumentAction::TogglePlay, DocumentAction::Tick(Ns::s(1))]);
    let (so_far, in_all) = over.place();
    assert_eq!((over.playback.playing, so_far, over.scenario.until), (false, in_all, until));
    let last = over.run.session().trace().last_event(over.now).expect("something has happened");
    assert_eq!(over.run.session().trace().event(last).map(|event| event.at()), Some(over.now.at));
    let longer = after(&over, [DocumentAction::TogglePlay, DocumentAction::Tick(Ns::ms(500))]);
    assert!(
        longer.scenario.until > until
            && longer.now.at == over.now.at + Ns::ms(500)
            && longer.playback.playing
    );
    assert!(!longer.can_undo());
}

#[test]
fn where_nothing_more_happens_no_clock_runs() {
    let entry = protocol("paxos").expect("paxos is registered");
    let mut scenario = (entry.scenario)(None);
    scenario.workload.ops.clear();
    let doc = Rc::new(OpenDocument::open(1, scenario, None, false, || 0.0).expect("it runs"));
    let mut over = after(&doc, [DocumentAction::TogglePlay, DocumentAction::Tick(doc.scenario.until)]);
    // Let the proposers finish first.
    for _ in 0..20 {
        over = after(&over, [DocumentAction::TogglePlay, DocumentAction::Tick(Ns::s(60))]);
    }
    assert!(!over.playback.playing);
    let again = after(&over, [DocumentAction::TogglePlay]);
    assert_eq!((again.playback.playing, again.now, &again.scenario), (false, over.now, &over.scenario));
    assert_eq!(again.announcement.text, "Nothing more happens by itself.");
}

#[test]
fn what_cannot_run_changes_nothing_and_is_said() {
    let doc = raft(Ns::s(2));
    let absurd = Scenario { nodes: 60_000, ..(*doc.scenario).clone() };
    let refused = after(&doc, [DocumentAction::Apply(Box::new(absurd))]);
    assert_eq!((&refused.scenario, &refused.run, refused.can_undo()), (&doc.scenario, &doc.run, false));
    assert!(refused.banners.trouble.is_some());
    assert!(after(&refused, [DocumentAction::Banner(BannerAction::Dismiss)]).banners.trouble.is_none());
}

#[test]
fn reset_brings_back_what_was_opened_and_can_be_undone() {
    let doc = raft(Ns::s(2));
    let crashed = done(&doc, Intervention::Now(Action::Crash { node: C }));
    let reset = after(&crashed, [DocumentAction::Reset]);
    assert_eq!(*reset.scenario, *doc.scenario);
    assert_eq!(after(&reset, [DocumentAction::Undo]).scenario.script, crashed.scenario.script);
}

#[test]
fn playing_halts_where_an_invariant_breaks() {
    let entry = protocol("raft").expect("raft is registered");
    let broken = (entry.info.examples)().into_iter().find(|(title, _)| title.contains("not persisted"));
    let (_, scenario) = broken.expect("there is such an example");
    let mut doc = Rc::new(OpenDocument::open(1, scenario, None, false, || 0.0).expect("it runs"));
    doc = after(&doc, [DocumentAction::TogglePlay]);
    for _ in 0..100_000 {
        doc = after(&doc, [DocumentAction::Tick(Ns::ms(1))]);
        if !doc.playback.playing {
            break;
        }
    }
    let at = {
        let session = doc.run.session();
        let violation = session.trace().violations().first().expect("it breaks").clone();
        session.trace().event(violation.event).expect("it exists").at()
    };
    assert!(
        doc.now.at.since(at) <= Ns::ms(1) && doc.announcement.text.contains("term"),
        "{} {:?}",
        doc.now.at,
        doc.announcement
    );
}

#[test]
fn a_crash_inside_an_event_falls_between_its_effects() {
    let doc = raft(Ns::s(2));
    let event = {
        let session = doc.run.session();
        let many = |&&id: &&EventId| {
            session.explain(id).is_some_and(|explained| explained.effects.len() > 2) && id.node == C
        };
        *session.trace().order().iter().find(many).expect("C does several things at once")
    };
    let at = doc.run.session().trace().event(event).expect("it exists").at();
    let crashed = done(&doc, Intervention::At(at, Action::CrashInside { event, after: 1 }));
    let explained = crashed.run.session().explain(event).expect("it still happens");
    assert!(explained.cut_short && explained.effects.len() == 1, "{explained:?}");
}

#[test]
fn a_beat_is_many_steps_on_and_the_way_back_is_the_same() {
    let elected = after(&raft(Ns::ZERO), [DocumentAction::ToStart, DocumentAction::Beat(true)]);
    let later = after(&elected, [DocumentAction::Beat(true)]);
    assert!(later.place().0 > elected.place().0 + 1);
    let leader = elected.last_event().expect("somebody is elected").node;
    let status = elected.run.session().trace().status(leader, elected.now);
    assert_eq!(status.map(|status| status.role), Some("leader"));
    assert_eq!(after(&elected, [DocumentAction::Step, DocumentAction::Beat(false)]).now, elected.now);
    let back = after(&later, [DocumentAction::Beat(false)]);
    assert_eq!(back.now, elected.now);
    assert_eq!(after(&back, [DocumentAction::Beat(false)]).now, Key::START);
}

#[test]
fn after_the_last_beat_the_run_becomes_longer_only_for_another() {
    let mut doc = after(&raft(Ns::s(2)), [DocumentAction::ToEnd]);
    let until = doc.scenario.until;
    let over = after(&doc, [DocumentAction::Beat(true)]);
    if over.notice.is_some() {
        assert_eq!((over.now, over.scenario.until), (doc.now, until));
    }
    let leader = {
        let session = doc.run.session();
        let leads = |node: &NodeId| {
            session.trace().status(*node, doc.now).is_some_and(|status| status.role == "leader")
        };
        session.trace().nodes().iter().find(leads).expect("somebody leads")
    };
    doc = after(&done(&doc, Intervention::Now(Action::Crash { node: leader })), [DocumentAction::Beat(true)]);
    assert!(
        doc.now.at > until && doc.scenario.until == doc.now.at,
        "{} {:?}",
        doc.now.at,
        doc.banners.trouble
    );
}

#[test]
fn a_story_plays_to_its_next_outcome_and_a_second_press_jumps_there() {
    let start = after(&raft(Ns::ZERO), [DocumentAction::WantStory(true)]);
    let outcome = start.run.story().main_beats()[0];
    let playing = after(&start, [DocumentAction::Beat(true), DocumentAction::Advance(1)]);
    assert!(playing.playback.playing && start.now < playing.now && playing.now < outcome);

    for action in [DocumentAction::Beat(true), DocumentAction::Advance(1_000)] {
        let there = after(&playing, [action]);
        assert_eq!((there.now, there.playback.playing), (outcome, false));
    }
}

#[test]
fn back_from_a_storys_first_messages_keeps_the_nodes_started() {
    let start = after(&raft(Ns::ZERO), [DocumentAction::WantStory(true)]);
    let back = after(&start, [DocumentAction::Step, DocumentAction::Step, DocumentAction::Beat(false)]);
    assert_eq!(back.now, Key::end_of(Ns::ZERO));
}
