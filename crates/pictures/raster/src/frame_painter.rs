//! Renders the frames of an animation incrementally, repainting only the areas whose shapes changed.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

use resvg::tiny_skia::{IntRect, Pixmap, Transform};
use resvg::usvg::{Group, Node};

use crate::paint::{PaintError, Painter};

/// The margin repainted around a shape, for anti-aliasing.
const EDGE_PX: i32 = 2;
/// Two areas are merged if their bounding box is at most this many times their combined size.
const MAX_MERGED_AREA_RATIO: f64 = 1.3;

/// The bounding box of each measured shape. The outer key is the SVG line of the shape's group, and the inner key is
/// the shape's own line. `None` if the shape is not visible.
type Places = BTreeMap<String, BTreeMap<String, Option<IntRect>>>;

/// A repainted area of a frame, with its top left corner.
pub(crate) struct Part {
    x: usize,
    y: usize,
    painted: Pixmap,
}

impl Part {
    pub fn copy_to(&self, frame: &mut Pixmap) {
        let (from, length) = (self.x * 4, self.painted.width() as usize * 4);
        let width = frame.width() as usize * 4;
        let rows = frame.data_mut().chunks_exact_mut(width).skip(self.y);
        for (row, painted) in rows.zip(self.painted.data().chunks_exact(length)) {
            row[from..from + length].copy_from_slice(painted);
        }
    }
}

/// Diffs consecutive frames and repaints the changes.
pub(crate) struct FramePainter<'painter> {
    painter: &'painter Painter,
    density: f32,
    /// Width and height of all frames, in pixels.
    size: (u32, u32),
    svg: String,
    /// A cache, since most shapes appear in many frames.
    places: Places,
}

impl<'painter> FramePainter<'painter> {
    /// Starts from a first frame that the caller renders at `size`.
    pub fn new(painter: &'painter Painter, svg: &str, density: f32, size: (u32, u32)) -> Self {
        FramePainter { painter, density, size, svg: svg.to_owned(), places: Places::new() }
    }

    /// Repaints the areas that the next frame changes.
    pub fn next(&mut self, svg: &str) -> Result<Vec<Part>, PaintError> {
        if svg == self.svg {
            return Ok(Vec::new());
        }
        let before = std::mem::replace(&mut self.svg, svg.to_owned());
        if let Some(parts) = self.parts(&before, svg) {
            return Ok(parts);
        }
        Ok(vec![Part { x: 0, y: 0, painted: self.painter.pixels(svg, self.density)? }])
    }

