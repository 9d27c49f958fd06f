//! `JSON.stringify` and `JSON.parse`.

use serde::de::IgnoredAny;

use super::argument;
use crate::js::heap::{DEEPEST, Heap};
use crate::js::lexer::{Token, TokenKind, tokens};
use crate::js::machine::Machine;
use crate::js::stop::{Cause, Result, refuse, stop};
use crate::js::text::{number_text, quoted};
use crate::js::value::{Kind, Value};

pub(super) fn stringify(heap: &mut Heap, arguments: &[Value]) -> Result<Value> {
    let indent = match (argument(arguments, 1).is_nullish(), argument(arguments, 2)) {
        (true, Value::Undefined) => 0,
        (true, &Value::Number(spaces)) => spaces.clamp(0.0, 10.0) as usize,
        _ => return refuse("`JSON.stringify` takes a value, and perhaps null and a number of spaces"),
    };
    Ok(write(heap, argument(arguments, 0), indent, 0)?.map(Value::text).unwrap_or_default())
}

/// Returns `None` for a value that JSON leaves out.
fn write(heap: &mut Heap, value: &Value, indent: usize, depth: usize) -> Result<Option<String>> {
    let mut parts = Vec::new();
    let text = match (value, heap.kind(value)) {
        _ if depth > DEEPEST as usize => {
            return refuse("this value contains itself, or is nested more than 100 deep");
        }
        _ if value.is(&Value::Undefined) || heap.is_function(value) => return Ok(None),
        (Value::Text(text), _) => quoted(text),
        (&Value::Number(number), _) if number.is_finite() => number_text(number).to_string(),
        (Value::Bool(value), _) => value.to_string(),
        (_, None) => "null".to_owned(),
        (_, Some(Kind::Array)) => {
            for item in heap.spread(value)? {
                parts.push(write(heap, &item, indent, depth + 1)?.unwrap_or_else(|| "null".to_owned()));
            }
            enclose(['[', ']'], &parts, indent, depth)
        }
        (_, Some(Kind::Object)) => {
            for (key, item) in heap.entries(value)? {
                if key.as_text() == Some("toJSON") && heap.is_function(&item) {
                    return refuse(
                        "`toJSON` is not supported. Call it yourself, and give its result to `JSON.stringify`",
                    );
                }
                let (key, space) =
                    (quoted(key.as_text().unwrap_or_default()), if indent > 0 { " " } else { "" });
                heap.burn(key.len() / 8)?;
                parts.extend(
                    write(heap, &item, indent, depth + 1)?.map(|item| format!("{key}:{space}{item}")),
                );
            }
            enclose(['{', '}'], &parts, indent, depth)
        }
        (_, Some(Kind::Promise(_))) => {
            return refuse("JSON would show a promise as {}. Is an `await` missing?");
        }
        _ => {
            return refuse(format!(
                "JSON would show {} as {{}}. Make it an array with `[...]`",
                heap.type_name(value)
            ));
        }
    };
    heap.burn(1 + (text.len() + indent * depth) / 8)?;
    Ok(Some(text))
}

fn enclose([open, close]: [char; 2], parts: &[String], indent: usize, depth: usize) -> String {
    let line = |depth: usize| {
        if indent > 0 && !parts.is_empty() {
            format!("\n{}", " ".repeat(indent * depth))
        } else {
            String::new()
        }
    };
    format!("{open}{}{}{}{close}", line(depth + 1), parts.join(&format!(",{}", line(depth + 1))), line(depth))
}

/// `JSON.parse`. serde_json only checks the syntax, because it would sort the keys and round some numbers. The values
/// are built from our own lexer's tokens.
pub(super) fn parse(machine: &mut Machine<'_>, arguments: &[Value]) -> Result<Value> {
    let [Value::Text(text)] = arguments else { return refuse("`JSON.parse` takes one string here") };
    machine.heap.burn(text.len())?;
    if let Err(error) = serde_json::from_str::<IgnoredAny>(text) {
        return stop(Cause::Thrown(machine.error("SyntaxError", &error.to_string())?));
    }
    let mut tokens = tokens(text).into_iter().filter(|token| !matches!(&text[token.span.clone()], "," | ":"));
    Ok(read(&mut machine.heap, text, &mut tokens, DEEPEST)?.unwrap_or_default())
}

/// Reads the next value. Returns `None` if the next token is a closing bracket.
fn read(
    heap: &mut Heap,
    text: &str,
    tokens: &mut dyn Iterator<Item = Token>,
    depth: u32,
) -> Result<Option<Value>> {
    let Some(token) = tokens.next() else { return Ok(None) };
    Ok(Some(match (token.kind, &text[token.span]) {
        _ if depth == 0 => return refuse("this JSON is nested more than 100 deep"),
        (TokenKind::Number(number), _) => Value::Number(number),
        (TokenKind::Text(text), _) => Value::Text(text),
        (TokenKind::Error(why), _) => return refuse(why),
        (_, "-") => {
            return Ok(read(heap, text, tokens, depth)?
                .and_then(|value| value.as_number())
                .map(|number| Value::Number(-number)));
        }
        (_, word @ ("true" | "false")) => Value::Bool(word == "true"),
        (_, "null") => Value::Null,
        (_, "[") => {
            let mut items = Vec::new();
            while let Some(item) = read(heap, text, tokens, depth - 1)? {
                items.push(item);
            }
            heap.array(items)?
        }
        (_, "{") => {
            let object = heap.make(Kind::Object, Vec::new())?;
            while let Some(key) = read(heap, text, tokens, depth - 1)? {
                let value = read(heap, text, tokens, depth - 1)?.unwrap_or_default();
                heap.insert(object, key, value)?;
            }
            Value::Live(object)
        }
        _ => return Ok(None),
    }))
}
