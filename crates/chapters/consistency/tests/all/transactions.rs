//! Transactions on one store: each phenomenon of the literature happens at exactly those isolation levels at which the literature
//! says that it can.

use std::collections::BTreeMap;

use lightcone_check::{Data, Model, runs};
use lightcone_consistency::isolation::{Level, TxnStore};
use lightcone_sim::ids::EventId;
use lightcone_sim::order::Key;
use lightcone_sim::protocol::promise::Guarantee;
use lightcone_sim::scenario::WeightedOp;
use lightcone_sim::{Action, NodeId, Ns, Protocol, Run, Scenario};
use lightcone_story::clients::holds;
use lightcone_story::hunted::failure;
use lightcone_story::{A, CALM, Played, example, play, quiet, trouble, with};
use serde_json::json;

const C1: NodeId = NodeId::client(0);
const C2: NodeId = NodeId::client(1);

/// An example of two interleaved transactions, and a predicate that detects its anomaly.
struct AnomalyCase {
    example: &'static str,
    by_cursor: bool,
    happened: fn(&End) -> bool,
}

struct End {
    /// The replies to c1 and c2.
    told: [String; 2],
    committed: BTreeMap<String, i64>,
}

impl End {
    fn both_committed(&self) -> bool {
        !self.told.iter().any(|told| told.starts_with("aborted"))
    }

    fn read(&self, client: usize) -> Vec<&str> {
        self.told[client].split(", ").filter_map(|did| did.strip_prefix("r ")).collect()
    }

    fn seen(&self, client: usize) -> i64 {
        let numbers =
            self.read(client).into_iter().filter_map(|read| read.split(' ').next_back()?.parse::<i64>().ok());
        numbers.sum()
    }

    fn sum(&self) -> i64 {
        self.committed.values().sum()
    }
}

const fn plainly(example: &'static str, happened: fn(&End) -> bool) -> AnomalyCase {
    AnomalyCase { example, by_cursor: false, happened }
}

const fn by_cursor(example: &'static str, happened: fn(&End) -> bool) -> AnomalyCase {
    AnomalyCase { example, by_cursor: true, happened }
}

const TORN: fn(&End) -> bool = |end| end.both_committed() && end.committed["x"] != end.committed["y"];
const TRANSIENT: fn(&End) -> bool = |end| !end.read(1).is_empty() && end.seen(1) != 100;
const LOST: fn(&End) -> bool = |end| end.both_committed() && end.committed["x"] != 150;
const CHANGED: fn(&End) -> bool = |end| matches!(end.read(0)[..], [first, second] if first != second);
const TOO_MUCH: fn(&End) -> bool = |end| end.sum() > 8;
const SKEWED: fn(&End) -> bool = |end| !end.read(0).is_empty() && end.seen(0) != 100;
const NOBODY: fn(&End) -> bool = |end| end.sum() < 1;

const DIRTY_WRITE: &str = "P0, G0: a dirty write";
const LOST_UPDATE: &str = "P4: a lost update";
const FUZZY_READ: &str = "P2: a fuzzy read";
const TWO_PHANTOMS: &str = "P3, G2: two phantoms";
const READ_SKEW: &str = "A5A, G-single: read skew";
const WRITE_SKEW: &str = "A5B, G2-item: write skew";

