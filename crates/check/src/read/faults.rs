//! Faults injected while clients ran: Jepsen's nemesis.

use ecow::EcoString;
use serde_json::Value;

use super::event::Event;

/// Something that was done to the system from outside, from when to when.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Fault {
    /// Who did it: `nemesis`.
    pub by: EcoString,
    /// What it was, with its details where the file has them: `start-partition ["isolated",…]`.
    pub what: String,
    /// How many beginnings and ends of operations had been observed when it began.
    pub began: u32,
    /// The same when it was over; `None`: it never was.
    pub ended: Option<u32>,
    /// When it began and when it was over, in ns, as far as that is known.
    pub times: [Option<u64>; 2],
}

/// Faults while a file is read.
#[derive(Default)]
pub(super) struct Faults {
    all: Vec<Fault>,
    /// What each is called.
    names: Vec<EcoString>,
    /// Those that are not over.
    open: Vec<usize>,
    /// The one that ended last, and by what.
    last: Option<(usize, EcoString)>,
}

impl Faults {
    /// Takes what somebody did after so many observations. Jepsen tells of each thing twice: when it is begun and when it is done.
    pub fn event(&mut self, event: Event, seen: u32) {
        let f = event.f.unwrap_or_default();
        let details = Some(event.value).filter(|value| !value.is_null());
        let ended = |fault: &mut Fault| (fault.ended, fault.times[1]) = (Some(seen), event.time);
        let is_ended = |&&place: &&usize| ends(&f, &self.names[place]);
        if let Some(&place) = self.open.iter().rev().find(is_ended) {
            self.open.retain(|&other| other != place);
            ended(&mut self.all[place]);
            self.last = Some((place, f));
            return;
        }
        // The second time.
        if let Some((place, _)) = self.last.take().filter(|(_, by)| *by == f) {
            return ended(&mut self.all[place]);
        }
        if let Some(&place) = self.open.iter().find(|&&place| self.names[place] == f) {
            describe(&mut self.all[place], &f, details);
            if !lasts(&f) {
                self.open.retain(|&other| other != place);
                ended(&mut self.all[place]);
            }
            return;
        }
        let mut fault = Fault {
            by: event.process,
            what: f.to_string(),
            began: seen,
            ended: None,
            times: [event.time, None],
        };
        describe(&mut fault, &f, details);
        self.open.push(self.all.len());
        self.all.push(fault);
        self.names.push(f);
    }

    /// All faults. One that has no duration ends when it begins.
    pub fn finish(mut self) -> Vec<Fault> {
        for place in self.open {
            let fault = &mut self.all[place];
            if !lasts(&self.names[place]) {
                (fault.ended, fault.times[1]) = (Some(fault.began), fault.times[0]);
            }
        }
        self.all
    }
}

fn describe(fault: &mut Fault, f: &str, details: Option<Value>) {
    if let Some(details) = details {
        fault.what = match details {
            Value::String(text) => format!("{f} {text}"),
            other => format!("{f} {other}"),
        };
    }
}

/// Whether a fault lasts until something else ends it. The names are those of `jepsen.nemesis` and `jepsen.nemesis.combined`.
fn lasts(f: &str) -> bool {
    matches!(f, "start" | "kill" | "pause") || f.starts_with("start-")
}

/// Whether one thing ends another.
fn ends(f: &str, fault: &str) -> bool {
    match f {
        "stop" | "start" if fault == "kill" => f == "start",
        "stop" => fault == "start",
        "resume" => fault == "pause",
        _ => f.strip_prefix("stop-").is_some_and(|what| fault.strip_prefix("start-") == Some(what)),
    }
}
