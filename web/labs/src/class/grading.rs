//! The table of a class's marks.

use std::cell::Cell as Flag;
use std::rc::Rc;

use gloo::timers::future::TimeoutFuture;
use lightcone_class::{Cell, Grader, Grades, Item, Mark, Subject, Upload};
use lightcone_web::base::dom;
use lightcone_web::base::hooks::reveal::use_reveal;
use lightcone_web::base::icons::{Sign, icon};
use lightcone_web::routes::lab::place::Place;
use lightcone_web::routes::lab::stage;
use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;

use super::exercise::Sheet;
use super::homework::Shared;
use crate::lab::share::with_run;

/// Grading yields to the browser at this interval, so that the page can render.
const SLICE_MS: f64 = 100.0;

#[derive(Properties, PartialEq)]
pub struct Props {
    pub grader: Shared<Grader>,
    pub files: Vec<Shared<Upload>>,
}

#[component]
pub fn Grading(props: &Props) -> Html {
    let grader = &props.grader;
    // The (row, item) indices of the table cell whose exercise is shown in detail.
    let chosen = use_state_eq(|| None::<(usize, usize)>);
    let (done, grades) = use_grades(props, chosen.setter());
    let detail = use_reveal(*chosen, |_, now| now.is_some());
    let Some(grades) = grades else {
        return html! { <p role="status">{ format!("Replaying file {} of {}…", done + 1, props.files.len()) }</p> };
    };
    let export = {
        let (grader, grades) = (grader.clone(), grades.clone());
        move |_| dom::download("grades.csv", &grades.csv(&grader.items))
    };
    let row = |place: usize| {
        let (row, name) = (&grades.rows[place], grades.label(place));
        let cells = grader.items.iter().zip(&row.cells).enumerate().map(|(column, (item, marked))| {
            let chosen = chosen.setter();
            cell(&name, item, marked, Callback::from(move |_| chosen.set(Some((place, column)))))
        });
        html! { <tr><th scope="row" title={row.file.clone()}>{ &name }</th><td>{ row.points() }</td>{ for cells }</tr> }
    };
    let head = |(place, item): (usize, &Item)| html! { <th scope="col" title={item.title.clone()}>{ place + 1 }</th> };
    html! {
        <div>
            <div class="row">
                <span role="status">{ format!("Graded: {}. Choose a cell to see that student's run or answers.", grades.rows.len()) }</span>
                <button type="button" class="button" onclick={export}>{ icon(Sign::Save) }<span>{ "Export CSV" }</span></button>
            </div>
            <ul class="alert refused" aria-label="Not graded" hidden={grades.refused.is_empty()}>
                { for grades.refused.iter().map(|why| html! { <li>{ format!("Not graded: {why}.") }</li> }) }
            </ul>
            <div>{ for grades.warnings().iter().map(|warning| html! { <p class="note">{ format!("{warning}.") }</p> }) }</div>
            <div class="grades" tabindex="0" role="group" aria-label="Marks">
                <table>
                    <thead><tr><th scope="col">{ "Student" }</th><th scope="col">{ format!("Points of {}", grader.items.len()) }</th>{ for grader.items.iter().enumerate().map(head) }</tr></thead>
                    <tbody>{ for (0..grades.rows.len()).map(row) }</tbody>
                </table>
            </div>
            <div ref={detail}>{ chosen.and_then(|chosen| answers(grader, &grades, chosen)) }</div>
            { mistakes(grader, &grades) }
        </div>
    }
}

/// Returns the number of files graded so far, and the grades once all are done.
#[hook]
fn use_grades(props: &Props, chosen: UseStateSetter<Option<(usize, usize)>>) -> (usize, Option<Rc<Grades>>) {
    let state = use_state(|| (0, None));
    let set = state.setter();
    use_effect_with((props.grader.clone(), props.files.clone()), move |input| {
        let ((grader, files), is_wanted) = (input.clone(), Rc::new(Flag::new(true)));
        let goes_on = is_wanted.clone();
        chosen.set(None);
        spawn_local(async move {
            let (mut grades, mut drawn) = (Grades::default(), dom::ms());
            for (done, file) in files.iter().enumerate() {
                if dom::ms() - drawn > SLICE_MS {
                    set.set((done, None));
                    TimeoutFuture::new(0).await;
                    drawn = dom::ms();
                }
                if !goes_on.get() {
                    return;
                }
                grader.grade_upload(&mut grades, file);
            }
            set.set((files.len(), Some(Rc::new(grades))));
        });
        move || is_wanted.set(false)
    });
    (*state).clone()
}

/// Renders one mark. Links open in a new tab, so that the table is not lost.
fn cell(name: &str, item: &Item, cell: &Cell, onclick: Callback<MouseEvent>) -> Html {
    let (class, sign, words) = match &cell.mark {
        Mark::Right => ("right", "✓", "right".to_owned()),
        Mark::Wrong(answer) => ("wrong", "✗", format!("wrong: {answer}")),
        Mark::Missing => return html! { <td><span role="img" aria-label="not tried">{ "·" }</span></td> },
    };
    let label = AttrValue::from(format!("{name}, {}: {words}", item.id));
    let (Subject::Question(id, step) | Subject::Task(id, step)) = &item.subject else {
        return html! { <td {class}><button type="button" title={&label} aria-label={&label} {onclick}>{ sign }</button></td> };
    };
    let place = Place::Lab { id: id.clone(), step: *step };
    let href = match cell.run.as_deref().cloned() {
        Some(run) if item.program().is_some() => super::program::address(run),
        Some(run) => with_run(&place, &stage::whole(run)),
        None => place.fragment(),
    };
    html! { <td {class}><a {href} target="_blank" title={&label} aria-label={&label}>{ sign }</a></td> }
}

fn answers(grader: &Grader, grades: &Grades, (row, item): (usize, usize)) -> Option<Html> {
    let (work, item) = (&grades.rows.get(row)?.work, grader.items.get(item)?);
    let (exercise, answers) =
        (Rc::new(grader.exercise(item, &work.name)?), work.answers.get(&item.id)?.clone());
    Some(html! {
        <section class="chapter" aria-label="Answers">
            <h2>{ format!("{}: {}", work.name, item.title) }</h2>
            <Sheet {exercise} {answers} is_marked=true />
        </section>
    })
}

fn mistakes(grader: &Grader, grades: &Grades) -> Html {
    let line = |(place, item): (usize, &Item)| {
        let common = grades.common_mistakes(place).into_iter();
        html! {
            <li>
                <b>{ &item.title }</b>{ format!(" ({}): {} of {} right", item.id, grades.solved(place), grades.rows.len()) }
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
