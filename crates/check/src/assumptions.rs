//! Finds the assumptions that decide a verdict.
//!
//! A history leaves some things open, such as the initial value. The checker takes one reading of each. To learn
//! whether that matters, [`assumptions`] checks the history again under the other reading.

mod initial;

use std::borrow::Cow;

use serde_json::{Map, Value};

use crate::history::{CAS_MISMATCH, FINAL, History, OpStatus, Operation};
use crate::judge::{Budget, Question, Report, judge};
use crate::linear::objects::{Texts, text};
use crate::model::{Data, Model};
use crate::verdict::Verdict;

/// The budget for another reading. If it runs out, the assumption is named, because it may matter.
const MAX_STEPS: u64 = 1_000_000;

/// Something that a file does not say, and that its parser has filled in.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Guess {
    /// The file has only completions, so each operation begins as early as it can.
    Invocations,
    /// The closing reads of a set or a counter count as final.
    FinalReads,
    /// The notation cannot mark final reads, and none count as final.
    NoFinalReads,
    /// Only some values are pairs of key and value, so each pair counts as one value.
    Pairs,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Assumption {
    /// A name for programs, such as `initial-value`.
    pub name: &'static str,
    /// A clause that can follow "assumes that", and perhaps a sentence of advice. It has no final full stop.
    pub text: String,
    /// The models whose verdicts depend on the assumption.
    pub models: Vec<Model>,
}

impl Assumption {
    /// Names the assumption and its models, of `verdicts` that were checked in all.
    pub fn sentence(&self, verdicts: usize) -> String {
        let names: Vec<&str> = self.models.iter().map(|model| model.name()).collect();
        let subject = match names[..] {
            [name] => format!("The verdict on {name} assumes"),
            _ if names.len() == verdicts => "These verdicts assume".to_owned(),
            _ => format!("The verdicts on {} assume", names.join(", ")),
        };
        format!("{subject} that {}.", self.text)
    }
}

/// Returns the assumptions on which the verdicts in `report` depend.
pub fn assumptions(
    history: &History,
    guesses: &[Guess],
    question: &Question,
    report: &Report,
) -> Vec<Assumption> {
    let is_violated = report.verdicts.iter().any(|(_, verdict)| verdict.holds() == Some(false));
    let initial = is_violated.then(|| initial_value(history, question)).flatten();
    let of_data =
        [empty_text, failed_cas, nil_reads, bank_total].map(|candidate| candidate(history, question));
    let candidates = initial.into_iter().chain(of_data.into_iter().flatten());
    let candidates = candidates.chain(guesses.iter().map(|&guess| guessed(guess)));
    candidates.filter_map(|candidate| candidate.test(history, question, report)).collect()
}

/// An assumption that may decide some verdicts.
struct Candidate {
    name: &'static str,
    text: String,
    /// The outcomes that the other reading can overturn, as [`Verdict::holds`] gives them.
    overturns: &'static [bool],
    /// `None` if the other reading cannot be checked.
    other: Option<Reading>,
}

#[derive(Default)]
struct Reading {
    initial: Option<Value>,
    rewrite: Option<fn(&mut History)>,
}

impl Reading {
    fn rewriting(rewrite: fn(&mut History)) -> Option<Reading> {
        Some(Reading { initial: None, rewrite: Some(rewrite) })
    }

    /// Returns `None` if the history makes no sense under this reading.
    fn judge(self, history: &History, question: &Question, models: Vec<Model>) -> Option<Report> {
        let mut history = Cow::Borrowed(history);
        if let Some(rewrite) = self.rewrite {
            rewrite(history.to_mut());
        }
        let initial = self.initial.or_else(|| question.initial.clone());
        let budget = Budget { steps: question.budget.steps.min(MAX_STEPS), ..question.budget };
        judge(&history, &Question { data: question.data, models, initial, budget }).ok()
    }
}

impl Candidate {
    fn test(self, history: &History, question: &Question, report: &Report) -> Option<Assumption> {
        let is_at_stake =
            |verdict: &Verdict| verdict.holds().is_some_and(|holds| self.overturns.contains(&holds));
        let mut verdicts: Vec<&(Model, Verdict)> =
            report.verdicts.iter().filter(|(_, verdict)| is_at_stake(verdict)).collect();
        let models = |verdicts: &[&(Model, Verdict)]| verdicts.iter().map(|(model, _)| *model).collect();

        if let Some(reading) = self.other.filter(|_| !verdicts.is_empty()) {
            let other = reading.judge(history, question, models(&verdicts))?;
            verdicts.retain(|(model, verdict)| {
                !other.verdicts.iter().any(|(its, other)| its == model && is_same(verdict, other))
            });
        }
        (!verdicts.is_empty()).then(|| Assumption {
            name: self.name,
            text: self.text,
            models: models(&verdicts),
        })
    }
}

/// Returns whether two verdicts agree, and blame the same operations.
fn is_same(one: &Verdict, other: &Verdict) -> bool {
    match (one, other) {
        (Verdict::Violated(one), Verdict::Violated(other)) => one.operations == other.operations,
        _ => one.holds() == other.holds(),
    }
}

