//! The table of contents: the list shows one chapter at a time.

use lightcone_labs::{CHAPTERS, course};
use lightcone_protocols::all;
use yew::prelude::*;

use crate::progress::Progress;
use crate::way::{Onward, is_through, onward};

pub const SANDBOXES: &str = "Sandboxes";

/// The chapter to show initially: that of the reader's current or next lab.
pub fn first_chapter(progress: &Progress) -> &'static str {
    match onward(progress) {
        Onward::Start(lab) | Onward::Continue(lab, _) | Onward::Next(lab) => &lab.chapter,
        Onward::Through => CHAPTERS[0],
    }
}

/// Renders a button for each chapter that has labs. Hidden during a search, which covers all chapters.
pub fn contents(chosen: &UseStateHandle<&'static str>, progress: &Progress, is_search: bool) -> Html {
    let entry = |name: &'static str, size: Html| {
        let set = chosen.setter();
        let current = (**chosen == name).then_some("true");
        html! {
            <li key={name}>
                <button type="button" aria-current={current} onclick={move |_| set.set(name)}><strong>{ name }</strong>{ size }</button>
            </li>
        }
    };
    let chapters = CHAPTERS.iter().filter_map(|&name| Some(entry(name, far(name, progress)?)));
    let sandboxes =
        entry(SANDBOXES, html! { <span class="small">{ format!("{} protocols", all().len()) }</span> });
    html! {
        <nav class="contents" aria-label="Chapters" hidden={is_search}>
            <ol>{ for chapters.chain([sandboxes]) }</ol>
        </nav>
    }
}

/// Renders a chapter's count of labs and finished labs. `None` if it has no labs.
fn far(chapter: &str, progress: &Progress) -> Option<Html> {
    let labs = || course().iter().filter(|lab| lab.chapter == chapter);
    let through = labs().filter(|lab| is_through(lab, &progress.of(&lab.id))).count();
    match (through, labs().count()) {
        (_, 0) => None,
        (0, all) => Some(html! { <span class="small">{ format!("{all} labs") }</span> }),
        (through, all) => {
            Some(html! { <span class="small good">{ format!("{through} of {all} labs finished") }</span> })
        }
    }
}
