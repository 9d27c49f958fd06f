//! A step's sandbox setup: a scenario, a moment and a view.

use lightcone_diagram::{Layout, TimeScale, View};
use lightcone_formats::link::Document;
use lightcone_labs::{Beat, Choice, Lab, Look, Selection, Step, right};
use lightcone_protocols::find;
use lightcone_sim::ids::EventId;
use lightcone_sim::order::Key;
use lightcone_sim::scenario::{Entry, Scenario};
use lightcone_sim::time::Ns;
use serde_json::{Map, Value};

use crate::diagram::fit::nearest_far;
use crate::lab::fit::Window;
use crate::store::run::Run;

/// The document of a step. `kept` is the reader's own, if the step goes on with it; `hides` whether what comes is not to be
/// seen yet; `window` the sandbox's frame.
pub fn document(
    lab: &Lab,
    step: usize,
    kept: Option<&Document>,
    hides: bool,
    window: Option<Window>,
) -> Document {
    let look = lab.steps.get(step).map(|step| step.look.clone()).unwrap_or_default();
    let scenario = kept.map_or_else(|| lab.scenario_of(step), |kept| &kept.scenario).clone();
    let mut view = kept.map(|kept| kept.view.clone()).unwrap_or_default();
    let look = if hides { with_room_for_the_past(look) } else { look };
    aim(&look, &scenario, window, &mut view);
    let playhead = look.at.map(Key::end_of).or_else(|| match kept {
        Some(kept) => kept.playhead,
        None => hides.then_some(Key::START),
    });
    Document { scenario, playhead, view, sealed: None, quiz: hides }
}

/// While what comes is hidden, it needs little room.
fn with_room_for_the_past(look: Look) -> Look {
    match (look.from, look.at, look.to) {
        (Some(from), Some(at), Some(to)) if from < at => {
            let soon = at + Ns(at.since(from).0 / 3);
            Look { to: Some(soon.min(to)), ..look }
        }
        _ => look,
    }
}

/// The sandbox's names for what a step wants to be looked at: where what is in sight begins, and what is picked.
const FROM: &str = "from";
const PICK: &str = "pick";
/// The sandbox's name for a run that plays as soon as it is open.
const PLAYS: &str = "plays";

/// How a step wants its run to be looked at.
fn aim(look: &Look, scenario: &Scenario, window: Option<Window>, view: &mut Map<String, Value>) {
    if let Some(scale) = &look.scale {
        view.insert("scale".to_owned(), Value::from(scale.as_str()));
    }
    if let Some(clocks) = &look.clocks {
        view.insert("stamps".to_owned(), Value::from(clocks.as_str()));
    }
    if let Some(shown) = &look.view {
        view.insert("as".to_owned(), Value::from(shown.as_str()));
    }
    if let Some(select) = look.select {
        view.insert(PICK.to_owned(), Value::from(select.to_string()));
    }
    if let (Some(from), Some(to), Some(window)) = (look.from, look.to, window) {
        view.insert(FROM.to_owned(), Value::from(from.to_string().replace(' ', "")));
        zoom(scenario, (from, to), window, view);
    }
}

/// The document of a step before an audience. The run is the lab's own, whatever has been done to it before: that is what
/// the words tell of. The future is always hidden.
pub fn before_audience(lab: &Lab, step: usize, beat: Beat, window: Option<Window>) -> Document {
    Document { quiz: true, ..at_beat(lab, step, beat, window) }
}

/// The lab's own run at one beat of a step. It hides the future only where that would answer a question.
fn at_beat(lab: &Lab, step: usize, beat: Beat, window: Option<Window>) -> Document {
    let Some(of) = lab.steps.get(step) else { return document(lab, step, None, false, window) };
    let is_before_answer = matches!(beat, Beat::Tell | Beat::Ask);
    let hides = is_before_answer && (of.prediction.is_some() || is_asked_later(lab, step));
    let mut document = document(lab, step, None, hides, window);
    let more = match (beat, &of.prediction, &of.task) {
        (Beat::Answer, Some(question), _) => {
            let right = answers(lab, step).and_then(|right| right.iter().position(|&right| right));
            right.and_then(|right| question.choices.get(right)).map(|choice| choice.given.as_slice())
        }
        (Beat::Solution, _, Some(task)) => Some(task.solution.as_slice()),
        _ => None,
    };
    if let Some(more) = more {
        go_on_with(&mut document, of, more);
        bring_into_sight(&mut document, of, more, window);
    }
    document
}

/// So much before something is done is seen, too.
const LEAD: Ns = Ns::ms(50);

/// Begins what is in sight where the first of some entries is done, if that is before what the step shows.
fn bring_into_sight(document: &mut Document, of: &Step, done: &[Entry], window: Option<Window>) {
    let first = done.iter().map(|entry| Ns(entry.at.since(LEAD).0)).min();
    if let (Some(first), Some(from), Some(end), Some(window)) =
        (first, of.look.from, document.playhead, window)
        && first < from
    {
        document.view.insert(FROM.to_owned(), Value::from(first.to_string().replace(' ', "")));
        zoom(&document.scenario, (first, end.at), window, &mut document.view);
    }
}

