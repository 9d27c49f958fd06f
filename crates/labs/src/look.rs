//! The settings of a step's `look` block.
//!
//! [`Look`] and [`Step`] are released structs, so a further field would break code that constructs one. A setting that
//! has no field is therefore encoded in `view` or `panels`. Only this module knows the encoding.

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
    Named(&'a str),
    Answer(Question),
    /// A comparison with the run that lacks the script entries with these ids.
    Without(&'a [u32]),
}

impl Picture<'_> {
    /// The value for [`Look::view`].
    pub fn encode(self) -> String {
        match self {
            Picture::Named(name) => name.to_owned(),
            Picture::Answer(question) => question.to_string(),
            Picture::Without(entries) => json!({ "without": entries }).to_string(),
        }
    }
}

impl Look {
    /// The value of the key `view`, such as `logs` or `ring`.
    pub fn view_name(&self) -> Option<&str> {
        self.view.as_deref().filter(|_| self.question().is_none() && self.before().is_none())
    }

    /// The [patch](lightcone_sim::ask::patch_between) that removes the script entries listed in the key `without`, if
    /// the step has that key.
    pub fn before(&self) -> Option<Value> {
        serde_json::from_str(self.view.as_deref()?).ok()
    }

    /// The question of the key `ask`.
    pub fn question(&self) -> Option<Question> {
        self.view.as_deref()?.parse().ok()
    }
}

/// A boolean key of a `look` block, with the value that the author gave it.
#[derive(Clone, Copy)]
pub(crate) enum Flag {
    Board,
    NoBoard,
    Headings,
    NoSign,
}

impl Flag {
    /// The flag's entry in [`Look::panels`]. No panel has such a name.
    fn encode(self) -> &'static str {
        match self {
            Flag::Board => "board",
            Flag::NoBoard => "no-board",
            Flag::Headings => "headings",
            Flag::NoSign => "no-sign",
        }
    }
}

impl Step {
    pub(crate) fn has_flag(&self, flag: Flag) -> bool {
        self.look.panels.iter().flatten().any(|name| name == flag.encode())
    }

    pub(crate) fn set_flag(&mut self, flag: Flag) {
        let usual = self.panels().into_iter().map(str::to_owned).collect();
        self.look.panels.get_or_insert(usual).push(flag.encode().to_owned());
    }
}
