//! Scenarios in which one message arrives late.

use itertools::Itertools;
use lightcone_sim::ids::MsgId;
use lightcone_sim::{Action, NodeId, Ns, Protocol, Scenario};
use lightcone_story::{Played, play, with_script};

fn delay(scenario: Scenario, message: MsgId, sent: Ns, arrival: Ns) -> Scenario {
    with_script(scenario, [(sent + Ns(1), Action::Hold { message }), (arrival, Action::Deliver { message })])
}

/// Delays the first `kind` message on this link that is sent at or after `ms`, until `arrival_ms`. Matching messages
/// sent at the same instant are delayed too.
pub fn late<P: Protocol>(
    scenario: Scenario,
    ms: u64,
    (from, kind, to): (NodeId, &str, NodeId),
    arrival_ms: u64,
) -> Scenario {
    let story = play::<P>(scenario.clone());
    let session = story.session();
    let messages = session.trace().messages().filter(|(id, record)| {
        (id.node, record.to) == (from, to)
            && record.sent.0 >= Ns::ms(ms)
            && session.message(*id).unwrap().kind == kind
    });
    let first = messages.min_set_by_key(|(_, record)| record.sent.0);
    assert!(!first.is_empty(), "{from} sends no `{kind}` to {to}");
    first
        .into_iter()
        .fold(scenario, |scenario, (id, record)| delay(scenario, id, record.sent.0, Ns::ms(arrival_ms)))
}

/// Returns one run per non-routine message, in which that message takes `ms` to arrive, plus one run in which every
/// message is duplicated.
pub fn each_late<P: Protocol>(scenario: Scenario, ms: u64) -> Vec<(String, Played)> {
    let story = play::<P>(scenario.clone());
    let session = story.session();
    let delayed = session.trace().messages().filter_map(|(id, record)| {
        let (view, sent) = (session.message(id).filter(|view| !view.routine)?, record.sent.0);
        let name = format!("`{}` from {} to {} at {sent}", view.label, id.node, record.to);
        Some((name, play::<P>(delay(scenario.clone(), id, sent, sent + Ns::ms(ms)))))
    });
    let mut twice = scenario.clone();
    twice.network.duplicate_ppm = 1_000_000;
    delayed.chain([("all twice".to_owned(), play::<P>(twice))]).collect()
}
