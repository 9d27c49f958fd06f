//! The text that is printed after a run. The verdict comes last, where the reader looks first.

use std::path::Path;

use lightcone_check::Evidence;

use super::story::{self, Diagnosis};
use super::{CAVEATS, faults, shortened};
use crate::judge::{Bounds, Element, Figures, Judgement, Mark, MarkResult, Tally, Validity};
use crate::record::{Ending, Problem, Record};

pub(super) const ABORTED: &str = "The run was aborted, so there is no verdict.";

pub(super) fn text(
    record: &Record,
    judgement: &Judgement,
    story: Option<&Diagnosis>,
    store: &Path,
    files: &[(&str, String)],
) -> String {
    let mut blocks = Vec::new();
    if record.began.is_some() {
        blocks.push(figures(record, judgement));
    }
    let listed = files.iter().map(|(name, what)| format!("  {name:26}{what}"));
    blocks.push([format!("In {}:", store.display())].into_iter().chain(listed).collect());
    blocks.push(vec![CAVEATS.join("\n")]);
    blocks.extend(record.problems.iter().map(|it| problem(record, it)));
    let mut causes = story.filter(|story| story.crash.is_none()).map(|story| &story.causes[..]);
    let stricter = if record.test.lenient {
        "Maelstrom overlooks this, and --lenient lets it pass"
    } else {
        "Failure that Maelstrom overlooks"
    };
    for (findings, heading) in [(&judgement.failures, "Failure"), (&judgement.stricter, stricter)] {
        for evidence in findings {
            blocks.push(finding(record, judgement, heading, evidence, causes.take().unwrap_or_default()));
        }
    }
    if let (Some(name), false) = (&record.test.challenge, judgement.marks.is_empty()) {
        blocks.push(
            [format!("Marks of challenge {name}:")]
                .into_iter()
                .chain(judgement.marks.iter().map(mark))
                .collect(),
        );
    }
    blocks.extend(judgement.workload.substitutes.iter().map(|(name, Bounds { weaker, stronger })| {
        vec![format!(
            "Lightcone has no check for {name}. A run fails if it violates the weaker {weaker}, and passes if it satisfies \
             the stronger {stronger}."
        )]
    }));
    blocks.extend(Some(faults::without_effect(record)).filter(|lines| !lines.is_empty()));
    blocks.push(vec![verdict(record, judgement)]);
    blocks.iter().map(|lines| lines.join("\n") + "\n").collect::<Vec<_>>().join("\n")
}

fn figures(record: &Record, Judgement { stats, workload, .. }: &Judgement) -> Vec<String> {
    let tally = |it: Tally| format!("{} ok, {} fail, {} info", it.ok, it.fail, it.info);
    let mut rows = vec![("operations".to_owned(), tally(stats.all))];
    rows.extend(
        stats.by_f.iter().filter(|_| stats.by_f.len() > 1).map(|(f, &it)| (format!("  {f}"), tally(it))),
    );
    let (servers, clients) = (record.journal.servers.sent, record.journal.clients.sent);
    let ratio =
        stats.per_operation(servers).map_or(String::new(), |ratio| format!(" ({ratio:.2} an operation)"));
    rows.push(("messages".to_owned(), format!("{servers} between servers{ratio}, {clients} with clients")));
    rows.extend(faults::losses(record).map(|losses| ("faults".to_owned(), losses)));
    if let Figures::Set(set) = &workload.figures {
        let counts = format!(
            "{} stable, {} lost, {} never read",
            set.stable.len(),
            set.lost.len(),
            set.never_read.len()
        );
        rows.push(("values".to_owned(), counts));
        rows.extend(Element::quantiles(&set.stable).map(|[_, median, p95, _, max]| {
            ("stable latency".to_owned(), format!("median {median} ms, 95% {p95} ms, maximum {max} ms"))
        }));
    }
    let [median, p99, max] = [record.lag.median, record.lag.p99, record.lag.max].map(|lag| lag as f64 / 1e6);
    rows.push((
        "runner's lag".to_owned(),
        format!("median {median:.1} ms, 99% {p99:.1} ms, maximum {max:.1} ms"),
    ));
    rows.push(("seed".to_owned(), record.test.seed.to_string()));
    rows.into_iter().map(|(name, value)| format!("{name:16}{value}")).collect()
}

fn problem(record: &Record, problem: &Problem) -> Vec<String> {
    let times = if problem.count > 1 { format!(" ({} times)", problem.count) } else { String::new() };
    let heading = if problem.is_fault() && !record.test.lenient { "Failure" } else { "Problem" };
    let mut lines = vec![format!("{heading}{times}: {}", shortened(&problem.sentence, 1_000))];
    lines.extend(problem.lines.iter().map(|line| format!("  | {}", shortened(line, 300))));
    if problem.silences {
        lines.push(
            "  Lightcone skips such a line. Maelstrom would ignore all later output of the node.".to_owned(),
        );
    }
    lines
}

fn finding(
    record: &Record,
    judgement: &Judgement,
    heading: &str,
    evidence: &Evidence,
    causes: &[String],
) -> Vec<String> {
    let name = evidence.anomaly.map_or(String::new(), |name| format!(" ({name})"));
    let mut lines = vec![format!("{heading}{name}: {}", story::sentence(evidence))];
    lines.extend(story::proof(record, &judgement.calls, evidence).iter().map(|line| format!("    {line}")));
    lines.extend(causes.iter().map(|cause| format!("  {cause}")));
    lines
}

fn mark(mark: &Mark) -> String {
    let Mark { name, unit, below, .. } = mark;
    let decimals = if unit.is_empty() { 2 } else { 0 };
    let measured = mark.measured.map_or("none".to_owned(), |it| format!("{it:.decimals$}{unit}"));
    let result = match mark.result {
        MarkResult::Met => "met".to_owned(),
        MarkResult::Missed => "missed".to_owned(),
        MarkResult::Withheld(why) => format!("no verdict, since {why}"),
    };
    format!("  {name:26}{measured}, must be below {below}{unit}: {result}")
}

/// The page's title. The verdict comes first, because a narrow window truncates the rest.
pub(super) fn title(record: &Record, judgement: &Judgement) -> String {
    let verdict = match judgement.validity {
        _ if record.ending == Ending::Aborted => "Aborted",
        Validity::Valid if misses_mark(judgement) => "Valid, but misses a mark",
        Validity::Valid => "Valid",
        Validity::Invalid => "Invalid",
        Validity::Unknown => "No verdict",
    };
    format!("{verdict}: {} (Maelstrom)", record.test.workload.name())
}

fn misses_mark(judgement: &Judgement) -> bool {
    judgement.marks.iter().any(|mark| mark.result == MarkResult::Missed)
}

/// "Everything looks good!" and "Analysis invalid!" are Jepsen's words, which scripts look for.
fn verdict(record: &Record, judgement: &Judgement) -> String {
    match judgement.validity {
        _ if record.ending == Ending::Aborted => ABORTED.to_owned(),
        Validity::Valid if misses_mark(judgement) => {
            "The run is valid, but it misses a mark of the challenge.".to_owned()
        }
        Validity::Valid => "Everything looks good!".to_owned(),
        Validity::Invalid => "Analysis invalid!".to_owned(),
        Validity::Unknown => {
            format!(
                "No verdict: {}.",
                shortened(judgement.workload.doubt.as_deref().unwrap_or_default(), 300)
            )
        }
    }
}
