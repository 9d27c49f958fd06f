//! Spacing, derived from text size, zoom and typical message latency.

use lightcone_sim::recorded::STEP;
use lightcone_sim::scenario::Timing;
use lightcone_sim::{NodeId, Session, sorted};

use crate::base::view::{Labels, Space, Stamps, View};
use crate::content::stamps;
use crate::layout::live;
use crate::layout::scale::Gaps;

/// The minimum gaps between marks at the given zoom, and the column width of the logical scale.
pub(crate) fn measures(session: &dyn Session, view: &View, space: &Space) -> (Gaps, f64) {
    let zoom = space.px_per_s / view.stretch / natural_zoom(session);
    with_words(session, view, zoom, (live::spread(gaps(view, zoom), view, zoom), column(view, zoom)))
}

/// Like `measures`, for a framed focus, where one factor scales all distances.
pub(crate) fn scaled(session: &dyn Session, view: &View, factor: f64) -> (Gaps, f64) {
    let (usual, by) = (gaps(view, 1.0), factor.clamp(0.2, 12.0));
    let gaps = Gaps {
        neighbours: usual.neighbours * by,
        line: usual.line * by.max(0.45),
        slant: usual.slant * by,
        // Scale the idle threshold less than the other gaps, so that more idle spans are compressed into axis breaks.
        idle: usual.idle * (by / 2.0).max(0.75).min(by),
        broken: usual.broken * (by * 0.4).clamp(0.35, 1.2),
    };
    with_words(session, view, by.min(1.0), (gaps, column(view, 1.0) * by))
}

/// Widens the gaps and columns to fit timestamps and log text at each event.
fn with_words(session: &dyn Session, view: &View, zoom: f64, (gaps, column): (Gaps, f64)) -> (Gaps, f64) {
    let mut room: f64 = 0.0;
    if view.stamps != Stamps::None {
        room = (stamps::width(session, view) + 1.2) * view.text_px;
    }
    if view.labels != Labels::None && session.trace().features().has_long_texts {
        // Zooming in shows more of the log text.
        room = room.max(stamps::LOG_WORDS * view.text_px * zoom.clamp(0.0, 4.0));
    }
    (Gaps { line: gaps.line.max(room), ..gaps }, column.max(room))
}

fn gaps(view: &View, zoom: f64) -> Gaps {
    let unit = view.text_px / 12.0;
    let wide = unit * zoom.sqrt().clamp(0.35, 4.0);
    Gaps {
        neighbours: 6.5 * wide * view.stretch,
        line: (16.0 * wide).max(7.0 * unit) * view.stretch,
        slant: 38.0 * wide * view.stretch,
        idle: 150.0 * wide.max(unit) * view.stretch,
        broken: 64.0 * unit,
    }
}

/// The column width of the logical scale in px, before zoom.
pub(crate) const COLUMN: f64 = 44.0;

fn column(view: &View, zoom: f64) -> f64 {
    COLUMN * view.text_px / 12.0 * zoom.sqrt().clamp(0.35, 4.0) * view.stretch
}

/// Divided by a typical latency in ns, this gives the zoom in px per second at which such a message is 48 px long.
pub(crate) const USUAL: f64 = 48.0 * 1e9;

/// The mean distance between a log's events at the default zoom, in px.
const LOG_EVENT_GAP_PX: f64 = 24.0;

/// The length of a sketch's time unit, in px.
const SKETCH_TIME_UNIT_PX: f64 = 56.0;

/// The default zoom, at which a typical message has a visible slope. For a simulation it depends only on the network
/// settings, so an edit does not move earlier marks.
pub(crate) fn natural_zoom(session: &dyn Session) -> f64 {
    let trace = session.trace();
    if trace.is_sketch() {
        return SKETCH_TIME_UNIT_PX / STEP.as_secs_f64();
    }
    if !trace.features().has_true_time {
        // A log has no network model, so use the mean time between events.
        let usual = trace.reached().0 as f64 / trace.order().len().max(1) as f64;
        return LOG_EVENT_GAP_PX * 1e9 / usual.max(1.0);
    }
    let network = &session.scenario().network;
    let bounded = match network.timing {
        Timing::Asynchronous => None,
        Timing::SemiSynchronous { unit, c, .. } => Some(unit.0 / 2_000 * (1_000 + u64::from(c))),
        // Leave enough room to see all messages of a round.
        Timing::Synchronous { round } => Some(round.0 / 2),
    };
    if let Some(usual) = bounded {
        return USUAL / usual.max(1) as f64;
    }
    let links = trace.nodes().len().pow(2);
    let mut spans: Vec<u64> =
        network.links.iter().filter_map(|link| Some(link.latency.as_ref()?.usual().0)).collect();
    spans.resize(links.max(spans.len()), network.latency.usual().0);
    if !network.places.is_empty() {
        let nodes: Vec<NodeId> = trace.nodes().iter().collect();
        let pairs = nodes.iter().flat_map(|&one| nodes.iter().map(move |&other| (one, other)));
        spans.iter_mut().zip(pairs).for_each(|(span, (one, other))| *span += network.apart(one, other).0);
    }
    sorted::sort(&mut spans);
    USUAL / spans[spans.len() / 2].max(1) as f64
}

/// The space for the mark of folded routine messages, in px.
pub(crate) fn stretch_room(text: f64) -> f64 {
    text * 4.2
}

/// The length in px of a chunk: the unit of the time axis in which shapes are drawn and cached.
pub(crate) const CHUNK: f64 = 1024.0;

/// The margin before the first event, in px.
pub(crate) const LEAD: f64 = 22.0;

/// The margin after the last event, in px.
pub(crate) const TAIL: f64 = 40.0;

/// The space for the mark of folded local events, in px.
pub(crate) fn room(text: f64) -> f64 {
    text * 1.4
}
