//! A protocol's pseudocode, with the lines that an event ran.
//!
//! [`Words::pseudocode`](crate::protocol::Words::pseudocode) returns a text of this form:
//!
//! ```text
//! # Acceptor        | Paxos Made Simple, §2.2
//!                   | on prepare(b):
//! may-promise       |   if b ≥ promised:
//! save -forgetful   |     write b to disk
//! nack ?promised    |   else: send nack(promised)
//! ```
//!
//! `#` begins a section, with its title and its source. A line without indentation begins a rule. Before the bar stand:
//!
//! | word | meaning |
//! |---|---|
//! | `name` | a label that a fact passes to `Teller::line` or `Teller::condition`. It highlights the line and those that enclose it |
//! | `-variant` | the line is struck out if the parameter `variant` has this value |
//! | `+variant` | the line exists only in this variant |
//! | `if:name`, `unless:name` | the line exists only if this parameter is set to `true`, or only if it is not |
//! | `?field` | this field of the node's view is the reason why the line runs. `?log` may name the view's log |
//!
//! A line `> save: sentence` gives the purpose of the line with that label, and `> !may-promise: sentence` that of a false condition.

use crate::ids::EventId;
use crate::why::{self, Reason};
use crate::{Scenario, Session, sorted};

/// The longest section, in lines, that an excerpt shows whole.
const SHORT_SECTION: usize = 16;

/// The parameter that selects a variant of a protocol.
pub const VARIANT: &str = "variant";

/// The scenario's variant, or an empty name for the default.
pub fn variant(scenario: &Scenario) -> &str {
    scenario.params.get(VARIANT).and_then(|name| name.as_str()).unwrap_or_default()
}

/// The notice `Rule off: …` that every picture shows if the run's variant leaves out a rule.
pub fn sign(session: &dyn Session) -> Option<String> {
    session.simulation().missing_rule(variant(session.scenario())).map(|rule| format!("Rule off: “{rule}”"))
}

/// Whether the pseudocode marks any line as part of a rule that a variant leaves out: see [`Switch`].
pub fn has_switches(session: &dyn Session) -> bool {
    let lines = session
        .simulation()
        .pseudocode()
        .unwrap_or_default()
        .lines()
        .filter_map(|line| line.split_once("| "));
    lines
        .flat_map(|(head, _)| words_with_prefix(head, '-'))
        .any(|name| session.simulation().missing_rule(name).is_some())
}

/// A rule that a variant leaves out.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Switch {
    pub variant: String,
    pub rule: &'static str,
    pub is_off: bool,
}

/// A handler's report that it ran the lines with a label.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Mark {
    pub label: String,
    /// For a condition: its values as text, and whether it held.
    pub condition: Option<(String, bool)>,
    /// The number of the step's effects that precede the line.
    pub(crate) effects: u32,
    /// Whether a crash or a slow disk write stops the step at the first effect after this line.
    pub(crate) is_at_stop: bool,
    /// The explanation of the line: the first sentence of the fact that reported it.
    pub(crate) decision: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Card {
    /// `The rule that B follows`, or `The rules` if no line is highlighted.
    pub title: String,
    pub sections: Vec<Section>,
    /// The earlier event that explains a refusal or a timeout.
    pub why: Option<Reason>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Section {
    pub title: String,
    /// The part of the paper that this section comes from: `Paxos Made Simple, §2.2`.
    pub source: String,
    /// The lines of each handler or procedure.
    pub rules: Vec<Vec<Line>>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Line {
    /// Without indentation.
    pub text: String,
    pub depth: usize,
    /// Whether the line opens a further branch of the condition above it.
    pub is_else: bool,
    pub is_lit: bool,
    /// Whether the run's variant leaves this line out.
    pub is_struck: bool,
    /// The rules that this line is part of, and that can be switched off.
    pub switches: Vec<Switch>,
    pub verdict: Option<Verdict>,
    /// The line's position in the order of execution: the index of its first `Mark` in the event's list of marks.
    order: Option<usize>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Verdict {
    /// `1.A ≥ 1.C is false`.
    pub text: String,
    pub holds: bool,
}

impl Card {
    /// Replays `event`, and returns the pseudocode with the lines that it ran highlighted. Returns `None` if the
    /// protocol has no pseudocode.
    pub fn at(session: &dyn Session, event: Option<EventId>) -> Option<Card> {
        let (text, scenario) = (session.simulation().pseudocode()?, session.scenario());
        let marks = event.map_or_else(Vec::new, |event| session.simulation().marks(event));
        let mut sections = Vec::new();
        let mut section = Section::default();
        for (head, code) in text.lines().filter_map(|line| line.split_once("| ")) {
            if let Some(title) = head.strip_prefix('#') {
                sections.push(section);
                section =
                    Section { title: title.trim().to_owned(), source: code.to_owned(), rules: Vec::new() };
            } else if suits_params(head, scenario)
                && let Some(line) = Line::read(head, code, session, &marks)
            {
                section.push(line);
            }
        }
        sections.push(section);
        sections.retain(|section| !section.rules.is_empty());
        let title = match event.filter(|_| sections.iter().any(|section| section.order().is_some())) {
            Some(event) => scenario.named_of_all(format!("The rule that {} follows", event.node)),
            None => "The rules".to_owned(),
        };
        let why = event.and_then(|event| match field_of(session, &marks) {
            Some(field) => why::last_change(session, event, field),
            None => why::timeout(session, event),
        });
        Some(Card { title, sections, why })
    }

    /// The rules that ran, in their order. If one short section has them all, returns that section whole.
    pub fn excerpt(&self) -> Vec<Section> {
        let mut lit: Vec<Section> = self.sections.iter().filter(|it| it.order().is_some()).cloned().collect();
        if !matches!(&lit[..], [only] if only.lines().count() <= SHORT_SECTION) {
            sorted::sort_by_key(&mut lit, Section::order);
            for section in &mut lit {
                section.rules.retain(|rule| order(rule).is_some());
                sorted::sort_by_key(&mut section.rules, |rule| order(rule));
            }
        }
        lit
    }
}

/// The field of the node's state that explains the sentence `decision`. It is named by `?field` on a pseudocode line
/// that ran for that decision.
pub(crate) fn deciding_field<'a>(
    session: &'a dyn Session,
    event: EventId,
    decision: &str,
) -> Option<&'a str> {
    field_of(session, &marks_behind(session, event, decision))
}

/// The marks of the pseudocode lines that `event` ran, without those whose explanation is a sentence other than
/// `decision`.
fn marks_behind(session: &dyn Session, event: EventId, decision: &str) -> Vec<Mark> {
    let mut marks = session.simulation().marks(event);
    marks.retain(|mark| mark.decision.clone().is_none_or(|own| session.scenario().named(own) == decision));
    marks
}

/// The first purpose (`> label: sentence`) among the lines that ran for `decision`. `None` if the variant leaves out a
/// rule, because any purpose may depend on that rule.
pub(crate) fn purpose<'a>(session: &'a dyn Session, event: EventId, decision: &str) -> Option<&'a str> {
    let text = session.simulation().pseudocode().filter(|_| sign(session).is_none())?;
    let marks = marks_behind(session, event, decision);
    let has_run = |label: &str| {
        marks.iter().any(|mark| match mark.condition {
            Some((_, false)) => label.strip_prefix('!') == Some(&mark.label),
            _ => label == mark.label,
        })
    };

    let mut purposes = text.lines().filter_map(|line| line.strip_prefix("> ")?.split_once(": "));
    purposes.find(|(label, _)| has_run(label)).map(|(_, sentence)| sentence)
}

