//! The values of logical clocks at events, as text.

use lightcone_sim::causality::logical::LogicalClocks;
use lightcone_sim::ids::EventId;
use lightcone_sim::{NodeId, Session};

use crate::base::view::{Stamps, View};

/// Formats dotted version vectors and interval tree clocks.
pub(crate) fn format_logical_clock(
    session: &dyn Session,
    ghosts: &mut LogicalClocks,
    event: EventId,
    stamps: Stamps,
) -> Option<String> {
    match stamps {
        Stamps::Dotted => Some(ghosts.of(session.trace(), event)?.dotted.to_string()),
        Stamps::Tree => Some(ghosts.tree(session.trace(), event)?.to_string()),
        _ => None,
    }
}

pub(crate) type ClockCache = Option<Box<LogicalClocks>>;

/// Formats an event's logical timestamp in its paper's notation. `None` for events that do not tick the clock.
/// A vector has the entries of `nodes`.
pub(crate) fn stamp(
    session: &dyn Session,
    ghosts: &mut ClockCache,
    event: EventId,
    stamps: Stamps,
    nodes: impl Iterator<Item = NodeId>,
) -> Option<String> {
    let trace = session.trace();
    let record = trace.event(event).filter(|record| record.kind.is_activation())?;
    match stamps {
        Stamps::None => None,
        Stamps::Lamport => Some(record.lamport.to_string()),
        Stamps::Vector => {
            let entries: Vec<String> =
                nodes.map(|node| trace.vector_entry(event, node).to_string()).collect();
            Some(format!("[{}]", entries.join(" ")))
        }
        Stamps::Dotted | Stamps::Tree => {
            format_logical_clock(session, ghosts.get_or_insert_with(Box::default), event, stamps)
        }
    }
}

/// The width to reserve for a timestamp between events, in em.
pub(crate) fn width(session: &dyn Session, view: &View) -> f64 {
    let nodes = session.trace().nodes().len() as f64;
    match view.stamps {
        Stamps::None => 0.0,
        Stamps::Lamport => 2.0,
        // Cap the width for large clusters.
        Stamps::Vector => (nodes * 1.05 + 1.0).min(12.0),
        Stamps::Dotted | Stamps::Tree => 12.0,
    }
}

/// The width available for an event's log text at the default zoom, in em.
pub(crate) const LOG_WORDS: f64 = 9.0;
