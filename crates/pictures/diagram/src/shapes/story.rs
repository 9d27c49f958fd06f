//! Draws a story's columns: their borders, headings and times, and the count of folded messages.

use lightcone_sim::order::Key;
use lightcone_sim::words::clock;

use crate::base::classes::Class;
use crate::base::ink::Ink;
use crate::base::palette::hue_in;
use crate::base::place::{PlacedText, at};
use crate::base::scene::Anchor;
use crate::base::text::{LEADING, grouped, width};
use crate::base::view::{Flow, Selected, Stamps};
use crate::content::cast::key_of;
use crate::layout::Layout;
use crate::layout::geometry::Area;
use crate::layout::story::Column;
use crate::layout::story::headings::{INSET, row};
use crate::shapes::axis;
use crate::shapes::moment::Moment;
use crate::shapes::pen::Pen;

/// The columns that have ended by `now`.
pub(crate) fn revealed(layout: &Layout, now: Key) -> &[Column] {
    let columns = layout.columns();
    &columns[..columns.partition_point(|column| column.end <= now)]
}

/// Draws everything that lies below the lanes. Without `has_events`, the picture shows states in their place.
pub(crate) fn ground(pen: &mut Pen, layout: &Layout, moment: &Moment<'_>, has_events: bool) {
    let columns = revealed(layout, moment.now);
    // In the story of a focus, never tint the first column: while it is the only one, a tint would highlight nothing.
    let takes_tint = |column: &&Column| !layout.is_board() || 0.0 < column.from && column.from < column.to;
    let is_named = |column: &&Column| !layout.is_board() || !column.lines.is_empty();
    if let Some(last) = columns.iter().rfind(takes_tint).filter(is_named) {
        tint(pen, layout, moment, last, last.onset.filter(|_| has_events));
    }

    for column in columns {
        let key = column.after.to_string();
        let is_below_title = column.move_goes_on && pen.flow == Flow::LeftToRight;
        let top = if is_below_title { row(column.move_lines.len()) * layout.view.text_px } else { 0.0 };
        pen.line(
            format!("{key}-border"),
            "episode-border",
            at(column.to, top),
            at(column.to, layout.lanes.size),
        );
        if let Some(lanes) = column.mesh.filter(|_| has_events) {
            band(pen, layout, moment, column, lanes);
        }
    }
}

/// Tints a column's heading, and tints its lanes from the outcome on. Tinting the lanes from the column's start would
/// suggest that the outcome happened earlier.
fn tint(pen: &mut Pen, layout: &Layout, moment: &Moment<'_>, column: &Column, onset: Option<Key>) {
    let em = layout.view.text_px;
    let event = onset.and_then(|at| moment.trace.last_event(at).filter(|&id| key_of(moment.trace, id) == at));
    let dot = event.and_then(|id| layout.event_at(id)).map(|(x, y)| pen.flow.place(x, y));
    let along = dot.map(|dot| dot.along).or(onset.map(|at| layout.x_of(at.instant())));
    let from = along.unwrap_or(column.from).max(column.from).min(column.to);
    pen.rect("present", "episode-present", at(from, 0.0), at(column.to, layout.lanes.size), 0.0);

    let heading = match pen.flow {
        Flow::LeftToRight => (0.5 + LEADING * column.line_count() as f64) * em,
        Flow::TopToBottom => layout.lanes.from,
    };
    if column.from < from && !column.lines.is_empty() {
        pen.rect("present-heading", "episode-present", at(column.from, 0.0), at(from, heading), 0.0);
    }
    if let Some(dot) = dot.filter(|_| !column.lines.is_empty()) {
        pen.circle("present-outcome", "episode-outcome", dot, 0.9 * em);
    }
}

/// Draws a band over the lanes of an all-to-all phase.
fn band(pen: &mut Pen, layout: &Layout, moment: &Moment<'_>, column: &Column, (near, far): (f64, f64)) {
    let em = layout.view.text_px;
    let margin = INSET * em;
    let one = at(column.from + margin / 2.0, near - margin);
    let other = at(column.to - margin / 2.0, far + margin);
    pen.rect(format!("{}-mesh", column.first), "episode-mesh", one, other, margin)
        .hue(hue_in(moment.session, epoch(moment, column)));

    let (x, y) = pen.flow.xy(at(column.from + margin, far + margin));
    let name = PlacedText { x, y: y + 1.1 * em, ..PlacedText::unplaced("all tell all", em, false) };
    if pen.flow == Flow::LeftToRight && x + name.width() < column.to {
        pen.words(format!("{}-mesh-name", column.first), "episode-detail", &name);
    }
}

fn epoch(moment: &Moment<'_>, column: &Column) -> Option<u64> {
    moment.trace.status(column.event?.node, column.first)?.epoch
}

