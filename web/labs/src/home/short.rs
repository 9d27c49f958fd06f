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
use crate::standing::{Standing, tally};
use crate::way::{self, Course, href, is_through};

pub const ROUTE: &str = "course";
/// The storage key that is "1" while the reader follows the short course. Each tab has its own value, so that another tab cannot
/// change it. A fresh tab starts with the value in local storage.
const KEPT: &str = "lightcone.labs.short";

/// The title of each part, and the indices of its labs.
pub(crate) const PARTS: [(&str, std::ops::Range<usize>); 5] = [
    ("What can go wrong", 0..3),
    ("Time and order", 3..6),
    ("Keeping copies", 6..10),
    ("Reaching agreement", 10..14),
    ("In production", 14..15),
];

/// Joins or leaves the short course after a navigation. A look at another lab or page is a side trip: the reader leaves
/// only by going on from the end of such a lab to its next one.
pub fn follow(from: &Place, to: &Place) {
    let Place::Lab { id, .. } = to else { return };
    if leaves(from, to) {
        set_followed(false);
    } else if id == ROUTE || place_of(id).is_some() {
        set_followed(true);
    }
}

fn leaves(from: &Place, to: &Place) -> bool {
    let Place::Lab { id, step } = from else { return false };
    let is_last_step = summary_of(id).is_some_and(|lab| step + 1 >= lab.steps.len());
    is_last_step && !Course::Short.has(id) && way::after(id) == *to
}

pub(super) fn is_followed() -> bool {
    let kept = keep::get(KEPT).or_else(|| keep::browser()?.get_item(KEPT).ok()?);
    kept.as_deref() == Some("1")
}

fn set_followed(is_followed: bool) {
    keep::set(KEPT, if is_followed { "1" } else { "0" });
    if let Some(store) = keep::browser() {
        // Without storage, the labs follow each other in the order of their chapters.
        let _ = if is_followed { store.set_item(KEPT, "1") } else { store.remove_item(KEPT) };
    }
}

/// Returns the lab's index in the short course, if the reader follows that.
pub fn place_of(id: &str) -> Option<usize> {
    SHORT_COURSE.iter().position(|lab| *lab == id).filter(|_| is_followed())
}

pub fn page(progress: &Progress) -> Html {
    let labs = Course::Short.labs();
    let open: Vec<_> = labs.iter().copied().filter(|lab| !is_through(lab, &progress.of(&lab.id))).collect();
    let last = open.iter().find(|lab| progress.last().is_some_and(|(id, _)| id == lab.id));
    let next = last.or(open.first()).copied();
    let (to, label) = match next {
        Some(lab) if progress.of(&lab.id).seen.is_empty() => {
            (href(lab, progress), format!("Start: {}", lab.title))
        }
        Some(lab) => (href(lab, progress), format!("Continue: {}", lab.title)),
        None => (Course::Short.end().fragment(), "You have finished the course. See its summary".to_owned()),
    };
    html! {
        <div key="short" class="home">
            { site_bar(Some(Area::Learn), Html::default()) }
            <main class="home-main short-course">
                <h1>{ "A short course in distributed systems" }</h1>
                <p class="home-lead">{ "Fifteen labs lead from a single message to Paxos, Raft and an outage that feeds itself. You need to know how to program, and nothing else. This browser remembers where you stop." }</p>
                <div class="row">
                    <a class="button strong" href={to}>{ label }{ icon(Sign::Right) }</a>
                    <span class="small">{ tally(&labs, progress) }</span>
                </div>
                { for PARTS.into_iter().map(|(title, places)| html! {
                    <section key={title} aria-label={title}>
                        <h2>{ title }</h2>
                        <ol>{ for places.filter_map(|place| entry(place, next, progress)) }</ol>
                    </section>
                }) }
                <div class="row">
                    <a class="button" href={Course::Short.end().fragment()}>{ "Summary and missed questions" }</a>
                    <a class="button" href="#">{ "All labs" }</a>
                </div>
            </main>
        </div>
    }
}

fn entry(place: usize, next: Option<&Summary>, progress: &Progress) -> Option<Html> {
    let lab = summary_of(SHORT_COURSE.get(place)?)?;
    let done = progress.of(&lab.id);
    Some(html! {
        <li key={lab.id.clone()} class={Standing::of(lab, &done).class()} aria-current={(next == Some(lab)).then_some("step")}>
            <span class="path-number" aria-hidden="true">{ place + 1 }</span>
            <h3><a href={href(lab, progress)}>{ &lab.title }</a></h3>
            <p class="card-claim">{ lab.lead() }</p>
            { super::card::progress(lab, &done) }
        </li>
    })
}
