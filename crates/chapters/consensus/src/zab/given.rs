//! Starts Zab from a given state: a leader in the broadcast phase, and each server's epoch and history.
//!
//! Every epoch began with an empty history, so a server holds only writes of its own epoch. A server of an earlier epoch
//! has no leader, and its writes never reached a quorum.

use std::sync::Arc;

use itertools::Itertools;
use lightcone_building_blocks::quorum::{majority, reached_by};
use lightcone_building_blocks::replicated::{Command, Entry, Index, Log, Op, Request, Serial, Term};
use lightcone_sim::protocol::given::{self, EARLIER_CALL, Given, expected, place};
use lightcone_sim::sorted::Map;
use lightcone_sim::{NodeId, Nodes};

use super::leader::{LeaderState, Phase};
use super::messages::Timer;
use super::server::{Role, Stable, Step};
use crate::raft::read_op;

/// Leaves room for later epochs within the 32 bits that the explorer keeps of an epoch.
const MAX_EPOCH: u64 = 1_000_000;
const MAX_WRITES: usize = 1_000;

#[derive(Clone, Debug)]
pub(super) struct GivenState {
    leader: NodeId,
    epoch: u64,
    servers: Map<NodeId, GivenServer>,
}

#[derive(Clone, Debug)]
struct GivenServer {
    epoch: u64,
    writes: Vec<Op>,
}

impl GivenState {
    pub(super) fn read(given: &Given, nodes: Nodes) -> Result<GivenState, String> {
        given.check_fields(&["role", "epoch", "history"])?;
        let leader = read_leader(given, nodes)?;
        let epoch = given.read(leader, "epoch", |text| read_epoch(text, 1, MAX_EPOCH))?.unwrap_or(1);

        let mut servers = Map::new();
        for id in (0..nodes.servers).map(NodeId::server) {
            let own_epoch = given.read(id, "epoch", |text| {
                read_epoch(text, 0, epoch).map_err(|why| format!("{why}: {leader} leads the latest epoch"))
            })?;
            let writes = given.read(id, "history", read_writes)?.unwrap_or_default();
            servers.insert(id, GivenServer { epoch: own_epoch.unwrap_or(epoch), writes });
        }

        let state = GivenState { leader, epoch, servers };
        state.check_quorum()?;
        state.check_histories()?;
        Ok(state)
    }

    fn check_quorum(&self) -> Result<(), String> {
        let count = self.accepted().len();
        let quorum = majority(self.servers.len());
        if count < quorum {
            return Err(format!(
                "start: {} needs {quorum} servers in epoch {} to lead it, and has {count}",
                self.leader, self.epoch
            ));
        }
        Ok(())
    }

    fn check_histories(&self) -> Result<(), String> {
        for (&id, server) in self.servers.iter().filter(|(_, server)| !server.writes.is_empty()) {
            let place = place(id, "history");
            if server.epoch == 0 {
                return Err(format!("{place}epoch 0 has no leader, and so no writes"));
            }
            if let Some((proposer, proposed)) = self.proposals(server.epoch)
                && !proposed.starts_with(&server.writes)
            {
                return Err(format!(
                    "{place}it must be a prefix of {proposer}'s: servers accept the writes of epoch {} from one leader, in order",
                    server.epoch
                ));
            }
        }
        Ok(())
    }

    /// An epoch's leader and its writes. For an earlier epoch, that is the server with the longest history.
    fn proposals(&self, epoch: u64) -> Option<(NodeId, &[Op])> {
        let members = self.servers.iter().filter(|(_, server)| server.epoch == epoch);
        let (&id, server) = members.max_by_key(|(id, server)| (**id == self.leader, server.writes.len()))?;
        Some((id, &server.writes))
    }

    /// The last index of each server in the leader's epoch.
    fn accepted(&self) -> Map<NodeId, Index> {
        let members = self.servers.iter().filter(|(_, server)| server.epoch == self.epoch);
        members.map(|(&id, server)| (id, Index(server.writes.len() as u64))).collect()
    }

