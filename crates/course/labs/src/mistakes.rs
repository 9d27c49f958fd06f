//! Draws a wrong answer, so that the picture shows what its explanation speaks of.

use lightcone_diagram::focus::split_remark;

use crate::beats::StepBeat;
use crate::judge::{Judge, end};
use crate::lab::Selection;
use crate::predicate::{ConsistentCut, HappensBefore, Predicate};
use crate::scene::{Scene, Scenes, all_found};

impl Scenes<'_> {
    /// The scene that illustrates a wrong answer to a step's question. Depending on the answer, it shows the run that
    /// the answer would lead to, the cut or the two events that it names, or the mark that the reader pointed at.
    /// `None` if the answer is right, or names nothing to draw.
    pub fn mistake(&self, step: usize, answer: &str) -> Option<Scene> {
        let question = self.lab.steps.get(step)?.prediction.as_ref()?;
        let right = self.right(step).ok()?;
        let Some(index) = question.choice_of(answer) else {
            let mark = answer.parse().ok().filter(|_| question.kind().is_pointed())?;
            return self.pointed_at(step, mark);
        };

        let choice = &question.choices[index];
        match &choice.when {
            _ if choice == right => None,
            _ if choice.given != right.given => self.choice(step, choice).ok(),
            Predicate::ConsistentCut(_) => self.choice(step, choice).ok(),
            Predicate::HappensBefore(claim) => self.at(step, StepBeat::Answer).ok()?.with_order(claim),
            _ => self.pointed_at(step, question.mark_of(index)?),
        }
    }

    fn pointed_at(&self, step: usize, mark: Selection) -> Option<Scene> {
        self.at(step, StepBeat::Answer).ok()?.with_remark(mark, "your answer")
    }
}

impl Scene {
    /// Shows a cut, at a moment when all its events have happened.
    pub(crate) fn show_cut(&mut self, cut: &ConsistentCut) {
        let trace = self.run.trace();
        let mut view = "cut".to_owned();
        for id in cut.last.iter().filter_map(|place| place.find(trace, end(&*self.run))) {
            view += &format!(" {id}");
            self.playhead = trace.event(id).map_or(self.playhead, |event| event.key.max(self.playhead));
        }

        self.illustration = Some(view);
        self.plays_from = None;
        self.select = None;
    }

    /// Selects the claim's second event, so that the diagram shows its causal past. Adds a remark to the first event
    /// that says whether it lies in that past.
    fn with_order(mut self, claim: &HappensBefore) -> Option<Scene> {
        let first = claim.first.find(self.run.trace(), self.playhead)?;
        let then = claim.then.find(self.run.trace(), self.playhead)?;
        let order = Predicate::HappensBefore(HappensBefore { is: true, ..*claim });
        let is_before = Judge::new(&*self.run, &[]).holds(&order, self.playhead);

        self.select = Some(Selection::Event(then));
        let path = if is_before { "a path" } else { "no path" };
        self.with_remark(Selection::Event(first), &format!("{path} leads from here to {then}"))
    }

    fn with_remark(mut self, mark: Selection, remark: &str) -> Option<Scene> {
        let subject = all_found(&*self.run, &[mark.to_string()], self.span).pop()?;
        let focus = self.view.focus.as_mut()?;
        focus.on.retain(|other| split_remark(other).0 != subject);
        focus.on.insert(0, format!("{subject} // {remark}"));
        Some(self)
    }
}
