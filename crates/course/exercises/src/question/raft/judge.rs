//! Judges all of Raft's logs at once. Section numbers are those of the paper.

use itertools::Itertools;
use lightcone_building_blocks::quorum::majority;
use lightcone_building_blocks::replicated::{Index, Log, Term};
use lightcone_consensus::raft::{Raft, Role};
use lightcone_sim::NodeId;

use super::{entries, running};
use crate::question::Part;
use crate::question::observe::Server;

/// The servers that would vote for `candidate` if its term were high enough. Compares logs with the same function as
/// the real vote handler (§5.4.1).
fn voters(servers: &[Server<Raft>], candidate: &Server<Raft>) -> Vec<NodeId> {
    let log = &candidate.disk.log;
    let voters = servers.iter().filter(|it| it.disk.log.is_no_newer_than(log.last_term(), log.last_index()));
    voters.map(|voter| voter.id).collect()
}

fn can_win(servers: &[Server<Raft>], candidate: &Server<Raft>) -> bool {
    voters(servers, candidate).len() >= majority(servers.len())
}

pub(super) fn electable(servers: &[Server<Raft>]) -> Part {
    let reason = |candidate: &Server<Raft>| {
        let voters = voters(servers, candidate);
        let verdict = if can_win(servers, candidate) { "a majority" } else { "too few" };
        let Server { id, state, disk } = candidate;
        format!(
            "{id}'s log ends in term {}, at index {}. {} get the votes of {}: {verdict}.",
            disk.log.last_term(),
            disk.log.last_index(),
            if state.is_some() { "It can" } else { "It can recover, and" },
            voters.iter().join(", ")
        )
    };
    let choices = servers.iter().map(|it| (it.id.to_string(), can_win(servers, it))).collect_vec();
    Part {
        reasons: servers.iter().map(reason).collect(),
        ..Part::several("electable", "Who can be elected with the logs as they are?", &choices)
    }
}

/// An entry's index and term. By Log Matching, they identify it and all entries before it.
type Place = (Index, Term);

fn has_entry(server: &Server<Raft>, (index, term): Place) -> bool {
    server.disk.log.term_at(index) == Some(term)
}

/// Whether the entry is an *anchor*: the servers that lack it are no majority, and none of them has, or can write, an
/// entry of a later term.
///
/// An anchor is never lost. Every log that lacks it is less up to date than every log that has it, so only servers that
/// have it can be elected. Such leaders never delete it, and a follower that copies part of their log either gets the
/// anchor or stays less up to date. Leaders of earlier terms are rejected by the servers that have it, and write only
/// entries of earlier terms.
fn is_anchor(servers: &[Server<Raft>], entry: Place) -> bool {
    let latest_term = |server: &Server<Raft>| match running(server).map(|it| &it.role) {
        Some(Role::Leader { .. } | Role::Candidate { .. }) => server.disk.current_term,
        _ => server.disk.log.last_term(),
    };
    let mut others = servers.iter().filter(|server| !has_entry(server, entry));
    others.clone().count() < majority(servers.len()) && others.all(|other| latest_term(other) <= entry.1)
}

