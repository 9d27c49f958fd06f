//! A process, implementing Lamport's five rules.

use itertools::Itertools;
use lightcone_building_blocks::fifo::Channels;
use lightcone_sim::ids::OpId;
use lightcone_sim::sorted::{Map, Set};
use lightcone_sim::{Ctx, NodeId};

use super::facts::ProcessFact as Fact;
use super::messages::{Body, Request, Timer};
use super::{Mutex, Variant};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Process {
    /// The Lamport clock.
    pub clock: u64,
    /// The known requests that have not been released, in the total order. Under Ricart and Agrawala's algorithm, a
    /// process queues only the requests that it defers.
    pub queue: Set<Request>,
    /// The highest timestamp received from each peer. Under Ricart and Agrawala's algorithm, only replies count.
    pub heard: Map<NodeId, u64>,
    /// This process's own request, until it is released.
    pub mine: Option<Request>,
    /// Whether this process is in the critical section.
    pub inside: bool,
    /// Queued client calls. The request in `mine` was made for the first of them.
    pub callers: Vec<OpId>,
    pub channels: Channels<Body>,
}

impl Process {
    pub(super) fn new(channels: Channels<Body>) -> Process {
        Process {
            clock: 0,
            queue: Set::new(),
            heard: Map::new(),
            mine: None,
            inside: false,
            callers: Vec::new(),
            channels,
        }
    }

    pub(super) fn handle(&mut self, mutex: &Mutex, from: NodeId, body: Body, ctx: &mut Ctx<'_, Mutex>) {
        match body {
            Body::Enter(op) => {
                self.callers.push(op);
                match self.mine {
                    None => self.request(ctx),
                    Some(mine) => ctx.report(Fact::QueuesCall { from, mine }),
                }
            }
            Body::Request(request) => {
                self.hear(from, request.time, ctx);
                self.on_request(from, request, ctx);
            }
            Body::Acknowledge { time, of } => {
                self.hear(from, time, ctx);
                if self.inside || self.mine.is_none() {
                    ctx.report(Fact::NeedsNoAcknowledgement { of, clock: self.clock });
                }
            }
            Body::Release { time, .. } => {
                self.hear(from, time, ctx);

                // Rule 4: remove the sender's requests from the queue.
                let theirs =
                    self.queue.iter().filter(|request| request.process == from).copied().collect_vec();
                for request in &theirs {
                    self.queue.remove(request);
                }
                ctx.report(Fact::Dequeues { from, requests: &theirs });
            }
            Body::Done(..) => {}
        }
        self.enter_if_granted(mutex, ctx);
    }

    /// The paper's rule IR1: the clock ticks between any two events.
    pub(super) fn tick(&mut self) -> u64 {
        self.clock += 1;
        self.clock
    }

    /// The paper's rule IR2: on receiving a message, advances the clock past the message's timestamp.
    pub(super) fn advance_clock(&mut self, time: u64, ctx: &mut Ctx<'_, Mutex>) {
        ctx.report(Fact::AdvancesClock);
        self.clock = self.clock.max(time);
        self.tick();
    }

    pub(super) fn hear(&mut self, from: NodeId, time: u64, ctx: &mut Ctx<'_, Mutex>) {
        self.advance_clock(time, ctx);
        let heard = self.heard.or_default(from);
        *heard = time.max(*heard);
    }

    /// Rule 1: queues a request and sends it to all peers.
    fn request(&mut self, ctx: &mut Ctx<'_, Mutex>) {
        let me = ctx.me();
        let mine = Request { time: self.tick(), process: me };
        ctx.report(Fact::Requests { mine });

        self.mine = Some(mine);
        self.queue.insert(mine);
        self.broadcast(&Body::Request(mine), ctx);
        ctx.report(Fact::HasRequested { mine });
    }

    pub(super) fn broadcast(&mut self, body: &Body, ctx: &mut Ctx<'_, Mutex>) {
        for peer in ctx.peers() {
            self.channels.send(peer, body.clone(), ctx);
        }
    }

    /// Rule 2: queues and acknowledges a peer's request.
    fn on_request(&mut self, from: NodeId, request: Request, ctx: &mut Ctx<'_, Mutex>) {
        let time = self.clock;
        ctx.report(Fact::Acknowledges { request, time });
        self.queue.insert(request);
        self.channels.send(from, Body::Acknowledge { time, of: request }, ctx);
    }

    /// Rule 5: enters if (i) this process's request is first in its queue, and (ii) every peer has sent a message later
    /// than the request. Process order breaks ties, as in the paper's footnote.
    fn enter_if_granted(&mut self, mutex: &Mutex, ctx: &mut Ctx<'_, Mutex>) {
        let Some(mine) = self.mine.filter(|_| !self.inside) else { return };

        let first = self.queue.iter().next().copied().unwrap_or(mine);
        if first < mine {
            return ctx.report(Fact::WaitsItsTurn { mine, first });
        }

        let missing = self.missing(ctx.peers());
        let needs_all = mutex.params.variant != Variant::NoAcknowledgement;
        if needs_all && !missing.is_empty() {
            return ctx.report(Fact::LacksLaterTimes { process: self, mine, first, missing: &missing });
        }

        ctx.report(Fact::Enters { process: self, mine, first, missing: &missing, needs_all });
        self.inside = true;
        ctx.set_timer_after(Timer::Leave, mutex.params.hold);
    }

    /// Returns the peers from which no message later than this process's request has arrived.
    pub(super) fn missing(&self, peers: impl Iterator<Item = NodeId>) -> Vec<NodeId> {
        let Some(mine) = self.mine else { return Vec::new() };
        peers.filter(|&peer| self.latest(peer) < mine).collect_vec()
    }

    /// The index of a peer's latest message in the total order.
    pub(super) fn latest(&self, process: NodeId) -> Request {
        Request { time: self.heard.get(&process).copied().unwrap_or(0), process }
    }

    /// Rule 3: releases the resource, then requests it again if another call is queued.
    pub(super) fn leave(&mut self, mutex: &Mutex, ctx: &mut Ctx<'_, Mutex>) {
        let Some(mine) = self.mine.take().filter(|_| self.inside) else { return };

        let time = self.tick();
        ctx.report(Fact::Releases { mine });
        self.inside = false;
        self.queue.remove(&mine);
        self.broadcast(&Body::Release { time, of: mine }, ctx);
        ctx.report(Fact::HasReleased { mine });

        self.answer_caller(mine, ctx);
        if !self.callers.is_empty() {
            self.request(ctx);
            self.enter_if_granted(mutex, ctx);
        }
    }

    pub(super) fn answer_caller(&mut self, released: Request, ctx: &mut Ctx<'_, Mutex>) {
        if !self.callers.is_empty() {
            let op = self.callers.remove(0);
            self.channels.send(op.client, Body::Done(op, released), ctx);
        }
    }
}
