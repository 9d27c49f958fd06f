//! Finds the script entries that begin a move, or says why the move does not apply.

use lightcone_sim::ids::{EventId, MsgId, NodeId, TimerId};
use lightcone_sim::order::Key;
use lightcone_sim::protocol::Weight;
use lightcone_sim::scenario::{Action, Target};
use lightcone_sim::session::{Condition, PendingItem, Session};
use lightcone_sim::sorted::Set;
use lightcone_sim::story::Story;
use lightcone_sim::time::Ns;

use super::Player;
use crate::model::{Deed, Fate, Messages, Move, letters};
use crate::text::{kind_of, quoted};

/// The durations that the move "time passes" tries in turn, until one contains an outcome.
const HORIZONS: [Ns; 3] = [Ns::ms(400), Ns::s(2), Ns::s(10)];

/// The number of a server's log entries that `time_to_news` compares to detect a change of state.
const MAX_ENTRIES: u64 = 512;

/// An error lists at most this many names.
const MAX_LISTED: usize = 12;

impl Player<'_> {
    /// Returns the script actions that begin a move. Also fills in the move's timer name or server, for the record.
    pub(super) fn actions(&mut self, one: &mut Move) -> Result<Vec<Action>, String> {
        one.reach.iter().flatten().try_for_each(|&node| self.condition(node).map(drop))?;
        if one.reach.is_some() && one.deed.node().is_none() && !matches!(one.deed, Deed::Call { .. }) {
            return Err("only a call, a timer or a recovery has a reach".to_owned());
        }

        Ok(match one.deed.clone() {
            Deed::Call { op, server, client } => {
                let server = if client.is_none() { server.or_else(|| self.leader()) } else { server };
                server.map(|server| self.condition(server)).transpose()?;
                one.deed = Deed::Call { op: op.clone(), server, client };
                vec![Action::Op { client: self.caller(client)?, op, node: server }]
            }
            Deed::Timer { node, name } => {
                let timer = self.timer(node, name.as_deref())?;
                one.deed = timer_deed(self.session(), timer, Key::end_of(self.now));
                vec![Action::Fire { timer }]
            }
            Deed::Fault(action) => vec![self.fault(action)?],
            Deed::Late(which, fate) => self.late(&which, fate)?,
            Deed::Wait(_) => Vec::new(),
        })
    }

    fn condition(&self, node: NodeId) -> Result<Condition, String> {
        let state = self.session.node(node, Key::end_of(self.now));
        state.map(|it| it.condition).ok_or_else(|| {
            let nodes: Vec<NodeId> = self.scenario.node_set().iter().take(MAX_LISTED).collect();
            format!("there is no node {node}. The run has {}", self.language().names(&nodes))
        })
    }

    /// The latest leader, or else the first server that is up.
    fn leader(&self) -> Option<NodeId> {
        let status = |node| self.session.trace().status(node, Key::end_of(self.now));
        let servers = (0..self.scenario.nodes).rev().map(NodeId::server);
        servers.max_by_key(|&node| status(node).map(|it| (it.weight == Weight::Thick).then_some(it.epoch)))
    }

    fn require(&self, node: NodeId, allowed: &[Condition]) -> Result<(), String> {
        let state = match self.condition(node)? {
            condition if allowed.contains(&condition) => return Ok(()),
            Condition::Down => "down. It can recover",
            Condition::Paused => "paused. It can resume or crash",
            Condition::Up => "up and running",
        };
        Err(format!("{} is {state}", self.language().name(node)))
    }

    /// The `wanted` client, or else the first idle one. Adds it to the run if need be.
    fn caller(&mut self, wanted: Option<NodeId>) -> Result<NodeId, String> {
        let clients = self.scenario.workload.clients;
        if clients == 0 {
            return Err(format!("{} has no clients, and takes no calls", self.entry.name));
        }

        let is_idle = |&client: &NodeId| {
            self.condition(client) == Ok(Condition::Up)
                && self.session.trace().ops().all(|call| call.id.client != client || call.returned.is_some())
        };
        let client = wanted
            .or_else(|| (0..clients).map(NodeId::client).find(is_idle))
            .unwrap_or(NodeId::client(clients));

        if client.number() >= clients {
            self.scenario.workload.clients = client.number() + 1;
            self.entered += usize::from(client.number() + 1 - clients);
            self.restart()?;
            self.compute(self.now)?;
            if self.session.trace().order().len() != self.entered {
                return Err(format!(
                    "the call needs {client}, which would change the run so far. Write `by c1` to let it queue"
                ));
            }
        }
        self.require(client, &[Condition::Up]).map(|()| client)
    }

    fn timer(&self, node: NodeId, name: Option<&str>) -> Result<TimerId, String> {
        self.require(node, &[Condition::Up])?;
        let session = self.session();
        let timers = timers(session, node, Key::end_of(self.now));

        let found = match name.map(letters) {
            None => timers.iter().find(|&&id| is_time_out(session, id)),
            Some(wanted) => {
                let start = wanted.trim_end_matches("timer");
                let named = |fits: &dyn Fn(String) -> bool| {
                    timers.iter().find(|&&id| fits(letters(&timer_words(session, id))))
                };
                named(&|own| own == wanted).or_else(|| named(&|own| own.starts_with(start)))
            }
        };
        found.copied().ok_or_else(|| {
            let node = self.language().name(node);
            let lack = if name.is_some() { "no such timer" } else { "no time-out running" };
            let others = timers
                .iter()
                .take(MAX_LISTED)
                .map(|&id| quoted(&format!("{node}'s {} fires", timer_words(session, id))));
            match others.collect::<Vec<_>>().join(" or ") {
                none if none.is_empty() => format!("{node} has no timer running"),
                others => format!("{node} has {lack}. You can write {others}"),
            }
        })
    }

    fn fault(&self, mut action: Action) -> Result<Action, String> {
        match &mut action {
            Action::Crash { node } | Action::Amnesia { node } => {
                self.require(*node, &[Condition::Up, Condition::Paused])?
            }
            Action::Pause { node, .. } => self.require(*node, &[Condition::Up])?,
            Action::Recover { node } => self.require(*node, &[Condition::Down])?,
            Action::Resume { node } => self.require(*node, &[Condition::Paused])?,
            Action::Heal { .. } if self.session.trace().cuts().iter().all(|cut| cut.to.0 <= self.now) => {
                return Err("no link is cut".to_owned());
            }
            Action::Partition { groups, .. } if groups.len() == 1 => {
                groups.push(
                    (0..self.scenario.nodes)
                        .map(NodeId::server)
                        .filter(|it| !groups[0].contains(it))
                        .collect(),
                );
            }
            _ => {}
        }

        let nodes = match action.target() {
            Target::Groups(groups, _) => groups.concat(),
            Target::Links(from, to) => from.into_iter().chain(to).collect(),
            Target::Node(node) | Target::Clock(node) => vec![node],
            _ => Vec::new(),
        };
        nodes.into_iter().try_for_each(|node| self.condition(node).map(drop)).map(|()| action)
    }

    fn late(&self, which: &Messages, fate: Fate) -> Result<Vec<Action>, String> {
        let late = late_messages(self.session(), Key::end_of(self.now));
        let action = |&message| {
            if fate == Fate::Lost { Action::Drop { message } } else { Action::Deliver { message } }
        };
        let actions: Vec<Action> =
            late.iter().filter(|&&id| which.includes(self.session(), id, &late)).map(action).collect();

        match (&actions[..], &late[..]) {
            ([], []) => Err("no message is late. To lose or delay one, add it to the move that sends it: `…, its messages to B lost`".to_owned()),
            ([], _) => Err(format!("no such message is late, only {}", self.listed(&late))),
            _ => Ok(actions),
        }
    }

    /// The senders and kinds of messages, for an error.
    pub(super) fn listed(&self, messages: &[MsgId]) -> String {
        let words = |&id: &MsgId| {
            let alike =
                Messages { from: Some(id.node), kind: kind_of(self.session(), id), ..Messages::default() };
            quoted(&self.language().messages(&alike, None))
        };
        let mut seen = Set::new();
        let kinds: Vec<String> =
            messages.iter().map(words).filter(|it| seen.insert(it.clone())).take(MAX_LISTED).collect();
        if kinds.is_empty() { "none".to_owned() } else { kinds.join(", ") }
    }

    pub(super) fn holds_all(&self) -> bool {
        self.session.trace().held_spans().iter().any(|(from, to)| from.0 <= self.now && self.now < to.0)
    }

    /// The time from the next move's start to the next outcome, rounded up to whole ms. If no outcome comes, the time
    /// to the next event that is not routine (as a heartbeat is), provided that some node's state changes.
    pub fn time_to_news(&mut self, earlier: &[Move]) -> Result<Option<Ns>, String> {
        let mut time = None;
        for horizon in HORIZONS {
            let moves = [earlier, &[Move::of(Deed::Wait(Some(horizon)))]].concat();
            let mut trial = Player::resume(self.entry, self.scenario(), &moves, earlier.len())?;
            trial.events_left = self.events_left;
            trial.begin(moves[earlier.len()].clone(), earlier)?;
            trial.finish()?;

            // Put the record of the moves into the scenario: the story needs it to tell new outcomes from repeats.
            trial.scenario = trial.scenario();
            trial.restart()?;
            trial.compute(trial.now)?;
            self.events_left = trial.events_left;

            let story = Story::of(trial.session.trace());
            let outcome = story.main_beats().into_iter().find(|beat| beat.at > self.now);
            // Retries go on for ever, so stop at an event without an outcome only if some node's state changes.
            let session = trial.session();
            let state = |node, at| {
                (session.pictures(node, Key::end_of(at)), session.log(node, Key::end_of(at), 0, MAX_ENTRIES))
            };
            let has_changed =
                || session.trace().nodes().iter().any(|node| state(node, self.now) != state(node, trial.now));
            let news =
                outcome.or_else(|| story.step(session, Key::end_of(self.now)).filter(|_| has_changed()));
            time = news.map(|news| {
                Ns::ms(news.at.since(trial.played[earlier.len()].at).0.div_ceil(Ns::ms(1).0).max(1))
            });
            if outcome.is_some() {
                break;
            }
        }
        Ok(time)
    }
}

