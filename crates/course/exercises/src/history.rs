//! The exercise on linearizability. The checker gives the answer and its reason.

use lightcone_check::{Model, Question, Verdict, judge, runs};
use lightcone_labs::{ExerciseKind, end};

use crate::exercise::{Blank, Dice, Exercise, NODES, run};
use crate::marks::Marks;

/// The minimum duration of an operation. Together with `MAX_HISTORY_DURATION`, which limits the whole history, it ensures that every
/// label fits its bar.
const MIN_OPERATION_DURATION: usize = 4;
const MAX_HISTORY_DURATION: usize = 19;

pub(crate) fn attempt(operations: usize, is_yes: bool, dice: &mut Dice) -> Option<Exercise> {
    let lines = random_lines(operations, dice)?;
    let sketch = format!("sketch 1\nnodes {}\n{}\n", NODES.join(", "), lines.join("\n"));
    let session = run(&sketch)?;
    let recorded = runs::history_of(&*session, end(&*session));
    let question =
        Question { models: vec![Model::Linearizable], ..Question::all(runs::data(&recorded.history)?) };
    let report = judge(&recorded.history, &question).ok()?;
    let name = |index: u32| {
        let id = *recorded.ids.get(index as usize)?;
        let (request, result) = session.op(id)?;
        let node = NODES.get(session.trace().nodes().index(id.client)?)?;
        Some(match request.split_whitespace().nth(2) {
            Some(value) => format!("{node} writes {value}"),
            None => format!("{node} reads {}", result?),
        })
    };
    let (_, verdict) = report.verdicts.first()?;
    let marks = Marks::of_verdict(verdict, &recorded.ids);
    let (why, mistake) = match verdict {
        Verdict::Holds(points) if is_yes => {
            let order: Vec<String> = points.iter().filter_map(|point| name(point.operation)).collect();
            let why = format!(
                "Each operation can take effect within its bar, in this order: {}.",
                order.join(", ")
            );
            (why, "Missed an order that explains the reads")
        }
        Verdict::Violated(evidence) if !is_yes => {
            (evidence.text.clone(), "Accepted a read that no order explains")
        }
        _ => return None,
    };
    Some(Exercise {
        kind: ExerciseKind::Linearizable,
        description: format!("Operations with their times: {}.", lines.join("; ")),
        question: "The register x starts as nil. Each bar is one operation, from call to return. Is this history linearizable?".to_owned(),
        blanks: vec![Blank { marks, ..Blank::yes_no("Linearizable?", is_yes, why, mistake) }],
        sketch,
    })
}

/// Generates operations as sketch lines. A read returns one of the last two values. `None` if the history is too long
/// or too simple.
fn random_lines(operations: usize, dice: &mut Dice) -> Option<Vec<String>> {
    // Each lane's pending operation: its start time, and its value if it is a write.
    let mut open: [Option<(usize, Option<usize>)>; 3] = [None; 3];
    let (mut lines, mut begun, mut writes, mut overlaps) = (Vec::new(), 0, 0, 0);
    let mut is_used = [false; 3];
    let mut time = 0;
    for _ in 0..2 * operations {
        time += 1;
        let lanes: Vec<usize> =
            (0..NODES.len()).filter(|&lane| begun < operations || open[lane].is_some()).collect();
        let lane = lanes[dice.below(lanes.len())];
        is_used[lane] = true;
        let Some((from, value)) = open[lane].take() else {
            let is_write = begun == 0 || dice.below(3) == 0;
            writes += usize::from(is_write);
            overlaps += open.iter().flatten().count();
            open[lane] = Some((time, is_write.then_some(writes)));
            begun += 1;
            continue;
        };
        time = time.max(from + MIN_OPERATION_DURATION);
        let operation = match (value, writes - dice.below(2)) {
            (Some(value), _) => format!("write x {value}"),
            (None, 0) => "read x nil".to_owned(),
            (None, value) => format!("read x {value}"),
        };
        lines.push(format!("{}@{from}..{time} {operation}", NODES[lane]));
    }
    (time <= MAX_HISTORY_DURATION && overlaps >= 2 && operations - writes >= 2 && is_used == [true; 3])
        .then_some(lines)
}
