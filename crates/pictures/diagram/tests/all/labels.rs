//! The law of labels, over random sketches: every text is whole, inside the picture, clear of all others, and either
//! nearest to its own mark or tied to it by a line. The geometry here is independent of the layout's.

use lightcone_diagram::text::width;
use lightcone_diagram::{
    Anchor, Flow, Frame, Geometry, Layout, Scene, Shape, Space, Stamps, Target, TimeScale, View, flaws,
    shapes,
};
use lightcone_sim::order::Key;
use lightcone_sim::{Action, Ns, Scenario, Session};
use lightcone_test_data::{is_sample, sample};

use crate::common::Random;

type Point = (f64, f64);

const NAMES: [&str; 6] = ["A", "Client", "Payment gateway of the bank", "db", "AuthorizationServer", "Q"];
const WORDS: [&str; 9] = [
    "do",
    "not",
    "transfer",
    "the",
    "money",
    "twice",
    "x=42",
    "größer",
    "/api/v2/accounts/{id}/transactions",
];

fn random_sketch(random: &mut Random) -> String {
    let names = &NAMES[..2 + random.below(5)];
    let (mut text, mut time) = (format!("nodes {}\n", names.join(", ")), 1);
    let slowest = random.pick(&[1, 1, 5]);
    for _ in 0..2 + random.below(12) {
        let (from, to, end) = (random.pick(names), random.pick(names), time + 1 + random.below(slowest));
        let words =
            (0..random.pick(&[1, 2, 4, 9])).map(|_| random.pick(&WORDS)).collect::<Vec<_>>().join(" ");
        text += &match random.below(10) {
            0 => format!("\"{from}\"@{time}: {words}\n"),
            1 => format!("\"{from}\"@{time}: e\nnote \"{from}\": {words}\n"),
            2 => format!("\"{from}\"@{time}..{} read x {time}\n", time + 1),
            3 => format!("\"{from}\"@{time} -x \"{to}\"@{end}: {words}\n"),
            _ => format!("\"{from}\"@{time} -> \"{to}\"@{end}: {words}\n"),
        };
        time += 1 + random.below(2);
    }
    text
}

fn run(scenario: Scenario) -> Box<dyn Session> {
    let until = scenario.until;
    let mut session = (lightcone_protocols::find(&scenario.protocol).unwrap().start)(scenario).unwrap();
    session.run_until(until, u64::MAX);
    session
}

fn of_class<'a>(scene: &'a Scene, class: &'a str) -> impl Iterator<Item = &'a Shape> {
    shapes(scene).filter(move |shape| shape.class.split(' ').next() == Some(class))
}

fn content(shape: &Shape) -> &str {
    if let Geometry::Text { content, .. } = &shape.geometry { content } else { "" }
}

/// The distance from the box around a text's lines to a point.
fn distance(lines: &[&Shape]) -> impl Fn(Point) -> f64 + use<> {
    let Geometry::Text { x, y, anchor, rotate, size, .. } = lines[0].geometry else { panic!("no text") };
    let wide = lines.iter().map(|line| width(content(line), size)).fold(0.0, f64::max);
    let left = match anchor {
        Anchor::Start => 0.0,
        Anchor::Middle => -wide / 2.0,
        Anchor::End => -wide,
    };
    let ((sin, cos), bottom) = (rotate.to_radians().sin_cos(), size * (1.2 * lines.len() as f64 - 1.02));
    move |(px, py)| {
        let (dx, dy) = ((px - x) * cos + (py - y) * sin, (py - y) * cos - (px - x) * sin);
        (dx - dx.clamp(left, left + wide)).hypot(dy - dy.clamp(-0.86 * size, bottom))
    }
}

/// Points along a straight arrow, or an event's dot.
fn points(layout: &Layout, session: &dyn Session, mark: &Shape) -> Vec<Point> {
    match (&mark.geometry, mark.target) {
        (&Geometry::Circle { cx, cy, .. }, _) => vec![(cx, cy)],
        (&Geometry::Line { x1, y1, x2, y2 }, Some(Target::Message(id))) => {
            let (x2, y2) = if mark.class.contains("dropped") {
                (x2, y2)
            } else {
                layout.message_at(session, id).unwrap().1
            };
            let count = ((x2 - x1).hypot(y2 - y1) / 2.0).ceil();
            let parts = (0..=count as u32).map(|step| f64::from(step) / count);
            parts.map(|part| (x1 + (x2 - x1) * part, y1 + (y2 - y1) * part)).collect()
        }
        _ => Vec::new(),
    }
}

/// Each text that the picture must show, as (class, its target, its mark's target, content).
fn expected(session: &dyn Session, view: &View) -> Vec<(&'static str, Target, Target, String)> {
    let (trace, mut texts) = (session.trace(), Vec::new());
    for (node, name) in trace.nodes().iter().zip(NAMES) {
        texts.push(("head-name", Target::Lane(node), Target::Lane(node), name.to_owned()));
    }
    for (id, _) in trace.messages() {
        texts.push(("label", Target::Message(id), Target::Message(id), session.message(id).unwrap().label));
    }
    for &id in trace.order() {
        let event = Target::Event(id);
        texts.extend(session.caption(id).map(|name| ("log-word", event, event, name.to_owned())));
        if view.stamps == Stamps::Vector {
            texts.push(("stamp", event, event, format!("{:?}", trace.vector(id)).replace(',', "")));
        }
    }
    for entry in &session.scenario().script {
        if let Action::Note { event, text } = &entry.action {
            texts.push(("note-text", Target::Entry(entry.id), Target::Event(*event), text.clone()));
        }
    }
    texts
}

