//! The text in the editor, which may be ahead of the run's program, and the copies that the browser keeps.

use std::rc::Rc;

use gloo::events::EventListener;
use gloo::timers::callback::Timeout;
use gloo::utils::window;
use lightcone_class::program::{NAMES, Problem};
use lightcone_sim::program::{self, SOURCE};
use yew::prelude::*;

use crate::state::actions::Actions;
use crate::state::keep;
use crate::state::run::{fitted, protocol};
use crate::state::work::Work;

/// The pause in typing after which the run is computed again.
const TYPING_MS: u32 = 120;
/// Stands for the last program outside any exercise, in the place of an exercise's name.
const FREE: &str = "";

fn key(exercise: &str) -> String {
    format!("lightcone.program.{exercise}")
}

/// The text that this browser keeps for an exercise. A hand-in holds it.
pub fn saved_exercise(name: &str) -> Option<String> {
    keep::browser()?.get_item(&key(name)).ok()?
}

pub fn last_program() -> Option<String> {
    saved_exercise(FREE)
}

fn save(exercise: &str, text: &str) -> bool {
    keep::browser().is_some_and(|storage| storage.set_item(&key(exercise), text).is_ok())
}

pub fn forget_exercises() {
    for (storage, name) in
        keep::browser().iter().flat_map(|storage| NAMES.iter().map(move |name| (storage, name)))
    {
        let _ = storage.remove_item(&key(name));
    }
}

#[derive(Clone, PartialEq)]
pub struct Draft {
    pub text: Rc<str>,
    /// The reason why the text does not run.
    pub error: Option<Rc<str>>,
    /// The text that the browser keeps for this exercise, if it is another: from another tab, or because a link was opened.
    pub other: Option<Rc<str>>,
    pub is_unsaved: bool,
    pub ontext: Callback<String>,
    /// Replaces the kept text by this one.
    pub onkeep: Callback<MouseEvent>,
}

/// Makes a text the run's program, and keeps the faults and the playhead.
fn apply(actions: &Actions, text: &str) -> Result<(), String> {
    let mut scenario = (*actions.work.get().scenario).clone();
    if program::source(&scenario).is_none_or(|source| source == text) {
        return Ok(());
    }
    scenario.params.insert(SOURCE.to_owned(), text.into());
    let scenario = fitted(scenario);
    protocol(program::NAME)
        .map(|entry| (entry.start)(scenario.clone()))
        .transpose()
        .map_err(|bad| bad.to_string())?;
    actions.apply(scenario);
    Ok(())
}

/// While the text is wrong, the last good run stays. The tab keeps such a text over a reload.
#[hook]
pub fn use_draft(actions: &Actions, work: &Work, problem: Option<&Problem>) -> Draft {
    let source: Rc<str> = program::source(&work.scenario).unwrap_or_default().into();
    let has_storage = actions.offer.has_storage;
    let in_tab = has_storage.then(|| format!("lightcone.draft.{}", work.number));
    let problem = problem.filter(|_| has_storage);
    let exercise = problem.map(|problem| problem.name.clone());
    let (typed, applied) = (use_mut_ref(|| None::<Rc<str>>), use_mut_ref(|| None::<Rc<str>>));
    let (error, is_unsaved, render) =
        (use_state_eq(|| None::<Rc<str>>), use_state_eq(|| false), use_force_update());
    // An undo or another document replaces the typed text. The text's own run does not: typing may have gone on.
    use_memo((work.number, source.clone()), |_| {
        if applied.take().as_ref() != Some(&source) {
            let unapplied = in_tab
                .as_deref()
                .and_then(keep::get)
                .and_then(|kept| Some(kept.strip_prefix(&*source)?.strip_prefix('\0')?.to_owned()));
            let begun = problem
                .filter(|problem| *problem.start == *source && !work.can_redo())
                .and_then(|problem| saved_exercise(&problem.name));
            typed.replace(unapplied.or(begun).map(Rc::from));
        }
    });
    let text = typed.borrow().clone().unwrap_or_else(|| source.clone());
    use_effect_with((text.clone(), source.clone(), in_tab), {
        let (actions, error, is_free) =
            (actions.clone(), error.setter(), has_storage && exercise.is_none() && !actions.offer.is_hosted);
        move |(text, source, in_tab)| {
            if let Some(in_tab) = in_tab {
                keep::set(in_tab, &if text == source { String::new() } else { format!("{source}\0{text}") });
            }
            let (text, is_new) = (text.clone(), text != source);
            let timer = Timeout::new(TYPING_MS, move || {
                applied.replace(is_new.then(|| text.clone()));
                let result = apply(&actions, &text);
                // Only a program that runs can be opened again.
                if is_new && is_free && result.is_ok() {
                    save(FREE, &text);
                }
                error.set(result.err().map(Rc::from));
            });
            move || drop(timer)
        }
    });
    use_memo((), |()| {
        let render = render.clone();
        EventListener::new(&window(), "storage", move |_| render.force_update())
    });
    let other = exercise.as_deref().and_then(saved_exercise).filter(|saved| **saved != *text).map(Rc::from);
    let keep_text = {
        let (name, is_unsaved) = (exercise.clone(), is_unsaved.setter());
        Callback::from(move |text: Rc<str>| {
            is_unsaved.set(name.as_ref().is_some_and(|name| !save(name, &text)));
            render.force_update();
        })
    };
    let onkeep = {
        let text = text.clone();
        keep_text.reform(move |_| text.clone())
    };
    let (before, render) = (text.clone(), use_force_update());
    let ontext = Callback::from(move |text: String| {
        let text: Rc<str> = text.into();
        let before = typed.replace(Some(text.clone())).unwrap_or_else(|| before.clone());
        // Typing never overwrites a kept text that the reader has not seen here.
        if exercise.as_deref().and_then(saved_exercise).is_none_or(|saved| *saved == *before) {
            keep_text.emit(text);
        }
        render.force_update();
    });
    Draft { text, error: (*error).clone(), other, is_unsaved: *is_unsaved, ontext, onkeep }
}
