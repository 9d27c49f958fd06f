//! The kinds of script entries. Each module declares its kinds with `declare!` and implements [`Kind`] for them. Related kinds
//! share a module. The declarations are expanded here, so the names in them come from the imports of this file.

#[macro_use]
mod declare;
mod field;
mod kind;

use serde::ser::{Serialize, SerializeMap, Serializer};
use serde_json::Value;

use self::declare::KindSchema;
use self::field::{Field, Limit, Site};
use self::kind::{Kind, ending};
pub use self::kind::{Offer, Target, Words};
use crate::clock::{MAX_DRIFT_PPM, MIN_DRIFT_PPM};
use crate::ids::{EventId, MsgId, TimerId, excerpt};
use crate::scenario::entry::{Fields, Read};
use crate::scenario::{How, Latency};
use crate::validate::BadScenario;
use crate::{NodeId, Ns};

// The variants of `Action` have this order. Add a new module at the end.
kinds! {
    mod crash;
    mod pause;
    mod slow;
    mod slow_disk;
    mod link;
    mod message;
    mod byzantine;
    mod timer;
    mod clock;
    mod op;
    mod watch;
    mod end_faults;
    mod load;
}
