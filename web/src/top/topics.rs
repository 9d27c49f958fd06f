//! Finds lessons, protocols and labs by what they teach.

use lightcone_labs::{find_labs, find_lessons, find_protocols};
use lightcone_protocols::all;
use web_sys::HtmlElement;
use yew::prelude::*;

use crate::actions::{Actions, use_actions};
use crate::store::opening::Opening;
use crate::top::teach;
use crate::{dom, lazy};

/// Search terms that match the sketch editor.
const SKETCH_WORDS: [&str; 6] = ["sketches", "drawing", "diagrams", "whiteboard", "mermaid", "plantuml"];

lazy::chunk! {
    pub static TOPICS: topics(()) = |()| html! { <Topics /> };
}

#[component]
fn Topics() -> Html {
    let actions = use_actions();
    let (words, field) = (use_state_eq(String::new), use_node_ref());
    use_effect_with(field.clone(), |field| {
        // Defer focusing the field, because the sheet focuses itself when it opens.
        let field = field.cast::<HtmlElement>();
        yew::platform::spawn_local(async move {
            let _ = field.map(|field| field.focus());
        });
    });
    let oninput = {
        let words = words.setter();
        Callback::from(move |event: InputEvent| words.set(dom::written(&event)))
    };
    html! {
        <div class="topics">
            <input type="text" ref={field} aria-label="Topic" placeholder="fencing, split brain, clock skew…" spellcheck="false" autocomplete="off" {oninput} />
            { found(&actions, &words) }
        </div>
    }
}

fn found(actions: &Actions, words: &str) -> Html {
    let row = |title: &str, more: &str, open: Callback<Actions>| {
        let actions = actions.clone();
        let onclick = Callback::from(move |_: MouseEvent| {
            actions.pop.set(None);
            open.emit(actions.clone());
        });
        html! { <li key={title.to_owned()}><button type="button" {onclick}><b>{ title.to_owned() }</b>{ more.to_owned() }</button></li> }
    };
    let labs = find_labs(words);
    let lessons = find_lessons(words).into_iter().map(|lesson| {
        row(&lesson.title, &lesson.point, Callback::from(|actions| teach::open(&actions, &lesson.name)))
    });
    let protocols = find_protocols(words, &labs, all()).into_iter().map(|entry| {
        let open = |actions: Actions| actions.open.emit(Opening::Link(entry.name.to_owned()));
        row(entry.title, entry.summary, Callback::from(open))
    });
    let labs = labs.iter().map(|lab| {
        html! { <li key={lab.id.clone()}><a href={format!("labs/#{}", lab.id)}><b>{ lab.title.clone() }</b>{ lab.lead().to_owned() }</a></li> }
    });
    let is_about_sketches =
        |word: &str| word.len() > 2 && SKETCH_WORDS.iter().any(|known| known.starts_with(word));
    let sketch = words.to_lowercase().split_whitespace().any(is_about_sketches).then(|| {
        let more = "Draw or type a diagram of your own, or paste one from Mermaid or PlantUML.";
        row("New sketch", more, Callback::from(|actions| crate::sketch::open_blank(&actions)))
    });
    let groups: [(&str, Vec<Html>); 4] = [
        ("Your own", sketch.into_iter().collect()),
        ("Teach this", lessons.collect()),
        ("Protocols", protocols.collect()),
        ("Labs", labs.collect()),
    ];
    let is_empty = groups.iter().all(|(_, rows)| rows.is_empty());
    html! {
        <div>
            <p role="status">{ if is_empty { "Nothing found. Try fewer words." } else { "" } }</p>
            { for groups.into_iter().map(|(title, rows)| html! {
                <section key={title} aria-label={title} hidden={rows.is_empty()}><h3>{ title }</h3><ul>{ for rows }</ul></section>
            }) }
        </div>
    }
}
