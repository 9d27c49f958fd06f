//! The readable form of a link: a protocol name, and the differences from its default scenario.

use lightcone_sim::Scenario;
use lightcone_sim::order::Key;
use lightcone_sim::pauses::Pause;
use lightcone_sim::recorded::SKETCH;
use lightcone_sim::validate::MAX_SERVERS;
use lightcone_sim::{Ns, ProtocolEntry, sorted};
use serde_json::Value;

use super::{BadLink, Document, LATEST_VERSION, Names, is_quiet, moves, quiet, version_of};
use crate::checksum::Seal;
use crate::text::{decode, exact_time, excerpt, push_encoded};

const PARAM_PREFIX: &str = "p.";
const VIEW_PREFIX: &str = "view.";

/// Writes a readable link, or `None` for an unknown protocol. Differences that a link cannot express are lost, so the
/// caller must check the round trip.
pub(super) fn write(document: &Document, names: &dyn Names) -> Option<String> {
    let scenario = &document.scenario;
    let usual_nodes = names.scenario(&scenario.protocol, None)?.nodes;
    let usual = names.scenario(&scenario.protocol, Some(scenario.nodes))?;
    let mut link = Writer::new(&scenario.protocol);
    if is_quiet(scenario) {
        link.flag(if scenario.has_moves() { "tidy" } else { "quiet" });
    }
    link.pair_unless(scenario.nodes == usual_nodes, "nodes", || scenario.nodes.to_string());
    link.pair_unless(scenario.seed == usual.seed, "seed", || scenario.seed.to_string());
    link.pair_unless(scenario.until == usual.until || scenario.features().ends_for_reader, "until", || {
        exact_time(scenario.until)
    });
    let usual_params = usual.stored_params();
    for (name, value) in &(Scenario { moves: None, ..scenario.clone() }).stored_params() {
        link.pair_unless(usual_params.get(name) == Some(value), &format!("{PARAM_PREFIX}{name}"), || {
            param_text(value)
        });
    }
    if let Some(playhead) = document.playhead {
        link.pair("t", &moment_text(playhead));
    }
    for (name, value) in &document.view {
        link.pair(&format!("{VIEW_PREFIX}{name}"), &json_text(value, is_json));
    }
    if document.quiz {
        link.flag("quiz");
    }
    if let Some(seal) = &document.sealed {
        link.pair("v", &version_of(document).to_string());
        let (hash, trail) = seal.link_parts();
        link.pair("h", &hash);
        link.pair("trail", &trail);
        link.pair_unless(document.playhead == Some(seal.at), "at", || moment_text(seal.at));
    }
    Some(link.link)
}

struct Writer {
    link: String,
    sign: char,
}

impl Writer {
    fn new(name: &str) -> Writer {
        let mut link = String::new();
        push_encoded(&mut link, name);
        Writer { link, sign: '?' }
    }

    fn flag(&mut self, key: &str) {
        self.link.push(self.sign);
        self.sign = '&';
        push_encoded(&mut self.link, key);
    }

    fn pair(&mut self, key: &str, value: &str) {
        self.flag(key);
        self.link.push('=');
        push_encoded(&mut self.link, value);
    }

    fn pair_unless(&mut self, usual: bool, key: &str, value: impl FnOnce() -> String) {
        if !usual {
            self.pair(key, &value());
        }
    }
}

pub(super) async fn read(fragment: &str, names: &dyn Names, pause: Pause<'_>) -> Result<Document, BadLink> {
    let (name, query) = fragment.split_once('?').unwrap_or((fragment, ""));
    let mut pairs = pairs(query)?;
    // Check the version first, since a newer format may give the other keys different meanings.
    value_of(&pairs, "v").map_or(Ok(()), check_version)?;
    if name.is_empty() {
        return Err(BadLink::NotALink("this link names nothing to open; `#raft` would open Raft".to_owned()));
    }
    let name = decode(name).ok_or_else(|| damaged(name))?;
    let nodes = value_of(&pairs, "nodes").map(server_count).transpose()?;
    let is_tidy = value_of(&pairs, "tidy").is_some();
    let mut document = match take_moves(&name, &mut pairs, names)? {
        Some(text) => moves::read(&text, &names.protocols(), pause).await?,
        None => names.scenario(&name, nodes).ok_or(BadLink::UnknownName(name))?.into(),
    };

    let mut seal = SealParts::default();
    for (key, value) in pairs {
        apply_link_pair(&mut document, &mut seal, &key, value)?;
    }
    names.fit(&mut document.scenario);
    if is_tidy {
        document.scenario = moves::tidy(document.scenario, &names.protocols())?;
    }
    document.sealed = seal.together(document.playhead)?;
    Ok(document)
}

