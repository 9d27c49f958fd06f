//! Exercises on clocks, concurrency and cuts. The trace of the sketch gives every answer.

use std::fmt::Write;

use itertools::Itertools;
use lightcone_labs::ExerciseKind;
use lightcone_sim::NodeId;
use lightcone_sim::ids::EventId;
use lightcone_sim::trace::Trace;

use crate::exercise::{Blank, Dice, Exercise, Form, NODES, run};
use crate::marks::Marks;

/// A cut with this label is drawn without its verdict, so that the picture does not give away the answer.
pub(crate) const ASKING: &str = ": consistent?";

/// An event of the sketch. The event with index `n` happens at time `n + 1`.
struct Event {
    name: char,
    lane: usize,
    id: EventId,
    /// For a receive event, the index of the send event.
    sender: Option<usize>,
}

/// Generates a random exercise. Returns `None` if the sketch is unsuitable, so that the caller tries again.
pub(crate) fn attempt(
    kind: ExerciseKind,
    messages: usize,
    is_yes: bool,
    dice: &mut Dice,
) -> Option<Exercise> {
    let events = random_events(messages, dice);
    if (0..NODES.len()).any(|lane| events.iter().filter(|event| event.lane == lane).count() < 2) {
        return None;
    }
    if has_message_through_event(&events) {
        return None;
    }
    let mut sketch = text(&events);
    let mut description = describe(&events);
    let session = run(&sketch)?;
    let trace = session.trace();
    let (question, blanks) = match kind {
        ExerciseKind::Lamport => (
            "Give each event its Lamport clock. Clocks start at 0, and every event adds 1. Here a start is no event, and a send and a receipt are one event each.".to_owned(),
            clock_blanks(&events, Form::Number, |id| trace.event(id).map(|event| event.lamport).into_iter().collect())?,
        ),
        ExerciseKind::Vector => (
            "Give each event its vector clock, in the order P, Q, R. Clocks start at 0 0 0, and every event counts. Here a start is no event, and a send and a receipt are one event each.".to_owned(),
            clock_blanks(&events, Form::Vector, |id| trace.vector(id))?,
        ),
        ExerciseKind::Concurrent => concurrency_question(&events, trace, dice)?,
        _ => {
            let first = 2 + dice.below(events.len() - 5);
            let times = NODES.map(|_| first + dice.below(4));
            let _ = writeln!(sketch, "cut P@{} Q@{} R@{}{ASKING}", times[0], times[1], times[2]);
            let inside = (0..events.len()).filter(|&index| index < times[events[index].lane]);
            let inside: Vec<String> = inside.map(|index| events[index].name.to_string()).collect();
            let _ = write!(description, " The cut holds {}.", inside.join(", "));
            let question = "The cut holds the events before its dashed line. Is it consistent?";
            (question.to_owned(), vec![cut_question(&events, trace, times, is_yes)?])
        }
    };
    Some(Exercise { kind, sketch, description, question, blanks })
}

fn random_events(messages: usize, dice: &mut Dice) -> Vec<Event> {
    let (mut events, mut under_way, mut counts) = (Vec::new(), Vec::new(), [0; NODES.len()]);
    let (count, mut unsent) = (2 * messages + 1, messages);
    let local = dice.below(count);
    for (position, name) in (0..count).zip('a'..) {
        let (lane, sender) = if position == local {
            (dice.below(NODES.len()), None)
        } else if unsent == 0 || dice.below(3) < under_way.len() {
            under_way.remove(dice.below(under_way.len()))
        } else {
            let lane = dice.below(NODES.len());
            under_way.push(((lane + 1 + dice.below(NODES.len() - 1)) % NODES.len(), Some(position)));
            unsent -= 1;
            (lane, None)
        };
        counts[lane] += 1;
        events.push(Event {
            name,
            lane,
            sender,
            id: EventId { node: NodeId::server(lane as u16), index: counts[lane] },
        });
    }
    events
}

/// Whether a message between the outer lanes passes through an event of the middle one, and so seems to end there.
fn has_message_through_event(events: &[Event]) -> bool {
    events.iter().enumerate().any(|(to, event)| {
        let from = event.sender.filter(|&from| events[from].lane.abs_diff(event.lane) == 2);
        from.is_some_and(|from| (from + to).is_multiple_of(2) && events[usize::midpoint(from, to)].lane == 1)
    })
}

fn text(events: &[Event]) -> String {
    let mut text = format!("sketch 1\nnodes {}\n", NODES.join(", "));
    for (time, event) in (1..).zip(events) {
        let node = NODES[event.lane];
        if let Some(sender) = event.sender {
            let _ = writeln!(text, "{}@{} -> {node}@{time}", NODES[events[sender].lane], sender + 1);
        }
        let _ = writeln!(text, "{node}@{time}: {}", event.name);
    }
    text
}

fn describe(events: &[Event]) -> String {
    let lanes = NODES.iter().enumerate().map(|(lane, node)| {
        let names: Vec<String> =
            events.iter().filter(|it| it.lane == lane).map(|it| it.name.to_string()).collect();
        format!("{node} has the events {}.", names.join(", "))
    });
    let messages = events
        .iter()
        .filter_map(|it| Some(format!("Message from {} to {}.", events[it.sender?].name, it.name)));
    lanes.chain(messages).collect::<Vec<_>>().join(" ")
}

fn format_clock(clock: &[u32]) -> String {
    clock.iter().map(u32::to_string).collect::<Vec<_>>().join(" ")
}

