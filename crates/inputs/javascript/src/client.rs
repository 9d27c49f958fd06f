//! The built-in clients. Each makes one call at a time, and begins at a server of its own.

use std::fmt;

use ecow::EcoString;
use lightcone_building_blocks::client::{Call, Caller, Calls, Fallback, Timeout};
use lightcone_sim::{Ctx, Event, NodeId, Ns};

use crate::js::Value;
use crate::protocol::{Msg, Op, Own};

pub(crate) const NO_ANSWER: &str = "no answer";
pub(crate) const REFUSED: &str = "refused";

/// The time after which a client gives up a call.
const CALL_TIMEOUT: Ns = Ns::s(1);
/// With `retries`: the time after which a client repeats an unanswered call. `PAUSE_AFTER_REFUSAL` is its wait after a refusal that
/// names no other server to try.
const RETRY_TIMEOUT: Ns = Ns::ms(300);
const PAUSE_AFTER_REFUSAL: Ns = Ns::ms(50);

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Ret {
    /// The text of the program's `reply`.
    Reply(EcoString),
    /// The program answered a `get` with `undefined`. This is displayed as `ok`, but differs from the reply `"ok"`.
    NoValue,
    Refused,
    NoAnswer,
}

impl fmt::Display for Ret {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Ret::Reply(text) => text,
            Ret::NoValue => "ok",
            Ret::Refused => REFUSED,
            Ret::NoAnswer => NO_ANSWER,
        })
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client {
    pub(crate) calls: Calls<Op>,
    /// The number of the latest call. It is on disk too, so a restart repeats no number.
    pub(crate) serial: u32,
    /// The result of the client's previous call. Stored only if the program has a `judge`.
    pub(crate) ended: Option<Ending>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Ending {
    pub serial: u32,
    pub server: NodeId,
    /// `ok`, `refused` or `no answer`.
    pub outcome: &'static str,
    pub value: Value,
}

impl Caller<Own> for Client {
    type Config = Own;

    fn calls(&mut self) -> &mut Calls<Op> {
        &mut self.calls
    }

    fn timeout(own: &Own, ctx: &Ctx<'_, Own>) -> Timeout<EcoString> {
        let settings = &own.rules().settings;
        let wait = settings.timeout.unwrap_or(if settings.retries { RETRY_TIMEOUT } else { CALL_TIMEOUT });
        Timeout::new("time-out".into(), wait, Fallback::Next(ctx.server_count()))
    }

    fn message(&self) -> Option<Msg> {
        self.calls.current().map(|call| Msg::Call { serial: self.serial, op: call.op.clone() })
    }

    fn prepare(&mut self, own: &Own, ctx: &mut Ctx<'_, Own>) {
        self.serial += 1;
        let (me, serial) = (ctx.me(), self.serial);
        let asked = self
            .calls
            .current()
            .filter(|_| own.has_judges())
            .map(|call| (call.op.clone(), self.calls.server()));
        ctx.persist(|disk| {
            disk.note_call(me, serial);
            disk.asked = asked;
        });
    }
}

impl Client {
    pub(crate) fn boot(ctx: &Ctx<'_, Own>) -> Client {
        let server = NodeId::server(ctx.me().number() % ctx.server_count() as u16);
        Client { calls: Calls::new(server), serial: ctx.stable().last_call(ctx.me()), ended: None }
    }

    fn end(&mut self, own: &Own, server: NodeId, outcome: &'static str, value: Value) {
        if own.has_judges() {
            self.ended = Some(Ending { serial: self.serial, server, outcome, value });
        }
    }

    pub(crate) fn handle(&mut self, own: &Own, event: Event<'_, Own>, ctx: &mut Ctx<'_, Own>) {
        let (retries, server) = (own.rules().settings.retries, self.calls.server());
        let open = self.calls.current().map(|_| self.serial);
        match event {
            Event::Op { id, op, at } => self.submit_call(own, Call { id, op, at }, ctx),
            Event::Timer(_) if retries => self.retry(own, ctx),
            Event::Timer(_) => {
                self.end(own, server, NO_ANSWER, Value::Undefined);
                self.give_up(own, Ret::NoAnswer, ctx);
            }
            Event::Message { from, msg: Msg::Answer { serial, text, value } } if Some(*serial) == open => {
                self.end(own, from, "ok", value.clone());
                let is_get = self.calls.current().is_some_and(|call| call.op.0.starts_with("get "));
                let is_empty = is_get && value.is(&Value::Undefined);
                self.answer(own, if is_empty { Ret::NoValue } else { Ret::Reply(text.clone()) }, ctx);
            }
            Event::Message { from, msg: &Msg::Refusal { serial, hint } }
                if Some(serial) == open && retries =>
            {
                if from == server {
                    self.follow_hint(own, hint, PAUSE_AFTER_REFUSAL, ctx);
                }
            }
            Event::Message { from, msg: &Msg::Refusal { serial, hint } } if Some(serial) == open => {
                self.end(own, from, REFUSED, Value::Undefined);
                if !self.calls.redirect(hint, ctx.server_count()) {
                    self.calls.try_next_server(ctx.server_count());
                }
                self.answer(own, Ret::Refused, ctx);
            }
            Event::Message { .. } => ctx.note(|| "This answer comes too late: its call is over.".to_owned()),
        }
    }
}
