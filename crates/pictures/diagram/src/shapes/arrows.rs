//! Draws messages as arrows, styled by their fate, such as delivered, dropped or cut off.

use lightcone_sim::Ns;
use lightcone_sim::protocol::MsgView;
use lightcone_sim::trace::FateKind;

use crate::base::classes::Class;
use crate::base::place::{Place, at};
use crate::base::scene::{Shape, Target};
use crate::base::text::grouped;
use crate::layout::event_layout::{Arrow, Chunk, EventLayout};
use crate::layout::lanes::Lanes;
use crate::layout::shaft::Shaft;
use crate::shapes::fog::question_mark;
use crate::shapes::moment::Moment;
use crate::shapes::pen::{ALTERED, LOST, PAUSE, Pen};
use lightcone_sim::sorted;

#[derive(Clone, Copy, Debug)]
pub(crate) struct Style<'a> {
    /// Extra CSS classes, in addition to that of the message's fate.
    pub more: &'a str,
    pub is_strong: bool,
    /// The font size divided by 12 px.
    pub unit: f64,
}

impl Style<'_> {
    pub(crate) fn plain(unit: f64) -> Self {
        Style { more: "", is_strong: false, unit }
    }

    /// The shaft's CSS classes. With a large font, an emphasized arrow of a focus or a story also gets `large`, which
    /// makes it heavier.
    fn weight(self) -> String {
        [self.more, if self.is_strong && self.unit > 1.3 { " large" } else { "" }].concat()
    }
}

/// Draws the messages sent in a chunk, except those in flight.
pub(crate) fn chunk(
    pen: &mut Pen,
    moment: &Moment<'_>,
    lanes: &Lanes,
    event_layout: &EventLayout,
    chunk: &Chunk,
    unit: f64,
) {
    if chunk.is_dense() {
        return draw_dense_chunk(pen, moment, lanes, event_layout, chunk);
    }
    for &position in &chunk.arrows {
        let arrow = &event_layout.arrows[position as usize];
        if arrow.folded || !moment.shows_arrow(arrow) || moment.is_under_way(arrow) {
            continue;
        }
        let known = as_far_as_known(moment, event_layout, *arrow);
        let emphasis = moment.arrow_emphasis(arrow);
        let style = Style { more: emphasis.classes(), is_strong: emphasis.is_strong(), unit };
        whole(pen, moment, lanes, &known, style);
    }
}

/// If the future is hidden, clips an arrow and its wait to the playhead. Even a message that is already cut needs this,
/// since it ends at its band's edge, which may be past the playhead.
pub(crate) fn as_far_as_known(moment: &Moment<'_>, event_layout: &EventLayout, mut arrow: Arrow) -> Arrow {
    let on = |lane| event_layout.axis.x_on(lane, moment.now.instant());
    let now = on(arrow.from);
    if let Some((to, _)) = arrow.wait.as_mut().filter(|_| moment.hides_future) {
        *to = to.min(on(arrow.to));
    }
    if !moment.hides_future || arrow.held || arrow.is_in_fog || arrow.x_end() <= now {
        return arrow;
    }
    let part = (now - arrow.x0) / (arrow.x1 - arrow.x0).max(1e-9);
    Arrow { part: part.clamp(0.04, arrow.part.max(0.04)), ..arrow }
}

/// Draws a complete arrow, including the mark of its fate.
pub(crate) fn whole(pen: &mut Pen, moment: &Moment<'_>, lanes: &Lanes, arrow: &Arrow, style: Style<'_>) {
    let Some(shaft) = Shaft::of(arrow, lanes) else { return };
    let u = style.unit;
    let more = style.weight();
    let key = arrow.id.to_string();
    let content = moment.session.message(arrow.id);
    let refusal = content.as_ref().map_or("", |content| refusal(moment, &content.label));
    let class = format!("{}{refusal}{more}", classes(moment, arrow));
    let title = title(moment, arrow, content.as_ref());
    if arrow.from == arrow.to {
        return to_itself(pen, &key, &class, arrow, shaft, lanes.gap, title);
    }
    let lands = matches!(arrow.fate, FateKind::Delivered | FateKind::ToCrashed | FateKind::InFlight)
        && !arrow.held
        && !arrow.is_in_fog;
    let tip = if lands { 1.0 - shaft.part(4.0 * u) } else { shaft.end_of(arrow, lanes) };
    let end = if lands { shaft.after(tip - shaft.part(7.0 * u)) } else { shaft.after(tip) };
    pen.line(&key, class.as_str(), shaft.from, end)
        .hue(arrow.epoch)
        .target(Target::Message(arrow.id))
        .title(title);
    if arrow.held {
        if !moment.hides_future {
            pen.line(
                format!("{key}g"),
                format!("{}{}", Class::Ghost, style.more),
                end,
                shaft.after(unblocked_fraction(arrow).max(tip)),
            )
            .hue(arrow.epoch);
        }
        return pause_mark(pen, &key, arrow, end, style);
    }
    if lands {
        // A message that is still waiting at its receiver looks delivered.
        let waits = arrow.wait.is_some_and(|(_, until)| until.0 == Ns::NEVER || !moment.shows(until));
        let open = if arrow.fate == FateKind::Delivered || waits { "solid" } else { "open" };
        let copy = if arrow.id.is_copy() { " copy" } else { "" };
        let client = if arrow.client { " client" } else { "" };
        head(
            pen,
            &format!("{key}h"),
            &format!("{} {open}{copy}{client}{}", Class::ArrowHead, style.more),
            shaft,
            tip,
            u,
        )
        .hue(arrow.epoch)
        .target(Target::Head(arrow.id));
        wait(pen, &key, arrow, shaft, style);
    } else if arrow.is_in_fog {
        question_mark(pen, arrow, end, style);
    } else {
        let glyph = if moment.trace.replaced_by(arrow.id).is_some() { ALTERED } else { LOST };
        end_mark(pen, &key, arrow, (end, glyph), style);
    }
    // Where each delivery is chosen, a scene would have a grip on every arrow.
    if arrow.by_hand && lands && (moment.focus.is_none() || moment.trace.held_spans().is_empty()) {
        grip(pen, &key, arrow, shaft, tip, style);
    }
}

