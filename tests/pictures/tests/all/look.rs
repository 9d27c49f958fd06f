//! Scenes look like stories, leave out idle clients, and write no word at a time at which it is false.

use lightcone_diagram::{Flow, Geometry, shapes};
use lightcone_labs::{Lab, Room, Scene, Scenes, StepBeat, find, read};
use lightcone_protocols::all;
use lightcone_sim::{Action, Ns};

const HEAD: &str = r#"+++
format = 2
title = "Idle"
chapter = "Consensus"
claim = "None."

[scenario]
protocol = "dynamo"
nodes = 3
until = "2s"
network = { latency = { constant = "10ms" } }
workload = { clients = 3, ops = [] }
script = [
  { at = "100ms", do = "op", client = "c1", op = "put x 1", node = "A" },
  { at = "600ms", do = "op", client = "c2", op = "get x", node = "B" },
]
+++

## A write

```look
at = "200ms"
to = "200ms"
focus = ["call c1"]
```

"#;

fn lab_with(text: &str) -> Lab {
    read("idle", &[HEAD, text].concat(), all()).expect("a valid lab")
}

fn hidden(scene: &Scene) -> String {
    scene.view.hidden_nodes.iter().map(ToString::to_string).collect::<Vec<_>>().join(" ")
}

/// Each text, with its position along the time axis.
fn texts(scene: &Scene, room: Room) -> Vec<(String, f64)> {
    let (layout, frame) = scene.framed(room);
    let drawn = layout.scene(&*scene.run, &frame);
    let texts = shapes(&drawn).filter_map(|shape| match &shape.geometry {
        Geometry::Text { content, x, y, .. } => {
            Some((content.clone(), if room.flow == Flow::LeftToRight { *x } else { *y }))
        }
        _ => None,
    });
    texts.collect()
}

#[test]
fn a_step_hides_only_the_clients_that_it_does_not_need() {
    let question = r#"Look.

```prediction
question = "Does anybody read the value?"
at = "700ms"
focus = ["call c2"]

[[choice]]
text = "Yes"
when = { operation = { answer = "1" } }
because = "It is read."

[[choice]]
text = "No"
when = { not = { operation = { answer = "1" } } }
because = "It is read."
```
"#;
    for (text, expected) in [
        ("A stores x.", "c2 c3"),
        ("It is c3's turn.", "c2"),
        ("[A read](focus:call+c2) follows.", "c3"),
        ("Clients wait.", ""),
        (question, ""),
    ] {
        let lab = lab_with(text);
        for beat in lab.steps[0].beats() {
            assert_eq!(hidden(&Scenes::new(&lab, all()).at(0, beat).unwrap()), expected, "{text}");
        }
    }
}

#[test]
fn a_hidden_client_is_named_and_comes_back_with_its_call() {
    let lab = lab_with("A stores x.");
    let mut edited = lab.scenario.clone();
    edited
        .push(Ns::ms(150), Action::Op { client: "c3".parse().unwrap(), op: "get x".to_owned(), node: None });

    let scene = Scenes::new(&lab, all()).opening(0, &edited, false).unwrap();
    assert_eq!(hidden(&scene), "c2");
    assert!(texts(&scene, Room::DESK).iter().any(|(text, _)| text == "c2 hidden"));
}

#[test]
fn a_partition_is_named_before_its_end_and_the_healing_after_it() {
    let lab = read("quorum", find("dynamo/quorum").unwrap(), all()).unwrap();
    for beat in [StepBeat::Tell, StepBeat::Solution] {
        let scene = Scenes::new(&lab, all()).at(3, beat).unwrap();
        for room in [Room::DESK, Room::PHONE] {
            let end = scene.framed(room).0.x_of((Ns::s(1), u32::MAX));
            let texts = texts(&scene, room);
            assert!(texts.iter().any(|(text, _)| text == "partition"));
            for (text, along) in texts {
                assert!(text != "partition" || along < end + 5.0, "{beat:?} {room:?}");
                assert!(text != "healed" || along > end, "{beat:?} {room:?}");
            }
        }
    }
}

#[test]
fn a_board_names_no_healing_while_a_cut_remains_and_tints_nothing() {
    let text = find("vr").unwrap().replace("from = \"980ms\"", "from = \"795ms\"\nboard = true");
    let text =
        text.replace(r#""got B#6 // C discards x=1""#, r#""call put x 1", "B#5", 'headline C "discards"'"#);
    let lab = read("vr", &text, all()).unwrap();
    let scene = Scenes::new(&lab, all()).at(6, StepBeat::Tell).unwrap();
    assert!(texts(&scene, Room::DESK).iter().all(|(text, _)| text != "healed"));

    let picture = scene.shapes(&lab.steps[6], Room::DESK).0;
    assert!(scene.is_board && shapes(&picture).all(|shape| shape.class != "episode-present"));
}
