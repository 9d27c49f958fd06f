//! Sharing: one section for each way to export a run. First one says what for, then how.

mod browser;
mod copy;
pub mod embed;
mod file;
mod frames;
pub mod link;
mod page;
mod picture;
mod tools;
mod zip;

use yew::prelude::*;

use crate::diagram::plan::Shown;
use crate::hooks::store::Handle;
use crate::icons::Sign;
use crate::lazy;
use crate::parts::button::Button;
use crate::store::look::Look;
use crate::store::work::Work;
use crate::style;

/// What [`SHARE`] is drawn from.
#[derive(Clone, Properties)]
pub struct ShareProps {
    /// The current document.
    pub work: Handle<Work>,
    /// How it is looked at.
    pub look: Handle<Look>,
    /// The diagram on the page.
    pub shown: Shown,
}

impl PartialEq for ShareProps {
    fn eq(&self, other: &ShareProps) -> bool {
        self.work == other.work && self.look == other.look
    }
}

/// What only this sheet shows comes with it.
const CSS: &str = include_str!(concat!(env!("OUT_DIR"), "/share.css"));

lazy::chunk! {
    /// Sharing.
    pub static SHARE: share(ShareProps) = |props| {
        crate::diagram::scene::load();
        html! { <Share ..props.clone() /> }
    };
}

/// A way to share: its sign, its word, and what is shown once it is chosen.
type Section = (Sign, &'static str, fn(ShareProps) -> Html);

/// The sections, the most usual first.
const SECTIONS: &[Section] = &[
    (Sign::Link, "Link", |props| html! { <link::Link ..props /> }),
    (Sign::Copy, "Embed", |props| html! { <embed::Embed ..props /> }),
    (Sign::Eye, "Picture", |props| html! { <picture::Picture ..props /> }),
    (Sign::Go, "Other tools", |props| html! { <tools::Tools ..props /> }),
    (Sign::Folder, "File", |props| html! { <file::File ..props /> }),
];

#[component]
fn Share(props: &ShareProps) -> Html {
    style::adopt(CSS);
    let chosen = use_state_eq(|| 0);
    let choice = |(place, &(sign, word, _)): (usize, &Section)| {
        let chosen = chosen.clone();
        let onclick = Callback::from({
            let chosen = chosen.setter();
            move |_| chosen.set(place)
        });
        html! {
            <li key={word}>{ Button::new(sign, word, onclick).worded().class("quiet").pressed(*chosen == place).html() }</li>
        }
    };
    let (_, word, section) = SECTIONS[*chosen];
    html! {
        <>
            <ul class="share-ways" aria-label="How to share">{ for SECTIONS.iter().enumerate().map(choice) }</ul>
            <section key={word} aria-label={word} data-section={word}>{ section(props.clone()) }</section>
        </>
    }
}
