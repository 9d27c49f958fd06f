//! Draws the two ends of a story's lanes in rows: a name at each head, and the role and state at each foot.

use lightcone_sim::order::Key;
use lightcone_sim::protocol::Weight;
use lightcone_sim::sorted::Set;
use lightcone_sim::trace::Trace;
use lightcone_sim::{NodeId, Session};

use crate::base::classes::Class;
use crate::base::place::{PlacedText, at};
use crate::base::scene::{Anchor, Shape, Target};
use crate::base::text::{LEADING, grouped, width};
use crate::base::view::Flow;
use crate::content::names::name_of;
use crate::content::state::LOG;
use crate::content::state::cells::{Cell, Sign, deleted};
use crate::content::state::contrast::compare;
use crate::content::status::Condition;
use crate::layout::Layout;
use crate::layout::names;
use crate::layout::rows::feet::{Feet, Shelf, wrap_role};
use crate::layout::tail::cells::{LINE, PlacedPiece, arrange, flow};
use crate::layout::tail::no_room_for;
use crate::shapes::heads::{summary, tint_place, title};
use crate::shapes::pen::Pen;
use crate::shapes::state::signs::{Signs, extent};

/// The page has buttons in so much of the room above the margin, in em.
const BUTTONS: f64 = 11.5;

fn centred(words: String, x: f64, y: f64, size: f64) -> PlacedText {
    PlacedText { x, y, anchor: Anchor::Middle, ..PlacedText::unplaced(words, size, true) }
}

fn lanes(layout: &Layout) -> impl Iterator<Item = (NodeId, f64)> {
    layout.lanes.shown().iter().filter_map(|&node| Some((node, layout.lanes.across(node)?)))
}

pub(crate) fn names(pen: &mut Pen, layout: &Layout, session: &dyn Session, now: Key) {
    let em = layout.view.text_px;
    for (node, x) in lanes(layout) {
        tint_place(pen, layout, session, node);
        let name = name_of(session.scenario(), node);
        let title = title(&name, &summary(layout, session, node, now));
        let half = layout.lanes.gap / 2.0;
        pen.rect(format!("{node}-hit"), "head-hit", at(0.0, x - half), at(layout.gutter, x + half), 0.0)
            .target(Target::Lane(node));
        pen.words(format!("{node}-name"), Class::HeadName, &centred(name, x, 1.35 * em, names::LARGE * em))
            .target(Target::Lane(node))
            .title(title);
    }
}

/// Says above the margin how many messages the story leaves out.
pub(crate) fn folded_count(pen: &mut Pen, layout: &Layout, trace: &Trace, now: Key) {
    let (count, em) = (layout.folded_messages(trace, now), layout.view.text_px);
    let messages = format!("{} message{}", grouped(count), if count == 1 { "" } else { "s" });
    let mut wordings = [format!("{messages} folded"), format!("{} folded", grouped(count))].into_iter();
    let (x, y, anchor, room) = match pen.flow {
        Flow::TopToBottom => (layout.lanes.from, 1.3 * em, Anchor::End, layout.lanes.from - BUTTONS * em),
        Flow::LeftToRight => (0.9 * em, layout.lanes.from - 0.4 * em, Anchor::Start, layout.gutter - em),
    };
    if let Some(words) = wordings.find(|words| count > 0 && width(words, em) < room) {
        let words = PlacedText { x, y, anchor, ..PlacedText::unplaced(words, em, false) };
        pen.words("folded", Class::FoldedCount, &words).for_author().title = None;
    }
}

