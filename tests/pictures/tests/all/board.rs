//! What is drawn stays: a reader steps through random runs of every protocol, and edits them at the playhead.

use std::collections::BTreeMap;

use lightcone_diagram::audit::illusions;
use lightcone_diagram::{Class, Fold, Frame, Geometry, Layout, Scene, Space, Target, Telling, View, shapes};
use lightcone_pictures::moments;
use lightcone_sim::order::Key;
use lightcone_sim::scenario::Entry;
use lightcone_sim::story::Story;
use lightcone_sim::{Action, NodeId, Session};
use lightcone_test_data::{is_sample, sample_step};
use lightcone_tests::run::run;

const SCREEN: f64 = 1256.0;
/// A board of this length never needs room.
const ENDLESS: f64 = 20_000.0;
const STEPS: usize = 40;

/// The board as a reader sees it.
struct ShownBoard {
    layout: Layout,
    scene: Scene,
    now: Key,
}

impl ShownBoard {
    fn new(before: Option<&ShownBoard>, session: &dyn Session, now: Key, along_px: f64) -> ShownBoard {
        let space = Space { along_px, across_px: 510.0, px_per_s: 2_400.0 };
        let story = Story::of(session.trace());
        let known = before.map(|before| &before.layout);
        let layout = Layout::story(known, session, &story, &Telling::at(now), &View::default(), space);
        ShownBoard { scene: layout.scene(session, &Frame::at(now)), layout, now }
    }

    /// The dots, and the arrows that have ended.
    fn marks(&self) -> BTreeMap<&str, &Geometry> {
        let layers = self.scene.layers.iter().filter(|layer| ["marks", "arrows"].contains(&layer.name));
        let marks = layers.flat_map(|layer| layer.shapes.iter()).filter(|shape| {
            matches!(shape.target, Some(Target::Event(_))) || shape.class.starts_with("arrow")
        });
        marks.map(|shape| (shape.key.as_str(), &shape.geometry)).collect()
    }

    /// The first mark that `next` has moved or removed, unless a lane has joined or moved, or timeouts have merged. A
    /// mark that led to no outcome may go once its column has ended.
    fn lost_in(&self, next: &ShownBoard, session: &dyn Session) -> Option<&str> {
        let lanes = |seen: &ShownBoard| {
            Vec::from_iter(session.trace().nodes().iter().map(|it| seen.layout.lane_y(it)))
        };
        let repeats = |seen: &ShownBoard| {
            let merged =
                seen.layout.columns().iter().filter(|it| it.episodes == 0 && it.fold == Fold::Narrow);
            merged.map(|column| column.end).next_back()
        };
        let later = next.marks();
        let open_from = |seen: &ShownBoard| seen.layout.columns().last().map(|column| column.from);
        let may_go = |key: &str| {
            let message = shapes(&self.scene).find(|it| it.key == key).and_then(|it| it.target);
            open_from(self) != open_from(next) && !message.is_some_and(|it| self.is_evidence(it, session))
        };
        let lost = self.marks().into_iter().find(|&(key, place)| match later.get(key) {
            Some(&own) => own != place && !next.has_dot_in_the_way(key, place),
            None => !may_go(key),
        });
        lost.map(|(key, _)| key).filter(|_| lanes(self) == lanes(next) && repeats(self) == repeats(next))
    }

    /// Whether a mark is strong, and not only because it is the last event's.
    fn is_evidence(&self, target: Target, session: &dyn Session) -> bool {
        let Target::Message(id) = target else { return false };
        let is_last = session.trace().last_event(self.now).is_some_and(|event| {
            session.trace().sender(id) == Some(event) || session.trace().received_at(event).any(|it| it == id)
        });
        let mut arrows = shapes(&self.scene).filter(|it| it.target == Some(target) && it.has(Class::Arrow));
        !is_last && arrows.any(|it| !it.has(Class::Aside))
    }

    /// Whether an arrow would run through a dot if it had stayed in its place. It may then turn aside.
    fn has_dot_in_the_way(&self, key: &str, place: &Geometry) -> bool {
        let &Geometry::Line { x1, y1, x2, y2 } = place else { return false };
        let is_lost = shapes(&self.scene).any(|it| it.key == key && !it.class.contains("delivered"));
        let mut dots = shapes(&self.scene).filter_map(|shape| match shape.target? {
            Target::Event(id) => self.layout.event_at(id),
            _ => None,
        });
        is_lost
            && dots.any(|(x, y)| {
                let away = ((x - x1) * (y2 - y1) - (y - y1) * (x2 - x1)).abs() / (x2 - x1).hypot(y2 - y1);
                (y - y1) * (y - y2) < 0.0 && away < self.layout.view().text_px
            })
    }

    /// Whether the open column has no mark but the last event's.
    fn begins_column(&self, before: &ShownBoard, session: &dyn Session) -> bool {
        let from = self.layout.columns().last().expect("a column").from;
        !shapes(&self.scene).any(|shape| {
            matches!(shape.target, Some(Target::Event(id))
                if session.trace().event(id).is_some_and(|event| event.key <= before.now)
                    && self.layout.event_at(id).is_some_and(|(x, _)| x > from))
        })
    }

    /// Whether one more wide arrow with a sentence would pass the edge.
    fn is_at_edge(&self) -> bool {
        self.layout.x_of(self.now.instant()) + self.layout.pinned()
            > SCREEN - 14.0 * self.layout.view().text_px
    }
}

