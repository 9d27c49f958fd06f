//! Draws the time axis, its labels and breaks, and the playhead.

use lightcone_sim::order::Key;
use lightcone_sim::{Ns, words};

use crate::base::classes::Class;
use crate::base::place::{Place, PlacedText, at};
use crate::base::scene::{Anchor, Target};
use crate::base::text::{bold_width, brief, width};
use crate::base::view::{Flow, TimeScale};
use crate::layout::Layout;
use crate::layout::edge::{columns, idle, left_out};
use crate::layout::geometry::Area;
use crate::layout::measures::{CHUNK, LEAD};
use crate::layout::numbers::Unit;
use crate::layout::scale::Break;
use crate::shapes::moment::Moment;
use crate::shapes::pen::Pen;

/// Draws a chunk's axis line and labels, up to the position `until`.
pub(crate) fn numbers(pen: &mut Pen, layout: &Layout, (chunk, until): (usize, f64)) {
    let (from, to) = (chunk as f64 * CHUNK, ((chunk + 1) as f64 * CHUNK).min(layout.event_layout.length));
    let places = if layout.view.scale == TimeScale::Logical {
        columns(layout, from, to)
    } else {
        layout.numbers.within(&layout.event_layout.axis, from, to)
    };
    let text = layout.view.text_px;
    for (x, tick) in places.into_iter().filter(|(x, _)| *x <= until) {
        let content = tick.to_string();
        let words = match layout.view.flow {
            // Keep the first label inside the left edge.
            Flow::LeftToRight => PlacedText {
                x: x.max(width(&content, text) / 2.0 + 1.0),
                y: layout.axis_across() + text * 1.5,
                anchor: Anchor::Middle,
                rotate: 0.0,
                size: text,
                bold: false,
                content,
            },
            Flow::TopToBottom => {
                // The margin has no room for `event 1234` or `12.0250 s`, and the playhead's label already shows the unit.
                let x_end = layout.axis_across() - text * 0.4;
                let content = match tick.unit {
                    Unit::Event => tick.number,
                    Unit::Seconds | Unit::Milliseconds if width(&content, text) > x_end => tick.number,
                    _ => content,
                };
                PlacedText {
                    x: x_end,
                    y: x + text * 0.35,
                    anchor: Anchor::End,
                    rotate: 0.0,
                    size: text,
                    bold: false,
                    content,
                }
            }
        };
        let key = words.content.clone();
        let away = if layout.view.flow == Flow::LeftToRight { 4.0 } else { -4.0 };
        let edge = layout.axis_across();
        pen.line(format!("{key}-tick"), "axis-tick", at(x, edge), at(x, edge + away));
        pen.words(key, Class::AxisNumber, &words);
    }
    let to = to.min(until).min(layout.event_layout.end);
    if to > from {
        pen.line("axis", "axis-line", at(from.max(LEAD), layout.axis_across()), at(to, layout.axis_across()));
    }
}

/// Draws a chunk's axis breaks, up to the position `until`.
pub(crate) fn breaks(pen: &mut Pen, layout: &Layout, (chunk, until): (usize, f64)) {
    let (from, to) = (chunk as f64 * CHUNK, (chunk + 1) as f64 * CHUNK);
    let breaks = &layout.event_layout.axis.breaks;
    let first = breaks.partition_point(|gap| (gap.from + gap.to) / 2.0 < from);
    // Skip a break that ends after `until`: it would reveal how long nothing will happen.
    let here = breaks[first..].iter().take_while(|gap| (gap.from + gap.to) / 2.0 < to && gap.to <= until);
    for (index, gap) in (first..).zip(here).filter(|(_, gap)| gap.is_marked) {
        let middle = (gap.from + gap.to) / 2.0;
        let key = format!("{}", gap.from as i64);
        let span = idle(gap.span);
        break_marks(pen, layout, &key, middle, format!("{span} left out: nothing is drawn in them"));
        let text = layout.view.text_px;
        let words = match layout.view.flow {
            Flow::LeftToRight => PlacedText {
                x: middle,
                y: layout.axis_across() + text * 1.5,
                anchor: Anchor::Middle,
                rotate: 0.0,
                size: text,
                bold: false,
                content: left_out(gap),
            },
            Flow::TopToBottom => PlacedText {
                x: layout.axis_across() - text * 0.4,
                y: middle + text * 0.35,
                anchor: Anchor::End,
                rotate: 0.0,
                size: text,
                bold: false,
                content: format!("+{span}"),
            },
        };
        // If several breaks are close together, label only the one that skips the most time. The others have only their
        // tooltips.
        let room = (words.width() + 1.5 * text).max(text * 2.2);
        let is_close = |other: &&Break| ((other.from + other.to) / 2.0 - middle).abs() < room;
        let mut earlier = breaks[..index].iter().rev().take_while(is_close);
        let mut later = breaks[index + 1..].iter().take_while(is_close).filter(|it| it.to <= until);
        if earlier.any(|it| it.is_marked && it.span >= gap.span)
            || later.any(|it| it.is_marked && it.span > gap.span)
        {
            continue;
        }
        pen.words(format!("{key}-span"), "break-span", &words);
    }
}

