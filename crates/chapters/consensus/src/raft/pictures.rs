//! Pictures of a server's state: election timer, votes, replication, lease, store and log terms.

use lightcone_building_blocks::quorum::majority;
use lightcone_building_blocks::replicated::Index;
use lightcone_sim::protocol::Words;
use lightcone_sim::protocol::pictures::{Deadline, Form, Item, Legend, Picture};
use lightcone_sim::{NodeId, Ns};

use super::messages::Timer;
use super::state::{Role, Server, Stable};
use super::{Raft, describe};
use crate::drawn;

pub(super) const LEGEND: Legend = Legend {
    columns: &[
        ("log", "Each entry has its term's colour, and is solid once it is known to be committed."),
        ("election timer", "The server starts an election when this time runs out."),
    ],
    progress: &[
        ("votes", "So many servers have voted for the candidate."),
        ("copies", "The leader knows that so many servers store its first open entry, or else its last."),
    ],
    others: &[
        ("lease", "For this long, the leader may answer reads without asking the others."),
        ("store", "The applied entries have produced these keys and values."),
        ("terms", "The log shows each entry's term in place of its command."),
        ("term", "The server's disk has this current term."),
        ("voted", "The server's disk has this vote for its current term."),
        ("currentTerm", "The server has seen no later term than this."),
        ("votedFor", "The server voted for this candidate in its current term."),
        ("commitIndex", "The server knows that the log is committed up to this index."),
        ("lastApplied", "The server has applied the log up to this index."),
        ("leader", "The follower takes this server for the leader."),
        ("nextIndex", "The leader will send each follower this entry next."),
        ("matchIndex", "Each follower's log is known to match the leader's up to this index."),
        ("state machine", "The store is written as one line of text."),
        ("serial", "The client's latest request has this number."),
        ("request", "The client waits for the answer to this request."),
        ("asks", "The client sends its requests to this server."),
        ("waiting", "So many calls are queued at the client."),
    ],
    refusals: &["no"],
};

pub(super) fn of_server(raft: &Raft, server: &Server, stable: &Stable) -> Vec<Picture> {
    let config = raft.config(&stable.log);
    let count = |name, counts: &dyn Fn(NodeId) -> bool| {
        let [old, new] = [&config.outgoing, &config.voters].map(|half| {
            (half.iter().filter(|&&voter| counts(voter)).count(), majority(half.len()), half.len())
        });

        // A joint configuration shows the half that falls short.
        let ((have, need, of), half) =
            if config.is_joint() && old.0 < old.1 { (old, "of the old") } else { (new, "of the new") };
        Picture::count(name, have, need, of).with_verdict(config.is_joint().then_some(half))
    };
    let mut pictures = vec![Picture::timer("election timer", raft.describe_timer(&Timer::Election))];
    match &server.role {
        Role::Follower { .. } => {}
        Role::Candidate { votes } | Role::PreCandidate { votes } => {
            pictures.push(count("votes", &|voter| votes.contains(&voter)));
        }
        Role::Leader { progress } => {
            // A leader has voted for itself, so `voted_for` gives this server's own ID.
            let is_me = |voter| Some(voter) == stable.voted_for;
            if let Some(index) = drawn::counted(server.commit_index, stable.log.last_index()) {
                let stores = |voter: NodeId| {
                    is_me(voter)
                        || progress.get(usize::from(voter.number())).is_some_and(|it| it.match_index >= index)
                };
                let settled = drawn::settled("entry", index, server.commit_index);
                pictures.push(count("copies", &stores).settled(settled));
            }
            let answered = |voter: NodeId| {
                let at = server.lease.answered.get(usize::from(voter.number()))?;
                if is_me(voter) { Some(Ns(u64::MAX)) } else { *at }
            };
            let lease = raft.params.lease;
            if let Some(end) =
                config.reached(answered).flatten().and_then(|since| since.0.checked_add(lease.0))
            {
                pictures.push(Picture::new("lease", Form::Countdown(Deadline::Monotonic(Ns(end), lease))));
            }
        }
    }
    for picture in &mut pictures {
        picture.epoch = Some(stable.current_term.0);
    }
    pictures.push(drawn::store(&server.machine));
    pictures.extend(of_disk(stable, server.commit_index));
    pictures
}

pub(super) fn of_disk(stable: &Stable, commit_index: Index) -> [Picture; 3] {
    // The log as the paper's Figure 7 draws it: each entry shows its term.
    let (mut items, before) = describe::last_items(&stable.log, commit_index);
    for item in &mut items {
        item.text = item.epoch.unwrap_or_default().to_string();
    }

    let term = stable.current_term.0;
    let vote = stable.voted_for.map(|candidate| candidate.to_string()).unwrap_or_default();
    [
        Picture::new("terms", Form::Log { items, before }),
        Picture::value("term", Item::new(term)).of_epoch(term),
        Picture::value("voted", Item::new(vote)),
    ]
}
