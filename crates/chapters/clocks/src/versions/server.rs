//! The server: accepts writes, answers reads locally, and replicates to the others.

use ecow::EcoString;
use itertools::Itertools;
use lightcone_sim::protocol::Rank;
use lightcone_sim::{Ctx, NodeId, Ns};

use super::clock::Clock;
use super::messages::{Msg, Read, Timer, Written};
use super::object::{Object, Put, PutResult, listed};
use super::{Params, Versions};

pub(super) fn boot(params: &Params, ctx: &mut Ctx<'_, Versions>) {
    if params.exchange > Ns::ZERO && ctx.server_count() > 1 {
        ctx.set_timer(Timer::Exchange, Ns(params.exchange.0 / 2), params.exchange);
    }
}

pub(super) fn on_get(from: NodeId, number: u64, key: &EcoString, ctx: &mut Ctx<'_, Versions>) {
    let read = ctx.stable().store.get(key).map_or_else(Read::default, Object::read);
    let me = ctx.me();
    ctx.note(|| {
        format!(
            "{me} answers from its own copy: {}, with the context {}.",
            listed(&read.values),
            read.context
        )
    });
    ctx.send(from, Msg::Values { number, key: key.clone(), read });
}

/// Stores, acknowledges and replicates a write. A duplicate of the client's last request is only acknowledged again,
/// and older requests are ignored.
pub(super) fn on_put(
    params: &Params,
    (from, number): (NodeId, u64),
    (key, written, context): (&EcoString, &Written, &Clock),
    ctx: &mut Ctx<'_, Versions>,
) {
    let me = ctx.me();
    let known = ctx.stable().taken.get(&from);
    if let Some((known, before)) = known.filter(|(known, _)| number <= *known) {
        // Compare the write too: a client that has lost its disk may reuse a number.
        let is_same = number == *known && before.id == written.id;
        ctx.note(|| format!("{me} has already handled this request, or a later one."));
        if is_same {
            ctx.send(from, Msg::Done { number });
        }
        return;
    }

    let mut object = ctx.stable().store.get(key).cloned().unwrap_or_else(|| Object::new(params.clock));
    let before = ctx.is_inspected().then(|| object.clone());
    let outcome =
        object.put(params.clock, Put { written, context, server: me, now: ctx.now(), keep: params.prune });
    ctx.note(|| {
        let before = before.as_ref().map_or(0, |before| before.values().len());
        explanation(me, &outcome, before, &object, written)
    });
    ctx.persist(|disk| {
        disk.taken.insert(from, (number, written.clone()));
        disk.store.insert(key.clone(), object.clone());
    });

    if outcome.stale {
        ctx.headline(Rank::Turn, written.id, || {
            format!("{me} drops {key}={}: its vector is not new", written.value)
        });
    } else {
        ctx.headline(Rank::Step, (key, &object), || heading(me, key, before.as_ref(), &object));
    }
    if !outcome.dropped.is_empty() {
        ctx.headline(Rank::Step, ("prune", written.id), || {
            let entries = match &outcome.dropped[..] {
                [only] => format!("{only}'s entry"),
                all => format!("{} entries", all.len()),
            };
            format!("{me} prunes {entries}: vectors keep only {}", params.prune)
        });
    }

    ctx.send(from, Msg::Done { number });
    for peer in ctx.peers() {
        ctx.send(peer, Msg::Replicate { key: key.clone(), object: object.clone(), routine: false });
    }
}

/// The heading for a change of a key's values. Its topic is the resulting object, so that replicas share a column.
fn heading(me: NodeId, key: &str, before: Option<&Object>, after: &Object) -> String {
    let values = after.values();
    if values.len() > 1 {
        return format!("{me} keeps {} siblings: {} are concurrent", values.len(), listed(values));
    }

    let replaced =
        before.into_iter().flat_map(Object::values).filter(|old| !values.contains(old)).collect_vec();
    let title = format!("{me} stores {key}={}", listed(values));
    if !replaced.is_empty() {
        return format!("{title}: in place of {}", listed(replaced));
    }

    match after.versions().first() {
        Some((_, version)) if !version.is_empty() => format!("{title}: its version is {version}"),
        _ => title,
    }
}

fn explanation(me: NodeId, outcome: &PutResult, before: usize, object: &Object, written: &Written) -> String {
    let value = &written.value;
    let mut text = match object.values().len() {
        _ if outcome.stale => {
            format!("{me} acknowledges {value} but drops it: by its vector it is not new.")
        }
        1 if before == 0 => format!("{me} stores {value} as the first value."),
        1 => format!("{me} replaces all its values with {value}: by the vectors they are older."),
        after if after > before => format!(
            "{me} keeps {value} as a sibling: by the vectors it is concurrent. That makes {after} values."
        ),
        _ => format!(
            "{me} replaces the values that are older than {value}, and keeps {}.",
            listed(object.values())
        ),
    };
    if !outcome.dropped.is_empty() {
        let names = outcome.dropped.iter().join(", ");
        text.push_str(&format!(" The vector is too long: {me} prunes the oldest entry, of {names}."));
    }
    text
}

pub(super) fn on_replicate(
    params: &Params,
    (from, key, theirs): (NodeId, &EcoString, &Object),
    ctx: &mut Ctx<'_, Versions>,
) {
    let me = ctx.me();
    let mut object = ctx.stable().store.get(key).cloned().unwrap_or_else(|| Object::new(params.clock));
    let before = object.clone();
    object.sync(theirs);
    if object == before {
        return ctx.note(|| format!("{from} has nothing new for {me}."));
    }

    ctx.note(|| {
        let values = object.values();
        if values.len() > 1 {
            format!("{me} keeps siblings, because their vectors are concurrent: {}.", listed(values))
        } else {
            format!("{me} stores {key}={} from {from}.", listed(values))
        }
    });
    ctx.headline(Rank::Step, (key, &object), || heading(me, key, Some(&before), &object));
    ctx.persist(|disk| {
        disk.store.insert(key.clone(), object);
    });
}

/// Anti-entropy: sends all keys to a random peer.
pub(super) fn on_exchange(params: &Params, ctx: &mut Ctx<'_, Versions>) {
    let peers = ctx.peers().collect_vec();
    if peers.is_empty() {
        return;
    }
    let peer = peers[ctx.pick(peers.len() as u64) as usize];
    let me = ctx.me();
    ctx.note(|| format!("Anti-entropy: {me} sends all that it stores to {peer}."));

    let store = ctx.stable().store.clone();
    for (key, object) in &store {
        ctx.send(peer, Msg::Replicate { key: key.clone(), object: object.clone(), routine: true });
    }
    ctx.set_timer(Timer::Exchange, Ns(params.exchange.0 / 2), params.exchange);
}