/// Cuts the axis with two slanted strokes, and each lane too unless the picture has a focus.
fn break_marks(pen: &mut Pen, layout: &Layout, key: &str, along: f64, title: String) {
    let unit = layout.view.text_px / 12.0;
    let lanes = layout.lanes.shown().iter().filter(|_| layout.view.focus.is_none());
    let lanes = lanes.filter_map(|&node| layout.lanes.across(node));
    let mut gaps = pen.way();
    let mut edges = pen.way();
    for across in lanes.chain([layout.axis_across()]) {
        let [a, b, c, d] = [(-4.0, 5.0), (0.0, -5.0), (4.0, -5.0), (0.0, 5.0)]
            .map(|(later, aside)| at(along + later * unit, across + aside * unit));
        gaps = gaps.to(a).line(b).line(c).line(d).close();
        edges = edges.to(a).line(b).to(c).line(d);
    }
    pen.path(format!("{key}-strip"), "break", gaps).title(title);
    pen.path(format!("{key}-edges"), "break-edge", edges);
}

/// The vertices of the playhead's line, which is straight except on the logical scale.
pub(crate) fn present(layout: &Layout, now: Key) -> Vec<Place> {
    let nodes = layout.nodes;
    let (first, last) = (layout.lanes.from, layout.lanes.to);
    let mut places: Vec<Place> = Vec::new();
    if layout.view.scale == TimeScale::Logical {
        for &node in layout.lanes.shown() {
            if let (Some(lane), Some(across)) = (nodes.index(node), layout.lanes.across(node)) {
                let x = layout.frontier(lane, now);
                places.push(at(x, across - layout.lanes.gap * 0.22));
                places.push(at(x, across + layout.lanes.gap * 0.22));
            }
        }
    }
    let x = layout.event_layout.axis.x_of(now.instant()).min(layout.event_layout.end);
    let (begin, end) =
        (places.first().map_or(x, |place| place.along), places.last().map_or(x, |place| place.along));
    places.insert(0, at(begin, first));
    places.push(at(end, last));
    places
}

/// Draws the translucent veil that fades the future.
pub(crate) fn veil(pen: &mut Pen, layout: &Layout, moment: &Moment<'_>) {
    veil_behind(pen, layout, moment, &present(layout, moment.now));
}

/// Continues the lanes through a hidden future, so that they lead to their state pictures and the reader can still
/// point at them there.
pub(crate) fn lanes_ahead(pen: &mut Pen, layout: &Layout, moment: &Moment<'_>) {
    let Some((_, end)) = layout.window().filter(|_| moment.hides_future) else { return };
    for &node in layout.lanes.shown() {
        let now = layout.frontier(layout.nodes.index(node).unwrap_or(0), moment.now);
        let across = layout.lanes.across(node).unwrap_or_default();
        pen.line(format!("{node}-ahead"), "lane-ahead", at(now, across), at(end.max(now), across))
            .target(Target::Lane(node));
    }
}

