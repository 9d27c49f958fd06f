//! Lays out the pieces of state pictures within a column. All lengths are in em.

use lightcone_sim::pictures::Item;
use lightcone_sim::sorted::Map;

use crate::base::text::{bold_width, width};
use crate::content::state::cells::{ASIDE, Cell, Order, Piece, SAID, Sign};
use crate::content::state::survey::Subject;

/// The height of a box, a ring or a clock.
pub(crate) const BOX: f64 = 1.5;
pub(crate) const PAD: f64 = 0.4;
/// The distance between dot centres.
pub(crate) const DOT: f64 = 1.0;
pub(crate) const GAP: f64 = 0.45;
/// The gap between table columns.
const APART: f64 = 0.9;
/// The line height for boxes, and for plain text.
pub(crate) const LINE: (f64, f64) = (1.85, 1.35);
/// Room for a count such as `+12`.
const MORE: f64 = 2.6;
/// The preferred maximum width of a row of pieces. Longer rows wrap.
const LONG: f64 = 15.0;
/// The preferred maximum width of a log. Longer logs show only their end.
const LOG: f64 = 19.0;
/// A log of single digits may be wider, so that the twelve terms of Figure 7 in the Raft paper fit.
const DIGITS_LOG: f64 = 27.0;
/// The maximum number of pieces in a cell.
const MOST: usize = 48;

/// A piece with its offset from the cell's left edge (`x`) and vertical centre (`y`).
#[derive(Clone, Debug)]
pub(crate) struct PlacedPiece {
    pub x: f64,
    pub y: f64,
    pub piece: Piece,
}

/// The cells of a column, with their shared headings: log indices or table column names.
#[derive(Debug, Default)]
pub(crate) struct Grid {
    pub cells: Vec<Vec<PlacedPiece>>,
    pub above: Vec<(f64, String)>,
}

pub(crate) fn box_width(item: &Item) -> f64 {
    (bold_width(&item.text, 1.0) + 2.0 * PAD).max(BOX)
}

pub(crate) fn wide(piece: &Piece) -> f64 {
    match &piece.sign {
        Sign::Chip(item) if item.version.is_empty() => box_width(item),
        Sign::Chip(item) => box_width(item) + 0.25 + width(&item.version, 1.0),
        Sign::Text(text, ASIDE) => width(text, 1.0),
        Sign::Text(text, _) => bold_width(text, 1.0),
        Sign::Ring(_) | Sign::Face(_) => BOX,
        Sign::Dots { of, .. } => f64::from(*of) * DOT + 0.3,
    }
}

pub(crate) fn length(pieces: &[Piece]) -> f64 {
    (pieces.iter().map(|piece| wide(piece) + GAP).sum::<f64>() - GAP).max(0.0)
}

fn widest(widths: impl Iterator<Item = f64>) -> f64 {
    widths.fold(0.0, f64::max)
}

fn pitch(pieces: &[Piece]) -> f64 {
    if pieces.iter().all(|piece| matches!(piece.sign, Sign::Text(..))) { LINE.1 } else { LINE.0 }
}

fn lines_in(height: f64, pitch: f64) -> usize {
    ((height / pitch + 0.01) as usize).max(1)
}

/// The minimum useful width of a subject's pictures, and the width that shows them in full.
pub(crate) fn needs(subject: &Subject, height: f64) -> (f64, f64) {
    let least = |cell: &Cell| match cell.order {
        Order::Figure(figure) => length(&cell.pieces[..figure.min(cell.pieces.len())]).min(LONG),
        _ => {
            widest(cell.pieces.iter().map(wide)).min(LONG * 0.7)
                + if cell.pieces.len() > 1 { MORE } else { 0.0 }
        }
    };
    let entry = widest(subject.within.iter().flat_map(|cell| &cell.pieces).map(wide)) + GAP;
    let longest = if entry <= BOX + GAP { DIGITS_LOG } else { LOG };
    let whole = |cell: &Cell| match cell.order {
        Order::Log(_, before) => (entry * cell.pieces.len() as f64 + if before > 0 { MORE } else { 0.0 })
            .min(longest.max(entry * 2.0 + MORE)),
        Order::Table(_) => 0.0,
        // Reserve a fixed width, since a countdown's text can be longer between the sampled events.
        Order::Figure(_) if matches!(cell.pieces[0].sign, Sign::Ring(_)) => BOX + GAP + width("88.8 ms", 1.0),
        _ => wanted(&cell.pieces, height),
    };
    let within: Vec<&Cell> = subject.within.iter().collect();
    let table = table_columns(&within).map_or(0.0, |(_, edges)| edges[edges.len() - 1] + MORE);
    let least = widest(subject.within.iter().chain(&subject.beyond).map(least));
    (least, widest(subject.within.iter().map(whole)).max(table).max(least))
}

