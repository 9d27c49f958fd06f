//! "What clients saw": checks a client history, from the current run or a file, against every applicable consistency
//! model, and draws the verdict on the operations' bars.
//!
//! This is one lazily loaded chunk. The main module only holds the selected verdict (`verdict::Chosen`), which
//! `use_marks` passes to the diagram.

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

use crate::base::lazy::{self, Lazy};
use crate::sandbox::diagram::pane::DrawMarks;
use crate::sandbox::panels::consistency::file::{File, FileProps};
use crate::sandbox::panels::consistency::marks::{Marks, MarksProps};
use crate::sandbox::panels::consistency::panel::{Panel, PanelProps};
use crate::state::run::Run;
use crate::state::shown::Plan;
use crate::state::verdict;

const CSS: &str = "consistency.css";

#[derive(Clone, PartialEq)]
pub enum Consistency {
    Panel(PanelProps),
    /// The selected verdict, drawn on the diagram.
    Marks(MarksProps),
    /// The full-page view of a history file.
    File(FileProps),
}

impl Consistency {
    pub fn panel(run: Run, now: Key, playing: bool) -> Consistency {
        Consistency::Panel(PanelProps { run, now, playing })
    }

    pub fn marks(chosen: verdict::Chosen, plan: Plan, now: Key, window: Option<(f64, f64)>) -> Consistency {
        Consistency::Marks(MarksProps { chosen, plan, now, window })
    }

    pub fn file(file: web_sys::File, text_px: f64) -> Consistency {
        Consistency::File(FileProps { file, text_px })
    }
}

lazy::chunk! {
    pub static CONSISTENCY: consistency(Consistency) = |consistency| match consistency {
        Consistency::Panel(props) => html! { <Panel ..props.clone() /> },
        Consistency::Marks(props) => html! { <Marks ..props.clone() /> },
        Consistency::File(props) => html! { <File ..props.clone() /> },
    };
}

/// Draws the chosen verdict on the diagram, if there is one.
#[hook]
pub(crate) fn use_marks(chosen: &Option<verdict::Chosen>) -> Option<DrawMarks> {
    let draw = use_memo(chosen.clone(), |chosen| {
        let chosen = chosen.clone()?;
        Some(DrawMarks::from(move |(plan, now, window)| {
            let with = Consistency::marks(chosen.clone(), plan, now, window);
            html! { <Lazy part={CONSISTENCY.with(with)} /> }
        }))
    });
    (*draw).clone()
}
