//! Starts Raft from a given state: terms, votes, logs, commit indexes and sitting leaders.

use std::sync::Arc;

use itertools::Itertools;
use lightcone_building_blocks::quorum::majority;
use lightcone_building_blocks::replicated::{Command, Entry, Index, Log, Op, Request, Serial, Term};
use lightcone_sim::protocol::given::{self, EARLIER_CALL, Flaw, Given, expected};
use lightcone_sim::sorted::Map;
use lightcone_sim::{NodeId, Nodes, Protocol};

use super::Raft;
use super::facts::ServerFact;
use super::params::{LONGEST_GIVEN, Variant};
use super::server::Step;
use super::state::{Role, Stable};

/// Leaves room for later terms within the 32 bits that the explorer keeps of a term.
const TERM_MAX: u64 = 1_000_000;

#[derive(Clone, Debug)]
pub(super) struct GivenServer {
    id: NodeId,
    pub disk: Stable,
    /// The index of each term's first entry in the log.
    beginnings: Map<Term, Index>,
    commit_index: Index,
    is_leader: bool,
    is_term_given: bool,
}

/// Reads all servers. An omitted term is the highest that is given anywhere, and an omitted vote went to the leader of
/// the server's term. Logs alone thus give a state that elections can have led to.
pub(super) fn read(given: &Given, nodes: Nodes) -> Result<Vec<GivenServer>, String> {
    given.check_fields(&["role", "term", "vote", "commit", "log"])?;
    let (mut servers, mut highest) = (Vec::new(), Term(0));
    for id in (0..nodes.servers).map(NodeId::server) {
        let server = read_server(given, id)?;
        highest = highest.max(server.disk.current_term);
        servers.push(server);
    }
    for server in servers.iter_mut().filter(|server| !server.is_term_given) {
        server.disk.current_term = highest;
    }
    for id in (0..nodes.servers).map(NodeId::server) {
        let index = usize::from(id.number());
        let (is_leader, term) = (servers[index].is_leader, servers[index].disk.current_term);
        let vote = given.read(id, "vote", |text| {
            let vote = match text {
                _ if given::is_none(text) => None,
                "self" | "itself" => Some(id),
                _ => Some(given::server(text, nodes)?),
            };
            if is_leader && vote != Some(id) {
                Err("a leader has voted for itself".to_owned())
            } else {
                Ok(vote)
            }
        })?;
        let usual = if is_leader { Some(id) } else { likely_leader(&servers, term) };
        servers[index].disk.voted_for = vote.unwrap_or(usual);
    }
    Ok(servers)
}

fn read_server(given: &Given, id: NodeId) -> Result<GivenServer, String> {
    let log = given.read(id, "log", read_log)?.unwrap_or_default();
    let role = given.read(id, "role", |text| match text.to_ascii_lowercase().as_str() {
        "leader" => Ok(true),
        "follower" => Ok(false),
        "candidate" => Err("give a candidate as a follower that has voted for itself".to_owned()),
        _ => Err(expected("leader or follower", text)),
    })?;
    let is_leader = role == Some(true);
    let least = log.last_term().0.max(u64::from(is_leader));
    let term = given.read(id, "term", |text| match number("a term", text, 0, TERM_MAX)? {
        term if term < log.last_term().0 => Err(format!(
            "term {term} is older than its last entry, of term {least}: a server adopts a leader's term before it stores an entry"
        )),
        0 if is_leader => Err("term 0 has no leader: the first election is for term 1".to_owned()),
        term => Ok(term),
    })?;
    let commit = given.read(id, "commit", |text| {
        let index = if given::is_none(text) { "0" } else { text };
        number("an index of its log,", index, 0, log.last_index().0)
            .map_err(|why| why + ": a server commits only entries that it stores")
    })?;

    let disk = Stable { current_term: Term(term.unwrap_or(least)), log, ..Stable::default() };
    Ok(GivenServer {
        id,
        beginnings: beginnings(&disk.log),
        disk,
        commit_index: Index(commit.unwrap_or(0)),
        is_leader,
        is_term_given: term.is_some(),
    })
}

fn beginnings(log: &Log) -> Map<Term, Index> {
    let mut beginnings = Map::new();
    for index in (1..=log.last_index().0).map(Index) {
        beginnings.get_or_insert(log.term_at(index).unwrap_or_default(), index);
    }
    beginnings
}

fn number(noun: &str, text: &str, least: u64, most: u64) -> Result<u64, String> {
    let number = text.parse::<u64>().ok().filter(|number| (least..=most).contains(number));
    number.ok_or_else(|| expected(&format!("{noun} from {least} to {most}"), text))
}

