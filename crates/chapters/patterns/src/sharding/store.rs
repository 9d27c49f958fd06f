//! A store serves its keys one request at a time, and hands over keys that the map assigns elsewhere.

use std::collections::{BTreeMap, VecDeque};

use lightcone_kit::tree::TreeMap;
use lightcone_kit::words::TextOr;
use lightcone_sim::ids::{NodeId, OpId};
use lightcone_sim::protocol::{Ctx, Event};
use lightcone_sim::time::Ns;

use super::{Action, Disk, Map, Msg, Sharding, Variant, Wait};
use crate::calls::{Op, Timer, after};
use crate::parts::{A, RESEND};

const QUEUE_MAX: usize = 100;

pub(super) type Queue = VecDeque<(OpId, Op<Action>)>;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Shard {
    /// The key's value, which also serves as its size. A key with no value has size 1.
    pub(super) value: Option<u32>,
    /// The number of times the key has changed owner.
    pub(super) generation: u32,
    /// The next owner, during a handover.
    pub(super) leaving: Option<NodeId>,
}

impl Shard {
    fn size(&self) -> u64 {
        self.value.unwrap_or(1).into()
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Shards {
    pub held: TreeMap<u32, Shard>,
    /// The generation in which each key last arrived, for detecting duplicate handovers.
    arrived: TreeMap<u32, u32>,
    pub used: u64,
}

impl Shards {
    pub fn insert(&mut self, key: u32, shard: Shard) {
        let before = self.held.insert(key, shard).map_or(0, |before| before.size());
        self.used = self.used + shard.size() - before;
    }
}

impl Sharding {
    pub(super) fn is_full(&self, disk: &Disk) -> bool {
        self.params.memory > 0 && disk.shards.used > self.params.memory.into()
    }

    /// Whether the store answers requests for this key. A correct store stops as soon as the handover begins.
    pub(super) fn serves(&self, shard: &Shard) -> bool {
        shard.leaving.is_none() || self.params.variant == Variant::ServeWhileMoving
    }

    pub(super) fn on_store(&self, queue: &mut Queue, event: Event<'_, Self>, ctx: &mut Ctx<'_, Self>) {
        match event {
            Event::Message { msg: Msg::Request(id, op), .. } => self.enqueue(queue, *id, op, ctx),
            Event::Timer(Timer::Own(Wait::Work)) => {
                if let Some((id, op)) = queue.pop_front() {
                    self.serve(id, &op, ctx);
                }
                self.begin_work(queue, ctx);
            }
            Event::Message { msg: Msg::Map(map), .. } => {
                self.follow(map, &[], ctx);
                ctx.send(A, Msg::HasMap(map.epoch));
            }
            Event::Message { from, msg: Msg::Move(map, shards) } => {
                self.follow(map, shards, ctx);
                ctx.send(
                    from,
                    Msg::Taken(shards.iter().map(|(key, shard)| (*key, shard.generation)).collect()),
                );
            }
            Event::Message { msg: Msg::Taken(keys), .. } => self.forget(keys, ctx),
            Event::Timer(Timer::Own(Wait::Resend)) => self.hand_over(|_| true, ctx),
            _ => {}
        }
    }

    fn enqueue(&self, queue: &mut Queue, id: OpId, op: &Op<Action>, ctx: &mut Ctx<'_, Self>) {
        if self.params.work == Ns::ZERO || op.verb == Action::Compact {
            self.serve(id, op, ctx);
        } else if queue.len() == QUEUE_MAX {
            ctx.send(id.client, Msg::Answer(id, "refused: the queue is full".to_owned()));
        } else {
            queue.push_back((id, op.clone()));
            if queue.len() == 1 {
                self.begin_work(queue, ctx);
            }
        }
    }

    fn begin_work(&self, queue: &Queue, ctx: &mut Ctx<'_, Self>) {
        let factor = if self.is_full(ctx.stable()) { self.params.slowdown } else { 1 };
        if !queue.is_empty() {
            after(Ns(self.params.work.0 * u64::from(factor)), Wait::Work, ctx);
        }
    }

    fn serve(&self, id: OpId, op: &Op<Action>, ctx: &mut Ctx<'_, Self>) {
        let [key, number] = op.numbers;
        let shard = ctx.stable().shards.held.get(&key).copied().filter(|shard| self.serves(shard));
        let answer = match (op.verb, shard) {
            (Action::Compact, _) => {
                ctx.persist(|disk| disk.shards.used = disk.shards.held.values().map(Shard::size).sum());
                "ok".to_owned()
            }
            (_, None) => "refused: the key is moving".to_owned(),
            (Action::Get, Some(shard)) => shard.value.text_or("nil"),
            (Action::Grow, Some(shard)) => {
                self.write(key, shard, shard.value.unwrap_or(1).saturating_add(number), ctx)
            }
            (_, Some(shard)) => self.write(key, shard, number, ctx),
        };
        ctx.send(id.client, Msg::Answer(id, answer));
    }

    fn write(&self, key: u32, shard: Shard, value: u32, ctx: &mut Ctx<'_, Self>) -> String {
        if (1..value).contains(&self.params.key_limit) {
            return "refused: the key would be too large".to_owned();
        }
        ctx.persist(|disk| disk.shards.insert(key, Shard { value: Some(value), ..shard }));
        self.report_if_full(ctx);
        "ok".to_owned()
    }

    fn report_if_full(&self, ctx: &mut Ctx<'_, Self>) {
        if self.params.evict && self.is_full(ctx.stable()) && ctx.stable().map.members.contains(&ctx.me()) {
            ctx.send(A, Msg::Full(ctx.stable().map.epoch));
        }
    }

    /// Adopts `map` if it is newer, and stores the `arriving` keys. Then hands over every key that the newest map
    /// assigns to another store.
    fn follow(&self, map: &Map, arriving: &[(u32, Shard)], ctx: &mut Ctx<'_, Self>) {
        let (me, is_newer, mut leaving) = (ctx.me(), map.epoch > ctx.stable().map.epoch, Vec::new());
        ctx.persist(|Disk { map: newest, shards, .. }| {
            if is_newer {
                *newest = map.clone();
            }
            for &(key, shard) in arriving {
                let is_fresh = shards.arrived.get(&key).is_none_or(|&last| shard.generation > last);
                if is_fresh || self.params.variant == Variant::TakeOldHandover {
                    shards.arrived.insert(key, shard.generation);
                    shards.insert(key, Shard { leaving: None, ..shard });
                }
            }
            for (&key, shard) in &shards.held.clone() {
                let owner = newest.owner(key).filter(|&owner| owner != me);
                if shard.leaving.is_none() && owner.is_some() {
                    shards.insert(key, Shard { leaving: owner, generation: shard.generation + 1, ..*shard });
                    leaving.push(key);
                }
            }
        });
        if !leaving.is_empty() {
            self.hand_over(|key| leaving.binary_search(&key).is_ok(), ctx);
        }
        if is_newer || !arriving.is_empty() {
            self.report_if_full(ctx);
        }
    }

    pub(super) fn hand_over(&self, is_wanted: impl Fn(u32) -> bool, ctx: &mut Ctx<'_, Self>) {
        let mut batches: BTreeMap<NodeId, Vec<(u32, Shard)>> = BTreeMap::new();
        for (&key, shard) in &ctx.stable().shards.held {
            if let Some(to) = shard.leaving.filter(|_| is_wanted(key)) {
                batches.entry(to).or_default().push((key, *shard));
            }
        }
        if !batches.is_empty() {
            after(RESEND, Wait::Resend, ctx);
        }
        for (to, batch) in batches {
            ctx.send(to, Msg::Move(ctx.stable().map.clone(), batch));
        }
    }

    fn forget(&self, keys: &[(u32, u32)], ctx: &mut Ctx<'_, Self>) {
        ctx.persist(|Disk { shards, .. }| {
            for (key, generation) in keys {
                let is_taken = |shard: &Shard| shard.leaving.is_some() && shard.generation == *generation;
                if let Some(shard) = shards.held.get(key).copied().filter(is_taken) {
                    shards.held.remove(key);
                    shards.used -= if self.params.fragments { 0 } else { shard.size() };
                }
            }
        });
        if ctx.stable().shards.held.values().all(|shard| shard.leaving.is_none()) {
            ctx.cancel(Timer::Own(Wait::Resend));
        }
    }
}
