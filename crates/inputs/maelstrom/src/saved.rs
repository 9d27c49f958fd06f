//! Saves and loads a run's `Record` as gzipped JSON, `[version, record]`, so that `analyze` can judge the run again.

use std::collections::BTreeSet;
use std::fs::File;
use std::io::{self, BufReader, BufWriter, Read};
use std::path::Path;
use std::sync::{Mutex, PoisonError};

use flate2::Compression;
use flate2::read::GzDecoder;
use flate2::write::GzEncoder;
use serde::{Deserialize, Deserializer};

use crate::record::{FaultKind, PartyId, Record, Role};

pub(crate) const FILE: &str = "record.json.gz";
const VERSION: u32 = 1;
/// The runner's limits keep an unpacked record below this size.
const MAX_BYTES: u64 = 2 << 30;

#[cfg_attr(not(unix), allow(dead_code, reason = "only the runner saves runs"))]
pub(crate) fn write(record: &Record, folder: &Path) -> io::Result<()> {
    let mut file = BufWriter::new(GzEncoder::new(File::create(folder.join(FILE))?, Compression::fast()));
    serde_json::to_writer(&mut file, &(VERSION, record))?;
    file.into_inner()?.finish().map(drop)
}

pub(crate) fn read(folder: &Path) -> io::Result<Record> {
    let file = BufReader::new(GzDecoder::new(File::open(folder.join(FILE))?).take(MAX_BYTES));
    match serde_json::from_reader(file)? {
        (VERSION, record) if has_all_parties(&record) => Ok(record),
        (VERSION, _) => Err(io::Error::other("it refers to a node or client that it does not list")),
        _ => Err(io::Error::other("a later version of Lightcone wrote it")),
    }
}

fn has_all_parties(record: &Record) -> bool {
    let exists = |party: PartyId| (party as usize) < record.parties.len();
    exists(0)
        && record.parties.iter().all(|party| !matches!(party.role, Role::Client { node } if !exists(node)))
        && record.history.iter().all(|entry| entry.client.is_none_or(exists))
        && record.journal.messages.iter().all(|message| exists(message.src.max(message.dest)))
        && record.logs.iter().all(|line| exists(line.node))
        && record.problems.iter().all(|problem| exists(problem.node))
        && record.faults.iter().all(|fault| match &fault.kind {
            FaultKind::Partition { cut, .. } => cut.iter().all(|&(src, dest)| exists(src.max(dest))),
            FaultKind::Kill(nodes) | FaultKind::Pause(nodes) => nodes.iter().copied().all(exists),
            _ => true,
        })
}

/// Reads a `&'static str`. Each distinct word is leaked once; a record has a few dozen.
pub(crate) fn word<'de, D: Deserializer<'de>>(from: D) -> Result<&'static str, D::Error> {
    static WORDS: Mutex<BTreeSet<&str>> = Mutex::new(BTreeSet::new());
    let text = String::deserialize(from)?;
    let mut words = WORDS.lock().unwrap_or_else(PoisonError::into_inner);
    let word = words.get(text.as_str()).copied().unwrap_or_else(|| text.leak());
    words.insert(word);
    Ok(word)
}

/// Serialises an outcome as Jepsen's `:type`.
pub(crate) mod outcome {
    use lightcone_check::OpStatus;
    use serde::de::Error;
    use serde::{Deserialize, Deserializer, Serializer};

    pub fn name(outcome: Option<OpStatus>) -> &'static str {
        match outcome {
            None => ":invoke",
            Some(OpStatus::Ok) => ":ok",
            Some(OpStatus::Fail) => ":fail",
            Some(OpStatus::Unknown) => ":info",
        }
    }

    pub(crate) fn serialize<S: Serializer>(outcome: &Option<OpStatus>, to: S) -> Result<S::Ok, S::Error> {
        to.serialize_str(name(*outcome))
    }

    pub(crate) fn deserialize<'de, D: Deserializer<'de>>(from: D) -> Result<Option<OpStatus>, D::Error> {
        let text = String::deserialize(from)?;
        let all = [None, Some(OpStatus::Ok), Some(OpStatus::Fail), Some(OpStatus::Unknown)];
        all.into_iter()
            .find(|&outcome| name(outcome) == text)
            .ok_or_else(|| D::Error::custom("unknown outcome"))
    }
}

/// Serialises a value as a string of JSON, so that `numbers::parse` can read it back without rounding.
pub(crate) mod exact {
    use serde::de::Error;
    use serde::{Deserialize, Deserializer, Serializer};
    use serde_json::Value;

    pub(crate) fn serialize<S: Serializer>(value: &Value, to: S) -> Result<S::Ok, S::Error> {
        to.collect_str(value)
    }

    pub(crate) fn deserialize<'de, D: Deserializer<'de>>(from: D) -> Result<Value, D::Error> {
        crate::numbers::parse(&String::deserialize(from)?).map_err(D::Error::custom)
    }
}
