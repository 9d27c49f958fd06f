//! Helpers that build scripted scenarios. Times are in milliseconds, and clients choose their own servers.

use lightcone_sim::{Action, NodeId, Ns, Protocol, Scenario};
use lightcone_story::{Played, quiet, with_script};

pub type Entry = (Ns, Action);

pub fn scripted<P: Protocol>(script: impl IntoIterator<Item = Entry>) -> Scenario {
    let mut scenario = with_script(quiet::<P>(), script);
    (scenario.workload.clients, scenario.until) = (4, Ns::s(4));
    scenario
}

/// Schedules a call. `client` counts from 1.
pub fn call(ms: u64, client: u16, op: &str) -> Entry {
    (Ns::ms(ms), Action::Op { client: NodeId::client(client - 1), op: op.to_owned(), node: None })
}

pub fn crash(ms: u64, node: NodeId) -> Entry {
    (Ns::ms(ms), Action::Crash { node })
}

pub fn recover(ms: u64, node: NodeId) -> Entry {
    (Ns::ms(ms), Action::Recover { node })
}

pub fn last(story: &Played, node: NodeId, name: &str) -> String {
    story.field(node, story.session().trace().reached(), name).concat()
}

pub fn count(story: &Played, kind: &str) -> f64 {
    story.labels_of(kind).len() as f64
}

#[track_caller]
pub fn assert_near(measured: f64, expected: f64, tolerance: f64) {
    assert!((measured - expected).abs() <= tolerance, "{measured} is not {expected} ± {tolerance}");
}

pub fn cut_one_way(ms: u64, from: NodeId, to: NodeId, until_ms: u64) -> Entry {
    (Ns::ms(ms), Action::Cut { from, to, until: Some(Ns::ms(until_ms)) })
}

pub fn wipe(ms: u64, node: NodeId) -> Entry {
    (Ns::ms(ms), Action::Amnesia { node })
}
