//! Draws the lanes' heads of an overlay: each node's name and current status, once per run if they differ.

use lightcone_sim::NodeId;
use lightcone_sim::order::Key;

use crate::base::classes::Class;
use crate::base::place::{PlacedText, at};
use crate::base::scene::{Anchor, Target};
use crate::base::text::{shorten, width};
use crate::base::view::Flow;
use crate::content::names::name_of;
use crate::content::status::{Condition, condition};
use crate::content::two::{RunPair, Side};
use crate::layout::Layout;
use crate::shapes::pen::Pen;

/// The legend's symbols for the two runs, which prefix their status text.
pub(super) const SIGNS: [&str; 2] = ["▲ ", "▽ "];

fn state(two: RunPair<'_>, side: Side, node: NodeId, now: Key) -> String {
    let session = two.of(side);
    let trace = session.trace();
    if trace.lane(node).is_none() {
        return "not there".to_owned();
    }
    match condition(trace, node, now) {
        Condition::Healthy => {
            trace.status(node, now).map(|status| session.role_words(status)).unwrap_or_default()
        }
        condition => condition.words().to_owned(),
    }
}

pub(super) fn draw(pen: &mut Pen, two: RunPair<'_>, layouts: [&Layout; 2], now: Key) {
    let layout = layouts[0];
    let more = layouts[1].lanes.shown().iter().filter(|&&node| layout.lanes.across(node).is_none());
    for &node in layout.lanes.shown().iter().chain(more) {
        let side = if layout.lanes.across(node).is_some() { Side::First } else { Side::Second };
        let Some(across) = layouts.iter().find_map(|layout| layout.lanes.across(node)) else { continue };
        let states = [Side::First, Side::Second].map(|side| state(two, side, node, now));
        let is_same = states[0] == states[1];
        let name = name_of(two.of(side).scenario(), node);
        let lines = match is_same {
            true => vec![("head-role in-both", states[0].clone())],
            false => ["head-role only-first", "head-role only-second"]
                .into_iter()
                .zip(SIGNS.iter().zip(&states).map(|(sign, state)| [sign, state.as_str()].concat()))
                .collect(),
        };
        let title = match is_same {
            true => format!("{name}, {}", states[0]),
            false => format!("{name}: {} in {}, {} in {}", states[0], two.names[0], states[1], two.names[1]),
        };
        let half = layout.lanes.gap / 2.0;
        let (from, to) = (at(0.0, across - half), at(layout.gutter, across + half));
        pen.rect(format!("{node}-hit"), "head-hit", from, to, 0.0).target(Target::Lane(node));
        let name_class = format!("{} in-both", Class::HeadName);
        let name = (name_class.as_str(), name);
        for (index, (class, content)) in std::iter::once(name).chain(lines).enumerate() {
            let has_sign = index > 0 && !is_same;
            let Some(words) = words(layout, across, index, has_sign, &content) else { continue };
            pen.words(format!("{node}-{index}"), class, &words)
                .target(Target::Lane(node))
                .title(title.clone());
        }
    }
}

/// Places one line of a head, where line 0 is the name. `None` if the line does not fit.
fn words(layout: &Layout, across: f64, index: usize, has_sign: bool, content: &str) -> Option<PlacedText> {
    let text = layout.view.text_px;
    let size = if index == 0 { text * 1.25 } else { text };
    let (x, y, room, anchor) = match layout.view.flow {
        Flow::LeftToRight => {
            let y = across + text * (1.2 * index as f64 - 0.5);
            (text * 0.9, y, layout.gutter - text * 1.2, Anchor::Start)
        }
        Flow::TopToBottom => {
            let y = text * [1.5, 2.8, 3.9][index.min(2)];
            (across, y, layout.lanes.gap - text * 0.3, Anchor::Middle)
        }
    };
    // Try dropping the space after the symbol before abbreviating.
    let whole = [content.to_owned(), content.replacen(' ', "", 1)];
    let whole = whole.into_iter().take(if has_sign { 2 } else { 1 });
    let content = whole
        .into_iter()
        .find(|content| width(content, size) <= room)
        .or_else(|| shorten(content, size, room))?;
    let fits = layout.view.flow == Flow::TopToBottom || layout.lanes.gap > text * 1.2 * (index + 1) as f64;
    fits.then_some(PlacedText { x, y, anchor, rotate: 0.0, size, bold: false, content })
}
