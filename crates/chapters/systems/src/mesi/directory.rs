//! The memory, and its directory of the caches that hold each line.

use itertools::Itertools;
use lightcone_building_blocks::list::List;
use lightcone_sim::sorted::{Map, Set};
use lightcone_sim::{Ctx, NodeId};

use super::{Address, Data, Intent, MEMORY, Mesi, Mode, Msg, Params, Variant};

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Directory {
    pub(super) lines: Map<Address, Line>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Line {
    /// Out of date while a cache holds the line as modified.
    pub data: Data,
    pub holders: Set<NodeId>,
    /// Whether one cache holds the line as modified or exclusive.
    is_owned: bool,
    /// Pending requests, oldest first. The first is being served.
    pub requests: List<(NodeId, Intent)>,
    /// The caches whose answers the first request waits for.
    snooped: Set<NodeId>,
}

impl Directory {
    pub(super) fn on(&mut self, params: &Params, from: NodeId, msg: &Msg, ctx: &mut Ctx<'_, Mesi>) {
        match msg {
            Msg::Request(address, intent) => {
                let line = self.lines.or_default(*address);
                line.requests.push_back((from, *intent));
                if line.requests.len() == 1 {
                    line.serve(params, *address, ctx);
                } else {
                    ctx.note(|| {
                        format!(
                            "{from} has to wait: {MEMORY} serves one request for line {address} at a time."
                        )
                    });
                }
            }
            Msg::Released(address, data) => {
                let line = self.lines.or_default(*address);
                if let Some(data) = data {
                    line.data.clone_from(data);
                }
                if line.snooped.remove(&from) && line.snooped.is_empty() {
                    line.grant(params, *address, ctx);
                } else if line.snooped.is_empty() {
                    ctx.note(|| format!("{MEMORY} was not waiting for {from}'s answer."));
                } else {
                    ctx.note(|| format!("{MEMORY} still waits for {}.", line.snooped.iter().join(", ")));
                }
            }
            Msg::Done(address) => {
                let line = self.lines.or_default(*address);
                if line.requests.get(0).is_some_and(|(core, _)| *core == from) {
                    line.requests.pop_front();
                    line.serve(params, *address, ctx);
                }
            }
            Msg::Snoop(..) | Msg::Grant(..) => {}
        }
    }
}

impl Line {
    /// Starts serving the first request. A write snoops all other holders; a read snoops only an exclusive owner.
    fn serve(&mut self, params: &Params, address: Address, ctx: &mut Ctx<'_, Mesi>) {
        let Some(&(core, intent)) = self.requests.get(0) else { return };
        let must_snoop = intent == Intent::Own || self.is_owned;
        for &holder in self.holders.iter().filter(|&&holder| must_snoop && holder != core) {
            ctx.send(holder, Msg::Snoop(address, intent));
            if params.variant != Variant::GrantEarly {
                self.snooped.insert(holder);
            }
        }

        if self.snooped.is_empty() {
            return self.grant(params, address, ctx);
        }
        ctx.note(|| {
            let verb = if intent == Intent::Own { "give up" } else { "share" };
            let holders = self.snooped.iter().join(", ");
            format!("{MEMORY} asks {holders} to {verb} line {address}, before it answers {core}.")
        });
    }

    fn grant(&mut self, params: &Params, address: Address, ctx: &mut Ctx<'_, Mesi>) {
        let Some(&(core, intent)) = self.requests.get(0) else { return };
        let mode = match intent {
            Intent::Own => {
                self.holders = Set::new();
                Mode::Modified
            }
            Intent::Read if self.holders.is_empty() && params.exclusive => Mode::Exclusive,
            Intent::Read => Mode::Shared,
        };
        ctx.note(|| format!("{MEMORY} grants line {address} to {core} as {}.", mode.word()));

        self.holders.insert(core);
        self.is_owned = mode != Mode::Shared;
        ctx.send(core, Msg::Grant(address, mode, self.data.clone()));
    }
}
