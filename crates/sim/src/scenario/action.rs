//! Values and shorthands for script entries. The entries themselves are declared in [`super::kinds`].

use serde::{Deserialize, Serialize};

use crate::{Action, NodeId};

/// A kind of Byzantine behaviour.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum How {
    /// Tells the truth to the first half of its peers, and lies to the second half.
    Equivocate,
    /// Alters one number in its messages.
    Lie,
    /// Drops its outgoing messages.
    Silent,
    /// With each message, resends the previous one to the same receiver.
    Replay,
    /// Ends all earlier Byzantine behaviour.
    Honest,
}

impl How {
    pub const ALL: [How; 5] = [How::Equivocate, How::Lie, How::Silent, How::Replay, How::Honest];

    /// The name used in scripts.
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
