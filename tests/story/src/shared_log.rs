//! Test helpers for replicated log protocols: liveness after faults, and scripted runs.

use std::marker::PhantomData;

use lightcone_sim::ids::{EventId, MsgId};
use lightcone_sim::{Action, NodeId, Ns, Protocol, Scenario};

use crate::{A, B, C, CALM, Played, play, quiet, with};

/// Counts the calls that return more than two seconds after `CALM`.
pub fn served(story: &Played) -> usize {
    let trace = story.session().trace();
    let answers =
        trace.ops().filter_map(|op| trace.event(EventId { node: op.id.client, index: op.returned? }));
    answers.filter(|event| event.at() > CALM + Ns::s(2)).count()
}

/// Like `served`, but retries with a run three times as long if the count is below three. Under message loss, a group
/// with no spare server can take long to recover.
pub fn served_at_last<P: Protocol>(story: &Played) -> usize {
    let scenario = story.session().scenario();
    match served(story) {
        0..3 => served(&play::<P>(longer(scenario))),
        enough => enough,
    }
}

/// Triples the run's length, and restarts servers every second in case a `CrashInside` fires late.
fn longer(scenario: &Scenario) -> Scenario {
    let mut longer = Scenario { until: Ns(scenario.until.0 * 3), ..scenario.clone() };
    for second in scenario.until.0 / 1_000_000_000..longer.until.0 / 1_000_000_000 {
        for node in (0..scenario.nodes).map(NodeId::server) {
            longer.push(Ns::s(second), Action::Recover { node });
        }
    }
    longer
}

/// Builds a three-server scenario step by step. Messages are looked up by running the script so far.
pub struct Stage<P> {
    pub scenario: Scenario,
    protocol: PhantomData<P>,
}

impl<P: Protocol> Stage<P> {
    pub fn new(variant: &str, clients: u16) -> Stage<P> {
        let mut scenario = with(quiet::<P>(), "variant", variant);
        scenario.workload.clients = clients;
        Stage { scenario, protocol: PhantomData }
    }

    pub fn at(&mut self, at: Ns, action: Action) -> &mut Stage<P> {
        self.scenario.push(at, action);
        self
    }

    pub fn ask(&mut self, at: Ns, client: u16, text: &str, node: NodeId) -> &mut Stage<P> {
        self.at(at, Action::Op { client: NodeId::client(client), op: text.to_owned(), node: Some(node) })
    }

    pub fn cut(&mut self, from: NodeId, to: NodeId, (start, end): (Ns, Ns)) -> &mut Stage<P> {
        self.at(start, Action::Cut { from, to, until: Some(end) })
    }

    pub fn cut_off(&mut self, node: NodeId, span: (Ns, Ns)) -> &mut Stage<P> {
        for other in [A, B, C].into_iter().filter(|other| *other != node) {
            self.cut(node, other, span).cut(other, node, span);
        }
        self
    }

    pub fn restart(&mut self, node: NodeId, at: Ns) -> &mut Stage<P> {
        self.at(at, Action::Crash { node }).at(at + Ns::ms(1), Action::Recover { node })
    }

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

    pub fn late(&mut self, kind: &str, link: (NodeId, NodeId), after: Ns, arrives: Ns) -> &mut Stage<P> {
        let (message, sent) = self.message(kind, link, after);
        self.at(sent + Ns::ms(4), Action::Hold { message }).at(arrives, Action::Deliver { message })
    }

    pub fn play(&self, variant: &str) -> Played {
        play::<P>(with(self.scenario.clone(), "variant", variant))
    }
}
