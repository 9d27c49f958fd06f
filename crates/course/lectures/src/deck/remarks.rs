//! Puts a demo's title, notes and questions on its slides.

use std::ops::RangeInclusive;

use lightcone_exercises::puzzle::Puzzle;
use lightcone_formats::slides::Slide;
use lightcone_sim::order::Key;
use lightcone_sim::scenario::demo::Narration;

use super::draft::Draft;

/// A slide without a figure, for all that the demo says before its first move.
pub(super) fn title_slide(narration: &Narration, label: &str) -> Slide {
    let opening = &narration.stops[0];
    let text = [&opening.note, &opening.question].into_iter().filter(|it| !it.is_empty());
    Slide::new(label, text.cloned().collect())
}

pub(super) fn goal_slide(puzzle: &Puzzle) -> Slide {
    let text = [puzzle.opening.clone(), puzzle.goal.clone(), puzzle.rules()];
    Slide::new(&puzzle.title, text.into_iter().filter(|it| !it.is_empty()).collect())
}

/// Puts each note below the last slide of its move, and adds a slide for each question. `draft` makes a slide for a move
/// that has none. If the deck shows only a part of the run, the stops outside `span` are left out.
pub(super) fn add_to(
    drafts: &mut Vec<Draft>,
    narration: &Narration,
    span: RangeInclusive<Key>,
    draft: impl Fn(Key) -> Draft,
) {
    for (before, stop) in narration.stops.iter().zip(&narration.stops[1..]) {
        if stop.note.is_empty() && stop.question.is_empty() || !span.contains(&stop.at) {
            continue;
        }

        let mut index = drafts.partition_point(|it| it.now <= stop.at);
        if drafts[..index].last().is_none_or(|it| it.now <= before.at) {
            drafts.insert(index, draft(stop.at));
            index += 1;
        }

        let mut question = drafts[index - 1].clone();
        drafts[index - 1].slide.text.extend((!stop.note.is_empty()).then(|| stop.note.clone()));
        if !stop.question.is_empty() {
            question.slide.title.clone_from(&stop.question);
            drafts.insert(index, question);
        }
    }
}
