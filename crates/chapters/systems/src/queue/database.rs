//! The database, where messages have their effects.

use lightcone_building_blocks::list::List;
use lightcone_building_blocks::tree::{TreeMap, TreeSet};
use lightcone_sim::protocol::Rank;
use lightcone_sim::{Ctx, Event};

use super::messages::{DeliveryResult, Stream};
use super::{Dedupe, Id, Message, Msg, Params, Queue};
use crate::captions::few;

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
            let before = Counts::of(&ctx.stable().database);
            let mut outcome = DeliveryResult::Skipped;
            ctx.persist(|disk| outcome = disk.database.transact(params, message));
            announce(params, message, outcome, before, ctx);
            ctx.send(from, Msg::Applied(message.id.clone(), outcome));
        }
        Event::Message { msg: Msg::Mark(message), .. } => {
            let me = ctx.me();
            ctx.persist(|disk| {
                disk.database.ids.insert(message.id.clone());
            });
            ctx.note(|| format!("{me} stores the id of {message}, so that it can skip a repeat."));
            ctx.headline(Rank::Step, ("mark", &message.id), || {
                format!("{me} stores the id of {message}: in a second write")
            });
        }
        _ => {}
    }
}

#[derive(Clone, Copy)]
struct Counts {
    effects: usize,
    duplicates: u64,
    overtaken: u64,
}

impl Counts {
    fn of(database: &Database) -> Counts {
        Counts {
            effects: database.effects.len(),
            duplicates: database.duplicates.0,
            overtaken: database.overtaken.0,
        }
    }
}

fn announce(
    params: &Params,
    message: &Message,
    outcome: DeliveryResult,
    before: Counts,
    ctx: &mut Ctx<'_, Queue>,
) {
    let after = Counts::of(&ctx.stable().database);
    let is_usual = outcome == DeliveryResult::Applied
        && after.duplicates == before.duplicates
        && after.overtaken == before.overtaken;
    let rank = if is_usual { Rank::Step } else { Rank::Turn };

    let me = ctx.me();
    let text = ctx.is_inspected().then(|| {
        let database = &ctx.stable().database;
        match (outcome, &database.overtaken.1) {
            (DeliveryResult::Skipped, _) if params.resequence => {
                format!("{me} skips {message}: its number is applied")
            }
            (DeliveryResult::Skipped, _) => format!("{me} skips {message}: it knows the id"),
            (DeliveryResult::Held, _) => {
                format!(
                    "{me} holds {message} back: number {} is missing",
                    database.next(&message.id.stream).number
                )
            }
            _ if after.duplicates > before.duplicates => {
                format!("{me} applies {message} again: it has not stored the id")
            }
            (_, Some((_, later))) if after.overtaken > before.overtaken => {
                format!("{me} applies {message} late: after {later}")
            }
            _ if after.effects > before.effects + 1 => {
                let held = few(database.effects.iter().skip(before.effects + 1), "message");
                format!("{me} applies {message}: then {held}, held back so far")
            }
            _ if params.resequence => {
                format!("{me} applies {message}: number {} is next in line", message.id.number)
            }
            _ if params.dedupe == Dedupe::WithEffect => {
                format!("{me} applies {message}: with its id, atomically")
            }
            _ => format!("{me} applies {message}"),
        }
    });

    let text = text.unwrap_or_default();
    ctx.note(|| format!("{text}."));
    ctx.headline(rank, ("effect", &message.id, outcome, after.duplicates), || text);
}
