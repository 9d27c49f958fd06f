//! The findings that need only the shapes: text that is too small, cut, or on top of something else.

use crate::audit::reading::{AuditedShape, Written, marks};
use crate::audit::{Finding, Kind};
use crate::base::classes::Class;
use crate::base::scene::{Layer, Shape, Target};
use crate::layout::geometry::Area;

/// The classes of events' marks.
pub(super) const DOTS: [Class; 6] =
    [Class::Event, Class::Timer, Class::Crash, Class::Recover, Class::Byzantine, Class::PauseEdge];
/// The classes of the other marks that no text may cover.
const MARKS: [Class; 8] = [
    Class::ArrowHead,
    Class::Cross,
    Class::HeldGround,
    Class::Violation,
    Class::Note,
    Class::Pulse,
    Class::ClockSet,
    Class::Op,
];
/// The classes of the boxes in views other than the space-time diagram. A text must lie wholly inside such a box, or
/// outside it.
const BOXES: [Class; 5] =
    [Class::Node, Class::Queue, Class::StateBox, Class::IllustrationBox, Class::IllustrationKey];

/// A text's box is this much larger than its letters, in px.
const TEXT_BOX_PADDING_PX: f64 = 1.0;

/// The arrows that a reader follows. Routine messages and dense bundles are drawn faintly, as a background.
pub(super) fn strong_arrows(layers: &[Layer]) -> Vec<AuditedShape<'_>> {
    let mut arrows = marks(layers, &[Class::Arrow, Class::LastArrow]);
    arrows.retain(|arrow| {
        arrow.shape.has(Class::InFocus) || !arrow.shape.has(Class::Routine) && !arrow.shape.has(Class::Dense)
    });
    arrows
}

/// `shares(text, arrow)` says whether `text` may lie across an arrow that is not its target, as when it labels that
/// arrow too.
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
    for (index, text) in written.iter().enumerate() {
        let mut find = |kind, other: &str| {
            findings.push(Finding {
                other: other.to_owned(),
                ..Finding::new(kind, text.shape.first_class(), &text.content)
            });
        };
        let letters: Vec<Area> =
            text.lines.iter().map(|line| line.padded(-TEXT_BOX_PADDING_PX, -TEXT_BOX_PADDING_PX)).collect();
        let is_under = |mark: &&AuditedShape<'_>| letters.iter().any(|line| mark.touches(line));
        let is_own =
            |mark: &AuditedShape<'_>| mark.shape.target.is_some() && mark.shape.target == text.shape.target;

        let is_around = |mark: &AuditedShape<'_>| {
            let is_box = if mark.shape.has(Class::Violation) {
                // The ring around a cluster's node or a log's entry.
                !matches!(mark.shape.target, Some(Target::Event(_)))
            } else if mark.shape.has(Class::Op) {
                mark.shape.has(Class::Call) && text.shape.has(Class::OpText)
            } else {
                mark.shape.has_any(&BOXES)
            };
            is_box && letters.iter().all(|line| mark.bounds().holds(line))
        };

        if text.size < least_px - 0.01 {
            find(Kind::TooSmall, "");
        }
        if !letters.iter().all(|line| bounds.holds(line)) {
            find(Kind::Cut, "");
        }
        for other in &written[..index] {
            if other.lines.iter().any(|other| letters.iter().any(|line| line.overlaps(other))) {
                find(Kind::OverText, &other.content);
            }
        }
        if let Some(mark) = marks
            .iter()
            .filter(is_under)
            .find(|mark| !(is_own(mark) && mark.shape.has(Class::Op) || is_around(mark)))
        {
            find(Kind::OverMark, mark.shape.first_class());
        }
        // A cluster's node is opaque, and arrows pass behind it.
        let is_in_node =
            marks.iter().any(|mark| mark.shape.has(Class::Node) && is_own(mark) && is_around(mark));
        if !is_in_node
            && let Some(arrow) =
                arrows.iter().filter(is_under).find(|arrow| !is_own(arrow) && !shares(text, arrow.shape))
        {
            find(Kind::AcrossArrow, &arrow.shape.class);
        }
    }
    findings
}
