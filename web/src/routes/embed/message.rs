//! Messages between the embedding window and the frame, as documented in docs/reference/frames.md. Uses no browser APIs.
//!
//! An incoming message is an object. Only its `FIELDS` are read, each as a string, number or boolean.

use serde::Serialize;
use serde_json::{Map, Value, json};

use crate::routes::embed::options::{Keys, Theme, colour, named};

pub const VERSION: u32 = 1;
pub const FIELDS: [&str; 9] = [VERSION_FIELD, "type", "id", "step", "src", "use", "theme", "ground", "saved"];
/// The longest text that a field may hold, in characters.
pub const LONGEST: usize = 200_000;

/// The field that identifies a Lightcone message. Its value is the version.
const VERSION_FIELD: &str = "lightcone";
/// The largest accepted step number.
const MAX_STEP_NUMBER: f64 = 1e9;
/// The maximum length of a request id, in characters.
const LONGEST_ID: usize = 100;
/// The maximum number of characters of input that an error quotes.
const MAX_QUOTED_CHARS: usize = 40;

/// A request from the embedding window.
#[derive(Clone, Debug, PartialEq)]
pub enum Request {
    /// Steps count from 1.
    GoTo(usize),
    Next,
    Previous,
    Load(String),
    Play,
    Pause,
    State,
    Figure,
    Save,
    Restore(String),
    Keys(Keys),
    Theme(Theme, Option<String>),
}

/// An incoming message that has the `lightcone` field. It may still be invalid.
#[derive(Clone, Debug, PartialEq)]
pub struct HostMessage {
    /// An id chosen by the sender, and echoed in replies.
    pub id: Option<Value>,
    /// The message's `type` field, or empty.
    pub of: String,
    pub request: Result<Request, String>,
}

/// Reads a message by its fields. Returns `None` for foreign messages.
pub fn read(fields: &Map<String, Value>) -> Option<HostMessage> {
    let version = fields.get(VERSION_FIELD)?;
    let of = truncate_for_quote(fields.get("type").and_then(Value::as_str).unwrap_or_default());
    let id = fields.get("id").filter(|id| match id {
        Value::String(text) => text.chars().count() <= LONGEST_ID,
        other => other.is_number(),
    });
    let request = if version.as_f64() == Some(f64::from(VERSION)) {
        request(fields)
    } else {
        Err(format!("This frame uses message version {VERSION}: `{VERSION_FIELD}` must be {VERSION}."))
    };
    Some(HostMessage { id: id.cloned(), of, request })
}

fn request(fields: &Map<String, Value>) -> Result<Request, String> {
    let text = |name: &str| match fields.get(name) {
        Some(Value::String(text)) if text.chars().count() <= LONGEST => Ok(text.as_str()),
        Some(Value::String(_)) => Err(format!("`{name}` is longer than {LONGEST} characters.")),
        _ => Err(format!("`{name}` is missing or is not a string.")),
    };
    Ok(match text("type")? {
        "goto" => {
            let step = fields.get("step").and_then(Value::as_f64);
            let step = step.filter(|step| (1.0..=MAX_STEP_NUMBER).contains(step) && step.fract() == 0.0);
            Request::GoTo(step.ok_or("`step` must be a whole number, 1 or greater.")? as usize)
        }
        "next" => Request::Next,
        "previous" => Request::Previous,
        "load" => Request::Load(text("src")?.to_owned()),
        "play" => Request::Play,
        "pause" => Request::Pause,
        "state" => Request::State,
        "figure" => Request::Figure,
        "save" => Request::Save,
        "restore" => Request::Restore(text("saved")?.to_owned()),
        "keys" => Request::Keys(one_of("use", &Keys::ALL, text("use")?)?),
        "theme" => {
            let ground = fields.get("ground").and_then(Value::as_str).and_then(colour);
            Request::Theme(one_of("theme", &Theme::ALL, text("theme")?)?, ground)
        }
        other => return Err(format!("There is no message “{}”.", truncate_for_quote(other))),
    })
}