/// The width needed to show all pieces within `height`.
pub(crate) fn wanted(pieces: &[Piece], height: f64) -> f64 {
    let (all, lines) = (length(pieces), lines_in(height, pitch(pieces)));
    let broken = all / lines as f64 + widest(pieces.iter().map(wide)).min(LONG / 2.0);
    all.min(broken.max(LONG))
}

/// The height needed to show a whole cell within the width `room`.
pub(crate) fn height_of(cell: &Cell, room: f64) -> f64 {
    let placed = &arrange(&[cell], (room, 99.0), false).cells[0];
    2.0 * widest(placed.iter().map(|placed| placed.y)) + LINE.0
}

/// Lays out the cells of one column, each within (`room`, `height`). With `aligned`, equal log indices line up.
pub(crate) fn arrange(cells: &[&Cell], (room, height): (f64, f64), aligned: bool) -> Grid {
    let table = table_columns(cells).filter(|(_, edges)| edges[edges.len() - 1] <= room + APART);
    let shared = slots(cells, room);
    let place = |cell: &&Cell| match (&cell.order, &table) {
        (Order::Log(..), _) if aligned => log(cell, &shared),
        (Order::Log(..), _) => log(cell, &slots(&[cell], room)),
        (Order::Table(_), Some((_, edges))) => rows(cell, edges, (room, height)),
        _ => flow(cell, (room, height)),
    };
    let above = match &table {
        Some((names, edges)) => edges.iter().zip(*names).map(|(x, name)| (*x, (*name).to_owned())).collect(),
        None if aligned => {
            let number = |(index, &(x, room)): (&u64, &(f64, f64))| {
                let index = index.to_string();
                let spare = room - width(&index, 1.0);
                (spare >= 0.0).then(|| (x + spare / 2.0, index))
            };
            shared.iter().filter_map(number).collect()
        }
        None => Vec::new(),
    };
    Grid { cells: cells.iter().map(place).collect(), above }
}

/// The (x, width) of the last log indices that fit.
fn slots(cells: &[&Cell], room: f64) -> Map<u64, (f64, f64)> {
    let (mut widths, mut is_cut) = (Map::<u64, f64>::new(), false);
    for cell in cells {
        let Order::Log(indices, before) = &cell.order else { continue };
        is_cut |= *before > 0;
        for (&index, piece) in indices.iter().zip(&cell.pieces) {
            let known = widths.or_default(index);
            *known = known.max(wide(piece));
        }
    }
    let mut all: Vec<(u64, f64)> = widths.iter().map(|(&index, &wide)| (index, wide)).collect();
    let count = all.last().map_or(0.0, |(last, _)| width(&format!("+{last}"), 1.0) + GAP);
    let used = |all: &[(u64, f64)]| all.iter().map(|(_, wide)| wide + GAP).sum::<f64>() - GAP;
    while !all.is_empty() && used(&all) + if is_cut { count } else { 0.0 } > room {
        all.remove(0);
        is_cut = true;
    }
    let mut x = if is_cut { count } else { 0.0 };
    let slot = |(index, wide): (u64, f64)| {
        x += wide + GAP;
        (index, (x - wide - GAP, wide))
    };
    all.into_iter().map(slot).collect()
}

fn log(cell: &Cell, slots: &Map<u64, (f64, f64)>) -> Vec<PlacedPiece> {
    let Order::Log(indices, before) = &cell.order else { return Vec::new() };
    let entry = |(index, piece): (&u64, &Piece)| {
        Some(PlacedPiece { x: slots.get(index)?.0, y: 0.0, piece: piece.clone() })
    };
    let mut placed: Vec<PlacedPiece> = indices.iter().zip(&cell.pieces).filter_map(entry).collect();
    let hidden = before + (indices.len() - placed.len()) as u64;
    if hidden > 0 {
        placed.insert(0, PlacedPiece { x: 0.0, y: 0.0, piece: Piece::aside(format!("+{hidden}")) });
    }
    placed
}

