//! The membership list, the precedence of updates (§4.2), and their dissemination (§4.1).

use std::fmt;

use itertools::Itertools;
use lightcone_sim::ids::NodeId;
use lightcone_sim::sorted::{Map, sort};

#[doc(hidden)]
pub use crate::compat::swim_members::*;

/// At most so many news travel with one message.
const NEWS_A_MESSAGE: usize = 6;

/// How a member fares, as far as another one knows.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Health {
    /// It answers.
    Alive,
    /// It has not answered, but may yet refute this.
    Suspect,
    /// It has failed.
    Dead,
}

/// What is known of one member.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Standing {
    /// How often the member has joined: one that comes back after its death joins as another member.
    pub life: u32,
    /// How often it has refuted a suspicion in this life. Only the member itself raises this number.
    pub incarnation: u32,
    /// How it fares.
    pub health: Health,
}

impl Standing {
    /// A member that has joined so many times before.
    pub fn joined(life: u32) -> Standing {
        Standing { life, incarnation: 0, health: Health::Alive }
    }

    /// Whether this replaces what was known (§4.2). A death is final for its life. Of two other news, the later incarnation
    /// counts; in the same one, a suspicion counts more than a sign of life.
    pub fn replaces(self, known: Standing) -> bool {
        let rank = |standing: Standing| {
            let Standing { life, incarnation, health } = standing;
            let is_dead = health == Health::Dead;
            (life, is_dead, if is_dead { 0 } else { incarnation }, health == Health::Suspect)
        };
        rank(self) > rank(known)
    }
}

/// One piece of news: a member and how it fares.
pub type MemberUpdate = (NodeId, Standing);

/// What a server knows of all members, itself included.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Members {
    known: Map<NodeId, Standing>,
    /// Updates still to spread, and how many members each has been sent to.
    untold: Map<NodeId, u32>,
}

impl Members {
    /// All have joined, and nothing has happened yet.
    pub fn new(all: impl Iterator<Item = NodeId>) -> Members {
        let known = all.map(|member| (member, Standing::joined(0))).collect();
        Members { known, untold: Map::new() }
    }

    /// What is known of a member.
    pub fn of(&self, member: NodeId) -> Standing {
        self.known.get(&member).copied().unwrap_or(Standing::joined(0))
    }

    /// Takes note of something that is to spread, if it replaces what was known. Says whether it does.
    pub fn learn(&mut self, (member, standing): MemberUpdate) -> bool {
        let is_news = standing.replaces(self.of(member));
        if is_news {
            self.known.insert(member, standing);
            self.untold.insert(member, 0);
        }
        is_news
    }

    /// What a member says of itself is always news.
    pub fn say(&mut self, me: NodeId, standing: Standing) {
        self.known.insert(me, standing);
        self.untold.insert(me, 0);
    }

    /// The members of this health, without one.
    pub fn with(&self, health: Health, but: NodeId) -> Vec<NodeId> {
        let found = self.known.iter().filter(|(member, known)| **member != but && known.health == health);
        found.map(|(member, _)| *member).collect_vec()
    }

    /// The members that count, without one: the dead do not.
    pub fn living(&self, but: NodeId) -> Vec<NodeId> {
        let found =
            self.known.iter().filter(|(member, known)| **member != but && known.health != Health::Dead);
        found.map(|(member, _)| *member).collect_vec()
    }

    /// The news that go with a message to `to`: first what was told least, each piece at most `times` times. A member
    /// marked suspected or dead is notified too, since only it can refute that.
    pub fn take_news(&mut self, to: NodeId, times: u32) -> Vec<MemberUpdate> {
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

    #[doc(hidden)]
    pub fn tell(&mut self, to: NodeId, times: u32) -> Vec<MemberUpdate> {
        self.take_news(to, times)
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
        for (place, one) in order.iter().enumerate() {
            for (other_place, other) in order.iter().enumerate() {
                assert_eq!(one.replaces(*other), place > other_place, "{one:?} after {other:?}");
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
