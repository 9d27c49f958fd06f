//! Detects readability problems in a diagram, and removes labels that the window's edge would cut.

use std::fmt;

use lightcone_sim::ids::{EventId, MsgId};
use lightcone_sim::session::Session;

use crate::base::place::PlacedText;
use crate::base::scene::{Geometry, Shape, Target};
use crate::base::view::{Flow, Frame, Labels};
use crate::content::focus::{Marks, Phase};
use crate::layout::captions::writer::Writer;
use crate::layout::labels::{Area, REMARK};
use crate::layout::{Layout, bars};

#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub enum Flaw {
    /// The focus does not fit the visible window.
    OutOfFrame {
        /// The length needed to show the focus, in px.
        needs: f64,
        /// The length available, in px.
        room: f64,
    },
    /// The edge of the picture cuts this label.
    Cut(String),
    Overlap(String, String),
    /// A group of messages in focus has no room for this label.
    Unlabelled(String),
    /// A call, note or violation in focus has room for only a part of this text.
    Shortened(String),
    /// This label has no leader line, and is nearer to an arrow that says something else than to its own.
    Misplaced(String),
}

impl fmt::Display for Flaw {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Flaw::OutOfFrame { needs, room } => {
                write!(f, "the focus is out of its frame: it needs {needs:.0} px, and there are {room:.0}")
            }
            Flaw::Cut(label) => write!(f, "the edge of the picture cuts the label \"{label}\""),
            Flaw::Overlap(one, other) => write!(f, "the labels \"{one}\" and \"{other}\" overlap"),
            Flaw::Shortened(label) => write!(f, "\"{label}\" is in focus, but has no room to stand whole"),
            Flaw::Misplaced(label) => {
                write!(f, "the label \"{label}\" is nearer to another arrow than to its own")
            }
            Flaw::Unlabelled(label) => {
                write!(f, "the message \"{label}\" is in focus, but has no room for its label")
            }
        }
    }
}

/// The layers that hold the labels inside the diagram's body.
const WORDS: [&str; 4] = ["labels", "said", "op-words", "length-words"];

/// Finds the readability problems within `frame.window`. Defaults to the layout's focus window, or else to its whole
/// length.
pub fn flaws(layout: &Layout, session: &dyn Session, frame: &Frame) -> Vec<Flaw> {
    let window = frame.window.or(layout.window()).unwrap_or((0.0, layout.length()));
    let flow = layout.view.flow;
    let scene = layout.scene(session, &Frame { window: Some(window), ..frame.clone() });
    let layers = scene.layers.iter().filter(|layer| WORDS.contains(&layer.name));
    let mut seen: Vec<(PlacedText, Option<Target>)> = layers
        .flat_map(|layer| layer.shapes.iter())
        .filter_map(|shape| Some((words(shape)?, shape.target)))
        .collect();
    seen.retain(|(words, _)| reach(flow, words).1 > window.0 && reach(flow, words).0 < window.1);
    let mut flaws = Vec::new();
    for (place, (one, _)) in seen.iter().enumerate() {
        let area = Area::of(one);
        let (middle, half) = (flow.place(area.x, area.y), flow.place(area.reach().0, area.reach().1));
        if middle.across < half.across || middle.across + half.across > layout.across() {
            flaws.push(Flaw::Cut(one.content.clone()));
        }
        let over =
            seen[..place].iter().filter(|(other, _)| Area::of(other).padded(-1.0, -1.0).overlaps(&area));
        flaws.extend(over.map(|(other, _)| Flaw::Overlap(other.content.clone(), one.content.clone())));
    }
    let Some(focus) = &layout.folds.focus else { return flaws };
    flaws.extend(out_of_frame(layout, focus, window));
    flaws.extend(shortened(layout, session));
    flaws.extend(misplaced(layout, session, focus, window));
    for phase in focus.phases.iter().filter(|phase| needs_label(layout, session, frame, phase)) {
        let says = |target: Option<Target>| matches!(target, Some(Target::Message(id)) if phase.messages.contains(&id));
        if !seen.iter().any(|(_, target)| says(*target)) {
            let mut placed = layout.chunks_in(window).map(|chunk| layout.captions(session, chunk));
            let is_cut =
                placed.any(|all| all.iter().any(|one| says(one.target) && is_cut(flow, &one.words, window)));
            flaws.push(if is_cut {
                Flaw::Cut(phase.label.clone())
            } else {
                Flaw::Unlabelled(phase.label.clone())
            });
        }
    }
    flaws
}