/// The columns of Berenson et al.'s Table 4, each with the cases that test for its anomaly.
fn critique() -> [(&'static str, Vec<AnomalyCase>); 8] {
    let both = |example, happened| vec![plainly(example, happened), by_cursor(example, happened)];
    [
        ("P0 dirty write", vec![plainly(DIRTY_WRITE, TORN)]),
        ("P1 dirty read", vec![plainly("P1: a dirty read", TRANSIENT)]),
        ("P4C cursor lost update", vec![by_cursor(LOST_UPDATE, LOST)]),
        ("P4 lost update", both(LOST_UPDATE, LOST)),
        ("P2 fuzzy read", both(FUZZY_READ, CHANGED)),
        ("P3 phantom", vec![plainly("P3: a phantom", CHANGED), plainly(TWO_PHANTOMS, TOO_MUCH)]),
        ("A5A read skew", both(READ_SKEW, SKEWED)),
        ("A5B write skew", both(WRITE_SKEW, NOBODY)),
    ]
}

fn adya() -> [(&'static str, Vec<AnomalyCase>); 7] {
    let one = |example, happened| vec![plainly(example, happened)];
    [
        ("G0", one(DIRTY_WRITE, TORN)),
        ("G1a", one("G1a: an aborted read", |end| end.told[1] == "r x 1")),
        ("G1b", one("G1b: an intermediate read", |end| end.told[1] == "r x 1")),
        (
            "G1c",
            one("G1c: circular information flow", |end| {
                end.told == ["w x 1, r y 2".to_owned(), "w y 2, r x 1".to_owned()]
            }),
        ),
        ("G-single", one(READ_SKEW, SKEWED)),
        ("G2-item", one(WRITE_SKEW, NOBODY)),
        ("G2", one(TWO_PHANTOMS, TOO_MUCH)),
    ]
}

fn at(level: Level, mut scenario: Scenario) -> Scenario {
    scenario.params.insert("level".to_owned(), serde_json::to_value(level).expect("a level has a name"));
    scenario
}

fn scenario(meeting: &AnomalyCase, level: Level) -> Scenario {
    let mut scenario = at(level, example::<TxnStore>(meeting.example));
    for entry in scenario.script.iter_mut().filter(|_| meeting.by_cursor) {
        if let Action::Op { op, .. } = &mut entry.action {
            *op = op.replace(" r ", " fetch ");
        }
    }
    scenario
}

fn committed(story: &Played, at: Ns) -> BTreeMap<String, i64> {
    let items = story.field(A, at, "committed");
    let item = |item: String| {
        let (key, value) = item.split_once(" = ").expect("an item");
        (key.to_owned(), value.parse().expect("a number"))
    };
    items.into_iter().map(item).collect()
}

fn end(meeting: &AnomalyCase, level: Level) -> End {
    let story = play::<TxnStore>(scenario(meeting, level));
    let answers = story.answers();
    let [.., Some(first), Some(second)] = &answers[..] else {
        panic!("{} at {level:?}: nobody waits for ever: {answers:?}", meeting.example)
    };
    End { told: [first.clone(), second.clone()], committed: committed(&story, Ns::ms(600)) }
}

/// Returns a table cell: whether the anomaly occurs at `level` in all, none or some of its cases.
fn cell(meetings: &[AnomalyCase], level: Level) -> &'static str {
    let happened = meetings.iter().filter(|meeting| (meeting.happened)(&end(meeting, level))).count();
    match happened {
        0 => "no",
        count if count == meetings.len() => "yes",
        _ => "sometimes",
    }
}

/// Table 4 of *A Critique of ANSI SQL Isolation Levels*. "No" is "not possible", "yes" is "possible".
#[rustfmt::skip]
const TABLE_4: [(Level, &str, [&str; 8]); 6] = [
    (Level::ReadUncommitted, "READ UNCOMMITTED (degree 1)", ["no", "yes", "yes", "yes", "yes", "yes", "yes", "yes"]),
    (Level::ReadCommitted, "READ COMMITTED (degree 2)", ["no", "no", "yes", "yes", "yes", "yes", "yes", "yes"]),
    (Level::CursorStability, "Cursor Stability", ["no", "no", "no", "sometimes", "sometimes", "yes", "yes", "sometimes"]),
    (Level::RepeatableRead, "REPEATABLE READ", ["no", "no", "no", "no", "no", "yes", "no", "no"]),
    (Level::SnapshotIsolation, "Snapshot", ["no", "no", "no", "no", "no", "sometimes", "no", "yes"]),
    (Level::Serializable, "ANSI SERIALIZABLE (degree 3)", ["no", "no", "no", "no", "no", "no", "no", "no"]),
];

#[test]
fn every_phenomenon_at_every_level_is_as_in_table_4_of_the_critique() {
    for (level, name, expected) in TABLE_4 {
        let row = critique().map(|(_, meetings)| cell(&meetings, level));
        assert_eq!(row, expected, "{name}");
    }
    // Degree 0, which the table omits, allows every anomaly. This shows that the test can detect dirty writes.
    assert_eq!(critique().map(|(_, meetings)| cell(&meetings, Level::Degree0)), ["yes"; 8]);
}

/// Adya's levels, and what each proscribes (*Weak Consistency*, 1999, Table 3-1 and §4).
const PROSCRIBED: [(Level, &str, &[&str]); 6] = [
    (Level::ReadUncommitted, "PL-1", &["G0"]),
    (Level::ReadCommitted, "PL-2", &["G1"]),
    (Level::CursorStability, "PL-CS", &["G1", "G-cursor"]),
    (Level::RepeatableRead, "PL-2.99", &["G1", "G2-item"]),
    (Level::SnapshotIsolation, "PL-SI", &["G1", "G-SI"]),
    (Level::Serializable, "PL-3", &["G1", "G2"]),
];

/// Returns the phenomena that cannot occur at a level that forbids `proscribed`. G-single on items is a special case of
/// G2-item.
fn cases(proscribed: &str) -> &'static [&'static str] {
    match proscribed {
        "G0" => &["G0"],
        "G1" => &["G0", "G1a", "G1b", "G1c"],
        "G-SI" => &["G-single"],
        "G2-item" => &["G-single", "G2-item"],
        "G2" => &["G-single", "G2-item", "G2"],
        _ => &[],
    }
}

