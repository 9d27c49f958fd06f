//! The visible part of an overview, divided into bars.

use std::ops::RangeInclusive;

use lightcone_sim::Ns;
use lightcone_sim::trace::Instant;

use crate::base::place::{Place, at};
use crate::layout::Layout;
use crate::layout::measures::{CHUNK, LEAD};
use crate::shapes::moment::Moment;

/// The distance between bars, in px at a 12 px font.
const BAR_SPACING_PX: f64 = 5.0;

pub(crate) struct Viewport<'a> {
    pub layout: &'a Layout,
    pub moment: &'a Moment<'a>,
    /// In px of the body, aligned to bar boundaries.
    pub window: (f64, f64),
    /// Width of a bar, in px.
    pub bar: f64,
    /// The position along the axis at which drawing stops.
    pub known: f64,
}

impl<'a> Viewport<'a> {
    pub fn new(layout: &'a Layout, moment: &'a Moment<'a>, window: (f64, f64)) -> Viewport<'a> {
        let bar = BAR_SPACING_PX * layout.view.text_px / 12.0;
        let end = layout.event_layout.end;
        let known = match moment.hides_future {
            true => layout.event_layout.axis.x_of(moment.now.instant()).min(end),
            false => end,
        };
        // Align the bars to the start of the axis, so that scrolling does not change them.
        let grid = |x: f64| LEAD + (x - LEAD) / bar;
        let from = LEAD + ((grid(window.0.max(LEAD)) - LEAD).floor()) * bar;
        let to = LEAD + ((grid(window.1.min(end).max(LEAD)) - LEAD).ceil()) * bar;
        Viewport { layout, moment, window: (from, to.max(from)), bar, known }
    }

    pub fn chunks(&self) -> RangeInclusive<usize> {
        (self.window.0 / CHUNK) as usize..=(self.window.1 / CHUNK) as usize
    }

    pub fn bars(&self) -> usize {
        ((self.window.1 - self.window.0) / self.bar).round().max(0.0) as usize
    }

    pub fn edge(&self, bar: usize) -> f64 {
        self.window.0 + bar as f64 * self.bar
    }

    /// The first instant at position `x`.
    pub fn instant(&self, x: f64) -> Instant {
        (self.layout.event_layout.axis.time_at(x), 0)
    }

    /// The position of an instant, clamped to the end of the run.
    pub fn x(&self, at: Instant) -> f64 {
        self.layout.event_layout.axis.x_of(at).min(self.layout.event_layout.end)
    }

    pub fn last(&self) -> Instant {
        if self.moment.hides_future { self.moment.now.instant() } else { (Ns::NEVER, u32::MAX) }
    }

    /// The visible lanes, as (node index, across coordinate).
    pub fn lanes(&self) -> impl Iterator<Item = (usize, f64)> + '_ {
        let lanes = &self.layout.lanes;
        lanes.shown().iter().filter_map(|&node| Some((self.layout.nodes.index(node)?, lanes.across(node)?)))
    }
}

pub(crate) fn span(from: f64, to: f64, across: (f64, f64)) -> (Place, Place) {
    (at(from, across.0), at(to, across.1))
}
