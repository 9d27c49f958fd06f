//! The text in the editor, which may have changes that the run's program does not have yet.

use std::rc::Rc;

use gloo::timers::callback::Timeout;
use lightcone_exercises::program::Problem;
use lightcone_sim::protocol::program::{self, SOURCE};
use yew::prelude::*;

use super::stored::{family, keep_problem, problem_of, saved_exercise};
use crate::state::actions::Actions;
use crate::state::doc::OpenDocument;
use crate::state::keep;
use crate::state::run::{fitted, protocol};
use crate::state::storage::use_storage;
use crate::state::texts::{Keeper, Kept};

/// The pause in typing after which the run is computed again.
const TYPING_MS: u32 = 120;

#[derive(Clone, PartialEq)]
pub struct Draft {
    pub text: Rc<str>,
    /// The reason why the text does not run.
    pub error: Option<Rc<str>>,
    /// Opens the exercise's stored text, which a hand-in would submit. `Some` only if that differs from the editor's
    /// text, as after an edit in another tab or after opening a link.
    pub onother: Option<Callback<MouseEvent>>,
    /// Whether writing the text or its exercise to the browser's storage has failed.
    pub is_unsaved: bool,
    /// Whether the storage holds the text. A text that nobody has changed is not stored.
    pub is_saved: bool,
    /// Returns the current text, including anything typed since this render.
    pub latest: Callback<(), Rc<str>>,
    /// Makes the latest text the run's program at once, without waiting for `TYPING_MS`. Returns whether the text runs.
    pub run_now: Callback<(), bool>,
    pub ontext: Callback<String>,
    /// Stores this text as the exercise's solution, which a homework hand-in submits.
    pub onkeep: Callback<MouseEvent>,
    pub onopen: Callback<Kept>,
}

#[derive(Default)]
struct State {
    document: Option<u32>,
    text: Rc<str>,
    /// The text that was sent to the run, and has not come back as its program yet.
    applied: Option<Rc<str>>,
    /// The text for the document that is about to open.
    opening: Option<String>,
    /// `None` where the page stores nothing.
    keeper: Option<Keeper>,
    /// Whether writing the exercise to the browser's storage has failed.
    lacks_problem: bool,
}

impl State {
    /// Updates the editor's text when another document opens or the run's program changes, as on an undo. Ignores a
    /// change that came from the editor itself, since the reader may have typed more by now.
    fn follow(&mut self, actions: &Actions, doc: &OpenDocument, problem: Option<&Problem>) {
        let source = program::source(&doc.scenario).unwrap_or_default();
        let has_storage = actions.config.has_storage;
        let unbegun = problem.filter(|problem| has_storage && problem.start == source);
        let applied = self.applied.take();

        if self.document.replace(doc.number) != Some(doc.number) {
            let unapplied = || keep::draft(doc.number, source).filter(|_| has_storage);
            let begun = || saved_exercise(unbegun.filter(|_| !doc.can_redo())?);
            self.text =
                self.opening.take().or_else(unapplied).or_else(begun).as_deref().unwrap_or(source).into();
            let is_stored = has_storage && (problem.is_some() || !actions.config.is_hosted);
            self.keeper = is_stored.then(|| Keeper::new(family(problem), &self.text));
            self.lacks_problem = is_stored && problem.is_some_and(|problem| !keep_problem(problem));
        } else if applied.as_deref() != Some(source) {
            self.text = source.into();
            // If an undo goes back to the exercise's starter code, do not store that: it would replace the reader's
            // work in the hand-in.
            if let Some(keeper) = &mut self.keeper {
                keeper.is_apart = unbegun.is_some();
                if !keeper.is_apart {
                    keeper.follow(source);
                }
            }
        }
    }

    fn edit(&mut self, text: &str) {
        if let Some(keeper) = &mut self.keeper {
            keeper.edit(text);
        }
        self.text = text.into();
    }
}