#[test]
fn every_phenomenon_of_adya_happens_where_it_is_not_proscribed() {
    for (level, name, proscribed) in PROSCRIBED {
        for (phenomenon, meetings) in adya() {
            let is_forbidden = proscribed.iter().any(|wider| cases(wider).contains(&phenomenon));
            let expected = if is_forbidden { "no" } else { "yes" };
            assert_eq!(cell(&meetings, level), expected, "{phenomenon} at {name}");
        }
    }
}

fn store_at(level: Level, ops: &[(u64, NodeId, &str)]) -> Scenario {
    let mut scenario = at(level, quiet::<TxnStore>());
    scenario = with(scenario, "constraint", "");
    scenario.until = Ns::s(8);
    for &(ms, client, op) in ops {
        scenario.push(Ns::ms(ms), Action::Op { client, op: op.to_owned(), node: None });
    }
    scenario
}

fn answers(story: &Played) -> Vec<String> {
    story.answers().into_iter().map(|answer| answer.unwrap_or_default()).collect()
}

#[test]
fn whoever_closes_a_cycle_of_waiting_is_aborted_and_the_others_go_on() {
    let c3 = NodeId::client(2);
    let ring = [
        (0, C1, "txn w x 1, wait 100ms, w y 1"),
        (10, C2, "txn w y 2, wait 100ms, w z 2"),
        (20, c3, "txn w z 3, wait 100ms, w x 3"),
    ];
    let story = play::<TxnStore>(store_at(Level::Serializable, &ring));
    assert_eq!(answers(&story), ["w x 1, w y 1", "w y 2, w z 2", "aborted: deadlock with c1"]);
    assert!(story.noted(A, "would wait for each other for ever"));
    assert_eq!(
        committed(&story, Ns::s(1)),
        [("x", 1), ("y", 1), ("z", 2)].map(|(key, value)| (key.to_owned(), value)).into()
    );
}

