//! What `lightcone program check` prints.

use std::io::{self, Write};

use lightcone_exercises::program::{CaseReport, Failed, Outcome, PartReport, Problem, Report};
use lightcone_formats::link;
use lightcone_sim::ProtocolEntry;
use serde_json::{Value as Json, json};

/// Returns the URL fragment, including `#`, that opens the failed run at the first sign of the failure.
fn link_to(registry: &[ProtocolEntry], failed: &Failed) -> Option<String> {
    let (scenario, _) = failed.run.as_ref()?;
    let document = failed.document(registry, scenario);
    Some(format!("#{}", link::to_fragment(&document, registry)))
}

pub(super) fn print(registry: &[ProtocolEntry], outcome: &Outcome, out: &mut dyn Write) -> io::Result<()> {
    let failed = match outcome {
        Outcome::Passed(sentence) => return writeln!(out, "{sentence}"),
        Outcome::Failed(failed) => failed,
    };

    writeln!(out, "{}: {}", failed.place, failed.sentence)?;
    if let Some(cause) = failed.cause.as_ref().filter(|cause| cause.key < cause.symptom) {
        writeln!(out, "First sign, at {}: {}", cause.key.at, cause.sentence)?;
    }
    if let Some(link) = link_to(registry, failed) {
        writeln!(out, "\nTo see it, put this after the page's address:\n{link}")?;
    }
    Ok(())
}

pub(super) fn json(registry: &[ProtocolEntry], problem: &Problem, report: &Report, has_passed: bool) -> Json {
    let case = |case: &CaseReport| {
        json!({
            "name": case.name,
            "hidden": case.is_hidden,
            "result": case.verdict.word(),
            "sentence": case.verdict.sentence(),
            "link": case.verdict.failure().and_then(|failed| link_to(registry, failed)),
        })
    };
    let part = |part: &PartReport| {
        json!({
            "name": part.name,
            "points": if part.has_failed() { 0 } else { part.points },
            "possible": part.points,
            "withheld": part.withheld,
            "cases": part.cases.iter().map(case).collect::<Json>(),
        })
    };

    json!({
        "lightcone-check": 1,
        "exercise": problem.name,
        "passed": has_passed,
        "points": report.earned(),
        "possible": problem.points(),
        "parts": report.for_students().parts.iter().map(part).collect::<Json>(),
    })
}
