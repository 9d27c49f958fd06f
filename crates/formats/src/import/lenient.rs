//! Lenient import: on request, drops log lines whose clocks contradict each other.

use std::collections::BTreeSet;

use super::clocks::{Clock, Conflict, Search};
use super::{BadTrace, Event, ExternalTrace, Lanes};

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum Contradictions {
    /// Reject the file, naming the lines.
    #[default]
    Refused,
    /// Drop events until the rest agree.
    LeftOut,
}

/// The number of rounds of dropping events before giving up.
const MAX_DROP_ROUNDS: usize = 50;
const MAX_LISTED_LINES: usize = 10;

impl Contradictions {
    pub async fn trace(
        self,
        lanes: Lanes,
        mut events: Vec<(Event, Clock)>,
        pause: &impl AsyncFn(),
    ) -> Result<ExternalTrace, BadTrace> {
        if self == Contradictions::Refused {
            return ExternalTrace::of_clocks(lanes, events, pause).await;
        }
        let mut out = BTreeSet::new();
        for _ in 0..MAX_DROP_ROUNDS {
            let conflicts =
                match ExternalTrace::build(lanes.names.clone(), events.clone(), Search::All, pause).await {
                    Ok(mut trace) => {
                        trace.notes.extend(left_out(&out));
                        return Ok(trace);
                    }
                    Err(conflicts) => conflicts,
                };
            let worst = worst(&conflicts, events.len());
            out.extend(worst.iter().map(|&event| events[event as usize].0.line));
            let mut place = 0..;
            events.retain(|_| place.next().is_none_or(|place| !worst.contains(&place)));
        }
        Err(BadTrace::new(
            None,
            "the clocks contradict each other nearly everywhere: these are no vector clocks",
        ))
    }
}

/// Greedily picks events to drop until every conflict is covered. Prefers the event in more conflicts, and on a tie the
/// later one.
fn worst(conflicts: &[Conflict], events: usize) -> BTreeSet<u32> {
    let mut count = vec![0u32; events];
    conflicts.iter().flat_map(|conflict| conflict.events).for_each(|event| count[event as usize] += 1);
    let mut worst = BTreeSet::new();
    let mut order: Vec<&Conflict> = conflicts.iter().collect();
    let most = |conflict: &&Conflict| conflict.events.map(|event| count[event as usize]).into_iter().max();
    order.sort_by_key(|conflict| std::cmp::Reverse(most(conflict)));
    for conflict in order {
        if !conflict.events.iter().any(|event| worst.contains(event)) {
            let [one, other] = conflict.events;
            worst.insert(if count[one as usize] > count[other as usize] { one } else { other });
        }
    }
    worst
}

fn left_out(lines: &BTreeSet<u32>) -> Option<String> {
    let named: Vec<String> = lines.iter().take(MAX_LISTED_LINES).map(u32::to_string).collect();
    let others = lines.len().saturating_sub(MAX_LISTED_LINES);
    let more = if others > 0 { format!(" and {others} more") } else { String::new() };
    match lines.len() {
        0 => None,
        1 => Some(format!("line {} was left out: its clock contradicts others", named.join(", "))),
        _ => Some(format!("lines {}{more} were left out: their clocks contradict others", named.join(", "))),
    }
}
