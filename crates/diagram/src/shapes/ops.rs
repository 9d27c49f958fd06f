//! Clients' operations as bars beside their lanes, from call to return.

use crate::base::place::{PlacedText, at};
use crate::base::scene::{Anchor, Target};
use crate::base::text::{grouped, width};
use crate::base::view::Flow;
use crate::layout::bars::{AGAIN, Bar, Bars, fitting, words};
use crate::layout::measures::CHUNK;
use crate::shapes::moment::{ASIDE, Moment};
use crate::shapes::pen::Pen;

#[derive(Clone, Copy, Debug)]
pub(crate) struct Viewport {
    /// The position at which a hidden future begins, or infinity.
    pub known: f64,
    /// The playhead's position along the axis.
    pub now: f64,
    pub text: f64,
}

/// Draws the bars that start in a chunk, and the labels that lie in it.
pub(crate) fn chunk(pen: &mut Pen, moment: &Moment<'_>, bars: &Bars, chunk: usize, viewport: Viewport) {
    let (from, to) = (chunk as f64 * CHUNK, (chunk + 1) as f64 * CHUNK);
    let near = bars.within(from - viewport.text, to);
    let here = &near[near.partition_point(|bar| bar.from < from)..];
    if here.len() > CROWDED {
        return together(pen, moment, here, viewport);
    }
    for bar in here.iter().filter(|bar| moment.shows(bar.called)) {
        draw(pen, moment, bar, viewport);
    }
    let has_words = |bar: &&Bar| !bar.is_aside && !bar.is_thin() && moment.shows(bar.called);
    for bar in near.iter().filter(has_words).filter(|bar| end(bar, viewport) > from) {
        label(pen, moment, bar, (from, to), viewport);
    }
}

/// Draws the bars that start before a chunk and reach into it. Needed for the first visible chunk, since earlier chunks
/// are not drawn.
pub(crate) fn reaching(pen: &mut Pen, moment: &Moment<'_>, bars: &Bars, chunk: usize, viewport: Viewport) {
    let from = chunk as f64 * CHUNK;
    for bar in bars
        .within(from - viewport.text, from)
        .iter()
        .filter(|bar| moment.shows(bar.called) && end(bar, viewport) > from)
    {
        draw(pen, moment, bar, viewport);
    }
}

/// A bar's end along the axis, clipped to a hidden future.
fn end(bar: &Bar, viewport: Viewport) -> f64 {
    bar.to.min(viewport.known).max(bar.from + viewport.text)
}

/// With more operations than this in a chunk, they are drawn as one shape.
const CROWDED: usize = 160;

fn together(pen: &mut Pen, moment: &Moment<'_>, bars: &[Bar], viewport: Viewport) {
    let mut way = pen.way();
    let mut count = 0;
    for bar in bars.iter().filter(|bar| moment.shows(bar.called)) {
        let to = bar.to.min(viewport.known).max(bar.from + viewport.text * 0.1);
        let (near, far) = (bar.near, bar.far);
        way = way.to(at(bar.from, near)).line(at(to, near)).line(at(to, far)).line(at(bar.from, far)).close();
        count += 1;
    }
    if count > 0 {
        pen.path("together", "op", way).title(format!("{} operations; zoom in to see each", grouped(count)));
    }
}

pub(crate) fn is_open(moment: &Moment<'_>, bar: &Bar) -> bool {
    let now = moment.now.instant();
    bar.called <= now && bar.returned.is_none_or(|returned| returned > now)
}

/// Draws one bar, with the class `open` if the call is pending or never returns.
fn draw(pen: &mut Pen, moment: &Moment<'_>, bar: &Bar, viewport: Viewport) {
    let open = is_open(moment, bar);
    let class = if open || bar.returned.is_none() { "op open" } else { "op" };
    let class = if bar.is_thin() { "op line" } else { class };
    let class = format!("{class}{}", if bar.is_aside { ASIDE } else { "" });
    let words = words(moment.session.op(bar.id).as_ref(), open);
    let (from, to) = (at(bar.from, bar.near), at(end(bar, viewport), bar.far));
    pen.rect(bar.id.to_string(), class, from, to, viewport.text * 0.45)
        .target(Target::Op(bar.id))
        .title(title(moment, bar, &words));
}

/// Draws the labels of a bar that fall within a chunk: one at its start, then repeats along it.
fn label(pen: &mut Pen, moment: &Moment<'_>, bar: &Bar, (from, to): (f64, f64), viewport: Viewport) {
    let text = viewport.text;
    let lead = text * 0.45;
    let texts = moment.session.op(bar.id);
    let open = is_open(moment, bar);
    let end = end(bar, viewport);
    let (begin, again, end) = match bar.frame {
        Some(frame) => (bar.from.max(frame.0), frame.1 - frame.0, end.min(bar.free)),
        None => (bar.from, AGAIN.max(width(&words(texts.as_ref(), open), text) + 4.0 * text), end),
    };
    let first = ((from - begin) / again).ceil().max(0.0) as usize;
    for count in first.. {
        let start = begin + count as f64 * again;
        if start >= to.min(end) {
            return;
        }
        // A repeated label starts with an ellipsis. If the call has finished, skip a repeated label that does not fit
        // in full.
        let before = if count == 0 { "" } else { "… " };
        let room = (end - start).min(again) - 2.0 * lead - width(before, text);
        let beside = if count == 0 {
            bar.frame.map_or(to, |frame| frame.1).min(bar.free) - end - 2.0 * lead
        } else {
            0.0
        };
        let (fits, start) = match fitting(texts.as_ref(), open, text, (room, beside)) {
            Some((fits, true)) => (fits, end),
            Some((fits, _)) if count == 0 || !fits.contains('…') || open => (fits, start),
            _ => continue,
        };
        // The leading ellipsis keeps a repeat from looking like a second operation.
        let fits = format!("{before}{fits}");
        // Skip a repeat that the playhead's line would cross.
        if count > 0 && viewport.now > start && viewport.now < start + lead + width(&fits, text) {
            continue;
        }
        let (x, y) = pen.flow.xy(at(start + lead, (bar.near + bar.far) / 2.0));
        let dip = text * 0.36;
        let (x, y, rotate) = match pen.flow {
            Flow::LeftToRight => (x, y + dip, 0.0),
            Flow::TopToBottom => (x - dip, y, 90.0),
        };
        let words =
            PlacedText { x, y, anchor: Anchor::Start, rotate, size: text, bold: false, content: fits };
        pen.words(format!("{}t{count}", bar.id), "op-text", &words).target(Target::Op(bar.id));
    }
}

fn title(moment: &Moment<'_>, bar: &Bar, words: &str) -> String {
    let client = bar.id.client;
    match bar.returned {
        Some(returned) if !is_open(moment, bar) => {
            format!("{client}: {words}, called at {}, returned at {}", bar.called.0, returned.0)
        }
        _ => format!("{client}: {words} called at {}, not answered yet", bar.called.0),
    }
}
