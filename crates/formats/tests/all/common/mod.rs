use lightcone_formats::link::Document;
use lightcone_sim::order::Key;
use lightcone_sim::session::Progress;
use lightcone_sim::{Scenario, Session};

#[allow(dead_code)]
pub fn names() -> &'static [lightcone_sim::ProtocolEntry] {
    lightcone_protocols::all()
}

pub fn default(name: &str) -> Option<Scenario> {
    lightcone_protocols::find(name).map(|entry| (entry.scenario)(None))
}

#[allow(dead_code)]
pub fn run(scenario: &Scenario) -> Box<dyn Session> {
    let entry = lightcone_protocols::find(&scenario.protocol).expect("a known protocol");
    let mut session = (entry.start)(scenario.clone()).expect("a valid scenario");
    assert_eq!(session.run_until(scenario.until, 1_000_000), Progress::Done);
    session
}

#[allow(dead_code)]
pub fn raft() -> Document {
    Document::from(default("raft").expect("Raft is registered"))
}

#[allow(dead_code)]
pub fn at(time: &str) -> Key {
    Key::end_of(time.parse().expect("a time"))
}

#[allow(dead_code)]
pub fn defaults() -> Vec<Scenario> {
    lightcone_protocols::all().iter().map(|entry| (entry.scenario)(None)).collect()
}

/// A Raft scenario whose script uses every action, every option of each included.
#[allow(dead_code)]
pub fn everything() -> Scenario {
    lightcone_sim::validate::parse(include_str!("everything.json")).expect("a valid scenario")
}
