//! Finds likely slips in a program's text, without running it. Names are compared across the whole program, whatever
//! object they belong to. In doubt there is no warning.

use std::collections::BTreeSet;
use std::ops::Range;

use lightcone_sim::scenario::spelling;

use super::syntax::{ExprId, ExprKind, Program};
use super::text::shorten;
use super::value::Value;

/// The fields that a program can read without ever writing them: those of built-in values, and of a client's call.
const PREDEFINED_FIELDS: [&str; 10] =
    ["length", "size", "name", "message", "stack", "cause", "constructor", "id", "client", "number"];
/// The API functions that give objects to the program, each with the fields of those objects.
const GIVEN_BY: [(&str, &[&str]); 4] = [
    ("judge", &["verb", "words", "server", "began", "ended", "value", "outcome"]),
    ("invariant", &["me", "up"]),
    ("drawing", &["me", "up"]),
    ("Promise.allSettled", &["status", "value", "reason"]),
];
/// The functions that send, each with the function that declares its handlers.
const SEND_AND_HANDLER_FUNCTIONS: [(&str, &str); 3] =
    [("send", "on"), ("rpc", "onRequest"), ("quorum", "onRequest")];
/// After this many warnings, further ones suggest no similar name, because each suggestion compares all names.
const MAX_HINTS: usize = 50;
const LONGEST_NAME: usize = 40;

/// A remark about a place in a program.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Warning {
    /// From 1.
    pub line: usize,
    /// From 1, in UTF-16 units, as editors count.
    pub column: usize,
    /// In UTF-16 units.
    pub length: usize,
    pub text: String,
}

/// Finds fields that are read and never written, and messages without a handler, in the order of the text. `rules` is
/// an exercise's program, or empty. A text with a [`syntax_error`] has no warnings.
pub fn warnings(source: &str, rules: &str) -> Vec<Warning> {
    let Ok(program) = Program::parse(source) else { return Vec::new() };
    let rules = Program::parse(rules).unwrap_or_default();

    let mut warnings = program.unwritten_fields(&rules);
    for (sender, receiver) in SEND_AND_HANDLER_FUNCTIONS {
        warnings.extend(program.unhandled_messages(sender, receiver));
    }
    warnings.sort_by_key(|warning| (warning.line, warning.column));
    warnings
}

/// Returns the source's syntax error, if it has one that belongs to a line. The warning covers that line without its
/// indentation.
pub fn syntax_error(source: &str) -> Option<Warning> {
    let problem = Program::parse(source).err()?;
    let line = problem.line as usize;
    let text = source.lines().nth(line.checked_sub(1)?).unwrap_or_default();
    let column = 1 + utf16_len(text) - utf16_len(text.trim_start());
    Some(Warning { line, column, length: utf16_len(text.trim()), text: problem.text })
}

fn utf16_len(text: &str) -> usize {
    text.encode_utf16().count()
}

/// Whether the name is like `A` or `c1`. A program can write such keys without naming them, as in `votes[from]` or
/// `last[call.client]`.
fn is_node_name(name: &str) -> bool {
    matches!(name.trim_end_matches(|sign: char| sign.is_ascii_digit()).as_bytes(), [b'A'..=b'Z' | b'c'])
}

fn hint(name: &str, known: &BTreeSet<&str>, earlier: &[Warning]) -> String {
    if earlier.len() >= MAX_HINTS {
        return String::new();
    }
    spelling::hint(name, &known.iter().copied().collect::<Vec<_>>())
}

impl Program {
    fn unwritten_fields(&self, rules: &Program) -> Vec<Warning> {
        let written = self.written_names();
        // A word in any string can become a key: the call "put x 1" may write `store.x`.
        let texts = written.iter().copied().chain(rules.written_names());
        let words: BTreeSet<&str> = texts.flat_map(str::split_whitespace).collect();
        let tables = self.tables();

        // Do not warn of method calls, since the evaluator explains a missing method itself. Nor of reads from an
        // object that is written with computed keys, since it can have any key.
        let mut excused = BTreeSet::new();
        for (_, kind) in self.own_expressions() {
            match *kind {
                ExprKind::Call { callee, .. } => excused.extend(self.key_of(callee)),
                ExprKind::Member { object, key, .. } => {
                    let is_table = self.last_name(object).is_some_and(|name| tables.contains(name));
                    excused.extend(is_table.then_some(key));
                }
                _ => {}
            }
        }

        let mut warnings = Vec::new();
        for key in self.reads().filter(|key| !excused.contains(key)) {
            let Some(name) = self.text(key) else { continue };
            if written.contains(name) || words.contains(name) || is_node_name(name) {
                continue;
            }

            let name = shorten(name, LONGEST_NAME);
            let hint = hint(&name, &written, &warnings);
            warnings.push(self.warning(key, format!("the field `{name}` is read, but never written{hint}")));
        }
        warnings
    }