/// A blank for each event's clock. A Lamport clock is treated as a vector with one entry.
fn clock_blanks(events: &[Event], form: Form, clock: impl Fn(EventId) -> Vec<u32>) -> Option<Vec<Blank>> {
    let blank = |event: &Event| {
        let (node, right) = (NODES[event.lane], clock(event.id));
        let own = if form == Form::Vector { event.lane } else { 0 };
        let before = match event.id.index {
            1 => vec![0; right.len()],
            index => clock(EventId { index: index - 1, ..event.id }),
        };
        let plus = |clock: &[u32], more: i32| {
            let mut clock = clock.to_vec();
            clock[own] = clock[own].saturating_add_signed(more);
            format_clock(&clock)
        };
        let adds = if form == Form::Vector { "adds 1 to its own entry" } else { "adds 1" };
        let mut why = format!("{node} has {} before {}, and {adds}.", format_clock(&before), event.name);
        let mut traps = vec![(plus(&right, -1), "Did not add 1")];
        if let Some(sender) = event.sender.map(|position| &events[position]) {
            let sent = clock(sender.id);
            let each = if form == Form::Vector { " of each entry" } else { "" };
            why = format!(
                "{node} has {}, and the message from {} carries {}. {node} takes the maximum{each}, then {adds}.",
                format_clock(&before),
                sender.name,
                format_clock(&sent)
            );
            traps.insert(0, (plus(&before, 1), "Ignored the message's clock"));
            traps.push((plus(&sent, 1), "Ignored the receiver's own clock"));
        }
        let marks =
            Marks::around(event.sender.map(|position| events[position].id).into_iter().chain([event.id]));
        Blank { label: event.name.to_string(), form, answer: format_clock(&right), why, traps, marks }
    };
    let blanks: Vec<Blank> = events.iter().map(blank).collect();
    // At least one message must affect its receiver's clock.
    blanks.iter().any(|blank| blank.traps.len() > 1 && blank.traps[0].0 != blank.answer).then_some(blanks)
}

fn concurrency_question(events: &[Event], trace: &Trace, dice: &mut Dice) -> Option<(String, Vec<Blank>)> {
    let chosen = &events[2 + dice.below(events.len() - 4)];
    let blank = |other: &Event| {
        let label = other.name.to_string();
        if trace.concurrent(chosen.id, other.id) {
            let why =
                format!("No path along lanes and messages leads from {label} to {}, or back.", chosen.name);
            let marks = Marks::around([chosen.id, other.id]);
            return Blank { marks, ..Blank::yes_no(&label, true, why, "Ordered two concurrent events") };
        }
        let (first, last) =
            if trace.happens_before(chosen.id, other.id) { (chosen, other) } else { (other, chosen) };
        let path = path(events, trace, first, last);
        let names = path.iter().map(|event| event.name).join(" → ");
        let why = format!("{} happens before {}, along {names}.", first.name, last.name);
        let marks = Marks::around(path.iter().map(|event| event.id));
        Blank { marks, ..Blank::yes_no(&label, false, why, "Missed a causal path") }
    };
    let blanks: Vec<Blank> = events.iter().filter(|event| event.lane != chosen.lane).map(blank).collect();
    let has = |answer: &str| blanks.iter().any(|blank| blank.answer == answer);
    (has("yes") && has("no")).then(|| (format!("Which events are concurrent with {}?", chosen.name), blanks))
}

/// A causal path from `first`, which must happen before `last`.
fn path<'a>(events: &'a [Event], trace: &Trace, first: &Event, last: &'a Event) -> Vec<&'a Event> {
    let is_reached = |event: &&Event| event.id == first.id || trace.happens_before(first.id, event.id);
    let back = |event: &&Event| {
        let before = events.iter().find(|it| it.lane == event.lane && it.id.index + 1 == event.id.index);
        before.into_iter().chain(event.sender.map(|index| &events[index])).find(is_reached)
    };
    let mut path = std::iter::successors(Some(last), back).collect_vec();
    path.reverse();
    path
}

/// Builds the question for the cut that crosses each lane at its entry in `times`. Returns `None` if the three times
/// are equal, no message crosses the cut, or its consistency differs from `is_yes`.
fn cut_question(events: &[Event], trace: &Trace, times: [usize; 3], is_yes: bool) -> Option<Blank> {
    let holds = |index: usize| index < times[events[index].lane];
    let count =
        |lane| (0..events.len()).filter(|&index| events[index].lane == lane && holds(index)).count() as u32;
    // A cut that crosses all lanes at the same time is always consistent.
    if trace.is_consistent(&[0, 1, 2].map(count)) != is_yes || times.iter().all(|&time| time == times[0]) {
        return None;
    }
    let mut messages = (0..events.len()).filter_map(|index| Some((events[index].sender?, index)));
    let (from, to) = messages.find(|&(from, to)| holds(from) == is_yes && holds(to) != is_yes)?;
    let marks = Marks::around([events[from].id, events[to].id]);
    let (from, to) = (events[from].name, events[to].name);
    let (why, mistake) = if is_yes {
        let why = format!(
            "Every message received inside the cut is also sent inside it. The message from {from} to {to} is in flight, which is allowed."
        );
        (why, "Rejected a cut with a message in flight")
    } else {
        (
            format!("The cut holds the receive {to}, but not its send {from}."),
            "Missed a receive without its send",
        )
    };
    Some(Blank { marks, ..Blank::yes_no("Consistent?", is_yes, why, mistake) })
}
