//! Draws the two ends of a story's lanes in rows: a name at each head, and the role and state at each foot.

use lightcone_sim::order::Key;
use lightcone_sim::sorted::Set;
use lightcone_sim::{NodeId, Session};

use crate::base::classes::Class;
use crate::base::place::PlacedText;
use crate::base::scene::{Anchor, Target};
use crate::base::text::LEADING;
use crate::content::names::name_of;
use crate::content::state::LOG;
use crate::content::state::cells::Cell;
use crate::content::state::contrast::compare;
use crate::content::status::Condition;
use crate::layout::Layout;
use crate::layout::names;
use crate::layout::rows::feet::{Feet, Shelf, wrap_role};
use crate::layout::tail::cells::{LINE, PlacedPiece, arrange};
use crate::shapes::heads::summary;
use crate::shapes::pen::Pen;
use crate::shapes::state::signs::{Signs, extent};

fn centred(words: String, x: f64, y: f64, size: f64) -> PlacedText {
    PlacedText { x, y, anchor: Anchor::Middle, ..PlacedText::unplaced(words, size, true) }
}

fn lanes(layout: &Layout) -> impl Iterator<Item = (NodeId, f64)> {
    layout.lanes.shown().iter().filter_map(|&node| Some((node, layout.lanes.across(node)?)))
}

pub(crate) fn names(pen: &mut Pen, layout: &Layout, session: &dyn Session) {
    let em = layout.view.text_px;
    for (node, x) in lanes(layout) {
        let name = centred(name_of(session.scenario(), node), x, 1.35 * em, names::LARGE * em);
        pen.words(format!("{node}-name"), Class::HeadName, &name).target(Target::Lane(node));
    }
}

/// Draws the roles, and the states that stand below their lanes, in the coordinates of the tail.
pub(crate) fn draw(pen: &mut Pen, layout: &Layout, feet: &Feet, session: &dyn Session, now: Key) {
    let em = layout.view.text_px;
    let most = (layout.tail.top / em / LEADING) as usize;
    for (node, x) in lanes(layout) {
        let summary = summary(layout, session, node, now);
        let fault = if summary.condition == Condition::Healthy {
            &summary.clock_error
        } else {
            summary.condition.words()
        };
        let [mut role, fault] = [summary.role.as_str(), fault].map(|words| wrap_role(words, feet.room));
        role.truncate(most.saturating_sub(fault.len()));

        let role = role.into_iter().map(|line| ("head-role", summary.hue, line));
        let lines = role.chain(fault.into_iter().map(|line| ("head-condition", None, line)));
        for (row, (class, hue, line)) in lines.take(most).enumerate() {
            let y = layout.gutter + (1.1 + LEADING * row as f64) * em;
            pen.words(format!("{node}-role-{row}"), class, &centred(line, x, y, em))
                .hue(hue)
                .target(Target::Lane(node));
        }
    }

    let mut signs = Signs::new((0.0, layout.gutter), em);
    let mut cells: Vec<_> =
        lanes(layout).map(|(node, _)| (node, layout.tail.cells(session, node, now).0)).collect();
    for shelf in feet.shelves.iter().filter(|it| !layout.is_needless(session, now, it.subject)) {
        let name = layout.tail.survey.subjects[shelf.subject].name;
        let own = cells.iter_mut().filter_map(|(node, cells)| Some((*node, cells[shelf.subject].as_mut()?)));
        let mut own: Vec<(NodeId, &mut Cell)> = own.collect();
        if name != LOG || !layout.tail.survey.own_logs {
            compare(session, now, name, &mut own);
        }
        draw_shelf(&mut signs, layout, feet, shelf, &own);
    }
    pen.shapes.extend(signs.shapes());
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
