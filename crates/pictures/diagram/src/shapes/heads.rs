//! Draws the lanes' heads: each node's name, current role and epoch, fault state and clock error.

use lightcone_sim::ids::EventId;
use lightcone_sim::order::Key;
use lightcone_sim::trace::Trace;
use lightcone_sim::{NodeId, Session};

use crate::base::classes::Class;
use crate::base::palette::{hue, hue_in};
use crate::base::place::{PlacedText, at};
use crate::base::scene::{Anchor, Shape, Target};
use crate::base::text::{BOLD, bold_width, shorten, shorten_middle, width};
use crate::base::view::{Flow, Stamps};
use crate::content::names::name_of;
use crate::content::rivals::rival_hue;
use crate::content::stale::Stale;
use crate::content::status::{Condition, clock_error, clock_label, lasting_role, tells_clocks};
use crate::layout::Layout;
use crate::layout::gutter::{APART, LINE, head_lines, parts, role_lines, role_rows, split_to_fit};
use crate::layout::names;
use crate::shapes::pen::Pen;

pub(crate) fn heads(pen: &mut Pen, layout: &Layout, session: &dyn Session, now: Key) {
    // The overview shows no timestamps, and uses this spot for its legend.
    if layout.view.stamps == Stamps::Vector && !layout.is_overview() && !layout.is_story() {
        order_of_entries(pen, layout, session);
    }
    let rows = names::rows(session, &layout.lanes, &layout.view);
    for (index, &node) in layout.lanes.shown().iter().enumerate() {
        tint_place(pen, layout, session, node);
        match layout.view.flow {
            Flow::LeftToRight => draw_head_beside_lane(pen, layout, session, node, now),
            Flow::TopToBottom => draw_head_above(pen, layout, session, (node, index), rows, now),
        }
    }
}

/// Lists the hidden lanes of a view with a focus in the picture's corner.
pub(crate) fn hidden_lanes(pen: &mut Pen, layout: &Layout, session: &dyn Session) {
    let view = &layout.view;
    let hidden = layout.nodes.iter().filter(|node| view.focus.is_some() && view.hidden_nodes.contains(node));
    let names: Vec<String> = hidden.map(|node| name_of(session.scenario(), node)).collect();
    // With vector timestamps, that corner shows the order of the vector's entries, which already names all nodes. A
    // story without a margin has no corner.
    if names.is_empty() || view.stamps == Stamps::Vector || layout.lanes.from == 0.0 {
        return;
    }

    let em = view.text_px;
    let (x, y, room) = match pen.flow {
        Flow::LeftToRight if layout.is_story() => (0.9 * em, layout.lanes.from - em, layout.gutter),
        Flow::LeftToRight => (0.9 * em, layout.axis_across() + 1.5 * em, layout.gutter),
        Flow::TopToBottom => (0.4 * em, 1.5 * em, layout.lanes.from),
    };
    let list = names.join(", ");
    let line = Some(format!("{list} hidden")).filter(|line| x + width(line, em) <= room);
    let line = line.unwrap_or_else(|| format!("{} hidden", names.len()));
    pen.words(
        "hidden-lanes",
        Class::HiddenLanes,
        &PlacedText { x, y, ..PlacedText::unplaced(line, em, false) },
    )
    .title(format!("The scene leaves out {list}"));
}

/// Writes in the picture's corner how many required texts could not be placed. The tooltip lists them.
pub(crate) fn left_out(pen: &mut Pen, layout: &Layout, texts: &[String]) {
    let count = match texts.len() {
        0 => return,
        1 => "1 text".to_owned(),
        count => format!("{count} texts"),
    };
    let em = layout.view.text_px;
    let top = if pen.flow == Flow::LeftToRight { em } else { (layout.gutter - em * 1.8).max(em) };
    for (row, line) in [count.as_str(), "left out"].into_iter().enumerate() {
        let words = PlacedText {
            x: em * 0.4,
            y: top + row as f64 * LINE * em,
            ..PlacedText::unplaced(line, em, true)
        };
        pen.words(format!("left-out~{row}"), format!("head-condition {}", Class::LeftOut), &words)
            .for_author()
            .title(format!("There is no room for: {}", texts.join("; ")));
    }
}

/// Tints a lane's head in the colour of its place in the network.
pub(super) fn tint_place(pen: &mut Pen, layout: &Layout, session: &dyn Session, node: NodeId) {
    let place = session.scenario().network.places.iter().position(|place| place.nodes.contains(&node));
    let Some((place, across)) = place.zip(layout.lanes.across(node)) else { return };
    let half = layout.lanes.gap / 2.0;
    pen.rect(
        format!("{node}-place"),
        "island",
        at(0.0, across - half),
        at(layout.gutter, across + half),
        0.0,
    )
    .hue(Some(hue(place as u64 + 1)));
}