/// Calls `check` with the board before and after each step.
fn step_through(
    along_px: f64,
    mut check: impl FnMut(&dyn Session, &ShownBoard, &ShownBoard) -> Option<String>,
) {
    let mut faults = Vec::new();
    let mut steps = 0;
    for (name, session, early) in moments(2 * sample_step()) {
        let session = &*session;
        let story = Story::of(session.trace());
        let mut seen = ShownBoard::new(None, session, early, along_px);
        for _ in 0..STEPS {
            let Some(now) = story.step(session, seen.now) else { break };
            let next = ShownBoard::new(Some(&seen), session, now, along_px);
            if let Some(fault) = check(session, &seen, &next) {
                faults.push(format!("{name} at {now}: {fault}"));
                break;
            }
            seen = next;
            steps += 1;
        }
    }
    assert_eq!(faults, [""; 0]);
    assert!(is_sample() || steps > 2_000, "{steps}");
}

#[test]
fn sweep_while_there_is_room_a_step_moves_and_removes_nothing() {
    step_through(ENDLESS, |session, seen, next| seen.lost_in(next, session).map(str::to_owned));
}

/// Laying the boards out takes most of the time, so three checks share one pass.
#[test]
fn sweep_a_board_on_a_screen_is_steady_has_no_illusion_and_hides_the_future() {
    step_through(SCREEN, |session, seen, next| {
        let may_move = next.begins_column(seen, session) || seen.is_at_edge();
        let moved = seen.lost_in(next, session).filter(|_| !may_move);
        moved
            .map(|mark| format!("{mark} moved, though there was room"))
            .or_else(|| illusions(&next.scene).first().map(ToString::to_string))
            .or_else(|| beyond_playhead(session, next).map(|mark| format!("{mark} comes too early")))
    });
}

/// The first word or mark that tells of something after the playhead.
fn beyond_playhead(session: &dyn Session, ShownBoard { layout, scene, now }: &ShownBoard) -> Option<String> {
    let trace = session.trace();
    let is_ahead = |id| trace.event(id).expect("a drawn event exists").key > *now;
    let entry =
        |id| session.scenario().script.iter().find(|entry| entry.id == id).expect("a drawn entry exists");
    let is_dropped =
        |message| session.scenario().script.iter().any(|it| it.action == Action::Drop { message });

    let early = shapes(scene).find(|shape| match shape.target {
        Some(Target::Event(id)) => is_ahead(id),
        Some(Target::Message(id) | Target::Head(id)) => {
            let message = trace.message(id).expect("a drawn message exists");
            let flies = message.is_under_way(now.instant()) && message.arrived > now.at && !is_dropped(id);
            is_ahead(trace.sender(id).expect("a message has a sender"))
                || flies && (shape.class.starts_with("cross") || shape.class.contains("solid"))
        }
        Some(Target::Entry(id)) => !matches!(entry(id).action, Action::Note { .. }) && entry(id).at > now.at,
        Some(Target::Op(id)) => {
            trace.ops().any(|op| op.id == id && op.invoked > trace.node_count_until(id.client, *now))
        }
        _ => false,
    });

    let story = Story::of(trace);
    let known = story.episodes(*now);
    let mut single = layout.columns().iter().filter(|it| it.episodes == 1 && it.fold != Fold::Strip);
    let foretold = single.find(|column| {
        !known.iter().any(|it| it.first() == column.first && it.heading(session) == column.heading)
    });
    early.map(|shape| format!("{} {}", shape.key, shape.class)).or(foretold.map(|it| it.heading.to_string()))
}

#[test]
fn sweep_a_step_back_from_the_end_draws_its_message() {
    for (name, session, _) in moments(5 * sample_step()) {
        let trace = session.trace();
        let story = Story::of(trace);
        let mut seen = ShownBoard::new(None, &*session, Key::end_of(trace.reached()), SCREEN);
        for _ in 0..STEPS {
            let Some(now) = story.step_back(&*session, seen.now) else { break };
            seen = ShownBoard::new(Some(&seen), &*session, now, SCREEN);
            let step = trace.last_event(now).filter(|&id| trace.event(id).unwrap().key == now);
            for id in step.into_iter().flat_map(|step| trace.received_at(step)) {
                assert!(seen.layout.message_at(&*session, id).is_some(), "{name} at {now}");
            }
        }
    }
}

#[test]
fn sweep_an_edit_at_the_playhead_moves_nothing_and_a_drop_has_its_cross_at_once() {
    let mut faults = Vec::new();
    let mut drops = 0;
    for (name, session, early) in moments(2 * sample_step()) {
        let now = Key::end_of(early.at);
        let seen = ShownBoard::new(None, &*session, now, ENDLESS);
        let flying = session.trace().messages().find(|(id, message)| {
            message.is_under_way(now.instant())
                && message.natural.0 > now.at
                && !message.by_hand
                && !id.is_copy()
                && message.to != id.node
                && seen.layout.message_at(&*session, *id).is_some()
        });

        let drop = flying.map(|(message, _)| Action::Drop { message });
        for action in drop.into_iter().chain([Action::Crash { node: NodeId::server(0) }]) {
            let mut scenario = session.scenario().clone();
            scenario.script.push(Entry {
                id: scenario.next_entry(),
                at: now.at,
                rank: 1_000,
                action: action.clone(),
            });
            let edited = run(&scenario);
            let next = ShownBoard::new(Some(&seen), &*edited, now, ENDLESS);
            faults.extend(seen.lost_in(&next, &*edited).map(|mark| format!("{name}, {action:?}: {mark}")));

            if let Action::Drop { message } = action {
                let mut crosses = shapes(&next.scene).filter(|shape| shape.class.starts_with("cross"));
                let has_cross = crosses.any(|cross| cross.target == Some(Target::Message(message)));
                faults.extend((!has_cross).then(|| format!("{name}: {message} has no cross")));
                drops += 1;
            }
        }
    }
    assert_eq!(faults, [""; 0]);
    assert!(is_sample() || drops > 30, "{drops}");
}
