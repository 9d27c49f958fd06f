//! A move: an action (its *deed*), its *reach* and its *exceptions*. The reach lists the servers that get the acting
//! node's messages. An exception makes certain messages of the move arrive, be lost, or be *late*: held back until a
//! later move delivers or loses them.

use lightcone_sim::ids::MsgId;
use lightcone_sim::scenario::demo::Remark;
use lightcone_sim::{Action, NodeId, Ns, Session};

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Move {
    pub deed: Deed,
    pub start: Start,
    /// For a fault that ends by itself, its duration.
    pub lasts: Option<Ns>,
    /// The servers that hear the acting node. `None` means all.
    pub reach: Option<Vec<NodeId>>,
    /// If several exceptions match a message, the last one applies. Any exception overrides `reach`.
    pub exceptions: Vec<(Messages, Treatment)>,
    pub crashes: Vec<CrashInStep>,
    /// The number by which errors and warnings name the move. 0 until the caller sets it.
    pub number: usize,
    /// A demo's notes and questions that follow the move. The boot also has the title.
    pub remarks: Vec<Remark>,
}

#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Deed {
    /// The nodes start. This is every run's first move, but a text has a line for it only if it needs one.
    Boot,
    /// Without a `client`, an idle one calls. Without a `server`, the client chooses. With neither, the leader is called.
    Call { op: String, server: Option<NodeId>, client: Option<NodeId> },
    /// Fires the node's timer with this `name`. Without a name, fires its time-out: a timer that waits for a message.
    Timer { node: NodeId, name: Option<String> },
    /// Keeps the node's timer with this `name` from firing by itself.
    Suppress { node: NodeId, name: String },
    /// A script entry that names no message or timer.
    Fault(Action),
    /// The node recovers. If it is running, it crashes first.
    Restart(NodeId),
    /// Late messages arrive, or are lost.
    Late(Messages, Fate),
    /// Without a duration, time passes up to the next outcome.
    Wait(Option<Ns>),

    // The player turns the following into other deeds, or into clauses of other moves. No record has them.
    /// The node's clock jumps by so many ns.
    Jump { node: NodeId, by: i64 },
    /// A line about messages, such as `A's message to B is lost`.
    About(Messages, Treatment, Tense),
    /// A line that gives the move before it a reach.
    Reach(Vec<NodeId>),
}

/// Which messages a line of its own is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Tense {
    /// Those of the latest move that has sent such messages.
    Past,
    /// Late ones if there are any. Otherwise those of the move before or of a later move, if only one of the two fits.
    Present,
    /// Those of the next move that sends such messages.
    Next,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Start {
    /// Once all messages of the earlier moves have arrived, are lost or are late.
    Afterwards,
    /// At the same time as the previous move or, if that move is a wait, as soon as the wait ends.
    Together,
    /// After this many rounds of messages, where a round is one hop. Rounds count from the last move that started
    /// `Afterwards`.
    AfterRound(u32),
    /// Directly after these messages have met this fate, before any other event of the same time.
    After(Messages, Fate),
    /// This long after the previous move has started.
    Into(Ns),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Fate {
    Arrives,
    /// The message is held back until a later move delivers or loses it.
    Late,
    Lost,
}

/// The effect of an exception on a message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Treatment {
    Fate(Fate),
    Duplicated,
    /// The message arrives so many ns later than it would, or sooner if the number is negative. Its move does not wait
    /// for it any longer than for a late one.
    Delayed(i64),
    /// The message arrives with another value in one of its numbers.
    Forged {
        field: String,
        value: i64,
    },
}

/// A node crashes in the middle of its `nth` step of a move, counted from 1.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct CrashInStep {
    pub node: NodeId,
    pub nth: usize,
    /// The number of the step's effects that still happen.
    pub effects: u32,
}

