//! Finds, from a client's messages, the server that each operation was first sent to and the server that answered.

use std::collections::BTreeMap;

use lightcone_sim::NodeId;
use lightcone_sim::ids::{EventId, OpId};
use lightcone_sim::trace::{Cause, Trace};

pub(super) struct Address {
    pub(super) server: NodeId,
    /// The server whose message made the operation return, if one did.
    pub(super) answered_by: Option<NodeId>,
    /// Whether the client has been sticky so far: it contacted the same server first for each of its operations.
    pub(super) is_loyal: bool,
}

#[derive(Default)]
pub(super) struct Addresses {
    clients: BTreeMap<NodeId, Client>,
}

#[derive(Default)]
struct Client {
    /// The number of the client's operations processed so far.
    scanned: usize,
    /// The first server that the client ever contacted.
    home: Option<NodeId>,
    has_changed: bool,
}

impl Addresses {
    /// Returns the servers involved in an operation, or `None` if it was not sent to any. Each client's operations must
    /// be passed in invocation order.
    pub(super) fn next(&mut self, trace: &Trace, id: OpId) -> Option<Address> {
        let lane = trace.lane(id.client)?;
        let client = self.clients.entry(id.client).or_default();
        let position = client.scanned + lane.ops[client.scanned..].iter().position(|op| op.id == id)?;
        client.scanned = position + 1;
        let op = &lane.ops[position];
        // A client has one call in flight at a time, so this one is sent only after the previous one has returned.
        let from = match position.checked_sub(1) {
            Some(before) => lane.ops[before].returned?.max(op.invoked),
            None => op.invoked,
        };
        let sent = &lane.messages[lane.messages.partition_point(|message| message.event < from)..];
        let until = op.returned.unwrap_or(u32::MAX);
        let first =
            sent.iter().find(|message| !message.to.is_client()).filter(|message| message.event <= until);
        let server = first?.to;
        client.has_changed |= *client.home.get_or_insert(server) != server;
        let returned = op.returned.and_then(|index| trace.event(EventId { node: id.client, index }));
        let answered_by = returned.and_then(|event| match event.cause {
            Cause::Message(message) => Some(message.node).filter(|node| !node.is_client()),
            _ => None,
        });
        Some(Address { server, answered_by, is_loyal: !client.has_changed })
    }
}
