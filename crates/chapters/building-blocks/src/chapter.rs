//! Registers a chapter's protocols.
//!
//! By default their code is linked into the program. With the feature `split`, each protocol is a separate WebAssembly
//! chunk, which the page fetches before the protocol's first run. Names and titles are available without a fetch.

use std::fmt;
use std::future::Future;
use std::pin::Pin;

use lightcone_sim::ProtocolEntry;

use crate::model::{Model, Searched};

/// Lists a chapter's protocols, one a line:
///
/// ```text
/// run_gossip: gossip::Gossip,
/// run_paxos + connections: paxos::Paxos => explored,
/// ```
///
/// A line begins with the name of the protocol's chunk, which is `run_` and the protocol's name. With `+ connections`,
/// a scenario may carry its messages over connections. With `=> explored`, `lightcone explore` can search the
/// protocol's model, a small configuration of it ([`Searched`]).
///
/// The crate gets the functions `protocols` and `models`. They are not generic, so each protocol is compiled once, here.
#[macro_export]
macro_rules! chapter {
    ($($chunk:ident $(+ $connections:ident)?: $protocol:ty $(=> $explored:ident)?,)*) => {
        /// The protocols of this chapter, in the order in which they are offered.
        pub fn protocols() -> Vec<$crate::chapter::ChapterEntry> {
            const { &[$($crate::listed!($chunk, $protocol $(, $connections)?)),*] }.to_vec()
        }

        /// The explorer's models of this chapter's protocols.
        pub fn models() -> Vec<$crate::model::Model> {
            vec![$($($crate::chapter::$explored::<$protocol>(),)?)*]
        }
    };
}

#[derive(Clone, Copy, Debug)]
pub struct ChapterEntry {
    /// The registry entry. Holds only names if the code is in a separate chunk.
    pub entry: ProtocolEntry,
    pub chunk: &'static str,
    /// Fetches the chunk and returns the full entry; `None` if the code is linked into the program.
    pub fetch: Option<fn() -> Fetching<&'static ProtocolEntry>>,
}

/// The function that `=> explored` in `chapter!` expands to.
pub const fn explored<P: Searched>() -> Model {
    P::MODEL
}

pub type Fetching<T> = Pin<Box<dyn Future<Output = Result<T, NotFetched>>>>;

/// Fetching a chunk failed. The browser's console shows why. The fetch can be retried.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct NotFetched;

impl fmt::Display for NotFetched {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a part of the page did not come")
    }
}

impl std::error::Error for NotFetched {}

#[cfg(feature = "split")]
pub use wasm_split_helpers;

#[cfg(feature = "split")]
impl From<wasm_split_helpers::SplitLoaderError> for NotFetched {
    fn from(_: wasm_split_helpers::SplitLoaderError) -> NotFetched {
        NotFetched
    }
}

#[cfg(not(feature = "split"))]
#[doc(hidden)]
#[macro_export]
macro_rules! listed {
    ($chunk:ident, $($protocol:tt)*) => {
        $crate::chapter::ChapterEntry { entry: $crate::entry!($($protocol)*), chunk: stringify!($chunk), fetch: None }
    };
}

/// Builds the `ChapterEntry` for one line of `chapter!`. Code reachable only from the function `$chunk` goes into that
/// chunk.
#[cfg(feature = "split")]
#[doc(hidden)]
#[macro_export]
macro_rules! listed {
    ($chunk:ident, $protocol:ty $(, $connections:ident)?) => {{
        use lightcone_sim::{Protocol, ProtocolEntry};
        use $crate::chapter::{ChapterEntry, NotFetched, wasm_split_helpers};

        #[wasm_split_helpers::wasm_split($chunk, fallible, wasm_split_path = wasm_split_helpers)]
        fn $chunk() -> Result<&'static ProtocolEntry, NotFetched> {
            Ok(Box::leak(Box::new($crate::entry!($protocol $(, $connections)?))))
        }

        ChapterEntry {
            entry: ProtocolEntry {
                summary: <$protocol>::SUMMARY,
                ..ProtocolEntry::elsewhere(<$protocol>::NAME, <$protocol>::TITLE, <$protocol>::INFO.chapter)
            },
            chunk: stringify!($chunk),
            fetch: Some(|| Box::pin($chunk())),
        }
    }};
}

/// Builds a protocol's registry entry. With `connections`, the entry runs the protocol over connections if a scenario
/// asks for them.
#[doc(hidden)]
#[macro_export]
macro_rules! entry {
    ($protocol:ty) => {
        lightcone_sim::ProtocolEntry::of::<$protocol>()
    };
    ($protocol:ty, connections) => {
        $crate::or_connected!(ProtocolEntry::of::<$protocol>(), || {
            use $crate::connection::{Connected, OnRequest};
            static CONNECTED: std::sync::OnceLock<ProtocolEntry> = std::sync::OnceLock::new();
            CONNECTED.get_or_init(ProtocolEntry::of::<Connected<$protocol, OnRequest>>)
        })
    };
}

/// Builds an entry that delegates to `$connected` if a scenario asks for connections, and to `$plain` otherwise.
#[doc(hidden)]
#[macro_export]
macro_rules! or_connected {
    ($plain:expr, $connected:expr) => {{
        use lightcone_sim::ProtocolEntry;

        const BOTH: ProtocolEntry = ProtocolEntry { connected: Some($connected), ..$plain };
        ProtocolEntry {
            start: |scenario| (BOTH.carried(&scenario.params).start)(scenario),
            resume: |run, scenario| (BOTH.carried(&scenario.params).resume)(run, scenario),
            check_params: |params, nodes| {
                let carried = params.as_object().map(|params| BOTH.carried(params).check_params);
                carried.unwrap_or(BOTH.check_params)(params, nodes)
            },
            ..BOTH
        }
    }};
}
