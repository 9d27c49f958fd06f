//! Plays a case's moves, and reads one step or the last state from the run.

use lightcone_consensus::paxos::Paxos;
use lightcone_consensus::raft::Raft;
use lightcone_formats::link::{Document, from_moves};
use lightcone_sim::ids::{EventId, MsgId, TimerId};
use lightcone_sim::order::Key;
use lightcone_sim::protocol::Start;
use lightcone_sim::trace::Cause;
use lightcone_sim::{Cursor, NodeId, Protocol, ProtocolEntry, Run, Session, rules};
use lightcone_transactions::two_phase_commit::TwoPhaseCommit;

use super::cases::Draw;
use super::{Figure, Part, Row};

/// A protocol whose states and messages can be turned into the rows and parts of a question.
pub(super) trait Practised: Protocol {
    /// The assumptions of the protocol's judgements, as the student reads them.
    const ASSUMPTIONS: &'static str;

    /// The fields of the reacting node's state that decide its step. The caller sets the row's title.
    fn own_state(step: &ObservedStep<Self>) -> Option<Row>;

    fn message(msg: &Self::Msg) -> Option<Row>;

    fn timeout(timer: &Self::Timer) -> &'static str;

    /// All parts that can be asked about a step. The right answers come from `step.after` and `step.sent`. The choices
    /// that are offered must not depend on those two.
    fn reaction(step: &ObservedStep<Self>) -> Option<Vec<Part>>;

    /// The rows of a judgement.
    fn overview(servers: &[Server<Self>]) -> Vec<Row>;

    /// The parts of a question about the servers' states. If `you` names the node that the student plays, leaves out
    /// the parts about other nodes.
    fn judge(run: &Run<Self>, servers: &[Server<Self>], you: Option<NodeId>) -> Vec<Part>;

    /// An extra part for `judge`, which makes sense only if the state was reached by playing moves.
    fn judge_played(_run: &Run<Self>, _servers: &[Server<Self>]) -> Option<Part> {
        None
    }
}

pub(super) struct Server<P: Protocol> {
    pub id: NodeId,
    /// `None` while the server is down.
    pub state: Option<P::State>,
    pub disk: P::Stable,
}

pub(super) struct ObservedStep<P: Protocol> {
    /// For a restart, the state before the crash.
    pub before: Server<P>,
    pub message: Option<P::Msg>,
    pub after: Server<P>,
    /// The messages to other servers.
    pub sent: Vec<P::Msg>,
    pub servers: u16,
}

pub(super) struct Situation {
    pub rows: Vec<Row>,
    pub prompt: &'static str,
    pub parts: Vec<Part>,
}

pub(super) struct Played {
    pub document: Document,
    pub session: Box<dyn Session>,
    start: Start,
}

impl Played {
    pub fn new(text: &str, registry: &[ProtocolEntry]) -> Result<Played, String> {
        let mut document = from_moves(text, registry).map_err(|bad| bad.to_string())?;
        let scenario = &document.scenario;
        let entry =
            registry.iter().find(|entry| entry.name == scenario.protocol).ok_or("no such protocol")?;

        let mut session = (entry.start)(scenario.clone()).map_err(|bad| bad.0)?;
        session.run_until(scenario.until, u64::MAX);
        document.playhead = Some(Key::end_of(scenario.until));
        Ok(Played { document, session, start: entry.start })
    }

    /// The step that the question asks about. `None` if it asks about the run's last state instead (a judgement).
    pub fn asked_event(&self, draw: &Draw) -> Result<Option<EventId>, String> {
        if draw.cases.judges.is_some() {
            return Ok(None);
        }

        let runs_line = |&event: &EventId| {
            let line = draw.case.line.as_ref();
            line.is_none_or(|line| {
                self.session.simulation().marks(event).iter().any(|mark| mark.label == *line)
            })
        };
        let own = self.session.trace().order().iter().filter(|event| Some(event.node) == draw.you);
        own.copied().rfind(runs_line).map(Some).ok_or("no step runs the case's line".to_owned())
    }

    pub fn situation(&self, draw: &Draw, event: Option<EventId>) -> Option<Situation> {
        let readers = [situation::<Raft>, situation::<Paxos>, situation::<TwoPhaseCommit>];
        let all = readers.iter().find_map(|read| read(&*self.session, draw.you, event))?;

        let asked = |id: &String| all.parts.iter().find(|part| part.id == id && part.can_be_asked()).cloned();
        let mut parts = draw.asks().iter().map(asked).collect::<Option<Vec<_>>>()?;
        parts.retain(|part| part.choices.len() > 1);
        Some(Situation { parts, ..all })
    }

