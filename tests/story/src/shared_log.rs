//! Shared test helpers for protocols with one log: whether clients are served after trouble, and scripted runs.

use std::marker::PhantomData;

use lightcone_kit::chapter::Registered;
use lightcone_sim::ids::{EventId, MsgId, NodeId};
use lightcone_sim::scenario::{Action, Scenario};
use lightcone_sim::time::Ns;

use crate::{A, B, C, CALM, Story, play, quiet, with};

/// How many calls are answered when the trouble has been over for two seconds.
pub fn served(story: &Story) -> usize {
    let trace = story.session().trace();
    let answers =
        trace.ops().filter_map(|op| trace.event(EventId { node: op.id.client, index: op.returned? }));
    answers.filter(|event| event.at() > CALM + Ns::s(2)).count()
}

/// The same. If that is less than three, the run goes on for three times as long: where messages are lost, a group that can spare
/// nobody needs some luck before it serves again.
pub fn served_at_last<P: Registered>(story: &Story) -> usize {
    let scenario = story.session().scenario();
    match served(story) {
        0..3 => served(&play::<P>(longer(scenario))),
        enough => enough,
    }
}

/// Three times as long, with recoveries: a crash inside a step can come late.
fn longer(scenario: &Scenario) -> Scenario {
    let mut longer = Scenario { until: Ns(scenario.until.0 * 3), ..scenario.clone() };
    for second in scenario.until.0 / 1_000_000_000..longer.until.0 / 1_000_000_000 {
        for node in (0..scenario.nodes).map(NodeId::server) {
            longer.push(Ns::s(second), Action::Recover { node });
        }
    }
    longer
}

/// A run of three servers that is put together step by step: messages are found in what has happened so far.
pub struct Stage<P> {
    pub scenario: Scenario,
    protocol: PhantomData<P>,
}

impl<P: Registered> Stage<P> {
    /// So many clients, which wait to be asked.
    pub fn new(variant: &str, clients: u16) -> Stage<P> {
        let mut scenario = with(quiet::<P>(), "variant", variant);
        scenario.workload.clients = clients;
        Stage { scenario, protocol: PhantomData }
    }

    pub fn at(&mut self, at: Ns, action: Action) -> &mut Stage<P> {
        self.scenario.push(at, action);
        self
    }

    /// A client asks a server for something.
    pub fn ask(&mut self, at: Ns, client: u16, text: &str, node: NodeId) -> &mut Stage<P> {
        self.at(at, Action::Op { client: NodeId::client(client), op: text.to_owned(), node: Some(node) })
    }

    pub fn cut(&mut self, from: NodeId, to: NodeId, (start, end): (Ns, Ns)) -> &mut Stage<P> {
        self.at(start, Action::Cut { from, to, until: Some(end) })
    }

    /// No other server hears this one, nor the other way round.
    pub fn cut_off(&mut self, node: NodeId, span: (Ns, Ns)) -> &mut Stage<P> {
        for other in [A, B, C].into_iter().filter(|other| *other != node) {
            self.cut(node, other, span).cut(other, node, span);
        }
        self
    }

    pub fn restart(&mut self, node: NodeId, at: Ns) -> &mut Stage<P> {
        self.at(at, Action::Crash { node }).at(at + Ns::ms(1), Action::Recover { node })
    }

    /// The first message of a kind on a link that is sent after a moment, and when that is.
    pub fn message(&self, kind: &str, (from, to): (NodeId, NodeId), after: Ns) -> (MsgId, Ns) {
        let story = play::<P>(self.scenario.clone());
        let session = story.session();
        let fits = |id: MsgId| session.message(id).is_some_and(|message| message.kind == kind);
        let mut messages = session.trace().messages();
        let found = messages.find(|(id, message)| {
            id.node == from && message.to == to && message.sent.0 >= after && fits(*id)
        });
        let (id, message) = found.unwrap_or_else(|| panic!("{from} sends no {kind} to {to} after {after}"));
        (id, message.sent.0)
    }

    /// Such a message stands still on its way, and arrives only at this moment.
    pub fn late(&mut self, kind: &str, link: (NodeId, NodeId), after: Ns, arrives: Ns) -> &mut Stage<P> {
        let (message, sent) = self.message(kind, link, after);
        self.at(sent + Ns::ms(4), Action::Hold { message }).at(arrives, Action::Deliver { message })
    }

    /// The same run with another variant.
    pub fn play(&self, variant: &str) -> Story {
        play::<P>(with(self.scenario.clone(), "variant", variant))
    }
}
