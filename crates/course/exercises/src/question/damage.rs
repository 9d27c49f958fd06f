//! Shows the consequence of a student's wrong answer, if a broken variant of the protocol acts the same way.

use std::fmt;

use lightcone_diagram::{Flow, Selected, Theme};
use lightcone_formats::link::Document;
use lightcone_formats::picture::{Screen, Size};
use lightcone_sim::ids::EventId;
use lightcone_sim::{ProtocolEntry, rules};

use super::Question;
use super::observe::Played;

/// A run in which the node acts as the student has answered, and an invariant breaks.
pub struct Damage {
    /// The rule that the run lacks.
    pub rule: &'static str,
    /// The violation.
    pub text: String,
    /// The step that the question asks about.
    event: EventId,
    played: Played,
}

impl fmt::Debug for Damage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Damage").field("text", &self.text).finish_non_exhaustive()
    }
}

impl Question {
    /// Plays the case in its broken variant. Returns `None` unless three things hold: that run reaches the same
    /// question, the student's `answers` agree with the variant in the first part that the variant gets wrong, and an
    /// invariant then breaks.
    pub fn damage(&self, answers: &[String], registry: &[ProtocolEntry]) -> Option<Damage> {
        let draw = self.draw.as_ref()?;
        let played = Played::new(&draw.broken_text()?, registry).ok()?;
        let trace = played.session.trace();

        // An earlier step of the variant may have changed the events' numbers.
        let mut own = trace.order().iter().filter(|event| Some(event.node) == draw.you);
        let (event, broken) = own.find_map(|&event| {
            Some((event, played.situation(draw, Some(event)).filter(|it| it.rows == self.rows)?.parts))
        })?;
        let index =
            broken.iter().zip(&self.parts).position(|(broken, right)| broken.answer != right.answer)?;
        if answers.get(index) != Some(&broken[index].answer) {
            return None;
        }

        let key = |event| trace.event(event).map(|it| it.key);
        let text = trace.violations().first().filter(|it| key(it.event) >= key(event))?.text.clone();
        let rule = played.session.simulation().missing_rule(rules::variant(played.session.scenario()))?;
        Some(Damage { rule, text, event, played })
    }
}

impl Damage {
    pub fn run(&self) -> &Document {
        &self.played.document
    }

    /// The run's story as an SVG. In a narrow one, time runs down.
    pub fn picture(&self, width: u32) -> Option<String> {
        let Played { document, session, .. } = &self.played;
        let servers = u32::from(document.scenario.nodes);
        let is_narrow = width < 600;

        let mut screen = Screen::of(&document.view, false).ok()?;
        screen.shows_sign = false;
        screen.selected = Some(Selected::Event(self.event));
        screen.picture.theme = Theme::Auto;
        screen.picture.size = Size::Box(width, if is_narrow { 760 } else { 200 + 64 * servers });
        let view = &mut screen.picture.view;
        view.flow = if is_narrow { Flow::TopToBottom } else { Flow::LeftToRight };
        view.hidden_nodes = document.scenario.node_set().iter().filter(|node| node.is_client()).collect();

        let now = document.playhead?;
        Some(screen.still(&**session, now).svg(&**session, now))
    }
}
