//! Draws a placed text: its lines, its leader line, and a role's frame.

use crate::base::classes::Class;
use crate::base::place::PlacedText;
use crate::base::text::{shorten, wrap};
use crate::layout::Layout;
use crate::layout::placer::Caption;
use crate::layout::placer::costs::FLAW;
use crate::layout::texts::{About, Owner, TextKind, Topic};
use crate::shapes::arrows::refusal;
use crate::shapes::moment::{Emphasis, Moment};
use crate::shapes::pen::Pen;
use crate::shapes::state::signs::{Signs, extent};

/// A caption is dimmed if its subject is, and grey while it `is_ahead` of the playhead.
pub(crate) fn draw(pen: &mut Pen, layout: &Layout, moment: &Moment<'_>, caption: &Caption, is_ahead: bool) {
    let text = &caption.text;
    let whole = text.pending(moment.now.instant()).unwrap_or(&text.wordings[0]);
    let emphasis = match text.about {
        About::Event(lane, id) => moment.event_emphasis(lane, id),
        About::Arrow(index) => moment.arrow_emphasis(&layout.event_layout.arrows[index as usize]),
        About::Call { .. } | About::Other => Emphasis::Normal,
    };
    let dim = emphasis.classes();

    if let Some(line) = caption.leader {
        let [from, to] = [line.from, line.to].map(|(x, y)| pen.flow.place(x, y));
        let kind = if text.kind == TextKind::Violation { text.class } else { "tie" };
        pen.line(format!("{}~leader", text.key), format!("{} {kind}{dim}", Class::Leader), from, to);
    }
    if text.topic == Topic::Count {
        return draw_count(pen, caption, layout.view.text_px);
    }

    let may_refuse = text.topic == Topic::Role || matches!(text.about, About::Arrow(_));
    let refusal = if may_refuse { refusal(moment, whole) } else { "" };
    if text.topic == Topic::Role && layout.view.is_live() && !is_ahead {
        tag(pen, caption, format!("role-tag{refusal}{dim}"), layout.view.text_px);
    } else if !is_ahead && emphasis != Emphasis::Unrelated {
        clear_lanes(pen, layout, caption);
    }

    let outside = if matches!(text.owner, Owner::Bars(_)) && !caption.is_inside { " outside" } else { "" };
    let ahead = if is_ahead && !matches!(text.about, About::Call { .. }) { " ahead" } else { "" };
    let class = [text.class, outside, refusal, dim, ahead].concat();
    let reworded = (whole != text.wordings[0]).then(|| reworded(caption, whole));
    for (row, line) in reworded.as_ref().unwrap_or(&caption.lines).iter().enumerate() {
        let key = if row == 0 { text.key.clone() } else { format!("{}~{row}", text.key) };
        let shape = pen.words(key, &class, line).hue(text.hue);
        shape.target = text.target;
        if line.content != whole || text.topic == Topic::Sentence {
            shape.title(whole);
        }
    }
}

/// Puts a pending call's label where its final label will be, so that the label does not jump when the call returns.
fn reworded(caption: &Caption, pending: &str) -> Vec<PlacedText> {
    let size = caption.lines[0].size;
    let room = caption.area.half.0 * 2.0;
    let contents = match caption.wording {
        0 => wrap(pending, size, room),
        _ => Vec::from_iter(shorten(pending, size, room + 0.1)),
    };
    caption.lines.iter().zip(contents).map(|(line, content)| PlacedText { content, ..*line }).collect()
}

/// Draws a background behind an unrotated text that lies on a lane, and behind a sentence in a view with a focus. The
/// lane or the dimmed marks would otherwise show between the words.
fn clear_lanes(pen: &mut Pen, layout: &Layout, caption: &Caption) {
    let (one, other) = caption.area.padded(1.0, 1.0).corners(pen.flow);
    let mut lanes = layout.lanes.shown().iter().filter_map(|&node| layout.lanes.across(node));
    let mut walls = layout.bands.iter().flat_map(|band| &band.strips);
    let is_on_dim_marks = caption.text.topic == Topic::Sentence
        && layout.view.focus.is_some()
        && caption.cost < FLAW
        && walls.all(|wall| wall.far < one.across || other.across < wall.near);
    if caption.area.turn.1 == 0.0
        && (is_on_dim_marks || lanes.any(|lane| (one.across..other.across).contains(&lane)))
    {
        pen.rect(format!("{}~ground", caption.text.key), "text-ground", one, other, 3.0);
    }
}

/// Draws a frame around a role's label, to distinguish it from the labels of messages.
fn tag(pen: &mut Pen, caption: &Caption, class: String, em: f64) {
    let (one, other) = caption.area.padded(em * 0.3, em * 0.12).corners(pen.flow);
    pen.rect(format!("{}~tag", caption.text.key), class, one, other, em * 0.3).hue(caption.text.hue);
}

fn draw_count(pen: &mut Pen, Caption { text, wording, area, .. }: &Caption, em: f64) {
    let (_, pieces) = &text.figures[*wording];
    let (wide, half) = extent(pieces);
    let mut signs = Signs::new((area.x - area.half.0, area.y), em);
    signs.begin(format!("{}~", text.key));
    signs.rect("state-ground", (-0.15, 0.0), (wide + 0.3, 2.0 * half), 0.5);
    signs.cell((0.0, 0.0), pieces, &text.wordings[0]);
    signs.lead_to(text.target);
    pen.shapes.extend(signs.shapes());
}
