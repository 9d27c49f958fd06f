//! The brokers' logs on the axis of offsets, with the records that each broker has recently lost.

use lightcone_sim::NodeId;
use lightcone_sim::protocol::illustration::{
    Form, Illustration, Interval, Intervals, Point, Replay, Row, Tone,
};
use lightcone_sim::protocol::{LogItem, Pictures};
use lightcone_sim::trace::EventKind;

use super::Kafka;

const MAX_OFFSETS: u64 = 6;
/// The number of a broker's events that are searched for a truncation.
const MAX_EVENTS: usize = 200;

pub(super) fn illustrate(kafka: &Kafka, run: &mut Replay<'_, Kafka>) -> Illustration {
    let (trace, now) = (run.trace(), run.now());
    let log = |run: &Replay<'_, Kafka>, node, before| {
        kafka.log(run.state(node), run.disk(node)?, before, MAX_OFFSETS)
    };
    let servers = (0..trace.nodes().servers).map(NodeId::server);
    let brokers: Vec<_> = servers.filter_map(|node| Some((node, log(run, node, 0)?.length))).collect();
    let longest = brokers.iter().map(|broker| broker.1).max().unwrap_or(0);
    let first = longest.saturating_sub(MAX_OFFSETS - 1);
    let (mut rows, mut losses) = (Vec::new(), Vec::new());
    for (node, _) in brokers {
        let (mut items, mut points) = (Vec::<LogItem>::new(), Vec::new());
        for event in run.events(node).iter().rev().take(MAX_EVENTS).rev() {
            run.seek(event.key);
            let next = log(run, node, first).unwrap_or_default().items;
            let verb = if event.kind == EventKind::Amnesia { "lost" } else { "cut off" };
            let stays = |old: &LogItem| next.iter().any(|it| it.index == old.index && it.text == old.text);
            for old in items.iter().filter(|old| !stays(old)) {
                let note = format!("{} {verb}", old.text);
                points.push(Point { at: old.index as f64, label: String::new(), note, tone: Tone::Alarm });
                losses.push((event.key, format!("{node} {verb} {} at {}.", old.text, event.at())));
            }
            items = next;
        }
        run.seek(now);
        let record = |item: LogItem| Interval {
            from: item.index as f64 - 0.5,
            to: item.index as f64 + 0.5,
            label: if item.committed { format!("{} committed", item.text) } else { item.text },
            tone: if item.committed { Tone::Active } else { Tone::Plain },
        };
        let name = format!("{node} {}", trace.status(node, now).map_or("down", |status| status.role));
        rows.push(Row { name, intervals: items.into_iter().map(record).collect(), points, bars: Vec::new() });
    }
    let last = longest.max(2) + 1;
    let offsets = (first + 1..=last).map(|offset| (offset as f64, offset.to_string()));
    let edge = |offset: u64| [(offset as f64 + 0.5, String::new())];
    let ticks = edge(first).into_iter().chain(offsets).chain(edge(last)).collect();
    losses.sort();
    let latest: Vec<String> = losses.into_iter().rev().take(2).rev().map(|loss| loss.1).collect();
    let usual = "Each broker's log, with the records that it knows to be committed.";
    Illustration {
        form: Form::Intervals(Intervals { axis: "offset".to_owned(), ticks, rows, lines: Vec::new() }),
        sentence: if latest.is_empty() { usual.to_owned() } else { latest.join(" ") },
    }
}
