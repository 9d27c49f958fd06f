//! The client: ZooKeeper's recipe for a lock.

use std::sync::Arc;

use lightcone_building_blocks::client::{Call, Calls};
use lightcone_building_blocks::replicated::{self, Request, Serial};
use lightcone_sim::protocol::Rank;
use lightcone_sim::{Ctx, Event, NodeId, Ns};

use super::messages::{CREATE, DELETE};
use super::{Locks, Msg, Op, Timer, Token};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client {
    pub(super) calls: Calls<Op>,
    /// The number of this client's znode.
    pub(super) token: Option<Token>,
    /// Whether the client believes that it holds the lock. Its session may have expired.
    pub(super) is_holding: bool,
    pub(super) watched: Option<Token>,
    /// Whether the server has been silent since the last tick.
    is_unanswered: bool,
    /// Whether the current call began after the last tick, too recently to retry.
    is_fresh: bool,
    is_ticking: bool,
}

impl Client {
    pub(super) fn new(server: NodeId) -> Client {
        let calls = Calls::new(server);
        Client {
            calls,
            token: None,
            is_holding: false,
            watched: None,
            is_unanswered: false,
            is_fresh: false,
            is_ticking: false,
        }
    }

    pub(super) fn is_waiting(&self) -> bool {
        self.token.is_some() && self.calls.current().is_some_and(|call| call.op == Op::Lock)
    }

    pub(super) fn on(&mut self, locks: &Locks, event: Event<'_, Locks>, ctx: &mut Ctx<'_, Locks>) {
        let me = ctx.me();
        match event {
            Event::Op { id, op, at } => {
                if let Some(running) = self.calls.current() {
                    ctx.note(|| format!("{me} must finish {} first.", running.op));
                }
                self.calls.submit(Call { id, op, at: at.filter(|node| *node < locks.storage()) })
            }
            Event::Message { from, msg } => {
                self.is_unanswered &= from != self.calls.server();
                self.receive(locks, msg, ctx);
            }
            Event::Timer(_) => self.tick(locks, ctx),
        }

        while let Some(call) = self.calls.start_next() {
            ctx.note(|| match (&call.op, self.token) {
                (Op::Lock, None) => format!("{me} asks for a znode, to take its place in the lock's queue."),
                (Op::Lock, Some(token)) => format!("{me} already has token {token}."),
                (Op::Write(value), Some(token)) => {
                    format!("{me} sends {value} to the storage, with token {token}.")
                }
                (Op::Unlock, Some(token)) => {
                    format!("{me} gives up the lock, and asks to delete znode {token}.")
                }
                (Op::Write(_) | Op::Unlock, None) => format!("{me} does not hold the lock."),
            });
            match (&call.op, self.token) {
                (Op::Lock, Some(token)) => self.finish(format!("token {token}"), ctx),
                (Op::Write(_), None) => self.finish("refused: no lock".to_owned(), ctx),
                (Op::Unlock, None) => self.finish("ok".to_owned(), ctx),
                (op, _) => {
                    self.is_holding &= *op != Op::Unlock;
                    ctx.persist(|disk| disk.serial += 1);
                    self.is_fresh = true;
                    self.request(locks, ctx);
                }
            }
        }

        if !self.is_ticking && (self.token.is_some() || self.calls.current().is_some()) {
            self.is_ticking = true;
            let third = Ns(locks.params.session.0 / 3);
            ctx.set_timer_after(Timer::Tick, third);
        }
    }

    fn tick(&mut self, locks: &Locks, ctx: &mut Ctx<'_, Locks>) {
        let me = ctx.me();
        self.is_ticking = false;
        if self.is_unanswered {
            let silent = self.calls.server();
            self.calls.try_next_server(usize::from(locks.ensemble));
            ctx.note(|| format!("{me} has no answer from {silent}, and tries {}.", self.calls.server()));
        }
        self.is_unanswered = self.token.is_some() || self.calls.current().is_some();
        if let Some(token) = self.token {
            ctx.note(|| format!("{me} pings {}, to keep session {token} alive.", self.calls.server()));
            ctx.send(self.calls.server(), Msg::Ping(token, self.watched.is_some()));
        }
        if !std::mem::take(&mut self.is_fresh) {
            self.request(locks, ctx);
        }
    }

