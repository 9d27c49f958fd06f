use std::collections::BTreeMap;

use lightcone_building_blocks::connection::{Connected, OnRequest};
use lightcone_clocks::chat::Chat;
use lightcone_sim::protocol::TRANSPORT;
use lightcone_sim::scenario::Latency;
use lightcone_sim::{Action, NodeId, Ns, ProtocolEntry, Scenario};
use lightcone_story::hunted::{hunt_of, keeps_its_promises};
use lightcone_story::script::Script;
use lightcone_story::{A, B, C, Dice, Played, example, play, with};

const ENTRY: ProtocolEntry = ProtocolEntry::of::<Chat>();
const C1: NodeId = NodeId::client(0);

fn usual() -> Scenario {
    with(Chat::scenario(None), "delivery", "causal")
}

fn script(servers: u16) -> Script {
    Script::new(ENTRY, servers).set("delivery", "causal")
}

/// A node's screen, held lines and vector.
fn view(story: &Played, node: NodeId, ms: u64) -> [String; 3] {
    ["line", "held", "vector"].map(|name| story.field(node, Ns::ms(ms), name).join("; "))
}

/// A writes "one", which is late at C until 300 ms. B reads it, and writes "two" and "three".
fn late_cause() -> Script {
    let mut script = script(3);
    script.op(100, C1, "one", A);
    let late = script.hold(115, A, C, "line");
    script.op(130, C1, "two", B);
    script.op(140, C1, "three", B);
    script.release(300, late);
    script
}

#[test]
fn lines_are_held_back_until_their_cause_arrives() {
    let story = late_cause().play(400);

    assert_eq!(view(&story, C, 200), ["", "two; three", "[0, 0, 0]"]);
    assert_eq!(story.drawn(C, Ns::ms(200), "screen"), ["[two B, held]", "[three B, held]"]);
    assert_eq!(view(&story, C, 400), ["A: one; B: two; B: three", "", "[1, 2, 0]"]);
    assert_eq!(story.labels_of("line")[2], (B, "two [1, 1, 0]".to_owned()));
    assert_eq!(story.labels_of("line").len(), 6, "causal delivery adds no message");
}

#[test]
fn held_lines_survive_a_restart() {
    let mut script = late_cause();
    script.restart(200, C, 250);
    assert_eq!(view(&script.play(400), C, 400), ["A: one; B: two; B: three", "", "[1, 2, 0]"]);
}

#[test]
fn a_restart_between_two_deliveries_delivers_the_rest() {
    let mut script = late_cause();
    let calm = script.play(400);
    let event = *calm.session().trace().order().iter().rfind(|event| event.node == C).unwrap();
    script.act(0, Action::CrashInside { event, after: 1 });
    script.act(350, Action::Recover { node: C });
    let story = script.play(400);

    assert_eq!(story.role(C, Ns::ms(340)), None);
    assert_eq!(view(&story, C, 400), ["A: one; B: two; B: three", "", "[1, 2, 0]"]);
}

#[test]
fn concurrent_lines_are_not_held_back() {
    let mut script = script(2);
    script.op(100, C1, "tea", A);
    script.op(100, NodeId::client(1), "coffee", B);
    let story = script.play(200);

    assert_eq!(view(&story, A, 120), ["A: tea; B: coffee", "", "[1, 1]"]);
    assert_eq!(view(&story, B, 120), ["B: coffee; A: tea", "", "[1, 1]"]);
}

#[test]
fn a_lost_line_holds_back_its_authors_later_lines() {
    let mut script = script(2);
    script.op(100, C1, "one", A);
    script.cut(105, A, B, 150);
    script.op(200, C1, "two", A);
    assert_eq!(view(&script.play(5_000), B, 5_000), ["", "two", "[0, 0]"]);
}

/// Plays 20 lines on a network that reorders. Judges by the screens alone: a line's causes stand above it at its author.
fn is_in_causal_order(seed: u64, delivery: &str) -> bool {
    let mut dice = Dice::new(seed);
    let mut script = script(4).set("delivery", delivery);
    script.0.seed = seed;
    script.0.network.latency = Latency::Uniform { min: Ns::ms(1), max: Ns::ms(200) };
    for number in 0..20 {
        script.op(30 * number, C1, &format!("line {number}"), NodeId::server(dice.roll(4) as u16));
    }
    let story = script.play(2_000);

    let screen = |node: NodeId| (node.to_string(), story.field(node, Ns::s(2), "line"));
    let screens: BTreeMap<_, _> = (0..4).map(NodeId::server).map(screen).collect();
    screens.values().all(|screen| {
        assert_eq!(screen.len(), 20, "{seed}");
        screen.iter().enumerate().all(|(index, line)| {
            let mut causes = screens[&line[..1]].iter().take_while(|cause| *cause != line);
            causes.all(|cause| screen[..index].contains(cause))
        })
    })
}

#[test]
fn every_screen_gets_every_line_in_causal_order() {
    assert!((0..50).all(|seed| is_in_causal_order(seed, "causal")));
    assert!(!(0..50).all(|seed| is_in_causal_order(seed, "arrival")));
}

#[test]
fn headings_tell_of_holding_back_and_of_the_delivery() {
    let story = play::<Chat>(example::<Chat>("Causal delivery: hold back the answer"));
    assert_eq!(
        story.headings(),
        [
            "c1 types “lunch?” on A's phone",
            "B reads A's “lunch?”",
            "A reads B's “yes”",
            "C holds back “yes”: A's line 1 must come first",
            "C reads A's “lunch?” and delivers “yes”",
            "A and B read C's “yes”"
        ]
    );
}

#[test]
fn question_first_is_promised_and_holds() {
    let hunt = hunt_of(&ENTRY, usual(), &["delivery"]);
    assert_eq!(hunt.promises().sentences(), ["invariants: under all benign faults"]);
    keeps_its_promises(&ENTRY, hunt, 120);
}

#[test]
fn the_option_also_applies_over_connections() {
    let story = play::<Connected<Chat, OnRequest>>(with(usual(), TRANSPORT, "connections"));
    assert_eq!(story.field(A, Ns::s(5), "vector").len(), 1);
}
