//! The findings that need only the shapes: text that is too small, cut, or on top of something else.

use crate::audit::reading::{AuditedShape, Written, marks};
use crate::audit::{Finding, Kind};
use crate::base::scene::{Layer, Shape, Target};
use crate::layout::geometry::Area;

/// The classes of events' marks.
pub(super) const DOTS: [&str; 6] = ["event", "timer", "crash", "recover", "byzantine", "pause-edge"];
/// The classes of the other marks that no text may cover.
const MARKS: [&str; 8] = ["head", "cross", "held-ground", "violation", "note", "pulse", "clock-set", "op"];
/// The classes of the other views' boxes. A text lies wholly inside such a box, or outside it.
const BOXES: [&str; 5] = ["node", "queue", "state-box", "il-box", "il-key"];

/// A text's box is this much larger than its letters, in px.
const SLACK: f64 = 1.0;

/// The arrows that a reader follows. Routine messages and dense bundles are drawn faintly, as a background.
pub(super) fn strong_arrows(layers: &[Layer]) -> Vec<AuditedShape<'_>> {
    let mut arrows = marks(layers, &["arrow", "last-arrow"]);
    arrows
        .retain(|arrow| arrow.shape.is("in-focus") || !arrow.shape.is("routine") && !arrow.shape.is("dense"));
    arrows
}

/// `shares` says whether a text also stands for an arrow other than its target.
pub(super) fn collisions(
    written: &[Written<'_>],
    layers: &[Layer],
    bounds: Area,
    least_px: f64,
    shares: &dyn Fn(&Written<'_>, &Shape) -> bool,
) -> Vec<Finding> {
    let arrows = strong_arrows(layers);
    let marks = marks(layers, &[&DOTS[..], &MARKS, &BOXES].concat());

    let mut findings = Vec::new();
    for (place, text) in written.iter().enumerate() {
        let mut find = |kind, other: &str| {
            findings.push(Finding {
                other: other.to_owned(),
                ..Finding::new(kind, text.shape.kind(), &text.content)
            });
        };
        let letters: Vec<Area> = text.lines.iter().map(|line| line.padded(-SLACK, -SLACK)).collect();
        let is_under = |mark: &&AuditedShape<'_>| letters.iter().any(|line| mark.touches(line));
        let is_own =
            |mark: &AuditedShape<'_>| mark.shape.target.is_some() && mark.shape.target == text.shape.target;

        let is_around = |mark: &AuditedShape<'_>| {
            let is_box = match mark.shape.kind() {
                // The ring around a cluster's node or a log's entry.
                "violation" => !matches!(mark.shape.target, Some(Target::Event(_))),
                "op" => mark.shape.is("call") && text.shape.is("op-text"),
                kind => BOXES.contains(&kind),
            };
            is_box && letters.iter().all(|line| mark.bounds().holds(line))
        };

        if text.size < least_px - 0.01 {
            find(Kind::TooSmall, "");
        }
        if !letters.iter().all(|line| bounds.holds(line)) {
            find(Kind::Cut, "");
        }
        for other in &written[..place] {
            if other.lines.iter().any(|other| letters.iter().any(|line| line.overlaps(other))) {
                find(Kind::OverText, &other.content);
            }
        }
        if let Some(mark) = marks
            .iter()
            .filter(is_under)
            .find(|mark| !(is_own(mark) && mark.shape.is("op") || is_around(mark)))
        {
            find(Kind::OverMark, mark.shape.kind());
        }
        // A cluster's node is opaque, and arrows pass behind it.
        let is_in_node = marks.iter().any(|mark| mark.shape.is("node") && is_own(mark) && is_around(mark));
        if !is_in_node
            && let Some(arrow) =
                arrows.iter().filter(is_under).find(|arrow| !is_own(arrow) && !shares(text, arrow.shape))
        {
            find(Kind::AcrossArrow, &arrow.shape.class);
        }
    }
    findings
}
