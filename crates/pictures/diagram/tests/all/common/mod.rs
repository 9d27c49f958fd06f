#![allow(dead_code)]

use lightcone_diagram::{Frame, Geometry, Layout, Scene, Shape, Space, View};
use lightcone_sim::order::Key;
use lightcone_sim::recorded::{self, LoggedEvent, Recording};
use lightcone_sim::{Action, Ns, Scenario, Session};

/// A typical desktop viewport.
pub const SPACE: Space = Space { across_px: 640.0, along_px: 1100.0, px_per_s: 2_400.0 };

/// A linear congruential generator.
pub struct Random(pub u64);

impl Random {
    pub fn below(&mut self, end: usize) -> usize {
        self.0 = self.0.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        (self.0 >> 33) as usize % end
    }

    pub fn pick<T: Copy>(&mut self, all: &[T]) -> T {
        all[self.below(all.len())]
    }
}

pub fn run(scenario: Scenario) -> Box<dyn Session> {
    let entry = lightcone_protocols::find(&scenario.protocol).expect("a protocol of this name");
    let until = scenario.until;
    let mut session = (entry.start)(scenario).expect("a valid scenario");
    session.run_until(until, u64::MAX);
    session
}

pub fn raft(seed: u64) -> Scenario {
    let entry = lightcone_protocols::find("raft").expect("raft");
    let mut scenario = (entry.scenario)(None);
    scenario.seed = seed;
    scenario.until = Ns::ms(1_500);
    scenario
}

pub fn troubled(seed: u64) -> Scenario {
    let mut scenario = raft(seed);
    let node = |name: &str| name.parse().expect("a node");
    scenario.network.loss_ppm = 30_000;
    scenario.network.duplicate_ppm = 20_000;
    let groups = vec![vec![node("A"), node("B")], vec![node("C"), node("D"), node("E")]];
    let until = Some(Ns::ms(900));
    scenario.push(Ns::ms(400), Action::Partition { groups, until, one_way: false });
    scenario.push(Ns::ms(300), Action::Crash { node: node("D") });
    scenario.push(Ns::ms(700), Action::Recover { node: node("D") });
    scenario.push(Ns::ms(500), Action::Amnesia { node: node("B") });
    scenario.push(Ns::ms(800), Action::Recover { node: node("B") });
    scenario.push(Ns::ms(950), Action::Pause { node: node("E"), vm: false });
    scenario.push(Ns::ms(1_100), Action::Resume { node: node("E") });
    scenario.push(Ns::ms(1_000), Action::Cut { from: node("A"), to: node("C"), until: Some(Ns::ms(1_200)) });
    scenario.push(Ns::ms(600), Action::clock(node("C"), Some(200_000_000), Some(400_000)));
    scenario
}

pub fn scene(session: &dyn Session, view: &View, now: Ns) -> Scene {
    Layout::new(session, view, SPACE).scene(session, &Frame::at(Key::end_of(now)))
}

pub fn layer<'a>(scene: &'a Scene, name: &'a str) -> impl Iterator<Item = &'a Shape> {
    scene.layers.iter().filter(move |layer| layer.name == name).flat_map(|layer| layer.shapes.iter())
}

pub fn is(shape: &Shape, classes: &str) -> bool {
    classes.split(' ').all(|class| shape.class.split(' ').any(|own| own == class))
}

pub fn count(scene: &Scene, classes: &str) -> usize {
    lightcone_diagram::shapes(scene).filter(|shape| is(shape, classes)).count()
}

pub fn texts(scene: &Scene) -> Vec<&str> {
    let shapes = scene.layers.iter().flat_map(|layer| layer.shapes.iter());
    shapes
        .filter_map(|shape| match &shape.geometry {
            Geometry::Text { content, .. } => Some(content.as_str()),
            _ => None,
        })
        .collect()
}

/// Builds a log from `host: text` lines. `messages` holds (send, receive) pairs of line indices.
pub fn log(lines: &[&str], messages: &[(u32, u32)]) -> Box<dyn Session> {
    let lines: Vec<(&str, &str)> = lines.iter().map(|line| line.split_once(": ").expect("a host")).collect();
    let mut hosts: Vec<String> = Vec::new();
    for (host, _) in &lines {
        if !hosts.iter().any(|known| known == host) {
            hosts.push((*host).to_owned());
        }
    }
    let lane = |host: &str| hosts.iter().position(|known| known == host).expect("a known host") as u32;
    let told: Vec<LoggedEvent<'_>> =
        lines.iter().map(|&(host, words)| LoggedEvent { lane: lane(host), at: None, words }).collect();
    let recording = Recording::new(hosts.clone(), &told, messages).expect("a log in order");
    run(recorded::scenario(recording, ""))
}

/// A trace without messages. Each span has a host, a name and a start in ms; `details` has the rest.
pub fn spans(
    hosts: &[&str],
    spans: &[(u32, &str, u64)],
    details: &[recorded::Detail<'_>],
) -> Box<dyn Session> {
    use lightcone_sim::pauses;
    let events: Vec<LoggedEvent<'_>> = spans
        .iter()
        .map(|&(lane, words, ms)| LoggedEvent { lane, at: Some(ms * 1_000_000), words })
        .collect();
    let hosts = hosts.iter().map(|&host| host.to_owned()).collect();
    let recording = Recording::with_details(hosts, &events, details, &[], &pauses::none);
    run(recorded::scenario(pauses::at_once(recording).expect("a recording").0, ""))
}

/// Whether an SVG document says `NaN` anywhere but in the base64 of its typeface.
pub fn has_nan(svg: &str) -> bool {
    svg.lines().any(|line| line.contains("NaN") && !line.contains("@font-face"))
}
