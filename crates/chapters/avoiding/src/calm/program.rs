//! Facts, and what each program concludes from them.

use std::fmt;
use std::str::FromStr;

use ecow::EcoString;
use itertools::Itertools;
use lightcone_sim::sorted::Set;
use serde::{Deserialize, Serialize};

const ROOT: &str = "root";

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Program {
    #[default]
    Reachable,
    Deadlock,
    Garbage,
    Balance,
}

/// An input to a program. Facts are never retracted.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Fact {
    /// One object points to another, or waits for it.
    Link(EcoString, EcoString),
    /// A deposit, or a withdrawal if negative.
    Money(i64),
    /// The client promises to send no more facts.
    Seal,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Op {
    Tell(Fact),
    Read,
}

impl FromStr for Op {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Op, &'static str> {
        let words: Vec<&str> = text.split_whitespace().collect();
        let amount = |text: &str| {
            let amount = text.parse().ok().filter(|amount| (1..=1_000_000_000).contains(amount));
            amount.ok_or("an amount is a whole number from 1 to a billion")
        };
        match words[..] {
            _ if text.len() > 80 => Err("it must be shorter than that"),
            ["link", from, to] => Ok(Op::Tell(Fact::Link(from.into(), to.into()))),
            ["add", money] => Ok(Op::Tell(Fact::Money(amount(money)?))),
            ["take", money] => Ok(Op::Tell(Fact::Money(-amount(money)?))),
            ["seal"] => Ok(Op::Tell(Fact::Seal)),
            ["read"] => Ok(Op::Read),
            _ => Err("it must be `link a b`, `add 100`, `take 80`, `seal` or `read`"),
        }
    }
}

impl fmt::Display for Op {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Op::Tell(Fact::Link(from, to)) => write!(f, "link {from} {to}"),
            Op::Tell(Fact::Money(money)) if *money < 0 => write!(f, "take {}", -money),
            Op::Tell(Fact::Money(money)) => write!(f, "add {money}"),
            Op::Tell(Fact::Seal) => f.write_str("seal"),
            Op::Read => f.write_str("read"),
        }
    }
}

impl fmt::Display for Fact {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Fact::Link(from, to) => write!(f, "{from}→{to}"),
            Fact::Money(money) => write!(f, "{money:+}"),
            Fact::Seal => f.write_str("seal"),
        }
    }
}

impl Program {
    /// Whether more facts can only add conclusions.
    pub(crate) fn is_monotone(self) -> bool {
        matches!(self, Program::Reachable | Program::Deadlock)
    }

    pub(crate) fn conclusions<'a>(self, facts: impl Iterator<Item = &'a Fact>) -> Set<EcoString> {
        let links = facts
            .filter_map(|fact| match fact {
                Fact::Link(from, to) => Some((from, to)),
                _ => None,
            })
            .collect_vec();
        let objects = || links.iter().flat_map(|(from, to)| [*from, *to]).filter(|object| *object != ROOT);
        match self {
            Program::Reachable => reached(ROOT, &links),
            Program::Deadlock => {
                objects().filter(|one| reached(one, &links).contains(*one)).cloned().collect()
            }
            Program::Garbage => {
                let used = reached(ROOT, &links);
                objects().filter(|object| !used.contains(*object)).cloned().collect()
            }
            Program::Balance => Set::new(),
        }
    }
}

/// Returns the objects reachable from `from` over one or more links.
fn reached(from: &str, links: &[(&EcoString, &EcoString)]) -> Set<EcoString> {
    let mut reached: Set<EcoString> = Set::new();
    let mut next = vec![from];
    while let Some(object) = next.pop() {
        for (_, to) in links.iter().filter(|(from, _)| *from == object) {
            if reached.insert((*to).clone()) {
                next.push(to);
            }
        }
    }
    reached
}

#[cfg(test)]
mod tests {
    use super::*;

    fn concluded(program: Program, links: &[(&str, &str)]) -> String {
        let facts: Vec<Fact> =
            links.iter().map(|(from, to)| Fact::Link((*from).into(), (*to).into())).collect();
        program.conclusions(facts.iter()).into_iter().collect::<Vec<_>>().join(" ")
    }

    #[test]
    fn programs_conclude_what_their_names_say() {
        let links = [("root", "a"), ("a", "b"), ("c", "d"), ("d", "c"), ("d", "e")];
        assert_eq!(concluded(Program::Reachable, &links), "a b");
        assert_eq!(concluded(Program::Garbage, &links), "c d e");
        assert_eq!(concluded(Program::Deadlock, &links), "c d");
        assert_eq!(concluded(Program::Balance, &links), "");
    }

    #[test]
    fn only_monotone_programs_keep_every_conclusion_when_facts_are_added() {
        let links = [("a", "b"), ("b", "c"), ("root", "a"), ("c", "a"), ("d", "d"), ("c", "d")];
        for program in [Program::Reachable, Program::Deadlock, Program::Garbage] {
            let all = |count: usize| {
                let facts: Vec<Fact> = links[..count]
                    .iter()
                    .map(|(from, to)| Fact::Link((*from).into(), (*to).into()))
                    .collect();
                program.conclusions(facts.iter())
            };
            let is_kept = (0..links.len()).all(|count| all(count).is_subset(&all(count + 1)));
            assert_eq!(is_kept, program.is_monotone(), "{program:?}");
        }
    }

    #[test]
    fn operations_read_as_they_are_written() {
        for text in ["link root a", "add 100", "take 80", "seal", "read"] {
            assert_eq!(text.parse::<Op>().map(|op| op.to_string()), Ok(text.to_owned()));
        }
        for text in ["link a", "add", "add -5", "take 0", "add x", "free a", ""] {
            assert!(text.parse::<Op>().is_err(), "{text}");
        }
    }
}
