//! Fuzzes the parsers with about 100,000 deterministic mutations of valid links and files.
//!
//! No input may cause a panic. A rejected input must give a short one-line error. An accepted input must round-trip
//! through its link, and then run or be rejected by the protocol in one line.

use crate::common::{at, defaults, everything, names, run};
use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use lightcone_formats::checksum::Seal;
use lightcone_formats::export::{Format, export};
use lightcone_formats::import;
use lightcone_formats::lines::{write_json, write_text};
use lightcone_formats::link::{BadLink, Document, from_fragment, from_json, to_fragment, to_json};
use lightcone_sim::order::Key;
use lightcone_sim::pauses::{self, at_once};
use lightcone_sim::{Ns, Scenario, Session};
use lightcone_test_data::{is_sample, sample};
use rand::{RngExt, SeedableRng};
use rand_xoshiro::SplitMix64;
use serde_json::{Value, json};

const INPUTS: u32 = 27_000;
/// Every n-th accepted input runs for longer, and is also exported and checksummed.
const LONG_EVERY: u32 = 16;
const LONG_EVENTS: u64 = 5_000;
const SHORT_EVENTS: u64 = 500;

#[derive(Debug, Default)]
struct Tally {
    accepted: u32,
    refused: u32,
    started: u32,
}

impl Tally {
    fn take(&mut self, input: &str, opened: Result<Document, BadLink>) {
        match opened {
            Ok(document) => {
                self.accepted += 1;
                self.started += u32::from(lives(input, &document, self.accepted));
            }
            Err(error) => {
                self.refused += 1;
                assert_sentence(input, &error.to_string());
            }
        }
    }
}

fn assert_sentence(input: &str, sentence: &str) {
    assert!(!sentence.trim().is_empty() && sentence.len() < 1_000, "{sentence:?} for {input:?}");
    assert!(!sentence.contains(char::is_control), "{sentence:?} for {input:?}");
}

/// Checks that an accepted document can be saved, reopened and run. Returns whether its run started.
fn lives(input: &str, document: &Document, number: u32) -> bool {
    if number.is_multiple_of(8) {
        assert_eq!(
            from_fragment(&to_fragment(document, names()), names()).as_ref(),
            Ok(document),
            "{input:?}"
        );
        assert_eq!(from_json(&to_json(document)).as_ref(), Ok(document), "{input:?}");
    }
    let Some(entry) = lightcone_protocols::find(&document.scenario.protocol) else { return false };
    let mut session = match (entry.start)(document.scenario.clone()) {
        Ok(session) => session,
        Err(error) => {
            let sentence = error.to_string();
            assert!(!sentence.is_empty() && !sentence.contains('\n'), "{sentence:?} for {input:?}");
            return false;
        }
    };
    let is_long = number.is_multiple_of(LONG_EVERY);
    session.run_until(document.scenario.until, if is_long { LONG_EVENTS } else { SHORT_EVENTS });
    if is_long {
        look(session.as_ref(), document);
    }
    true
}

fn look(session: &dyn Session, document: &Document) {
    let until = document.scenario.until;
    let playhead = document.playhead.unwrap_or(Key::end_of(until));
    write_json(session, until, &mut std::io::sink()).expect("nothing to fail");
    write_text(session, until, &mut std::io::sink()).expect("nothing to fail");
    let verdict = document.sealed.as_ref().map(|seal| seal.compare(session).to_string());
    assert_ne!(verdict.as_deref(), Some(""));
    Seal::of(session, playhead).compare(session);
}

fn documents() -> Vec<Document> {
    let mut documents = Vec::new();
    for scenario in defaults().into_iter().chain([everything()]) {
        let sealed = Seal::of(run(&scenario).as_ref(), at("2s"));
        let plain = Document::from(scenario);
        let mut rich = plain.clone();
        rich.scenario.seed = 7;
        rich.playhead = Some(at("2s"));
        rich.sealed = Some(sealed);
        rich.view.insert("scale".into(), json!("warped"));
        rich.quiz = true;
        let mut edited = rich.clone();
        edited.scenario.script.extend(everything().script.into_iter().take(9));
        edited.scenario.script.iter_mut().zip(1..).for_each(|(entry, id)| entry.id.0 = id);
        documents.extend([plain, rich, edited]);
    }
    documents
}

