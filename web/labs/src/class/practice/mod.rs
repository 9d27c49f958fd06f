//! The practice page: all topics with the reader's mastery, one topic's drill, and a single question for a class.

mod drilling;
mod sheet;
mod single;
mod verdict;

use lightcone_class::Practice;
use lightcone_class::question::cases;
use lightcone_web::base::icons::{Sign, icon};
use lightcone_web::base::site::Area;
use lightcone_web::routes::bar::site_bar;
use yew::prelude::*;

use self::drilling::{Drilling, WithCode};
pub use self::sheet::QuestionSheet;
use super::PracticeStep;
use super::exercise::Practising;
use crate::reader::drill;
use crate::reader::mastery::{Level, Mastery, SKETCH};
use crate::reader::progress::Progress;
use crate::route::{PRACTICE, QUESTION, REVIEW};

/// The endless questions of a practice step.
pub fn drill(step: PracticeStep) -> Html {
    match step.practice.topic() {
        Some(topic) => html! { <WithCode key={topic.name()} {topic}><Drilling {topic} {step} /></WithCode> },
        None => html! { <Practising ..step /> },
    }
}

/// Renders the practice page. `number` is the number at the end of the URL, or 1 without one. It is the seed of a
/// single fixed question.
pub fn page(route: &str, number: usize, progress: &UseReducerHandle<Progress>) -> Html {
    let (area, name) = route.split_once('/').unwrap_or((route, ""));
    let practice = Practice::named(name, None);
    if let Some(topic) = practice.as_ref().ok().and_then(|it| it.topic()).filter(|_| area == QUESTION) {
        return html! { <WithCode {topic}><single::Single key={number} {topic} seed={number as u32} /></WithCode> };
    }

    let content = match practice {
        Ok(practice) => {
            let step = PracticeStep::saved_in(progress, drill::key(area, 0, practice), practice);
            html! {
                <>
                    <div class="topic-top"><h1>{ practice.title() }</h1><a href={format!("#{PRACTICE}")}>{ "All topics" }</a></div>
                    { drill(PracticeStep { is_review: area == REVIEW, ..step }) }
                </>
            }
        }
        Err(_) => topics(progress.mastery(), !name.is_empty()),
    };
    html! { <>{ site_bar(Some(Area::Learn), Html::default()) }<main class="home-main practice-page">{ content }</main></> }
}

fn topics(mastery: &Mastery, is_unknown: bool) -> Html {
    html! {
        <>
            <div class="strange" role="status">{ is_unknown.then(|| html! { <p>{ "There is no such topic. Choose one from the list." }</p> }) }</div>
            <h1>{ "Practice" }</h1>
            <p class="home-lead">{ "You are the node: say what it does, or judge the state of all servers. Every question is fresh, and the simulator marks it. A case that you miss returns until you get it right twice." }</p>
            <ul class="practice-topics">{ for Practice::all().map(|practice| topic(practice, mastery)) }</ul>
        </>
    }
}

fn topic(practice: Practice, mastery: &Mastery) -> Html {
    let levels = levels(practice, mastery);
    let case = |&(name, level): &(&'static str, Level)| match level {
        Level::Mastered => {
            html! { <li class="right">{ icon(Sign::Check) }{ name }<span class="unseen">{ ": mastered" }</span></li> }
        }
        Level::Missed => {
            html! { <li class="wrong">{ icon(Sign::Cross) }{ name }<span class="unseen">{ ": missed" }</span></li> }
        }
        Level::Untried => html! { <li>{ name }</li> },
    };
    html! {
        <li class={levels.iter().all(|it| it.1 == Level::Mastered).then_some("mastered")}>
            <h2><a href={format!("#{PRACTICE}/{}", practice.name())}>{ practice.title() }</a></h2>
            <details><summary>{ tally(practice, mastery) }</summary><ul>{ for levels.iter().map(case) }</ul></details>
        </li>
    }
}

/// The reader's level in each distinct case of the exercise.
fn levels(practice: Practice, mastery: &Mastery) -> Vec<(&'static str, Level)> {
    let names = practice.topic().map_or(vec![SKETCH], cases);
    let distinct = names.iter().enumerate().filter(|(place, name)| !names[..*place].contains(name));
    distinct.map(|(_, &name)| (name, mastery.level(practice, name))).collect()
}

fn tally(practice: Practice, mastery: &Mastery) -> String {
    let levels = levels(practice, mastery);
    let count = |level| levels.iter().filter(|it| it.1 == level).count();
    let mastered = format!("{} of {} mastered", count(Level::Mastered), levels.len());
    match count(Level::Missed) {
        0 => mastered,
        missed => format!("{mastered}, {missed} to repeat"),
    }
}
