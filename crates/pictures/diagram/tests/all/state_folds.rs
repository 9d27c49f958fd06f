//! The laws of state pictures that lack room, over random runs and sizes.

use lightcone_diagram::{Flow, Geometry, Layout, Shape, Space, View, state_names};
use lightcone_sim::order::Key;
use lightcone_sim::protocol::pictures::Form;
use lightcone_sim::protocol::{LogItem, Weight};
use lightcone_sim::{Action, NodeId, Ns, Session};
use lightcone_test_data::{is_sample, sample};
use serde_json::json;

use crate::common::{Random, SPACE, is, raft, run};

/// The state pictures of one moment.
struct Tail<'a> {
    session: &'a dyn Session,
    now: Key,
    shapes: Vec<Shape>,
}

impl Tail<'_> {
    fn name(&self, node: NodeId) -> String {
        self.session.scenario().names.get(&node).cloned().unwrap_or_else(|| node.to_string())
    }

    /// The shapes of a node's picture. The last has its description.
    fn cell(&self, node: NodeId, picture: &str) -> Option<Vec<&Shape>> {
        let start = format!("{}, {picture}: ", self.name(node));
        let frame =
            self.shapes.iter().find(|it| it.title.as_ref().is_some_and(|it| it.starts_with(&start)))?;
        let group = |shape: &Shape| shape.key.rsplit_once('-').map(|it| it.0.to_owned());
        Some(self.shapes.iter().filter(|shape| group(shape) == group(frame)).collect())
    }

    fn names_as_folded(&self, name: &str) -> bool {
        let mut lists = self.shapes.iter().filter_map(|it| it.title.as_ref()?.strip_prefix("No room for "));
        lists.any(|list| list.split(", ").any(|it| it == name))
    }

    fn servers(&self) -> Vec<NodeId> {
        self.session.trace().nodes().iter().filter(|node| !node.is_client()).collect()
    }

    /// A log as a reader counts it: the text of each entry, or `None` for a folded one.
    fn log(&self, node: NodeId) -> Option<Vec<Option<&str>>> {
        let texts = texts(&self.cell(node, "log")?, "").into_iter().filter(|&text| text != "empty");
        Some(
            texts.flat_map(|text| folded(text).map_or(vec![Some(text)], |count| vec![None; count])).collect(),
        )
    }
}

fn texts<'a>(shapes: &[&'a Shape], class: &str) -> Vec<&'a str> {
    let text = |shape: &&'a Shape| match &shape.geometry {
        Geometry::Text { content, .. } if shape.class.contains(class) => Some(content.as_str()),
        _ => None,
    };
    shapes.iter().filter_map(text).collect()
}

fn folded(text: &str) -> Option<usize> {
    text.strip_prefix('+')?.parse().ok()
}

fn showing(names: &[&str], flow: Flow, text_px: f64) -> View {
    View {
        state: Some(names.iter().map(|&name| name.to_owned()).collect()),
        flow,
        text_px,
        ..View::default()
    }
}

fn tail<'a>(session: &'a dyn Session, layout: &Layout, now: Key) -> Tail<'a> {
    Tail { session, now, shapes: layout.state(session, now, (0.0, f64::INFINITY)).unwrap().shapes.to_vec() }
}

/// The pictures at random sizes and events. Half of the events are early ones, where leaders are elected.
fn tails<'a>(session: &'a dyn Session, names: &[&str], random: &mut Random) -> Vec<Tail<'a>> {
    let order = session.trace().order();
    let mut tails = Vec::new();
    for flow in [Flow::LeftToRight, Flow::TopToBottom, Flow::LeftToRight] {
        let along_px = (400 + random.below(700)) as f64;
        let space = Space { along_px, across_px: (320 + random.below(400)) as f64, ..SPACE };
        let layout = Layout::new(session, &showing(names, flow, random.pick(&[12.0, 18.0])), space);
        for end in [order.len().min(40), order.len()].repeat(15) {
            tails.push(tail(
                session,
                &layout,
                session.trace().event(random.pick(&order[..end])).unwrap().key,
            ));
        }
    }
    tails
}

