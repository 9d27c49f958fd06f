//! A step's scene as a document of the sandbox.

use lightcone_diagram::IllustrationView;
use lightcone_formats::link::Document;
use lightcone_labs::{Attempt, Choice, Lab, Scene, Scenes, Selection, Step, StepBeat, continued, right};
use lightcone_lectures::scene_document;
use lightcone_protocols::find;
use lightcone_sim::Scenario;
use lightcone_sim::ids::EventId;
use lightcone_sim::order::Key;
use lightcone_sim::scenario::Entry;
use serde_json::{Map, Value};

use crate::state::code;
use crate::state::view_state::HEADINGS;

const PICK_OPTION: &str = "pick";
/// The view option for autoplay: `true`, or the moment to stop at.
const AUTOPLAY_OPTION: &str = "plays";
const PANELS_OPTION: &str = "panels";

/// Builds a step's opening document. `kept` is the reader's document to continue with, if any. `hides` hides the
/// future.
pub fn document(lab: &Lab, step: usize, kept: Option<&Document>, hides: bool) -> Document {
    // Do not carry over the what-if run of a question's choice, since it is not the reader's work.
    let kept = kept.filter(|kept| !(0..lab.steps.len()).any(|step| is_what_if(lab, step, &kept.scenario)));
    let scenario = kept.map_or_else(|| lab.scenario_of(step), |kept| &kept.scenario);
    let mut document =
        document_from_scene(lab, step, scenario, |scenes| scenes.opening(step, scenario, hides));
    let is_aim = |name: &str| {
        [
            PICK_OPTION,
            AUTOPLAY_OPTION,
            HEADINGS,
            "ask",
            "before",
            "board",
            "focus",
            "hidden_nodes",
            "ink",
            "unfolded",
            "marked",
            "sign",
            "state",
            "zoom",
            "from",
            "fit",
        ]
        .contains(&name)
    };
    let mut kept = kept.cloned();
    kept.iter_mut().for_each(leave_illustration);
    for (name, value) in kept.iter().flat_map(|kept| &kept.view).filter(|(name, _)| !is_aim(name)) {
        document.view.entry(name.as_str()).or_insert_with(|| value.clone());
    }
    Document { quiz: hides, ..document }
}

/// Switches a document that shows an illustration, such as a ring, to the diagram of its messages.
pub fn leave_illustration(document: &mut Document) {
    let is_illustration =
        |value: &Value| value.as_str().is_some_and(|it| it.parse::<IllustrationView>().is_ok());
    document.view.retain(|name, value| name != "as" || !is_illustration(value));
}

/// Builds a document that plays to a pause in a step's text, or with `None` to the end of that text.
pub fn until(lab: &Lab, step: usize, pause: Option<usize>) -> Document {
    document_from_scene(lab, step, lab.scenario_of(step), |scenes| scenes.until(step, pause))
}

/// Builds a document that plays from a step's question to the event that decides it.
pub fn answered(lab: &Lab, step: usize) -> Document {
    at_beat(lab, step, StepBeat::Answer)
}

/// Builds a document that plays the what-if run of a question's choice.
pub fn what_if(lab: &Lab, step: usize, choice: &Choice) -> Document {
    document_from_scene(lab, step, lab.scenario_of(step), |scenes| scenes.choice(step, choice))
}

/// Builds a document that plays a step's solution up to its goal.
pub fn solution(lab: &Lab, step: usize) -> Document {
    at_beat(lab, step, StepBeat::Solution)
}

/// Finds the outcome of the reader's run, `made`, and builds the document that plays up to it. If the reader has left
/// *Choose the next message* on, the run continues with it off.
pub fn attempt(lab: &Lab, step: usize, made: &Scenario) -> Option<(Attempt, Document)> {
    let scenario = continued(made, &lab.scenario_of(step).script).unwrap_or_else(|| made.clone());
    let attempt = Scenes::new(lab, &code::loaded()).attempt(step, &scenario).ok()?;
    let document = Document { scenario, ..scene_document(&lab.steps[step], attempt.scene.clone()) };
    Some((attempt, document))
}

/// Builds a document that shows the reader's run, `made`, in the step's opening view. The focus's time span is widened
/// to include `playhead`.
pub fn editing(lab: &Lab, step: usize, made: &Scenario, playhead: Key) -> Document {
    let document = document_from_scene(lab, step, made, |scenes| {
        let mut scene = scenes.opening(step, made, false)?;
        if let Some(focus) = &mut scene.view.focus {
            focus.from = focus.from.map(|from| from.min(playhead.at));
            focus.to = focus.to.map(|to| to.max(playhead.at));
        }
        Ok(scene)
    });
    Document { scenario: made.clone(), ..at(&document, playhead, None) }
}

