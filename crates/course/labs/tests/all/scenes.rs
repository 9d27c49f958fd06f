use lightcone_diagram::focus;
use lightcone_labs::{
    CheckReport, Judge, Lab, Room, Scene, Scenes, Selection, StepBeat, check, check_strictly, read,
};
use lightcone_protocols::all;
use lightcone_sim::{Action, NodeId, Ns};

/// A Raft server stores x=1, loses its disk at 1 s, and is asked for x at 1.6 s.
const AMNESIA: &str = r#"protocol = "raft"
nodes = 1
until = "3s"
workload = { ops = [] }
script = [
  { at = "500ms", do = "op", client = "c1", op = "put x 1", node = "A" },
  { at = "1s", do = "amnesia", node = "A" },
  { at = "1.2s", do = "recover", node = "A" },
  { at = "1.6s", do = "op", client = "c1", op = "get x", node = "A" },
]"#;

/// D stores a write for B, and hands it over after 1 s.
const HINT: &str = r#"protocol = "dynamo"
until = "3s"
params = { sloppy = true, read_repair = false }
network = { latency = { constant = "10ms" } }
workload = { ops = [] }
script = [
  { at = "50ms", do = "partition", groups = [["A", "D", "c1"], ["B", "C", "E", "c2"]], until = "1s" },
  { at = "100ms", do = "op", client = "c1", op = "put x 1", node = "A" },
]"#;

const LOSE_THE_HINT: &str = r#"```challenge
goal = "Keep the write from B."
when = { all = [{ not = { field = { node = "B", name = "store", contains = "x" } } }, { added = { at-most = 1 } }] }
solution = [{ at = "500ms", do = "amnesia", node = "D" }]
```
"#;

const BUSY: &str = "protocol = 'raft'\nuntil = '3s'\nworkload = { every = '20ms' }";

const NIL: &str = r#"{ operation = { is = "get x", answer = "nil" } }"#;
const ONE: &str = r#"{ operation = { is = "get x", answer = "1" } }"#;

fn lab(scenario: &str, steps: &[String]) -> Lab {
    let head = "format = 1\ntitle = \"T\"\nchapter = \"Consensus\"\nclaim = \"C\"";
    let text = format!("+++\n{head}\n[scenario]\n{scenario}\n+++\n{}", steps.concat());
    read("my.md", &text, all()).unwrap_or_else(|bad| panic!("{bad}"))
}

fn step(look: &str, rest: &str) -> String {
    format!("\n## A step\n\n```look\n{}\n```\n\n{rest}\n", look.replace("; ", "\n"))
}

fn question(keys: &str, right: &str, wrong: &str) -> String {
    let choice = |text, when| format!("[[choice]]\ntext = \"{text}\"\nwhen = {when}\nbecause = \"So.\"\n");
    format!(
        "```prediction\nquestion = \"Q?\"\n{keys}\n{}{}```\n",
        choice("Right", right),
        choice("Wrong", wrong)
    )
}

fn failures(checked: CheckReport) -> String {
    checked.claims.into_iter().filter(|claim| !claim.holds).map(|claim| claim.text + "\n").collect()
}

/// Asserts that `broken` fails only the strict check, with the message `says`, and that `mended` passes it.
fn assert_mended(scenario: &str, broken: &[String], says: &str, mended: &[String]) {
    let broken = lab(scenario, broken);
    assert_eq!(failures(check(&broken, all())), "");
    let said = failures(check_strictly(&broken, all()));
    assert!(said.contains(says), "{said}");
    assert_eq!(failures(check_strictly(&lab(scenario, mended), all())), "");
}

fn answer(scenario: &str, step: String) -> Scene {
    Scenes::new(&lab(scenario, &[step]), all()).at(0, StepBeat::Answer).unwrap()
}

#[test]
fn a_crowd_of_messages_fails_unless_the_step_narrows_its_focus_or_says_why() {
    let crowd = "from = '1s'; to = '2s'; focus = ['all']";
    let narrow = [step("from = '1s'; to = '2s'; focus = ['call put x 9']", "")];
    assert_mended(BUSY, &[step(crowd, "")], "groups of messages are in focus", &narrow);
    let excused = lab(BUSY, &[step(&format!("{crowd}; crowded = 'The load is the point.'"), "")]);
    assert!(!failures(check_strictly(&excused, all())).contains("groups of messages"));
}