const ABSURD: &[&str] = &[
    "0",
    "-1",
    "1",
    "2",
    "3",
    "64",
    "65",
    "65535",
    "65536",
    "4294967295",
    "4294967296",
    "9223372036854775808",
    "18446744073709551615",
    "18446744073709551616",
    "1e308",
    "1e999",
    "-0.0",
    "0.5",
    "null",
    "true",
    "[]",
    "{}",
    "\"\"",
    "\"A\"",
    "\"ZZZ\"",
    "\"c0\"",
    "\"c32768\"",
    "\"A#4294967295\"",
    "\"A:4294967295\"",
    "\"A@4294967295\"",
    "\"A#1/4294967295\"",
    "\"raft\"",
    "\"paxos\"",
    "\"\\u0000\"",
    "\"put x 1\"",
    "\"crash\"",
    "\"hold-all\"",
    "3600000000000",
    "[[[[[[[[]]]]]]]]",
    "999s",
    "%00",
    "%F0%9F%92%A5",
    "&nodes=64",
    "~",
    "#",
    "💥",
];

struct Mutator {
    draw: SplitMix64,
}

impl Mutator {
    fn new(seed: u64) -> Mutator {
        Mutator { draw: SplitMix64::seed_from_u64(seed) }
    }

    fn below(&mut self, bound: usize) -> usize {
        self.draw.random_range(0..bound.max(1))
    }

    fn pick<'a, T>(&mut self, list: &'a [T]) -> &'a T {
        &list[self.below(list.len())]
    }

    /// Applies one to four mutations, usually few. Some splice in parts of `other`.
    fn damage(&mut self, text: &str, other: &str) -> String {
        let mut bytes = text.as_bytes().to_vec();
        let most = self.below(4);
        for _ in 0..=self.below(most + 1) {
            let place = self.below(bytes.len());
            let end = (place + self.below(40)).min(bytes.len());
            match self.below(9) {
                0 => bytes.truncate(place),
                1 => drop(bytes.drain(..place)),
                2 if !bytes.is_empty() => bytes[place] ^= 1 << self.below(8),
                3 if !bytes.is_empty() => bytes[place] = self.draw.random_range(0..=255),
                4 => drop(bytes.splice(place..end, [])),
                5 => {
                    let copied = bytes[place..end].to_vec();
                    drop(bytes.splice(place..place, copied));
                }
                6 => {
                    let from = self.below(other.len());
                    let to = (from + self.below(200)).min(other.len());
                    drop(bytes.splice(place..end, other.as_bytes()[from..to].iter().copied()));
                }
                7 => self.replace_number(&mut bytes),
                _ => {
                    let absurd = self.pick(ABSURD).as_bytes();
                    drop(bytes.splice(place..end, absurd.iter().copied()));
                }
            }
        }
        String::from_utf8_lossy(&bytes).into_owned()
    }

    fn replace_number(&mut self, bytes: &mut Vec<u8>) {
        let starts: Vec<usize> = (0..bytes.len())
            .filter(|&i| bytes[i].is_ascii_digit() && (i == 0 || !bytes[i - 1].is_ascii_digit()))
            .collect();
        if starts.is_empty() {
            return;
        }
        let start = *self.pick(&starts);
        let end =
            bytes[start..].iter().position(|byte| !byte.is_ascii_digit()).map_or(bytes.len(), |n| start + n);
        let absurd = self.pick(ABSURD).as_bytes();
        drop(bytes.splice(start..end, absurd.iter().copied()));
    }

    /// Changes a JSON value at one to three places, keeping it JSON.
    fn disturb(&mut self, value: &Value, other: &Value) -> Value {
        let mut value = value.clone();
        for _ in 0..=self.below(3) {
            let gift = self.part(other);
            let absurd = *self.pick::<&str>(ABSURD);
            let absurd = serde_json::from_str(absurd).unwrap_or(Value::Null);
            let place = self.place(&mut value);
            match self.below(6) {
                0 => *place = absurd,
                1 => *place = gift,
                2 => self.nudge(place),
                3 => self.shrink(place),
                4 => self.grow(place),
                _ => *place = (0..self.below(140)).fold(gift, |inner, _| json!([inner])),
            }
        }
        value
    }

    fn place<'a>(&mut self, value: &'a mut Value) -> &'a mut Value {
        let len = match value {
            Value::Array(list) => list.len(),
            Value::Object(map) => map.len(),
            _ => 0,
        };
        if len == 0 || self.below(8) == 0 {
            return value;
        }
        let index = self.below(len);
        let next = match value {
            Value::Array(list) => &mut list[index],
            Value::Object(map) => map.values_mut().nth(index).expect("it is in range"),
            _ => unreachable!("it has parts"),
        };
        self.place(next)
    }

    fn part(&mut self, value: &Value) -> Value {
        let mut copy = value.clone();
        self.place(&mut copy).clone()
    }

    fn nudge(&mut self, value: &mut Value) {
        if let Some(number) = value.as_u64() {
            let shift = self.below(64) as u32;
            let delta = 1u64.wrapping_shl(shift);
            *value = json!(if self.below(2) == 0 {
                number.wrapping_add(delta)
            } else {
                number.wrapping_sub(delta)
            });
        } else if let Some(text) = value.as_str() {
            let mut text = text.to_owned();
            text.pop();
            text.push(*self.pick(&['1', '9', 'A', 'Z', '#', ':', '\n', 'é']));
            *value = json!(text);
        }
    }

    fn shrink(&mut self, value: &mut Value) {
        match value {
            Value::Array(list) if !list.is_empty() => drop(list.remove(self.below(list.len()))),
            Value::Object(map) if !map.is_empty() => {
                let key = map.keys().nth(self.below(map.len())).cloned().expect("it is in range");
                map.remove(&key);
            }
            value => *value = Value::Null,
        }
    }

    fn grow(&mut self, value: &mut Value) {
        match value {
            Value::Array(list) if !list.is_empty() => {
                let again = self.pick(list).clone();
                let place = self.below(list.len());
                list.insert(place, again);
            }
            Value::Object(map) => {
                let key = *self.pick::<&str>(&["version", "until", "offset", "node", "zzz", ""]);
                map.insert(key.to_owned(), json!(1));
            }
            value => *value = json!([value.clone(), value.clone()]),
        }
    }
}