    /// Repaints the areas in which two frames differ, using only the shapes that overlap them. `None` if a full repaint
    /// is needed.
    fn parts(&mut self, before: &str, svg: &str) -> Option<Vec<Part>> {
        let (old, new) = (Lines::of(before)?, Lines::of(svg)?);
        let areas = self.changed(&old, &new)?;
        let is_touched = |shape: &Shape<'_>| {
            self.place(shape).is_some_and(|place| areas.iter().any(|area| overlap(area, &place)))
        };
        let tree = self.painter.tree(&new.only(is_touched)).ok()?;
        let paint = |area: &IntRect| {
            let mut painted = Pixmap::new(area.width(), area.height())?;
            let place = Transform::from_scale(self.density, self.density)
                .post_translate(-area.x() as f32, -area.y() as f32);
            resvg::render(&tree, place, &mut painted.as_mut());
            Some(Part { x: area.x() as usize, y: area.y() as usize, painted })
        };
        areas.iter().map(paint).collect()
    }

    /// The areas that cover all differences between two frames. `None` if a line-by-line diff cannot determine them.
    fn changed(&mut self, old: &Lines<'_>, new: &Lines<'_>) -> Option<Vec<IntRect>> {
        if old.head != new.head {
            return None;
        }
        self.measure(old)?;
        self.measure(new)?;
        let changed = changed_shapes(old, new);
        let places = |lines: &Lines<'_>, veils: bool| -> Vec<IntRect> {
            let wanted = |shape: &&Shape<'_>| is_veil(shape.line) == veils && changed.contains(*shape);
            lines.shapes().filter(wanted).filter_map(|shape| self.place(shape)).collect()
        };
        let mut areas = [places(old, false), places(new, false)].concat();
        match (&places(old, true)[..], &places(new, true)[..]) {
            ([before], [after]) => areas.extend(strips_between_edges(before, after)),
            (before, after) => areas.extend(before.iter().chain(after)),
        }
        Some(merged(areas))
    }

    fn place(&self, shape: &Shape<'_>) -> Option<IntRect> {
        *self.places.get(shape.group)?.get(shape.line)?
    }

    /// Caches the bounding boxes of the shapes not measured yet.
    fn measure(&mut self, lines: &Lines<'_>) -> Option<()> {
        let is_known = |shape: &Shape<'_>| {
            self.places.get(shape.group).is_some_and(|places| places.contains_key(shape.line))
        };
        if lines.shapes().all(is_known) {
            return Some(());
        }
        let tree = self.painter.tree(&lines.only(|shape| !is_known(shape))).ok()?;
        let mut found = BTreeMap::new();
        self.find(tree.root(), &mut found);
        for (number, shape) in lines.body.iter().enumerate().filter(|(_, shape)| !is_frame(shape.line)) {
            let places = self.places.entry(shape.group.to_owned()).or_default();
            if !places.contains_key(shape.line) {
                places.insert(shape.line.to_owned(), found.get(&number).copied());
            }
        }
        Some(())
    }

    /// Collects the shapes' bounding boxes by the ids that `Lines::only` gave them.
    fn find(&self, group: &Group, into: &mut BTreeMap<usize, IntRect>) {
        for node in group.children() {
            let Node::Group(group) = node else { continue };
            match group.id().parse() {
                Ok(number) => into.extend(self.pixels_of(group).map(|place| (number, place))),
                Err(_) => self.find(group, into),
            }
        }
    }

    /// A group's bounding box in pixels, including the anti-aliasing margin.
    fn pixels_of(&self, group: &Group) -> Option<IntRect> {
        let shape = group.abs_stroke_bounding_box();
        let [left, top, right, bottom] = [shape.left(), shape.top(), shape.right(), shape.bottom()]
            .map(|index| (index * self.density) as i32);
        let within = |index: i32, side: u32| index.clamp(0, side as i32);
        let (width, height) = self.size;
        IntRect::from_ltrb(
            within(left - EDGE_PX, width),
            within(top - EDGE_PX, height),
            within(right + 1 + EDGE_PX, width),
            within(bottom + 1 + EDGE_PX, height),
        )
    }
}

/// The shapes that were added or removed, and those whose stacking order changed.
fn changed_shapes<'svg>(old: &Lines<'svg>, new: &Lines<'svg>) -> BTreeSet<Shape<'svg>> {
    let mut surplus: BTreeMap<Shape<'svg>, i32> = BTreeMap::new();
    new.shapes().for_each(|shape| *surplus.entry(*shape).or_default() += 1);
    old.shapes().for_each(|shape| *surplus.entry(*shape).or_default() -= 1);
    surplus.retain(|_, count| *count != 0);
    let kept = |lines: &Lines<'svg>| -> Vec<Shape<'svg>> {
        lines.shapes().copied().filter(|shape| !surplus.contains_key(shape)).collect()
    };
    let (before, after) = (kept(old), kept(new));
    let same = |(one, other): &(&Shape<'_>, &Shape<'_>)| one == other;
    let first = std::iter::zip(&before, &after).take_while(same).count();
    let last =
        std::iter::zip(before[first..].iter().rev(), after[first..].iter().rev()).take_while(same).count();
    surplus.into_keys().chain(after[first..after.len() - last].iter().copied()).collect()
}

fn overlap(one: &IntRect, other: &IntRect) -> bool {
    one.left() < other.right()
        && other.left() < one.right()
        && one.top() < other.bottom()
        && other.top() < one.bottom()
}

