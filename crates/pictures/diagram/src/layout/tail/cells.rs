//! Lays out the pieces of state pictures within a column. All lengths are in em.

use lightcone_sim::protocol::pictures::Item;
use lightcone_sim::sorted::sort_by_key;

use crate::base::text::{BOLD, bold_width, shorten, width};
use crate::content::state::cells::{ASIDE, Cell, Order, Piece, SAID, Sign};
use crate::content::state::survey::Subject;
use crate::layout::tail::logs::{fold_width, log, narrowed, slots};

/// The height of a box, a ring or a clock.
pub(crate) const BOX: f64 = 1.5;
pub(crate) const PAD: f64 = 0.4;
/// The distance between dot centres.
pub(crate) const DOT: f64 = 1.0;
pub(crate) const GAP: f64 = 0.45;
/// The gap between table columns.
const COLUMN_GAP: f64 = 0.9;
/// The line height for boxes, and for plain text.
pub(crate) const LINE: (f64, f64) = (1.85, 1.35);
/// Room for a count such as `+12`.
const OVERFLOW_COUNT_WIDTH: f64 = 2.6;
/// The preferred maximum width of a row of pieces. Longer rows wrap.
const MAX_ROW_WIDTH: f64 = 15.0;
/// The preferred maximum width of a log. Longer logs fold.
const MAX_LOG_WIDTH: f64 = 19.0;
/// A log of single digits may be wider, so that the twelve terms of Figure 7 in the Raft paper fit.
const DIGITS_LOG: f64 = 27.0;
/// The maximum number of items in a cell.
const MAX_CELL_ITEMS: usize = 48;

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
    let least = |cell: &Cell| {
        let piece = widest(cell.pieces.iter().map(wide)).min(MAX_ROW_WIDTH * 0.7);
        match &cell.order {
            Order::Figure(shorter) => length(&shorter[0]).min(MAX_ROW_WIDTH),
            // A single entry may need a count of folded entries on each side.
            &Order::Log(_, entries @ 3..) => piece + 2.0 * fold_width(entries),
            _ if cell.pieces.len() > 1 => piece + OVERFLOW_COUNT_WIDTH,
            _ => piece,
        }
    };
    let entry = widest(subject.within.iter().flat_map(|cell| &cell.pieces).map(wide)) + GAP;
    let longest = if entry <= BOX + GAP { DIGITS_LOG } else { MAX_LOG_WIDTH };
    let whole = |cell: &Cell| match cell.order {
        Order::Log(_, entries) => {
            let read = cell.pieces.len() as u64;
            let all = entry * read as f64 + fold_width(entries - read);
            all.min(longest.max(entry * 2.0 + OVERFLOW_COUNT_WIDTH))
        }
        Order::Table(_) => 0.0,
        // Reserve a fixed width, since a countdown's text can be longer between the sampled events.
        Order::Figure(_) if matches!(cell.pieces[0].sign, Sign::Ring(_)) => BOX + GAP + width("88.8 ms", 1.0),
        _ => wanted(&cell.pieces, height),
    };
    let within: Vec<&Cell> = subject.within.iter().collect();
    let table =
        table_columns(&within).map_or(0.0, |(_, edges)| edges[edges.len() - 1] + OVERFLOW_COUNT_WIDTH);
    let least = widest(subject.within.iter().chain(&subject.beyond).map(least));
    (least, widest(subject.within.iter().map(whole)).max(table).max(least))
}

/// The width needed to show all pieces within `height`.
pub(crate) fn wanted(pieces: &[Piece], height: f64) -> f64 {
    let (all, lines) = (length(pieces), lines_in(height, pitch(pieces)));
    let broken = all / lines as f64 + widest(pieces.iter().map(wide)).min(MAX_ROW_WIDTH / 2.0);
    all.min(broken.max(MAX_ROW_WIDTH))
}

