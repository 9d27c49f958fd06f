use lightcone_avoiding::crdt::data::Type;
use lightcone_avoiding::crdt::replica::Replica;
use lightcone_avoiding::crdt::{Crdt, Op, Params};
use lightcone_sim::order::Key;
use lightcone_sim::protocol::numbers::Gauge;
use lightcone_sim::sorted::Set;
use lightcone_sim::{Action, NodeId, Nodes, Ns, Protocol, ProtocolEntry, Scenario};
use lightcone_story::hunted::{hunt_of, keeps_its_promises};
use lightcone_story::*;

const CONVERGENCE: &str = "strong convergence";
const FORMS: [&str; 3] = ["states", "deltas", "operations"];

const TYPING: &[&str] = &["type 0 ab", "type 1 xyz", "type 9 q", "erase 0 1", "erase 1 2"];

const LAWFUL: [(&str, Type, &[&str]); 10] = [
    ("add-wins", Type::AddWins, &["add x", "add y", "remove x", "remove y"]),
    ("two-phase", Type::TwoPhase, &["add x", "add y", "add z", "remove x"]),
    ("multi-value", Type::MultiValue, &["write x", "write y", "write z"]),
    ("last-writer-wins", Type::LastWriterWins, &["write x", "write y", "write z"]),
    ("map", Type::Map, &["put x 1", "put x 2", "put y 1", "remove x"]),
    ("counter", Type::Counter, &["add 3", "add 1", "remove 2"]),
    ("rga", Type::Rga, TYPING),
    ("logoot", Type::Logoot, TYPING),
    ("fugue", Type::Fugue, TYPING),
    ("last-writer-wins-map", Type::LastWriterWinsMap, &["put x 1", "put x 2", "put y 1", "remove x"]),
];

fn ask(ms: u64, client: u16, op: &str, node: NodeId) -> (Ns, Action) {
    (Ns::ms(ms), Action::Op { client: NodeId::client(client), op: op.to_owned(), node: Some(node) })
}

fn values(story: &Played) -> Vec<String> {
    let until = story.session().scenario().until;
    let held = |node| story.field(node, until, "value").into_iter().chain(story.field(node, until, "text"));
    [A, B, C].into_iter().flat_map(held).collect()
}

fn with_calls(mut scenario: Scenario, seed: u64, ops: &[&str]) -> Scenario {
    let mut dice = Dice::new(seed);
    scenario.script.retain(|entry| !matches!(entry.action, Action::Op { .. }));
    for call in 0..12 {
        let op = ops[dice.roll(ops.len() as u64) as usize];
        let (client, node) = (call % 2, NodeId::server(dice.roll(3) as u16));
        let (at, action) = ask(60 + 200 * u64::from(call) + dice.roll(150), client, op, node);
        scenario.push(at, action);
    }
    scenario
}

#[test]
fn an_addition_wins_against_a_removal_that_did_not_know_it() {
    let story = play::<Crdt>(Crdt::scenario(None));
    assert_eq!(values(&story), ["milk"; 3]);
    assert_eq!(story.answers().last(), Some(&Some("milk".to_owned())));
    let story = play::<Crdt>(with(Crdt::scenario(None), "type", "two-phase"));
    assert_eq!(values(&story), ["empty"; 3], "what was removed once stays away");
}

#[test]
fn all_forms_give_the_same_values_for_the_same_operations() {
    for (seed, (name, _, ops)) in (0..).zip(LAWFUL) {
        let scenario = with(with_calls(quiet::<Crdt>(), seed, ops), "type", name);
        let all = FORMS.map(|form| {
            let story = play::<Crdt>(with(scenario.clone(), "form", form));
            assert!(story.broken().is_empty(), "{name} {form}: {:?}", story.findings());
            (values(&story), story.answers())
        });
        assert!(all[0] == all[1] && all[1] == all[2], "{name}: {all:?}");
    }
}

fn replicas(kind: Type, ops: &[&str], seed: u64) -> [Replica; 3] {
    let params = Params { kind, ..Params::default() };
    let mut dice = Dice::new(seed);
    let mut all = [0; 3].map(|_| Replica::new(kind));
    for _ in 0..8 {
        let (one, other) = (dice.roll(3) as usize, dice.roll(3) as usize);
        let op: Op = ops[dice.roll(ops.len() as u64) as usize].parse().unwrap();
        let change = all[one].change(kind, &op).unwrap();
        all[one].update(NodeId::server(one as u16), &params, change);
        if dice.roll(3) == 0 && kind.is_lawful() {
            all[other] = merged(kind, &all[other], &all[one]);
        }
    }
    all
}

fn merged(kind: Type, one: &Replica, other: &Replica) -> Replica {
    let mut merged = one.clone();
    assert!(merged.merge(kind, &other.news(Set::new())));
    merged
}

