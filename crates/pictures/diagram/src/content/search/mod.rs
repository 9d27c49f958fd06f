//! Search in the events of a run or of a log.
//!
//! A [`Query`] is parsed from user input, and a parse error gives its position. An [`Index`] holds the text of
//! all events, so a keystroke only needs to scan that text.
//!
//! | | finds events |
//! |---|---|
//! | `lease lost` | with both words in their description, in a sent message, or in an attribute |
//! | `"lost lease"` | with this text |
//! | `host:a2`, `host:a2,a3` | of these hosts |
//! | `kind:message` | of a kind, as named in the event table |
//! | `after:12s`, `before:15s` | from a time on, or before it |
//! | `longer:200ms`, `shorter:1ms` | that took longer or less: spans, and clients' calls |
//! | `is:error`, `is:lost`, `is:request`, `is:slowest` | that failed, lost a message, or begin a request |
//! | `-word`, `-host:a2` | that do not match the term |
//! | `vote? -> host:b granted` | that a message joins: the first sent it, and the second received it |
//! | `crash => is:lost` | where the first causally precedes the second |
//! | `pattern:a>b,b,b>a` | in a [`Motif`]: a host sends to another, which has a local event and answers |

mod index;
mod motif;
mod occurrences;
mod pattern;
mod query;

pub use self::index::{Index, Matches};
pub use self::motif::{Item, LANES, MAX_ITEMS, Motif};
pub use self::query::{BadQuery, PATTERN_KEY, Query};
