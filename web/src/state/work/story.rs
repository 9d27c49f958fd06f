//! The story of a lesson: the moments at which the clicker stops, and what the class reads there.

use lightcone_diagram::Focus;
use lightcone_sim::order::Key;
use lightcone_sim::scenario::Scenario;

use crate::state::work::Work;

#[derive(Debug, PartialEq)]
pub struct Story {
    pub scenario: Scenario,
    /// The stops in order, each with its caption.
    pub stops: Vec<(Key, String)>,
    /// One scene per stop.
    pub scenes: Vec<Scene>,
    /// The moment at which the run answers the lesson's question.
    pub answered: Key,
    /// The presenter's notes: the thing to point at, the question, and its answer.
    pub notes: [String; 3],
}

#[derive(Clone, Debug, PartialEq)]
pub struct Scene {
    pub focus: Focus,
    /// The names of the state pictures to show.
    pub state: Option<Vec<String>>,
}

impl Work {
    /// Returns the open lesson's notes, even if its run has been edited.
    pub fn lesson_notes(&self) -> Option<&[String; 3]> {
        Some(&self.story.as_ref()?.notes)
    }

    /// Whether the run has answered the lesson's question. In an edited run, any moment after the first stop counts.
    pub fn is_answered(&self) -> bool {
        let first = self.story.as_ref().and_then(|story| story.stops.first());
        self.story().map_or(first.is_some_and(|first| self.now > first.0), |story| self.now >= story.answered)
    }

    /// Returns the scene of the story's next stop, once the playhead has entered that scene's time span.
    pub fn scene(&self) -> Option<&Scene> {
        let story = self.story()?;
        let next = story.stops.partition_point(|(stop, _)| *stop < self.now);
        story.scenes.get(next).filter(|scene| scene.focus.from.is_none_or(|from| from <= self.now.at))
    }

    /// Returns the open lesson's story, or `None` if the run has been edited, since the captions may then be wrong.
    pub fn story(&self) -> Option<&Story> {
        let until = self.scenario.until;
        self.story.as_deref().filter(|story| Scenario { until, ..story.scenario.clone() } == *self.scenario)
    }

    pub fn story_at(&self, moment: Key) -> Option<&str> {
        let (_, sentence) = self.story()?.stops.iter().find(|(stop, _)| *stop == moment)?;
        Some(sentence)
    }

    /// The moments that the clicker goes to: those of the lesson, and the run's own stops before and after it.
    pub fn highlights(&self) -> Vec<Key> {
        let mut moments = self.stops_in(&self.run);
        if let Some(Story { stops, .. }) = self.story()
            && let (Some(first), Some(last)) = (stops.first(), stops.last())
        {
            let from = moments.partition_point(|&moment| moment <= first.0);
            let after = moments.split_off(moments.partition_point(|&moment| moment <= last.0));
            moments.truncate(from);
            moments.extend(stops.iter().map(|(stop, _)| *stop));
            moments.extend(after);
        }
        moments
    }
}