#[test]
fn crashed_clients_hold_up_others_in_turn_so_service_is_promised_only_with_a_short_idle() {
    let c3 = NodeId::client(2);
    let calls =
        [(0, C1, "txn w x 1, w y 1, wait 1s"), (30, c3, "txn w x 3, wait 1s"), (200, C2, "txn w x 2")];
    let mut scenario = store_at(Level::Serializable, &calls);
    for node in [C1, c3] {
        scenario.push(Ns::ms(50), Action::Crash { node });
    }
    scenario.until = Ns::ms(10_055);
    let (slow, quick) =
        (play::<TxnStore>(scenario.clone()), play::<TxnStore>(with(scenario, "idle", 500_000_000)));
    assert_eq!(failure(&slow), Some((Guarantee::Service, false)), "c2 waits twice for 5 s");
    assert_eq!(failure(&quick), None);
}

#[test]
fn of_two_that_write_the_same_from_snapshots_the_first_to_commit_wins() {
    let both = [(0, C1, "txn r x, wait 100ms, w x 1"), (10, C2, "txn r x, w x 2")];
    let story = play::<TxnStore>(store_at(Level::SnapshotIsolation, &both));
    assert_eq!(answers(&story), ["aborted: another wrote x and committed first", "r x nil, w x 2"]);
    // A read for update counts as a write.
    let both = [(0, C1, "txn lock x, wait 100ms, w y 1"), (10, C2, "txn lock y, w x 2")];
    let story = play::<TxnStore>(store_at(Level::SnapshotIsolation, &both));
    assert_eq!(answers(&story), ["aborted: another wrote x and committed first", "r y nil, w x 2"]);
}

#[test]
fn the_little_language_says_what_is_wrong_with_a_transaction() {
    let wrong = [
        ("run", "txn STEP"),
        ("txn w x +5", "`w x +5` needs to know `x`: read it before"),
        ("txn r x, if x + y >= 1", "needs to know `y`"),
        ("txn r x, if x > 1", "`x > 1` is no constraint"),
        ("txn r 1", "`1` is no key"),
        ("txn w x much", "`much` is no whole number"),
        ("txn jump", "`jump` is no step"),
        ("txn fetch t*", "`t*` is no key"),
        ("txn wait long", "is not a time"),
    ];
    for (text, says) in wrong {
        let error = text.parse::<<TxnStore as Protocol>::Op>().expect_err(text);
        assert!(error.contains(says), "{text}: {error}");
    }
    let right = "txn r t*, fetch x, lock y, if t* - x + y <= -3, w x -5, w t1 7, append z 3, wait 1.5ms, wait 7ns, abort";
    let op = right.parse::<<TxnStore as Protocol>::Op>().expect("it is one");
    assert_eq!(op.to_string(), right);
    for offered in TxnStore::INFO.ops {
        assert_eq!(
            offered.parse::<<TxnStore as Protocol>::Op>().map(|op| op.to_string()),
            Ok((*offered).to_owned())
        );
    }
    let refused = Run::<TxnStore>::start(with(quiet::<TxnStore>(), "constraint", "x"));
    assert!(refused.err().expect("it is refused").to_string().contains("`x` is no constraint"));
}

#[test]
fn the_checker_finds_a_phenomenon_wherever_there_is_one_and_nowhere_else() {
    let mut others = Vec::new();
    for meeting in critique().into_iter().chain(adya()).flat_map(|(_, meetings)| meetings) {
        for level in Level::ALL {
            let happened = (meeting.happened)(&end(&meeting, level));
            // Read everything at the end, since the checker sees only what clients observed.
            let mut scenario = scenario(&meeting, level);
            let op = "txn r x, r y, r t*".to_owned();
            scenario.push(Ns::ms(500), Action::Op { client: C1, op, node: None });
            let story = play::<TxnStore>(scenario);
            let is_serializable = holds(&story, Data::RwRegister, Model::Serializable);
            assert!(!happened || is_serializable == Some(false), "{} at {level:?}", meeting.example);
            if !happened && is_serializable != Some(true) {
                others.push((meeting.example, level));
            }
        }
    }
    // Under snapshot isolation, this example shows write skew instead of G1c: each transaction misses the other's
    // write.
    assert_eq!(others, [("G1c: circular information flow", Level::SnapshotIsolation)]);
}

