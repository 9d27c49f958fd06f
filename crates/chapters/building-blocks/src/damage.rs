//! Common kinds of [lasting damage](lightcone_sim::protocol::Info::lasting_damage).

use itertools::Itertools;
use lightcone_sim::harm::Damage;
use lightcone_sim::ids::{EventId, MsgId};
use lightcone_sim::monitor::Violation;
use lightcone_sim::order::Key;
use lightcone_sim::protocol::TRANSPORT;
use lightcone_sim::protocol::pictures::{Form, Standing};
use lightcone_sim::trace::FateKind;
use lightcone_sim::{NodeId, Session};

/// The firm items of a node's picture with this name.
pub fn items(session: &dyn Session, node: NodeId, now: Key, picture: &str) -> Vec<String> {
    let pictures = session.simulation().pictures(node, now).into_iter().filter(|it| it.name == picture);
    let items = pictures.flat_map(|picture| match picture.form {
        Form::Set(items) => items,
        Form::Value(item) => vec![item],
        _ => Vec::new(),
    });
    items.filter(|item| item.standing == Standing::Firm).map(|item| item.text).collect()
}

pub fn last_event(session: &dyn Session, node: NodeId, now: Key) -> EventId {
    EventId { node, index: session.trace().node_count_until(node, now) }
}

/// Two running servers whose pictures with this name differ, in their items or in the order of those.
pub fn apart(session: &dyn Session, now: Key, picture: &str) -> Option<Violation> {
    let trace = session.trace();
    let servers = trace.nodes().iter().filter(|&node| !node.is_client() && trace.status(node, now).is_some());
    let all = servers.map(|node| (node, items(session, node, now, picture))).collect_vec();
    let (one, most) = all.iter().rev().max_by_key(|(_, items)| items.len())?;
    let (other, own) = all.iter().find(|(_, items)| items != most)?;

    let text = match most.iter().find(|item| !own.contains(item)) {
        Some(item) => format!("{one} has “{item}”, and {other} never gets it."),
        None => {
            let (first, second) = most.iter().zip(own).find(|(first, second)| first != second)?;
            format!("{one} has “{first}” before “{second}”, and {other} has them the other way round.")
        }
    };
    let ends = [one, other].map(|&node| last_event(session, node, now));
    let later = ends.into_iter().max_by_key(|&event| trace.event(event).map(|it| it.key))?;
    Some(Damage::Apart.at(session, later, text))
}

/// The first message of one of these kinds that is lost for good. A connection would send it again.
pub fn lost_message(session: &dyn Session, now: Key, kinds: &[&str]) -> Option<MsgId> {
    let lost = session.trace().messages().filter(|(id, message)| {
        matches!(message.fate.kind, FateKind::Dropped | FateKind::Cut | FateKind::ToCrashed)
            && !id.is_copy()
            && message.fate.lost.min(message.fate.at) <= now.instant()
            && session.message_kind(*id).is_some_and(|kind| kinds.contains(&kind))
    });
    let first = lost.min_by_key(|(_, message)| message.sent);
    first.filter(|_| !session.scenario().params.contains_key(TRANSPORT)).map(|(id, _)| id)
}
