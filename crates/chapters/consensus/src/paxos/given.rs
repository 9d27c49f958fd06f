//! Starts Paxos from a given state: promises, accepted proposals and next ballots.

use lightcone_building_blocks::synod::Ballot;
use lightcone_sim::protocol::given::{self, Flaw, Given, expected};
use lightcone_sim::{NodeId, Nodes};

use super::messages::{Op, Proposal};
use super::notation::{self, TypedBallot};
use super::{Paxos, Stable};

#[derive(Clone, Debug)]
pub(super) struct GivenServer {
    id: NodeId,
    pub disk: Stable,
    /// The round of the server's first ballot in this run, even if it knows of a higher one.
    pub next_round: Option<u32>,
}

impl Paxos {
    /// Reads all servers. An omitted promise is the highest ballot that any acceptor has accepted, since a majority must
    /// have promised that ballot.
    pub(super) fn read_given(&self, given: &Given, nodes: Nodes) -> Result<Vec<GivenServer>, String> {
        given.check_fields(&["promised", "accepted", "next"])?;
        let mut servers = Vec::new();
        for id in (0..nodes.servers).map(NodeId::server) {
            let accepted = given.read(id, "accepted", |text| self.read_proposal(given, text))?.flatten();
            let next_round = given.read(id, "next", |text| self.read_next_round(id, text))?.flatten();
            servers.push(GivenServer { id, disk: Stable { accepted, ..Stable::default() }, next_round });
        }
        let highest = servers.iter().filter_map(|server| accepted_ballot(&server.disk)).max();
        for GivenServer { id, disk, .. } in &mut servers {
            let promised = given.read(*id, "promised", |text| {
                let promised =
                    (!is_none(text)).then(|| self.complete(given, notation::ballot(text)?)).transpose()?;
                match accepted_ballot(disk).filter(|&ballot| Some(ballot) > promised) {
                    Some(ballot) => Err(expected(&format!("at least {ballot}"), text)
                        + ": it has accepted that ballot, which also promises it"),
                    None => Ok(promised),
                }
            })?;
            if self.is_acceptor(*id) {
                disk.promised = promised.unwrap_or(highest);
            } else if disk.accepted.is_some() || promised.flatten().is_some() {
                let field = if disk.accepted.is_some() { "accepted" } else { "promised" };
                return Err(format!("{}{id} is not an acceptor", given::place(*id, field)));
            }
        }
        let used: Vec<u32> = servers.iter().map(|server| used_round(&servers, server.id)).collect();
        for (server, used) in servers.iter_mut().zip(used) {
            server.disk.round = server.next_round.map_or(used, |next| next - 1);
        }
        Ok(servers)
    }

    fn read_next_round(&self, id: NodeId, text: &str) -> Result<Option<u32>, String> {
        if given::is_none(text) {
            return Ok(None);
        }
        let TypedBallot { round, proposer } = notation::ballot(text)?;
        if proposer.is_some_and(|proposer| proposer != id) {
            return Err(expected(&format!("a ballot of its own, such as 3 or 3.{id}"), text));
        }
        self.check_proposer(id).map(|()| Some(round))
    }

    fn read_proposal(&self, given: &Given, text: &str) -> Result<Option<Proposal>, String> {
        if is_none(text) {
            return Ok(None);
        }
        let (ballot, value) = notation::proposal(text)?;
        let Op::Propose(value) = format!("propose {value}").parse::<Op>()?;
        Ok(Some(Proposal { ballot: self.complete(given, ballot)?, value }))
    }

    fn complete(
        &self,
        given: &Given,
        TypedBallot { round, proposer }: TypedBallot,
    ) -> Result<Ballot, String> {
        let proposer = proposer.unwrap_or_else(|| self.likely_proposer(given, round));
        self.check_proposer(proposer).map(|()| Ballot { round, proposer })
    }

    fn check_proposer(&self, node: NodeId) -> Result<(), String> {
        if Self::plays(&self.proposers, node) { Ok(()) } else { Err(format!("{node} is not a proposer")) }
    }

