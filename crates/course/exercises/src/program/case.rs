//! An exercise's named scenarios.

use lightcone_hunt::Cue;
use lightcone_sim::ids::{EventId, OpSource};
use lightcone_sim::protocol::call::CallStatus;
use lightcone_sim::session::Progress;
use lightcone_sim::{Action, NodeId, Ns, ProtocolEntry, Scenario, Session};
use serde::{Deserialize, Serialize};

/// The limit on the work of running one named scenario.
const CASE_WORK: u64 = 100_000;

pub(super) struct Failure {
    pub sentence: String,
    /// The run that shows the failure, and its time.
    pub run: (Scenario, Ns),
    pub has_run_away: bool,
}

/// A named scenario, and what its clients must see.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Case {
    pub name: String,
    #[serde(default = "super::parts::default_part")]
    pub part: String,
    #[serde(default, rename = "hidden")]
    pub is_hidden: bool,
    /// Overrides of the exercise's scenario, in the syntax of a lab's `scenario` block.
    #[serde(default)]
    scenario: toml::Table,
    /// The cues of an untimed case, which has them instead of a script. Released files call them `moves`.
    #[serde(default, alias = "moves")]
    pub cues: Vec<String>,
    /// The expected answer of each call, in the script's order: alternatives with `|` between them, `*` for any answer,
    /// or an empty text if the call needs none.
    #[serde(default)]
    answers: Vec<String>,
    /// One of these servers must report the role "leader".
    #[serde(default)]
    pub leader: Vec<NodeId>,
    /// The time after which servers must send nothing more.
    quiet: Option<String>,
    /// The author's explanation, which is appended to the message about a failure such as a wrong answer.
    #[serde(default)]
    why: String,
}

impl Case {
    pub fn validate(&self) -> Result<(), String> {
        if let Some(quiet) = &self.quiet {
            quiet.parse::<Ns>().map_err(|why| format!("`quiet`: {why}"))?;
        }

        let is_timed = !self.answers.is_empty()
            || !self.leader.is_empty()
            || self.quiet.is_some()
            || ["script", "network", "faults", "until"].iter().any(|&key| self.scenario.contains_key(key));
        if !self.cues()?.is_empty() && is_timed {
            return Err(format!(
                "“{}” has `cues`, so it cannot have `answers`, `leader`, `quiet`, or a scenario's `script`, `network`, `faults` or `until`",
                self.name
            ));
        }
        Ok(())
    }

    pub fn cues(&self) -> Result<Vec<Cue>, String> {
        self.cues.iter().map(|text| text.parse().map_err(|why| format!("“{}”: {why}", self.name))).collect()
    }

    pub fn scenario(&self, base: &Scenario, entry: &ProtocolEntry) -> Result<Scenario, String> {
        // The named scenarios are the same for every seed, because their answers depend on the messages' delays.
        let mut base = Scenario { seed: 1, ..base.clone() };
        base.workload.ops.clear();
        lightcone_labs::changed_scenario(&base, &self.scenario, entry)
    }

    /// Returns a warning if one of `answers` would never be compared with a call's answer, in a run of the program in
    /// `base`.
    pub fn unused_answer(&self, base: &Scenario, entry: &ProtocolEntry) -> Option<String> {
        let scenario = self.scenario(base, entry).ok().filter(|_| !self.answers.is_empty())?;
        let calls: Vec<_> =
            scenario.script.iter().filter(|it| matches!(it.action, Action::Op { .. })).collect();
        if calls.len() != self.answers.len() {
            return Some(format!(
                "“{}” needs as many answers as calls: {}, not {}.",
                self.name,
                calls.len(),
                self.answers.len()
            ));
        }

        let mut session = (entry.start)(scenario.clone()).ok()?;
        session.run_until(scenario.until, CASE_WORK);
        let is_made = |id| session.trace().ops().any(|call| call.id.source == OpSource::Entry(id));
        let (call, _) =
            calls.iter().zip(&self.answers).find(|(call, wanted)| !wanted.is_empty() && !is_made(call.id))?;
        Some(format!("“{}” ends before its call of {} is made. Raise `scenario.until`.", self.name, call.at))
    }

    /// Returns a warning if the script has a time without a unit, or calls a server that does not exist.
    pub fn odd_entry(&self, base: &Scenario, entry: &ProtocolEntry) -> Option<String> {
        let scenario = self.scenario(base, entry).ok()?;
        let why = scenario.script.iter().find_map(|it| match it.action {
            Action::Op { node: Some(node), .. } if scenario.node_set().index(node).is_none() => {
                Some(format!("calls {node}, but has {} servers", scenario.nodes))
            }
            _ if Ns(0) < it.at && it.at < Ns(100_000) => {
                Some(format!("has `at = {0}`, which counts nanoseconds. Write `at = \"{0}ms\"`", it.at.0))
            }
            _ => None,
        })?;
        Some(format!("“{}” {why}.", self.name))
    }

