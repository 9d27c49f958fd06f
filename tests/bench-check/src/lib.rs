//! Generates and times the cases of the checker benchmark, natively and in WebAssembly. Start with `case` in this file;
//! `benches/check/main.rs` prints the results.

use lightcone_check::{Data, History, Model, Question, judge, read};
use serde::{Deserialize, Serialize};

pub mod lists;
pub mod texts;
#[cfg(target_arch = "wasm32")]
mod wasm;

use lists::Load;

pub const CASES: [&str; 5] = [
    "texts, 10,000 operations",
    "texts, 100,000 operations",
    "lists, 10,000 transactions",
    "lists, one stale read",
    "registers, 10,000 transactions",
];

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Judged {
    /// The number of models that hold, and the number checked.
    pub holds: (usize, usize),
    pub ms: f64,
}

pub fn case(name: &str) -> Result<(History, Question), String> {
    let transactions = |data| (lists::history(Load { data, ..Load::default() }), Question::all(data));
    let texts = |operations, keys| {
        let question = Question { models: vec![Model::Linearizable], ..Question::all(Data::Kv) };
        (texts::history(operations, 20, keys, 1), question)
    };
    Ok(match name {
        "texts, 10,000 operations" => texts(10_000, 50),
        "texts, 100,000 operations" => texts(100_000, 500),
        "lists, 10,000 transactions" => transactions(Data::ListAppend),
        "lists, one stale read" => {
            let (mut history, question) = transactions(Data::ListAppend);
            lists::forget(&mut history, 3);
            (history, question)
        }
        "registers, 10,000 transactions" => transactions(Data::RwRegister),
        other => return Err(format!("there is no history `{other}`")),
    })
}

/// Judges a history; `now` is a clock in milliseconds.
pub fn check((history, question): &(History, Question), now: impl Fn() -> f64) -> Result<Judged, String> {
    let begin = now();
    let report = judge(history, question).map_err(|bad| bad.to_string())?;
    let ms = now() - begin;
    let holds = report.verdicts.iter().filter(|(_, verdict)| verdict.holds() == Some(true)).count();
    Ok(Judged { holds: (holds, report.verdicts.len()), ms })
}

/// Times a linearizability check of a compare-and-set register history. Parsing is not timed.
pub fn check_file(file: &[u8], now: impl Fn() -> f64) -> Result<Judged, String> {
    let history = read::history(file, None).map_err(|bad| bad.to_string())?;
    let question = Question { models: vec![Model::Linearizable], ..Question::all(Data::CasRegister) };
    check(&(history, question), now)
}
