//! `lightcone lab figures`: a figure for each lab step, for pages, slides and paper.

use std::path::Path;

use lightcone_diagram::{
    Caption, Frame, Layout, Scene, Selected, Space, Theme, TimeScale, View, svg_of_either, svg_on,
    svg_with_caption,
};
use lightcone_labs::{self as labs, Lab, Look, Selection};
use lightcone_raster::Painter;
use lightcone_sim::order::Key;
use lightcone_sim::registry::ProtocolEntry;
use lightcone_sim::scenario::Scenario;
use lightcone_sim::session::Session;
use lightcone_sim::time::Ns;

use crate::failure::{Code, Failure};

use super::{COVER, bad, put};

/// The length of a figure, in px. It is as wide as a usual column or slide, so that its text is read there as it is.
const ALONG_PX: f64 = 960.0;
/// Its height, where its lanes need no more.
const ACROSS_PX: f64 = 540.0;
/// Its smallest text, in px.
const TEXT_PX: f64 = 14.0;
/// What is seen of the lanes before the span begins, and after it ends: there words may stand. In px.
const MARGIN_PX: (f64, f64) = (24.0, 56.0);
/// No run of a lab has more events.
const MAX_EVENTS: u64 = 10_000_000;

/// Writes the figures of every step of every lab of the course, and one of each lab.
pub(super) fn write(registry: &[ProtocolEntry], folder: &Path) -> Result<Code, Failure> {
    lightcone_diagram::with_ghosts(lightcone_diagram::format_logical_clock);
    for (id, text) in labs::catalog() {
        let lab = labs::read(&id, text, registry).map_err(bad)?;
        for (name, figure) in figures(&lab, registry)? {
            put(&folder.join(&id).join(format!("{name}.svg")), &figure)?;
        }
    }
    Ok(Code::Fine)
}

/// Writes a picture of each lab of the course. Sites that show what a link leads to read no SVG.
pub(super) fn write_covers(registry: &[ProtocolEntry], folder: &Path) -> Result<Code, Failure> {
    lightcone_diagram::with_ghosts(lightcone_diagram::format_logical_clock);
    for (id, text) in labs::catalog() {
        let lab = labs::read(&id, text, registry).map_err(bad)?;
        let Some(step) = lab.steps.first() else { continue };
        let scenario = lab.scenario_of(0);
        let (scene, window) = cover(run(registry, scenario)?.as_ref(), &step.look, scenario.until);
        let svg = svg_on(&scene, Theme::Light, window, Some((COVER.0.into(), COVER.1.into())));
        let png = Painter::new(&svg).png(&svg, 1.0);
        let png = png.or_else(|error| Failure::bad(format!("{id}: {error}")))?;
        put(&folder.join(&id).join("cover.png"), png)?;
    }
    Ok(Code::Fine)
}

/// A scenario, run to its end.
fn run(registry: &[ProtocolEntry], scenario: &Scenario) -> Result<Box<dyn Session>, Failure> {
    let entry = registry.iter().find(|entry| entry.name == scenario.protocol);
    let entry = entry.ok_or_else(|| Failure::BadInput(format!("{} is unknown", scenario.protocol)))?;
    let mut session = (entry.start)(scenario.clone())?;
    session.run_until(scenario.until, MAX_EVENTS);
    Ok(session)
}

/// What a lab is about is seen when something has happened.
fn cover(session: &dyn Session, look: &Look, until: Ns) -> (Scene, (f64, f64)) {
    figure(session, &Look { at: look.to, ..look.clone() }, false, until)
}

