//! The hash ring of the router's map, and the keys that its last change moved.

use itertools::Itertools;
use lightcone_sim::NodeId;
use lightcone_sim::ids::MsgId;
use lightcone_sim::protocol::illustration::{Form, Illustration, Replay, Ring, RingKey};

use super::placement::{key_hash, ring};
use super::{Msg, Sharding};
use crate::parts::{A, counted};

pub(super) fn illustrate(sharding: &Sharding, run: &Replay<'_, Sharding>) -> Option<Illustration> {
    let map = &run.disk(A)?.map;
    let sent = run.events(A).last().filter(|_| map.epoch > 2).map_or(0, |event| event.sent);
    let earlier = (1..=sent).rev().find_map(|seq| match run.payload(MsgId::new(A, seq))? {
        Msg::Map(earlier) if earlier.epoch < map.epoch => Some(earlier),
        _ => None,
    });
    let earlier = earlier.unwrap_or(&sharding.first_map);
    let position = |hash: u64| hash as f64 / u64::MAX as f64;
    let key = |(key, &owner): (u32, &NodeId)| RingKey {
        at: position(key_hash(key)),
        label: key.to_string(),
        owner,
        has_moved: earlier.owner(key) != Some(owner),
    };
    let keys = (1..).zip(map.owners.iter()).map(key).collect_vec();
    let joined = map.members.iter().copied().filter(|store| !earlier.members.contains(store)).collect_vec();
    let left = earlier.members.iter().find(|store| !map.members.contains(store));
    let moved = format!("{} of {}", keys.iter().filter(|key| key.has_moved).count(), keys.len());
    let sentence = match (joined.first(), left) {
        (Some(store), _) => format!("{store} joins, and only the keys of its arcs move: {moved}."),
        (_, Some(store)) => format!("{store} leaves, and only its keys move: {moved}."),
        _ => "Each key belongs to the store with the next point, clockwise.".to_owned(),
    };
    let line = |&store: &NodeId| {
        let count = |owners: &[NodeId]| owners.iter().filter(|&&owner| owner == store).count();
        let (has, had) = (count(&map.owners), count(&earlier.owners));
        (store, if has == had { counted(has, "key") } else { format!("{had} → {}", counted(has, "key")) })
    };
    let points = ring(sharding.params.points, &map.members);
    let points = points.into_iter().map(|(hash, store)| (position(hash), store)).collect();
    let ring = Ring { points, keys, emphasized: joined, legend: map.members.iter().map(line).collect() };
    Some(Illustration { form: Form::Ring(ring), sentence })
}
