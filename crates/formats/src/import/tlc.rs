//! Imports TLC error traces: the states that lead to the error.
//!
//! A state has a header such as `State 2: <Next line 5, col 9 to line 7, col 20 of module M>`, followed by its
//! variables as `/\ name = value`. Under the Toolbox, TLC wraps this in lines that begin with `@!@!@`. With
//! `-difftrace`, a state lists only the variables that changed.

use std::collections::BTreeMap;
use std::rc::Rc;

use lightcone_sim::pauses;

use super::json::cut_off;
use super::lenient::Contradictions;
use super::states::{Behaviour, State, trace};
use super::{BadTrace, Recorded, tla};

/// TLC prints this before an initial state that violates a property. That state has no header line.
const INITIAL_VIOLATION_MARKER: &str = " is violated by the initial state:";

/// Returns the action name if the line is a state header.
pub(super) fn head(line: &str) -> Option<&str> {
    let line = line.trim();
    let (number, rest) = line.strip_prefix("State ").unwrap_or(line).split_once(':')?;
    let is_number = !number.is_empty() && number.bytes().all(|byte| byte.is_ascii_digit());
    let step = rest.trim().strip_prefix('<').filter(|_| is_number)?.trim_end_matches('>');
    // Drop the action's source location.
    Some(step.find(" line ").map_or(step, |end| &step[..end]).trim())
}

pub(super) fn has_state(text: &str) -> bool {
    let mut states = text.match_indices("State ").filter(|(at, _)| text[..*at].ends_with('\n') || *at == 0);
    let is_head = |(at, _): (usize, &str)| head(text[at..].lines().next().unwrap_or_default()).is_some();
    states.any(is_head) || text.contains("@!@!@STARTMSG 2217:") || text.contains(INITIAL_VIOLATION_MARKER)
}

#[derive(Default)]
struct ErrorTrace {
    name: Option<String>,
    behaviour: Behaviour,
}

/// The base limit, in bytes, on the total size of all states once omitted variables are filled in. Each byte of input
/// raises the limit by `KEPT_PER_BYTE`.
const MAX_KEPT: usize = 64 << 20;
const KEPT_PER_BYTE: usize = 100;

#[derive(Default)]
struct Output {
    /// With `-continue` or `-simulate`, TLC prints several error traces.
    behaviours: Vec<ErrorTrace>,
    /// The name and the error message of the next trace, collected before its first state.
    next: ErrorTrace,
    /// The variable that is being read: its name and its lines so far.
    variable: Option<(String, String)>,
    /// Each variable's approximate size in bytes. `state_size` is their sum, and `kept` is the total over all states.
    sizes: BTreeMap<String, usize>,
    state_size: usize,
    kept: usize,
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
            // In `@!@!@STARTMSG 2110:1 @!@!@`, the `:1` marks an error.
            self.is_error = line.starts_with("@!@!@STARTMSG") && line.contains(":1 ");
        } else if let Some(error) = line.strip_prefix("Error: ").or(self.is_error.then_some(line)) {
            self.end_state();
            self.is_error = false;
            let is_heading =
                error.starts_with("The behavior up to") || error.starts_with("The following behavior");
            if self.next.behaviour.about.is_none() && !is_heading {
                self.next.behaviour.about = Some(error.trim().trim_end_matches(':').to_owned());
            }
            if error.contains(INITIAL_VIOLATION_MARKER) {
                self.begin_state("Initial predicate", number, true);
            }
        } else if let Some(state) = label.strip_prefix("Back to state") {
            self.end_behaviour(label, state.trim().parse().ok());
        } else if let Some(state) = state_number.filter(|_| rest.trim().starts_with("Back to state")) {
            self.end_behaviour(&format!("Back to state {state}"), Some(state));
        } else if state_number.is_some() && rest.trim() == "Stuttering" {
            self.end_behaviour("Then it stutters", None);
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
            (self.sizes, self.state_size) = (BTreeMap::new(), 0);
        }
        if let Some(ErrorTrace { behaviour, .. }) = self.behaviours.last_mut() {
            let variables = behaviour.states.last().map(|state| state.variables.clone()).unwrap_or_default();
            behaviour.states.push(State { action: action.to_owned(), variables, line });
            self.kept = self.kept.saturating_add(self.state_size);
        }
        self.is_in_state = true;
    }

    fn end_variable(&mut self) {
        let state = self.behaviours.last_mut().and_then(|named| named.behaviour.states.last_mut());
        if let (Some((name, value)), Some(state)) = (self.variable.take(), state) {
            let size = name.len() + value.len() + size_of::<(String, tla::Value)>();
            self.state_size += size;
            self.state_size -= self.sizes.insert(name.clone(), size).unwrap_or(0);
            state.variables.insert(name, Rc::new(tla::of_text(&value)));
        }
    }

    /// Drops the last state if the text ends inside one of its values, and returns its line.
    fn drop_cut_state(&mut self) -> Option<u32> {
        let states = &mut self.behaviours.last_mut()?.behaviour.states;
        self.variable.take_if(|(_, value)| states.len() > 1 && tla::parse(value).is_none())?;
        states.pop().map(|state| state.line)
    }

    fn end_state(&mut self) {
        self.end_variable();
        self.is_in_state = false;
    }

    /// Notes how an infinite behaviour goes on after its last state.
    fn end_behaviour(&mut self, how: &str, back_to: Option<u32>) {
        self.end_state();
        if let Some(ErrorTrace { behaviour, .. }) = self.behaviours.last_mut() {
            behaviour.back_to = back_to.and_then(|state| (state as usize).checked_sub(1));
            match &mut behaviour.about {
                Some(about) => about.extend([" ", how, "."]),
                None => behaviour.about = Some(how.to_owned()),
            }
        }
    }
}

/// Reads what TLC printed: one execution for each error trace.
pub(super) async fn read(
    text: &str,
    contradictions: Contradictions,
    pause: &impl AsyncFn(),
) -> Result<Vec<Recorded>, BadTrace> {
    // Text copied from a web page may contain non-breaking spaces.
    let text = &text.replace('\u{a0}', " ");
    let mut output = Output::default();
    for (number, line) in (1u32..).zip(text.lines()) {
        pauses::after(number as usize, pause).await;
        output.line(number, line);
        if output.kept > MAX_KEPT.saturating_add(text.len().saturating_mul(KEPT_PER_BYTE)) {
            let why = "these states are too large once the values that `-difftrace` leaves out are filled in";
            return Err(BadTrace::new(number, why));
        }
    }
    let cut = output.drop_cut_state();
    output.end_state();
    let Some(last) = output.behaviours.last_mut() else {
        return Err(BadTrace::new(None, "there is no state in this trace"));
    };
    last.behaviour.about = last.behaviour.about.take().or(output.next.behaviour.about);
    let mut executions = Vec::new();
    for ErrorTrace { name, behaviour } in output.behaviours {
        let trace = trace(behaviour, contradictions, pause).await?;
        executions.push(Recorded { name, trace, unread: Vec::new() });
    }
    if let Some((last, line)) = executions.last_mut().zip(cut) {
        last.trace.note(cut_off(line));
    }
    Ok(executions)
}

fn is_name(text: &str) -> bool {
    !text.is_empty() && text.chars().all(|c| c.is_alphanumeric() || "_!".contains(c))
}
