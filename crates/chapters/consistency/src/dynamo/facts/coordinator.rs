//! The coordinator's facts: quorums, stand-ins and read repair.

use lightcone_building_blocks::register::Op;
use lightcone_building_blocks::words;
use lightcone_sim::NodeId;
use lightcone_sim::ids::OpId;
use lightcone_sim::protocol::fact::{Count, Fact, Phrase, Teller};
use lightcone_sim::protocol::{Rank, call_words};
use lightcone_sim::sorted::Map;

use crate::dynamo::coordinator::Request;
use crate::dynamo::describe::counted;
use crate::dynamo::{Dynamo, Params};

pub(in crate::dynamo) enum CoordinatorFact<'a> {
    IgnoresDuplicate,
    Stamps,
    Asks { params: &'a Params, op: &'a Op, request: &'a Request, targets: &'a [(NodeId, NodeId)] },
    PassesOver { home: NodeId, stand_in: NodeId },
    IgnoresLateAnswer { from: NodeId },
    IgnoresUnexpectedAnswer { from: NodeId },
    CountsAnswer,
    LacksQuorum { params: &'a Params, id: OpId, request: &'a Request },
    Succeeds { params: &'a Params, id: OpId, request: &'a Request },
    HasAnswered { client: NodeId, from: NodeId },
    Completes,
    TurnsToStandIns,
    AsksStandIn { silent: NodeId, stand_in: NodeId },
    GivesUp,
    Fails { params: &'a Params, id: OpId, request: &'a Request },
    Repairs { node: NodeId, key: &'a str, value: &'a str },
    HasEnded { missing: &'a Map<NodeId, NodeId> },
}

impl Fact<Dynamo> for CoordinatorFact<'_> {
    fn tell(self, to: &mut Teller<'_, Dynamo>) {
        let me = to.me();
        match self {
            Self::IgnoresDuplicate => {
                to.line("duplicate");
                to.decision(|| format!("{me} ignores the duplicate: it has already taken this request."));
            }
            Self::Stamps => _ = to.line("stamp"),
            Self::Asks { params, op, request, targets } => to.line("ask").decision(|| {
                let servers = words::servers(targets.iter().map(|(node, _)| node));
                let quorum = quorum_text(params, request);
                let op = call_words::<Dynamo>(&op);
                format!("{me} coordinates “{op}”: it asks {servers}, and needs {quorum} answers.")
            }),
            Self::PassesOver { home, stand_in } => {
                to.line("skip")
                    .decision(|| format!("{home} has been silent, so {stand_in} stands in for it."));
            }
            Self::IgnoresLateAnswer { from } => {
                to.line("late").decision(|| format!("{me} ignores {from}'s answer: the request has ended."));
            }
            Self::IgnoresUnexpectedAnswer { from } => {
                to.decision(|| format!("{me} ignores this answer: it expects none from {from}."));
            }
            Self::CountsAnswer => _ = to.line("count"),
            Self::LacksQuorum { params, id, request } => lacks_quorum(to, params, id, request),
            Self::Succeeds { params, id, request } => succeeds(to, params, id, request),
            Self::HasAnswered { client, from } => {
                to.decision(|| {
                    format!("{me} has answered {client} already: the quorum did not need {from}.")
                });
            }
            Self::Completes => _ = to.line("complete"),
            Self::TurnsToStandIns => _ = to.line("suspect").line("stand-in"),
            Self::AsksStandIn { silent, stand_in } => {
                to.decision(|| format!("{silent} does not answer, so {me} picks {stand_in} to stand in."));
            }
            Self::GivesUp => _ = to.line("suspect").line("give-up"),
            Self::Fails { params, id, request } => {
                let have = request.answers.len();
                let quorum = request.quorum(params);
                to.line("fail");
                to.decision(|| format!("{me} has no quorum: it needs {quorum} answers and has {have}."));
                to.after_effects(1).outcome(Rank::Turn, ("quorum", id), || {
                    let title = Phrase::new(me, "gives", format!("up on {}", quorum_text(params, request)));
                    with_shortfall(title, request)
                });
            }
            Self::Repairs { node, key, value } => {
                to.line("repair");
                to.decision(|| {
                    format!("Read repair: {node}'s copy is behind, so {me} updates it to {key}={value}.")
                });
            }
            Self::HasEnded { missing } => to.decision(|| {
                format!("{me} stops waiting for {}, and ends the request.", words::servers(missing.values()))
            }),
        }
    }
}

fn lacks_quorum(to: &mut Teller<'_, Dynamo>, params: &Params, id: OpId, request: &Request) {
    let me = to.me();
    let have = request.answers.len();
    let quorum = || quorum_text(params, request);
    compare_answers(to, params, request, false);
    to.bookkeeping(|| format!("{me} has {have} of the {} answers that it needs.", quorum()));

    // In a sloppy quorum, any server may stand in, but only for a silent replica.
    let voters = to.servers().filter(|node| params.sloppy || request.asked.contains_key(node));
    let count = || {
        Count::new(voters, request.answers.keys().copied(), request.quorum(params)).with_shape(params.sloppy)
    };
    to.count(("quorum", id), count, || {
        with_shortfall(Phrase::new(me, "waits", format!("for {}", quorum())), request)
    });
}

fn succeeds(to: &mut Teller<'_, Dynamo>, params: &Params, id: OpId, request: &Request) {
    let me = to.me();
    let is_write = request.written.is_some();
    let quorum = || quorum_text(params, request);
    let newest = || format!("{}={}", request.key, request.newest().map_or("nil", |newest| &newest.value));

    compare_answers(to, params, request, true);
    to.line(if is_write { "ok" } else { "latest" }).decision(|| {
        let then = match request.newest() {
            _ if is_write => "It acknowledges",
            Some(_) => "The latest timestamp is on",
            None => "None has a value, so it answers",
        };
        let stand_in =
            request.asked.iter().find(|(node, home)| node != home && request.answers.contains_key(*node));
        let with =
            stand_in.map(|(node, home)| format!(", with {node} standing in for {home}")).unwrap_or_default();
        format!("{me} has its quorum of {} answers{with}. {then} {}.", quorum(), newest())
    });
    to.after_effects(1).outcome(Rank::Step, ("quorum", id), || {
        let (deed, reply) = if is_write { ("acknowledges", "confirm") } else { ("returns", "answer") };
        let replies = words::doing(request.answers.keys(), reply);
        Phrase::new(me, deed, newest()).because(format!("{replies}, {}", quorum()))
    });
}

fn compare_answers(to: &mut Teller<'_, Dynamo>, params: &Params, request: &Request, are_enough: bool) {
    let label = if request.written.is_some() { "write-quorum" } else { "read-quorum" };
    to.condition(label, are_enough, || format!("{} ≥ {}", request.answers.len(), request.quorum(params)));
}

/// `W = 2` or `R = 2`.
fn quorum_text(params: &Params, request: &Request) -> String {
    format!("{} = {}", if request.written.is_some() { "W" } else { "R" }, request.quorum(params))
}

/// Adds the count that falls short of a quorum: `it counts 1 copy of x=1`, or `it counts 0 answers`.
fn with_shortfall(title: Phrase, request: &Request) -> Phrase {
    let have = request.answers.len();
    let count = match &request.written {
        Some(written) => format!("{} of {}={}", counted(have, "copy", "copies"), request.key, written.value),
        None => counted(have, "answer", "answers"),
    };
    title.because(format!("it counts {count}")).or_they(format!("each counts {count}"))
}
