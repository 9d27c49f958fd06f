//! What a person can set, and what a person can break.

use lightcone_kit::variants;
use lightcone_sim::ids::Nodes;
use lightcone_sim::time::Ns;
use serde::{Deserialize, Serialize};

/// So many entries of a log can be given at most.
const LONGEST_GIVEN: usize = 1_000;

/// Raft's parameters. All times are local: they pass as the node's own clock runs.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Params {
    /// The shortest that a follower waits for its leader (§5.2; the paper suggests 150–300 ms).
    pub election_timeout_min: Ns,
    /// The longest.
    pub election_timeout_max: Ns,
    /// How often a leader shows that it is there.
    pub heartbeat_interval: Ns,
    /// How long a client waits for an answer before it asks another server.
    pub client_timeout: Ns,
    /// How many entries one AppendEntries carries at most.
    pub max_entries: u32,
    /// Whether a leader begins its term with an entry that does nothing (§8). Without it, what earlier leaders left
    /// behind is not committed before a client asks for something new.
    pub noop: bool,
    /// For how long a leader answers reads by itself after a majority has answered it (dissertation, §6.4.1); 0: reads go
    /// through the log. Safe only if it is so much less than the shortest election timeout as clocks may differ.
    pub lease: Ns,
    /// Whether a leader answers reads from its own state machine once a majority has confirmed that it leads (dissertation,
    /// §6.4). Where a lease holds, that is not asked for.
    pub read_index: bool,
    /// After how many executed entries a server replaces its log by a snapshot (§7); 0: never.
    pub snapshot_after: u64,
    /// For how long a server leads before it hands over to another one (dissertation, §3.10); 0: as long as it can. With a
    /// long time, it hands over when somebody fires its timer.
    pub transfer_after: Ns,
    /// Whether a server asks who would vote for it before it begins a term (dissertation, §9.6).
    pub pre_vote: bool,
    /// Whether a leader steps down that a majority has not answered for an election timeout (dissertation, §6.2), and servers
    /// that have heard a leader of late help nobody to depose it (§4.2.3).
    pub check_quorum: bool,
    /// How many servers belong to the cluster at the beginning, the first ones; 0: all. The others wait to be added (dissertation,
    /// §4).
    pub members: u16,
    /// The terms of the entries that stand in each server's log at the beginning, as in Figure 7. Servers that are not
    /// named begin with an empty log.
    pub logs: Vec<Vec<u64>>,
    /// Which rule is left out.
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

/// A parameter's name and meaning, for help and panels.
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
    ("noop", "whether a leader begins its term with an entry that does nothing (§8)"),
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
    /// Raft, or Raft without one of its rules: what goes wrong shows what the rule is for.
    #[derive(Hash)]
    pub enum Variant {
        /// All rules hold.
        Correct,
        /// votedFor is not on disk. A server that restarts votes a second time in one term: two leaders.
        VoteNotPersisted,
        /// A vote is granted without comparing logs (§5.4.1). A leader may lack what is committed.
        VoteWithoutLogCheck,
        /// Entries are stored without looking at what stands before them (§5.3). Logs differ before equal entries.
        NoConsistencyCheck,
        /// A leader counts replicas of entries of earlier terms (§5.4.2, Figure 8). What was committed is overwritten.
        /// Seen best with `noop` off: the entry that does nothing is itself a protection.
        CommitOlderTerm,
        /// A new leader deletes what it does not know to be committed. It was, perhaps.
        LeaderTruncates,
        /// Entries are executed when they are stored, not when they are committed. State machines part ways.
        ApplyUncommitted,
        /// A server that is asked for a PreVote enters the term that is asked about, as it does for a vote. So does the leader, and
        /// steps down: PreVote is of no use.
        PreVoteBeginsTerm,
        /// Nobody looks at the numbers of clients' requests (§8). A request that is sent again is executed again.
        NoSessions,
        /// With `read_index`: a leader answers reads at once, without asking whether it still leads (dissertation, §6.4, step 3). One
        /// that was deposed answers from the past.
        ReadUnconfirmed,
        /// With `read_index`: a new leader answers reads before it knows what is committed (dissertation, §6.4, step 1).
        ReadTooEarly,
        /// With `transfer_after` and `lease`: a leader that hands over goes on answering (dissertation, §6.4.1). Its successor may be
        /// elected before its lease ends, and it answers reads from the past.
        ServeWhileTransferring,
        /// With `snapshot_after`: a snapshot holds keys and values, but not whose requests were executed (dissertation, §5.1). A server
        /// that begins with it executes a repeated request again, and the others do not.
        SnapshotWithoutSessions,
        /// A new leader changes the cluster's members before it has committed an entry of its term (the bug that Ongaro reported in
        /// 2015). Two leaders in a row can each make a change that the other does not know, and then majorities need not meet.
        /// Seen best with `noop` off, so that there is such a moment.
        ChangeBeforeCommit,
        /// A leader changes the cluster's members while an earlier change is not committed (dissertation, §4.1). After two changes,
        /// majorities need not meet those of before.
        SeveralChangesAtOnce,
        /// A leader that is being removed counts itself as one of the majority (dissertation, §4.2.2).
        RemovedLeaderCounts,
        /// With `read_index` or `lease`: a follower's refusal of an earlier term's heartbeat counts as a confirmation in the current
        /// term. A server that leads for the second time answers reads from the past.
        CountOldHeartbeats,
    }
}

impl Params {
    /// What is wrong with these parameters for these nodes, in one sentence.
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