/// The deed that fires a timer. It omits the timer's name, and so reads "times out", only if the timer is the node's
/// only time-out. A heartbeat is not a time-out.
pub(crate) fn timer_deed(session: &dyn Session, timer: TimerId, now: Key) -> Deed {
    let time_outs = timers(session, timer.node, now).into_iter().filter(|&id| is_time_out(session, id));
    Deed::Timer { node: timer.node, name: time_outs.ne([timer]).then(|| timer_words(session, timer)) }
}

/// Whether a timer waits for a message. A client's timer also counts if the step that set it sent a request for an open
/// call.
pub(super) fn is_time_out(session: &dyn Session, id: TimerId) -> bool {
    let trace = session.trace();
    let is_set_with_request = |index| {
        let mut sent = trace
            .sends(EventId { node: id.node, index })
            .filter_map(|seq| session.message(MsgId::new(id.node, seq)));
        sent.any(|message| !message.routine)
            && trace.ops().any(|call| {
                call.id.client == id.node
                    && call.invoked <= index
                    && call.returned.is_none_or(|end| end > index)
            })
    };
    session.awaited(id).is_some() || trace.timer(id).is_some_and(|timer| is_set_with_request(timer.event))
}

/// Soonest first.
fn timers(session: &dyn Session, node: NodeId, now: Key) -> Vec<TimerId> {
    let own =
        |what| if let PendingItem::Timer(id) = what { Some(id).filter(|id| id.node == node) } else { None };
    session.pending(now).into_iter().filter_map(|pending| own(pending.what)).collect()
}

/// A timer's description without punctuation.
fn timer_words(session: &dyn Session, id: TimerId) -> String {
    let description = session.timer(id).unwrap_or_default();
    let words: Vec<&str> = description
        .split(|c: char| !c.is_alphanumeric() && !"-'".contains(c))
        .filter(|it| !it.is_empty())
        .collect();
    if words.is_empty() { "timer".to_owned() } else { words.join(" ").trim_start_matches("the ").to_owned() }
}

/// The messages that are held back until a move delivers them. Excludes those at a paused node, which wait for that
/// node to resume.
pub(crate) fn late_messages(session: &dyn Session, now: Key) -> Vec<MsgId> {
    let messages = session.trace().messages();
    messages
        .filter(|(_, it)| it.sent <= now.instant() && it.is_held() && it.waits_from().is_none())
        .map(|(id, _)| id)
        .collect()
}
