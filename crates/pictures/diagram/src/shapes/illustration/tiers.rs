//! Tiers of servers with their queues. A request is a dot that empties as its caller's timeout nears.
//!
//! Callers stand left of the tiers that they call. If the room is too small for that, each tier gets one row.

use lightcone_sim::NodeId;
use lightcone_sim::protocol::illustration::{Member, Patience, Tier, Tiers, Tone};
use lightcone_sim::session::Condition;

use super::canvas::{Canvas, between, tone_class};
use crate::base::place::{Place, at};
use crate::base::scene::{Anchor, Target};
use crate::base::text::{brief, grouped, width};

/// Heights and distances in em.
const STATION_HEIGHT_EM: f64 = 3.7;
const LINE_HEIGHT_EM: f64 = 1.25;
const DOT_SPACING_EM: f64 = 0.85;
const LEGEND_HEIGHT_EM: f64 = 2.0;

/// A box with its queue. It stands for one server, or for a whole tier whose servers do not fit.
struct Station<'a> {
    tier: usize,
    members: &'a [Member],
    /// The left end of the queue.
    entry: Place,
    queue_width: f64,
    box_width: f64,
}

pub(super) fn draw(canvas: &mut Canvas<'_>, Tiers { tiers, flights }: &Tiers) {
    let (em, depths) = (canvas.em, depths(tiers));
    let columns = in_columns(canvas, tiers, &depths);
    let is_wide = columns.is_some();
    let stations = columns.unwrap_or_else(|| in_rows(canvas, tiers, &depths));
    let route = |from: &Station<'_>, to: &Station<'_>| {
        let Place { along, across } = from.entry;
        if is_wide {
            let exit = at(along + from.queue_width + from.box_width, across);
            [exit, between(exit, to.entry, 0.5), to.entry]
        } else {
            [at(along + 0.4 * em, across + 0.7 * em), at(along + 0.4 * em, to.entry.across), to.entry]
        }
    };
    for from in &stations {
        for to in stations.iter().filter(|to| tiers[from.tier].calls.contains(&to.tier)) {
            canvas.line("link", &route(from, to));
        }
    }
    stations.iter().for_each(|it| station(canvas, it, &tiers[it.tier]));
    let find = |node: NodeId| stations.iter().find(|it| it.members.iter().any(|member| member.node == node));
    for &(id, patience) in flights {
        let Some(message) = canvas.session.trace().message(id) else { continue };
        let Some((from, to)) = find(id.node).zip(find(message.to)) else { continue };
        let sent = message.sent.0;
        let share =
            (canvas.now.at.since(sent).0 as f64 / message.fate.at.0.since(sent).0.max(1) as f64).min(1.0);
        let ([start, corner, end], share) = match depths[from.tier] <= depths[to.tier] {
            true => (route(from, to), 2.0 * share),
            false => (route(to, from), 2.0 - 2.0 * share),
        };
        let place =
            if share < 1.0 { between(start, corner, share) } else { between(corner, end, share - 1.0) };
        request(canvas, place, patience);
        let label = canvas.session.message(id).map(|view| view.label).unwrap_or_default();
        canvas.circle("reach", place, 0.8 * em).title(label).target(Target::Message(id));
    }
    let (mut x, y) = ((canvas.width / 2.0 - 12.5 * em).max(em), canvas.height - 0.8 * em);
    for (patience, word) in [(Some(1.0), "fresh request"), (Some(0.2), "ageing"), (None, "nobody waits")] {
        request(canvas, at(x, y), patience);
        canvas.text("muted", at(x + 0.7 * em, y), Anchor::Start, word);
        x += width(word, em) + 2.4 * em;
    }
}

/// The height that the tiers need: with a box for each server if that fits into `room_em`, or else for each tier.
pub(super) fn height_em(tiers: &[Tier], room_em: f64) -> f64 {
    let depths = depths(tiers);
    let stacked = depths.iter().map(|depth| depths.iter().filter(|&other| other == depth).count()).max();
    let servers =
        tiers.iter().map(|tier| tier.members.iter().filter(|it| !it.node.is_client()).count()).max();
    let height = |boxes: usize| {
        stacked.unwrap_or(1) as f64 * (boxes as f64 * STATION_HEIGHT_EM + 5.0 * LINE_HEIGHT_EM) + 5.5
    };
    Some(height(servers.unwrap_or(1))).filter(|&split| split <= room_em).unwrap_or(height(1))
}

/// The length of the longest chain of calls that leads to each tier.
fn depths(tiers: &[Tier]) -> Vec<usize> {
    let mut depths = vec![0; tiers.len()];
    for _ in tiers {
        for (caller, tier) in tiers.iter().enumerate() {
            for &callee in tier.calls.iter().filter(|&&callee| callee < tiers.len() && callee != caller) {
                depths[callee] = usize::max(depths[callee], depths[caller] + 1).min(tiers.len());
            }
        }
    }
    depths
}

