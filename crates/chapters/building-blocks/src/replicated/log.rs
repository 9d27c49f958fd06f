//! The replicated log: a list of entries indexed from 1, cheap to clone.
//!
//! # Ghost data
//!
//! Each entry is stored with a [`Digest`] of the log up to that entry: a hash of the previous digest, the entry's term
//! and its command. Equal digests mean equal prefixes, so a monitor can compare two logs in one step. Digests are for
//! monitors, not for the protocol: each server computes its own when it appends.

use std::hash::{Hash, Hasher};
use std::sync::Arc;

use crate::digest::Digest;
use crate::replicated::{Command, Entry, Index, Members, Op, Snapshot, Term};
use crate::stack::Stack;

/// A server's log. Clones share their common entries, and appending takes constant time. A prefix may have been
/// discarded in favour of a snapshot ([`Log::discard_to`]).
#[derive(Clone, Debug, Default)]
pub struct Log {
    /// The last entry that was discarded; 0 if none was.
    discarded: Index,
    /// Term and digest of the last discarded entry.
    before: Tip,
    slots: Stack<Slot>,
    /// Cached term and digest of the last entry.
    tip: Tip,
    /// Membership changes with their log indices, oldest first. Includes the last change in the discarded prefix.
    members: Stack<(Index, Arc<Members>)>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
struct Slot {
    entry: Entry,
    digest: Digest,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
struct Tip {
    term: Term,
    digest: Digest,
}

impl PartialEq for Log {
    fn eq(&self, other: &Log) -> bool {
        self.tip == other.tip && self.discarded == other.discarded && self.slots == other.slots
    }
}

impl Eq for Log {}

impl Hash for Log {
    fn hash<H: Hasher>(&self, state: &mut H) {
        // The last digest covers all entries, so they need not be hashed one by one.
        self.last_index().hash(state);
        self.tip.hash(state);
        if self.discarded > Index(0) {
            self.discarded.hash(state);
        }
    }
}

impl Log {
    /// Index of the last entry; 0 if there is none.
    pub fn last_index(&self) -> Index {
        Index(self.discarded.0 + self.slots.height() as u64)
    }

    /// Index of the last entry that was discarded; 0 if none was.
    pub fn discarded(&self) -> Index {
        self.discarded
    }

    /// Discards the entries up to and including `index`, after a snapshot. Does nothing if the log is shorter.
    pub fn discard_to(&mut self, index: Index) {
        let (Some(term), Some(digest)) = (self.term_at(index), self.digest_at(index)) else { return };
        let mut kept = Stack::default();
        for slot in self.slots.span(self.index_of(index.next()).unwrap_or(0), usize::MAX) {
            kept.push(slot.clone());
        }
        (self.discarded, self.before, self.slots) = (index, Tip { term, digest }, kept);
    }

    /// The log of a server that has this snapshot, and nothing after it.
    pub fn after_snapshot(snapshot: &Snapshot) -> Log {
        let index = snapshot.last_included_index;
        let tip = Tip { term: snapshot.last_included_term, digest: snapshot.digest };
        let mut members = Stack::default();
        snapshot.members.0.iter().for_each(|last| members.push((index, last.clone())));
        Log { discarded: index, before: tip, slots: Stack::default(), tip, members }
    }

    /// The last change of the cluster's members, and its index; `None`: there has been none.
    pub fn members(&self) -> Option<&(Index, Arc<Members>)> {
        self.members.last()
    }

    /// The last change of the cluster's members up to an index.
    pub fn members_at(&self, index: Index) -> Option<&(Index, Arc<Members>)> {
        let mut changes = (0..self.members.height()).rev().filter_map(|position| self.members.get(position));
        changes.find(|(at, _)| *at <= index)
    }

    /// Converts a log index to a position in `slots`; `None` if the entry was discarded.
    fn index_of(&self, index: Index) -> Option<usize> {
        usize::try_from(index.0.checked_sub(self.discarded.0 + 1)?).ok()
    }

    /// Term of the last entry; 0 if there is none.
    pub fn last_term(&self) -> Term {
        self.tip.term
    }

    pub fn last_digest(&self) -> Digest {
        self.tip.digest
    }

    fn slot(&self, index: Index) -> Option<&Slot> {
        self.slots.get(self.index_of(index)?)
    }

    pub fn get(&self, index: Index) -> Option<&Entry> {
        self.slot(index).map(|slot| &slot.entry)
    }