#[test]
fn long_sweep_damaged_links() {
    let links: Vec<String> = documents().iter().map(|document| to_fragment(document, names())).collect();
    let mut mutator = Mutator::new(1);
    let mut tally = Tally::default();
    for number in sample(0..INPUTS) {
        let (link, other) = (mutator.pick(&links).clone(), mutator.pick(&links).clone());
        let damaged = mutator.damage(&link, &other);
        let before = ["", "#", "https://example.org/lightcone/#", "  "][number as usize % 4];
        let input = format!("{before}{damaged}");
        tally.take(&input, from_fragment(&input, names()));
    }
    assert!(is_sample() || tally.accepted > INPUTS / 40 && tally.refused > INPUTS / 4, "{tally:?}");
}

#[test]
fn sweep_damaged_files() {
    let files: Vec<String> = documents()
        .iter()
        .flat_map(|document| [to_json(document), serde_json::to_string(&document.scenario).expect("JSON")])
        .collect();
    let mut mutator = Mutator::new(2);
    let mut tally = Tally::default();
    for _ in sample(0..INPUTS) {
        let (file, other) = (mutator.pick(&files).clone(), mutator.pick(&files).clone());
        let input = mutator.damage(&file, &other);
        tally.take(&input, from_json(&input));
    }
    assert!(is_sample() || tally.accepted > INPUTS / 40 && tally.refused > INPUTS / 4, "{tally:?}");
}

#[test]
#[ignore = "heavy"]
fn heavy_well_formed_files_that_make_little_sense() {
    let files: Vec<Value> = documents()
        .iter()
        .flat_map(|document| [to_json(document), serde_json::to_string(&document.scenario).expect("JSON")])
        .map(|text| serde_json::from_str(&text).expect("JSON"))
        .collect();
    let mut mutator = Mutator::new(3);
    let mut tally = Tally::default();
    for _ in 0..INPUTS {
        let (file, other) = (mutator.pick(&files).clone(), mutator.pick(&files).clone());
        let input = mutator.disturb(&file, &other).to_string();
        tally.take(&input, from_json(&input));
    }
    assert!(tally.started > INPUTS / 20 && tally.refused > INPUTS / 10, "{tally:?}");
}

#[test]
#[ignore = "heavy"]
fn heavy_well_packed_links_that_make_little_sense() {
    let files: Vec<Value> =
        documents().iter().map(|document| serde_json::from_str(&to_json(document)).expect("JSON")).collect();
    let mut mutator = Mutator::new(4);
    let mut tally = Tally::default();
    for number in 0..INPUTS {
        let (file, other) = (mutator.pick(&files).clone(), mutator.pick(&files).clone());
        let content = match number % 4 {
            0 => mutator.damage(&file.to_string(), &other.to_string()),
            _ => mutator.disturb(&file, &other).to_string(),
        };
        let mut packed = miniz_oxide::deflate::compress_to_vec(content.as_bytes(), 1);
        if number.is_multiple_of(5) {
            let place = mutator.below(packed.len());
            packed[place] ^= 1 << mutator.below(8);
        }
        let version = [1, 1, 1, 1, 1, 1, 0, 2][mutator.below(8)];
        let input = format!("#{version}~{}", URL_SAFE_NO_PAD.encode(&packed));
        tally.take(&input, from_fragment(&input, names()));
    }
    assert!(tally.started > INPUTS / 20 && tally.refused > INPUTS / 10, "{tally:?}");
}

