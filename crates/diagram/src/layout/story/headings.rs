//! Wraps an episode's heading, and finds the least length of its column. Lengths are in em.

use lightcone_sim::ids::EventId;
use lightcone_sim::session::Session;
use lightcone_sim::story::Heading;
use lightcone_sim::trace::EventKind;

use crate::base::text::{BOLD, LEADING, shorten, widest, width, wrap, wrap_into};
use crate::base::view::Flow;
use crate::layout::story::Fold;

/// The number of lines above horizontal lanes.
pub(crate) const LINES: usize = 3;

/// The width of the headings beside vertical lanes, and their number of lines.
pub(crate) const MARGIN: f64 = 8.2;
const LINES_IN_MARGIN: usize = 8;

/// The space on either side of a heading.
pub(crate) const INSET: f64 = 0.5;

/// A heading widens its column up to this length. Beyond it the heading ends in an ellipsis.
const WIDEST: f64 = 22.0;

/// A title up to this wide is not wrapped to save room, unless its episode is folded.
const SHORT: f64 = 8.0;

/// The word under the number of a strip's episodes.
const MORE: &str = "more";

#[derive(Debug, Default)]
pub(super) struct Head {
    pub heading: Heading,
    /// The length that it needs along the time axis: with its detail, and without.
    lengths: [f64; 2],
}

/// A line of a heading, and whether it belongs to the title.
pub(crate) type Line = (String, bool);

impl Head {
    pub fn new(heading: Heading, flow: Flow) -> Head {
        let mut head = Head { heading, lengths: [0.0; 2] };
        let title = |lines: usize| widest(&wrap_into(&head.heading.title, lines)) * BOLD;
        let whole = |lines: usize| title(lines).max(widest(&wrap_into(&head.heading.detail, LINES - lines)));

        head.lengths = match flow {
            // The playhead's time takes a line below an open episode's heading.
            Flow::TopToBottom => [(Fold::Open, 1), (Fold::Narrow, 0)]
                .map(|(fold, more)| row(head.lines(fold, 1, flow, 0.0).len() + more)),
            Flow::LeftToRight => {
                [whole(1).min(whole(2).max(SHORT)), title(LINES).max(title(2).min(SHORT * 0.6))]
                    .map(|wide| wide.min(WIDEST) + 2.0 * INSET + 0.1)
            }
        };
        head
    }

    /// Until an outcome comes, the open column is named after its latest fault.
    pub fn of_fault(session: &dyn Session, event: EventId, flow: Flow) -> Head {
        let mut heading = Heading::default();
        heading.detail = match session.trace().event(event).map(|event| event.kind) {
            Some(EventKind::Cut) => "links are cut".to_owned(),
            Some(EventKind::Heal) => "links heal".to_owned(),
            _ => session.explain(event).unwrap_or_default().title,
        };
        Head::new(heading, flow)
    }

    pub fn length(&self, fold: Fold, flow: Flow) -> f64 {
        match fold {
            Fold::Open => self.lengths[0],
            Fold::Narrow => self.lengths[1],
            Fold::Strip if flow == Flow::TopToBottom => row(1),
            Fold::Strip => width(MORE, 1.0) + 2.0 * INSET + 0.1,
        }
    }

    /// The lines in a column of this `length` along the time axis, with `count` episodes.
    pub fn lines(&self, fold: Fold, count: usize, flow: Flow, length: f64) -> Vec<Line> {
        let (room, most) =
            if flow == Flow::LeftToRight { (length, LINES) } else { (MARGIN, LINES_IN_MARGIN) };
        let room = room - 2.0 * INSET;
        let wrapped = |text: &str, is_title: bool| -> Vec<Line> {
            let lines = wrap(text, if is_title { BOLD } else { 1.0 }, room);
            lines.into_iter().filter(|line| !line.is_empty()).map(|line| (line, is_title)).collect()
        };

        let mut lines = match fold {
            Fold::Strip => wrapped(&format!("{count} {MORE}"), false),
            _ => wrapped(&self.heading.title, true),
        };
        let mut detail = wrapped(&self.heading.detail, false);
        let has_room = flow == Flow::LeftToRight
            && lines.len() + detail.len() <= most
            && detail.iter().all(|(line, _)| width(line, 1.0) <= room);
        if fold == Fold::Open || fold == Fold::Narrow && has_room {
            lines.append(&mut detail);
        }

        if lines.len() > most {
            lines.truncate(most);
            let last = &mut lines[most - 1].0;
            *last = shorten(&format!("{last} …"), BOLD, room).unwrap_or_default();
        }
        lines
    }
}

/// The height of so many lines with their margins.
pub(crate) fn row(lines: usize) -> f64 {
    lines as f64 * LEADING + INSET
}
