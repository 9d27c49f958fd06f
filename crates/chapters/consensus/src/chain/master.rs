//! The master, which manages the chain's membership (§3.1).

use itertools::Itertools;
use lightcone_building_blocks::register::Op;
use lightcone_sim::{Ctx, Event, NodeId};

use super::facts::master::MasterFact as Fact;
use super::{Chain, Config, Member, Msg, Timer};

impl Chain {
    pub(super) fn boot_master(&self, ctx: &mut Ctx<'_, Chain>) {
        for member in ctx.stable().config.chain.clone() {
            self.watch(member.node, ctx);
        }
    }

    fn watch(&self, node: NodeId, ctx: &mut Ctx<'_, Chain>) {
        ctx.set_timer_after(Timer::Silent(node), self.params.fail_after);
    }

    pub(super) fn on_master(&self, event: Event<'_, Chain>, ctx: &mut Ctx<'_, Chain>) {
        match event {
            Event::Message { from, msg: &Msg::Alive { epoch, since, is_complete, at } } => {
                self.on_alive(from, epoch, (since, is_complete), ctx);
                let config = ctx.stable().config.clone();
                // Reply only to renew a lease or to update a stale configuration.
                if self.params.lease.0 > 0 || epoch != config.epoch {
                    ctx.report(Fact::Confirms { node: from });
                    ctx.send(from, Msg::Chain { config, at: Some(at) });
                }
            }
            Event::Message { msg: Msg::Ask(id, op), .. } => {
                // The master stores no data, so forward the request.
                let config = &ctx.stable().config;
                let to = if matches!(op, Op::Put(..)) { config.head() } else { config.tail() };
                if let Some(to) = to {
                    ctx.report(Fact::Forwards { op, server: to });
                    ctx.send(to, Msg::PassedOn(*id, op.clone()));
                }
            }
            Event::Timer(Timer::Silent(node)) => {
                ctx.report(Fact::Suspects { node, silence: self.params.fail_after });
                if self.remove(node, ctx) {
                    ctx.report(Fact::GoesOnWithout { node });
                } else {
                    self.watch(node, ctx);
                }
            }
            // The master ignores all other events, which are meant for chain servers and clients.
            Event::Message { .. } | Event::Timer(_) | Event::Op { .. } => {}
        }
    }

    fn on_alive(
        &self,
        from: NodeId,
        epoch: u64,
        (since, is_complete): (u64, bool),
        ctx: &mut Ctx<'_, Chain>,
    ) {
        let disk = ctx.stable();
        let Some(joined) = disk.config.since(from) else { return self.add(from, ctx) };
        if epoch == 0 && disk.complete.contains(&from) {
            ctx.report(Fact::FindsDiskLost { node: from });
            if self.remove(from, ctx) {
                return;
            }
        } else if since == joined && is_complete && !disk.complete.contains(&from) {
            ctx.report(Fact::RecordsCopy { node: from });
            ctx.persist(|disk| _ = disk.complete.insert(from));
        }
        self.watch(from, ctx);
    }

    /// Removes `node` from the chain, unless no other server has the complete history. Returns whether it was removed.
    fn remove(&self, node: NodeId, ctx: &mut Ctx<'_, Chain>) -> bool {
        let others = ctx.stable().complete.iter().filter(|&&other| other != node).count();
        if others == 0 {
            ctx.report(Fact::Keeps { node });
            return false;
        }

        let members = ctx.stable().config.chain.iter().copied();
        let chain = members.filter(|member| member.node != node).collect_vec();
        ctx.report(Fact::Removes { others });
        ctx.cancel(Timer::Silent(node));
        self.decide(chain, node, ctx);
        true
    }

    /// Appends `node` as the new tail (§3.1), unless another server is still joining.
    fn add(&self, node: NodeId, ctx: &mut Ctx<'_, Chain>) {
        let disk = ctx.stable();
        let mut chain = disk.config.chain.clone();
        if chain.iter().all(|member| disk.complete.contains(&member.node)) {
            chain.push(Member { node, since: disk.config.epoch + 1 });
            ctx.report(Fact::Adds);
            self.watch(node, ctx);
            self.decide(chain, node, ctx);
        }
    }

    /// Stores and announces `chain`, which `changed` joins or leaves.
    fn decide(&self, chain: Vec<Member>, changed: NodeId, ctx: &mut Ctx<'_, Chain>) {
        let epoch = ctx.stable().config.epoch + 1;
        let config = Config { epoch, chain };

        ctx.persist(|disk| {
            let old = disk.complete.iter().copied();
            let stays = |node: &NodeId| config.since(*node).is_some_and(|since| since < epoch);
            disk.complete = old.filter(stays).collect();
            disk.config = config.clone();
        });

        ctx.report(Fact::Announces { changed });
        for node in ctx.peers().collect_vec() {
            ctx.send(node, Msg::Chain { config: config.clone(), at: None });
        }
    }
}
