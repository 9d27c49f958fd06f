//! Computes the values that quorums have chosen or may have chosen. Pure functions.
//!
//! A history is chosen once a quorum has accepted histories that all begin with it. Keys do not touch each other, so all of this is
//! asked of each key by itself.

use itertools::Itertools;
use lightcone_sim::ids::NodeId;
use lightcone_sim::sorted::{Map, sort_by};

use super::history::{History, Key, Sequence, common};

/// Acceptors, and how many of them are a quorum.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Quorums {
    /// How many acceptors there are.
    pub acceptors: usize,
    /// How many must promise a ballot.
    pub classic: usize,
    /// How many choose: any two of these quorums and one that promises have a member in common.
    pub fast: usize,
}

impl Quorums {
    /// The longest sequence that at least so many of these begin with.
    fn shared(sequences: &[Sequence], enough: usize) -> Sequence {
        let mut longest = Sequence::new();
        for one in sequences {
            let mut lengths = sequences.iter().map(|other| common(one, other)).collect_vec();
            sort_by(&mut lengths, |one, other| one > other);
            let length = lengths.get(enough.max(1) - 1).copied().unwrap_or(0);
            if length > longest.len() {
                longest = one.beginning(length);
            }
        }
        longest
    }

    fn sequences<'a>(accepted: impl Iterator<Item = &'a History>, key: &Key) -> Vec<Sequence> {
        accepted.map(|history| history.of(key)).collect_vec()
    }

    /// What is chosen for a key, given what acceptors have accepted in one ballot.
    pub fn chosen(&self, accepted: &Map<NodeId, History>, key: &Key) -> Sequence {
        Self::shared(&Self::sequences(accepted.values(), key), self.fast)
    }

    /// *ProvedSafe*: what a new ballot must begin with, given what a quorum accepted in the last ballot in which any did.
    /// Acceptors that have not answered may have accepted anything in it.
    pub fn proved_safe(&self, accepted: &[&History], answered: usize) -> History {
        let enough = self.fast.saturating_sub(self.acceptors.saturating_sub(answered));
        if let Some(&history) = accepted.first().filter(|_| accepted.len() < enough) {
            // Nothing can have been chosen in that ballot. Whatever was accepted there begins with all that was chosen before.
            return history.clone();
        }
        let mut safe = History::default();
        let keys = accepted.iter().flat_map(|history| history.iter().map(|(key, _)| key));
        for key in keys {
            let sequences = Self::sequences(accepted.iter().copied(), key);
            safe.set(key.clone(), Self::shared(&sequences, enough));
        }
        safe
    }

    /// Whether proposals have collided for a key: somebody has accepted a next command, and none can be chosen any more.
    pub fn have_collided(&self, accepted: &Map<NodeId, History>, key: &Key) -> bool {
        let sequences = Self::sequences(accepted.values(), key);
        let chosen = Self::shared(&sequences, self.fast).len();
        let goes_on = |sequence: &&Sequence| sequence.len() > chosen;
        // Those that have not come so far yet may still accept anything.
        let waiting = self.acceptors - sequences.iter().filter(goes_on).count();
        let next = sequences
            .iter()
            .filter(goes_on)
            .map(|one| sequences.iter().filter(|other| common(one, other) > chosen).count());
        next.max().is_some_and(|most| most + waiting < self.fast)
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use lightcone_sim::ids::{OpId, OpSource};

    use super::*;
    use lightcone_kit::replicated::{Request, Serial};

    const QUORUMS: Quorums = Quorums { acceptors: 4, classic: 3, fast: 3 };

    /// A history: each letter is a client's first command, on the key that stands before it.
    fn history(text: &str) -> History {
        let mut history = History::default();
        for word in text.split_whitespace() {
            let (key, clients) = word.split_once(':').expect("a key and clients");
            for client in clients.bytes() {
                let client = NodeId::client(u16::from(client - b'a'));
                let id = OpId { client, source: OpSource::Workload(1) };
                let op = format!("put {key} {client}").parse().expect("an operation");
                history.append(&key.into(), &Arc::new(Request { client, serial: Serial(1), id, op }));
            }
        }
        history
    }

    fn accepted(texts: &[&str]) -> Map<NodeId, History> {
        (0..).map(NodeId::server).zip(texts.iter().map(|text| history(text))).collect()
    }

    #[test]
    fn commands_on_different_keys_are_chosen_in_any_order() {
        let accepted = accepted(&["x:a y:b", "y:b x:a", "x:a y:b"]);
        assert_eq!(QUORUMS.chosen(&accepted, &"x".into()).len(), 1);
        assert_eq!(QUORUMS.chosen(&accepted, &"y".into()).len(), 1);
        assert!(!QUORUMS.have_collided(&accepted, &"x".into()));
    }

    #[test]
    fn commands_on_one_key_collide_where_orders_differ() {
        let x = "x".into();
        assert!(QUORUMS.have_collided(&accepted(&["x:ab", "x:ba", "x:ab", "x:ba"]), &x));
        assert!(!QUORUMS.have_collided(&accepted(&["x:ab", "x:ba", "x:ab"]), &x), "the fourth decides");
        assert!(!QUORUMS.have_collided(&accepted(&["x:ab", "x:ab", "x:ab", "x:ba"]), &x), "it is chosen");
        assert!(!QUORUMS.have_collided(&accepted(&["", "", "", ""]), &x));
    }

    #[test]
    fn a_ballot_that_has_chosen_nothing_still_tells_what_was_chosen_before() {
        let started = history("x:ab");
        assert_eq!(QUORUMS.proved_safe(&[&started], 3), started);
    }

    #[test]
    fn a_new_ballot_begins_with_what_may_have_been_chosen() {
        let histories = ["x:ab", "x:ab", "x:ba"].map(history);
        let safe = QUORUMS.proved_safe(&histories.each_ref(), 3);
        assert_eq!(safe, history("x:ab"), "the fourth may have made it three");
        let histories = ["x:ab y:c", "x:ba y:c", ""].map(history);
        assert_eq!(QUORUMS.proved_safe(&histories.each_ref(), 3).of(&"y".into()).len(), 1);
        assert_eq!(QUORUMS.proved_safe(&histories.each_ref(), 3).of(&"x".into()).len(), 0);
    }
}
