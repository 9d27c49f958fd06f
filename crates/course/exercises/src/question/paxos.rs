//! The rows and parts of Paxos. Section numbers are those of *Paxos Made Simple*.

use itertools::Itertools;
use lightcone_building_blocks::quorum::majority;
use lightcone_building_blocks::synod::Ballot;
use lightcone_building_blocks::words::TextOr;
use lightcone_consensus::paxos::messages::{Msg, Proposal, Timer};
use lightcone_consensus::paxos::proposer::{Phase, Proposer};
use lightcone_consensus::paxos::{Paxos, State};
use lightcone_sim::{NodeId, Run};

use super::observe::{ObservedStep, Practised, Server};
use super::part::NONE;
use super::{Part, Row};

impl Practised for Paxos {
    const ASSUMPTIONS: &'static str = "Delayed accepts of the proposals shown may still arrive. All other ballots so far are given up. Any proposer may start a higher one, with a value of its own.";

    fn own_state(ObservedStep { before, message, .. }: &ObservedStep<Paxos>) -> Option<Row> {
        let Some(Msg::Promise { .. }) = message else { return Some(acceptor(before)) };
        let Proposer { wish, phase, .. } = proposer(before)?;
        let row =
            Row::default().field("your ballot", phase.ballot()?).field("your own value", wish.as_ref()?);

        match phase {
            Phase::Prepare { promises, .. } => Some(promises.iter().fold(row, |row, (from, accepted)| {
                row.field("promise from", format!("{from}, reporting {}", report(accepted.as_ref())))
            })),
            Phase::Accept { proposal } => Some(row.field("accept sent with", &proposal.value)),
            _ => None,
        }
    }

    fn message(msg: &Msg) -> Option<Row> {
        Some(match msg {
            Msg::Prepare { ballot } => Row::new("a prepare").field("ballot", ballot),
            Msg::Promise { ballot, accepted } => {
                Row::new("a promise").field("ballot", ballot).field("reporting", report(accepted.as_ref()))
            }
            Msg::Accept { proposal } => {
                Row::new("an accept").field("ballot", proposal.ballot).field("value", &proposal.value)
            }
            _ => return None,
        })
    }

    fn timeout(_: &Timer) -> &'static str {
        "You time out"
    }

    fn reaction(
        step @ ObservedStep { before, message, after, sent, .. }: &ObservedStep<Paxos>,
    ) -> Option<Vec<Part>> {
        const REJECT: &str = "reject, or stay silent";
        let own = before.disk.accepted.as_ref();
        let promise = |accepted| format!("promise, reporting {}", report(accepted));

        // `other` is a further proposal to offer as a choice. After a prepare, some students wrongly give their
        // accepted value the prepare's ballot.
        let (ballot, other, replies) = match message {
            Some(Msg::Promise { accepted, .. }) => return Some(vec![proposal(step, accepted.as_ref())?]),
            Some(Msg::Prepare { ballot }) => (
                Some(*ballot),
                own.map(|own| Proposal { ballot: *ballot, ..own.clone() }),
                vec![promise(None), promise(own)],
            ),
            Some(Msg::Accept { proposal }) => {
                (Some(proposal.ballot), Some(proposal.clone()), vec!["accepted".to_owned()])
            }
            _ => (None, None, Vec::new()),
        };
        let reply = match sent.first() {
            Some(Msg::Promise { accepted, .. }) => promise(accepted.as_ref()),
            Some(Msg::Accepted { .. }) => "accepted".to_owned(),
            _ => REJECT.to_owned(),
        };

        let ballots = [None, promised(before), ballot].map(|it| it.text_or(NONE));
        let proposals = [None, own, other.as_ref()];
        Some(vec![
            Part::one("reply", "You reply", replies.into_iter().chain([REJECT.to_owned()]), reply),
            Part::one("promised", "promised", ballots, promised(after).text_or(NONE)),
            Part::one("accepted", "accepted", proposals.map(report), report(after.disk.accepted.as_ref())),
        ])
    }

    fn overview(servers: &[Server<Paxos>]) -> Vec<Row> {
        servers.iter().map(acceptor).collect()
    }

    fn judge(run: &Run<Paxos>, servers: &[Server<Paxos>], _: Option<NodeId>) -> Vec<Part> {
        let acceptors = servers.iter().filter(|server| run.protocol().is_acceptor(server.id));
        let mut votes = acceptors.map(|server| (server.id, server.disk.accepted.as_ref())).collect_vec();
        votes.sort_by_key(|vote| vote.1.map(|it| it.ballot));
        vec![chosen_value_part(&votes), possible_values_part(&votes)]
    }

    /// An acceptor takes a proposal if and only if it has promised no higher ballot (P1a, §2.2).
    fn judge_played(_: &Run<Paxos>, servers: &[Server<Paxos>]) -> Option<Part> {
        let oldest = servers.iter().filter_map(|it| it.disk.accepted.as_ref()).min_by_key(|it| it.ballot)?;
        let others = servers.iter().filter(|it| it.disk.accepted.as_ref() != Some(oldest));
        let mut choices =
            others.map(|it| (it.id.to_string(), promised(it) <= Some(oldest.ballot))).collect_vec();

        let refusers = choices.iter().filter(|it| !it.1).map(|it| &it.0).join(", ");
        choices.push(("nobody".to_owned(), choices.iter().all(|it| !it.1)));
        let label = format!(
            "If the accept of {} reached everybody now, who else would accept it?",
            report(Some(oldest))
        );
        let reason = format!("Only those with a promise above {} reject it: {refusers}.", oldest.ballot);
        Some(Part { reasons: vec![reason], ..Part::several("late", &label, &choices) })
    }
}