/// Reads entries such as `1 1:x=3 4:y+=2`. A term without a command is a no-op.
fn read_log(text: &str) -> Result<Log, String> {
    let mut log = Log::default();
    let text = if given::is_none(text) { "" } else { given::unbracketed(text) };
    // A command's value may contain `|` or `;`.
    let separators: &[char] =
        if text.contains(':') { &[' ', '\t', ','] } else { &[' ', '\t', ',', '|', ';'] };
    for word in text.split(separators).filter(|word| !matches!(*word, "" | "|")) {
        let index = log.last_index().next();
        if index.0 > LONGEST_GIVEN as u64 {
            return Err(format!("at most {LONGEST_GIVEN} entries can be given"));
        }
        let (term, command) = word.split_once(':').unwrap_or((word, "no-op"));
        let noun = format!("the term of entry {index},");
        let term = Term(number(&noun, term.strip_prefix(['t', 'T']).unwrap_or(term), 1, TERM_MAX)?);
        if term < log.last_term() {
            return Err(format!(
                "entry {index} has term {term} after term {}, but terms in a log never decrease: a leader appends only entries of its own term, the highest that it knows",
                log.last_term()
            ));
        }

        let command = if matches!(command, "no-op" | "noop") {
            Command::NoOp
        } else {
            let op =
                read_op(command).ok_or_else(|| expected("a command such as x=1, x+=1 or x?", command))?;
            // With the index as its serial, an entry is the same in all logs, and never counts as a retry.
            let (client, serial) = (EARLIER_CALL.client, Serial(index.0));
            Command::Client(Arc::new(Request { client, serial, id: EARLIER_CALL, op }))
        };
        log.append(Entry { term, command });
    }
    Ok(log)
}

/// Reads an operation as [`Op::short`] writes it.
pub(crate) fn read_op(text: &str) -> Option<Op> {
    let assignment = ["=", "←", "<-"].iter().find_map(|sign| text.split_once(sign));
    let words = if let Some((key, value)) = assignment {
        let key = key.trim_end_matches(':');
        key.strip_suffix('+').map_or(["put", key, value, ""], |key| ["append", key, value, ""])
    } else if let Some((key, values)) = text.split_once(':') {
        let (old, new) = values.split_once('→')?;
        ["cas", key, old, new]
    } else {
        ["get", text.strip_suffix('?')?, "", ""]
    };
    words.join(" ").parse().ok()
}

fn sitting_leader(servers: &[GivenServer], term: Term) -> Option<&GivenServer> {
    servers.iter().find(|server| server.is_leader && server.disk.current_term == term)
}

/// The sitting leader of a term, or else the first server with the longest log that ends in this term.
fn likely_leader(servers: &[GivenServer], term: Term) -> Option<NodeId> {
    let holders = servers.iter().rev().filter(|server| term > Term(0) && server.disk.log.last_term() == term);
    let longest = holders.max_by_key(|server| server.disk.log.last_index());
    sitting_leader(servers, term).or(longest).map(|server| server.id)
}

impl Raft {
    pub(super) fn given_server(&self, node: NodeId) -> Option<&GivenServer> {
        self.given.get(usize::from(node.number())).filter(|_| !node.is_client())
    }

    /// The voters that refuse `candidate` in any term while the logs are as at the start, because their own is more up
    /// to date (§5.4.1).
    pub fn refusers(&self, candidate: NodeId) -> Vec<NodeId> {
        if self.is(Variant::VoteWithoutLogCheck) {
            return Vec::new();
        }
        let log = self.disk(candidate).log;
        let voters = (0..self.first_config.voters.len() as u16).map(NodeId::server);
        voters
            .filter(|&voter| !self.disk(voter).log.is_no_newer_than(log.last_term(), log.last_index()))
            .collect()
    }

    /// The highest given term; 0 without a given state.
    pub(super) fn given_term(&self) -> Term {
        self.given.iter().map(|server| server.disk.current_term).max().unwrap_or_default()
    }

    /// The operations in the given logs, once for each distinct entry.
    pub(super) fn earlier_calls(&self) -> Vec<String> {
        let mut calls = Vec::new();
        for (position, server) in self.given.iter().enumerate() {
            for index in (1..=server.disk.log.last_index().0).map(Index) {
                let entry = server.disk.log.get(index);
                if let Some(Entry { command: Command::Client(request), .. }) = entry
                    && self.given[..position].iter().all(|other| other.disk.log.get(index) != entry)
                {
                    calls.push(request.op.to_string());
                }
            }
        }
        calls
    }

    /// Checks the facts on which Figure 3's properties rest. The ordinary monitors check those properties themselves.
    pub(super) fn flaws(&self) -> impl Iterator<Item = Flaw> {
        let first = |invariant, check: fn(&Raft, &GivenServer) -> Option<String>| {
            self.given.iter().find_map(|server| Some(Flaw::new(invariant, server.id, check(self, server)?)))
        };
        [
            first("one leader per term", Raft::second_beginning),
            first("votes go to candidates", Raft::vote_without_candidate),
            first("election by a majority", Raft::unelected_leader),
            first("entries come from the leader", Raft::entry_without_leader),
            first("committed entries survive", Raft::unsafe_commit),
        ]
        .into_iter()
        .flatten()
    }

    fn is_given_majority(&self, counts: &dyn Fn(&GivenServer) -> bool) -> bool {
        let voters = self.first_config.voters.len();
        self.given.iter().take(voters).filter(|server| counts(server)).count() >= majority(voters)
    }