/// Draws a message's wait at its receiver, on the sender's side of the lane.
fn wait(pen: &mut Pen, key: &str, arrow: &Arrow, shaft: Shaft, style: Style<'_>) {
    let Some((to, _)) = arrow.wait.filter(|(to, _)| *to > shaft.to.along) else { return };
    let across = shaft.to.across + (shaft.from.across - shaft.to.across).signum() * 5.5 * style.unit;
    let mut line = |end: &str, from, to| {
        pen.line(format!("{key}w{end}"), format!("wait{}", style.more), from, to)
            .hue(arrow.epoch)
            .target(Target::Message(arrow.id))
            .title(format!("{} waits here", arrow.id));
    };
    line("", at(shaft.to.along, across), at(to, across));
    line("e", at(to, across), at(to, shaft.to.across));
}

/// Draws a message in flight: solid up to the playhead, then dotted to its arrival.
pub(crate) fn under_way(
    pen: &mut Pen,
    moment: &Moment<'_>,
    lanes: &Lanes,
    event_layout: &EventLayout,
    arrow: &Arrow,
    unit: f64,
) {
    let Some(shaft) = Shaft::of(arrow, lanes) else { return };
    let key = arrow.id.to_string();
    let content = moment.session.message(arrow.id);
    let part = shaft.short_of_lanes(progress(moment, event_layout, arrow, shaft), lanes);
    let end = shaft.after(part);
    let client = if arrow.client { " client" } else { "" };
    let emphasis = moment.arrow_emphasis(arrow);
    let more = format!("{client}{}", emphasis.classes());
    let style = Style { more: &more, is_strong: emphasis.is_strong(), unit };
    let class = classes_with_fate(moment, arrow, "in-flight") + &style.weight();
    pen.line(&key, class, shaft.from, end).hue(arrow.epoch).target(Target::Message(arrow.id)).title(title(
        moment,
        arrow,
        content.as_ref(),
    ));
    if arrow.held {
        if !moment.hides_future {
            pen.line(
                format!("{key}g"),
                format!("{}{more}", Class::Ghost),
                end,
                shaft.after(unblocked_fraction(arrow).max(part)),
            )
            .hue(arrow.epoch);
        }
        return pause_mark(pen, &key, arrow, end, style);
    }
    // The dotted rest. If the future is hidden, it must not tell of a cut.
    let rest = if moment.hides_future { shaft.rest(part, event_layout, unit) } else { shaft };
    let wall = arrow.wall.filter(|_| !moment.hides_future);
    let tip = wall.unwrap_or(1.0 - rest.part(4.0 * unit));
    if arrow.from != arrow.to && tip > 0.0 {
        let outlook = if wall.is_some() {
            "gets no further: its link is cut"
        } else {
            "lands here unless a fault stops it"
        };
        pen.line(format!("{key}g"), format!("{}{more}", Class::Ghost), end, rest.after(tip))
            .hue(arrow.epoch)
            .target(Target::Message(arrow.id));
        head(pen, &format!("{key}h"), &format!("{} ghost-head{more}", Class::ArrowHead), rest, tip, unit)
            .hue(arrow.epoch)
            .target(Target::Head(arrow.id))
            .title(format!("{} {outlook}", arrow.id));
    }

    chevron(pen, arrow, (shaft, part), style);
}