fn initial_value(history: &History, question: &Question) -> Option<Candidate> {
    if question.initial.is_some() {
        return None;
    }
    let assumed = initial::assumed(history, question.data)?;
    let read = initial::first_read(history, question.data, &assumed)?;

    let assumed = if assumed.is_null() { "nil".to_owned() } else { assumed.to_string() };
    let argument = if read.is_number() {
        read.to_string()
    } else {
        format!("'{}'", read.to_string().replace('\'', r"'\''"))
    };
    Some(Candidate {
        name: "initial-value",
        text: format!(
            "the initial value is {assumed}. If it is what the first reads returned, use `lightcone check --initial {argument}`"
        ),
        overturns: &[false],
        other: Some(Reading { initial: Some(read), ..Reading::default() }),
    })
}

fn empty_text(history: &History, question: &Question) -> Option<Candidate> {
    let applies = question.data == Data::Kv && question.initial.is_none() && Texts::of(history).starts_empty;
    applies.then(|| Candidate {
        name: "empty-text",
        text: r#"the initial value is "", because no read returned nil. If it is nil, use `lightcone check --initial null`"#
            .to_owned(),
        overturns: &[true],
        other: Some(Reading { initial: Some(Value::Null), ..Reading::default() }),
    })
}

fn failed_cas(history: &History, _: &Question) -> Option<Candidate> {
    fn is_unexplained(operation: &Operation) -> bool {
        operation.f == "cas" && operation.outcome == OpStatus::Fail && operation.told.is_null()
    }

    history.operations.iter().any(is_unexplained).then(|| Candidate {
        name: "failed-cas",
        text: format!(
            "a failed cas may not have run, as in Jepsen. If it found another value, give it the error `{CAS_MISMATCH}`"
        ),
        overturns: &[true],
        other: Reading::rewriting(|history| {
            for cas in history.operations.iter_mut().filter(|operation| is_unexplained(operation)) {
                cas.told = CAS_MISMATCH.into();
            }
        }),
    })
}

fn nil_reads(history: &History, question: &Question) -> Option<Candidate> {
    /// A value that the checker does not ignore, in place of nil.
    const NIL: &str = "\0nil";

    if question.data != Data::MultiRegister {
        return None;
    }
    let steps = history.operations.iter().filter_map(|operation| operation.told.as_array()).flatten();
    let mut initial: Map<String, Value> =
        steps.filter(|step| step[2].is_null()).map(|step| (text(&step[1]).into(), NIL.into())).collect();
    if initial.is_empty() {
        return None;
    }
    let mut given = question.initial.as_ref().and_then(Value::as_object).cloned().unwrap_or_default();
    given.retain(|_, value| !value.is_null());
    initial.extend(given);

    let rewrite: fn(&mut History) = |history| {
        let values =
            history.operations.iter_mut().flat_map(|operation| [&mut operation.asked, &mut operation.told]);
        let steps = values.filter_map(Value::as_array_mut).flatten();
        for value in steps.filter_map(|step| step.get_mut(2)).filter(|value| value.is_null()) {
            *value = NIL.into();
        }
    };
    Some(Candidate {
        name: "nil-reads",
        text: "a read of nil says nothing about its register, as in Knossos".to_owned(),
        overturns: &[true],
        other: Some(Reading { initial: Some(initial.into()), rewrite: Some(rewrite) }),
    })
}

fn bank_total(_: &History, question: &Question) -> Option<Candidate> {
    (question.data == Data::Bank && question.initial.as_ref().is_none_or(Value::is_null)).then(|| Candidate {
        name: "bank-total",
        text:
            "the first read has the right total. If you know the total, use `lightcone check --initial TOTAL`"
                .to_owned(),
        overturns: &[true],
        other: None,
    })
}

fn guessed(guess: Guess) -> Candidate {
    let (name, text, overturns, other): (_, _, &[bool], _) = match guess {
        Guess::Invocations => (
            "invocations",
            "each operation began when its client's last one had ended, because the file has only completions",
            &[true],
            Reading::rewriting(begin_late),
        ),
        Guess::FinalReads => (
            "final-reads",
            "the last read of each client is final, and that other reads may be stale",
            &[true, false],
            Reading::rewriting(unmark_final_reads),
        ),
        Guess::NoFinalReads => {
            ("no-final-reads", "no read is final, because this notation cannot mark one", &[false], None)
        }
        Guess::Pairs => ("pairs", "each pair is one value, and not a key with its value", &[false], None),
    };
    Candidate { name, text: text.to_owned(), overturns, other }
}

/// Lets each operation begin just before it ends.
fn begin_late(history: &mut History) {
    for operation in &mut history.operations {
        operation.began = 2 * operation.ended.unwrap_or(operation.began);
        operation.ended = operation.ended.map(|_| operation.began + 1);
    }
    history.operations.sort_by_key(|operation| operation.began);
    history.times = vec![None; 2 * history.times.len()];
}

fn unmark_final_reads(history: &mut History) {
    for read in history.operations.iter_mut().filter(|read| read.f == "read" && read.asked == FINAL) {
        read.asked = Value::Null;
    }
}