/// Raft, with the first leader cut off while both sides take writes.
fn divided(seed: u64, nodes: u16) -> Box<dyn Session> {
    let mut scenario = raft(seed);
    scenario.nodes = nodes;
    scenario.until = Ns::ms(3_500);
    let workload = json!({"clients": 3, "every": "40ms", "ops": [{"op": "put x {n}", "weight": 1}]});
    scenario.workload = serde_json::from_value(workload).unwrap();

    let calm = run(scenario.clone());
    let at = Ns::ms(700);
    let leads = |&node: &NodeId| {
        calm.trace().status(node, Key::end_of(at)).is_some_and(|it| it.weight == Weight::Thick)
    };
    let (leader, others) = (0..nodes).map(NodeId::server).partition(leads);
    scenario.push(
        at,
        Action::Partition { groups: vec![leader, others], until: Some(Ns::ms(3_000)), one_way: false },
    );
    run(scenario)
}

fn usual(protocol: &str, seed: u64) -> Box<dyn Session> {
    let mut scenario = (lightcone_protocols::find(protocol).unwrap().scenario)(None);
    scenario.seed = seed;
    scenario.until = scenario.until.min(Ns::ms(3_000));
    run(scenario)
}

#[test]
fn sweep_a_folded_log_counts_every_entry_and_keeps_the_first_conflict_or_else_the_last_change() {
    let mut random = Random(1);
    let [mut conflicts, mut old_conflicts, mut changes] = [0; 3];
    for seed in sample(0..6) {
        let session = divided(seed, random.pick(&[3, 5, 7]));
        let trace = session.trace();
        for tail in tails(&*session, &["auto"], &mut random) {
            let what = format!("seed {seed} at {}", tail.now.at);
            let held = |node, now| session.log(node, now, 0, 1_000).unwrap().items;
            let row = |node| Some((node, held(node, tail.now), tail.log(node)?));
            let rows: Vec<_> = tail.servers().into_iter().filter_map(row).collect();
            for (_, items, drawn) in &rows {
                assert_eq!(items.len(), drawn.len(), "{what}");
                assert!(
                    items.iter().zip(drawn).all(|(item, text)| text.is_none_or(|it| it == item.text)),
                    "{what}"
                );
            }

            let fork = |one: &[LogItem], other: &[LogItem]| {
                one.iter().zip(other).position(|(a, b)| a.epoch != b.epoch)
            };
            let forks = rows.iter().flat_map(|one| rows.iter().filter_map(|other| fork(&one.1, &other.1)));
            if let Some(first) = forks.min() {
                assert!(
                    rows.iter().all(|row| row.2.get(first) != Some(&None)),
                    "{what}: {first} in {rows:?}"
                );
                conflicts += 1;
                old_conflicts += usize::from(rows.iter().any(|row| row.1.len() > first + 12));
                continue;
            }

            let last = trace.last_event(tail.now).unwrap();
            let Some((node, items, drawn)) = rows.iter().find(|row| row.0 == last.node) else { continue };
            let Some(previous) = trace.lane(*node).unwrap().events[..last.index as usize - 1].last() else {
                continue;
            };
            let before = held(*node, previous.key);
            let changed: Vec<usize> = (0..items.len()).filter(|&it| !before.contains(&items[it])).collect();
            assert!(changed.is_empty() || changed.iter().any(|&it| drawn[it].is_some()), "{what}: {drawn:?}");
            changes += usize::from(!changed.is_empty() && drawn.contains(&None));
        }
    }
    assert!(
        is_sample() || conflicts > 20 && old_conflicts > 5 && changes > 5,
        "{conflicts} {old_conflicts} {changes}"
    );
}

#[test]
fn a_count_is_never_folded() {
    let mut random = Random(2);
    let mut counts = 0;
    for session in [divided(1, 5), divided(2, 11), usual("paxos", 1), usual("paxos", 2), usual("raft", 3)] {
        for tail in tails(&*session, &["auto"], &mut random) {
            for node in tail.servers() {
                let pictures = session.simulation().pictures(node, tail.now);
                let legend = session.simulation().legend();
                let latest =
                    legend.shown().filter_map(|name| pictures.iter().find(|it| it.name == name)).last();
                let Some((name, &Form::Count { have, of, .. })) = latest.map(|it| (it.name, &it.form)) else {
                    continue;
                };
                let Some(cell) = tail.cell(node, name) else {
                    let first = legend.shown().next().unwrap();
                    assert!(
                        tail.names_as_folded(first) || tail.names_as_folded(&tail.name(node)),
                        "{node} {name}"
                    );
                    continue;
                };

                let dots = |class| cell.iter().filter(|shape| is(shape, class)).count() as u32;
                let words = texts(&cell, "").join(" ").replace(" of ", "/");
                let is_drawn = (dots("state-dot has"), dots("state-dot")) == (have, of);
                assert!(
                    !words.contains('+') && (is_drawn || words.contains(&format!("{have}/{of}"))),
                    "{words}"
                );
                counts += 1;
            }
        }
    }
    assert!(counts > 100, "{counts}");
}

