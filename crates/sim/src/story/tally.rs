//! Builds the tally of a stall: for each voter, whether it was counted and, if not, why. The sources are the waiting
//! node's count, the voters' refusals, and the fates of the messages between them.

use super::exchange::Exchange;
use super::round::{Round, objection};
use super::{Episode, Kind, Outcome, Story};
use crate::ids::MsgId;
use crate::order::Key;
use crate::trace::{FateKind, MessageRecord};
use crate::{NodeId, Session};

/// The state of a quorum that a node is collecting, voter by voter. For example: A needs 2 votes and has its own, B
/// refused, and the request to C was lost.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Tally {
    /// The node that counts.
    pub node: NodeId,
    pub needed: usize,
    /// Each voter, and what became of its vote.
    pub parts: Vec<(NodeId, Part)>,
    pub(crate) has_shape: bool,
}

#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Part {
    Counted,
    /// The voter refused, for this reason.
    Refused(String),
    /// The request to the voter was lost, or arrived while the voter was down.
    RequestLost(MsgId),
    AnswerLost(MsgId),
    /// The voter has not refused and no message is lost, but the counting node has received nothing from it that
    /// counts.
    Asked,
    /// The counting node has sent the voter nothing in this round.
    NotAsked,
}

impl Tally {
    /// The number of further answers that the node needs. Only a lower bound if the quorum must also have a certain
    /// shape, as in a grid or a joint configuration.
    pub fn missing(&self) -> usize {
        self.needed.saturating_sub(self.parts.iter().filter(|(_, part)| *part == Part::Counted).count())
    }
}

impl Episode<'_> {
    /// A tally for each of the episode's stalls in which a node was counting answers.
    pub fn tallies(self, session: &dyn Session) -> Vec<Tally> {
        self.outcomes.iter().filter_map(|outcome| self.story.tally(session, outcome)).collect()
    }
}

impl Story {
    pub(super) fn tally(&self, session: &dyn Session, stall: &Outcome) -> Option<Tally> {
        let Kind::Stall { progress: Some(progress), .. } = stall.kind else { return None };
        let round = Round::of(session, self, stall.event, progress.topic, stall.at)?;
        Some(round.tally(session, &round.own_exchanges()))
    }
}

impl Round<'_> {
    pub fn tally(&self, session: &dyn Session, exchanges: &[Exchange]) -> Tally {
        let part = |exchange: &Exchange| match *exchange {
            Exchange { peer, .. } if self.count.counted.contains(&peer) => Part::Counted,
            Exchange { refusal: Some(step), .. } => {
                Part::Refused(objection(session, step).unwrap_or_default())
            }
            Exchange { reply: Some(reply), .. } if reply.is_lost() => Part::AnswerLost(reply.id),
            Exchange { request: Some(request), .. } if request.is_lost() => Part::RequestLost(request.id),
            Exchange { request: None, reply: None, .. } => Part::NotAsked,
            _ => Part::Asked,
        };
        let parts = exchanges.iter().map(|it| (it.peer, part(it))).collect();
        Tally { node: self.event.node, needed: self.count.needed, parts, has_shape: self.count.has_shape }
    }
}

pub(super) fn is_lost(message: &MessageRecord, now: Key) -> bool {
    !matches!(message.fate_at(now.instant()), FateKind::Delivered | FateKind::InFlight)
}
