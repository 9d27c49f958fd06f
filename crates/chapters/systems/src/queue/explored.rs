//! The queue's invariants, and a small system in which all schedules are searched.

use lightcone_sim::exploration::explored::{Broken, Explored, Modelled, Setting, System, World};
use lightcone_sim::exploration::single_step::Local;
use lightcone_sim::{NodeId, Ns, Protocol};

use super::{Ack, Database, Dedupe, Id, Params, Queue, Routing, State};

/// Some server keeps each accepted message until the database has it. A copy in flight does not count, though it may
/// still arrive. Not checked with `ack=never`, where the queue forgets a message on sending it.
pub(super) const NOTHING_LOST: &str = "some server keeps each message";
pub(super) const ONCE: &str = "at most once in effect";
/// Messages with the same producer and key take effect in the order in which they were sent, ignoring duplicates.
pub(super) const IN_ORDER: &str = "in order";
const APPLIED: &str = "a message is applied";

impl Queue {
    fn lost(&self, world: &World<'_, Queue>, database: &Database) -> Option<Id> {
        let servers = || world.nodes.iter().filter(|(node, _)| !node.is_client()).map(|(_, local)| *local);
        if !self.checks(NOTHING_LOST) || servers().count() <= usize::from(self.database().number()) {
            return None;
        }
        let keeps = |local: &Local<Queue>, id: &Id| match &local.state {
            Some(State::Consumer(consumer)) => consumer.inbox.iter().any(|(_, message)| message.id == *id),
            _ => local.stable.backlog.messages.iter().any(|message| message.id == *id),
        };
        let accepted = servers().flat_map(|local| local.stable.backlog.accepted.iter());
        // Also include the messages that producers know to be confirmed, because a queue that loses its disk forgets
        // what it accepted.
        let confirmed = world.nodes.iter().flat_map(|(node, local)| local.stable.outbox.confirmed(*node));
        let streams = accepted.map(|(stream, last)| (stream.clone(), *last)).chain(confirmed);
        let mut open = streams.flat_map(|(stream, last)| {
            (database.next(&stream).number..=last).map(move |number| Id { stream: stream.clone(), number })
        });
        open.find(|id| {
            !database.applied.contains_key(id)
                && !database.held.contains_key(id)
                && !servers().any(|local| keeps(local, id))
        })
    }
}

impl Explored for Queue {
    const PROPERTIES: &'static [&'static str] = &[NOTHING_LOST, ONCE, IN_ORDER];
    const LOOKS_AT_ALL: bool = true;
    const SOMETIMES: &'static [&'static str] = &[APPLIED];

    fn always(&self, world: &World<'_, Queue>) -> Result<(), Broken> {
        Self::PROPERTIES.iter().try_for_each(|property| self.holds(property, world))
    }

    fn holds(&self, property: &str, world: &World<'_, Queue>) -> Result<(), Broken> {
        let Some((node, local)) = world.nodes.iter().find(|(node, _)| *node == self.database()) else {
            return Ok(());
        };
        let database = &local.stable.database;
        let broken = match property {
            NOTHING_LOST => self.lost(world, database).map(|Id { stream: (producer, key), number }| {
                let text = format!(
                    "No server has {producer}'s message {number} for {key}, and {node} has not applied it."
                );
                (NOTHING_LOST, text)
            }),
            ONCE => database
                .duplicates
                .1
                .as_ref()
                .map(|message| (ONCE, format!("{node} has applied {message} twice."))),
            IN_ORDER => database.overtaken.1.as_ref().map(|(early, late)| {
                (IN_ORDER, format!("{node} has applied {late} before {early}, which was sent first."))
            }),
            _ => None,
        };
        broken.map_or(Ok(()), |(property, text)| Err(Broken { property, text }))
    }

    fn sometimes(&self, _: NodeId, local: &Local<Queue>) -> Vec<&'static str> {
        if local.stable.database.effects.is_empty() { Vec::new() } else { vec![APPLIED] }
    }
}

impl Modelled for Queue {
    const SETTINGS: &'static [Setting] = &[
        ("consumers", "consumers", 1),
        ("messages", "messages with one key", 2),
        ("ack", "when consumers acknowledge: 0 after, 1 before", 0),
        ("dedupe", "where ids are kept: 0 with-effect, 1 nowhere, 2 in-memory, 3 after-effect", 0),
        ("routing", "which consumer gets a message: 0 by-key, 1 any", 0),
        ("resequence", "whether the database restores the order", 0),
        ("timeouts", "timers that may fire, in all; 0: any number", 1),
        ("crashes", "crashes that keep the disk", 1),
    ];

    const BROKEN_BY: &'static [(&'static [(&'static str, u64)], &'static str)] = &[
        (&[("ack", 1), ("messages", 1)], NOTHING_LOST),
        (&[("dedupe", 1)], ONCE),
        (&[("dedupe", 2)], ONCE),
        (&[("dedupe", 3)], ONCE),
        (&[("routing", 1), ("consumers", 2)], IN_ORDER),
    ];

    fn system(set: &dyn Fn(&str) -> u64) -> Result<System<Queue>, String> {
        fn choose<T: Copy>(name: &str, number: u64, choices: &[T]) -> Result<T, String> {
            let choice = usize::try_from(number).ok().and_then(|index| choices.get(index));
            choice.copied().ok_or_else(|| format!("`{name}` must be from 0 to {}", choices.len() - 1))
        }
        if set("messages") > 9 {
            return Err("there can be at most 9 messages".to_owned());
        }
        let dedupes = [Dedupe::WithEffect, Dedupe::None, Dedupe::InMemory, Dedupe::AfterEffect];
        let params = Params {
            ack: choose("ack", set("ack"), &[Ack::After, Ack::Before])?,
            dedupe: choose("dedupe", set("dedupe"), &dedupes)?,
            routing: choose("routing", set("routing"), &[Routing::ByKey, Routing::Any])?,
            resequence: set("resequence") > 0,
            work: Ns::ZERO,
            ..Params::default()
        };
        let calls = vec![(1..=set("messages")).map(|value| format!("send x {value}")).collect()];
        Ok(System { params, servers: set("consumers").saturating_add(2), calls })
    }
}
