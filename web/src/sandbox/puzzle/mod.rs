//! A puzzle in the sandbox: a bar with its goal in place of the usual one, and a strip for hints and the verdict.
//!
//! Both are a chunk, since the referee needs the labs' predicates. `attempts.rs` stores the reader's moves.

pub mod attempts;
mod bar;
mod frame;
mod strip;

use lightcone_exercises::puzzle::Puzzle;
use lightcone_formats::link::moves_fragment;
use yew::prelude::*;

use crate::base::dom;
use crate::base::lazy::{self, Lazy};

/// The route of the ladder, on the labs' page.
pub const ROUTE: &str = "puzzles";

lazy::chunk! {
    static FRAME: puzzle(bool) = |&is_embedded| html! { <frame::Frame {is_embedded} /> };
}

/// Belongs first in a page with the class `puzzled`, which moves the strip below the diagram.
pub(super) fn frame(is_embedded: bool) -> Html {
    html! { <Lazy key="puzzle" part={FRAME.with(is_embedded)} /> }
}

/// The address that opens the students' copy of a puzzle in the sandbox.
pub fn address(puzzle: &Puzzle) -> String {
    format!("{}#{}", dom::home(), moves_fragment(&puzzle.for_students()))
}

pub fn moves(count: usize) -> String {
    format!("{count} move{}", if count == 1 { "" } else { "s" })
}