/// Replaces the clip of the nested `<svg>` element that holds the diagram, because clipping triples the rendering time.
/// Four rectangles in the background's colour cover what lies outside it.
pub(crate) fn without_clip(svg: &str) -> Cow<'_, str> {
    /// Lies outside every picture.
    const FAR: f64 = 1e5;

    let covered = || {
        let (before, rest) = svg.split_once("\n<svg ")?;
        let (nested, after) = rest.split_once("\n</svg>\n")?;
        let tag = format!(" {}", nested.lines().next()?);
        let number =
            |name: &str| tag.split_once(&format!(" {name}=\""))?.1.split_once('"')?.0.parse::<f64>().ok();
        let (x, y) = (number("x")?, number("y")?);
        let (right, bottom) = (x + number("width")?, y + number("height")?);

        let side = 2.0 * FAR;
        let corners = [(x - side, -FAR), (right, -FAR), (-FAR, y - side), (-FAR, bottom)];
        let covers = corners.map(|(x, y)| {
            format!("<rect class=\"ground\" x=\"{x}\" y=\"{y}\" width=\"{side}\" height=\"{side}\"/>\n")
        });
        Some(format!("{before}\n<svg overflow=\"visible\" {nested}\n</svg>\n{}{after}", covers.concat()))
    };
    covered().map_or(Cow::Borrowed(svg), Cow::Owned)
}

/// Whether an SVG line is the veil: the translucent shape that fades the diagram after the playhead. Only its moving
/// edge needs repainting.
fn is_veil(line: &str) -> bool {
    line.contains("class=\"veil\"")
}

/// The strips between the corresponding edges of two rectangles, with the anti-aliasing margin.
fn strips_between_edges(one: &IntRect, other: &IntRect) -> Vec<IntRect> {
    let (left, right) = (one.left().min(other.left()), one.right().max(other.right()));
    let (top, bottom) = (one.top().min(other.top()), one.bottom().max(other.bottom()));
    // An edge that has not moved gives an empty strip.
    let strip = |a: i32, b: i32| if a == b { 0..0 } else { (a.min(b) - EDGE_PX).max(0)..a.max(b) + EDGE_PX };
    let upright = [strip(one.left(), other.left()), strip(one.right(), other.right())];
    let lying = [strip(one.top(), other.top()), strip(one.bottom(), other.bottom())];
    let upright = upright.into_iter().map(|x| IntRect::from_ltrb(x.start, top, x.end.min(right), bottom));
    let lying = lying.into_iter().map(|y| IntRect::from_ltrb(left, y.start, right, y.end.min(bottom)));
    upright.chain(lying).flatten().collect()
}

/// One line of SVG: a shape, or a group's opening or closing tag.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Shape<'svg> {
    /// The nearest line, at or above this one, that opens or closes a group.
    group: &'svg str,
    line: &'svg str,
}

/// An SVG from `lightcone-diagram`, which writes one shape per line.
struct Lines<'svg> {
    /// The root tag and the stylesheet, which affect all shapes.
    head: (&'svg str, &'svg str),
    body: Vec<Shape<'svg>>,
}

impl<'svg> Lines<'svg> {
    fn of(svg: &'svg str) -> Option<Lines<'svg>> {
        let (tag, rest) = svg.split_once('\n')?;
        let (_, rest) = rest.split_once("<style>")?;
        let (style, body) = rest.split_once("</style>")?;
        let mut group = "";
        let shape = |line| {
            if is_frame(line) {
                group = line;
            }
            Shape { group, line }
        };
        Some(Lines { head: (tag, style), body: body.lines().map(shape).collect() })
    }

    fn shapes(&self) -> impl Iterator<Item = &Shape<'svg>> {
        self.body.iter().filter(|shape| !is_frame(shape.line))
    }

