//! A short checksum of a saved run, so that a later version can detect whether and where its run diverges.
//!
//! The checksum holds a short hash of the run up to a moment, and a trail of marks. Each mark is a two-byte hash of a
//! prefix of the run, and the prefixes are evenly spaced. Two runs diverge between the last mark that matches and the
//! first that does not.

use std::fmt;

use lightcone_sim::ids::EventId;
use lightcone_sim::order::Key;
use lightcone_sim::trace::Trace;
use lightcone_sim::{Ns, Session};
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::text::{from_hex, to_hex};

const SHORT_HASH_BYTES: usize = 6;
const MARKS: usize = 12;
const MARKS_MAX: usize = 64;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ShortHash([u8; SHORT_HASH_BYTES]);

impl fmt::Display for ShortHash {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&to_hex(&self.0))
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Seal {
    /// The last moment that the checksum covers.
    pub at: Key,
    #[serde(with = "short_hash")]
    hash: ShortHash,
    /// The number of events up to `at`.
    events: u32,
    /// Hashes of evenly spaced prefixes of the run. The last prefix has all the events.
    #[serde(with = "trail")]
    marks: Vec<[u8; 2]>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SealVerdict {
    Same,
    /// The first difference is at or after this event.
    DiffersFrom(EventId, Ns),
    /// The runs differ after this event, which is the current run's last event at or before `Seal::at`. `None` if the
    /// run has no events by then.
    DiffersAfter(Option<(EventId, Ns)>),
    /// The run has not been computed up to the seal's moment.
    NotComputed,
}

impl fmt::Display for SealVerdict {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        const DIFFERS: &str = "this run differs from when it was saved";
        match self {
            SealVerdict::Same => f.write_str("This run is the same as when it was saved."),
            SealVerdict::DiffersFrom(event, at) => write!(f, "At or after event {event} ({at}) {DIFFERS}."),
            SealVerdict::DiffersAfter(Some((event, at))) => {
                write!(f, "After event {event} ({at}) {DIFFERS}.")
            }
            SealVerdict::DiffersAfter(None) => write!(f, "From its beginning {DIFFERS}."),
            SealVerdict::NotComputed => {
                f.write_str("This run has not been computed to where it was saved, so it cannot be compared.")
            }
        }
    }
}

impl Seal {
    /// Computes the checksum. The session must have run up to `at`.
    pub fn of(session: &dyn Session, at: Key) -> Seal {
        let trace = session.trace();
        let events = u32::try_from(trace.count_until(at)).unwrap_or(u32::MAX);
        let marks = MARKS.min(events as usize);
        let places = (1..=marks).filter_map(|mark| index_of(events, marks, mark).checked_sub(1));
        let moments = places.filter_map(|last| event_and_key_at(trace, last)).map(|(_, key)| key).chain([at]);
        let mut hashes = hashes(session, &moments.collect::<Vec<Key>>());
        let hash = hashes
            .pop()
            .map(|[a, b, c, d, e, f, ..]| ShortHash([a, b, c, d, e, f]))
            .unwrap_or(ShortHash([0; SHORT_HASH_BYTES]));
        Seal {
            at,
            hash,
            events,
            marks: hashes.into_iter().map(|[first, second, ..]| [first, second]).collect(),
        }
    }

    pub fn hash(&self) -> ShortHash {
        self.hash
    }

    pub fn compare(&self, session: &dyn Session) -> SealVerdict {
        let trace = session.trace();
        if trace.reached() < self.at.at.min(session.scenario().until) {
            return SealVerdict::NotComputed;
        }
        if short_hash_at(session, self.at) == self.hash {
            return SealVerdict::Same;
        }
        // Marks match before the divergence and differ after it, so binary search finds it.
        let marks: Vec<usize> = (1..=self.marks.len()).collect();
        let agreeing = marks.partition_point(|&mark| {
            mark_of(session, index_of(self.events, self.marks.len(), mark)) == Some(self.marks[mark - 1])
        });
        let same = if agreeing == 0 { 0 } else { index_of(self.events, self.marks.len(), agreeing) };
        match event_and_key_at(trace, same).filter(|&(_, key)| key <= self.at) {
            Some((event, key)) => SealVerdict::DiffersFrom(event, key.at),
            None => SealVerdict::DiffersAfter(
                trace
                    .count_until(self.at)
                    .checked_sub(1)
                    .and_then(|last| event_and_key_at(trace, last))
                    .map(|(e, k)| (e, k.at)),
            ),
        }
    }