    pub(super) fn disk(&self, node: NodeId) -> Option<Stable> {
        let server = self.servers.get(&node)?;
        let mut history = Log::default();
        for (index, op) in (1..).zip(server.writes.iter().cloned()) {
            // With the index as its serial, a write is the same in all histories, and never counts as a retry.
            let request =
                Request { client: EARLIER_CALL.client, serial: Serial(index), id: EARLIER_CALL, op };
            history.append(Entry { term: Term(server.epoch), command: Command::Client(Arc::new(request)) });
        }
        Some(Stable { promised: server.epoch, accepted: server.epoch, history, ..Stable::default() })
    }

    /// The given writes, once for each distinct entry.
    pub(super) fn earlier_calls(&self) -> Vec<String> {
        let epochs = self.servers.values().map(|server| server.epoch).sorted().dedup();
        let writes = epochs.filter_map(|epoch| self.proposals(epoch)).flat_map(|(_, writes)| writes);
        writes.map(Op::to_string).collect()
    }
}

fn read_leader(given: &Given, nodes: Nodes) -> Result<NodeId, String> {
    let mut leaders = Vec::new();
    for id in (0..nodes.servers).map(NodeId::server) {
        let is_leader = given.read(id, "role", |text| match text.to_ascii_lowercase().as_str() {
            "leader" => Ok(true),
            "follower" => Ok(false),
            _ => Err(expected("leader or follower", text)),
        })?;
        if is_leader == Some(true) {
            leaders.push(id);
        }
    }
    match leaders[..] {
        [leader] => Ok(leader),
        _ => Err(r#"start: expected exactly one leader, as in {"A": {"role": "leader"}}"#.to_owned()),
    }
}

fn read_epoch(text: &str, min: u64, max: u64) -> Result<u64, String> {
    let epoch = text.parse().ok().filter(|epoch| (min..=max).contains(epoch));
    epoch.ok_or_else(|| expected(&format!("an epoch from {min} to {max}"), text))
}

/// Reads writes such as `x=1 y+=2`.
fn read_writes(text: &str) -> Result<Vec<Op>, String> {
    let text = if given::is_none(text) { "" } else { given::unbracketed(text) };
    let words = text.split([' ', '\t', ',']).filter(|word| !word.is_empty()).collect_vec();
    if words.len() > MAX_WRITES {
        return Err(format!("at most {MAX_WRITES} writes can be given"));
    }

    let read_write = |word: &str| {
        // Raft's `1:x=3` would otherwise write to the key `1:x`.
        if word.split_once(':').is_some_and(|(epoch, _)| epoch.parse::<u64>().is_ok()) {
            return Err(expected("a write without its epoch, such as x=1", word));
        }
        let write = read_op(word).filter(|op| !op.is_read());
        write.ok_or_else(|| expected("a write such as x=1, x+=1 or x:1→2", word))
    };
    words.into_iter().map(read_write).collect()
}

impl Step<'_, '_> {
    /// Sets the volatile part of the given state. Only the first boot does this: a crash loses the role.
    pub(super) fn start_as(&mut self, given: &GivenState) {
        let me = self.ctx.me();
        let GivenState { leader, epoch, .. } = *given;
        if self.disk().accepted < epoch {
            self.ctx.note(|| format!("{me} starts from the given state: it has not joined epoch {epoch}."));
            return self.look();
        }

        let accepted = given.accepted();
        let committed = reached_by(accepted.values().copied().collect_vec(), self.quorum());
        self.deliver(committed.unwrap_or_default());

        let role = if me == leader { "the leader" } else { "a follower" };
        self.ctx.note(|| format!("{me} starts from the given state, as {role} in epoch {epoch}."));
        if me == leader {
            let leading = LeaderState { epoch, phase: Phase::Broadcast, accepted, ..LeaderState::default() };
            self.server.role = Role::Leading(leading);
            self.ctx.set_timer_after(Timer::Ping, self.zab.params.ping_interval);
            self.ctx.set_timer_after(Timer::Election, self.zab.params.leader_timeout_max);
        } else {
            self.server.role = Role::Following { leader, epoch, is_synced: true };
            self.patience();
        }
    }
}
