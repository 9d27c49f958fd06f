//! Fits a diagram to the viewport: chooses the zoom, and stretches a short run to give its labels more room.

use lightcone_sim::Session;
use lightcone_sim::order::Key;
use lightcone_sim::recorded::STEP;

use crate::base::view::{Flow, Frame, Space, TimeScale, View};
use crate::layout::measures::{TAIL, natural_zoom};
use crate::layout::{Layout, SQUEEZE, STRETCH, sane_zoom};

/// A burst of fewer messages than this is readable without extra stretch.
const MIN_BURST_MESSAGES: usize = 16;

/// The minimum and maximum length of a sketch's time unit in `Layout::filled_sketch`, in em.
const SKETCH_UNIT: (f64, f64) = (1.4, 24.0);

impl Layout {
    /// Lays out a horizontal sketch so that it fills the length of `space`. Reduces the space reserved for texts until
    /// the sketch fits. `None` for any other run, and if a text then cannot be placed right beside its mark.
    pub fn filled_sketch(session: &dyn Session, view: &View, space: Space) -> Option<Layout> {
        if !session.trace().is_sketch() || view.flow != Flow::LeftToRight || view.scale != TimeScale::True {
            return None;
        }
        let lay = |share: f64, unit: f64| {
            let stretch = SQUEEZE * share;
            let px_per_s = unit * view.text_px / STEP.as_secs_f64() / stretch;
            Layout::new(session, &View { stretch, ..view.clone() }, Space { px_per_s, ..space })
        };
        let fits = |it: Layout| {
            it.length() + it.gutter + it.tail() <= space.along_px && it.across() <= space.across_px
        };

        let (mut low, mut high) = SKETCH_UNIT;
        let share = [1.0, 0.8, 0.6, 0.45, 0.3].into_iter().find(|&share| fits(lay(share, low)))?;
        for _ in 0..9 {
            let middle = (low * high).sqrt();
            if fits(lay(share, middle)) { low = middle } else { high = middle }
        }

        let layout = lay(share, low);
        let pages = layout.pages(session, (0.0, layout.length()));
        let has_leaders = pages.iter().flat_map(|page| &page.captions).any(|it| it.leader.is_some());
        let end = Frame::at(Key::end_of(session.trace().reached()));
        (!has_leaders && layout.unplaced(session, &end).is_empty()).then_some(layout)
    }

    /// The default zoom in px per second, at which a typical message has a visible slope.
    pub fn natural_zoom(session: &dyn Session) -> f64 {
        sane_zoom(natural_zoom(session))
    }

    /// The zoom at which the whole run, with margins, fits `along_px` on the true scale.
    pub fn fitting_zoom(session: &dyn Session, along_px: f64) -> f64 {
        let seconds = session.trace().reached().as_secs_f64().max(1e-9);
        sane_zoom((along_px - 180.0).max(100.0) / seconds)
    }

    /// The largest zoom, up to the default, at which the whole diagram fits the viewport. The minimum gaps between
    /// marks can still make it overflow.
    pub fn fitted_zoom(session: &dyn Session, view: &View, space: Space) -> f64 {
        let natural = Layout::natural_zoom(session);
        let known = Layout::new(session, view, Space { px_per_s: natural, ..space });
        let fits = |px_per_s: f64| {
            let layout = known.again(session, view, Space { px_per_s, ..space });
            let gutter = if view.flow == Flow::LeftToRight { layout.gutter } else { 0.0 };
            layout.length() + gutter + layout.tail() <= space.along_px
        };
        if fits(natural) {
            return natural;
        }
        // Binary search on a logarithmic scale.
        let (mut low, mut high) = (natural * 1e-4, natural);
        for _ in 0..14 {
            let middle = (low * high).sqrt();
            if fits(middle) { low = middle } else { high = middle }
        }
        sane_zoom(low)
    }

    /// The largest `View::stretch`, up to a limit, at which the diagram still fits the viewport.
    pub fn stretch(session: &dyn Session, view: &View, space: Space) -> f64 {
        let known = Layout::new(session, view, space);
        let fits = |stretch: f64| {
            let layout = known.again(session, &View { stretch, ..view.clone() }, space);
            let counts_heads = view.flow == Flow::LeftToRight || session.trace().is_sketch();
            let gutter = if counts_heads { layout.gutter } else { 0.0 };
            layout.length() + gutter + layout.tail() <= space.along_px
        };
        let is_squeezed = session.trace().is_sketch() && fits(SQUEEZE);
        let (mut low, mut high) = (if is_squeezed { SQUEEZE } else { 1.0 }, STRETCH);
        if !fits(low) || fits(high) {
            return if fits(low) { high } else { low };
        }
        for _ in 0..8 {
            let middle = (low + high) / 2.0;
            if fits(middle) { low = middle } else { high = middle }
        }
        low
    }

    /// The initial stretch in a scrolling viewport. Equals `Layout::stretch`, unless most messages are in a first burst
    /// that would fill less than half the viewport. In that case, stretches the burst to fill it.
    pub fn opening_stretch(session: &dyn Session, view: &View, space: Space) -> f64 {
        let whole = Layout::stretch(session, view, space);
        let layout = Layout::new(session, &View { stretch: whole, ..view.clone() }, space);
        let drawn = || layout.event_layout.arrows.iter().filter(|arrow| !arrow.folded && !arrow.hidden);
        let first = drawn().map(|arrow| arrow.x0).fold(f64::INFINITY, f64::min);
        let Some(end) = layout.event_layout.axis.breaks.iter().map(|gap| gap.from).find(|&end| end > first)
        else {
            return whole;
        };
        let burst = drawn().filter(|arrow| arrow.x0 <= end).count();
        let room = layout.room() - TAIL;
        let is_squeezed =
            burst >= MIN_BURST_MESSAGES && 2 * burst > drawn().count() && 2.0 * (end - first) < room;
        if is_squeezed && view.flow == Flow::LeftToRight && !view.is_live() {
            (whole * room / end).clamp(whole, STRETCH)
        } else {
            whole
        }
    }
}