/// Converts the subjects named by a focus link in a step's text into the form that the sandbox's `Focus` uses.
pub fn link_subjects(lab: &Lab, step: usize, subjects: &[String]) -> Vec<String> {
    Scenes::new(lab, &code::loaded()).link_subjects(step, subjects)
}

/// Builds a step's document for an embed. Hides the future only if it would give away an answer.
pub fn in_frame(lab: &Lab, step: usize) -> Document {
    let document = at_beat(lab, step, StepBeat::Tell);
    Document { quiz: document.quiz || is_asked_later(lab, step), ..document }
}

fn at_beat(lab: &Lab, step: usize, beat: StepBeat) -> Document {
    document_from_scene(lab, step, lab.scenario_of(step), |scenes| scenes.at(step, beat))
}

/// Converts a step's scene to a document. If the scene fails, returns the bare scenario, so that the sandbox reports
/// the error.
fn document_from_scene(
    lab: &Lab,
    step: usize,
    scenario: &Scenario,
    scene: impl FnOnce(&Scenes<'_>) -> Result<Scene, String>,
) -> Document {
    let (Some(of), Ok(scene)) = (lab.steps.get(step), scene(&Scenes::new(lab, &code::loaded()))) else {
        return Document::from(scenario.clone());
    };
    scene_document(of, scene)
}

/// Whether a later step asks a question about the future of this step's run.
fn is_asked_later(lab: &Lab, step: usize) -> bool {
    let run = lab.scenario_of(step);
    let same = (step + 1..lab.steps.len()).take_while(|&later| lab.scenario_of(later) == run);
    let at = |step: usize| lab.steps[step].look.at;
    let has_moment = at(step).is_some() && lab.steps[step].task.is_none();
    has_moment && same.into_iter().any(|later| lab.steps[later].prediction.is_some() && at(later) >= at(step))
}

/// Whether `made` is the what-if run of one of the step's choices.
pub fn is_what_if(lab: &Lab, step: usize, made: &Scenario) -> bool {
    let given = &lab.scenario_of(step).script;
    let question = lab.steps.get(step).and_then(|step| step.prediction.as_ref());
    let mut choices = question.into_iter().flat_map(|question| &question.choices);
    choices.any(|choice| !choice.given.is_empty() && made.script.iter().eq(given.iter().chain(&choice.given)))
}

/// Returns whether each choice of the step's question is right, by simulating its run.
pub fn answers(lab: &Lab, step: usize) -> Option<Vec<bool>> {
    let question = lab.steps.get(step)?.prediction.as_ref()?;
    let scenario = lab.scenario_of(step);
    let entry = find(&scenario.protocol)?;
    right(question, entry, scenario).ok()
}

/// Returns the row and column names of the table cell whose run is `made`.
pub fn cell_of<'a>(step: &'a Step, made: &Scenario) -> Option<(&'a str, &'a str)> {
    let mut cells = step.tables.iter().flat_map(|table| table.cells());
    let is_it = |scenario: &Scenario| scenario.script == made.script && scenario.is_same_world(made);
    let found = cells.find(|(.., cell)| cell.cases.iter().any(|case| is_it(&case.scenario)))?;
    Some((found.0, found.1))
}

/// Builds a document that shows the whole run, with the playhead at the end.
pub fn whole(scenario: Scenario) -> Document {
    let playhead = Some(Key::end_of(scenario.until));
    let view = Map::from_iter([
        ("fit".to_owned(), Value::from(true)),
        (PANELS_OPTION.to_owned(), Value::Array(Vec::new())),
    ]);
    Document { scenario, playhead, view, sealed: None, quiz: false }
}

/// Returns a paused copy of the document at `playhead`, optionally selecting an event.
pub fn at(document: &Document, playhead: Key, pick: Option<EventId>) -> Document {
    let mut document = Document { playhead: Some(playhead), sealed: None, ..document.clone() };
    document.view.remove(AUTOPLAY_OPTION);
    if let Some(event) = pick {
        document.view.insert(PICK_OPTION.to_owned(), Value::from(Selection::Event(event).to_string()));
    }
    document
}

/// Returns a copy of the document that starts an explorer search, such as `raft --set amnesias=1`.
pub fn searching(document: &Document, question: &str) -> Document {
    let mut document = revealed(document);
    document.view.insert("explore".to_owned(), Value::from(question));
    if let Some(Value::Array(panels)) = document.view.get_mut(PANELS_OPTION) {
        panels.push(Value::from("explore"));
    }
    document
}