pub(crate) fn headings(pen: &mut Pen, layout: &Layout, moment: &Moment<'_>) {
    let em = layout.view.text_px;
    let pill = axis::pill(layout, moment, layout.frontier(0, moment.now)).0;

    for column in revealed(layout, moment.now) {
        let key = column.after.to_string();
        let (left, top) = pen.flow.xy(at(column.from, 0.0));
        let alarm = if column.is_violation { " broken" } else { "" };
        let placed = |index: usize, line: &str, is_bold| {
            let y = top + (1.2 + LEADING * index as f64) * em;
            PlacedText { x: left + INSET * em, y, ..PlacedText::unplaced(line, em, is_bold) }
        };
        for (index, line) in column.move_lines.iter().enumerate().filter(|(_, line)| !line.is_empty()) {
            pen.words(format!("{key}-move~{index}"), "move-title", &placed(index, line, true));
        }
        for (index, (line, is_title)) in column.lines.iter().enumerate() {
            let words = placed(column.move_lines.len() + index, line, *is_title);
            let class = if *is_title { "episode-title" } else { "episode-detail" };
            let shape = pen.words(format!("{key}~{index}"), [class, alarm].concat(), &words);
            shape.title = column.event.map(|_| column.heading.to_string());
        }

        if !layout.ink.has(Ink::TIMES | Ink::AXIS) || !layout.columns()[0].recap.is_empty() {
            recap(pen, layout, column, &pill);
            continue;
        }

        let x = column.to - INSET * em;
        let y = layout.lanes.size - 0.7 * em;
        let time =
            PlacedText { x, y, anchor: Anchor::End, ..PlacedText::unplaced(clock(column.end.at), em, false) };
        // While the selection's past and future are shown, their legend takes the row of the times.
        let has_legend =
            moment.related.is_some_and(|it| Some(it.selected) != layout.view.marked.map(Selected::Event));
        let fits = !has_legend && pen.flow == Flow::LeftToRight && x - time.width() > column.from;
        if fits && x < pill.x && !Area::of(&time).padded(em / 2.0, 0.0).overlaps(&pill) {
            // In the story of a focus, the author's subjects may extend a column beyond its outcome. Put the time below
            // the moment that it names, rather than at the column's edge.
            let below =
                (layout.x_of(column.end.instant()) + time.width() / 2.0).max(column.from + time.width());
            let x = if layout.is_board() { x.min(below) } else { x };
            pen.words(format!("{key}-time"), Class::AxisNumber, &PlacedText { x, ..time });
        }
    }
}

/// Lists the latest outcomes whose columns have slid off the board, in the row that otherwise shows the columns' times.
fn recap(pen: &mut Pen, layout: &Layout, strip: &Column, pill: &Area) {
    let em = layout.view.text_px;
    let x = strip.from + INSET * em;
    let mut wordings = (0..strip.recap.len()).map(|first| {
        let more = if strip.recap.len() - first < strip.episodes { "… " } else { "" };
        let statements: Vec<String> =
            strip.recap[first..].iter().map(|it| it.statement().to_string()).collect();
        format!("Earlier: {more}{}", statements.join(" · "))
    });

    let fits =
        |text: &String| pen.flow == Flow::LeftToRight && x + width(text, em) + em < pill.x - pill.half.0;
    if let Some(text) = wordings.find(fits) {
        let y = layout.lanes.size - 0.7 * em;
        pen.words("recap", "episode-detail", &PlacedText { x, y, ..PlacedText::unplaced(text, em, false) });
    }
}

/// Says in a corner of the heads how many messages are not drawn.
pub(crate) fn count(pen: &mut Pen, layout: &Layout, moment: &Moment<'_>) {
    let count = layout.folded_messages(moment.trace, moment.now);
    let em = layout.view.text_px;
    let messages = format!("{} message{}", grouped(count), if count == 1 { "" } else { "s" });
    let (top, room) = match pen.flow {
        Flow::LeftToRight => (layout.lanes.size - 2.7 * em, layout.gutter),
        Flow::TopToBottom => (0.0, layout.lanes.from - em),
    };

    let first = if width(&messages, em) < room - em { messages.clone() } else { grouped(count) };
    // Prefer a single line, which stays clear of the last lane's head.
    let whole = format!("{messages} folded");
    let fits_one_line = pen.flow == Flow::LeftToRight && width(&whole, em) < room - em;
    let short = format!("{} folded", grouped(count));
    let lines = match layout.view.stamps {
        _ if fits_one_line => ["", whole.as_str()],
        // The names of the vectors' entries take the first line.
        Stamps::Vector => ["", short.as_str()],
        _ => [first.as_str(), "folded"],
    };
    for (index, line) in lines.into_iter().enumerate().filter(|(_, line)| count > 0 && !line.is_empty()) {
        let y = top + (1.2 + 1.1 * index as f64) * em;
        pen.words(
            format!("folded~{index}"),
            Class::FoldedCount,
            &PlacedText { x: 0.9 * em, y, ..PlacedText::unplaced(line, em, false) },
        )
        .title(format!("The story leaves out {messages}"));
    }
}
