//! Events of a log that lie between two messages of their host fold into one mark with their count.

use lightcone_sim::ids::{EventId, NodeId};
use lightcone_sim::recorded::is_recorded;
use lightcone_sim::session::Session;
use lightcone_sim::trace::{EventKind, Lane};

use crate::bands::name_of;
use crate::moment::Moment;
use crate::palette::host_hue;
use crate::pen::{Pen, Place, Words};
use crate::scene::{Anchor, Target};
use crate::table::is_error;
use crate::text::grouped;
use crate::view::View;

/// Fewer than this take no more room than their count.
const LEAST: u32 = 3;

/// Events that fold into one mark, which stands where the first of them does.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Bunch {
    pub first: u32,
    pub last: u32,
}

impl Bunch {
    fn count(self) -> u32 {
        self.last - self.first + 1
    }
}

/// The bunches of a lane. What is marked by a note or a violation, an error, and what lasted, stays by itself.
pub(crate) fn bunches(
    session: &dyn Session,
    view: &View,
    (node, lane): (NodeId, &Lane),
    pinned: &[EventId],
) -> Vec<Bunch> {
    if !view.fold_local || !is_recorded(session.scenario()) {
        return Vec::new();
    }
    let mut bunches: Vec<Bunch> = Vec::new();
    let mut open: Option<Bunch> = None;
    let mut sent = 0;
    let ops: Vec<u32> = lane.ops.iter().flat_map(|op| [Some(op.invoked), op.returned]).flatten().collect();
    for (event, index) in lane.events.iter().zip(1u32..) {
        let id = EventId { node, index };
        let speaks = event.sent > sent;
        sent = event.sent;
        let folds = event.kind == EventKind::Local
            && !speaks
            && pinned.binary_search(&id).is_err()
            && !ops.contains(&index)
            && session.lasted(id).is_none()
            && !is_error(session, id);
        match &mut open {
            Some(bunch) if folds => bunch.last = index,
            _ => {
                bunches.extend(open.take());
                open = folds.then_some(Bunch { first: index, last: index });
            }
        }
    }
    bunches.extend(open);
    let is_open = |first| view.unfolded.contains(&EventId { node, index: first });
    bunches.retain(|bunch| bunch.count() >= LEAST && !is_open(bunch.first));
    bunches
}

/// Draws a bunch: its count on a plate.
pub(crate) fn mark(
    pen: &mut Pen,
    moment: &Moment<'_>,
    (node, bunch): (NodeId, Bunch),
    place: Place,
    unit: f64,
) {
    let id = EventId { node, index: bunch.first };
    let count = grouped(bunch.count() as usize);
    let size = 12.0 * unit;
    let (x, y) = pen.flow.xy(place);
    let half = crate::text::width(&count, size) / 2.0 + 4.0 * unit;
    let corners = [(x - half, y - 8.5 * unit), (x + half, y + 8.5 * unit)];
    let [one, other] = corners.map(|(x, y)| pen.flow.place(x, y));
    let times = [bunch.first, bunch.last].map(|index| {
        moment
            .trace
            .event(EventId { node, index })
            .map(|event| moment.trace.when(event.at()))
            .unwrap_or_default()
    });
    let title = format!(
        "{count} events of {} between two messages, {} to {}. Click to see each",
        name_of(moment.session.scenario(), node),
        times[0],
        times[1]
    );
    pen.rect(format!("{id}-bunch"), "bunch", one, other, 5.0 * unit)
        .hue(host_hue(moment.session, node))
        .target(Target::Event(id))
        .title(title.clone());
    let words = Words {
        x,
        y: y + 4.2 * unit,
        anchor: Anchor::Middle,
        rotate: 0.0,
        size,
        bold: false,
        content: count,
    };
    pen.words(format!("{id}-count"), "bunch-count", &words).target(Target::Event(id)).title(title);
}

/// The room that a bunch needs on its lane.
pub(crate) fn room(text: f64) -> f64 {
    text * 1.4
}
