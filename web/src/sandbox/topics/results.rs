//! Lists the practice, terms, labs, demos, protocols and sections of the manual that a search finds.

use lightcone_labs::glossary;
use lightcone_labs::search::Target;
use lightcone_labs::search::has_all_words;
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement};
use yew::prelude::*;

use super::index::{find_demos, use_index};
use super::row::{link_row, practice_rows, use_opener};
use crate::base::dom;
use crate::base::site::manual::{self, GLOSSARY, use_manual};
use crate::sandbox::sketch;

/// Search terms that match the sketch editor.
const SKETCH_WORDS: [&str; 6] = ["sketches", "drawing", "diagrams", "whiteboard", "mermaid", "plantuml"];
/// The rows that a group shows at first, so that a long group does not bury the others.
const INITIAL_GROUP_ROWS: usize = 4;

#[derive(Properties, PartialEq)]
pub struct Props {
    pub words: String,
}

#[component]
pub fn Results(Props { words }: &Props) -> Html {
    let opener = use_opener();
    let loaded = use_index();
    let (manual, _) = use_manual();

    let hits = loaded.as_ref().map(|loaded| loaded.index.search(words)).unwrap_or_default();
    let rows = |is_wanted: &dyn Fn(Target) -> bool| -> Vec<Html> {
        hits.iter().filter(|hit| is_wanted(hit.target)).map(|hit| opener.row(hit)).collect()
    };
    let demos = find_demos(words);
    let terms = glossary().iter().filter(|term| has_all_words(words, term.names.iter().map(String::as_str)));
    let terms = terms.filter_map(|term| {
        let name = term.names.first()?;
        Some(link_row(name, &term.meaning, manual::href(GLOSSARY, name)))
    });
    let sections = manual.iter().flatten().flat_map(|manual| manual.find(words));
    let is_about_sketches =
        |word: &str| word.len() > 2 && SKETCH_WORDS.iter().any(|known| known.starts_with(word));
    let sketch = words.to_lowercase().split_whitespace().any(is_about_sketches).then(|| {
        let more = "Draw or type a diagram of your own, or paste one from Mermaid or PlantUML.";
        opener.fragment_row("New sketch", more, "sketch", sketch::open_blank)
    });

    // A page from *Save as HTML* has no other pages to link to, so leave out practice, terms and labs.
    let has_site = !dom::is_saved_file();
    let groups: [(&str, Vec<Html>); 8] = [
        ("Practice", if has_site { practice_rows(words) } else { Vec::new() }),
        ("Your own", sketch.into_iter().collect()),
        ("Terms", terms.filter(|_| has_site && !words.trim().is_empty()).collect()),
        ("Labs", rows(&|target| has_site && matches!(target, Target::Lab(_)))),
        ("Demos", demos.iter().map(|demo| opener.demo_row(demo)).collect()),
        ("Timed demos", rows(&|target| matches!(target, Target::Lesson(_) | Target::Scenario { .. }))),
        ("Protocols", rows(&|target| matches!(target, Target::Protocol(_)))),
        ("Manual", sections.map(|found| link_row(&found.title, &found.excerpt, found.href)).collect()),
    ];
    let status = match (groups.iter().all(|(_, rows)| rows.is_empty()), &manual) {
        _ if loaded.is_none() => "Searching…",
        (_, Some(Err(_))) if has_site => "The manual could not be loaded, so it was not searched.",
        (true, None) => "Searching the manual…",
        (true, _) => "Nothing found. Try other words.",
        (false, _) => "",
    };
    html! {
        <div onkeydown={|event| { move_focus(&event); }}>
            <p role="status">{ status }</p>
            <div>{ loaded.map(|loaded| loaded.notice) }</div>
            { for groups.into_iter().map(|(title, rows)| group(title, rows)) }
        </div>
    }
}

fn group(title: &'static str, mut rows: Vec<Html>) -> Html {
    let rest = rows.split_off(rows.len().min(INITIAL_GROUP_ROWS));
    html! {
        <section aria-label={title} hidden={rows.is_empty()}>
            <h3>{ title }</h3>
            <ul>{ for rows }</ul>
            <details hidden={rest.is_empty()}>
                // Stop this click here, because a click that reaches the list closes it.
                <summary onclick={|event: MouseEvent| event.stop_propagation()}>{ format!("{} more", rest.len()) }</summary>
                <ul>{ for rest }</ul>
            </details>
        </section>
    }
}

/// Lets ↓ and ↑ move through the visible rows.
fn move_focus(event: &KeyboardEvent) -> Option<()> {
    let by = match event.key().as_str() {
        "ArrowDown" => 1,
        "ArrowUp" => -1,
        _ => return None,
    };
    event.prevent_default();
    let row = event.target_dyn_into::<Element>()?;
    let visible = ":is(section, [open]) > ul > li > :first-child, details:not([hidden]) > summary";
    let rows = row.closest(".topics").ok()??.query_selector_all(visible).ok()?;
    let index = (0..rows.length()).find(|&index| row.is_same_node(rows.get(index).as_ref()))?;
    rows.get(index.checked_add_signed(by)?)?.dyn_into::<HtmlElement>().ok()?.focus().ok()
}
