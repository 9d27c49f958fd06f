//! The calls that a run offers as buttons. Unless its protocol declares them, they follow from its workload and the
//! protocol's sample operations.

use lightcone_sim::chance::Chance;
use lightcone_sim::scenario::fill_op;
use lightcone_sim::sorted::Set;
use lightcone_sim::{Action, NodeId, Ns, Scenario, Session};

use crate::run::protocol;

/// A kind of call.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Verb {
    /// The button's text: `Write`.
    pub name: String,
    /// An operation with a workload's placeholders: `put x {n}`.
    pub template: String,
}

/// The kinds of call that get a button. Unless the protocol declares them, these are the first two kinds, or three if
/// the workload has that many, such as lock, write and unlock.
pub fn verbs(scenario: &Scenario) -> Vec<Verb> {
    if scenario.workload.clients == 0 {
        return Vec::new();
    }

    let declared = protocol(&scenario.protocol).map(|entry| entry.info.buttons).unwrap_or_default();
    if !declared.is_empty() {
        return declared.iter().map(|&op| Verb { name: verb_of(op), template: op.to_owned() }).collect();
    }

    // Skip writes whose key is the client's number (`{c}`): a read would look at another key, and miss them.
    let usual =
        scenario.workload.ops.iter().filter(|op| !op.op.contains(" {c} {n}")).map(|op| (op.op.as_str(), 3));
    let mut verbs: Vec<Verb> = Vec::new();
    for (op, most) in usual.chain(samples(scenario).iter().map(|&op| (op, 2))) {
        let name = name_of(scenario, op);
        if verbs.len() < most && verbs.iter().all(|verb| verb.name != name) {
            let start = match name.as_str() {
                "Write" => op.strip_suffix(" 1"),
                "Send" if !op.contains('{') && samples(scenario).contains(&op) => Some(op),
                _ => None,
            };
            let template = start.map_or_else(|| op.to_owned(), |start| [start, " {n}"].concat());
            verbs.push(Verb { name, template });
        }
    }
    verbs
}

/// An operation in the protocol's words, if those read back as the same operation.
pub fn in_words(scenario: &Scenario, op: &str) -> String {
    let words = protocol(&scenario.protocol).map(|entry| entry.spoken_call(op));
    let reads_back = |words: &String| {
        protocol(&scenario.protocol).is_some_and(|entry| {
            let read = as_op(scenario, words);
            !entry.is_program() && (entry.check_op)(&read).is_ok() && entry.spoken_call(&read) == *words
        })
    };
    words.filter(reads_back).unwrap_or_else(|| op.to_owned())
}

/// The operation for what a reader has typed, in words or in the protocol's syntax.
pub fn as_op(scenario: &Scenario, typed: &str) -> String {
    let typed = typed.trim();
    let Some(entry) = protocol(&scenario.protocol).filter(|entry| !entry.is_program()) else {
        return typed.to_owned();
    };
    let mut ops = [typed.to_owned()].into_iter().chain(entry.written_calls(typed));
    ops.find(|op| (entry.check_op)(op).is_ok()).unwrap_or_else(|| typed.to_owned())
}

/// The operations to suggest in a text field.
pub fn suggestions(scenario: &Scenario) -> Vec<String> {
    match samples(scenario) {
        [] => scenario.workload.ops.iter().map(|op| in_words(scenario, &fill_template(&op.op, 9))).collect(),
        samples => samples.iter().map(|op| in_words(scenario, op)).collect(),
    }
}

/// The protocol's sample operations. A program has none, because its workload names its operations.
fn samples(scenario: &Scenario) -> &'static [&'static str] {
    protocol(&scenario.protocol).filter(|entry| !entry.is_program()).map_or(&[], |entry| entry.info.ops)
}

fn name_of(scenario: &Scenario, op: &str) -> String {
    let takes_any_text = protocol(&scenario.protocol)
        .is_some_and(|entry| !entry.is_program() && (entry.check_op)("any text").is_ok());
    verb_of(if takes_any_text { "send" } else { op })
}

fn verb_of(op: &str) -> String {
    let word = match op.split(' ').next().unwrap_or_default() {
        "put" => "write",
        "txn" if op.contains(" w ") => "write",
        "get" | "txn" => "read",
        "run" => "transact",
        word => word,
    };

    let mut name = word.to_owned();
    if let Some(initial) = name.get_mut(..1) {
        initial.make_ascii_uppercase();
    }
    name
}