/// Draws the stub of a message that has left, and arrives much later.
pub(crate) fn leaving(pen: &mut Pen, moment: &Moment<'_>, arrow: &Arrow, stub: Shaft, style: Style<'_>) {
    let class = classes_with_fate(moment, arrow, "in-flight") + &style.weight();
    pen.line(arrow.id.to_string(), class, stub.from, stub.to)
        .hue(arrow.epoch)
        .target(Target::Message(arrow.id));
    chevron(pen, arrow, (stub, 1.0), style);
}

/// The tip of a message in flight is open: a dot would be an event, and a closed head an arrival.
fn chevron(pen: &mut Pen, arrow: &Arrow, (shaft, part): (Shaft, f64), style: Style<'_>) {
    let [left, right] = [3.4, -3.4].map(|side| shaft.beside(part, 5.0 * style.unit, side * style.unit));
    let way = pen.way().to(left).line(shaft.after(part)).line(right);
    pen.path(format!("{}d", arrow.id), format!("in-flight-tip{}", style.more), way)
        .hue(arrow.epoch)
        .target(Target::Message(arrow.id));
}

/// The fraction of an arrow at which it crosses the playhead's line.
fn progress(moment: &Moment<'_>, event_layout: &EventLayout, arrow: &Arrow, shaft: Shaft) -> f64 {
    if arrow.held {
        return arrow.pause;
    }
    let now = moment.now.instant();
    let (here, there) = (event_layout.axis.x_on(arrow.from, now), event_layout.axis.x_on(arrow.to, now));
    // The playhead's line runs from `here` on the sender's lane to `there` on the receiver's.
    let run = shaft.to.along - shaft.from.along - (there - here);
    let part = if run.abs() > 1e-9 { (here - shaft.from.along) / run } else { 0.0 };
    part.min(if moment.hides_future { 1.0 } else { unblocked_fraction(arrow) }).clamp(0.04, 0.97)
}

/// The fraction of an arrow's path that no cut blocks.
fn unblocked_fraction(arrow: &Arrow) -> f64 {
    arrow.wall.unwrap_or(1.0)
}

fn classes(moment: &Moment<'_>, arrow: &Arrow) -> String {
    classes_with_fate(moment, arrow, name_of_fate(arrow))
}

fn classes_with_fate(moment: &Moment<'_>, arrow: &Arrow, fate: &str) -> String {
    let dashed = if moment.session.sketch().is_dashed(arrow.id) { " dashed" } else { "" };
    let copy = if arrow.id.is_copy() { " copy" } else { "" };
    let routine = if arrow.routine { " routine" } else { "" };
    let by_hand = if arrow.by_hand { " by-hand" } else { "" };
    let client = if arrow.client { " client" } else { "" };
    let inked = if arrow.inked { " inked" } else { "" };
    format!("{} {fate}{copy}{routine}{by_hand}{client}{inked}{dashed}", Class::Arrow)
}

/// The CSS class `refusal` if the protocol's legend counts this label of a message or role as a refusal. Otherwise
/// empty.
pub(crate) fn refusal(moment: &Moment<'_>, label: &str) -> &'static str {
    if moment.session.simulation().legend().is_refusal(label) { " refusal" } else { "" }
}

fn name_of_fate(arrow: &Arrow) -> &'static str {
    if arrow.held { Class::Held.name() } else { arrow.fate.name() }
}

fn title(moment: &Moment<'_>, arrow: &Arrow, content: Option<&MsgView>) -> String {
    let nodes = moment.trace.nodes();
    let what = content.map_or("", |content| content.label.as_str());
    let reason = content
        .filter(|_| moment.session.simulation().legend().is_refusal(what))
        .and_then(|_| lightcone_sim::words::refusal(moment.session, arrow.id));
    let sentence = reason.as_deref().or(content.map(|content| content.sentence.as_str())).unwrap_or_default();
    let sent = arrow.sent.0;
    let known = arrow.over <= moment.now.instant() || !moment.hides_future && !moment.is_under_way(arrow);
    let fate = match arrow.fate {
        _ if arrow.is_in_fog => "fate unknown".to_owned(),
        _ if arrow.held => "held back".to_owned(),
        _ if !known => "under way".to_owned(),
        _ if arrow.wait.is_some_and(|(_, until)| until.0 == Ns::NEVER || !moment.shows(until)) => {
            format!("arrives at {}, and waits", arrow.over.0)
        }
        FateKind::InFlight => "under way".to_owned(),
        FateKind::Delivered => match arrow.wait {
            Some((_, until)) => format!("arrives at {}, is handled at {}", arrow.over.0, until.0),
            None => format!("arrives at {}", arrow.over.0),
        },
        FateKind::Dropped => match moment.trace.replaced_by(arrow.id) {
            Some(form) => format!("altered at {}: {form} travels in its place", arrow.over.0),
            None => format!("lost at {}", arrow.over.0),
        },
        FateKind::Cut => format!("cut off at {}", arrow.over.0),
        FateKind::ToCrashed => format!("arrives at {}, where nobody is up", arrow.over.0),
    };
    let dot = if sentence.is_empty() { "" } else { ". " };
    let (from, to) = (nodes.at(arrow.from), nodes.at(arrow.to));
    format!("{}: {what}, {from} to {to}, sent at {sent}, {fate}{dot}{sentence}", arrow.id)
}

