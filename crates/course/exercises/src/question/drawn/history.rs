//! Asks the consistency checkers about the reads and writes of a sketch.

use itertools::Itertools;
use lightcone_check::{Data, Model, Question, Verdict, judge, runs};
use lightcone_labs::end;
use lightcone_sim::Session;

use super::readings::Finding;
use super::template::yes_or_no;
use crate::marks::Marks;
use crate::question::part::NONE;

/// Each model with its name and its adjective. The textbooks' causal consistency is causal memory.
const MODELS: [(&str, Model, &str); 4] = [
    ("linearizable", Model::Linearizable, "linearizable"),
    ("sequential", Model::Sequential, "sequentially consistent"),
    ("causal", Model::CausalMemory, "causally consistent"),
    ("FIFO", Model::Pram, "FIFO consistent"),
];

/// A read returns one register, so it takes two reads to show a write without an earlier one. That proves a fault only
/// if the client's reads are monotonic.
const GUARANTEES: [(&str, Model); 4] = [
    ("read your writes", Model::ReadYourWrites),
    ("monotonic reads", Model::MonotonicReads),
    ("monotonic writes", Model::MrMw),
    ("writes follow reads", Model::MrWfr),
];

pub(super) fn holds(run: &dyn Session, name: &str) -> Option<(String, Finding)> {
    let (_, model, adjective) = MODELS.iter().find(|(known, ..)| *known == name)?;
    let (holds, reason, marks) = verdict(run, *model)?;
    let not = if holds { "" } else { "not " };
    let sentence = Some(format!("The history is {not}{adjective}. {reason}."));
    Some((yes_or_no(holds), Finding { sentence, marks }))
}

/// The first session guarantee that the history breaks, or `none`.
pub(super) fn broken_guarantee(run: &dyn Session) -> Option<(String, Finding)> {
    for (name, model) in GUARANTEES {
        if let (false, reason, marks) = verdict(run, model)? {
            let sentence = Some(format!("The history breaks “{name}”. {reason}."));
            return Some((name.to_owned(), Finding { sentence, marks }));
        }
    }
    Some((NONE.to_owned(), Finding::default()))
}

/// Whether the model holds, with the reason in words and as marks.
fn verdict(run: &dyn Session, model: Model) -> Option<(bool, String, Marks)> {
    let recorded = runs::history_of(run, end(run));
    let question = Question { models: vec![model], ..Question::all(Data::RegisterMap) };
    let (_, verdict) = judge(&recorded.history, &question).ok()?.verdicts.pop()?;

    let told = |index: u32| {
        let operation = &recorded.history.operations[index as usize];
        let value = operation.told.as_str().unwrap_or("nil");
        let key = operation.key.as_deref().unwrap_or_default();
        format!("{} {}s {key} = {value}", recorded.history.client(operation), operation.f)
    };

    let reason = match &verdict {
        Verdict::Unknown(_) => return None,
        Verdict::Holds(points) if points.is_empty() => {
            "Each client has an order that explains its own reads".to_owned()
        }
        Verdict::Holds(points) => {
            format!("This order works: {}", points.iter().map(|it| told(it.operation)).join(", "))
        }
        Verdict::Violated(evidence) => evidence.text.trim_end_matches('.').to_owned(),
    };
    Some((verdict.holds()?, reason, Marks::of_verdict(&verdict, &recorded.ids)))
}