/// The lab's figures by their names: each step's is its number, and the lab's own is `cover`. Steps that go on with one
/// scenario share its run.
fn figures(lab: &Lab, registry: &[ProtocolEntry]) -> Result<Vec<(String, String)>, Failure> {
    let mut figures = Vec::new();
    let mut previous = None;
    for (index, step) in lab.steps.iter().enumerate() {
        let scenario = lab.scenario_of(index);
        let session = match previous.take().filter(|_| step.scenario.is_none()) {
            Some(session) => session,
            None => run(registry, scenario)?,
        };
        if index == 0 {
            let (scene, window) = cover(session.as_ref(), &step.look, scenario.until);
            figures.push(("cover".to_owned(), svg_of_either(&scene, window)));
        }
        let hides_future = step.prediction.is_some();
        let (scene, window) = figure(session.as_ref(), &step.look, hides_future, scenario.until);
        let caption = Caption { heading: &step.title, text: &labs::summed_up(&step.prose) };
        figures.push(((index + 1).to_string(), svg_with_caption(&scene, window, caption)));
        previous = Some(session);
    }
    Ok(figures)
}

/// What a step shows of its run, at its moment, and which part of the time axis. Where it asks what comes, that is not drawn.
fn figure(session: &dyn Session, look: &Look, hides_future: bool, until: Ns) -> (Scene, (f64, f64)) {
    let from = look.from.unwrap_or(Ns::ZERO);
    let to = look.to.unwrap_or(until).min(until);
    let now = look.at.unwrap_or(to);
    // What is not drawn takes no room.
    let to = if hides_future { now } else { to }.max(from + Ns(1));
    let view = view(look, hides_future);
    let start = |layout: &Layout| layout.clear_edge(layout.x_of((from, 0)) - MARGIN_PX.0);
    let mut layout = self::layout(session, &view, (from, to), MARGIN_PX.0);
    // Words at the left edge are shown whole. Where that takes more room, the span gets less, or its end would be cut off.
    let lead = layout.x_of((from, 0)) - start(&layout);
    if lead > MARGIN_PX.0 {
        layout = self::layout(session, &view, (from, to), lead);
    }
    let window = (start(&layout), start(&layout) + ALONG_PX - layout.gutter());
    let frame = Frame {
        selected: look.select.filter(|selection| selection.is_in(session.trace())).map(|selection| {
            match selection {
                Selection::Event(id) => Selected::Event(id),
                Selection::Message(id) => Selected::Message(id),
            }
        }),
        window: Some(window),
        ..Frame::at(Key::end_of(now))
    };
    (layout.scene(session, &frame), window)
}

fn view(look: &Look, hides_future: bool) -> View {
    let usual = View { text_px: TEXT_PX, hide_future: hides_future, ..View::default() };
    // Labs use the words that links do.
    let scale = look.scale.as_deref().and_then(|word| serde_json::from_value(word.into()).ok());
    let stamps = look.clocks.as_deref().and_then(|word| serde_json::from_value(word.into()).ok());
    View { scale: scale.unwrap_or(usual.scale), stamps: stamps.unwrap_or(usual.stamps), ..usual }
}

/// The layout in which a span of the run is as long as the figure, with so much room before it, in px.
fn layout(session: &dyn Session, view: &View, (from, to): (Ns, Ns), lead: f64) -> Layout {
    let space = |px_per_s| Space { across_px: ACROSS_PX, along_px: ALONG_PX, px_per_s };
    let natural = Layout::natural_zoom(session);
    let known = Layout::new(session, view, space(natural));
    let length = |layout: &Layout| {
        layout.x_of((to, u32::MAX)) - layout.x_of((from, 0)) + layout.gutter() + lead + MARGIN_PX.1
    };
    // Between a thousandth of the natural zoom and four times it, by halves of their ratio.
    let (mut low, mut high) = (natural * 1e-3, natural * 4.0);
    for _ in 0..12 {
        let middle = (low * high).sqrt();
        if length(&known.again(session, view, space(middle))) <= ALONG_PX {
            low = middle
        } else {
            high = middle
        }
    }
    let layout = known.again(session, view, space(low));
    // Where nothing happens, time that is bent takes no room at all.
    if view.scale == TimeScale::Warped && length(&layout) < ALONG_PX * 0.6 {
        return self::layout(session, &View { scale: TimeScale::True, ..view.clone() }, (from, to), lead);
    }
    layout
}
