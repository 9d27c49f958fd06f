//! A run that reuses the part unaffected by an edit equals a fresh run, byte for byte.

use std::collections::BTreeSet;

use lightcone_protocols::consensus::raft::Raft;
use lightcone_protocols::{all, find};
use lightcone_sim::causality::cone::Cone;
use lightcone_sim::ids::EventId;
use lightcone_sim::order::Key;
use lightcone_sim::planted::ReuseBug;
use lightcone_sim::scenario::KINDS;
use lightcone_sim::trace::Lane;
use lightcone_sim::{Action, Ns, ProtocolEntry, Run, Scenario, Session};
use lightcone_test_data::{is_sample, sample};
use lightcone_tests::models::{chance, offered};
use lightcone_tests::random::{Random, kind};
use lightcone_tests::run::{begin, in_turn, json, whole};

/// The number of scenarios for each of Raft, Paxos and 2PC, and the number spread over all protocols. Each is edited
/// three times.
const SCENARIOS: (u64, u64) = (100, 900);

fn from_beginning(entry: &ProtocolEntry, scenario: &Scenario) -> Box<dyn Session> {
    whole(begin(entry, scenario))
}

fn difference(one: &dyn Session, other: &dyn Session, random: &mut u64) -> Option<String> {
    let (a, b) = (one.trace(), other.trace());
    let end = Key::end_of(one.scenario().until);
    if a.order() != b.order() {
        let index = a.order().iter().zip(b.order()).take_while(|(was, is)| was == is).count();
        let at = |session: &dyn Session| -> Vec<_> {
            let trace = session.trace();
            trace
                .order()
                .iter()
                .skip(index)
                .take(2)
                .map(|&event| (event, trace.event(event).copied()))
                .collect()
        };
        return Some(format!("event {index}: {:#?} / {:#?}", at(one), at(other)));
    }
    if one.hash(end) != other.hash(end) {
        return Some("the hash".to_owned());
    }
    // Compare the raw records too, because the hash omits some fields.
    let mut lanes = a.lanes().zip(b.lanes());
    if let Some(((node, _), _)) = lanes.find(|((_, was), (_, is))| !is_same(was, is)) {
        return Some(format!("the line of {node}"));
    }
    if let Some(event) = a.order().iter().find(|&&event| a.vector(event) != b.vector(event)) {
        return Some(format!("the vector clock of {event}"));
    }
    if a.violations() != b.violations() {
        return Some(format!("violations: {:?} / {:?}", a.violations(), b.violations()));
    }
    if a.reached() != b.reached() || !a.cuts().eq(b.cuts()) {
        return Some("cuts, or how far it was computed".to_owned());
    }
    let acted = |session: &dyn Session| -> Vec<_> {
        session.scenario().script.iter().map(|entry| session.trace().has_acted(entry.id)).collect()
    };
    if acted(one) != acted(other) {
        return Some("which entries acted".to_owned());
    }
    (0..12).find_map(|_| {
        *random = random.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        let index = (*random >> 33) as usize % a.order().len();
        let event = a.order()[index];
        let now = a.event(event)?.key;
        different_at(one, other, event, now)
    })
}

fn is_same(was: &Lane, is: &Lane) -> bool {
    was.events == is.events
        && was.messages == is.messages
        && was.copies == is.copies
        && was.timers == is.timers
        && was.ops == is.ops
        && was.writes == is.writes
        && was.statuses == is.statuses
        && was.clock == is.clock
}

fn different_at(one: &dyn Session, other: &dyn Session, event: EventId, now: Key) -> Option<String> {
    for node in one.trace().nodes().iter() {
        if one.node(node, now) != other.node(node, now) {
            return Some(format!("{node} at {now}"));
        }
        if one.log(node, now, 0, 50) != other.log(node, now, 0, 50) {
            return Some(format!("the log of {node} at {now}"));
        }
    }
    if one.pending(now) != other.pending(now) {
        return Some(format!("what is pending at {now}"));
    }
    if one.explain(event) != other.explain(event) {
        return Some(format!("what is told of {event}"));
    }
    let ops = |session: &dyn Session| -> Vec<_> {
        session.trace().ops().map(|op| (op.id, session.op(op.id))).collect()
    };
    (ops(one) != ops(other)).then(|| "what operations were told".to_owned())
}

