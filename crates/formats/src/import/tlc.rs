//! Imports TLC error traces: the states that lead to the error.
//!
//! `State 2: <Next line 5, col 9 to line 7, col 20 of module M>`, and then its variables, each as `/\ name = value`. The Toolbox
//! has TLC print the same between lines that begin with `@!@!@`.

use std::collections::BTreeMap;

use lightcone_sim::pauses;

use super::lenient::Contradictions;
use super::states::{State, trace};
use super::{BadTrace, Recorded, tla};

/// TLC prints this before an initial state that violates a property. That state has no head.
const INITIAL: &str = " is violated by the initial state:";

/// Whether a line is the head of a state, and what its step is called.
pub(super) fn head(line: &str) -> Option<&str> {
    let line = line.trim();
    let (number, rest) = line.strip_prefix("State ").unwrap_or(line).split_once(':')?;
    let is_number = !number.is_empty() && number.bytes().all(|byte| byte.is_ascii_digit());
    let step = rest.trim().strip_prefix('<').filter(|_| is_number)?.trim_end_matches('>');
    // Where the action is written, nobody looks for here.
    Some(step.find(" line ").map_or(step, |end| &step[..end]).trim())
}

/// Whether a text has a state that TLC printed.
pub(super) fn has_state(text: &str) -> bool {
    let mut states = text.match_indices("State ").filter(|(at, _)| text[..*at].ends_with('\n') || *at == 0);
    let is_head = |(at, _): (usize, &str)| head(text[at..].lines().next().unwrap_or_default()).is_some();
    states.any(is_head) || text.contains("@!@!@STARTMSG 2217:") || text.contains(INITIAL)
}

/// One error trace.
#[derive(Default)]
struct Behaviour {
    name: Option<String>,
    states: Vec<State>,
    about: Option<String>,
}

/// TLC's output, read line by line.
#[derive(Default)]
struct Output {
    /// With `-continue` or `-simulate`, TLC prints several.
    behaviours: Vec<Behaviour>,
    /// The name and the error of the behaviour whose first state is still to come.
    next: Behaviour,
    /// The variable that is being read: its name and its lines so far.
    variable: Option<(String, String)>,
    is_in_state: bool,
    /// The next line is the text of an error.
    is_error: bool,
}

impl Output {
    fn line(&mut self, number: u32, line: &str) {
        let (label, rest) = line.trim().split_once(':').unwrap_or_default();
        let state_number = label.strip_prefix("State ").unwrap_or(label).parse::<u32>().ok();
        let name = line.trim().strip_prefix("=== ").and_then(|name| name.strip_suffix(" ==="));
        if let Some(action) = head(line) {
            self.begin_state(action, number, state_number == Some(1));
        } else if line.trim().is_empty() || line.starts_with("@!@!@") || name.is_some() {
            self.end_state();
            self.next.name = name.map(str::to_owned).or(self.next.name.take());
            // `@!@!@STARTMSG 2110:1 @!@!@`: the number behind the colon says that it is an error.
            self.is_error = line.starts_with("@!@!@STARTMSG") && line.contains(":1 ");
        } else if let Some(error) = line.strip_prefix("Error: ").or(self.is_error.then_some(line)) {
            self.end_state();
            self.is_error = false;
            let is_heading =
                error.starts_with("The behavior up to") || error.starts_with("The following behavior");
            if self.next.about.is_none() && !is_heading {
                self.next.about = Some(error.trim().trim_end_matches(':').to_owned());
            }
            if error.contains(INITIAL) {
                self.begin_state("Initial predicate", number, true);
            }
        } else if label.starts_with("Back to state") {
            self.end_behaviour(label);
        } else if let Some(state) = state_number.filter(|_| rest.trim().starts_with("Back to state")) {
            self.end_behaviour(&format!("Back to state {state}"));
        } else if state_number.is_some() && rest.trim() == "Stuttering" {
            self.end_behaviour("Then it stutters");
        } else if self.is_in_state {
            let variable = line.trim_start().strip_prefix("/\\ ").unwrap_or(line);
            let is_new = self.variable.is_none() || variable.len() < line.len();
            match variable.split_once('=').filter(|(name, _)| is_new && is_name(name.trim())) {
                Some((name, value)) => {
                    self.end_variable();
                    self.variable = Some((name.trim().to_owned(), value.to_owned()));
                }
                None => self.variable.iter_mut().for_each(|(_, value)| value.extend(["\n", line])),
            }
        }
    }

    fn begin_state(&mut self, action: &str, line: u32, is_first: bool) {
        self.end_variable();
        if is_first || self.behaviours.is_empty() || self.next.name.is_some() {
            self.behaviours.push(std::mem::take(&mut self.next));
        }
        if let Some(behaviour) = self.behaviours.last_mut() {
            behaviour.states.push(State { action: action.to_owned(), variables: BTreeMap::new(), line });
        }
        self.is_in_state = true;
    }

    fn end_variable(&mut self) {
        let state = self.behaviours.last_mut().and_then(|behaviour| behaviour.states.last_mut());
        if let (Some((name, value)), Some(state)) = (self.variable.take(), state) {
            state.variables.insert(name, tla::of_text(&value));
        }
    }

    fn end_state(&mut self) {
        self.end_variable();
        self.is_in_state = false;
    }

    /// Notes how an infinite behaviour goes on after its last state.
    fn end_behaviour(&mut self, how: &str) {
        self.end_state();
        if let Some(Behaviour { about, .. }) = self.behaviours.last_mut() {
            *about = Some(about.take().map_or(how.to_owned(), |about| format!("{about} {how}.")));
        }
    }
}

/// Reads what TLC printed: one execution for each error trace.
pub(super) async fn read(
    text: &str,
    contradictions: Contradictions,
    pause: &impl AsyncFn(),
) -> Result<Vec<Recorded>, BadTrace> {
    // Pages have spaces of their own kind, which come along with a copy.
    let text = &text.replace('\u{a0}', " ");
    let mut output = Output::default();
    for (number, line) in (1u32..).zip(text.lines()) {
        pauses::after(number as usize, pause).await;
        output.line(number, line);
    }
    output.end_state();
    let Some(last) = output.behaviours.last_mut() else {
        return Err(BadTrace::new(None, "there is no state in this trace"));
    };
    last.about = last.about.take().or(output.next.about);
    let mut executions = Vec::new();
    for Behaviour { name, states, about } in output.behaviours {
        let trace = trace(&states, about, contradictions, pause).await?;
        executions.push(Recorded { name, trace, unread: Vec::new() });
    }
    Ok(executions)
}

fn is_name(text: &str) -> bool {
    !text.is_empty() && text.chars().all(|c| c.is_alphanumeric() || "_!".contains(c))
}
