//! Consistency checkers: find an order that explains a client history, or show why none exists.
//!
//! A [`History`] records the invocations and responses of clients. [`runs`] extracts one from a simulated run, and
//! [`read`] parses one from a file. [`judge()`] checks it against each requested [`Model`] and returns a [`Verdict`]:
//! the model holds, it is violated (with the operations that show it), or the [`Budget`] ran out. Read `history.rs`
//! first, then `judge.rs`.
//!
//! ```
//! use lightcone_check::{Data, Model, Question, judge, read};
//!
//! // Client 1 reads the initial value after client 0's write has completed.
//! let text = "
//!     {:process 0, :type :invoke, :f :write, :value 1}
//!     {:process 0, :type :ok, :f :write, :value 1}
//!     {:process 1, :type :invoke, :f :read, :value nil}
//!     {:process 1, :type :ok, :f :read, :value nil}";
//! let history = read::history(text.as_bytes(), None)?;
//! let models = vec![Model::Linearizable, Model::Sequential];
//! let report = judge(&history, &Question { models, ..Question::all(Data::Register) })?;
//!
//! // The stale read is not linearizable, but it is sequentially consistent.
//! assert_eq!(report.verdicts[0].1.holds(), Some(false));
//! assert_eq!(report.verdicts[1].1.holds(), Some(true));
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! | module | checks |
//! |---|---|
//! | [`linear`] | linearizability and sequential consistency, for any sequential type |
//! | [`memory`] | causal models, PRAM and session guarantees, for registers |
//! | [`transactions`] | isolation levels by Adya's phenomena, for list-append and read-write registers |
//! | [`workloads`] | workloads with their own validity rule, such as counters, banks and sets |
//! | [`assumptions`] | whether a verdict rests on something that the history does not say |

pub mod assumptions;
pub mod availability;
mod history;
pub mod linear;
pub mod map;
pub mod memory;
mod model;
pub mod read;
pub mod runs;
pub mod staleness;
pub mod transactions;
mod verdict;
pub mod workloads;
pub mod write;

mod judge;
mod objects;
mod value;

pub use history::{CAS_MISMATCH, History, OpStatus, Operation};
pub use judge::{BadHistory, Budget, Question, Report, judge};
pub use model::{Data, Model, UnknownName};
pub use verdict::{Edge, Evidence, Point, Relation, Verdict};
