//! An open item of a lecture: its text or its settings, beside the picture and the words of one of its steps.

use std::rc::Rc;

use gloo::events::EventListener;
use gloo::timers::callback::Timeout;
use gloo::utils::window;
use lightcone_diagram::Theme;
use lightcone_lectures::{Beat, Content, Item};
use lightcone_web::base::hooks::latest::use_latest;
use lightcone_web::base::icons::Sign;
use lightcone_web::base::parts::button::Button;
use lightcone_web::base::parts::pick_list::PickList;
use lightcone_web::base::task::Task;
use lightcone_web::base::{dom, style};
use lightcone_web::routes::lab::place::Place;
use lightcone_web::sandbox::parts::lines::Lines;
use lightcone_web::sandbox::{moves, sketch};
use lightcone_web::state::preferences::use_dark;
use yew::prelude::*;

use super::deck::{fetch, registry};
use super::editing::Edit;
use crate::base::appearance::use_preferences;
use crate::gallery::picture::fragment_of;
use crate::slide;

/// The pause in typing after which the text is stored and played. Each such change is one step of *Undo*.
const TYPING_MS: u32 = 400;

const SLIDE_EXAMPLES: &[(&str, &str)] = &[
    ("# Quorums", "the heading"),
    ("- A point", "or 1. for a number"),
    ("*why*, **never**", "emphasis"),
    ("`R + W > N`", "code, also between lines of ```"),
    ("say: Let them vote.", "a private note"),
];

#[derive(Properties, PartialEq)]
pub struct Props {
    pub item: Item,
    pub index: usize,
    /// `None` if the lecture cannot be edited.
    pub edit: Option<Callback<Edit>>,
}

/// The steps of the last version of the item that could be played, and what is wrong with the present one.
#[derive(Clone, Default)]
struct Played {
    beats: Rc<[Beat]>,
    error: Option<String>,
    wrong_line: Option<usize>,
}

impl Reducible for Played {
    type Action = Played;

    fn reduce(self: Rc<Self>, next: Played) -> Rc<Self> {
        Rc::new(if next.error.is_some() { Played { beats: self.beats.clone(), ..next } } else { next })
    }
}

async fn play(item: Item) -> Played {
    let lab = fetch(&item).await.map(|known| known.map(|known| known.lab));
    if let Some(mistake) = item.mistake(&registry()).filter(|_| lab.is_ok()) {
        let error = Some(format!("Line {}: {}", mistake.line, mistake.text));
        return Played { error, wrong_line: Some(mistake.line), ..Played::default() };
    }

    match lab.and_then(|lab| item.beats(lab, &registry())) {
        Ok(beats) => Played { beats: beats.into(), ..Played::default() },
        Err(why) => {
            Played { error: Some(format!("This item could not be opened: {why}")), ..Played::default() }
        }
    }
}

#[component]
pub fn ItemEditor(Props { item, index, edit }: &Props) -> Html {
    let played = use_reducer(Played::default);
    use_effect_with(item.clone(), {
        let played = played.dispatcher();
        move |item| {
            let item = item.clone();
            let task = Task::spawn(async move { played.dispatch(play(item).await) });
            move || drop(task)
        }
    });

    let onchange = edit.as_ref().map(|edit| {
        let (index, old) = (*index, item.clone());
        edit.reform(move |new| Edit::Change(index, old.clone(), new))
    });
    let open = match item {
        Item::Lab { lab, steps } => {
            Some((Place::Lab { id: lab.id.clone(), step: steps.start }.fragment(), "Open the lab"))
        }
        _ => fragment_of(item).map(|fragment| (format!("../#{fragment}"), "Open a copy in the sandbox")),
    };
    html! {
        <div class="item-editor">
            <div class="item-source">
                if let Some(onchange) = onchange {
                    { settings(item, &onchange) }
                    if item.text().is_some() {
                        <Text item={item.clone()} {onchange} wrong_line={played.wrong_line} />
                    }
                }
                <p class="wrong" role="status">{ played.error.clone() }</p>
                { open.map(|(href, words)| html! { <a class="small" target={(!href.starts_with('#')).then_some("_blank")} href={href.clone()}>{ words }</a> }) }
            </div>
            <Preview beats={Steps(played.beats.clone())} />
        </div>
    }
}

/// A lab's steps, or the title of an item whose text does not give it.
fn settings(item: &Item, onchange: &Callback<Item>) -> Html {
    match item.clone() {
        Item::Lab { lab, steps } => {
            let step = |(index, step): (usize, &lightcone_labs::Outline)| {
                (
                    AttrValue::from(index.to_string()),
                    AttrValue::from(format!("{}. {}", index + 1, step.title)),
                )
            };
            let choices: Vec<_> = lab.steps.iter().enumerate().map(step).collect();
            let (first, last) = (steps.start, steps.end - 1);
            let picked = |steps: fn(usize, usize, usize) -> (usize, usize)| {
                onchange.reform(move |index: String| {
                    let (first, last) = steps(first, last, index.parse().unwrap_or_default());
                    Item::Lab { lab, steps: first..last + 1 }
                })
            };
            html! {
                <div class="item-steps">
                    <PickList label="First step" choices={choices.clone()} value={first.to_string()} onpick={picked(|_, last, new| (new, last.max(new)))} />
                    <PickList label="Last step" {choices} value={last.to_string()} onpick={picked(|first, _, new| (first.min(new), new))} />
                </div>
            }
        }
        Item::Run { fragment, title } => {
            let rename = onchange.reform(move |title| Item::Run { fragment: fragment.clone(), title });
            html! { <>{ title_field(title, &rename) }<p class="small">{ "This run has no text, so the lecture holds its link." }</p></> }
        }
        Item::Demo { text, title } if !title.is_empty() => {
            title_field(title, &onchange.reform(move |title| Item::Demo { text: text.clone(), title }))
        }
        _ => Html::default(),
    }
}

