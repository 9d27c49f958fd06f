//! Cuts the axis into pages. Each page's texts are placed together and stay within it, so neither scrolling nor
//! stepping moves them. The window of a focus is one page, and so is a whole sketch. Elsewhere, a chunk is a page.

use lightcone_sim::session::Session;

use crate::layout::Layout;
use crate::layout::measures::CHUNK;

impl Layout {
    /// The ranges of the pages that overlap `window`.
    pub(crate) fn page_spans(&self, session: &dyn Session, window: (f64, f64)) -> Vec<(f64, f64)> {
        let figure = self.window().or(session.trace().is_sketch().then_some((0.0, self.length())));
        let (first, last) = figure.unwrap_or_default();
        let around_figure = self.chunks_in(window).flat_map(|chunk| {
            let from = chunk as f64 * CHUNK;
            let to = (from + CHUNK).min(self.length());
            [(from, to.min(first)), (from.max(last), to)]
        });
        let spans = figure.into_iter().chain(around_figure);
        spans.filter(|&(from, to)| from.max(window.0) < to.min(window.1)).collect()
    }
}
