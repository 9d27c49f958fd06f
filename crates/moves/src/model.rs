//! A move: an action (its *deed*), its *reach* and its *exceptions*. The reach lists the servers that get the acting
//! node's messages. An exception makes certain messages of the move arrive, be lost, or be *late*: held back until a
//! later move delivers or loses them.

use lightcone_sim::ids::{MsgId, NodeId};
use lightcone_sim::scenario::Action;
use lightcone_sim::session::Session;
use lightcone_sim::time::Ns;

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Move {
    pub deed: Deed,
    pub start: Start,
    /// The servers that hear the acting node. `None` means all.
    pub reach: Option<Vec<NodeId>>,
    /// Messages of this move that get a fate of their own. If several exceptions match a message, the last one applies.
    /// Any exception overrides `reach`.
    pub exceptions: Vec<(Messages, Fate)>,
}

#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Deed {
    /// Without a `client`, an idle one calls. Without a `server`, the client chooses. With neither, the leader is called.
    Call { op: String, server: Option<NodeId>, client: Option<NodeId> },
    /// Fires the node's timer with this `name`. Without a name, fires its time-out: a timer that waits for a message.
    Timer { node: NodeId, name: Option<String> },
    /// A script entry that names no message or timer.
    Fault(Action),
    /// Late messages arrive, or are lost.
    Late(Messages, Fate),
    /// Without a duration, time passes up to the next outcome.
    Wait(Option<Ns>),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Start {
    /// Once all messages of the earlier moves have arrived, are lost or are late.
    Afterwards,
    /// At the same time as the previous move or, if that move is a wait, as soon as the wait ends.
    Together,
    /// After this many rounds of messages, where a round is one hop. Rounds count from the last move that started
    /// `Afterwards`.
    AfterRound(u32),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Fate {
    Arrives,
    /// The message is held back until a later move delivers or loses it.
    Late,
    Lost,
}

/// A filter that selects messages. A field that is `None` or empty matches all messages.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Messages {
    pub from: Option<NodeId>,
    pub to: Vec<NodeId>,
    /// The message's type, its label, or the label's first word. May be in the plural.
    pub kind: Option<String>,
    /// Selects only the n-th matching message on each link, counted from 1.
    pub nth: Option<usize>,
}

impl Move {
    pub fn of(deed: Deed) -> Move {
        Move { deed, start: Start::Afterwards, reach: None, exceptions: Vec::new() }
    }

    /// The fate that the move's reach and exceptions give the message `id`. `messages` lists the move's messages.
    pub fn fate_of(
        &self,
        session: &dyn Session,
        id: MsgId,
        actor: Option<NodeId>,
        messages: &[MsgId],
    ) -> Fate {
        if let Some(&(_, fate)) =
            self.exceptions.iter().rfind(|(which, _)| which.includes(session, id, messages))
        {
            return fate;
        }

        let server =
            receiver(session, id).filter(|&to| actor == Some(id.node) && !to.is_client() && to != id.node);
        let is_out_of_reach = server.zip(self.reach.as_ref()).is_some_and(|(to, reach)| !reach.contains(&to));
        if is_out_of_reach { Fate::Lost } else { Fate::Arrives }
    }
}

impl Deed {
    /// The acting node. In a text of moves, the word "its" refers to this node.
    pub fn node(&self) -> Option<NodeId> {
        match *self {
            Deed::Call { server, client, .. } => server.or(client),
            Deed::Timer { node, .. } | Deed::Fault(Action::Recover { node } | Action::Resume { node }) => {
                Some(node)
            }
            _ => None,
        }
    }
}

impl Messages {
    /// Describes `id` and no other of the messages `among`.
    pub fn only(session: &dyn Session, id: MsgId, among: &[MsgId]) -> Messages {
        let to = receiver(session, id).into_iter().collect();
        let alike = Messages { from: Some(id.node), to, kind: crate::text::kind_of(session, id), nth: None };
        let all: Vec<MsgId> =
            among.iter().copied().filter(|&other| alike.describes(session, other)).collect();
        Messages { nth: (all.len() > 1).then(|| all.iter().filter(|&&other| other <= id).count()), ..alike }
    }

    /// Whether the message `id` matches this description. `nth` is counted within `among`.
    pub fn includes(&self, session: &dyn Session, id: MsgId, among: &[MsgId]) -> bool {
        let is_earlier = |&&other: &&MsgId| {
            other.node == id.node
                && other < id
                && receiver(session, other) == receiver(session, id)
                && self.describes(session, other)
        };
        self.describes(session, id)
            && self.nth.is_none_or(|nth| among.iter().filter(is_earlier).count() + 1 == nth)
    }

    fn describes(&self, session: &dyn Session, id: MsgId) -> bool {
        self.from.is_none_or(|from| from == id.node)
            && (self.to.is_empty() || receiver(session, id).is_some_and(|to| self.to.contains(&to)))
            && self.kind.as_ref().is_none_or(|kind| is_of_kind(session, id, kind))
    }
}

fn receiver(session: &dyn Session, id: MsgId) -> Option<NodeId> {
    Some(session.trace().message(id)?.to)
}

fn is_of_kind(session: &dyn Session, id: MsgId, kind: &str) -> bool {
    let Some(view) = session.message(id) else { return false };
    let wanted = letters(kind);
    [view.kind, &view.label, view.label.split(' ').next().unwrap_or_default()].into_iter().any(|name| {
        wanted.strip_prefix(&letters(name)).is_some_and(|ending| ["", "s", "es"].contains(&ending))
    })
}

/// A name without its letter case, spaces and punctuation.
pub(crate) fn letters(name: &str) -> String {
    name.chars().filter(|c| c.is_alphanumeric()).map(|c| c.to_ascii_lowercase()).collect()
}
