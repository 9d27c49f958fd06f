//! Tries single faults and near misses on a task, so that its author can compare those that pass with the task's words.

use std::collections::BTreeSet;

use lightcone_sim::scenario::{Entry, Target};
use lightcone_sim::{Action, NodeId, Ns, Scenario};

use crate::beats::StepBeat;
use crate::judge::{Judge, end};
use crate::runs::with;
use crate::scene::{Scene, Scenes};

/// Each moment costs up to three runs a node.
const LATER_MOMENTS: usize = 4;
const MAX_OTHER_MESSAGES: usize = 8;

impl Scenes<'_> {
    /// Describes each crash and each isolation of one node that solves a step's task. Tries them when the task opens,
    /// at later events in its picture, and at each time in its solution. A fault whose run cannot be judged is listed
    /// with the reason.
    pub fn solving_faults(&self, step: usize) -> Result<Vec<String>, String> {
        let Some(task) = self.lab.steps.get(step).and_then(|step| step.task.as_ref()) else {
            return Ok(Vec::new());
        };
        let given = self.lab.scenario_of(step);
        let mut times = moments(&self.at(step, StepBeat::Goal)?);
        times.extend(task.solution.iter().map(|entry| entry.at));

        let mut found = Vec::new();
        for (words, action) in given.node_set().iter().flat_map(|node| faults(given, node)) {
            let mut solving_times = Vec::new();
            for &at in &times {
                // As in the page, the fault follows the events at the playhead.
                let entry = Entry { id: given.next_entry(), at, rank: 1, action: action.clone() };
                match self.runs.of(&with(given, &[entry])) {
                    Ok(run) if Judge::new(&*run, &given.script).holds(&task.when, end(&*run)) => {
                        solving_times.push(at.to_string());
                    }
                    Ok(_) => {}
                    Err(why) => found.push(format!("{words} at {at} cannot be judged: {why}")),
                }
            }
            if !solving_times.is_empty() {
                found.push(format!("{words} at {}", solving_times.join(" or ")));
            }
        }
        Ok(found)
    }

    /// Describes the near misses that solve a step's task: the solution of the step before, and the task's own solution
    /// at another node, on another message, or at another time.
    pub fn solving_variations(&self, step: usize) -> Result<Vec<String>, String> {
        let Some(task) = self.step(step)?.task.as_ref() else { return Ok(Vec::new()) };
        let given = self.lab.scenario_of(step);
        let scene = self.at(step, StepBeat::Goal)?;

        let before = step.checked_sub(1).filter(|&before| self.lab.scenario_of(before) == given);
        let inherited = before.and_then(|before| self.lab.steps[before].task.as_ref());
        let inherited =
            inherited.map(|it| ("the solution of the step before".to_owned(), it.solution.clone()));
        let variations = inherited
            .into_iter()
            .chain(elsewhere(&task.solution, &scene))
            .chain(shifted(&task.solution, &scene));

        let solves = |entries: &[Entry]| {
            let run = self.runs.of(&with(given, entries));
            run.is_ok_and(|run| Judge::new(&*run, &given.script).holds(&task.when, end(&*run)))
        };
        Ok(variations.filter(|(_, entries)| solves(entries)).map(|(words, _)| words).collect())
    }
}

/// The solution with another node or message in place of the one that its first entry names.
fn elsewhere(solution: &[Entry], scene: &Scene) -> Vec<(String, Vec<Entry>)> {
    let trace = scene.run.trace();
    let Some(first) = solution.first() else { return Vec::new() };
    let (own, others): (String, Vec<String>) = match first.action.target() {
        Target::Node(node) => {
            let alike = trace.nodes().iter().filter(|other| other.is_client() == node.is_client());
            (node.to_string(), alike.map(|it| it.to_string()).collect())
        }
        Target::Message(id) => {
            let flying =
                trace.messages().filter(|(_, it)| it.fate.at.0 >= first.at && it.sent.0 <= scene.span.1);
            (id.to_string(), flying.take(MAX_OTHER_MESSAGES).map(|(id, _)| id.to_string()).collect())
        }
        _ => return Vec::new(),
    };

    let json = serde_json::to_string(solution).unwrap_or_default();
    let replaced = |other: String| {
        let entries =
            serde_json::from_str(&json.replace(&format!("\"{own}\""), &format!("\"{other}\""))).ok()?;
        Some((format!("the solution with {other} in place of {own}"), entries))
    };
    others.into_iter().filter(|other| *other != own).filter_map(replaced).collect()
}

/// The solution as a whole at each of the scene's moments, and after the scene.
fn shifted(solution: &[Entry], scene: &Scene) -> Vec<(String, Vec<Entry>)> {
    let Some(first) = solution.iter().map(|entry| entry.at).min() else { return Vec::new() };
    let mut times = moments(scene);
    times.extend([Ns(1), scene.span.1]);
    times.remove(&first);

    let from = |at: Ns| {
        let entries = solution.iter().map(|entry| Entry { at: at + entry.at.since(first), ..entry.clone() });
        (format!("the solution from {at} on, in place of {first}"), entries.collect())
    };
    times.into_iter().map(from).collect()
}

/// The playhead's time, and the times of evenly chosen events after it.
fn moments(scene: &Scene) -> BTreeSet<Ns> {
    let trace = scene.run.trace();
    let times = trace.order().iter().filter_map(|&id| trace.event(id)).map(|event| event.at());
    let later: BTreeSet<Ns> = times.filter(|&at| scene.playhead.at < at && at <= scene.span.1).collect();
    let stride = later.len().div_ceil(LATER_MOMENTS).max(1);
    later.into_iter().step_by(stride).chain([scene.playhead.at]).collect()
}

fn faults(scenario: &Scenario, node: NodeId) -> Vec<(String, Action)> {
    let others: Vec<NodeId> = scenario.node_set().iter().filter(|&other| other != node).collect();
    let servers: Vec<NodeId> = others.iter().copied().filter(|other| !other.is_client()).collect();
    let cut_from = |group| Action::Partition { groups: vec![vec![node], group], until: None, one_way: false };

    let mut faults = vec![(format!("crash {node}"), Action::Crash { node })];
    if !servers.is_empty() {
        faults.push((format!("cut {node} off"), cut_from(servers.clone())));
    }
    if !node.is_client() && others != servers {
        faults.push((format!("cut {node} off, also from clients,"), cut_from(others)));
    }
    faults
}
