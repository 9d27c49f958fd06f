//! Seeded random gestures in every protocol.

use lightcone_moves::{Demo, Fate, Gesture, under_way};
use lightcone_protocols::all;
use lightcone_sim::order::Key;
use lightcone_sim::session::PendingItem;
use lightcone_sim::story::Story;
use lightcone_sim::{Action, Growing, NodeId, Ns, ProtocolEntry, Scenario, Session};
use lightcone_test_data::sample;
use rand::{Rng, SeedableRng};
use rand_xoshiro::SplitMix64;

use crate::{read, run, write};

pub fn pick<T: Clone>(random: &mut SplitMix64, choices: &[T]) -> Option<T> {
    choices.get(random.next_u32() as usize % choices.len().max(1)).cloned()
}

fn gesture(
    random: &mut SplitMix64,
    entry: &ProtocolEntry,
    session: &dyn Session,
    now: Key,
) -> Option<Gesture> {
    let servers: Vec<NodeId> = (0..session.scenario().nodes).map(NodeId::server).collect();
    let node = pick(random, &servers)?;
    let timers = session.pending(now).into_iter().filter_map(|it| match it.what {
        PendingItem::Timer(timer) => Some(Action::Fire { timer }),
        PendingItem::Message { .. } => None,
    });

    Some(match random.next_u32() % 16 {
        0..=3 => Gesture::Call(pick(random, entry.info.ops)?.to_owned(), node),
        4..=6 => Gesture::Act(pick(random, &timers.collect::<Vec<_>>())?),
        7..=9 => {
            Gesture::Fate(pick(random, &under_way(session, now))?, pick(random, &[Fate::Late, Fate::Lost])?)
        }
        10 => Gesture::Reach(node),
        11 => Gesture::CrashAndLose(node),
        12 => Gesture::Act(Action::Recover { node }),
        13 => Gesture::Late(Fate::Arrives),
        14 => Gesture::Act(Action::Partition { groups: vec![vec![node]], until: None, one_way: false }),
        _ => Gesture::Act(Action::Heal { from: None, to: None }),
    })
}

/// Also asserts that a gesture after the last move leaves all earlier events as they were.
pub fn improvise(entry: &ProtocolEntry, seed: u64, gestures: usize) -> Scenario {
    let random = &mut SplitMix64::seed_from_u64(seed);
    let mut scenario = read(&format!("{} with seed {seed}", entry.name));
    let mut now = Key::end_of(scenario.until);

    for _ in 0..gestures {
        let before = run(&scenario);
        let Some(gesture) = gesture(random, entry, &*before, now) else { continue };
        let is_appended = now.at == scenario.until && matches!(gesture, Gesture::Call(..) | Gesture::Act(_));
        let Ok(Some(edit)) = Demo::of(&scenario, entry).unwrap().apply(gesture, now) else { continue };

        let after = run(&edit.scenario);
        let is_kept = |&id| before.trace().event(id) == after.trace().event(id);
        assert!(!is_appended || before.trace().order().iter().all(is_kept), "{}", write(&edit.scenario));

        scenario = edit.scenario;
        let end = Key::end_of(scenario.until);
        now = pick(random, &[edit.opening.unwrap_or(now).min(end), end]).unwrap();
    }
    scenario
}

fn check(entry: &ProtocolEntry, seed: u64) -> Result<usize, String> {
    let made = improvise(entry, seed, 20);
    let text = write(&made);
    let typed = lightcone_moves::read(&text, all()).map_err(|bad| format!("{bad}\n{text}"))?;
    if write(&typed) != text || typed.script != made.script {
        return Err(format!("the text gives another run:\n{text}"));
    }

    let longer = run(&read(&format!("{text}300 ms pass")));
    let last_beat = Story::of(longer.trace()).main_beats().pop().filter(|beat| beat.at > Ns::ZERO);
    if last_beat.is_some_and(|beat| longer.trace().is_quiet_after(beat.at - Ns(1))) {
        return Err(format!("a wait would miss the last outcome:\n{text}"));
    }
    match lightcone_hunt::judge(&*longer).failure.filter(|it| it.is_promised()) {
        Some(failure) => Err(format!("{}\n{text}", failure.text)),
        None => Ok(text.lines().count() - 1),
    }
}

fn assert_all(results: Vec<Result<usize, String>>) {
    let faults: Vec<String> = results.iter().filter_map(|it| it.clone().err()).collect();
    assert!(faults.is_empty(), "{}", faults.join("\n"));
    assert!(results.iter().flatten().sum::<usize>() > 5 * results.len(), "most gestures are refused");
}

#[test]
fn sweep_random_moves_read_back_and_break_no_promise() {
    assert_all(sample(all()).flat_map(|entry| (1..=3).map(|seed| check(entry, seed))).collect());
}

#[test]
fn sweep_a_fork_goes_on_as_its_original_would() {
    for entry in sample(all()) {
        let scenario = improvise(entry, 1, 10);
        let end = Key::end_of(scenario.until);
        let mut growing = Growing::start(entry, scenario.clone()).unwrap();
        while growing.peek().is_some_and(|key| key <= end) {
            growing = growing.fork().unwrap();
            growing.step();
        }
        assert_eq!(growing.session().hash(end), run(&scenario).hash(end), "{}", write(&scenario));
    }
}

#[test]
fn raft_paxos_and_2pc_survive_many_improvised_demos() {
    let entries = ["raft", "paxos", "2pc"].map(|name| lightcone_protocols::find(name).unwrap());
    assert_all(entries.into_iter().flat_map(|entry| (1..=25).map(|seed| check(entry, seed))).collect());
}