fn one_of<T: Copy>(name: &str, all: &[(&str, T)], given: &str) -> Result<T, String> {
    let known = || all.iter().map(|(known, _)| *known).collect::<Vec<_>>().join(", ");
    named(all, given).ok_or_else(|| format!("`{name}` has to be one of these: {}.", known()))
}

fn truncate_for_quote(text: &str) -> String {
    text.chars().take(MAX_QUOTED_CHARS).collect()
}

/// A message to the embedding window.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(tag = "type", rename_all = "lowercase")]
pub enum Notice {
    /// The content has rendered for the first time.
    Ready { step: usize, steps: usize, title: String, version: &'static str },
    /// Sent when the step changes, and in reply to any request to change it.
    StepChanged { step: usize, steps: usize },
    /// `at` is the playhead in ns.
    State { step: usize, steps: usize, title: String, playing: bool, at: String },
    /// The reader has begun or ended a what-if.
    WhatIf { on: bool },
    /// A static picture for printing.
    Figure { svg: String },
    /// The text for `Request::Restore`.
    Saved { saved: String },
    /// A key press that the frame does not handle.
    #[serde(rename_all = "camelCase")]
    Key {
        key: String,
        code: String,
        shift_key: bool,
        ctrl_key: bool,
        alt_key: bool,
        meta_key: bool,
        repeat: bool,
    },
    /// The preferred height at the current width, in px.
    Resize { width: u32, height: u32 },
    /// `of` is the type of the request that failed.
    Error { text: String, of: String },
}

impl Notice {
    pub fn message(&self, id: Option<&Value>) -> Value {
        let mut message = json!(self);
        message[VERSION_FIELD] = Value::from(VERSION);
        if let Some(id) = id {
            message["id"] = id.clone();
        }
        message
    }
}

#[cfg(test)]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test;

    use super::*;

    fn letter(message: Value) -> Option<HostMessage> {
        read(message.as_object().unwrap())
    }

    fn request_of(mut message: Value) -> Result<Request, String> {
        message[VERSION_FIELD] = Value::from(VERSION);
        letter(message).unwrap().request
    }

    #[wasm_bindgen_test(unsupported = test)]
    fn each_request_is_understood() {
        assert_eq!(request_of(json!({ "type": "goto", "step": 3 })), Ok(Request::GoTo(3)));
        assert_eq!(request_of(json!({ "type": "goto", "step": 3.0 })), Ok(Request::GoTo(3)));
        assert_eq!(
            request_of(json!({ "type": "load", "src": "raft" })),
            Ok(Request::Load("raft".to_owned()))
        );
        assert_eq!(request_of(json!({ "type": "keys", "use": "none" })), Ok(Request::Keys(Keys::None)));
        assert_eq!(
            request_of(json!({ "type": "theme", "theme": "dark" })),
            Ok(Request::Theme(Theme::Dark, None))
        );
        let navy = json!({ "type": "theme", "theme": "dark", "ground": "#001f3f" });
        assert_eq!(request_of(navy), Ok(Request::Theme(Theme::Dark, Some("#001f3f".to_owned()))));
        let plain = [
            ("next", Request::Next),
            ("previous", Request::Previous),
            ("play", Request::Play),
            ("pause", Request::Pause),
            ("state", Request::State),
            ("figure", Request::Figure),
        ];
        for (name, request) in plain {
            assert_eq!(request_of(json!({ "type": name, "more": ["nobody looks at this"] })), Ok(request));
        }
    }

