//! State pictures: lists those that a run offers, and reads them for a node after an event.

pub(crate) mod cells;
pub(crate) mod contrast;
pub(crate) mod decisions;
pub(crate) mod survey;

use std::cmp::Reverse;

use lightcone_sim::ids::{EventId, TimerId};
use lightcone_sim::order::Key;
use lightcone_sim::protocol::pictures::{Deadline, Form, Item, Picture};
use lightcone_sim::sorted::{self, Set};
use lightcone_sim::trace::Trace;
use lightcone_sim::{NodeId, Ns, Session};

use crate::content::state::survey::{THOROUGH, samples};

/// The name of the picture that every protocol with a log gets automatically.
pub(crate) const LOG: &str = "log";

/// The name of the column that a story adds to a run with a wrong clock.
pub(crate) const READING: &str = "its clock";

/// The default number of pictures in a view with a focus.
pub(crate) const USUAL: usize = 2;

/// The number of entries read from the end of a log. No picture has room for more.
const LOG_END: u64 = 12;

/// The number of a node's latest timers to search for the one that a countdown refers to.
const TIMERS: u32 = 512;

/// The names that [`View::state`](crate::View::state) can list for a run.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct StateNames {
    /// The protocol's pictures, most important first.
    pub pictures: Vec<&'static str>,
    /// The other fields of the nodes' views. They are drawn as values.
    pub fields: Vec<&'static str>,
}

impl StateNames {
    /// The default pictures of a view with a focus, space permitting.
    pub fn usual(&self) -> impl Iterator<Item = &'static str> + '_ {
        self.pictures.iter().copied().take(USUAL)
    }

    pub fn all(&self) -> impl Iterator<Item = &'static str> + '_ {
        self.pictures.iter().chain(&self.fields).copied()
    }
}

/// Lists the state pictures that a run offers. Reads a short run after every event, and samples a few thousand events
/// of a long one.
pub fn state_names(session: &dyn Session) -> StateNames {
    let samples = samples(session.trace(), (Ns::ZERO, Ns::NEVER), THOROUGH);
    let mut names = [Ranking::default(), Ranking::default()];
    for (node, count, _) in samples {
        names[0].add(node, &described(session, node, count, true));
        names[1].add(node, &fields(session, node, count));
    }
    let [pictures, mut fields] = names.map(Ranking::names);
    fields.retain(|name| !pictures.contains(name));
    StateNames { pictures, fields }
}

/// Merges the nodes' picture lists into one order. A picture ranks by its highest index in any list, since pictures
/// before it may be temporarily absent. Ties go to the picture that more nodes have, and then to a table.
#[derive(Default)]
pub(crate) struct Ranking(Vec<Rank>);

struct Rank {
    name: &'static str,
    is_clients: bool,
    is_table: bool,
    index: usize,
    nodes: Set<NodeId>,
}

impl Ranking {
    /// Adds a node's pictures. Servers must be added before clients.
    pub fn add(&mut self, node: NodeId, pictures: &[Picture]) {
        let is_clients = node.is_client();
        for (index, &Picture { name, ref form, .. }) in pictures.iter().enumerate() {
            let is_table = matches!(form, Form::Table { .. });
            match self.0.iter_mut().find(|rank| rank.name == name) {
                Some(rank) if rank.is_clients == is_clients => {
                    rank.index = rank.index.max(index);
                    rank.nodes.insert(node);
                }
                Some(_) => {}
                None => self.0.push(Rank {
                    name,
                    is_clients,
                    is_table,
                    index,
                    nodes: [node].into_iter().collect(),
                }),
            }
        }
    }

    pub fn names(mut self) -> Vec<&'static str> {
        sorted::sort_by_key(&mut self.0, |rank| {
            (rank.is_clients, rank.index, Reverse(rank.nodes.len()), !rank.is_table)
        });
        self.0.into_iter().map(|rank| rank.name).collect()
    }
}

/// The key just after the node's first `count` events.
pub(crate) fn after(trace: &Trace, node: NodeId, count: u32) -> Key {
    trace.event(EventId { node, index: count }).map_or(Key::START, |event| event.key)
}

/// The protocol's pictures of a node after `count` of its events. Resolves timer countdowns to their deadlines.
pub(crate) fn described(session: &dyn Session, node: NodeId, count: u32, with_log: bool) -> Vec<Picture> {
    let now = after(session.trace(), node, count);
    let mut pictures = session.simulation().pictures(node, now);
    // Drop a client's empty sets, since its call is more informative.
    pictures.retain(|picture| {
        !node.is_client() || !matches!(&picture.form, Form::Set(items) if items.is_empty())
    });
    pictures.retain_mut(|picture| {
        let Form::Countdown(Deadline::Timer(timer)) = &picture.form else { return true };
        let deadline = deadline_of(session, EventId { node, index: count }, timer);
        deadline.map(|deadline| picture.form = Form::Countdown(deadline)).is_some()
    });
    if with_log && !pictures.iter().any(|picture| picture.name == LOG) {
        let end = session.log(node, now, 0, LOG_END).and_then(|log| match log.length {
            ..=LOG_END => Some(log),
            length => session.log(node, now, length - LOG_END, LOG_END),
        });
        if let Some(log) = end {
            let before = log.length.saturating_sub(log.items.len() as u64);
            pictures.insert(0, Picture::new(LOG, Form::Log { items: log.items, before }));
        }
    }
    pictures
}

/// The fields of a node's view after `count` of its events, as value pictures.
pub(crate) fn fields(session: &dyn Session, node: NodeId, count: u32) -> Vec<Picture> {
    let view = session.node(node, after(session.trace(), node, count)).and_then(|node| node.view);
    let fields = view.into_iter().flat_map(|view| view.fields);
    fields.map(|field| Picture::value(field.name, Item::new(field.value))).collect()
}

/// A node's pictures after `count` of its events: those in `names`, or the first `USUAL` if that is `None`.
pub(crate) fn chosen(
    session: &dyn Session,
    (node, count): (NodeId, u32),
    names: Option<&[String]>,
) -> Vec<Picture> {
    let mut all = described(session, node, count, true);
    let Some(names) = names else { return all.into_iter().take(USUAL).collect() };
    if names.iter().any(|name| all.iter().all(|picture| picture.name != name)) {
        all.extend(fields(session, node, count));
    }
    names.iter().filter_map(|name| all.iter().find(|picture| picture.name == name).cloned()).collect()
}

/// The deadline, on the node's own clock, of the timer with this description. `None` if no such timer is pending after
/// `event`.
fn deadline_of(session: &dyn Session, event: EventId, timer: &str) -> Option<Deadline> {
    let (trace, node) = (session.trace(), event.node);
    let wanted = session.scenario().named(timer.to_owned());
    let last = trace.event(event)?.timers;
    (last.saturating_sub(TIMERS) + 1..=last).rev().find_map(|seq| {
        let id = TimerId { node, seq };
        let record = trace.timer(id).filter(|record| !(1..=event.index).contains(&record.over))?;
        session.simulation().timer(id).filter(|text| *text == wanted)?;
        let set = trace.lane(node)?.clock.monotonic(after(trace, node, record.event).at);
        Some(Deadline::Monotonic(Ns(record.deadline), Ns(record.deadline.saturating_sub(set))))
    })
}