/// Whether a later step asks what comes next in the run of this one.
fn is_asked_later(lab: &Lab, step: usize) -> bool {
    let run = lab.scenario_of(step);
    let same = (step + 1..lab.steps.len()).take_while(|&later| lab.scenario_of(later) == run);
    let at = |step: usize| lab.steps[step].look.at;
    let has_moment = at(step).is_some() && lab.steps[step].task.is_none();
    has_moment && same.into_iter().any(|later| lab.steps[later].prediction.is_some() && at(later) >= at(step))
}

/// The document of a step in a frame on a page of others. Nobody answers there, so what a step asks for and hides has no
/// room.
pub fn in_frame(lab: &Lab, step: usize, window: Window) -> Document {
    let mut document = at_beat(lab, step, Beat::Tell, Some(window));
    let look = lab.steps.get(step).map(|step| &step.look).filter(|_| document.quiz);
    if let Some(&Look { from: Some(from), at: Some(at), .. }) = look
        && from < at
    {
        zoom(&document.scenario, (from, at), window, &mut document.view);
    }
    document
}

/// The run that a choice of a step's prediction speaks of: "what if".
pub fn what_if(lab: &Lab, step: usize, choice: &Choice, window: Option<Window>) -> Document {
    let mut document = document(lab, step, None, false, window);
    if let Some(of) = lab.steps.get(step) {
        go_on_with(&mut document, of, &choice.given);
    }
    document
}

/// So long after it is done, something has had its effect.
const EFFECT: Ns = Ns::ms(300);

/// Adds entries to a step's run, at the end of what the step shows: there one sees what follows.
fn go_on_with(document: &mut Document, of: &Step, more: &[Entry]) {
    document.scenario.script.extend(more.iter().cloned());
    let end = of.look.to.or(of.look.at).unwrap_or(document.scenario.until);
    // What they do is seen a little later.
    let last = more.iter().map(|entry| entry.at + EFFECT).max().unwrap_or_default();
    let end = end.max(last).min(document.scenario.until);
    document.playhead = Some(Key::end_of(end));
    document.view.remove(PICK);
}

/// Whether a run is one that a choice of the step's prediction speaks of.
pub fn is_what_if(lab: &Lab, step: usize, made: &Scenario) -> bool {
    let given = &lab.scenario_of(step).script;
    let question = lab.steps.get(step).and_then(|step| step.prediction.as_ref());
    let mut choices = question.into_iter().flat_map(|question| &question.choices);
    choices.any(|choice| !choice.given.is_empty() && made.script.iter().eq(given.iter().chain(&choice.given)))
}

/// Which choices of a step's prediction are right, by the runs that they speak of.
pub fn answers(lab: &Lab, step: usize) -> Option<Vec<bool>> {
    let question = lab.steps.get(step)?.prediction.as_ref()?;
    let scenario = lab.scenario_of(step);
    let entry = find(&scenario.protocol)?;
    right(question, entry, scenario).ok()
}

/// Zooms so that a span of the run is in sight.
fn zoom(scenario: &Scenario, span: (Ns, Ns), window: Window, map: &mut Map<String, Value>) {
    let Ok(run) = Run::whole(scenario) else { return };
    let (room, view) = window.room();
    let scale = map.get("scale").cloned().and_then(|scale| serde_json::from_value::<TimeScale>(scale).ok());
    let view = View { scale: scale.unwrap_or_default(), ..view };
    let session = run.session();
    // The sandbox stretches a short run to fill its room.
    let stretch = Layout::stretch(&*session, &view, room.space(Layout::natural_zoom(&*session)));
    let view = View { stretch, ..view };
    // Where all of the span would be bars, its beginning is shown, a mark for each event.
    let nearest = (nearest_far(Layout::natural_zoom(&*session), &run) * 100.0).ceil() / 100.0;
    let zoom = room.within().zoom(&*session, &view, span).max(nearest);
    map.remove("fit");
    map.insert("zoom".to_owned(), Value::from((zoom * 100.0).round() / 100.0));
}

/// The row and the column of the cell of a step's tables whose run this is.
pub fn cell_of<'a>(step: &'a Step, made: &Scenario) -> Option<(&'a str, &'a str)> {
    let mut cells = step.tables.iter().flat_map(|table| table.cells());
    let is_it = |scenario: &Scenario| scenario.script == made.script && scenario.is_same_world(made);
    let found = cells.find(|(.., cell)| cell.cases.iter().any(|case| is_it(&case.scenario)))?;
    Some((found.0, found.1))
}

/// All of a run, at its end.
pub fn whole(scenario: Scenario) -> Document {
    let playhead = Some(Key::end_of(scenario.until));
    let view = Map::from_iter([("fit".to_owned(), Value::from(true))]);
    Document { scenario, playhead, view, sealed: None, quiz: false }
}

