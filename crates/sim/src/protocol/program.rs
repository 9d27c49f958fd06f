//! The protocol name and parameter names of a scenario that holds a program's source text. The crate `lightcone-javascript`
//! runs the program.

use crate::{ProtocolEntry, Scenario};

/// The protocol's name in files and links.
pub const NAME: &str = "own";
/// The parameter that holds the program.
pub const SOURCE: &str = "source";
/// The parameter that holds the values of the program's own parameters, by name.
pub const VALUES: &str = "values";
/// The parameter that holds an exercise's `rules.js`. The `protocol({…})` settings and the judges in it replace those
/// of the student's program.
pub const RULES: &str = "rules";
/// The parameter that names the exercise which the program is written for.
pub const EXERCISE: &str = "exercise";
/// The parameter that remembers the settings of `protocol({…})` last applied to the scenario, so that only changed
/// settings are applied again. Its field `params` has the defaults of the program's own parameters.
pub const USUAL: &str = "usual";

/// The program of a scenario; `None` for a compiled protocol.
pub fn source(scenario: &Scenario) -> Option<&str> {
    let text = || scenario.params.get(SOURCE).and_then(|source| source.as_str()).unwrap_or_default();
    (scenario.protocol == NAME).then(text)
}

/// The default scenario for a program, with the settings from its `protocol({…})`. `entry` must be the protocol
/// [`NAME`]. If the program has an error, starting the scenario reports it.
pub fn scenario(entry: &ProtocolEntry, source: &str) -> Scenario {
    let mut scenario = (entry.scenario)(None);
    scenario.params.insert(SOURCE.to_owned(), source.into());
    (entry.info.fit)(&mut scenario);
    scenario
}

/// Prefixes a program's error message with its line number. The message travels as the text that `Protocol::new` or a
/// monitor gives, so the editor finds the line with [`line_in`].
pub fn at_line(line: u32, error: &str) -> String {
    format!("line {line}: {error}")
}

/// The line that [`at_line`] has written into a text.
pub fn line_in(text: &str) -> Option<usize> {
    text.split_once("line ")?.1.split_once(':')?.0.parse().ok()
}
