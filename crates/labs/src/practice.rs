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

/// An exercise's kind and size. Each seed generates a different exercise.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct Practice {
    kind: ExerciseKind,
    size: u32,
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
        Ok(Practice { kind, size })
    }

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
    pub kind: ExerciseKind,
    pub size: Option<u32>,
}
