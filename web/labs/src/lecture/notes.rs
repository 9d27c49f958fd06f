//! Presenter notes for a lab: the step's full text, what comes next, and the correct answer.

use lightcone_labs::{Beat, Lab, Step, paragraphs};
use lightcone_web::lab::stage;
use lightcone_web::lecture::channel::Slip;
use lightcone_web::lecture::state::Lecture;
use lightcone_web::transport::caption::Caption;

use crate::course::Known;

/// What the lecturer wants to know at a beat.
pub fn slip(known: &Known, (step, beat): (usize, usize), lecture: Lecture, detour: Option<&Caption>) -> Slip {
    let lab = &known.lab;
    let Some(of) = lab.steps.get(step) else { return Slip::default() };
    let beats = of.beats();
    let slip = Slip {
        title: lab.title.clone(),
        place: format!("step {} of {}, {} of {}", step + 1, lab.steps.len(), beat + 1, beats.len()),
        now: beats.get(beat).map_or(String::new(), |beat| line(of, *beat)),
        next: match lab.beat_after((step, beat), 1) {
            same if same == (step, beat) => "The lab is over.".to_owned(),
            (next, beat) => {
                lab.steps.get(next).and_then(|of| Some(line(of, *of.beats().get(beat)?))).unwrap_or_default()
            }
        },
        highlight: String::new(),
        prose: prose(lab, step, of),
        remarks: Vec::new(),
        coming: Vec::new(),
        playing: None,
        black: lecture.black,
    };
    let Some(detour) = detour else { return slip };
    let next = format!("The next event of the edited run. “Back to the lab” returns to: {}", slip.now);
    Slip { place: format!("detour from {}", slip.place), now: detour.text.to_string(), next, ..slip }
}

/// A beat in a line.
pub fn line(step: &Step, beat: Beat) -> String {
    match (beat, &step.prediction, &step.task) {
        (Beat::Ask, Some(prediction), _) => format!("Question: {}", prediction.question),
        (Beat::Table, ..) => format!("A table: {}", step.tables.first().map_or("", |table| &table.caption)),
        (Beat::Answer, ..) => "The answer.".to_owned(),
        (Beat::Goal, _, Some(task)) => format!("To do: {}", task.goal),
        (Beat::Solution, ..) => "A solution.".to_owned(),
        _ => step.title.clone(),
    }
}

/// All that a step says, with what its question and its task come to.
pub fn prose(lab: &Lab, place: usize, step: &Step) -> Vec<String> {
    let mut all = Vec::new();
    if place == 0 {
        all.push(lab.lead().to_owned());
        all.extend(paragraphs(&lab.intro));
    }
    all.extend(paragraphs(&step.prose));
    if let Some(prediction) = &step.prediction {
        all.push(prediction.question.clone());
        let right = stage::answers(lab, place).unwrap_or_default();
        let choices = prediction.for_audience().into_iter();
        all.extend(choices.map(|(place, choice)| {
            let sign = if right.get(place).copied().unwrap_or(false) { "✓" } else { "✗" };
            format!("{sign} {} {}", sentence(&choice.text), choice.because)
        }));
    }
    if let Some(task) = &step.task {
        all.push(task.goal.clone());
        all.extend(task.hint.iter().map(|hint| format!("Hint: {hint}")));
    }
    all.extend(paragraphs(&step.after));
    if place + 1 == lab.steps.len() {
        all.extend(lab.recap().map(str::to_owned));
    }
    all.iter().map(|text| text.replace(['*', '`'], "")).collect()
}

/// A text with an end.
fn sentence(text: &str) -> String {
    if text.ends_with(['.', '?', '!']) { text.to_owned() } else { format!("{text}.") }
}
