//! The membership list, the precedence of updates (§4.2), and their dissemination (§4.1).

use std::fmt;

use itertools::Itertools;
use lightcone_sim::NodeId;
use lightcone_sim::sorted::{Map, sort};

/// The maximum number of queued updates piggybacked on one message.
const NEWS_A_MESSAGE: usize = 6;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Health {
    Alive,
    /// The member missed a ping, but can still refute the suspicion.
    Suspect,
    Dead,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Standing {
    /// Raised each time that the member rejoins, so that an earlier death does not apply to it.
    pub life: u32,
    /// Raised to refute a suspicion, and only by the member itself. Starts at 0 in each life.
    pub incarnation: u32,
    pub health: Health,
}

impl Standing {
    pub(crate) fn joined(life: u32) -> Standing {
        Standing { life, incarnation: 0, health: Health::Alive }
    }

    /// Whether `self` takes precedence over `known` (§4.2). The later life wins. Within a life, death is final;
    /// otherwise the higher incarnation wins, and on a tie `Suspect` beats `Alive`.
    pub(crate) fn replaces(self, known: Standing) -> bool {
        let rank = |standing: Standing| {
            let Standing { life, incarnation, health } = standing;
            let is_dead = health == Health::Dead;
            (life, is_dead, if is_dead { 0 } else { incarnation }, health == Health::Suspect)
        };
        rank(self) > rank(known)
    }
}

pub type MemberUpdate = (NodeId, Standing);

/// One member's membership list, including itself.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Members {
    known: Map<NodeId, Standing>,
    /// The members whose latest update is still being spread, and how many times it has been sent.
    untold: Map<NodeId, u32>,
}

impl Members {
    pub fn new(all: impl Iterator<Item = NodeId>) -> Members {
        let known = all.map(|member| (member, Standing::joined(0))).collect();
        Members { known, untold: Map::new() }
    }

    pub(crate) fn of(&self, member: NodeId) -> Standing {
        self.known.get(&member).copied().unwrap_or(Standing::joined(0))
    }

    /// Applies an update and queues it for dissemination. Returns false, and does nothing, if the update is stale.
    pub(crate) fn learn(&mut self, (member, standing): MemberUpdate) -> bool {
        let is_news = standing.replaces(self.of(member));
        if is_news {
            self.known.insert(member, standing);
            self.untold.insert(member, 0);
        }
        is_news
    }

    /// Sets this member's own standing and queues it for dissemination, regardless of precedence.
    pub(crate) fn say(&mut self, me: NodeId, standing: Standing) {
        self.known.insert(me, standing);
        self.untold.insert(me, 0);
    }

    pub(crate) fn with(&self, health: Health, but: NodeId) -> Vec<NodeId> {
        let found = self.known.iter().filter(|(member, known)| **member != but && known.health == health);
        found.map(|(member, _)| *member).collect_vec()
    }

    pub(crate) fn living(&self, but: NodeId) -> Vec<NodeId> {
        let found =
            self.known.iter().filter(|(member, known)| **member != but && known.health != Health::Dead);
        found.map(|(member, _)| *member).collect_vec()
    }

    /// Returns the updates to piggyback on a message to `to`: least sent first, each at most `times` times. If `to` is
    /// suspected or dead, its own entry is always included, so that it can refute.
    pub(crate) fn take_news(&mut self, to: NodeId, times: u32) -> Vec<MemberUpdate> {
        let mut next = self.untold.iter().map(|(member, told)| (*told, *member)).collect_vec();
        sort(&mut next);
        next.truncate(NEWS_A_MESSAGE);
        let mut news = Vec::new();
        for (told, member) in next {
            news.push((member, self.of(member)));
            if told + 1 < times {
                self.untold.insert(member, told + 1);
            } else {
                self.untold.remove(&member);
            }
        }
        let about_it = (to, self.of(to));
        if about_it.1.health != Health::Alive && !news.contains(&about_it) {
            news.push(about_it);
        }
        news
    }
}

impl fmt::Display for Health {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Health::Alive => "alive",
            Health::Suspect => "suspected",
            Health::Dead => "dead",
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn standing(life: u32, incarnation: u32, health: Health) -> Standing {
        Standing { life, incarnation, health }
    }

    #[test]
    fn later_news_replaces_earlier_news_and_never_the_other_way_round() {
        // From the weakest to the strongest.
        let order = [
            standing(0, 0, Health::Alive),
            standing(0, 0, Health::Suspect),
            standing(0, 1, Health::Alive),
            standing(0, 1, Health::Suspect),
            standing(0, 0, Health::Dead),
            standing(1, 0, Health::Alive),
        ];
        for (index, one) in order.iter().enumerate() {
            for (other_index, other) in order.iter().enumerate() {
                assert_eq!(one.replaces(*other), index > other_index, "{one:?} after {other:?}");
            }
        }
    }

    #[test]
    fn news_is_told_so_many_times_and_a_suspect_always_hears_of_it() {
        let [a, b, c] = [0, 1, 2].map(NodeId::server);
        let mut members = Members::new([a, b, c].into_iter());
        assert!(members.take_news(b, 2).is_empty());
        let suspicion = (c, standing(0, 0, Health::Suspect));
        assert!(members.learn(suspicion));
        assert!(!members.learn(suspicion), "it is known");
        assert_eq!(members.take_news(b, 2), [suspicion]);
        assert_eq!(members.take_news(b, 2), [suspicion]);
        assert!(members.take_news(b, 2).is_empty());
        assert_eq!(members.take_news(c, 2), [suspicion]);
    }
}
