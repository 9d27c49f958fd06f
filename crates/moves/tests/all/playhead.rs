//! A move acts at the playhead, also between two messages of one round.

use lightcone_moves::{Demo, Gesture, read_over};
use lightcone_protocols::{all, find};
use lightcone_sim::order::Key;
use lightcone_sim::scenario::{How, offers};
use lightcone_sim::session::{Condition, PendingItem};
use lightcone_sim::trace::{Cause, EventKind};
use lightcone_sim::{Action, NodeId, Ns, ProtocolEntry, Scenario, Session};
use rand::{Rng, SeedableRng};
use rand_xoshiro::SplitMix64;

use crate::random::{improvise, pick};
use crate::{read, run, titles, write};

const A: NodeId = NodeId::server(0);
const B: NodeId = NodeId::server(1);

fn apply(scenario: &Scenario, gesture: Gesture, now: Key) -> Scenario {
    let demo = Demo::of(scenario, find(&scenario.protocol).unwrap()).unwrap();
    demo.apply(gesture, now).unwrap().expect("a move").scenario
}

/// The moments after each message of the run has arrived.
fn arrivals(run: &dyn Session) -> Vec<Key> {
    let events = run.trace().order().iter().map(|&id| run.trace().event(id).unwrap());
    events.filter(|event| event.kind == EventKind::Message).map(|event| event.key).collect()
}

/// A fault, call or time-out that applies at `now`.
fn random_move(random: &mut SplitMix64, entry: &ProtocolEntry, run: &dyn Session, now: Key) -> Gesture {
    let node = NodeId::server(random.next_u32() as u16 % run.scenario().nodes);
    let is_up = |node| run.node(node, now).unwrap().condition == Condition::Up;
    let mut moves = vec![
        Gesture::Act(Action::Partition { groups: vec![vec![node]], until: None, one_way: false }),
        Gesture::Act(Action::clock(node, Some(70_000_000), None)),
        Gesture::Act(Action::clock(node, None, Some(400_000))),
    ];
    moves.truncate(if run.scenario().nodes > 1 { 3 } else { 0 });
    moves.push(Gesture::Act(if is_up(node) { Action::Crash { node } } else { Action::Recover { node } }));
    moves.extend(is_up(node).then_some(Gesture::Act(Action::Pause { node, vm: false })));
    moves.extend(pick(random, entry.info.ops).map(|op| Gesture::Call(op.to_owned(), node)));

    let timers = run.pending(now).into_iter().filter_map(|it| match it.what {
        PendingItem::Timer(timer) if is_up(timer.node) => Some(Gesture::Act(Action::Fire { timer })),
        _ => None,
    });
    moves.extend(pick(random, &timers.collect::<Vec<_>>()));
    pick(random, &moves).unwrap()
}

/// Steps to a random message, and makes a random move there. Returns whether the run had a message, and took the move.
fn interrupt(
    random: &mut SplitMix64,
    entry: &ProtocolEntry,
    scenario: &mut Scenario,
) -> Result<bool, String> {
    let before = run(scenario);
    let old = write(scenario);
    let Some(now) = pick(random, &arrivals(&*before)) else { return Ok(false) };
    let gesture = random_move(random, entry, &*before, now);
    let Ok(edit) = Demo::of(scenario, entry)?.apply(gesture.clone(), now) else { return Ok(false) };

    *scenario = edit.ok_or(format!("{gesture:?} is no move"))?.scenario;
    let text = write(scenario);
    let after = run(scenario);
    let fail = |why: &str| Err(format!("{why}, at {now} after {gesture:?}:\n{old}\nbecomes\n{text}"));

    // A call may add a client, which boots at time 0. Overtaking adds script entries, which renumbers later ones.
    let past = |run: &dyn Session| -> Vec<_> {
        let events = run.trace().order()[..run.trace().count_until(now)].iter();
        let old = events.filter(|id| before.trace().nodes().index(id.node).is_some());
        let records = old.map(|&id| (id, *run.trace().event(id).unwrap()));
        records
            .map(|(id, it)| {
                (id, it.key.instant(), it.kind, it.lamport, it.sent, run.trace().status(id.node, it.key))
            })
            .collect()
    };
    if past(&*before) != past(&*after) {
        return fail("the past has changed");
    }

    let trace = after.trace();
    let made = trace.moves().last().unwrap();
    let next = trace.event(trace.order()[trace.count_until(now)]).unwrap();
    let is_own = match next.cause {
        Cause::Entry(entry) => made.entries.contains(&entry),
        Cause::Op(_) | Cause::Timer(_) => scenario
            .script
            .iter()
            .any(|it| it.id == made.entries[0] && (it.at, it.rank) == next.key.instant()),
        _ => false,
    };
    if !is_own {
        return fail(&format!("the next event is {next:?}"));
    }

    let typed = read_over(&text, all(), entry.is_program().then_some(&*scenario))
        .map_err(|bad| format!("{bad}\n{text}"))?;
    // A client that a replaced move has added stays in the run, idle.
    if (Scenario { workload: scenario.workload.clone(), ..typed }) != *scenario {
        return fail("the text gives another run");
    }
    Ok(true)
}

