//! Lays out a run so that it fills the available space and stays legible.

use lightcone_diagram::{Flow, Layout, Space, TimeScale, View};
use lightcone_sim::{Ns, Session};

/// The default size across the lanes. Lanes spread out to use it.
const ACROSS_PX: f64 = 560.0;
/// The default length of the time axis. A busy run gets more.
pub(super) const ALONG_PX: f64 = 1_600.0;
/// The default size of a TikZ picture, along and across the time axis.
const COMPACT_PX: (f64, f64) = (1_000.0, 420.0);
/// The default length of the time axis for a picture with a focus.
const FRAMED_PX: f64 = 1_200.0;
/// When time runs downwards, the time axis is stretched to at most this length.
const DOWN_PX: f64 = 800.0;
/// The maximum factor by which the natural zoom is reduced, so that labels stay legible.
const MAX_ZOOM_REDUCTION: f64 = 6.0;
/// The maximum factor by which a picture is shrunk to fit.
const MAX_SHRINK_FACTOR: f64 = 12.0;
/// The margin at both ends of the selected time range.
const MARGIN_PX: f64 = 14.0;
/// Subtracted from the height that lanes may fill. A scene's height is rounded up, so an exact fit could otherwise come
/// out a whole px too tall.
const SLACK_PX: f64 = 1e-6;

/// A picture's time range. `None` means the start or the end of the run.
pub(super) type Span = (Option<Ns>, Option<Ns>);

/// Lays out a run at its natural size, or as close to `width` as the spacing of marks allows.
pub(super) fn natural(session: &dyn Session, mut view: View, width: Option<f64>, is_compact: bool) -> Layout {
    let (usual_px, across_px) = if is_compact { COMPACT_PX } else { (ALONG_PX, ACROSS_PX) };
    let along_px = width.unwrap_or(usual_px);
    let natural = Layout::natural_zoom(session);
    let mut space = Space { across_px, along_px, px_per_s: natural };
    space.px_per_s = match width {
        _ if view.overview => Layout::fitting_zoom(session, along_px),
        Some(_) if view.scale == TimeScale::True => Layout::fitting_zoom(session, along_px),
        Some(_) => Layout::fitted_zoom(session, &view, space),
        None => Layout::fitted_zoom(session, &view, space).max(natural / MAX_ZOOM_REDUCTION),
    };
    if !view.overview {
        // A vertical diagram need not fill a page, so stretch it less.
        let most = if view.flow == Flow::TopToBottom { DOWN_PX } else { usual_px };
        view.stretch = Layout::stretch(session, &view, Space { along_px: width.unwrap_or(most), ..space });
    }
    Layout::new(session, &view, space)
}

/// The space for a focus or a story: `room`, or else `width`, or else the default size.
pub(super) fn frame(
    session: &dyn Session,
    view: &View,
    room: Option<((f64, f64), bool)>,
    width: Option<f64>,
) -> Space {
    let (along_px, across_px) = match room {
        Some(((wide, high), _)) if is_down(view) => (high, wide),
        Some(((wide, high), fills)) => (wide, if fills { high - SLACK_PX } else { 0.0 }),
        None => (width.unwrap_or(if is_down(view) { DOWN_PX } else { FRAMED_PX }), ACROSS_PX),
    };
    Space { along_px, across_px, px_per_s: Layout::natural_zoom(session) }
}

/// Fits `span` into the width and height of `room`, keeping the text as large as possible. Unless `fills` is set, the
/// picture is only as tall as its lanes need.
pub(super) fn within(
    session: &dyn Session,
    view: &View,
    span: Span,
    (room, fills): ((f64, f64), bool),
) -> Layout {
    let natural = Layout::natural_zoom(session);
    let space = |scale: f64, px_per_s: f64| {
        let (wide, high) = (room.0 * scale, room.1 * scale);
        let (along_px, across_px) = match is_down(view) {
            true => (high, wide),
            false => (wide, if fills { high - SLACK_PX } else { 0.0 }),
        };
        Space { along_px, across_px, px_per_s }
    };
    if view.overview {
        return Layout::new(
            session,
            view,
            space(1.0, Layout::fitting_zoom(session, space(1.0, natural).along_px)),
        );
    }
    let filled = |scale| {
        (span == (None, None)).then(|| Layout::filled_sketch(session, view, space(scale, natural)))?
    };
    if let Some(sketch) = filled(1.0) {
        return sketch;
    }

    let known = Layout::new(session, view, space(1.0, natural));
    let fits = |scale: f64, px_per_s: f64| {
        let layout = known.again(session, view, space(scale, px_per_s));
        // Allow for rounding error in an exact fit.
        self::scale(extent(&layout, part(&layout, span)), room) <= scale * 1.000_1
    };
    let nearest = natural / MAX_ZOOM_REDUCTION;
    let scale = if fits(1.0, nearest) {
        1.0
    } else {
        bisect_geometrically((MAX_SHRINK_FACTOR, 1.0), |scale| fits(scale, nearest))
    };
    // A sketch wraps its labels into less room before its type shrinks that far.
    let mut milder = std::iter::successors(Some(1.08), |it| Some(it * 1.08)).take_while(|&it| it < scale);
    if let Some(sketch) = milder.find_map(filled) {
        return sketch;
    }

    let px_per_s = if fits(scale, natural) {
        natural
    } else {
        bisect_geometrically((nearest, natural), |zoom| fits(scale, zoom))
    };
    let space = space(scale, px_per_s);
    let stretch = if span == (None, None) { Layout::stretch(session, view, space) } else { 1.0 };
    known.again(session, &View { stretch, ..view.clone() }, space)
}

/// Bisects geometrically between `good` and `bad`. Returns the value closest to `bad` that fits.
fn bisect_geometrically((mut good, mut bad): (f64, f64), fits: impl Fn(f64) -> bool) -> f64 {
    for _ in 0..7 {
        let middle = (good * bad).sqrt();
        if fits(middle) { good = middle } else { bad = middle }
    }
    good
}

fn is_down(view: &View) -> bool {
    view.flow == Flow::TopToBottom
}

/// The visible range of the time axis, in px.
pub(super) fn part(layout: &Layout, (from, to): Span) -> (f64, f64) {
    if let Some(window) = layout.window() {
        return window;
    }
    let from = from.map_or(0.0, |from| layout.clear_edge(layout.x_of((from, 0)) - MARGIN_PX));
    let to = to.map(|to| layout.x_of((to, u32::MAX)) + MARGIN_PX);
    (from, to.map_or(layout.length(), |to| to.min(layout.length()).max(from + 1.0)))
}

/// The picture's width and height in px when it shows this range of the time axis.
pub(super) fn extent(layout: &Layout, (from, to): (f64, f64)) -> (f64, f64) {
    let (along, across) = (to - from + layout.gutter() + layout.tail(), layout.across());
    if is_down(layout.view()) { (across, along) } else { (along, across) }
}

pub(super) fn scale((width, height): (f64, f64), sheet: (f64, f64)) -> f64 {
    (width / sheet.0).max(height / sheet.1)
}

/// The output size: all of `room` if `fills` is set. Otherwise the height is the picture's, after any shrinking.
pub(super) fn sheet(layout: &Layout, span: Span, room: (f64, f64), fills: bool) -> (f64, f64) {
    let size = extent(layout, part(layout, span));
    if fills { room } else { (room.0, size.1 / scale(size, room).max(1.0)) }
}
