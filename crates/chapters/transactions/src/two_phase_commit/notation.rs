//! Reads a log as exams write it: `yes t1, commit t1`, `<ready T>` or `VOTE_COMMIT; GLOBAL_ABORT`.

use lightcone_building_blocks::commit::Decision;
use lightcone_sim::NodeId;
use lightcone_sim::protocol::given::{EARLIER_CALL, expected, is_none};

use super::COORDINATOR;
use super::messages::{Record, Txn};

const TXN_MAX: u64 = 100;

/// Names of several words. Spaces, hyphens or underscores may join the words.
const PHRASES: [&str; 11] = [
    "start 2pc",
    "vote request",
    "vote req",
    "vote yes",
    "vote commit",
    "vote no",
    "vote abort",
    "global commit",
    "global abort",
    "end of transaction",
    "pre commit",
];

pub(super) fn read_log(server: NodeId, text: &str) -> Result<Vec<Record>, String> {
    let mut log: Vec<(String, Record)> = Vec::new();
    for (name, txn) in named_records(text)? {
        let Some(record) = record(server, &name, txn)? else { continue };
        match log.iter().rfind(|(_, last)| last.txn() == txn) {
            // Some books have two records for one of ours, such as `no` and then `abort`.
            Some((last_name, last)) if *last == record && *last_name != name => continue,
            last => check_order(last.map(|&(_, last)| last), record)?,
        }
        log.push((name, record));
    }
    Ok(log.into_iter().map(|(_, record)| record).collect())
}

/// Each record's name and transaction. In a log that begins with a transaction, those stand before the names.
fn named_records(text: &str) -> Result<Vec<(String, Txn)>, String> {
    let text = if is_none(text) { String::new() } else { text.to_lowercase() };
    // With a space, `begin commit` is two records.
    let text = text.replace('_', "-").replace("begin-commit", "begin").replace('-', " ");
    let text = PHRASES.iter().fold(text, |text, phrase| text.replace(phrase, &phrase.replace(' ', "-")));
    let is_separator = |c: char| c.is_whitespace() || ",;:.|()[]<>⟨⟩→".contains(c);
    let mut words = text.split(is_separator).filter(|word| !word.is_empty()).peekable();

    let is_txn = |word: &&str| word.starts_with(|c: char| c == 't' || c.is_ascii_digit());
    let is_txn_first = words.peek().is_some_and(is_txn);
    let mut records = Vec::new();
    let mut txn = Txn(1);
    while let Some(mut name) = words.next() {
        if !is_txn_first {
            txn = words.next_if(is_txn).map_or(Ok(Txn(1)), read_txn)?;
        } else if is_txn(&name) {
            txn = read_txn(name)?;
            name = words.next().ok_or_else(|| format!("expected a record after {txn}"))?;
        }
        records.push((name.to_owned(), txn));
    }
    Ok(records)
}

fn read_txn(word: &str) -> Result<Txn, String> {
    let digits = ["txn", "tx", "t"].iter().find_map(|prefix| word.strip_prefix(prefix)).unwrap_or(word);
    let number = if digits.is_empty() { Some(1) } else { digits.parse::<u64>().ok() };
    let txn = number.filter(|number| (1..=TXN_MAX).contains(number)).map(Txn);
    txn.ok_or_else(|| expected(&format!("a transaction from t1 to t{TXN_MAX}"), word))
}

/// `None` for a record that only says that work has begun. This protocol logs nothing then.
fn record(server: NodeId, name: &str, txn: Txn) -> Result<Option<Record>, String> {
    Ok(Some(match (name, server == COORDINATOR) {
        ("init", _) | ("begin" | "start", false) => return Ok(None),
        ("start-2pc" | "start2pc" | "start" | "begin", true)
        | ("prepare" | "vote-request" | "vote-req" | "wait", true) => Record::Start { txn, op: EARLIER_CALL },
        ("yes" | "prepare" | "prepared" | "ready" | "vote-yes" | "vote-commit", false) => Record::Yes { txn },
        ("commit" | "committed" | "global-commit", _) => Record::Decided { txn, decision: Decision::Commit },
        ("abort" | "aborted" | "global-abort" | "rollback", _) | ("no" | "vote-no" | "vote-abort", false) => {
            Record::Decided { txn, decision: Decision::Abort }
        }
        ("end" | "done" | "complete" | "end-of-transaction", true) => Record::End { txn },
        (_, true) => return Err(expected("a coordinator's record: start-2pc, commit, abort or end", name)),
        (_, false) => {
            return Err(expected("a participant's record: yes (or prepare), commit or abort", name));
        }
    }))
}

fn check_order(last: Option<Record>, record: Record) -> Result<(), String> {
    let is_decided = matches!(last, Some(Record::Decided { .. } | Record::End { .. }));
    if matches!(record, Record::End { .. }) && !is_decided {
        return Err(format!("{record} must follow a decision: it says that all have acknowledged one"));
    }

    let Some(last) = last else { return Ok(()) };
    let why = match (last, record) {
        _ if last == record => "a record is written once",
        (Record::End { .. }, _) => "the transaction is over",
        (Record::Decided { .. }, Record::Decided { .. }) => "a decision is never reversed",
        (_, Record::Start { .. } | Record::Yes { .. }) => "voting comes before the decision",
        _ => return Ok(()),
    };
    Err(format!("{record} cannot follow {last}: {why}"))
}
