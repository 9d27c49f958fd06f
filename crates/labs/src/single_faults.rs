//! Tries single crashes and isolations on a task, so that its author can compare those that pass with the task's words.

use std::collections::BTreeSet;

use lightcone_sim::ids::NodeId;
use lightcone_sim::scenario::{Action, Entry, Scenario};
use lightcone_sim::time::Ns;

use crate::beats::StepBeat;
use crate::judge::{Judge, end};
use crate::runs::with;
use crate::scene::{Scene, Scenes};

/// Each moment costs up to three runs a node.
const LATER_MOMENTS: usize = 4;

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
