//! A run as a log with vector clocks that ShiViz opens, and whatever else reads such logs.
//!
//! A file that ShiViz is given begins with the regular expression that takes it apart, and a line for the expression that
//! parts several executions, here empty. Each event is two lines: `host {clock}`, and what happened. ShiViz wants every
//! event of a host to tick its clock by one, so these clocks count all events of a line, crashes and cuts included, where
//! the run's own count activations alone. What happened before what is the same.

use std::fmt::Write;

use lightcone_sim::session::Session;
use lightcone_sim::time::Ns;
use serde_json::json;

use super::{events, summary};
use crate::hosts::Hosts;

/// The expression at the head of the log.
pub const PARSER: &str = r"(?<host>\S*) (?<clock>{.*})\n(?<event>.*)";

pub(super) fn write(session: &dyn Session, until: Ns) -> String {
    let trace = session.trace();
    // Where its expression finds a host, that has no space.
    let hosts = Hosts::of(session, "_");
    let names: Vec<String> = hosts.names().iter().map(|name| json!(name).to_string()).collect();
    let mut out = format!("{PARSER}\n\n");
    for (id, event) in events(session, until) {
        // Writing to a string cannot fail.
        let _ = write!(out, "{} {{", hosts.name(id.node));
        let entries = std::iter::zip(&names, trace.past(id)).filter(|&(_, count)| count > 0);
        for (place, (name, count)) in entries.enumerate() {
            let comma = if place == 0 { "" } else { ", " };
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