/// Returns the number of texts, and how many of them have a leader line.
fn check(session: &dyn Session, layout: &Layout) -> Result<(usize, usize), String> {
    let frame = Frame::at(Key::end_of(Ns::s(10)));
    if let Some(flaw) = flaws(layout, session, &frame).first() {
        return Err(flaw.to_string());
    }
    let (scene, texts) = (layout.scene(session, &frame), expected(session, layout.view()));
    for (class, target, mark, whole) in &texts {
        let lines: Vec<&Shape> =
            of_class(&scene, class).filter(|shape| shape.target == Some(*target)).collect();
        let shown: String = lines.iter().map(|line| content(line)).collect();
        if shown.replace(' ', "") != whole.replace(' ', "") {
            return Err(format!("{whole:?} reads {shown:?}"));
        }
        let nearest = |is_own: bool| {
            let marks = of_class(&scene, if *class == "label" { "arrow" } else { "event" });
            let marks = marks.filter(|shape| (shape.target == Some(*mark)) == is_own);
            marks.flat_map(|mark| points(layout, session, mark)).map(distance(&lines)).reduce(f64::min)
        };
        let is_tied = of_class(&scene, "leader").any(|line| line.key == format!("{}~leader", lines[0].key));
        if !is_tied && nearest(true).is_some_and(|own| nearest(false).is_some_and(|other| other <= own)) {
            return Err(format!("{whole:?} is nearer to another mark"));
        }
    }
    for (id, _) in layout.ops(frame.now) {
        let (request, answer) = session.op(id).unwrap();
        let whole = format!("{request} → {}", answer.unwrap());
        if !of_class(&scene, "op-text").any(|shape| content(shape) == whole) {
            return Err(format!("{whole:?} is missing"));
        }
    }
    Ok((texts.len(), of_class(&scene, "leader").count()))
}

#[test]
fn sweep_every_text_of_a_random_sketch_is_whole_and_at_its_own_mark() {
    let (mut texts, mut tied, mut failures) = (0, 0, Vec::new());
    for seed in sample(0..100) {
        let random = &mut Random(seed);
        let session = run(lightcone_sketch::scenario(&random_sketch(random)));
        for flow in [Flow::LeftToRight, Flow::TopToBottom] {
            let view = View {
                flow,
                scale: random.pick(&[
                    TimeScale::Warped,
                    TimeScale::Warped,
                    TimeScale::True,
                    TimeScale::Logical,
                ]),
                stamps: random.pick(&[Stamps::None, Stamps::None, Stamps::Vector]),
                text_px: random.pick(&[12.0, 18.0]),
                stretch: random.pick(&[0.3, 1.0, 3.0]),
                ..View::default()
            };
            let [across_px, along_px] = [800, 1_600].map(|more| (300 + random.below(more)) as f64);
            let space = Space { across_px, along_px, px_per_s: Layout::natural_zoom(&*session) };
            match check(&*session, &Layout::new(&*session, &view, space)) {
                Ok((all, lines)) => (texts, tied) = (texts + all, tied + lines),
                Err(why) => failures.push(format!("seed {seed}, {flow:?}, {:?}: {why}", view.scale)),
            }
        }
    }
    assert!(failures.is_empty(), "{failures:#?}");
    assert!(is_sample() || tied * 20 < texts, "{tied} of {texts} texts need a leader line");
}

#[test]
fn arrowheads_are_drawn_over_bars() {
    let session = run(lightcone_sketch::scenario("nodes c, A\nc@1..6 write x 1\nA@3 -> c@4: ok"));
    let space = Space { across_px: 400.0, along_px: 800.0, px_per_s: Layout::natural_zoom(&*session) };
    let scene =
        Layout::new(&*session, &View::default(), space).scene(&*session, &Frame::at(Key::end_of(Ns::s(1))));
    let depth = |class: &str| shapes(&scene).position(|shape| shape.class == class).unwrap();
    assert!(depth("op") < depth("head solid"));
}

#[test]
fn simultaneous_events_of_a_lane_stand_in_their_order() {
    let network = serde_json::from_str(r#"{"latency": {"constant": "10ms"}}"#).unwrap();
    let session = run(Scenario { network, ..(lightcone_protocols::find("paxos").unwrap().scenario)(None) });
    let space = Space { across_px: 400.0, along_px: 800.0, px_per_s: 4_000.0 };
    let layout = Layout::new(&*session, &View { scale: TimeScale::True, ..View::default() }, space);
    let time = |id| session.trace().event(id).unwrap().at();
    let pairs = session.trace().order().windows(2);
    let tied: Vec<_> =
        pairs.filter(|pair| pair[0].node == pair[1].node && time(pair[0]) == time(pair[1])).collect();
    assert!(!tied.is_empty());
    for pair in tied {
        assert!(layout.event_at(pair[0]).unwrap().0 < layout.event_at(pair[1]).unwrap().0, "{pair:?}");
    }
}
