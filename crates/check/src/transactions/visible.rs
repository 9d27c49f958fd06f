//! Checks the levels defined by the visibility axioms of Biswas and Enea (2019, section 2.3).
//!
//! If a transaction reads a key from A while another writer B of that key is visible to it, then B committed before A.
//! The levels differ in which transactions are visible:
//!
//! - Monotonic atomic view (their read committed): those that it read from in earlier steps.
//! - Read atomic: those that it read from in any step.
//! - Causal: its whole causal past.
//!
//! No search is needed: a level holds if the implied order has no cycle.

use super::cycles::{READERS_PER_BATCH, WORK};
use super::facts::{Facts, Read, Version, Versions};
use super::graph::{Arc, Certainty, Graph, OutArcs, Paths, Reach, Reason};
use super::orders::{Level, Orders, Time};
use super::search::{Clash, SearchResult};
use crate::verdict::Relation;

/// A read, and a writer of the same key that is visible to the reader.
struct MissedWrite {
    key: u32,
    read: Read,
    writer: u32,
}

impl Orders<'_> {
    pub fn order_by_visibility(&mut self, time: Time) -> SearchResult {
        let mut observed = self.graph.clone();
        observed.arcs.retain(|arc| !matches!(arc.why, Reason::Key { relation: Relation::WriteWrite, .. }));
        let leaving = observed.leaving();
        let sorted = match observed.sorted(&leaving, &self.ranks) {
            Ok(sorted) => sorted,
            Err(core) => {
                // Replace the graph, because `cycle` looks arcs up in `self.graph`, and the indices in `leaving` refer
                // to `observed`.
                self.graph = observed;
                return SearchResult::Cycle(self.cycle(&leaving, &core));
            }
        };
        let overlooked = match self.level {
            Level::Causal => match self.missed_in_causal_past(&observed, &leaving, &sorted) {
                Ok(overlooked) => overlooked,
                Err(Clash::OutOfBudget(why)) => return SearchResult::Unknown(why),
                Err(Clash::Cycle(cycle)) => return SearchResult::Cycle(cycle),
            },
            _ => self.read(time),
        };
        let mut late = Vec::new();
        for MissedWrite { key, read, writer } in overlooked {
            let versions = &self.facts.versions[key as usize];
            match versions.writer(read.version) {
                Some(first) if first == read.reader || first == writer => {}
                Some(last) if matches!(read.version, Version::Of(_)) => {
                    let certainty = Certainty::Read(read.reader);
                    self.depend(Relation::WriteWrite, key, writer, last, certainty);
                }
                _ if is_later(versions, read.version, writer) => {
                    let why = Reason::Key { relation: Relation::ReadWrite, key, certainty: Certainty::Seen };
                    late.push(Arc { from: read.reader, to: writer, why });
                }
                _ => {}
            }
        }
        late.sort_by_key(|arc| self.back_in_time(arc));
        if let Some(cycle) = shortest_cycle(&observed, &leaving, &late, WORK) {
            return SearchResult::Cycle(cycle);
        }
        let leaving = self.graph.leaving();
        match self.graph.sorted(&leaving, &self.ranks) {
            Ok(sorted) => SearchResult::Order(self.commits(&sorted)),
            Err(core) => SearchResult::Cycle(self.cycle(&leaving, &core)),
        }
    }

    /// Pairs each read with the visible writers of its key: the transactions that the reader read from and, with
    /// `Time::Session`, its client's previous writer.
    fn read(&self, time: Time) -> Vec<MissedWrite> {
        let facts = self.facts;
        let mut sources: Vec<Vec<(u32, u32)>> = vec![Vec::new(); facts.steps.len()];
        for versions in &facts.versions {
            for read in &versions.reads {
                let writer = versions.writer(read.version).filter(|&writer| writer != read.reader);
                sources[read.reader as usize].extend(writer.map(|writer| (read.step, writer)));
            }
        }
        let mut overlooked = Vec::new();
        for (key, versions) in (0..).zip(&facts.versions) {
            let own = if time == Time::Session { by_client(facts, versions) } else { Vec::new() };
            for &read in &versions.reads {
                let sources = sources[read.reader as usize].iter();
                let sees = sources.filter(|(step, _)| self.level != Level::Monotonic || *step < read.step);
                let writers = sees
                    .map(|&(_, writer)| writer)
                    .filter(|writer| versions.writers.binary_search(writer).is_ok());
                let writers = writers.chain(latest_session_writer(facts, &own, read.reader));
                overlooked.extend(writers.map(|writer| MissedWrite { key, read, writer }));
            }
        }
        overlooked
    }

    fn missed_in_causal_past(
        &mut self,
        observed: &Graph,
        leaving: &OutArcs,
        sorted: &[u32],
    ) -> Result<Vec<MissedWrite>, Clash> {
        let facts = self.facts;
        let mut readers: Vec<u32> = facts
            .versions
            .iter()
            .flat_map(|versions| versions.reads.iter().map(|read| read.reader))
            .collect();
        readers.sort_unstable();
        readers.dedup();
        let mut overlooked = Vec::new();
        for readers in readers.chunks(READERS_PER_BATCH) {
            let reach = Reach::new(observed, leaving, sorted, readers);
            for (key, versions) in (0..).zip(&facts.versions) {
                self.spend((versions.reads.len() * versions.writers.len()) as u64 / 8)?;
                for &read in &versions.reads {
                    let Ok(index) = readers.binary_search(&read.reader) else { continue };
                    let writers = versions.writers.iter().copied();
                    let writers =
                        writers.filter(|&writer| writer != read.reader && reach.leads(writer, index));
                    overlooked.extend(writers.map(|writer| MissedWrite { key, read, writer }));
                }
            }
        }
        Ok(overlooked)
    }
}