    /// The owner of a plain ballot number: the proposer that another field names for this round, or else the first
    /// that can have used it. So equal numbers are one ballot.
    fn likely_proposer(&self, given: &Given, round: u32) -> NodeId {
        let ballots = given.texts("promised").filter_map(|text| notation::ballot(text).ok());
        let accepted = given.texts("accepted").filter_map(|text| Some(notation::proposal(text).ok()?.0));
        let named = ballots.chain(accepted).filter(|it| it.round == round).find_map(|it| it.proposer);

        let mut proposers = self.proposers.clone().map(NodeId::server);
        let can_have_used =
            |id: &NodeId| !notation::ballot(given.get(*id, "next")).is_ok_and(|next| next.round <= round);
        named.or_else(|| proposers.find(can_have_used)).unwrap_or(NodeId::server(self.proposers.start))
    }

    pub(super) fn given_server(&self, node: NodeId) -> Option<&GivenServer> {
        self.given.get(usize::from(node.number())).filter(|_| !node.is_client())
    }

    pub(super) fn given_proposals(&self) -> impl Iterator<Item = &Proposal> {
        self.given.iter().filter_map(|server| server.disk.accepted.as_ref())
    }

    pub(super) fn earlier_calls(&self) -> Vec<String> {
        let mut calls: Vec<String> =
            self.given_proposals().map(|it| format!("propose {}", it.value)).collect();
        calls.sort();
        calls.dedup();
        calls
    }

    /// Checks the facts on which agreement rests (§2.2).
    pub(super) fn flaws(&self) -> impl Iterator<Item = Flaw> {
        let first = |invariant, check: fn(&Paxos, &GivenServer) -> Option<String>| {
            self.given.iter().find_map(|server| Some(Flaw::new(invariant, server.id, check(self, server)?)))
        };
        [
            first("unique ballots", Paxos::reused_ballot),
            first("one value per ballot", Paxos::second_value),
            first("safe proposals (P2c)", Paxos::unsafe_proposal),
        ]
        .into_iter()
        .flatten()
    }

    fn reused_ballot(&self, server: &GivenServer) -> Option<String> {
        let (id, next) = (server.id, server.next_round?);
        let used = used_round(&self.given, id);
        (next <= used)
            .then(|| format!("{id}'s next ballot is {next}.{id}, but it has used {used}.{id} already."))
    }

    fn second_value(&self, server: &GivenServer) -> Option<String> {
        let Proposal { ballot, value } = server.disk.accepted.as_ref()?;
        let other = self.given_proposals().find(|other| other.ballot == *ballot && other.value != *value)?;
        Some(format!("Both {value} and {} were accepted in ballot {ballot}.", other.value))
    }

    fn unsafe_proposal(&self, server: &GivenServer) -> Option<String> {
        let Proposal { ballot, value } = server.disk.accepted.as_ref()?;
        let claim = format!("{} has accepted {value} in ballot {ballot}", server.id);
        let is_majority = |counts: &dyn Fn(&Stable) -> bool| {
            self.given.iter().filter(|other| counts(&other.disk)).count() >= self.majority()
        };
        if !is_majority(&|disk| disk.promised >= Some(*ballot)) {
            return Some(format!("{claim}, but no majority has promised that ballot."));
        }
        // A lower ballot is ruled out once a majority has moved past it without accepting it.
        let is_ruled_out = |lower: Ballot| {
            is_majority(&|disk| disk.promised > Some(lower) && accepted_ballot(disk) != Some(lower))
        };
        let mut rivals =
            self.given_proposals().filter(|other| other.ballot < *ballot && other.value != *value);
        let rival = rivals.find(|rival| !is_ruled_out(rival.ballot))?;
        Some(format!("{claim}, but its proposer had to adopt {} from ballot {}.", rival.value, rival.ballot))
    }
}

/// Exams also write "no ballot yet" as 0, and "no proposal" as a pair such as `(0, ⊥)`.
fn is_none(text: &str) -> bool {
    given::unbracketed(text).split(',').all(|part| matches!(part.trim(), "0" | "-1") || given::is_none(part))
}

fn accepted_ballot(disk: &Stable) -> Option<Ballot> {
    disk.accepted.as_ref().map(|proposal| proposal.ballot)
}

/// The highest round of `proposer` that any acceptor has promised or accepted; 0 if there is none.
fn used_round(servers: &[GivenServer], proposer: NodeId) -> u32 {
    let ballots = servers.iter().flat_map(|server| [server.disk.promised, accepted_ballot(&server.disk)]);
    ballots
        .flatten()
        .filter(|ballot| ballot.proposer == proposer)
        .map(|ballot| ballot.round)
        .max()
        .unwrap_or(0)
}
