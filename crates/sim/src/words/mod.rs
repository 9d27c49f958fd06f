//! Puts events and moments into words, for the page, pictures, decks and the command line.
//!
//! | length | function | example |
//! |---|---|---|
//! | short | [`title`] | `C got vote? 2 from A` |
//! | | [`tooltip`] | `C:4: C got vote? 2 from A, at 210 ms` |
//! | a sentence | [`sentence`] | `C got vote? 2 from A; sends no to A` |
//! | | [`decision`] | `C refuses A its vote: A's log is behind.` |
//! | in full | [`caption`] | `0.210 s: C refuses A its vote: A's log is behind.` |
//! | | [`spoken`] | `C got vote? 2 from A, at 210 ms, follower 2. Sends no to A. Event C:4` |
//!
//! Each form is built from the trace's records. The wording may change between releases, so do not parse it.

mod full;
mod names;
mod sentences;
mod short;

pub(crate) use self::full::outcome_caption;
pub(crate) use self::full::{abridged, dated, sentences, step, with_full_stop};
pub use self::full::{caption, reasons, refusal, spoken};
pub use self::names::{Names, clock, list, moment, name, percent};
pub use self::sentences::{call, decision, is_blank, sentence};
pub use self::short::{earliness, title, tooltip};