#[derive(Default)]
struct Taken {
    edits: u64,
    reused: u64,
    events: u64,
    of: u64,
    violated: u64,
    kinds: BTreeSet<String>,
}

impl Taken {
    fn add(&mut self, other: Taken) {
        self.edits += other.edits;
        self.reused += other.reused;
        self.events += other.events;
        self.of += other.of;
        self.violated += other.violated;
        self.kinds.extend(other.kinds);
    }
}

/// For Raft, Paxos and 2PC, even seeds use a broken variant, so that there are violations to compare.
fn scenario(entry: &ProtocolEntry, seed: u64, random: &mut Random) -> Scenario {
    let mut scenario = random.scenario(entry, 3..=5);
    let variant = match entry.name {
        "raft" => ["apply-uncommitted", "no-consistency-check"][seed as usize / 2 % 2],
        "paxos" => "quorum-too-small",
        "2pc" => "decide-alone",
        _ => return scenario,
    };
    if seed.is_multiple_of(2) {
        scenario.params.insert("variant".to_owned(), variant.into());
    }
    scenario
}

fn one(entry: &ProtocolEntry, seed: u64, taken: &mut Taken) {
    let mut random = Random::new(seed);
    let mut scenario = scenario(entry, seed, &mut random);
    if seed.is_multiple_of(3) {
        random.add_settings(&mut scenario);
    }
    if seed.is_multiple_of(5) {
        chance::add_settings(seed, &mut scenario);
    }
    let calm = from_beginning(entry, &scenario);
    random.add_faults(&mut scenario, &*calm, entry.info.ops);
    let mut run = from_beginning(entry, &scenario);
    let mut chance = seed;
    for turn in 0..3 {
        let mut edited = match turn {
            2 => random.model_edit(&scenario, &*run),
            _ => random.edit(&scenario, &*run, entry.info.ops),
        };
        if turn == 0 {
            offered::add_entries(seed, &mut edited);
        }
        let fresh = from_beginning(entry, &edited);
        taken.edits += 1;
        taken.of += fresh.trace().order().len() as u64;
        let resumed = (entry.resume)(&*run, &edited).expect("random edits are valid");
        let Some(again) = resumed else {
            (scenario, run) = (edited, fresh);
            continue;
        };
        taken.reused += 1;
        taken.events += again.trace().order().len() as u64;
        for entry in edited.script.iter().filter(|entry| !scenario.script.contains(entry)) {
            taken.kinds.insert(kind(&entry.action));
        }
        let again = whole(again);
        taken.violated += u64::from(!again.trace().violations().is_empty());
        if let Some(difference) = difference(&*fresh, &*again, &mut chance) {
            panic!("seed {seed}: {difference}\n{}\n{}", json(&scenario), json(&edited));
        }
        let cone = |new: &dyn Session| Cone::of_edit((&scenario, run.trace()), (&edited, new.trace()));
        assert_eq!(cone(&*fresh), cone(&*again));
        (scenario, run) = (edited, again);
    }
}

