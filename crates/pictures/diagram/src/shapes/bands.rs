//! Draws partitions as hatched walls or tinted sides, and single cuts as small bands at the receiver.

use lightcone_sim::Ns;

use crate::base::place::{Place, at};
use crate::base::scene::Target;
use crate::layout::bands::{Band, BandKind, Gate, Strip};
use crate::layout::event_layout::EventLayout;
use crate::layout::measures::CHUNK;
use crate::shapes::moment::Moment;
use crate::shapes::pen::{PathBuilder, Pen};

/// Half the width of a gate, in px.
const GATE_HALF_WIDTH_PX: f64 = 8.0;

pub(crate) fn draw(
    pen: &mut Pen,
    moment: &Moment<'_>,
    bands: &[Band],
    event_layout: &EventLayout,
    chunk: usize,
) {
    let (from, to) = (chunk as f64 * CHUNK, (chunk + 1) as f64 * CHUNK);
    for band in bands.iter().filter(|band| moment.shows(band.from)) {
        let in_sight = |strip: &Strip| {
            let mut spans = band.span(strip, event_layout);
            if moment.hides_future {
                for (span, lane) in spans.iter_mut().zip([strip.lanes.0, strip.lanes.1]) {
                    span.1 = span.1.min(event_layout.axis.x_on(lane, moment.now.instant())).max(span.0);
                }
            }
            let [near, far] = spans;
            (near.0.min(far.0) < to && near.1.max(far.1) > from).then_some(spans)
        };
        for (place, (hue, island)) in band.islands.iter().enumerate() {
            if let Some(spans) = in_sight(island) {
                let way = outline(pen, island, spans, (from, to));
                pen.path(format!("{}-island-{place}", band.entry), "island", way).hue(Some(*hue as u8));
            }
        }
        for (place, strip) in band.strips.iter().enumerate() {
            if let Some(spans) = in_sight(strip) {
                strip_in(pen, moment, (band, place), spans, (from, to));
            }
        }
        // Include gates that straddle the chunk's edge: this chunk's wall would paint over the previous chunk's
        // opening.
        let is_here = |gate: &&Gate| {
            let [one, other] = gate.way.map(|place| place.along);
            moment.shows(gate.sent)
                && one.min(other) - GATE_HALF_WIDTH_PX < to
                && one.max(other) + GATE_HALF_WIDTH_PX > from
        };
        let way = band.gates.iter().filter(is_here).fold(pen.way(), |way, &Gate { way: [near, far], .. }| {
            let beside = |place: Place, by: f64| at(place.along + by, place.across);
            way.to(beside(near, -GATE_HALF_WIDTH_PX))
                .line(beside(near, GATE_HALF_WIDTH_PX))
                .line(beside(far, GATE_HALF_WIDTH_PX))
                .line(beside(far, -GATE_HALF_WIDTH_PX))
                .close()
        });
        if !way.is_empty() {
            pen.path(format!("{}-gates", band.entry), "gate", way);
        }
    }
}

/// A strip's outline, clipped to a chunk.
fn outline(pen: &Pen, strip: &Strip, [near, far]: [(f64, f64); 2], chunk: (f64, f64)) -> PathBuilder {
    let corner = |along: f64, across: f64| at(along.clamp(chunk.0, chunk.1), across);
    let way = pen.way().to(corner(near.0, strip.near)).line(corner(near.1, strip.near));
    way.line(corner(far.1, strip.far)).line(corner(far.0, strip.far)).close()
}

fn strip_in(
    pen: &mut Pen,
    moment: &Moment<'_>,
    (band, index): (&Band, usize),
    [near, far]: [(f64, f64); 2],
    chunk: (f64, f64),
) {
    let strip = &band.strips[index];
    let key = format!("{}-{index}", band.entry);
    let cut = |along: f64| along.clamp(chunk.0, chunk.1);
    let kind = match band.kind {
        BandKind::Partition { .. } => "partition",
        BandKind::Load => "load",
        BandKind::CutLink => "single-cut",
    };
    let wall = if band.kind.is_partition() && strip.lanes.0 != strip.lanes.1 { " wall" } else { "" };
    let way = outline(pen, strip, [near, far], chunk);
    pen.path(format!("{key}-fill"), format!("band {kind}{wall}"), way)
        .target(Target::Entry(band.entry))
        .title(caption(moment, band));
    let height = strip.far - strip.near;
    let mut hatch = pen.way();
    let (left, right) = (cut(near.0.max(far.0)), cut(near.1.min(far.1)));
    let mut along = (left / 8.0).floor() * 8.0 - height;
    while along < right {
        // A diagonal from the far edge to the near edge, clipped to the band.
        let (a, b) = (along.max(left), (along + height).min(right));
        if b - a > 1.0 {
            hatch = hatch.to(at(a, strip.far - (a - along))).line(at(b, strip.far - (b - along)));
        }
        along += 8.0;
    }
    if !hatch.is_empty() && band.kind != BandKind::Load {
        pen.path(format!("{key}-hatch"), format!("hatch {kind}"), hatch);
    }
    let edges = [
        ("begin", near.0, far.0, Target::Begin(band.entry)),
        ("end", near.1, far.1, Target::End(band.entry)),
    ];
    for (name, one, other, target) in edges {
        let open = name == "end" && (band.to.0 == Ns::NEVER || !moment.shows(band.to));
        if !open && one >= chunk.0 && one < chunk.1 {
            pen.line(
                format!("{key}-{name}"),
                format!("edge {kind}"),
                at(one, strip.near),
                at(other, strip.far),
            )
            .target(target)
            .title(format!(
                "{} of {}",
                if name == "begin" { "beginning" } else { "end" },
                band.name
            ));
        }
    }
}

fn caption(moment: &Moment<'_>, band: &Band) -> String {
    if band.to.0 == Ns::NEVER || !moment.shows(band.to) {
        format!("{}, from {}", band.name, band.from.0)
    } else {
        format!("{}, from {} to {}", band.name, band.from.0, band.to.0)
    }
}