/// Writes a link again, with the public copy of its moves or its sketch. `None` if it has no such text.
pub(super) fn with_public_text(fragment: &str, registry: &[ProtocolEntry]) -> Option<String> {
    let (name, query) = fragment.split_once('?')?;
    let name = decode(name).filter(|name| name == "moves" || name == SKETCH)?;

    let mut link = Writer::new(&name);
    for (key, value) in pairs(query).unwrap_or_default() {
        let value = match key.as_str() {
            _ if holds_moves(&name, &key, &value, registry) => lightcone_moves::public_text(&value, registry),
            "p.text" => {
                let text = param_value(value);
                param_text(&lightcone_sketch::public_text(text.as_str().unwrap_or_default()).into())
            }
            _ => value,
        };
        if value.is_empty() { link.flag(&key) } else { link.pair(&key, &value) }
    }
    Some(link.link)
}

/// Whether a link's pair is a text of moves. A sketch link may hold moves too, because the custom element in
/// `web/embed/lightcone.js` passes any text inside it as a sketch.
fn holds_moves(name: &str, key: &str, value: &str, registry: &[ProtocolEntry]) -> bool {
    match (name, key) {
        ("moves", "text") => true,
        (SKETCH, "p.text") => lightcone_moves::is_moves("", value, registry),
        _ => false,
    }
}

/// Removes a link's text of moves from `pairs` and returns it, if there is one.
fn take_moves(
    name: &str,
    pairs: &mut Vec<(String, String)>,
    names: &dyn Names,
) -> Result<Option<String>, BadLink> {
    let registry = names.protocols();
    let is_text = |(key, text): &(String, String)| holds_moves(name, key, text, &registry);
    let Some(index) = pairs.iter().position(is_text) else { return Ok(None) };
    let (_, text) = pairs.remove(index);

    let is_setting = |key: &str| {
        key.starts_with(PARAM_PREFIX) || ["nodes", "seed", "until", "quiet", "tidy"].contains(&key)
    };
    match pairs.iter().find(|(key, _)| is_setting(key)) {
        Some((key, _)) => Err(BadLink::Damaged(format!(
            "`{}` does not go with moves: their first line has the settings",
            excerpt(key)
        ))),
        None => Ok(Some(text)),
    }
}

/// Keys and values of a query, decoded; a key without `=` has an empty value. No key may come twice.
fn pairs(query: &str) -> Result<Vec<(String, String)>, BadLink> {
    let pairs: Vec<(String, String)> = query
        .split('&')
        .filter(|pair| !pair.is_empty())
        .map(|pair| {
            let (key, value) = pair.split_once('=').unwrap_or((pair, ""));
            let key = decode(key).ok_or_else(|| damaged(key))?;
            let value = decode(value).ok_or_else(|| damaged(value))?;
            let is_text = matches!(key.as_str(), "text" | "p.text");
            Ok((key, if is_text { lightcone_decode::without_bom(&value).to_owned() } else { value }))
        })
        .collect::<Result<_, BadLink>>()?;
    let mut keys: Vec<&str> = pairs.iter().map(|(key, _)| key.as_str()).collect();
    sorted::sort(&mut keys);
    match keys.windows(2).find(|keys| keys[0] == keys[1]) {
        Some(twice) => Err(BadLink::Damaged(format!("this link says `{}` twice", excerpt(twice[0])))),
        None => Ok(pairs),
    }
}

fn value_of<'a>(pairs: &'a [(String, String)], wanted: &str) -> Option<&'a str> {
    pairs.iter().find(|(key, _)| key == wanted).map(|(_, value)| value.as_str())
}

fn server_count(text: &str) -> Result<u16, BadLink> {
    let count = text.parse().ok().filter(|count| (1..=MAX_SERVERS).contains(count));
    count.ok_or_else(|| bad_value_error("nodes", text, &format!("a whole number from 1 to {MAX_SERVERS}")))
}

fn check_version(text: &str) -> Result<(), BadLink> {
    let digits = !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit());
    match text.parse::<u64>().unwrap_or(if digits { u64::MAX } else { 0 }) {
        0 => Err(bad_value_error("v", text, "a format's version, such as 1")),
        version if version > u64::from(LATEST_VERSION) => Err(BadLink::Newer(version)),
        _ => Ok(()),
    }
}