    /// An SVG with only the `wanted` shapes, each wrapped in a group whose id is its line number.
    fn only(&self, wanted: impl Fn(&Shape<'svg>) -> bool) -> String {
        let (tag, style) = self.head;
        let mut svg = format!("{tag}<style>{style}</style>\n");
        for (number, shape) in self.body.iter().enumerate() {
            if is_frame(shape.line) {
                svg += shape.line;
            } else if wanted(shape) {
                svg += &format!("<g id=\"{number}\">{}</g>", shape.line);
            }
        }
        svg
    }
}

/// Whether an SVG line opens or closes a group.
fn is_frame(line: &str) -> bool {
    ["<g ", "</g>", "<svg ", "</svg>"].iter().any(|tag| line.starts_with(tag))
}

/// Joins areas that lie close together, so that little is painted twice.
fn merged(mut areas: Vec<IntRect>) -> Vec<IntRect> {
    let size = |area: &IntRect| f64::from(area.width()) * f64::from(area.height());
    let union = |one: &IntRect, other: &IntRect| {
        IntRect::from_ltrb(
            one.left().min(other.left()),
            one.top().min(other.top()),
            one.right().max(other.right()),
            one.bottom().max(other.bottom()),
        )
    };
    let mut merged: Vec<IntRect> = Vec::new();
    while let Some(area) = areas.pop() {
        let near = merged.iter().enumerate().find_map(|(index, other)| {
            let both = union(&area, other)?;
            (size(&both) <= MAX_MERGED_AREA_RATIO * (size(&area) + size(other))).then_some((index, both))
        });
        match near {
            Some((index, both)) => {
                merged.swap_remove(index);
                areas.push(both);
            }
            None => merged.push(area),
        }
    }
    merged
}

#[cfg(test)]
mod tests {
    use super::*;

    fn picture(now: u32, order: [&str; 2]) -> String {
        let [first, second] = order.map(|colour| {
            let x = if colour == "red" { 20 + now } else { 60 };
            format!("<circle class=\"{colour}\" cx=\"{x}\" cy=\"30\" r=\"12\" fill=\"{colour}\"/>")
        });
        format!(
            "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"200\" height=\"60\" viewBox=\"0 0 200 60\">\n\
             <title>at {now}</title>\n<style>\n.veil {{ fill: white; fill-opacity: 0.5; }}\n.ground {{ fill: white; }}</style>\n\
             <rect class=\"ground\" width=\"200\" height=\"60\"/>\n\
             <svg x=\"20\" y=\"0\" width=\"180\" height=\"60\" viewBox=\"0 0 180 60\">\n<g class=\"layer-marks\">\n\
             {first}\n{second}\n<path class=\"veil\" d=\"M{now} 0L180 0L180 60L{now} 60Z\"/>\n\
             <line x1=\"{now}\" y1=\"0\" x2=\"{now}\" y2=\"60\" stroke=\"black\"/>\n</g>\n</svg>\n</svg>\n"
        )
    }

    #[test]
    fn a_frame_is_the_same_picture_as_one_drawn_alone() {
        let painter = Painter::new("");
        let (over, under) = (["red", "blue"], ["blue", "red"]);
        let first = picture(0, over);
        let mut frame = painter.pixels(&first, 2.0).unwrap();
        let mut frame_painter = FramePainter::new(&painter, &first, 2.0, (frame.width(), frame.height()));
        for (now, order) in
            [(10, over), (10, over), (31, over), (40, under), (44, under), (120, over), (7, under)]
        {
            let svg = picture(now, order);
            let parts = frame_painter.next(&svg).unwrap();
            assert!(
                parts.iter().all(|part| part.painted.width() < frame.width()),
                "at {now} all is drawn again"
            );
            parts.iter().for_each(|part| part.copy_to(&mut frame));
            assert!(frame.data() == painter.pixels(&svg, 2.0).unwrap().data(), "at {now}");
        }
    }

    #[test]
    fn a_picture_without_its_clip_looks_the_same() {
        let painter = Painter::new("");
        // The veil and the red circle reach beyond the nested picture's left edge.
        let part = picture(0, ["red", "blue"]).replace("viewBox=\"0 0 180", "viewBox=\"19 0 180");
        let [clipped, covered] = [&*part, &without_clip(&part)].map(|svg| painter.pixels(svg, 1.0).unwrap());

        assert!(without_clip(&part).contains("overflow"));
        assert!(std::iter::zip(clipped.data(), covered.data()).all(|(one, other)| one.abs_diff(*other) <= 2));
    }
}
