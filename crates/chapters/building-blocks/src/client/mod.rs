//! The logic that clients share. [`Calls`] decides which call goes to which server. [`Caller`] adds time-out, retry and
//! redirect, with the protocol's own messages and timers. [`Rotation`] ensures that a client that follows leader hints
//! eventually tries every server.

mod caller;
mod rotation;

use std::sync::Arc;

use lightcone_sim::NodeId;
use lightcone_sim::ids::OpId;

pub use self::caller::{Caller, Fallback, Timeout};
pub use self::rotation::Rotation;
use crate::list::List;
use crate::replicated::{Op, Request, Serial};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Call<O> {
    pub id: OpId,
    pub op: O,
    /// The server to ask first; `None`: the one that was asked last.
    pub at: Option<NodeId>,
}

/// A client's calls: at most one is in progress, and the others wait in a FIFO queue.
///
/// The queue shares its structure between clones, so that a checkpoint of a client with a long queue costs little.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Calls<O: Clone> {
    current: Option<Call<O>>,
    waiting: List<Call<O>>,
    server: NodeId,
    rotation: Rotation,
}

impl<O: Clone> Calls<O> {
    pub fn new(server: NodeId) -> Calls<O> {
        Calls { current: None, waiting: List::new(), server, rotation: Rotation::default() }
    }

    pub fn submit(&mut self, call: Call<O>) {
        self.waiting.push_back(call);
    }

    /// Equivalent to [`Calls::submit`] followed by [`Calls::start_next`], but bypasses the queue if the client is idle.
    pub fn submit_and_start(&mut self, call: Call<O>) -> Option<&Call<O>> {
        if self.current.is_some() || !self.waiting.is_empty() {
            self.submit(call);
            return self.start_next();
        }
        self.server = call.at.unwrap_or(self.server);
        Some(self.current.insert(call))
    }

    /// Starts the first queued call. Returns `None` if a call is in progress or the queue is empty.
    pub fn start_next(&mut self) -> Option<&Call<O>> {
        if self.current.is_some() {
            return None;
        }
        let call = self.waiting.pop_front()?;
        self.server = call.at.unwrap_or(self.server);
        Some(self.current.insert(call))
    }

    pub fn current(&self) -> Option<&Call<O>> {
        self.current.as_ref()
    }

    /// The number of queued calls, excluding the current one.
    pub fn waiting(&self) -> usize {
        self.waiting.len()
    }

    pub fn server(&self) -> NodeId {
        self.server
    }

    /// Switches to the hinted server if it exists and is not the current one. Returns whether the server changed.
    pub fn redirect(&mut self, hint: Option<NodeId>, servers: usize) -> bool {
        match hint {
            Some(to) if to != self.server && !to.is_client() && usize::from(to.number()) < servers => {
                self.server = to;
                true
            }
            _ => false,
        }
    }

    pub fn try_next_server(&mut self, servers: usize) {
        let next = usize::from(self.server.number()) + 1;
        self.server = NodeId::server(if next < servers { next as u16 } else { 0 });
    }

    /// Switches to the next server, or to an untried one if the next has used up its retries: see [`Rotation`].
    pub fn seek_leader(&mut self, servers: usize) {
        self.try_next_server(servers);
        self.server = self.rotation.choose(self.server, (0..servers as u16).map(NodeId::server));
    }

    fn fall_back(&mut self, fallback: Fallback, servers: usize) {
        match fallback {
            Fallback::Next(among) => self.try_next_server(among),
            Fallback::SeekLeader => self.seek_leader(servers),
            Fallback::Same | Fallback::All => {}
        }
    }

    /// Ends the current call and resets the retry counts of the search for a leader.
    pub fn finish(&mut self) -> Option<Call<O>> {
        self.rotation = Rotation::default();
        self.current.take()
    }

    /// Ends the current call without an answer. Keeps the retry counts, so the next call continues the search for a
    /// leader.
    pub fn abandon(&mut self) -> Option<Call<O>> {
        self.current.take()
    }
}

impl Calls<Op> {
    /// Wraps the current call, if any, in a `Request` with the given client and serial number.
    pub fn numbered(&self, client: NodeId, serial: Serial) -> Option<Arc<Request>> {
        self.current().map(|call| Arc::new(Request { client, serial, id: call.id, op: call.op.clone() }))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use lightcone_sim::ids::OpSource;

    const A: NodeId = NodeId::server(0);
    const C: NodeId = NodeId::server(2);

    fn call(number: u32, at: Option<NodeId>) -> Call<u32> {
        Call { id: OpId { client: NodeId::client(0), source: OpSource::Workload(number) }, op: number, at }
    }

    #[test]
    fn calls_go_out_one_at_a_time_in_order() {
        let mut calls = Calls::new(A);
        calls.submit(call(1, None));
        calls.submit(call(2, None));
        assert_eq!(calls.start_next().map(|call| call.op), Some(1));
        assert_eq!(calls.start_next(), None, "the first has no answer yet");
        assert_eq!(calls.finish().map(|call| call.op), Some(1));
        assert_eq!(calls.start_next().map(|call| call.op), Some(2));
        assert_eq!(calls.waiting(), 0);
    }

    #[test]
    fn a_call_may_name_its_server_and_the_next_one_stays_there() {
        let mut calls = Calls::new(A);
        calls.submit(call(1, Some(C)));
        calls.submit(call(2, None));
        calls.start_next();
        assert_eq!(calls.server(), C);
        calls.finish();
        calls.start_next();
        assert_eq!(calls.server(), C);
    }

    #[test]
    fn silence_goes_round_the_servers_and_hints_are_followed_where_they_make_sense() {
        let mut calls: Calls<u32> = Calls::new(C);
        calls.try_next_server(3);
        assert_eq!(calls.server(), A);
        assert!(calls.redirect(Some(C), 3));
        assert!(!calls.redirect(Some(C), 3), "it was just asked");
        assert!(!calls.redirect(Some(NodeId::server(7)), 3), "there is no such server");
        assert!(!calls.redirect(Some(NodeId::client(0)), 3), "a client does not serve");
        assert!(!calls.redirect(None, 3));
        assert_eq!(calls.server(), C);
    }
}
