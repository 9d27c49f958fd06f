//! An exercise of any kind, as sheets, slides and figures show it.

use lightcone_diagram::{Scene, Sheet, Theme, svg_on};
use lightcone_labs::{Practice, Room};
use lightcone_sim::ProtocolEntry;

use crate::exercise::{Exercise, ROOM};
use crate::question::Question;

#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub enum AnyExercise {
    Sketch(Exercise),
    Protocol(Box<Question>),
}

impl AnyExercise {
    pub fn new(practice: Practice, seed: u64, registry: &[ProtocolEntry]) -> Result<AnyExercise, String> {
        Ok(match practice.topic() {
            Some(topic) => AnyExercise::Protocol(Box::new(Question::new(topic, seed, registry)?)),
            None => AnyExercise::Sketch(Exercise::new(practice, seed)),
        })
    }

    /// The fixed exercise that figures and handouts show for a lab's step, if it has one.
    pub fn sample(
        practice: Option<Practice>,
        registry: &[ProtocolEntry],
    ) -> Result<Option<AnyExercise>, String> {
        practice.map(|practice| AnyExercise::new(practice, 1, registry)).transpose()
    }

    pub fn question(&self) -> String {
        match self {
            AnyExercise::Sketch(exercise) => exercise.question.clone(),
            AnyExercise::Protocol(question) => question.words(),
        }
    }

    /// The answer key that is shown beside the solved picture. For a question on a protocol, it is the rule that
    /// applies.
    pub fn key(&self) -> String {
        match self {
            AnyExercise::Sketch(exercise) => exercise.key(),
            AnyExercise::Protocol(question) => question.rule.to_owned(),
        }
    }

    pub fn shapes(&self, is_solved: bool, room: Room) -> Option<(Scene, (f64, f64))> {
        match self {
            AnyExercise::Sketch(exercise) => exercise.shapes(is_solved, room),
            AnyExercise::Protocol(question) => Some(question.scene(is_solved, room)),
        }
    }

    /// An SVG for paper, with its width and height.
    pub fn picture(&self, is_solved: bool) -> (String, (f64, f64)) {
        match self {
            AnyExercise::Sketch(exercise) => exercise.picture(is_solved, Theme::Light),
            AnyExercise::Protocol(question) => {
                let (scene, part) = question.scene(is_solved, Room { text_px: 15.0, ..ROOM });
                (svg_on(&scene, Theme::Light, part, None), Sheet::of(&scene, part, None).size)
            }
        }
    }

    /// The exercise as source text: its sketch or its moves, followed by the question and the answers as `#` comments.
    pub fn text(&self, seed: u64) -> String {
        let (source, comments): (String, Vec<String>) = match self {
            AnyExercise::Sketch(Exercise { sketch, blanks, .. }) => (
                sketch.clone(),
                blanks.iter().map(|it| format!("{} = {}. {}", it.label, it.answer, it.why)).collect(),
            ),
            AnyExercise::Protocol(question) => {
                let rows = question.table(true).into_iter().map(|row| row.join(" | "));
                let reasons = question.reasons.iter().cloned().chain([self.key()]);
                (
                    question.moves(),
                    [question.heading.clone()].into_iter().chain(rows).chain(reasons).collect(),
                )
            }
        };
        format!("{source}# Seed {seed}. {}\n# {}\n", self.question(), comments.join("\n# "))
    }
}
