//! The coordinator's rule for picking a value (§3.1), which differs from classic Paxos.

use lightcone_sim::NodeId;
use lightcone_sim::sorted::Map;

use super::messages::Vote;
use super::round::{Quorums, Round};
use crate::paxos::messages::Value;

/// The value that a coordinator may propose, given a quorum's last votes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum SafeValue {
    /// No acceptor of the quorum has voted, so any value is safe.
    Free,
    /// The value may have been chosen in the round, so the coordinator must propose it.
    Chosen(Round, Value),
    /// No value can have been chosen in the round. Holds the value with the most votes.
    Collided(Round, Value),
}

pub(super) fn count<'a>(votes: impl Iterator<Item = &'a Value>) -> Map<Value, usize> {
    let mut counted: Map<Value, usize> = Map::new();
    for value in votes {
        *counted.or_default(value.clone()) += 1;
    }
    counted
}

/// Whether a value with `votes` votes reaches a quorum if all acceptors that have not answered also voted for it.
pub(super) fn may_be_chosen(quorums: &Quorums, round: Round, votes: usize, answered: usize) -> bool {
    votes + quorums.acceptors.saturating_sub(answered) >= quorums.of(round)
}

/// Applies the rule of phase 2a to the acceptors' last votes. Only the highest round with votes matters. If a value may
/// have had a quorum in that round, it must be picked. The quorum sizes guarantee that there is at most one such value.
pub(super) fn pick(quorums: &Quorums, answers: &Map<NodeId, Option<Vote>>) -> SafeValue {
    let votes = || answers.values().flatten();
    let Some(round) = votes().map(|vote| vote.round).max() else { return SafeValue::Free };
    let counted = count(votes().filter(|vote| vote.round == round).map(|vote| &vote.value));
    let most = counted.iter().rev().max_by_key(|(_, count)| **count);
    match most {
        None => SafeValue::Free,
        Some((value, &votes)) if may_be_chosen(quorums, round, votes, answers.len()) => {
            SafeValue::Chosen(round, value.clone())
        }
        Some((value, _)) => SafeValue::Collided(round, value.clone()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn answers(round: Round, votes: &[Option<&str>]) -> Map<NodeId, Option<Vote>> {
        let vote = |value: &str| Vote { round, value: Value::new(value) };
        (0..).map(NodeId::server).zip(votes.iter().map(|value| value.map(vote))).collect()
    }

    /// Checks that if a fast quorum has chosen a value, `pick` returns it no matter which classic quorum answers.
    /// Exhaustive for up to seven acceptors.
    #[test]
    fn what_may_have_been_chosen_is_picked() {
        let round = Round::first(1, NodeId::server(0), true);
        for acceptors in 1..=7_usize {
            let classic = lightcone_building_blocks::quorum::majority(acceptors);
            let fast = lightcone_building_blocks::quorum::fast_quorum(acceptors, classic);
            let quorums = Quorums { acceptors, classic, fast };
            for (tea, asked) in
                (0..1_u32 << acceptors).flat_map(|tea| (0..1_u32 << acceptors).map(move |q| (tea, q)))
            {
                if asked.count_ones() as usize != classic || (tea.count_ones() as usize) < fast {
                    continue;
                }
                let votes: Vec<_> = (0..acceptors)
                    .filter(|index| asked >> index & 1 == 1)
                    .map(|index| Some(if tea >> index & 1 == 1 { "tea" } else { "coffee" }))
                    .collect();
                let picked = pick(&quorums, &answers(round, &votes));
                assert_eq!(
                    picked,
                    SafeValue::Chosen(round, Value::new("tea")),
                    "{acceptors}: {tea:b} {asked:b}"
                );
            }
        }
    }

    #[test]
    fn a_split_leaves_the_choice_free() {
        let round = Round::first(1, NodeId::server(0), true);
        let quorums = Quorums { acceptors: 4, classic: 3, fast: 3 };
        assert_eq!(pick(&quorums, &answers(round, &[None, None, None])), SafeValue::Free);
        let split = [Some("tea"), Some("coffee"), Some("tea"), Some("coffee")];
        assert_eq!(pick(&quorums, &answers(round, &split)), SafeValue::Collided(round, Value::new("coffee")));
    }
}
