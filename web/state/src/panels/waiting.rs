//! Explains in a sentence what a pending event is waiting for.

use std::cell::RefCell;

use lightcone_sim::order::Key;
use lightcone_sim::session::{Condition, Pending, PendingItem};
use lightcone_sim::sorted::Map;
use lightcone_sim::{NodeId, Scenario, Session};

use crate::{gesture, words};

/// Caches each node's condition in one run, since computing it replays the node. An entry is valid while the node's
/// event count is unchanged.
#[derive(Default)]
pub struct Conditions(RefCell<Map<NodeId, (u32, Condition)>>);

impl Conditions {
    fn of(&self, session: &dyn Session, node: NodeId, now: Key) -> Option<Condition> {
        let (mut cache, count) = (self.0.borrow_mut(), session.trace().node_count_until(node, now));
        if cache.get(&node).is_none_or(|cached| cached.0 != count) {
            cache.insert(node, (count, session.node(node, now)?.condition));
        }
        Some(cache.get(&node)?.1)
    }
}

/// Describes what `pending` is waiting for. If `quiz` is set, omits when and whether it will happen.
pub fn waits_for(
    session: &dyn Session,
    scenario: &Scenario,
    pending: &Pending,
    now: Key,
    quiz: bool,
    conditions: &Conditions,
) -> String {
    let node = |node: NodeId| words::name(scenario, node);
    let condition = |node: NodeId| conditions.of(session, node, now);
    let everything = gesture::holds_all(session, now);
    match pending.what {
        PendingItem::Message { id, to } => {
            let Some(record) = session.trace().message(id) else { return String::new() };
            if gesture::is_cut(session, id, now) {
                return format!("The link from {} to {} is cut: it cannot arrive.", node(id.node), node(to));
            }
            let then = match condition(to) {
                Some(Condition::Down) => format!(" {} is down and cannot receive it.", node(to)),
                Some(Condition::Paused) => {
                    format!(" {} is paused and will handle it after resuming.", node(to))
                }
                _ => String::new(),
            };
            let way = match pending.due {
                _ if everything => {
                    "Everything waits for you: deliver it, or switch “Choose the next message” off."
                        .to_owned()
                }
                None => "You hold it: release it, or deliver it.".to_owned(),
                Some(_) if quiz => "It is on its way.".to_owned(),
                Some(due) => format!(
                    "It is on its way: {} of {} have passed{}.",
                    words::span(now.at.since(record.sent.0)),
                    words::span(due.0.since(record.sent.0)),
                    if pending.doomed { ", and it will be lost" } else { "" }
                ),
            };
            way + &then
        }
        PendingItem::Timer(id) => {
            let who = node(id.node);
            match (condition(id.node), pending.due) {
                (Some(Condition::Paused), _) => {
                    format!("{who} is paused. The timer fires when {who} resumes.")
                }
                _ if everything => {
                    "Everything waits for you: let it fire, or switch “Choose the next message” off."
                        .to_owned()
                }
                (_, None) => "You are keeping it from firing.".to_owned(),
                _ if quiz => format!("It fires when it is due by {who}'s clock."),
                (_, Some(due)) => format!(
                    "It fires when it is due by {who}'s clock: in {}, unless {who} resets it.",
                    words::span(due.0.since(now.at))
                ),
            }
        }
    }
}
