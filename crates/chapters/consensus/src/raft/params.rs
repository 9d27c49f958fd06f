//! Raft's parameters and deliberately broken variants.

use lightcone_building_blocks::variants;
use lightcone_sim::{Nodes, Ns};
use serde::{Deserialize, Serialize};

pub(super) const LONGEST_GIVEN: usize = 1_000;

/// All durations are measured on the node's local clock.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Params {
    /// The lower bound of the random election timeout (§5.2; the paper suggests 150–300 ms).
    pub election_timeout_min: Ns,
    pub election_timeout_max: Ns,
    pub heartbeat_interval: Ns,
    /// The time after which a client retries with another server.
    pub client_timeout: Ns,
    /// The maximum number of entries in one AppendEntries.
    pub max_entries: u32,
    /// Whether a leader starts its term with a no-op entry (§8). Without it, entries of earlier terms stay uncommitted
    /// until a client sends a new request.
    pub noop: bool,
    /// The time for which a leader may answer reads locally after a majority has acknowledged it (dissertation,
    /// §6.4.1). 0 disables leases. To be safe, it must be less than `election_timeout_min` minus the possible clock
    /// drift.
    pub lease: Ns,
    /// Whether a leader answers reads from its own state machine once a majority has confirmed that it leads
    /// (dissertation, §6.4). A valid lease skips the confirmation.
    pub read_index: bool,
    /// The number of applied entries after which a server compacts its log into a snapshot (§7). 0 disables snapshots.
    pub snapshot_after: u64,
    /// The time after which a leader transfers leadership (dissertation, §3.10). 0 disables transfers. To transfer on
    /// demand, set a long time and fire the timer by hand.
    pub transfer_after: Ns,
    /// Whether a server checks that it could win an election before it starts a term (dissertation, §9.6).
    pub pre_vote: bool,
    /// Whether a leader steps down if no majority answers within an election timeout (dissertation, §6.2). Also makes
    /// servers ignore vote requests after recently hearing from a leader (§4.2.3).
    pub check_quorum: bool,
    /// The number of initial members, taken from the first servers. 0 means all. The others wait to be added
    /// (dissertation, §4).
    pub members: u16,
    /// Each server's initial log as a list of terms, as in Figure 7. Servers without a list start with an empty log.
    pub logs: Vec<Vec<u64>>,
    pub variant: Variant,
}

impl Default for Params {
    fn default() -> Params {
        Params {
            election_timeout_min: Ns::ms(150),
            election_timeout_max: Ns::ms(300),
            heartbeat_interval: Ns::ms(50),
            client_timeout: Ns::ms(500),
            max_entries: 16,
            noop: true,
            lease: Ns::ZERO,
            read_index: false,
            snapshot_after: 0,
            transfer_after: Ns::ZERO,
            pre_vote: false,
            check_quorum: false,
            members: 0,
            logs: Vec::new(),
            variant: Variant::Correct,
        }
    }
}

pub(super) const DURATIONS: &[&str] = &[
    "election_timeout_min",
    "election_timeout_max",
    "heartbeat_interval",
    "client_timeout",
    "lease",
    "transfer_after",
];

pub(super) const DESCRIPTIONS: &[(&str, &str)] = &[
    ("election_timeout_min", "shortest wait for a leader before an election, in ns of local time"),
    ("election_timeout_max", "longest wait for a leader before an election, in ns of local time"),
    ("heartbeat_interval", "from one heartbeat of a leader to the next, in ns of local time"),
    ("client_timeout", "how long a client waits before it asks another server, in ns of local time"),
    ("max_entries", "how many entries one AppendEntries carries at most"),
    (
        "logs",
        "the terms of the entries in each server's log at the beginning, as in Figure 7: [[1, 1, 4], [1, 1]]",
    ),
    (
        "lease",
        "for how long a leader answers reads by itself, in ns of local time; 0: reads go through the log",
    ),
    (
        "read_index",
        "whether a leader answers reads without the log, once a majority has confirmed that it leads (ReadIndex)",
    ),
    ("snapshot_after", "after how many executed entries a server replaces its log by a snapshot; 0: never"),
    (
        "transfer_after",
        "for how long a server leads before it hands over to another one, in ns of local time; 0: as long as it can",
    ),
    ("pre_vote", "whether a server asks who would vote for it before it begins a term (PreVote)"),
    ("check_quorum", "whether a leader steps down when no majority answers it (CheckQuorum)"),
    (
        "members",
        "how many servers belong to the cluster at the beginning (the first ones); 0: all. `add-server D` adds one, \
         `remove-server A` removes one",
    ),
    ("noop", "whether a leader begins its term with an entry that does nothing (Raft paper, §8)"),
    (
        "variant",
        "the rule that is left out: correct, vote-not-persisted, vote-without-log-check, no-consistency-check, \
         commit-older-term, leader-truncates, apply-uncommitted, pre-vote-begins-term, \
         no-sessions, read-unconfirmed, read-too-early, serve-while-transferring, \
         snapshot-without-sessions, change-before-commit, several-changes-at-once, removed-leader-counts or \
         count-old-heartbeats",
    ),
];

