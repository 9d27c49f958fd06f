//! Places labels so that they avoid other labels, arrowheads, marks and lanes, and cross as few arrows as possible.

use std::rc::Rc;

use lightcone_sim::ids::EventId;
use lightcone_sim::trace::Instant;

use crate::base::place::PlacedText;
use crate::base::scene::{Anchor, Target};
use crate::base::text::wrap_evenly;
use crate::base::view::MIN_TEXT_PX;
pub(crate) use crate::layout::geometry::{Area, Line};

/// A spatial index (a uniform grid) of the areas and lines that labels must avoid.
#[derive(Debug)]
pub(crate) struct Occupancy {
    bounds: (f64, f64, f64, f64),
    columns: usize,
    rows: usize,
    areas: Vec<Area>,
    /// The areas that a label may cover as a last resort, as (index into `areas`, cost).
    soft: Vec<(u32, usize)>,
    lines: Vec<Line>,
    cells: Vec<Cell>,
}

/// The indices of the areas and lines that touch a grid cell.
#[derive(Clone, Debug, Default)]
struct Cell {
    areas: Vec<u32>,
    lines: Vec<u32>,
}

/// The clearance between a line and the ends of a text, in px.
const CLEAR: f64 = 2.0;

/// The horizontal and vertical padding around a text, in em, so that two texts do not read as one.
const AIR: (f64, f64) = (0.5, 0.25);

/// The distance from a label's ends and sides within which another arrow counts as near, in em.
const NEAR: (f64, f64) = (0.9, 0.3);

/// The cost of a label covering a lane.
pub(crate) const OVER_LANE: usize = 2;

/// The cost of a label covering an arrow.
pub(crate) const OVER_ARROW: usize = 3;

/// The cost of a label covering a mark.
pub(crate) const OVER_MARK: usize = 20;

/// The side of a grid cell, in px.
const CELL: f64 = 56.0;

impl Occupancy {
    /// An empty grid. Labels must stay within `bounds`: (left, top, right, bottom).
    pub fn new(bounds: (f64, f64, f64, f64)) -> Occupancy {
        let columns = ((bounds.2 - bounds.0) / CELL).ceil().max(1.0) as usize;
        let rows = ((bounds.3 - bounds.1) / CELL).ceil().max(1.0) as usize;
        let cells = vec![Cell::default(); columns * rows];
        Occupancy { bounds, columns, rows, areas: Vec::new(), soft: Vec::new(), lines: Vec::new(), cells }
    }

    fn cells(&self, left: f64, top: f64, right: f64, bottom: f64) -> impl Iterator<Item = usize> + use<> {
        let column = |x: f64| (((x - self.bounds.0) / CELL).floor().max(0.0) as usize).min(self.columns - 1);
        let row = |y: f64| (((y - self.bounds.1) / CELL).floor().max(0.0) as usize).min(self.rows - 1);
        let width = self.columns;
        let (columns, rows) = (column(left)..=column(right), row(top)..=row(bottom));
        rows.flat_map(move |row| columns.clone().map(move |column| row * width + column))
    }

    fn cells_of(&self, area: &Area) -> impl Iterator<Item = usize> + use<> {
        let (dx, dy) = area.reach();
        self.cells(area.x - dx, area.y - dy, area.x + dx, area.y + dy)
    }

    pub fn take(&mut self, area: Area) {
        let index = self.areas.len() as u32;
        self.areas.push(area);
        for cell in self.cells_of(&area) {
            self.cells[cell].areas.push(index);
        }
    }

    /// Reserves an area that a label in focus may still cover, at a cost.
    pub fn take_softly(&mut self, area: Area, cost: usize) {
        self.soft.push((self.areas.len() as u32, cost));
        self.take(area);
    }

    pub fn take_text(&mut self, words: &PlacedText) {
        self.take(Area::of(words).padded(words.size * AIR.0, words.size * AIR.1));
    }

