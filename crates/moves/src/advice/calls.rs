//! Guesses the call in a free sentence, from the protocol's examples.

use lightcone_sim::NodeId;

use super::sentence::Sentence;
use crate::play::Player;
use crate::text::{is_one_of, stem};

/// Verbs that people use for a call, each with the verbs that protocols have for it, likeliest first.
pub(super) const VERBS: [(&str, &str); 8] = [
    (
        "read get consume fetch query look lookup check load poll what",
        "get read load count look find who time",
    ),
    (
        "write put set store update create insert save assign overwrite",
        "put write store update send add propose",
    ),
    ("produce publish enqueue append", "send append put add"),
    ("transaction transact commit begin txn checkout prepare", "run txn book commit propose"),
    ("acquire lock enter critical want grab obtain", "enter lock write"),
    ("release unlock leave exit", "unlock"),
    ("delete remove", "remove delete"),
    ("propose suggest request submit send ask call issue start initiate tell say broadcast post", ""),
];

/// Words that are neither a key nor a value.
const SMALL_WORDS: &str = "a an the to at on from of for and with by in into it its their is are value key new old own \
    again also both too then now later meanwhile concurrently client server request command operation entry record \
    message register variable database databse storage cluster system same first second another next | = := \
    but instead only ballot number round";

/// The calls that the sentence may mean, likeliest first, without their nodes.
fn ops(player: &Player<'_>, sentence: &Sentence) -> Vec<String> {
    let language = player.language();
    let examples = language.entry.info.ops;
    let verb_of = |op: &'static str| op.split(' ').next().unwrap_or(op);
    let words: Vec<String> = sentence.words().map(str::to_ascii_lowercase).collect();

    // The last verb is the most telling one, as in "c1 sends a read request". General ones such as "send" come last.
    let mut wanted: Vec<&str> = Vec::new();
    let is_general = |word: &&String| is_one_of(word, VERBS[VERBS.len() - 1].0);
    let (general, telling): (Vec<&String>, Vec<&String>) = words.iter().partition(is_general);
    for word in telling.into_iter().chain(general) {
        wanted.extend(examples.iter().map(|op| verb_of(op)).filter(|verb| stem(verb) == stem(word)));
        wanted.extend(
            VERBS.iter().filter(|(typed, _)| is_one_of(word, typed)).flat_map(|(_, own)| own.split(' ')),
        );
    }
    let fitting = wanted.iter().filter_map(|verb| examples.iter().find(|op| verb_of(op) == *verb));
    let reads = wanted.first() == Some(&"get");
    let releases = wanted.first() == Some(&"unlock");

    let is_verb = |word: &str| {
        VERBS.iter().any(|(typed, _)| is_one_of(word, typed))
            || examples.iter().any(|op| stem(verb_of(op)) == stem(word))
    };
    let is_content = |word: &&str| {
        let lower = word.to_ascii_lowercase();
        !is_verb(&lower) && !SMALL_WORDS.split(' ').any(|small| small == lower)
    };
    let text = sentence.words().collect::<Vec<_>>().join(" ").replace(" = ", "=").replace(" := ", "=");
    let pair = text.split(' ').find_map(|word| word.split_once('=')).map(|(key, value)| vec![key, value]);
    let values: Vec<&str> =
        pair.unwrap_or_else(|| text.split(' ').filter(|it| !it.is_empty()).filter(is_content).collect());

    let mut all = Vec::new();
    if language.takes_any_text() {
        all.extend((!values.is_empty()).then(|| values.join(" ")));
    } else if examples.iter().any(|op| op.starts_with("txn ")) {
        all.extend(transaction(&words, &values, reads));
    }
    // A call without values is no guess for a sentence that has a number, such as a payment in a bank's snapshot.
    let has_number = text.contains(|c: char| c.is_ascii_digit()) && !text.contains('=');
    let deletes = wanted.first() == Some(&"remove");
    let fallback = examples.first().filter(|op| !reads && !deletes && (op.contains(' ') || !has_number));
    for example in fitting.chain(fallback).take_while(|op| !releases || **op == "unlock") {
        all.extend(filled(player, example, &values));
    }
    all
}

