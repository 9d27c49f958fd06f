//! The client acquires the lock, and checks its lease before each write.

use lightcone_building_blocks::client::Call;
use lightcone_sim::ids::OpId;
use lightcone_sim::{Ctx, Event, LocalNs, Ns};

use super::facts::ClientFact as Fact;
use super::{Client, HeldLease, LOCK_SERVICE, Lease, Msg, Params, Ret, STORAGE, Timer};

/// The retry interval for lock requests.
const ASK_AGAIN: Ns = Ns::ms(150);

impl Client {
    pub(super) fn on(&mut self, params: &Params, event: Event<'_, Lease>, ctx: &mut Ctx<'_, Lease>) {
        let now = params.clock.read(ctx);
        match event {
            Event::Op { id, op, .. } => {
                ctx.report(Fact::TakesCall { is_busy: self.calls.current().is_some() });
                self.calls.submit(Call { id, op, at: None });
                self.next(params, ctx);
            }
            Event::Message { msg: &Msg::Granted(op, token, asked), .. } if self.wants(op) => {
                ctx.report(Fact::Holds);
                ctx.cancel(Timer::Ask);
                let until = asked.saturating_add_unsigned(params.lease.0);
                self.held = Some(HeldLease { token, until, left: params.writes });
                self.look(params, now, ctx);
            }
            Event::Message { msg: &Msg::Granted(_, token, _), .. } => {
                // Release a grant that answers a duplicate or outdated request.
                if self.held.is_none_or(|held| held.token != token) {
                    ctx.report(Fact::GivesBack { token });
                    ctx.send(LOCK_SERVICE, Msg::Release(token));
                } else {
                    ctx.report(Fact::IgnoresDuplicate { token });
                }
            }
            Event::Message { msg: &Msg::Written(token), .. } if self.holds(token) => {
                ctx.report(Fact::HasWritten);
                if let Some(held) = &mut self.held {
                    held.left = held.left.saturating_sub(1);
                }
                self.look(params, now, ctx);
            }
            Event::Message { msg: &Msg::Refused(token), .. } if self.holds(token) => {
                ctx.report(Fact::IsFencedOff { token });
                self.finish(Ret::Refused(token), params, ctx);
            }
            Event::Message { msg: &Msg::Held(op), .. } if self.wants(op) => {
                ctx.report(Fact::WaitsForLock);
            }
            Event::Message { .. } => {
                ctx.report(Fact::IgnoresAnswer);
            }
            Event::Timer(Timer::Prepared) => {
                let Some(held) = self.held else { return };
                // The lease is deliberately not checked again here. The timer retries the write if no reply arrives.
                ctx.report(Fact::Writes { token: held.token });
                ctx.send(STORAGE, Msg::Write(held.token));
                ctx.set_timer_after(Timer::Ask, Ns::s(1));
            }
            Event::Timer(_) if self.held.is_some() => {
                ctx.report(Fact::RetriesWrite);
                self.look(params, now, ctx);
            }
            Event::Timer(_) => {
                ctx.report(Fact::RepeatsRequest);
                self.ask(params, ctx);
            }
        }
    }

    fn wants(&self, op: OpId) -> bool {
        self.held.is_none() && self.calls.current().is_some_and(|call| call.id == op)
    }

    fn holds(&self, token: u32) -> bool {
        self.held.is_some_and(|held| held.token == token)
    }

    fn next(&mut self, params: &Params, ctx: &mut Ctx<'_, Lease>) {
        if self.calls.start_next().is_some() {
            self.ask(params, ctx);
        }
    }

    fn ask(&self, params: &Params, ctx: &mut Ctx<'_, Lease>) {
        let Some(id) = self.calls.current().map(|call| call.id) else { return };
        let now = params.clock.read(ctx);
        ctx.report(Fact::Asks);
        ctx.send(LOCK_SERVICE, Msg::Acquire(id, now));
        ctx.set_timer_after(Timer::Ask, ASK_AGAIN);
    }

    fn look(&mut self, params: &Params, now: LocalNs, ctx: &mut Ctx<'_, Lease>) {
        let Some(held) = self.held else { return };
        if held.left == 0 {
            ctx.report(Fact::Releases { token: held.token });
            ctx.send(LOCK_SERVICE, Msg::Release(held.token));
            return self.finish(Ret::Done(held.token), params, ctx);
        }

        if now >= held.until {
            ctx.report(Fact::GivesUp { held, now });
            return self.finish(Ret::TooLate(held.token), params, ctx);
        }

        ctx.report(Fact::Prepares { params, held, now });
        ctx.set_timer_after(Timer::Prepared, params.prepare);
    }

    fn finish(&mut self, ret: Ret, params: &Params, ctx: &mut Ctx<'_, Lease>) {
        self.held = None;
        ctx.cancel(Timer::Ask);
        ctx.cancel(Timer::Prepared);
        if let Some(call) = self.calls.finish() {
            ctx.reply(call.id, ret);
        }
        self.next(params, ctx);
    }
}