/// Returns whether merging is associative, commutative and idempotent, comparing the read values of random states.
fn laws(kind: Type, ops: &[&str]) -> [bool; 3] {
    let mut laws = [true; 3];
    for seed in 0..300 {
        let [a, b, c] = replicas(kind, ops, seed);
        let join = |one: &Replica, other: &Replica| merged(kind, one, other);
        let reads = |one: &Replica, other: &Replica| one.data.read(kind) == other.data.read(kind);
        laws[0] &= reads(&join(&join(&a, &b), &c), &join(&a, &join(&b, &c)));
        laws[1] &= reads(&join(&a, &b), &join(&b, &a));
        laws[2] &= reads(&join(&a, &a), &a) && reads(&join(&join(&a, &b), &b), &join(&a, &b));
    }
    laws
}

#[test]
fn merging_keeps_three_laws_and_each_wrong_type_breaks_one_of_them() {
    for (name, kind, ops) in LAWFUL {
        assert_eq!(laws(kind, ops), [true; 3], "{name}");
    }
    let counts = ["add 1", "add 4"];
    assert_eq!(laws(Type::Sum, &counts), [true, true, false]);
    assert_eq!(laws(Type::LastArrival, &["write x", "write y"]), [true, false, true]);
    let [is_associative, is_commutative, _] = laws(Type::Mean, &counts);
    assert!(!is_associative && is_commutative);
}

#[test]
fn a_wrong_merge_never_comes_to_rest() {
    for (kind, op) in [("sum", "add 1"), ("last-arrival", "write x"), ("mean", "add 8")] {
        let other = if kind == "last-arrival" { "write y" } else { "add 4" };
        let calls = [ask(100, 0, op, A), ask(100, 1, other, C), ask(300, 0, op, A)];
        let story = play::<Crdt>(with(with_script(quiet::<Crdt>(), calls), "type", kind));
        assert_eq!(story.broken(), [CONVERGENCE], "{kind}");
    }
}

#[test]
fn an_operation_of_another_type_is_refused() {
    let story = play::<Crdt>(with_script(quiet::<Crdt>(), [ask(100, 0, "write x", A)]));
    assert_eq!(story.answers(), [Some("refused: a set knows `add x`, `remove x` and `read`".to_owned())]);
    let counter = with(with_script(quiet::<Crdt>(), [ask(100, 0, "add x", A)]), "type", "counter");
    let refused = "refused: a counter knows `add 2`, `remove 1` and `read`";
    assert_eq!(play::<Crdt>(counter).answers(), [Some(refused.to_owned())]);
}

/// Types one word on each of two disconnected replicas, and returns the merged text. With `backwards`, the last letter
/// is typed first.
fn typed_at_once(kind: Type, words: [&str; 2], backwards: bool) -> String {
    let params = Params { kind, ..Params::default() };
    let replicas = [0, 1].map(|position| {
        let mut replica = Replica::new(kind);
        let letters: Vec<char> = if backwards {
            words[position].chars().rev().collect()
        } else {
            words[position].chars().collect()
        };
        for (index, letter) in letters.into_iter().enumerate() {
            let op: Op = format!("type {} {letter}", if backwards { 0 } else { index }).parse().unwrap();
            let change = replica.change(kind, &op).unwrap();
            replica.update(NodeId::server(position as u16), &params, change);
        }
        assert_eq!(replica.data.read(kind), words[position]);
        replica
    });
    merged(kind, &replicas[0], &replicas[1]).data.read(kind).to_string()
}

/// Kleppmann et al., *Interleaving anomalies in collaborative text editors* (2019), and Weidner and Kleppmann, *The Art of the Fugue*
/// (2023).
#[test]
fn what_two_people_type_at_one_place_is_mixed_or_not() {
    for (kind, backwards, mixes) in [
        (Type::Logoot, false, true),
        (Type::Rga, false, false),
        (Type::Rga, true, true),
        (Type::Fugue, false, false),
        (Type::Fugue, true, false),
    ] {
        let text = typed_at_once(kind, ["milk", "eggs"], backwards);
        let is_whole = text == "milkeggs" || text == "eggsmilk";
        assert_eq!(is_whole, !mixes, "{kind:?}, backwards: {backwards}: {text}");
    }
}

#[test]
fn what_is_typed_is_written_as_it_is_read() {
    for text in ["type 0 hello", "type 3 hello world", "type 3 \" a\"", "type 0 \"two\\nlines\"", "erase 2 4"]
    {
        assert_eq!(text.parse::<Op>().unwrap().to_string(), text);
    }
    for text in ["type", "type x y", "type 1", "erase 1", "erase a b", "type 0 \"open"] {
        assert!(text.parse::<Op>().is_err(), "{text}");
    }
}