#[test]
fn a_focus_that_does_not_fit_its_frame_fails() {
    let look = |to| [step(&format!("from = '1s'; to = '{to}'; focus = ['call c1']; crowded = 'Load.'"), "")];
    assert_mended(BUSY, &look("3s"), "at 390×844, the focus is out of its frame", &look("1.1s"));
}

#[test]
fn a_label_without_room_fails() {
    let key = "x".repeat(40);
    let at_once = |clients: u32| {
        let call =
            |n| format!("{{ at = '500ms', do = 'op', client = 'c{n}', op = 'put {key} {n}', node = 'A' }}, ");
        let script: String = (1..=clients).map(call).collect();
        let scenario = format!(
            "```scenario\nnetwork.latency.constant = '10ms'\nworkload.clients = {clients}\nscript = [{script}]\n```"
        );
        [step("to = '600ms'; focus = ['to A']; crowded = 'All call at once.'", &scenario)]
    };
    assert_mended(AMNESIA, &at_once(20), "has no room for its label", &at_once(2));
}

#[test]
fn an_answer_that_is_visible_when_it_is_asked_fails_unless_the_question_is_about_the_picture() {
    let asked = |at, keys| [step(&format!("from = '1.5s'; at = '{at}'"), &question(keys, NIL, ONE))];
    let says = "the answer is visible when it is asked";
    assert_mended(AMNESIA, &asked("2s", ""), says, &asked("1.6s", ""));
    assert_mended(AMNESIA, &asked("2s", ""), says, &asked("2s", "reading = true"));
}

#[test]
fn an_answer_that_the_step_before_has_shown_fails() {
    let steps = |to| {
        let before = step(&format!("from = '1.1s'; to = '{to}'"), "");
        [before, step("from = '1.5s'; at = '1.6s'", &question("", NIL, ONE))]
    };
    assert_mended(AMNESIA, &steps("2s"), "the step before shows this run until", &steps("1.6s"));
}

#[test]
fn that_nothing_has_happened_yet_gives_no_answer_away() {
    let safe = question("", "{ safe = true }", "{ safe = false }");
    assert_eq!(failures(check_strictly(&lab(HINT, &[step("at = '150ms'", &safe)]), all())), "");
    // A call that has already returned another value does reveal the answer.
    let asked = |at| {
        [step(&format!("from = '1.5s'; at = '{at}'"), &question("", &format!("{{ not = {ONE} }}"), ONE))]
    };
    assert_mended(AMNESIA, &asked("2s"), "visible when it is asked", &asked("1.6s"));
}

#[test]
fn a_challenge_that_opens_after_its_solution_fails() {
    let opens = |at| [step(&format!("from = '400ms'; at = '{at}'; state = []"), LOSE_THE_HINT)];
    assert_mended(
        HINT,
        &opens("600ms"),
        "opens at 600 ms, after its solution's first entry at 500 ms",
        &opens("450ms"),
    );
}

#[test]
fn subjects_and_pictures_that_the_run_does_not_have_fail_in_every_check() {
    let said = |look, text| failures(check(&lab(AMNESIA, &[step(look, text)]), all()));
    assert!(said("focus = ['crash A']; to = '900ms'", "").contains("focus `crash A`"));
    assert!(said("state = ['logg']", "").contains("did you mean `log`?"));
    assert!(said("focus = ['shows']", "").contains("`shows` stands for no event"));
    assert!(said("to = '1s'", "[The read](focus:call+get+x)").contains("the link `focus:call+get+x`"));
    assert_eq!(said("to = '2s'; state = ['log']", "[Both](focus:call+get+x,call+put+x+1)"), "");
}

#[test]
fn an_answer_plays_to_the_event_that_decides_it_and_marks_it() {
    let scene = answer(AMNESIA, step("at = '1.6s'; to = '2.2s'", &question("", NIL, ONE)));
    let read = scene.run.trace().ops().last().unwrap();
    let Some(Selection::Event(marked)) = scene.select else { panic!("{scene:?}") };
    assert_eq!((marked.node, Some(marked.index)), (read.id.client, read.returned));
    assert_eq!(scene.playhead, scene.run.trace().event(marked).unwrap().key);
    assert_eq!(scene.plays_from.map(|key| key.at), Some(Ns::ms(1_600)));
    let marks = focus::find(&*scene.run, scene.view.focus.as_ref().unwrap()).unwrap();
    assert!(marks.ops.iter().eq([&read.id]), "the read, and not the write before it");
    let shapes = |name: &str| {
        let (layout, frame) = scene.framed(Room::DESK);
        let layers = layout.scene(&*scene.run, &frame).layers;
        layers.iter().filter(|layer| layer.name == name).map(|layer| layer.shapes.len()).sum::<usize>()
    };
    assert!(shapes("selection") > 0 && shapes("cones") == 0, "a mark, and no light cones over the scene");
}

