//! A lesson: an author's beats for one run, and notes for the presenter.

use lightcone_diagram::{Focus, Ink};
use lightcone_sim::Scenario;
use lightcone_sim::order::Key;

use crate::doc::OpenDocument;

#[derive(Debug, PartialEq)]
pub struct Lesson {
    pub scenario: Scenario,
    /// In order.
    pub scenes: Vec<LessonScene>,
    /// The moment at which the run answers the lesson's question.
    pub answered: Key,
    /// The presenter's notes: the thing to point at, the question, and its answer.
    pub notes: [String; 3],
}

/// The caption and the picture that an author has chosen for one beat.
#[derive(Clone, Debug, PartialEq)]
pub struct LessonScene {
    pub at: Key,
    pub caption: String,
    pub focus: Focus,
    /// The names of the state pictures to show.
    pub state: Option<Vec<String>>,
    pub is_board: bool,
    pub ink: Ink,
}

impl OpenDocument {
    /// Returns the open lesson's notes, even if its run has been edited.
    pub fn lesson_notes(&self) -> Option<&[String; 3]> {
        Some(&self.presenting.lesson.as_ref()?.notes)
    }

    /// Whether the run has answered the lesson's question. In an edited run, any moment after the first scene counts.
    pub fn is_answered(&self) -> bool {
        self.presenting.lesson.as_ref().is_some_and(|lesson| match self.scenes() {
            [] => lesson.scenes.first().is_some_and(|first| self.now > first.at),
            _ => self.now >= lesson.answered,
        })
    }

    /// The open lesson's scenes. An edited run has none, since their captions may be wrong.
    pub fn scenes(&self) -> &[LessonScene] {
        let until = self.scenario.until;
        let is_unedited = |lesson: &&Lesson| Scenario { until, ..lesson.scenario.clone() } == *self.scenario;
        self.presenting.lesson.as_deref().filter(is_unedited).map_or(&[], |lesson| &lesson.scenes)
    }

    /// The lesson's scene to display: the first one at or after the playhead, provided that the playhead has entered
    /// its time span.
    pub fn scene(&self) -> Option<&LessonScene> {
        let next = self.scenes().iter().find(|scene| scene.at >= self.now);
        next.filter(|scene| scene.focus.from.is_none_or(|from| from <= self.now.at))
    }

    /// The caption that a lesson or a demo has for this moment.
    pub fn authors_caption(&self, at: Key) -> Option<String> {
        let scene = self.scenes().iter().find(|scene| scene.at == at);
        scene.map(|scene| scene.caption.clone()).or_else(|| self.demo_note(at))
    }
}
