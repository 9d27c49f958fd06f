//! Prunes the explorer's schedules, to reach bugs that are too deep for a full search.

use lightcone_explore::Narrowed;
use lightcone_sim::NodeId;
use lightcone_sim::exploration::single_step::Local;

use super::{Appended, Msg, Raft, Role, Server, State, Timer};

/// Skips repeated candidacies, heartbeats, and messages of past terms. Also skips rejections that carry a newer term: a
/// server can learn that term from a vote request, which takes one step instead of two.
pub(super) const NARROWED: Narrowed<Raft> = Narrowed {
    words: "no messages of past terms arrive, candidates do not ask again, leaders send no heartbeats",
    fires: |_, _, local, timer| match (server(local), timer) {
        (Some(server), Timer::Election) => matches!(server.role, Role::Follower { .. }),
        (Some(_), Timer::Heartbeat) => false,
        (_, _) => true,
    },
    arrives,
};

fn server(local: &Local<Raft>) -> Option<&Server> {
    match &local.state {
        Some(State::Server(server)) => Some(server),
        _ => None,
    }
}

fn arrives(_: &Raft, me: NodeId, local: &Local<Raft>, msg: &Msg) -> bool {
    let disk = &local.stable;
    let Some(term) = msg.term().filter(|_| !me.is_client()) else { return true };
    if term != disk.current_term {
        // Drop messages of past terms. Also drop rejections with a newer term, since a vote request conveys that term
        // too.
        let refuses = |msg: &Msg| match msg {
            Msg::RequestVoteReply(reply) => !reply.vote_granted,
            Msg::AppendEntriesReply(reply) => reply.result == Appended::OldTerm,
            _ => false,
        };
        return term > disk.current_term && !refuses(msg);
    }
    let Some(server) = server(local) else { return true };
    match msg {
        Msg::RequestVote(rpc) => disk.voted_for.is_none_or(|voted| voted == rpc.candidate_id),
        Msg::RequestVoteReply(reply) => reply.vote_granted && matches!(server.role, Role::Candidate { .. }),
        Msg::AppendEntriesReply(reply) => {
            reply.result != Appended::OldTerm && !matches!(server.role, Role::Follower { .. })
        }
        _ => true,
    }
}