#[test]
fn a_wall_clock_that_was_ahead_wins_until_the_others_have_caught_up() {
    let last = |clock: &str, ms: u64| {
        let ahead = (Ns(1), Action::clock(C, Some(1_000_000_000), None));
        let right = (Ns::ms(200), Action::clock(C, Some(0), None));
        let script = [ahead, ask(100, 1, "write early", C), right, ask(ms, 0, "write late", A)];
        let scenario = with_script(quiet::<Crdt>(), script);
        let story = play::<Crdt>(with(with(scenario, "type", "last-writer-wins"), "clock", clock));
        assert!(story.broken().is_empty(), "{clock}: {:?}", story.findings());
        values(&story)
    };
    assert_eq!(last("wall", 400), ["early"; 3]);
    assert_eq!(last("wall", 1_300), ["late"; 3]);
    assert_eq!(last("hybrid", 400), ["late"; 3]);
    assert_eq!(last("logical", 400), ["late"; 3]);
}

#[test]
fn a_removed_key_comes_back_if_its_tombstone_is_forgotten_too_early() {
    let run = |forget_after: Ns| {
        let cut = Action::Partition {
            groups: vec![vec![A, B], vec![C]],
            until: Some(Ns::ms(1_500)),
            one_way: false,
        };
        let script = [
            ask(100, 0, "put x 1", A),
            (Ns::ms(300), cut),
            ask(500, 0, "remove x", A),
            ask(600, 1, "put y 1", C),
        ];
        let scenario = Scenario { until: Ns::s(3), ..with_script(quiet::<Crdt>(), script) };
        let scenario = with(with(scenario, "type", "last-writer-wins-map"), "clock", "wall");
        play::<Crdt>(with(scenario, "forget_after", forget_after.0))
    };
    let kept = run(Ns::ZERO);
    assert_eq!(values(&kept), ["y: 1"; 3]);
    assert_eq!(kept.field(C, Ns::s(3), "tombstones"), ["1"]);
    assert_eq!(values(&run(Ns::s(2))), ["y: 1"; 3]);
    assert_eq!(values(&run(Ns::ms(400))), ["x: 1, y: 1"; 3]);
}

#[test]
fn a_counter_does_not_say_how_old_a_tombstone_is() {
    let params = Params { forget_after: Ns::s(1), ..Params::default() };
    assert!(Crdt::new(params, Nodes { servers: 3, clients: 1 }).is_err());
}

#[test]
fn a_call_that_comes_twice_counts_once() {
    let c1 = NodeId::client(0);
    let call = |ms, op: &str| (Ns::ms(ms), Action::Op { client: c1, op: op.to_owned(), node: Some(A) });
    let copy = (Ns::ms(105), Action::Duplicate { message: lightcone_sim::ids::MsgId::new(c1, 1) });
    let scenario =
        with_script(with(quiet::<Crdt>(), "type", "counter"), [call(100, "add 2"), copy, call(900, "read")]);
    assert_eq!(lightcone_story::clients::answers(&play::<Crdt>(scenario)), ["ok", "2"]);
}

#[test]
fn each_crdt_converges_in_each_form() {
    for (name, ..) in LAWFUL {
        for form in FORMS {
            let usual = with(with(Crdt::scenario(None), "type", name), "form", form);
            keeps_its_promises(
                &ProtocolEntry::of::<Crdt>(),
                hunt_of(&ProtocolEntry::of::<Crdt>(), usual, &["type", "form"]),
                10,
            );
        }
    }
}

#[test]
fn a_write_counts_as_lost_only_if_it_loses_to_a_concurrent_one() {
    // b replaces a. Then c and d are concurrent, and e replaces whatever is left of them.
    let script = [
        ask(100, 0, "write a", A),
        ask(200, 1, "write b", C),
        ask(300, 0, "write c", A),
        ask(300, 1, "write d", C),
        ask(400, 0, "write e", A),
    ];
    for (kind, lost) in [("last-writer-wins", 1), ("multi-value", 0)] {
        let scenario = with(with(quiet::<Crdt>(), "type", kind), "form", "operations");
        let story = play::<Crdt>(with_script(scenario, script.clone()));
        let gauges = story.session().simulation().gauges(B, Key::end_of(Ns::s(1)));
        assert!(gauges.contains(&Gauge::level("lost writes", lost)), "{kind}: {gauges:?}");
    }
}

#[test]
fn the_story_shows_an_addition_win_over_a_concurrent_removal() {
    let story = play::<Crdt>(Crdt::scenario(None));
    let headings = story.headings();
    for words in [
        "A removes milk: only what is tagged A:1",
        "C adds milk: tagged C:1",
        "C has {milk}: merges concurrent updates",
    ] {
        assert!(headings.iter().any(|heading| heading.contains(words)), "{words}: {headings:?}");
    }
}
