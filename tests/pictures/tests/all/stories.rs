//! The promises of a story, tried on random runs with faults of every protocol.

use std::collections::BTreeSet;

use lightcone_diagram::{Fold, Frame, Layout, Scene, Space, Target, Telling, View, shapes};
use lightcone_pictures::moments;
use lightcone_sim::ids::MsgId;
use lightcone_sim::order::Key;
use lightcone_sim::story::Story;
use lightcone_sim::trace::Cause;
use lightcone_sim::{Action, NodeId, Ns, Session};
use lightcone_test_data::{is_sample, sample_step};
use lightcone_tests::run::begin;

const SPACE: Space = Space { along_px: 1256.0, across_px: 510.0, px_per_s: 2_400.0 };

fn laid_out(session: &dyn Session, story: &Story, telling: Telling) -> Layout {
    Layout::story(None, session, story, &telling, &View::default(), SPACE)
}

fn arrows(scene: &Scene) -> BTreeSet<MsgId> {
    let shafts = shapes(scene).filter(|shape| shape.class.starts_with("arrow"));
    shafts
        .filter_map(|shape| if let Some(Target::Message(id)) = shape.target { Some(id) } else { None })
        .collect()
}

/// The number in the picture's corner.
fn folded(scene: &Scene) -> usize {
    let title =
        shapes(scene).find(|shape| shape.class == "folded-count").and_then(|shape| shape.title.as_ref());
    title.map_or(0, |title| {
        title.replace(|letter: char| !letter.is_ascii_digit(), "").parse().expect("a number")
    })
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
            let scene = laid_out(&*session, &story, Telling::at(now)).scene(&*session, &Frame::at(now));
            let sent: usize =
                trace.order()[..trace.count_until(now)].iter().map(|&id| trace.sends(id).len()).sum();
            let drawn = arrows(&scene).iter().filter(|id| !id.is_copy()).count();
            assert_eq!(drawn + folded(&scene), sent, "{name} at {now}");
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
fn sweep_a_step_draws_its_message_passes_no_outcome_and_can_be_taken_back() {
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

            let event = trace.event(trace.last_event(now).unwrap()).unwrap();
            if let Cause::Message(id) = event.cause
                && event.key == now
            {
                let scene = laid_out(session, &story, Telling::at(now)).scene(session, &Frame::at(now));
                assert!(arrows(&scene).contains(&id), "{name} at {now}");
            }
        }
    }
}

#[test]
fn sweep_every_episode_has_a_column_or_is_counted_and_a_click_unfolds_it() {
    let mut unfolded = 0;
    for (name, session, _) in moments(3 * sample_step()) {
        let story = Story::of(session.trace());
        let mut telling = Telling::at(Key::end_of(session.trace().reached()));
        let layout = laid_out(&*session, &story, telling);
        let counted: usize = layout.columns().iter().map(|column| column.episodes).sum();
        assert_eq!(counted, story.episodes(telling.now).len(), "{name}");

        for folded in
            layout.columns().iter().filter(|column| column.fold != Fold::Open && column.episodes > 0)
        {
            telling.unfolded = Some(folded.first);
            let layout = laid_out(&*session, &story, telling);
            let column = layout.columns().iter().find(|column| column.first == folded.first).unwrap();
            assert!(column.fold == Fold::Open && !column.heading.title.is_empty(), "{name}: {column:?}");
            unfolded += 1;
        }
    }
    assert!(is_sample() || unfolded > 50, "{unfolded}");
}

#[test]
fn a_phase_in_which_all_tell_all_is_a_band_with_one_strong_quorum() {
    let mut scenario = (lightcone_protocols::find("pbft").unwrap().scenario)(None);
    scenario.workload.ops.clear();
    let op = Action::Op { client: NodeId::client(0), op: "put x 1".to_owned(), node: None };
    scenario.push(Ns::ms(1), op);
    let mut session = (lightcone_protocols::find("pbft").unwrap().start)(scenario).unwrap();
    session.run_until(Ns::ms(500), u64::MAX);

    let story = Story::of(session.trace());
    let episodes = story.episodes(Key::end_of(Ns::ms(500)));
    assert_eq!(episodes.len(), 3, "pre-prepare, prepare and commit");
    let now = episodes[2].end();
    let scene = laid_out(&*session, &story, Telling::at(now)).scene(&*session, &Frame::at(now));
    assert_eq!(shapes(&scene).filter(|shape| shape.class == "episode-mesh").count(), 2);

    let strong =
        shapes(&scene).filter(|shape| shape.class.starts_with("arrow") && !shape.class.contains("aside"));
    let receivers = strong.filter_map(|shape| match shape.target {
        Some(Target::Message(id)) if session.message(id)?.label.starts_with("commit") => {
            Some(session.trace().message(id)?.to)
        }
        _ => None,
    });
    assert_eq!(receivers.collect::<BTreeSet<_>>(), BTreeSet::from([episodes[2].event().node]));
}
