//! Exports a run as a ShiViz log with vector clocks.
//!
//! The first line is the regular expression that parses the log. The second is the delimiter between executions, here
//! empty. Each event then takes two lines: `host {clock}`, and a description.
//!
//! ShiViz requires every event to increment its host's clock. So these clocks count all events, including crashes and
//! cuts, while the run's own clocks count only activations. Happens-before is the same.

use std::fmt::Write;

use lightcone_sim::{Ns, Session};
use serde_json::json;

use super::{events, summary};
use crate::hosts::Hosts;

/// The regular expression on the log's first line.
pub(crate) const PARSER: &str = r"(?<host>\S*) (?<clock>{.*})\n(?<event>.*)";

pub(super) fn write(session: &dyn Session, until: Ns) -> String {
    let trace = session.trace();
    // `PARSER` allows no spaces in a host name.
    let hosts = Hosts::of(session, "_");
    let names: Vec<String> = hosts.names().iter().map(|name| json!(name).to_string()).collect();
    let mut out = format!("{PARSER}\n\n");
    for (id, event) in events(session, until) {
        // Writing to a string cannot fail.
        let _ = write!(out, "{} {{", hosts.name(id.node));
        let entries = std::iter::zip(&names, trace.past(id)).filter(|&(_, count)| count > 0);
        for (index, (name, count)) in entries.enumerate() {
            let comma = if index == 0 { "" } else { ", " };
            let _ = write!(out, "{comma}{name}: {count}");
        }
        let _ = write!(out, "}}\n{}", summary(session, id, event));
        if trace.is_timed() {
            let _ = write!(out, " at {}", event.at());
        }
        out.push('\n');
    }
    out
}