    /// Adds a line as an obstacle.
    pub fn cross(&mut self, line: Line) {
        let index = self.lines.len() as u32;
        self.lines.push(line);
        let steps = ((line.to.0 - line.from.0).hypot(line.to.1 - line.from.1) / (CELL * 0.5)).ceil().max(1.0);
        let point = |step: f64| line.point(step / steps);
        for step in 0..steps as usize {
            let (a, b) = (point(step as f64), point(step as f64 + 1.0));
            let touched = self.cells(a.0.min(b.0), a.1.min(b.1), a.0.max(b.0), a.1.max(b.1));
            for cell in touched {
                let lines = &mut self.cells[cell].lines;
                if lines.last() != Some(&index) {
                    lines.push(index);
                }
            }
        }
    }

    /// The cost of covering an area, if that is allowed.
    fn cost_of(&self, index: u32) -> Option<usize> {
        Some(self.soft[self.soft.binary_search_by_key(&index, |&(area, _)| area).ok()?].1)
    }

    fn holds(&self, area: &Area) -> bool {
        let (dx, dy) = area.reach();
        let (left, top, right, bottom) = self.bounds;
        area.x - dx >= left && area.y - dy >= top && area.x + dx <= right && area.y + dy <= bottom
    }

    /// Whether an arrow's label here would cover nothing, and have no other arrow than `own` nearby.
    pub fn is_clear(&self, words: &PlacedText, own: &[Line]) -> bool {
        let area = Area::of(words);
        let near = area.padded(words.size * NEAR.0, words.size * NEAR.1);
        let is_free = |cell: &Cell| {
            let mut lines = cell.lines.iter().map(|&index| self.lines[index as usize]);
            !cell.areas.iter().any(|&index| self.areas[index as usize].overlaps(&area))
                && !lines.any(|line| !own.contains(&line) && near.is_crossed(line.from, line.to))
        };
        self.holds(&area) && self.cells_of(&near).all(|cell| is_free(&self.cells[cell]))
    }

    /// The cost of the lanes, marks and arrows that `area` covers. `None` if it is blocked or out of bounds.
    pub fn cost(&self, area: &Area) -> Option<usize> {
        let mut cost = OVER_ARROW * self.crossings_over(area, usize::MAX)?;
        let mut covered = Vec::new();
        for &index in self.cells_of(area).flat_map(|cell| &self.cells[cell].areas) {
            if !covered.contains(&index) && self.areas[index as usize].overlaps(area) {
                covered.push(index);
                cost += self.cost_of(index)?;
            }
        }
        Some(cost)
    }

    /// Whether a line that is not among `except` comes closer to `area` than `reach` px.
    pub fn has_line_within(&self, area: &Area, reach: f64, except: &[Line]) -> bool {
        let near = area.padded(reach, reach);
        let mut lines = self
            .cells_of(&near)
            .flat_map(|cell| &self.cells[cell].lines)
            .map(|&index| self.lines[index as usize]);
        lines.any(|line| {
            near.is_crossed(line.from, line.to)
                && !except.contains(&line)
                && area.distance_to_line(line) < reach
        })
    }

    /// The number of lines that cross `area`. `None` if it is occupied or out of bounds.
    pub fn crossings(&self, area: &Area) -> Option<usize> {
        self.crossings_over(area, 0)
    }

    /// Like `crossings`, but the area may cover lanes.
    pub fn crossings_over_lanes(&self, area: &Area) -> Option<usize> {
        self.crossings_over(area, OVER_LANE)
    }

    /// Like `crossings`, but the area may cover obstacles that cost at most `most`.
    fn crossings_over(&self, area: &Area, most: usize) -> Option<usize> {
        if !self.holds(area) {
            return None;
        }
        let mut lines: Vec<u32> = Vec::new();
        let near = area.padded(CLEAR, 0.0);
        for cell in self.cells_of(area) {
            let cell = &self.cells[cell];
            let mut under = cell.areas.iter().filter(|&&index| self.areas[index as usize].overlaps(area));
            if under.any(|&index| self.cost_of(index).is_none_or(|cost| cost > most)) {
                return None;
            }
            let crossing = |index: &&u32| {
                let line = self.lines[**index as usize];
                near.is_crossed(line.from, line.to)
            };
            for &line in cell.lines.iter().filter(crossing) {
                if !lines.contains(&line) {
                    lines.push(line);
                }
            }
        }
        Some(lines.len())
    }

