//! Parses the subjects of a focus.

use lightcone_sim::ids::{EventId, MsgId};
use lightcone_sim::{NodeId, Ns, Scenario};

#[derive(Clone, Copy, Debug)]
pub(super) enum Subject<'a> {
    Event(EventId),
    Message(MsgId),
    /// The event that sent a message.
    Sent(MsgId),
    /// The event that handled a message.
    Got(MsgId),
    /// Messages, or script entries if the filter's `kind` is a kind of entry.
    Messages(Filter<'a>),
    /// Calls, by client and by their first words; or one call, by its id.
    Calls(Option<NodeId>, &'a str),
    /// Violations, by the name of the invariant.
    Violations(&'a str),
    /// Script entries of a kind that concern a node.
    Entries(&'a str, NodeId),
    Timers(Option<NodeId>),
    Roles(Option<NodeId>),
    /// Declared outcomes, by node and by a part of their heading.
    Headlines(Option<NodeId>, &'a str),
    /// A time that the picture must include.
    Moment(Ns),
    All,
}

/// A message filter. An empty string matches everything.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Filter<'a> {
    pub kind: &'a str,
    /// A substring of the label.
    pub label: &'a str,
    pub from: Option<NodeId>,
    pub to: Option<NodeId>,
}

pub(super) const FORMS: &str = "Write B:12, B#7, sent B#7, got B#7, KIND from B to C, \"part of a label\", call c1, \
    violation, crash C, timer B, role B, headline B or all";

pub(super) fn read<'a>(text: &'a str, scenario: &Scenario) -> Result<Subject<'a>, String> {
    let text = text.trim();
    let (first, rest) = first_word(text);
    let message = || rest.parse().map_err(|_| format!("`{first}` takes a message, as in `{first} B#7`"));
    let optional = || (!rest.is_empty()).then(|| node(rest, scenario)).transpose();
    Ok(match first {
        "" => return Err(format!("the subject is empty. {FORMS}")),
        "all" if rest.is_empty() => Subject::All,
        "at" => Subject::Moment(rest.parse()?),
        "sent" => Subject::Sent(message()?),
        "got" => Subject::Got(message()?),
        "edited" if let Ok(id) = message() => Subject::Message(id),
        "timer" => Subject::Timers(optional()?),
        "role" => Subject::Roles(optional()?),
        "headline" => {
            let (name, quoted) = rest.split_once('"').unwrap_or((rest, "\""));
            let words = quoted.strip_suffix('"').ok_or("the closing \" is missing")?;
            let name = name.trim();
            Subject::Headlines((!name.is_empty()).then(|| node(name, scenario)).transpose()?, words)
        }
        "violation" => Subject::Violations(rest.trim_matches('"')),
        "call" => match node(first_word(rest).0, scenario) {
            Ok(client) => Subject::Calls(Some(client), first_word(rest).1),
            Err(_) => Subject::Calls(None, rest),
        },
        _ => match (text.parse(), text.parse(), node(rest, scenario)) {
            (Ok(event), ..) => Subject::Event(event),
            (_, Ok(message), _) => Subject::Message(message),
            (.., Ok(node)) if !matches!(first, "from" | "to") && !first.starts_with('"') => {
                Subject::Entries(first, node)
            }
            _ => Subject::Messages(filter(text, scenario)?),
        },
    })
}

fn first_word(text: &str) -> (&str, &str) {
    text.split_once(' ').map_or((text, ""), |(first, rest)| (first, rest.trim_start()))
}

/// Parses `KIND "label" from B to C`. Every part is optional.
fn filter<'a>(text: &'a str, scenario: &Scenario) -> Result<Filter<'a>, String> {
    let mut filter = Filter::default();
    let mut rest = text;
    if let Some((kind, quoted)) = text.split_once('"') {
        (filter.label, rest) = quoted.rsplit_once('"').ok_or("the closing \" is missing")?;
        filter.kind = kind.trim();
    }
    for (word, end) in [("to ", &mut filter.to), ("from ", &mut filter.from)] {
        let begins_word = |&(at, _): &(usize, &str)| at == 0 || rest[..at].ends_with(' ');
        if let Some((at, _)) = rest.rmatch_indices(word).find(begins_word) {
            *end = Some(node(rest[at + word.len()..].trim(), scenario)?);
            rest = &rest[..at];
        }
    }
    match rest.trim() {
        "" => {}
        kind if !text.contains('"') => filter.kind = kind,
        more => return Err(format!("`{more}` cannot follow a label. Write \"label\" from B to C")),
    }
    Ok(filter)
}

fn node(word: &str, scenario: &Scenario) -> Result<NodeId, String> {
    let nodes = scenario.node_set();
    let is_called = |node: &NodeId| scenario.names.get(node).is_some_and(|name| name == word);
    let by_id = word.parse().ok().filter(|&node| nodes.index(node).is_some());
    by_id.or_else(|| nodes.iter().find(is_called)).ok_or_else(|| {
        let all: Vec<String> = nodes.iter().take(12).map(|node| node.to_string()).collect();
        format!("there is no node `{word}`. The nodes are {}", all.join(", "))
    })
}
