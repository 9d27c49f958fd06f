//! Tracks which *pieces* of a step's text (paragraphs, list items, table rows and so on) have been on the screen, and
//! scrolls to the first that has not.

use std::cell::RefCell;

use wasm_bindgen::JsCast;
use web_sys::Element;

use crate::base::viewport::text;

const PIECE_SELECTOR: &str = "h1, h2, h3, p, li:not(.choices > li), pre, summary, tr, figcaption, .lab-chart, .choice, .control-row, .answer-row, .row";
/// Selects the elements that take up space in the layout, but that the reader need not read.
const IGNORED_SELECTOR: &str =
    ".unseen, .build-up, .keeping, .prediction > .small, .lab-chart *, details:not([open]) :not(summary)";
/// Selects the containers whose pieces are scrolled into view together, if they fit.
const GROUP_SELECTOR: &str = ".ask, .lab-controls, .table, .recap";

/// The gap left above a piece after scrolling to it.
const MARGIN_PX: f64 = 8.0;
/// Allows for rounded scroll positions.
const SLACK_PX: f64 = 1.5;
/// When paging through a piece that is taller than the window: the fraction of the window's height that is shown again.
const PAGE_OVERLAP_FRACTION: f64 = 0.15;

#[derive(PartialEq)]
struct Piece {
    element: Element,
    /// The height, from the piece's top, that has been in sight.
    seen_px: f64,
}

/// The pieces of the text, in reading order. A piece that appears later, such as an explanation, starts unseen.
#[derive(Default, PartialEq)]
pub struct Unread(RefCell<Vec<Piece>>);

impl Unread {
    /// Records the pieces that are in sight.
    pub fn measure(&self) {
        let Some(text) = text() else { return };
        let Ok(nodes) = text.query_selector_all(PIECE_SELECTOR) else { return };
        let window = text.get_bounding_client_rect();
        let earlier = self.0.take();

        for element in (0..nodes.length()).filter_map(|index| nodes.get(index)?.dyn_into::<Element>().ok()) {
            if element.matches(IGNORED_SELECTOR).unwrap_or(false) {
                continue;
            }

            let rect = element.get_bounding_client_rect();
            let mut seen_px =
                earlier.iter().find(|piece| piece.element == element).map_or(0.0, |piece| piece.seen_px);
            if rect.top() + seen_px + SLACK_PX >= window.top() {
                seen_px = seen_px.max(rect.bottom().min(window.bottom()) - rect.top());
            }
            self.0.borrow_mut().push(Piece { element, seen_px });
        }
    }

    /// Scrolls to the first piece that has not been wholly in sight, but to none below the element that matches `last`.
    /// Returns `false` if scrolling can show nothing more.
    pub(crate) fn show_next(&self, last: Option<&str>) -> bool {
        let Some(text) = text() else { return false };
        let height = f64::from(text.client_height());
        self.measure();

        let last = last.and_then(|selector| text.query_selector(selector).ok()?);
        let end = last.map_or(f64::INFINITY, |last| last.get_bounding_client_rect().bottom());
        let has_scrolled = self
            .0
            .borrow()
            .iter()
            .filter_map(|piece| piece.unseen_top(height))
            .any(|top| top < end && scroll(&text, top));
        self.measure();
        has_scrolled
    }
}

impl Piece {
    /// The y coordinate to scroll to the top of a window of this height, so that the reader sees more of the piece.
    /// `None` if all of it has been in sight.
    fn unseen_top(&self, height: f64) -> Option<f64> {
        let rect = self.element.get_bounding_client_rect();
        if self.seen_px + SLACK_PX >= rect.height() {
            return None;
        }

        let group = self.element.closest(GROUP_SELECTOR).ok().flatten();
        let group_top = group.map(|group| group.get_bounding_client_rect().top());
        let fitting =
            group_top.into_iter().chain([rect.top()]).find(|top| rect.bottom() - top + MARGIN_PX <= height);
        Some(fitting.unwrap_or(rect.top() + (self.seen_px - height * PAGE_OVERLAP_FRACTION).max(0.0)))
    }
}

/// Scrolls the text's first element that matches `selector` to the top.
pub fn show(selector: &str) {
    if let Some(text) = text()
        && let Ok(Some(element)) = text.query_selector(selector)
    {
        scroll(&text, element.get_bounding_client_rect().top());
    }
}

/// Brings the viewport position `top` to the top of the text. Returns whether the text has moved.
fn scroll(text: &Element, top: f64) -> bool {
    let before = text.scroll_top();
    let distance = top - text.get_bounding_client_rect().top() - MARGIN_PX;
    text.set_scroll_top(before + distance.round() as i32);
    text.scroll_top() != before
}
