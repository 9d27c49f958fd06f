//! The zoomed-out overview of a run: histogram bars, in true time.
//!
//! Where events are too close for a mark each, a picture of all marks is a smear that says nothing, or something false.
//! Here every bar is a count: above a lane how many events there were in a span as wide as the bar, below it how many of
//! the messages that were sent then got lost. All bars of a picture have one scale, which is said in words. What has room
//! for itself is drawn as elsewhere: leaders, crashes, pauses, partitions, violations; so are messages where there are few.

mod bars;
mod marks;
pub(crate) mod strip;
mod viewport;

use std::rc::Rc;

use lightcone_sim::session::Session;

use crate::base::place::at;
use crate::base::scene::{Layer, Scene, Target};
use crate::base::view::Frame;
use crate::layout::Layout;
use crate::layout::bar_scale::Scale;
use crate::layout::cache::CachedWindow;
use crate::shapes::moment::Moment;
use crate::shapes::overview::viewport::Viewport;
use crate::shapes::pen::Pen;
use crate::shapes::{axis, bands, cones, describe, heads};

/// What is seen of a run from afar.
#[derive(Clone, Debug, PartialEq)]
pub struct Overview {
    /// The mass of it, which follows from the window and not from the playhead (unless the future is hidden): for a canvas.
    pub ground: Vec<Layer>,
    /// What can be pointed at, and what moves with the playhead.
    pub marks: Vec<Layer>,
    /// The lanes' heads.
    pub heads: Vec<Layer>,
    /// What a bar as high as can be stands for.
    pub scale: Scale,
    /// The picture in a few sentences.
    pub desc: String,
}

impl Overview {
    /// The same as one scene, for a file.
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

/// The picture of a run from afar at a moment, for a layout whose view is an overview.
pub fn overview(layout: &Layout, session: &dyn Session, frame: &Frame) -> Overview {
    let related = layout.related(session, frame.selected);
    let moment = Moment {
        focus: None,
        session,
        trace: session.trace(),
        now: frame.now,
        hides_future: layout.view.hide_future,
        related: related.as_deref(),
    };
    let window = frame.window.unwrap_or((0.0, layout.event_layout.length));
    let viewport = Viewport::new(layout, &moment, window);
    let counted = counted(&viewport);
    let layer = |name: &'static str, draw: &dyn Fn(&mut Pen)| layer_of(layout, name, draw);
    let marks = vec![
        layer("glow", &|pen| {
            if let Some(cone) = &frame.glow {
                cones::glow(pen, moment.trace, &layout.lanes, &layout.event_layout, cone);
            }
        }),
        layer("marks", &|pen| marks::faults(pen, &viewport)),
        layer("edges", &|pen| edges(pen, &viewport)),
        layer("veil", &|pen| axis::veil(pen, layout, &moment)),
        layer("selection", &|pen| marks::selected(pen, &viewport)),
        layer("now", &|pen| axis::now(pen, layout, &moment)),
        layer("said", &|pen| marks::violations(pen, &viewport)),
    ];
    let heads = layer("heads", &|pen| {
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

/// The edges of partitions, which can be dragged: the bands themselves are ground.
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

/// The ground of a window, counted anew only if it is another one.
fn counted(viewport: &Viewport<'_>) -> CachedWindow {
    let layout = viewport.layout;
    let until = viewport.moment.hides_future.then_some(viewport.moment.now);
    let known = layout.cache.borrow().overview.clone();
    if let Some(known) = known.filter(|known| known.window == viewport.window && known.until == until) {
        return known;
    }
    let counts = bars::count(viewport);
    let layer = |name: &'static str, draw: &dyn Fn(&mut Pen)| layer_of(layout, name, draw);
    let ground = vec![
        layer("axis", &|pen| {
            for chunk in viewport.chunks() {
                // Keys are unique within a chunk; on a canvas they mean nothing.
                axis::numbers(pen, layout, (chunk, viewport.known));
            }
            bars::sums(pen, viewport);
        }),
        layer("bands", &|pen| bands_in(pen, viewport)),
        layer("arrows", &|pen| bars::arrows(pen, viewport)),
        layer("bars", &|pen| bars::draw(pen, viewport, &counts)),
        layer("lanes", &|pen| marks::lanes(pen, viewport)),
        layer("labels", &|pen| marks::leaders(pen, viewport)),
    ];
    let counted = CachedWindow { window: viewport.window, until, ground, scale: counts.scale(viewport) };
    layout.cache.borrow_mut().overview = Some(counted.clone());
    counted
}
