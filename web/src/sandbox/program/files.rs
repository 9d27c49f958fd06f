//! The ways to begin, reopen and save a program.

use std::rc::Rc;

use gloo::file::Blob;
use lightcone_exercises::program::{NAMES, Problem};
use lightcone_protocols::javascript::for_maelstrom;
use lightcone_sim::protocol::program;
use yew::prelude::*;

use super::draft::Draft;
use super::stored;
use crate::base::dom;
use crate::base::icons::Sign;
use crate::base::parts::button::Button;
use crate::base::parts::pick_list::PickList;
use crate::sandbox::parts::kept_list::KeptList;
use crate::state::actions::{Actions, use_actions};
use crate::state::doc::OpenDocument;
use crate::state::persistence::use_is_at_risk;
use crate::state::run::protocol;
use crate::state::storage::Store;
use crate::state::texts;

/// The tab *Your programs*.
pub fn panel(actions: &Actions, doc: &OpenDocument, draft: &Draft, problem: Option<&Problem>) -> Html {
    let name = format!("{}-node.js", file_stem(doc, problem));
    let text = draft.text.clone();
    let onsave = Callback::from(move |_| download(&name, &for_maelstrom(&text)));
    let onopen = draft.onopen.reform(|kept| {
        // Opening a program removes this list, so move the focus to the tabs before it is lost.
        dom::focus(".bench-tabs > :first-child");
        kept
    });

    html! {
        <>
            <div class="row">
                <span hidden={actions.config.is_hosted}><NewProtocol /></span>
                { Button::new(Sign::Save, "Save for Maelstrom", onsave).worded().hint("with a wrapper for Node.js").html() }
            </div>
            if !actions.config.is_hosted && actions.config.has_storage {
                <KeptList label="Your programs" store={Store::Programs} current={AttrValue::from(draft.text.clone())} title={Callback::from(stored::title)} {onopen} />
                <Risk />
            }
        </>
    }
}

#[component]
fn Risk() -> Html {
    let is_at_risk = use_is_at_risk(!texts::all(Store::Programs).is_empty());
    html! {
        <p class="small" hidden={!is_at_risk}>
            { "This browser may delete your programs if you stay away for long. “Export progress”, below the " }
            <a href={dom::labs()}>{ "list of labs" }</a>{ ", saves all of them in one file." }
        </p>
    }
}

/// Saves the text as a file that names its exercise.
pub fn saving(doc: &OpenDocument, draft: &Draft, problem: Option<Rc<Problem>>) -> Callback<()> {
    let name = format!("{}.js", file_stem(doc, problem.as_deref()));
    let latest = draft.latest.clone();
    Callback::from(move |()| {
        let text = latest.emit(());
        match &problem {
            Some(problem) => download(&name, &problem.file(&text)),
            None => download(&name, &text),
        }
    })
}

fn file_stem(doc: &OpenDocument, problem: Option<&Problem>) -> String {
    let title = doc.scenario.params.get("title").and_then(|title| title.as_str());
    let title = problem.map_or(title.unwrap_or_default(), |problem| &problem.name).to_lowercase();
    let words: Vec<&str> =
        title.split(|letter: char| !letter.is_alphanumeric()).filter(|word| !word.is_empty()).collect();
    if words.is_empty() { "protocol".to_owned() } else { words.join("-") }
}

fn download(name: &str, text: &str) {
    dom::hand_over(name, Blob::new_with_options(text, Some("text/javascript")));
}

/// The menu of programs to start from: the examples and the exercises.
#[component]
fn NewProtocol() -> Html {
    let actions = use_actions();
    let Some(entry) = protocol(program::NAME) else { return html! { <span /> } };
    let examples = (entry.info.examples)();
    let mut rows = vec![(String::new(), "New protocol…".to_owned(), "")];
    rows.extend(
        examples
            .iter()
            .enumerate()
            .map(|(index, (title, _))| (index.to_string(), (*title).to_owned(), "Start from")),
    );
    let problems = (1..).zip(NAMES.iter().filter_map(|name| Problem::named(name)));
    rows.extend(problems.map(|(number, problem): (usize, _)| {
        (problem.name, format!("{number}. {}", problem.title), "Exercises")
    }));
    let onpick = Callback::from(move |value: String| {
        let example = || Some(examples.get(value.parse::<usize>().ok()?)?.1.clone());
        let exercise = || Problem::named(&value).map(|problem| problem.scenario(entry, &problem.start));
        example().or_else(exercise).into_iter().for_each(|scenario| actions.open_scenario(scenario));
    });
    let groups: Vec<AttrValue> = rows.iter().map(|row| row.2.into()).collect();
    let choices: Vec<(AttrValue, AttrValue)> =
        rows.into_iter().map(|(value, words, _)| (value.into(), words.into())).collect();
    html! { <PickList label="New protocol" labelled={false} {choices} {groups} value="" {onpick} name="new protocol" /> }
}
