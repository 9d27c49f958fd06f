//! A server's versions of one key, and the four rules that decide which versions a write replaces.

use std::fmt;

use itertools::Itertools;
use lightcone_sim::causality::stamp::Relation;
use lightcone_sim::causality::stamp::dotted::DvvSet;
use lightcone_sim::causality::stamp::version::Dot;
use lightcone_sim::{LocalNs, NodeId};
use serde::{Deserialize, Serialize};

use super::clock::Clock;
use super::messages::{Read, Written};

/// The kind of logical clock used to detect concurrent writes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Rule {
    /// Dotted version vectors, as a set for each key (Almeida et al. 2014; Riak since 2.0).
    #[default]
    Dvv,
    /// One version vector per value, with an entry per **client**. A write takes its context and increments the
    /// client's entry (Riak before 1.0).
    ClientVv,
    /// One version vector per value, with an entry per **server**. A write takes its context and the accepting server's
    /// next counter (Dynamo).
    ServerVv,
    /// One version vector for **all values of a key**, with an entry per server (Riak 1.x: vnode version vectors). A
    /// write whose context does not cover that vector becomes a sibling of all existing values.
    VnodeVv,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Version {
    clock: Clock,
    written: Written,
}

/// All values of a key, with their clocks.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Object {
    Dotted(DvvSet<Written>),
    /// For [`Rule::ClientVv`] and [`Rule::ServerVv`]: siblings, each with its own clock.
    Versions(Vec<Version>),
    /// For [`Rule::VnodeVv`]: all siblings share one clock.
    Whole {
        clock: Clock,
        /// In order of arrival.
        values: Vec<Written>,
    },
}

#[derive(Clone, Copy, Debug)]
pub struct Put<'a> {
    pub written: &'a Written,
    pub context: &'a Clock,
    pub server: NodeId,
    /// The server's wall-clock time.
    pub now: LocalNs,
    /// The maximum number of entries in a version vector. 0 disables pruning.
    pub keep: u32,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct PutResult {
    /// The write was discarded, because a stored version has an equal or later clock.
    pub stale: bool,
    /// The nodes whose entries were pruned from the clock.
    pub dropped: Vec<NodeId>,
}

impl Object {
    pub fn new(rule: Rule) -> Object {
        match rule {
            Rule::Dvv => Object::Dotted(DvvSet::new()),
            Rule::ClientVv | Rule::ServerVv => Object::Versions(Vec::new()),
            Rule::VnodeVv => Object::Whole { clock: Clock::default(), values: Vec::new() },
        }
    }

    pub fn values(&self) -> Vec<&Written> {
        match self {
            Object::Dotted(set) => set.values().map(|(_, written)| written).collect_vec(),
            Object::Versions(versions) => versions.iter().map(|version| &version.written).collect_vec(),
            Object::Whole { values, .. } => values.iter().collect_vec(),
        }
    }

    /// Returns each value with its dot or version vector as text. The text is empty if all values share one clock.
    pub(super) fn versions(&self) -> Vec<(&Written, String)> {
        match self {
            Object::Dotted(set) => {
                set.values().map(|(dot, written)| (written, dot.to_string())).collect_vec()
            }
            Object::Versions(versions) => {
                versions.iter().map(|version| (&version.written, version.clock.to_string())).collect_vec()
            }
            Object::Whole { values, .. } => {
                values.iter().map(|written| (written, String::new())).collect_vec()
            }
        }
    }

    pub fn read(&self) -> Read {
        let context = match self {
            Object::Dotted(set) => set.context().into(),
            Object::Versions(versions) => versions.iter().fold(Clock::default(), |mut context, version| {
                context.merge(&version.clock);
                context
            }),
            Object::Whole { clock, .. } => clock.clone(),
        };
        Read { values: self.values().into_iter().cloned().collect_vec(), context }
    }

    pub(crate) fn entries(&self) -> usize {
        match self {
            Object::Dotted(set) => set.context().len(),
            Object::Versions(versions) => {
                versions.iter().map(|version| version.clock.vector().len()).max().unwrap_or(0)
            }
            Object::Whole { clock, .. } => clock.vector().len(),
        }
    }