    fn request(&self, locks: &Locks, ctx: &mut Ctx<'_, Locks>) {
        let Some(call) = self.calls.current() else { return };
        let me = ctx.me();
        let serial = ctx.stable().serial;
        let submit = |key: &str, value: String| {
            let op = replicated::Op::Put { key: key.into(), value: value.into() };
            Msg::Submit(Arc::new(Request { client: me, serial: Serial(serial), id: call.id, op }))
        };
        match (&call.op, self.token) {
            (Op::Lock, None) => ctx.send(self.calls.server(), submit(CREATE, me.to_string())),
            (Op::Lock, Some(token)) if self.watched.is_none() => {
                ctx.send(self.calls.server(), Msg::Look(token))
            }
            (Op::Unlock, Some(token)) => ctx.send(self.calls.server(), submit(DELETE, token.to_string())),
            (Op::Write(value), Some(token)) => {
                ctx.send(locks.storage(), Msg::Write { serial, token, value: value.clone() })
            }
            _ => {}
        }
    }

    fn receive(&mut self, locks: &Locks, msg: &Msg, ctx: &mut Ctx<'_, Locks>) {
        let me = ctx.me();
        let op = self.calls.current().map(|call| call.op.clone());
        let current = ctx.stable().serial;

        match (msg, op) {
            (&Msg::Committed(serial, token), Some(Op::Lock)) if serial == current && self.token.is_none() => {
                ctx.note(|| {
                    format!("{me} has znode {token}, and asks whether it is the first in the queue.")
                });
                self.token = Some(token);
                self.request(locks, ctx);
            }
            (&Msg::Committed(serial, _), Some(Op::Unlock)) if serial == current => {
                ctx.note(|| format!("{me}'s znode is deleted, which ends its session."));
                self.token = None;
                self.finish("ok".to_owned(), ctx);
            }
            (&Msg::Ahead(token, watched), Some(Op::Lock)) if self.token == Some(token) => {
                self.watched = watched;
                self.is_holding = watched.is_none();
                if let Some(watched) = watched {
                    ctx.note(|| {
                        format!("{me} waits until znode {watched} is gone: it comes before znode {token}.")
                    });
                    ctx.headline(Rank::Turn, ("wait", watched), || {
                        format!("{me} waits for the lock: it watches znode {watched}")
                    });
                } else {
                    ctx.note(|| format!("{me} takes the lock: its znode {token} is the first."));
                    ctx.headline(Rank::Turn, ("lock", token), || {
                        format!("{me} takes the lock: with token {token}")
                    });
                    self.finish(format!("token {token}"), ctx);
                }
            }
            (&Msg::Notify(token), _) if self.token == Some(token) && self.watched.is_some() => {
                ctx.note(|| format!("{me} wakes up, and asks again whether znode {token} is the first."));
                ctx.headline(Rank::Step, ("wake", self.watched), || format!("{me} wakes up"));
                self.watched = None;
                self.request(locks, ctx);
            }
            (&Msg::Expired(token), op) if self.token == Some(token) => {
                ctx.note(|| format!("{me} learns that session {token} has ended, and its znode with it."));
                ctx.headline(Rank::Turn, ("expired", token), || {
                    format!("{me} drops token {token}: its session has ended")
                });
                self.token = None;
                self.is_holding = false;
                self.watched = None;

                let answer = match op {
                    Some(Op::Lock) => "refused: session expired",
                    // Report an unknown outcome, because the write may still reach the storage.
                    Some(Op::Write(_)) => "no answer",
                    _ => "ok",
                };
                self.finish(answer.to_owned(), ctx);
            }
            (&Msg::Written(serial, is_accepted), Some(Op::Write(_))) if serial == current => {
                ctx.note(|| {
                    let verdict = if is_accepted {
                        "accepted the write"
                    } else {
                        "refused the write: its token is old"
                    };
                    format!("{me} learns that the storage has {verdict}.")
                });
                self.finish(if is_accepted { "ok" } else { "refused: old token" }.to_owned(), ctx);
            }
            (Msg::Pong, _) => {}
            _ => ctx.note(|| format!("{me} ignores this: it is not waiting for such an answer.")),
        }
    }

    fn finish(&mut self, answer: String, ctx: &mut Ctx<'_, Locks>) {
        if let Some(call) = self.calls.finish() {
            ctx.reply(call.id, answer);
        }
    }
}
