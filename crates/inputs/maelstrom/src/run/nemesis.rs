//! Chooses the faults and their times. The runner carries them out.

use std::collections::BTreeSet;

use rand::RngExt;
use rand::seq::SliceRandom;
use serde_json::{Map, Value, json};

use super::{Random, Stream, nanos};
use crate::options::{Nemesis, Options};
use crate::record::{Fault, FaultKind, Nanos, PartyId};

/// A sequence of faults, one at a time. `kill` and `pause` share a track, so that they never overlap.
struct Track {
    kinds: Vec<Nemesis>,
    due: Nanos,
    /// The current fault, as an index into `Schedule::faults`.
    active: Option<usize>,
    random: Random,
}

pub(super) struct Action {
    pub fault: FaultKind,
    pub is_start: bool,
}

pub(super) struct Schedule {
    pub faults: Vec<Fault>,
    tracks: Vec<Track>,
    node_count: usize,
    interval: Nanos,
    share: f64,
}

impl Schedule {
    pub fn new(options: &Options) -> Schedule {
        let (processes, links): (Vec<Nemesis>, Vec<Nemesis>) =
            options.nemeses.iter().partition(|kind| matches!(kind, Nemesis::Kill | Nemesis::Pause));
        let groups = links.into_iter().map(|kind| vec![kind]).chain([processes]);
        let tracks = groups.filter_map(|kinds| {
            let random = Stream::Nemesis(*kinds.first()?).of(options);
            Some(Track { kinds, due: Nanos::MAX, active: None, random })
        });
        Schedule {
            faults: Vec::new(),
            tracks: tracks.collect(),
            node_count: options.test.nodes.len(),
            interval: nanos(options.nemesis_interval),
            share: options.nemesis_share,
        }
    }

    /// Makes the first faults due at once, as in Maelstrom.
    pub fn begin(&mut self, now: Nanos) {
        self.tracks.iter_mut().for_each(|track| track.due = now);
    }

    pub fn is_active(&self) -> bool {
        self.tracks.iter().any(|track| track.active.is_some())
    }

    pub fn next_due(&self) -> Option<Nanos> {
        self.tracks.iter().map(|track| track.due).min()
    }

    /// Starts or ends the faults that are due, at most one on each track.
    pub fn act(&mut self, now: Nanos) -> Vec<Action> {
        let mut actions = Vec::new();
        for track in self.tracks.iter_mut().filter(|track| track.due <= now) {
            track.due += track.random.random_range(0..=2 * self.interval);
            actions.push(track.end(now, &mut self.faults).unwrap_or_else(|| {
                let kind = track.kinds[track.random.random_range(0..track.kinds.len())];
                let fault = choose(kind, self.node_count, self.share, &mut track.random);
                track.active = Some(self.faults.len());
                self.faults.push(Fault { from: now, until: None, kind: fault.clone() });
                Action { fault, is_start: true }
            }));
        }
        actions
    }

    pub fn heal(&mut self, now: Nanos) -> Vec<Action> {
        self.tracks.iter_mut().filter_map(|track| track.end(now, &mut self.faults)).collect()
    }
}

impl Track {
    fn end(&mut self, now: Nanos, faults: &mut [Fault]) -> Option<Action> {
        let fault = &mut faults[self.active.take()?];
        fault.until = Some(now);
        Some(Action { fault: fault.kind.clone(), is_start: false })
    }
}

fn choose(kind: Nemesis, count: usize, share: f64, random: &mut Random) -> FaultKind {
    let mut nodes: Vec<PartyId> = (0..count as PartyId).collect();
    nodes.shuffle(random);
    let (majority, third) = (count / 2 + 1, (count - 1) / 3);
    // `is_cut` gets the positions of the sender and the receiver in the shuffled order.
    let partition = |shape, is_cut: &dyn Fn(usize, usize) -> bool| {
        let pairs = (0..count).flat_map(|src| (0..count).map(move |dest| (src, dest)));
        let pairs = pairs.filter(|&(src, dest)| src != dest && is_cut(src, dest));
        let mut cut: Vec<_> = pairs.map(|(src, dest)| (nodes[src], nodes[dest])).collect();
        cut.sort_unstable();
        FaultKind::Partition { shape, cut }
    };
    let split = |shape, size: usize| partition(shape, &|src, dest| (src < size) != (dest < size));
    match kind {
        Nemesis::Partition => match random.random_range(0..4) {
            0 => split("one", 1),
            1 => split("majority", count / 2),
            2 => split("minority-third", third),
            // Each node receives only from a majority centred on itself in a ring. With three nodes, that is itself and
            // its predecessor.
            _ if count <= 5 => partition("majorities-ring", &|src, dest| {
                (count + src + majority / 2 - dest) % count >= majority
            }),
            _ => {
                let links = random_majorities(count, random);
                partition("majorities-ring", &|src, dest| !links[src].contains(&dest))
            }
        },
        Nemesis::OneWay if random.random() => partition("one-way", &|src, _| src == 0),
        Nemesis::OneWay => partition("one-way", &|_, dest| dest == 0),
        Nemesis::Kill | Nemesis::Pause => {
            let sizes = [random.random_range(1..=count), 1, third, majority - 1, majority, count];
            nodes.truncate(sizes[random.random_range(0..sizes.len())].max(1));
            nodes.sort_unstable();
            if kind == Nemesis::Kill { FaultKind::Kill(nodes) } else { FaultKind::Pause(nodes) }
        }
        Nemesis::Loss => FaultKind::Loss(share),
        Nemesis::Duplicate => FaultKind::Duplicate(share),
        Nemesis::Reorder => FaultKind::Reorder(share),
    }
}

