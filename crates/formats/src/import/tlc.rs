//! Imports TLC error traces: the states that lead to the error.
//!
//! `State 2: <Next line 5, col 9 to line 7, col 20 of module M>`, and then its variables, each as `/\ name = value`. The Toolbox
//! has TLC print the same between lines that begin with `@!@!@`.

use std::collections::BTreeMap;

use lightcone_sim::pauses;

use super::lenient::Contradictions;
use super::states::{State, trace};
use super::{BadTrace, Outside, tla};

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
    states.any(is_head) || text.contains("@!@!@STARTMSG 2217:")
}

/// Reads what TLC printed.
pub(super) async fn read(
    text: &str,
    contradictions: Contradictions,
    pause: &impl AsyncFn(),
) -> Result<Outside, BadTrace> {
    // Pages have spaces of their own kind, which come along with a copy.
    let text = &text.replace('\u{a0}', " ");
    let (mut states, mut about, mut is_error) = (Vec::<State>::new(), None::<String>, false);
    // The variable that is being read: its name and its lines so far.
    let mut open: Option<(String, String)> = None;
    let mut is_state = false;
    let close = |states: &mut Vec<State>, open: &mut Option<(String, String)>| {
        if let (Some((name, value)), Some(state)) = (open.take(), states.last_mut()) {
            state.variables.insert(name, tla::of_text(&value));
        }
    };
    for (number, line) in (1u32..).zip(text.lines()) {
        pauses::after(number as usize, pause).await;
        if let Some(action) = head(line) {
            close(&mut states, &mut open);
            let state = State { action: action.to_owned(), variables: BTreeMap::new(), line: number };
            states.push(state);
            is_state = true;
        } else if line.trim().is_empty() || line.starts_with("@!@!@") {
            close(&mut states, &mut open);
            is_state = false;
            // `@!@!@STARTMSG 2110:1 @!@!@`: the number behind the colon says that it is an error.
            is_error = line.starts_with("@!@!@STARTMSG") && line.contains(":1 ");
        } else if is_state {
            let variable = line.trim_start().strip_prefix("/\\ ").unwrap_or(line);
            let is_new = open.is_none() || variable.len() < line.len();
            match variable.split_once('=').filter(|(name, _)| is_new && is_name(name.trim())) {
                Some((name, value)) => {
                    close(&mut states, &mut open);
                    open = Some((name.trim().to_owned(), value.to_owned()));
                }
                None => open.iter_mut().for_each(|(_, value)| *value = format!("{value}\n{line}")),
            }
        } else if let Some(error) = line.strip_prefix("Error: ").or(is_error.then_some(line)) {
            is_error = false;
            let is_heading =
                error.starts_with("The behavior up to") || error.starts_with("The following behavior");
            if about.is_none() && !is_heading {
                about = Some(error.trim().to_owned());
            }
        } else if line.trim_start().starts_with("Back to state") {
            let back = line.split('<').next().unwrap_or(line).trim().trim_end_matches(':');
            about = Some(about.map_or(back.to_owned(), |about| format!("{about} {back}.")));
        }
    }
    close(&mut states, &mut open);
    trace(&states, about, contradictions, pause).await
}

fn is_name(text: &str) -> bool {
    !text.is_empty() && text.chars().all(|c| c.is_alphanumeric() || "_!".contains(c))
}
