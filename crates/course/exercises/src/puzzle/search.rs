//! Makes random moves, to find solutions that a puzzle's author has missed.

use lightcone_moves::{Demo, Fate, Fault, Gesture};
use lightcone_sim::ids::MsgId;
use lightcone_sim::order::Key;
use lightcone_sim::session::PendingItem;
use lightcone_sim::{Action, NodeId, Scenario, Session};
use rand::seq::IndexedRandom;
use rand::{Rng, RngExt, SeedableRng};
use rand_xoshiro::Xoshiro256PlusPlus;

use super::{MAX_EVENTS, Referee, Verdict};

/// The offsets in ms and the drifts in percent that a search gives to a clock.
const OFFSETS: [i64; 3] = [-500, 200, 1_000];
const DRIFTS: [i64; 4] = [-90, -30, 40, 900];

impl Referee {
    /// The distinct solutions that `tries` random attempts find, shortest first. Each attempt has at most one move more
    /// than the par. Half of them mix their moves with those of the author's solution.
    pub fn search(&self, tries: usize, seed: u64) -> Vec<Verdict> {
        let mut random = Xoshiro256PlusPlus::seed_from_u64(seed);
        let solution =
            self.puzzle.with_solution_of(&self.puzzle, &[self.entry]).unwrap_or_else(|_| self.start.clone());
        let known = self.judge(&solution).map(|it| it.moves).unwrap_or_default();
        let calls = solution.script.iter().filter_map(|entry| match &entry.action {
            Action::Op { op, .. } => Some(op.clone()),
            _ => None,
        });
        let mut calls: Vec<String> = calls.collect();
        calls.extend(self.entry.info.ops.iter().take(2).map(|&op| op.to_owned()));

        let mut found: Vec<Verdict> = Vec::new();
        for attempt in 0..tries {
            let mut lines = known.lines().filter(|_| attempt % 2 == 0);
            let mut scenario = self.start.clone();
            for _ in 0..=self.puzzle.par {
                let borrowed =
                    if random.random_bool(0.7) { lines.nth(random.random_range(0..5) / 4) } else { None };
                let next = match borrowed {
                    Some(line) => self.judge(&scenario).and_then(|it| self.play(&(it.moves + line))).ok(),
                    None => self.random_move(&scenario, &calls, &mut random),
                };
                let Some((next, verdict)) = next.and_then(|it| Some((it.clone(), self.judge(&it).ok()?)))
                else {
                    continue;
                };
                if verdict.solved_at.is_some() {
                    found.push(verdict);
                    break;
                }
                scenario = next;
            }
        }

        found.sort_by_key(|it| (it.count, it.moves.len(), it.moves.clone()));
        found.dedup_by(|one, other| one.moves == other.moves);
        found
    }

    /// Adds a move, which may interrupt the one before it, and gives some of its messages a fate.
    fn random_move(&self, scenario: &Scenario, calls: &[String], random: &mut impl Rng) -> Option<Scenario> {
        let run = self.run(scenario)?;
        let last = run.trace().moves().last().map(|it| it.start()).filter(|it| it.at > self.start.until);
        let keys = run.trace().order().iter().filter_map(|&id| Some(run.trace().event(id)?.key));
        let within: Vec<Key> = keys.filter(|&key| last.is_some_and(|start| key >= start)).collect();
        let interruption = within.choose(random).copied().filter(|_| random.random_bool(0.3));
        let now = interruption.unwrap_or(Key::end_of(scenario.until));

        let kinds = self.gestures(&*run, now, calls);
        let gesture = kinds.choose(random)?.choose(random)?.clone();
        let mut scenario = self.apply(scenario, gesture, now)?;

        for _ in 0..random.random_range(0..4) {
            let run = self.run(&scenario)?;
            let sent = run
                .trace()
                .messages()
                .filter(|(_, it)| it.sent >= now.instant() && it.sent.0 > self.start.until);
            let sent: Vec<MsgId> = sent.map(|(id, _)| id).collect();
            let Some(fate) = sent.choose(random).and_then(|&id| self.fates(id).choose(random).cloned())
            else {
                break;
            };
            scenario = self.apply(&scenario, fate, now).unwrap_or(scenario);
        }
        Some(scenario)
    }

    /// The allowed moves at `now`, by kind.
    fn gestures(&self, run: &dyn Session, now: Key, calls: &[String]) -> Vec<Vec<Gesture>> {
        let nodes: Vec<NodeId> = run.trace().nodes().iter().collect();
        let servers = || nodes.iter().copied().filter(|node| !node.is_client());
        let of_each =
            |action: &dyn Fn(NodeId) -> Action| nodes.iter().map(|&it| Gesture::Act(action(it))).collect();
        let cut_off = |node| {
            let groups = vec![vec![node], servers().filter(|&other| other != node).collect()];
            Action::Partition { groups, until: None, one_way: false }
        };
        let timers = run.pending(now).into_iter().filter_map(|pending| match pending.what {
            PendingItem::Timer(timer) => Some(Gesture::Act(Action::Fire { timer })),
            PendingItem::Message { .. } => None,
        });
        let skews = nodes.iter().flat_map(|&node| {
            let offsets = OFFSETS.map(|ms| Action::clock(node, Some(ms * 1_000_000), None));
            offsets.into_iter().chain(DRIFTS.map(|percent| Action::clock(node, None, Some(percent * 10_000))))
        });
        let calls = calls.iter().flat_map(|op| nodes.iter().map(|&node| Gesture::Call(op.clone(), node)));

        let kinds: [(Option<Fault>, Vec<Gesture>); 12] = [
            (None, calls.collect()),
            (None, vec![Gesture::Wait]),
            (Some(Fault::TimeOut), timers.collect()),
            (Some(Fault::Delay), vec![Gesture::Late(Fate::Arrives)]),
            (Some(Fault::Crash), of_each(&|node| Action::Crash { node })),
            (Some(Fault::Crash), of_each(&|node| Action::Recover { node })),
            (Some(Fault::DiskLoss), of_each(&|node| Action::Amnesia { node })),
            (Some(Fault::Pause), of_each(&|node| Action::Pause { node, vm: false })),
            (Some(Fault::Pause), of_each(&|node| Action::Resume { node })),
            (Some(Fault::Partition), of_each(&cut_off)),
            (Some(Fault::Partition), vec![Gesture::Act(Action::Heal { from: None, to: None })]),
            (Some(Fault::Skew), skews.map(Gesture::Act).collect()),
        ];
        let allowed =
            kinds.into_iter().filter(|(fault, _)| fault.is_none_or(|it| self.puzzle.allowed.contains(&it)));
        allowed.map(|(_, gestures)| gestures).collect()
    }

    fn fates(&self, message: MsgId) -> Vec<Gesture> {
        let all = [
            (Fault::Loss, Gesture::Fate(message, Fate::Lost)),
            (Fault::Delay, Gesture::Fate(message, Fate::Late)),
            (Fault::Duplicate, Gesture::Act(Action::Duplicate { message })),
        ];
        all.into_iter().filter(|(fault, _)| self.puzzle.allowed.contains(fault)).map(|(_, it)| it).collect()
    }

    fn apply(&self, scenario: &Scenario, gesture: Gesture, now: Key) -> Option<Scenario> {
        Some(Demo::of(scenario, &self.entry).ok()?.apply(gesture, now).ok()??.scenario)
    }

    fn run(&self, scenario: &Scenario) -> Option<Box<dyn Session>> {
        let mut run = (self.entry.start)(scenario.clone()).ok()?;
        run.run_until(scenario.until, MAX_EVENTS);
        Some(run)
    }
}