/// The height needed to show a whole cell within the width `room`.
pub(crate) fn height_of(cell: &Cell, room: f64) -> f64 {
    let placed = &arrange(&[cell], (room, 99.0), false).cells[0];
    2.0 * widest(placed.iter().map(|placed| placed.y)) + LINE.0
}

/// Lays out the cells of one column, each within (`room`, `height`). With `aligned`, equal log indices line up.
pub(crate) fn arrange(cells: &[&Cell], (room, height): (f64, f64), aligned: bool) -> Grid {
    let narrowed: Vec<Option<Cell>> = cells.iter().map(|cell| narrowed(cell, room)).collect();
    let cells: Vec<&Cell> =
        cells.iter().zip(&narrowed).map(|(&cell, narrowed)| narrowed.as_ref().unwrap_or(cell)).collect();
    let cells = &cells[..];

    let table = table_columns(cells).filter(|(_, edges)| edges[edges.len() - 1] <= room + COLUMN_GAP);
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

/// The tables' column names and column boundaries. `None` if no cell is a table.
fn table_columns(cells: &[&Cell]) -> Option<(&'static [&'static str], Vec<f64>)> {
    let names = cells
        .iter()
        .find_map(|cell| if let Order::Table(names) = cell.order { Some(names) } else { None })?;
    let mut edges = vec![0.0];
    for (index, name) in names.iter().enumerate() {
        let tables = cells.iter().filter(|cell| cell.order == Order::Table(names));
        let column = tables.flat_map(|cell| cell.pieces.iter().skip(index).step_by(names.len()));
        edges.push(edges[index] + widest(column.map(wide)).max(width(name, 1.0)) + COLUMN_GAP);
    }
    Some((names, edges))
}

/// Returns the `most` items of highest rank in their original order, and a piece such as `+3` for the rest. Among items
/// of equal rank, keeps the earlier ones.
fn keep_top_items(cell: &Cell, most: usize) -> (Vec<&[Piece]>, Option<Piece>) {
    let items: Vec<&[Piece]> = cell.items().collect();
    let folded = items.len().saturating_sub(most);
    if folded == 0 {
        return (items, None);
    }

    let mut places: Vec<usize> = (0..items.len()).collect();
    sort_by_key(&mut places, |&index| (items[index].iter().map(Piece::rank).max(), items.len() - index));
    let changed = places[..folded].iter().flat_map(|&index| items[index]).any(|piece| piece.changed);
    let kept = (0..items.len()).filter(|index| places[folded..].contains(index));
    (kept.map(|index| items[index]).collect(), Some(Piece::fold(folded as u64, changed)))
}

fn rows(cell: &Cell, edges: &[f64], (room, height): (f64, f64)) -> Vec<PlacedPiece> {
    let all = cell.items().len();
    let lines = lines_in(height, LINE.1);
    let end = edges[edges.len() - 1];

    // The count of folded rows goes at the end of the last row or, if it does not fit, on its own line.
    let own_line = all > lines && end - GAP + width(&format!("+{all}"), 1.0) > room;
    if own_line && lines == 1 {
        return flow(cell, (room, height));
    }
    let (rows, count) = keep_top_items(cell, lines - usize::from(own_line));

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
    if let Some(piece) = count {
        placed.push(PlacedPiece { x: if own_line { 0.0 } else { end - GAP }, y: y(last), piece });
    }
    placed
}

/// Lays out pieces with line wrapping. Items that do not fit fold into a count such as `+3`. A figure takes a shorter
/// form instead.
pub(crate) fn flow(cell: &Cell, (room, height): (f64, f64)) -> Vec<PlacedPiece> {
    let unwrapped = |pieces: &[Piece]| wrapped(pieces, (f64::INFINITY, height)).unwrap_or_default();
    if let Order::Figure(shorter) = &cell.order {
        let fitting = [&cell.pieces].into_iter().chain(shorter).find(|form| length(form) <= room + 0.01);
        return unwrapped(fitting.unwrap_or(&shorter[shorter.len() - 1]));
    }

    let whole = |most: usize| {
        let (items, count) = keep_top_items(cell, most);
        let mut pieces = items.concat();
        pieces.extend(count);
        wrapped(&pieces, (room, height))
    };
    let most = cell.items().len().min(MAX_CELL_ITEMS);
    let placed = (1..=most).rev().find_map(whole).or_else(|| shortened(cell, (room, height)));
    placed.unwrap_or_else(|| unwrapped(keep_top_items(cell, 0).1.as_slice()))
}