#[derive(Default)]
struct SealParts {
    hash: Option<String>,
    trail: Option<String>,
    at: Option<Key>,
}

impl SealParts {
    fn together(self, playhead: Option<Key>) -> Result<Option<Seal>, BadLink> {
        let Some(hash) = self.hash else { return Ok(None) };
        let sealed = self
            .at
            .or(playhead)
            .and_then(|at| Seal::from_link_parts(at, &hash, &self.trail.unwrap_or_default()));
        let why = "the hash of the run in this link (`h`, `trail`, `at`) is damaged; without those keys the link opens";
        sealed.map(Some).ok_or_else(|| BadLink::Damaged(why.to_owned()))
    }
}

fn apply_link_pair(
    document: &mut Document,
    seal: &mut SealParts,
    key: &str,
    value: String,
) -> Result<(), BadLink> {
    let scenario = &mut document.scenario;
    if let Some(name) = key.strip_prefix(PARAM_PREFIX) {
        let stored = scenario.set_stored_param(name, param_value(value));
        return stored.map_err(|bad| BadLink::Damaged(crate::text::one_line(&bad.0)));
    }
    if let Some(name) = key.strip_prefix(VIEW_PREFIX) {
        document.view.insert(name.to_owned(), json_value(value));
        return Ok(());
    }
    match key {
        "seed" => {
            scenario.seed =
                value.parse().map_err(|_| bad_value_error(key, &value, "a whole number below 2^64"))?
        }
        "until" => {
            scenario.until =
                value.parse::<Ns>().map_err(|_| bad_value_error(key, &value, "a time, such as 20s"))?
        }
        "t" => document.playhead = Some(moment(key, &value)?),
        "quiz" if value.is_empty() => document.quiz = true,
        "quiet" if value.is_empty() => *scenario = quiet(scenario.clone()),
        "tidy" if value.is_empty() => {}
        "quiz" | "quiet" | "tidy" => {
            return Err(bad_value_error(key, &value, &format!("allowed: write `{key}` without a value")));
        }
        // Already handled in `read`.
        "v" | "nodes" => {}
        "h" => seal.hash = Some(value),
        "trail" => seal.trail = Some(value),
        "at" => seal.at = Some(moment(key, &value)?),
        _ => {
            let known = "nodes, seed, until, t, quiz, quiet, tidy, p.… (parameters) and view.…";
            return Err(BadLink::Damaged(format!(
                "a link cannot say `{}`; it can say {known}",
                excerpt(key)
            )));
        }
    }
    Ok(())
}

fn moment(key: &str, value: &str) -> Result<Key, BadLink> {
    value
        .parse::<Key>()
        .or_else(|_| value.parse().map(Key::end_of))
        .map_err(|_| bad_value_error(key, value, "a moment, such as 2.31s"))
}

fn moment_text(key: Key) -> String {
    if key == Key::end_of(key.at) { exact_time(key.at) } else { key.to_string() }
}

/// Formats a parameter. Multiples of 1,000,000 are written as durations, since most parameters are times in ns.
fn param_text(value: &Value) -> String {
    match value.as_u64() {
        Some(ns) if ns > 0 && ns.is_multiple_of(1_000_000) => exact_time(Ns(ns)),
        _ => json_text(value, |text| is_json(text) || parse_time(text).is_some()),
    }
}

fn param_value(text: String) -> Value {
    parse_time(&text).map_or_else(|| json_value(text), |ns| Value::from(ns.0))
}

fn parse_time(text: &str) -> Option<Ns> {
    text.ends_with('s').then(|| text.parse().ok()).flatten()
}

/// Formats a value as JSON. Strings are left unquoted unless they would parse as another type.
fn json_text(value: &Value, reads_otherwise: fn(&str) -> bool) -> String {
    match value {
        Value::String(text) if !reads_otherwise(text) => text.clone(),
        _ => value.to_string(),
    }
}

fn json_value(text: String) -> Value {
    serde_json::from_str(&text).unwrap_or(Value::String(text))
}

fn is_json(text: &str) -> bool {
    serde_json::from_str::<Value>(text).is_ok()
}

fn damaged(part: &str) -> BadLink {
    BadLink::Damaged(format!("`{}` is no properly encoded part of a link", excerpt(part)))
}

fn bad_value_error(key: &str, value: &str, wanted: &str) -> BadLink {
    BadLink::Damaged(format!("`{key}={}` is not {wanted}", excerpt(value)))
}