fn proposer(server: &Server<Paxos>) -> Option<&Proposer> {
    if let Some(State::Server(server)) = &server.state { server.proposer.as_ref() } else { None }
}

fn promised(server: &Server<Paxos>) -> Option<Ballot> {
    if let Some(State::Server(up)) = &server.state {
        up.acceptor.as_ref()?.promised
    } else {
        server.disk.promised
    }
}

fn report(accepted: Option<&Proposal>) -> String {
    accepted.map(|it| format!("{} in {}", it.value, it.ballot)).text_or("nothing")
}

fn acceptor(server: &Server<Paxos>) -> Row {
    Row::new(server.id)
        .field("promised", promised(server).text_or(NONE))
        .field("accepted", report(server.disk.accepted.as_ref()))
}

fn proposal(step: &ObservedStep<Paxos>, reported: Option<&Proposal>) -> Option<Part> {
    let Proposer { wish, phase, .. } = proposer(&step.before)?;
    let mut reports = Vec::from_iter(reported);
    if let Phase::Prepare { promises, .. } = phase {
        reports.extend(promises.values().flatten());
    }

    let accept = |value| format!("accept with {value}");
    let values = reports.into_iter().map(|it| &it.value).chain(wish).map(accept).sorted();
    let answer = match step.sent.first() {
        Some(Msg::Accept { proposal }) => accept(&proposal.value),
        _ => "no further message".to_owned(),
    };
    Some(Part::one("proposal", "You send", values.chain(["no further message".to_owned()]), answer))
}

/// An acceptor with its last accepted proposal. The judgements take them in the order of their ballots.
type Vote<'a> = (NodeId, Option<&'a Proposal>);

fn names<'a>(votes: impl IntoIterator<Item = &'a Vote<'a>>) -> String {
    votes.into_iter().map(|vote| vote.0).sorted().join(", ")
}

/// Asks whether a value is chosen. Once one is, every higher ballot has that value (P2b, §2.2), so the majority of
/// acceptors with the highest ballots all have it. If those agree on the value but not on the ballot, a later ballot
/// may have overwritten an earlier majority, so the answer is left open.
fn chosen_value_part(votes: &[Vote<'_>]) -> Part {
    let need = majority(votes.len());
    let mut ballots = votes.chunk_by(|one, next| one.1 == next.1).filter(|same| same.len() >= need);
    let winner = ballots.find_map(|same| Some((same, same[0].1?)));
    let latest = votes.iter().rev().take(need).map(|vote| vote.1.map(|it| &it.value)).all_equal_value();
    let is_open = winner.is_none() && matches!(latest, Ok(Some(_)));

    let (answer, reason) = match (winner, latest) {
        (Some((same, proposal)), _) => {
            ("yes", format!("A majority ({}) has accepted {}.", names(same), report(Some(proposal))))
        }
        (None, Ok(Some(value))) => (
            "not decided",
            format!(
                "A majority has {value}, but in different ballots. It is chosen only if a majority once accepted the same ballot."
            ),
        ),
        _ => (
            "no",
            format!(
                "No ballot is accepted by {need} acceptors, and equal values in different ballots do not add up. No earlier majority has been overwritten either: the {need} highest proposals would then have one value."
            ),
        ),
    };
    Part {
        reasons: vec![reason],
        is_open,
        ..Part::one("chosen", "Is a value chosen?", ["yes", "no"], answer)
    }
}

/// Asks which values can be chosen in the end. The next ballot can propose a value if and only if some majority reports
/// it as its highest proposal (P2c, §2.2). Later ballots make no further value possible: a majority either reports what
/// it has now, or has its highest proposal from one of those next ballots. Nor does a delayed accept: a majority that
/// would report its proposal as the highest has only lower ballots now.
fn possible_values_part(votes: &[Vote<'_>]) -> Part {
    let value = |vote: &Vote<'_>| vote.1.map(|it| it.value.to_string());
    let mut choices = Vec::new();
    let mut reasons = Vec::new();

    for wanted in votes.iter().filter_map(value).sorted().dedup().map(Some).chain([None]) {
        let quorum = votes.windows(majority(votes.len())).find(|it| it.last().and_then(value) == wanted);
        reasons.push(match (&wanted, quorum.map(names)) {
            (Some(value), Some(quorum)) => format!("A proposer that hears {quorum} must propose {value}."),
            (Some(value), None) => format!("Every majority reports a higher ballot than that of {value}."),
            (None, Some(quorum)) => format!("A proposer that hears {quorum} may propose any value."),
            (None, None) => "Every majority reports a value, so no proposer is free to choose.".to_owned(),
        });
        choices.push((wanted.text_or("any other value"), quorum.is_some()));
    }
    let label =
        "Any delayed accept may also be lost. Starting from the table, which values can still end up chosen?";
    Part { reasons, ..Part::several("possible", label, &choices) }
}