fn to_itself(pen: &mut Pen, key: &str, class: &str, arrow: &Arrow, shaft: Shaft, gap: f64, title: String) {
    let control = at((arrow.x0 + arrow.x1) / 2.0, shaft.from.across - gap * 0.5);
    let way = pen.way().to(shaft.from).curve(control, shaft.to);
    pen.path(key, format!("{class} to-itself"), way)
        .hue(arrow.epoch)
        .target(Target::Message(arrow.id))
        .title(title);
}

/// Draws an arrowhead with its tip at the fraction `tip` of the shaft.
pub(crate) fn head<'a>(
    pen: &'a mut Pen,
    key: &str,
    class: &str,
    shaft: Shaft,
    tip: f64,
    u: f64,
) -> &'a mut Shape {
    let way = pen
        .way()
        .to(shaft.after(tip))
        .line(shaft.beside(tip, 8.5 * u, 3.4 * u))
        .line(shaft.beside(tip, 8.5 * u, -3.4 * u))
        .close();
    pen.path(key, class, way)
}

fn end_mark(pen: &mut Pen, key: &str, arrow: &Arrow, (place, glyph): (Place, &str), style: Style<'_>) {
    let way = pen.way().glyph(place, glyph, style.unit);
    let what = if arrow.fate == FateKind::Cut { Class::Cut } else { Class::Dropped };
    pen.path(format!("{key}x"), format!("{} {what}{}", Class::Cross, style.more), way)
        .target(Target::Message(arrow.id));
}

fn pause_mark(pen: &mut Pen, key: &str, arrow: &Arrow, place: Place, style: Style<'_>) {
    let u = style.unit;
    pen.circle(format!("{key}o"), format!("{}{}", Class::HeldGround, style.more), place, 7.0 * u)
        .hue(arrow.epoch)
        .target(Target::Message(arrow.id));
    let way = pen.way().glyph(place, PAUSE, u);
    pen.path(format!("{key}p"), format!("{}{}", Class::HeldBars, style.more), way).hue(arrow.epoch);
}

fn grip(pen: &mut Pen, key: &str, arrow: &Arrow, shaft: Shaft, tip: f64, style: Style<'_>) {
    let u = style.unit;
    let mut way = pen.way();
    for back in [12.0, 15.0, 18.0] {
        way = way.to(shaft.beside(tip, back * u, 4.0 * u)).line(shaft.beside(tip, back * u, -4.0 * u));
    }
    pen.path(format!("{key}k"), format!("grip{}", style.more), way)
        .hue(arrow.epoch)
        .target(Target::Head(arrow.id))
        .title(format!("{} was moved by hand", arrow.id));
}

/// Draws a dense chunk as one path per hue and fate, merging lines that round to the same px.
fn draw_dense_chunk(
    pen: &mut Pen,
    moment: &Moment<'_>,
    lanes: &Lanes,
    event_layout: &EventLayout,
    chunk: &Chunk,
) {
    let mut lines: Vec<(Option<u8>, FateKind, [i64; 4])> = Vec::new();
    let mut count = 0;
    for &index in &chunk.arrows {
        let arrow = &event_layout.arrows[index as usize];
        if arrow.folded || !moment.shows_arrow(arrow) {
            continue;
        }
        let Some(shaft) = Shaft::of(arrow, lanes) else { continue };
        let end = shaft.after(arrow.part);
        count += 1;
        let ends = [shaft.from.along, shaft.from.across, end.along, end.across].map(|px| px.round() as i64);
        lines.push((arrow.epoch, arrow.fate, ends));
    }
    sorted::sort(&mut lines);
    lines.dedup();
    for group in lines.chunk_by(|one, other| (one.0, one.1) == (other.0, other.1)) {
        let mut way = pen.way();
        for &(_, _, [x0, y0, x1, y1]) in group {
            way = way.to(at(x0 as f64, y0 as f64)).line(at(x1 as f64, y1 as f64));
        }
        let (hue, fate, _) = group[0];
        let key = format!("dense-{}-{}", hue.map_or(-1, i16::from), fate.name());
        pen.path(key, format!("{} {} {}", Class::Arrow, Class::Dense, fate.name()), way)
            .hue(hue)
            .title(format!("some of {} messages; zoom in to see each", grouped(count)));
    }
}
