//! A parsed lab.

use std::fmt;
use std::str::FromStr;

use lightcone_sim::ids::{BadId, EventId, MsgId};
use lightcone_sim::scenario::{Entry, Scenario};
use lightcone_sim::time::Ns;
use lightcone_sim::trace::Trace;
use serde::{Deserialize, Serialize};

use crate::chart::StepChart;
use crate::control::Control;
use crate::practice::Practice;
use crate::predicate::Predicate;
use crate::prose::Block;
use crate::table::Table;

/// One lab.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Lab {
    /// Its name.
    pub title: String,
    /// The chapter of the course that it belongs to: one of [`crate::CHAPTERS`].
    pub chapter: String,
    /// What it shows, in a paragraph. It closes the lab as its recap; without an [`opening`](Lab::opening), it opens it.
    pub claim: String,
    /// What the reader will find out, in a sentence that does not give the answer away.
    pub opening: Option<String>,
    /// The ids of the labs that one should know before.
    pub needs: Vec<String>,
    /// Where the claim comes from: paper, section, figure. [`linked`](crate::linked) finds the links in it.
    pub source: Option<String>,
    /// The scenario that it opens with.
    pub scenario: Scenario,
    /// What stands before the first step.
    pub intro: Vec<Block>,
    /// The steps, at least one.
    pub steps: Vec<Step>,
}

impl Lab {
    /// What introduces the lab.
    pub fn lead(&self) -> &str {
        self.opening.as_ref().unwrap_or(&self.claim)
    }

    /// The closing text, unless it was shown at the beginning.
    pub fn recap(&self) -> Option<&str> {
        self.opening.is_some().then_some(&self.claim)
    }

    /// The number of its steps without the exercises at its end. An embedded lab shows only these.
    pub fn steps_before_practice(&self) -> usize {
        self.steps.iter().rposition(|step| step.exercise.is_none()).map_or(self.steps.len(), |last| last + 1)
    }

    /// The scenario of a step, untouched by any reader: that of the last step up to it that has one of its own.
    pub fn scenario_of(&self, step: usize) -> &Scenario {
        let own = self.steps.iter().take(step + 1).rev().find_map(|step| step.scenario.as_ref());
        own.unwrap_or(&self.scenario)
    }
}

/// One step of a lab.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Step {
    /// Its heading.
    pub title: String,
    /// The line of the file that its heading stands in, from 1.
    pub line: usize,
    /// What it tells.
    pub prose: Vec<Block>,
    /// What it tells after its tables, its prediction or task: what is to be read when the reader has thought.
    pub after: Vec<Block>,
    /// What to look at.
    pub look: Look,
    /// A scenario of its own, from here on.
    pub scenario: Option<Scenario>,
    /// Facts about its run that its prose states.
    pub shows: Vec<Predicate>,
    /// Tables whose cells are runs.
    pub tables: Vec<Table>,
    /// Sliders and switches in its text.
    pub controls: Vec<Control>,
    /// Charts in its text.
    pub charts: Vec<StepChart>,
    /// A question to think about before one goes on.
    pub prediction: Option<Prediction>,
    /// Something to do or to bring about.
    pub task: Option<Task>,
    /// Exercises that take the place of its run.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub exercise: Option<Practice>,
}

impl Step {
    /// How its answer and its solution are looked at.
    pub(crate) fn outcomes(&self) -> impl Iterator<Item = &AnswerView> {
        let answer = self.prediction.iter().map(|prediction| &prediction.outcome);
        answer.chain(self.task.iter().map(|task| &task.outcome))
    }
}

