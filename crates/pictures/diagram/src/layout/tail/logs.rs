//! Lays out logs, with one slot for each index. Entries that do not fit are replaced by *counts* such as `+3`. All
//! lengths are in em.

use lightcone_sim::sorted::Map;

use crate::base::text::width;
use crate::content::state::cells::{Cell, Contrast, Piece, Rank, Sign};
use crate::layout::tail::cells::{GAP, PAD, PlacedPiece, elided, wide};

/// The (x, width) of each index that is shown.
pub(super) type Slots = Map<u64, (f64, f64)>;

/// The room that a count of this many entries takes, with its gap.
pub(super) fn fold_width(count: u64) -> f64 {
    if count == 0 { 0.0 } else { width("+", 1.0) + f64::from(count.ilog10() + 1) * width("0", 1.0) + GAP }
}

/// Shortens each entry that is too wide for `room` even if all entries before and after it are replaced by counts.
/// `None` if the cell has no such entry.
pub(super) fn narrowed(cell: &Cell, room: f64) -> Option<Cell> {
    let mut narrowed = None;
    for (index, (entry, piece)) in cell.entries().enumerate() {
        let room = room - fold_width(entry.before) - fold_width(cell.log_length() - entry.before - 1);
        if wide(piece) > room + 0.01
            && let Sign::Chip(item) = &mut narrowed.get_or_insert_with(|| cell.clone()).pieces[index].sign
            && let Some(short) = elided(&item.text, room - 2.0 * PAD)
        {
            item.text = short;
        }
    }
    narrowed
}

/// Folds the least important index until the rest fits into `room`.
pub(super) fn slots(cells: &[&Cell], room: f64) -> Slots {
    let mut shown = Map::<u64, (Rank, f64)>::new();
    for (entry, piece) in cells.iter().flat_map(|cell| cell.entries()) {
        let (rank, widest) = shown.or_default(entry.index);
        *rank = piece.rank().max(*rank);
        *widest = wide(piece).max(*widest);
    }

    // Among conflicting entries, the oldest matter most, since they show where the conflict begins. Among other
    // entries, the newest do.
    let importance = |(&index, &(rank, _)): (&u64, &(Rank, f64))| {
        (rank, if rank.contrast >= Contrast::Conflicts { u64::MAX - index } else { index }, index)
    };
    loop {
        let (slots, used) = assign_slots(cells, &shown);
        match shown.iter().map(importance).min() {
            Some((.., index)) if used > room + 0.01 => shown.remove(&index),
            _ => return slots,
        };
    }
}

/// Gives each shown index the leftmost slot that leaves room, in every log, for the counts before it. Also returns the
/// total width.
fn assign_slots(cells: &[&Cell], shown: &Map<u64, (Rank, f64)>) -> (Slots, f64) {
    // For each log: the number of entries that are drawn or counted, and the x after them.
    let mut ends = vec![(0, 0.0); cells.len()];
    let mut slots = Slots::new();
    let mut x = 0.0;
    for (&index, &(_, wide)) in shown.iter() {
        let before = |cell: &Cell| Some(cell.entries().find(|(entry, _)| entry.index == index)?.0.before);
        for (cell, (done, end)) in cells.iter().zip(&ends) {
            x = before(cell).map_or(x, |before| f64::max(x, end + fold_width(before.saturating_sub(*done))));
        }
        slots.insert(index, (x, wide));
        x += wide + GAP;
        for (cell, end) in cells.iter().zip(&mut ends) {
            *end = before(cell).map_or(*end, |before| (before + 1, x));
        }
    }
    let rests = cells.iter().zip(ends).map(|(cell, (done, end))| end + fold_width(cell.log_length() - done));
    (slots, rests.fold(x, f64::max) - GAP)
}

/// Places a log's entries in their slots, and a count for each run of folded entries.
pub(super) fn log(cell: &Cell, slots: &Slots) -> Vec<PlacedPiece> {
    let fold = |x: f64, from: u64, to: u64| {
        let changed =
            cell.entries().any(|(entry, piece)| piece.changed && (from..to).contains(&entry.before));
        (to > from).then(|| PlacedPiece { x, y: 0.0, piece: Piece::fold(to - from, changed) })
    };
    let mut placed = Vec::new();
    let mut done = 0;
    let mut end = 0.0;
    for (entry, piece) in cell.entries() {
        let Some(&(x, wide)) = slots.get(&entry.index) else { continue };
        placed.extend(fold(end, done, entry.before));
        placed.push(PlacedPiece { x, y: 0.0, piece: piece.clone() });
        done = entry.before + 1;
        end = x + wide + GAP;
    }
    placed.extend(fold(end, done, cell.log_length()));
    placed
}
