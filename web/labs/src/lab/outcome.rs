//! After each edit for a task, plays the run to show what the edit led to. Also returns the reader to the scene in
//! which they edit.

use std::cell::RefCell;
use std::rc::Rc;

use lightcone_formats::link::Document;
use lightcone_labs::{Attempt, Lab};
use lightcone_sim::order::Key;
use lightcone_sim::scenario::Entry;
use lightcone_sim::{Action, Scenario};
use lightcone_web::base::hooks::store::{use_own_store, use_store_by};
use lightcone_web::base::store::Store;
use lightcone_web::routes::lab::stage;
use lightcone_web::state::actions::Actions;
use lightcone_web::state::gesture::holds_all;
use lightcone_web::state::pick::Pick;
use yew::prelude::*;

use crate::base::course::LoadedLab;
use crate::lab::verdict::Verdict;

#[derive(Clone, PartialEq)]
pub struct Outcome {
    pub summary: Option<String>,
    pub is_shown: bool,
    /// Switches between the outcome and the moment of the reader's change.
    pub ontoggle: Callback<()>,
}

/// A scene's sequence number, and its script without notes. The same number with a different script means that the
/// reader has edited the run.
type Version = (u32, Vec<Entry>);

#[derive(Clone)]
struct Director {
    sandbox: Actions,
    lab: Rc<Lab>,
    step: usize,
    is_solved: bool,
    attempt: Rc<Option<(Attempt, Document)>>,
    /// The last version that `follow` has handled.
    handled: Rc<RefCell<Option<Version>>>,
    /// The sequence number of the scene that was opened to show an outcome.
    outcome_scene: Store<Option<u32>>,
}

/// Returns `None` unless the run is the reader's attempt at the step's task.
#[hook]
pub fn use_outcome(
    sandbox: &Actions,
    known: &LoadedLab,
    step: usize,
    verdict: &Verdict,
    is_helped: bool,
) -> Option<Outcome> {
    let doc = sandbox.doc.get();
    let is_solved = *verdict == Verdict::Done;
    let is_judged = (is_solved || matches!(verdict, Verdict::NotYet(_))) && !sandbox.lecture.get().on;
    // While a question is open, do not play a failed attempt: its outcome could give the answer away.
    let is_attempt = is_judged
        && (is_solved || !doc.presenting.quiz)
        && (!is_helped || sandbox.is_scene_edited())
        && version(sandbox, &doc.scenario) != version(sandbox, known.lab.scenario_of(step));

    let made = is_attempt.then(|| doc.scenario.clone());
    let attempt = use_memo((known.clone(), step, made), |(known, step, made)| {
        stage::attempt(&known.lab, *step, made.as_ref()?)
    });
    let handled = use_mut_ref(|| None);
    let outcome_scene = use_own_store(|| None).store();
    let lab = known.lab.clone();
    let director =
        Director { sandbox: sandbox.clone(), lab, step, is_solved, attempt, handled, outcome_scene };

    // While a menu is open, the reader may make further edits at the same moment, so do not play to the outcome yet.
    let is_in_menu = use_store_by(&sandbox.pop, move |pop| is_attempt && pop.is_some()).is_some();
    let is_due = is_judged && (is_solved || !is_attempt || !is_in_menu);
    use_effect_with(is_due.then(|| version(sandbox, &doc.scenario)), {
        let director = director.clone();
        move |version| version.iter().for_each(|version| director.follow(version))
    });

    let summary = director.attempt.as_ref().as_ref()?.0.summary.clone();
    Some(Outcome {
        summary,
        is_shown: director.shows_outcome(),
        ontoggle: Callback::from(move |()| director.toggle()),
    })
}

fn version(sandbox: &Actions, scenario: &Scenario) -> Version {
    let entries = scenario.script.iter().filter(|entry| !matches!(entry.action, Action::Note { .. }));
    (sandbox.scenes.get().count, entries.cloned().collect())
}

impl Director {
    fn shows_outcome(&self) -> bool {
        *self.outcome_scene.get() == Some(self.sandbox.scenes.get().count)
    }

    /// If an edit has led to the `rendered` version, plays the run to its outcome, returns to the scene for editing, or
    /// leaves the scene as it is.
    fn follow(&self, rendered: &Version) {
        let doc = self.sandbox.doc.get();
        let before = self.handled.replace(Some(rendered.clone()));
        let is_edit = before.is_some_and(|before| before.0 == rendered.0 && before.1 != rendered.1);
        if !is_edit || *rendered != version(&self.sandbox, &doc.scenario) {
            return;
        }

        let is_undo = doc.touched.as_ref().is_some_and(|touch| touch.back);
        let is_choosing = holds_all(&*doc.run.session(), doc.now);
        match &*self.attempt {
            Some((attempt, document))
                if self.is_solved || !(is_undo || is_choosing || attempt.is_unfinished) =>
            {
                self.play(document);
            }
            _ if self.shows_outcome() || is_undo && !doc.presenting.quiz && !is_choosing => {
                self.resume(doc.now)
            }
            _ => {}
        }
    }

    fn toggle(&self) {
        match &*self.attempt {
            Some((attempt, _)) if self.shows_outcome() => {
                self.resume(attempt.resumes_at);
                self.select_delayed();
            }
            Some((_, document)) => self.play(document),
            None => {}
        }
    }

    fn play(&self, document: &Document) {
        self.outcome_scene.set(Some(self.sandbox.scenes.get().count));
        self.handled.replace(Some(version(&self.sandbox, &document.scenario)));
        if self.is_solved { self.sandbox.show(document) } else { self.show_with_tools(document.clone()) }
    }

    fn resume(&self, playhead: Key) {
        self.outcome_scene.set(None);
        self.show_with_tools(stage::editing(
            &self.lab,
            self.step,
            &self.sandbox.doc.get().scenario,
            playhead,
        ));
    }

    /// Selects the message that the reader's last change has delayed, so that they can delay it further.
    fn select_delayed(&self) {
        let doc = self.sandbox.doc.get();
        let given = &self.lab.scenario_of(self.step).script;
        let last = doc.own_entries().into_iter().filter(|it| !given.contains(it)).max_by_key(|it| it.id);
        if let Some(&Action::Deliver { message }) = last.map(|it| &it.action) {
            self.sandbox.pick.set(Some(Pick::Message(message)));
        }
    }

    /// Keeps the reader's panels open.
    fn show_with_tools(&self, mut document: Document) {
        let panels = self.sandbox.view_state.get().to_map().remove_entry("panels");
        document.view.remove("panels");
        document.view.extend(panels);
        self.sandbox.show(&document);
    }
}
