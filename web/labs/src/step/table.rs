//! A table whose cells are results of runs. Cells are computed one at a time to keep the page responsive, and clicking
//! one opens its run.

use std::rc::Rc;

use gloo::timers::callback::Timeout;
use lightcone_diagram::chart::Cause;
use lightcone_labs::{Cell, Table as Contents};
use lightcone_sim::Scenario;
use lightcone_web::render::chart::PlotView;
use lightcone_web::state::code;
use yew::prelude::*;

use crate::base::course::LoadedLab;

/// The cell results computed so far, row by row.
type Answers = Vec<Result<String, String>>;

#[derive(Properties, PartialEq)]
pub struct Props {
    pub known: LoadedLab,
    pub step: usize,
    /// The index into the step's tables.
    pub index: usize,
    pub onrun: Callback<Scenario>,
    /// The font size of the table's chart.
    pub text_px: f64,
}

#[component]
pub fn Table(props: &Props) -> Html {
    let answers = use_state(Answers::new);
    let table = table(&props.known, props.step, props.index);
    use_effect_with((props.known.clone(), (props.step, props.index), answers.len()), {
        let answers = answers.clone();
        move |(known, (step, index), done)| {
            let next = self::table(known, *step, *index).is_some_and(|table| *done < table.cells().count());
            // Compute one cell per timeout, so that input is handled in between.
            let (known, step, index) = (known.clone(), *step, *index);
            let later = next.then(|| {
                Timeout::new(0, move || {
                    let cell =
                        self::table(&known, step, index).and_then(|table| table.cells().nth(answers.len()));
                    if let Some((_, _, cell)) = cell {
                        let mut now = (*answers).clone();
                        now.push(cell.answer(&code::loaded()));
                        answers.set(now);
                    }
                })
            });
            move || drop(later)
        }
    });
    let Some(table) = table else { return html! { <figure class="table" /> } };
    let width = table.columns.len();
    let is_done = answers.len() == width * table.rows.len();
    html! {
        <figure class="table" data-computed={if is_done { "all" } else { "some" }}>
            <p class="table-name">{ &table.caption }</p>
            <div class="table-scroll" tabindex="0" role="group" aria-label={table.caption.clone()}>
                <table class={classes!((width > 4).then_some("wide"))} aria-label={table.caption.clone()}>
                    <thead><tr>
                        <th scope="col">{ &table.corner }</th>
                        { for table.columns.iter().map(|name| html! { <th key={name.clone()} scope="col">{ name }</th> }) }
                    </tr></thead>
                    <tbody>
                        { for table.rows.iter().enumerate().map(|(row, of)| html! {
                            <tr key={row.to_string()}>
                                <th scope="row">{ &of.name }</th>
                                { for of.cells.iter().enumerate().map(|(column, cell)| {
                                    let name = format!("{}, {}", of.name, table.columns[column]);
                                    self::cell(column, &name, cell, answers.get(row * width + column), &props.onrun)
                                }) }
                            </tr>
                        }) }
                    </tbody>
                </table>
            </div>
            <div class="table-curve">{ is_done.then(|| curve(table, &answers, &props.onrun, props.text_px)).flatten() }</div>
            <figcaption class="small">{ "Each cell is a run, computed in your browser. Press one to see it." }</figcaption>
        </figure>
    }
}

fn curve(table: &Contents, answers: &Answers, onrun: &Callback<Scenario>, text_px: f64) -> Option<Html> {
    let plot = Rc::new(table.plot(answers)?);
    let runs: Vec<Scenario> =
        table.cells().filter_map(|(.., cell)| Some(cell.cases.first()?.scenario.clone())).collect();
    let onrun = onrun.clone();
    let oncause = Callback::from(move |cause: Cause| {
        runs.get(cause.run).into_iter().for_each(|run| onrun.emit(run.clone()))
    });
    Some(html! { <div class="lab-chart"><PlotView {plot} {oncause} {text_px} /></div> })
}

fn table(known: &LoadedLab, step: usize, index: usize) -> Option<&Contents> {
    known.lab.steps.get(step)?.tables.get(index)
}

fn cell(
    key: usize,
    name: &str,
    cell: &Cell,
    answer: Option<&Result<String, String>>,
    onrun: &Callback<Scenario>,
) -> Html {
    let (text, title) = match answer {
        None => ("…".to_owned(), "Computing this run".to_owned()),
        Some(Ok(text)) => (text.clone(), format!("{name}: see the run")),
        Some(Err(why)) => ("?".to_owned(), why.clone()),
    };
    let onclick = {
        let (scenario, onrun) = (cell.cases.first().map(|case| case.scenario.clone()), onrun.clone());
        Callback::from(move |_: MouseEvent| scenario.iter().for_each(|scenario| onrun.emit(scenario.clone())))
    };
    html! {
        <td key={key.to_string()} class={cell.tone(&text)}>
            <button type="button" class="cell" aria-label={format!("{name}: {text}")} {title} {onclick}>{ text }</button>
        </td>
    }
}

pub fn tables(known: &LoadedLab, step: usize, onrun: &Callback<Scenario>, text_px: f64) -> Html {
    let count = known.lab.steps.get(step).map_or(0, |step| step.tables.len());
    let one = |index: usize| html! { <Table key={format!("{step} {index}")} known={known.clone()} {step} {index} {text_px} onrun={onrun.clone()} /> };
    (0..count).map(one).collect()
}
