//! "What clients saw": the history that clients leave is held to every consistency model that is defined for it, and the
//! verdict is shown on the bars of their operations; in the run on the page, or in a file from elsewhere.
//!
//! All of it is one chunk. The page itself knows only what is chosen ([`verdict::Chosen`]), and hands it on to the diagram
//! ([`use_marks`]).

mod file;
mod judging;
mod labels;
mod lattice;
mod marks;
mod panel;
mod served;
mod verdicts;
mod why;

use lightcone_sim::order::Key;
use yew::prelude::*;

use crate::diagram::pane::DrawMarks;
use crate::diagram::plan::Plan;
use crate::lazy::{self, Lazy};
use crate::panels::consistency::file::{File, FileProps};
use crate::panels::consistency::marks::{Marks, MarksProps};
use crate::panels::consistency::panel::{Panel, PanelProps};
use crate::store::run::Run;
use crate::store::verdict;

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
    pub fn marks(chosen: verdict::Chosen, plan: Plan, now: Key, window: Option<(f64, f64)>) -> Consistency {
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

/// Draws the chosen verdict on the diagram, if there is one.
#[hook]
pub fn use_marks(chosen: &Option<verdict::Chosen>) -> Option<DrawMarks> {
    let draw = use_memo(chosen.clone(), |chosen| {
        let chosen = chosen.clone()?;
        Some(DrawMarks::from(move |(plan, now, window)| {
            let with = Consistency::marks(chosen.clone(), plan, now, window);
            html! { <Lazy part={CONSISTENCY.with(with)} /> }
        }))
    });
    (*draw).clone()
}