/// Draws the node order of vector clock entries, such as `[A B C]`, beside the axis labels.
fn order_of_entries(pen: &mut Pen, layout: &Layout, session: &dyn Session) {
    let text = layout.view.text_px;
    let whole = layout.vector_names(session);
    let (y, room) = match layout.view.flow {
        Flow::LeftToRight => (layout.axis_across() + text * 1.5, layout.gutter - text * 1.2),
        Flow::TopToBottom => (text * 1.5, layout.lanes.from),
    };
    let initials = layout.vector_initials(session).filter(|_| width(&whole, text) > room);
    let Some(content) = shorten(initials.as_ref().unwrap_or(&whole), text, room) else { return };
    let words =
        PlacedText { x: text * 0.9, y, anchor: Anchor::Start, rotate: 0.0, size: text, bold: false, content };
    pen.words("entries", "stamp", &words).title(format!("a vector clock has an entry for each: {whole}"));
}

/// Whether the node still acts as leader although another node has become leader of a later epoch.
fn is_stale(layout: &Layout, trace: &Trace, node: NodeId, now: Key) -> bool {
    let Some(line) = trace.lane(node) else { return false };
    let index = trace.node_count_until(node, now);
    let status = line.statuses.partition_point(|&(from, _)| from <= index);
    let is_here = |stale: &&Stale| Some(stale.lane) == layout.nodes.index(node) && stale.status + 1 == status;
    layout.stales.iter().find(is_here).is_some_and(|stale| stale.since <= now.instant())
}

/// A text in a lane's head.
#[derive(Clone, Copy, PartialEq, Eq)]
enum HeadText {
    Name,
    Role,
    Epoch,
    Condition,
    Clock,
}

impl HeadText {
    fn class(self) -> &'static str {
        match self {
            HeadText::Name => Class::HeadName.name(),
            HeadText::Role => "head-role",
            HeadText::Epoch => "head-epoch",
            HeadText::Condition => "head-condition",
            HeadText::Clock => "head-clock",
        }
    }
}

pub(super) struct Summary {
    pub role: String,
    pub hue: Option<u8>,
    pub condition: Condition,
    pub clock_error: String,
}

/// Shortens the name of a log's host to `room` px: in the middle, if its beginning alone would read like another host's.
fn fit_host_name(layout: &Layout, session: &dyn Session, name: String, size: f64, room: f64) -> String {
    if names::are_whole(session, &layout.view) || bold_width(&name, size) <= room {
        return name;
    }
    let is_distinct = |short: &String| {
        let mut others = layout.lanes.shown().iter().map(|&node| name_of(session.scenario(), node));
        !others.any(|other| other != name && other.starts_with(short.trim_end_matches('…')))
    };
    shorten(&name, size * BOLD, room)
        .filter(is_distinct)
        .unwrap_or_else(|| shorten_middle(&name, size * BOLD, room))
}

pub(super) fn summary(layout: &Layout, session: &dyn Session, node: NodeId, now: Key) -> Summary {
    // Show no role or fault in the head if the story draws them in each of its columns, or if the viewing node cannot
    // know them.
    let has_columns = layout.tail.states.is_some();
    if has_columns || session.trace().is_in_fog(node, now) {
        return Summary {
            role: if has_columns { "" } else { "?" }.to_owned(),
            hue: None,
            condition: Condition::Healthy,
            clock_error: String::new(),
        };
    }

    let trace = session.trace();
    let together = layout.lanes.together(node);
    if together.len() > 1 {
        let is_down = |node: &&NodeId| layout.condition(trace, **node, now).is_down();
        let condition =
            if together.iter().any(|node| is_down(&node)) { Condition::SomeDown } else { Condition::Healthy };
        let role = format!("{} in one lane", together.len());
        return Summary { role, hue: None, condition, clock_error: String::new() };
    }
    let status = trace.status(node, now);
    let condition = match layout.condition(trace, node, now) {
        Condition::Healthy if is_stale(layout, trace, node, now) => Condition::Stale,
        condition => condition,
    };
    let role = match status {
        Some(status)
            if status.epoch.is_none() && status.role == names::name_at(session, &layout.lanes, node) =>
        {
            String::new()
        }
        Some(status) => session.role_words(status),
        None if condition.is_down() && layout.is_story() => {
            lasting_role(trace, node, now).unwrap_or_default().to_owned()
        }
        None => String::new(),
    };
    let rival = rival_hue(session, EventId { node, index: trace.node_count_until(node, now) });
    Summary {
        role,
        hue: rival.or(hue_in(session, status.and_then(|status| status.epoch))),
        condition,
        clock_error: if tells_clocks(trace, &layout.view) {
            clock_error(trace, node, now)
        } else {
            String::new()
        },
    }
}

