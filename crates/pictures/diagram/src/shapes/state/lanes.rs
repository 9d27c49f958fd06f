//! Draws the spans of state beside the lanes.

use lightcone_sim::protocol::pictures::Form;

use crate::base::palette::hue_in;
use crate::base::place::at;
use crate::base::text::brief;
use crate::content::names::name_of;
use crate::content::state::after;
use crate::layout::Layout;
use crate::shapes::moment::Moment;
use crate::shapes::pen::Pen;
use crate::shapes::state::stays;

pub(crate) fn spans(pen: &mut Pen, layout: &Layout, moment: &Moment<'_>, window: (f64, f64)) {
    stays::bars(pen, layout, moment);
    let (text, scenario) = (layout.view.text_px, moment.session.scenario());
    for span in layout.spans(moment.session, window, moment.hides_future.then_some(moment.now)) {
        let Form::Span(words) = &span.picture.form else { continue };
        let node = span.begin.node;
        let hue = hue_in(moment.session, span.picture.epoch);
        let time = |index: u32| after(moment.trace, node, index).at;
        let lasts = span.end.map(|end| format!(", for {}", brief(time(end).since(time(span.begin.index)))));
        let words = scenario.named_of_all(words.clone());
        let key = format!("{}-{}", span.begin, span.level);
        let (one, other) = (at(span.from, span.middle - text * 0.7), at(span.to, span.middle + text * 0.7));
        pen.rect(key, "state-span", one, other, text * 0.3).hue(hue.or(Some(0))).title(format!(
            "{}: {words}{}",
            name_of(scenario, node),
            lasts.unwrap_or_default()
        ));
    }
}