/// List-append transactions. Appended values are unique per key.
const LISTS: [&str; 5] = [
    "txn fetch x, append x {c}{n}",
    "txn fetch y, append y {c}{n}, r x",
    "txn r x, r y, append z {c}{n}",
    "txn r z, append x {c}{n}, append y {c}{n}",
    "txn append z {c}{n}, r x, abort",
];
const REGISTERS: [&str; 3] = ["txn r x, w y {c}{n}", "txn r y, w x {c}{n}", "txn r x, r y"];
const PREDICATES: [&str; 2] = ["txn r t*, append t{c}{n} 1", "txn r t*"];

/// Plays four clients that run transactions back to back. Even seeds add random faults.
fn busy(level: Level, ops: &[&str], seed: u64, until: Ns) -> Played {
    let mut usual = at(level, quiet::<TxnStore>());
    usual = with(usual, "constraint", "");
    usual.workload.clients = 4;
    usual.workload.every = Ns::ZERO;
    usual.workload.ops = ops.iter().map(|op| WeightedOp { op: (*op).to_owned(), weight: 1 }).collect();
    let mut scenario = if seed.is_multiple_of(2) { trouble(seed, usual, Ns::s(6)) } else { usual };
    (scenario.seed, scenario.until) = (seed, until);
    scenario.script.retain(|entry| entry.at < until);
    play::<TxnStore>(scenario)
}

/// Asserts that `promised` holds in every run, and that `not_promised` fails in at least one.
fn promises(level: Level, ops: &[&str], data: Data, promised: Model, not_promised: Option<Model>) {
    let (until, seeds) = if data == Data::RwRegister { (Ns::ms(400), 0..20) } else { (Ns::ms(1_500), 0..20) };
    let stories: Vec<Played> = seeds.map(|seed| busy(level, ops, seed, until)).collect();
    for (seed, story) in stories.iter().enumerate() {
        assert_eq!(holds(story, data, promised), Some(true), "{level:?}, {promised}, seed {seed}");
    }
    if let Some(model) = not_promised {
        let is_broken = stories.iter().any(|story| holds(story, data, model) == Some(false));
        assert!(is_broken, "{level:?} is not {model}, and that is to show");
    }
}

#[test]
fn whatever_happens_clients_see_what_their_level_promises_and_no_more() {
    let lists =
        |level, promised, not_promised| promises(level, &LISTS, Data::ListAppend, promised, not_promised);
    lists(Level::ReadUncommitted, Model::ReadUncommitted, Some(Model::ReadCommitted));
    lists(Level::CursorStability, Model::CursorStability, Some(Model::ConsistentView));
    lists(Level::RepeatableRead, Model::RepeatableRead, None);
    lists(Level::SnapshotIsolation, Model::StrongSnapshotIsolation, Some(Model::Serializable));
    lists(Level::Serializable, Model::StrictSerializable, None);
    // Without a cursor there are lost updates.
    let plainly = LISTS.map(|op| op.replace("fetch", "r"));
    let plainly: Vec<&str> = plainly.iter().map(String::as_str).collect();
    promises(
        Level::ReadCommitted,
        &plainly,
        Data::ListAppend,
        Model::ReadCommitted,
        Some(Model::CursorStability),
    );
}

#[test]
#[ignore = "slow"]
fn slow_so_it_is_with_registers_and_with_predicates() {
    let registers =
        |level, promised, not_promised| promises(level, &REGISTERS, Data::RwRegister, promised, not_promised);
    registers(Level::ReadCommitted, Model::ReadCommitted, Some(Model::RepeatableRead));
    registers(Level::SnapshotIsolation, Model::SnapshotIsolation, Some(Model::Serializable));
    registers(Level::Serializable, Model::StrictSerializable, None);
    let phantoms = |level, promised, not_promised| {
        promises(level, &PREDICATES, Data::ListAppend, promised, not_promised)
    };
    phantoms(Level::RepeatableRead, Model::RepeatableRead, Some(Model::Serializable));
    phantoms(Level::Serializable, Model::StrictSerializable, None);
}

