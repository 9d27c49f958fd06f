//! Types shared by the atomic commit protocols: votes, decisions and client operations.

use std::fmt;
use std::str::FromStr;

use itertools::Itertools;
use lightcone_sim::NodeId;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Vote {
    /// A promise that the participant can commit, even after a crash.
    Yes,
    No,
}

impl fmt::Display for Vote {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Vote::Yes => "yes",
            Vote::No => "no",
        })
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Decision {
    Commit,
    Abort,
}

impl fmt::Display for Decision {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Decision::Commit => "commit",
            Decision::Abort => "abort",
        })
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Op {
    /// Runs a transaction in which the participants in `no` vote no.
    Run { no: Vec<NodeId> },
}

impl fmt::Display for Op {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Op::Run { no } = self;
        if no.is_empty() {
            return f.write_str("run");
        }
        write!(f, "run no={}", no.iter().join(","))
    }
}

impl FromStr for Op {
    type Err = String;

    fn from_str(text: &str) -> Result<Op, String> {
        let bad = || "write `run`, or `run no=B,C` with the participants that vote no".to_owned();
        let rest = text.trim().strip_prefix("run").ok_or_else(bad)?;
        if rest.is_empty() {
            return Ok(Op::Run { no: Vec::new() });
        }
        let names =
            rest.strip_prefix(' ').and_then(|rest| rest.trim().strip_prefix("no=")).ok_or_else(bad)?;
        let mut no = Vec::new();
        for name in names.split(',') {
            let node: NodeId =
                name.trim().parse().map_err(|bad: lightcone_sim::ids::BadId| bad.to_string())?;
            if node.is_client() {
                return Err(format!("{node} is a client and has no vote; participants are B, C, …"));
            }
            if !no.contains(&node) {
                no.push(node);
            }
        }
        Ok(Op::Run { no })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn operations_read_back() {
        for text in ["run", "run no=B", "run no=B,C"] {
            assert_eq!(text.parse::<Op>().unwrap().to_string(), text);
        }
        assert_eq!(" run  no=B, C,B".parse::<Op>().unwrap().to_string(), "run no=B,C");
        for text in ["", "walk", "running", "run no", "run no=", "run no=c1", "run no=b", "run B"] {
            assert!(text.parse::<Op>().is_err(), "{text}");
        }
    }
}
