//! The zoomed-out overview of a run: histogram bars in true time.
//!
//! Individual marks would be unreadable at this zoom, so bars count them. A bar above a lane counts the events in its
//! time span, and a bar below counts the messages sent then that were lost. A legend gives the scale. Leaders, crashes,
//! pauses, partitions and violations are still drawn individually, as are messages if there are few.

mod bars;
mod marks;
pub(crate) mod strip;
mod viewport;
mod words;

use std::rc::Rc;

use lightcone_sim::Session;

use crate::base::classes::LayerKind;
use crate::base::place::at;
use crate::base::scene::{Layer, Scene, Shape, Target};
use crate::base::view::Frame;
use crate::layout::Layout;
use crate::layout::bar_scale::Scale;
use crate::layout::cache::CachedWindow;
use crate::layout::geometry::Area;
use crate::shapes::moment::Moment;
use crate::shapes::overview::viewport::Viewport;
use crate::shapes::overview::words::Words;
use crate::shapes::pen::Pen;
use crate::shapes::{axis, bands, cones, describe, heads};

#[derive(Clone, Debug, PartialEq)]
pub struct Overview {
    /// The bulk of the shapes, meant for a canvas. Depends on the window, and on the playhead only if the future is
    /// hidden.
    pub ground: Vec<Layer>,
    /// The shapes that are interactive or move with the playhead.
    pub marks: Vec<Layer>,
    pub heads: Vec<Layer>,
    /// The count that a full-height bar represents.
    pub scale: Scale,
    /// A description for screen readers.
    pub desc: String,
}

impl Overview {
    /// Combines the layers into one scene, for export.
    pub fn scene(self, layout: &Layout, session: &dyn Session) -> Scene {
        let (width, height) = layout.view.flow.xy(at(layout.event_layout.length, layout.lanes.size));
        Scene {
            width: width.ceil(),
            height: height.ceil(),
            gutter: layout.gutter,
            flow: layout.view.flow,
            title: describe::title(session),
            desc: self.desc,
            heads: self.heads,
            layers: self.ground.into_iter().chain(self.marks).collect(),
        }
    }
}

/// Draws the overview at the playhead. The layout's view must have `overview` set.
pub fn overview(layout: &Layout, session: &dyn Session, frame: &Frame) -> Overview {
    let related = layout.related(session, frame.selected);
    let moment = Moment {
        finished: None,
        focus: None,
        session,
        trace: session.trace(),
        now: frame.now,
        hides_future: layout.view.hide_future,
        related: related.as_deref(),
    };
    let window = frame.window.unwrap_or((0.0, layout.event_layout.length));
    let viewport = Viewport::new(layout, &moment, window);
    let mut counted = counted(&viewport);
    clear_under_playhead(&mut counted.ground[0], layout, &moment);

    let layer = |name: &'static str, draw: &dyn Fn(&mut Pen)| layer_of(layout, name, draw);
    let marks = vec![
        layer(LayerKind::Cones.name(), &|pen| {
            if let Some(related) = moment.related {
                cones::cones(pen, layout, moment.trace, related, frame.now);
            }
        }),
        layer(LayerKind::Glow.name(), &|pen| {
            if let Some(cone) = &frame.glow {
                cones::glow(pen, moment.trace, &layout.lanes, &layout.event_layout, cone);
            }
        }),
        layer("marks", &|pen| marks::faults(pen, &viewport)),
        layer("edges", &|pen| edges(pen, &viewport)),
        layer(LayerKind::Veil.name(), &|pen| axis::veil(pen, layout, &moment)),
        layer("selection", &|pen| marks::selected(pen, &viewport)),
        layer(LayerKind::Now.name(), &|pen| axis::now(pen, layout, &moment)),
        counted.violations,
    ];
    let heads = layer(LayerKind::Heads.name(), &|pen| {
        heads::heads(pen, layout, session, frame.now);
        bars::legend(pen, layout, counted.scale);
    });
    let desc = format!(
        "{} Seen from afar: a bar counts the events of a node in a span of time; a full one is {}.",
        describe::desc(&moment, layout),
        counted.scale
    );
    let heads = [heads].into_iter().chain(layout.state_of(session, frame)).collect();
    Overview { ground: counted.ground, marks, heads, scale: counted.scale, desc }
}

/// Removes the number of the axis that the playhead's time would cover.
fn clear_under_playhead(numbers: &mut Layer, layout: &Layout, moment: &Moment<'_>) {
    let pill = axis::pill(layout, moment, axis::present(layout, moment.now)[0].along).0;
    let is_clear = |shape: &Shape| shape.words().is_none_or(|words| !Area::of(&words).overlaps(&pill));
    if !numbers.shapes.iter().all(is_clear) {
        Rc::make_mut(&mut numbers.shapes).retain(is_clear);
    }
}

/// Draws only the draggable edges of bands. The bands themselves are in `Overview::ground`.
fn edges(pen: &mut Pen, viewport: &Viewport<'_>) {
    bands_in(pen, viewport);
    pen.shapes.retain(|shape| matches!(shape.target, Some(Target::Begin(_) | Target::End(_))));
}

fn bands_in(pen: &mut Pen, viewport: &Viewport<'_>) {
    for chunk in viewport.chunks() {
        bands::draw(pen, viewport.moment, &viewport.layout.bands, &viewport.layout.event_layout, chunk);
    }
}

fn layer_of(layout: &Layout, name: &'static str, draw: &dyn Fn(&mut Pen)) -> Layer {
    let mut pen = Pen::new(layout.view.flow);
    draw(&mut pen);
    Layer { name, chunk: 0, shapes: Rc::new(pen.shapes) }
}

/// The background layers of a window, cached until the window or the start of a hidden future changes.
fn counted(viewport: &Viewport<'_>) -> CachedWindow {
    let layout = viewport.layout;
    let until = viewport.moment.hides_future.then_some(viewport.moment.now);
    let known = layout.cache.borrow().overview.clone();
    if let Some(known) = known.filter(|known| known.window == viewport.window && known.until == until) {
        return known;
    }

    let counts = bars::count(viewport);
    let words = Words::place(viewport);
    let layer = |name: &'static str, draw: &dyn Fn(&mut Pen)| layer_of(layout, name, draw);
    let ground = vec![
        layer(LayerKind::Axis.name(), &|pen| {
            for chunk in viewport.chunks() {
                // Keys may repeat across chunks, which is harmless on a canvas.
                axis::numbers(pen, layout, (chunk, viewport.known));
            }
            bars::sums(pen, viewport);
        }),
        layer("bands", &|pen| bands_in(pen, viewport)),
        layer(LayerKind::Arrows.name(), &|pen| {
            bars::arrows(pen, viewport);
            words.interrupt(&mut pen.shapes);
        }),
        layer("bars", &|pen| bars::draw(pen, viewport, &counts)),
        layer("lanes", &|pen| marks::lanes(pen, viewport)),
        Layer { name: LayerKind::Labels.name(), chunk: 0, shapes: Rc::new(words.labels.shapes) },
    ];
    let violations =
        Layer { name: LayerKind::LabelsAbove.name(), chunk: 0, shapes: Rc::new(words.violations.shapes) };
    let counted =
        CachedWindow { window: viewport.window, until, ground, violations, scale: counts.scale(viewport) };
    layout.cache.borrow_mut().overview = Some(counted.clone());
    counted
}