/// A transaction of one read, write or transfer.
fn transaction(words: &[String], values: &[&str], reads: bool) -> Option<String> {
    let number = values.iter().map(|it| it.trim_matches(['$', '€'])).find(|it| it.parse::<i64>().is_ok());
    let is_key = |it: &&&str| it.starts_with(char::is_alphabetic) && !is_one_of(it, "transfer move balance");
    let keys: Vec<String> =
        values.iter().filter(is_key).map(|it| it.trim_end_matches("'s").to_ascii_lowercase()).collect();
    match (&keys[..], number) {
        ([from, to, ..], Some(amount)) if words.iter().any(|it| is_one_of(it, "transfer move send pay")) => {
            Some(format!("transfer {amount} from {from} to {to}"))
        }
        ([_, ..], None) if reads => {
            Some(keys.iter().map(|key| format!("read {key}")).collect::<Vec<_>>().join(", "))
        }
        ([key, ..], Some(value)) => Some(format!("write {key}={value}")),
        _ => None,
    }
}

/// An example call with the typed values in place of its own, and then the example itself.
fn filled(player: &Player<'_>, example: &str, values: &[&str]) -> Vec<String> {
    let language = player.language();
    let mut own: Vec<&str> = example.split(' ').collect();
    let places = own.len() - 1;

    // Without a key, take that of the last call.
    let last = player.made.iter().rev().find_map(|made| match &made.own.deed {
        crate::model::Deed::Call { op, .. } if op.starts_with("put ") || op.starts_with("get ") => {
            op.split(' ').nth(1)
        }
        _ => None,
    });
    if let Some(key) = last.filter(|_| places > 0 && ["put", "get"].contains(&own[0])) {
        own[1] = key;
    }

    let plain: Vec<&str> = values.iter().map(|it| it.trim_matches(['$', '€', '\''])).collect();
    let joined = plain.join("=");
    let typed = match plain.len() {
        2 if places == 1 && own[0] != "get" && plain[1].starts_with(char::is_numeric) => {
            vec![joined.as_str()]
        }
        count => plain[..count.min(places)].to_vec(),
    };
    let with = |typed: &[&str]| [&own[..own.len() - typed.len()], typed].concat().join(" ");
    let shorter = typed.get(1..).unwrap_or_default();
    let calls = [with(&typed), with(shorter), with(&[])]
        .into_iter()
        .filter(|op| (language.entry.check_op)(op).is_ok());
    calls.take(1).map(|op| language.entry.spoken_call(&op)).collect()
}

/// The lines for the call in a sentence.
pub(super) fn lines(player: &Player<'_>, sentence: &Sentence) -> Vec<String> {
    let language = player.language();
    let nodes: Vec<NodeId> = sentence.groups().flatten().copied().collect();
    let client = nodes.iter().find(|it| it.is_client()).map(|&it| language.name(it));
    let mut servers = sentence.groups().filter(|it| !it[0].is_client());
    let first = servers.next().unwrap_or_default();
    let second = servers.next();

    let place = |server: Option<&NodeId>| match (server.map(|&it| language.name(it)), &client) {
        (Some(server), Some(client)) => format!(" at {server} by {client}"),
        (Some(server), None) => format!(" at {server}"),
        (None, Some(client)) => format!(" by {client}"),
        (None, None) => format!(" at {}", player.leader().map(|it| language.name(it)).unwrap_or_default()),
    };
    let with_reach = |op: &str, at: Option<&NodeId>, reach: &[NodeId]| {
        let names = if reach.is_empty() { "nobody".to_owned() } else { language.names(reach) };
        format!("{op}{}, reaching {names}", place(at))
    };
    let is_reach = |nodes| {
        let after = if sentence.find("only just").is_some() {
            "only just reaches reach to"
        } else {
            "reaches reaching"
        };
        sentence.nodes_after(after) == Some(nodes)
    };
    let lines = |op: String| match (first, second) {
        (_, Some(reach)) if is_reach(reach) || sentence.nodes_after("to") == Some(reach) => {
            vec![with_reach(&op, first.first(), reach)]
        }
        // Either the client asks these servers itself, or the first of them asks the others.
        ([called, others @ ..], _) if is_reach(first) || client.is_some() && !others.is_empty() => {
            let direct = client.as_ref().map(|_| with_reach(&op, None, first));
            direct.into_iter().chain([with_reach(&op, Some(called), others)]).collect()
        }
        ([_, _, ..], _) => {
            let calls: Vec<String> =
                first.iter().map(|server| format!("{op}{}", place(Some(server)))).collect();
            vec![format!("{}; {} at once", calls[0], calls[1..].join(" at once; "))]
        }
        _ => vec![format!("{op}{}", place(first.first()))],
    };
    let mut lines: Vec<String> = ops(player, sentence).into_iter().flat_map(lines).collect();
    // Where no call releases a lock, its holder does that after a while.
    lines.extend(sentence.find("release unlock leave exit").map(|_| "time passes".to_owned()));
    lines
}