/// Lays out a cell that has no room for one whole item. Shortens the most important one.
fn shortened(cell: &Cell, (room, height): (f64, f64)) -> Option<Vec<PlacedPiece>> {
    let (items, count) = keep_top_items(cell, 1);
    let item = *items.first()?;
    let changed = item.iter().any(|piece| piece.changed);
    let with_count = |sign: Sign| {
        let pieces: Vec<Piece> =
            [Piece { sign, changed, ..item[0] }].into_iter().chain(count.clone()).collect();
        wrapped(&pieces, (room, height))
    };

    // A value matters more than its version.
    if let Sign::Chip(chip) = &item[0].sign
        && let Some(placed) = with_count(Sign::Chip(chip.clone().version("…")))
    {
        return Some(placed);
    }

    let class = words(&item[0])?.1;
    let text = match &cell.order {
        Order::Call(text) => text.clone(),
        _ => item.iter().filter_map(words).map(|(text, _)| text).collect::<Vec<_>>().join(" "),
    };
    let longest = (room * lines_in(height, LINE.1) as f64).min(bold_width(&text, 1.0)).ceil() as u32;
    (1..=longest).rev().find_map(|em| with_count(Sign::Text(elided(&text, f64::from(em))?, class)))
}

/// Shortens a value to `room`. A shortened value always has an ellipsis, so that it is not mistaken for the whole
/// value.
pub(super) fn elided(text: &str, room: f64) -> Option<String> {
    let is_honest = |short: &String| short == text || short.contains('…');
    shorten(text, BOLD, room).filter(is_honest).or_else(|| {
        let short = shorten(text, BOLD, room - bold_width("… ", 1.0))?;
        Some(if is_honest(&short) { short } else { format!("… {short}") })
    })
}

/// Sets pieces in lines. `None` if they do not fit.
fn wrapped(pieces: &[Piece], (room, height): (f64, f64)) -> Option<Vec<PlacedPiece>> {
    let visible = pieces.iter().filter(|piece| wide(piece) > 0.0);
    let pieces: Vec<Piece> = visible.flat_map(|piece| broken(piece, room)).collect();
    let pitch = pitch(&pieces);

    let mut placed = Vec::new();
    let (mut x, mut line) = (0.0, 0);
    for piece in pieces {
        let wide = wide(&piece);
        if x + wide > room + 0.01 {
            (x, line) = (0.0, line + 1);
        }
        if wide > room + 0.01 || line >= lines_in(height, pitch) {
            return None;
        }
        placed.push(PlacedPiece { x, y: line as f64 * pitch, piece });
        x += wide + GAP;
    }
    placed.iter_mut().for_each(|placed| placed.y -= line as f64 * pitch / 2.0);
    Some(placed)
}

/// A piece as plain text, and the text's class.
fn words(piece: &Piece) -> Option<(String, &'static str)> {
    match &piece.sign {
        Sign::Chip(item) => Some((format!("{} {}", item.text, item.version), SAID)),
        Sign::Text(text, class) => Some((text.clone(), class)),
        _ => None,
    }
}

/// Wraps a piece that is wider than `room` into several lines of text.
fn broken(piece: &Piece, room: f64) -> Vec<Piece> {
    let too_wide = Some(piece).filter(|piece| wide(piece) > room + 0.01);
    let Some((text, class)) = too_wide.and_then(words) else { return vec![piece.clone()] };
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
