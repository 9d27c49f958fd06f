//! Presents the log of a real system as a run.
//!
//! A [`Recording`] holds events in a total order consistent with happens-before. It opens as an ordinary
//! `Session` over a [`Trace`](crate::trace::Trace), so cones, cuts, diagrams, searches and
//! exports need no special case. It is read-only: its script may hold only notes.
//!
//! A scenario with the protocol [`NAME`] embeds the recording as text in its parameters. For a long recording it holds
//! only a hash, which is looked up among the recordings that this process has loaded.

mod builder;
mod events;
mod lost;
mod notable;
mod order;
mod session;
mod store;
mod text;

pub use self::builder::TraceBuilder;
pub use self::events::{Detail, LoggedEvent, Message, Recording, STEP, Span};
pub use self::lost::Lost;
pub use self::notable::reports_error;
pub use self::store::{scenario, scenario_with_pauses, whole};

use crate::protocol::Info;
use crate::scenario::VERSION;
use crate::validate::{BadScenario, MAX_SERVERS};
use crate::{Action, Nodes, ProtocolEntry, Scenario, Session};

/// The value of `Scenario::protocol` for a recording.
pub const NAME: &str = "log";

/// The value of `Scenario::protocol` for a sketch. The crate `lightcone-sketch` runs sketches.
pub const SKETCH: &str = "sketch";

pub fn is_sketch(scenario: &Scenario) -> bool {
    scenario.protocol == SKETCH
}

/// Whether a scenario is a recording or a sketch. Neither supports fault injection, reconfiguration or exploration.
pub fn is_recorded(scenario: &Scenario) -> bool {
    scenario.protocol == NAME || is_sketch(scenario)
}

/// Whether the scenario refers to its recording by hash, because it is too long to embed.
pub fn is_kept(scenario: &Scenario) -> bool {
    is_recorded(scenario) && scenario.params.contains_key("kept")
}

/// The registry entry that plays recordings. Not offered as a protocol.
pub const ENTRY: ProtocolEntry = ProtocolEntry {
    summary: "The log of a real system, as a run",
    info: Info {
        chapter: "",
        params: &[
            ("log", "what happened, as text"),
            ("kept", "the hash of a log that is too long for that"),
            ("title", "what the log is called"),
        ],
        ..Info::NONE
    },
    is_loaded: true,
    scenario: |nodes| Scenario::new(NAME, nodes.unwrap_or(1)),
    start: |scenario| Ok(Box::new(session::Replay::start(scenario)?)),
    resume: |run, scenario| {
        let run = run.as_any().downcast_ref::<session::Replay>();
        run.map_or(Ok(None), |run| Ok(run.resumed(scenario)?.map(|run| Box::new(run) as Box<dyn Session>)))
    },
    check_op: |_| Err(UNCHANGEABLE.to_owned()),
    check_params: |_, _| Err(UNCHANGEABLE.to_owned()),
    ..ProtocolEntry::elsewhere(NAME, "Recorded run", "")
};

const UNCHANGEABLE: &str = "this was recorded, and what has happened cannot be changed";

/// Checks that a scenario matches its recording, and that its script holds only notes.
fn check(scenario: &Scenario, recording: &Recording) -> Result<(), BadScenario> {
    let lanes = recording.lanes().len();
    if scenario.version != VERSION {
        return Err(BadScenario(format!(
            "format version {} is unknown: the present one is {VERSION}",
            scenario.version
        )));
    }
    if lanes > usize::from(MAX_SERVERS) {
        return Err(BadScenario(format!("this log has {lanes} hosts; at most {MAX_SERVERS} can be shown")));
    }
    if scenario.node_set() != (Nodes { servers: lanes as u16, clients: 0 }) {
        return Err(BadScenario(format!(
            "this log has {lanes} hosts: `nodes` must say so, and there can be no clients"
        )));
    }
    match scenario.script.iter().find(|entry| !matches!(entry.action, Action::Note { .. })) {
        Some(entry) => Err(BadScenario(format!("script entry {}: {UNCHANGEABLE}", entry.id))),
        None => Ok(()),
    }
}
