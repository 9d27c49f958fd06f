//! Places a sketch's cuts, and labels each as consistent or inconsistent.

use lightcone_sim::Session;
use lightcone_sim::session::CutLine;

use crate::base::place::{Place, at};
use crate::base::view::TimeScale;
use crate::layout::Layout;

pub(crate) struct PlacedCut<'a> {
    pub number: usize,
    pub cut: &'a CutLine,
    /// The vertices, from before the first lane to after the last.
    pub corners: Vec<Place>,
    /// The reason why the cut is inconsistent. `None` if it is consistent or the verdict is hidden.
    pub flaw: Option<&'a String>,
    pub verdict: String,
}

impl Layout {
    pub(crate) fn cut_lines<'a>(&self, session: &'a dyn Session) -> Vec<PlacedCut<'a>> {
        session
            .sketch()
            .cut_lines()
            .iter()
            .enumerate()
            .filter_map(|(number, cut)| self.cut_line(number, cut))
            .collect()
    }

    fn cut_line<'a>(&self, number: usize, cut: &'a CutLine) -> Option<PlacedCut<'a>> {
        let text = self.view.text_px;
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
        let verdict = match cut.label.as_str() {
            "" => verdict.to_owned(),
            label if asks => label.to_owned(),
            label => format!("{label}: {verdict}"),
        };
        let corners = [&ends[..1], &places[..], &ends[1..]].concat();
        Some(PlacedCut { number, cut, corners, flaw, verdict })
    }
}
