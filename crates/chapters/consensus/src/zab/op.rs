//! Client operations: the operations of a store, and `sync`.

use std::fmt;
use std::str::FromStr;

use lightcone_building_blocks::replicated;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Op {
    Store(replicated::Op),
    /// Waits until the client's server has delivered all committed operations.
    Sync,
}

impl fmt::Display for Op {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Op::Store(op) => op.fmt(f),
            Op::Sync => f.write_str("sync"),
        }
    }
}

impl FromStr for Op {
    type Err = String;

    fn from_str(text: &str) -> Result<Op, String> {
        if text.trim() == "sync" {
            return Ok(Op::Sync);
        }
        match text.parse() {
            // Membership changes are not supported here.
            Ok(replicated::Op::Members(_) | replicated::Op::LeaveJoint) => {
                Err("write `get x`, `put x 1`, `append x 1`, `cas x 1 2` or `sync`".to_owned())
            }
            op => op.map(Op::Store),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn operations_are_written_as_they_read() {
        for text in ["get x", "put x 1", "sync"] {
            assert_eq!(text.parse::<Op>().unwrap().to_string(), text);
        }
        for text in ["", "sync x", "remove-server A", "leave-joint"] {
            assert!(text.parse::<Op>().is_err(), "{text}");
        }
    }
}