impl Verb {
    /// This call with a participant that votes no, if the protocol has a sample such as `run no=B`.
    pub fn with_no_vote(&self, scenario: &Scenario, voter: NodeId) -> Option<String> {
        let mut vetoed = samples(scenario).iter().filter_map(|op| op.split_once(" no="));
        vetoed.any(|(call, _)| call == self.template).then(|| format!("{} no={voter}", self.template))
    }

    /// An operation of this kind. If it carries a value, no other call of the run has that value.
    pub fn fresh_op(&self, session: &dyn Session) -> String {
        let scenario = session.scenario();
        let mut used: Set<String> =
            session.trace().ops().filter_map(|call| Some(session.op(call.id)?.0)).collect();
        // Include the script's calls too, because the trace may format an operation differently from the script.
        used.extend(scenario.script.iter().filter_map(|entry| match &entry.action {
            Action::Op { op, .. } => Some(op.clone()),
            _ => None,
        }));

        // For proposals and sends, prefer the protocol's sample values: "tea" and "coffee" are easier to tell apart
        // than "v1" and "v2".
        let takes_words = matches!(self.name.as_str(), "Propose" | "Send");
        let worded = samples(scenario).iter().filter(|op| takes_words && name_of(scenario, op) == self.name);
        let template = self.with_last_key(scenario).unwrap_or_else(|| self.template.clone());
        let counted = (1..=used.len() as u32 + 1).map(|number| fill_template(&template, number));
        let fresh = worded.map(|&op| op.to_owned()).chain(counted).find(|op| !used.contains(op));
        fresh.unwrap_or_else(|| fill_template(&template, 1))
    }

    /// The template with the key of the reader's last call: `get cart` after `put cart milk`. The key is the first
    /// argument, if both kinds of call have the same one in their templates.
    fn with_last_key(&self, scenario: &Scenario) -> Option<String> {
        let last = scenario.script.iter().rev().find_map(|entry| match &entry.action {
            Action::Op { op, .. } => Some(op),
            _ => None,
        })?;
        let kind = verbs(scenario).into_iter().find(|verb| verb.name == name_of(scenario, last))?;

        let mut words: Vec<&str> = self.template.split(' ').collect();
        let key = words.get_mut(1).filter(|key| !key.contains("{n}") && !key.contains("{c}"))?;
        kind.template.split(' ').nth(1).filter(|usual| usual == key)?;
        *key = last.split(' ').nth(1)?;

        let template = words.join(" ");
        (protocol(&scenario.protocol)?.check_op)(&fill_template(&template, 1)).ok().map(|_| template)
    }
}

/// Whether the client sends this call to the same servers, whichever of them the reader names.
pub fn ignores_server(scenario: &Scenario, op: &str) -> bool {
    const MAX_TRIED: u16 = 9;
    let client = NodeId::client(0);
    let receivers = |server| {
        let mut trial = Scenario { script: Vec::new(), faults: Vec::new(), ..scenario.clone() };
        trial.workload.count = Some(0);
        trial.push(Ns(1), Action::Op { client, op: op.to_owned(), node: Some(NodeId::server(server)) });

        let mut run = (protocol(&scenario.protocol)?.start)(trial).ok()?;
        run.run_until(Ns(1), 1_000);
        let sent: Vec<NodeId> = run
            .trace()
            .messages()
            .filter(|(id, it)| id.node == client && it.event > 1)
            .map(|(_, it)| it.to)
            .collect();
        Some(sent).filter(|sent| !sent.is_empty())
    };
    (2..=MAX_TRIED).contains(&scenario.nodes)
        && receivers(0)
            .is_some_and(|first| (1..scenario.nodes).all(|server| receivers(server).as_ref() == Some(&first)))
}

/// Fills a template in. A value that would combine client and count, such as `{c}.{n}`, becomes `number` alone.
fn fill_template(template: &str, number: u32) -> String {
    let counter = if template.contains("{n}") { "{n}" } else { "{c}" };
    let plain = |word: &str| match word.split_once('{').zip(word.rsplit_once('}')) {
        Some(((before, _), (_, after))) if word.contains(counter) => [before, "{n}", after].concat(),
        _ => word.to_owned(),
    };
    let words: Vec<String> = template.split(' ').map(plain).collect();
    fill_op(&words.join(" "), Chance::new(0), NodeId::client(0), number)
}