    pub(crate) fn put(&mut self, rule: Rule, put: Put<'_>) -> PutResult {
        match self {
            Object::Dotted(set) => {
                set.update(put.context.vector(), put.written.clone(), put.server);
                PutResult::default()
            }
            Object::Versions(versions) => {
                let by = if rule == Rule::ClientVv { put.written.id.client } else { put.server };
                // A server's counter continues from the stored versions. A client's counter comes from its context
                // alone.
                let counted = versions.iter().map(|version| version.clock.vector().count(by)).max();
                let counted = if rule == Rule::ClientVv { None } else { counted };
                let count = put.context.vector().count(by).max(counted.unwrap_or(0)) + 1;
                let mut clock = put.context.clone();
                clock.count(Dot { by, count }, put.now);
                let mut version = Version { clock, written: put.written.clone() };
                if versions.iter().any(|other| version.leq(other)) {
                    return PutResult { stale: true, dropped: Vec::new() };
                }
                versions.retain(|other| !other.leq(&version));
                let dropped = version.clock.prune(put.keep);
                versions.push(version);
                PutResult { stale: false, dropped }
            }
            Object::Whole { clock, values } => {
                if clock.vector().leq(put.context.vector()) {
                    values.clear();
                }
                clock.merge(put.context);
                let count = clock.vector().count(put.server) + 1;
                clock.count(Dot { by: put.server, count }, put.now);
                values.push(put.written.clone());
                PutResult { stale: false, dropped: clock.prune(put.keep) }
            }
        }
    }

    /// Merges another server's copy. Ignores a copy of a different variant, which cannot occur within one run.
    pub(crate) fn sync(&mut self, other: &Object) {
        match (self, other) {
            (Object::Dotted(set), Object::Dotted(other)) => set.sync(other),
            (Object::Versions(versions), Object::Versions(others)) => {
                for version in others {
                    if !versions.iter().any(|own| version.leq(own)) {
                        versions.retain(|own| !own.leq(version));
                        versions.push(version.clone());
                    }
                }
            }
            (Object::Whole { clock, values }, Object::Whole { clock: other_clock, values: others }) => {
                match clock.vector().compare(other_clock.vector()) {
                    Relation::After | Relation::Equal => {}
                    Relation::Before => (*clock, *values) = (other_clock.clone(), others.clone()),
                    Relation::Concurrent => {
                        clock.merge(other_clock);
                        let more = others.iter().filter(|other| !values.iter().any(|own| own.id == other.id));
                        let more = more.cloned().collect_vec();
                        values.extend(more);
                    }
                }
            }
            _ => {}
        }
    }
}

impl Version {
    fn leq(&self, other: &Version) -> bool {
        self.clock.vector().leq(other.clock.vector())
    }
}

const SHOWN: usize = 6;

fn few(mut words: Vec<String>, between: &str) -> String {
    let more = words.len().saturating_sub(SHOWN);
    words.truncate(SHOWN);
    let shown = words.join(between);
    if more == 0 { shown } else { format!("{shown} and {more} more") }
}

pub fn listed<'a>(values: impl IntoIterator<Item = &'a Written>) -> String {
    let shown = few(values.into_iter().map(|written| written.value.to_string()).collect_vec(), ", ");
    if shown.is_empty() { "nothing".to_owned() } else { shown }
}

/// The values with their clocks, as the papers write them: `{A:3[c,b], B:1[]}`, `a{A:1} b{B:1}`, `[a,b]{A:2}`.
impl fmt::Display for Object {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Object::Dotted(set) => {
                let column = |(by, count)| {
                    let own = set.values().filter(|(dot, _)| dot.by == by);
                    let own = own.map(|(_, written)| written.value.to_string());
                    format!("{}[{}]", Dot { by, count }, few(own.collect_vec(), ","))
                };
                write!(f, "{{{}}}", set.context().iter().map(column).join(", "))
            }
            Object::Versions(versions) => {
                let versions =
                    versions.iter().map(|version| format!("{}{}", version.written.value, version.clock));
                f.write_str(&few(versions.collect_vec(), " "))
            }
            Object::Whole { clock, values } => {
                write!(
                    f,
                    "[{}]{clock}",
                    few(values.iter().map(|written| written.value.to_string()).collect_vec(), ",")
                )
            }
        }
    }
}
