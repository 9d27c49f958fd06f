//! The settings of a step's `look` block.
//!
//! [`Look`] is a released struct that other crates build with a literal, so it cannot take another field. Yet a `Look`
//! alone must answer [`Look::question`], and must carry every setting from `read` to `check`. So this crate works with
//! two types of its own, `Picture` and `Flags`, and this module converts them to and from the released fields.

use lightcone_diagram::Ink;
use lightcone_sim::ask::Question;
use lightcone_sim::time::Ns;
use serde::Serialize;
use serde_json::{Value, json};

use crate::lab::{Selection, Step};

/// A step's view settings. Absent settings stay unchanged.
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
pub struct Look {
    /// The playhead position.
    pub at: Option<Ns>,
    /// The start of the time range to show.
    pub from: Option<Ns>,
    pub to: Option<Ns>,
    pub select: Option<Selection>,
    /// The time scale: `true`, `warped` or `logical`.
    pub scale: Option<String>,
    /// The logical clock shown at events: `none`, `lamport`, `vector`, `dotted` or `tree`.
    pub clocks: Option<String>,
    /// One of `space-time`, `cluster`, `logs` or `table`, an illustration such as `ring`, a [question](Look::question),
    /// or a [patch](Look::before).
    pub view: Option<String>,
    /// The subjects to highlight, such as events or messages. If empty, they are derived from the other settings.
    pub focus: Vec<String>,
    /// The node state pictures to show. `None` selects the protocol's defaults.
    pub state: Option<Vec<String>>,
    /// The panels beside the diagram. [`Step::panels`] has the default.
    pub panels: Option<Vec<String>>,
    /// The author's reason for exceeding the strict check's limit on messages in focus.
    pub crowded: Option<String>,
}

/// The picture that a `look` block asks for. Its keys `view`, `ask` and `without` exclude each other.
pub(crate) enum Picture<'a> {
    /// A view or an illustration, such as `logs` or `ring`.
    Named(&'a str),
    Answer(Question),
    /// A comparison with the run that this patch gives.
    Comparison(Value),
}

impl Picture<'_> {
    /// A comparison with the run that lacks the script entries with these ids.
    pub fn without(entries: &[u32]) -> Picture<'static> {
        Picture::Comparison(json!({ "without": entries }))
    }

    /// Whether this is the plain space-time diagram.
    pub fn is_space_time(&self) -> bool {
        matches!(self, Picture::Named("space-time"))
    }
}

impl Look {
    /// `None` if the block has none of the keys `view`, `ask` and `without`.
    pub(crate) fn picture(&self) -> Option<Picture<'_>> {
        let view = self.view.as_deref()?;
        let answer = view.parse().ok().map(Picture::Answer);
        let comparison = || serde_json::from_str(view).ok().map(Picture::Comparison);
        Some(answer.or_else(comparison).unwrap_or(Picture::Named(view)))
    }

    pub(crate) fn set_picture(&mut self, picture: Picture<'_>) {
        self.view = Some(match picture {
            Picture::Named(name) => name.to_owned(),
            Picture::Answer(question) => question.to_string(),
            Picture::Comparison(patch) => patch.to_string(),
        });
    }

    /// The value of the key `view`, such as `logs` or `ring`.
    pub fn view_name(&self) -> Option<&str> {
        if let Picture::Named(name) = self.picture()? { Some(name) } else { None }
    }

    /// The [patch](lightcone_sim::ask::patch_between) that removes the script entries listed in the key `without`, if
    /// the step has that key.
    pub fn before(&self) -> Option<Value> {
        if let Picture::Comparison(patch) = self.picture()? { Some(patch) } else { None }
    }

    /// The question of the key `ask`.
    pub fn question(&self) -> Option<Question> {
        if let Picture::Answer(question) = self.picture()? { Some(question) } else { None }
    }
}

/// The keys of a `look` block for which [`Look`] has no field.
#[derive(Clone, Copy)]
pub(crate) struct Flags {
    /// Whether to draw the board in place of a time axis. `None` if the author has not said.
    pub board: Option<bool>,
    /// Whether the board shows its headings before the step's question is answered.
    pub shows_headings: bool,
    /// Whether to hide the sign that names a rule that is switched off.
    pub hides_sign: bool,
    pub ink: Ink,
}

// The flags' entries in `Look::panels`. No panel has such a name.
const BOARD: &str = "board";
const NO_BOARD: &str = "no-board";
const HEADINGS: &str = "headings";
const NO_SIGN: &str = "no-sign";
const INK: &str = "ink-";

impl Step {
    pub(crate) fn flags(&self) -> Flags {
        let has = |entry| self.look.panels.iter().flatten().any(|name| name == entry);
        Flags {
            board: has(BOARD).then_some(true).or(has(NO_BOARD).then_some(false)),
            shows_headings: has(HEADINGS),
            hides_sign: has(NO_SIGN),
            ink: self
                .look
                .panels
                .iter()
                .flatten()
                .filter_map(|name| Ink::named(name.strip_prefix(INK)?).ok())
                .collect(),
        }
    }

    pub(crate) fn add_flags(&mut self, flags: Flags) {
        let board = flags.board.map(|is_on| if is_on { BOARD } else { NO_BOARD });
        let entries = [board, flags.shows_headings.then_some(HEADINGS), flags.hides_sign.then_some(NO_SIGN)];

        let ink = flags.ink.names().into_iter().map(|name| [INK, name].concat());
        for entry in entries.into_iter().flatten().map(str::to_owned).chain(ink) {
            // A list replaces the default panels, so it must begin with them.
            let default = self.panels().into_iter().map(str::to_owned).collect();
            self.look.panels.get_or_insert(default).push(entry);
        }
    }
}
