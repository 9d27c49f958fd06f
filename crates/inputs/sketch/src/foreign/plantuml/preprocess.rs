//! PlantUML's preprocessor: <https://plantuml.com/preprocessing>.
//!
//! Comments, variables, conditions, macros and procedures are read. Includes, functions and loops get a warning.

use std::collections::BTreeMap;
use std::rc::Rc;

use super::expression::{Value, Variables, evaluate, identifier};
use crate::foreign::{Line, Sequence};
use crate::model::excerpt;

const MAX_DEPTH: usize = 16;

/// A macro or a procedure.
struct Macro {
    /// Each parameter's name, and the expression for its default value, if any.
    parameters: Vec<(String, Option<String>)>,
    body: Vec<String>,
    /// Whether arguments are plain text, not expressions.
    is_unquoted: bool,
}

/// The state of an open `!if`.
#[derive(Clone, Copy, PartialEq)]
enum Branch {
    Active,
    /// No condition has held so far.
    Waiting,
    Finished,
    /// The condition could not be evaluated, so all branches are read.
    Unknown,
}

struct Preprocessor<'a> {
    sequence: &'a mut Sequence,
    variables: Variables,
    /// Overloads by name. Functions are unsupported and get an empty list, so that calling one gives a warning.
    macros: BTreeMap<String, Vec<Rc<Macro>>>,
    /// The local variables of the active calls, each with the entry of `variables` that it shadows.
    shadowed: Vec<(String, Option<Option<Value>>)>,
    depth: usize,
    bytes_left: &'a mut usize,
}

/// Preprocesses the lines. A procedure's output gets the line number of its call.
pub(super) fn expand(sequence: &mut Sequence, lines: &[Line], bytes_left: &mut usize) -> Vec<Line> {
    let lines = without_comments(sequence, lines);
    Preprocessor {
        sequence,
        variables: Variables::new(),
        macros: BTreeMap::new(),
        shadowed: Vec::new(),
        depth: 0,
        bytes_left,
    }
    .run(&lines)
}

/// Removes comments, and joins each line that ends with a backslash to the next.
fn without_comments(sequence: &mut Sequence, lines: &[Line]) -> Vec<Line> {
    let (mut kept, mut comment_line) = (Vec::<Line>::new(), None);
    for (number, line) in lines {
        let mut line = line.as_str();
        while comment_line.is_some() || line.starts_with("/'") {
            comment_line.get_or_insert(*number);
            let Some((_, rest)) = line.split_once("'/") else { break };
            (line, comment_line) = (rest.trim_start(), None);
        }
        if comment_line.is_some() || line.starts_with('\'') {
            continue;
        }
        let code = line.strip_suffix("'/").and_then(|line| line.rsplit_once("/'"));
        let line = code.map_or(line, |(code, _)| code.trim_end()).replace(['“', '”'], "\"");
        match kept.last_mut().filter(|(_, last)| last.ends_with('\\') && !last.ends_with("\\\\")) {
            Some((_, last)) => last.replace_range(last.len() - 1.., &line),
            None => kept.push((*number, line)),
        }
    }
    if let Some(line) = comment_line {
        sequence.line = line;
        sequence.warn_of_missing_end("'/");
    }
    kept
}

