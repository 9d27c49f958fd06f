//! Clients' operations as bars beside their lanes, from call to return.

use crate::base::classes::Class;
use crate::base::place::at;
use crate::base::scene::Target;
use crate::base::text::{grouped, width};
use crate::base::view::Flow;
use crate::layout::bars::{Bar, Bars, words};
use crate::layout::measures::CHUNK;
use crate::shapes::moment::{Emphasis, Moment};
use crate::shapes::pen::Pen;

#[derive(Clone, Copy, Debug)]
pub(crate) struct Viewport {
    /// The position at which a hidden future begins, or infinity.
    pub known: f64,
    pub text: f64,
}

/// Draws the bars that start in a chunk.
pub(crate) fn chunk(pen: &mut Pen, moment: &Moment<'_>, bars: &Bars, chunk: usize, viewport: Viewport) {
    let here = bars.of_chunk(chunk);
    if bars.are_crowded(chunk) {
        return draw_merged_bars(pen, moment, here, viewport);
    }
    for bar in here.iter().filter(|bar| moment.shows(bar.called)) {
        draw(pen, moment, bar, viewport);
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

fn draw_merged_bars(pen: &mut Pen, moment: &Moment<'_>, bars: &[Bar], viewport: Viewport) {
    let mut way = pen.way();
    let mut count = 0;
    for bar in bars.iter().filter(|bar| moment.shows(bar.called)) {
        let to = bar.to.min(viewport.known).max(bar.from + viewport.text * 0.1);
        let (near, far) = (bar.near, bar.far);
        way = way.to(at(bar.from, near)).line(at(to, near)).line(at(to, far)).line(at(bar.from, far)).close();
        count += 1;
    }
    if count > 0 {
        pen.path("together", Class::Op, way)
            .title(format!("{} operations; zoom in to see each", grouped(count)));
    }
}

pub(crate) fn is_open(moment: &Moment<'_>, bar: &Bar) -> bool {
    let now = moment.now.instant();
    bar.called <= now && bar.returned.is_none_or(|returned| returned > now)
}

/// Draws one bar, with the class `open` if the call is pending or never returns.
fn draw(pen: &mut Pen, moment: &Moment<'_>, bar: &Bar, viewport: Viewport) {
    let open = is_open(moment, bar);
    let form = if open || bar.returned.is_none() { " open" } else { "" };
    let form = if bar.is_thin() { " line" } else { form };
    let aside = if bar.is_aside { Emphasis::OutOfFocus.classes() } else { "" };
    let call = moment.session.call_words(bar.id);
    let text = |open| words(call.as_ref(), open);
    // A bar that is too short for its text would be an empty box, so it is only a line.
    let is_slim = moment.focus.is_some()
        && pen.flow == Flow::LeftToRight
        && !bar.only_waits
        && end(bar, viewport) - bar.from < width(&text(open || bar.returned.is_none()), viewport.text) * 0.9;
    let class = format!("{}{}{aside}", Class::Op, if is_slim { " line" } else { form });
    let far = if is_slim { bar.far.min(bar.near + viewport.text * 0.2) } else { bar.far };
    let (from, to) = (at(bar.from, bar.near), at(end(bar, viewport), far));
    pen.rect(bar.id.to_string(), class, from, to, viewport.text * 0.45)
        .target(Target::Op(bar.id))
        .title(title(moment, bar, &text(open)));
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