fn group_name(tier: &Tier) -> String {
    if tier.members.len() > 1 { format!("{} ×{}", tier.name, tier.members.len()) } else { tier.name.clone() }
}

fn box_width(canvas: &Canvas<'_>, tier: &Tier) -> f64 {
    (canvas.text_width(&group_name(tier)) + 0.8 * canvas.em).clamp(4.0 * canvas.em, 9.0 * canvas.em)
}

/// Places the stations from left to right, and writes each tier's facts below it. `None` if they do not fit.
fn in_columns<'a>(canvas: &mut Canvas<'_>, tiers: &'a [Tier], depths: &[usize]) -> Option<Vec<Station<'a>>> {
    let em = canvas.em;
    let column = |depth| (0..tiers.len()).filter(|&tier| depths[tier] == depth).collect::<Vec<_>>();
    let columns: Vec<_> = (0..=*depths.iter().max()?).map(column).collect();
    let has_queue = |column: &[usize]| column.iter().any(|&tier| tiers[tier].has_queue);
    let widest =
        |column: &Vec<usize>| column.iter().map(|&it| box_width(canvas, &tiers[it])).fold(0.0, f64::max);
    let boxes: Vec<f64> = columns.iter().map(widest).collect();
    let (count, queues) = (columns.len() as f64, columns.iter().filter(|it| has_queue(it)).count() as f64);
    let spare = canvas.width - boxes.iter().sum::<f64>();
    let queue_width = ((spare - 3.0 * em * count) / queues.max(1.0)).min(14.0 * em);
    let (height, facts_height) = (canvas.height - (LEGEND_HEIGHT_EM + 0.3) * em, 5.0 * LINE_HEIGHT_EM * em);
    let tallest = columns.iter().map(Vec::len).max()? as f64;
    if queue_width < 6.0 * em || height / tallest < STATION_HEIGHT_EM * em + facts_height {
        return None;
    }
    let gap = (spare - queues * queue_width) / count;
    let (mut stations, mut x) = (Vec::new(), gap / 2.0);
    for (column, box_width) in columns.iter().zip(boxes) {
        let (slot, right) = (height / column.len() as f64, x + box_width);
        let right = if has_queue(column) { right + queue_width } else { right };
        for (index, &tier) in column.iter().enumerate() {
            let Tier { members, facts, has_queue, .. } = &tiers[tier];
            let fits = members.len() as f64 * STATION_HEIGHT_EM * em <= slot - facts_height;
            let is_split = fits && !members.iter().any(|member| member.node.is_client());
            let groups = members.chunks(if is_split { 1 } else { members.len().max(1) });
            let pitch = ((slot - facts_height) / groups.len() as f64).min(5.5 * em);
            let mut y = index as f64 * slot + (slot - facts_height - pitch * (groups.len() + 1) as f64) / 2.0;
            let queue_width = if *has_queue { queue_width } else { 0.0 };
            for members in groups {
                y += pitch;
                let entry = at(right - box_width - queue_width, y + 0.3 * em);
                stations.push(Station { tier, members, entry, queue_width, box_width });
            }
            write_facts(
                canvas,
                facts,
                at(right - (box_width + queue_width) / 2.0, y + 3.1 * em),
                Anchor::Middle,
            );
        }
        x = right + gap;
    }
    Some(stations)
}

/// Places one station a tier from top to bottom, indented by depth, and writes each tier's facts beside it.
fn in_rows<'a>(canvas: &mut Canvas<'_>, tiers: &'a [Tier], depths: &[usize]) -> Vec<Station<'a>> {
    let em = canvas.em;
    let mut order: Vec<usize> = (0..tiers.len()).collect();
    order.sort_by_key(|&tier| depths[tier]);
    let (top, row) = canvas.rows(tiers.len(), (STATION_HEIGHT_EM + 0.3, 6.0), (0.3, LEGEND_HEIGHT_EM));
    let margin = ((canvas.width - 44.0 * em) / 2.0).max(0.3 * em);
    let right = canvas.width - margin - 15.5 * em;
    let place = |(rank, tier): (usize, usize)| {
        let of = &tiers[tier];
        let entry = at(margin + depths[tier].min(4) as f64 * 0.9 * em, top + (rank as f64 + 0.5) * row);
        let box_width = box_width(canvas, of);
        let queue_width = if of.has_queue { (right - entry.along - box_width).max(2.0 * em) } else { 0.0 };
        for (facts, x) in of.facts.chunks(3).zip([0.5, 8.6]) {
            let first = at(
                right + x * em,
                entry.across - (of.facts.len().min(3) - 1) as f64 * LINE_HEIGHT_EM * em / 2.0,
            );
            write_facts(canvas, facts, first, Anchor::Start);
        }
        Station { tier, members: &of.members, entry, queue_width, box_width }
    };
    order.into_iter().enumerate().map(place).collect()
}