impl Preprocessor<'_> {
    fn run(&mut self, lines: &[Line]) -> Vec<Line> {
        let (mut output, mut branches, mut lines) = (Vec::new(), Vec::new(), lines.iter());
        while let Some((number, line)) = lines.next() {
            self.sequence.line = *number;
            let is_active = matches!(branches.last(), None | Some(Branch::Active | Branch::Unknown));
            match line.strip_prefix('!').map(|directive| identifier(directive.trim_start())) {
                Some((word @ ("if" | "ifdef" | "ifndef"), rest)) => {
                    branches.push(if is_active { self.branch(word, rest, line) } else { Branch::Finished });
                }
                Some((word @ ("else" | "elseif"), rest)) => match branches.last_mut() {
                    Some(branch @ Branch::Waiting) => *branch = self.branch(word, rest, line),
                    Some(branch @ Branch::Active) => *branch = Branch::Finished,
                    _ => {}
                },
                Some(("endif", _)) => _ = branches.pop(),
                _ if !is_active => {}
                Some(("exit", _)) => return output,
                Some((word, rest)) if !word.is_empty() => self.directive(word, rest.trim(), line, &mut lines),
                _ => {
                    output.extend(self.substitute(line).lines().map(|line| (*number, line.trim().to_owned())))
                }
            }
        }
        if !branches.is_empty() {
            self.sequence.warn("an `!if` above has no `!endif`".to_owned());
        }
        output
    }

    fn branch(&mut self, word: &str, condition: &str, line: &str) -> Branch {
        let holds = match (word, identifier(condition.trim())) {
            ("else", _) => Some(true),
            ("ifdef" | "ifndef", (name, rest)) => {
                let is_defined = self.variables.contains_key(name) || self.macros.contains_key(name);
                rest.is_empty().then_some(is_defined == (word == "ifdef"))
            }
            _ => evaluate(condition, &self.variables).map(|value| value.is_true()),
        };
        match holds {
            Some(true) => Branch::Active,
            Some(false) => Branch::Waiting,
            None => {
                self.sequence.skip(line, "the condition cannot be evaluated, so all branches are drawn");
                Branch::Unknown
            }
        }
    }

    fn directive(&mut self, word: &str, rest: &str, line: &str, lines: super::Lines<'_, '_>) {
        match word {
            "define" => match identifier(rest) {
                (_, after) if after.starts_with('(') => self.define(rest, None, true),
                (name, text) => {
                    let value = Value::Text(self.substitute(text.trim()));
                    self.variables.insert(name.to_owned(), Some(value));
                }
            },
            "definelong" | "procedure" | "function" | "unquoted" | "final" => self.declare(line, lines),
            "undef" => _ = self.variables.remove(rest),
            "local" | "global" => self.assign(identifier(rest), line, lines),
            _ if rest.starts_with(['=', '?']) => self.assign((word, rest), line, lines),
            "theme" | "pragma" | "option" => self.sequence.skip_styling(line),
            "while" | "foreach" => self.sequence.skip(line, "its messages are drawn once"),
            "endwhile" | "endfor" | "startsub" | "endsub" | "log" | "assert" | "dump_memory" => {}
            _ if word.starts_with("include") => {
                self.sequence.skip(line, "other files are not read, so their messages and names are missing");
            }
            _ => self.sequence.skip(line, "this part of the preprocessor is not supported"),
        }
    }

    /// `$a = 1`, or `$a ?= 1` for a default.
    fn assign(&mut self, (name, rest): (&str, &str), line: &str, lines: super::Lines<'_, '_>) {
        let (mark, expression) = rest.split_once('=').unwrap_or_default();
        if mark.trim() == "?" && self.variables.contains_key(name) {
            return;
        }
        let value = evaluate(expression, &self.variables).filter(|value| self.spend(value.to_string().len()));
        if value.is_none() {
            self.sequence.skip(line, "the value cannot be evaluated");
        }
        if expression.trim_start().starts_with('{') {
            super::skip_braces(self.sequence, expression, lines);
        }
        let outer = self.variables.insert(name.to_owned(), value);
        if line.starts_with("!local") || (outer.is_none() && !line.starts_with("!global")) {
            self.shadowed.push((name.to_owned(), outer));
        }
    }

    /// Reads a declaration such as `!unquoted procedure $ask($who)`, and its body up to the matching `!end…` line.
    fn declare(&mut self, line: &str, lines: super::Lines<'_, '_>) {
        let (head, parameters) = line.split_at(line.find('(').unwrap_or(line.len()));
        let (keywords, name) = head.trim_end().rsplit_once([' ', '\t']).unwrap_or_default();
        let kind = keywords.rsplit([' ', '\t', '!']).find(|word| !word.is_empty()).unwrap_or_default();
        let is_one_line = arguments(parameters).is_some_and(|(_, rest)| rest.contains("return"));
        let body =
            if is_one_line { Vec::new() } else { super::block(self.sequence, lines, &format!("!end{kind}")) };
        if kind == "function" {
            self.macros.entry(name.to_owned()).or_default();
        } else {
            let is_unquoted = kind == "definelong" || keywords.contains("unquoted");
            self.define(&format!("{name}{parameters}"), Some(body), is_unquoted);
        }
    }

    /// Defines a macro. If `body` is `None`, the text after the parameter list is the body.
    fn define(&mut self, signature: &str, body: Option<Vec<String>>, is_unquoted: bool) {
        let (name, rest) = identifier(signature);
        let (parameters, rest) = arguments(rest).unwrap_or_default();
        let parameter = |text: &str| match text.split_once('=') {
            Some((name, default)) => (name.trim().to_owned(), Some(default.to_owned())),
            None => (text.to_owned(), None),
        };
        let parameters = parameters.into_iter().map(parameter).collect();
        let body = body.unwrap_or_else(|| vec![rest.trim().to_owned()]);
        self.macros.entry(name.to_owned()).or_default().push(Rc::new(Macro {
            parameters,
            body,
            is_unquoted,
        }));
    }

    /// Replaces the variables and calls in a line. The result may have several lines.
    fn substitute(&mut self, line: &str) -> String {
        let (mut output, mut rest) = (String::new(), line);
        while let Some(first) = rest.chars().next() {
            let (word, after) = match identifier(rest) {
                ("", _) if rest.starts_with("\\n") => rest.split_at(2),
                ("", _) => rest.split_at(first.len_utf8()),
                parts => parts,
            };
            rest = after;
            let is_builtin = word.len() > 1 && first == '%';
            let is_callable = is_builtin || self.macros.contains_key(word);
            if is_callable
                && self.spend(rest.len())
                && let Some((text, after)) = self.call(word, rest)
            {
                output.push_str(&text);
                rest = after;
            } else if is_callable && rest.starts_with('(') {
                self.sequence.warn(format!("the call of `{}` is not evaluated", excerpt(word)));
                output.push_str(word);
            } else if let Some(text) = self.value(word) {
                // `a##b` joins two words.
                output.truncate(output.strip_suffix("##").unwrap_or(&output).len());
                output.push_str(&text);
                rest = rest.strip_prefix("##").unwrap_or(rest);
            } else {
                output.push_str(word);
            }
        }
        output
    }

    fn value(&mut self, name: &str) -> Option<String> {
        let text = self.variables.get(name).filter(|_| *self.bytes_left > 0)?.as_ref()?.to_string();
        self.spend(text.len()).then_some(text)
    }

    /// The expansion of a call, and the text after its arguments.
    fn call<'t>(&mut self, name: &str, text: &'t str) -> Option<(String, &'t str)> {
        let (given, rest) = arguments(text).or_else(|| text.is_empty().then(Default::default))?;
        if matches!(name, "%n" | "%newline") {
            return Some((" ".to_owned(), rest));
        }
        let fits = |it: &&Rc<Macro>| {
            let required = it.parameters.iter().filter(|(_, default)| default.is_none()).count();
            (required..=it.parameters.len()).contains(&given.len())
        };
        let called = self.macros.get(name)?.iter().rfind(fits)?.clone();
        if self.depth == MAX_DEPTH || !self.spend(called.body.iter().map(|line| line.len() + 1).sum()) {
            return None;
        }
        self.depth += 1;
        let lines = self.bind(&called, &given).map(|bound| {
            let outer = self.shadowed.len();
            self.shadowed.extend(
                bound.into_iter().map(|(name, value)| (name.clone(), self.variables.insert(name, value))),
            );
            let body: Vec<Line> = called.body.iter().map(|line| (self.sequence.line, line.clone())).collect();
            let lines = self.run(&body);
            for (name, value) in self.shadowed.drain(outer..).rev() {
                self.variables.remove(&name);
                self.variables.extend(value.map(|value| (name, value)));
            }
            lines
        });
        self.depth -= 1;
        Some((lines?.into_iter().map(|(_, line)| line).collect::<Vec<_>>().join("\n"), rest))
    }

    /// The values of a macro's parameters. An argument may name its parameter: `$who = "A"`.
    fn bind(&mut self, called: &Macro, given: &[&str]) -> Option<Variables> {
        let mut bound = Variables::new();
        for (&text, (name, _)) in given.iter().zip(&called.parameters) {
            let named = text.split_once('=').filter(|(name, value)| {
                !value.starts_with('=') && called.parameters.iter().any(|(known, _)| known == name.trim())
            });
            let (name, text) = named.map_or((name.as_str(), text), |(name, text)| (name.trim(), text.trim()));
            let value = match called.is_unquoted {
                true => Value::Text(self.substitute(text.trim_matches('"'))),
                false => evaluate(text, &self.variables)?,
            };
            bound.insert(name.to_owned(), Some(value));
        }
        for (name, default) in &called.parameters {
            bound.entry(name.clone()).or_insert_with(|| evaluate(default.as_ref()?, &self.variables));
        }
        Some(bound)
    }

    /// Deducts `bytes` from the expansion budget. Returns `false` once it is exhausted.
    fn spend(&mut self, bytes: usize) -> bool {
        if (1..=bytes).contains(self.bytes_left) {
            self.sequence.warn("the macros grow too large: from here on, they are not expanded".to_owned());
        }
        *self.bytes_left = self.bytes_left.saturating_sub(bytes);
        *self.bytes_left > 0
    }
}

/// Splits `(a, "b, c", f(d)) rest` into its arguments and the rest.
fn arguments(text: &str) -> Option<(Vec<&str>, &str)> {
    let text = text.strip_prefix('(')?;
    let (mut parts, mut begin, mut depth, mut is_quoted) = (Vec::new(), 0, 0, false);
    for (at, c) in text.char_indices() {
        match c {
            '"' => is_quoted = !is_quoted,
            _ if is_quoted => {}
            '(' => depth += 1,
            ')' if depth > 0 => depth -= 1,
            ',' if depth == 0 => {
                parts.push(text[begin..at].trim());
                begin = at + 1;
            }
            ')' => {
                parts.extend(Some(text[begin..at].trim()).filter(|last| begin > 0 || !last.is_empty()));
                return Some((parts, &text[at + 1..]));
            }
            _ => {}
        }
    }
    None
}
