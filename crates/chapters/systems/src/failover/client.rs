//! A client that remembers which of its writes were acknowledged.

use std::collections::BTreeSet;

use ecow::{EcoString, eco_format};
use lightcone_building_blocks::client::{Call, Caller, Calls, Fallback, Timeout};
use lightcone_building_blocks::register::{self, Answer, PATIENCE, Ret};
use lightcone_building_blocks::tree::TreeMap;
use lightcone_building_blocks::words::TextOr;
use lightcone_consistency::backup::log::Version;
use lightcone_sim::protocol::View;
use lightcone_sim::{Ctx, Event, NodeId};

use super::{Failover, Msg, Op, Timer};
use crate::tally::{Ledger, Tally};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client {
    calls: Calls<Op>,
    ledger: Ledger,
    /// The key and value of each acknowledged write.
    pub(super) acknowledged: TreeMap<Version, (EcoString, EcoString)>,
    /// The first read-your-writes violation: the key and value of the write that a read missed.
    pub(super) missed: Option<(EcoString, EcoString)>,
    pub(super) tally: Option<Tally>,
}

impl Client {
    pub(super) fn boot(ctx: &Ctx<'_, Failover>) -> Client {
        let calls = Calls::new(NodeId::server(ctx.me().number() % ctx.server_count() as u16));
        Client { calls, ledger: Ledger::default(), acknowledged: TreeMap::new(), missed: None, tally: None }
    }

    pub(super) fn on(&mut self, event: Event<'_, Failover>, ctx: &mut Ctx<'_, Failover>) {
        let me = ctx.me();
        let current = self.calls.current().map(|call| call.id);
        let ret = match event {
            Event::Op { id, op, at } => {
                self.submit_call(&(), Call { id, op, at: at.filter(|node| !node.is_client()) }, ctx);
                None
            }
            Event::Message { msg: Msg::Answer(answer), .. } if current == Some(answer.id) => {
                ctx.note(|| match &answer.ret {
                    Ret::Ok => format!("{me} counts its write as acknowledged."),
                    Ret::NoAnswer => {
                        format!("{me} has not reached a primary, and cannot tell the call's outcome.")
                    }
                    ret => format!("{me}'s call returns {ret}."),
                });
                self.on_answer(answer);
                Some(answer.ret.to_string())
            }
            Event::Message { msg: Msg::Contents(id, log), .. } if current == Some(*id) => {
                ctx.note(|| format!("{me} looks for its acknowledged writes in the primary's log."));
                let found: BTreeSet<String> = log.entries.iter().map(ToString::to_string).collect();
                Some(self.tally.insert(self.ledger.tally(|write| found.contains(write.as_str()))).to_string())
            }
            Event::Message { .. } => {
                ctx.note(|| format!("{me} ignores the answer: that call is over."));
                None
            }
            Event::Timer(_) => {
                // This cancel looks redundant, since the timer has fired. But saved scripts that crash a node in
                // mid-step count the step's effects, including this one.
                ctx.cancel(Timer::Patience);
                return self.give_up(&(), Ret::NoAnswer.to_string(), ctx);
            }
        };
        if let Some(ret) = ret {
            self.answer(&(), ret, ctx);
        }
    }

    fn on_answer(&mut self, answer: &Answer<Version>) {
        let Some(Call { op: Op::Register(op), .. }) = self.calls.current() else { return };
        match (op, answer.version) {
            (register::Op::Put(key, value), Some(version)) => {
                self.ledger.acknowledge(&eco_format!("{key}={value}"));
                self.acknowledged.insert(version, (key.clone(), value.clone()));
            }
            (register::Op::Get(key), read) if self.missed.is_none() => {
                let newer =
                    self.acknowledged.iter().filter(|(version, (to, _))| to == key && Some(**version) > read);
                self.missed = newer.last().map(|(_, write)| write.clone());
            }
            _ => {}
        }
    }

    pub(super) fn view(&self) -> View {
        View::default()
            .field("asks", self.calls.server())
            .field("acknowledged", self.acknowledged.len())
            .field("last tally", self.tally.text_or("none"))
    }
}

impl Caller<Failover> for Client {
    type Config = ();

    fn calls(&mut self) -> &mut Calls<Op> {
        &mut self.calls
    }

    fn timeout(_: &(), ctx: &Ctx<'_, Failover>) -> Timeout<Timer> {
        Timeout::new(Timer::Patience, PATIENCE, Fallback::Next(ctx.server_count()))
    }

    fn message(&self) -> Option<Msg> {
        self.calls.current().map(|call| Msg::Ask(call.id, call.op.clone()))
    }

    fn prepare(&mut self, _: &(), _: &mut Ctx<'_, Failover>) {
        if let Some(Call { op: Op::Register(register::Op::Put(key, value)), .. }) = self.calls.current() {
            self.ledger.attempt(&eco_format!("{key}={value}"));
        }
    }
}
