//! The deterministic core of Lightcone: `run = simulate(scenario)` is a pure function, natively and in wasm.
//!
//! A [`scenario::Scenario`] holds everything that determines a run. A [`run::Run`] executes it and records a trace. A
//! [`session::Session`] is a run with the protocol's type erased, for viewers. Read `protocol/mod.rs` first, for the
//! trait that protocols implement, and then `engine/mod.rs`, for the event loop.
//!
//! ```
//! use lightcone_sim::ids::{EventId, NodeId, Nodes};
//! use lightcone_sim::protocol::{Ctx, Event, Protocol};
//! use lightcone_sim::{run::Run, scenario::Scenario, time::Ns};
//!
//! const A: NodeId = NodeId::server(0);
//! const B: NodeId = NodeId::server(1);
//!
//! struct Hello;
//!
//! impl Protocol for Hello {
//!     type Params = std::collections::BTreeMap<String, u64>;
//!     type State = ();
//!     type Stable = ();
//!     type Msg = &'static str;
//!     type Timer = ();
//!     type Op = String;
//!     type Ret = String;
//!     const NAME: &'static str = "hello";
//!     const TITLE: &'static str = "Hello";
//!     const SUMMARY: &'static str = "A greets B.";
//!
//!     fn new(_: Self::Params, _: Nodes) -> Result<Hello, String> {
//!         Ok(Hello)
//!     }
//!
//!     fn boot(&self, ctx: &mut Ctx<'_, Self>) {
//!         if ctx.me() == A {
//!             ctx.send(B, "hello");
//!         }
//!     }
//!
//!     fn on(&self, _: &mut (), _: Event<'_, Self>, _: &mut Ctx<'_, Self>) {}
//! }
//!
//! let mut run = Run::<Hello>::start(Scenario::new("hello", 2)).unwrap();
//! run.run_until(Ns::s(1), u64::MAX);
//!
//! // A's boot is concurrent with B's boot, and happens before B receives the message.
//! let event = |node, index| EventId { node, index };
//! assert!(run.trace().concurrent(event(A, 1), event(B, 1)));
//! assert!(run.trace().happens_before(event(A, 1), event(B, 2)));
//! ```

pub mod ask;
pub mod base;
pub mod causality;
pub mod clock;
mod compat;
mod engine;
pub mod exploration;
pub mod measured;
mod network;
#[cfg(feature = "planted")]
pub mod planted;
pub mod protocol;
pub mod recorded;
pub mod rules;
pub mod run;
pub mod runaway;
pub mod scenario;
pub mod session;
pub mod skew;
#[cfg(feature = "planted")]
#[doc(hidden)]
pub mod skipped;
pub mod story;
pub mod trace;
pub mod why;
pub mod words;

// Import these modules by their short paths, such as `lightcone_sim::ids`. The longer paths work, but our code does not
// use them.
pub use base::{chance, decimal, hash, ids, pauses, sorted, time};
pub use causality::{cone, stamp, vectors};
pub use engine::{Growing, Steered};
pub use exploration::{current, explored, single_step};
pub use network::latency;
pub use protocol::{
    call, fact, given, illustration, layer, monitor, numbers, pictures, program, promise, registry, stretch,
};
pub use run::Cursor;
pub use scenario::{faults, validate};
pub use trace::{compare, landmarks, order};

#[doc(hidden)]
pub use compat::{alone, here};

use network::rewrite;
use scenario::{entry, plan, workload};
