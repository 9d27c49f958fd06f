//! Joins each arrow's line and head, so that PowerPoint gets one connector whose end can be dragged.

use lightcone_diagram::Class;

use crate::drawing::{Form, Point, Primitive, Segment};

/// The diagram draws the last message twice, the second time in a heavier line. Two arrows with the same start count as
/// such a pair if their tips are at most this many px apart.
const SAME_TIP_PX: f64 = 4.0;
/// An arrowhead is written as large if its length exceeds this many line widths. In DrawingML, a medium head is three
/// line widths long, and a large one five.
const LARGE_FROM: f64 = 4.0;

/// One shape for PowerPoint: a mark as it is, or an arrow's line extended to the tip of its head.
pub(super) struct Piece {
    pub mark: Primitive,
    /// The arrow's head in DrawingML.
    pub line_end: Option<String>,
}

pub(super) fn joined(marks: &[Primitive]) -> Vec<Piece> {
    let mut pieces: Vec<Piece> = Vec::new();
    let mut marks = marks.iter().peekable();
    while let Some(mark) = marks.next() {
        let Some(mut arrow) = marks.peek().and_then(|head| arrow(mark, head)) else {
            pieces.push(Piece { mark: mark.clone(), line_end: None });
            continue;
        };
        marks.next();

        if mark.class == Some(Class::LastArrow)
            && let Some(below) = pieces.iter().position(|piece| piece.is_covered_by(&arrow))
        {
            arrow.mark.name = pieces.remove(below).mark.name;
        }
        pieces.push(arrow);
    }
    pieces
}

impl Piece {
    fn is_covered_by(&self, arrow: &Piece) -> bool {
        let both = ends(&self.mark).zip(ends(&arrow.mark)).filter(|_| self.line_end.is_some());
        both.is_some_and(|(own, other)| own.0 == other.0 && distance(own.1, other.1) <= SAME_TIP_PX)
    }
}

/// Joins `line` and `head` into one arrow, if `head` is a triangle and `line` ends inside it.
fn arrow(line: &Primitive, head: &Primitive) -> Option<Piece> {
    let (from, to) = ends(line).filter(|_| line.group == head.group)?;
    let Form::Path(outline) = &head.form else { return None };
    let [Segment::Move(tip), Segment::Line(corner), Segment::Line(_), Segment::Close] = outline[..] else {
        return None;
    };
    let length = distance(tip, corner);
    let is_head = matches!(head.class, Some(Class::ArrowHead | Class::LastHead | Class::WitnessHead));
    if distance(to, tip) > length || !is_head {
        return None;
    }

    // DrawingML has no hollow triangle, so a hollow head becomes an open one.
    let is_filled = head.style.stroke.is_none() || head.style.fill == head.style.stroke;
    let kind = if is_filled { "triangle" } else { "arrow" };
    let size = if length > LARGE_FROM * line.style.width { "lg" } else { "med" };
    Some(Piece {
        mark: Primitive { form: Form::Path(vec![Segment::Move(from), Segment::Line(tip)]), ..line.clone() },
        line_end: Some(format!(r#"<a:tailEnd type="{kind}" w="{size}" len="{size}"/>"#)),
    })
}

fn ends(mark: &Primitive) -> Option<(Point, Point)> {
    let Form::Path(segments) = &mark.form else { return None };
    let [Segment::Move(from), Segment::Line(to)] = segments[..] else { return None };
    Some((from, to))
}

fn distance(one: Point, other: Point) -> f64 {
    (one.0 - other.0).hypot(one.1 - other.1)
}
