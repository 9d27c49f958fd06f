//! A process, implementing Lamport's five rules.

use itertools::Itertools;
use lightcone_kit::fifo::Channels;
use lightcone_sim::ids::{NodeId, OpId};
use lightcone_sim::protocol::Ctx;
use lightcone_sim::sorted::{Map, Set};

use super::messages::{Body, Request, Timer};
use super::{Mutex, Variant};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Process {
    /// The Lamport clock.
    pub clock: u64,
    /// The known requests that have not been released, in the total order.
    pub queue: Set<Request>,
    /// The highest timestamp received from each peer.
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
        let me = ctx.me();
        match body {
            Body::Enter(op) => {
                self.callers.push(op);
                match self.mine {
                    None => self.request(ctx),
                    Some(mine) => {
                        ctx.note(|| format!("{from} must wait: {me}'s request {mine} is not released yet."))
                    }
                }
            }
            Body::Request(request) => {
                self.hear(from, request.time);
                self.on_request(from, request, ctx);
            }
            Body::Acknowledge { time, .. } => self.hear(from, time),
            Body::Release { time, of } => {
                self.hear(from, time);
                // Rule 4: remove the sender's requests from the queue.
                let theirs =
                    self.queue.iter().filter(|request| request.process == from).copied().collect_vec();
                for request in &theirs {
                    self.queue.remove(request);
                }
                ctx.note(|| format!("Rule 4: {me} removes {of} from its queue."));
            }
            Body::Done(..) => {}
        }
        self.enter_if_granted(mutex, ctx);
    }

    /// The paper's rule IR1: the clock ticks between any two events.
    fn tick(&mut self) -> u64 {
        self.clock += 1;
        self.clock
    }

    /// The paper's rule IR2: on receiving a message, advances the clock past the message's timestamp.
    fn hear(&mut self, from: NodeId, time: u64) {
        self.clock = self.clock.max(time);
        self.tick();
        let heard = self.heard.or_default(from);
        *heard = time.max(*heard);
    }

    /// Rule 1: queues a request and sends it to all peers.
    fn request(&mut self, ctx: &mut Ctx<'_, Mutex>) {
        let me = ctx.me();
        let mine = Request { time: self.tick(), process: me };
        ctx.note(|| format!("Rule 1: {me} queues its request {mine}, and sends it to every other process."));
        self.mine = Some(mine);
        self.queue.insert(mine);
        self.broadcast(&Body::Request(mine), ctx);
    }

    fn broadcast(&mut self, body: &Body, ctx: &mut Ctx<'_, Mutex>) {
        for peer in ctx.peers() {
            self.channels.send(peer, body.clone(), ctx);
        }
    }

    /// Rule 2: queues and acknowledges a peer's request.
    fn on_request(&mut self, from: NodeId, request: Request, ctx: &mut Ctx<'_, Mutex>) {
        let me = ctx.me();
        let time = self.clock;
        ctx.note(|| format!("Rule 2: {me} queues {request}, and acknowledges it with the time {time}."));
        self.queue.insert(request);
        self.channels.send(from, Body::Acknowledge { time, of: request }, ctx);
    }

    /// Rule 5: enters if (i) this process's request is first in its queue, and (ii) every peer has sent a message later
    /// than the request. Process order breaks ties, as in the paper's footnote.
    fn enter_if_granted(&mut self, mutex: &Mutex, ctx: &mut Ctx<'_, Mutex>) {
        let me = ctx.me();
        let Some(mine) = self.mine.filter(|_| !self.inside) else { return };
        if let Some(first) = self.queue.iter().next().filter(|&&first| first < mine) {
            return ctx.note(|| {
                format!("Rule 5: {me} waits, because {first} is before its request {mine} in the queue.")
            });
        }
        let missing = self.missing(ctx.peers());
        if mutex.params.variant != Variant::NoAcknowledgement && !missing.is_empty() {
            return ctx.note(|| {
                format!(
                    "Rule 5: {mine} is first in {me}'s queue, but {me} still needs a later message from {}.",
                    names(&missing)
                )
            });
        }
        ctx.note(|| match missing.is_empty() {
            true => format!(
                "Rule 5: {me} enters. {mine} is first in its queue, and it has a later message from every process."
            ),
            false => format!(
                "{me} enters without waiting for {}: {mine} is first in its queue.",
                names(&missing)
            ),
        });
        self.inside = true;
        ctx.set_timer_after(Timer::Leave, mutex.params.hold);
    }

    /// Returns the peers from which no message later than this process's request has arrived.
    pub(super) fn missing(&self, peers: impl Iterator<Item = NodeId>) -> Vec<NodeId> {
        let Some(mine) = self.mine else { return Vec::new() };
        let last = |process| Request { time: self.heard.get(&process).copied().unwrap_or(0), process };
        peers.filter(|&peer| last(peer) < mine).collect_vec()
    }

    /// Rule 3: releases the resource, then requests it again if another call is queued.
    pub(super) fn leave(&mut self, mutex: &Mutex, ctx: &mut Ctx<'_, Mutex>) {
        let me = ctx.me();
        let Some(mine) = self.mine.take().filter(|_| self.inside) else { return };
        let time = self.tick();
        ctx.note(|| {
            format!("Rule 3: {me} removes {mine} from its queue, and sends a release to every other process.")
        });
        self.inside = false;
        self.queue.remove(&mine);
        self.broadcast(&Body::Release { time, of: mine }, ctx);
        if !self.callers.is_empty() {
            let op = self.callers.remove(0);
            self.channels.send(op.client, Body::Done(op, mine), ctx);
        }
        if !self.callers.is_empty() {
            self.request(ctx);
            self.enter_if_granted(mutex, ctx);
        }
    }
}

pub(super) fn names(nodes: &[NodeId]) -> String {
    nodes.iter().join(", ")
}
