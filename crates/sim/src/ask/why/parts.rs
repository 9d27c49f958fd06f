//! Finds how far each peer's exchange has got, and puts that into words: in detail for the peer's lane
//! (`its answer “ok 2” was lost`), and as a summary of all peers for the sentence (`A is down; B's answer was lost`).

use super::{Inquiry, LANE_CHARS};
use crate::ask::{Answer, Tone};
use crate::ids::{EventId, MsgId};
use crate::order::Key;
use crate::sorted::{self, Set};
use crate::story::exchange::{Exchange, Leg, receiver, sent_in, sent_since};
use crate::story::round::objection;
use crate::trace::FateKind;
use crate::{Action, NodeId, words};

/// The most nodes that a sentence lists by name. Beyond that, it gives only their number.
const MAX_NAMED: usize = 3;

/// How far an exchange has got, or what stopped it.
///
/// The order of the variants matters. The summary lists its clauses in this order, and `tone` treats everything up to
/// `AnswerLost` as a failure.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Stage {
    Refused,
    Down,
    WasDown,
    RequestCut,
    RequestLost,
    AnswerLost,
    /// The receiver of the latest message is paused. For a reply, that is the node that sent the request, not the peer.
    Paused,
    WasPaused,
    Busy,
    RequestHeld,
    AnswerHeld,
    RequestUnderWay,
    AnswerUnderWay,
    Received,
    Answered,
    NotAsked,
}

impl Stage {
    pub fn tone(self) -> Tone {
        match self {
            Stage::Answered => Tone::Plain,
            _ if self <= Stage::AnswerLost => Tone::Failed,
            _ => Tone::Open,
        }
    }

    /// The summary's clause for this stage, in the singular and the plural. `@` stands for the nodes' names. `None` for
    /// a stage that the summary does not mention.
    fn clauses(self) -> Option<[&'static str; 2]> {
        Some(match self {
            Stage::Refused => ["@ refused"; 2],
            Stage::Down => ["@ is down", "@ are down"],
            Stage::WasDown => ["@ was down", "@ were down"],
            Stage::RequestCut => ["the link to @ was cut", "the links to @ were cut"],
            Stage::RequestLost => ["the message to @ was lost", "the messages to @ were lost"],
            Stage::AnswerLost => ["@'s answer was lost", "the answers of @ were lost"],
            Stage::Paused => ["@ is paused", "@ are paused"],
            Stage::WasPaused => ["@ was paused", "@ were paused"],
            Stage::Busy => ["@ is busy", "@ are busy"],
            Stage::RequestHeld => ["the message to @ is held back", "the messages to @ are held back"],
            Stage::AnswerHeld => ["@'s answer is held back", "the answers of @ are held back"],
            Stage::RequestUnderWay => {
                ["the message to @ is on its way", "the messages to @ are on their way"]
            }
            Stage::AnswerUnderWay => ["@'s answer is on its way", "the answers of @ are on their way"],
            Stage::Received | Stage::Answered | Stage::NotAsked => return None,
        })
    }
}