/// Returns the shortest cycle closed by an arc in `late` that a bounded search finds.
fn shortest_cycle(graph: &Graph, leaving: &OutArcs, late: &[Arc], work: u64) -> Option<Vec<Arc>> {
    let mut paths = Paths::new(graph, leaving, work);
    let mut best: Option<(u32, Vec<Arc>)> = None;
    for &arc in late {
        let limit = best.as_ref().map_or(u32::MAX, |(length, _)| *length);
        if limit == 1 || paths.is_exhausted() {
            break;
        }
        if let Some((length, way)) = paths.shortest(arc.to, arc.from, limit) {
            best = Some((length, [arc].into_iter().chain(way).collect()));
        }
    }
    best.map(|(_, cycle)| cycle).or_else(|| {
        // The bounded search found no cycle before `work` ran out. Every arc in `late` proves a violation, so search
        // for the first arc's cycle without a limit.
        let arc = *late.first()?;
        let (_, way) = Paths::new(graph, leaving, u64::MAX).shortest(arc.to, arc.from, u32::MAX)?;
        Some([arc].into_iter().chain(way).collect())
    })
}

/// Whether the reads show that `writer` wrote a version later than `version`.
fn is_later(versions: &Versions, version: Version, writer: u32) -> bool {
    let Version::After(count) = version else { return false };
    versions.order[count as usize..].contains(&writer) || versions.loose.binary_search(&writer).is_ok()
}

/// Returns the writers of a key as sorted (client, began, transaction) tuples.
fn by_client(facts: &Facts<'_>, versions: &Versions) -> Vec<(u32, u32, u32)> {
    let operation = |writer: u32| &facts.history.operations[writer as usize];
    let writers = versions.writers.iter();
    let mut own: Vec<_> =
        writers.map(|&writer| (operation(writer).process, operation(writer).began, writer)).collect();
    own.sort_unstable();
    own
}

/// Returns the latest writer in `own` that precedes `reader` in its session. Earlier ones follow by transitivity.
fn latest_session_writer(facts: &Facts<'_>, own: &[(u32, u32, u32)], reader: u32) -> Option<u32> {
    let operations = &facts.history.operations;
    let now = &operations[reader as usize];
    let end = own.partition_point(|&(process, began, _)| (process, began) < (now.process, now.began));
    let earlier = own[..end].iter().rev().take_while(|(process, ..)| *process == now.process);
    earlier.map(|&(.., writer)| writer).find(|&writer| operations[writer as usize].is_before(now))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_cycle_is_found_even_if_the_work_runs_out() {
        let arc = |from, to| Arc { from, to, why: Reason::Time(Relation::Session) };
        let graph = Graph { nodes: 3, real: 3, arcs: vec![arc(0, 1), arc(1, 2)] };
        let cycle = shortest_cycle(&graph, &graph.leaving(), &[arc(2, 0)], 1);
        assert_eq!(cycle, Some(vec![arc(2, 0), arc(0, 1), arc(1, 2)]));
    }
}
