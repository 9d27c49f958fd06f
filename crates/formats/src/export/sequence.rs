//! Shared by the Mermaid and PlantUML exports: a run as a sequence of arrows and notes.
//!
//! A sequence diagram has one arrow per row, placed where the message arrived or was lost. So it shows no send times,
//! crossing messages or durations.

use lightcone_sim::ids::{MsgId, NodeId};
use lightcone_sim::session::Session;
use lightcone_sim::time::Ns;
use lightcone_sim::trace::{EventKind, FateKind, MessageRecord};

use super::{plain, summary};
use crate::lines::{Line, Lines};

pub(super) const LACKS: [&str; 3] = [
    "An arrow stands where its message arrived or was lost: when it was sent, and which others it crossed, is not shown.",
    "Nor are true time, the nodes' clocks and what happened before what.",
    "A lost message ends in a cross; one that is still under way is dashed.",
];

pub(super) enum Row {
    Arrow { from: NodeId, to: NodeId, how: Arrow, text: String },
    Note { over: NodeId, text: String },
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Arrow {
    Handled,
    Lost,
    UnderWay,
}

/// Returns the rows up to `until`. Plain boot events are omitted.
pub(super) fn rows<'a>(session: &'a dyn Session, until: Ns) -> impl Iterator<Item = Row> + 'a {
    Lines::new(session.trace(), until).filter_map(move |line| match line {
        Line::Fate(id, message, at) => Some(arrow(session, id, message, at)),
        // Boot and receive events get no note, unless an imported log has text for them.
        Line::Event(id, event)
            if matches!(event.kind, EventKind::Message | EventKind::Boot) && session.words(id).is_none() =>
        {
            None
        }
        // In a sketch, the arrow alone shows an unlabelled send or receive.
        Line::Event(id, event)
            if session.trace().is_sketch()
                && session.caption(id).is_none()
                && (event.kind == EventKind::Message || !session.trace().sends(id).is_empty()) =>
        {
            None
        }
        Line::Event(id, event) => Some(Row::Note { over: id.node, text: summary(session, id, event) }),
        Line::Violation(violation) => Some(Row::Note {
            over: violation.event.node,
            text: format!("VIOLATED: {}: {}", violation.monitor, plain(&violation.text)),
        }),
    })
}

fn arrow(session: &dyn Session, id: MsgId, message: &MessageRecord, at: Option<Ns>) -> Row {
    let label = session.message(id).map_or_else(|| id.to_string(), |view| plain(&view.label));
    let (how, why) = match (at, message.fate.kind) {
        (None, _) | (_, FateKind::InFlight) => (Arrow::UnderWay, " (under way)"),
        (_, FateKind::Delivered) => (Arrow::Handled, ""),
        (_, FateKind::Dropped) => (Arrow::Lost, " (lost)"),
        (_, FateKind::Cut) => (Arrow::Lost, " (cut)"),
        (_, FateKind::ToCrashed) => (Arrow::Lost, " (down)"),
    };
    Row::Arrow { from: id.node, to: message.to, how, text: label + why }
}