/// Makes a text the run's program, and keeps the faults and the playhead. Calls `before` if the run changes.
fn apply(actions: &Actions, text: &str, before: impl FnOnce()) -> Result<(), String> {
    let mut scenario = (*actions.doc.get().scenario).clone();
    if program::source(&scenario).is_none_or(|source| source == text) {
        return Ok(());
    }
    scenario.params.insert(SOURCE.to_owned(), text.into());
    let scenario = fitted(scenario);
    protocol(program::NAME)
        .map(|entry| (entry.start)(scenario.clone()))
        .transpose()
        .map_err(|bad| bad.to_string())?;

    before();
    actions.apply(scenario);
    Ok(())
}

/// Opens a document for a stored text. If the text does not run, the document runs the exercise's starter code or the
/// default program instead.
fn open(actions: &Actions, kept: &Kept) {
    let Some(entry) = protocol(program::NAME) else { return };
    let [own, start] = match problem_of(kept) {
        Some(problem) => [&kept.text, &problem.start].map(|text| problem.scenario(entry, text)),
        None => [program::scenario(entry, &kept.text), (entry.scenario)(None)],
    };
    actions.open_scenario(if (entry.start)(own.clone()).is_ok() { own } else { start });
}

/// Holds the editor's text, and applies it to the run. While the text has an error, the run keeps the last working
/// program, and the tab stores the text so that it survives a reload.
#[hook]
pub(crate) fn use_draft(actions: &Actions, doc: &OpenDocument, problem: Option<&Problem>) -> Draft {
    let source: Rc<str> = program::source(&doc.scenario).unwrap_or_default().into();
    let has_storage = actions.config.has_storage;
    let state = use_mut_ref(State::default);
    let error = use_state_eq(|| None::<Rc<str>>);
    let render = use_storage();

    use_memo((doc.number, source.clone()), |_| state.borrow_mut().follow(actions, doc, problem));
    let text = state.borrow().text.clone();
    let latest = {
        let state = state.clone();
        Callback::from(move |()| state.borrow().text.clone())
    };
    let run_now = {
        let actions = actions.clone();
        let state = state.clone();
        let error = error.setter();
        Callback::from(move |()| {
            let text = state.borrow().text.clone();
            let result = apply(&actions, &text, || state.borrow_mut().applied = Some(text.clone()));
            let runs = result.is_ok();
            error.set(result.err().map(Rc::from));
            runs
        })
    };
    use_effect_with((text.clone(), source, doc.number), {
        let run_now = run_now.clone();
        move |(text, source, number)| {
            if has_storage {
                keep::keep_draft(*number, source, text);
            }
            let timer = Timeout::new(TYPING_MS, move || {
                run_now.emit(());
            });
            move || drop(timer)
        }
    });

    let ontext = {
        let (state, render) = (state.clone(), render.clone());
        Callback::from(move |text: String| {
            state.borrow_mut().edit(&text);
            render.force_update();
        })
    };
    let onkeep = {
        let (state, render, text) = (state.clone(), render.clone(), text.clone());
        Callback::from(move |_| {
            if let Some(keeper) = &mut state.borrow_mut().keeper {
                keeper.make_main(&text);
            }
            render.force_update();
        })
    };
    let onopen = {
        let (state, actions) = (state.clone(), actions.clone());
        Callback::from(move |kept: Kept| {
            state.borrow_mut().opening = Some(kept.text.clone());
            open(&actions, &kept);
        })
    };

    let is_saved = state.borrow().keeper.as_ref().is_some_and(|keeper| keeper.holds(&text));
    let is_unsaved = state.borrow().lacks_problem
        || state.borrow().keeper.as_ref().is_some_and(|keeper| keeper.has_failed);
    let saved = problem.filter(|_| has_storage).and_then(saved_exercise);
    let onother = saved.filter(|saved| **saved != *text).map(|saved| {
        let family = family(problem);
        Callback::from(move |_| {
            state.borrow_mut().keeper = Some(Keeper::new(family.clone(), &saved));
            state.borrow_mut().text = saved.as_str().into();
            render.force_update();
        })
    });
    Draft {
        text,
        error: (*error).clone(),
        onother,
        is_unsaved,
        is_saved,
        latest,
        run_now,
        ontext,
        onkeep,
        onopen,
    }
}