/// The tables' column names and column boundaries. `None` if no cell is a table.
fn table_columns(cells: &[&Cell]) -> Option<(&'static [&'static str], Vec<f64>)> {
    let names = cells
        .iter()
        .find_map(|cell| if let Order::Table(names) = cell.order { Some(names) } else { None })?;
    let mut edges = vec![0.0];
    for (place, name) in names.iter().enumerate() {
        let tables = cells.iter().filter(|cell| cell.order == Order::Table(names));
        let column = tables.flat_map(|cell| cell.pieces.iter().skip(place).step_by(names.len()));
        edges.push(edges[place] + widest(column.map(wide)).max(width(name, 1.0)) + APART);
    }
    Some((names, edges))
}

/// Shrinks a list to `most` items. Removes from the end, unchanged items first.
fn keep<T>(all: &mut Vec<T>, most: usize, has_changed: impl Fn(&T) -> bool) {
    while all.len() > most {
        all.remove(all.iter().rposition(|one| !has_changed(one)).unwrap_or(all.len() - 1));
    }
}

fn rows(cell: &Cell, edges: &[f64], (room, height): (f64, f64)) -> Vec<PlacedPiece> {
    let mut rows: Vec<&[Piece]> = cell.pieces.chunks((edges.len() - 1).max(1)).collect();
    let (all, lines, end) = (rows.len(), lines_in(height, LINE.1), edges[edges.len() - 1]);
    // The count of omitted rows goes at the end of the last row or, if it does not fit, on its own line.
    let own_line = all > lines && end - GAP + width(&format!("+{all}"), 1.0) > room;
    keep(&mut rows, lines - usize::from(own_line), |row| row.iter().any(|piece| piece.changed));
    let last = (rows.len() + usize::from(own_line)).saturating_sub(1) as f64;
    let y = |line: f64| (line - last / 2.0) * LINE.1;
    let mut placed = Vec::new();
    for (line, row) in rows.iter().enumerate() {
        placed.extend(row.iter().zip(edges).map(|(piece, &x)| PlacedPiece {
            x,
            y: y(line as f64),
            piece: piece.clone(),
        }));
    }
    if all > rows.len() {
        let piece = Piece::aside(format!("+{}", all - rows.len()));
        placed.push(PlacedPiece { x: if own_line { 0.0 } else { end - GAP }, y: y(last), piece });
    }
    placed
}

/// Lays out pieces with line wrapping. Pieces that do not fit are replaced by a count such as `+3`.
pub(crate) fn flow(cell: &Cell, (room, height): (f64, f64)) -> Vec<PlacedPiece> {
    let said = cell.pieces.iter().filter(|piece| wide(piece) > 0.0);
    let mut pieces: Vec<Piece> = said.flat_map(|piece| broken(piece, room)).collect();
    let (all, pitch) = (pieces.len(), pitch(&pieces));
    let mut most = all.min(MOST);
    loop {
        keep(&mut pieces, most, |piece| piece.changed);
        let is_whole = most == all || matches!(cell.order, Order::Figure(figure) if most >= figure);
        let count = (!is_whole).then(|| Piece::aside(format!("+{}", all - most)));
        let (mut x, mut line, mut placed) = (0.0, 0, Vec::new());
        for piece in pieces.iter().chain(&count) {
            if x > 0.0 && x + wide(piece) > room + 0.01 {
                (x, line) = (0.0, line + 1);
            }
            placed.push(PlacedPiece { x, y: line as f64 * pitch, piece: piece.clone() });
            x += wide(piece) + GAP;
        }
        // Keep a figure and its text on one line.
        let lines = if matches!(cell.order, Order::Figure(figure) if most > figure) {
            1
        } else {
            lines_in(height, pitch)
        };
        if most == 0 || line < lines && pieces.iter().all(|piece| wide(piece) <= room + 0.01) {
            placed.iter_mut().for_each(|placed| placed.y -= line as f64 * pitch / 2.0);
            return placed;
        }
        most -= 1;
    }
}

/// Wraps a piece that is wider than `room` into several lines of text.
fn broken(piece: &Piece, room: f64) -> Vec<Piece> {
    let (text, class) = match &piece.sign {
        _ if wide(piece) <= room + 0.01 => return vec![piece.clone()],
        Sign::Chip(item) => (format!("{} {}", item.text, item.version), SAID),
        Sign::Text(text, class) => (text.clone(), *class),
        _ => return vec![piece.clone()],
    };
    let mut lines: Vec<String> = Vec::new();
    for word in text.split_inclusive([' ', ',', ';']) {
        match lines.last_mut() {
            Some(line) if bold_width(line, 1.0) + bold_width(word.trim_end(), 1.0) <= room => {
                line.push_str(word)
            }
            _ => lines.push(word.to_owned()),
        }
    }
    lines.iter().map(|line| Piece { sign: Sign::Text(line.trim().to_owned(), class), ..*piece }).collect()
}
