//! The `exercise` block. The crate `lightcone-class` makes the exercises.

use std::fmt;
use std::ops::RangeInclusive;
use std::str::FromStr;

use serde::{Deserialize, Serialize};

use crate::error::instead;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum ExerciseKind {
    Lamport,
    Vector,
    Concurrent,
    Cut,
    Linearizable,
}

impl ExerciseKind {
    pub const ALL: [Self; 5] = [Self::Lamport, Self::Vector, Self::Concurrent, Self::Cut, Self::Linearizable];

    pub fn name(self) -> &'static str {
        ["lamport", "vector", "concurrent", "cut", "linearizable"][self as usize]
    }

    pub fn title(self) -> &'static str {
        ["Lamport clocks", "Vector clocks", "Concurrent events", "Consistent cuts", "Linearizability"]
            [self as usize]
    }
}

impl fmt::Display for ExerciseKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

impl FromStr for ExerciseKind {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let found = Self::ALL.into_iter().find(|kind| kind.name().eq_ignore_ascii_case(text));
        found.ok_or_else(|| {
            format!("there is no exercise `{text}`: {}", instead(text, Self::ALL.map(Self::name)))
        })
    }
}

/// A kind of exercise on a protocol. Its cases stand in `crates/class/cases`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(transparent)]
pub struct Topic {
    name: &'static str,
    #[serde(skip)]
    title: &'static str,
}

impl Topic {
    pub const ALL: &[Topic] = &[
        Topic { name: "raft-vote", title: "Raft: voting" },
        Topic { name: "raft-term", title: "Raft: terms and roles" },
        Topic { name: "raft-append", title: "Raft: appending" },
        Topic { name: "raft-commit", title: "Raft: committing" },
        Topic { name: "raft-elect", title: "Raft: who can be elected" },
        Topic { name: "raft-safe", title: "Raft: safe entries" },
        Topic { name: "raft-occur", title: "Raft: possible logs" },
        Topic { name: "raft-winner", title: "Raft: could the leader have won?" },
        Topic { name: "paxos-acceptor", title: "Paxos: the acceptor" },
        Topic { name: "paxos-propose", title: "Paxos: the proposer" },
        Topic { name: "paxos-chosen", title: "Paxos: what is chosen" },
        Topic { name: "paxos-race", title: "Paxos: racing ballots" },
        Topic { name: "2pc-vote", title: "2PC: votes and decision" },
        Topic { name: "2pc-timeout", title: "2PC: timeouts" },
        Topic { name: "2pc-restart", title: "2PC: restarts" },
        Topic { name: "2pc-may", title: "2PC: who may decide" },
    ];

    pub fn name(self) -> &'static str {
        self.name
    }

    pub fn title(self) -> &'static str {
        self.title
    }

    pub fn protocol(self) -> &'static str {
        self.name.split('-').next().unwrap_or_default()
    }
}

/// An exercise's kind and size, or its topic. Each seed generates a different exercise.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct Practice {
    kind: ExerciseKind,
    size: u32,
    #[serde(skip_serializing_if = "Option::is_none")]
    topic: Option<Topic>,
}

impl From<Topic> for Practice {
    fn from(topic: Topic) -> Practice {
        Practice { kind: ExerciseKind::Lamport, size: Practice::USUAL_SIZE, topic: Some(topic) }
    }
}

impl Practice {
    const SIZES: RangeInclusive<u32> = 3..=8;
    const USUAL_SIZE: u32 = 4;

    /// Checks the size, which counts messages or a history's operations.
    pub fn new(kind: ExerciseKind, size: Option<u32>) -> Result<Practice, String> {
        let size = size.unwrap_or(Self::USUAL_SIZE);
        if !Self::SIZES.contains(&size) {
            return Err(format!(
                "an exercise's size is from {} to {}, not {size}",
                Self::SIZES.start(),
                Self::SIZES.end()
            ));
        }
        Ok(Practice { kind, size, topic: None })
    }

    /// Every topic, and then every kind of sketch in its usual size.
    pub fn all() -> impl Iterator<Item = Practice> + Clone {
        let sketches = ExerciseKind::ALL.map(|kind| Practice { kind, size: Self::USUAL_SIZE, topic: None });
        Topic::ALL.iter().map(|&topic| topic.into()).chain(sketches)
    }

    /// Takes the name of a kind or of a topic.
    pub fn named(name: &str, size: Option<u32>) -> Result<Practice, String> {
        let found = Practice::all().find(|it| it.name().eq_ignore_ascii_case(name)).ok_or_else(|| {
            format!("there is no exercise `{name}`: {}", instead(name, Practice::all().map(Practice::name)))
        })?;
        match (found.topic, size) {
            (None, _) => Practice::new(found.kind, size),
            (Some(_), None) => Ok(found),
            (Some(_), Some(_)) => Err(format!("`{name}` has no size: it is always one question")),
        }
    }

    pub fn name(self) -> &'static str {
        self.topic.map_or(self.kind.name(), Topic::name)
    }

    pub fn title(self) -> &'static str {
        self.topic.map_or(self.kind.title(), Topic::title)
    }

    pub fn topic(self) -> Option<Topic> {
        self.topic
    }

    /// The kind of sketch. It means nothing if there is a [topic](Practice::topic).
    pub fn kind(self) -> ExerciseKind {
        self.kind
    }

    pub fn size(self) -> u32 {
        self.size
    }
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct ExerciseBlock {
    pub kind: String,
    pub size: Option<u32>,
}
