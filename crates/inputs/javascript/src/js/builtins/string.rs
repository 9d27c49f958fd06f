//! The methods of strings. Indices count UTF-16 units, as in JavaScript.

use std::ops::Range;

use super::{argument, index_or_minus_one};
use crate::js::heap::Heap;
use crate::js::stop::{Result, refuse};
use crate::js::value::Value;

pub(in crate::js) fn length(text: &str) -> usize {
    if text.is_ascii() { text.len() } else { text.encode_utf16().count() }
}

pub(in crate::js) fn substring(heap: &mut Heap, text: &str, range: Range<usize>) -> Result<Value> {
    if text.is_ascii() {
        return heap.text(&text[range]);
    }
    heap.burn(text.len() / 4)?;
    from_units(&text.encode_utf16().skip(range.start).take(range.len()).collect::<Vec<_>>())
}

fn from_units(units: &[u16]) -> Result<Value> {
    String::from_utf16(units).map_or_else(
        |_| refuse("this would cut a character in half. Use `[...text]`"),
        |text| Ok(Value::text(text)),
    )
}

pub(super) fn from_codes(heap: &Heap, codes: &[Value]) -> Result<Value> {
    let unit = |code| heap.number(code).map(|code| crate::js::operators::int32(code) as u16);
    from_units(&codes.iter().map(unit).collect::<Result<Vec<_>>>()?)
}

fn is_space(letter: char) -> bool {
    (letter.is_whitespace() && letter != '\u{85}') || letter == '\u{feff}'
}

/// Returns `None` if strings have no such method.
pub(super) fn method(heap: &mut Heap, text: &str, name: &str, arguments: &[Value]) -> Result<Option<Value>> {
    heap.burn(text.len() / 16)?;
    let (len, first) = (length(text), argument(arguments, 0));
    let clamped = |value, usual: usize| {
        heap.whole(value, usual as f64).map(|place| place.clamp(0.0, len as f64) as usize)
    };
    let result = match name {
        "slice" => heap.range(arguments, len).and_then(|range| substring(heap, text, range)),
        "substring" => {
            let (start, end) = (clamped(first, 0)?, clamped(argument(arguments, 1), len)?);
            substring(heap, text, start.min(end)..start.max(end))
        }
        "substr" => {
            let start = heap.relative(first, 0, len)?;
            let count = clamped(argument(arguments, 1), len)?;
            substring(heap, text, start..len.min(start + count))
        }
        "at" => heap
            .index_at(first, len)?
            .map_or(Ok(Value::Undefined), |place| substring(heap, text, place..place + 1)),
        "charAt" | "charCodeAt" => {
            match Value::Number(heap.whole(first, 0.0)?).as_index().filter(|&place| place < len) {
                Some(place) if name == "charAt" => substring(heap, text, place..place + 1),
                Some(place) => Ok(Value::Number(text.encode_utf16().nth(place).unwrap_or_default().into())),
                None if name == "charAt" => Ok(Value::text("")),
                None => refuse("the string has no character at this index"),
            }
        }
        "toUpperCase" => heap.text(&text.to_uppercase()),
        "toLowerCase" => heap.text(&text.to_lowercase()),
        "trim" => heap.text(text.trim_matches(is_space)),
        "trimStart" => heap.text(text.trim_start_matches(is_space)),
        "trimEnd" => heap.text(text.trim_end_matches(is_space)),
        "repeat" | "padStart" | "padEnd" => repeat(heap, text, name, arguments),
        "includes" | "indexOf" | "lastIndexOf" | "startsWith" | "endsWith" | "split" => {
            search(heap, text, name, arguments)
        }
        "replace" | "replaceAll" => {
            replace(heap, text, if name == "replace" { 1 } else { usize::MAX }, arguments)
        }
        "localeCompare" => collate(heap, text, arguments),
        _ => return Ok(None),
    };
    result.map(Some)
}

/// Compares as in English: by letters first, and then lower case before upper case.
fn collate(heap: &mut Heap, text: &str, arguments: &[Value]) -> Result<Value> {
    const ORDER: &str = "\t\n _-,;:!?.'\"()[]{}@*/\\&#%`^+<=>|~$0123456789abcdefghijklmnopqrstuvwxyz";
    let [Value::Text(other)] = arguments else { return refuse("`localeCompare` takes one string here") };
    heap.burn((text.len() + other.len()) / 2)?;

    let key = |text: &str| -> Option<(Vec<usize>, Vec<bool>)> {
        text.chars()
            .map(|letter| Some((ORDER.find(letter.to_ascii_lowercase())?, letter.is_ascii_uppercase())))
            .collect()
    };
    match key(text).zip(key(other)) {
        Some((one, other)) => Ok(Value::Number(f64::from(one.cmp(&other) as i8))),
        None => refuse(
            "beyond ASCII, `localeCompare` depends on the browser's language. Compare with `<` and `>`",
        ),
    }
}

fn repeat(heap: &mut Heap, text: &str, name: &str, arguments: &[Value]) -> Result<Value> {
    let count = heap.whole(argument(arguments, 0), 0.0)?;
    if name == "repeat" {
        if count < 0.0 || count.is_infinite() {
            return refuse("`repeat` takes a count from 0");
        }
        heap.burn((count * text.len() as f64 / 8.0) as usize)?;
        return Ok(Value::text(if text.is_empty() { String::new() } else { text.repeat(count as usize) }));
    }
    let filler = arguments
        .get(1)
        .filter(|filler| !filler.is(&Value::Undefined))
        .map_or(Ok(" ".into()), |filler| heap.text_of(filler))?;
    let missing = (count as usize).saturating_sub(length(text));
    heap.burn(missing / 2)?;
    let padding = from_units(&filler.encode_utf16().cycle().take(missing).collect::<Vec<_>>())?;
    let padding = padding.as_text().unwrap_or_default();
    heap.text(&if name == "padStart" { [padding, text] } else { [text, padding] }.concat())
}

fn search(heap: &mut Heap, text: &str, name: &str, arguments: &[Value]) -> Result<Value> {
    let [Value::Text(part)] = arguments else { return refuse(format!("`{name}` takes one string here")) };
    heap.burn((text.len() + part.len()) / 8)?;
    let (part, place) =
        (part.as_str(), |byte: Option<usize>| index_or_minus_one(byte.map(|byte| length(&text[..byte]))));
    Ok(match name {
        "includes" => Value::Bool(text.contains(part)),
        "startsWith" => Value::Bool(text.starts_with(part)),
        "endsWith" => Value::Bool(text.ends_with(part)),
        "indexOf" => place(text.find(part)),
        "lastIndexOf" => place(text.rfind(part)),
        _ if part.is_empty() => {
            heap.burn(text.len())?;
            heap.array(text.encode_utf16().map(|unit| from_units(&[unit])).collect::<Result<_>>()?)?
        }
        _ => {
            heap.burn(text.matches(part).count())?;
            heap.array(text.split(part).map(Value::text).collect())?
        }
    })
}

fn replace(heap: &mut Heap, text: &str, most: usize, arguments: &[Value]) -> Result<Value> {
    match arguments {
        [Value::Text(old), Value::Text(new)] if !old.is_empty() && !new.contains('$') => {
            let count = text.matches(old.as_str()).take(most).count();
            heap.burn(count.saturating_mul(1 + new.len() / 8).saturating_add((old.len() + new.len()) / 8))?;
            heap.text(&text.replacen(old.as_str(), new, most))
        }
        _ => refuse("`replace` takes two strings here: one that is not empty, and one without `$`"),
    }
}
