//! What the handlers report, and for each fact its lines of `rules.txt`, its sentence and its heading.
//!
//! A heading gives the replica's own view, which a broken variant may get wrong.

mod client;
mod normal;
mod recovery;
mod transfer;
mod view_change;

use itertools::Itertools;
use lightcone_building_blocks::quorum::majority;
use lightcone_building_blocks::replicated::{Entry, Index, Log};
use lightcone_sim::NodeId;
use lightcone_sim::protocol::fact::{Phrase, Teller};

use super::Vr;
use super::describe::operations;
use crate::named;

pub(super) use client::ClientFact;
pub(super) use normal::NormalFact;
pub(super) use recovery::RecoveryFact;
pub(super) use transfer::TransferFact;
pub(super) use view_change::ViewChangeFact;

/// The paper's f + 1.
fn quorum(to: &Teller<'_, Vr>) -> usize {
    majority(to.servers().count())
}

/// The heading of a backup that takes the log of a view's primary.
fn enters(me: NodeId, view: u64, primary: NodeId, dropped: Option<String>) -> Phrase {
    let phrase = Phrase::new(me, "enters", format!("view {view}"));
    match dropped {
        Some(dropped) => {
            phrase.continued(format!("and drops {dropped}")).or_they(format!("and drop {dropped}"))
        }
        None => phrase.continued(format!("with {primary}'s log")),
    }
}

/// Names the requests that `old` loses if `new` replaces its entries after `after`. A request that only changes its
/// view or its op-number is not lost.
fn dropped(old: &Log, after: Index, new: &[Entry]) -> Option<String> {
    let old = old.entries_from(after.next(), u32::MAX);
    let shared = old.iter().zip(new).take_while(|(old, new)| old.command == new.command).count();
    let is_lost = |entry: &&Entry| new[shared..].iter().all(|kept| kept.command != entry.command);

    match old[shared..].iter().filter(is_lost).collect_vec()[..] {
        [] => None,
        [entry] => Some(named::command(&entry.command)),
        ref all => Some(operations(Index(all.len() as u64))),
    }
}
