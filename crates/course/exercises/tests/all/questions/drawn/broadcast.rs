//! The orders and costs of broadcast, and causal delivery by vectors (Birman, Schiper and Stephenson).

use itertools::{Itertools, iproduct};

use super::task::{Task, names, numbers, those_that_hold, words};

struct Arrow<'a> {
    from: &'a str,
    sent: u32,
    to: &'a str,
    delivered: u32,
    message: &'a str,
}

/// Whether the sending of `first` happens before that of `second`.
fn happens_before(arrows: &[Arrow<'_>], first: &Arrow<'_>, second: &Arrow<'_>) -> bool {
    let mut received = arrows.iter().filter(|it| it.to == second.from && it.delivered <= second.sent);
    first.from == second.from && first.sent < second.sent
        || received.any(|it| it.message == first.message || happens_before(arrows, first, it))
}

pub fn orders(task: &Task<'_>) -> String {
    let arrows = task.sketch_lines().map(|line| Arrow {
        from: line[0],
        sent: line[1].parse().unwrap(),
        to: line[2],
        delivered: line[3].parse().unwrap(),
        message: line[4],
    });
    let arrows = arrows.collect_vec();

    // Each two deliveries at one node, in their order. A tie counts both ways, since the picture shows no order.
    let pairs = iproduct!(&arrows, &arrows).filter(|(one, later)| {
        one.to == later.to && one.message != later.message && one.delivered <= later.delivered
    });
    let pairs = pairs.collect_vec();

    let is_fifo = !pairs.iter().any(|(one, later)| one.from == later.from && later.sent < one.sent);
    let is_causal = !pairs.iter().any(|(one, later)| happens_before(&arrows, later, one));
    let is_total = !iproduct!(&pairs, &pairs)
        .any(|(here, there)| (here.0.message, here.1.message) == (there.1.message, there.0.message));
    those_that_hold([("FIFO", is_fifo), ("causal", is_causal), ("total", is_total)])
}

/// The sender's place in the vector, and the vector. The text names the sender last.
type Message = (usize, Vec<i64>);

fn message(text: &str) -> Option<Message> {
    Some((*names(text).last()? as usize - 'A' as usize, numbers(text)))
}

fn is_ready(own: &[i64], (sender, vector): &Message) -> bool {
    (0..own.len()).all(|it| if it == *sender { vector[it] == own[it] + 1 } else { vector[it] <= own[it] })
}

pub fn causal_delivery(task: &Task<'_>) -> String {
    let mut own = numbers(task.sentence("Your vector"));
    let arrived = message(task.sentence("arrives")).unwrap();
    if !task.asks("vector") {
        return task.choice(if is_ready(&own, &arrived) { "deliver" } else { "hold" });
    }

    let waiting = message(task.sentence("holding")).into_iter().chain([arrived]).collect_vec();
    while let Some((sender, _)) = waiting.iter().find(|message| is_ready(&own, message)) {
        own[*sender] += 1;
    }
    own.iter().join(" ")
}

pub fn delivery_order(task: &Task<'_>) -> String {
    // `p [1, 1, 0] from B` has six words.
    let words = words(task.after("order:")).into_iter().filter(|word| *word != "and").collect_vec();
    let arrivals = words.chunks(6).map(|it| (it[0], message(&it.join(" ")).unwrap())).collect_vec();

    let mut own = [0; 3];
    let mut delivered = Vec::new();
    for count in 1..=arrivals.len() {
        while let Some((name, (sender, _))) = arrivals[..count].iter().find(|it| is_ready(&own, &it.1)) {
            own[*sender] += 1;
            delivered.push(*name);
        }
    }
    delivered.join(" ")
}

pub fn reach_and_cost(task: &Task<'_>) -> String {
    let others = names(task.heading).into_iter().unique().count() as i64 - 1;
    let sends = numbers(task.after("crashes")).first().copied().unwrap_or(others);
    let is_relayed = task.heading.contains("Eager") && sends > 0;

    let receivers = if is_relayed { others } else { sends };
    let relays = if is_relayed { receivers * (others - 1) } else { 0 };
    if task.asks("deliver") { receivers } else { sends + relays }.to_string()
}
