//! Cluster configurations and safe membership changes (Ongaro, *Consensus: Bridging Theory and Practice*, 2014, §4).
//!
//! Pure functions: the leader's side is in Raft's `membership.rs`. Names and cases are those of etcd's Raft.
//!
//! | change | why it is safe |
//! |---|---|
//! | [`Config::simple`]: at most one voter comes or goes (§4.1) | every old majority and every new one have a member in common |
//! | [`Config::enter_joint`], then [`Config::leave_joint`]: any change (§4.3) | in between, both majorities have to agree |

use std::fmt;

use lightcone_sim::NodeId;
use lightcone_sim::sorted::Set;

use crate::quorum::{self, Vote, majority};

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Config {
    /// The voting servers. In a joint configuration, C<sub>new</sub>.
    pub voters: Set<NodeId>,
    /// The voters of C<sub>old</sub> in a joint configuration. Otherwise empty.
    pub outgoing: Set<NodeId>,
    /// Servers that receive the log but do not vote (§4.2.1).
    pub learners: Set<NodeId>,
    /// Voters of C<sub>old</sub> that are to be learners when the joint configuration ends.
    pub learners_next: Set<NodeId>,
    /// Whether a leader ends the joint configuration by itself as soon as it may.
    pub auto_leave: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Change {
    AddServer(NodeId),
    AddLearner(NodeId),
    RemoveServer(NodeId),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Refused {
    NoVoters,
    /// More than one voter would come or go, without a joint configuration.
    SeveralVoters,
    /// The current configuration is joint, and must be left first.
    Joint,
    NotJoint,
}

impl Config {
    pub fn of(voters: impl IntoIterator<Item = NodeId>) -> Config {
        Config { voters: voters.into_iter().collect(), ..Config::default() }
    }

    /// Whether two majorities have to agree (§4.3).
    pub fn is_joint(&self) -> bool {
        !self.outgoing.is_empty()
    }

    pub fn is_voter(&self, server: NodeId) -> bool {
        self.voters.contains(&server) || self.outgoing.contains(&server)
    }

    pub fn members(&self) -> Set<NodeId> {
        [&self.voters, &self.outgoing, &self.learners].into_iter().flatten().copied().collect()
    }

    /// Tallies a vote. A joint configuration needs a majority in both halves.
    pub fn vote(&self, answer: impl Fn(NodeId) -> Option<bool>) -> Vote {
        quorum::vote(&self.voters, &answer).min(quorum::vote(&self.outgoing, &answer))
    }

    /// The highest value that a quorum has reached; `None` if there are no voters.
    pub fn reached<T: Ord>(&self, value: impl Fn(NodeId) -> T) -> Option<T> {
        let incoming = quorum::reached(&self.voters, &value);
        match quorum::reached(&self.outgoing, &value) {
            Some(outgoing) => incoming.map(|incoming| incoming.min(outgoing)),
            None => incoming,
        }
    }

    /// Whether every quorum of this configuration intersects every quorum of `other`.
    pub fn always_meets(&self, other: &Config) -> bool {
        let halves = |config: &Config| {
            [&config.voters, &config.outgoing].map(|half| (half.clone(), majority(half.len())))
        };
        let (mine, others) = (halves(self), halves(other));
        // A joint quorum contains a majority of each half, so one pair of halves that always intersect is enough.
        let all = mine.iter().flat_map(|one| others.iter().map(move |other| (one, other)));
        all.filter(|(one, other)| !one.0.is_empty() && !other.0.is_empty())
            .any(|(one, other)| quorum::always_meet((&one.0, one.1), (&other.0, other.1)))
    }

    /// Applies changes that add or remove at most one voter (§4.1).
    pub fn simple(&self, changes: &[Change]) -> Result<Config, Refused> {
        if self.is_joint() {
            return Err(Refused::Joint);
        }
        let next = self.changed(changes)?;
        let (old, new) = (&self.voters, &next.voters);
        let gone = old.iter().filter(|server| !new.contains(*server)).count();
        let come = new.iter().filter(|server| !old.contains(*server)).count();
        if gone + come > 1 { Err(Refused::SeveralVoters) } else { Ok(next) }
    }

    /// Applies `changes` and returns the joint configuration C<sub>old,new</sub>, which holds both the old and the new
    /// voters (§4.3).
    pub fn enter_joint(&self, changes: &[Change], auto_leave: bool) -> Result<Config, Refused> {
        match () {
            () if self.is_joint() => Err(Refused::Joint),
            () if self.voters.is_empty() => Err(Refused::NoVoters),
            () => Config { outgoing: self.voters.clone(), auto_leave, ..self.clone() }.changed(changes),
        }
    }

    /// C<sub>new</sub>: the configuration after a joint one (§4.3).
    pub fn leave_joint(&self) -> Result<Config, Refused> {
        if !self.is_joint() {
            return Err(Refused::NotJoint);
        }
        let learners = self.learners.iter().chain(&self.learners_next).copied().collect();
        Ok(Config { voters: self.voters.clone(), learners, ..Config::default() })
    }

    fn changed(&self, changes: &[Change]) -> Result<Config, Refused> {
        let mut next = self.clone();
        for &change in changes {
            match change {
                Change::AddServer(server) => {
                    next.remove(server);
                    next.voters.insert(server);
                }
                Change::AddLearner(server) => {
                    next.remove(server);
                    // A server that still votes in the old half cannot be a learner yet.
                    let is_voter = next.outgoing.contains(&server);
                    let learners = if is_voter { &mut next.learners_next } else { &mut next.learners };
                    learners.insert(server);
                }
                Change::RemoveServer(server) => next.remove(server),
            }
        }
        if next.voters.is_empty() { Err(Refused::NoVoters) } else { Ok(next) }
    }

    fn remove(&mut self, server: NodeId) {
        for group in [&mut self.voters, &mut self.learners, &mut self.learners_next] {
            group.remove(&server);
        }
    }
}

impl fmt::Display for Config {
    /// Formats as `A B C`. A joint configuration is `A B C → B C D`, and one with a learner is `A B C (D learns)`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let list = |group: &Set<NodeId>| group.iter().map(NodeId::to_string).collect::<Vec<_>>().join(" ");
        if self.is_joint() {
            write!(f, "{} → ", list(&self.outgoing))?;
        }
        f.write_str(&list(&self.voters))?;
        let learners: Set<NodeId> = self.learners.iter().chain(&self.learners_next).copied().collect();
        match learners.len() {
            0 => Ok(()),
            1 => write!(f, " ({} learns)", list(&learners)),
            _ => write!(f, " ({} learn)", list(&learners)),
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Changes {
    /// Applied in order.
    pub changes: Vec<Change>,
    /// Whether the cluster enters a joint configuration and stays there until `leave-joint`.
    pub stays_joint: bool,
}

impl Changes {
    /// Parses one or more of `add-server D`, `add-learner D` and `remove-server A`. The prefix `joint` sets
    /// `stays_joint`.
    pub(crate) fn of_words(words: &[&str]) -> Option<Changes> {
        let (stays_joint, words) = match words {
            ["joint", words @ ..] => (true, words),
            words => (false, words),
        };
        let changes = words.chunks(2).map(|pair| {
            let [what, who] = pair else { return None };
            let server = who.parse().ok().filter(|server: &NodeId| !server.is_client())?;
            match *what {
                "add-server" => Some(Change::AddServer(server)),
                "add-learner" => Some(Change::AddLearner(server)),
                "remove-server" => Some(Change::RemoveServer(server)),
                _ => None,
            }
        });
        let changes: Vec<Change> = changes.collect::<Option<_>>()?;
        (!changes.is_empty()).then_some(Changes { changes, stays_joint })
    }

    /// Applies the changes to `config`. The result is a joint configuration if more than one voter changes or
    /// `stays_joint` is set.
    pub fn after(&self, config: &Config) -> Result<Config, Refused> {
        if self.stays_joint {
            return config.enter_joint(&self.changes, false);
        }
        match config.simple(&self.changes) {
            Err(Refused::SeveralVoters) => config.enter_joint(&self.changes, true),
            next => next,
        }
    }

    /// The short form shown in a log entry: `+D −A`.
    pub(crate) fn short(&self) -> String {
        let short = |change: &Change| match change {
            Change::AddServer(server) => format!("+{server}"),
            Change::AddLearner(server) => format!("+({server})"),
            Change::RemoveServer(server) => format!("−{server}"),
        };
        self.changes.iter().map(short).collect::<Vec<_>>().join(" ")
    }

    pub fn servers(&self) -> impl Iterator<Item = NodeId> {
        self.changes.iter().map(|change| match *change {
            Change::AddServer(server) | Change::AddLearner(server) | Change::RemoveServer(server) => server,
        })
    }
}

impl fmt::Display for Changes {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let joint = self.stays_joint.then(|| "joint".to_owned());
        let words = self.changes.iter().map(|change| match change {
            Change::AddServer(server) => format!("add-server {server}"),
            Change::AddLearner(server) => format!("add-learner {server}"),
            Change::RemoveServer(server) => format!("remove-server {server}"),
        });
        f.write_str(&joint.into_iter().chain(words).collect::<Vec<_>>().join(" "))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn changes_are_written_as_they_read() {
        let read = |text: &str| Changes::of_words(&text.split(' ').collect::<Vec<_>>());
        for text in ["add-server D", "add-learner D", "remove-server A add-server D", "joint add-server D"] {
            assert_eq!(read(text).unwrap().to_string(), text);
        }
        for text in ["", "add-server", "joint", "add-server c1", "add-server D remove-server", "drop A"] {
            assert_eq!(read(text), None, "{text}");
        }
    }

    #[test]
    fn one_voter_changes_at_once_and_several_by_a_joint_configuration() {
        let config = Config::of([0, 1, 2].map(NodeId::server));
        let after = |text: &str| {
            let changes = Changes::of_words(&text.split(' ').collect::<Vec<_>>()).unwrap();
            changes.after(&config).map(|config| config.to_string())
        };
        assert_eq!(after("add-server D").unwrap(), "A B C D");
        assert_eq!(after("add-learner D").unwrap(), "A B C (D learns)");
        assert_eq!(after("remove-server A add-server D").unwrap(), "A B C → B C D");
        assert_eq!(after("joint remove-server A").unwrap(), "A B C → B C");
        assert_eq!(after("remove-server A remove-server B remove-server C"), Err(Refused::NoVoters));
    }
}
