//! Places a sketch's cuts and their consistency verdicts.

use lightcone_sim::session::{CutLine, Session};

use crate::base::place::{Place, PlacedText, at};
use crate::base::scene::Anchor;
use crate::base::view::{Flow, TimeScale};
use crate::layout::Layout;

pub(crate) struct PlacedCut<'a> {
    pub number: usize,
    pub cut: &'a CutLine,
    /// The vertices, from before the first lane to after the last.
    pub corners: Vec<Place>,
    /// The reason why the cut is inconsistent. `None` if it is consistent or the verdict is hidden.
    pub flaw: Option<&'a String>,
    pub verdict: PlacedText,
}

impl Layout {
    pub(crate) fn cut_lines<'a>(&self, session: &'a dyn Session) -> Vec<PlacedCut<'a>> {
        session
            .cut_lines()
            .iter()
            .enumerate()
            .filter_map(|(number, cut)| self.cut_line(number, cut))
            .collect()
    }

    fn cut_line<'a>(&self, number: usize, cut: &'a CutLine) -> Option<PlacedCut<'a>> {
        let (text, flow) = (self.view.text_px, self.view.flow);
        // On the logical scale, times after a lane's last event map to that event, so shift the line past it.
        let shift = if self.view.scale == TimeScale::Logical { text } else { 0.0 };
        let crossing = |&node| {
            let time = *cut.times.get(self.nodes.index(node)?)?;
            Some(at(self.x_on(node, (time, 0)) + shift, self.lanes.across(node)?))
        };
        let places: Vec<_> = self.lanes.shown().iter().filter_map(crossing).collect();
        let (first, last) = (places.first()?, places.last()?);
        let ends = [at(first.along, first.across - text * 2.0), at(last.along, last.across + text * 2.0)];
        // A label that asks a question leaves the verdict to the reader.
        let asks = cut.label.ends_with('?');
        let flaw = cut.flaw.as_ref().filter(|_| !asks);
        let verdict = if flaw.is_some() { "inconsistent" } else { "consistent" };
        let content = match cut.label.as_str() {
            "" => verdict.to_owned(),
            label if asks => label.to_owned(),
            label => format!("{label}: {verdict}"),
        };
        // Alternate the end at which the verdict appears.
        let (x, y) = flow.xy(ends[number % 2]);
        let (x, y, anchor) = match (flow, number % 2) {
            (Flow::LeftToRight, 0) => (x + text * 0.4, y, Anchor::Start),
            (Flow::LeftToRight, _) => (x + text * 0.4, y + text * 0.6, Anchor::Start),
            (Flow::TopToBottom, 0) => (x, y - text * 0.4, Anchor::Start),
            (Flow::TopToBottom, _) => (x, y - text * 0.4, Anchor::End),
        };
        let verdict = PlacedText { x, y, anchor, ..PlacedText::unplaced(content, text, true) };
        let corners = [&ends[..1], &places[..], &ends[1..]].concat();
        Some(PlacedCut { number, cut, corners, flaw, verdict })
    }
}