/// The same document at another moment, with an event picked or none.
pub fn at(document: &Document, playhead: Key, pick: Option<EventId>) -> Document {
    let mut document = Document { playhead: Some(playhead), sealed: None, ..document.clone() };
    if let Some(event) = pick {
        document.view.insert(PICK.to_owned(), Value::from(Selection::Event(event).to_string()));
    }
    document
}

/// The same document, played from the first thing on that the reader has changed in a step's run.
pub fn mended(lab: &Lab, step: usize, document: &Document) -> Document {
    let given = &lab.scenario_of(step).script;
    let own = document.scenario.script.iter().filter(|entry| !given.contains(entry));
    let first = own.map(|entry| entry.at).min().unwrap_or_default();
    let mut document = at(document, Key::end_of(first), None);
    document.view.remove(PICK);
    document.view.insert(PLAYS.to_owned(), Value::Bool(true));
    document
}

/// The same document, whose sandbox puts a question to the explorer: `raft --set amnesias=1`.
pub fn searching(document: &Document, question: &str) -> Document {
    let mut document = revealed(document);
    document.view.insert("explore".to_owned(), Value::from(question));
    document
}

/// The same document with nothing hidden.
pub fn revealed(document: &Document) -> Document {
    Document { quiz: false, sealed: None, ..document.clone() }
}

/// A scenario with a task's solution applied, just before its first intervention.
pub fn solved(scenario: &Scenario, solution: &[Entry]) -> Document {
    let mut scenario = scenario.clone();
    scenario.script.extend(solution.iter().cloned());
    let first = solution.iter().map(|entry| entry.at).min();
    Document { playhead: first.map(Key::end_of), ..Document::from(scenario) }
}

#[cfg(test)]
mod tests {
    use lightcone_labs::{find, read};
    use lightcone_protocols::all;
    use wasm_bindgen_test::wasm_bindgen_test;

    use super::*;
    use crate::store::look::{Look, ViewKind};

    fn election() -> Lab {
        read("raft/election", find("raft/election").unwrap(), all()).unwrap()
    }

    #[wasm_bindgen_test(unsupported = test)]
    fn a_step_opens_at_its_moment_and_hides_what_comes_if_it_asks() {
        let lab = election();
        let opened = document(&lab, 0, None, true, Some(Window::new((1_000.0, 850.0), false)));
        assert_eq!(opened.playhead, Some(Key::end_of(Ns::ms(100))));
        assert!(opened.quiz && opened.view.contains_key("zoom"));
        assert!(!revealed(&opened).quiz);
    }

    #[wasm_bindgen_test(unsupported = test)]
    fn a_step_opens_in_the_view_that_it_names() {
        let lab = read("raft/replication", find("raft/replication").unwrap(), all()).unwrap();
        let shown = |step| Look::from_map(&document(&lab, step, None, false, None).view).sight;
        assert_eq!((shown(0), shown(1)), (ViewKind::Logs, ViewKind::SpaceTime));
    }

    #[wasm_bindgen_test(unsupported = test)]
    fn before_an_audience_the_answer_is_shown_where_the_step_ends() {
        let lab = election();
        let at_question = before_audience(&lab, 0, Beat::Ask, None);
        assert!(at_question.quiz);
        let answered = before_audience(&lab, 0, Beat::Answer, None);
        assert_eq!(answered.playhead, Some(Key::end_of(Ns::ms(450))));
        assert_eq!(answers(&lab, 0), Some(vec![false, true, false]));
        let generals = read("net/two-generals", find("net/two-generals").unwrap(), all()).unwrap();
        let lost = before_audience(&generals, 0, Beat::Answer, None);
        assert_eq!(
            lost.scenario.script.len(),
            generals.scenario.script.len() + 1,
            "the run that the right answer speaks of"
        );
        let right = &generals.steps[0].prediction.as_ref().unwrap().choices[1];
        let alone = what_if(&generals, 0, right, None);
        assert_eq!(alone, revealed(&lost), "who works alone sees the same");
        assert!(is_what_if(&generals, 0, &alone.scenario));
        assert!(!is_what_if(&generals, 0, &generals.scenario));
    }

    #[wasm_bindgen_test(unsupported = test)]
    fn an_audience_never_sees_the_future() {
        let lab = election();
        for (place, step) in lab.steps.iter().enumerate() {
            for beat in step.beats() {
                assert!(before_audience(&lab, place, beat, None).quiz, "{}: {beat:?}", step.title);
            }
        }
        let window = Window::new((1_000.0, 600.0), true);
        assert!(!in_frame(&lab, 4, window).quiz, "a figure on another page shows the whole step");
    }

    #[wasm_bindgen_test(unsupported = test)]
    fn a_step_without_a_scenario_goes_on_with_the_readers() {
        let lab = election();
        let mut mine = document(&lab, 4, None, false, None);
        mine.scenario.script.clear();
        let next = document(&lab, 5, Some(&mine), false, None);
        assert_eq!(next.scenario, mine.scenario);
        assert_eq!(next.playhead, Some(Key::end_of(Ns::ms(2_150))));
    }
}
