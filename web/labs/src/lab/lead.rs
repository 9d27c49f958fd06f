//! The button *Continue*. Its presses go through a step's text, question, task and explanation, and then leave the
//! step.

use std::rc::Rc;

use lightcone_labs::GAVE_UP;
use lightcone_web::base::hooks::media::{NARROW, matches};
use lightcone_web::base::hooks::store::use_store;
use lightcone_web::base::store::Store;
use lightcone_web::routes::lab::place::Place;
use lightcone_web::routes::lab::stage;
use lightcone_web::state::actions::Actions;
use yew::prelude::*;

use crate::base::course::LoadedLab;
use crate::lab::acts::StepActions;
use crate::lab::build_up::BuildUp;
use crate::lab::unread::{Unread, show};
use crate::reader::progress::Ask;
use crate::reader::way;

/// The state of one visit to a step.
#[derive(Default, PartialEq)]
pub struct Visit {
    pub unread: Unread,
    /// The question or task at which *Continue* has stopped.
    stop: Store<Option<Ask>>,
    /// Whether the step's task is hidden: while its question is open, and then while the answer is on the screen.
    pub holds_task: Store<bool>,
    /// Whether *Give up* has shown the task's solution.
    pub has_solution: Store<bool>,
    /// Whether a phone shows the run's controls and panels.
    pub has_sheet: Store<bool>,
}

#[hook]
pub(crate) fn use_visit(known: &LoadedLab, step: usize, is_asked: bool) -> Rc<Visit> {
    let holds_task = is_asked && known.lab.steps[step].task.is_some();
    let visit =
        use_memo((known.clone(), step), |_| Visit { holds_task: Store::new(holds_task), ..Visit::default() });
    use_store(&visit.holds_task);
    use_store(&visit.stop);
    use_store(&visit.has_solution);
    use_store(&visit.has_sheet);
    visit
}

#[derive(Clone)]
pub struct Lead {
    pub sandbox: Actions,
    pub known: LoadedLab,
    pub build_up: BuildUp,
    pub visit: Rc<Visit>,
    pub acts: StepActions,
    /// The reader's answers to the step's question, oldest first.
    pub answers: Vec<String>,
    /// The question or task that holds back the step's explanation.
    pub open: Option<Ask>,
}

/// Records after each render which text has been in sight. Also scrolls a right answer to the top, to make room for its
/// explanation.
#[hook]
pub fn use_reading(lead: &Lead) {
    // On a phone, the sheet of controls leaves room for only a few lines of text. Use them for the task's goal.
    let shows_goal = *lead.visit.has_sheet.get() && lead.open == Some(Ask::Task);
    use_effect_with(shows_goal, |&shows_goal| {
        if shows_goal {
            show(".task .question");
        }
    });

    // When *Continue* stops at a question or task, the note "Your turn" takes room from the text. Scroll after it has
    // rendered.
    use_effect_with(lead.stop(), |stop| {
        if let Some(ask) = *stop {
            show(&format!("{} .question", selector(ask)));
        }
    });

    let last = use_mut_ref(|| lead.clone());
    let lead = lead.clone();
    use_effect(move || {
        let before = last.replace(lead.clone());
        let has_answered = Rc::ptr_eq(&before.visit, &lead.visit) && before.answers != lead.answers;
        if has_answered && before.missing_answer().is_some() {
            show(".choices > .right");
        }
        lead.visit.unread.measure();
    });
}

fn selector(ask: Ask) -> &'static str {
    match ask {
        Ask::Question => ".prediction",
        Ask::Task => ".task",
    }
}

impl Lead {
    /// Handles one press of *Continue*.
    pub fn advance(&self) {
        let visit = &self.visit;
        if matches(NARROW) && self.close_sheet() {
            return;
        }

        // Scroll first, so that the picture does not run ahead of the reader.
        if visit.unread.show_next(self.open.map(selector)) || self.build_up.advance(true) {
            return;
        }

        // If the reader has given only wrong answers, submit the right one, so that they get to read its explanation.
        if !self.answers.is_empty()
            && let Some(answer) = self.missing_answer()
        {
            return self.acts.onanswer.emit((answer, true));
        }

        if self.open != Some(Ask::Question) && *visit.holds_task.get() {
            return self.begin_task();
        }

        match self.open {
            Some(ask) if self.stop().is_none() => visit.stop.set(Some(ask)),
            Some(ask) => show(&format!("{} .question", selector(ask))),
            None => self.exit().go(),
        }
    }

    /// Replaces the answer's picture with the task's own run and moment, and shows the task.
    pub(crate) fn begin_task(&self) {
        self.visit.holds_task.set(false);
        self.visit.stop.set(Some(Ask::Task));
        self.acts.onagain.emit(());
    }

    /// Shows the answer to the open question, or a solution of the open task.
    pub fn give_up(&self) {
        match self.open {
            Some(Ask::Question) => {
                self.acts.onanswer.emit((GAVE_UP.to_owned(), false));
                if let Some(answer) = self.missing_answer() {
                    self.acts.onanswer.emit((answer, true));
                }
            }
            Some(Ask::Task) => {
                self.visit.has_solution.set(true);
                self.acts.onsolution.emit(());
            }
            None => {}
        }
    }

    /// Closes the sheet of controls on a phone, and clears the reader's own selection, which also opens that sheet.
    /// Returns whether it was open.
    fn close_sheet(&self) -> bool {
        let pick = *self.sandbox.pick.get();
        let is_looking = pick.is_some() && pick != self.sandbox.view_state.get().opens.pick;
        if is_looking {
            self.sandbox.pick.set(None);
        }

        let was_open = is_looking || *self.visit.has_sheet.get();
        self.visit.has_sheet.set(false);
        was_open
    }

    /// The open question or task at which *Continue* has stopped.
    pub fn stop(&self) -> Option<Ask> {
        self.open.filter(|&ask| *self.visit.stop.get() == Some(ask))
    }

    /// The place that follows this step.
    pub fn exit(&self) -> Place {
        let id = &self.known.id;
        let step = self.build_up.step + 1;
        if step < self.known.lab.steps.len() {
            Place::Lab { id: id.to_string(), step }
        } else {
            way::after(id)
        }
    }

    /// The right answer to the step's question, unless the reader has given it.
    fn missing_answer(&self) -> Option<String> {
        let step = self.build_up.step;
        let question = self.known.lab.steps[step].prediction.as_ref()?;
        let right = stage::answers(&self.known.lab, step)?.iter().position(|&is_right| is_right)?;
        let text = &question.choices[right].text;

        let is_given =
            self.answers.iter().any(|answer| answer == text || question.choice_of(answer) == Some(right));
        (!is_given).then(|| text.clone())
    }
}
