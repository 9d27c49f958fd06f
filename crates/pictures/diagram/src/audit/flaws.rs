//! The part of the audit that fails a strict check of any lab: the labels of a focus, and whether it fits its frame.

use std::fmt;

use lightcone_sim::Session;
use lightcone_sim::ids::EventId;

use crate::audit::{Finding, Kind, diagram};
use crate::base::classes::Class;
use crate::base::view::Frame;
use crate::content::focus::Marks;
use crate::layout::Layout;
use crate::layout::framing::most_screens;
use crate::layout::texts::Topic;
use crate::shapes::edges::is_cut;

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

/// Finds the readability problems within `frame.window`. Defaults to the layout's focus window, or else to its whole
/// length.
pub fn flaws(layout: &Layout, session: &dyn Session, frame: &Frame) -> Vec<Flaw> {
    let window = frame.window.or(layout.window()).unwrap_or((0.0, layout.length()));
    let frame = Frame { window: Some(window), selected: None, ..frame.clone() };
    let findings = diagram(&layout.scene(session, &frame), layout, session, &frame).findings;

    let pages = layout.pages(session, window);
    let was_cut = |label: &String| {
        let mut labels =
            pages.iter().flat_map(|page| &page.captions).filter(|it| it.text.topic == Topic::Message);
        labels.any(|it| it.text.wordings[0] == *label && is_cut(layout.view.flow, &it.area, window))
    };
    let flaw = |Finding { kind, class, text, other }| match (kind, Class::named(&class)?) {
        (Kind::Missing, Class::Label) if was_cut(&text) => Some(Flaw::Cut(text)),
        (Kind::Missing | Kind::LeftOut | Kind::Shortened, Class::Label) => Some(Flaw::Unlabelled(text)),
        (Kind::Missing | Kind::LeftOut, Class::OpText | Class::Remark) => Some(Flaw::Shortened(text)),
        (Kind::Shortened, Class::OpText | Class::NoteText | Class::ViolationText) => {
            Some(Flaw::Shortened(text))
        }
        (Kind::Misplaced, Class::Label) => Some(Flaw::Misplaced(text)),
        (Kind::Cut, Class::Label | Class::OpText) => Some(Flaw::Cut(text)),
        (Kind::OverText, Class::Label | Class::OpText) => Some(Flaw::Overlap(other, text)),
        _ => None,
    };

    let overflow = layout.folds.focus.as_ref().and_then(|focus| out_of_frame(layout, focus, window));
    overflow.into_iter().chain(findings.into_iter().filter_map(flaw)).collect()
}

fn out_of_frame(layout: &Layout, focus: &Marks, window: (f64, f64)) -> Option<Flaw> {
    let along = |&id: &EventId| layout.event_at(id).map(|(x, y)| layout.view.flow.place(x, y).along);
    let reach = focus.events.iter().filter_map(along).fold(window, |(from, to), x| (from.min(x), to.max(x)));
    let long = window.1 - window.0;
    let room = if layout.window() == Some(window) {
        (layout.room() + layout.tail_excess()) * most_screens(&layout.view)
    } else {
        long
    };
    let needs = reach.1 - reach.0;
    (needs > room.min(long) + 1.0).then_some(Flaw::OutOfFrame { needs, room })
}
