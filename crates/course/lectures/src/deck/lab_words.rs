//! The titles and captions of a lab's slides. A class cannot change the run, so a task becomes a question and its
//! worked answer.

use lightcone_formats::slides::Slide;
use lightcone_labs::{Lab, Scene, Step, StepBeat, paragraphs, sentences};
use lightcone_sim::{Ns, ProtocolEntry};

use super::words;
use crate::LabBeat;

/// The most sentences on a slide without a figure.
const MAX_POINTS: usize = 7;
/// An introduction with fewer sentences than this gets the lab's lead as its first point. A longer introduction tends
/// to repeat the lead.
const FEW_POINTS: usize = 4;

pub(super) fn unmarked(text: &str) -> String {
    text.replace(['*', '`'], "")
}

/// The lab's introduction as a list of its sentences, on at least one slide.
pub(super) fn opening(lab: &Lab) -> Vec<Slide> {
    let lead = unmarked(lab.lead());
    let intro = paragraphs(&lab.intro);
    let mut points: Vec<&str> = intro.iter().flat_map(|paragraph| sentences(paragraph)).collect();
    if points.len() < FEW_POINTS {
        points.insert(0, &lead);
    }

    let slide = |points: &[&str]| {
        let mut slide = Slide::new(&lab.title, points.iter().map(|point| point.trim().to_owned()).collect());
        slide.is_list = points.len() > 1;
        slide.notes = vec![lead.clone()];
        slide
    };
    let count = points.len().div_ceil(MAX_POINTS);
    words::numbered(points.chunks(points.len().div_ceil(count)).map(slide).collect())
}

/// Whether the step does nothing but list the model's differences from its source.
pub(super) fn is_small_print(step: &Step) -> bool {
    step.lists_differences() && step.beats() == [StepBeat::Tell] && step.charts.is_empty()
}

/// The author's words on the solution of the step's task. Without any, the task gets no slides.
pub(super) fn explanation(step: &Step) -> Option<String> {
    let task = step.task.as_ref().filter(|task| !task.solution.is_empty())?;
    // If the step also has a question or a table, its closing text may be about that and not about the task.
    let is_alone = step.prediction.is_none() && step.tables.is_empty();
    let conclusion = Some(step.conclusion()).filter(|text| is_alone && !text.is_empty());
    let hint = task.hint.as_ref().map(|hint| format!("Hint: {hint}"));
    task.because.as_deref().map(|because| format!("Answer: {because}")).or(conclusion).or(hint)
}

/// The beat whose slide shows the step's text. If a question lists no choices, its slide has space for the text, which
/// then needs no slide of its own.
pub(super) fn telling_part(step: &Step) -> StepBeat {
    let is_open = step.prediction.as_ref().is_some_and(|question| question.instruction().is_some());
    match step.beats()[..] {
        _ if step.charts.iter().any(|chart| !chart.is_after) => StepBeat::Tell,
        [StepBeat::Tell, StepBeat::Ask, ..] if is_open => StepBeat::Ask,
        [StepBeat::Tell, StepBeat::Goal, ..] if explanation(step).is_some() => StepBeat::Goal,
        _ => StepBeat::Tell,
    }
}

pub(super) fn has_slide(beat: &LabBeat) -> bool {
    match beat.part {
        StepBeat::Tell => beat.pause.is_some() || telling_part(beat.source()) == StepBeat::Tell,
        StepBeat::Goal | StepBeat::Solution => explanation(beat.source()).is_some(),
        StepBeat::Table | StepBeat::Ask | StepBeat::Answer => true,
    }
}

/// Gives `slide` the words for the beat's picture, which stops at `now`.
pub(super) fn word(slide: &mut Slide, beat: &LabBeat, scene: &Scene, now: Ns, registry: &[ProtocolEntry]) {
    let step = beat.source();
    let tells = [StepBeat::Tell, telling_part(step)].contains(&beat.part);
    let mut text = Vec::from_iter(tells.then(|| step.caption(beat.pause, now)));

    let title: &str = match (beat.part, &step.prediction, &step.task) {
        (StepBeat::Ask, Some(question), _) => {
            slide.asked_step = Some(beat.step);
            let choices = (1_u32..).zip(question.for_audience()).filter(|_| question.instruction().is_none());
            text.extend(choices.map(|(number, (_, choice))| format!("{number}. {}", choice.text)));
            &question.question
        }
        (StepBeat::Answer, Some(question), _) => {
            let mut choices = question.choices.iter().zip(beat.answers(registry));
            if let Some((choice, _)) = choices.find(|(_, is_right)| *is_right) {
                text.extend([format!("Answer: {}", choice.text), choice.because.clone()]);
            }
            &question.question
        }
        (StepBeat::Goal, _, Some(task)) => {
            text.extend(task.question.is_none().then(|| format!("How would you do this? {}", task.goal)));
            task.question.as_deref().unwrap_or(&step.title)
        }
        (StepBeat::Solution, _, Some(task)) => {
            let run = &*scene.run;
            let decisive = scene.view.marked.filter(|_| task.because.is_none());
            text.extend(explanation(step));
            text.extend(decisive.map(|event| format!("The result: {}", words::event_title(run, event))));

            let script = task.solution.iter().map(|entry| words::entry(run, entry));
            slide.notes.extend(script.map(|entry| format!("A solution, at {entry}")));
            task.question.as_deref().unwrap_or(&step.title)
        }
        _ => &step.title,
    };

    slide.title = unmarked(title);
    slide.text = text.iter().filter(|text| !text.is_empty()).map(|text| unmarked(text)).collect();
}
