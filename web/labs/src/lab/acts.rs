//! The actions that a lab step offers in addition to those of the sandbox.

use std::rc::Rc;

use lightcone_labs::{Choice, moment_of};
use lightcone_sim::order::Key;
use lightcone_sim::scenario::Scenario;
use lightcone_web::lab::{code, stage};
use yew::prelude::*;

use crate::course::Known;
use crate::lab::frame::Frame;
use crate::lab::prose::Spot;
use crate::progress::{Did, Progress};

/// What the reader can do in a step.
pub struct Acts {
    /// How often they began again.
    pub again: u32,
    /// Begins again.
    pub onagain: Callback<()>,
    /// Plays the run from the reader's first change on.
    pub onplay: Callback<()>,
    /// Shows the solution.
    pub onsolution: Callback<()>,
    /// Has answered the step's question: with what, and whether that is right.
    pub onanswer: Callback<(String, bool)>,
    /// Shows the run that a choice of it speaks of.
    pub onif: Callback<Choice>,
    /// Shows another run, to its end.
    pub onrun: Callback<Scenario>,
    /// Goes somewhere in the run.
    pub onspot: Callback<Spot>,
}

/// What the reader can do in a step. `helped` is whether the run in the sandbox holds a solution that was shown.
#[hook]
pub fn use_acts(
    frame: &Frame,
    known: &Known,
    step: usize,
    progress: &UseReducerHandle<Progress>,
    helped: &UseStateHandle<bool>,
) -> Acts {
    let again = use_state_eq(|| 0);
    let onagain = {
        let (frame, known, helped, again) = (frame.clone(), known.clone(), helped.setter(), again.clone());
        Callback::from(move |()| {
            helped.set(false);
            again.set(*again + 1);
            frame.open(&stage::document(&known.lab, step, None, false));
        })
    };
    let onplay = {
        let (frame, lab) = (frame.clone(), Rc::clone(&known.lab));
        Callback::from(move |()| {
            if let Some(document) = frame.document() {
                frame.show(&stage::mended(&lab, step, &document));
            }
        })
    };
    let onsolution = {
        let (frame, known, helped) = (frame.clone(), known.clone(), helped.setter());
        let progress = progress.dispatcher();
        Callback::from(move |()| {
            helped.set(true);
            progress.dispatch(Did::LookUp(known.id.clone(), step));
            frame.open(&stage::solution(&known.lab, step));
        })
    };
    let onanswer = {
        let (frame, known, progress) = (frame.clone(), known.clone(), progress.dispatcher());
        Callback::from(move |(answer, is_right)| {
            progress.dispatch(Did::Answer(known.id.clone(), step, answer, is_right));
            if frame.document().is_none_or(|document| document.quiz) {
                frame.open(&stage::answered(&known.lab, step));
            }
        })
    };
    let onif = {
        let (frame, known, helped) = (frame.clone(), known.clone(), helped.setter());
        Callback::from(move |choice: Choice| {
            helped.set(true);
            frame.open(&stage::what_if(&known.lab, step, &choice));
        })
    };
    let onrun = {
        let (frame, helped) = (frame.clone(), helped.setter());
        Callback::from(move |scenario: Scenario| {
            helped.set(true);
            frame.open(&stage::whole(scenario));
        })
    };
    Acts {
        again: *again,
        onagain,
        onplay,
        onsolution,
        onanswer,
        onif,
        onrun,
        onspot: going_to(frame, known, step),
    }
}

/// Moves the playhead of what is in the sandbox, or has it search; where nothing is, of the step's own run.
fn going_to(frame: &Frame, known: &Known, step: usize) -> Callback<Spot> {
    let (frame, lab) = (frame.clone(), Rc::clone(&known.lab));
    Callback::from(move |spot: Spot| {
        let document = frame.document().unwrap_or_else(|| stage::document(&lab, step, None, false));
        let (moment, pick) = match spot {
            Spot::Moment(at) => (Some(Key::end_of(at)), None),
            Spot::Event(event) => (moment_of(&document.scenario, event, &code::loaded()), Some(event)),
            Spot::Search(question) => return frame.show(&stage::searching(&document, &question)),
        };
        if let Some(moment) = moment {
            frame.show(&stage::at(&document, moment, pick));
        }
    })
}