    /// A term has one leader, whose first entry has one index. Log Matching misses logs that share no entry of the term.
    fn second_beginning(&self, server: &GivenServer) -> Option<String> {
        self.given.iter().take_while(|other| other.id != server.id).find_map(|other| {
            server.beginnings.iter().find_map(|(term, own)| {
                let theirs = other.beginnings.get(term).filter(|&theirs| theirs != own)?;
                Some(format!(
                    "The entries of term {term} begin at index {theirs} on {} and at index {own} on {}, but one leader wrote them all, from one index on (Raft paper, §5.2, §5.3).",
                    other.id, server.id
                ))
            })
        })
    }

    fn vote_without_candidate(&self, server: &GivenServer) -> Option<String> {
        let candidate = self.given_server(server.disk.voted_for?)?;
        let term = server.disk.current_term;
        (candidate.disk.current_term < term).then(|| {
            format!(
                "{} has voted for {1} in term {term}, but {1} has not reached that term.",
                server.id, candidate.id
            )
        })
    }

    fn unelected_leader(&self, server: &GivenServer) -> Option<String> {
        let GivenServer { id, disk, is_leader, .. } = server;
        let term = if *is_leader { disk.current_term } else { disk.log.last_term() };
        // A candidate's log ended just before its own term's entries. A voter with a newer log refused it (§5.4.1).
        let earlier = (0..=disk.log.last_index().0)
            .map(Index)
            .filter_map(|index| Some((disk.log.term_at(index)?, index)));
        let (last_term, last_index) =
            earlier.filter(|entry| entry.0 < term).max().unwrap_or((Term(0), Index(0)));
        // A voter whose term is omitted may have got its log from a later leader, as in Figure 8 (c).
        let has_newer_log = |voter: &GivenServer| {
            (*is_leader || voter.is_term_given)
                && voter.disk.log.last_term() < term
                && !voter.disk.log.is_no_newer_than(last_term, last_index)
        };
        let obstacle = |voter: &GivenServer, candidate: NodeId| match voter.disk.voted_for {
            _ if voter.disk.current_term > term => None,
            _ if voter.disk.current_term < term => Some("has not reached that term"),
            _ if has_newer_log(voter) => Some("has a more up-to-date log than the candidate had"),
            None => Some("has not voted"),
            Some(vote) => (vote != candidate).then_some("has voted for another server"),
        };

        let can_have_won = |candidate| self.is_given_majority(&|voter| obstacle(voter, candidate).is_none());
        let mut candidates =
            self.given.iter().map(|other| other.id).filter(|other| !is_leader || other == id);
        if term == Term(0) || candidates.any(can_have_won) {
            return None;
        }

        let claim = if *is_leader { "leads" } else { "has an entry of" };
        let leader = if *is_leader { *id } else { likely_leader(&self.given, term)? };
        let voters = self.given.iter().take(self.first_config.voters.len());
        let reasons =
            voters.filter_map(|voter| Some(format!("{} {}", voter.id, obstacle(voter, leader)?))).join("; ");
        Some(format!("{id} {claim} term {term}, but no majority can have voted for that leader: {reasons}."))
    }

    fn entry_without_leader(&self, server: &GivenServer) -> Option<String> {
        let (id, index, term) = (server.id, server.disk.log.last_index(), server.disk.log.last_term());
        let leader = sitting_leader(&self.given, term)?;
        (leader.disk.log.term_at(index) != Some(term)).then(|| {
            format!("{id} has an entry {index} of term {term}, which that term's leader {} lacks.", leader.id)
        })
    }

    fn unsafe_commit(&self, server: &GivenServer) -> Option<String> {
        let (id, index) = (server.id, server.commit_index);
        let entry = server.disk.log.get(index)?;
        let stores = |other: &GivenServer| other.disk.log.get(index) == Some(entry);
        let claim = format!("{id} counts entry {index} as committed");
        if !self.is_given_majority(&stores) {
            return Some(format!("{claim}, but no majority stores it."));
        }
        let can_lead = |other: &GivenServer| {
            let (term, last) = (other.disk.log.last_term(), other.disk.log.last_index());
            other.is_leader && other.disk.current_term >= server.disk.current_term
                || self.is_given_majority(&|voter| voter.disk.log.is_no_newer_than(term, last))
        };
        let rival = self.given.iter().find(|other| !stores(other) && can_lead(other))?;
        Some(format!("{claim}, but {} can lead without it, and overwrite it (Raft paper, §5.4).", rival.id))
    }
}

impl Step<'_, '_> {
    /// Sets the volatile part of the given state. Only the first boot does this: a crash loses role and commit index.
    pub(super) fn start_as(&mut self, given: &GivenServer) {
        let term = self.term();
        self.ctx.report(ServerFact::StartsAsGiven { is_leader: given.is_leader });
        self.server.commit_index = given.commit_index;
        self.apply();
        if given.is_leader {
            self.set_up_leader();
        } else {
            let leader = sitting_leader(&self.raft.given, term).map(|leader| leader.id);
            self.server.role = Role::Follower { leader };
            self.reset_election_timer();
        }
    }
}
