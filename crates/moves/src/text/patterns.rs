//! Matches a line against wordings with slots, such as `{node}'s steps take {step}`, and fills such wordings in.
//!
//! Any form of a wording's words matches, and small words such as "is" or "the" do not count. A slot's name says what it
//! holds. For a fault it is the name of a field of the script entry.

use lightcone_sim::scenario::Latency;
use lightcone_sim::{NodeId, Ns};
use serde_json::{Map, Value};

use super::Language;
use super::words::{as_ordinal, decimal, duration, exact, in_digits, ordinal, stem};

/// Words that change nothing in a wording. "a" is not among them, because it names a server.
const FILLERS: [&str; 20] = [
    "again", "also", "an", "are", "been", "finally", "get", "gets", "got", "had", "has", "have", "is", "its",
    "now", "suddenly", "the", "their", "was", "were",
];

const MILLION: i64 = 1_000_000;

/// The value of each slot. That of `node` is a list, because `B and C crash` is two moves.
pub(super) type Slots = Map<String, Value>;

/// The words that count, with `'s` as a word of its own.
pub(super) fn tokens(line: &str) -> Vec<&str> {
    each_token(line).collect()
}

fn each_token(line: &str) -> impl Iterator<Item = &str> {
    let words = line.split([' ', ',']).filter(|word| !word.is_empty() && !FILLERS.contains(word));
    words
        .flat_map(|word| word.strip_suffix("'s").map_or([word, ""], |owner| [owner, "'s"]))
        .filter(|it| !it.is_empty())
}

fn slot_name(word: &str) -> Option<&str> {
    word.strip_prefix('{')?.strip_suffix('}')
}

impl Language<'_> {
    /// Matches `words` against each of `wordings`, which `|` separates. A wording whose only slot is its subject also
    /// matches as a command: `crash A`.
    pub(super) fn matching(self, wordings: &str, words: &[&str]) -> Option<Slots> {
        let stems: Vec<&str> = words.iter().map(|word| stem(word)).collect();
        wordings.split('|').find_map(|wording| {
            let is_there = |own: &str| slot_name(own).is_some() || stems.contains(&stem(own));
            if !each_token(wording).all(is_there) {
                return None;
            }

            let mut pattern = tokens(wording);
            self.fitted(&pattern, words).or_else(|| {
                let ["{node}", rest @ ..] = &pattern[..] else { return None };
                rest.iter().all(|word| slot_name(word).is_none() && *word != "'s").then_some(())?;
                pattern.rotate_left(1);
                self.fitted(&pattern, words)
            })
        })
    }

    fn fitted(self, pattern: &[&str], words: &[&str]) -> Option<Slots> {
        let Some((first, rest)) = pattern.split_first() else { return words.is_empty().then(Slots::new) };
        let Some(name) = slot_name(first) else {
            return self.fitted(rest, words.split_first().filter(|(word, _)| stem(word) == stem(first))?.1);
        };

        (1..=words.len()).find_map(|count| {
            let mut slots = self.fitted(rest, &words[count..])?;
            slots.insert(name.to_owned(), self.slot(name, &words[..count].join(" "))?);
            Some(slots)
        })
    }

    fn slot(self, name: &str, text: &str) -> Option<Value> {
        Some(match name {
            "node" | "group" => self.nodes(text)?.iter().map(NodeId::to_string).collect(),
            "from" | "to" => self.node(text)?.to_string().into(),
            "time" | "step" | "over" | "uncertainty" => duration(text).ok()?.0.into(),
            "offset" => offset(text)?.into(),
            "drift_ppm" | "rate_ppm" => pace(text)?.into(),
            "value" | "count" => in_digits(text).parse::<i64>().ok()?.into(),
            "nth" => ordinal(text)?.into(),
            "write" => {
                let latency = match text.split_once(" to ") {
                    Some((min, max)) => {
                        Latency::Uniform { min: duration(min).ok()?, max: duration(max).ok()? }
                    }
                    None => Latency::Constant(duration(text).ok()?),
                };
                serde_json::to_value(latency).ok()?
            }
            _ => text.into(),
        })
    }

    /// Fills in a wording. `None` if a slot has no value.
    pub(super) fn filled(self, wording: &str, values: &Slots) -> Option<String> {
        let piece = |(index, piece): (usize, &str)| match index % 2 {
            0 => Some(piece.to_owned()),
            _ => self.slot_text(piece, values.get(piece)?),
        };
        wording.split(['{', '}']).enumerate().map(piece).collect()
    }

    fn slot_text(self, name: &str, value: &Value) -> Option<String> {
        let time = |value: &Value| Some(exact(Ns(value.as_i64()?.unsigned_abs())));
        Some(match name {
            "node" | "from" | "to" => self.name(value.as_str()?.parse().ok()?),
            "step" | "over" | "uncertainty" => time(value)?,
            "offset" => format!("{} {}", time(value)?, if value.as_i64()? < 0 { "behind" } else { "ahead" }),
            "drift_ppm" | "rate_ppm" => match value.as_i64()? {
                ppm @ MILLION.. => format!("{} times as fast", decimal(ppm.unsigned_abs() + 1_000_000, 6)),
                ppm => {
                    format!("{}% {}", decimal(ppm.unsigned_abs(), 4), if ppm < 0 { "slow" } else { "fast" })
                }
            },
            "write" => match value.get("uniform") {
                Some(range) => format!("{} to {}", time(&range["min"])?, time(&range["max"])?),
                None => time(&value["constant"])?,
            },
            "nth" => as_ordinal(value.as_u64()? as usize),
            _ => value.as_str().map_or_else(|| value.to_string(), str::to_owned),
        })
    }
}

/// The nodes in a slot that holds a list.
pub(super) fn nodes_in(slots: &Slots, name: &str) -> Vec<NodeId> {
    let list = slots.get(name).and_then(Value::as_array).into_iter().flatten();
    list.filter_map(|node| node.as_str()?.parse().ok()).collect()
}

/// Splits `1 s ahead` or `ahead by 1 s` into the amount and its sign.
fn signed(text: &str) -> Option<(&str, i64)> {
    let sign = |word| match word {
        "ahead" | "fast" | "faster" | "forward" => Some(1),
        "behind" | "slow" | "slower" | "back" | "backward" => Some(-1),
        _ => None,
    };
    let leading = text.split_once(' ').and_then(|(first, rest)| Some((rest, sign(first)?)));
    let (amount, sign) =
        leading.or_else(|| text.rsplit_once(' ').and_then(|(rest, last)| Some((rest, sign(last)?))))?;
    Some((amount.trim_start_matches("by ").trim_end_matches(" too"), sign))
}

fn offset(text: &str) -> Option<i64> {
    let (amount, sign) = signed(text)?;
    Some(sign * i64::try_from(duration(amount).ok()?.0).unwrap_or(i64::MAX))
}

/// `30% slow` or `6 times as fast`, in parts per million beyond true.
fn pace(text: &str) -> Option<i64> {
    let (amount, sign) = signed(text)?;
    let millionths =
        |number: &str| i64::try_from(format!("{}ms", in_digits(number.trim())).parse::<Ns>().ok()?.0).ok();
    let amount = amount.trim_end_matches(" as");
    match (amount.strip_suffix('%'), amount.strip_suffix("times")) {
        (Some(percent), _) => Some(sign * millionths(percent)? / 100),
        (_, Some(factor)) if sign > 0 => Some(millionths(factor)? - MILLION),
        _ => (amount == "twice" && sign > 0).then_some(MILLION),
    }
}
