//! Draws the state pictures inside the diagram's body: spans beside the lanes, and quorum counts beside events.

use lightcone_sim::pictures::Form;

use crate::base::palette::hue;
use crate::base::place::{PlacedText, at};
use crate::base::text::brief;
use crate::base::view::Flow;
use crate::content::names::name_of;
use crate::content::state::after;
use crate::layout::Layout;
use crate::shapes::moment::Moment;
use crate::shapes::pen::Pen;
use crate::shapes::state::signs::{Signs, extent};
use crate::shapes::state::stays;

pub(crate) fn spans(pen: &mut Pen, layout: &Layout, moment: &Moment<'_>, window: (f64, f64)) {
    stays::bars(pen, layout, moment);
    let (text, scenario) = (layout.view.text_px, moment.session.scenario());
    for span in layout.spans(moment.session, window, moment.hides_future.then_some(moment.now)) {
        let Form::Span(words) = &span.picture.form else { continue };
        let (node, hue) = (span.begin.node, span.picture.epoch.map(hue));
        let time = |index: u32| after(moment.trace, node, index).at;
        let lasts = span.end.map(|end| format!(", for {}", brief(time(end).since(time(span.begin.index)))));
        let words = scenario.named_of_all(words.clone());
        let key = format!("{}-{}", span.begin, span.level);
        let (one, other) = (at(span.from, span.middle - text * 0.7), at(span.to, span.middle + text * 0.7));
        pen.rect(key.clone(), "state-span", one, other, text * 0.3).hue(hue.or(Some(0))).title(format!(
            "{}: {words}{}",
            name_of(scenario, node),
            lasts.unwrap_or_default()
        ));
        // Omit the text of future spans, which would be unreadable under the veil.
        let Some((words, start)) = span.text.filter(|_| moment.has_happened(span.begin)) else { continue };
        let (x, y) = pen.flow.xy(at(start, span.middle));
        let (x, y, rotate) = match pen.flow {
            Flow::LeftToRight => (x, y + text * 0.36, 0.0),
            Flow::TopToBottom => (x - text * 0.36, y, 90.0),
        };
        let words = PlacedText { x, y, rotate, ..PlacedText::unplaced(words, text, true) };
        pen.words(key + "-text", "state-text", &words).hue(hue);
    }
}

/// Draws the quorum counts of past events. The captions must be placed first, since that step positions the counts.
pub(crate) fn reasons(pen: &mut Pen, layout: &Layout, moment: &Moment<'_>) {
    stays::words(pen, layout, moment);
    let reasons = layout.tail.reasons.borrow();
    for ((event, name), reason) in reasons.iter().filter(|((event, _), _)| moment.has_happened(*event)) {
        let mut signs = Signs::new(reason.at, layout.view.text_px);
        signs.begin(format!("{event}-{name}"));
        let (wide, half) = extent(&reason.placed);
        signs.rect("state-ground", (-0.15, 0.0), (wide + 0.3, 2.0 * half), 0.5);
        signs.cell((0.0, 0.0), &reason.placed, &reason.title);
        pen.shapes.extend(signs.shapes());
    }
}
