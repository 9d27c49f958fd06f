//! Pictures of a server's state: election timer, votes, replication, lease, store and log terms.

use lightcone_kit::quorum::majority;
use lightcone_sim::ids::NodeId;
use lightcone_sim::pictures::{Deadline, Form, Picture};
use lightcone_sim::protocol::Protocol;
use lightcone_sim::time::Ns;

use super::messages::Timer;
use super::state::{Role, Server, Stable};
use super::{Raft, describe};
use crate::drawn;

pub(super) fn of_server(raft: &Raft, server: &Server, stable: &Stable) -> Vec<Picture> {
    let config = raft.config(&stable.log);
    // In a joint configuration, count only the new voters.
    let count = |name, counts: &dyn Fn(NodeId) -> bool| {
        let have = config.voters.iter().filter(|&&voter| counts(voter)).count();
        Picture::count(name, have, majority(config.voters.len()), config.voters.len())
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
                pictures.push(count("copies", &stores));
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
    // The log as the paper's Figure 7 draws it: each entry shows its term.
    let (mut items, before) = describe::last_items(&stable.log, server.commit_index);
    for item in &mut items {
        item.text = item.epoch.unwrap_or_default().to_string();
    }
    pictures.push(Picture::new("terms", Form::Log { items, before }));
    pictures
}
