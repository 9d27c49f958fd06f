//! A table whose cells are runs: each is computed, and judged or measured, when the table is shown or checked.

use lightcone_diagram::chart::{Axis, Cause, Line, Panel, Plot, Point, Style};
use lightcone_sim::{Ns, ProtocolEntry, Scenario};

use crate::error::TextError;
use crate::head::{ColumnBlock, TableBlock};
use crate::judge::{Judge, end};
use crate::measure::Measure;
use crate::predicate::{Predicate, bounds};
use crate::read::run;
use crate::scenario::{changed, of_protocol};

const MAX_RUNS: usize = 500;

#[derive(Clone, Debug, PartialEq)]
pub struct Table {
    pub caption: String,
    /// The heading above the row names.
    pub corner: String,
    pub columns: Vec<String>,
    pub rows: Vec<Row>,
    /// If set, each row is also plotted as a curve, and this is the unit of the x axis.
    pub curve: Option<String>,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Row {
    pub name: String,
    pub cells: Vec<Cell>,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Cell {
    /// The runs that determine the cell's value. At least one.
    pub cases: Vec<Case>,
    /// The value that the lab claims.
    pub is: String,
    /// The words shown when all, some or none of the cases hold.
    words: [String; 3],
}

/// A scenario, and a query to evaluate at the end of its run.
#[derive(Clone, Debug, PartialEq)]
pub struct Case {
    pub scenario: Scenario,
    pub asks: CellQuery,
}

#[derive(Clone, Debug, PartialEq)]
pub enum CellQuery {
    When(Predicate),
    Share(Measure),
}

impl Table {
    pub(crate) fn new(
        block: TableBlock,
        (base, entry): (&Scenario, &ProtocolEntry),
        registry: &[ProtocolEntry],
    ) -> Result<Table, TextError> {
        let words = block.words.unwrap_or_else(|| ["yes", "sometimes", "no"].map(str::to_owned));
        let runs: usize = block.column.iter().map(|column| column.cases.len().max(1)).sum();
        if runs == 0 || block.row.is_empty() || runs * block.row.len() > MAX_RUNS {
            return Err(TextError::new(format!(
                "a table must have at least one cell, and at most {MAX_RUNS} runs in all"
            )));
        }
        let mut rows = Vec::new();
        for row in block.row {
            if row.are.len() != block.column.len() {
                let (are, columns) = (row.are.len(), block.column.len());
                return Err(TextError::new(format!(
                    "`{}` lists {are} cells, but there are {columns} columns",
                    row.name
                )));
            }
            let (usual, entry) = if row.scenario.contains_key("protocol") {
                // Apply only the row's protocol and node count here. Its other settings come later, since they may
                // depend on the table's shared settings.
                let mut named = row.scenario.clone();
                named.retain(|name, _| name == "protocol" || name == "nodes");
                of_protocol(&named, registry)?
            } else {
                (base.clone(), entry)
            };
            let shared =
                if block.scenario.is_empty() { usual } else { changed(&usual, &block.scenario, entry)? };
            let scenario = changed(&shared, &row.scenario, entry)?;
            let cell = |(column, is): (&ColumnBlock, String)| {
                let cases = cases(column, &scenario, entry)?;
                Ok(Cell { cases, is, words: words.clone() })
            };
            let cells = block.column.iter().zip(row.are).map(cell).collect::<Result<_, TextError>>()?;
            rows.push(Row { name: row.name, cells });
        }
        let columns = block.column.into_iter().map(|column| column.name).collect();
        Ok(Table { caption: block.caption, corner: block.corner, columns, rows, curve: block.curve })
    }

    /// Plots one curve per row. `answers` is in row-major order, and each point's `Cause::run` is an index into it.
    /// `None` unless `curve` is set and the columns are numeric.
    pub fn plot(&self, answers: &[Result<String, String>]) -> Option<Plot> {
        type Answer = Result<String, String>;
        let unit = self.curve.as_ref()?;
        let xs: Vec<f64> = self.columns.iter().map(|name| name.parse().ok()).collect::<Option<_>>()?;
        let CellQuery::Share(measure) = &self.rows.first()?.cells.first()?.cases.first()?.asks else {
            return None;
        };
        let line = |(hue, (row, answers)): (usize, (&Row, &[Answer]))| {
            let point = |(column, (&x, answer)): (usize, (&f64, &Result<String, String>))| {
                let y = answer.as_ref().ok().map(|answer| answer.parse().unwrap_or(f64::INFINITY));
                let cause = Cause { run: hue * xs.len() + column, call: None, from: Ns::ZERO, to: Ns::ZERO };
                Point { x, y, cause: Some(cause), ..Point::default() }
            };
            let points = xs.iter().zip(answers).enumerate().map(point).collect();
            Line { name: row.name.clone(), style: Style::Dotted, hue, dash: hue, points }
        };
        let lines = self.rows.iter().zip(answers.chunks(xs.len())).enumerate().map(line).collect();
        let written = serde_json::to_value(measure).ok()?;
        let y = Axis::linear(written.as_object()?.keys().next()?, measure.unit());
        Some(Plot { x: Axis::linear(unit, ""), panels: vec![Panel { y, lines }], ..Plot::default() })
    }

    /// Every cell, with the names of its row and its column.
    pub fn cells(&self) -> impl Iterator<Item = (&str, &str, &Cell)> {
        self.rows.iter().flat_map(|row| {
            let cells = row.cells.iter().zip(&self.columns);
            cells.map(|(cell, column)| (row.name.as_str(), column.as_str(), cell))
        })
    }
}

fn cases(column: &ColumnBlock, row: &Scenario, entry: &ProtocolEntry) -> Result<Vec<Case>, TextError> {
    let scenario = changed(row, &column.scenario, entry)?;
    match (&column.when, &column.measure, &column.cases[..]) {
        (Some(when), None, []) => Ok(vec![Case { scenario, asks: CellQuery::When(when.clone()) }]),
        (None, Some(measure), []) => Ok(vec![Case { scenario, asks: CellQuery::Share(measure.clone()) }]),
        (None, None, cases @ [_, ..]) => {
            let case = |case: &crate::head::CaseBlock| {
                let scenario = changed(&scenario, &case.scenario, entry)?;
                Ok(Case { scenario, asks: CellQuery::When(case.when.clone()) })
            };
            cases.iter().map(case).collect()
        }
        _ => Err(TextError::new(format!(
            "the column `{}` needs exactly one of `when`, `cases` and `measure`",
            column.name
        ))),
    }
}

impl Cell {
    /// Classifies an answer for styling: `full`, `half` or `none` when all, some or no cases hold. Empty for a number.
    pub fn tone(&self, answer: &str) -> &'static str {
        let tones = self.words.iter().zip(["full", "half", "none"]);
        tones.into_iter().find(|(word, _)| *word == answer).map_or("", |(_, tone)| tone)
    }

    /// Whether an answer matches the lab's claim. A number may be stated as `460 ± 20%` or as `400..500`.
    pub(crate) fn admits(&self, answer: &str) -> bool {
        let number = |text: &str| text.trim().parse::<f64>().ok();
        let ends = match (self.is.split_once('±'), self.is.split_once("..")) {
            (Some((about, tolerance)), _) => {
                let percent = tolerance.strip_suffix('%').and_then(number);
                percent.and_then(|percent| bounds((None, None), number(about), Some(percent)).ok())
            }
            (_, range) => range.map(|(least, most)| (number(least), number(most))),
        };
        match (ends, number(answer)) {
            (Some((Some(least), Some(most))), Some(answer)) => (least..=most).contains(&answer),
            _ => answer == self.is,
        }
    }

    /// Runs the cell's cases. Returns one of the table's words, or a formatted number.
    pub fn answer(&self, registry: &[ProtocolEntry]) -> Result<String, String> {
        let mut truths = Vec::new();
        for case in &self.cases {
            if let CellQuery::Share(measure) = &case.asks
                && let Some(number) = measure.untraced(&case.scenario, registry)
            {
                return Ok(measure.in_words(number?.0));
            }
            let name = &case.scenario.protocol;
            let entry = registry.iter().find(|entry| entry.name == name);
            let session =
                run(entry.ok_or_else(|| format!("there is no protocol `{name}`"))?, &case.scenario)?;
            let now = end(&*session);
            match &case.asks {
                CellQuery::When(when) => {
                    truths.push(Judge::new(&*session, &case.scenario.script).holds(when, now))
                }
                CellQuery::Share(measure) => {
                    let number = measure.of(&*session, now).ok_or("there are no such calls")?;
                    return Ok(measure.in_words(number));
                }
            }
        }
        let [yes, between, no] = &self.words;
        let all = truths.iter().all(|&truth| truth);
        Ok(if all {
            yes
        } else if truths.contains(&true) {
            between
        } else {
            no
        }
        .clone())
    }
}