/// A filter that selects messages. A field that is `None` or empty matches all messages.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Messages {
    pub from: Option<NodeId>,
    /// Whether the text says "its" for a sender that only the run can tell. The player then fills in `from`.
    pub is_from_actor: bool,
    pub to: Vec<NodeId>,
    /// The message's type, its label, or the label's first word. May be in the plural.
    pub kind: Option<String>,
    /// Selects only the n-th matching message on each link, counted from 1.
    pub nth: Option<usize>,
    /// Whether the filter is for the messages that are sent during a move, but that the move has not caused.
    pub is_meanwhile: bool,
    /// Whether the text calls the messages late, as in `the late accepts`. The player checks that, and clears this.
    pub is_late: bool,
}

impl Move {
    pub fn of(deed: Deed) -> Move {
        Move {
            deed,
            start: Start::Afterwards,
            lasts: None,
            reach: None,
            exceptions: Vec::new(),
            crashes: Vec::new(),
            number: 0,
            remarks: Vec::new(),
        }
    }

    /// This move without its reach, its exceptions and its crashes.
    pub fn plain(&self) -> Move {
        Move { reach: None, exceptions: Vec::new(), crashes: Vec::new(), ..self.clone() }
    }

    pub fn has_clauses(&self) -> bool {
        self.reach.is_some() || !self.exceptions.is_empty() || !self.crashes.is_empty()
    }

    /// Whether the reach keeps the acting node's message from its receiver.
    pub fn leaves_out(&self, session: &dyn Session, id: MsgId, actor: Option<NodeId>) -> bool {
        let server =
            receiver(session, id).filter(|&to| actor == Some(id.node) && !to.is_client() && to != id.node);
        server.zip(self.reach.as_ref()).is_some_and(|(to, reach)| !reach.contains(&to))
    }
}

impl Deed {
    /// The acting node. In a text of moves, the word "its" refers to this node.
    pub fn node(&self) -> Option<NodeId> {
        match *self {
            Deed::Call { server, client, .. } => server.or(client),
            Deed::Timer { node, .. }
            | Deed::Restart(node)
            | Deed::Fault(Action::Recover { node } | Action::Resume { node }) => Some(node),
            _ => None,
        }
    }
}

impl Messages {
    /// Describes `id` and no other of the messages `among`.
    pub fn only(session: &dyn Session, id: MsgId, among: &[MsgId]) -> Messages {
        let alike = Messages::like(session, id);
        let all: Vec<MsgId> =
            among.iter().copied().filter(|&other| alike.describes(session, other)).collect();
        Messages { nth: (all.len() > 1).then(|| all.iter().filter(|&&other| other <= id).count()), ..alike }
    }

    /// The messages with the sender, receiver and kind of `id`.
    pub fn like(session: &dyn Session, id: MsgId) -> Messages {
        let to = receiver(session, id).into_iter().collect();
        Messages { from: Some(id.node), to, kind: crate::text::kind_of(session, id), ..Messages::default() }
    }

    /// Whether the message `id` matches this description. `nth` is counted within `among`.
    pub fn includes(&self, session: &dyn Session, id: MsgId, among: &[MsgId]) -> bool {
        self.describes(session, id) && self.nth.is_none_or(|nth| self.index_of(session, id, among) == nth)
    }

    /// The position of `id`, counted from 1, among the described messages on its link.
    pub fn index_of(&self, session: &dyn Session, id: MsgId, among: &[MsgId]) -> usize {
        let is_earlier = |&&other: &&MsgId| {
            other.node == id.node
                && other < id
                && receiver(session, other) == receiver(session, id)
                && self.describes(session, other)
        };
        among.iter().filter(is_earlier).count() + 1
    }

    /// Like `includes`, but ignores `nth`.
    pub fn describes(&self, session: &dyn Session, id: MsgId) -> bool {
        self.from.is_none_or(|from| from == id.node)
            && (self.to.is_empty() || receiver(session, id).is_some_and(|to| self.to.contains(&to)))
            && self.kind.as_ref().is_none_or(|kind| is_of_kind(session, id, kind))
    }
}

pub(crate) fn receiver(session: &dyn Session, id: MsgId) -> Option<NodeId> {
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
