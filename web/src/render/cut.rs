//! Hides labels that the edges of the scrolled diagram would clip. The layout draws beyond the viewport, so only the
//! page knows where those edges are.

use lightcone_diagram::{Flow, Layout};
use wasm_bindgen::JsCast;
use web_sys::Element;

use crate::render::layer::set;

/// The maximum number of labels to measure. Measuring more would slow scrolling.
const MOST_WORDS: u32 = 400;
/// The tolerated overhang in px, since a label's box is wider than its letters.
const SLACK: f64 = 1.0;

const WORDS: &str = "svg.body > g:not(.layer-now) :is(text, .role-tag)";
/// The attribute that says whether a label is cut off. Absent until the label is measured.
const CUT: &str = "data-cut";

/// Clears a changed label's measurement, so that it is measured again.
pub(super) fn forget(word: &Element) {
    let _ = word.remove_attribute(CUT);
}

/// Marks the labels in a scroll container that are only partly visible along the time axis. Unless `edges_moved`,
/// measures only added and changed labels.
pub fn hide_cut_words(element: &Element, layout: &Layout, edges_moved: bool) {
    let mut words = element.query_selector_all(WORDS).ok().filter(|words| words.length() <= MOST_WORDS);
    if words.is_some() && !edges_moved {
        words = element.query_selector_all(&format!("{WORDS}:not([{CUT}])")).ok();
    }
    let Some(words) = words.filter(|words| words.length() > 0) else { return };
    let along = |element: &Element| {
        let bounds = element.get_bounding_client_rect();
        match layout.view().flow {
            Flow::LeftToRight => (bounds.left(), bounds.right()),
            Flow::TopToBottom => (bounds.top(), bounds.bottom()),
        }
    };
    let (begin, end) = along(element);
    let edges = [begin + layout.gutter(), end - layout.tail()];
    // Hide nothing in a scene: its layout already omits clipped labels, and measurements are wrong during its
    // animation.
    let is_scene = layout.window().is_some();
    let measured = |word: Element| {
        let (from, to) = along(&word);
        (word, !is_scene && edges.iter().any(|&edge| from + SLACK < edge && edge < to - SLACK))
    };
    // Measure all labels before changing any, to avoid repeated reflows.
    let words = (0..words.length()).filter_map(|place| words.item(place)?.dyn_into().ok());
    for (word, is_cut) in words.map(measured).collect::<Vec<_>>() {
        set(&word, CUT, &is_cut.into());
    }
}
