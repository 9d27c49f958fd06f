//! Pauses divide a step's text into parts, so that its picture builds up with the text.

use lightcone_sim::Ns;
use lightcone_sim::order::Key;

use crate::beats::StepBeat;
use crate::lab::Step;
use crate::prose::{Block, Inline, Target};
use crate::scene::{Scene, Scenes, all_found, within};

/// The end of a paragraph that has a link without words: `[](at:140ms)`.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Pause {
    /// The number of blocks of [`Step::prose`] before the pause.
    pub blocks: usize,
    at: Ns,
    /// The subjects of `[](focus:…)`, which replace those of the step.
    focus: Option<Vec<String>>,
}

impl Step {
    pub fn pauses(&self) -> Vec<Pause> {
        let pause = |(blocks, block): (usize, &Block)| {
            let Block::Paragraph(inlines) = block else { return None };
            let (mut at, mut focus) = (None, None);
            for inline in inlines {
                match inline {
                    Inline::Link { content, .. } if !content.is_empty() => {}
                    Inline::Link { to: Target::Moment(time), .. } => at = Some(*time),
                    Inline::Link { to: Target::Focus(subjects), .. } => focus = Some(subjects.clone()),
                    _ => {}
                }
            }
            Some(Pause { blocks, at: at?, focus })
        };
        (1..).zip(&self.prose).filter_map(pause).collect()
    }

    /// The text up to the pause with this index, or all of it.
    pub fn prose_until(&self, pause: Option<usize>) -> &[Block] {
        let blocks = pause.and_then(|pause| Some(self.pauses().get(pause)?.blocks));
        &self.prose[..blocks.unwrap_or(self.prose.len())]
    }
}

impl Scenes<'_> {
    /// The scene at the step's pause with this index, or at the end of the step's text if `pause` is `None`. Its
    /// animation starts at the previous pause.
    pub fn until(&self, step: usize, pause: Option<usize>) -> Result<Scene, String> {
        let mut scene = self.at(step, StepBeat::Tell)?;
        let pauses = self.lab.steps[step].pauses();
        let index = pause.unwrap_or(pauses.len());
        if let Some(Pause { at, focus, .. }) = pauses.get(index) {
            (scene.playhead, scene.select, scene.view.hide_future) = (Key::end_of(*at), None, true);
            // End the frame at the pause. Otherwise a label could stand in the hidden future.
            let span = (scene.span.0, *at);
            let on = match focus {
                Some(subjects) => self.link_subjects(step, subjects),
                None => scene.view.focus.iter().flat_map(|it| all_found(&*scene.run, &it.on, span)).collect(),
            };
            if !on.is_empty() {
                scene.view.focus = Some(within(on, span));
            }
        }
        let before = pauses.iter().take(index).next_back().map(|before| Key::end_of(before.at));
        scene.plays_from = before.filter(|&before| before < scene.playhead);
        Ok(scene)
    }

    /// Reports a pause whose time lies outside the step's picture. A pause later than the playhead could give an answer
    /// away.
    pub(crate) fn stray_pause(&self, step: usize) -> Option<String> {
        self.lab.steps[step].pauses().iter().find_map(|Pause { at, .. }| {
            let scene = self.at(step, StepBeat::Tell).ok()?;
            let (from, to) = (scene.span.0, scene.playhead.at);
            (!(from..=to).contains(at))
                .then(|| format!("the pause at {at} must lie between `from` ({from}) and `at` ({to})"))
        })
    }
}
