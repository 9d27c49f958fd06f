//! A list of the reader's texts in the browser's storage, with buttons to open or remove them.

use js_sys::Date;
use yew::prelude::*;

use crate::base::icons::Sign;
use crate::base::parts::button::Button;
use crate::base::style;
use crate::state::storage::{Store, use_storage};
use crate::state::texts::{self, Kept};

#[derive(Properties, PartialEq)]
pub struct KeptListProps {
    pub label: &'static str,
    pub store: Store,
    /// The text in the editor.
    pub current: AttrValue,
    pub title: Callback<Kept, String>,
    pub onopen: Callback<Kept>,
}

#[component]
pub fn KeptList(props: &KeptListProps) -> Html {
    style::adopt_file("kept_list.css");
    let render = use_storage();
    let group = use_node_ref();
    let kept = texts::all(props.store);

    let row = |kept: &Kept| {
        let title = props.title.emit(kept.clone());
        let open = {
            let kept = kept.clone();
            props.onopen.reform(move |_: MouseEvent| kept.clone())
        };
        let remove = {
            let question = format!("Remove “{title}” ({}) from this browser?", details(kept));
            let (kept, render, group) = (kept.clone(), render.clone(), group.clone());
            Callback::from(move |_| {
                if gloo::dialogs::confirm(&question) {
                    kept.remove();
                    let _ = group.cast::<web_sys::HtmlElement>().map(|group| group.focus());
                    render.force_update();
                }
            })
        };
        html! {
            <li>
                <button type="button" class="button quiet kept-open" aria-current={(*kept.text == *props.current).then_some("true")} onclick={open}>
                    <span>{ title.clone() }</span><span class="small">{ details(kept) }</span>
                </button>
                { Button::new(Sign::Cross, format!("Remove {title}"), remove).class("quiet").html() }
            </li>
        }
    };
    html! {
        <div ref={group.clone()} class="kept-list" role="group" aria-label={props.label} tabindex="-1">
            <ul>{ for kept.iter().map(row) }</ul>
            <p class="small" hidden={!kept.is_empty()}>{ "Nothing yet. This browser keeps what you type, and lists it here." }</p>
        </div>
    }
}

/// The text's length, and the local time of its last change.
fn details(kept: &Kept) -> String {
    let lines = kept.text.lines().count();
    let length = format!("{lines} {}", if lines == 1 { "line" } else { "lines" });
    let Some(changed) = kept.changed() else { return length };

    let date = Date::new(&(changed as f64).into());
    let day = format!("{}-{:02}-{:02}", date.get_full_year(), date.get_month() + 1, date.get_date());
    format!("{length}, {day} {:02}:{:02}", date.get_hours(), date.get_minutes())
}
