use std::collections::BTreeMap;

use itertools::{Itertools, iproduct};
use lightcone_sim::ids::MsgId;
use lightcone_sim::protocol::default_scenario;
use lightcone_sim::scenario::Latency;
use lightcone_sim::{Action, NodeId, Ns, Protocol, Scenario};
use lightcone_story::hunted::failure;
use lightcone_story::{Played, play};
use serde_json::Value;

/// A two-second scenario with 10 ms latency. Each call is (time in ms, client number from 1, operation).
pub fn calling<P: Protocol>(params: Value, calls: &[(u64, u16, &str)]) -> Scenario {
    let mut scenario = Scenario { until: Ns::s(2), script: Vec::new(), ..default_scenario::<P>(None) };
    scenario.params = params.as_object().cloned().unwrap_or_default();
    scenario.network.latency = Latency::Constant(Ns::ms(10));
    scenario.workload.ops.clear();
    for &(ms, client, op) in calls {
        let client = NodeId::client(client - 1);
        scenario.push(Ns::ms(ms), Action::Op { client, op: op.to_owned(), node: None });
    }
    scenario
}

pub fn restarting(mut scenario: Scenario, node: NodeId, ms: u64) -> Scenario {
    scenario.push(Ns::ms(ms), Action::Crash { node });
    scenario.push(Ns::ms(ms + 100), Action::Recover { node });
    scenario
}

/// Duplicates the first message of `node`, sent at `sent_ms`. The duplicate arrives at `ms`.
pub fn repeating(scenario: Scenario, node: NodeId, sent_ms: u64, ms: u64) -> Scenario {
    MessageFault::Repeated.befall(scenario, (MsgId::new(node, 1), Ns::ms(sent_ms)), Ns::ms(ms))
}

#[derive(Clone, Copy, Debug)]
pub enum MessageFault {
    Lost,
    Late,
    Repeated,
}

impl MessageFault {
    /// Applies this fault to the first message of `kind`. A delayed message or a duplicate arrives at `ms`.
    pub fn to_first<P: Protocol>(self, scenario: Scenario, kind: &str, ms: u64) -> Scenario {
        let first = messages(&play::<P>(scenario.clone())).into_iter().find(|(_, other)| *other == kind);
        self.befall(scenario, first.unwrap().0, Ns::ms(ms))
    }

    fn befall(self, mut scenario: Scenario, (mut message, sent): (MsgId, Ns), arrives: Ns) -> Scenario {
        if let MessageFault::Repeated = self {
            message.copy = scenario.push(sent + Ns::ms(1), Action::Duplicate { message }).0 + 2;
        }
        scenario.push(sent + Ns::ms(2), Action::Hold { message });
        if !matches!(self, MessageFault::Lost) {
            scenario.push(arrives, Action::Deliver { message });
        }
        scenario
    }
}

fn messages(story: &Played) -> Vec<((MsgId, Ns), &'static str)> {
    let session = story.session();
    let all = session.trace().messages().map(|(id, it)| ((id, it.sent.0), session.message(id).unwrap().kind));
    all.sorted_by_key(|((_, sent), _)| *sent).collect()
}

/// The distinct outcomes of a scenario with one fault in its first 800 ms. No run may break a promise.
///
/// Each message is lost, 600 ms late, or repeated 600 ms later. Each server crashes inside each of its steps, after 0
/// to 3 effects, and restarts.
pub fn outcomes<P: Protocol>(calm: &Scenario, outcome: impl Fn(&Played) -> String) -> Vec<String> {
    let (story, mut runs) = (play::<P>(calm.clone()), Vec::new());
    let mishaps = [MessageFault::Lost, MessageFault::Late, MessageFault::Repeated];
    for (((id, sent), kind), mishap) in iproduct!(messages(&story), mishaps) {
        let run = mishap.befall(calm.clone(), (id, sent), sent + Ns::ms(600));
        runs.push((sent, format!("{kind} {id} is {mishap:?}"), run));
    }
    let trace = story.session().trace();
    for (&event, after) in iproduct!(trace.order().iter().filter(|event| !event.node.is_client()), 0..4) {
        let (at, mut run) = (trace.event(event).unwrap().at(), calm.clone());
        run.push(Ns::ZERO, Action::CrashInside { event, after });
        run.push(at + Ns::ms(55), Action::Recover { node: event.node });
        runs.push((at, format!("a crash inside {event}, after {after} effects"), run));
    }
    let mut found = BTreeMap::new();
    for (_, fault, run) in runs.into_iter().filter(|(at, ..)| *at < Ns::ms(800)) {
        let story = play::<P>(run);
        assert_eq!(failure(&story), None, "{fault}");
        found.entry(outcome(&story)).or_insert(fault);
    }
    // If the test fails, this shows a fault for each outcome.
    println!("{found:#?}");
    found.into_keys().collect()
}

pub fn last(story: &Played, node: NodeId, field: &str) -> String {
    story.field(node, story.session().scenario().until, field).concat()
}

/// All answers, client by client, each cut off at its first colon: `refused: …` becomes `refused`.
pub fn told(story: &Played) -> Vec<String> {
    story
        .answers()
        .iter()
        .flatten()
        .filter_map(|answer| answer.split(':').next())
        .map(str::to_owned)
        .collect()
}
