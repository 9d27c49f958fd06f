//! The parts that a run of moves adds to the sandbox: its menus, and the editor of its text. The editor is a chunk.

mod advice;
mod editor;
pub(crate) mod menus;

use yew::prelude::*;

use crate::base::lazy::{self, Lazy};

lazy::chunk! {
    static EDITOR: moves_editor(()) = |()| html! { <editor::Editor /> };
}

pub fn editor() -> Html {
    html! { <Lazy key="moves" part={EDITOR.with(())} /> }
}
