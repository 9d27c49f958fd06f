//! Chooses the text of each column's heading, wraps it, and computes the minimum length of the column. A heading has a
//! bold *title*, such as "x=2 is committed", and a plain *detail*, such as "B counts 3 of 5". Lengths are in em.

use lightcone_sim::Session;
use lightcone_sim::ids::EventId;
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

/// The number of lines for a heading above the lanes, when time runs to the right.
pub(crate) const LINES: usize = 3;

/// The width of the margin that holds the headings when time runs down. A heading there has at most `LINES_IN_MARGIN`
/// lines.
pub(crate) const MARGIN: f64 = 8.2;
const LINES_IN_MARGIN: usize = 8;

/// The padding on either side of a heading.
pub(crate) const INSET: f64 = 0.5;

/// The maximum text width to which a heading may widen its column. A heading that still does not fit ends in an
/// ellipsis.
pub(super) const WIDEST: f64 = 22.0;

/// If time runs to the right, an open column's title up to this width stays on one line, even if wrapping would shorten
/// the column.
const SHORT_TITLE_WIDTH: f64 = 8.0;

/// A column's heading, with its measurements.
#[derive(Clone, Debug, Default)]
pub(super) struct Head {
    pub heading: Heading,
    /// The length that the heading needs along the time axis: in an open column, in a narrow column, and with only its
    /// title.
    lengths: [f64; 3],
}

/// A line of a heading, and whether it belongs to the title.
pub(crate) type Line = (String, bool);

impl Head {
    fn new(heading: Heading, flow: Flow) -> Head {
        let title = |lines: usize| widest(&wrap_into(&heading.title, lines)) * BOLD;
        let whole = |lines: usize| title(lines).max(widest(&wrap_into(&heading.detail, LINES - lines)));

        let lengths = match flow {
            // In an open column, reserve one more line below the heading for the playhead's time label.
            Flow::TopToBottom => [(Width::Wide, 1), (Width::Narrow, 0), (Width::Least, 0)]
                .map(|(width, more)| row(lines(&heading, width, flow, 0.0).len() + more)),
            Flow::LeftToRight => {
                let [one, two] = [1, 2].map(whole);
                [
                    one.min(two.max(SHORT_TITLE_WIDTH)),
                    one.min(two),
                    title(LINES).max(title(2).min(SHORT_TITLE_WIDTH * 0.6)),
                ]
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

    /// The heading that a column has once it is over. Merged repeats are named after the first, and the rest are
    /// counted: "…, 3 times" or "…, and 2 more calls".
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

    /// The minimum length of a column: enough for its heading and, if states are shown, for their pictures.
    pub(super) fn least_length(&self, part: &Part) -> f64 {
        let states = self.stage.states_length().unwrap_or_default();
        match part.fold() {
            _ if self.stage.is_board() && part.subject == Subject::Rest => 0.0,
            Fold::Strip if self.stage.is_board() && part.subject == Subject::Earlier => 0.0,
            Fold::Open if self.stage.heading_width(part) == Width::Least => part.head.lengths[2],
            // Until its outcome, a column may be headed by its latest fault. If time runs down, four lines leave room
            // for that text and the playhead's time label. The same minimum applies if time runs right.
            Fold::Open if part.marks.iter().any(|mark| !mark.kind.is_activation()) => {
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
    /// The width class that decides how much of a column's heading is shown. For a focus or a failure, a crowded column
    /// is treated as `Least` if time runs to the right: its marks matter more than the heading's detail.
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

/// A provisional heading that names a fault. The current column shows its latest fault until it has an outcome.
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

/// Wraps a heading into lines, for a column of this `length` along the time axis. Shortens it if it does not fit.
pub(super) fn lines(heading: &Heading, column: Width, flow: Flow, length: f64) -> Vec<Line> {
    let (room, most) = if flow == Flow::LeftToRight { (length, LINES) } else { (MARGIN, LINES_IN_MARGIN) };
    // If a word of the title is too wide for the column, let the text use the padding on its right.
    let is_long = |word: &str| width(word, BOLD) > room - 2.0 * INSET;
    let room = room - if heading.title.split(' ').any(is_long) { INSET } else { 2.0 * INSET };
    let wrapped = |text: &str, is_title: bool| -> Vec<Line> {
        let lines = wrap_evenly(text, if is_title { BOLD } else { 1.0 }, room);
        lines.into_iter().filter(|line| !line.is_empty()).map(|line| (line, is_title)).collect()
    };

    // Do not break a word that is too wide for the column: end the title in an ellipsis before it. Drop the detail if a
    // word of either part is too wide. The tooltip still has the whole heading.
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

/// Replaces the first word that is wider than `room`, and all after it, by an ellipsis. `None` if no word is too wide.
/// Very long words, such as addresses, are ignored, because wrapping may break them.
fn cut_at_wide_word(text: &str, size: f64, room: f64) -> Option<String> {
    let words: Vec<&str> = text.split_whitespace().collect();
    let is_wide = |word: &&str| width(word, size) > room && width(word, 1.0) < LONG_WORD;
    let index = words.iter().position(is_wide)?;
    Some(format!("{} …", words[..index].join(" ")))
}

/// Appends an ellipsis to a line, dropping words from its end until it fits in `room`. Only whole words are dropped,
/// because part of a word can mislead, as “can” for “cannot”.
pub(super) fn with_ellipsis(line: &str, room: f64) -> String {
    let ends = [line.len()].into_iter().chain(line.rmatch_indices(' ').map(|(space, _)| space));
    let mut wordings = ends.map(|end| format!("{} …", &line[..end]));
    wordings.find(|wording| width(wording, BOLD) <= room).unwrap_or_else(|| "…".to_owned())
}

/// The height of this many lines of text, including padding.
pub(crate) fn row(lines: usize) -> f64 {
    lines as f64 * LEADING + INSET
}
