//! `results.edn`, with Maelstrom's keys and layout, since people search it with `grep`.

use std::collections::BTreeMap;

use lightcone_check::Evidence;

use super::edn::{Edn, operation, quoted};
use crate::judge::{
    Bounds, Calls, CounterFigures, Element, Figures, Judgement, MarkResult, QUANTILES, SetFigures, Stats,
    Tally, Validity,
};
use crate::record::{Counts, Record, Workload};

/// Maps and list items shorter than this are written without line breaks.
const MAX_ONE_LINE_BYTES: usize = 50;

type Fields = Vec<(String, String)>;

macro_rules! fields {
    ($($key:literal: $value:expr),* $(,)?) => { vec![$((format!(":{}", $key), $value.to_string())),*] };
}

fn indented(text: &str, by: usize) -> String {
    text.replace('\n', &format!("\n{:by$}", ""))
}

fn map(fields: impl IntoIterator<Item = (String, String)>) -> String {
    let entry = |(key, value): (String, String)| format!("{key} {}", indented(&value, key.len() + 2));
    let entries: Vec<String> = fields.into_iter().map(entry).collect();
    let is_short = entries.iter().map(String::len).sum::<usize>() < MAX_ONE_LINE_BYTES;
    format!("{{{}}}", entries.join(if is_short { ", " } else { ",\n " }))
}

fn list<T: ToString>(items: impl IntoIterator<Item = T>) -> String {
    let items: Vec<String> = items.into_iter().map(|item| indented(&item.to_string(), 1)).collect();
    format!(
        "({})",
        items.join(if items.iter().all(|item| item.len() < MAX_ONE_LINE_BYTES) { " " } else { "\n " })
    )
}

/// Like `list`, but returns `nil` if there are no items, as Clojure's `seq` does.
fn seq(items: impl IntoIterator<Item = String>) -> String {
    Some(list(items)).filter(|list| list != "()").unwrap_or_else(|| "nil".to_owned())
}

fn valid(validity: Validity) -> &'static str {
    match validity {
        Validity::Valid => "true",
        Validity::Unknown => ":unknown",
        Validity::Invalid => "false",
    }
}

pub(super) fn text(record: &Record, judgement: &Judgement) -> String {
    let stats = &judgement.stats;
    let fine = || map(fields!["valid?": true]);
    let is_available = stats.is_available(record.test.availability);
    let results = fields![
        "perf": map(fields!["latency-graph": fine(), "rate-graph": fine(), "valid?": true]),
        "timeline": fine(),
        "exceptions": fine(),
        "stats": operations(stats),
        "availability": map(fields!["valid?": is_available, "ok-fraction": format!("{:?}", stats.ok_fraction())]),
        "net": net(record, stats),
        "workload": workload(record, judgement),
        "lightcone": lightcone_section(record, judgement),
        "valid?": valid(judgement.validity),
    ];
    map(results) + "\n"
}

fn operations(stats: &Stats) -> String {
    let tally = |is_valid: bool, it: Tally| -> Fields {
        fields!["valid?": is_valid, "count": it.count(), "ok-count": it.ok, "fail-count": it.fail, "info-count": it.info]
    };
    let by_f = stats.by_f.iter().map(|(f, &it)| (format!(":{f}"), map(tally(it.ok > 0, it))));
    map([tally(stats.never_ok().next().is_none(), stats.all), fields!["by-f": map(by_f)]].concat())
}

fn net(record: &Record, stats: &Stats) -> String {
    let (clients, servers) = (record.journal.clients, record.journal.servers);
    let all = Counts { sent: clients.sent + servers.sent, received: clients.received + servers.received };
    let counts = |it: Counts, has_ratio: bool| {
        let ratio = stats.per_operation(it.sent).filter(|_| has_ratio);
        let ratio = ratio.map_or(Vec::new(), |ratio| fields!["msgs-per-op": format!("{ratio:?}")]);
        map([fields!["send-count": it.sent, "recv-count": it.received, "msg-count": it.sent], ratio].concat())
    };
    map(
        fields!["all": counts(all, true), "clients": counts(clients, false), "servers": counts(servers, true), "valid?": true],
    )
}

fn workload(record: &Record, judgement: &Judgement) -> String {
    let Judgement { workload: findings, calls, .. } = judgement;
    let counted =
        || findings.failures.iter().chain(findings.stricter.iter().filter(|_| !record.test.lenient));
    let names = || list(counted().filter_map(|it| Some(format!(":{}", it.anomaly?))));
    let details = match (&findings.figures, record.test.workload) {
        (Figures::Set(figures), _) => set(figures),
        (Figures::Counter(figures), _) => counter(record, calls, figures),
        (_, Workload::UniqueIds) => ids(calls),
        (_, Workload::Echo) => fields!["errors": list(findings.failures.iter().map(|it| quoted(&it.text)))],
        (_, Workload::Kafka) => fields!["bad-error-types": names(), "error-types": names()],
        (_, Workload::LinKv) => {
            let key = |it: &Evidence| calls.history.operations[*it.operations.first()? as usize].key.clone();
            fields!["failures": list(findings.failures.iter().filter_map(key))]
        }
        _ if counted().next().is_none() => Vec::new(),
        _ => fields!["anomaly-types": names()],
    };
    map([fields!["valid?": valid(findings.validity(record.test.lenient))], details].concat())
}