    /// Reserves and returns the `best` candidate.
    pub fn place(
        &mut self,
        proposals: impl IntoIterator<Item = PlacedText>,
        most: usize,
    ) -> Option<PlacedText> {
        self.best(proposals, most).inspect(|words| self.take_text(words))
    }

    /// The first free candidate with the fewest arrow crossings, if those are at most `most`.
    pub fn best(&self, proposals: impl IntoIterator<Item = PlacedText>, most: usize) -> Option<PlacedText> {
        let mut best: Option<(usize, PlacedText)> = None;
        for words in proposals {
            let Some(crossings) = self.crossings(&Area::of(&words)) else { continue };
            if crossings <= most && best.as_ref().is_none_or(|best| crossings < best.0) {
                let is_free = crossings == 0;
                best = Some((crossings, words));
                if is_free {
                    break;
                }
            }
        }
        best.map(|(_, words)| words)
    }

    /// Places wrapped text as close to `near` as possible without crossing an arrow. Tries several widths, then a
    /// smaller font.
    pub fn place_sentence(&mut self, words: &PlacedText, near: (f64, f64)) -> Option<Vec<PlacedText>> {
        let (left, top, right, bottom) = self.bounds;
        let steps = |from: f64, to: f64, step: f64| {
            (0..((to - from) / step) as u32).map(move |n| from + f64::from(n) * step)
        };
        let mut middles: Vec<(f64, f64)> = steps(left, right, words.size * 1.5)
            .flat_map(|x| steps(top, bottom, words.size * 0.4).map(move |y| (x, y)))
            .collect();
        let away = |(x, y): (f64, f64)| (x - near.0).hypot(y - near.1);
        middles.sort_by(|&one, &other| away(one).total_cmp(&away(other)));
        let nearest = |size: f64, column: f64| {
            let lines = wrap_evenly(&words.content, size * words.weight(), column * size);
            let line = |(content, place): (String, u32)| PlacedText {
                x: 0.0,
                y: f64::from(place) * size * 1.2,
                anchor: Anchor::Middle,
                size,
                content,
                ..*words
            };
            let lines: Vec<PlacedText> = lines.into_iter().zip(0..).map(line).collect();
            let area = Area::around(&lines).padded(size * 0.3, 0.0);
            let &(x, y) =
                middles.iter().find(|&&(x, y)| self.crossings(&Area { x, y, ..area }) == Some(0))?;
            let moved = |line: PlacedText| PlacedText { x, y: line.y + y - area.y, ..line };
            Some((away((x, y)), lines.into_iter().map(moved).collect::<Vec<PlacedText>>()))
        };
        let (_, block) = [words.size, (words.size * 0.75).max(MIN_TEXT_PX)].into_iter().find_map(|size| {
            let blocks = [24.0, 16.0, 34.0, 52.0].into_iter().filter_map(|column| nearest(size, column));
            blocks.min_by(|one, other| one.0.total_cmp(&other.0))
        })?;
        block.iter().for_each(|line| self.take_text(line));
        Some(block)
    }

    /// Like `place`, for candidates that consist of several lines of text.
    pub fn place_block<'a>(
        &mut self,
        blocks: impl IntoIterator<Item = &'a Vec<PlacedText>>,
        most: usize,
    ) -> Option<Vec<PlacedText>> {
        let mut best: Option<(usize, &Vec<PlacedText>)> = None;
        for block in blocks {
            let crossings: Option<usize> = block.iter().map(|words| self.crossings(&Area::of(words))).sum();
            let Some(crossings) = crossings.filter(|&crossings| crossings <= most) else { continue };
            if best.as_ref().is_none_or(|best| crossings < best.0) {
                best = Some((crossings, block));
            }
            if crossings == 0 {
                break;
            }
        }
        let (_, block) = best?;
        for words in block {
            self.take_text(words);
        }
        Some(block.clone())
    }
}

