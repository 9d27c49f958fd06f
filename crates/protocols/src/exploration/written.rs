//! Parses the arguments of a `lightcone explore` command.

use lightcone_explore::Limits;

use crate::exploration::{Query, Question, all, find};

/// Builds a search from arguments such as `raft --set amnesias=1`, or returns a one-sentence error. Supports only
/// `--set` and `--network`, the options that labs use.
pub fn ask_written(words: &str, limits: Limits) -> Result<Query, String> {
    let mut words = words.split_whitespace();
    let name = words.next().unwrap_or_default();
    let model = find(name).ok_or_else(|| {
        let names: Vec<&str> = all().iter().map(|model| model.name).collect();
        format!("there is no model `{name}`: there are {}", names.join(", "))
    })?;
    let mut question = Question { limits, ..Question::default() };
    while let Some(option) = words.next() {
        let value = words.next().ok_or_else(|| format!("`{option}` needs a value"))?;
        match option {
            "--set" => {
                let (key, number) =
                    value.split_once('=').ok_or_else(|| format!("`--set {value}`: expected KEY=N"))?;
                question.set.push((key.to_owned(), number.to_owned()));
            }
            "--network" => question.network = Some(value.parse()?),
            _ => return Err(format!("`{option}` is not known here. The options are --set and --network")),
        }
    }
    model.ask(&question)
}
