//! A hash ring: each node's arcs in its colour, the keys inside, and a legend beside it.

use std::f64::consts::TAU;

use lightcone_sim::NodeId;
use lightcone_sim::protocol::illustration::Ring;

use super::canvas::Canvas;
use crate::base::palette::lane_hue;
use crate::base::place::{Place, at};
use crate::base::scene::{Anchor, Target};

/// The most points that get a badge, and the most keys that get a label.
const MAX_NAMED: usize = 24;
const MAX_KEYS: usize = 250;
/// Arcs shorter than this share of the ring merge into the next.
const MIN_ARC: f64 = 1.0 / 1_500.0;

fn hue(node: NodeId) -> Option<u8> {
    Some(lane_hue(node.number().into()))
}

pub(super) fn draw(canvas: &mut Canvas<'_>, ring: &Ring) {
    let em = canvas.em;
    canvas.grow_to(16.0 * em);
    let legend_width = (canvas.width * 0.3).clamp(10.5 * em, 14.0 * em);
    let side = (canvas.width - legend_width).min(canvas.height);
    let centre = at((canvas.width - legend_width) / 2.0, canvas.height / 2.0);
    let radius = side / 2.0 - 2.4 * em;
    let place = |share: f64, outward: f64| {
        let (sin, cos) = (share * TAU).sin_cos();
        at(centre.along + (radius + outward) * sin, centre.across - (radius + outward) * cos)
    };
    let mut from = ring.points.last().map_or(0.0, |last| last.0 - 1.0);
    for &(to, node) in &ring.points {
        if to - from >= MIN_ARC {
            let half = em * if ring.emphasized.contains(&node) { 0.5 } else { 0.18 };
            let steps = ((to - from) * 120.0).ceil() as u32;
            let shares = (0..=steps).map(|step| from + (to - from) * f64::from(step) / f64::from(steps));
            let outer = shares.clone().map(|share| place(share, half));
            let outline: Vec<Place> = outer.chain(shares.rev().map(|share| place(share, -half))).collect();
            canvas.line("solid", &outline).hue(hue(node));
            from = to;
        }
    }

    // Try each mark at several distances from the ring's centre, until it covers no earlier mark.
    let spots = |share: f64, offsets: [f64; 4]| offsets.map(|offset| place(share, offset * em));
    for &(share, node) in ring.points.iter().filter(|_| ring.points.len() <= MAX_NAMED) {
        let size = (canvas.text_width(&canvas.name(node)).max(em) + 0.3 * em, 1.3 * em);
        if let Some(centre) = canvas.free(&spots(share, [0.0, 1.5, -1.5, -2.0]), size) {
            badge(canvas, centre, node);
        }
    }
    for key in ring.keys.iter().step_by(ring.keys.len().div_ceil(MAX_KEYS).max(1)) {
        let title = format!("key {} on {}", key.label, canvas.name(key.owner));
        let size = (canvas.text_width(&key.label).max(em) + 0.3 * em, 1.35 * em);
        let named = (ring.keys.len() <= MAX_NAMED)
            .then(|| canvas.free(&spots(key.at, [-2.0, -3.8, -4.4, -5.8]), size))
            .flatten();
        if let Some(centre) = named {
            let (class, ink) = if key.has_moved { ("key marked", "inverse") } else { ("key", "word") };
            canvas.rect(class, centre, size, 0.25 * em).hue(hue(key.owner)).title(title);
            canvas.text(ink, centre, Anchor::Middle, &key.label);
        } else {
            canvas.circle("solid", place(key.at, -1.5 * em), 0.15 * em).hue(hue(key.owner)).title(title);
        }
    }
    legend(canvas, ring, centre.along + side / 2.0 + em);
}

fn badge(canvas: &mut Canvas<'_>, centre: Place, node: NodeId) {
    let (class, ink) = if canvas.is_down(node) { ("box down", "muted") } else { ("solid badge", "inverse") };
    let name = canvas.name(node);
    let size = (canvas.text_width(&name).max(canvas.em) + 0.8 * canvas.em, 1.8 * canvas.em);
    canvas.rect(class, centre, size, size.1 / 2.0).hue(hue(node)).title(&name).target(Target::Lane(node));
    canvas.text(ink, centre, Anchor::Middle, &name);
}

fn legend(canvas: &mut Canvas<'_>, ring: &Ring, x: f64) {
    let em = canvas.em;
    let (top, row) = canvas.rows(ring.legend.len() + 1, (1.9, 2.5), (0.5, 0.5));
    let y = |index: usize| top + (index as f64 + 0.5) * row;
    for (index, (node, text)) in ring.legend.iter().enumerate() {
        let more = (canvas.text_width(&canvas.name(*node)) - em).max(0.0);
        badge(canvas, at(x + more / 2.0, y(index)), *node);
        let left = x + more + 1.3 * em;
        canvas.text("word", at(left, y(index)), Anchor::Start, &canvas.shortened(text, canvas.width - left));
    }
    if (1..=MAX_NAMED).contains(&ring.keys.len()) {
        let has_moved = ring.keys.iter().any(|key| key.has_moved);
        let (class, word) =
            if has_moved { ("key marked plain", "a moved key") } else { ("key plain", "a key") };
        canvas.rect(class, at(x, y(ring.legend.len())), (1.2 * em, 1.2 * em), 0.25 * em);
        canvas.text("muted", at(x + 1.3 * em, y(ring.legend.len())), Anchor::Start, word);
    }
}