fn title_field(title: String, rename: &Callback<String>) -> Html {
    html! { <label>{ "Title" }<input value={title} onchange={rename.reform(|event| dom::value(&event))} /></label> }
}

#[derive(Properties, PartialEq)]
struct TextProps {
    item: Item,
    onchange: Callback<Item>,
    wrong_line: Option<usize>,
}

#[component]
fn Text(TextProps { item, onchange, wrong_line }: &TextProps) -> Html {
    let field = use_node_ref();
    // The text that is typed and not yet stored.
    let typed = use_mut_ref(|| None::<String>);
    let render = use_force_update();
    let store = use_latest({
        let (typed, item, onchange) = (typed.clone(), item.clone(), onchange.clone());
        Callback::from(move |()| {
            let Some(text) = typed.take() else { return };
            onchange.emit(match item.clone() {
                Item::Demo { title, .. } => Item::Demo { text, title },
                Item::Sketch(_) => Item::Sketch(text),
                _ => Item::Slide(text),
            });
        })
    });
    let store = Callback::from(move |()| {
        let latest = store.borrow().clone();
        latest.emit(());
    });
    use_effect_with(typed.borrow().clone(), {
        let store = store.clone();
        move |_| {
            let onleave = store.clone();
            let leaving = EventListener::new(&window(), "pagehide", move |_| onleave.emit(()));
            let timer = Timeout::new(TYPING_MS, move || store.emit(()));
            move || drop((leaving, timer))
        }
    });

    let text = typed.borrow().clone().unwrap_or_else(|| item.text().unwrap_or_default().to_owned());
    let ontext = Callback::from(move |text| {
        typed.replace(Some(text));
        render.force_update();
    });
    let (label, examples) = match item {
        Item::Demo { .. } => ("Text of the demo", moves::EXAMPLES),
        Item::Sketch(_) => ("Text of the sketch", sketch::EXAMPLES),
        _ => ("Text of the slide", SLIDE_EXAMPLES),
    };
    style::adopt_file("sketch.css");
    html! {
        <div class="item-text" onfocusout={store.reform(drop)}>
            <Lines {label} {examples} {field} {text} {ontext} lit={None} wrong={Vec::from_iter(*wrong_line)} />
        </div>
    }
}

#[derive(Clone)]
struct Steps(Rc<[Beat]>);

impl PartialEq for Steps {
    fn eq(&self, other: &Steps) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

#[derive(Properties, PartialEq)]
struct PreviewProps {
    beats: Steps,
}

/// Shows a run's last step and a lab's first, until the reader goes to another.
#[component]
fn Preview(PreviewProps { beats: steps }: &PreviewProps) -> Html {
    let beats = &steps.0;
    let chosen = use_state_eq(|| None::<usize>);
    let last = beats.len().saturating_sub(1);
    let index =
        chosen.unwrap_or(if beats.iter().any(|beat| beat.in_lab().is_some()) { 0 } else { last }).min(last);
    let preferences = use_preferences();
    let theme = if use_dark(preferences.shade) { Theme::Dark } else { Theme::Light };
    let picture = use_memo((steps.clone(), index, theme), |_| {
        beats.get(index)?.picture(&registry(), theme).map(|svg| AttrValue::from(dom::svg_address(&svg)))
    });

    let Some(beat) = beats.get(index) else { return html! { <div class="item-preview" /> } };
    let go = |sign, label, to: Option<usize>| {
        let chosen = chosen.setter();
        let to = to.filter(|&to| to <= last);
        Button::new(sign, label, Callback::from(move |_| chosen.set(to))).disabled(to.is_none()).html()
    };
    let notes = if beat.in_lab().is_some() { Vec::new() } else { beat.notes(&[]) };
    html! {
        <div class="item-preview" role="group" aria-label="Preview">
            if let Content::Words(words) = &beat.content {
                <div class="item-slide">{ slide::words(words) }</div>
            } else {
                <img src={(*picture).clone()} alt="The step's picture" hidden={picture.is_none()} />
                <div class="row">
                    { go(Sign::StepBack, "Back a step", index.checked_sub(1)) }
                    { go(Sign::Step, "Next step", Some(index + 1)) }
                    <span class="small">{ format!("{} of {}", index + 1, beats.len()) }</span>
                </div>
                <p>{ beat.sentence() }</p>
            }
            <>{ for notes.iter().map(|note| html! { <p class="small">{ format!("Private note: {note}") }</p> }) }</>
        </div>
    }
}