    /// Runs and judges a timed scenario.
    pub fn run(&self, scenario: Scenario, entry: &ProtocolEntry) -> Result<Option<Failure>, String> {
        let mut session = (entry.start)(scenario.clone()).map_err(|bad| bad.to_string())?;
        let is_endless = session.run_until(scenario.until, CASE_WORK) == Progress::More;
        let session = &*session;

        let mut broken = lightcone_hunt::judge(session).failure.filter(|failure| failure.beyond.is_some());
        let runaway = is_endless.then(|| lightcone_hunt::Failure::of_runaway(session)).flatten();
        let has_run_away = runaway.is_some();

        // Report a wrong answer in preference to a missed deadline, because the author has written an explanation for
        // it.
        let missed = broken.take_if(|failure| failure.is_of_liveness());
        let found = broken
            .or(runaway)
            .map(|failure| (failure.at, failure.text))
            .or_else(|| is_endless.then(|| too_much_work(session)))
            .or_else(|| missing_leader(session, self))
            .or_else(|| wrong_answer(session, self))
            .or_else(|| late_message(session, self))
            .or(missed.map(|failure| (failure.at, failure.text)));
        Ok(found.map(|(at, sentence)| {
            let until = if is_endless { at } else { scenario.until };
            Failure { sentence, run: (Scenario { until, ..scenario }, at), has_run_away }
        }))
    }
}

/// Describes a run that was stopped at a limit. Returns a time early in the run, because the first events show the
/// cause, and a short run opens quickly.
fn too_much_work(session: &dyn Session) -> (Ns, String) {
    let trace = session.trace();
    let cause = match session.simulation().runaway() {
        Some(runaway) => format!(", and {runaway}."),
        None => ". Do messages or timers multiply?".to_owned(),
    };
    let text =
        format!("The servers do too much: {} events in {}{cause}", trace.order().len(), trace.reached());
    let early = trace.order().get(300).and_then(|&id| trace.event(id));
    (early.map_or(trace.reached(), |event| event.at()), text)
}

fn missing_leader(session: &dyn Session, case: &Case) -> Option<(Ns, String)> {
    let lanes = session.trace().lanes().filter(|(node, _)| case.leader.contains(node));
    let mut statuses = lanes.flat_map(|(_, lane)| &lane.statuses).filter_map(|&(_, status)| status);
    if case.leader.is_empty() || statuses.any(|status| status.role.eq_ignore_ascii_case("leader")) {
        return None;
    }

    let until = session.scenario().until;
    let names: Vec<String> = case.leader.iter().map(NodeId::to_string).collect();
    let sentence =
        format!("None of {} reports the role “leader” within {until}. {}", names.join(", "), case.why);
    Some((until, sentence.trim_end().to_owned()))
}

/// Sorts the items of an answer such as `[b a]`, so that lists compare equal in any order. Where the order matters, the
/// consistency checkers test it.
fn sorted(answer: &str) -> Vec<&str> {
    let mut items: Vec<&str> = answer
        .strip_prefix('[')
        .and_then(|rest| rest.strip_suffix(']'))
        .map_or(vec![answer], |items| items.split_whitespace().chain(["[]"]).collect());
    items.sort_unstable();
    items
}

fn wrong_answer(session: &dyn Session, case: &Case) -> Option<(Ns, String)> {
    let (scenario, trace) = (session.scenario(), session.trace());
    let calls = scenario.script.iter().filter(|entry| matches!(entry.action, Action::Op { .. }));
    calls.zip(&case.answers).filter(|(_, wanted)| !wanted.is_empty()).find_map(|(entry, wanted)| {
        let call = trace.ops().find(|call| call.id.source == OpSource::Entry(entry.id))?;
        let (op, answer) = session.op(call.id)?;
        let status = session.typed_call(call.id)?.status();
        let answer = answer.filter(|_| status != CallStatus::Unknown);
        let fits = |answer: &String| {
            (wanted == "*" && status != CallStatus::Refused)
                || wanted.split('|').any(|one| sorted(one) == sorted(answer))
        };
        if answer.as_ref().is_some_and(fits) {
            return None;
        }
        let ended = call.returned.and_then(|index| trace.event(EventId { node: call.id.client, index }));
        let got = answer.map_or("no answer".to_owned(), |answer| {
            format!("“{}”", answer.chars().take(80).collect::<String>())
        });
        let should = if wanted == "*" {
            String::new()
        } else {
            format!(", but should get “{}”", wanted.replace('|', "” or “"))
        };
        let sentence =
            format!("{} calls “{op}” at {} and gets {got}{should}. {}", call.id.client, entry.at, case.why);
        Some((ended.map_or(scenario.until, |event| event.at()), sentence.trim_end().to_owned()))
    })
}

fn late_message(session: &dyn Session, case: &Case) -> Option<(Ns, String)> {
    let quiet: Ns = case.quiet.as_ref()?.parse().ok()?;
    let late = session
        .trace()
        .messages()
        .filter(|(id, record)| !id.node.is_client() && !record.to.is_client() && record.sent.0 > quiet);
    let (id, record) = late.min_by_key(|(_, record)| record.sent)?;
    let label = session.message(id)?.label;
    Some((
        record.sent.0,
        format!(
            "The traffic does not end: {} still sends “{label}” to {} after {quiet}. {}",
            id.node, record.to, case.why
        )
        .trim_end()
        .to_owned(),
    ))
}
