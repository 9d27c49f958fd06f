//! Chooses one order of lanes for all scenes of a step.

use lightcone_diagram::shared_lane_order;
use lightcone_sim::scenario::Entry;
use lightcone_sim::{Action, NodeId, Scenario};

use crate::lab::Step;
use crate::scene::{Scene, Scenes};

impl Scenes<'_> {
    /// The order of lanes (`View::order`) for all scenes of a step. It groups nodes by the sides of the step's
    /// partitions, or else by the network's sites (`places`).
    pub(crate) fn lane_order(&self, step: usize) -> Vec<NodeId> {
        if let Some(order) = self.lane_orders.borrow().get(&step) {
            return order.clone();
        }

        // `partitioned` builds scenes, which call this function again. The empty entry ends that recursion.
        self.lane_orders.borrow_mut().insert(step, Vec::new());
        let scenes = self.partitioned(step);
        let pictures: Vec<_> = scenes.iter().map(|scene| (&*scene.run, &scene.view)).collect();
        let places = &self.lab.scenario_of(step).network.places;
        let mut order = shared_lane_order(&pictures)
            .unwrap_or_else(|| places.iter().flat_map(|place| place.nodes.clone()).collect());
        // An empty order would let each picture choose its own.
        if order.is_empty() {
            order.push(NodeId::server(0));
        }

        self.lane_orders.borrow_mut().insert(step, order.clone());
        order
    }

    /// The step's scenes that may show a partition, the most important first. Computes no other scene.
    fn partitioned(&self, step: usize) -> Vec<Scene> {
        let of = &self.lab.steps[step];
        let own = self.lab.scenario_of(step);
        let adds_partition = |entries: &[Entry]| {
            entries.iter().any(|entry| is_partition(entry) && !own.script.contains(entry))
        };
        let choices = of.prediction.iter().flat_map(|question| &question.choices);
        let choices: Vec<_> = choices.filter(|choice| adds_partition(&choice.given)).collect();

        let mut scenes = Vec::new();
        let is_solved_by_one = of.task.as_ref().is_some_and(|task| adds_partition(&task.solution));
        if own.script.iter().any(is_partition) || is_solved_by_one || !choices.is_empty() {
            scenes.extend(of.beats().into_iter().flat_map(|beat| self.at(step, beat)));
        }
        scenes.extend(choices.into_iter().flat_map(|choice| self.choice(step, choice)));
        for scenario in self.switched(step, of).iter().filter(|scenario| adds_partition(&scenario.script)) {
            scenes.extend(self.opening(step, scenario, false));
        }
        scenes
    }

    /// The scenarios that result from changing one of the step's switches, with all other controls at their initial
    /// settings.
    fn switched(&self, step: usize, of: &Step) -> Vec<Scenario> {
        let mut scenarios = Vec::new();
        for (index, switch) in of.controls.iter().enumerate().filter(|(_, control)| !control.is_slider) {
            let mut settings: Vec<usize> = of.controls.iter().map(|control| control.initial).collect();
            for setting in (0..switch.settings.len()).filter(|&setting| setting != switch.initial) {
                settings[index] = setting;
                scenarios.extend(self.lab.controlled(step, &settings, self.runs.registry));
            }
        }
        scenarios
    }
}

fn is_partition(entry: &Entry) -> bool {
    matches!(entry.action, Action::Partition { .. })
}