/// What to look at. Absent settings stay unchanged.
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
pub struct Look {
    /// Where the playhead goes.
    pub at: Option<Ns>,
    /// The span to show, from when.
    pub from: Option<Ns>,
    /// To when.
    pub to: Option<Ns>,
    /// What to select.
    pub select: Option<Selection>,
    /// The time scale: `true`, `warped` or `logical`.
    pub scale: Option<String>,
    /// The logical clock that stands at events: `none`, `lamport`, `vector`, `dotted` or `tree`.
    pub clocks: Option<String>,
    /// What the run is shown as: `space-time`, `cluster`, `logs` or `table`.
    pub view: Option<String>,
    /// The subjects that the picture is about. Without any, they follow from the other settings.
    pub focus: Vec<String>,
    /// The pictures of the nodes' state; `None`: the protocol's first ones.
    pub state: Option<Vec<String>>,
    /// The panels beside the diagram. [`Step::panels`] has the default.
    pub panels: Option<Vec<String>>,
    /// Why the step has more messages in focus than a strict check allows.
    pub crowded: Option<String>,
}

/// What to look at once a question is answered or a solution is shown. What is absent follows from the run.
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
#[non_exhaustive]
pub struct AnswerView {
    /// The subjects that the picture is about.
    pub focus: Vec<String>,
    /// The pictures of the nodes' state; `None`: those of the step.
    pub state: Option<Vec<String>>,
    /// Where the search for the subjects begins.
    pub from: Option<Ns>,
    /// Where the playhead stops.
    pub at: Option<Ns>,
    /// A question's key `ordered`. A field in [`Prediction`] would break code that builds one.
    #[serde(skip)]
    pub(crate) keeps_choice_order: bool,
}

/// Something in the diagram that a step points at.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub enum Selection {
    /// An event: `C:4`.
    Event(EventId),
    /// A message: `C#7`.
    Message(MsgId),
}

impl Selection {
    /// Whether there is such a thing in a run.
    pub fn is_in(self, trace: &Trace) -> bool {
        match self {
            Selection::Event(id) => trace.event(id).is_some(),
            Selection::Message(id) => trace.message(id).is_some(),
        }
    }
}

impl FromStr for Selection {
    type Err = BadId;

    fn from_str(text: &str) -> Result<Selection, BadId> {
        if text.contains('#') {
            text.parse().map(Selection::Message)
        } else {
            text.parse().map(Selection::Event)
        }
    }
}

impl fmt::Display for Selection {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Selection::Event(id) => id.fmt(f),
            Selection::Message(id) => id.fmt(f),
        }
    }
}

/// A question, answered by the run itself.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Prediction {
    /// What is asked.
    pub question: String,
    /// In the author's order; readers get [`Prediction::shuffled`]. Exactly one holds in the run.
    pub choices: Vec<Choice>,
    /// Whether it asks the reader to read the picture, in which the answer is therefore visible.
    pub reading: bool,
    /// The scene of the answer.
    pub outcome: AnswerView,
}

/// One answer to a [`Prediction`].
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Choice {
    /// The answer.
    pub text: String,
    /// Script entries that are added before it is judged: "what if?".
    pub given: Vec<Entry>,
    /// When it is right: in the run of the step, with what is given.
    pub when: Predicate,
    /// Why it is right or wrong: shown once it was chosen.
    pub because: String,
}

/// Whether the reader is told what to do, or has to find it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum TaskKind {
    /// Asked to do this.
    Action,
    /// Asked to bring this about.
    Challenge,
}

/// Something asked of the reader, judged on whatever run they have made of the lab's.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Task {
    /// Told or challenged.
    pub kind: TaskKind,
    /// In words.
    pub goal: String,
    /// When it is done.
    pub when: Predicate,
    /// A help for who is stuck.
    pub hint: Option<String>,
    /// Script entries that do it, as a proof that it can be done. Added to the scenario of the step.
    pub solution: Vec<Entry>,
    /// What to tell a reader whose attempt has failed: the first that applies.
    pub misses: Vec<Miss>,
    /// What to tell a reader who has acted too late.
    pub late: Option<String>,
    /// The scene of the solution.
    pub outcome: AnswerView,
}

/// A likely way to fail at a [`Task`].
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct Miss {
    /// What holds in the reader's run then.
    pub when: Predicate,
    /// What the reader is told.
    pub say: String,
}