fn shortened(layout: &Layout, session: &dyn Session) -> Vec<Flaw> {
    let captions = layout.framed_captions(session);
    let mut calls = layout.short_bars(session);
    calls.retain(|bar| captions.iter().all(|caption| caption.target != Some(Target::Op(bar.id))));
    let calls = calls.iter().map(|bar| bars::words(session.op(bar.id).as_ref(), false));
    let cut = captions.iter().filter(|caption| caption.words.content.ends_with('…'));
    let blocks = cut.filter_map(|caption| Some(caption.block.as_ref()?.1.to_string()));
    let is_written = |number| captions.iter().any(|caption| caption.key == format!("{REMARK}-{number}"));
    let remarks = layout.folds.focus.iter().flat_map(|focus| focus.remarks.iter().enumerate());
    let left_out = remarks.filter(|&(number, _)| !is_written(number)).map(|(_, (_, text))| text.clone());
    calls.chain(blocks.filter(|whole| !whole.contains('…'))).chain(left_out).map(Flaw::Shortened).collect()
}

fn misplaced(layout: &Layout, session: &dyn Session, focus: &Marks, window: (f64, f64)) -> Vec<Flaw> {
    let writer = Writer::between(layout, session, window);
    let distance = |area: Area, phase: &Phase| {
        let arrows = phase.messages.iter().filter_map(|&id| layout.event_layout.arrow(session.trace(), id));
        let drawn = arrows
            .filter(|arrow| !arrow.hidden && !arrow.folded && arrow.x0 < window.1 && arrow.x1 > window.0);
        drawn
            .flat_map(|arrow| writer.path(arrow))
            .map(|line| area.distance_to_line(line))
            .fold(f64::INFINITY, f64::min)
    };
    let captions = layout.framed_captions(session);
    let untied = captions.iter().filter(|caption| caption.leader.is_none() && !caption.key.contains('~'));
    untied
        .filter_map(|caption| {
            let Some(Target::Message(id)) = caption.target else { return None };
            let own = focus.phases.iter().find(|phase| phase.messages.contains(&id))?;
            let away = distance(caption.area(), own);
            let is_nearer =
                |other: &Phase| other.label != own.label && distance(caption.area(), other) <= away;
            (away.is_finite() && focus.phases.iter().any(is_nearer))
                .then(|| Flaw::Misplaced(own.label.clone()))
        })
        .collect()
}

/// Whether labels are enabled and some visible message of the group has been sent.
fn needs_label(layout: &Layout, session: &dyn Session, frame: &Frame, phase: &Phase) -> bool {
    let trace = session.trace();
    let is_drawn = |&id: &MsgId| {
        let sent = trace.sender(id).and_then(|event| trace.event(event));
        layout.message_at(session, id).is_some() && sent.is_some_and(|event| event.key <= frame.now)
    };
    layout.view.labels != Labels::None && phase.messages.iter().any(is_drawn)
}

fn out_of_frame(layout: &Layout, focus: &Marks, window: (f64, f64)) -> Option<Flaw> {
    let along = |&id: &EventId| layout.event_at(id).map(|(x, y)| layout.view.flow.place(x, y).along);
    let reach = focus.events.iter().filter_map(along).fold(window, |(from, to), x| (from.min(x), to.max(x)));
    // When time runs down, readers can scroll, so allow two screens.
    let screens = if layout.view.flow == Flow::TopToBottom { 2.0 } else { 1.0 };
    let long = window.1 - window.0;
    let room = if layout.window() == Some(window) { layout.room() * screens } else { long };
    let needs = reach.1 - reach.0;
    (needs > room.min(long) + 1.0).then_some(Flaw::OutOfFrame { needs, room })
}

fn words(shape: &Shape) -> Option<PlacedText> {
    let &Geometry::Text { x, y, anchor, rotate, size, ref content } = &shape.geometry else { return None };
    Some(PlacedText { x, y, anchor, rotate, size, bold: false, content: content.clone() })
}

/// A text's (start, end) along the time axis.
fn reach(flow: Flow, words: &PlacedText) -> (f64, f64) {
    let area = Area::of(words);
    let (middle, half) = (flow.place(area.x, area.y).along, flow.place(area.reach().0, area.reach().1).along);
    (middle - half, middle + half)
}

fn is_cut(flow: Flow, words: &PlacedText, window: (f64, f64)) -> bool {
    let (from, to) = reach(flow, words);
    [window.0, window.1].into_iter().any(|edge| from + 0.5 < edge && edge < to - 0.5)
}
