//! The serde types for a lab's front matter and blocks. `docs/reference/lab-reference.md` describes each key.

use lightcone_diagram::IllustrationView;
use lightcone_sim::Ns;
use lightcone_sim::ask::Question;
use lightcone_sim::protocol::illustration::Kind;
use serde::Deserialize;

use crate::answers::AnswerKind;
use crate::blocks::maybe_written;
use crate::lab::{Miss, Selection};
use crate::means::Means;
use crate::measure::Measure;
use crate::predicate::Predicate;

/// Read before [`Head`], since another format may have other keys.
#[derive(Debug, Deserialize)]
pub(crate) struct Version {
    pub format: toml::Spanned<u32>,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Head {
    pub format: u32,
    pub title: String,
    pub chapter: String,
    /// The lab's position in its chapter. Used by the build script, and declared here only so that the key is accepted.
    #[serde(default, rename = "place")]
    pub _place: Option<u32>,
    pub claim: String,
    pub opening: Option<String>,
    /// Extra search terms. Used by the build script, and declared here only so that the key is accepted.
    #[serde(default, rename = "keywords")]
    pub _keywords: Vec<String>,
    #[serde(default)]
    pub needs: Vec<String>,
    pub source: Option<String>,
    pub scenario: toml::Table,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct LookBlock {
    #[serde(default, deserialize_with = "maybe_written")]
    pub at: Option<Ns>,
    #[serde(default, deserialize_with = "maybe_written")]
    pub from: Option<Ns>,
    #[serde(default, deserialize_with = "maybe_written")]
    pub to: Option<Ns>,
    #[serde(default, deserialize_with = "maybe_written")]
    pub select: Option<Selection>,
    pub scale: Option<ScaleWord>,
    pub clocks: Option<ClockWord>,
    pub view: Option<String>,
    #[serde(default)]
    pub focus: Vec<String>,
    pub state: Option<Vec<String>>,
    pub board: Option<bool>,
    pub panels: Option<Vec<String>>,
    #[serde(default, deserialize_with = "maybe_written")]
    pub ask: Option<Question>,
    pub without: Option<Vec<u32>>,
    pub crowded: Option<String>,
    #[serde(default)]
    pub ink: Vec<String>,
    pub sign: Option<bool>,
    #[serde(default)]
    pub headings: bool,
}

pub(crate) fn check_view(view: &str) -> Result<(), String> {
    const OF_EVENTS: [&str; 4] = ["space-time", "cluster", "logs", "table"];
    let known = OF_EVENTS.into_iter().chain(Kind::ALL.iter().map(|kind| kind.name()));
    match view.parse::<IllustrationView>() {
        Err(why) if view.contains(' ') => Err(why),
        Err(why) if !OF_EVENTS.contains(&view) => {
            Err(format!("{why}: {}", crate::error::instead(view, known)))
        }
        _ => Ok(()),
    }
}

#[derive(Clone, Copy, Debug, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum ClockWord {
    None,
    Lamport,
    Vector,
    Dotted,
    Tree,
}

impl ClockWord {
    pub fn word(self) -> &'static str {
        match self {
            ClockWord::None => "none",
            ClockWord::Lamport => "lamport",
            ClockWord::Vector => "vector",
            ClockWord::Dotted => "dotted",
            ClockWord::Tree => "tree",
        }
    }
}

#[derive(Clone, Copy, Debug, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum ScaleWord {
    True,
    Warped,
    Logical,
}

impl ScaleWord {
    pub fn word(self) -> &'static str {
        match self {
            ScaleWord::True => "true",
            ScaleWord::Warped => "warped",
            ScaleWord::Logical => "logical",
        }
    }
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct ShowsBlock {
    pub that: Predicate,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct PredictionBlock {
    pub question: String,
    #[serde(default)]
    pub answer: AnswerKind,
    #[serde(default)]
    pub unit: String,
    #[serde(default)]
    pub otherwise: String,
    pub choice: Vec<ChoiceBlock>,
    pub ordered: Option<bool>,
    #[serde(default)]
    pub reading: bool,
    #[serde(default, deserialize_with = "maybe_written")]
    pub ask: Option<Question>,
    #[serde(default)]
    pub focus: Vec<String>,
    pub state: Option<Vec<String>>,
    pub board: Option<bool>,
    #[serde(default, deserialize_with = "maybe_written")]
    pub from: Option<Ns>,
    #[serde(default, deserialize_with = "maybe_written")]
    pub at: Option<Ns>,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct ChoiceBlock {
    pub text: String,
    #[serde(default)]
    pub is: Vec<String>,
    #[serde(default)]
    pub was: Vec<String>,
    #[serde(default, rename = "if")]
    pub given: Vec<toml::Table>,
    pub when: Predicate,
    pub because: String,
}

/// An action, which has an `ask`, or a challenge, which has a `goal`.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct TaskBlock {
    pub ask: Option<String>,
    pub goal: Option<String>,
    pub when: Predicate,
    #[serde(default)]
    pub by: Vec<Means>,
    #[serde(default)]
    pub without: Vec<Means>,
    #[serde(default)]
    pub tools: Vec<String>,
    pub hint: Option<String>,
    pub success: Option<String>,
    pub question: Option<String>,
    pub because: Option<String>,
    pub solution: Vec<toml::Table>,
    #[serde(default)]
    pub miss: Vec<Miss>,
    pub late: Option<String>,
    #[serde(default)]
    pub focus: Vec<String>,
    pub state: Option<Vec<String>>,
    pub board: Option<bool>,
    #[serde(default, deserialize_with = "maybe_written")]
    pub from: Option<Ns>,
    #[serde(default, deserialize_with = "maybe_written")]
    pub at: Option<Ns>,
}

/// See `docs/reference/lab-reference.md`, *control*.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct ControlBlock {
    pub label: String,
    pub key: Option<String>,
    pub from: Option<toml::Value>,
    pub to: Option<toml::Value>,
    pub step: Option<toml::Value>,
    pub unit: Option<String>,
    pub factor: Option<f64>,
    #[serde(default)]
    pub values: Vec<toml::Value>,
    #[serde(default)]
    pub names: Vec<String>,
    #[serde(default)]
    pub option: Vec<OptionBlock>,
    pub report: Option<ReportBlock>,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct OptionBlock {
    pub name: String,
    #[serde(default)]
    pub scenario: toml::Table,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct ReportBlock {
    pub when: Option<Predicate>,
    pub yes: Option<String>,
    pub no: Option<String>,
    pub measure: Option<Measure>,
    pub text: Option<String>,
}

/// See `docs/reference/lab-reference.md`, *Tables*.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct TableBlock {
    pub caption: String,
    #[serde(default)]
    pub corner: String,
    pub words: Option<[String; 3]>,
    pub curve: Option<String>,
    #[serde(default)]
    pub scenario: toml::Table,
    pub column: Vec<ColumnBlock>,
    pub row: Vec<RowBlock>,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct ColumnBlock {
    pub name: String,
    #[serde(default)]
    pub scenario: toml::Table,
    pub when: Option<Predicate>,
    #[serde(default)]
    pub cases: Vec<CaseBlock>,
    pub measure: Option<Measure>,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct CaseBlock {
    #[serde(default)]
    pub scenario: toml::Table,
    pub when: Predicate,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct RowBlock {
    pub name: String,
    #[serde(default)]
    pub scenario: toml::Table,
    pub are: Vec<String>,
}
