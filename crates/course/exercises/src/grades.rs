//! The table of a class's marks.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use lightcone_formats::csv::quoted_cell;

use crate::hand_in::sort_key;
use crate::{Cell, HandIn, Item, Mark, Points};

/// The maximum number of common mistakes listed per item.
const MAX_COMMON_MISTAKES: usize = 3;

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Grades {
    /// One row per hand-in, sorted by student name.
    pub rows: Vec<Row>,
    /// A sentence for each file that was not graded.
    pub refused: Vec<String>,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Row {
    pub file: String,
    pub work: HandIn,
    /// A cell for each item.
    pub cells: Vec<Cell>,
}

impl Row {
    pub fn points(&self) -> usize {
        self.cells.iter().filter(|cell| cell.mark == Mark::Right).count()
    }
}

impl Grades {
    /// Inserts a row, unless one with the same file name and content exists. The same content in another file is kept,
    /// since it may come from another student.
    pub(crate) fn add(&mut self, row: Row) {
        if self.rows.iter().all(|other| other.file != row.file || other.work != row.work) {
            let key = (sort_key(&row.work.name), &row.file);
            let index = self.rows.partition_point(|other| (sort_key(&other.work.name), &other.file) <= key);
            self.rows.insert(index, row);
        }
    }

    /// Returns a warning for each name that has several rows. Only the lecturer can tell whether two students share a
    /// name or one handed in twice.
    pub fn warnings(&self) -> Vec<String> {
        let groups =
            self.rows.chunk_by(|one, other| one.work.name.to_lowercase() == other.work.name.to_lowercase());
        let warning = |rows: &[Row]| {
            let HandIn { name, answers, edits, .. } = &rows[0].work;
            let are_equal = rows.iter().all(|row| row.work.answers == *answers && row.work.edits == *edits);
            let equal = if are_equal { " and the same answers" } else { "" };
            let files = rows.iter().map(|row| row.file.as_str()).collect::<Vec<_>>().join(", ");
            format!("{} hand-ins have the name “{name}”{equal}, and each has a row: {files}", rows.len())
        };
        groups.filter(|rows| rows.len() > 1).map(warning).collect()
    }

    /// A row's name, with its file if another row has the same name.
    pub fn label(&self, index: usize) -> String {
        let Row { work, file, .. } = &self.rows[index];
        let neighbours =
            [index.checked_sub(1), Some(index + 1)].into_iter().filter_map(|other| self.rows.get(other?));
        let is_shared =
            neighbours.map(|row| row.work.name.to_lowercase()).any(|name| name == work.name.to_lowercase());
        if is_shared { format!("{} ({file})", work.name) } else { work.name.clone() }
    }

    pub fn solved(&self, item: usize) -> usize {
        self.marks(item).filter(|mark| **mark == Mark::Right).count()
    }

    pub fn common_mistakes(&self, item: usize) -> Vec<(&str, usize)> {
        let mut counts = BTreeMap::new();
        for mark in self.marks(item) {
            if let Mark::Wrong(answer) = mark {
                *counts.entry(answer.as_str()).or_insert(0) += 1;
            }
        }
        let mut counts: Vec<_> = counts.into_iter().collect();
        counts.sort_by_key(|&(_, count)| Reverse(count));
        counts.truncate(MAX_COMMON_MISTAKES);
        counts
    }

    fn marks(&self, item: usize) -> impl Iterator<Item = &Mark> {
        self.rows.iter().filter_map(move |row| Some(&row.cells.get(item)?.mark))
    }

    /// The table as CSV (RFC 4180): 1 is right, 0 is wrong, and empty is not tried. The byte order mark tells Excel the encoding.
    pub fn csv(&self, items: &[Item]) -> String {
        self.csv_with(items, |row, column| Points::from(u32::from(row.cells[column].mark == Mark::Right)))
    }

    pub(crate) fn csv_with(&self, items: &[Item], earned: impl Fn(&Row, usize) -> Points) -> String {
        let head = ["name", "file", "points"].into_iter().chain(items.iter().map(|item| item.id.as_str()));
        let mut csv = format!("\u{feff}{}\r\n", head.map(quoted_cell).collect::<Vec<_>>().join(","));
        for row in &self.rows {
            let points: Vec<Points> = (0..row.cells.len()).map(|column| earned(row, column)).collect();
            let sum: Points = points.iter().copied().sum();

            csv += &format!("{},{},{sum}", quoted_cell(&row.work.name), quoted_cell(&row.file));
            for (cell, points) in row.cells.iter().zip(points) {
                csv.push(',');
                if cell.mark != Mark::Missing {
                    csv += &points.to_string();
                }
            }
            csv += "\r\n";
        }
        csv
    }
}