/// The class of a remark's caption.
pub(crate) const REMARK: &str = "remark";

#[derive(Clone, Debug)]
pub(crate) struct Caption {
    pub key: String,
    pub class: &'static str,
    pub hue: Option<u8>,
    pub target: Option<Target>,
    pub words: PlacedText,
    /// For one line of a wrapped text: the bounding box of all its lines, and the full text.
    pub block: Option<(Area, Rc<str>)>,
    /// A leader line to the caption's mark if that is far away, in screen coordinates.
    pub leader: Option<Line>,
    /// The instant from which the caption applies.
    pub from: Instant,
    pub about: CaptionTarget,
}

impl Caption {
    /// Whether this caption takes the place of the label on a bar, which has the same key.
    pub fn names_call(&self, now: Instant) -> bool {
        matches!(self.about, CaptionTarget::Call { until } if self.from <= now && until.is_none_or(|until| now < until))
    }

    /// The area of the whole text, of which this may be one line.
    pub fn area(&self) -> Area {
        self.block.as_ref().map_or_else(|| Area::of(&self.words), |(area, _)| *area)
    }
}

/// A caption's subject. The caption is dimmed when its subject is.
#[derive(Clone, Copy, Debug)]
pub(crate) enum CaptionTarget {
    /// A lane index and an event.
    Event(usize, EventId),
    /// A message, as an index into the layout's arrows.
    Arrow(u32),
    /// An operation. The label of a pending one applies only `until` it returns.
    Call {
        until: Option<Instant>,
    },
    Other,
}

#[cfg(test)]
mod tests {
    use super::*;

    fn words(x: f64, y: f64, rotate: f64) -> PlacedText {
        PlacedText {
            x,
            y,
            anchor: Anchor::Start,
            rotate,
            size: 12.0,
            bold: false,
            content: "vote? 2".to_owned(),
        }
    }

    #[test]
    fn areas_overlap_as_they_do_on_paper() {
        let one = Area::upright(0.0, 0.0, 10.0, 2.0);
        assert!(one.overlaps(&Area::upright(15.0, 0.0, 6.0, 2.0)));
        assert!(!one.overlaps(&Area::upright(17.0, 0.0, 6.0, 2.0)));
        let turned = Area { turn: (0.0, 1.0), ..one };
        assert!(!turned.overlaps(&Area::upright(15.0, 0.0, 6.0, 2.0)));
        assert!(turned.overlaps(&Area::upright(0.0, 9.0, 6.0, 2.0)));
    }

    #[test]
    fn a_label_moves_before_it_covers_another_and_hides_when_it_cannot() {
        let mut occupancy = Occupancy::new((0.0, 0.0, 300.0, 100.0));
        let places = || [words(20.0, 50.0, 0.0), words(20.0, 80.0, 0.0)];
        assert_eq!(occupancy.place(places(), 0), Some(words(20.0, 50.0, 0.0)));
        assert_eq!(occupancy.place(places(), 0), Some(words(20.0, 80.0, 0.0)));
        assert_eq!(occupancy.place(places(), 0), None);
    }

    #[test]
    fn a_label_prefers_ground_that_no_arrow_crosses() {
        let mut occupancy = Occupancy::new((0.0, 0.0, 300.0, 100.0));
        occupancy.cross(Line { from: (0.0, 20.0), to: (300.0, 60.0) });
        let placed = occupancy.place([words(60.0, 35.0, 0.0), words(60.0, 80.0, 0.0)], 1);
        assert_eq!(placed, Some(words(60.0, 80.0, 0.0)));
    }
}