fn write_facts(canvas: &mut Canvas<'_>, facts: &[(String, Tone)], first: Place, anchor: Anchor) {
    for (line, (text, tone)) in facts.iter().enumerate() {
        let class =
            if *tone == Tone::Plain { "muted".to_owned() } else { format!("name {}", tone_class(*tone)) };
        canvas.text(
            &class,
            at(first.along, first.across + line as f64 * LINE_HEIGHT_EM * canvas.em),
            anchor,
            text,
        );
    }
}

fn station(canvas: &mut Canvas<'_>, station: &Station<'_>, tier: &Tier) {
    let (em, &Station { members, entry, queue_width, box_width, .. }) = (canvas.em, station);
    let centre = at(entry.along + queue_width + box_width / 2.0, entry.across);
    let down = members.iter().filter(|member| canvas.is_down(member.node)).count();
    let (node, note) = match members {
        [only]
            if canvas
                .session
                .node(only.node, canvas.now)
                .is_some_and(|it| it.condition == Condition::Paused) =>
        {
            (Some(only.node), "paused".to_owned())
        }
        [only] => (Some(only.node), if down > 0 { "down".to_owned() } else { only.note.clone() }),
        _ => (None, if down > 0 { format!("{down} down") } else { String::new() }),
    };
    let name =
        node.filter(|node| !node.is_client()).map_or_else(|| group_name(tier), |node| canvas.name(node));
    canvas.tile(centre, box_width, &name, if tier.is_wasted { Tone::Alarm } else { Tone::Plain }, node);
    canvas.text("name halo alarm", at(centre.along, centre.across - 1.55 * em), Anchor::Middle, &note);
    let working: Vec<Patience> = members.iter().flat_map(|member| &member.working).copied().collect();
    let room = (box_width / em / DOT_SPACING_EM) as usize;
    for (index, &patience) in working.iter().take(room).enumerate() {
        let dot = at(
            entry.along + queue_width + (index as f64 + 0.7) * DOT_SPACING_EM * em,
            centre.across + 1.45 * em,
        );
        request(canvas, dot, patience);
        if index + 1 == room && working.len() > room {
            canvas.text("muted", at(dot.along + 0.5 * em, dot.across + 0.1 * em), Anchor::Start, "+");
        }
    }
    if tier.has_queue {
        queue(canvas, members, entry, queue_width - 0.3 * em);
    }
}

fn queue(canvas: &mut Canvas<'_>, members: &[Member], entry: Place, width: f64) {
    let (em, x, y) = (canvas.em, entry.along + width / 2.0, entry.across);
    canvas.rect("box thin", at(x, y), (width, 1.4 * em), 0.3 * em);
    let longest = members.iter().map(|member| member.queue.len()).max().unwrap_or(0);
    let by_rank =
        (0..longest).flat_map(|rank| members.iter().filter_map(move |member| member.queue.get(rank)));
    let requests: Vec<Patience> = by_rank.copied().collect();
    let shown = requests.len().min(((width / em - 0.3) / DOT_SPACING_EM) as usize);
    for place in 0..shown {
        let patience = requests[place * (requests.len() - 1) / (shown - 1).max(1)];
        request(canvas, at(entry.along + width - (place as f64 + 0.7) * DOT_SPACING_EM * em, y), patience);
    }
    let waiting: usize = members.iter().map(|member| member.waiting).sum();
    if waiting == 0 {
        canvas.text("muted", at(x, y), Anchor::Middle, &canvas.shortened("queue", width));
    } else {
        let count = format!("{} {}", grouped(waiting), if waiting == 1 { "waits" } else { "wait" });
        let oldest = members.iter().map(|member| member.longest_wait).max().unwrap_or_default();
        canvas.text("name", at(x, y - 1.3 * em), Anchor::Middle, &count);
        canvas.text("muted", at(x, y + 1.3 * em), Anchor::Middle, &format!("oldest: {}", brief(oldest)));
    }
}

fn request(canvas: &mut Canvas<'_>, centre: Place, patience: Patience) {
    let radius = 0.32 * canvas.em;
    canvas.circle(if patience.is_some() { "key thin active" } else { "key alarm" }, centre, radius);
    if let Some(share) = patience {
        canvas.circle("solid active", centre, radius * (0.3 + 0.7 * share.clamp(0.0, 1.0)));
    }
}