/// Jepsen's `majorities-ring-stochastic`: links two of the least connected nodes until each node reaches a majority.
fn random_majorities(count: usize, random: &mut Random) -> Vec<BTreeSet<usize>> {
    let mut links: Vec<_> = (0..count).map(|node| BTreeSet::from([node])).collect();
    let mut order: Vec<usize> = (0..count).collect();
    loop {
        order.shuffle(random);
        order.sort_by_key(|&node| links[node].len());
        let node = order[0];
        let stranger = order.iter().find(|other| !links[node].contains(other));
        let Some(&other) = stranger.filter(|_| links[node].len() <= count / 2) else { return links };
        links[node].insert(other);
        links[other].insert(node);
    }
}

impl Action {
    /// Returns the `:f` and the two `:value`s for the two history entries that the nemesis writes for this action.
    pub fn entries(&self, names: &[String]) -> (&'static str, [Value; 2]) {
        let name = |node: PartyId| names[node as usize].clone();
        let both = |value: Value| [value.clone(), value];
        let list = |nodes: &[PartyId]| both(nodes.iter().copied().map(name).collect());
        let pick = |start, end| if self.is_start { start } else { end };
        match &self.fault {
            FaultKind::Partition { shape, cut } if self.is_start => {
                // Jepsen's grudge: for each node, the nodes whose messages it drops.
                let senders =
                    |node| cut.iter().filter(|link| link.1 == node).map(|link| name(link.0)).collect();
                let grudge: Map<_, _> =
                    (0..names.len() as PartyId).map(|node| (name(node), senders(node))).collect();
                ("start-partition", [json!(shape), json!(["isolated", grudge])])
            }
            FaultKind::Partition { .. } => ("stop-partition", [Value::Null, json!("network-healed")]),
            FaultKind::Kill(nodes) => (pick("kill", "start"), list(nodes)),
            FaultKind::Pause(nodes) => (pick("pause", "resume"), list(nodes)),
            FaultKind::Loss(share) => (pick("start-loss", "stop-loss"), both(json!(share))),
            FaultKind::Duplicate(share) => (pick("start-duplicate", "stop-duplicate"), both(json!(share))),
            FaultKind::Reorder(share) => (pick("start-reorder", "stop-reorder"), both(json!(share))),
        }
    }
}

#[cfg(test)]
mod tests {
    use rand::SeedableRng;

    use super::*;

    #[test]
    fn partitions_have_their_shapes() {
        let mut random = Random::seed_from_u64(1);
        for (count, _) in (1..=9).flat_map(|count| (0..40).map(move |round| (count, round))) {
            let FaultKind::Partition { shape, cut } = choose(Nemesis::Partition, count, 0.0, &mut random)
            else {
                panic!("not a partition")
            };
            let is_one_way = (shape, count) == ("majorities-ring", 3);
            assert!(cut.iter().all(|&(src, dest)| cut.contains(&(dest, src)) != is_one_way));
            assert!(!is_one_way || cut.iter().map(|link| link.1).collect::<BTreeSet<_>>().len() == 3);
            let reach =
                (0..count as PartyId).map(|node| count - cut.iter().filter(|link| link.0 == node).count());
            let smallest = reach.min().unwrap();
            match shape {
                "one" => assert_eq!(smallest, 1),
                "majority" => assert_eq!(smallest, (count / 2).max(1)),
                "minority-third" => assert_eq!(smallest, if count < 4 { count } else { (count - 1) / 3 }),
                _ => assert_eq!(smallest, count / 2 + 1),
            }
        }
    }

    #[test]
    fn the_seed_fixes_the_faults_however_late_the_runner_is() {
        let faults = |seed: u64, step: usize| {
            let line = format!("test --bin x --nemesis partition,kill,pause --seed {seed}");
            let mut schedule = Schedule::new(&Options::parse(line.split(' ')).unwrap());
            schedule.begin(0);
            for millisecond in (0..=200_000).step_by(step) {
                while !schedule.act(millisecond * 1_000_000).is_empty() {}
            }
            let mut kinds: Vec<String> =
                schedule.faults.iter().map(|fault| format!("{:?}", fault.kind)).collect();
            kinds.sort();
            kinds
        };
        assert!((12..30).contains(&faults(1, 10).len()));
        assert_eq!(faults(1, 10), faults(1, 1000));
        assert_ne!(faults(1, 10), faults(2, 10));
    }
}