    /// The picture of the run, with a ring around the step that the question asks about.
    pub fn figure(&self, event: Option<EventId>, moves: String) -> Figure {
        let mut document = self.document.clone();
        document.view.extend(event.map(|event| ("pick".to_owned(), event.to_string().into())));
        Figure::new(document, self.start, moves)
    }

    pub fn document_before(&self, event: Option<EventId>) -> Document {
        let trace = self.session.trace();
        let before = event.and_then(|event| trace.step_back(trace.event(event)?.key));
        Document {
            playhead: before.or(self.document.playhead),
            quiz: before.is_some(),
            ..self.document.clone()
        }
    }
}

/// Judges a run's last state, with the servers in `down` crashed. Returns the assumptions and the verdicts, or `None` if
/// the rules do not apply: to another protocol, a broken variant, or a state that breaks an invariant.
pub fn judgements(session: &dyn Session, down: &[NodeId]) -> Option<(&'static str, Vec<Part>)> {
    fn of<P: Practised>(session: &dyn Session, down: &[NodeId]) -> Option<(&'static str, Vec<Part>)> {
        let run = session.as_any().downcast_ref::<Run<P>>()?;
        let mut servers = last_states(run)?;
        servers.iter_mut().filter(|it| down.contains(&it.id)).for_each(|server| server.state = None);
        Some((P::ASSUMPTIONS, P::judge(run, &servers, None))).filter(|(_, parts)| !parts.is_empty())
    }

    if rules::sign(session).is_some() || !session.trace().violations().is_empty() {
        return None;
    }
    [of::<Raft>, of::<Paxos>, of::<TwoPhaseCommit>].iter().find_map(|judge| judge(session, down))
}

fn situation<P: Practised>(
    session: &dyn Session,
    you: Option<NodeId>,
    event: Option<EventId>,
) -> Option<Situation> {
    let run = session.as_any().downcast_ref::<Run<P>>()?;
    if let Some(event) = event {
        return reaction(run, event);
    }

    let servers = last_states(run)?;
    Some(Situation {
        rows: P::overview(&servers),
        prompt: P::ASSUMPTIONS,
        parts: P::judge(run, &servers, you).into_iter().chain(P::judge_played(run, &servers)).collect(),
    })
}

fn reaction<P: Practised>(run: &Run<P>, event: EventId) -> Option<Situation> {
    let trace = run.trace();
    let node = event.node;
    let record = trace.event(event)?;
    let previous =
        trace.lane(node)?.events.iter().rfind(|it| it.key < record.key && it.kind.is_activation())?;

    let (title, input, message) = match record.cause {
        Cause::Message(id) => {
            let msg = run.payload(id)?;
            let row = P::message(msg)?;
            (
                "Your state",
                Row { title: format!("{} sends you {}", id.node, row.title), ..row },
                Some(msg.clone()),
            )
        }
        Cause::Timer(seq) => {
            ("Your state", Row::new(P::timeout(run.timer_for(TimerId { node, seq })?)), None)
        }
        _ => ("Your state before the crash", Row::new("You crash, and restart with your disk intact"), None),
    };

    let sent = trace.sends(event).map(|seq| MsgId::new(node, seq));
    let to_servers = sent.filter(|&id| trace.message(id).is_some_and(|it| !it.to.is_client()));
    let step = ObservedStep {
        before: server_at(run, node, previous.key)?,
        message,
        after: server_at(run, node, record.key)?,
        sent: to_servers.filter_map(|id| run.payload(id).cloned()).collect(),
        servers: run.scenario().nodes,
    };
    Some(Situation {
        rows: vec![Row { title: title.to_owned(), ..P::own_state(&step)? }, input],
        prompt: "What is the result of this one step?",
        parts: P::reaction(&step)?,
    })
}

fn last_states<P: Protocol>(run: &Run<P>) -> Option<Vec<Server<P>>> {
    let end = Key::end_of(run.scenario().until);
    (0..run.scenario().nodes).map(|number| server_at(run, NodeId::server(number), end)).collect()
}

fn server_at<P: Protocol>(run: &Run<P>, id: NodeId, now: Key) -> Option<Server<P>> {
    let mut cursor = Cursor::new(run);
    cursor.seek(run, now);
    let (state, disk) = cursor.state(run, id)?;
    Some(Server { id, state: state.cloned(), disk: disk.clone() })
}
