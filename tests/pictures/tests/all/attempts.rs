//! The picture and the feedback after a reader's edit in a lab.

use lightcone_diagram::focus::find;
use lightcone_labs::{Attempt, Judge, Lab, SHORT_COURSE, Scenes, StepBeat, read};
use lightcone_protocols::all;
use lightcone_sim::{Action, NodeId, Ns};
use rand::SeedableRng;
use rand::seq::IteratorRandom;
use rand_xoshiro::Xoshiro256PlusPlus;

fn lab(id: &str) -> Lab {
    read(id, lightcone_labs::find(id).expect("a lab"), all()).expect("a valid lab")
}

fn node(name: &str) -> NodeId {
    name.parse().expect("a node")
}

fn crash(ms: u64, name: &str) -> (Ns, Action) {
    (Ns::ms(ms), Action::Crash { node: node(name) })
}

fn recover(ms: u64, name: &str) -> (Ns, Action) {
    (Ns::ms(ms), Action::Recover { node: node(name) })
}

fn lose(ms: u64, message: &str) -> (Ns, Action) {
    (Ns::ms(ms), Action::Drop { message: message.parse().expect("a message") })
}

/// The attempt at a step, counted from 1, with all its feedback.
fn attempt(lab: &Lab, step: usize, edits: &[(Ns, Action)]) -> (Attempt, String) {
    let given = lab.scenario_of(step - 1);
    let mut made = given.clone();
    for (at, action) in edits {
        made.push(*at, action.clone());
    }

    let attempt = Scenes::new(lab, all()).attempt(step - 1, &made).expect("a scene");
    let task = lab.steps[step - 1].task.as_ref().expect("a task");
    let mut words = Judge::new(&*attempt.scene.run, &given.script).feedback(task, all());
    words.extend(attempt.summary.clone());
    (attempt, words.join(" "))
}

fn picture(lab: &Lab, step: usize, attempt: &Attempt) -> String {
    let step = &lab.steps[step - 1];
    format!("{:?}", attempt.scene.shapes(step, step.desk()).0)
}

#[test]
fn picture_and_feedback_reach_the_outcome() {
    let want = Action::Op { client: node("c1"), op: "want 4".to_owned(), node: None };
    for (id, step, edits, outcome) in [
        ("raft/election", 7, vec![crash(2_000, "C")], "wins term"),
        ("raft/election", 6, vec![crash(2_150, "B")], "term"),
        ("paxos/single", 4, vec![lose(130, "C#2")], "coffee"),
        ("raft/snapshots", 4, vec![crash(1_000, "D")], "snapshot"),
        ("raft/snapshots", 4, vec![crash(1_000, "D"), recover(3_000, "D")], "snapshot"),
        ("pat/reconcile", 3, vec![(Ns::ms(240), want)], "stops 2"),
        ("txn/2pc", 5, vec![lose(201, "A#5")], "blocked"),
    ] {
        let lab = lab(id);
        let (attempt, words) = attempt(&lab, step, &edits);
        assert!(!attempt.is_unfinished && words.contains(outcome), "{id}/{step}: {words}");
        assert!(picture(&lab, step, &attempt).contains(outcome), "{id}/{step}: {attempt:?}");
    }
}

#[test]
fn a_delayed_arrow_says_so() {
    let lab = lab("raft/election");
    let message = "B#45".parse().unwrap();
    let delay = [(Ns::ms(2_150), Action::Hold { message }), (Ns::ms(2_255), Action::Deliver { message })];
    assert!(picture(&lab, 6, &attempt(&lab, 6, &delay).0).contains("delayed: "));
}

#[test]
fn a_win_outdates_the_headline_that_denies_it() {
    let lab = lab("raft/election");
    let picture = picture(&lab, 6, &attempt(&lab, 6, &[lose(2_150, "B#45")]).0);
    assert!(picture.contains("D wins") && !picture.contains("D has not"));
}

#[test]
fn a_miss_has_its_obstacles_in_focus() {
    for (id, step, edit, routes) in [
        ("raft/election", 6, lose(2_150, "B#42"), [["E", "D"], ["B", "D"]]),
        ("vr", 5, recover(2_012, "B"), [["B", "A"], ["C", "B"]]),
    ] {
        let scene = attempt(&lab(id), step, &[edit]).0.scene;
        let marks = find(&*scene.run, scene.view.focus.as_ref().unwrap()).unwrap();
        for route in routes {
            let mut messages = scene.run.trace().messages().filter(|(id, _)| marks.messages.contains(id));
            assert!(messages.any(|(id, it)| [id.node, it.to] == route.map(node)), "{id}: {route:?}");
        }
    }
}

#[test]
fn a_long_duel_has_only_its_evidence_in_focus() {
    let scene = attempt(&lab("paxos/single"), 4, &[lose(130, "C#2")]).0.scene;
    // The lost prepare, the promise that replaces it, and the four messages of the winning ballot.
    assert_eq!(find(&*scene.run, scene.view.focus.as_ref().unwrap()).unwrap().groups(), 6);
}

#[test]
fn the_first_of_two_changes_waits_for_the_second() {
    let lab = lab("paxos/single");
    assert!(attempt(&lab, 6, &[recover(940, "A")]).0.is_unfinished);
    assert!(!attempt(&lab, 6, &[recover(940, "A"), crash(940, "C")]).0.is_unfinished);
}

#[test]
fn a_moment_before_the_change_is_called_so() {
    let mut lab = lab("pat/reconcile");
    lab.steps[2].task.as_mut().unwrap().misses.clear();
    let (_, words) = attempt(&lab, 3, &[crash(240, "c1")]);
    assert!(words.contains("“6” at 230 ms, before your change"), "{words}");
}

#[test]
fn a_random_edit_is_in_the_picture_of_its_outcome() {
    let mut dice = Xoshiro256PlusPlus::seed_from_u64(83);
    let mut unmarked = Vec::new();
    for id in SHORT_COURSE {
        let lab = lab(id);
        let has_diagram =
            |&index: &usize| lab.steps[index].task.is_some() && lab.steps[index].look.picture.is_none();
        for index in (0..lab.steps.len()).filter(has_diagram) {
            let opening = Scenes::new(&lab, all()).at(index, StepBeat::Goal).unwrap();
            let trace = opening.run.trace();
            let now = opening.playhead.at + Ns(1);
            let running = trace.nodes().iter().filter(|&node| trace.status(node, opening.playhead).is_some());
            let crash = running.choose(&mut dice).map(|node| (Action::Crash { node }, "crash"));
            let in_flight = trace.messages().filter(|(_, it)| it.sent.0 < now && now < it.fate.lost.0);
            let loss = in_flight.choose(&mut dice).map(|(message, _)| (Action::Drop { message }, "dropped:"));

            for (action, mark) in crash.into_iter().chain(loss) {
                let (attempt, _) = attempt(&lab, index + 1, &[(now, action)]);
                let scene = &attempt.scene;
                let marks = find(&*scene.run, scene.view.focus.as_ref().unwrap());
                let is_framed = marks.is_ok_and(|marks| marks.span.0 <= now) && now <= scene.playhead.at;
                if !is_framed || !picture(&lab, index + 1, &attempt).contains(mark) {
                    unmarked.push(format!("{id}/{}: {mark} {attempt:?}", index + 1));
                }
            }
        }
    }
    assert!(unmarked.is_empty(), "{unmarked:#?}");
}
