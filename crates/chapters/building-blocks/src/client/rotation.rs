//! Keeps a client that follows leader hints from cycling among the same few servers.

use lightcone_sim::NodeId;
use lightcone_sim::sorted::Map;

/// The number of retries that a server gets before untried servers take priority. Two, because its first leader hint
/// may have come just before an election.
const RETRIES_PER_SERVER: u8 = 2;

/// Counts the retries that each server has had since the client's last answer.
///
/// "After a time-out, ask the next server" is not enough for a client that follows hints. If the next server is cut off
/// together with a deposed leader, that server keeps redirecting the client to the deposed leader. So no server gets a
/// third retry before every server has had one.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Rotation {
    retries: Map<NodeId, u8>,
}

impl Rotation {
    /// Chooses the server for a retry. Returns `next`, unless `next` has used up its `RETRIES_PER_SERVER`: then returns the first
    /// untried server after it.
    pub fn choose(&mut self, next: NodeId, servers: impl Iterator<Item = NodeId>) -> NodeId {
        let untried = servers.filter(|server| !self.retries.contains_key(server));
        let chosen = match untried.min_by_key(|&server| (server < next, server)) {
            Some(untried) if self.retries.get(&next) == Some(&RETRIES_PER_SERVER) => untried,
            Some(_) => next,
            None => {
                self.retries.clear();
                next
            }
        };
        *self.retries.or_default(chosen) += 1;
        chosen
    }
}
