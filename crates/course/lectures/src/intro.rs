//! Decides where slides and handouts show a lab's opening paragraphs.

use lightcone_labs::{Block, Inline, Lab};

/// Returns the lab's opening paragraphs if `step` should show them. The lecture enters the lab at `first_step`.
///
/// The paragraphs set up the lab's first run, for example by saying that a rule is switched off. So they appear on the
/// first step shown, and on each question or task about that run. On any step but the lab's first, a label marks them.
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
