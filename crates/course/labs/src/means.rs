//! The kinds of change that a task's words demand (`by`) or forbid (`without`).

use serde::Deserialize;

use crate::lab::{Miss, Task};
use crate::predicate::{Done, Predicate};

#[derive(Clone, Copy, Debug, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Means {
    Call,
    Clock,
    Crash,
    Delay,
    Drop,
    Partition,
}

impl Means {
    fn entry_kinds(self) -> &'static [&'static str] {
        match self {
            Means::Call => &["op"],
            Means::Clock => &["clock"],
            Means::Crash => &["crash", "crash-inside", "amnesia"],
            Means::Delay => &["hold", "deliver", "hold-all", "pause", "slow"],
            Means::Drop => &["drop"],
            Means::Partition => &["partition", "cut"],
        }
    }

    fn words(self) -> &'static str {
        match self {
            Means::Call => "a call",
            Means::Clock => "a change to a clock",
            Means::Crash => "a crash",
            Means::Delay => "a change of timing",
            Means::Drop => "a dropped message",
            Means::Partition => "a partition or a cut link",
        }
    }
}

fn uses_any(means: &[Means]) -> Predicate {
    let done = |kind: &str| Done { what: kind.to_owned(), node: None, at_least: None, at_most: None };
    let kinds = means.iter().flat_map(|means| means.entry_kinds());
    Predicate::Any(kinds.map(|kind| Predicate::Done(done(kind))).collect())
}

fn not(predicate: Predicate) -> Predicate {
    Predicate::Not(Box::new(predicate))
}

impl Task {
    /// Demands one of `by`, if it lists any, and forbids all of `without`.
    pub(crate) fn restricted(mut self, by: &[Means], without: &[Means]) -> Task {
        for &means in without {
            self.require(not(uses_any(&[means])), &format!("does not allow {}", means.words()));
        }
        if !by.is_empty() {
            let words: Vec<&str> = by.iter().map(|means| means.words()).collect();
            self.require(uses_any(by), &format!("asks for {}", words.join(", or ")));
        }
        self
    }

    /// Adds `rule` to the goal, with feedback for a run that reaches the goal but breaks the rule. That feedback goes
    /// before the author's misses, which describe runs that do not reach the goal.
    fn require(&mut self, rule: Predicate, words: &str) {
        let when = Predicate::All(vec![self.when.clone(), not(rule.clone())]);
        self.misses.insert(0, Miss { when, say: format!("This task {words}. Find another way.") });
        self.when = Predicate::All(vec![rule, self.when.clone()]);
    }
}
