//! To which server an operation was addressed first, from the messages that its client sent, and who answered it.

use std::collections::BTreeMap;

use lightcone_sim::ids::{EventId, NodeId, OpId};
use lightcone_sim::trace::{Cause, Trace};

/// Where an operation went.
pub(super) struct Address {
    /// The server that was asked first.
    pub(super) server: NodeId,
    /// The server whose message made the operation return, if one did.
    pub(super) answered_by: Option<NodeId>,
    /// Whether the client's operations all went to the first server first.
    pub(super) is_loyal: bool,
}

/// Where each client has been.
#[derive(Default)]
pub(super) struct Addresses {
    clients: BTreeMap<NodeId, Client>,
}

#[derive(Default)]
struct Client {
    /// How many of its operations have been looked at.
    scanned: usize,
    /// The server that the first of them went to first.
    home: Option<NodeId>,
    has_changed: bool,
}

impl Addresses {
    /// Where an operation went; `None`: to no server. Each client's must come in the order of its calls.
    pub(super) fn next(&mut self, trace: &Trace, id: OpId) -> Option<Address> {
        let lane = trace.lane(id.client)?;
        let client = self.clients.entry(id.client).or_default();
        let place = client.scanned + lane.ops[client.scanned..].iter().position(|op| op.id == id)?;
        client.scanned = place + 1;
        let op = &lane.ops[place];
        // A client has one call under way: what is asked of it meanwhile waits until that has returned.
        let from = match place.checked_sub(1) {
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