fn draw_head_beside_lane(pen: &mut Pen, layout: &Layout, session: &dyn Session, node: NodeId, now: Key) {
    let Some(y) = layout.lanes.across(node) else { return };
    let text = layout.view.text_px;
    let summary = summary(layout, session, node, now);
    let name = names::name_at(session, &layout.lanes, node);
    let title = title(&name, &summary);
    let (x, room) = (text * 0.9, layout.gutter - text * 1.2);
    let mut upper = names::lines(session, &layout.lanes, &layout.view, &name);
    let name = fit_host_name(layout, session, upper.pop().unwrap_or_default(), text * 1.25, room);
    pen.shapes.push(head_hit_area(layout, node, y));
    let put =
        |pen: &mut Pen, key: &str, part: HeadText, x: f64, y: f64, size: f64, room: f64, content: &str| {
            let is_plain = matches!(part, HeadText::Role | HeadText::Epoch);
            let wide = if is_plain { size } else { size * BOLD };
            let Some(content) = shorten(content, wide, room) else { return };
            let words = PlacedText { x, y, anchor: Anchor::Start, rotate: 0.0, size, bold: false, content };
            let epoch = summary.hue.filter(|_| is_plain);
            pen.words(format!("{node}-{key}"), part.class(), &words)
                .hue(epoch)
                .target(Target::Lane(node))
                .title(title.clone());
        };
    let [role, epoch] = role_rows(&summary.role, layout.lanes.gap, text);
    let state = [role, epoch, summary.condition.words(), &clock_label(&summary.clock_error)];
    let parts = [HeadText::Role, HeadText::Epoch, HeadText::Condition, HeadText::Clock];
    let mut below: Vec<_> = state.into_iter().zip(parts).filter(|(words, _)| !words.is_empty()).collect();
    let size = text * 1.25;
    if head_lines(layout.lanes.gap, text) >= 3 && !(layout.shows_states() && upper.is_empty()) {
        if let Some(upper) = upper.first() {
            put(pen, "name~upper", HeadText::Name, x, y - text * 1.5, size, room, upper);
        }
        put(pen, "name", HeadText::Name, x, y - text * 0.1, size, room, &name);
        // A client's lane may be thinner than the others. A fault matters more than the role.
        let fitting = head_lines(layout.lanes.gap_of(node), text) - 1;
        if below.len() > fitting {
            below.retain(|&(_, part)| part != HeadText::Epoch);
        }
        if below.len() > fitting && (node.is_client() || summary.condition != Condition::Healthy) {
            below.retain(|&(_, part)| part != HeadText::Role);
        }
        for (index, (words, part)) in below.iter().take(fitting).enumerate() {
            put(pen, part.class(), *part, x, y + text * (1.2 + 1.2 * index as f64), text, room, words);
        }
    } else {
        put(pen, "name", HeadText::Name, x, y + text * 0.35, size, room, &name);
        let after = bold_width(&name, size) + text * 0.6;
        // If space is short, keep the role and drop the epoch.
        let role = session.trace().status(node, now).filter(|_| summary.hue.is_some());
        let role = role.map_or(summary.role.as_str(), |status| status.role);
        let stale = [format!("{}, stale", summary.role), format!("stale {role}"), format!("old {role}")]
            .into_iter()
            .find(|words| width(words, text) <= room - after)
            .unwrap_or_else(|| "stale".to_owned());
        let content = match summary.condition {
            // Drop the epoch, since the colour also shows it.
            Condition::Healthy if width(&summary.role, text) > room - after => role,
            Condition::Healthy => summary.role.as_str(),
            Condition::Stale => &stale,
            condition => condition.words(),
        };
        put(pen, "role", HeadText::Role, x + after, y + text * 0.35, text, room - after, content);
    }
}

