//! Shrinks a failing run. If it is a run without time (see `untimed`), the shrinker first removes steps, then converts
//! it to a timed run with faults and shrinks that.
//!
//! | part | job |
//! |---|---|
//! | `timed` | tries edits of a timed run, and keeps those that make it smaller |
//! | `size` | compares two failing runs |
//! | `edit` | lists the plain edits, with the help of `cuts`, `gaps` and `nodes` |
//! | `random` | draws edits for a run that no plain edit shrinks |
//! | `aim` | finds the messages and timers of the script again after an edit |

mod aim;
mod cuts;
mod edit;
mod gaps;
pub(crate) mod nodes;
mod random;
mod size;
mod timed;

use self::timed::FaultShrinker;
use crate::block::{BLOCK, Block};
use crate::hunt::{Hunt, Strategy};
use crate::script;
use crate::trial::Finding;
use crate::untimed::StepShrinker;

/// The default budget, in events. A slow step counts as several events.
const WORK: u64 = 6_000_000;

/// The maximum work for each of the stages `Steps` and `FewestServers`.
const UNTIMED_WORK: u64 = 400_000;

/// Shrinks a failing run, one attempt at a time.
pub struct Shrinker {
    hunt: Hunt,
    limits: Limits,
    stage: Stage,
    /// The work of the finished stages.
    earlier_work: u64,
}

struct Limits {
    work: u64,
    /// The allowed numbers of servers, besides the finding's own.
    sizes: Vec<u16>,
    /// Whether the shrinker may look for a different run with the same failure, by random edits or by hunting again.
    may_search: bool,
}

enum Stage {
    Steps(Box<StepShrinker>),
    /// Removing steps left more servers than the smallest allowed number, so a second hunt looks for the same failure
    /// with that number. Holds the finding to fall back on, and the second hunt's block.
    FewestServers(Box<Finding>, Box<Block>),
    Faults(Box<FaultShrinker>),
}

fn work_of(block: &Block) -> u64 {
    block.tally().events + block.tally().effort
}

fn is_spent(block: &Block, budget: u64) -> bool {
    block.tally().runs >= BLOCK || work_of(block) >= budget
}

impl Stage {
    fn first(hunt: &Hunt, finding: Finding) -> Stage {
        match StepShrinker::new(hunt, &finding) {
            Some(steps) => Stage::Steps(Box::new(steps)),
            None => Stage::Faults(Box::new(FaultShrinker::new(hunt.clone(), finding))),
        }
    }

    fn after_steps(hunt: &Hunt, finding: Finding, limits: &Limits) -> Stage {
        let fewest =
            limits.sizes.iter().min().filter(|&&size| limits.may_search && size < finding.scenario.nodes);
        let Some(&nodes) = fewest else { return Stage::first(hunt, finding) };

        let mut smaller = hunt.clone().strategy(Strategy::Untimed);
        smaller.scenario.nodes = nodes;
        smaller.fixed.nodes = true;
        Stage::FewestServers(Box::new(finding), Box::new(Block::new(smaller, !hunt.scenario.seed)))
    }
}

impl Shrinker {
    pub(crate) fn new(hunt: Hunt, finding: Finding) -> Shrinker {
        let hunt = hunt.only(finding.failure.guarantee);
        let fewest = hunt.promises.sizes.iter().min().filter(|_| !hunt.fixed.nodes);
        let sizes = fewest.map_or(0..0, |&fewest| fewest..finding.scenario.nodes).collect();

        let stage = Stage::first(&hunt, finding);
        Shrinker { hunt, limits: Limits { work: WORK, sizes, may_search: true }, stage, earlier_work: 0 }
    }

    /// Limits the [work](Shrinker::work). Each stage of the shrinking gets a share.
    #[must_use]
    pub fn within(mut self, work: u64) -> Shrinker {
        self.limits.work = work;
        self
    }

    /// Allows these numbers of servers, in place of those that the hunt allows.
    #[must_use]
    pub fn among_sizes(mut self, sizes: &[u16]) -> Shrinker {
        self.limits.sizes = sizes.to_vec();
        self
    }

    /// Only simplifies the given run, and does not search for a different one with the same failure.
    #[must_use]
    pub fn without_search(mut self) -> Shrinker {
        self.limits.may_search = false;
        self
    }

    pub fn faults(&self) -> usize {
        match &self.stage {
            Stage::Steps(steps) => steps.faults(),
            Stage::FewestServers(finding, _) => script::count_faults(&finding.scenario),
            Stage::Faults(faults) => faults.faults(),
        }
    }

    /// The work so far, in events and [their equivalent](crate::Tally::effort).
    pub fn work(&self) -> u64 {
        let present = match &self.stage {
            Stage::Steps(steps) => steps.work,
            Stage::FewestServers(_, block) => work_of(block),
            Stage::Faults(faults) => faults.work,
        };
        self.earlier_work + present
    }

    /// Tries one edit. Returns false when shrinking is finished.
    pub fn step(&mut self) -> bool {
        let left = self.limits.work.saturating_sub(self.earlier_work);
        let share = (left / 3).min(UNTIMED_WORK);

        let next = match &mut self.stage {
            Stage::Steps(steps) => {
                let goes_on = steps.work < share && steps.step(&self.limits.sizes);
                (!goes_on).then(|| Stage::after_steps(&self.hunt, steps.finish(), &self.limits))
            }
            Stage::FewestServers(finding, block) => {
                let finding = if is_spent(block, share) { Some((**finding).clone()) } else { block.step() };
                finding.map(|finding| Stage::first(&self.hunt, finding))
            }
            Stage::Faults(faults) => return faults.step(&self.limits, left),
        };
        if let Some(next) = next {
            self.earlier_work = self.work();
            self.stage = next;
        }
        true
    }

    /// The smallest failing run so far. It ends soon after its failure.
    pub fn finish(self) -> Finding {
        match self.stage {
            Stage::Steps(mut steps) => steps.finish(),
            Stage::FewestServers(finding, _) => *finding,
            Stage::Faults(faults) => faults.finish(),
        }
    }
}
