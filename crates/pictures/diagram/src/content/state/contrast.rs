//! Compares the state pictures of one name across nodes, so that a picture that does not fit can keep the pieces in
//! which the nodes differ.

use lightcone_sim::order::Key;
use lightcone_sim::protocol::pictures::Standing;
use lightcone_sim::{NodeId, Session};

use crate::content::state::LOG;
use crate::content::state::cells::{Cell, Contrast, Entry, Order, Piece, Sign, log_piece};

/// Sets the contrast of all pieces in the nodes' pictures called `name`.
pub(crate) fn compare(session: &dyn Session, now: Key, name: &str, cells: &mut [(NodeId, &mut Cell)]) {
    if name == LOG {
        read_old_forks(session, now, cells);
    }
    for index in 0..cells.len() {
        let own = &*cells[index].1;
        let mut contrasts = vec![Contrast::Same; own.pieces.len()];
        for (_, other) in cells.iter() {
            match own.order {
                Order::Log(..) => compare_logs(own, other, &mut contrasts),
                Order::Figure(_) => {}
                _ => compare_items(own, other, &mut contrasts),
            }
        }
        for (piece, contrast) in cells[index].1.pieces.iter_mut().zip(contrasts) {
            piece.contrast = contrast;
        }
    }
}

pub(crate) fn are_alike(one: &[Piece], other: &[Piece]) -> bool {
    one.iter().map(|piece| &piece.sign).eq(other.iter().map(|piece| &piece.sign))
}

fn compare_items(own: &Cell, other: &Cell, contrasts: &mut [Contrast]) {
    for (index, item) in own.items().enumerate() {
        // Start at the item's own index, where it is found at once if the two pictures are equal.
        let mut others = other.items().skip(index).chain(other.items().take(index));
        let contrast = &mut contrasts[index * item.len()];
        if *contrast == Contrast::Same && !others.any(|theirs| are_alike(item, theirs)) {
            *contrast = Contrast::Differs;
        }
    }
}

fn compare_logs(own: &Cell, other: &Cell, contrasts: &mut [Contrast]) {
    let mut next_conflict = Contrast::Fork;
    for ((entry, piece), contrast) in own.entries().zip(contrasts) {
        let found = match other.entry(entry.index) {
            Some(theirs) if conflict(piece, theirs) => {
                std::mem::replace(&mut next_conflict, Contrast::Conflicts)
            }
            Some(theirs) if piece.sign != theirs.sign => Contrast::Differs,
            None if entry.before >= other.log_length() => Contrast::Differs,
            _ => Contrast::Same,
        };
        *contrast = found.max(*contrast);
    }
}

/// Whether two entries of one index exclude each other. Paxos may commit the same value in two ballots.
fn conflict(one: &Piece, other: &Piece) -> bool {
    let (Sign::Chip(own), Sign::Chip(theirs)) = (&one.sign, &other.sign) else { return false };
    let are_committed = own.standing == Standing::Firm && theirs.standing == Standing::Firm;
    own.text != theirs.text || one.hue != other.hue && !are_committed
}

/// Adds the entry at which a log first conflicts with the longest log to all cells, if that entry is too old to be in
/// them. A cell otherwise holds only the last entries of its log.
fn read_old_forks(session: &dyn Session, now: Key, cells: &mut [(NodeId, &mut Cell)]) {
    let read = |node: NodeId, before: u64| {
        let item = session.log(node, now, before, 1)?.items.pop()?;
        Some((Entry { index: item.index, before }, log_piece(session, &item, false)))
    };
    let Some((longest, long)) = cells.iter().max_by_key(|(_, cell)| cell.log_length()) else { return };
    let Some((first, first_piece)) = long.entries().next().filter(|(first, _)| first.before > 0) else {
        return;
    };

    let fork = |(node, cell): &(NodeId, &mut Cell)| {
        if cell.entry(first.index).is_some_and(|own| !conflict(own, first_piece)) {
            return None;
        }
        let conflicts = |before: u64| {
            let pair = read(*node, before).zip(read(*longest, before));
            pair.is_some_and(|(own, theirs)| own.0 == theirs.0 && conflict(&own.1, &theirs.1))
        };
        let mut high =
            Some(cell.log_length().checked_sub(1)?.min(first.before)).filter(|&it| conflicts(it))?;
        let mut low = 0;
        while low < high {
            let middle = low.midpoint(high);
            if conflicts(middle) { high = middle } else { low = middle + 1 }
        }
        Some(high)
    };
    let forks: Vec<u64> = cells.iter().filter_map(fork).collect();

    for (node, cell) in cells {
        let Order::Log(entries, _) = &mut cell.order else { continue };
        for &before in &forks {
            if let Err(position) = entries.binary_search_by_key(&before, |entry| entry.before)
                && let Some((entry, piece)) = read(*node, before)
            {
                entries.insert(position, entry);
                cell.pieces.insert(position, piece);
            }
        }
    }
}