#[test]
fn long_sweep_what_is_taken_over_is_what_would_be_computed() {
    let with_variants = ["raft", "paxos", "2pc"].map(|name| find(name).expect("it is registered"));
    let theirs = with_variants.into_iter().flat_map(|entry| (0..SCENARIOS.0).map(move |seed| (entry, seed)));
    // The sample has every protocol once.
    let spread = if is_sample() { all().len() as u64 } else { SCENARIOS.1 };
    let scenarios: Vec<_> = sample(theirs).chain(in_turn(spread)).collect();
    let mut all = Taken::default();
    // This is the slowest test, so split it across two threads.
    std::thread::scope(|scope| {
        let halves = [0, 1].map(|half| {
            let scenarios = scenarios.iter().skip(half).step_by(2);
            scope.spawn(move || {
                let mut taken = Taken::default();
                scenarios.for_each(|&(entry, seed)| one(entry, seed, &mut taken));
                taken
            })
        });
        halves.into_iter().for_each(|half| all.add(half.join().expect("every run is as computed")));
    });
    println!(
        "{} edits, {} took something over, {} % of all events; {} runs violate something",
        all.edits,
        all.reused,
        100 * all.events / all.of.max(1),
        all.violated
    );
    assert!(all.reused * 4 >= all.edits);
    if is_sample() {
        return;
    }

    assert!(all.violated >= 10);
    // `end-faults` is covered by the CLI's `written.rs` tests, and `load` by `load.rs`.
    for kind in KINDS.into_iter().filter(|kind| !["end-faults", "load"].contains(kind)) {
        assert!(all.kinds.contains(kind), "no edit with an entry of kind {kind} took anything over");
    }
}

fn caught(bug: ReuseBug, edits: u64) -> Option<u64> {
    let entry = find("raft").expect("raft is registered");
    let is_caught = |&seed: &u64| {
        let mut random = Random::new(seed);
        let mut scenario = scenario(entry, seed, &mut random);
        let calm = from_beginning(entry, &scenario);
        random.add_faults(&mut scenario, &*calm, entry.info.ops);
        let mut run = Run::<Raft>::start(scenario.clone()).expect("random scenarios are valid");
        run.run_until(scenario.until, 1_000_000);
        let edited = random.edit(&scenario, &run, entry.info.ops);
        let Some(again) = run.resumed_wrongly(&edited, bug) else { return false };
        let again = whole(Box::new(again));
        difference(&*from_beginning(entry, &edited), &*again, &mut seed.clone()).is_some()
    };
    (0..edits).find(is_caught)
}

#[test]
#[ignore = "slow"]
fn slow_whoever_takes_over_too_much_is_caught() {
    for bug in ReuseBug::ALL {
        let caught = caught(bug, 150);
        println!("{bug:?}: caught by edit {caught:?} of 150");
        assert!(caught.is_some(), "{bug:?} was not caught");
    }
}

#[test]
fn a_new_run_takes_nothing_over() {
    let entry = find("raft").expect("raft is registered");
    let scenario = (entry.scenario)(None);
    let run = from_beginning(entry, &scenario);
    let changes: [fn(&mut Scenario); 5] = [
        |scenario| scenario.seed += 1,
        |scenario| scenario.nodes += 2,
        |scenario| scenario.network.loss_ppm += 1,
        |scenario| scenario.workload.every = Ns::ms(77),
        |scenario| drop(scenario.params.insert("variant".to_owned(), "none".into())),
    ];
    for change in changes {
        let mut other = scenario.clone();
        change(&mut other);
        assert!(!matches!((entry.resume)(&*run, &other), Ok(Some(_))));
    }
}

#[test]
fn an_edit_at_the_middle_takes_over_nearly_half() {
    let entry = find("raft").expect("raft is registered");
    let mut scenario = (entry.scenario)(None);
    scenario.until = Ns::s(100);
    let run = from_beginning(entry, &scenario);
    let mut edited = scenario.clone();
    edited.push(Ns::s(50), Action::Crash { node: lightcone_sim::NodeId::server(0) });
    let before = run.trace().count_until(Key::end_of(Ns::s(50)));
    let again = (entry.resume)(&*run, &edited).expect("valid").expect("an edit");
    let taken = again.trace().order().len();
    assert!(taken <= before && before - taken <= before / 16 + 128, "{taken} of {before}");
}
