//! Computes the values that quorums have chosen or may have chosen. Pure functions.
//!
//! A history is chosen once it is a prefix of the accepted histories of a quorum. Keys are independent, so each key is
//! checked separately.

use itertools::Itertools;
use lightcone_sim::NodeId;
use lightcone_sim::sorted::{Map, sort_by};

use super::history::{History, Key, Sequence, common};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Quorums {
    pub acceptors: usize,
    /// The number of promises needed to start a ballot.
    pub classic: usize,
    /// The number of acceptors needed to choose a command. Any two fast quorums and a classic quorum share a member.
    pub fast: usize,
}

impl Quorums {
    /// Returns the longest prefix shared by at least `enough` of the sequences.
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

    /// Returns the chosen commands for `key`, given the histories accepted in one ballot.
    pub(crate) fn chosen(&self, accepted: &Map<NodeId, History>, key: &Key) -> Sequence {
        Self::shared(&Self::sequences(accepted.values(), key), self.fast)
    }

    /// *ProvedSafe*: returns the history with which a new ballot must start.
    ///
    /// `answered` is the number of promises, and `accepted` holds their histories from the highest reported ballot.
    /// Acceptors that have not answered may have accepted anything in that ballot.
    pub(crate) fn proved_safe(&self, accepted: &[&History], answered: usize) -> History {
        let enough = self.fast.saturating_sub(self.acceptors.saturating_sub(answered));
        if let Some(&history) = accepted.first().filter(|_| accepted.len() < enough) {
            // Too few acceptors took part in that ballot to choose anything. Any of its histories is safe, since each
            // includes all commands chosen in earlier ballots.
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

    /// Whether proposals have collided on `key`: acceptors have accepted commands beyond the chosen prefix, but none of
    /// these can still reach a quorum.
    pub(crate) fn have_collided(&self, accepted: &Map<NodeId, History>, key: &Key) -> bool {
        let sequences = Self::sequences(accepted.values(), key);
        let chosen = Self::shared(&sequences, self.fast).len();
        let goes_on = |sequence: &&Sequence| sequence.len() > chosen;
        // Acceptors with no command beyond the chosen prefix may still accept any command.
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
    use lightcone_building_blocks::replicated::{Request, Serial};

    const QUORUMS: Quorums = Quorums { acceptors: 4, classic: 3, fast: 3 };

    /// Parses a history such as `x:ab y:c`: clients a and b write key x, and client c writes key y.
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
