//! Judges the order in which the nodes of a sketch deliver broadcasts. A broadcast is an event that sends messages, and
//! each arrival is a delivery.

use itertools::Itertools;
use lightcone_sim::ids::EventId;
use lightcone_sim::{NodeId, Session};

use super::readings::Finding;
use super::template::yes_or_no;
use crate::marks::Marks;

struct Delivery {
    label: String,
    sent: EventId,
    at: EventId,
}

/// `order` is `FIFO`, `causal` or `total`. Returns `None` for a picture that could be misread.
pub(super) fn in_order(run: &dyn Session, order: &str) -> Option<(String, Finding)> {
    let trace = run.trace();
    let delivery = |(id, message): (_, &lightcone_sim::trace::MessageRecord)| {
        let at = EventId { node: message.to, index: message.fate.event };
        Some(Delivery { label: run.message(id)?.label, sent: trace.sender(id)?, at })
    };
    let all: Vec<Delivery> = trace.messages().map(delivery).collect::<Option<_>>()?;
    if !is_legible(run, &all) {
        return None;
    }

    // Each two deliveries of one node, in that node's order.
    let pairs = all.iter().cartesian_product(&all);
    let pairs = pairs.filter(|(early, late)| early.at.node == late.at.node && early.at.index < late.at.index);
    let mut overtakings = pairs.clone().filter(|(early, late)| trace.happens_before(late.sent, early.sent));
    let name = |node: NodeId| run.scenario().names.get(&node).cloned().unwrap_or_else(|| node.to_string());

    let (breach, kept) = match order {
        "FIFO" => (
            overtakings.find(|(early, late)| early.sent.node == late.sent.node).map(|(early, late)| {
                let (sender, receiver) = (name(early.sent.node), name(early.at.node));
                let Delivery { label: second, .. } = early;
                let sentence =
                    format!("Not FIFO: {sender} sends {} before {second}, but {receiver} delivers {second} first.", late.label);
                (sentence, vec![early.at, late.at])
            }),
            "FIFO order holds: no message overtakes an earlier one of the same sender.",
        ),
        "causal" => (
            overtakings.next().map(|(early, late)| {
                let Delivery { label: second, at, .. } = early;
                let sentence = format!(
                    "Not causal: a path leads from the sending of {} to that of {second}, but {} delivers {second} first.",
                    late.label,
                    name(at.node)
                );
                (sentence, vec![early.at, late.at])
            }),
            "Causal order holds: no message overtakes one that was sent in its causal past.",
        ),
        "total" => (
            pairs.clone().cartesian_product(pairs).find(|((a, b), (c, d))| a.sent == d.sent && b.sent == c.sent).map(
                |((a, b), (c, d))| {
                    let [one, other] = [a, c].map(|it| name(it.at.node));
                    let sentence = format!(
                        "Not total: {one} delivers {} before {}, and {other} the other way round.",
                        a.label, b.label
                    );
                    (sentence, vec![a.at, b.at, c.at, d.at])
                },
            ),
            "Total order holds: nodes that deliver the same two messages do so in the same order.",
        ),
        _ => return None,
    };

    let holds = breach.is_none();
    let (sentence, events) = breach.unwrap_or((kept.to_owned(), Vec::new()));
    Some((yes_or_no(holds), Finding { sentence: Some(sentence), marks: Marks::around(events) }))
}

/// Whether each event does one thing, and no arrow passes through a third node's event, where it would seem to end.
fn is_legible(run: &dyn Session, all: &[Delivery]) -> bool {
    let events = all.iter().map(|it| it.sent).unique().chain(all.iter().map(|it| it.at)).collect_vec();
    let place = |id: EventId| {
        let time = run.trace().event(id).map_or(0, |event| event.at().0);
        (time as f64, f64::from(id.node.number()))
    };
    let unit = lightcone_sim::Ns::ms(10).0 as f64;

    let passes_through = |(delivery, &event): (&Delivery, &EventId)| {
        let [from, to, (time, lane)] = [delivery.sent, delivery.at, event].map(place);
        let part = (lane - from.1) / (to.1 - from.1);
        0.0 < part && part < 1.0 && (from.0 + part * (to.0 - from.0) - time).abs() < 0.45 * unit
    };
    events.iter().all_unique() && !all.iter().cartesian_product(&events).any(passes_through)
}