    /// Returns the two strings that a link stores: the hash, and `events.marks`.
    pub(crate) fn link_parts(&self) -> (String, String) {
        (self.hash.to_string(), format!("{}.{}", self.events, to_hex(self.marks.as_flattened())))
    }

    pub(crate) fn from_link_parts(at: Key, hash: &str, trail: &str) -> Option<Seal> {
        let (events, marks) = trail.split_once('.')?;
        Some(Seal { at, hash: read_hash(hash)?, events: events.parse().ok()?, marks: read_marks(marks)? })
    }
}

/// The run's hashes at `moments`. From the first step that called `Ctx::mark_revised` on, their bits are inverted. An
/// earlier release computed a wrong state or answer in that step, which the plain hash would not reveal.
fn hashes(session: &dyn Session, moments: &[Key]) -> Vec<[u8; 32]> {
    let revised = session.trace().revised();
    let mut hashes = session.hashes(moments);
    for (hash, &moment) in hashes.iter_mut().zip(moments) {
        if revised.is_some_and(|revised| revised <= moment) {
            *hash = hash.map(|byte| !byte);
        }
    }
    hashes
}

/// The number of events that a mark covers. `mark` counts from 1.
fn index_of(events: u32, marks: usize, mark: usize) -> usize {
    (u64::from(events) * mark as u64 / marks as u64) as usize
}

fn mark_of(session: &dyn Session, events: usize) -> Option<[u8; 2]> {
    let (_, key) = event_and_key_at(session.trace(), events.checked_sub(1)?)?;
    let [first, second, ..] = hashes(session, &[key]).pop()?;
    Some([first, second])
}

fn event_and_key_at(trace: &Trace, index: usize) -> Option<(EventId, Key)> {
    let event = *trace.order().get(index)?;
    Some((event, trace.event(event)?.key))
}

fn short_hash_at(session: &dyn Session, at: Key) -> ShortHash {
    let [a, b, c, d, e, f, ..] = hashes(session, &[at]).pop().unwrap_or_default();
    ShortHash([a, b, c, d, e, f])
}

fn read_hash(text: &str) -> Option<ShortHash> {
    from_hex(text)?.try_into().ok().map(ShortHash)
}

fn read_marks(text: &str) -> Option<Vec<[u8; 2]>> {
    if text.len() > MARKS_MAX * 4 || !text.len().is_multiple_of(4) {
        return None;
    }
    Some(from_hex(text)?.as_chunks().0.to_vec())
}

mod short_hash {
    use super::*;

    pub(super) fn serialize<S: Serializer>(hash: &ShortHash, to: S) -> Result<S::Ok, S::Error> {
        to.collect_str(hash)
    }

    pub(super) fn deserialize<'de, D: Deserializer<'de>>(from: D) -> Result<ShortHash, D::Error> {
        let text = String::deserialize(from)?;
        read_hash(&text).ok_or_else(|| serde::de::Error::custom("a short hash has 12 hex digits"))
    }
}

mod trail {
    use super::*;

    pub(super) fn serialize<S: Serializer>(marks: &[[u8; 2]], to: S) -> Result<S::Ok, S::Error> {
        to.serialize_str(&to_hex(marks.as_flattened()))
    }

    pub(super) fn deserialize<'de, D: Deserializer<'de>>(from: D) -> Result<Vec<[u8; 2]>, D::Error> {
        let text = String::deserialize(from)?;
        read_marks(&text).ok_or_else(|| serde::de::Error::custom("a trail has 4 hex digits a mark"))
    }
}