    /// The term at `index`, or 0 for index 0. `None` past the end, or before the last discarded entry.
    pub fn term_at(&self, index: Index) -> Option<Term> {
        match index {
            Index(0) => Some(Term(0)),
            _ if index == self.discarded => Some(self.before.term),
            _ if index == self.last_index() => Some(self.tip.term),
            _ => self.get(index).map(|entry| entry.term),
        }
    }

    /// The digest of the log up to `index`. `None` past the end, or before the last discarded entry.
    pub fn digest_at(&self, index: Index) -> Option<Digest> {
        match index {
            Index(0) => Some(Digest::default()),
            _ if index == self.discarded => Some(self.before.digest),
            _ if index == self.last_index() => Some(self.tip.digest),
            _ => self.slot(index).map(|slot| slot.digest),
        }
    }

    /// Whether the log's digest at `index` is missing or differs from `digest`. False if `index` is before the last
    /// discarded entry, because that digest is no longer known.
    pub fn differs_at(&self, index: Index, digest: Digest) -> bool {
        index >= self.discarded && self.digest_at(index) != Some(digest)
    }

    pub fn append(&mut self, entry: Entry) {
        let digest = self.tip.digest.after(entry.term, &entry.command);
        self.tip = Tip { term: entry.term, digest };
        if let Command::Members(members) = &entry.command {
            self.members.push((self.last_index().next(), members.clone()));
        }
        self.slots.push(Slot { entry, digest });
    }

    /// Appends a command with term 0, for logs that hold only decided commands.
    pub fn push(&mut self, command: Command) {
        self.append(Entry { term: Term::default(), command });
    }

    /// Deletes the entry at an index and all that follow it (§5.3).
    pub fn delete_from(&mut self, index: Index) {
        self.slots.truncate(self.index_of(index).unwrap_or(0));
        self.tip =
            self.slots.last().map_or(self.before, |slot| Tip { term: slot.entry.term, digest: slot.digest });
        let last = self.last_index();
        while self.members.last().is_some_and(|(at, _)| *at > last) {
            self.members.truncate(self.members.height() - 1);
        }
    }

    pub fn entries_from(&self, index: Index, limit: u32) -> Vec<Entry> {
        let from = self.index_of(index).unwrap_or(0);
        self.slots.map_span(from, from.saturating_add(limit as usize), |slot| slot.entry.clone())
    }

    /// The index of the first entry after `floor` that has the same term as the entry at `index`.
    pub fn first_of_term(&self, index: Index, floor: Index) -> Index {
        let term = self.term_at(index);
        let mut first = index;
        while first.prev() > floor && self.term_at(first.prev()) == term {
            first = first.prev();
        }
        first
    }

    /// Whether a log that ends in `last_log_term` and `last_log_index` is at least as up to date as this one (§5.4.1):
    /// a later last term wins; with equal terms, the longer log.
    pub fn is_no_newer_than(&self, last_log_term: Term, last_log_index: Index) -> bool {
        (last_log_term, last_log_index) >= (self.last_term(), self.last_index())
    }
}

impl Digest {
    /// The digest of a single command. PBFT messages carry this value, so changing it would change the runs of earlier
    /// releases.
    pub fn of(command: &Command) -> Digest {
        Digest::default().after(Term::default(), command)
    }

