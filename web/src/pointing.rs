//! Pointing at a phrase of a lab lights its marks in the diagram, and the other way round.
//!
//! The lab and the sandbox in its frame tell each other by messages, because in a sandboxed frame neither can read the
//! other's page. The messages are the page's own, and carry nothing but subjects and their numbers.

use std::rc::Rc;

use gloo::events::EventListener;
use gloo::utils::window;
use lightcone_diagram::Focus;
use lightcone_diagram::focus::Marks;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{Element, Event, HtmlIFrameElement, MessageEvent, Window};
use yew::prelude::*;

use crate::diagram::plan::Plan;
use crate::diagram::{scene, target};
use crate::dom;
use crate::hooks::latest::use_latest;
use crate::store::run::Run;

/// What both kinds of message begin with. The lab's goes on with the number of the phrase that is pointed at, and a line of
/// subjects for each phrase. The sandbox's goes on with the number of the phrase whose mark is pointed at.
const TAG: &str = "lightcone-pointing ";
/// What the sandbox says when it begins to listen.
const HELLO: &str = "hello";
/// What stands between the subjects of a phrase.
const BETWEEN: &str = "\t";
/// The attribute of a lit mark, and of the diagram while it has any.
const LIT: &str = "data-pointed";

fn tell(other: &Window, text: &str) {
    // A window that has gone needs no message.
    let _ = other.post_message(&format!("{TAG}{text}").into(), "*");
}

/// What this window said, if the event is its message.
fn heard(event: &Event, from: &Window) -> Option<String> {
    let event = event.dyn_ref::<MessageEvent>()?;
    let from: &JsValue = from.as_ref();
    let text =
        event.source().filter(|source| JsValue::from(source) == *from).and(event.data().as_string())?;
    text.strip_prefix(TAG).map(str::to_owned)
}

fn number(phrase: Option<usize>) -> String {
    phrase.map(|phrase| phrase.to_string()).unwrap_or_default()
}

/// The lab's side. `frame` is the sandbox's frame, and `phrases` has the subjects of each phrase. The marks of the phrase
/// `pointed` are lit. Returns the phrase whose mark the pointer is on.
#[hook]
pub fn use_phrases(frame: NodeRef, phrases: Vec<Vec<String>>, pointed: Option<usize>) -> Option<usize> {
    let under = use_state_eq(|| None);
    let set = under.setter();
    use_effect_with((frame, phrases, pointed), move |(frame, phrases, pointed)| {
        let lines = phrases.iter().map(|subjects| subjects.join(BETWEEN));
        let text = std::iter::once(number(*pointed)).chain(lines).collect::<Vec<_>>().join("\n");
        let frame = frame.clone();
        let sandbox = move || frame.cast::<HtmlIFrameElement>()?.content_window();
        sandbox().inspect(|sandbox| tell(sandbox, &text));
        set.set(None);
        let listener = EventListener::new(&window(), "message", move |event| {
            let Some(sandbox) = sandbox() else { return };
            match heard(event, &sandbox).as_deref() {
                Some(HELLO) => tell(&sandbox, &text),
                Some(phrase) => set.set(phrase.parse().ok()),
                None => {}
            }
        });
        move || drop(listener)
    });
    *under
}

/// The lab around this page, if there is one. Embedded diagrams have other pages around them, which are told nothing.
fn lab(is_embedded: bool) -> Option<Window> {
    window().parent().ok()?.filter(|_| dom::is_framed() && !is_embedded)
}

/// The sandbox's side, for the element that holds the diagram. `span` is where the phrases' subjects are sought first.
#[hook]
pub fn use_pointing(node: &NodeRef, run: &Run, plan: Option<Plan>, span: Option<Focus>, is_embedded: bool) {
    let told = use_state_eq(String::new);
    let (pointed, phrases) = told.split_once('\n').unwrap_or_default();
    let marks = use_memo((run.clone(), phrases.to_owned(), span), |(run, phrases, span)| {
        let marks = |line: &str| {
            let on: Vec<String> = line.split(BETWEEN).map(str::to_owned).collect();
            let within = Focus { on: on.clone(), ..span.clone().unwrap_or_default() };
            let find = scene::code()?.find;
            find(&*run.session(), &within)
                .or_else(|| find(&*run.session(), &Focus { on, ..Focus::default() }))
        };
        phrases.lines().map(marks).collect::<Vec<_>>()
    });
    let latest = use_latest((run.clone(), marks.clone()));
    let set = told.setter();
    use_effect_with(node.clone(), move |node| {
        let listeners = lab(is_embedded).zip(node.cast::<Element>()).map(|(lab, element)| {
            tell(&lab, HELLO);
            let (from, left) = (lab.clone(), lab.clone());
            let on_message =
                move |event: &Event| heard(event, &from).into_iter().for_each(|text| set.set(text));
            let on_over = move |event: &Event| {
                let (run, marks) = &*latest.borrow();
                if !marks.is_empty() {
                    tell(&lab, &number(phrase_at(event, run, marks)));
                }
            };
            [
                EventListener::new(&window(), "message", on_message),
                EventListener::new(&element, "pointerover", on_over),
                EventListener::new(&element, "pointerleave", move |_| tell(&left, "")),
            ]
        });
        move || drop(listeners)
    });
    let (node, run, pointed) = (node.clone(), run.clone(), pointed.parse::<usize>().ok());
    use_effect_with((plan, pointed, Rc::as_ptr(&marks)), move |_| {
        let marks = pointed.and_then(|pointed| marks.get(pointed)?.as_ref());
        let lit = marks.zip(node.cast()).map(|(marks, element)| light(element, &run, marks));
        move || lit.iter().flatten().for_each(|element| drop(element.remove_attribute(LIT)))
    });
}

/// The first phrase that speaks of the mark under the pointer.
fn phrase_at(event: &Event, run: &Run, phrases: &[Option<Marks>]) -> Option<usize> {
    let target = target::under(event.target(), run.session().trace())?;
    phrases.iter().position(|marks| marks.as_ref().is_some_and(|marks| marks.contains(target)))
}

/// Lights the elements of these marks, and returns all that it has changed.
fn light(diagram: Element, run: &Run, marks: &Marks) -> Vec<Element> {
    let session = run.session();
    let is_meant = |element: &Element| {
        let text = element.get_attribute(target::ATTRIBUTE).unwrap_or_default();
        target::from_text(&text, session.trace()).is_some_and(|target| marks.contains(target))
    };
    let all = diagram.query_selector_all("svg.body [data-target]").ok();
    let all =
        all.iter().flat_map(|all| (0..all.length()).filter_map(|place| all.item(place)?.dyn_into().ok()));
    let mut lit: Vec<Element> = all.filter(is_meant).collect();
    if !lit.is_empty() {
        lit.push(diagram);
    }
    lit.iter().for_each(|element| drop(element.set_attribute(LIT, "")));
    lit
}
