//! Searches the state space incrementally: breadth first, depth first, or by random walks.

mod any;
mod back;
mod exploration;
mod fingerprints;
mod growth;
mod level;
mod packed;
#[cfg(not(target_family = "wasm"))]
mod parallel;
mod visited;
mod walk;

use lightcone_sim::exploration::explored::Explored;

pub use self::any::AnySearch;
use self::exploration::Exploration;
pub use self::growth::Growth;
use crate::choice::Choice;
use crate::space::{Space, TooBig};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Limits {
    pub states: u64,
    /// The approximate memory limit.
    pub bytes: u64,
    /// The maximum depth. States at this depth are checked but not expanded.
    pub depth: u32,
}

impl Default for Limits {
    fn default() -> Limits {
        Limits { states: u64::MAX, bytes: u64::MAX, depth: u32::MAX }
    }
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Order {
    /// Finds a shortest counterexample.
    #[default]
    Breadth,
    /// With a depth limit, a state that is first reached at the limit is not expanded, even if it also has a shorter
    /// path.
    Depth,
    /// Random walks from an initial state, each of at most [`Limits::depth`] states (by default 1,000). Walks can
    /// find violations, but never prove their absence.
    Random { walks: u64, seed: u64 },
}

/// The maximum number of states in a random walk if no depth limit is set.
pub(crate) const WALK: u32 = 1_000;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Strategy {
    pub order: Order,
    /// Enables symmetry reduction: states that differ only by a permutation of interchangeable nodes count as one.
    pub symmetry: bool,
    /// Enables partial-order reduction: commuting actions are not tried in every order. Random walks ignore this.
    pub por: bool,
    /// The number of threads; 0 or 1 uses the caller's thread. Does not affect the results. Applies only to
    /// breadth-first search without reductions, and not in WebAssembly.
    pub threads: u16,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Progress {
    More,
    /// All states were explored.
    All,
    Broken,
    Limit,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Counterexample {
    pub property: &'static str,
    /// A one-sentence description of the violation.
    pub text: String,
    /// The index of the initial state.
    pub start: usize,
    pub path: Vec<Choice>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Report {
    pub distinct: u64,
    /// The number of visited states, counting all symmetric permutations of each. Equals `distinct` without symmetry
    /// reduction.
    pub stand_for: u64,
    /// The number of states generated, including initial states and duplicates.
    pub generated: u64,
    /// The greatest depth reached, where initial states have depth 1. Only breadth-first search measures it along
    /// shortest paths.
    pub depth: u32,
    /// The number of states visited but not yet expanded.
    pub frontier: u64,
    pub bytes: u64,
    pub finished: bool,
    pub found: Option<Counterexample>,
    /// Each checked [`Explored::SOMETIMES`] property, and whether a visited state satisfied it. One that a finished
    /// search never satisfied counts as a failure: see [`Report::never`].
    pub sometimes: Vec<(&'static str, bool)>,
}

impl Report {
    /// Returns the `sometimes` properties that no state satisfies. Empty unless the search has finished.
    pub fn never(&self) -> impl Iterator<Item = &'static str> {
        let never = self.sometimes.iter().filter(|(_, is_so)| self.finished && !is_so);
        never.map(|(name, _)| *name)
    }

    /// Returns an upper bound on the probability of a fingerprint collision: the number of state pairs divided by 2^64.
    pub fn collision_bound(&self) -> f64 {
        let states = self.distinct as f64;
        states * (states - 1.0).max(0.0) / 2.0 / 2_f64.powi(64)
    }
}

/// An incremental search of a protocol's state space. Call `run` until it no longer returns `Progress::More`.
pub struct Search<P: Explored> {
    space: Space<P>,
    exploration: Exploration,
}

impl<P: Explored> Search<P> {
    /// Creates a breadth-first search without reductions.
    pub fn new(mut space: Space<P>, limits: Limits) -> Search<P> {
        let exploration = Exploration::new(space.states_mut(), limits, Strategy::default());
        Search { space, exploration }
    }

    /// Creates a search with the given strategy. Fails if symmetry reduction is requested but does not apply.
    pub fn with(mut space: Space<P>, limits: Limits, strategy: Strategy) -> Result<Search<P>, TooBig> {
        if strategy.symmetry {
            space.states_mut().use_symmetry()?;
        }
        let exploration = Exploration::new(space.states_mut(), limits, strategy);
        Ok(Search { space, exploration })
    }

    /// Expands at most `states` states.
    pub fn run(&mut self, states: u64) -> Result<Progress, TooBig> {
        self.exploration.run(self.space.states_mut(), states)
    }

    pub fn report(&self) -> Report {
        self.exploration.report(self.space.states())
    }

    /// Returns the parts of the state that keep growing, worst first. These explain why a search may never finish.
    pub fn growing(&self) -> Vec<Growth> {
        self.exploration.growing(self.space.states())
    }

    pub fn space_mut(&mut self) -> &mut Space<P> {
        &mut self.space
    }

    pub fn space(&self) -> &Space<P> {
        &self.space
    }
}
