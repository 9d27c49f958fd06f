//! Search in the events of a run or of a log.
//!
//! A [`Query`] is read from what a person writes, and says at once what is wrong with it and where. An [`Index`] holds the text of
//! all events, so that the next letter costs one look through it.
//!
//! | | finds events |
//! |---|---|
//! | `lease lost` | with both words in what happened, in a message that was sent, or in an attribute |
//! | `"lost lease"` | with this text |
//! | `host:a2`, `host:a2,a3` | of these hosts |
//! | `kind:message` | of a kind, as the table of events has it |
//! | `after:12s`, `before:15s` | from a time on, or before it |
//! | `longer:200ms`, `shorter:1ms` | that took longer or less: spans, and clients' calls |
//! | `is:error`, `is:lost`, `is:request`, `is:slowest` | that failed, lost a message, or begin a request |
//! | `-word`, `-host:a2` | without that |
//! | `vote? -> host:b granted` | that a message joins: the first sent it, and the second heard it |
//! | `crash => is:lost` | of which the first happened before the second: it can have caused it |
//! | `pattern:a>b,b,b>a` | in a [`Motif`]: a host sends to another, which has a local event and answers |

mod index;
mod motif;
mod occurrences;
mod pattern;
mod query;

pub use self::index::{Index, Matches};
pub use self::motif::{Item, LANES, MAX_ITEMS, Motif};
pub use self::query::{BadQuery, PATTERN_KEY, Query, Trait};
