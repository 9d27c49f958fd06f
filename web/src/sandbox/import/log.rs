//! The import sheet for a text log: the event expression, a preview on the first lines, and a summary. The whole log is
//! parsed in the background while the sheet is open.

use std::rc::Rc;

use lightcone_formats::import::preview::{self, Line, LineKind};
use lightcone_formats::import::{BadTrace, Recorded};
use yew::platform::spawn_local;
use yew::prelude::*;

use crate::base::dom;
use crate::base::icons::Sign;
use crate::base::parts::button::Button;
use crate::base::parts::pick_list::PickList;
use crate::sandbox::import::job::{How, ReadStatus, use_reading};
use crate::sandbox::import::lines::{legend, lines};
use crate::sandbox::import::open::{Wanted, extent, name_of, use_open};
use crate::sandbox::import::pieces::{Excerpt, excerpt};
use crate::state::actions::{ImportTarget, use_actions};

/// The number of lines in the preview.
pub const SHOWN: usize = 200;
/// The number of context lines before a line that the user jumps to.
const CONTEXT_LINES_BEFORE: u32 = 6;
/// The maximum number of skipped lines that are listed by number.
const MAX_LISTED_SKIPPED_LINES: usize = 12;
/// The debounce delay in ms before the whole log is parsed with a changed expression.
const PARSE_DEBOUNCE_MS: u32 = 300;

#[derive(Clone, Properties, PartialEq)]
pub struct LogProps {
    pub files: Vec<web_sys::File>,
    /// The log's first lines.
    pub head: Excerpt,
    /// The initial (event, delimiter) expressions.
    pub how: (String, String),
    pub goes: ImportTarget,
}

#[component]
pub fn Log(props: &LogProps) -> Html {
    let actions = use_actions();
    let event = use_state_eq(|| props.how.0.clone());
    let delimiter = use_state_eq(|| props.how.1.clone());
    let chosen = use_state_eq(|| 0_usize);
    let second = use_state_eq(|| None::<usize>);
    let shown = use_state_eq(|| (props.head.clone(), None::<u32>));
    let node = use_node_ref();
    use_effect_with((), {
        let node = node.clone();
        move |()| {
            if let Some(view) = node.cast::<web_sys::HtmlElement>() {
                let _ = view.focus();
            }
        }
    });
    let parting = Some((*delimiter).clone()).filter(|delimiter| !delimiter.is_empty());
    let status = use_reading(&props.files, &How::Log((*event).clone(), parting.clone()), PARSE_DEBOUNCE_MS);
    let read = use_memo((shown.0.clone(), (*event).clone(), parting), |(shown, event, parting)| {
        preview::preview(&shown.text, shown.first, event, parting.as_deref())
    });
    let onshow = {
        let (files, set) = (props.files.clone(), shown.setter());
        Callback::from(move |line: u32| {
            let (files, set) = (files.clone(), set.clone());
            spawn_local(async move {
                if let Ok(found) =
                    excerpt(&files, line.saturating_sub(CONTEXT_LINES_BEFORE).max(1), SHOWN).await
                {
                    set.set((found, Some(line)));
                }
            });
        })
    };
    let written =
        |set: UseStateSetter<String>| Callback::from(move |event: InputEvent| set.set(dom::written(&event)));
    let executions = match &*status {
        ReadStatus::Read(read) => read.clone(),
        _ => Rc::default(),
    };
    let name = name(&props.files);
    let (is_opening, onopen) = use_open(&name, props.goes);
    let onopen = {
        let wanted = Wanted { executions: executions.clone(), chosen: *chosen, second: *second };
        onopen.reform(move |_: MouseEvent| wanted.clone())
    };
    let is_wrong = read.is_err().then_some("true");
    let words =
        if props.goes == ImportTarget::Beside { "Compare with the log on the page" } else { "Open as a run" };
    let opening = Button::new(Sign::Go, words, onopen).worded().class("strong");
    html! {
        <div class="file-view log-view" ref={node} tabindex="-1" role="dialog" aria-modal="true" aria-label={format!("Log {name}")} data-sheet="log">
            <header class="file-head">
                <h1>{ name.clone() }</h1>
                <span class="small">{ size(&props.files) }</span>
                <div class="row">
                    { opening.disabled(executions.is_empty() || is_opening).html() }
                    { Button::new(Sign::Cross, "Back to the run", actions.popping(None)).worded().hint("Esc").html() }
                </div>
            </header>
            <div class="log-form">
                <label class="log-field"><span>{ "Expression that finds events" }</span>
                    <input type="text" spellcheck="false" autocomplete="off" aria-invalid={is_wrong} value={(*event).clone()} oninput={written(event.setter())} /></label>
                { expression_picker(&event) }
                <label class="log-field log-parting"><span>{ "What parts executions, if there are several" }</span>
                    <input type="text" spellcheck="false" autocomplete="off" value={(*delimiter).clone()} oninput={written(delimiter.setter())} /></label>
                { execution_picker(&executions, &chosen) }
                if props.goes == ImportTarget::Here { { comparison_picker(&executions, *chosen, &second) } }
            </div>
            <div class="log-told" role="status">{ if is_opening { on_command() } else { outcome(&status, *chosen, &onshow) } }</div>
            { match &*read {
                Ok(read) => html! { <Shown key="lines" read={read.clone()} sought={shown.1} {onshow} /> },
                Err(bad) => html! { <p key="wrong" class="wrong log-wrong" role="alert">{ bad.to_string() }</p> },
            } }
        </div>
    }
}

