//! A question as people write it: what follows `lightcone explore`.

use lightcone_explore::Limits;

use crate::{Query, Question, all, find};

/// Puts a question such as `raft --set amnesias=1`, or says in a sentence what is wrong with it. Labs quote questions with
/// `--set` and `--network`; the other options are the command line's alone.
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