#[test]
fn a_phantom_does_not_violate_repeatable_read() {
    for title in ["P3: a phantom", TWO_PHANTOMS] {
        let story = play::<TxnStore>(at(Level::RepeatableRead, example::<TxnStore>(title)));
        assert_eq!(holds(&story, Data::RwRegister, Model::Serializable), Some(false), "{title}");
        assert_eq!(holds(&story, Data::RwRegister, Model::RepeatableRead), Some(true), "{title}");
        assert_ne!(failure(&story), Some((Guarantee::Model("repeatable-read"), true)), "{title}");
    }
}

#[test]
fn changing_a_row_that_a_query_found_violates_repeatable_read() {
    let ops = [(0, C1, "txn w t1 4"), (100, C1, "txn r t*, wait 100ms, r t*"), (150, C2, "txn w t1 5")];
    let story = play::<TxnStore>(store_at(Level::ReadCommitted, &ops));
    assert_eq!(holds(&story, Data::RwRegister, Model::RepeatableRead), Some(false));
}

#[test]
fn money_is_moved_once_whatever_is_lost_doubled_or_down_and_the_store_comes_back_to_work() {
    let transfers = ["txn r x, r y, w x -10, w y +10", "txn r y, r x, w y -5, w x +5", "txn r x, r y"];
    let mut usual = with(TxnStore::scenario(None), "constraint", "x + y = 0");
    usual.workload.ops = transfers.map(|op| WeightedOp { op: op.to_owned(), weight: 1 }).into();
    for seed in 0..30 {
        let story = play::<TxnStore>(trouble(seed, usual.clone(), Ns::s(8)));
        assert!(story.broken().is_empty(), "seed {seed}: {:?}", story.findings());
        // Select the completed transactions that began after the faults ended.
        let (session, now) = (story.session(), CALM + Ns::s(1));
        let ended = session.trace().ops().filter(|op| {
            let invoked = session.trace().event(EventId { node: op.id.client, index: op.invoked });
            op.returned.is_some() && invoked.is_some_and(|event| event.at() > now)
        });
        let answers: Vec<String> = ended.filter_map(|op| session.op(op.id)?.1).collect();
        let committed = answers.iter().filter(|answer| !answer.starts_with("aborted")).count();
        assert!(committed > 0, "seed {seed}: {answers:?}");
    }
}

#[test]
fn what_was_open_when_the_store_crashed_is_aborted_and_what_was_committed_stays() {
    let ops = [(0, C1, "txn w x 1"), (100, C1, "txn w x 2, wait 200ms, w y 2"), (600, C2, "txn r x, r y")];
    let mut scenario = store_at(Level::Serializable, &ops);
    scenario.push(Ns::ms(200), Action::Crash { node: A });
    scenario.push(Ns::ms(250), Action::Recover { node: A });
    let story = play::<TxnStore>(scenario);
    assert_eq!(answers(&story), ["w x 1", "aborted: the store has crashed meanwhile", "r x 1, r y nil"]);
}

#[test]
fn a_client_that_falls_silent_loses_its_locks_after_a_while() {
    let ops = [(0, C1, "txn w x 1, wait 100ms, w y 1"), (100, C2, "txn r x")];
    let mut scenario = store_at(Level::Serializable, &ops);
    scenario.push(Ns::ms(50), Action::Crash { node: C1 });
    let story = play::<TxnStore>(scenario);
    assert!(story.noted(A, "A aborts c1's transaction: its timer of 5 s for c1 fires"));
    assert_eq!(story.answers()[1].as_deref(), Some("r x nil"));
}

