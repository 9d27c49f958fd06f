//! A table of shares as curves: a row each, over the numbers that its columns are called.

use lightcone_labs::Table;
use lightcone_web::hooks::measure::use_size;
use yew::prelude::*;

/// How high the drawing is, in px. It is as wide as its place, so that its text keeps its size.
const HEIGHT: f64 = 240.0;
/// How wide it is until its place is measured, and at most.
const WIDTHS: (f64, f64) = (360.0, 640.0);
/// What the axes take: left, right, top, bottom.
const EDGES: (f64, f64, f64, f64) = (50.0, 16.0, 12.0, 44.0);
/// How wide a digit is at most, and the least space between two numbers.
const DIGIT: (f64, f64) = (9.0, 4.0);
/// Okabe and Ito's colours, which the colour-blind tell apart, and dashes for everybody.
const STYLES: [(&str, &str); 6] = [
    ("#0072b2", ""),
    ("#d55e00", "7 4"),
    ("#009e73", "2 4"),
    ("#cc79a7", "10 4 2 4"),
    ("#e69f00", "4 2"),
    ("#56b4e9", "12 5"),
];

/// Properties of [`Curve`].
#[derive(Properties, PartialEq)]
pub struct Props {
    /// What the columns' names count.
    pub unit: String,
    /// What the columns are called: numbers that rise.
    pub columns: Vec<String>,
    /// Each row's name and shares in percent, where there is one.
    pub rows: Vec<(String, Vec<Option<f64>>)>,
}

impl Props {
    /// The curves of a table whose cells have these answers, in reading order.
    pub fn of(table: &Table, unit: &str, answers: &[Result<String, String>]) -> Props {
        let share = |answer: &Result<String, String>| answer.as_ref().ok()?.parse().ok();
        let rows = table.rows.iter().zip(answers.chunks(table.columns.len().max(1)));
        Props {
            unit: unit.to_owned(),
            columns: table.columns.clone(),
            rows: rows
                .map(|(row, answers)| (row.name.clone(), answers.iter().map(share).collect()))
                .collect(),
        }
    }
}

/// The shares as curves, and what each curve is called.
#[component]
pub fn Curve(props: &Props) -> Html {
    let node = use_node_ref();
    let width = use_size(&node).map_or(WIDTHS.0, |(width, _)| width.min(WIDTHS.1));
    let xs: Vec<f64> = props.columns.iter().filter_map(|name| name.parse().ok()).collect();
    let (Some(first), Some(last)) = (xs.first().copied(), xs.last().copied()) else { return html! {} };
    if xs.len() != props.columns.len() || first >= last {
        return html! {};
    }
    let (left, right, top, bottom) = (EDGES.0, width - EDGES.1, EDGES.2, HEIGHT - EDGES.3);
    let x = |at: f64| left + (at - first) / (last - first) * (right - left);
    let y = |share: f64| bottom - share / 100.0 * (bottom - top);
    let names = props.columns.iter().zip(xs.iter().map(|&at| x(at)));
    html! {
        <div ref={node} class="curve">
            <svg width={width.to_string()} height={HEIGHT.to_string()} role="img" aria-label={format!("The table as curves: percent by {}", props.unit)}>
                <g class="curve-axis">
                    { for [0.0, 25.0, 50.0, 75.0, 100.0].map(|share| html! {
                        <g key={share.to_string()}>
                            <line x1={left.to_string()} x2={right.to_string()} y1={y(share).to_string()} y2={y(share).to_string()} />
                            <text x={(left - 6.0).to_string()} y={(y(share) + 4.0).to_string()} text-anchor="end">{ format!("{share}%") }</text>
                        </g>
                    }) }
                    { for apart(names).into_iter().map(|(name, at)| html! {
                        <text key={name.to_owned()} x={at.to_string()} y={(bottom + 18.0).to_string()} text-anchor="middle">{ name }</text>
                    }) }
                    <text x={f64::midpoint(left, right).to_string()} y={(bottom + 37.0).to_string()} text-anchor="middle">{ &props.unit }</text>
                </g>
                { for props.rows.iter().enumerate().map(|(place, (_, shares))| {
                    let point = |(&at, share): (&f64, &Option<f64>)| Some(format!("{:.1},{:.1}", x(at), y((*share)?)));
                    let points: Vec<String> = xs.iter().zip(shares).filter_map(point).collect();
                    line(place, points.join(" "))
                }) }
            </svg>
            <ul class="curve-names">
                { for props.rows.iter().enumerate().map(|(place, (name, _))| html! {
                    <li key={place.to_string()}><svg width="34" height="10" aria-hidden="true">{ line(place, "0,5 34,5".to_owned()) }</svg><span>{ name }</span></li>
                }) }
            </ul>
        </div>
    }
}

/// The line of the row at this place.
fn line(place: usize, points: String) -> Html {
    let (colour, dashes) = STYLES[place % STYLES.len()];
    html! { <polyline key={place.to_string()} {points} fill="none" stroke={colour} stroke-width="2.5" stroke-dasharray={dashes} /> }
}

/// The columns' names that have room beside the one before.
fn apart<'a>(names: impl Iterator<Item = (&'a String, f64)>) -> Vec<(&'a str, f64)> {
    let mut free = f64::MIN;
    let has_room = |&(name, at): &(&'a String, f64)| {
        let half = name.len() as f64 * DIGIT.0 / 2.0;
        let has_room = at - half >= free;
        if has_room {
            free = at + half + DIGIT.1;
        }
        has_room
    };
    names.filter(has_room).map(|(name, at)| (name.as_str(), at)).collect()
}
