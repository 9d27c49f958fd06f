//! Protocols that are written in the page: the ways to open one, and its workbench. The workbench is a chunk.

mod bench;
mod check_list;
mod checks;
mod code;
mod draft;
mod editor;
mod exercise;
mod failure;
mod files;
mod pieces;
mod reference;
mod splitter;
mod stored;
mod tabs;
mod variable;

use yew::prelude::*;

pub use self::pieces::CHECK_PIECE;
pub use self::stored::{LastCheck, exercise_id, opening, problem_named, read_problem, saved_exercise};
pub use self::variable::Variable;
use crate::base::icons::Sign;
use crate::base::lazy::{self, Lazy};
use crate::base::parts::button::Button;
use crate::state::actions::Actions;
use crate::state::config::Config;
use crate::state::doc::OpenDocument;
use crate::state::run::is_program;
use crate::state::view_state::{ViewAction, ViewState};

lazy::chunk! {
    static BENCH: program_editor(bool) = |&is_narrow| html! { <bench::Bench {is_narrow} /> };
}

/// Whether the editor is shown beside the diagram. It replaces the pseudocode card, so `view_state.rule` shows or hides
/// both. By default it is hidden in a hosted sandbox, and in a view that lists its panels.
pub(crate) fn has_editor(config: &Config, doc: &OpenDocument, view_state: &ViewState) -> bool {
    is_program(&doc.scenario) && view_state.rule.unwrap_or(!config.is_hosted && view_state.panels.is_none())
}

pub(crate) fn workbench(is_shown: bool, is_narrow: bool) -> Html {
    match is_shown {
        true => html! { <Lazy key="program" part={BENCH.with(is_narrow)} /> },
        false => html! { <span key="no program" hidden=true /> },
    }
}

/// The button that shows or hides the editor, if the run has a program.
pub fn button(actions: &Actions, is_shown: Option<bool>) -> Html {
    let button = |is_shown: bool| {
        let button =
            Button::new(Sign::Pen, "Program", actions.on_view_action(ViewAction::Rule(Some(!is_shown))));
        button.worded().hint("read and change the protocol").class("quiet").pressed(is_shown).html()
    };
    html! { <span hidden={is_shown.is_none()}>{ is_shown.map(button) }</span> }
}
