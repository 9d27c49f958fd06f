//! Messages and requests.

use std::fmt;
use std::str::FromStr;

use lightcone_sim::NodeId;
use lightcone_sim::causality::stamp::itc::Stamp;
use lightcone_sim::causality::stamp::version::VersionVector;
use lightcone_sim::ids::OpId;

/// Identifies a process. The node is not enough, because it can host several processes in turn.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Process {
    pub node: NodeId,
    /// The ID transfer that started the process. `None` for the initial process.
    pub birth: Option<Gift>,
}

impl fmt::Display for Process {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.birth {
            None => write!(f, "{}", self.node),
            Some(gift) => write!(f, "{}({}{})", self.node, gift.from, gift.number),
        }
    }
}

/// Identifies a transfer of part of the ID interval, by a fork or a retirement.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Gift {
    pub from: NodeId,
    /// The sender's sequence number, from 1.
    pub number: u32,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Knowledge {
    pub stamp: Stamp,
    /// An exact vector clock, against which the monitor checks `stamp`. It does not affect the protocol.
    pub vector: VersionVector<Process>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Msg {
    Do {
        id: OpId,
        op: Op,
    },
    Answer {
        id: OpId,
        ret: Ret,
        /// The node that the operation transferred an ID to, if any.
        heir: Option<NodeId>,
        /// Whether the sender hosts a process after the operation.
        alive: bool,
    },
    /// Shares the sender's causal knowledge. The stamp is anonymous: it carries no part of the sender's ID.
    Tell(Knowledge),
    /// Transfers an ID along with the sender's knowledge: a fork or a retirement.
    Give {
        gift: Gift,
        knowledge: Knowledge,
        /// True for a retirement, false for a fork.
        whole: bool,
    },
}

/// A client operation. A target of `None` is picked at random.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Op {
    /// Records a local event.
    Work,
    /// Sends the process's knowledge to the target.
    Tell(Option<NodeId>),
    /// Gives half of the ID to the target, which starts a process if it has none.
    Fork(Option<NodeId>),
    /// Ends the process and gives its whole ID to the target.
    Retire(Option<NodeId>),
}

impl Op {
    fn parts(&self) -> (&'static str, Option<NodeId>) {
        match self {
            Op::Work => ("work", None),
            Op::Tell(to) => ("tell", *to),
            Op::Fork(to) => ("fork", *to),
            Op::Retire(to) => ("retire", *to),
        }
    }
}

impl fmt::Display for Op {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.parts() {
            (name, None) => f.write_str(name),
            (name, Some(to)) => write!(f, "{name} {to}"),
        }
    }
}

impl FromStr for Op {
    type Err = String;

    fn from_str(text: &str) -> Result<Op, String> {
        let words: Vec<&str> = text.split_whitespace().collect();
        let to = |name: &str| match name.parse::<NodeId>() {
            Ok(node) if node.is_client() => Err(format!("{node} is a client: processes live on servers")),
            Ok(node) => Ok(Some(node)),
            Err(bad) => Err(bad.to_string()),
        };
        match words[..] {
            ["work"] => Ok(Op::Work),
            ["tell"] => Ok(Op::Tell(None)),
            ["fork"] => Ok(Op::Fork(None)),
            ["retire"] => Ok(Op::Retire(None)),
            ["tell", name] => Ok(Op::Tell(to(name)?)),
            ["fork", name] => Ok(Op::Fork(to(name)?)),
            ["retire", name] => Ok(Op::Retire(to(name)?)),
            _ => {
                Err("write `work`, `tell B`, `fork B` or `retire B`; without a name, one is picked"
                    .to_owned())
            }
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Ret {
    /// The process's stamp after the operation.
    Stamp(Stamp),
    Ended,
    Refused(&'static str),
}

impl fmt::Display for Ret {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Ret::Stamp(stamp) => fmt::Display::fmt(stamp, f),
            Ret::Ended => f.write_str("ended"),
            Ret::Refused(why) => f.write_str(why),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn operations_read_back() {
        for text in ["work", "tell", "tell B", "fork", "fork C", "retire", "retire A"] {
            assert_eq!(text.parse::<Op>().unwrap().to_string(), text);
        }
        for text in ["", "work B", "fork c1", "fork b", "fork B C", "sleep"] {
            assert!(text.parse::<Op>().is_err(), "{text}");
        }
    }
}
