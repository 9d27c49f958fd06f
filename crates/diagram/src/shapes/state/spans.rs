//! Spans of time that a protocol describes, such as a commit wait, as bars on the lanes.

use std::rc::Rc;

use lightcone_sim::ids::NodeId;
use lightcone_sim::pictures::{Form, Picture};

use crate::base::palette::hue;
use crate::base::place::{Words, at};
use crate::base::text::{bold_width, brief};
use crate::base::view::Flow;
use crate::content::names::name_of;
use crate::content::state::after;
use crate::layout::Layout;
use crate::shapes::moment::Moment;
use crate::shapes::pen::Pen;

/// A window with more events has no spans: each event is a replay, and the bars would be too short to see.
const EVENTS: usize = 6_000;

/// A span, by its node's events: the one that begins it, and the one that ends it if that is known.
struct Bar {
    picture: Picture,
    from: u32,
    to: Option<u32>,
    /// How many bars lie between it and the lane.
    level: usize,
}

/// Draws the spans that touch a window.
pub(crate) fn draw(pen: &mut Pen, layout: &Layout, moment: &Moment<'_>, window: (f64, f64)) {
    if layout.tail.survey.spans.is_empty() {
        return;
    }
    let in_sight = |&node: &NodeId| {
        let xs = &layout.weave.events[layout.nodes.index(node)?];
        let known =
            if moment.hides_future { moment.trace.node_count_until(node, moment.now) } else { u32::MAX };
        let [first, last] = [window.0, window.1].map(|edge| xs.partition_point(|&x| x <= edge) as u32);
        Some((node, first.max(1)..=last.min(known)))
    };
    let lanes: Vec<_> = layout.lanes.shown().iter().filter_map(in_sight).collect();
    if lanes.iter().map(|(_, events)| events.clone().count()).sum::<usize>() > EVENTS {
        return;
    }
    for (node, events) in lanes {
        let mut bars: Vec<Bar> = Vec::new();
        for index in events {
            let lasting = lasting(layout, moment, node, index);
            for bar in bars.iter_mut().filter(|bar| bar.to.is_none() && !lasting.contains(&bar.picture)) {
                bar.to = Some(index);
            }
            for picture in lasting.iter() {
                let open = || bars.iter().filter(|bar| bar.to.is_none());
                if !open().any(|bar| bar.picture == *picture) {
                    let level = (0..bars.len()).find(|&level| open().all(|bar| bar.level != level));
                    let level = level.unwrap_or(bars.len());
                    bars.push(Bar { picture: picture.clone(), from: index, to: None, level });
                }
            }
        }
        for (place, bar) in bars.iter().enumerate() {
            let next = bars[place + 1..].iter().find(|next| next.level == bar.level).map(|next| next.from);
            one(pen, layout, moment, (node, bar, next), window);
        }
    }
}

/// The spans that last after an event.
fn lasting(layout: &Layout, moment: &Moment<'_>, node: NodeId, index: u32) -> Rc<Vec<Picture>> {
    let mut known = layout.tail.spans.borrow_mut();
    if let Some(pictures) = known.get(&(node, index)) {
        return pictures.clone();
    }
    let mut pictures = moment.session.pictures(node, after(moment.trace, node, index));
    pictures.retain(|picture| layout.tail.survey.spans.contains(&picture.name));
    known.get_or_insert((node, index), Rc::new(pictures)).clone()
}

/// Draws a bar. Its text ends before the event `next`, at which another bar begins.
fn one(
    pen: &mut Pen,
    layout: &Layout,
    moment: &Moment<'_>,
    (node, bar, next): (NodeId, &Bar, Option<u32>),
    window: (f64, f64),
) {
    let (Some(lane), Some(across), Form::Span(words)) =
        (layout.nodes.index(node), layout.lanes.across(node), &bar.picture.form)
    else {
        return;
    };
    let (text, scenario) = (layout.view.text_px, moment.session.scenario());
    let x = |index: u32| layout.weave.event(lane, index);
    let known = if moment.hides_future { layout.frontier(lane, moment.now) } else { layout.weave.end };
    let Some(from) = x(bar.from) else { return };
    let to = bar.to.and_then(x).unwrap_or(known.min(window.1)).max(from + 2.0);
    // Beside the lane, so that its events stay in sight.
    let middle = across - text * (1.05 + 1.5 * bar.level as f64);
    let (key, hue) = (format!("{node}-{}-{}", bar.from, bar.level), bar.picture.epoch.map(hue));
    let words = scenario.named_of_all(words.clone());
    let time = |index: u32| after(moment.trace, node, index).at;
    let lasted = bar
        .to
        .filter(|_| from >= window.0)
        .map(|to| format!(", for {}", brief(time(to).since(time(bar.from)))));
    pen.rect(
        key.clone(),
        "state-span",
        at(from, middle - text * 0.7),
        at(to, middle + text * 0.7),
        text * 0.3,
    )
    .hue(hue.or(Some(0)))
    .title(format!(
        "{}, {}: {words}{}",
        name_of(scenario, node),
        bar.picture.name,
        lasted.unwrap_or_default()
    ));
    let (start, wide) = (from.max(window.0) + text * 0.4, bold_width(&words, text));
    let start = if start + wide <= to { start } else { to + text * 0.4 };
    if start + wide > next.and_then(x).unwrap_or(layout.weave.length) {
        return;
    }
    let (x, y) = pen.flow.xy(at(start, middle));
    let (x, y, rotate) = match pen.flow {
        Flow::LeftToRight => (x, y + text * 0.36, 0.0),
        Flow::TopToBottom => (x - text * 0.36, y, 90.0),
    };
    pen.words(key + "-text", "state-text", &Words { x, y, rotate, ..Words::unplaced(words, text, true) })
        .hue(hue);
}
