//! The course's puzzles, whose texts are in `crates/course/exercises/puzzles`.

use super::{Puzzle, task};

macro_rules! groups {
    ($($group:literal: $($name:literal)*;)*) => {
        &[$($(($group, $name, include_str!(concat!("../../puzzles/", $name, ".moves"))),)*)*]
    };
}

/// The group, the name and the text of each puzzle. Progress, links and assignments hold the names, so they must not
/// change.
const TEXTS: &[(&str, &str, &str)] = groups! {
    "Lost and repeated messages": "left-in-the-dark" "double-work" "attack-at-dawn" "vanished-job" "yes-to-what";
    "Clocks and leases": "last-word" "same-id-twice" "former-holder" "borrowed-time";
    "Replication and quorums": "lost-write" "ask-the-primary" "two-of-four" "two-of-three" "back-in-time";
    "2PC and 3PC": "impatient" "locked-out" "broken-promise" "second-thoughts" "three-phases";
    "Paxos": "tea-and-coffee" "stubborn-proposer" "abandoned-value" "short-memory" "no-progress";
    "Raft": "split-vote" "two-leaders" "stale-read" "generous-voters" "majority-not-enough" "figure-8";
};

/// Each line has a puzzle's name, and a `when:` that it had in an earlier release. Links and files carry a puzzle's
/// text, and must still open as that puzzle.
const FORMER_GOALS: &str = include_str!("former-goals.txt");

/// A puzzle of the ladder.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Rung {
    /// Counted from 1.
    pub number: usize,
    pub group: &'static str,
    pub name: &'static str,
    pub puzzle: Puzzle,
}

pub fn ladder() -> impl Iterator<Item = Rung> {
    let rung =
        |(number, &(group, name, text))| Some(Rung { number, group, name, puzzle: Puzzle::read(text).ok()? });
    (1..).zip(TEXTS).filter_map(rung)
}

impl Rung {
    pub fn named(name: &str) -> Option<Rung> {
        ladder().find(|rung| rung.name == name)
    }

    /// The rung that a puzzle is a copy of, with or without its solution.
    pub fn of(puzzle: &Puzzle) -> Option<Rung> {
        let has_task = |rung: &Rung| {
            let mut goals = rung.former_goals().chain([rung.puzzle.when.as_str()]);
            goals.any(|when| task(&rung.puzzle, when) == task(puzzle, &puzzle.when))
        };
        ladder().find(|rung| rung.puzzle.title == puzzle.title && has_task(rung))
    }

    fn former_goals(&self) -> impl Iterator<Item = &str> {
        FORMER_GOALS.lines().filter_map(|line| line.strip_prefix(self.name)?.strip_prefix(": "))
    }

    pub fn next(&self) -> Option<Rung> {
        ladder().nth(self.number)
    }
}
