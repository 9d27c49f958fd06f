//! A node's view of a run depends only on that node's causal past.

use lightcone_diagram::{AUTO_STATE, Geometry, Scene, shapes};
use lightcone_formats::picture::Screen;
use lightcone_pictures::moments;
use lightcone_sim::ask::{Knowledge, Question, WholeRun};
use lightcone_sim::ids::EventId;
use lightcone_sim::order::Key;
use lightcone_sim::{Action, NodeId, Ns, Scenario, Session};
use lightcone_tests::run::run;

fn scene(session: &dyn Session, viewer: Option<NodeId>, now: Key, shows_story: bool) -> Scene {
    let mut screen = Screen::of(&Default::default(), true).expect("no options are valid options");
    screen.picture.view.state = Some(vec![AUTO_STATE.to_owned()]);
    screen.question = viewer.map(Question::AsSeenBy);
    screen.shows_story = shows_story;
    screen.still(session, now).shapes(session, now).0
}

/// The description, and each shape's class, text and tooltip.
fn words_and_marks(scene: &Scene) -> Vec<String> {
    let marks = shapes(scene).map(|shape| {
        let text = if let Geometry::Text { content, .. } = &shape.geometry { content.as_str() } else { "" };
        format!("{} {text} {:?}", shape.classes(), shape.title)
    });
    marks.chain([scene.desc.clone()]).collect()
}

/// Runs in which nobody hears of `node` after `at`: by a crash, a pause, a partition, losses and delays.
fn silenced(calm: &Scenario, node: NodeId, at: Ns) -> [Box<dyn Session>; 5] {
    let with = |actions: Vec<(Ns, Action)>| {
        let mut scenario = calm.clone();
        for (at, action) in actions {
            scenario.push(at, action);
        }
        run(&scenario)
    };
    let others: Vec<NodeId> = calm.node_set().iter().filter(|&other| other != node).collect();
    let partition = |one_way| {
        with(vec![(at, Action::Partition { groups: vec![vec![node], others.clone()], until: None, one_way })])
    };

    let mute = partition(true);
    let unheard =
        || mute.trace().messages().filter(|(id, it)| id.node == node && it.to != node && it.sent.0 >= at);
    [
        with(vec![(at, Action::Crash { node })]),
        with(vec![(at, Action::Pause { node, vm: false })]),
        partition(false),
        with(unheard().map(|(message, it)| (it.sent.0 + Ns(1), Action::Drop { message })).collect()),
        with(unheard().map(|(message, it)| (it.sent.0 + Ns(1), Action::Hold { message })).collect()),
    ]
}

#[test]
fn a_crash_a_partition_a_loss_and_a_delay_look_the_same() {
    let mut compared = 0;
    let mut leaks = Vec::new();
    for (entry, seed) in lightcone_protocols::all().iter().zip(1..) {
        let calm = Scenario { seed, until: Ns::ms(700), script: Vec::new(), ..(entry.scenario)(None) };
        let whole = run(&calm);
        if calm.nodes < 2 || !calm.faults.is_empty() || whole.trace().order().len() > 600 {
            continue;
        }

        // A partition would also stop the messages in flight, and a crash would not.
        let [viewer, node] = [seed, seed + 1].map(|it| NodeId::server(it as u16 % calm.nodes));
        let is_quiet =
            |at: &Ns| !whole.trace().messages().any(|(id, it)| id.node == node && it.is_under_way((*at, 0)));
        let Some(at) = (250..500).map(|ms| Ns::ms(ms) + Ns(7)).find(is_quiet) else { continue };

        let now = Key::end_of(calm.until);
        let runs = silenced(&calm, node, at);
        let plain = |run: &dyn Session| words_and_marks(&scene(run, None, now, false));
        assert_ne!(plain(&*runs[0]), plain(&*runs[2]), "{}", entry.name);

        for shows_story in [true, false] {
            let seen = |run: &dyn Session| words_and_marks(&scene(run, Some(viewer), now, shows_story));
            let crash = seen(&*runs[0]);
            for (index, other) in runs.iter().enumerate().skip(1) {
                let difference = crash.iter().zip(seen(&**other)).find(|(one, other)| *one != other);
                leaks.extend(
                    difference.map(|it| format!("{}, run {index}, story: {shows_story}: {it:?}", entry.name)),
                );
            }
        }
        compared += 1;
    }
    assert!(leaks.is_empty(), "{}", leaks.join("\n"));
    assert!(compared >= 30, "only {compared} protocols were compared");
}

#[test]
fn a_node_sees_just_the_steps_that_happen_before_its_last() {
    for (position, (name, session, now)) in moments(7).enumerate() {
        let trace = session.trace();
        let node = trace.nodes().at(position % trace.nodes().len());
        let last = EventId { node, index: trace.node_count_until(node, now) };
        let knowledge = Knowledge::new(WholeRun::Borrowed(&*session), node, now).unwrap();

        for &id in trace.order().iter().filter(|&&id| trace.event(id).unwrap().kind.is_activation()) {
            let is_known = id == last || trace.happens_before(id, last);
            assert_eq!(knowledge.trace().id_in_sight(id).is_some(), is_known, "{name}: {id}");
        }

        let scene = scene(&*session, Some(node), now, position % 4 > 0);
        assert!(!shapes(&scene).any(|shape| shape.class.starts_with("cross")), "{name}");
    }
}