    #[wasm_bindgen_test(unsupported = test)]
    fn what_is_not_ours_is_nothing_and_what_claims_to_be_is_told_what_is_wrong() {
        assert_eq!(letter(json!({ "type": "goto", "step": 3 })), None);
        for step in [json!(0), json!(-1), json!(1.5), json!("3"), json!(null), json!(1e300), json!([3])] {
            assert!(request_of(json!({ "type": "goto", "step": step })).unwrap_err().contains("`step`"));
        }
        assert!(request_of(json!({ "type": "dance" })).unwrap_err().contains("dance"));
        assert!(request_of(json!({ "step": 3 })).unwrap_err().contains("`type`"));
        assert!(
            request_of(json!({ "type": "theme", "theme": "mauve" })).unwrap_err().contains("light, dark")
        );
        assert!(request_of(json!({ "type": "load", "src": "x".repeat(LONGEST + 1) })).is_err());
        let later = letter(json!({ "lightcone": 2, "type": "next", "id": "a" })).unwrap();
        assert!(later.request.unwrap_err().contains("version 1"));
        assert_eq!(later.id, Some(json!("a")));
    }

    #[wasm_bindgen_test(unsupported = test)]
    fn an_answer_bears_the_id_of_its_question() {
        let notice = Notice::StepChanged { step: 2, steps: 5 };
        let message = json!({ "lightcone": 1, "type": "stepchanged", "step": 2, "steps": 5 });
        assert_eq!(notice.message(None), message);
        assert_eq!(notice.message(Some(&json!(7)))["id"], 7);
        let endless = letter(json!({ "lightcone": 1, "type": "next", "id": "x".repeat(101) })).unwrap();
        assert_eq!(endless.id, None);
    }

    struct Chance(u64);

    impl Chance {
        fn below(&mut self, bound: u64) -> usize {
            self.0 = self.0.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
            ((self.0 >> 33) % bound) as usize
        }

        fn value(&mut self, depth: u64) -> Value {
            const WORDS: [&str; 14] = [
                "goto",
                "next",
                "load",
                "keys",
                "theme",
                "none",
                "dark",
                "",
                "1",
                "<img src=x onerror=alert(1)>",
                "javascript:alert(1)",
                "\u{0}\u{202e}",
                "__proto__",
                "raft?nodes=99999999999",
            ];
            match self.below(if depth > 2 { 6 } else { 8 }) {
                0 => Value::Null,
                1 => Value::from(self.below(2) == 0),
                2 => Value::from(self.below(4)),
                3 => Value::from([-0.0, 1e308, -1.0, 0.5, 9_007_199_254_740_993.0][self.below(5)]),
                4 | 5 => Value::from(WORDS[self.below(14)].repeat(1 + self.below(3) * self.below(9))),
                6 => (0..self.below(4)).map(|_| self.value(depth + 1)).collect(),
                _ => Value::Object(self.fields(depth + 1)),
            }
        }

        fn fields(&mut self, depth: u64) -> Map<String, Value> {
            let some = |chance: &mut Chance| FIELDS[chance.below(FIELDS.len() as u64)].to_owned();
            (0..self.below(8)).map(|_| (some(self), self.value(depth))).collect()
        }
    }

    #[wasm_bindgen_test(unsupported = test)]
    fn a_hundred_thousand_random_messages_do_nothing_or_what_they_may() {
        let mut chance = Chance(7);
        let (mut ours, mut understood) = (0, 0);
        for _ in 0..100_000 {
            let mut fields = chance.fields(0);
            if chance.below(2) == 0 {
                let of = ["goto", "next", "load", "keys", "theme"][chance.below(5)];
                fields.insert(VERSION_FIELD.to_owned(), Value::from(1));
                fields.insert("type".to_owned(), Value::from(of));
            }
            let Some(letter) = read(&fields) else {
                assert!(!fields.contains_key(VERSION_FIELD));
                continue;
            };
            ours += 1;
            assert!(letter.of.chars().count() <= MAX_QUOTED_CHARS);
            match letter.request {
                Ok(Request::GoTo(step)) => assert!(step >= 1 && step as f64 <= MAX_STEP_NUMBER),
                Ok(_) => {}
                Err(why) => {
                    assert!(why.ends_with('.') && why.len() < 400, "{why}");
                    continue;
                }
            }
            understood += 1;
        }
        assert!(ours > 50_000 && understood > 1_000, "{ours}, {understood}");
    }
}
