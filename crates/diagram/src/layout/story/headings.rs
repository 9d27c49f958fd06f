//! Words a column's heading, wraps it, and finds the column's least length. Lengths are in em.

use lightcone_sim::ids::EventId;
use lightcone_sim::session::Session;
use lightcone_sim::story::Heading;
use lightcone_sim::trace::EventKind;

use crate::base::text::{BOLD, LEADING, LONG_WORD, widest, width, wrap_evenly, wrap_into};
use crate::base::view::Flow;
use crate::content::borders::timeouts;
use crate::content::names::name_of;
use crate::layout::Layout;
use crate::layout::story::Fold;
use crate::layout::story::board::{Part, Subject, Writer};
use crate::layout::story::spacing::Width;

/// The number of lines above horizontal lanes.
pub(crate) const LINES: usize = 3;

/// The width of the headings beside vertical lanes, and their number of lines.
pub(crate) const MARGIN: f64 = 8.2;
const LINES_IN_MARGIN: usize = 8;

/// The space on either side of a heading.
pub(crate) const INSET: f64 = 0.5;

/// A heading widens its column up to this length. Beyond it the heading ends in an ellipsis.
pub(super) const WIDEST: f64 = 22.0;

/// A title up to this wide is not wrapped to save room, unless its column is narrow.
const SHORT: f64 = 8.0;

#[derive(Clone, Debug, Default)]
pub(super) struct Head {
    pub heading: Heading,
    /// The length that it needs along the time axis: in an open column, in a narrow one, and without its detail.
    lengths: [f64; 3],
}

/// A line of a heading, and whether it belongs to the title.
pub(crate) type Line = (String, bool);

impl Head {
    fn new(heading: Heading, flow: Flow) -> Head {
        let title = |lines: usize| widest(&wrap_into(&heading.title, lines)) * BOLD;
        let whole = |lines: usize| title(lines).max(widest(&wrap_into(&heading.detail, LINES - lines)));

        let lengths = match flow {
            // The playhead's time takes a line below an open episode's heading.
            Flow::TopToBottom => [(Width::Wide, 1), (Width::Narrow, 0), (Width::Least, 0)]
                .map(|(width, more)| row(lines(&heading, width, flow, 0.0).len() + more)),
            Flow::LeftToRight => {
                let [one, two] = [1, 2].map(whole);
                [one.min(two.max(SHORT)), one.min(two), title(LINES).max(title(2).min(SHORT * 0.6))]
                    .map(|wide| wide.min(WIDEST) + 2.0 * INSET + 0.1)
            }
        };
        Head { heading, lengths }
    }
}

impl Writer<'_> {
    pub(super) fn head_of(&self, part: &Part) -> Head {
        let head = Head::new(self.heading_of(part), self.stage.view.flow);
        Head { lengths: head.lengths.map(|length| self.with_room_for_move(part, length)), ..head }
    }

    /// The heading of a column that has ended. It names the first of several repeats, and counts the rest.
    pub(super) fn heading_of(&self, part: &Part) -> Heading {
        match (part.subject, &self.episodes[part.episodes.clone()]) {
            _ if !self.telling.has_headings => Heading::default(),
            (Subject::Episode, [only]) => only.heading(self.session),
            (Subject::Episode, [first, rest @ ..]) => {
                let title = first.heading(self.session).title;
                titled(match rest.iter().flat_map(|episode| episode.calls()).count() {
                    0 => format!("{title}, {} times", rest.len() + 1),
                    1 => format!("{title}, and 1 more call"),
                    calls => format!("{title}, and {calls} more calls"),
                })
            }
            (Subject::Timeouts, _) => of_timeouts(self.session, part),
            _ => Heading::default(),
        }
    }

    pub(super) fn least_length(&self, part: &Part) -> f64 {
        let states = self.stage.states_length().unwrap_or_default();
        match part.fold() {
            _ if self.stage.is_board() && part.subject == Subject::Rest => 0.0,
            Fold::Strip if self.stage.is_board() && part.subject == Subject::Earlier => 0.0,
            Fold::Open if self.stage.heading_width(part) == Width::Least => part.head.lengths[2],
            // A fault may name the column, above the playhead's time.
            Fold::Open if part.stops.iter().any(|stop| !stop.kind.is_activation()) => {
                part.head.lengths[0].max(row(4))
            }
            Fold::Open => part.head.lengths[0].max(states),
            Fold::Narrow => part.head.lengths[if part.width == Width::Least { 2 } else { 1 }].max(states),
            Fold::Strip if self.stage.view.flow == Flow::TopToBottom => {
                row(if part.subject == Subject::Later { 2 } else { 1 })
            }
            Fold::Strip => width("earlier", 1.0) + 2.0 * INSET + 0.1,
        }
    }
}

impl Layout {
    /// The width for which a column's heading is worded. An author's subjects come before a heading's detail.
    pub(super) fn heading_width(&self, part: &Part) -> Width {
        let is_crowded = part.width == Width::Crowded && self.view.flow == Flow::LeftToRight;
        if self.is_planned_whole() && is_crowded { Width::Least } else { part.width }
    }
}