    /// Extends a log's digest by one entry.
    pub fn after(self, term: Term, command: &Command) -> Digest {
        let term = self.word(term.0);
        match command {
            Command::NoOp => term.word(0),
            Command::Client(request) => {
                let client = u64::from(request.client.is_client()) << 16 | u64::from(request.client.number());
                let who = term.word(1).word(client).word(request.serial.0);
                match &request.op {
                    Op::Get { key } => who.word(1).text(key),
                    Op::Put { key, value } => who.word(2).text(key).text(value),
                    Op::Append { key, value } => who.word(3).text(key).text(value),
                    Op::Cas { key, old, new } => who.word(4).text(key).text(old).text(new),
                    Op::Members(_) | Op::LeaveJoint => who.word(5).text(&request.op.to_string()),
                }
            }
            Command::Record(record) => term.word(3).word(record.digest()),
            Command::Members(members) => {
                term.word(2).text(&members.config.to_string()).word(members.request.serial.0)
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn noop(term: u64) -> Entry {
        Entry { term: Term(term), command: Command::NoOp }
    }

    fn log(terms: &[u64]) -> Log {
        let mut log = Log::default();
        terms.iter().for_each(|&term| log.append(noop(term)));
        log
    }

    #[test]
    fn indices_count_from_one_and_zero_is_before_the_first() {
        let log = log(&[1, 1, 2]);
        assert_eq!((log.last_index(), log.last_term()), (Index(3), Term(2)));
        assert_eq!(log.term_at(Index(0)), Some(Term(0)));
        assert_eq!(log.term_at(Index(2)), Some(Term(1)));
        assert_eq!(log.term_at(Index(4)), None);
        assert_eq!(log.get(Index(0)), None);
        assert_eq!(log.get(Index(u64::MAX)), None);
        assert_eq!(log.digest_at(Index(3)), Some(log.last_digest()));
    }

    #[test]
    fn equal_digests_are_equal_logs_and_different_ones_differ_from_there_on() {
        let (short, long, other) = (log(&[1, 1]), log(&[1, 1, 2]), log(&[1, 2, 2]));
        assert_eq!(long.digest_at(Index(2)), Some(short.last_digest()));
        assert_eq!(long.digest_at(Index(1)), other.digest_at(Index(1)));
        assert_ne!(long.digest_at(Index(2)), other.digest_at(Index(2)));
        assert_ne!(long.digest_at(Index(3)), other.digest_at(Index(3)));
        assert_ne!(long, other);
    }

    #[test]
    fn deleting_brings_back_the_log_that_was() {
        let mut long = log(&[1, 1, 2, 3]);
        long.delete_from(Index(3));
        assert_eq!(long, log(&[1, 1]));
        long.delete_from(Index(7));
        assert_eq!(long, log(&[1, 1]));
        long.delete_from(Index(0));
        assert_eq!(long, Log::default());
        assert_eq!(long.last_digest(), Digest::default());
    }

    #[test]
    fn a_log_whose_beginning_is_discarded_goes_on_as_it_was() {
        let whole = log(&[1, 1, 2, 3]);
        let mut short = whole.clone();
        short.discard_to(Index(2));
        assert_eq!(
            (short.last_index(), short.last_term(), short.last_digest()),
            (Index(4), Term(3), whole.last_digest())
        );
        assert_eq!((short.term_at(Index(1)), short.term_at(Index(2))), (None, Some(Term(1))));
        assert_eq!(short.entries_from(Index(3), 9), whole.entries_from(Index(3), 9));
        assert!(!short.differs_at(Index(1), Digest(7)) && short.differs_at(Index(3), Digest(7)));
        assert_ne!(short, whole);
        short.delete_from(Index(3));
        assert_eq!((short.last_index(), short.last_term()), (Index(2), Term(1)));
        let snapshot = Snapshot {
            last_included_index: Index(2),
            last_included_term: Term(1),
            machine: Default::default(),
            digest: whole.digest_at(Index(2)).unwrap(),
            members: Default::default(),
        };
        assert_eq!(short, Log::after_snapshot(&snapshot));
        short.discard_to(Index(9));
        assert_eq!(short.last_index(), Index(2), "what is not there is not discarded");
    }

    #[test]
    fn a_batch_is_bounded_by_its_limit_and_by_the_log() {
        let log = log(&[1, 2, 3]);
        assert_eq!(log.entries_from(Index(2), 9), [noop(2), noop(3)]);
        assert_eq!(log.entries_from(Index(1), 2), [noop(1), noop(2)]);
        assert_eq!(log.entries_from(Index(4), 9), []);
        assert_eq!(log.entries_from(Index(u64::MAX), 9), []);
    }

    #[test]
    fn the_first_entry_of_a_term_is_looked_for_no_further_than_what_is_committed() {
        let log = log(&[1, 2, 2, 2]);
        assert_eq!(log.first_of_term(Index(4), Index(0)), Index(2));
        assert_eq!(log.first_of_term(Index(4), Index(2)), Index(3));
        assert_eq!(log.first_of_term(Index(1), Index(0)), Index(1));
    }

    /// §5.4.1: "If the logs have last entries with different terms, then the log with the later term is more
    /// up-to-date. If the logs end with the same term, then whichever log is longer is more up-to-date."
    #[test]
    fn up_to_date_compares_the_last_term_first_and_then_the_length() {
        let mine = log(&[1, 2, 2]);
        assert!(mine.is_no_newer_than(Term(3), Index(1)));
        assert!(mine.is_no_newer_than(Term(2), Index(3)));
        assert!(mine.is_no_newer_than(Term(2), Index(4)));
        assert!(!mine.is_no_newer_than(Term(2), Index(2)));
        assert!(!mine.is_no_newer_than(Term(1), Index(9)));
    }

    #[test]
    fn digests_are_the_same_on_every_machine() {
        assert_eq!(log(&[1, 2, 3]).last_digest(), Digest(988_189_436_235_339_978));
    }
}