#[test]
fn an_answer_without_an_event_plays_to_the_time_that_it_names_or_to_the_end_of_the_span() {
    let stop = |keys, right| {
        let scene =
            answer(HINT, step("at = '150ms'; to = '900ms'", &question(keys, right, "{ safe = false }")));
        (scene.playhead.at, scene.select)
    };
    assert_eq!(stop("", "{ safe = true }"), (Ns::ms(900), None));
    assert_eq!(stop("", "{ at = { time = '700ms', that = { safe = true } } }"), (Ns::ms(700), None));
    assert_eq!(stop("at = '300ms'", "{ safe = true }"), (Ns::ms(300), None));
}

#[test]
fn a_step_that_aims_at_nothing_keeps_the_picture_of_the_answer_before() {
    let lab = lab(AMNESIA, &[step("at = '1.6s'", &question("", NIL, ONE)), "\n## To remember\n".to_owned()]);
    let scenes = Scenes::new(&lab, all());
    let (answer, next) = (scenes.at(0, StepBeat::Answer).unwrap(), scenes.at(1, StepBeat::Tell).unwrap());
    assert_eq!((next.playhead, next.plays_from, next.view), (answer.playhead, None, answer.view));
}

#[test]
fn the_frame_holds_a_playhead_that_stands_before_the_focus() {
    let lab = lab(BUSY, &[step("at = '1s'; focus = ['call put x 15']", "")]);
    let scene = Scenes::new(&lab, all()).at(0, StepBeat::Tell).unwrap();
    let (layout, frame) = scene.framed(Room::DESK);
    let (from, to) = frame.window.unwrap();
    assert!(scene.view.focus.unwrap().to > Some(Ns::ms(1_300)), "the call is much later");
    assert!((from..to).contains(&layout.x_of(scene.playhead.instant())));
}

#[test]
fn a_step_shows_the_panels_that_it_names_or_needs() {
    let panels = |look, rest| lab(HINT, &[step(look, rest)]).steps[0].panels();
    assert!(panels("", "").is_empty());
    assert_eq!(panels("select = 'A:2'", ""), ["event"]);
    assert_eq!(panels("select = 'A:2'; panels = ['next']", LOSE_THE_HINT), ["next", "verbs"]);
}

/// Returns the feedback for a run with these disk losses, given as `(server, time in ms)`.
fn feedback(challenge: &str, losses: &[(u16, u64)]) -> String {
    let lab = lab(HINT, &[step("", challenge)]);
    let mut made = lab.scenario.clone();
    for &(server, at) in losses {
        made.push(Ns::ms(at), Action::Amnesia { node: NodeId::server(server) });
    }
    let mut run = (lightcone_protocols::find("dynamo").unwrap().start)(made).unwrap();
    run.run_until(lab.scenario.until, 100_000);
    Judge::new(&*run, &lab.scenario.script).feedback(lab.steps[0].task.as_ref().unwrap(), all()).join(" ")
}

#[test]
fn feedback_says_what_happened_and_calls_a_change_late_only_if_it_would_have_worked_earlier() {
    assert_eq!(feedback(LOSE_THE_HINT, &[(3, 700)]), "");
    let late = feedback(LOSE_THE_HINT, &[(3, 2_000)]);
    assert!(
        late.starts_with("Too late: B's “store” became “x=1") && late.ends_with("same change earlier."),
        "{late}"
    );
    let wrong = feedback(LOSE_THE_HINT, &[(4, 2_000)]);
    assert!(wrong.starts_with("B's “store” became") && wrong.contains("Change the run so that"), "{wrong}");
    assert_eq!(feedback(LOSE_THE_HINT, &[(3, 500), (4, 600)]), "Make at most 1 change. You made 2.");
}

#[test]
fn an_authors_feedback_comes_first() {
    let miss = "[[miss]]\nwhen = { done = { what = 'amnesia' } }\nsay = 'It has no copy.'";
    let challenge =
        LOSE_THE_HINT.replace("}]\n```", &format!("}}]\nlate = 'D has handed over.'\n{miss}\n```"));
    assert_eq!(feedback(&challenge, &[(3, 2_000)]), "D has handed over.");
    assert_eq!(feedback(&challenge, &[(4, 2_000)]), "It has no copy.");
}
