//! Turns a lesson, a run or a sketch into a sequence of beats, one per clicker press.

use std::fmt;

use lightcone_diagram::Ink;
use lightcone_formats::link::{self, Document};
use lightcone_formats::picture::Screen;
use lightcone_labs::{Lesson, lessons};
use lightcone_sim::order::Key;
use lightcone_sim::rules::VARIANT;
use lightcone_sim::scenario::demo::Narration;
use lightcone_sim::{ProtocolEntry, Scenario, Session};
use serde_json::Value;

use crate::Item;
use crate::read::excerpt;

/// The most beats between a run's first and last, if it is shown as a story. `MAX_PLAIN_BEATS` is the limit if all
/// messages are shown. A busy run has hundreds of beats.
const MAX_STORY_BEATS: usize = 24;
const MAX_PLAIN_BEATS: usize = 8;
const MAX_EVENTS: u64 = 200_000;

pub struct Story {
    pub run: Box<dyn Session>,
    /// One per clicker press. Never empty.
    pub stops: Vec<Stop>,
    pub notes: Vec<String>,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Stop {
    pub document: Document,
    /// Captions for the class. Only lessons and demos have them.
    pub says: Vec<String>,
}

impl fmt::Debug for Story {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Story").field("stops", &self.stops.len()).finish_non_exhaustive()
    }
}

impl Item {
    /// Returns a scenario that names the protocol needed by [`Item::story`], so that the page can fetch it first.
    pub fn needs(&self, registry: &[ProtocolEntry]) -> Option<Scenario> {
        match self {
            Item::Lesson(name) => Some(Scenario::new(lesson(name).ok()?.protocol(), 1)),
            Item::Run { fragment, .. } => Some(link::from_fragment(fragment, registry).ok()?.scenario),
            Item::Sketch(text) => Some(lightcone_sketch::scenario(text)),
            Item::Title(_) | Item::Note(_) | Item::Lab { .. } => None,
        }
    }

    /// Runs a lesson, run or sketch and splits it into beats. Returns `None` for other items. For a sketch or a
    /// recorded run, `registry` must include the corresponding protocol entry.
    pub fn story(&self, registry: &[ProtocolEntry]) -> Result<Option<Story>, String> {
        let story = match self {
            Item::Lesson(name) => of_lesson(lesson(name)?, registry)?,
            Item::Run { fragment, .. } => {
                let document = link::from_fragment(fragment, registry).map_err(|bad| bad.to_string())?;
                of_run(with_sketch_view(document, registry), registry)?
            }
            Item::Sketch(text) => of_sketch(text, registry)?,
            Item::Title(_) | Item::Note(_) | Item::Lab { .. } => return Ok(None),
        };
        Ok(Some(story))
    }
}

fn lesson(name: &str) -> Result<&'static Lesson, String> {
    lessons().iter().find(|lesson| lesson.name == name).ok_or(format!("there is no lesson `{name}`"))
}

fn simulate(scenario: &Scenario, registry: &[ProtocolEntry]) -> Result<Box<dyn Session>, String> {
    let entry = registry.iter().find(|entry| entry.name == scenario.protocol);
    let entry = entry.ok_or(format!("`{}` is not the name of a protocol", excerpt(&scenario.protocol)))?;
    let mut run = (entry.start)(scenario.clone()).map_err(|bad| bad.to_string())?;
    run.run_until(scenario.until, MAX_EVENTS);
    run.simulation().runaway().map_or(Ok(run), |runaway| Err(runaway.to_string()))
}

fn stop(document: &Document, at: Key) -> Stop {
    let document = Document { playhead: Some(at), sealed: None, quiz: true, ..document.clone() };
    Stop { document, says: Vec::new() }
}

