//! The reader's next action: start, continue, or retry missed questions.

use lightcone_labs::Summary;
use lightcone_web::base::icons::{Sign, icon};
use lightcone_web::routes::lab::place::Place;
use yew::prelude::*;

use crate::class::repeat_button;
use crate::reader::progress::{Progress, today};
use crate::reader::short;
use crate::reader::standing::tally;
use crate::reader::way::{Course, Onward, due, onward};

/// The maximum number of review questions listed.
const MAX_REVIEW_QUESTIONS: usize = 5;

pub fn way(progress: &Progress) -> Html {
    let course = Course::current(progress);
    let (word, verb, lab, step) = match onward(progress, course) {
        Onward::Start(lab) => ("Start here", "Start", lab, 0),
        Onward::Continue(lab, step) => ("Where you were", "Continue", lab, step),
        Onward::Next(lab) => ("Next lab", "Start", lab, 0),
        Onward::Through => {
            return html! { <div class="way">{ course_end_section(course, progress) }{ missed_practice_section(progress) }{ review_section(progress) }</div> };
        }
    };
    let href = step_href(lab, step);
    let index =
        (step > 0).then(|| format!("Step {} of {}: {}", step + 1, lab.steps.len(), lab.steps[step].title));
    html! {
        <div class="way">
            <section class="way-on" aria-label={word}>
                <p class="way-word">{ word }</p>
                <h2>{ &lab.title }</h2>
                <p>{ index.unwrap_or_else(|| lab.lead().to_owned()) }</p>
                <a class="button strong" {href} aria-label={format!("{verb}: {}", lab.title)}>{ verb }{ icon(Sign::Right) }</a>
            </section>
            { short::is_followed().then(|| short_course(progress)) }
            { missed_practice_section(progress) }{ review_section(progress) }
        </div>
    }
}

fn course_end_section(course: Course, progress: &Progress) -> Html {
    html! {
        <section class="way-on" aria-label="The end">
            <p class="way-word">{ "The end" }</p>
            <h2>{ "What to remember, and where to go next" }</h2>
            <p>{ tally(&course.labs(), progress) }</p>
            <a class="button strong" href={course.end().fragment()}>{ "See the summary" }{ icon(Sign::Right) }</a>
        </section>
    }
}

fn short_course(progress: &Progress) -> Html {
    html! {
        <section aria-label="Your course">
            <p class="way-word">{ "Your course" }</p>
            <h2>{ "The short course" }</h2>
            <p>{ tally(&Course::Short.labs(), progress) }</p>
            <a class="button" href="#course">{ "Back to the course" }</a>
        </section>
    }
}

fn missed_practice_section(progress: &Progress) -> Option<Html> {
    repeat_button(progress, false).map(|button| {
        html! {
            <section class="way-again" aria-label="Missed in practice">
                <p class="way-word">{ "Review" }</p>
                <h2>{ "Missed in practice" }</h2>
                <p>{ "Each case that you missed returns as a fresh question." }</p>
                { button }
            </section>
        }
    })
}

fn step_href(lab: &Summary, step: usize) -> String {
    Place::Lab { id: lab.id.clone(), step }.fragment()
}

fn review_section(progress: &Progress) -> Html {
    let due = due(progress, today());
    let count = due.len();
    if count == 0 {
        return html! { <section hidden=true /> };
    }
    let more = (count > MAX_REVIEW_QUESTIONS)
        .then(|| format!("And {} more after these.", count - MAX_REVIEW_QUESTIONS));
    html! {
        <section class="way-again" aria-label="Review">
            <p class="way-word">{ "Review" }</p>
            <h2>{ if count == 1 { "One question again".to_owned() } else { format!("{count} questions again") } }</h2>
            <p>{ "You got this wrong a few days ago. Try it again." }</p>
            <ul>
                { for due.into_iter().take(MAX_REVIEW_QUESTIONS).map(|(lab, step)| html! {
                    <li key={format!("{} {step}", lab.id)}><a href={step_href(lab, step)}>{ format!("{}: {}", lab.title, lab.steps[step].title) }</a></li>
                }) }
            </ul>
            <p class="small">{ more }</p>
        </section>
    }
}
