//! Consistency models, by a search over all orders, and the session guarantees of Terry et al.

use itertools::{Itertools, iproduct};

use super::task::{Task, those_that_hold};

#[derive(Clone, Copy, PartialEq)]
struct Op<'a> {
    client: &'a str,
    start: u32,
    end: u32,
    is_write: bool,
    register: &'a str,
    value: &'a str,
}

fn history<'a>(task: &'a Task<'_>) -> Vec<Op<'a>> {
    let op = |line: Vec<&'a str>| Op {
        client: line[0],
        start: line[1].parse().unwrap(),
        end: line[2].parse().unwrap(),
        is_write: line[3] == "write",
        register: line[4],
        value: line[5],
    };
    task.sketch_lines().map(op).collect()
}

fn program_order(first: &Op<'_>, second: &Op<'_>) -> bool {
    first.client == second.client && first.start < second.start
}

fn is_read_by(write: &Op<'_>, read: &Op<'_>) -> bool {
    write.is_write && !read.is_write && (write.register, write.value) == (read.register, read.value)
}

fn causes(ops: &[Op<'_>], first: &Op<'_>, second: &Op<'_>) -> bool {
    let mut effects = vec![first];
    for _ in ops {
        let follows =
            |op: &&Op<'_>| effects.iter().any(|&it| it == *op || program_order(it, op) || is_read_by(it, op));
        effects = ops.iter().filter(follows).collect();
    }
    first != second && effects.contains(&second)
}

/// Whether some order that keeps `precedes` lets each read return the last write.
fn has_order(ops: &[Op<'_>], precedes: impl Fn(&Op<'_>, &Op<'_>) -> bool) -> bool {
    let is_legal = |order: &[&Op<'_>]| {
        order.iter().enumerate().all(|(index, op)| {
            let last = order[..index].iter().rfind(|it| it.is_write && it.register == op.register);
            op.is_write || op.value == last.map_or("nil", |write| write.value)
        })
    };
    let is_kept =
        |order: &[&Op<'_>]| order.iter().array_combinations().all(|[one, later]| !precedes(later, one));
    ops.iter().permutations(ops.len()).any(|order| is_legal(&order) && is_kept(&order))
}

fn allows(model: &str, ops: &[Op<'_>]) -> bool {
    // A client's view is all writes, and its own reads.
    let view = |client| ops.iter().copied().filter(|op| op.is_write || op.client == client).collect_vec();
    let mut views = ops.iter().map(|op| op.client).unique().map(view);
    match model {
        "linearizable" => has_order(ops, |first, second| first.end < second.start),
        "sequential" => has_order(ops, program_order),
        "causal" => views.all(|view| has_order(&view, |first, second| causes(ops, first, second))),
        _ => views.all(|view| has_order(&view, program_order)),
    }
}

const MODELS: [&str; 4] = ["linearizable", "sequential", "causal", "FIFO"];

pub fn models(task: &Task<'_>) -> String {
    let ops = history(task);
    those_that_hold(MODELS.map(|model| (model, allows(model, &ops))))
}

pub fn possible_reads(task: &Task<'_>) -> String {
    let model = MODELS.iter().find(|model| task.heading.contains(*model)).unwrap();
    let ops = history(task);
    let open = ops.iter().position(|op| op.value == "?").unwrap();

    let written = ops.iter().filter(|op| op.is_write).map(|write| write.value);
    let is_possible = |value: &&str| {
        let mut ops = ops.clone();
        ops[open].value = value;
        allows(model, &ops)
    };
    written.chain(["nil"]).filter(is_possible).join("; ")
}

pub fn broken_guarantees(task: &Task<'_>) -> String {
    let ops = history(task);
    let had_read =
        |op: &Op<'_>, write: &Op<'_>| ops.iter().any(|it| program_order(it, op) && is_read_by(write, it));
    let misses = |read: &Op<'_>, write: &Op<'_>| {
        let is_older = ops.iter().any(|old| is_read_by(old, read) && causes(&ops, old, write));
        write.is_write
            && !read.is_write
            && read.register == write.register
            && (read.value == "nil" || is_older)
    };

    let mut broken = Vec::new();
    for (read, write) in iproduct!(&ops, &ops).filter(|(read, write)| misses(read, write)) {
        if had_read(read, write) {
            broken.push("monotonic reads");
            continue;
        }
        let seen = ops.iter().filter(|it| had_read(read, it) || is_read_by(it, read)).collect_vec();
        broken.extend(program_order(write, read).then_some("read your writes"));
        broken.extend(seen.iter().any(|it| program_order(write, it)).then_some("monotonic writes"));
        broken.extend(seen.iter().any(|it| had_read(it, write)).then_some("writes follow reads"));
    }
    broken.join("; ")
}