pub fn revealed(document: &Document) -> Document {
    let mut document = Document { quiz: false, sealed: None, ..document.clone() };
    document.view.remove(HEADINGS);
    document.view.remove(AUTOPLAY_OPTION);
    document
}

/// Applies a task's solution to a scenario, with the playhead at the time of its first entry.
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
    use crate::state::view_state::{ViewKind, ViewState};

    fn lab(id: &str) -> Lab {
        read(id, find(id).unwrap(), all()).unwrap()
    }

    fn before_audience(lab: &Lab, step: usize, part: StepBeat) -> Document {
        let beats = lightcone_lectures::Beat::of_lab("", &lab.clone().into(), step..step + 1);
        beats.iter().find(|beat| beat.in_lab().unwrap().part == part).unwrap().scene(all()).unwrap()
    }

    fn moment(lab: &Lab, step: usize) -> Option<Key> {
        lab.steps[step].look.at.map(Key::end_of)
    }

    #[wasm_bindgen_test(unsupported = test)]
    fn a_step_opens_at_its_moment_and_hides_what_comes_if_it_asks() {
        let lab = lab("raft/election");
        let opened = document(&lab, 0, None, true);
        assert_eq!(opened.playhead, moment(&lab, 0));
        assert!(opened.quiz && opened.view.contains_key("focus") && opened.view.contains_key(PANELS_OPTION));
        assert!(!revealed(&opened).quiz);
    }

    #[wasm_bindgen_test(unsupported = test)]
    fn a_step_opens_in_the_view_that_it_names() {
        let mut lab = lab("raft/election");
        lab.steps[0].look.picture = Some(lightcone_labs::Picture::Named("logs".to_owned()));
        lab.steps[1].look.picture = None;
        let shown = |step| ViewState::from_map(&document(&lab, step, None, false).view).sight;
        assert_eq!((shown(0), shown(1)), (ViewKind::Logs, ViewKind::SpaceTime));
    }

    #[wasm_bindgen_test(unsupported = test)]
    fn before_an_audience_the_answer_plays_from_the_question_on() {
        let election = lab("raft/election");
        let (asked, told) =
            (before_audience(&election, 0, StepBeat::Ask), before_audience(&election, 0, StepBeat::Answer));
        assert!(!asked.view.contains_key(AUTOPLAY_OPTION));
        assert_eq!(told.playhead, asked.playhead);
        let stop: Key = told.view[AUTOPLAY_OPTION].as_str().unwrap().parse().unwrap();
        assert!(Some(stop) > asked.playhead && told.view.contains_key(PICK_OPTION));
        assert_eq!(answers(&election, 0), Some(vec![false, true]));
    }

    #[wasm_bindgen_test(unsupported = test)]
    fn an_answer_with_a_run_of_its_own_is_shown_in_that_run_and_the_next_step_leaves_it() {
        let generals = lab("net/two-generals");
        let lost = before_audience(&generals, 0, StepBeat::Answer);
        assert_eq!(lost.scenario.script.len(), generals.scenario.script.len() + 1);
        let right = &generals.steps[0].prediction.as_ref().unwrap().choices[2];
        let alone = what_if(&generals, 0, right);
        assert_eq!(alone, Document { quiz: false, ..lost }, "who works alone sees the same");
        assert!(is_what_if(&generals, 0, &alone.scenario));
        assert!(!is_what_if(&generals, 0, &generals.scenario));
        assert_eq!(&document(&generals, 1, Some(&alone), false).scenario, generals.scenario_of(1));
    }

    #[wasm_bindgen_test(unsupported = test)]
    fn an_audience_never_sees_the_future() {
        let lab = lab("raft/election");
        for (index, step) in lab.steps.iter().enumerate() {
            for beat in step.beats() {
                assert!(before_audience(&lab, index, beat).quiz, "{}: {beat:?}", step.title);
            }
        }
        assert!(!in_frame(&lab, 4).quiz, "a figure on another page shows the whole step");
    }

    #[wasm_bindgen_test(unsupported = test)]
    fn a_step_without_a_scenario_goes_on_with_the_readers() {
        let lab = lab("raft/election");
        let mut mine = document(&lab, 4, None, false);
        mine.scenario.script.clear();
        let next = document(&lab, 5, Some(&mine), false);
        assert_eq!(next.scenario, mine.scenario);
        assert_eq!(next.playhead, moment(&lab, 5));
    }
}