#[test]
fn sweep_every_picture_is_drawn_or_named_and_a_folded_set_keeps_what_differs() {
    let mut random = Random(3);
    let [mut named, mut differences] = [0; 2];
    for entry in sample(lightcone_protocols::all()) {
        let mut session = (entry.start)((entry.scenario)(None)).unwrap();
        session.run_until(session.scenario().until, 300);
        let names = state_names(&*session).pictures;
        if Layout::new(&*session, &showing(&names, Flow::LeftToRight, 12.0), SPACE).tail() == 0.0 {
            continue;
        }
        for tail in tails(&*session, &names, &mut random).iter().step_by(3) {
            let own = |node| {
                session.simulation().pictures(node, tail.now).into_iter().map(move |picture| (node, picture))
            };
            let all: Vec<_> = tail.servers().into_iter().flat_map(own).collect();
            for (node, picture) in all.iter().filter(|it| names.contains(&it.1.name)) {
                let what = format!("{} at {}: {node}, {}", entry.name, tail.now.at, picture.name);
                let Some(cell) = tail.cell(*node, picture.name) else {
                    let is_named =
                        tail.names_as_folded(picture.name) || tail.names_as_folded(&tail.name(*node));
                    assert!(is_named || matches!(picture.form, Form::Span(_) | Form::Countdown(_)), "{what}");
                    named += usize::from(is_named);
                    continue;
                };

                let Form::Set(items) = &picture.form else { continue };
                let boxes = texts(&cell, "state-value");
                let count = texts(&cell, "state-aside").last().and_then(|text| folded(text));
                let Some(count) = count.filter(|_| texts(&cell, "state-text").is_empty()) else { continue };
                assert_eq!(boxes.len() + count, items.len(), "{what}");

                // Changed items come first, and the places that they leave go to differences.
                let changed = cell.last().unwrap().title.as_ref().unwrap().matches("(changed)").count();
                let marks = cell.iter().filter(|shape| is(shape, "state-new")).count();
                assert_eq!(marks, changed.min(boxes.len() + 1), "{what}");
                let others = all
                    .iter()
                    .filter(|it| it.1.name == picture.name && tail.cell(it.0, picture.name).is_some());
                let lacked = items.iter().filter(|item| {
                    others.clone().any(|it| matches!(&it.1.form, Form::Set(theirs) if !theirs.contains(item)))
                });
                let lacked: Vec<String> =
                    lacked.map(|item| session.scenario().named_of_all(item.text.clone())).collect();
                let kept = boxes.iter().filter(|&text| lacked.iter().any(|it| it == text)).count();
                assert!(kept >= lacked.len().min(boxes.len().saturating_sub(changed)), "{what}: {boxes:?}");
                differences += usize::from(kept > 0 && lacked.len() < items.len());
            }
        }
    }
    assert!(is_sample() || named > 100 && differences > 10, "{named} {differences}");
}

#[test]
fn a_phone_shows_seven_logs_and_of_more_the_one_that_differs() {
    let phone = Space { across_px: 390.0, along_px: 340.0, ..SPACE };
    for (nodes, rows) in [(7, 7), (11, 4)] {
        let mut scenario = divided(1, nodes).scenario().clone();
        let last = NodeId::server(nodes - 1);
        scenario.script.clear();
        scenario.push(Ns::ms(1), Action::Crash { node: last });
        let session = run(scenario);

        let layout = Layout::new(&*session, &showing(&["terms"], Flow::TopToBottom, 12.0), phone);
        let tail = tail(&*session, &layout, Key::end_of(Ns::ms(2_000)));
        let shown = texts(&tail.shapes.iter().collect::<Vec<_>>(), "state-name");
        assert!(shown.len() == rows && shown.contains(&&*last.to_string()), "{shown:?}");
    }
}

/// The page keeps the element of a shape whose key stays.
#[test]
fn sweep_a_highlight_takes_no_key_of_another_shape() {
    let session = usual("raft", 3);
    let tails = tails(&*session, &["auto"], &mut Random(4));
    let shapes = tails.into_iter().flat_map(|tail| tail.shapes);
    let (highlights, others): (Vec<Shape>, Vec<Shape>) =
        shapes.partition(|shape| is(shape, "state-changed") || is(shape, "state-new"));

    assert!(is_sample() || !highlights.is_empty());
    for highlight in highlights {
        assert!(others.iter().all(|other| other.key != highlight.key), "{}", highlight.key);
    }
}
