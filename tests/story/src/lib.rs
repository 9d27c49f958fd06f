//! Shared helpers for protocol tests: run a scenario, query the result, and inject random faults. Start with `play` and
//! `Played` in this file.

#![allow(clippy::unwrap_used)] // Only tests use it.

pub mod cards;
pub mod clients;
pub mod hunted;
pub mod script;
pub mod shared_log;
pub mod texts;

use lightcone_sim::chance::Chance;
use lightcone_sim::ids::EventId;
use lightcone_sim::order::Key;
use lightcone_sim::protocol::default_scenario;
use lightcone_sim::protocol::pictures::{Form, Item, Standing};
use lightcone_sim::scenario::Latency;
use lightcone_sim::session::Progress;
use lightcone_sim::{Action, NodeId, Ns, Protocol, ProtocolEntry, Run, Scenario, Session};
use serde_json::Value;

pub const A: NodeId = NodeId::server(0);
pub const B: NodeId = NodeId::server(1);
pub const C: NodeId = NodeId::server(2);

pub fn with(mut scenario: Scenario, name: &str, value: impl Into<Value>) -> Scenario {
    scenario.params.insert(name.to_owned(), value.into());
    scenario
}

pub fn example<P: Protocol>(title: &str) -> Scenario {
    let found = (P::INFO.examples)().into_iter().find(|(name, _)| *name == title);
    found.unwrap_or_else(|| panic!("no example is called `{title}`")).1
}

pub struct Played(Box<dyn Session>);

pub fn play<P: Protocol>(scenario: Scenario) -> Played {
    let until = scenario.until;
    let mut run = Run::<P>::start(scenario).expect("the scenario makes sense");
    assert_eq!(run.run_until(until, 100_000), Progress::Done, "a run of so few seconds is over by now");
    Played(Box::new(run))
}

pub fn open_with(entry: &ProtocolEntry, scenario: Scenario) -> Result<Played, String> {
    let until = scenario.until;
    let mut run = (entry.start)(scenario).map_err(|bad| bad.to_string())?;
    assert_eq!(run.run_until(until, 100_000), Progress::Done, "a run of so few seconds is over by now");
    Ok(Played(run))
}

impl Played {
    pub fn session(&self) -> &dyn Session {
        &*self.0
    }

    pub fn broken(&self) -> Vec<&'static str> {
        let mut names: Vec<_> = self.0.trace().violations().iter().map(|found| found.monitor).collect();
        names.dedup();
        names
    }

    pub fn findings(&self) -> Vec<&str> {
        self.0.trace().violations().iter().map(|found| found.text.as_str()).collect()
    }

    /// Returns the results of all calls, client by client. `None` means that a call has not returned.
    pub fn answers(&self) -> Vec<Option<String>> {
        self.0.trace().ops().map(|op| self.0.op(op.id).and_then(|(_, answer)| answer)).collect()
    }

    pub fn field(&self, node: NodeId, at: Ns, name: &str) -> Vec<String> {
        let view = self.0.node(node, Key::end_of(at)).and_then(|node| node.view);
        let fields = view.into_iter().flat_map(|view| view.fields);
        fields.filter(|field| field.name == name).map(|field| field.value).collect()
    }

    /// Renders a node's picture `name` at time `at` as text: `milk A:1`, `[tentative]`, `-gone`, `1 of 2`.
    pub fn drawn(&self, node: NodeId, at: Ns, name: &str) -> Vec<String> {
        let word = |item: Item| {
            let text = format!("{} {}", item.text, item.version).trim_end().to_owned();
            match item.standing {
                Standing::Firm | Standing::Refused => text,
                Standing::Gone => format!("-{text}"),
                _ => format!("[{text}]"),
            }
        };
        let pictures = self.0.simulation().pictures(node, Key::end_of(at)).into_iter();
        let words = pictures.filter(|picture| picture.name == name).flat_map(|picture| match picture.form {
            Form::Value(item) => vec![word(item)],
            Form::Set(items) => items.into_iter().map(word).collect(),
            Form::Table { rows, .. } => rows.iter().map(|row| row.join("|")).collect(),
            Form::Count { have, need, .. } => vec![format!("{have} of {need}")],
            Form::Span(text) => vec![text],
            other => vec![format!("{other:?}")],
        });
        words.collect()
    }

    /// A node's role at a moment; `None` while it is down.
    pub fn role(&self, node: NodeId, at: Ns) -> Option<&'static str> {
        self.0.trace().status(node, Key::end_of(at)).map(|status| status.role)
    }

    pub fn labels_of(&self, kind: &str) -> Vec<(NodeId, String)> {
        let said = self.0.trace().messages().filter_map(|(id, _)| Some((id.node, self.0.message(id)?)));
        said.filter(|(_, msg)| msg.kind == kind).map(|(node, msg)| (node, msg.label)).collect()
    }

    /// The headings of the run's episodes, in order.
    pub fn headings(&self) -> Vec<String> {
        let story = lightcone_sim::story::Story::of(self.0.trace());
        let episodes = story.episodes(Key::end_of(self.0.trace().reached()));
        episodes.iter().map(|episode| episode.heading(&*self.0).to_string()).collect()
    }

    pub fn noted(&self, node: NodeId, words: &str) -> bool {
        let mine = self.0.trace().order().iter().filter(|event| event.node == node);
        mine.filter_map(|&event| self.0.explain(event))
            .flat_map(|told| told.notes)
            .any(|note| note.contains(words))
    }
}

