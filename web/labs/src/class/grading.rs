//! The table of a class's marks.

use std::rc::Rc;

use lightcone_exercises::program::CaseReport;
use lightcone_exercises::{Cell, Grader, Grades, Item, Mark, PartScore, Points, Score, Subject, Upload};
use lightcone_web::base::dom;
use lightcone_web::base::hooks::reveal::use_reveal;
use lightcone_web::base::icons::{Sign, icon};
use lightcone_web::routes::lab::place::Place;
use lightcone_web::routes::lab::stage;
use lightcone_web::sandbox::puzzle;
use yew::prelude::*;

use super::exercise::Sheet;
use super::homework::Shared;
use super::marking::{State, Table, use_marking};
use super::practice::QuestionSheet;
use crate::route::PROGRAM;

#[derive(Properties, PartialEq)]
pub struct Props {
    pub grader: Shared<Grader>,
    pub files: Vec<Shared<Upload>>,
}

#[component]
pub(crate) fn Grading(props: &Props) -> Html {
    let grader = &props.grader;
    // The (row, item) indices of the table cell whose exercise or program is shown in detail.
    let chosen = use_state_eq(|| None::<(usize, usize)>);
    let state = use_marking(grader, &props.files);
    let choose = chosen.setter();
    use_effect_with((grader.clone(), props.files.clone()), move |_| choose.set(None));
    let detail = use_reveal(*chosen, |_, now| now.is_some());
    let table = match &*state {
        State::Done(table) => table,
        State::Busy { files, words } => return progress(*files, props.files.len(), words),
    };

    let grades = &table.grades;
    let export = {
        let grader = grader.clone();
        let table = table.clone();
        move |_| dom::download("grades.csv", &grader.csv(&table.grades))
    };
    let row = |(index, scores): (usize, &Vec<Score>)| {
        let row = &grades.rows[index];
        let name = grades.label(index);
        let earned: Points = scores.iter().map(|score| score.earned).sum();
        let cells = grader.items.iter().zip(&row.cells).enumerate().map(|(column, (item, marked))| {
            let chosen = chosen.setter();
            let score = (grader.assignment.version > 1).then_some(&scores[column]);
            let address = table.addresses[index][column].clone();
            cell(
                &name,
                item,
                marked,
                score,
                address,
                Callback::from(move |_| chosen.set(Some((index, column)))),
            )
        });
        html! { <tr><th scope="row" title={row.file.clone()}>{ &name }</th><td>{ earned.to_string() }</td>{ for cells }</tr> }
    };
    let head = |(index, item): (usize, &Item)| {
        let possible = (grader.assignment.version > 1)
            .then(|| html! { <div class="small worth">{ format!("max. {}", grader.possible(item)) }</div> });
        html! { <th scope="col" title={item.title.clone()}>{ index + 1 }{ possible }</th> }
    };
    html! {
        <div>
            <div class="row">
                <span role="status">{ format!("Graded: {}. Choose a cell to see that student's run or answers.", grades.rows.len()) }</span>
                <button type="button" class="button" onclick={export}>{ icon(Sign::Save) }<span>{ "Export CSV" }</span></button>
            </div>
            <ul class="alert refused" aria-label="Not graded" hidden={grades.refused.is_empty()}>
                { for grades.refused.iter().map(|why| html! { <li>{ format!("Not graded: {why}.") }</li> }) }
            </ul>
            <div>{ for grades.warnings().iter().chain(&table.undecided).map(|warning| html! { <p class="note">{ format!("{warning}.") }</p> }) }</div>
            <div class="grades" tabindex="0" role="group" aria-label="Marks">
                <table>
                    <thead><tr><th scope="col">{ "Student" }</th><th scope="col">{ format!("Points of {}", grader.total()) }</th>{ for grader.items.iter().enumerate().map(head) }</tr></thead>
                    <tbody>{ for table.scores.iter().enumerate().map(row) }</tbody>
                </table>
            </div>
            <div ref={detail}>{ chosen.and_then(|chosen| answers(grader, grades, chosen).or_else(|| parts(grader, table, chosen))) }</div>
            { mistakes(grader, grades) }
        </div>
    }
}

fn progress(done: f64, all: usize, words: &str) -> Html {
    html! {
        <section aria-label="Progress">
            <p role="status">{ format!("Replaying file {} of {all}…", (done as usize + 1).min(all)) }</p>
            <progress aria-label="Graded files" value={done.to_string()} max={all.to_string()} />
            <p class="small">{ words }</p>
        </section>
    }
}