fn set(SetFigures { stable, lost, never_read }: &SetFigures) -> Fields {
    let stale: Vec<i64> = stable.iter().filter(|it| it.latency_ms > 0).map(|it| it.value).collect();
    let mut worst: Vec<&Element> = stable.iter().filter(|it| it.latency_ms > 0).collect();
    worst.sort_by_key(|it| it.latency_ms);
    let described = |it: &Element| {
        map(fields!["element": it.value, "outcome": ":stable", "stable-latency": it.latency_ms])
    };
    let mut all = fields![
        "attempt-count": stable.len() + lost.len() + never_read.len(),
        "stable-count": stable.len(),
        "lost-count": lost.len(),
        "lost": list(lost.iter().map(|it| it.value)),
        "never-read-count": never_read.len(),
        "never-read": list(never_read),
        "stale-count": stale.len(),
        "stale": list(&stale),
        "worst-stale": list(worst.into_iter().rev().take(8).map(described)),
        // Jepsen never counts duplicates.
        "duplicated-count": 0,
        "duplicated": "{}",
    ];
    for (name, elements) in [(":stable-latencies", stable), (":lost-latencies", lost)] {
        let by_quantile =
            |ms: [u64; 5]| map(QUANTILES.iter().zip(ms).map(|(at, ms)| (at.to_string(), ms.to_string())));
        all.extend(Element::quantiles(elements).map(|ms| (name.to_owned(), by_quantile(ms))));
    }
    all
}

fn counter(record: &Record, calls: &Calls, figures: &CounterFigures) -> Fields {
    let read = |&index: &usize| &calls.history.operations[index];
    let errors =
        figures.wrong_reads.iter().filter_map(|index| Some(operation(record, read(index).ended? as usize)));
    fields![
        "errors": seq(errors),
        "final-reads": list(figures.final_reads.iter().map(|index| Edn::plain(&read(index).told))),
        "acceptable": list(figures.acceptable.iter().map(|(from, to)| format!("[{from} {to}]"))),
    ]
}

fn ids(calls: &Calls) -> Fields {
    let mut counts: BTreeMap<String, u64> = BTreeMap::new();
    calls
        .succeeded("generate")
        .for_each(|(_, it)| *counts.entry(Edn::plain(&it.told).to_string()).or_default() += 1);
    let acknowledged: u64 = counts.values().sum();
    counts.retain(|_, count| *count > 1);
    fields![
        "attempted-count": calls.history.operations.len(),
        "acknowledged-count": acknowledged,
        "duplicated-count": counts.len(),
        "duplicated": map(counts.into_iter().take(48).map(|(id, count)| (id, count.to_string()))),
    ]
}

/// Formats the `:lightcone` section, which Maelstrom's results do not have.
fn lightcone_section(record: &Record, judgement: &Judgement) -> String {
    let finding = |it: &Evidence| {
        let indices =
            it.operations.iter().map(|&index| judgement.calls.history.operations[index as usize].index);
        let anomaly = it.anomaly.map_or("nil".to_owned(), |name| format!(":{name}"));
        map(fields!["anomaly": anomaly, "text": quoted(&it.text), "indices": list(indices)])
    };
    let marks = judgement.marks.iter().map(|mark| {
        let met = match mark.result {
            MarkResult::Met => "true",
            MarkResult::Missed => "false",
            MarkResult::Withheld(_) => ":unknown",
        };
        map(fields!["name": quoted(mark.name), "below": mark.below, "met?": met])
    });
    let substitute = |(name, Bounds { weaker, stronger }): &(String, Bounds)| {
        map(
            fields!["requested": format!(":{name}"), "weaker": format!(":{weaker}"), "stronger": format!(":{stronger}")],
        )
    };
    let lag = record.lag;
    map(fields![
        "seed": record.test.seed,
        "lenient?": record.test.lenient,
        "substitutes": list(judgement.workload.substitutes.iter().map(substitute)),
        "failures": list(judgement.failures.iter().map(finding)),
        "stricter": list(judgement.stricter.iter().map(finding)),
        "problems": list(record.problems.iter().map(|problem| quoted(&problem.sentence))),
        "marks": list(marks),
        "lag-ns": map(fields!["median": lag.median, "p99": lag.p99, "max": lag.max]),
    ])
}
