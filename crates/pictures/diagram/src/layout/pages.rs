//! Cuts the axis into pages. Each page's texts are placed together and stay within it, so neither scrolling nor
//! stepping moves them. The window of a focus is one page, and so is a whole sketch. Elsewhere, a chunk is a page.

use std::rc::Rc;

use lightcone_sim::Session;
use lightcone_sim::ids::EventId;

use crate::base::view::Frame;
use crate::layout::Layout;
use crate::layout::measures::CHUNK;
use crate::layout::placer::{Page, place};
use crate::layout::texts::{About, Text, Topic};

impl Layout {
    /// The required texts that could not be placed. Looks in the frame's window, or else in the focus or the whole
    /// diagram. The picture shows their number in its corner. If there are any, a caller that can drop some content
    /// should do so, and lay out again.
    pub fn unplaced(&self, session: &dyn Session, frame: &Frame) -> Vec<String> {
        if let Some(rows) = &self.rows {
            let is_named =
                self.shows_states() && self.view.named_state().is_some_and(|names| !names.is_empty());
            let folded =
                if rows.feet.shelves.is_empty() { self.tail.folded() } else { rows.feet.left_out.clone() };
            let pictures = folded.into_iter().filter(|_| is_named);
            return rows.pieces.unplaced.iter().cloned().chain(pictures.map(str::to_owned)).collect();
        }

        let pages = self.pages(session, frame.window.or(self.window()).unwrap_or((0.0, self.length())));
        let now = frame.now.instant();
        let texts = pages
            .iter()
            .flat_map(|page| &page.unplaced)
            .filter(|text| !self.view.hide_future || text.from <= now);
        texts.map(|text| text.pending(now).unwrap_or(&text.wordings[0]).to_owned()).collect()
    }

    /// The pages that overlap `window`. Each is placed when it is first needed.
    pub(crate) fn pages(&self, session: &dyn Session, window: (f64, f64)) -> Vec<Rc<Page>> {
        let page = |span| page_of_all(&[(self, session)], span, &|_, _| true);
        self.page_spans(session, window).into_iter().map(page).collect()
    }

    /// The ranges of the pages that overlap `window`.
    pub(crate) fn page_spans(&self, session: &dyn Session, window: (f64, f64)) -> Vec<(f64, f64)> {
        if self.is_story() {
            return Vec::new();
        }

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

/// Places a chunk's pages for two overlaid runs. The events that they have in `common` are labelled once.
pub(crate) fn place_overlaid(
    runs: [(&Layout, &dyn Session); 2],
    common: &dyn Fn(EventId) -> bool,
    chunk: usize,
) {
    let is_shown = |run: usize, text: &Text| {
        let is_twin = run == 1 && matches!(text.about, About::Event(_, id) if common(id));
        !is_twin && !matches!(text.topic, Topic::Stamp | Topic::Name | Topic::Duration | Topic::Clock)
    };
    let (layout, session) = runs[0];
    for span in layout.page_spans(session, (chunk as f64 * CHUNK, (chunk + 1) as f64 * CHUNK)) {
        page_of_all(&runs, span, &is_shown);
    }
}

/// Places the texts of all `runs` on the page `span`, unless that page is cached, and caches the result in each run's
/// layout. Returns the first run's page.
fn page_of_all(
    runs: &[(&Layout, &dyn Session)],
    span: (f64, f64),
    is_shown: &dyn Fn(usize, &Text) -> bool,
) -> Rc<Page> {
    if let Some(known) = runs[0].0.cache.borrow().pages.get(&(span.0 as u32)) {
        return known.clone();
    }

    let mut texts = Vec::new();
    for (run, (layout, session)) in runs.iter().enumerate() {
        let shown = layout.texts(*session, span).into_iter().filter(|text| is_shown(run, text));
        texts.extend(shown.map(|text| (run, text)));
    }

    let pages: Vec<Rc<Page>> = place(runs, &texts, span).into_iter().map(Rc::new).collect();
    for ((layout, _), page) in runs.iter().zip(&pages) {
        layout.cache.borrow_mut().pages.insert(span.0 as u32, page.clone());
    }
    pages[0].clone()
}