/// The roles, and the states that stand below their lanes, from the position `start` on. Marks the changes after `before`.
pub(crate) fn draw(
    layout: &Layout,
    feet: &Feet,
    session: &dyn Session,
    (before, now): (Option<Key>, Key),
    start: f64,
) -> Vec<Shape> {
    let em = layout.view.text_px;
    let mut pen = Pen::new(layout.view.flow);
    let most = (layout.tail.top / em / LEADING) as usize;
    for (node, x) in lanes(layout) {
        let summary = summary(layout, session, node, now);
        let words = if summary.condition == Condition::Healthy {
            &summary.clock_error
        } else {
            summary.condition.words()
        };
        let [mut role, fault] = [summary.role.as_str(), words].map(|words| wrap_role(words, feet.room));
        let status = session.trace().status(node, now);
        let is_named = !layout.shows_states() || status.is_some_and(|it| layout.names_role(it));
        role.truncate(if is_named { most.saturating_sub(fault.len()) } else { 0 });
        if let Some(before) = before.filter(|_| layout.shows_states()) {
            let top = (x / em, start / em);
            if !node.is_client() && status.is_some_and(|it| it.weight == Weight::Thick) {
                frame_leader(&mut pen, layout, feet, node, top);
            }
            if let Some(lost) = deleted(session, node, before, now).filter(|_| role.len() + fault.len() == 0)
            {
                pen.shapes.extend(struck_out(layout, feet, node, &lost, top));
            }
        }
        let name = name_of(session.scenario(), node);

        let role = role.into_iter().map(|line| ("head-role", summary.hue, summary.role.as_str(), line));
        let lines = role.chain(fault.into_iter().map(|line| ("head-condition", None, words, line)));
        for (row, (class, hue, words, line)) in lines.take(most).enumerate() {
            let y = start + (1.1 + LEADING * row as f64) * em;
            pen.words(format!("{node}-role-{row}"), class, &centred(line, x, y, em))
                .hue(hue)
                .target(Target::Lane(node))
                .title(format!("{name}: {words}"));
        }
    }

    let mut signs = Signs::new((0.0, start), em);
    let mut cells: Vec<_> =
        lanes(layout).map(|(node, _)| (node, layout.tail.cells(session, node, before, now).0)).collect();
    for shelf in feet.shelves.iter().filter(|it| !layout.is_needless(session, now, it.subject)) {
        let name = layout.tail.survey.subjects[shelf.subject].name;
        let own = cells.iter_mut().filter_map(|(node, cells)| Some((*node, cells[shelf.subject].as_mut()?)));
        let mut own: Vec<(NodeId, &mut Cell)> = own.collect();
        if name != LOG || !layout.tail.survey.own_logs {
            compare(session, now, name, &mut own);
        }
        draw_shelf(&mut signs, layout, feet, shelf, &own);
    }
    if let Some(note) =
        no_room_for(&feet.left_out, layout.lanes.from / em - 1.0).filter(|_| !layout.shows_states())
    {
        signs.begin("folded".to_owned());
        signs.folded((0.5, LINE.0 / 2.0), &note, &feet.left_out).for_author();
    }
    pen.shapes.extend(signs.shapes());
    pen.shapes
}

/// Draws a box around the role and the states of a leader. `top` is the middle of its upper edge, in em.
fn frame_leader(pen: &mut Pen, layout: &Layout, feet: &Feet, node: NodeId, (x, y): (f64, f64)) {
    let (em, half) = (layout.view.text_px, feet.room / 2.0 + 0.1);
    let height = if feet.shelves.is_empty() { layout.tail.top } else { layout.tail.size };
    let [one, other] = [at((y + 0.1) * em, (x - half) * em), at(y * em + height + 0.2 * em, (x + half) * em)];
    pen.rect(format!("{node}-leader"), "state-leader", one, other, 0.5 * em);
}

/// The log entries that a node has deleted, in the place of its role.
fn struck_out(layout: &Layout, feet: &Feet, node: NodeId, lost: &Cell, (x, y): (f64, f64)) -> Vec<Shape> {
    let placed = flow(lost, (feet.room, LINE.0));
    let mut signs = Signs::new((0.0, 0.0), layout.view.text_px);
    signs.begin(format!("{node}-deleted"));
    // A shortened entry is plain text, which would not look deleted.
    if placed.iter().any(|one| matches!(one.piece.sign, Sign::Chip(_))) {
        signs.cell((x - extent(&placed).0 / 2.0, y + LINE.0 / 2.0), &placed, &lost.title);
    }
    signs.shapes()
}

fn draw_shelf(signs: &mut Signs, layout: &Layout, feet: &Feet, shelf: &Shelf, cells: &[(NodeId, &mut Cell)]) {
    let name = layout.tail.survey.subjects[shelf.subject].name;
    let mut draw_row = |row: usize, name: &str, y: f64, placed: &dyn Fn(&Cell) -> Vec<PlacedPiece>| {
        signs.begin(format!("shelf-{}-{row}", shelf.subject));
        signs.text("state-heading", (feet.names, y), Anchor::End, name);
        for (node, cell) in cells {
            let placed = placed(cell);
            let x = layout.lanes.across(*node).unwrap_or_default() / layout.view.text_px;
            signs.begin(format!("{node}-{}-{row}", shelf.subject));
            signs.cell((x - extent(&placed).0 / 2.0, y), &placed, &cell.title);
        }
    };

    let whole = |cell: &Cell, height| arrange(&[cell], (feet.room, height), false).cells.swap_remove(0);

    // The entries of logs stand below each other, so that those of one index share a row.
    let indices: Set<u64> =
        cells.iter().flat_map(|(_, cell)| cell.entries()).map(|(entry, _)| entry.index).collect();
    for (row, &index) in indices.iter().skip(indices.len().saturating_sub(shelf.rows)).enumerate() {
        draw_row(row, &format!("{name} {index}"), shelf.top + (row as f64 + 0.5) * LINE.0, &|cell| {
            if row == 0 && cell.log_length() == 0 {
                return whole(cell, LINE.0);
            }
            let own = cell.entries().filter(|(entry, _)| entry.index == index);
            own.map(|(_, piece)| PlacedPiece { x: 0.0, y: 0.0, piece: piece.clone() }).collect()
        });
    }
    if indices.is_empty() && !cells.is_empty() {
        let height = shelf.rows as f64 * LINE.0;
        draw_row(0, name, shelf.top + height / 2.0, &|cell| whole(cell, height));
    }
}