/// Renders one mark, as points if it has a score. Links open in a new tab, so that the table is not lost.
fn cell(
    name: &str,
    item: &Item,
    cell: &Cell,
    score: Option<&Score>,
    address: Option<AttrValue>,
    onclick: Callback<MouseEvent>,
) -> Html {
    let (class, sign, words) = match &cell.mark {
        Mark::Right => ("right", "✓", "right".to_owned()),
        Mark::Wrong(answer) if score.is_some_and(|score| score.earned > Points::default()) => {
            ("partly", "✗", format!("partly right: {answer}"))
        }
        Mark::Wrong(answer) => ("wrong", "✗", format!("wrong: {answer}")),
        Mark::Missing => return html! { <td><span role="img" aria-label="not tried">{ "·" }</span></td> },
    };
    let sign = score.map_or(sign.to_owned(), |score| score.earned.to_string());
    let points = score.map(|score| format!("{} of {}, ", score.earned, score.possible)).unwrap_or_default();
    let label = AttrValue::from(format!("{name}, {}: {points}{words}", item.id));

    let parts = score.map_or(&[][..], |score| &score.parts);
    match address.filter(|_| parts.is_empty()) {
        Some(href) => {
            html! { <td {class}><a {href} target="_blank" title={&label} aria-label={&label}>{ sign }</a></td> }
        }
        None => {
            let signs = parts.iter().map(|part| part_sign(part.report.has_failed()));
            html! { <td {class}><button type="button" title={&label} aria-label={&label} {onclick}>{ sign }{ for signs }</button></td> }
        }
    }
}

/// The address of a student's run, or else that of the item. `None` for an exercise, which has no run.
pub(super) fn address(item: &Item, cell: &Cell) -> Option<AttrValue> {
    let run = cell.run.as_deref().cloned();
    let address = match &item.subject {
        Subject::Question(id, step) | Subject::Task(id, step) => {
            let place = Place::Lab { id: id.clone(), step: *step };
            run.map_or_else(|| place.fragment(), |run| place.with_run(&stage::whole(run)))
        }
        Subject::Program(name) => run.map_or_else(|| format!("#{PROGRAM}{name}"), super::program::address),
        Subject::Puzzle(name) => {
            run.map_or_else(|| format!("#{}/{name}", puzzle::ROUTE), super::program::address)
        }
        Subject::Exercise(_) => return None,
    };
    Some(address.into())
}

fn part_sign(has_failed: bool) -> Html {
    html! { <span class={classes!("part-sign", has_failed.then_some("failed"))}>{ if has_failed { "✗" } else { "✓" } }</span> }
}

/// Renders a student's points in each part of a programming exercise, and the verdict on each test case.
fn parts(grader: &Grader, table: &Table, (row, item): (usize, usize)) -> Option<Html> {
    let score = table.scores.get(row)?.get(item)?;
    let run = table.grades.rows[row].cells[item].run.as_deref().cloned();
    let link = run.map(|run| html! { <a href={super::program::address(run)} target="_blank">{ "Open the program and its run" }</a> });

    let case = |CaseReport { name, is_hidden, verdict, .. }: &CaseReport| {
        let hidden = if *is_hidden { " (hidden)" } else { "" };
        html! { <li>{ format!("{name}{hidden}: {}. {}", verdict.word(), verdict.sentence()) }</li> }
    };
    let part = |PartScore { earned, possible, report, .. }: &PartScore| {
        html! {
            <li>
                <b>{ format!("{}: {earned} of {possible}", report.name) }</b>{ part_sign(report.has_failed()) }
                <ul>{ for report.cases.iter().map(case) }</ul>
            </li>
        }
    };
    Some(html! {
        <section class="chapter" aria-label="Parts">
            <h2>{ format!("{}: {}", table.grades.label(row), grader.items.get(item)?.title) }</h2>
            <ul class="assigned">{ for score.parts.iter().map(part) }</ul>
            <div class="row">{ link }</div>
        </section>
    })
}

fn answers(grader: &Grader, grades: &Grades, (row, item): (usize, usize)) -> Option<Html> {
    let (work, item) = (&grades.rows.get(row)?.work, grader.items.get(item)?);
    let answers = work.answers.get(&item.id)?.clone();
    let sheet = match grader.question(item, &work.name).map(Rc::new) {
        Some(question) => html! { <QuestionSheet {question} {answers} is_marked=true /> },
        None => {
            html! { <Sheet exercise={Rc::new(grader.exercise(item, &work.name)?)} {answers} is_marked=true /> }
        }
    };
    Some(html! {
        <section class="chapter" aria-label="Answers">
            <h2>{ format!("{}: {}", work.name, item.title) }</h2>
            { sheet }
        </section>
    })
}

fn mistakes(grader: &Grader, grades: &Grades) -> Html {
    let line = |(index, item): (usize, &Item)| {
        let common = grades.common_mistakes(index).into_iter();
        html! {
            <li>
                <b>{ &item.title }</b>{ format!(" ({}): {} of {} right", item.id, grades.solved(index), grades.rows.len()) }
                <ul>{ for common.map(|(answer, count)| html! { <li>{ format!("{count} × {answer}") }</li> }) }</ul>
            </li>
        }
    };
    html! {
        <section class="chapter" aria-label="Common wrong answers">
            <h2>{ "The columns, and common wrong answers" }</h2>
            <ol class="assigned">{ for grader.items.iter().enumerate().map(line) }</ol>
        </section>
    }
}
