//! The obstacles on a page, in a uniform grid for quick queries.

use crate::base::scene::Target;
use crate::layout::geometry::{Area, Line};

/// The side of a grid cell, in px.
const CELL: f64 = 56.0;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Kind {
    Lane,
    /// A thin line across the lanes, such as an axis break or a frame's edge.
    Rule,
    Leader,
    Arrow,
    /// An event's mark.
    Dot,
    Bar,
    /// Any other mark.
    Mark,
    Text,
    /// A text that gives way to those of the last event.
    OptionalText,
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct Obstacle {
    pub kind: Kind,
    /// A line is an area without height.
    pub area: Area,
    pub target: Option<Target>,
}

#[derive(Debug)]
pub(crate) struct Occupancy {
    /// Texts must stay within this.
    pub bounds: Area,
    columns: usize,
    rows: usize,
    obstacles: Vec<Obstacle>,
    /// The indices of the obstacles that touch each cell.
    cells: Vec<Vec<u32>>,
}

impl Occupancy {
    pub fn new(bounds: Area) -> Occupancy {
        let [columns, rows] =
            [bounds.half.0, bounds.half.1].map(|half| (2.0 * half / CELL).ceil().max(1.0) as usize);
        Occupancy { bounds, columns, rows, obstacles: Vec::new(), cells: vec![Vec::new(); columns * rows] }
    }

    /// The top left corner.
    fn origin(&self) -> (f64, f64) {
        (self.bounds.x - self.bounds.half.0, self.bounds.y - self.bounds.half.1)
    }

    /// The (row, column) of each cell under an area's bounding box.
    fn cells_of(&self, area: &Area) -> impl Iterator<Item = (usize, usize)> + use<> {
        let range = |middle: f64, reach: f64, count: usize| {
            ((middle - reach) / CELL) as usize..(((middle + reach) / CELL + 1.0) as usize).min(count)
        };
        let (left, top) = self.origin();
        let (dx, dy) = area.reach();
        let columns = range(area.x - left, dx, self.columns);
        range(area.y - top, dy, self.rows)
            .flat_map(move |row| columns.clone().map(move |column| (row, column)))
    }

    pub fn add(&mut self, kind: Kind, area: Area, target: Option<Target>) {
        let (left, top) = self.origin();
        for (row, column) in self.cells_of(&area) {
            let middle = Area::point((left + (column as f64 + 0.5) * CELL, top + (row as f64 + 0.5) * CELL));
            if middle.padded(CELL * 0.51, CELL * 0.51).overlaps(&area) {
                self.cells[row * self.columns + column].push(self.obstacles.len() as u32);
            }
        }
        self.obstacles.push(Obstacle { kind, area, target });
    }

    /// Adds a mark.
    pub fn take(&mut self, area: Area) {
        self.add(Kind::Mark, area, None);
    }

    /// Adds an arrow.
    pub fn cross(&mut self, line: Line) {
        self.add(Kind::Arrow, Area::along(line), None);
    }

    /// The sum of what the obstacles under `area` cost. `None` as soon as it reaches `limit`.
    pub fn cost(&self, area: &Area, limit: usize, cost_of: &dyn Fn(&Obstacle) -> usize) -> Option<usize> {
        let mut sum = 0_usize;
        let mut counted = Vec::new();
        for (row, column) in self.cells_of(area) {
            for &index in &self.cells[row * self.columns + column] {
                let obstacle = &self.obstacles[index as usize];
                if !obstacle.area.overlaps(area) || counted.contains(&index) {
                    continue;
                }
                let cost = cost_of(obstacle);
                sum = Some(sum.saturating_add(cost)).filter(|&sum| sum < limit)?;
                if cost > 0 {
                    counted.push(index);
                }
            }
        }
        (sum < limit).then_some(sum)
    }

    /// Whether an obstacle under `area` passes `test`.
    pub fn any(&self, area: &Area, test: &dyn Fn(&Obstacle) -> bool) -> bool {
        self.cost(area, 1, &|obstacle| usize::from(test(obstacle))).is_none()
    }
}