/// Checks that an accepted log opens as a run, and parses the same when split at `cut`.
fn opens(input: &str, cut: usize) -> Result<(), String> {
    let kind = import::Kind::of(input).ok_or("this is no log")?;
    let whole = import::open(kind, input, None).map_err(|bad| bad.to_string())?;
    let cut = (0..=cut.min(input.len())).rev().find(|&cut| input.is_char_boundary(cut)).unwrap_or(0);
    let mut pieces = import::Reading::new(kind, None);
    let pushed = pieces.push(&input[..cut]).and_then(|()| pieces.push(&input[cut..]));
    let pieces = pushed.and_then(|()| at_once(pieces.finish(&pauses::none))).expect("it is the same file");
    assert_eq!(pieces.len(), whole.len(), "{input:?}");
    for (one, other) in whole.iter().zip(&pieces) {
        assert_eq!(one.trace.events(), other.trace.events(), "{input:?}");
        assert_eq!(one.trace.messages(), other.trace.messages(), "{input:?}");
        let scenario = import::scenario(&one.trace, "damaged").map_err(|bad| bad.to_string())?;
        starts(&scenario)?;
    }
    Ok(())
}

fn starts(scenario: &Scenario) -> Result<(), String> {
    let entry = lightcone_protocols::find(&scenario.protocol).expect("recordings are found");
    let mut session = (entry.start)(scenario.clone()).map_err(|bad| bad.to_string())?;
    session.run_until(scenario.until, LONG_EVENTS);
    write_json(session.as_ref(), scenario.until, &mut std::io::sink()).expect("nothing to fail");
    write_text(session.as_ref(), scenario.until, &mut std::io::sink()).expect("nothing to fail");
    Ok(())
}

#[test]
#[ignore = "heavy"]
fn heavy_logs_of_other_systems() {
    let session = run(&crate::common::default("2pc").expect("2PC"));
    let formats = [Format::ShiViz, Format::Otlp, Format::Chrome, Format::Jsonl];
    let mut logs: Vec<String> =
        formats.iter().map(|&format| export(session.as_ref(), format, Ns::ms(700))).collect();
    logs.push(
        "=== one ===\nA {\"A\": 1}\nasks\n=== two ===\nB {\"B\": 1}\nasks\nA {\"A\": 1, \"B\": 1}\nhears\n"
            .into(),
    );
    logs.push(
        "[{\"type\": \"Send\", \"details\": {\"log\": \"x\", \"id\": \"A\", \"clock\": {\"A\": 1}}}]".into(),
    );
    logs.push(
        "{\"archetypeName\": \"S\", \"self\": \"1\", \"clock\": [[[\"S\", \"1\"], 1]], \"csElements\": []}"
            .into(),
    );
    let mut mutator = Mutator::new(5);
    let mut tally = Tally::default();
    for _ in 0..INPUTS / 4 {
        let (log, other) = (mutator.pick(&logs).clone(), mutator.pick(&logs).clone());
        let input = mutator.damage(&log, &other);
        let cut = mutator.below(input.len());
        match opens(&input, cut) {
            Ok(()) => tally.accepted += 1,
            Err(sentence) => {
                tally.refused += 1;
                assert_sentence(&input, &sentence);
            }
        }
    }
    assert!(tally.accepted > INPUTS / 100 && tally.refused > INPUTS / 100, "{tally:?}");
}

#[test]
fn sweep_recordings_in_links() {
    let log = "A {\"A\": 1}\nasks\nC {\"C\": 1}\nasks\nB {\"A\": 1, \"B\": 1, \"C\": 1}\nhears\nA {\"A\": 2, \"B\": 1, \"C\": 1}\nknows\n";
    let trace = import::open(import::Kind::ShiViz, log, None).expect("a log").remove(0).trace;
    let scenario = import::scenario(&trace, "").expect("a scenario");
    let text = scenario.params["log"].as_str().expect("text").to_owned();
    let mut mutator = Mutator::new(6);
    let mut tally = Tally::default();
    for _ in sample(0..INPUTS) {
        let mut scenario = scenario.clone();
        let input = mutator.damage(&text, "time\n=A\n=B\n0+0 a\n1+5<1 b\n0+7<1,2|2 c\n1+9| d\n");
        scenario.params.insert("log".to_owned(), input.clone().into());
        scenario.nodes = input.lines().filter(|line| line.starts_with('=')).count() as u16;
        match starts(&scenario) {
            Ok(()) => tally.accepted += 1,
            Err(sentence) => {
                tally.refused += 1;
                assert_sentence(&input, &sentence);
            }
        }
    }
    assert!(is_sample() || tally.accepted > INPUTS / 100 && tally.refused > INPUTS / 100, "{tally:?}");
}