variants! {
    /// Selects correct Raft, or omits one rule to show why it is needed.
    #[derive(Hash)]
    pub enum Variant {
        Correct,
        /// votedFor is not persisted. A restarted server can vote twice in one term, and elect two leaders.
        VoteNotPersisted => "write each vote to disk",
        /// A vote is granted without comparing logs (§5.4.1). A leader may lack committed entries.
        VoteWithoutLogCheck => "refuse a candidate whose log is behind",
        /// Followers append entries without checking the preceding one (§5.3), which breaks Log Matching.
        NoConsistencyCheck => "append only if the preceding entry matches",
        /// A leader commits entries of earlier terms by counting replicas (§5.4.2, Figure 8), so committed entries can
        /// be overwritten. Easiest to see with `noop` off, since the no-op usually hides the bug.
        CommitOlderTerm => "count copies only for entries of the current term",
        /// A new leader deletes the entries above its commit index, although they may be committed.
        LeaderTruncates => "a leader keeps its whole log",
        /// Entries are applied when stored instead of when committed, so state machines can diverge.
        ApplyUncommitted => "execute only committed entries",
        /// A server enters the term of a PreVote, as it does for a real vote. This deposes the leader, which defeats
        /// the purpose of PreVote.
        PreVoteBeginsTerm => "a PreVote begins no term",
        /// Servers ignore request serials (§8), so a retried request is executed again.
        NoSessions => "execute a retried request only once",
        /// With `read_index`: a leader answers reads without confirming its leadership (dissertation, §6.4, step 3), so
        /// a deposed leader serves stale reads.
        ReadUnconfirmed => "confirm leadership before answering a read",
        /// With `read_index`: a new leader answers reads before its commit index is up to date (dissertation, §6.4,
        /// step 1).
        ReadTooEarly => "commit in the current term before answering reads",
        /// With `transfer_after` and `lease`: a leader keeps serving during a transfer (dissertation, §6.4.1). Its
        /// successor may be elected before the lease expires, which causes stale reads.
        ServeWhileTransferring => "stop serving while transferring leadership",
        /// With `snapshot_after`: snapshots omit client sessions (dissertation, §5.1). A server restored from a
        /// snapshot executes a retried request again, while the others skip it.
        SnapshotWithoutSessions => "keep the clients' sessions in a snapshot",
        /// A new leader changes the membership before it has committed an entry of its term (the bug that Ongaro
        /// reported in 2015). Two successive leaders can then make different changes whose majorities do not overlap.
        /// Easiest to see with `noop` off.
        ChangeBeforeCommit => "commit in the current term before changing members",
        /// A leader changes the membership while an earlier change is uncommitted (dissertation, §4.1). After two
        /// changes, old and new majorities need not overlap.
        SeveralChangesAtOnce => "make one change of members at a time",
        /// A leader that is being removed counts itself as one of the majority (dissertation, §4.2.2).
        RemovedLeaderCounts => "a removed leader does not count itself",
        /// With `read_index` or `lease`: a follower's refusal of an earlier term's heartbeat counts as a confirmation
        /// in the current term. A server that leads for the second time can then serve stale reads.
        CountOldHeartbeats => "ignore answers to heartbeats of earlier terms",
    }
}

impl Params {
    pub(super) fn check(&self, nodes: Nodes) -> Result<(), String> {
        let shortest = Ns::ms(1);
        let times = [
            ("election_timeout_min", self.election_timeout_min),
            ("heartbeat_interval", self.heartbeat_interval),
            ("client_timeout", self.client_timeout),
        ];
        if nodes.servers == 0 {
            return Err("Raft needs at least one server".to_owned());
        }
        if let Some((name, value)) = times.into_iter().find(|&(_, value)| value < shortest) {
            return Err(format!("{name} is {value}; it must be at least {shortest}"));
        }
        if self.election_timeout_max < self.election_timeout_min {
            return Err(format!(
                "election_timeout_max ({}) must not be below election_timeout_min ({})",
                self.election_timeout_max, self.election_timeout_min
            ));
        }
        if self.logs.len() > usize::from(nodes.servers) {
            return Err(format!(
                "logs are given for {} servers, and there are {}",
                self.logs.len(),
                nodes.servers
            ));
        }
        if self
            .logs
            .iter()
            .any(|log| log.len() > LONGEST_GIVEN || !log.is_sorted() || log.first() == Some(&0))
        {
            return Err(format!(
                "the terms in a log begin with 1 or later and never fall, and at most {LONGEST_GIVEN} entries are given"
            ));
        }
        if self.members > nodes.servers {
            return Err(format!("members is {}, and there are {} servers", self.members, nodes.servers));
        }
        if self.max_entries == 0 {
            return Err("max_entries must be at least 1, or nothing is ever replicated".to_owned());
        }
        Ok(())
    }
}
