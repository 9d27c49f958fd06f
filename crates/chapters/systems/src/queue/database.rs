//! The database, where messages have their effects.

use lightcone_kit::list::List;
use lightcone_kit::tree::{TreeMap, TreeSet};
use lightcone_sim::protocol::{Ctx, Event};

use super::messages::{DeliveryResult, Stream};
use super::{Dedupe, Id, Message, Msg, Params, Queue};

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Database {
    /// All effects, in the order in which they happened.
    pub(super) effects: List<Message>,
    /// The idempotency keys that consumers have stored.
    ids: TreeSet<Id>,
    /// With `resequence`: messages that wait for their predecessors.
    pub(super) held: TreeMap<Id, Message>,
    /// For each stream, the number up to which all messages are applied.
    complete: TreeMap<Stream, u64>,
    pub(super) applied: TreeMap<Id, Message>,
    /// For the invariants: the number of duplicate effects, and the last duplicated message.
    pub(super) duplicates: (u64, Option<Message>),
    /// For the invariants: the number of messages applied out of order, and the last such case as (overtaken,
    /// overtaker).
    pub(super) overtaken: (u64, Option<(Message, Message)>),
}

impl Database {
    pub(super) fn next(&self, stream: &Stream) -> Id {
        Id { stream: stream.clone(), number: self.complete.get(stream).map_or(1, |last| last + 1) }
    }

    fn apply(&mut self, message: Message) {
        let stream = message.id.stream.clone();
        match self.applied.iter_from(&message.id).next() {
            Some((id, _)) if *id == message.id => {
                self.duplicates = (self.duplicates.0 + 1, Some(message.clone()))
            }
            Some((id, later)) if id.stream == stream => {
                self.overtaken = (self.overtaken.0 + 1, Some((message.clone(), later.clone())));
            }
            _ => {}
        }
        self.applied.insert(message.id.clone(), message.clone());
        self.effects.push_back(message);
        while self.applied.contains_key(&self.next(&stream)) {
            self.complete.insert(stream.clone(), self.next(&stream).number);
        }
    }

    /// Applies, skips or holds a message, atomically.
    fn transact(&mut self, params: &Params, message: &Message) -> DeliveryResult {
        let Id { stream, number } = &message.id;
        if self.ids.contains(&message.id) || params.resequence && *number < self.next(stream).number {
            return DeliveryResult::Skipped;
        }
        if params.resequence && *number > self.next(stream).number {
            self.held.insert(message.id.clone(), message.clone());
            return DeliveryResult::Held;
        }
        if params.dedupe == Dedupe::WithEffect {
            self.ids.insert(message.id.clone());
        }
        self.apply(message.clone());
        while let Some(successor) = self.held.remove(&self.next(stream)) {
            self.apply(successor);
        }
        DeliveryResult::Applied
    }
}

pub(super) fn on(params: &Params, event: Event<'_, Queue>, ctx: &mut Ctx<'_, Queue>) {
    match event {
        Event::Message { from, msg: Msg::Apply(message) } => {
            let mut outcome = DeliveryResult::Skipped;
            ctx.persist(|disk| outcome = disk.database.transact(params, message));
            ctx.send(from, Msg::Applied(message.id.clone(), outcome));
        }
        Event::Message { msg: Msg::Mark(message), .. } => ctx.persist(|disk| {
            disk.database.ids.insert(message.id.clone());
        }),
        _ => {}
    }
}
