//! Answers "Which came first?" for two events, in the sense of [happens-before](crate::causality).
//!
//! A *sketch* is a run that an author has written out event by event. Its events may already have labels.

use super::Answer;
use crate::ids::{EventId, MsgId};
use crate::trace::Trace;
use crate::words::{list, name};
use crate::{NodeId, Session};

/// The most nodes that a sentence lists by name. Beyond that, it gives only a number.
const MAX_NODES: usize = 6;

/// The longest label, in characters, that can serve as the name of a sketch's event.
const LONGEST_NAME: usize = 3;

/// An event, and its name in the sentence.
type Named = (EventId, String);

pub(super) fn answer(session: &dyn Session, one: EventId, other: EventId) -> Option<Answer> {
    let trace = session.trace();
    trace.event(one).and(trace.event(other))?;

    let mut events = vec![one, other];
    events.dedup();
    let names = names(session, &events);
    let (sentence, messages) = match &names[..] {
        [a, b] if trace.happens_before(one, other) => explain_ordered(session, a, b)?,
        [a, b] if trace.happens_before(other, one) => explain_ordered(session, b, a)?,
        [a, b] => (explain_concurrent(session, a, b), Vec::new()),
        _ => (format!("Select a second event, to compare it with event {}.", names[0].1), Vec::new()),
    };
    Some(Answer {
        title: "Which came first?".to_owned(),
        sentence,
        messages,
        events,
        names,
        ..Answer::default()
    })
}

/// Chooses the events' names for the sentence, normally `a` and `b`. An event of a sketch keeps its own label if that
/// is short and unique. Letters that already name a node or a sketch's event are skipped, to avoid ambiguity.
fn names(session: &dyn Session, events: &[EventId]) -> Vec<Named> {
    let trace = session.trace();
    let sketched = if trace.is_sketch() { trace.order() } else { &[] };
    let uses = |word: &str| {
        let nodes = session.scenario().names.values().filter(|name| *name == word);
        sketched.iter().filter(|&&id| session.caption(id) == Some(word)).count() + nodes.count()
    };

    let mut letters = ('a'..='z').map(String::from).filter(|letter| uses(letter) == 0);
    let is_name =
        |label: &&str| trace.is_sketch() && label.chars().count() <= LONGEST_NAME && uses(label) == 1;
    let named = |&id: &EventId| {
        let own = session.caption(id).filter(is_name).map(str::to_owned);
        (id, own.or_else(|| letters.next()).unwrap_or_else(|| id.to_string()))
    };
    events.iter().map(named).collect()
}

fn explain_ordered(
    session: &dyn Session,
    (first, a): &Named,
    (then, b): &Named,
) -> Option<(String, Vec<MsgId>)> {
    let chain = shortest_chain(session.trace(), *first, *then)?;
    let nodes = chain.iter().map(|id| id.node).chain([then.node]);
    let route: Vec<String> = nodes.map(|node| name(session.scenario(), node)).collect();

    let reason = match chain.len() {
        0 => format!("both are events of {}, and {a} is the earlier one", route[0]),
        1 => format!("a message from {} to {} links them", route[0], route[1]),
        count @ ..MAX_NODES => format!("a chain of {count} messages links them, {}", route.join(" → ")),
        count => format!("a chain of {count} messages links them"),
    };
    Some((format!("{a} happened before {b}: {reason}."), chain))
}

fn explain_concurrent(session: &dyn Session, (one, a): &Named, (other, b): &Named) -> String {
    let trace = session.trace();
    let verdict = format!("{a} and {b} are concurrent: no chain of messages leads from one to the other.");

    // A fault, such as a crash, does not tick the vector clock, so it has no vector of its own to compare.
    let ticks = |id: &EventId| trace.event(*id).is_some_and(|event| event.kind.is_activation());
    if !ticks(one) || !ticks(other) {
        return verdict;
    }

    // A sketch that shows Lamport times shows no vectors.
    if session.scenario().params.get("clocks").is_some_and(|it| it == "lamport") {
        let [first, second] = [one, other].map(|&id| trace.event(id).map_or(0, |it| it.lamport));
        return match first == second {
            true => format!("{verdict} Both have the Lamport time {first}."),
            false => format!(
                "{verdict} {} < {}, yet they are concurrent: a smaller Lamport time does not mean earlier.",
                first.min(second),
                first.max(second)
            ),
        };
    }

    let ahead = |own: EventId, rival: EventId| {
        let is_ahead = |node: &NodeId| trace.vector_entry(own, *node) > trace.vector_entry(rival, *node);
        let nodes: Vec<NodeId> = trace.nodes().iter().filter(is_ahead).collect();
        if nodes.len() > MAX_NODES / 2 {
            format!("{} nodes", nodes.len())
        } else {
            list(&nodes, session.scenario())
        }
    };
    format!(
        "{verdict} {a}'s vector is ahead for {}, and {b}'s for {}.",
        ahead(*one, *other),
        ahead(*other, *one)
    )
}

/// The shortest chain of messages that leads from `first` to `then`, in causal order. The chain is empty if both events
/// are on the same node.
fn shortest_chain(trace: &Trace, first: EventId, then: EventId) -> Option<Vec<MsgId>> {
    // For each node: the shortest chain from `first` known so far, with the index of the event at which it arrived.
    // Earlier, longer chains are kept, because a message can only extend a chain that arrived before it was sent.
    let mut arrivals: Vec<Vec<(u32, Vec<MsgId>)>> = vec![Vec::new(); trace.nodes().len()];
    arrivals[trace.nodes().index(first.node)?].push((first.index, Vec::new()));

    for &id in trace.order().iter().skip_while(|&&id| id != first) {
        let lane = trace.nodes().index(id.node)?;
        for message in trace.received_at(id) {
            let sender = trace.sender(message)?;
            let at_sender = &arrivals[trace.nodes().index(sender.node)?];
            if let Some((_, chain)) = at_sender.iter().rfind(|(index, _)| *index <= sender.index)
                && arrivals[lane].last().is_none_or(|(_, best)| chain.len() + 1 < best.len())
            {
                let longer = [&chain[..], &[message]].concat();
                arrivals[lane].push((id.index, longer));
            }
        }
        if id == then {
            return arrivals[lane].pop().map(|(_, chain)| chain);
        }
    }
    None
}