fn draw_head_above(
    pen: &mut Pen,
    layout: &Layout,
    session: &dyn Session,
    (node, index): (NodeId, usize),
    rows: usize,
    now: Key,
) {
    let Some(x) = layout.lanes.across(node) else { return };
    let text = layout.view.text_px;
    let summary = summary(layout, session, node, now);
    let name = names::name_at(session, &layout.lanes, node);
    let title = title(&name, &summary);
    let room = layout.lanes.gap - text * APART;
    for (line, words) in name_above(layout, session, name, (x, index), rows).iter().enumerate() {
        pen.words(format!("{node}-0{}", "~".repeat(line)), Class::HeadName, words)
            .target(Target::Lane(node))
            .title(title.clone());
    }
    let turns = role_lines(layout.gutter - (rows - 1) as f64 * LINE * text, text);
    let role_room = layout.lanes.gap * turns as f64 - text * APART;
    // A role with its epoch would reach over several lanes, and nobody could tell whose it is.
    let split = split_to_fit(&summary.role, layout.lanes.gap, text);
    let has_epoch = split.is_some() && summary.role.contains(", ");
    let is_whole = turns > 1 && !has_epoch && width(&summary.role, text) <= role_room;
    let (role, epoch) =
        if is_whole { (summary.role.as_str(), "") } else { split.unwrap_or(parts(&summary.role)) };
    let turn = index % turns;
    let [role_y, last_y] = [turn, turns].map(|line| text * (2.8 + LINE * (line + rows - 1) as f64));
    let stale = format!("{epoch} {}", summary.condition.words()).trim_start().to_owned();
    let last = match summary.condition {
        Condition::Healthy => epoch,
        Condition::Stale if width(&stale, text) <= room => stale.as_str(),
        condition => condition.words(),
    };
    // A fault matters more than the role, whose line has more room.
    let is_healthy = summary.condition == Condition::Healthy;
    let takes_first = !is_healthy && turns > 1 && bold_width(last, text) > layout.lanes.gap - 1.0;
    let lines = [
        if takes_first {
            (HeadText::Condition, last, text, role_y)
        } else {
            (HeadText::Role, role, text, role_y)
        },
        (
            if is_healthy { HeadText::Role } else { HeadText::Condition },
            if takes_first { "" } else { last },
            text,
            last_y,
        ),
        (HeadText::Clock, if last.is_empty() { summary.clock_error.as_str() } else { "" }, text, last_y),
    ];
    for (line, (part, content, size, y)) in (1..).zip(lines) {
        let room = if line == 1 { role_room } else { layout.lanes.gap - 1.0 };
        let fitting = shorten(content, if part == HeadText::Role { size } else { size * BOLD }, room);
        let Some(content) = fitting.filter(|content| !content.is_empty()) else { continue };
        // The outer lanes' roles stay within the picture.
        let half = width(&content, size) / 2.0;
        let x = if line == 1 { x.min((layout.lanes.size - half).floor()).max(half.ceil()) } else { x };
        let words = PlacedText { x, y, anchor: Anchor::Middle, rotate: 0.0, size, bold: false, content };
        let epoch = if part == HeadText::Role { summary.hue } else { None };
        pen.words(format!("{node}-{line}"), part.class(), &words)
            .hue(epoch)
            .target(Target::Lane(node))
            .title(title.clone());
    }
}

/// The lines of the name above the vertical lane at `x`, which is the `index`th.
fn name_above(
    layout: &Layout,
    session: &dyn Session,
    name: String,
    (x, index): (f64, usize),
    rows: usize,
) -> Vec<PlacedText> {
    let (lanes, text) = (&layout.lanes, layout.view.text_px);
    let (room, large) = (lanes.gap - text * APART, text * names::LARGE);
    let size = if rows == 1 && bold_width(&name, large) <= room { large } else { text };
    let lines = names::lines(session, lanes, &layout.view, &fit_host_name(layout, session, name, size, room));
    let first = if session.trace().is_sketch() { rows.saturating_sub(lines.len()) } else { index % rows };
    let line = |(row, content): (usize, String)| PlacedText {
        x: names::middle(lanes, x, bold_width(&content, size)),
        y: text * (1.5 + LINE * row as f64),
        anchor: Anchor::Middle,
        ..PlacedText::unplaced(content, size, true)
    };
    (first..).zip(lines).map(line).collect()
}

pub(super) fn title(name: &str, summary: &Summary) -> String {
    let parts = [name, &summary.role, summary.condition.words(), &clock_label(&summary.clock_error)];
    parts.into_iter().filter(|part| !part.is_empty()).collect::<Vec<_>>().join(", ")
}

/// The clickable area of a lane's head.
fn head_hit_area(layout: &Layout, node: NodeId, y: f64) -> Shape {
    let half = layout.lanes.gap_of(node) / 2.0;
    let mut pen = Pen::new(Flow::LeftToRight);
    pen.rect(format!("{node}-hit"), "head-hit", at(0.0, y - half), at(layout.gutter, y + half), 0.0)
        .target(Target::Lane(node));
    pen.shapes.remove(0)
}