fn field_of<'a>(session: &'a dyn Session, marks: &[Mark]) -> Option<&'a str> {
    let scenario = session.scenario();
    session.simulation().pseudocode()?.lines().rev().filter_map(|line| line.split_once("| ")).find_map(
        |(head, code)| {
            let field = words_with_prefix(head, '?').next()?;
            (suits_params(head, scenario) && Line::read(head, code, session, marks)?.is_lit).then_some(field)
        },
    )
}

fn suits_params(head: &str, scenario: &Scenario) -> bool {
    let is_on = |name: &str| scenario.params.get(name).is_some_and(|value| *value == true);
    head.split_whitespace().all(|word| match word.split_once(':') {
        Some(("if", name)) => is_on(name),
        Some(("unless", name)) => !is_on(name),
        _ => true,
    })
}

impl Section {
    pub fn lines(&self) -> impl Iterator<Item = &Line> {
        self.rules.iter().flatten()
    }

    fn order(&self) -> Option<usize> {
        self.rules.iter().filter_map(|rule| order(rule)).min()
    }

    /// Appends a line. If it ran, so did the lines that enclose it.
    fn push(&mut self, line: Line) {
        let Some(rule) = self.rules.last_mut().filter(|_| line.depth > 0) else {
            return self.rules.push(vec![line]);
        };
        let mut depth = line.depth;
        for outer in rule.iter_mut().rev() {
            if line.order.is_some() && outer.depth < depth {
                (depth, outer.is_lit) = (outer.depth, !outer.is_struck);
            }
        }
        rule.push(line);
    }
}

impl Line {
    /// Returns `None` for a line of another variant.
    fn read(head: &str, code: &str, session: &dyn Session, marks: &[Mark]) -> Option<Line> {
        let variant = variant(session.scenario());
        let names_variant = |sign| words_with_prefix(head, sign).any(|name| name == variant);
        if words_with_prefix(head, '+').next().is_some() && !names_variant('+') {
            return None;
        }
        let is_own = |mark: &Mark| head.split_whitespace().any(|word| word == mark.label);
        let (order, is_struck) = (marks.iter().position(is_own), names_variant('-'));
        let condition = marks.iter().rfind(|mark| is_own(mark)).and_then(|mark| mark.condition.clone());
        let switch = |name: &str| {
            Some(Switch {
                variant: name.to_owned(),
                rule: session.simulation().missing_rule(name)?,
                is_off: name == variant,
            })
        };

        let text = code.trim_start();
        Some(Line {
            text: text.to_owned(),
            depth: (code.len() - text.len()).div_ceil(2),
            is_else: text.starts_with("else"),
            is_lit: order.is_some() && !is_struck,
            is_struck,
            switches: words_with_prefix(head, '-').filter_map(switch).collect(),
            verdict: condition.map(|(values, holds)| Verdict { text: format!("{values} is {holds}"), holds }),
            order,
        })
    }
}

fn order(rule: &[Line]) -> Option<usize> {
    rule.iter().filter_map(|line| line.order).min()
}

/// The words that begin with `sign`, without it.
fn words_with_prefix(head: &str, sign: char) -> impl Iterator<Item = &str> {
    head.split_whitespace().filter_map(move |word| word.strip_prefix(sign))
}
