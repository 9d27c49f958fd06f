//! The practice page: all topics with the reader's mastery, one topic's drill, a mixed round, and a single question
//! for a class.

mod drilling;
mod figure;
mod round;
mod sheet;
mod single;
mod topics;
mod verdict;

use lightcone_labs::Practice;
use lightcone_web::base::site::Area;
use lightcone_web::routes::bar::site_bar;
use yew::prelude::*;

use self::drilling::{Drilling, WithCode};
use self::round::{Asking, Start};
pub(crate) use self::sheet::QuestionSheet;
use self::topics::Topics;
use super::PracticeStep;
use super::exercise::Practising;
use crate::reader::drill;
use crate::reader::mastery::{Level, Mastery};
use crate::reader::progress::Progress;
use crate::reader::round::levels;
use crate::route::{PRACTICE, QUESTION, REVIEW};

/// The endless questions of a practice step.
pub(crate) fn drill(step: PracticeStep) -> Html {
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
    if let (QUESTION, Ok(practice)) = (area, &practice) {
        return single::page(*practice, number as u32);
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
        Err(_) => across_topics(area, name, progress.clone()),
    };
    html! { <>{ site_bar(Some(Area::Learn), Html::default()) }<main class="home-main practice-page">{ content }</main></> }
}

/// A round, or the list of topics.
fn across_topics(area: &str, name: &str, progress: UseReducerHandle<Progress>) -> Html {
    match (area, name) {
        (REVIEW, "") | (PRACTICE, round::TEN) => html! { <Start {progress} is_review={area == REVIEW} /> },
        (PRACTICE, round::CURRENT) => html! { <Asking {progress} /> },
        _ => html! { <Topics {progress} is_unknown={!name.is_empty()} /> },
    }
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