/// Like `veil`, starting at the line through `places`.
pub(crate) fn veil_behind(pen: &mut Pen, layout: &Layout, moment: &Moment<'_>, places: &[Place]) {
    // A hidden future is not drawn, so it needs no veil.
    if moment.hides_future || places.iter().all(|place| place.along >= layout.event_layout.end - 1.0) {
        return;
    }
    let end = layout.event_layout.length;
    let (first, last) = (layout.lanes.from, layout.lanes.to);
    let mut way = pen.way().to(at(end, first));
    for &place in places {
        way = way.line(place);
    }
    way = way.line(at(end, last)).close();
    // Fade the future less if there is a focus: a challenge starts with the playhead before the events that it is
    // about, and those must stay legible.
    pen.path("veil", if moment.focus.is_some() { "veil sheer" } else { "veil" }, way);
}

pub(crate) fn now(pen: &mut Pen, layout: &Layout, moment: &Moment<'_>) {
    if layout.has_playhead(moment.trace, moment.now) {
        now_along(pen, layout, moment, &present(layout, moment.now));
    }
}

/// The area and the text of the playhead's time label, for a line that begins at `along`.
pub(crate) fn pill(layout: &Layout, moment: &Moment<'_>, along: f64) -> (Area, String) {
    let text = layout.view.text_px;
    let now = moment.now.at;
    // In the first 100 ms, the axis may be labelled in microseconds, so show the time more precisely.
    let is_fine = Ns::ZERO < now && now < Ns::ms(100);
    let mut content = if is_fine { moment.trace.when(now) } else { words::moment(moment.trace, now) };

    // Beside vertical lanes, the label must stay out of the lanes' texts. Its tooltip has the whole time.
    if layout.view.flow == Flow::TopToBottom && bold_width(&content, text) > layout.lanes.from - text * 0.6 {
        content = if is_fine && moment.trace.is_timed() {
            brief(now)
        } else {
            content.matches(|c: char| c.is_ascii_digit() || c == '.').collect()
        };
    }

    let air = if layout.view.flow == Flow::LeftToRight { 1.6 } else { 0.9 };
    let half = ((bold_width(&content, text) + text * air) / 2.0, text * 0.95);

    // The label stays entirely inside or entirely outside the focus window.
    let (least, most) = match layout.window() {
        Some((from, _)) if along < from => (f64::NEG_INFINITY, from),
        Some((_, to)) if along > to => (to, layout.event_layout.length),
        window => window.unwrap_or((0.0, layout.event_layout.length)),
    };
    let within = |half: f64| along.min(most - half - 1.0).max(least + half + 1.0);
    let (x, y) = match layout.view.flow {
        Flow::LeftToRight => (within(half.0), 4.0 + half.1),
        // A long label is wider than the margin, and must stay off the left edge.
        Flow::TopToBottom => ((layout.axis_across() - 2.0 - half.0).max(half.0 + 4.0), within(half.1)),
    };
    (Area::upright(x, y, half.0, half.1), content)
}

/// Draws the playhead's time label, and its line through `places`.
pub(crate) fn now_along(pen: &mut Pen, layout: &Layout, moment: &Moment<'_>, places: &[Place]) {
    let text = layout.view.text_px;
    let (start, end) = (places[0], places[places.len() - 1]);
    let (pill, content) = pill(layout, moment, start.along);
    let (from, to) = pill.corners(pen.flow);

    let top = if from.across > start.across { start.across } else { to.across };
    let mut way = pen.way().to(at(start.along, top));
    for &place in places {
        way = way.line(place);
    }
    let beyond = match layout.view.flow {
        Flow::LeftToRight => layout.axis_across(),
        Flow::TopToBottom => layout.lanes.to,
    };
    way = way.line(at(end.along, beyond));
    pen.path("line", Class::NowLine, way)
        .target(Target::Now)
        .title(format!("now: {}", moment.trace.when(moment.now.at)));
    draw_pill(pen, moment, pill, content, text);
}

/// Draws the playhead's time label in the area `pill`.
pub(crate) fn draw_pill(pen: &mut Pen, moment: &Moment<'_>, pill: Area, content: String, text: f64) {
    let (from, to) = pill.corners(pen.flow);
    pen.rect("pill", Class::NowPill, from, to, pill.half.1)
        .target(Target::Now)
        .title(format!("now: {}", moment.trace.when(moment.now.at)));
    let words = PlacedText {
        x: pill.x,
        y: pill.y + text * 0.36,
        anchor: Anchor::Middle,
        rotate: 0.0,
        size: text,
        bold: false,
        content,
    };
    pen.words("time", Class::NowTime, &words).target(Target::Now);
}
