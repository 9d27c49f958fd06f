//! Prints the points of a plot: as a table, as JSON or as CSV.

use std::io::{Result, Write};

use lightcone_diagram::chart::{Line, Panel, Point, number, with_unit};
use lightcone_measure::Plan;
use serde_json::{Map, Value, json};

use super::Figure;

const FIELDS: [&str; 11] =
    ["line", "unit", "x", "from", "to", "value", "least", "most", "seed", "call", "at"];

pub(super) fn text(figure: &Figure, is_summary: bool, out: &mut dyn Write) -> Result<()> {
    let rows = if is_summary { summary(figure) } else { figure.plot.table() };
    let columns = rows.first().map_or(0, Vec::len);
    let width = |column: usize| rows.iter().map(|row| row[column].chars().count()).max().unwrap_or(0);
    let widths: Vec<usize> = (0..columns).map(width).collect();
    for row in &rows {
        let cells: String =
            row.iter().zip(&widths).map(|(cell, &width)| format!("{cell:<width$}  ")).collect();
        writeln!(out, "{}", cells.trim_end())?;
    }
    Ok(())
}

/// Returns each point of the plot, with the number of calls still open at the run's end that could change it, if any.
fn points(figure: &Figure) -> impl Iterator<Item = (&Panel, &Line, &Point, Option<f64>)> {
    let counts = figure
        .undecided
        .lines()
        .flat_map(|(_, line)| &line.points)
        .map(|point| point.y.filter(|&count| count > 0.0));
    let points = figure
        .plot
        .lines()
        .flat_map(|(panel, line)| line.points.iter().map(move |point| (panel, line, point)));
    points
        .zip(counts.chain(std::iter::repeat(None)))
        .map(|((panel, line, point), count)| (panel, line, point, count))
}

/// Returns a row per quantity. If the quantity is a duration, such as a latency, its row may name a call as an example.
fn summary(figure: &Figure) -> Vec<Vec<String>> {
    let rows = points(figure).filter_map(|(panel, line, point, undecided)| {
        let call = point.cause.filter(|_| panel.y.unit == "ms" && point.spread.is_none());
        let call = call.and_then(|cause| Some(format!("such as call {} at {}", cause.call?, cause.from)));
        let spread = point.spread.map(|(least, most)| format!("{} to {}", number(least), number(most)));
        let value =
            point.y.map(|y| with_unit(y, &panel.y.unit)).or(undecided.map(|_| "unknown".to_owned()))?;
        let undecided = undecided.map(|count| format!("({} undecided)", number(count)));
        let remarks: Vec<String> = spread.or(call).into_iter().chain(undecided).collect();
        Some(vec![line.name.clone(), value, remarks.join(" ")])
    });
    rows.collect()
}

/// Returns the `FIELDS` of each point that has a value, with its number of undecided calls.
fn rows(figure: &Figure, plan: &Plan, is_summary: bool) -> Vec<([Value; 11], Option<f64>)> {
    let number = |value: f64| if value.is_finite() { json!(value) } else { json!("never") };
    let rows = points(figure).filter_map(|(panel, line, point, undecided)| {
        let fields = [
            json!(line.name),
            json!(panel.y.unit),
            json!((!is_summary).then_some(point.x)),
            json!(point.span.map(|span| span.0)),
            json!(point.span.map(|span| span.1)),
            number(point.y?),
            json!(point.spread.map(|spread| number(spread.0))),
            json!(point.spread.map(|spread| number(spread.1))),
            json!(point.cause.map(|cause| plan.scenario(cause.run).seed)),
            json!(point.cause.and_then(|cause| cause.call)),
            json!(point.cause.map(|cause| cause.from)),
        ];
        Some((fields, undecided))
    });
    rows.collect()
}

pub(super) fn json(figure: &Figure, plan: &Plan, is_summary: bool, out: &mut dyn Write) -> Result<()> {
    let object = |(row, undecided): ([Value; 11], Option<f64>)| {
        let fields = FIELDS.map(str::to_owned).into_iter().zip(row).filter(|(_, value)| !value.is_null());
        let fields = fields.chain(undecided.map(|count| ("undecided".to_owned(), json!(count))));
        format!("\n  {}", Value::Object(fields.collect::<Map<_, _>>()))
    };
    let objects: Vec<String> = rows(figure, plan, is_summary).into_iter().map(object).collect();
    writeln!(out, "[{}\n]", objects.join(","))
}

pub(super) fn csv(figure: &Figure, plan: &Plan, is_summary: bool, out: &mut dyn Write) -> Result<()> {
    let cell = |value: Value| match value {
        Value::Null => String::new(),
        Value::String(text) => lightcone_formats::csv::cell(&text),
        number => number.to_string(),
    };
    writeln!(out, "{}", FIELDS.join(","))?;
    rows(figure, plan, is_summary)
        .into_iter()
        .try_for_each(|(row, _)| writeln!(out, "{}", row.map(cell).join(",")))
}