impl Inquiry<'_> {
    pub(super) fn stage(self, exchange: &Exchange) -> Stage {
        if exchange.refusal.is_some()
            || exchange.reply.is_some_and(|reply| self.is_refusal_by_label(reply.id))
        {
            return Stage::Refused;
        }

        let is_held = || exchange.last_leg().is_some_and(|leg| self.is_held(leg.id));
        let queue = || {
            let leg = exchange.last_leg().filter(|&leg| self.is_queued(leg))?;
            Some(if self.has_met_pause(leg) { Stage::WasPaused } else { Stage::Busy })
        };
        let is_paused = || self.is_paused(exchange.last_leg().map_or(exchange.peer, |leg| leg.to));
        match (exchange.request.map(|it| it.fate), exchange.reply.map(|it| it.fate)) {
            (_, Some(FateKind::Delivered)) => Stage::Answered,
            (_, Some(FateKind::InFlight)) if is_paused() => Stage::Paused,
            (_, Some(FateKind::InFlight)) if let Some(stage) = queue() => stage,
            (_, Some(FateKind::InFlight)) if is_held() => Stage::AnswerHeld,
            (_, Some(FateKind::InFlight)) => Stage::AnswerUnderWay,
            (_, Some(_)) => Stage::AnswerLost,
            _ if self.is_down(exchange.peer) => Stage::Down,
            (Some(FateKind::ToCrashed), _) => Stage::WasDown,
            (Some(FateKind::Cut), _) => Stage::RequestCut,
            (Some(FateKind::Dropped), _) => Stage::RequestLost,
            (Some(FateKind::InFlight | FateKind::Delivered), _) if is_paused() => Stage::Paused,
            (Some(FateKind::InFlight), _) if let Some(stage) = queue() => stage,
            (Some(FateKind::InFlight), _) if is_held() => Stage::RequestHeld,
            (Some(FateKind::InFlight), _) => Stage::RequestUnderWay,
            (Some(FateKind::Delivered), _) => Stage::Received,
            (None, _) => Stage::NotAsked,
        }
    }

    /// Recognizes a refusal by the message's label, in case the handler did not report it as a refusal.
    ///
    /// The label is not enough: an “abort” that a coordinator broadcasts, or that a node merely forwards, refuses
    /// nothing. So the sending step must also have sent only this message, and have a note that shows a decision of its
    /// own.
    pub(super) fn is_refusal_by_label(self, id: MsgId) -> bool {
        let is_own_decision =
            |step| sent_in(self.trace, step, self.now).count() == 1 && self.note(step).is_some();
        self.session.message(id).is_some_and(|it| self.session.simulation().legend().is_refusal(&it.label))
            && self.trace.sender(id).is_some_and(is_own_decision)
    }

    /// Whether the message has reached its receiver and was queued there, because the receiver was paused or busy.
    fn is_queued(self, leg: Leg) -> bool {
        self.trace.message(leg.id).is_some_and(|it| it.arrived <= self.now.at)
    }

    fn has_met_pause(self, leg: Leg) -> bool {
        let arrival = self.trace.message(leg.id).map_or(self.now, |it| Key::end_of(it.arrived).min(self.now));
        self.at(arrival).is_paused(leg.to) || self.is_paused(leg.to)
    }

    pub(super) fn is_paused(self, node: NodeId) -> bool {
        self.trace.is_paused(node, self.now)
    }

    /// Describes the exchange on the peer's lane and highlights its messages. Does nothing if that lane already has a
    /// text.
    pub(super) fn add_part(self, answer: &mut Answer, exchange: &Exchange) {
        let stage = self.stage(exchange);
        answer.add_exchange(exchange, stage.tone(), self.part(exchange, stage));
    }

    pub(super) fn part(self, exchange: &Exchange, stage: Stage) -> String {
        if stage == Stage::Refused {
            let step = exchange.refusal.or_else(|| self.trace.sender(exchange.reply?.id));
            let refusal = step.map(|step| self.refusal(step)).unwrap_or_default();
            return match exchange.reply.filter(|reply| reply.handler.is_none()) {
                Some(reply) => format!("{refusal}; its answer {}", self.fate(reply)),
                None => refusal,
            };
        }

        let down = if self.at(self.playhead).is_down(exchange.peer) { "is down" } else { "was down" };
        let text = match (exchange.request, exchange.reply) {
            (_, Some(reply)) if stage == Stage::Answered => format!("answered {}", self.label(reply.id)),
            (_, Some(reply)) => format!("its answer {} {}", self.label(reply.id), self.fate(reply)),
            (Some(request), _) if request.fate == FateKind::ToCrashed => {
                return format!("was down when {} came", self.owned(request.id));
            }
            (Some(Leg { id, handler: Some(step), .. }), _) => self.receipt(id, step),
            (Some(request), _) => format!("{} {}", self.owned(request.id), self.fate(request)),
            (None, _) if stage == Stage::Down => return down.to_owned(),
            (None, _) => "was not asked".to_owned(),
        };
        if self.is_down(exchange.peer) { format!("{down}; {text}") } else { text }
    }

    pub(super) fn refusal(self, step: EventId) -> String {
        match objection(self.session, step) {
            Some(reason) => format!("refused: {}", self.named(reason)),
            None => self.brief_note(step).unwrap_or_else(|| "refused".to_owned()),
        }
    }

    /// The first sentence of the step's note, if it is short enough for a lane.
    pub(super) fn brief_note(self, step: EventId) -> Option<String> {
        let note = self.note(step)?;
        let first = words::sentences(&note).next().unwrap_or_default().trim_end_matches([' ', '.']);
        (first.chars().count() <= LANE_CHARS).then(|| first.to_owned())
    }

    /// The lane text for a peer that handled `request` in `step` without replying:
    /// `got “…”, and began a write to disk`.
    ///
    /// The text never claims that the peer did not answer, because a later step may have sent a reply that cannot be
    /// traced to this request.
    fn receipt(self, request: MsgId, step: EventId) -> String {
        let mut later = sent_since(self.trace, step, self.playhead);
        let deed = match sent_in(self.trace, step, self.now).next() {
            _ if self.has_crashed_since(step) => ", and crashed later".to_owned(),
            Some(sent) => format!(", and sent {}", self.label(sent)),
            None if self.trace.begins_write(step) => ", and began a write to disk".to_owned(),
            None if later.next().is_none() => ", and has sent nothing since".to_owned(),
            None => ", and sent nothing in that step".to_owned(),
        };
        format!("got {}{deed}", self.label(request))
    }

    /// Describes the step's last message, listing every node to which the step sent the same label:
    /// `sent “yes” to A and B`. `None` if the step sent nothing.
    pub(super) fn sending(self, step: EventId) -> Option<String> {
        let sent = || sent_in(self.trace, step, self.now);
        let label = self.label(sent().last()?);
        let receivers: Vec<NodeId> =
            sent().filter(|&id| self.label(id) == label).filter_map(|id| receiver(self.trace, id)).collect();
        Some(format!("sent {label} to {}", self.names(&receivers)))
    }

    /// Names a message by its sender and label: `A's “vote? 2”`.
    pub(super) fn owned(self, id: MsgId) -> String {
        format!("{}'s {}", self.name(id.node), self.label(id))
    }

    pub(super) fn fate(self, leg: Leg) -> String {
        let waits = self.is_queued(leg);
        let has_ended_since =
            Leg::exactly(self.trace, leg.id, self.playhead).is_some_and(|it| it.fate != leg.fate);
        let to = self.name(leg.to);
        match leg.fate {
            FateKind::Delivered => "has arrived".to_owned(),
            FateKind::Dropped if self.trace.replaced_by(leg.id).is_some() => "was altered".to_owned(),
            FateKind::Dropped => "was lost".to_owned(),
            FateKind::Cut => "was lost: the link was cut".to_owned(),
            FateKind::ToCrashed => format!("was lost: {to} was down"),
            FateKind::InFlight if has_ended_since && waits => {
                format!("waited: {to} was {}", if self.has_met_pause(leg) { "paused" } else { "busy" })
            }
            FateKind::InFlight if has_ended_since => "had not arrived yet".to_owned(),
            FateKind::InFlight if waits && self.is_paused(leg.to) => format!("waits: {to} is paused"),
            FateKind::InFlight if waits && self.has_met_pause(leg) => format!("waits: {to} was paused"),
            FateKind::InFlight if waits => format!("waits: {to} is busy"),
            FateKind::InFlight if self.is_held(leg.id) => "is held back".to_owned(),
            FateKind::InFlight => "is on its way".to_owned(),
        }
    }

    /// Whether the script is holding the message back, or has delayed it past the time when it would normally arrive.
    fn is_held(self, id: MsgId) -> bool {
        let mut past = self.session.scenario().script.iter().filter(|entry| entry.at <= self.now.at);
        self.trace.message(id).is_some_and(|it| {
            it.natural.0 < self.now.at && (it.by_hand || it.is_held())
                || it.is_held()
                    && past.any(|entry| matches!(entry.action, Action::Hold { message, .. } if message == id))
        })
    }

    /// Appends a sentence that sums up the exchanges: `C is down; E's answer was lost`. Drops clauses from the end
    /// until the sentence fits. Returns whether anything was added.
    pub(super) fn add_summary(self, answer: &mut Answer, exchanges: &[Exchange]) -> bool {
        let subject = |exchange: &Exchange| match (self.stage(exchange), exchange.last_leg()) {
            (stage @ (Stage::Paused | Stage::WasPaused | Stage::Busy), Some(leg)) => (stage, leg.to),
            (stage, _) => (stage, exchange.peer),
        };
        let mut stages: Vec<(Stage, NodeId)> = exchanges.iter().map(subject).collect();
        sorted::sort(&mut stages);
        stages.dedup();

        // If the requests came from several senders, “the link to B was cut” would not say which link is meant, so such
        // cases get a more general clause.
        let senders: Set<NodeId> = exchanges
            .iter()
            .filter(|it| self.stage(it) == Stage::RequestCut)
            .filter_map(|it| Some(it.request?.id.node))
            .collect();
        let clause = |(index, group): (usize, &[(Stage, NodeId)])| {
            let nodes: Vec<NodeId> = group.iter().map(|&(_, node)| node).collect();
            let mut clause = match group[0].0 {
                Stage::RequestCut if senders.len() > 1 => "some messages to @ met a cut link".to_owned(),
                stage => stage.clauses()?[usize::from(nodes.len() > 1)].to_owned(),
            };
            if index == 0 {
                clause[..1].make_ascii_uppercase();
            }
            Some(clause.replace('@', &self.names(&nodes)))
        };
        let clauses: Vec<String> =
            stages.chunk_by(|one, next| one.0 == next.0).enumerate().filter_map(clause).collect();
        (1..=clauses.len()).rev().any(|count| answer.add_sentence(&clauses[..count].join("; ")))
    }

    /// Appends the summary of the exchanges. If a peer got its request and sent nothing in that step, also appends its
    /// note, which may say why it stayed silent. Only the first such note is used.
    pub(super) fn add_cause(self, answer: &mut Answer, exchanges: &[Exchange]) {
        self.add_summary(answer, exchanges);

        let silent = exchanges.iter().filter(|it| self.stage(it) == Stage::Received);
        let mut steps =
            silent.filter_map(|it| it.request?.handler).filter(|&step| self.sending(step).is_none());
        answer.add_sentence(&steps.find_map(|step| self.note(step)).unwrap_or_default());
    }

    pub(super) fn names(self, nodes: &[NodeId]) -> String {
        match nodes.len() {
            ..=MAX_NAMED => words::list(nodes, self.session.scenario()),
            count => format!("{count} nodes"),
        }
    }
}

impl Answer {
    pub(super) fn add_exchange(&mut self, exchange: &Exchange, tone: Tone, text: String) {
        if !self.has_lane(exchange.peer) {
            self.messages.extend(exchange.request.iter().chain(&exchange.reply).map(|leg| leg.id));
            self.add_lane(exchange.peer, tone, text);
        }
    }
}
