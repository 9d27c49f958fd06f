//! Chandy and Lamport's snapshot, from the arrows of the picture.

use itertools::Itertools;
use lightcone_protocols::find;
use lightcone_sim::trace::Instant;

use super::task::{Task, names, numbers};

struct Arrow {
    from: String,
    sent: Instant,
    to: String,
    arrived: Instant,
    label: String,
}

fn arrows(task: &Task<'_>) -> Vec<Arrow> {
    let scenario = task.run.unwrap();
    let mut session = (find(&scenario.protocol).unwrap().start)(scenario.clone()).unwrap();
    session.run_until(scenario.until, u64::MAX);

    let arrows = session.trace().messages().map(|(id, message)| Arrow {
        from: id.node.to_string(),
        sent: message.sent,
        to: message.to.to_string(),
        arrived: message.fate.at,
        label: session.message(id).unwrap().label,
    });
    arrows.collect()
}

pub fn chandy_lamport(task: &Task<'_>) -> String {
    let arrows = arrows(task);
    let labelled = |word| arrows.iter().filter(move |arrow| arrow.label.starts_with(word));
    let total = |counts: &dyn Fn(&Arrow) -> bool| -> i64 {
        labelled("pay").filter(|pay| counts(pay)).map(|pay| numbers(&pay.label)[0]).sum()
    };

    // A node records its balance at its first marker, whether sent or received.
    let recording = |node: &str| {
        let sent = labelled("marker").filter(|it| it.from == node).map(|it| it.sent);
        let received = labelled("marker").filter(|it| it.to == node).map(|it| it.arrived);
        sent.chain(received).min().unwrap()
    };
    let is_in_channel = |pay: &Arrow| {
        let marker = labelled("marker").find(|it| it.from == pay.from && it.to == pay.to).unwrap();
        recording(&pay.to) < pay.arrived && pay.arrived < marker.arrived
    };

    let amount = match &names(task.label).iter().map(char::to_string).collect_vec()[..] {
        [node] => {
            let paid = total(&|pay| pay.from == *node && pay.sent < recording(node));
            let received = total(&|pay| pay.to == *node && pay.arrived < recording(node));
            numbers(task.sentence("account"))[0] - paid + received
        }
        [from, to] => total(&|pay| pay.from == *from && pay.to == *to && is_in_channel(pay)),
        _ => total(&is_in_channel),
    };
    amount.to_string()
}
