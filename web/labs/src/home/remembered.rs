//! The section of the home page that exports, imports or erases the reader's progress.

use std::rc::Rc;

use lightcone_web::base::icons::{Sign, icon};
use lightcone_web::state::storage::{self, Owner, Snapshot};
use yew::prelude::*;

use crate::reader::backup::{self, Restored, use_keeping};
use crate::reader::progress::{Progress, ProgressAction};

#[derive(Properties, PartialEq)]
pub struct Props {
    pub progress: UseReducerHandle<Progress>,
}

/// The result of the reader's last action in this section.
#[derive(Clone, PartialEq)]
enum Outcome {
    /// Holds the erased progress, for undo.
    Forgotten(Rc<Progress>, Snapshot),
    Imported(Restored),
}

#[component]
pub(crate) fn Remembered(props: &Props) -> Html {
    let outcome = use_state_eq(|| None::<Outcome>);
    let progress = &props.progress;
    let keeping = use_keeping(progress, backup::tab_address);
    let onrestored =
        use_callback(outcome.setter(), |restored, outcome| outcome.set(Some(Outcome::Imported(restored))));
    let forget = {
        let (outcome, progress) = (outcome.setter(), progress.clone());
        Callback::from(move |_| {
            let work = storage::forget(&[Owner::Learner]);
            outcome.set(Some(Outcome::Forgotten(Rc::new((*progress).clone()), work)));
            progress.dispatch(ProgressAction::Forget);
        })
    };
    let undo = |before: &Rc<Progress>, work: &Snapshot| {
        let work = work.clone();
        let (before, outcome, progress) = (before.clone(), outcome.setter(), progress.dispatcher());
        Callback::from(move |_| {
            backup::undo_forgetting(&work);
            progress.dispatch(ProgressAction::Restore(before.clone()));
            outcome.set(None);
        })
    };
    let (status, restored) = match &*outcome {
        None => ("", None),
        Some(Outcome::Forgotten(..)) => ("Your progress in labs, practice and puzzles is forgotten.", None),
        Some(Outcome::Imported(restored)) => ("", Some(restored)),
    };
    html! {
        <section class="remembered" aria-label="What this browser remembers">
            <h2>{ "What this browser remembers" }</h2>
            <p class="home-lead">{ "Which steps you have seen, your answers, and your moves in puzzles. A lab is finished when you have answered its questions, and done its tasks or looked at their solutions. It is solved when every answer is right and you have solved its puzzles yourself. The " }<a href="#end">{ "summary" }</a>{ " asks the missed questions again. All this is kept only in this browser. Export it as a file to keep a copy, or to continue in another browser. The file also holds your name, homework and programs. An import, also of a hand-in, adds to what is here." }</p>
            <div class="row">
                { backup::buttons(progress, onrestored) }
                { backup::teaching_button() }
                if let Some(Outcome::Forgotten(before, work)) = &*outcome {
                    <button key="back" type="button" class="button" onclick={undo(before, work)}>{ icon(Sign::Undo) }<span>{ "Undo" }</span></button>
                } else {
                    <button key="forget" type="button" class="button" disabled={progress.is_empty() && storage::snapshot(&[Owner::Learner]).is_empty()} onclick={forget}>{ icon(Sign::Cross) }<span>{ "Forget everything in labs" }</span></button>
                }
                <span key="status" role="status" class="small">{ status }</span>
            </div>
            { backup::report(restored) }
            <div>{ keeping }</div>
        </section>
    }
}
