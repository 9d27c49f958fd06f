//! Draws a call's time at a server: a hollow, dashed bar while queued, a solid bar during service, and a line while the
//! server waits for other servers.

use crate::base::place::at;
use crate::base::scene::Target;
use crate::base::text::{bold_width, brief};
use crate::content::focus::Stay;
use crate::content::names::name_of;
use crate::layout::Layout;
use crate::layout::stays::PlacedStay;
use crate::shapes::moment::Moment;
use crate::shapes::pen::Pen;

pub(crate) fn bars(pen: &mut Pen, layout: &Layout, moment: &Moment<'_>) {
    let known = if moment.hides_future { layout.x_of(moment.now.instant()) } else { f64::INFINITY };
    for PlacedStay { stay, xs, middle, half, labels, .. } in layout.stays() {
        let text = layout.view.text_px;
        // Start the line after any label that follows the solid bar.
        let on_line = labels.iter().find(|label| (xs[2]..xs[3]).contains(&label.start));
        let line = on_line.map_or(xs[2], |label| label.start + bold_width(&label.text, text) + text * 0.3);
        for (part, class) in ["stay-waits", "stay-works", "stay-calls"].into_iter().enumerate() {
            let from = if part == 2 { line } else { xs[part] };
            let to = xs[part + 1].max(xs[part] + 2.0).min(known);
            if stay.times[part] == stay.times[part + 1] || to <= from || !moment.shows_event(stay.begin) {
                continue;
            }
            let half = if part == 2 { 1.0 } else { half };
            let key = format!("{}-{}-{part}", stay.begin, stay.end.index);
            pen.rect(key, class, at(from, middle - half), at(to, middle + half), 2.0)
                .target(Target::Op(stay.call))
                .title(title(moment, stay));
        }
    }
}

fn title(moment: &Moment<'_>, stay: &Stay) -> String {
    let (call, served) = (stay.call, stay.served);
    let server = name_of(moment.session.scenario(), stay.begin.node);
    if !moment.shows_event(stay.end) {
        return format!("{call} at {server}, since {}", brief(stay.times[0]));
    }
    let others = served.took.since(served.waited + served.worked);
    let parts = [("waits", served.waited), ("works", served.worked), ("waits for others", others)];
    let parts = parts
        .into_iter()
        .filter(|(_, span)| span.0 > 0)
        .map(|(verb, span)| format!("{verb} {}", brief(span)));
    let parts: Vec<String> = parts.chain(served.outcome.error.map(str::to_owned)).collect();
    format!("{call} at {server}: {}", parts.join(", "))
}
