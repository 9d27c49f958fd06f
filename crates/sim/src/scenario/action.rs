//! Values and shorthands for script entries. The entries themselves are declared in [`super::kinds`].

use serde::{Deserialize, Serialize};

use super::Action;
use crate::ids::NodeId;

/// In which way a node is byzantine.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum How {
    /// It says one thing to the first half of its peers and another to the second half.
    Equivocate,
    /// It lies about one number.
    Lie,
    /// What it sends never leaves.
    Silent,
    /// Beside each message it sends again what it sent to the same node before.
    Replay,
    /// In no way any more: all that it was made before ends.
    Honest,
}

impl How {
    /// All of them.
    pub const ALL: [How; 5] = [How::Equivocate, How::Lie, How::Silent, How::Replay, How::Honest];

    /// Its name in scripts.
    pub const fn name(self) -> &'static str {
        match self {
            How::Equivocate => "equivocate",
            How::Lie => "lie",
            How::Silent => "silent",
            How::Replay => "replay",
            How::Honest => "honest",
        }
    }
}

impl Action {
    /// A clock is set ahead or back, at once, or made to run fast or slow.
    pub fn clock(node: NodeId, offset: Option<i64>, drift_ppm: Option<i64>) -> Action {
        Action::Clock {
            node,
            offset,
            over: None,
            drift_ppm,
            rate_ppm: None,
            uncertainty: None,
            uncertainty_ppm: None,
        }
    }
}
