//! Converts the scene of a lab's step into a document that the page can open.

use lightcone_diagram::focus::find;
use lightcone_diagram::{Focus, Ink};
use lightcone_formats::link::Document;
use lightcone_labs::{Lab, Scene, Step};
use lightcone_sim::Ns;
use lightcone_sim::order::Key;
use serde_json::Value;

/// Returns the document that shows one of the step's scenes, with the step's view and panels.
pub fn scene_document(step: &Step, scene: Scene) -> Document {
    let named_view = step.look.view_name().map(str::to_owned);
    let ink = scene.ink_in_page();
    let view = [
        ("scale", step.look.scale.clone().map(Value::from)),
        ("stamps", step.look.clocks.clone().map(Value::from)),
        ("as", scene.illustration.or(named_view).map(Value::from)),
        ("ask", scene.question.map(|question| Value::from(question.to_string()))),
        ("before", step.look.before()),
        ("focus", scene.view.focus.and_then(|focus| serde_json::to_value(focus).ok())),
        ("board", scene.is_board.then_some(Value::Bool(true))),
        ("headings", (scene.is_board && !scene.has_headings).then_some(Value::Bool(false))),
        ("ink", (ink != Ink::NONE).then_some(Value::from(ink.names()))),
        (
            "unfolded",
            serde_json::to_value(&scene.view.unfolded).ok().filter(|_| !scene.view.unfolded.is_empty()),
        ),
        ("order", serde_json::to_value(scene.view.order).ok()),
        (
            "hidden_nodes",
            serde_json::to_value(&scene.view.hidden_nodes)
                .ok()
                .filter(|_| !scene.view.hidden_nodes.is_empty()),
        ),
        ("marked", scene.view.marked.map(|event| Value::from(event.to_string()))),
        ("state", scene.view.state.map(Value::from)),
        ("sign", step.look.hides_sign.then_some(Value::Bool(false))),
        ("panels", Some(Value::from(step.panels()))),
        ("pick", scene.select.map(|select| Value::from(select.to_string()))),
        ("plays", scene.plays_from.map(|_| Value::from(scene.playhead.to_string()))),
    ];
    Document {
        scenario: scene.run.scenario().clone(),
        playhead: Some(scene.plays_from.unwrap_or(scene.playhead)),
        view: view.into_iter().filter_map(|(name, value)| Some((name.to_owned(), value?))).collect(),
        sealed: None,
        quiz: scene.view.hide_future,
    }
}

/// Adapts a scene for presentation, where events after the playhead are always hidden. If the step's text is about
/// later events, playback continues up to them, unless the picture answers a question about its own moment. Otherwise the
/// focus is cut off at the playhead, so that hidden events take no room.
pub(crate) fn for_audience(lab: &Lab, index: usize, mut scene: Scene) -> Document {
    let (step, now) = (&lab.steps[index], scene.playhead.at);
    let reaches_on = |focus: &Focus| scene.plays_from.is_none() && focus.to.is_some_and(|to| to > now);
    if let Some(mut focus) = scene.view.focus.clone().filter(reaches_on) {
        let only_tells = !step.look.focus.is_empty() && step.prediction.is_none() && step.task.is_none();
        let marks = find(&*scene.run, &focus).ok().filter(|_| only_tells && scene.question.is_none());
        let last = marks.map(|marks| marks.span.1.min(next_question(lab, index, now)));
        if let Some(last) = last.filter(|&last| last > now) {
            (scene.plays_from, scene.playhead) = (Some(scene.playhead), Key::end_of(last));
        } else if focus.from.is_none_or(|from| from < now) {
            let past = |on| Focus { on, from: focus.from, to: Some(now) };
            focus.on.retain(|subject| find(&*scene.run, &past(vec![subject.clone()])).is_ok());
            scene.view.focus = Some(past(focus.on));
        }
    }
    scene_document(step, scene)
}

/// Returns the earliest time from `now` on at which a later step asks a question about this step's run.
fn next_question(lab: &Lab, step: usize, now: Ns) -> Ns {
    let same =
        (step + 1..lab.steps.len()).take_while(|&later| lab.scenario_of(later) == lab.scenario_of(step));
    let asking = same.map(|later| &lab.steps[later]).filter(|later| later.prediction.is_some());
    asking.filter_map(|later| later.look.at).filter(|&at| at >= now).min().unwrap_or(Ns::NEVER)
}
