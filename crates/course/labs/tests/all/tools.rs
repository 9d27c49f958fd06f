//! A task offers the tools that it needs, and few others.

use lightcone_labs::{find, read};
use lightcone_protocols::all;

use crate::parsed::labs;

#[test]
fn a_task_offers_only_the_tools_that_suit_it() {
    for (id, step, expected) in [
        ("net/two-generals", 4, "message"),
        ("clocks/vector", 3, "message"),
        ("dynamo/quorum", 4, "disk"),
        ("paxos/single", 6, "crash"),
        ("cap/partition", 3, "partition"),
    ] {
        let lab = read(id, find(id).unwrap(), all()).unwrap();
        let names: Vec<_> = lab.tools(step - 1).unwrap().iter().map(|tool| tool.name).collect();
        assert_eq!(names, [expected], "{id}");
    }
}

/// The kinds of change that a text orders, and that need a button.
fn ordered_changes(text: &str) -> Vec<&'static str> {
    let text = format!(". {}", text.to_lowercase());
    let is_ordered = |verb: &str| {
        [". ", ": ", ", ", ", and ", " or ", "then ", " so "]
            .iter()
            .any(|start| text.contains(&format!("{start}{verb} ")))
    };
    let mut kinds = vec!["crash", "recover", "cut", "heal", "partition", "fire"];
    kinds.retain(|verb| is_ordered(verb));
    kinds.extend((is_ordered("set") && text.contains("clock")).then_some("clock"));
    kinds
}

#[test]
fn every_solution_hint_and_feedback_has_its_tools() {
    let mut lacking = Vec::new();
    for (id, lab) in labs() {
        for (index, step) in lab.steps.iter().enumerate() {
            let Some(task) = &step.task else { continue };
            let tools = lab.tools(index).unwrap();

            let mut needed: Vec<_> = task.solution.iter().map(|entry| entry.action.name()).collect();
            let feedback = task.misses.iter().map(|miss| &miss.say).chain(&task.late);
            for text in feedback.chain(&task.hint).chain([&task.goal]) {
                needed.extend(ordered_changes(text));
            }

            // A crash inside an event is a crash too.
            needed.retain(|kind| !tools.iter().flat_map(|tool| tool.kinds).any(|it| it.starts_with(kind)));
            lacking.extend(needed.iter().map(|kind| format!("{id}/{}: {kind}", index + 1)));
        }
    }
    assert!(lacking.is_empty(), "{lacking:#?}");
}
