//! Aliases for names from earlier releases, kept for compatibility. Lightcone itself does not use them.
//!
//! Each submodule holds old names, which the crate's module of the same name re-exports.

use crate::ids::{EventId, MsgId, NodeId};
use crate::order::Key;
use crate::story::Story;
use crate::trace::Trace;
use crate::vectors::Pasts;
pub use crate::{current as here, single_step as alone};

pub mod causality {
    pub use crate::causality::logical as ghost;
}

pub mod recorded {
    pub use crate::recorded::LoggedEvent as Told;
}

pub mod scenario {
    pub use crate::scenario::KINDS as DEEDS;
}

pub mod single_step {
    pub use crate::single_step::{StepResult as Done, Trigger as Told};
}

pub mod logical {
    pub use crate::causality::logical::LogicalClocks as Ghosts;
}

pub mod current {
    pub use crate::current::GlobalState as Here;
}

pub mod layer {
    pub use crate::layer::{InnerEffect as Done, LayerParams as Beside};
}

pub mod numbers {
    pub use crate::numbers::CallResult as Outcome;
}

pub mod faults {
    pub use crate::faults::RandomFaultKind as What;
}

pub mod session {
    pub use crate::session::{EventExplanation as Explained, PendingItem as PendingWhat};
}

pub mod compare {
    pub use crate::compare::Divergence as Parting;
}

impl Trace {
    #[doc(hidden)]
    pub fn heard(&self, id: EventId, of: NodeId) -> u32 {
        self.vector_entry(id, of)
    }

    #[doc(hidden)]
    pub fn heard_at(&self, id: EventId) -> impl Iterator<Item = MsgId> + '_ {
        self.received_at(id)
    }

    /// The same as [`Trace::plain_beats`].
    pub fn notable(&self) -> Vec<Key> {
        self.plain_beats()
    }
}

impl Story {
    /// The same as [`Story::main_beats`].
    pub fn stops(&self) -> Vec<Key> {
        self.main_beats()
    }
}

impl Pasts {
    #[doc(hidden)]
    pub fn heard(&self, event: (usize, u32), of: usize) -> u32 {
        self.vector_entry(event, of)
    }
}
