//! Chooses the kinds of marks that a step's scenes draw beside their subjects: those that its author asks for, and those
//! that its text relies on. Saved labs ask for none, and must still show what they speak of.

use lightcone_diagram::focus::find;
use lightcone_diagram::{Focus, Ink};
use lightcone_sim::Session;
use lightcone_sim::ids::EventId;
use lightcone_sim::sorted::Set;

use crate::lab::Step;
use crate::mentions::Mentions;
use crate::prose::focus_links;
use crate::scene::Scene;

impl Mentions {
    /// The ink that these words speak of.
    fn ink(&self) -> Ink {
        let words = [
            (Ink::AXIS, "axis"),
            (Ink::BACKGROUND, "dim dimmed faint pale"),
            (Ink::BARS, "bar bars history histories overlap overlaps overlapping"),
            (Ink::CHANGES, "dot dots"),
            (Ink::PLAYHEAD, "playhead"),
            (Ink::TICKS | Ink::AXIS, "ticks"),
        ];
        let named =
            words.into_iter().map(|(ink, words)| ink.when(words.split(' ').any(|it| self.has_name(it))));
        named.collect::<Ink>() | Ink::AXIS.when(self.has_time())
    }
}

impl Step {
    /// The ink of all of this step's scenes.
    pub(crate) fn ink(&self) -> Ink {
        let text = Mentions::of_all(self);
        let is_history = !self.claimed_models().is_empty() || self.panels().contains(&"clients");

        self.look.ink
            | text.ink()
            | Ink::BARS.when(is_history)
            // A selection's light cones follow every message.
            | Ink::BACKGROUND.when(self.look.select.is_some() && self.look.focus.is_empty())
    }

    /// Whether the reader changes the run or points into its picture.
    pub(crate) fn lets_pick(&self) -> bool {
        self.task.is_some() || self.prediction.as_ref().is_some_and(|question| question.kind().is_pointed())
    }
}

impl Scene {
    /// The ink in the page. While a task or a pointing question is open, that is all that the reader may pick or drag.
    pub fn ink_in_page(&self) -> Ink {
        let to_pick = Ink::BACKGROUND | Ink::AXIS | Ink::PLAYHEAD | Ink::TIMERS;
        self.ink | to_pick.when(self.is_open)
    }
}

impl Step {
    /// The events that the `focus:` links of a step's text light within `span`. Its picture must draw them. The text after
    /// a question counts only once that is answered.
    pub(crate) fn linked_events(&self, run: &dyn Session, span: &Focus, is_answered: bool) -> Set<EventId> {
        let text = self.prose.iter().chain(self.after.iter().filter(|_| is_answered));
        let marks = text
            .flat_map(focus_links)
            .filter_map(|on| find(run, &Focus { on: on.to_vec(), ..span.clone() }).ok());
        marks.flat_map(|marks| marks.events).collect()
    }
}
