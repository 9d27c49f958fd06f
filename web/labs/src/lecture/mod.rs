//! Lecture mode for a lab: the diagram with the step's text in large letters, advanced one press at a time.
//!
//! The run is the lab's own, whatever has been done to it at home, and nothing that is shown counts as done. An edit
//! before the audience is a detour. What the sandbox's own lecture has (dark screen, red dot, the window with notes) is used from there.

pub mod caption;
pub mod detour;
mod fit;
pub mod notes;

use lightcone_labs::Beat;
use lightcone_web::dom;
use lightcone_web::hooks::layout::use_layout_effect;
use lightcone_web::lab::place::Place;
use lightcone_web::lecture::channel::{Order, open_window, use_channel};
use lightcone_web::lecture::state::{Lecture, LectureAction};
use lightcone_web::transport::caption::Caption as Sentence;
use yew::prelude::*;

use crate::course::Known;
use crate::lab::frame::Frame;
use crate::lecture::detour::use_detour;
use crate::way;

pub use caption::Caption;

/// What keys, buttons and the window with notes ask for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Command {
    /// So many steps on; before an audience, so many presses.
    Go(isize),
    /// The same by a clicker, which on a detour goes from highlight to highlight.
    Click(isize),
    /// From a detour to the lab, and from the lab out of the lecture.
    Back,
    /// To the lab's beginning.
    ToStart,
    /// The lecture begins, or ends.
    Present,
    /// A dark screen, or no longer.
    Black,
    /// A red dot, or no longer.
    Laser,
    /// The window with notes.
    Notes,
}

/// A lab before an audience, or at home.
#[derive(Clone, PartialEq)]
pub struct Lecturing {
    /// Whether it is before an audience, and how.
    pub lecture: Lecture,
    /// The place among its step's beats.
    pub beat: usize,
    /// Whether the browser did not open the window with notes.
    pub blocked: bool,
    /// While the lecturer's edit has the lab's place: what has just happened in that run.
    pub detour: Option<Sentence>,
    /// How often a detour was left.
    pub returns: u32,
    /// Obeys.
    pub obey: Callback<Command>,
}

impl Lecturing {
    /// What is shown before the audience, if there is one.
    pub fn shown(&self, known: &Known, step: usize) -> Option<Beat> {
        let beats = known.lab.steps.get(step)?.beats();
        self.lecture.on.then(|| beats.get(self.beat).or(beats.last()).copied())?
    }
}

/// A lab before an audience, or at home.
#[hook]
pub fn use_lecture(known: &Known, step: usize, frame: &Frame) -> Lecturing {
    let lecture = use_reducer(Lecture::default);
    let number = *use_memo((), |()| dom::chance());
    let blocked = use_state_eq(|| false);
    let place = use_state_eq(|| (step, 0));
    // Where it goes, step and beat: the step that is rendered follows the address a moment later.
    let heading = use_mut_ref(|| (step, 0));
    use_layout_effect(step, {
        let heading = heading.clone();
        move |&step| {
            let mut to = heading.borrow_mut();
            // A quick hand is further on than what is rendered: then the address says so, and no press is lost.
            let is_ahead = matches!(Place::current(), Place::Lab { step: there, .. } if there == to.0);
            if to.0 != step && !is_ahead {
                *to = (step, 0);
            }
        }
    });
    let returns = use_state_eq(|| 0);
    let detour = use_detour(frame, lecture.on, (step, *place, *returns));
    let obey = {
        let (frame, back) = (frame.clone(), returns.setter());
        let (dispatch, set, blocked) = (lecture.dispatcher(), place.setter(), blocked.setter());
        let given = (known.clone(), lecture.on, lecture.black, *returns);
        use_callback(given, move |command, (known, on, dark, returns)| {
            let lab = &known.lab;
            let here = *heading.borrow();
            let go = |to: (usize, usize)| {
                *heading.borrow_mut() = to;
                set.set(to);
                if to.0 != here.0 {
                    Place::Lab { id: known.id.to_string(), step: to.0 }.go();
                }
            };
            // The frame is asked, since a press may follow an edit at once.
            let is_detour = *on && frame.edited().is_some();
            match command {
                Command::Go(by) if is_detour => detour::step(&frame, by),
                Command::Click(by) if is_detour => detour::leap(&frame, by),
                Command::Go(by) | Command::Click(by) if *on => go(lab.beat_after(here, by)),
                Command::Go(by) | Command::Click(by) => match here.0.checked_add_signed(by) {
                    Some(to) if to < lab.steps.len() => go((to, 0)),
                    Some(_) => {
                        let next =
                            way::next(&known.id).map(|next| Place::Lab { id: next.id.clone(), step: 0 });
                        next.iter().for_each(Place::go);
                    }
                    None => {}
                },
                Command::ToStart => {
                    go((0, 0));
                    back.set(returns + u32::from(is_detour));
                }
                // One thing at a time: first the light comes back.
                Command::Present | Command::Back if *dark => dispatch.dispatch(LectureAction::Black),
                Command::Back if is_detour => back.set(returns + 1),
                Command::Present | Command::Back => {
                    go((here.0, 0));
                    dispatch.dispatch(LectureAction::Toggle);
                    dom::full_screen(!on);
                }
                Command::Black => dispatch.dispatch(LectureAction::Black),
                Command::Laser => dispatch.dispatch(LectureAction::Laser),
                Command::Notes => {
                    let is_open = open_window("../", number);
                    blocked.set(!is_open);
                    if is_open {
                        dispatch.dispatch(LectureAction::Notes);
                    }
                }
            }
        })
    };
    let beat = if place.0 == step { place.1 } else { 0 };
    let slip = lecture.notes.then(|| notes::slip(known, (step, beat), *lecture, detour.as_ref()));
    use_channel(number, slip, obeying(&obey));
    Lecturing { lecture: *lecture, beat, blocked: *blocked, detour, returns: *returns, obey }
}

/// Turns the orders of the window with notes into commands.
pub fn obeying(obey: &Callback<Command>) -> Callback<Order> {
    let obey = obey.clone();
    Callback::from(move |order| match order {
        Order::Step => obey.emit(Command::Go(1)),
        Order::StepBack => obey.emit(Command::Go(-1)),
        Order::Highlight(on) => obey.emit(Command::Click(if on { 1 } else { -1 })),
        Order::ToStart => obey.emit(Command::ToStart),
        Order::Black => obey.emit(Command::Black),
        // A lab's steps do not play.
        Order::Play | Order::ReportState => {}
    })
}