fn expression_picker(event: &UseStateHandle<String>) -> Html {
    let own: (AttrValue, AttrValue) = ("".into(), "my own expression".into());
    let known = preview::KNOWN.into_iter().map(|(name, event)| (event.into(), name.into()));
    let choices: Vec<(AttrValue, AttrValue)> = std::iter::once(own).chain(known).collect();
    let value = choices.iter().map(|(value, _)| value).find(|value| value.as_str() == event.as_str());
    let value = value.cloned().unwrap_or_default();
    let onpick = {
        let set = event.setter();
        Callback::from(move |event: String| {
            if !event.is_empty() {
                set.set(event);
            }
        })
    };
    html! { <PickList label="Written as" {choices} {value} {onpick} name="form" /> }
}

fn choices(executions: &[Recorded]) -> impl Iterator<Item = (AttrValue, AttrValue)> + '_ {
    executions.iter().enumerate().map(|(index, execution)| {
        let name = name_of(execution, index);
        (index.to_string().into(), format!("{name}: {}", extent(&execution.trace)).into())
    })
}

fn comparison_picker(executions: &[Recorded], chosen: usize, second: &UseStateHandle<Option<usize>>) -> Html {
    if executions.len() < 2 {
        return html! { <span hidden=true /> };
    }
    let none: (AttrValue, AttrValue) = ("".into(), "none".into());
    let others = choices(executions).filter(|(place, _)| *place != chosen.to_string());
    let choices: Vec<_> = std::iter::once(none).chain(others).collect();
    let onpick = {
        let set = second.setter();
        Callback::from(move |place: String| set.set(place.parse().ok()))
    };
    let value =
        second.filter(|&second| second != chosen).map(|second| second.to_string()).unwrap_or_default();
    html! { <PickList label="Compare with" {choices} {value} {onpick} name="second" /> }
}

fn execution_picker(executions: &[Recorded], chosen: &UseStateHandle<usize>) -> Html {
    if executions.len() < 2 {
        return html! { <span hidden=true /> };
    }
    let choices: Vec<_> = choices(executions).collect();
    let onpick = {
        let set = chosen.setter();
        Callback::from(move |place: String| set.set(place.parse().unwrap_or(0)))
    };
    html! { <PickList label="Opens" {choices} value={chosen.to_string()} {onpick} name="execution" /> }
}

fn on_command() -> Html {
    html! { <p key="ordering" class="row"><progress aria-label="Putting it in order" />{ "Putting it in order…" }</p> }
}

