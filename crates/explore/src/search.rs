//! Through all states, a slice at a time: breadth first, depth first, or by random walks.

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

use lightcone_sim::explored::Explored;

pub use self::any::AnySearch;
use self::exploration::Exploration;
pub use self::growth::Growth;
use crate::choice::Choice;
use crate::space::{Space, TooBig};

/// When to give up.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Limits {
    /// After so many states.
    pub states: u64,
    /// After so many bytes.
    pub bytes: u64,
    /// After so many levels: the states at that depth are met and not gone on from.
    pub depth: u32,
}

impl Default for Limits {
    fn default() -> Limits {
        Limits { states: u64::MAX, bytes: u64::MAX, depth: u32::MAX }
    }
}

/// In which order states are gone on from.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Order {
    /// The first that was met first: what is found is among the shortest.
    #[default]
    Breadth,
    /// The last that was met first. A limit of depth cuts off what is met deep down first, even if it also lies nearer.
    Depth,
    /// Random walks from the beginning, each as deep as [`Limits::depth`] says, or [`WALK`] states if that says nothing. They end
    /// with nothing proved.
    Random {
        /// How many.
        walks: u64,
        /// The same seed gives the same walks.
        seed: u64,
    },
}

/// So many states a random walk has at most, if no limit of depth is set.
pub const WALK: u32 = 1_000;

/// How a search goes about it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Strategy {
    /// In which order states are gone on from.
    pub order: Order,
    /// Whether states that differ only in the names of interchangeable nodes are taken for one.
    pub symmetry: bool,
    /// Whether deeds that commute with all else are not tried in every order. Random walks try them all the same.
    pub por: bool,
    /// On how many threads; 0 and 1: on the caller's own. What is reported does not depend on it. It counts breadth first and
    /// without reductions, and where there are threads: not in a page.
    pub threads: u16,
}

/// How far a search has come.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Progress {
    /// There is more to do.
    More,
    /// All states have been gone through.
    All,
    /// Something is broken.
    Broken,
    /// A limit was reached.
    Limit,
}

/// What was found broken, and how to come there.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Counterexample {
    /// The property.
    pub property: &'static str,
    /// What is wrong, in a sentence.
    pub text: String,
    /// Which of the initial states it begins in.
    pub start: usize,
    /// What happens, in order.
    pub path: Vec<Choice>,
}

/// What a search has found out.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Report {
    /// States met that are not the same.
    pub distinct: u64,
    /// How many states these stand for, each for all that are alike: as many as themselves without symmetry.
    pub stand_for: u64,
    /// States met, the initial ones and those met again counted.
    pub generated: u64,
    /// States on the longest of the shortest paths to them, the first counted; on the longest path that was gone if the
    /// search is not breadth first.
    pub depth: u32,
    /// States met and not yet gone on from.
    pub frontier: u64,
    /// About how many bytes are taken.
    pub bytes: u64,
    /// Whether nothing was left to go through.
    pub finished: bool,
    /// What was found.
    pub found: Option<Counterexample>,
    /// Those of [`Explored::SOMETIMES`] that are watched, and whether some state that was met made them true. Where
    /// everything was gone through and one did not come about, that is as good as something broken: see [`Report::never`].
    pub sometimes: Vec<(&'static str, bool)>,
}

impl Report {
    /// What should be so sometimes, and never is: known once everything was gone through.
    pub fn never(&self) -> impl Iterator<Item = &'static str> {
        let never = self.sometimes.iter().filter(|(_, is_so)| self.finished && !is_so);
        never.map(|(name, _)| *name)
    }

    /// How likely it is at most that two states had one fingerprint and were taken for one: the number of pairs, over the
    /// number of fingerprints.
    pub fn collision_bound(&self) -> f64 {
        let states = self.distinct as f64;
        states * (states - 1.0).max(0.0) / 2.0 / 2_f64.powi(64)
    }
}

/// A search under way.
pub struct Search<P: Explored> {
    space: Space<P>,
    exploration: Exploration,
}

impl<P: Explored> Search<P> {
    /// A search breadth first, with no reduction, in which only the initial states have been met.
    pub fn new(mut space: Space<P>, limits: Limits) -> Search<P> {
        let exploration = Exploration::new(space.states_mut(), limits, Strategy::default());
        Search { space, exploration }
    }

    /// A search in which only the initial states have been met; or a sentence on why it cannot go about it so.
    pub fn with(mut space: Space<P>, limits: Limits, strategy: Strategy) -> Result<Search<P>, TooBig> {
        if strategy.symmetry {
            space.states_mut().use_symmetry()?;
        }
        let exploration = Exploration::new(space.states_mut(), limits, strategy);
        Ok(Search { space, exploration })
    }

    /// Goes on from at most so many states.
    pub fn run(&mut self, states: u64) -> Result<Progress, TooBig> {
        self.exploration.run(self.space.states_mut(), states)
    }

    /// What has been found out so far.
    pub fn report(&self) -> Report {
        self.exploration.report(self.space.states())
    }

    /// Which parts of a state keep growing, the worst first: why a search may find no end. Nothing if no part stands out.
    pub fn growing(&self) -> Vec<Growth> {
        self.exploration.growing(self.space.states())
    }

    /// The same, to go through some of them again.
    pub fn space_mut(&mut self) -> &mut Space<P> {
        &mut self.space
    }

    /// All states that were met.
    pub fn space(&self) -> &Space<P> {
        &self.space
    }
}
