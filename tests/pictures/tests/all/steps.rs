//! A lab's step on the board.

use lightcone_diagram::focus::find;
use lightcone_diagram::{Frame, Theme, svg_between};
use lightcone_labs::{Lab, Room, Scene, Scenes, StepBeat, read};
use lightcone_protocols::all;
use lightcone_sim::story::Story;

/// A lab about Raft's first election. Its second step keeps the picture.
fn lab(look: &str, answer: &str) -> Lab {
    let text = format!(
        r#"+++
format = 2
title = "Board"
chapter = "Consensus"
claim = "A leader stays."
[scenario]
protocol = "raft"
nodes = 3
until = "1s"
+++
## Ask

Look.

```look
at = "500ms"
focus = ["RequestVote // the first request", '"heartbeat"']
state = []
{look}
```

```prediction
question = "Is there a leader?"
at = "550ms"
focus = ["RequestVote"]
{answer}

[[choice]]
text = "Yes"
when = {{ ever = {{ role = {{ is = "leader" }} }} }}
because = "It has the votes."

[[choice]]
text = "No"
when = {{ not = {{ ever = {{ role = {{ is = "leader" }} }} }} }}
because = "Count the votes."
```

## Go on

Look again.
"#
    );
    read("board.md", &text, all()).expect("the lab is valid")
}

fn scene(lab: &Lab, step: usize, beat: StepBeat) -> Scene {
    Scenes::new(lab, all()).at(step, beat).expect("the beat has a scene")
}

fn svg(scene: &Scene) -> String {
    let (layout, frame) = scene.framed(Room::DESK);
    svg_between(&layout.scene(&*scene.run, &frame), Theme::Light, (0.0, layout.length()))
}

#[test]
fn the_answer_and_the_next_step_inherit_the_board() {
    let boards = |look, answer| {
        let lab = lab(look, answer);
        [(0, StepBeat::Ask), (0, StepBeat::Answer), (1, StepBeat::Tell)]
            .map(|(step, beat)| scene(&lab, step, beat).framed(Room::DESK).0.is_board())
    };
    assert_eq!(boards("", ""), [false; 3]);
    assert_eq!(boards("board = true", ""), [true; 3]);
    assert_eq!(boards("", "board = true"), [false, true, true]);
    assert_eq!(boards("board = true", "board = false"), [true, false, false]);
    assert_eq!(boards("board = true\nscale = \"true\"", ""), [false; 3]);
}

#[test]
fn an_open_question_hides_the_headings() {
    let names_winner = |look, beat| svg(&scene(&lab(look, ""), 0, beat)).contains(" wins ");
    assert!(!names_winner("board = true", StepBeat::Ask));
    assert!(names_winner("board = true", StepBeat::Answer));
    assert!(names_winner("board = true\nheadings = true", StepBeat::Ask));
}

#[test]
fn routine_subjects_and_remarks_are_drawn() {
    let scene = scene(&lab("board = true", ""), 0, StepBeat::Ask);
    let subjects = find(&*scene.run, scene.view.focus.as_ref().unwrap()).unwrap();
    assert!(subjects.messages.iter().any(|&id| scene.run.message(id).unwrap().routine));

    let svg = svg(&scene);
    assert!(svg.contains("first request") && svg.contains("heartbeat"));
    let (layout, frame) = scene.framed(Room::DESK);
    assert!(layout.is_board() && layout.length() + layout.pinned() <= Room::DESK.height);
    assert_eq!(layout.unplaced(&*scene.run, &frame), [""; 0]);
}

#[test]
fn no_heading_is_early_while_a_board_plays() {
    for room in [Room::DESK, Room::PHONE] {
        let scene = scene(&lab("board = true", ""), 0, StepBeat::Answer);
        let trace = scene.run.trace();
        let story = Story::of(trace);
        let whole = scene.framed(room).0;

        for &id in &trace.order()[..trace.count_until(scene.playhead)] {
            let now = trace.event(id).unwrap().key;
            let desc = whole.scene(&*scene.run, &Frame::at(now)).desc;
            assert_eq!(desc.contains(" wins "), !story.episodes(now).is_empty(), "{desc}");
        }
    }
}

fn of_course(id: &str) -> Lab {
    read(id, lightcone_labs::find(id).expect("a lab of the course"), all()).expect("the lab is valid")
}

#[test]
fn an_author_can_ask_for_the_times_of_outcomes() {
    let text = lightcone_labs::find("chain").unwrap().replacen("```look\n", "```look\nink = [\"axis\"]\n", 1);
    let scene = scene(&read("chain", &text, all()).unwrap(), 0, StepBeat::Tell);
    assert!(svg(&scene).contains(">0.530 s<"));
    assert!(!svg(&self::scene(&of_course("chain"), 0, StepBeat::Tell)).contains(">0.530 s<"));
}

#[test]
fn a_client_whose_call_has_a_heading_keeps_its_lane() {
    let scene = scene(&of_course("txn/2pc"), 4, StepBeat::Solution);
    assert!(svg(&scene).contains("has to wait") && scene.view.hidden_nodes.is_empty());
}
