//! Chooses the tools that a task offers.

use lightcone_sim::Action;

use crate::error::instead;
use crate::lab::Lab;
use crate::predicate::Predicate;

/// A way in which the reader changes a run.
#[derive(Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Tool {
    pub name: &'static str,
    /// The label of its button below the diagram.
    pub button: Option<&'static str>,
    /// For a tool without a button, a sentence that tells the reader how to reach it.
    pub directions: Option<&'static str>,
    /// The kinds of script entry that it writes.
    pub kinds: &'static [&'static str],
}

const fn button(name: &'static str, label: &'static str, kinds: &'static [&'static str]) -> Tool {
    Tool { name, button: Some(label), directions: None, kinds }
}

const fn in_menu(name: &'static str, kinds: &'static [&'static str], directions: &'static str) -> Tool {
    Tool { name, button: None, directions: Some(directions), kinds }
}

pub(crate) static TOOLS: [Tool; 12] = [
    button("load", "Load", &["load"]),
    button("partition", "Partition", &["partition", "cut", "heal"]),
    button("crash", "Crash", &["crash", "recover"]),
    button("clock", "Skew a clock", &["clock"]),
    button("choose", "Choose the next message", &["hold-all", "fire", "suppress"]),
    in_menu(
        "message",
        &["drop", "hold", "release", "deliver", "duplicate", "rewrite"],
        "To change what happens to a message, select its arrow.",
    ),
    in_menu("call", &["op"], "To make a call, click a node's name."),
    in_menu("pause", &["pause", "resume"], "To pause or resume a node, click its name."),
    in_menu("disk", &["amnesia"], "To erase a disk, click a running node's name: *Crash and lose disk*."),
    in_menu("event", &["crash-inside"], "To crash a node inside an event, select the event."),
    in_menu("slow", &["slow"], "To slow a node down, click its name: *Clocks, slowness and lies*."),
    in_menu("lie", &["byzantine"], "To make a node lie, click its name: *Clocks, slowness and lies*."),
];

/// Kinds of script entry that also satisfy a goal that asks for a crash or a delay. A goal that accepts one of them is
/// no reason to offer its tool.
const CRASH_AND_DELAY_KINDS: [&str; 5] = ["crash-inside", "amnesia", "hold-all", "pause", "slow"];

pub(crate) fn named(name: &str) -> Result<&'static Tool, String> {
    let found = TOOLS.iter().find(|tool| tool.name == name);
    found.ok_or_else(|| {
        format!("there is no tool `{name}`: {}", instead(name, TOOLS.iter().map(|it| it.name)))
    })
}

impl Lab {
    /// The tools that a step's task needs: for its solution, for the changes that its goal asks for, and those that
    /// its `tools` list. `None` if there is no task, or no solution to go by.
    pub fn tools(&self, step: usize) -> Option<Vec<&'static Tool>> {
        let task = self.steps.get(step)?.task.as_ref().filter(|task| !task.solution.is_empty())?;

        let mut kinds = wanted_changes(&task.when);
        kinds.retain(|kind| !CRASH_AND_DELAY_KINDS.contains(kind));
        for entry in &task.solution {
            kinds.push(entry.action.name());
        }
        if self.scenario_of(step).script.iter().any(|entry| matches!(entry.action, Action::HoldAll { .. })) {
            kinds.push("hold-all");
        }

        let suits =
            |tool: &&Tool| task.tools.contains(tool) || tool.kinds.iter().any(|kind| kinds.contains(kind));
        Some(TOOLS.iter().filter(suits).collect())
    }
}

fn wanted_changes(goal: &Predicate) -> Vec<&str> {
    match goal {
        Predicate::All(parts) | Predicate::Any(parts) => parts.iter().flat_map(wanted_changes).collect(),
        Predicate::Ever(part) | Predicate::Always(part) => wanted_changes(part),
        Predicate::At(moment) => wanted_changes(&moment.that),
        Predicate::Done(done) if done.at_most != Some(0) => vec![done.what.as_str()],
        _ => Vec::new(),
    }
}
