//! The settings of a step's `look` block.

use lightcone_diagram::Ink;
use lightcone_sim::Ns;
use lightcone_sim::ask::Question;
use serde_json::{Value, json};

use crate::lab::Selection;

/// A step's view settings. Absent settings stay unchanged.
#[derive(Clone, Debug, Default, PartialEq)]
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
    pub picture: Option<Picture>,
    /// The subjects to highlight, such as events or messages. If empty, they are derived from the other settings.
    pub focus: Vec<String>,
    /// The node state pictures to show. `None` selects the protocol's defaults.
    pub state: Option<Vec<String>>,
    /// The panels beside the diagram. [`Step::panels`](crate::Step::panels) has the default.
    pub panels: Option<Vec<String>>,
    /// The author's reason for exceeding the strict check's limit on messages in focus.
    pub crowded: Option<String>,
    /// Whether to draw the board in place of a time axis. `None` if the author has not said.
    pub board: Option<bool>,
    /// Whether the board shows its headings before the step's question is answered.
    pub shows_headings: bool,
    /// Whether to hide the sign that names a rule that is switched off.
    pub hides_sign: bool,
    pub ink: Ink,
}

/// One of the keys `view`, `ask` and `without`, which exclude each other.
#[derive(Clone, Debug, PartialEq)]
pub enum Picture {
    /// One of `space-time`, `cluster`, `logs` or `table`, or an illustration such as `ring`.
    Named(String),
    Answer(Question),
    /// A comparison with the run that lacks the script entries with these ids.
    Without(Vec<u32>),
}

impl Look {
    /// The value of the key `view`, such as `logs` or `ring`.
    pub fn view_name(&self) -> Option<&str> {
        if let Some(Picture::Named(name)) = &self.picture { Some(name) } else { None }
    }

    /// The [patch](lightcone_sim::ask::patch_between) that removes the script entries listed in the key `without`.
    pub fn before(&self) -> Option<Value> {
        if let Some(Picture::Without(ids)) = &self.picture { Some(json!({ "without": ids })) } else { None }
    }

    /// The question of the key `ask`.
    pub fn question(&self) -> Option<Question> {
        if let Some(Picture::Answer(question)) = self.picture { Some(question) } else { None }
    }

    /// Whether the picture is the plain space-time diagram.
    pub fn is_space_time(&self) -> bool {
        self.picture.is_none() || self.view_name() == Some("space-time")
    }
}