#[test]
fn sweep_in_every_protocol_a_move_after_a_random_message_is_the_next_thing_to_happen() {
    let mut faults = Vec::new();
    for entry in all()
        .iter()
        .filter(|it| (it.start)((it.scenario)(None)).is_ok_and(|run| run.simulation().blueprint().is_some()))
    {
        let mut made = 0;
        for seed in 1..=4 {
            let random = &mut SplitMix64::seed_from_u64(seed);
            let mut scenario = improvise(entry, seed, 2 * seed as usize);
            if seed == 4 || arrivals(&*run(&scenario)).is_empty() {
                scenario = read(&format!("{}300 ms pass", write(&scenario)));
            }
            for _ in 0..3 {
                match interrupt(random, entry, &mut scenario) {
                    Ok(is_made) => made += usize::from(is_made),
                    Err(fault) => faults.push(fault),
                }
            }
        }
        faults.extend((made < 3).then(|| format!("{} took only {made} moves", entry.name)));
    }
    assert!(faults.is_empty(), "{} faults:\n{}", faults.len(), faults.join("\n"));
}

#[test]
fn a_coordinator_that_crashes_after_one_vote_leaves_the_participants_blocked() {
    let whole = read("2pc; transact at A");
    let first_vote = arrivals(&*run(&whole))[3];
    let crashed = apply(&whole, Gesture::Act(Action::Crash { node: A }), first_vote);
    assert_eq!(write(&crashed), "2pc with 3 servers\ntransact at A\nA crashes after B's yes arrives\n");

    let later = read(&format!("{}1 s passes", write(&crashed)));
    let told = titles(&later).join("\n");
    assert!(!told.contains("commit") && told.contains("blocked"), "{told}");
}

#[test]
fn the_rest_of_an_interrupted_round_is_not_late() {
    let run = run(&read("2pc; transact at A; C's clock is 1 s ahead after B's yes arrives"));
    assert!(run.trace().messages().all(|(_, message)| !message.by_hand && !message.is_late()));
    assert!(run.trace().ops().all(|call| call.returned.is_some()));
}

#[test]
fn every_entry_of_a_node_s_menu_has_a_line() {
    let start = read("pbft; put x 1 at A");
    let clock = |offset, over, rate_ppm, uncertainty| Action::Clock {
        node: B,
        offset,
        over,
        drift_ppm: None,
        rate_ppm,
        uncertainty,
        uncertainty_ppm: None,
    };
    let lie = |to| Action::Byzantine {
        node: B,
        how: How::Lie,
        to,
        field: Some("view".to_owned()),
        value: Some(-3),
        until: None,
    };
    let mut actions: Vec<Action> =
        offers(B).into_iter().flat_map(|it| it.choices).map(|(_, action)| action).collect();
    actions.extend([
        Action::Pause { node: B, vm: true },
        clock(Some(-1_000_000_000), Some(Ns::s(2)), None, None),
        clock(None, None, Some(-1_000_000), None),
        clock(None, None, Some(-1_500_000), None),
        clock(None, None, None, Some(Ns::ms(10))),
        lie(None),
        lie(Some(A)),
        Action::Partition {
            groups: vec![vec![A], vec![B]],
            until: Some(start.until + Ns::s(1)),
            one_way: true,
        },
    ]);

    let whole = run(&start);
    let (message, _) = whole.trace().messages().find(|(id, _)| id.node == A).unwrap();
    let (field, _) = whole.simulation().facts(message)[0];
    actions.extend([
        Action::Duplicate { message },
        Action::Rewrite { message, field: field.to_owned(), value: 7 },
        Action::CrashInside { event: whole.trace().sender(message).unwrap(), after: 2 },
    ]);

    for action in actions {
        let edited = apply(&start, Gesture::Act(action.clone()), Key::end_of(start.until));
        let text = write(&edited);
        assert!(edited.script.iter().any(|it| it.action.name() == action.name()), "{action:?}\n{text}");
        assert_eq!(read(&text), edited, "{text}");
    }
}

#[test]
fn any_message_can_be_lost_by_a_line() {
    for text in
        ["generals; 3 s pass", "raft; A times out; 120 ms pass", "floodmin", "swim; A crashes; 2 s pass"]
    {
        let start = read(text);
        for (message, _) in run(&start).trace().messages().take(12) {
            let edited = apply(&start, Gesture::Act(Action::Drop { message }), Key::end_of(start.until));
            let text = write(&edited);
            assert!(
                edited.script.iter().any(|it| it.action == Action::Drop { message }),
                "{message}\n{text}"
            );
            assert_eq!(read(&text).script, edited.script, "{text}");
        }
    }
}

#[test]
fn a_run_that_takes_its_entries_while_it_grows_is_the_run_of_the_whole_script() {
    let whole = read(&lightcone_test_data::input_text("moves/figure-8.moves"));
    let mut empty = Scenario { script: Vec::new(), ..whole.clone() };
    empty.forget_moves();
    let mut growing = lightcone_sim::Growing::start(find("raft").unwrap(), empty).unwrap();

    let mut entries = whole.script.clone();
    entries.sort_by_key(|entry| (entry.at, entry.rank));
    for entry in entries {
        while growing.peek().is_some_and(|key| key.instant() < (entry.at, entry.rank)) {
            growing.step();
        }
        growing.put(entry).unwrap();
        growing = growing.fork().unwrap();
    }
    let end = Key::end_of(whole.until);
    while growing.peek().is_some_and(|key| key <= end) {
        growing.step();
    }
    assert_eq!(growing.session().hash(end), run(&whole).hash(end));
}
