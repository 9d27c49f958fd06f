//! Time-out, retry and redirect, for a client that has one request under way.

use lightcone_sim::{Ctx, NodeId, Ns, Protocol};

use super::{Call, Calls};

/// The servers that a client asks after a time-out.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Fallback {
    Same,
    /// The next server, round robin among the first `n` servers.
    Next(usize),
    /// The next server, as [`Calls::seek_leader`] chooses it. For clients that follow hints.
    SeekLeader,
    All,
}

/// A client's timer, its duration, and the servers to ask when it fires.
#[derive(Clone, Debug)]
pub struct Timeout<T> {
    timer: T,
    wait: Ns,
    jitter: Ns,
    fallback: Fallback,
}

impl<T> Timeout<T> {
    pub fn new(timer: T, wait: Ns, fallback: Fallback) -> Timeout<T> {
        Timeout { timer, wait, jitter: Ns::ZERO, fallback }
    }

    /// Adds a random delay of up to 50 %, so that clients do not retry in lockstep.
    pub fn with_jitter(self) -> Timeout<T> {
        Timeout { jitter: Ns(self.wait.0 / 2), ..self }
    }

    fn start<P: Protocol<Timer = T>>(self, ctx: &mut Ctx<'_, P>) {
        ctx.set_timer(self.timer, self.wait, self.wait + self.jitter);
    }
}

/// Time-outs and retries for a client's state, using the protocol's own request message and timer. The protocol calls
/// [`submit_call`](Caller::submit_call) for an operation, [`answer`](Caller::answer) or
/// [`follow_hint`](Caller::follow_hint) for a reply, and [`retry`](Caller::retry) or [`give_up`](Caller::give_up) when
/// the timer fires.
pub trait Caller<P: Protocol> {
    /// The settings that the client needs: the protocol, its parameters, or `()`.
    type Config;

    fn calls(&mut self) -> &mut Calls<P::Op>;

    fn timeout(config: &Self::Config, ctx: &Ctx<'_, P>) -> Timeout<P::Timer>;

    /// The message for the current call, if there is a call.
    fn message(&self) -> Option<P::Msg>;

    /// Runs before a call's first message, for example to number it.
    fn prepare(&mut self, _config: &Self::Config, _ctx: &mut Ctx<'_, P>) {}

    /// Runs before a retry, once its server is chosen.
    fn prepare_retry(&mut self, _config: &Self::Config, _silent: NodeId, _ctx: &mut Ctx<'_, P>) {}

    /// Begins a call, or queues it behind the current one.
    fn submit_call(&mut self, config: &Self::Config, call: Call<P::Op>, ctx: &mut Ctx<'_, P>) {
        if self.calls().submit_and_start(call).is_some() {
            self.begin(config, ctx);
        }
    }

    fn begin_next(&mut self, config: &Self::Config, ctx: &mut Ctx<'_, P>) {
        if self.calls().start_next().is_some() {
            self.begin(config, ctx);
        }
    }

    fn begin(&mut self, config: &Self::Config, ctx: &mut Ctx<'_, P>) {
        self.prepare(config, ctx);
        self.send(config, ctx);
    }

    fn send(&mut self, config: &Self::Config, ctx: &mut Ctx<'_, P>) {
        let Some(message) = self.message() else { return };
        ctx.send(self.calls().server(), message);
        Self::timeout(config, ctx).start(ctx);
    }

    /// Resends the current request after a time-out. The `Fallback` decides which servers receive it.
    fn retry(&mut self, config: &Self::Config, ctx: &mut Ctx<'_, P>) {
        if self.calls().current().is_none() {
            return;
        }
        let (timeout, silent) = (Self::timeout(config, ctx), self.calls().server());
        self.calls().fall_back(timeout.fallback, ctx.server_count());
        self.prepare_retry(config, silent, ctx);
        if timeout.fallback != Fallback::All {
            return self.send(config, ctx);
        }
        let Some(message) = self.message() else { return };
        for server in ctx.servers() {
            ctx.send(server, message.clone());
        }
        timeout.start(ctx);
    }

    /// Restarts the timer with a random duration between `pause` and `2 * pause`. Use this when a server has replied
    /// that it cannot handle the request.
    fn retry_soon(&mut self, config: &Self::Config, pause: Ns, ctx: &mut Ctx<'_, P>) {
        Timeout { wait: pause, jitter: pause, ..Self::timeout(config, ctx) }.start(ctx);
    }

    /// Sends the request to `hint`, the server that a reply has named as leader, and returns that server. Without a
    /// usable hint, retries after a pause.
    fn follow_hint(
        &mut self,
        config: &Self::Config,
        hint: Option<NodeId>,
        pause: Ns,
        ctx: &mut Ctx<'_, P>,
    ) -> Option<NodeId> {
        if self.calls().redirect(hint, ctx.server_count()) {
            self.send(config, ctx);
            hint
        } else {
            self.retry_soon(config, pause, ctx);
            None
        }
    }

    /// Ends the current call with a server's result, and begins the next.
    fn answer(&mut self, config: &Self::Config, ret: P::Ret, ctx: &mut Ctx<'_, P>) {
        let Some(call) = self.calls().finish() else { return };
        ctx.cancel(Self::timeout(config, ctx).timer);
        ctx.reply(call.id, ret);
        self.begin_next(config, ctx);
    }

    /// Ends the timed-out call with the result `ret`, and begins the next call at the server that the `Fallback`
    /// selects.
    fn give_up(&mut self, config: &Self::Config, ret: P::Ret, ctx: &mut Ctx<'_, P>) {
        let Some(call) = self.calls().abandon() else { return };
        self.calls().fall_back(Self::timeout(config, ctx).fallback, ctx.server_count());
        ctx.reply(call.id, ret);
        self.begin_next(config, ctx);
    }
}