#[test]
fn who_only_reads_may_look_back_and_the_whole_stays_serializable() {
    let ops = [(0, C1, "txn w x 1"), (100, C1, "txn w x 2"), (300, C2, "txn r x")];
    let story = play::<TxnStore>(with(store_at(Level::Serializable, &ops), "behind", 1));
    assert_eq!(answers(&story)[2], "r x 1");
    assert_eq!(holds(&story, Data::RwRegister, Model::Serializable), Some(true));
    assert_eq!(holds(&story, Data::RwRegister, Model::StrictSerializable), Some(false));
    // Committing a read-only transaction must not drop old versions that the next reader needs.
    let ops = [
        (0, C1, "txn w x 1, w y 1"),
        (100, C1, "txn w x 2"),
        (300, C2, "txn r x, r y"),
        (500, C2, "txn r x, r y"),
    ];
    let story = play::<TxnStore>(with(store_at(Level::Serializable, &ops), "behind", 1));
    assert_eq!(answers(&story)[2..], ["r x 1, r y 1", "r x 1, r y 1"]);
}

#[test]
fn a_client_that_has_lost_its_memory_is_not_told_that_what_never_ran_is_committed() {
    let mut scenario = store_at(Level::Serializable, &[(0, C1, "txn w x 1"), (500, C1, "txn w x 2")]);
    scenario.push(Ns::ms(200), Action::Amnesia { node: C1 });
    scenario.push(Ns::ms(300), Action::Recover { node: C1 });
    let told = answers(&play::<TxnStore>(scenario))[1].clone();
    assert!(told.starts_with("aborted"), "{told}");
}

#[test]
fn a_history_tells_what_was_computed_and_what_a_predicate_did_not_find() {
    let ops = [
        (0, C1, "txn w x 100, w t1 1"),
        (100, C1, "txn r x, if x >= 100, w x -30, r t*"),
        (300, C2, "txn lock x, w x +5, wait 1s, w t2 1"),
        (400, C1, "txn r x"),
    ];
    let mut scenario = store_at(Level::ReadUncommitted, &ops);
    scenario.until = Ns::ms(600);
    let story = play::<TxnStore>(scenario);
    let told = runs::history_of(story.session(), Key::end_of(Ns::ms(600))).history.operations;
    assert_eq!(
        told[1].asked,
        json!([["r", "x", null], ["w", "x", "70"], ["r", "t1", null, "t*"], ["r", "t2", null, "t*"]])
    );
    assert_eq!(
        told[1].told,
        json!([["r", "x", "100"], ["w", "x", "70"], ["r", "t1", "1", "t*"], ["r", "t2", null, "t*"]])
    );
    // c2 got no reply, but the history must include its writes, because another transaction read one.
    assert_eq!(told[2].asked, json!([["r", "x", null], ["w", "x", "75"], ["w", "t2", "1"]]));
    assert_eq!(told[3].told, json!([["r", "x", "75"]]));
}

#[test]
fn what_opens_by_the_protocols_name_can_be_judged_and_differs_from_level_to_level() {
    let is =
        |level, model| holds(&play::<TxnStore>(at(level, TxnStore::scenario(None))), Data::RwRegister, model);
    assert_eq!(is(Level::Serializable, Model::StrictSerializable), Some(true));
    assert_eq!(is(Level::SnapshotIsolation, Model::SnapshotIsolation), Some(true));
    assert_eq!(is(Level::SnapshotIsolation, Model::Serializable), Some(false));
}

#[test]
fn the_story_of_a_deadlock_shows_its_locks() {
    let mut scenario = quiet::<TxnStore>();
    for (ms, client, op) in [(100, C1, "txn r x, w x 1"), (105, C2, "txn r x, w x 2")] {
        scenario.push(Ns::ms(ms), Action::Op { client, op: op.to_owned(), node: None });
    }
    assert_eq!(
        play::<TxnStore>(scenario).headings(),
        [
            "c1 reads x=nil and keeps a read lock",
            "c2 reads x=nil and keeps a read lock",
            "c1 waits for c2: it needs a write lock on x",
            "a deadlock aborts c2, and c1 writes x=1",
            "c1 commits with x=1"
        ]
    );
}