fn of_lesson(lesson: &Lesson, registry: &[ProtocolEntry]) -> Result<Story, String> {
    let mut document = Document::from(lesson.scenario(registry)?);
    // Hide the notice that names the rule which the lesson switches off: that rule is the answer to the lesson's
    // question.
    if document.scenario.params.contains_key(VARIANT) {
        document.view.insert("sign".to_owned(), Value::Bool(false));
    }
    document.view.extend(lesson.is_board.then(|| ("board".to_owned(), Value::Bool(true))));

    let answered = lesson.stops.iter().position(|stop| stop.answers);
    let one = |(index, of): (usize, &lightcone_labs::Stop)| {
        let mut stop = stop(&document, Key::end_of(of.at));
        stop.document.view.extend(serde_json::to_value(of.focus()).map(|focus| ("focus".to_owned(), focus)));
        stop.document.view.extend(of.state.clone().map(|state| ("state".to_owned(), Value::from(state))));
        stop.document.view.insert("ink".to_owned(), Value::from((of.ink | Ink::ROLES).names()));
        stop.says.push(of.says.clone());
        stop.says.extend((index == 0).then(|| lesson.ask.clone()));
        stop.says.extend((Some(index) == answered).then(|| lesson.answer.clone()));
        stop
    };
    let notes = vec![
        format!("Point at: {}", lesson.point),
        format!("Ask: {}", lesson.ask),
        format!("Answer: {}", lesson.answer),
    ];
    let stops = lesson.stops.iter().enumerate().map(one).collect();
    Ok(Story { run: simulate(&document.scenario, registry)?, stops, notes })
}

/// Builds a run's beats: the playhead position saved in its link, the next few outcomes and faults, and its last event.
fn of_run(mut document: Document, registry: &[ProtocolEntry]) -> Result<Story, String> {
    let run = simulate(&document.scenario, registry)?;
    // Drop these view options: the lecture controls playback and captions.
    document.view.remove("plays");
    document.view.remove("lesson");
    if let Some(narration) = document.scenario.narration() {
        let stops = of_demo(&document, &narration);
        return Ok(Story { run, stops, notes: Vec::new() });
    }

    let trace = run.trace();
    let first = document.playhead.unwrap_or(Key::START);
    let last = trace.order().last().and_then(|&id| trace.event(id)).map(|event| event.key);
    let (beats, most) = match Screen::of(&document.view, true).ok().and_then(|screen| screen.story(&*run)) {
        Some(story) => (story.main_beats(), MAX_STORY_BEATS),
        None => (trace.plain_beats(), MAX_PLAIN_BEATS),
    };

    let mut moments = vec![first];
    moments.extend(beats.into_iter().filter(|&at| at > first).take(most));
    moments.extend(last.filter(|last| Some(last) > moments.last()));
    let stops = moments.into_iter().map(|at| stop(&document, at)).collect();
    Ok(Story { run, stops, notes: Vec::new() })
}

/// A demo has a beat for its title and for each move, and a further one for each question.
fn of_demo(document: &Document, narration: &Narration) -> Vec<Stop> {
    let mut stops = Vec::new();
    for (index, own) in narration.stops.iter().enumerate() {
        let title = (index == 0).then_some(&narration.title);
        let says = title.into_iter().chain([&own.note]).filter(|it| !it.is_empty()).cloned().collect();
        stops.push(Stop { says, ..stop(document, own.at) });
        if !own.question.is_empty() {
            stops.push(Stop { says: vec![own.question.clone()], ..stop(document, own.at) });
        }
    }
    stops
}

/// Gives a sketch the view that its text asks for.
fn with_sketch_view(mut document: Document, registry: &[ProtocolEntry]) -> Document {
    if let Some(entry) = registry.iter().find(|entry| entry.name == document.scenario.protocol) {
        document.complete_sketch(entry);
    }
    document
}

/// A sketch has a beat at each distinct event time.
fn of_sketch(text: &str, registry: &[ProtocolEntry]) -> Result<Story, String> {
    let document = with_sketch_view(lightcone_sketch::scenario(text).into(), registry);
    let run = simulate(&document.scenario, registry)?;
    let trace = run.trace();
    let mut times: Vec<_> = trace.order().iter().filter_map(|&id| Some(trace.event(id)?.at())).collect();
    // Every lane has an event at time 0, which shows nothing.
    times.retain(|at| at.0 > 0);
    times.dedup();
    times.pop();
    // Put the final beat at the end of the run, since cuts and bars may extend past the last event.
    times.push(document.scenario.until);
    let stops = times.into_iter().map(|at| stop(&document, Key::end_of(at))).collect();
    Ok(Story { run, stops, notes: Vec::new() })
}
