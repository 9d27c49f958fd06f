//! Within a step, the picture keeps its lanes and its subject.

use lightcone_diagram::lane_order;
use lightcone_labs::{Lab, Scene, Scenes, StepBeat, catalog, find, read};
use lightcone_protocols::all;
use lightcone_sim::NodeId;
use lightcone_test_data::sample;

fn lab(id: &str) -> Lab {
    read(id, find(id).unwrap(), all()).unwrap()
}

fn lanes(scene: &Scene) -> Vec<String> {
    lane_order(&*scene.run, &scene.view).iter().map(NodeId::to_string).collect()
}

/// The lanes at each beat, pause and choice, at each setting of a switch, and at the start of each slider.
fn orders(lab: &Lab, scenes: &Scenes<'_>, step: usize) -> Vec<Vec<String>> {
    let of = &lab.steps[step];
    let mut shown: Vec<_> = of.beats().into_iter().map(|beat| scenes.at(step, beat)).collect();
    shown.extend((0..of.pauses().len()).map(|pause| scenes.until(step, Some(pause))));
    shown.extend(of.prediction.iter().flat_map(|it| &it.choices).map(|choice| scenes.choice(step, choice)));
    let mut orders: Vec<_> = shown.into_iter().map(|scene| lanes(&scene.unwrap())).collect();

    for (index, control) in of.controls.iter().enumerate() {
        let mut settings: Vec<usize> = of.controls.iter().map(|control| control.initial).collect();
        for setting in 0..if control.is_slider { 1 } else { control.settings.len() } {
            settings[index] = setting;
            // A lab may refuse a setting.
            let scene =
                lab.controlled(step, &settings, all()).and_then(|it| scenes.opening(step, &it, false));
            orders.extend(scene.as_ref().map(lanes));
        }
    }
    orders
}

#[test]
fn long_sweep_lanes_keep_their_order_within_each_step_of_the_course() {
    let mut failures = Vec::new();
    for (id, _) in sample(catalog()) {
        let lab = lab(&id);
        let scenes = Scenes::new(&lab, all());
        for step in 0..lab.steps.len() {
            let orders = orders(&lab, &scenes, step);
            // A control may add or remove nodes.
            let keeps_order = |order: &Vec<String>| {
                order.iter().filter_map(|node| orders[0].iter().position(|it| it == node)).is_sorted()
            };
            if let Some(other) = orders.iter().find(|order| !keeps_order(order)) {
                failures.push(format!("{id}/{}: {:?}, then {other:?}", step + 1, orders[0]));
            }
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

#[test]
fn an_answer_after_the_heal_keeps_the_sides_of_the_partition() {
    let answer = Scenes::new(&lab("paxos/single"), all()).at(4, StepBeat::Answer).unwrap();
    assert_eq!(lanes(&answer), ["c1", "A", "B", "C", "c2"]);
}

#[test]
fn a_changed_run_keeps_the_subjects_whose_ids_name_the_same_messages() {
    let lab = lab("cast/orders");
    let subjects =
        |scenario| Scenes::new(&lab, all()).opening(0, scenario, false).unwrap().view.focus.unwrap().on;

    let best_effort = lab.controlled(0, &[0], all()).unwrap();
    assert_eq!(subjects(&best_effort), ["A#1", "A#2", "crash A"]);

    // A sequencer's first two messages announce the order.
    let mut total = best_effort.clone();
    total.params["values"]["order"] = "total".into();
    assert_eq!(subjects(&total), ["crash A"]);
}
