//! Quorum arithmetic, as pure functions.
//!
//! Safety rests on intersection: any two majorities of the same servers have a member in common.

use lightcone_sim::NodeId;
use lightcone_sim::sorted::Set;

pub const fn majority(servers: usize) -> usize {
    servers / 2 + 1
}

/// The smallest quorum of a fast round (Lamport, *Fast Paxos*, 2006, §3.1). Any two fast quorums and a classic quorum
/// must intersect. For sizes N − E (fast) and N − F (classic), that means N > 2E + F.
pub const fn fast_quorum(servers: usize, classic: usize) -> usize {
    (2 * servers).saturating_sub(classic) / 2 + 1
}

/// The quorum of a Paxos phase. Only quorums of different phases need to intersect (Howard, Malkhi and Spiegelman,
/// *Flexible Paxos*, 2016).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Quorum {
    /// Any set of this many servers.
    Any(usize),
    /// One full row, with the servers arranged in a grid of this width. For width 3, the rows are A B C and D E F.
    /// Every row intersects every column.
    Row(usize),
    /// One full column, with the servers arranged in a grid of this width.
    Column(usize),
}

impl Quorum {
    /// Whether the servers for which `takes_part` holds include a quorum.
    pub fn is_among(self, servers: usize, takes_part: impl Fn(NodeId) -> bool) -> bool {
        let is_in = |index: usize| takes_part(NodeId::server(index as u16));
        match self {
            Quorum::Any(size) => (0..servers).filter(|&index| is_in(index)).count() >= size,
            Quorum::Row(length) => {
                (0..servers).step_by(length).any(|first| (first..first + length).all(is_in))
            }
            Quorum::Column(length) => (0..length).any(|first| (first..servers).step_by(length).all(is_in)),
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Vote {
    /// Too many have voted no for a majority to be possible.
    Lost,
    Pending,
    Won,
}

/// Tallies a majority vote. `answer` returns a voter's vote, if cast. A vote without voters is won.
pub fn vote(voters: &Set<NodeId>, answer: impl Fn(NodeId) -> Option<bool>) -> Vote {
    let count = |what| voters.iter().filter(|&&voter| answer(voter) == Some(what)).count();
    let (yes, no) = (count(true), count(false));
    if voters.is_empty() || yes >= majority(voters.len()) {
        Vote::Won
    } else if voters.len() - no < majority(voters.len()) {
        Vote::Lost
    } else {
        Vote::Pending
    }
}

/// Returns the `quorum`-th largest value, which is the highest that a quorum has reached. For example, `[2, 5, 3]` with
/// a quorum of 2 gives 3. `None` if there are too few values.
pub fn reached_by<T: Ord>(values: Vec<T>, quorum: usize) -> Option<T> {
    nth_greatest(values.into_iter(), quorum)
}

/// The n-th greatest value, counted from 1.
fn nth_greatest<T: Ord>(values: impl Iterator<Item = T>, n: usize) -> Option<T> {
    let mut greatest: Vec<T> = Vec::with_capacity(n.min(values.size_hint().0));
    for value in values {
        let index = greatest.partition_point(|kept| *kept >= value);
        if index < n {
            greatest.truncate(n - 1);
            greatest.insert(index, value);
        }
    }
    if greatest.len() == n { greatest.pop() } else { None }
}

/// The highest value that a majority of the voters has reached; `None` if there are no voters.
pub fn reached<T: Ord>(voters: &Set<NodeId>, value: impl Fn(NodeId) -> T) -> Option<T> {
    nth_greatest(voters.iter().map(|&voter| value(voter)), majority(voters.len()))
}

/// Whether every quorum of one group intersects every quorum of the other. Each argument is (group, quorum size).
pub(crate) fn always_meet(one: (&Set<NodeId>, usize), other: (&Set<NodeId>, usize)) -> bool {
    let ((one, size), (other, other_size)) = (one, other);
    let shared = one.iter().filter(|server| other.contains(*server)).count();
    // `needed` is the fewest servers that a quorum must take from those in both groups. Two quorums always intersect if
    // together they need more such servers than there are.
    let needed = |group: &Set<NodeId>, size: usize| size.saturating_sub(group.len() - shared);
    needed(one, size) + needed(other, other_size) > shared
}

#[cfg(test)]
mod tests {
    use super::*;

    fn servers(numbers: &[u16]) -> Set<NodeId> {
        numbers.iter().map(|&number| NodeId::server(number)).collect()
    }

    #[test]
    fn the_most_that_a_quorum_reaches_is_what_its_last_member_has() {
        assert_eq!(reached_by(vec![2, 5, 3], 1), Some(5));
        assert_eq!(reached_by(vec![2, 5, 3], 2), Some(3));
        assert_eq!(reached_by(vec![2, 5, 3], 3), Some(2));
        assert_eq!(reached_by(vec![2, 5, 3], 4), None);
        assert_eq!(reached_by(vec![2], 0), None);
    }

    /// Checks the bound of Fast Paxos, N > 2E + F, and that no smaller quorum satisfies it.
    #[test]
    fn fast_quorums_leave_out_as_many_as_the_bound_allows() {
        for servers in 1..=20 {
            for classic in majority(servers)..=servers {
                let fast = fast_quorum(servers, classic);
                let suffices = |fast: usize| servers > 2 * (servers - fast) + (servers - classic);
                assert!(suffices(fast) && !suffices(fast - 1), "{fast} of {servers}, {classic}");
            }
        }
        assert_eq!([3, 4, 5, 7].map(|servers| fast_quorum(servers, majority(servers))), [3, 3, 4, 6]);
    }

    /// `set` is a bit mask of servers.
    fn includes(quorum: Quorum, servers: usize, set: u32) -> bool {
        quorum.is_among(servers, |node| set >> node.number() & 1 == 1)
    }

    #[test]
    fn rows_meet_columns_though_there_are_fewer_servers_in_them_than_sizes_would_need() {
        for (servers, length) in [(4, 2), (6, 3), (6, 2), (9, 3), (3, 3), (3, 1)] {
            let (row, column) = (Quorum::Row(length), Quorum::Column(length));
            for set in 0..1_u32 << servers {
                // If a set contains a full row, the remaining servers cannot contain a full column.
                assert!(!(includes(row, servers, set) && includes(column, servers, !set)), "{set:b}");
            }
        }
        assert!(includes(Quorum::Row(3), 6, 0b111000) && !includes(Quorum::Row(3), 6, 0b011110));
        assert!(includes(Quorum::Column(3), 6, 0b010010) && !includes(Quorum::Column(3), 6, 0b000111));
        assert!(includes(Quorum::Any(2), 6, 0b100001) && !includes(Quorum::Any(3), 6, 0b100001));
    }

    #[test]
    fn majorities_meet_if_one_server_comes_or_goes_and_not_if_two_do() {
        let meet = |one: &[u16], other: &[u16]| {
            always_meet((&servers(one), majority(one.len())), (&servers(other), majority(other.len())))
        };
        assert!(
            meet(&[0, 1, 2], &[0, 1, 2])
                && meet(&[0, 1, 2], &[0, 1, 2, 3])
                && meet(&[0, 1, 2, 3], &[0, 1, 2])
        );
        assert!(!meet(&[0, 1, 2], &[0, 1, 2, 3, 4]), "two and three have nobody in common");
        assert!(!meet(&[0, 1, 2], &[0, 1, 3]), "two pairs have nobody in common");
        assert!(!meet(&[0], &[1]));
    }

    #[test]
    fn the_count_agrees_with_trying_all_quorums() {
        let subsets = |group: u16, size: usize| {
            (0..32_u16).filter(move |&set| set & !group == 0 && set.count_ones() as usize == size)
        };
        let members = |group: u16| (0..5).filter(|bit| group >> bit & 1 == 1).collect::<Vec<u16>>();
        for (one, other) in (1..32).flat_map(|one| (1..32).map(move |other| (one, other))) {
            let (a, b) = (servers(&members(one)), servers(&members(other)));
            for (size, other_size) in (1..=a.len()).flat_map(|n| (1..=b.len()).map(move |m| (n, m))) {
                let tried = subsets(one, size).all(|q| subsets(other, other_size).all(|r| q & r != 0));
                assert_eq!(
                    always_meet((&a, size), (&b, other_size)),
                    tried,
                    "{size} of {one:b}, {other_size} of {other:b}"
                );
            }
        }
    }
}
