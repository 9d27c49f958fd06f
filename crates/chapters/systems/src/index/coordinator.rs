//! The coordinator scatters each call to the shards and gathers their answers.

use itertools::Itertools;
use lightcone_building_blocks::words::servers;
use lightcone_sim::ids::OpId;
use lightcone_sim::protocol::fact::Count;
use lightcone_sim::protocol::{Rank, call_words};
use lightcone_sim::sorted::{Map, Set};
use lightcone_sim::{Ctx, Event, NodeId};

use super::{Document, Index, Msg, Op, Ret, Timer, Variant, listed};
use crate::captions::{agreeing, counted};

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Coordinator {
    calls: Map<OpId, PendingQuery>,
    /// The number of reads started, used to pick a shard's copies round-robin.
    reads: usize,
    /// The total number of search hits received from shards.
    pub(super) fetched: u64,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct PendingQuery {
    op: Op,
    missing: Set<NodeId>,
    /// The answers, by shard.
    hits: Map<u16, Vec<Document>>,
}

impl PendingQuery {
    fn tell_wait(&self, index: &Index, id: OpId, ctx: &mut Ctx<'_, Index>) {
        let so_far =
            || format!("{} has to wait: for {}", call_words::<Index>(&self.op), servers(&self.missing));
        let has_spare_copies = ctx.peers().count() > usize::from(index.shards);
        if has_spare_copies && !matches!(self.op, Op::Index(_)) {
            // A read does not remember which copy of a shard has answered.
            return ctx.toward(("answer", id), so_far);
        }

        let is_asked =
            |copy: &NodeId| self.missing.contains(copy) || self.hits.contains_key(&index.shard_at(*copy));
        let asked = ctx.peers().filter(is_asked);
        ctx.count(("answer", id), || Count::all_but(asked, self.missing.iter().copied()), so_far);
    }
}

impl Coordinator {
    pub(super) fn on(&mut self, index: &Index, event: Event<'_, Index>, ctx: &mut Ctx<'_, Index>) {
        let me = ctx.me();
        match event {
            Event::Message { msg: &Msg::Ask(id, op), .. } if !self.calls.contains_key(&id) => {
                self.scatter(index, id, op, ctx);
            }
            Event::Message { from, msg: Msg::Hits(id, hits) } => {
                let Some(call) = self.calls.get_mut(id).filter(|call| call.missing.contains(&from)) else {
                    return ctx.note(|| format!("{me} ignores the answer: it is not waiting for {from}."));
                };
                call.missing.remove(&from);
                call.hits.insert(index.shard_at(from), hits.clone());
                if matches!(call.op, Op::Search(..)) {
                    self.fetched += hits.len() as u64;
                }

                if call.missing.is_empty() {
                    ctx.cancel(Timer::Deadline(*id));
                    self.answer(index, *id, Some(from), ctx);
                } else {
                    ctx.note(|| format!("{me} still waits for {}.", servers(&call.missing)));
                    call.tell_wait(index, *id, ctx);
                }
            }
            Event::Timer(Timer::Deadline(id)) => self.answer(index, id, None, ctx),
            Event::Message { .. } => {
                ctx.note(|| format!("{me} ignores the duplicate: the call is under way."))
            }
            _ => {}
        }
    }

    /// A write goes to all copies of its shard, and a read to one copy of each shard that it needs.
    fn scatter(&mut self, index: &Index, id: OpId, op: Op, ctx: &mut Ctx<'_, Index>) {
        let shards = match op {
            Op::Index(document) | Op::Find(document) => {
                index.shard_of(document)..index.shard_of(document) + 1
            }
            Op::Search(..) => 0..index.shards,
        };
        let is_write = matches!(op, Op::Index(_));
        let turn = if index.params.sticky { usize::from(id.client.number()) } else { self.reads };
        self.reads += usize::from(!is_write);

        let mut missing = Set::new();
        for shard in shards {
            let copies = ctx.peers().filter(|&copy| index.shard_at(copy) == shard).collect_vec();
            for (position, &copy) in copies.iter().enumerate() {
                if is_write || position == turn % copies.len() {
                    missing.insert(copy);
                    ctx.send(copy, Msg::Scatter(id, op));
                }
            }
        }

        let me = ctx.me();
        ctx.note(|| match op {
            Op::Index(document) => {
                format!("{me} sends {document} to every copy of its shard: {}.", servers(&missing))
            }
            Op::Find(document) => format!("{me} asks one copy of {document}'s shard: {}.", servers(&missing)),
            Op::Search(..) => format!("{me} asks one copy of each shard: {}.", servers(&missing)),
        });
        self.calls.insert(id, PendingQuery { op, missing, hits: Map::new() });
        ctx.set_timer_after(Timer::Deadline(id), index.params.deadline);
    }

    /// `last` is the copy whose reply completes the call, or `None` at the deadline.
    fn answer(&mut self, index: &Index, id: OpId, last: Option<NodeId>, ctx: &mut Ctx<'_, Index>) {
        let Some(PendingQuery { op, missing, hits }) = self.calls.remove(&id) else { return };
        let merged = index.ranked(hits.values().flatten().copied());
        let me = ctx.me();
        let silence = || format!("{} {} silent", servers(&missing), agreeing(missing.len(), "is", "are"));

        let ret = match op {
            Op::Search(from, size) => {
                let skipped = if index.params.variant == Variant::OwnPage { 0 } else { from };
                let page = merged.iter().copied().skip(skipped).take(size).collect_vec();

                let all = || counted(merged.len(), "hit");
                let shards = || format!("{} of {}", hits.len(), counted(index.shards, "shard"));
                ctx.note(|| {
                    format!(
                        "{me} merges {} from {}, skips {skipped}, and returns {}.",
                        all(),
                        shards(),
                        listed(&page)
                    )
                });
                let rank = if missing.is_empty() { Rank::Step } else { Rank::Turn };
                ctx.headline(rank, ("answer", id), || {
                    let detail = match (skipped, last) {
                        _ if !missing.is_empty() => format!("from only {}", shards()),
                        (0, Some(copy)) if index.shards == 1 => format!("from copy {copy}"),
                        (0, _) => format!("it has merged {}", all()),
                        _ => format!("it skips {} of {}", skipped.min(merged.len()), all()),
                    };
                    format!("{me} returns {}: {detail}", listed(&page))
                });
                Ret::Page(hits.len() as u16, index.shards, page)
            }
            _ if !missing.is_empty() => {
                ctx.note(|| {
                    format!("{me} gives up on “{}” at the deadline: {}.", call_words::<Index>(&op), silence())
                });
                ctx.headline(Rank::Turn, ("answer", id), || {
                    format!("{me} gives up on {}: {}", call_words::<Index>(&op), silence())
                });
                Ret::NoAnswer
            }
            Op::Index(document) => {
                ctx.note(|| format!("{me} confirms {document}: every copy of its shard has it."));
                Ret::Ok
            }
            Op::Find(_) => {
                ctx.note(|| format!("{me} passes the copy's answer on to {}.", id.client));
                Ret::Found(!merged.is_empty())
            }
        };
        ctx.send(id.client, Msg::Answer(id, ret));
    }
}
