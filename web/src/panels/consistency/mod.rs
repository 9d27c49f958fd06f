//! "What clients saw": the history that clients leave is held to every consistency model that is defined for it, and the
//! verdict is shown on the bars of their operations; in the run on the page, or in a file from elsewhere.
//!
//! All of it is one chunk. The page itself knows only what is chosen ([`Chosen`]), and hands it on to the diagram.

mod file;
mod judging;
mod labels;
mod lattice;
mod marks;
mod panel;
mod served;
mod verdicts;
mod why;

use std::rc::Rc;

use lightcone_check::runs::RunHistory;
use lightcone_check::{Model, Verdict};
use lightcone_sim::order::Key;
use yew::prelude::*;

use crate::diagram::pane::Plan;
use crate::lazy;
use crate::panels::consistency::file::{File, FileProps};
use crate::panels::consistency::marks::{Marks, MarksProps};
use crate::panels::consistency::panel::{Panel, PanelProps};
use crate::store::run::Run;

/// The look of all of it.
const CSS: &str = include_str!(concat!(env!("OUT_DIR"), "/consistency.css"));

/// Which part of it is shown.
#[derive(Clone, PartialEq)]
pub enum Consistency {
    /// The panel beside the diagram.
    Panel(PanelProps),
    /// What is chosen there, on the diagram.
    Marks(MarksProps),
    /// A history from a file, in the place of the page.
    File(FileProps),
}

impl Consistency {
    /// The panel beside the diagram, of a run up to the playhead.
    pub fn panel(run: Run, now: Key, playing: bool) -> Consistency {
        Consistency::Panel(PanelProps { run, now, playing })
    }

    /// What is chosen there, on a layout around the playhead, as far as that is in sight.
    pub fn marks(chosen: Chosen, plan: Plan, now: Key, window: Option<(f64, f64)>) -> Consistency {
        Consistency::Marks(MarksProps { chosen, plan, now, window })
    }

    /// A history from a file.
    pub fn file(file: web_sys::File, text_px: f64) -> Consistency {
        Consistency::File(FileProps { file, text_px })
    }
}

lazy::chunk! {
    /// What clients saw, judged.
    pub static CONSISTENCY: consistency(Consistency) = |consistency| match consistency {
        Consistency::Panel(props) => html! { <Panel ..props.clone() /> },
        Consistency::Marks(props) => html! { <Marks ..props.clone() /> },
        Consistency::File(props) => html! { <File ..props.clone() /> },
    };
}

/// A history, compared by identity.
#[derive(Clone, Debug)]
pub struct SharedHistory(pub Rc<RunHistory>);

impl PartialEq for SharedHistory {
    fn eq(&self, other: &SharedHistory) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

/// A verdict that is looked into, with the history that it is about.
#[derive(Clone, Debug)]
pub struct Chosen {
    /// The history.
    pub observed: SharedHistory,
    /// What it was held to.
    pub model: Model,
    /// What came of it.
    pub verdict: Rc<Verdict>,
}

impl PartialEq for Chosen {
    fn eq(&self, other: &Chosen) -> bool {
        self.observed == other.observed
            && self.model == other.model
            && Rc::ptr_eq(&self.verdict, &other.verdict)
    }
}
