//! The short course: fifteen labs as one path.

use lightcone_labs::{SHORT_COURSE, Summary};
use lightcone_web::base::icons::{Sign, icon};
use lightcone_web::base::site::Area;
use lightcone_web::routes::bar::site_bar;
use lightcone_web::routes::lab::place::Place;
use lightcone_web::state::keep;
use yew::prelude::*;

use crate::course::summary_of;
use crate::progress::Progress;
use crate::way::{is_through, resume};

pub const ROUTE: &str = "course";
/// The storage key that is set while *Next lab* follows the short course.
const KEPT: &str = "lightcone.labs.short";

/// The title of each part, and the indices of its labs.
const PARTS: [(&str, std::ops::Range<usize>); 5] = [
    ("What can go wrong", 0..3),
    ("Time and order", 3..6),
    ("Keeping copies", 6..10),
    ("Reaching agreement", 10..14),
    ("In production", 14..15),
];

pub fn set_followed(is_followed: bool) {
    if let Some(store) = keep::browser() {
        // Without storage, the labs follow each other in the order of their chapters.
        let _ = if is_followed { store.set_item(KEPT, "1") } else { store.remove_item(KEPT) };
    }
}

/// Returns the lab's index in the short course, if the reader follows that.
pub fn place_of(id: &str) -> Option<usize> {
    keep::browser()?.get_item(KEPT).ok()??;
    SHORT_COURSE.iter().position(|lab| *lab == id)
}

fn href(lab: &Summary, progress: &Progress) -> String {
    Place::Lab { id: lab.id.clone(), step: resume(lab, &progress.of(&lab.id)) }.fragment()
}

pub fn page(progress: &Progress) -> Html {
    let labs = SHORT_COURSE.into_iter().filter_map(summary_of);
    let open: Vec<_> = labs.filter(|lab| !is_through(lab, &progress.of(&lab.id))).collect();
    let last = open.iter().find(|lab| progress.last().is_some_and(|(id, _)| id == lab.id));
    let next = last.or(open.first()).copied();
    let (total, finished) = (SHORT_COURSE.len(), SHORT_COURSE.len() - open.len());
    let (to, label) = match next {
        Some(lab) if progress.of(&lab.id).seen.is_empty() => {
            (href(lab, progress), format!("Start: {}", lab.title))
        }
        Some(lab) => (href(lab, progress), format!("Continue: {}", lab.title)),
        None => ("#".to_owned(), "You have finished the course. See all labs".to_owned()),
    };
    html! {
        <div key="short" class="home">
            { site_bar(Some(Area::Learn), Html::default()) }
            <main class="home-main short-course">
                <h1>{ "A short course in distributed systems" }</h1>
                <p class="home-lead">{ "Fifteen labs lead from a single message to Paxos, Raft and an outage that feeds itself. You need to know how to program, and nothing else. This browser remembers where you stop." }</p>
                <div class="row">
                    <a class="button strong" href={to}>{ label }{ icon(Sign::Right) }</a>
                    <span class="small">{ format!("{finished} of {total} labs finished") }</span>
                </div>
                { for PARTS.into_iter().map(|(title, places)| html! {
                    <section key={title} aria-label={title}>
                        <h2>{ title }</h2>
                        <ol>{ for places.filter_map(|place| entry(place, next, progress)) }</ol>
                    </section>
                }) }
                <a class="button" href="#">{ "All labs" }</a>
            </main>
        </div>
    }
}

fn entry(place: usize, next: Option<&Summary>, progress: &Progress) -> Option<Html> {
    let lab = summary_of(SHORT_COURSE.get(place)?)?;
    let done = progress.of(&lab.id);
    Some(html! {
        <li key={lab.id.clone()} class={is_through(lab, &done).then_some("finished")} aria-current={(next == Some(lab)).then_some("step")}>
            <span class="path-number" aria-hidden="true">{ place + 1 }</span>
            <h3><a href={href(lab, progress)}>{ &lab.title }</a></h3>
            <p class="card-claim">{ lab.lead() }</p>
            <p class="card-steps small">{ super::card::steps(&done, lab.steps.len()) }</p>
        </li>
    })
}
