//! One line of a node's standard output: `{"src": …, "dest": …, "body": …}`.
//!
//! The body is checked but not rebuilt, so that the receiver gets the sender's own text.

use std::borrow::Cow;

use serde::Deserialize;
use serde::de::IgnoredAny;

#[derive(Debug, PartialEq)]
pub(super) struct Envelope<'a> {
    pub src: Cow<'a, str>,
    pub dest: Cow<'a, str>,
    pub body: &'a str,
    /// Whether more text follows on the line. Maelstrom ignores it.
    pub has_rest: bool,
}

#[derive(Debug, PartialEq)]
pub(super) enum BadLine {
    /// The line does not start with `{`.
    Text,
    /// The line starts with `{`, but is not valid JSON.
    Syntax,
    /// `src` or `dest` is missing or not a string.
    Address(&'static str),
    /// The body is not an object.
    Body,
    /// The message has an unknown top-level key, which Maelstrom rejects.
    Key(String),
}

pub(super) fn parse(line: &str) -> Result<Envelope<'_>, BadLine> {
    let (mut src, mut dest, mut body, mut unknown) = (None, None, "{}", None);
    let rest = fields(line, |key, text| match &*key {
        "src" => src = string(text),
        "dest" => dest = string(text),
        "body" if text != "null" => body = text,
        "body" | "id" => {}
        _ => unknown = Some(key),
    })?;
    let (src, dest) = (src.ok_or(BadLine::Address("src"))?, dest.ok_or(BadLine::Address("dest"))?);
    match unknown {
        Some(key) => Err(BadLine::Key(key.into_owned())),
        None if !body.starts_with('{') => Err(BadLine::Body),
        None => Ok(Envelope { src, dest, body, has_rest: !rest.trim_ascii().is_empty() }),
    }
}

/// Calls `each` with every key of a JSON object and the text of its value. Returns the text after the object.
pub(super) fn fields<'a>(
    json: &'a str,
    mut each: impl FnMut(Cow<'a, str>, &'a str),
) -> Result<&'a str, BadLine> {
    let mut rest = json.trim_ascii_start().strip_prefix('{').ok_or(BadLine::Text)?;
    let mut is_closed = eat(&mut rest, '}');
    while !is_closed {
        let key = string(value(&mut rest)?).filter(|_| eat(&mut rest, ':')).ok_or(BadLine::Syntax)?;
        each(key, value(&mut rest)?);
        is_closed = eat(&mut rest, '}');
        if !is_closed && !eat(&mut rest, ',') {
            return Err(BadLine::Syntax);
        }
    }
    Ok(rest)
}

fn eat(rest: &mut &str, wanted: char) -> bool {
    rest.trim_ascii_start().strip_prefix(wanted).map(|after| *rest = after).is_some()
}

fn value<'a>(rest: &mut &'a str) -> Result<&'a str, BadLine> {
    let text = rest.trim_ascii_start();
    let mut values = serde_json::Deserializer::from_str(text).into_iter::<IgnoredAny>();
    values.next().and_then(Result::ok).ok_or(BadLine::Syntax)?;
    let (value, after) = text.split_at(values.byte_offset());
    *rest = after;
    Ok(value)
}

pub(super) fn string(json: &str) -> Option<Cow<'_, str>> {
    #[derive(Deserialize)]
    struct Text<'a>(#[serde(borrow)] Cow<'a, str>);
    serde_json::from_str::<Text<'_>>(json).ok().map(|text| text.0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_body_keeps_its_text() {
        let line = r#" { "id":3, "body" : {"b": 1e400, "a":["}"]} , "dest":"n\u0031", "src":"n0" }"#;
        let body = r#"{"b": 1e400, "a":["}"]}"#;
        assert_eq!(parse(line), Ok(Envelope { src: "n0".into(), dest: "n1".into(), body, has_rest: false }));
    }

    #[test]
    fn each_kind_of_bad_line_is_recognised() {
        for (line, bad) in [
            ("", BadLine::Text),
            ("got a message", BadLine::Text),
            ("{", BadLine::Syntax),
            ("{'src': 'n0'}", BadLine::Syntax),
            (r#"{"src":"n0","dest":"n1",}"#, BadLine::Syntax),
            (r#"{"src":"n0" "dest":"n1"}"#, BadLine::Syntax),
            ("{}", BadLine::Address("src")),
            (r#"{"src":"n0","dest":null}"#, BadLine::Address("dest")),
            (r#"{"src":"n0","dest":"n1","body":"{}"}"#, BadLine::Body),
            (r#"{"src":"n0","dest":"n1","type":"x"}"#, BadLine::Key("type".into())),
        ] {
            assert_eq!(parse(line), Err(bad), "{line}");
        }
    }
}