/// An entry is safe if it is an anchor, or stands before one. It can be lost if a server without it can be elected, since
/// that leader can then fill every log with its own entries. Anything else is left open.
pub(super) fn safe_entries(servers: &[Server<Raft>]) -> Part {
    let places = |server: &Server<Raft>| {
        (1..).map(Index).zip(entries(&server.disk.log)).map(|(index, it)| (index, it.term))
    };
    let all: Vec<Place> = servers.iter().flat_map(places).sorted().dedup().collect();
    let name = |(index, term): Place| format!("{index} (term {term})");

    let anchor = all.iter().copied().rfind(|&entry| is_anchor(servers, entry));
    let is_safe = |entry: Place| {
        anchor.is_some_and(|anchor| {
            entry.0 <= anchor.0 && servers.iter().any(|it| has_entry(it, anchor) && has_entry(it, entry))
        })
    };
    let choices = all.iter().map(|&entry| (format!("entry {}", name(entry)), is_safe(entry))).collect_vec();
    let mut part = Part::several("safe", "Which entries can never be lost?", &choices);
    part.reasons.extend(anchor.map(|anchor| {
        format!(
            "Every majority has a server with entry {}, and no log without it ends in a later term. So every future leader has the log up to there.",
            name(anchor)
        )
    }));

    let rival = |&entry: &Place| servers.iter().position(|it| !has_entry(it, entry) && can_win(servers, it));
    for (rival, entries) in
        &all.iter().copied().filter(|&it| !is_safe(it)).sorted_by_key(rival).chunk_by(rival)
    {
        let entries = entries.map(name).join(", entry ");
        part.is_open |= rival.is_none();
        part.reasons.push(match rival.map(|place| &servers[place]) {
            Some(rival) => format!(
                "Entry {entries} can be overwritten by {}, which can lead a later term with the votes of {}.",
                rival.id,
                voters(servers, rival).iter().join(", ")
            ),
            None => format!("Not decided: entry {entries}. No server without it can be elected yet."),
        });
    }
    part
}

/// Asks whether these logs can occur together. The answer is yes if they come from a correct run, and no if two of them
/// contradict each other, or if the latest leader cannot have won.
pub(super) fn occurs(servers: &[Server<Raft>], is_correct_run: bool) -> Part {
    let flaw = servers.iter().array_combinations().find_map(|[one, other]| contradiction(one, other));
    let flaw = flaw.or_else(|| lack_of_votes(servers));
    let part = Part::one(
        "occurs",
        "Can these logs occur together in Raft?",
        ["yes", "no"],
        if flaw.is_some() { "no" } else { "yes" },
    );
    let proof = "They come from a correct run, in which some messages were lost. Each term begins at one index, after the same entries in every log, and its leader could win with those entries.";
    Part {
        is_open: flaw.is_some() == is_correct_run,
        reasons: vec![flaw.unwrap_or(proof.to_owned())],
        ..part
    }
}

/// Explains why two logs cannot occur together, if they differ at or before entries of the same term. Up to such an
/// entry, each log must be a prefix of the log of that term's only leader (§5.2, §5.3).
fn contradiction(one: &Server<Raft>, other: &Server<Raft>) -> Option<String> {
    let [ours, theirs] = [one, other].map(|server| entries(&server.disk.log));
    let common = ours.iter().zip(&theirs).position(|(own, their)| own != their)?;
    let term = ours[common..].iter().find(|own| theirs[common..].iter().any(|it| it.term == own.term))?.term;
    Some(format!(
        "The logs of {} and {} differ at index {}, but both have an entry of term {term} there or later. Up to such an entry, each would equal the log of that term's one leader. These logs come from a run with a rule switched off.",
        one.id,
        other.id,
        common + 1
    ))
}

/// Explains why the leader of the latest term cannot have won it (§5.4.1).
///
/// The leader's log at its election was its present log without the entries of its own term. Since then, a voter can have
/// taken entries only from that leader. So if a server has no entry of the latest term, and its log is more up to date than
/// the leader's was, the server had that log at the election, and did not vote for the leader.
fn lack_of_votes(servers: &[Server<Raft>]) -> Option<String> {
    let term = servers.iter().map(|it| it.disk.current_term).max()?;
    let log = servers.iter().map(|it| &it.disk.log).find(|log| log.last_term() == term)?;
    let index = Index(entries(log).iter().position(|it| it.term == term)? as u64);
    let last_term = log.term_at(index)?;

    let refuses = |log: &Log| log.last_term() < term && !log.is_no_newer_than(last_term, index);
    let refusers = servers.iter().filter(|it| refuses(&it.disk.log)).map(|it| it.id).collect_vec();
    let elected = match index {
        Index(0) => "an empty log".to_owned(),
        _ => format!("a log that ended in term {last_term}, at index {index}"),
    };
    (servers.len() - refusers.len() < majority(servers.len())).then(|| {
        format!(
            "The leader of term {term} was elected with {elected}. The logs of {} were more up to date, so it cannot have had a majority. These logs come from a run with a rule switched off.",
            refusers.iter().join(", ")
        )
    })
}
