//! Lists the topics by chapter, with the reader's mastery, and lets the reader choose those of a round.

use lightcone_labs::{CHAPTERS, Practice};
use lightcone_web::base::icons::{Sign, icon};
use lightcone_web::state::storage::{Store, use_storage};
use yew::prelude::*;

use super::round::{CURRENT, TEN};
use super::{levels, tally};
use crate::base::course::summary_of;
use crate::class::repeat_button;
use crate::reader::mastery::{Level, Mastery};
use crate::reader::progress::Progress;
use crate::reader::round::Round;
use crate::route::PRACTICE;

/// The topics that the reader has ticked. The default is every chapter in which the reader has opened a lab,
/// or else all chapters.
pub fn chosen(progress: &Progress) -> Vec<Practice> {
    if let Some(names) = Store::ChosenTopics.get() {
        return Practice::all().filter(|it| names.split(' ').any(|name| name == it.name())).collect();
    }

    let chapters: Vec<_> = progress.labs().filter_map(summary_of).map(|lab| lab.chapter.as_str()).collect();
    let begun: Vec<_> = Practice::all().filter(|it| chapters.contains(&it.chapter())).collect();
    if begun.is_empty() { Practice::all().collect() } else { begun }
}

#[derive(Clone)]
struct Choice {
    ticked: Vec<Practice>,
    render: UseForceUpdateHandle,
}

#[derive(Properties, PartialEq)]
pub struct Props {
    pub progress: UseReducerHandle<Progress>,
    /// Whether the address names a topic that does not exist.
    pub is_unknown: bool,
}

#[component]
pub fn Topics(Props { progress, is_unknown }: &Props) -> Html {
    let render = use_storage();
    let choice = Choice { ticked: chosen(progress), render };
    let all: Vec<_> = Practice::all().collect();
    let unfinished = Round::recall().and_then(|round| round.position());
    let class = classes!("button", unfinished.is_none().then_some("strong"));

    html! {
        <>
            <div class="strange" role="status">{ is_unknown.then(|| html! { <p>{ "There is no such topic. Choose one from the list." }</p> }) }</div>
            <h1>{ "Practice" }</h1>
            <p class="home-lead">{ "Fresh exam questions, marked by the simulator. Tick the topics for ten mixed questions, or open a topic to practise it alone." }</p>
            <div class="row practice-start">
                if let Some(position) = unfinished {
                    <a class="button strong" href={format!("#{PRACTICE}/{CURRENT}")}>{ format!("Continue at {position}") }</a>
                }
                if choice.ticked.is_empty() {
                    <button type="button" {class} disabled=true>{ "Ten questions" }</button>
                } else {
                    <a {class} href={format!("#{PRACTICE}/{TEN}")}>{ "Ten questions" }</a>
                }
                { repeat_button(progress, false) }
                <label>{ checkbox(&all, "All topics", &choice) }{ "All topics" }</label>
                <span class="small" role="status">{ format!("{} of {} ticked", choice.ticked.len(), all.len()) }</span>
            </div>
            <div class="practice-chapters">{ for CHAPTERS.iter().filter_map(|name| chapter(name, &choice, progress.mastery())) }</div>
        </>
    }
}

/// Ticks all of `topics`, or clears them if all are ticked.
fn checkbox(topics: &[Practice], label: &'static str, choice: &Choice) -> Html {
    let ticked = topics.iter().filter(|it| choice.ticked.contains(it)).count();
    let checked = ticked == topics.len();

    let (topics, choice) = (topics.to_vec(), choice.clone());
    let onchange = move |_| {
        let is_ticked =
            |it: &Practice| if topics.contains(it) { !checked } else { choice.ticked.contains(it) };
        let names: Vec<_> = Practice::all().filter(is_ticked).map(Practice::name).collect();
        Store::ChosenTopics.set(&names.join(" "));
        choice.render.force_update();
    };
    html! { <input type="checkbox" aria-label={label} {checked} ~indeterminate={ticked > 0 && !checked} {onchange} /> }
}

fn chapter(name: &'static str, choice: &Choice, mastery: &Mastery) -> Option<Html> {
    let mut topics: Vec<_> = Practice::all().filter(|it| it.chapter() == name).collect();
    // The exercises on a sketch are a chapter's basics, so they come first.
    topics.sort_by_key(|it| it.topic().is_some());

    (!topics.is_empty()).then(|| {
        html! {
            <section>
                <h2><label>{ checkbox(&topics, name, choice) }{ name }</label></h2>
                <ul>{ for topics.iter().map(|&practice| topic(practice, choice, mastery)) }</ul>
            </section>
        }
    })
}

fn topic(practice: Practice, choice: &Choice, mastery: &Mastery) -> Html {
    let levels = levels(practice, mastery);
    let count = |level| levels.iter().filter(|it| it.1 == level).count();
    let (mastered, missed) = (count(Level::Mastered), count(Level::Missed));
    let tally = tally(practice, mastery);

    html! {
        <li>
            <label>{ checkbox(&[practice], practice.title(), choice) }</label>
            <a href={format!("#{PRACTICE}/{}", practice.name())}>{ practice.title() }</a>
            <details>
                <summary title={tally.clone()}>
                    <span class="unseen">{ format!("{}: {tally}", practice.title()) }</span>
                    if missed > 0 {
                        <span class="wrong" aria-hidden="true">{ icon(Sign::Cross) }{ missed }</span>
                    }
                    <span class={(mastered > 0).then_some("right")} aria-hidden="true">
                        { (mastered == levels.len()).then(|| icon(Sign::Check)) }{ format!("{mastered}/{}", levels.len()) }
                    </span>
                    { icon(Sign::Down) }
                </summary>
                <p class="small">{ tally }</p>
                <ul>{ for levels.iter().map(case) }</ul>
            </details>
        </li>
    }
}

fn case(&(name, level): &(&'static str, Level)) -> Html {
    match level {
        Level::Mastered => {
            html! { <li class="right">{ icon(Sign::Check) }{ name }<span class="unseen">{ ": mastered" }</span></li> }
        }
        Level::Missed => {
            html! { <li class="wrong">{ icon(Sign::Cross) }{ name }<span class="unseen">{ ": missed" }</span></li> }
        }
        Level::Begun => html! { <li>{ icon(Sign::Half) }{ name }{ " (right so far)" }</li> },
        Level::Untried => html! { <li>{ name }</li> },
    }
}