/// Returns the protocol's default scenario with no script or workload, perfect clocks, and 10 ms latency.
pub fn quiet<P: Protocol>() -> Scenario {
    let mut scenario = default_scenario::<P>(None);
    scenario.script.clear();
    scenario.workload.ops.clear();
    scenario.clocks = Default::default();
    scenario.network.links.clear();
    scenario.network.latency = Latency::Constant(Ns::ms(10));
    scenario
}

pub fn with_script(mut scenario: Scenario, script: impl IntoIterator<Item = (Ns, Action)>) -> Scenario {
    script.into_iter().for_each(|(at, action)| {
        scenario.push(at, action);
    });
    scenario
}

pub struct Dice {
    chance: Chance,
    rolls: u32,
}

impl Dice {
    pub fn new(seed: u64) -> Dice {
        Dice { chance: Chance::new(seed), rolls: 0 }
    }

    pub fn around_zero(&mut self, most: u64) -> i64 {
        self.roll(2 * most + 1) as i64 - most as i64
    }

    pub fn roll(&mut self, bound: u64) -> u64 {
        self.rolls += 1;
        self.chance.pick(NodeId::client(99), self.rolls, 0, bound)
    }

    fn ms(&mut self, min: u64, max: u64) -> Ns {
        Ns(min * 1_000_000 + self.roll((max - min) * 1_000_000))
    }
}

pub fn seeds(usual: u64) -> u64 {
    std::env::var("LONG_SEEDS").ok().and_then(|text| text.parse().ok()).unwrap_or(usual)
}

/// The time at which `trouble` heals all links and stops scripting faults.
pub const CALM: Ns = Ns::s(3);

/// Adds random faults until [`CALM`]: crashes between and inside activations, partitions, pauses and clock drift. Disks
/// survive. Messages are lost, delayed and duplicated throughout the run.
pub fn trouble(seed: u64, usual: Scenario, until: Ns) -> Scenario {
    let mut scenario = Scenario { seed, until, ..usual };
    let mut dice = Dice::new(seed ^ 0x5eed);
    scenario.network.latency = Latency::Uniform { min: Ns::ms(1), max: dice.ms(5, 60) };
    scenario.network.loss_ppm = dice.roll(150_000) as u32;
    scenario.network.duplicate_ppm = dice.roll(150_000) as u32;
    let quiet = 20 + dice.roll(400);
    let mut now = Ns::ms(80);
    while now < CALM {
        bother(&mut scenario, &mut dice, now);
        now = now + dice.ms(5, 5 + quiet);
    }
    scenario.push(CALM, Action::Heal { from: None, to: None });
    for node in (0..scenario.nodes).map(NodeId::server) {
        scenario.push(CALM, Action::Resume { node });
        // A `CrashInside` fires only when its event occurs, which may be after `CALM`, so keep restarting the node.
        let mut now = CALM;
        while now < until - Ns::s(3) {
            scenario.push(now, Action::Recover { node });
            now = now + Ns::ms(500);
        }
    }
    scenario
}

/// Keeps restarting servers for two seconds after `CALM`. On an idle server, a `CrashInside` can fire that late.
pub fn with_late_recoveries(mut scenario: Scenario) -> Scenario {
    for (node, at) in (0..scenario.nodes).flat_map(|node| (0..5).map(move |at| (node, at))) {
        scenario.push(CALM + Ns::ms(at * 500), Action::Recover { node: NodeId::server(node) });
    }
    scenario
}

fn bother(scenario: &mut Scenario, dice: &mut Dice, now: Ns) {
    let node = NodeId::server(dice.roll(u64::from(scenario.nodes)) as u16);
    let later = |dice: &mut Dice| (now + dice.ms(1, 700)).min(CALM);
    match dice.roll(8) {
        0..=1 => {
            scenario.push(now, Action::Crash { node });
            let action = Action::Recover { node };
            scenario.push(later(dice), action);
        }
        2..=3 => {
            let event = EventId { node, index: 2 + dice.roll(40) as u32 };
            scenario.push(now, Action::CrashInside { event, after: dice.roll(6) as u32 });
            scenario.push(later(dice), Action::Recover { node });
        }
        4..=5 => {
            let (mut one, mut rest) = (vec![node], Vec::new());
            for other in (0..scenario.nodes).map(NodeId::server).filter(|&other| other != node) {
                if dice.roll(3) == 0 { one.push(other) } else { rest.push(other) }
            }
            let groups = vec![one, rest];
            let (until, one_way) = (Some(later(dice)), dice.roll(4) == 0);
            scenario.push(now, Action::Partition { groups, until, one_way });
        }
        6 => {
            scenario.push(now, Action::Pause { node, vm: false });
            scenario.push(later(dice), Action::Resume { node });
        }
        _ => {
            let drift_ppm = Some(dice.roll(1_500_000) as i64 - 500_000);
            scenario.push(now, Action::clock(node, None, drift_ppm));
        }
    }
}
