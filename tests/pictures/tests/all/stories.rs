//! The promises of a story, tried on random runs with faults of every protocol.

use std::collections::BTreeSet;

use lightcone_diagram::{Scene, Target, shapes};
use lightcone_pictures::moments;
use lightcone_sim::ids::MsgId;
use lightcone_sim::order::Key;
use lightcone_sim::story::Story;
use lightcone_sim::trace::{FateKind, MessageRecord};
use lightcone_sim::{Ns, Session};
use lightcone_test_data::{is_sample, sample_step};
use lightcone_tests::run::begin;

use crate::following::{DESK, Reader};

fn arrows(scene: &Scene) -> BTreeSet<MsgId> {
    let shafts = shapes(scene).filter(|shape| shape.class.starts_with("arrow"));
    shafts
        .filter_map(|shape| if let Some(Target::Message(id)) = shape.target { Some(id) } else { None })
        .collect()
}

fn told(session: &dyn Session, now: Key) -> Vec<String> {
    let story = Story::of(session.trace());
    let episodes = story.episodes(now).into_iter();
    episodes
        .map(|it| {
            format!(
                "{} {:?} {} {:?}",
                it.end(),
                it.rank(),
                it.heading(session),
                Vec::from_iter(it.messages())
            )
        })
        .collect()
}

#[test]
fn sweep_every_message_is_drawn_or_counted() {
    for (name, session, early) in moments(2 * sample_step()) {
        let trace = session.trace();
        let story = Story::of(trace);
        for now in story.main_beats().into_iter().take(6).chain([early, Key::end_of(trace.reached())]) {
            let Reader { layout, scene, .. } = Reader::new(None, &*session, now, DESK);
            let sent: usize =
                trace.order()[..trace.count_until(now)].iter().map(|&id| trace.sends(id).len()).sum();
            let arrows = arrows(&scene);
            // The messages that a wall stops together have one arrow.
            let ways = Vec::from_iter(arrows.iter().filter_map(|&id| layout.message_at(&*session, id)));
            let is_drawn = |&(id, message): &(MsgId, &MessageRecord)| {
                let shares_arrow = || layout.message_at(&*session, id).is_some_and(|way| ways.contains(&way));
                !id.is_copy()
                    && (arrows.contains(&id) || message.fate.kind == FateKind::Cut && shares_arrow())
            };
            let drawn = trace.messages().filter(is_drawn).count();
            assert_eq!(drawn + layout.folded_messages(trace, now), sent, "{name} at {now}");
        }
    }
}

#[test]
fn sweep_cutting_off_the_future_changes_no_episode() {
    let mut compared = 0;
    for (name, session, _) in moments(sample_step()) {
        for thirds in [1, 2] {
            let now = Key::end_of(Ns(session.trace().reached().0 / 3 * thirds));
            let mut scenario = session.scenario().clone();
            // An entry that names a message or an event may act before its own time.
            scenario.script.retain(|entry| {
                entry.at <= now.at
                    || !["crash", "recover", "partition", "cut", "heal", "pause", "op"]
                        .contains(&entry.action.name())
            });
            let mut short = begin(lightcone_protocols::find(&scenario.protocol).unwrap(), &scenario);
            short.run_until(now.at, u64::MAX);

            let known = told(&*short, now);
            assert_eq!(known, told(&*session, now), "{name} at {now}");
            let closed = &known[..known.len().saturating_sub(1)];
            assert!(told(&*session, Key::end_of(Ns::NEVER)).starts_with(closed), "{name} at {now}");
            compared += closed.len();
        }
    }
    assert!(is_sample() || compared > 1_000, "{compared}");
}

#[test]
fn sweep_a_step_passes_no_outcome_and_can_be_taken_back() {
    for (name, session, early) in moments(3 * sample_step()) {
        let session = &*session;
        let trace = session.trace();
        let story = Story::of(trace);
        let stops = story.main_beats();

        let steps: Vec<Key> =
            std::iter::successors(story.step(session, early), |&at| story.step(session, at))
                .take(12)
                .collect();
        for (&before, &now) in steps.iter().zip(steps.iter().skip(1)) {
            assert_eq!(story.step_back(session, now), Some(before), "{name} at {now}");
            assert!(!stops.iter().any(|&stop| before < stop && stop < now), "{name} at {now}");
        }
    }
}