pub(super) fn of_left_out(episodes: usize) -> Heading {
    untitled(if episodes == 0 { String::new() } else { format!("{episodes} left out") })
}

fn titled(title: String) -> Heading {
    let mut heading = Heading::default();
    heading.title = title;
    heading
}

fn untitled(detail: String) -> Heading {
    let mut heading = Heading::default();
    heading.detail = detail;
    heading
}

fn of_timeouts(session: &dyn Session, part: &Part) -> Heading {
    let trace = session.trace();
    let counts = trace.nodes().iter().map(|node| (node, timeouts(trace, node, part.after, part.end).count()));
    let (names, counts): (Vec<String>, Vec<usize>) = counts
        .filter(|&(_, count)| count > 0)
        .map(|(node, count)| (name_of(session.scenario(), node), count))
        .unzip();

    titled(match (&names[..], counts.iter().sum::<usize>()) {
        ([one], 1) => format!("{one} times out"),
        ([one], count) => format!("{one} times out {count} times"),
        ([one, other], count) => format!("{count} timeouts of {one} and {other}"),
        (all, count) => format!("{count} timeouts of {} servers", all.len()),
    })
}

/// Until an outcome comes, the open column is named after its latest fault.
pub(super) fn of_fault(session: &dyn Session, event: EventId) -> Heading {
    untitled(match session.trace().event(event).map(|event| event.kind) {
        Some(EventKind::Cut) => "links are cut".to_owned(),
        Some(EventKind::Heal) => "links heal".to_owned(),
        _ => session.explain(event).unwrap_or_default().title,
    })
}

pub(super) fn of_strip(part: &Part) -> Heading {
    let count = if part.episodes.is_empty() { String::new() } else { format!("{} ", part.episodes.len()) };
    untitled(if part.subject == Subject::Earlier {
        format!("‹ {count}earlier")
    } else {
        format!("{count}later ›")
    })
}

/// A heading's lines in a column of this `length` along the time axis.
pub(super) fn lines(heading: &Heading, column: Width, flow: Flow, length: f64) -> Vec<Line> {
    let (room, most) = if flow == Flow::LeftToRight { (length, LINES) } else { (MARGIN, LINES_IN_MARGIN) };
    // A long word takes the space after the heading.
    let is_long = |word: &str| width(word, BOLD) > room - 2.0 * INSET;
    let room = room - if heading.title.split(' ').any(is_long) { INSET } else { 2.0 * INSET };
    let wrapped = |text: &str, is_title: bool| -> Vec<Line> {
        let lines = wrap_evenly(text, if is_title { BOLD } else { 1.0 }, room);
        lines.into_iter().filter(|line| !line.is_empty()).map(|line| (line, is_title)).collect()
    };

    // A squeezed column breaks no word: its title ends early, and its detail is left to the tooltip.
    let cut =
        |text: &str, size: f64| cut_at_wide_word(text, size, room).filter(|_| flow == Flow::LeftToRight);
    let cut_title = cut(&heading.title, BOLD);
    let cut_detail = cut(&heading.detail, 1.0);
    let has_detail = heading.title.is_empty() || cut_title.is_none() && cut_detail.is_none();

    let mut lines = wrapped(cut_title.as_ref().unwrap_or(&heading.title), true);
    let mut detail =
        if has_detail { wrapped(cut_detail.as_ref().unwrap_or(&heading.detail), false) } else { Vec::new() };
    let has_room = flow == Flow::LeftToRight
        && lines.len() + detail.len() <= most
        && detail.iter().all(|(line, _)| width(line, 1.0) <= room);
    if column < Width::Least || has_room {
        lines.append(&mut detail);
    } else if !heading.detail.is_empty() && heading.statement() != *heading && flow == Flow::LeftToRight {
        return self::lines(&heading.statement(), column, flow, length);
    }

    if lines.len() > most {
        lines.truncate(most);
        let last = &mut lines[most - 1].0;
        *last = with_ellipsis(last, room);
    }
    lines
}

/// Ends a text in an ellipsis at its first ordinary word that is wider than `room`. `None` if all fit.
fn cut_at_wide_word(text: &str, size: f64, room: f64) -> Option<String> {
    let words: Vec<&str> = text.split_whitespace().collect();
    let is_wide = |word: &&str| width(word, size) > room && width(word, 1.0) < LONG_WORD;
    let place = words.iter().position(is_wide)?;
    Some(format!("{} …", words[..place].join(" ")))
}

/// Drops a line's last words until an ellipsis fits after it. A part of a word can mislead, as “can” for “cannot”.
pub(super) fn with_ellipsis(line: &str, room: f64) -> String {
    let ends = [line.len()].into_iter().chain(line.rmatch_indices(' ').map(|(space, _)| space));
    let mut wordings = ends.map(|end| format!("{} …", &line[..end]));
    wordings.find(|wording| width(wording, BOLD) <= room).unwrap_or_else(|| "…".to_owned())
}

/// The height of so many lines with their margins.
pub(crate) fn row(lines: usize) -> f64 {
    lines as f64 * LEADING + INSET
}