fn outcome(status: &ReadStatus, chosen: usize, onshow: &Callback<u32>) -> Html {
    match status {
        ReadStatus::Reading(100) => on_command(),
        ReadStatus::Reading(percent) => html! {
            <p key="under" class="row"><progress max="100" value={percent.to_string()} aria-label="Reading" />{ format!("Reading the whole log: {percent} %") }</p>
        },
        ReadStatus::Refused(bad) => refused(bad, onshow),
        ReadStatus::Read(executions) => {
            let Some(execution) = executions.get(chosen).or(executions.first()) else {
                return Html::default();
            };
            let unread = &execution.unread;
            let events = extent(&execution.trace);
            let words = match unread.len() {
                0 => format!("{events}. Every line was read."),
                1 => format!("{events}. One line holds no event:"),
                count => format!("{events}. {count} lines hold no event:"),
            };
            let more = unread.len().saturating_sub(MAX_LISTED_SKIPPED_LINES);
            html! {
                <p key="read" class="row">
                    <strong>{ words }</strong>
                    { for unread.iter().take(MAX_LISTED_SKIPPED_LINES).map(|&line| to_line(line, onshow)) }
                    <span hidden={more == 0}>{ format!("and {more} more") }</span>
                </p>
            }
        }
    }
}

pub fn refused(bad: &BadTrace, onshow: &Callback<u32>) -> Html {
    html! {
        <p key="refused" class="row wrong" data-refused="">
            <span>{ bad.text.clone() }</span>
            { for bad.line.into_iter().chain(bad.other).map(|line| to_line(line, onshow)) }
        </p>
    }
}

fn to_line(line: u32, onshow: &Callback<u32>) -> Html {
    let onclick = onshow.reform(move |_: MouseEvent| line);
    html! { <button key={line} type="button" class="button small-button" {onclick}>{ format!("line {line}") }</button> }
}

#[derive(Properties, PartialEq)]
struct ShownProps {
    read: Vec<Line>,
    /// The line number to mark and scroll to.
    sought: Option<u32>,
    onshow: Callback<u32>,
}

#[component]
fn Shown(props: &ShownProps) -> Html {
    let node = use_node_ref();
    use_effect_with((props.sought, props.read.first().map(|line| line.number)), {
        let node = node.clone();
        move |_| {
            let list = node.cast::<web_sys::Element>();
            if let Some(line) = list.and_then(|list| list.query_selector("[aria-current]").ok().flatten()) {
                line.scroll_into_view_with_bool(false);
            }
        }
    });
    let unread = props.read.iter().filter(|line| matches!(line.kind, LineKind::Unread(_))).count();
    let (first, last) =
        (props.read.first().map_or(0, |line| line.number), props.read.last().map_or(0, |line| line.number));
    let words = match unread {
        0 => format!("Lines {first} to {last}"),
        _ => format!("Lines {first} to {last}, {unread} of them left out"),
    };
    let start = Button::new(Sign::ToStart, "From the first line", props.onshow.reform(|_| 1)).worded();
    html! {
        <>
            <div class="row log-head">
                <span class="small">{ words }</span>{ legend(&props.read) }
                <span hidden={first <= 1}>{ start.class("quiet").html() }</span>
            </div>
            <div class="log-scroll" ref={node} tabindex="0" role="region" aria-label="Lines of the log">{ lines(&props.read, props.sought) }</div>
        </>
    }
}

pub fn name(files: &[web_sys::File]) -> String {
    let first = files.first().map(|file| file.name()).unwrap_or_default();
    match files.len() {
        0 | 1 => first,
        2 => format!("{first} and another"),
        count => format!("{first} and {} others", count - 1),
    }
}

fn size(files: &[web_sys::File]) -> String {
    let bytes: f64 = files.iter().map(|file| file.size()).sum();
    match bytes {
        ..1e3 => format!("{bytes} bytes"),
        ..1e6 => format!("{:.0} kB", bytes / 1e3),
        _ => format!("{:.1} MB", bytes / 1e6),
    }
}