    /// The keys of the fields that the program's own code reads. `Math.max` is resolved to a constant, so its key is
    /// not among them.
    fn reads(&self) -> impl Iterator<Item = ExprId> {
        let members = self.own_expressions().filter_map(|(id, _)| self.key_of(id));
        let unpacked = self.unpacked_keys.iter().copied().filter(|&key| self.expressions[key].line > 0);
        members.filter(|key| !self.assigned_keys.contains(key)).chain(unpacked)
    }

    /// The names that a field can have. Any string counts, because it may become a key.
    fn written_names(&self) -> BTreeSet<&str> {
        let reads: BTreeSet<ExprId> = self.reads().collect();
        let others = self.own_expressions().filter(|(id, _)| !reads.contains(id));
        let mut names: BTreeSet<&str> = others.filter_map(|(id, _)| self.text(id)).collect();

        for class in &self.classes {
            let fields = class.fields.iter().chain(&class.static_fields);
            names.extend(fields.filter_map(|field| field.key.as_text()));
            names.extend(class.members.iter().flatten().map(|(name, _)| name.as_str()));
        }

        names.extend(PREDEFINED_FIELDS);
        for (_, fields) in GIVEN_BY.into_iter().filter(|(function, _)| self.uses_builtin(function)) {
            names.extend(fields);
        }
        if self.uses_builtin("invariant") || self.uses_builtin("drawing") {
            names.extend(self.globals().map(|global| global.name));
        }
        names
    }

    /// The names of the objects that are written with a computed key, as `store` in `disk.store[key] = value`.
    fn tables(&self) -> BTreeSet<&str> {
        let is_computed = |key| self.assigned_keys.contains(&key) && self.text(key).is_none();
        self.own_expressions()
            .filter_map(|(_, kind)| match *kind {
                ExprKind::Member { object, key, .. } if is_computed(key) => self.last_name(object),
                _ => None,
            })
            .collect()
    }

    fn unhandled_messages(&self, sender: &str, receiver: &str) -> Vec<Warning> {
        let kinds: Vec<&str> = self.arguments(receiver, 0).filter_map(|kind| self.text(kind)).collect();
        let mentions = self.own_expressions().filter(|&(id, _)| self.is_builtin(id, receiver)).count();
        // A handler with a computed kind may take any message.
        if kinds.len() < mentions {
            return Vec::new();
        }
        let handled = BTreeSet::from_iter(kinds);

        let mut warnings = Vec::new();
        let mut sent: Vec<ExprId> = self.arguments(sender, 1).collect();
        while let Some(id) = sent.pop() {
            if let ExprKind::Conditional([_, then, otherwise]) = self.expressions[id].kind {
                sent.extend([then, otherwise]);
            }
            let Some(kind) = self.text(id).filter(|kind| !handled.contains(kind)) else { continue };

            let kind = shorten(kind, LONGEST_NAME);
            let hint = hint(&kind, &handled, &warnings);
            let text =
                format!("\"{kind}\" is sent, but the program has no `{receiver}(\"{kind}\", …)`{hint}");
            warnings.push(self.warning(id, text));
        }
        warnings
    }

    /// The argument at `index` of each call of a built-in function.
    fn arguments(&self, function: &str, index: usize) -> impl Iterator<Item = ExprId> {
        self.own_expressions().filter_map(move |(_, kind)| match kind {
            ExprKind::Call { callee, arguments, .. } if self.is_builtin(*callee, function) => {
                arguments.get(index).copied()
            }
            _ => None,
        })
    }

    fn is_builtin(&self, id: ExprId, name: &str) -> bool {
        match &self.expressions[id].kind {
            ExprKind::Constant(Value::Builtin(builtin)) => *builtin == name,
            ExprKind::Constant(Value::Function(index)) => self.library.get(name) == Some(index),
            _ => false,
        }
    }

    /// The expressions outside the library.
    fn own_expressions(&self) -> impl Iterator<Item = (ExprId, &ExprKind)> {
        self.expressions
            .iter()
            .enumerate()
            .filter(|(_, expr)| expr.line > 0)
            .map(|(id, expr)| (id, &expr.kind))
    }

    fn text(&self, id: ExprId) -> Option<&str> {
        if let ExprKind::Constant(value) = &self.expressions[id].kind { value.as_text() } else { None }
    }

    fn key_of(&self, id: ExprId) -> Option<ExprId> {
        if let ExprKind::Member { key, .. } = self.expressions[id].kind { Some(key) } else { None }
    }

    fn last_name(&self, id: ExprId) -> Option<&str> {
        match &self.expressions[id].kind {
            ExprKind::Variable(variable) => Some(&variable.name),
            _ => self.text(self.key_of(id)?),
        }
    }

    fn warning(&self, id: ExprId, text: String) -> Warning {
        let Range { start, end } = self.expressions[id].span;
        let before = self.source[..start].rsplit('\n').next().unwrap_or_default();
        let line = self.expressions[id].line as usize;
        Warning { line, column: 1 + utf16_len(before), length: utf16_len(&self.source[start..end]), text }
    }
}
