//! Decides where slides and handouts show a lab's opening paragraphs.

use lightcone_labs::{Block, Inline, Lab};

/// The lab's opening paragraphs, if `step` needs them in a lecture that enters the lab at `first_step`.
///
/// These paragraphs describe the lab's first run, such as a rule that is switched off. So the first step that is shown has them, and
/// so has each question or task about that run. After the lab's own first step, a label sets them apart from the step's text.
pub fn intro(lab: &Lab, step: usize, first_step: usize) -> Vec<Block> {
    let Some(shown) = lab.steps.get(step).filter(|it| step == 0 || it.exercise.is_none()) else {
        return Vec::new();
    };
    let asks = shown.prediction.is_some() || shown.task.is_some();
    let is_needed = step == first_step || (asks && lab.scenario_of(step) == lab.scenario_of(0));
    let mut blocks = if is_needed { lab.intro.clone() } else { Vec::new() };
    if let Some(Block::Paragraph(content)) = blocks.first_mut().filter(|_| step > 0) {
        content.insert(0, Inline::Strong(vec![Inline::Text("From the start of the lab: ".to_owned())]));
    }
    blocks
}
