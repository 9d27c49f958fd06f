//! Each model's ordering constraints, given the reads-from relation.
//!
//! All models share one scheme. A graph of the session and reads-from edges that the model respects determines the
//! writes that are *visible* to each read. A read orders every other visible write to its key before the write that it
//! returned (`Reason::Seen`). The history is valid if this creates no cycle, and no read returns the initial value
//! although a write to its key is visible.
//!
//! | model | visibility | reads that must agree on the write order |
//! |---|---|---|
//! | CC | happened-before: session order and reads-from | none: each read is checked alone |
//! | CCv | as in CC | all reads |
//! | CM | as in CC, plus the derived write order | the reads of one client |
//! | PRAM | as in CM, but with only this client's reads | the reads of one client |
//! | session guarantees | only the session edges that the guarantees cover | the reads of one client |
//!
//! For CC, CM and CCv, violations are the bad patterns of Bouajjani, Enea, Guerraoui and Hamza, *On Verifying Causal
//! Consistency* (POPL 2017), section 5, under the same names. The session guarantees are from Terry et al., *Session
//! Guarantees for Weakly Consistent Replicated Data* (PDIS 1994): one for each way in which a client's read or write
//! can follow a read or write.

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};

use super::graph::{Graph, OrderEdge, Pasts, Reason};
use super::meter::{Exhausted, Meter};
use super::registers::{Access, Registers, Sessions};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Rule {
    /// Causal consistency (CC).
    Causal,
    /// Causal convergence (CCv).
    Convergence,
    /// Causal memory (CM).
    Memory,
    Pram,
    Sessions(Guarantees),
}

/// A set of session guarantees. For each reading client, a single write order must satisfy all of them.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Guarantees {
    /// A read sees what earlier reads saw.
    pub monotonic_reads: bool,
    /// A client that sees a write also sees the writer's earlier writes, ordered before it.
    pub monotonic_writes: bool,
    /// A read sees its client's earlier writes.
    pub read_your_writes: bool,
    /// A client that sees a write also sees the writes that its writer had read, ordered before it.
    pub writes_follow_reads: bool,
}

/// The write that each operation read from. `None` for writes, and for reads of the initial value.
pub(super) type Sources = [Option<u32>];

#[derive(Clone, Debug)]
pub(super) struct Clash {
    /// The name of the violation in Bouajjani et al., such as `CyclicCO`. `None` if the model's violations have no
    /// names.
    pub pattern: Option<&'static str>,
    pub cycle: Vec<OrderEdge>,
    pub operations: BTreeSet<u32>,
}

impl Clash {
    fn new(
        pattern: Option<&'static str>,
        graph: &Graph,
        cycle: Vec<OrderEdge>,
        meter: &mut Meter,
    ) -> Budgeted<Clash> {
        let operations = graph.reasons(&cycle, meter)?;
        let over = |step: OrderEdge| OrderEdge {
            from: graph.operation(step.from),
            to: graph.operation(step.to),
            ..step
        };
        Ok(Clash { pattern, operations, cycle: cycle.into_iter().map(over).collect() })
    }
}

/// A history in which each read is matched with its write.
pub(super) struct ResolvedHistory<'a> {
    registers: &'a Registers,
    sources: &'a Sources,
    /// For each key, a bit set of its writes, laid out like a row of `Pasts`.
    writes: Vec<Vec<u64>>,
}

type Budgeted<T> = Result<T, Exhausted>;

impl<'a> ResolvedHistory<'a> {
    pub fn new(
        registers: &'a Registers,
        sources: &'a Sources,
        meter: &mut Meter,
    ) -> Budgeted<ResolvedHistory<'a>> {
        let words = registers.accesses.len().div_ceil(64);
        meter.hold(registers.initial.len() * words * 8)?;
        let mut writes = vec![vec![0; words]; registers.initial.len()];
        for (write, access) in registers.operations().filter(|(_, access)| access.is_write) {
            writes[access.key as usize][write as usize / 64] |= 1 << (write % 64);
        }
        Ok(ResolvedHistory { registers, sources, writes })
    }

    pub fn clash(&self, rule: Rule, meter: &mut Meter) -> Budgeted<Option<Clash>> {
        match rule {
            Rule::Causal => Ok(self.causal(meter)?.into_iter().next()),
            Rule::Convergence => match self.causal(meter)?.into_iter().next() {
                Some(clash) => Ok(Some(clash)),
                None => self.convergence(meter),
            },
            Rule::Memory => match self.causal(meter)?.into_iter().next() {
                Some(clash) => Ok(Some(clash)),
                None => self.memory(meter),
            },
            Rule::Pram => self.pram(meter),
            Rule::Sessions(guarantees) => self.sessions(guarantees, meter),
        }
    }

    /// Returns the bad patterns (Bouajjani et al.) of CC, CCv and CM that occur. Looks for those of CM only if CC
    /// holds.
    pub fn patterns(&self, meter: &mut Meter) -> Budgeted<Vec<&'static str>> {
        let mut clashes = self.causal(meter)?;
        let memory = if clashes.is_empty() { self.memory(meter)? } else { None };
        clashes.extend(self.convergence(meter)?);
        clashes.extend(memory);
        Ok(clashes.into_iter().filter_map(|clash| clash.pattern).collect())
    }

    fn readers(&self) -> BTreeSet<u32> {
        self.registers.reads().map(|(_, read)| read.process).collect()
    }

    /// Builds the happened-before graph (the paper's causal order): session order, plus reads-from edges for the
    /// clients that `counts` accepts.
    pub fn happened_before(&self, counts: impl Fn(u32) -> bool) -> Graph {
        let nodes = self.registers.accesses.len();
        let mut graph = Graph::new(nodes, nodes);
        let mut sessions = Sessions::new(self.registers);
        for (operation, access) in self.registers.operations() {
            for before in sessions.before(operation) {
                graph.add(before, operation, Reason::Session);
            }
            sessions.add(operation);
            if let Some(write) = self.sources[operation as usize].filter(|_| counts(access.process)) {
                graph.add(write, operation, Reason::Read);
            }
        }
        graph
    }

    /// Returns the constraints that a read implies: the latest visible writes to its key precede the write that it
    /// returned. If it returned the initial value, the read must precede those writes instead.
    fn orders(&self, read: u32, graph: &Graph, pasts: &Pasts) -> Vec<OrderEdge> {
        self.orders_of(read, self.visible_writes(read, graph, pasts), graph, pasts)
    }

    /// Returns the bit set of writes to a read's key that are visible to it, except the write that it returned.
    fn visible_writes(&self, read: u32, graph: &Graph, pasts: &Pasts) -> Vec<u64> {
        let key = self.registers.accesses[read as usize].key;
        let sight = pasts.row(graph.sight(read));
        let mut visible: Vec<u64> =
            sight.iter().zip(&self.writes[key as usize]).map(|(a, b)| a & b).collect();
        if let Some(source) = self.sources[read as usize] {
            visible[source as usize / 64] &= !(1 << (source % 64));
        }
        visible
    }

    fn orders_of(&self, read: u32, mut visible: Vec<u64>, graph: &Graph, pasts: &Pasts) -> Vec<OrderEdge> {
        let source = self.sources[read as usize];
        let mut steps = Vec::new();
        for word in (0..visible.len()).rev() {
            while visible[word] != 0 {
                let bit = visible[word].ilog2();
                visible[word] &= !(1 << bit);
                let write = word as u32 * 64 + bit;
                // Skip this write's predecessors: transitivity covers them.
                for (left, past) in visible[..=word].iter_mut().zip(pasts.row(write)) {
                    *left &= !past;
                }
                steps.push(match source {
                    Some(source) => OrderEdge {
                        from: write,
                        to: source,
                        why: Reason::Seen { read, known: graph.steps.len() as u32 },
                    },
                    None => OrderEdge { from: read, to: write, why: Reason::Unwritten },
                });
            }
        }
        steps
    }

    /// Builds the contradiction for an edge (`step`) that closes a cycle in `graph`.
    fn closes(
        &self,
        step: OrderEdge,
        graph: &Graph,
        pattern: Option<&'static str>,
        meter: &mut Meter,
    ) -> Budgeted<Clash> {
        let from = if step.why == Reason::Unwritten { graph.sight(step.from) } else { step.from };
        let mut cycle = graph.path(step.to, from, graph.steps.len() as u32, meter)?.unwrap_or_default();
        cycle.push(step);
        Clash::new(pattern, graph, cycle, meter)
    }

    /// Returns one example of each bad pattern of CC that occurs.
    fn causal(&self, meter: &mut Meter) -> Budgeted<Vec<Clash>> {
        let graph = self.happened_before(|_| true);
        let pasts = graph.pasts(meter)?;
        let mut found = BTreeMap::new();
        if let Some(cycle) = graph.cycle(meter)? {
            found.insert(0, Clash::new(Some("CyclicCO"), &graph, cycle, meter)?);
        }
        for (read, _) in self.registers.reads() {
            for step in self.orders(read, &graph, &pasts) {
                let (at, pattern) = match step.why {
                    Reason::Unwritten => (1, "WriteCOInitRead"),
                    _ if pasts.has(step.from, step.to) => (2, "WriteCORead"),
                    _ => continue,
                };
                if let Entry::Vacant(entry) = found.entry(at) {
                    entry.insert(self.closes(step, &graph, Some(pattern), meter)?);
                }
            }
        }
        Ok(found.into_values().collect())
    }

    /// Looks for the pattern that CCv forbids beyond CC: a cycle in the write order implied by all reads.
    fn convergence(&self, meter: &mut Meter) -> Budgeted<Option<Clash>> {
        let mut graph = self.happened_before(|_| true);
        let pasts = graph.pasts(meter)?;
        let orders = self.registers.reads().flat_map(|(read, _)| self.orders(read, &graph, &pasts));
        let orders: Vec<OrderEdge> = orders.filter(|step| step.why != Reason::Unwritten).collect();
        for step in orders {
            graph.add(step.from, step.to, step.why);
        }
        let cycle = graph.cycle(meter)?;
        cycle.map(|cycle| Clash::new(Some("CyclicCF"), &graph, cycle, meter)).transpose()
    }

    /// Looks for the patterns that CM forbids beyond CC.
    fn memory(&self, meter: &mut Meter) -> Budgeted<Option<Clash>> {
        let mut graph = self.happened_before(|_| true);
        let mut pasts = graph.pasts(meter)?;
        for process in self.readers() {
            let patterns = [Some("CyclicHB"), Some("WriteHBInitRead")];
            let reads: Vec<u32> = self.reads_of(process).collect();
            if let Some(clash) = self.view(&reads, &mut graph, &mut pasts, patterns, meter)? {
                return Ok(Some(clash));
            }
        }
        Ok(None)
    }

    fn pram(&self, meter: &mut Meter) -> Budgeted<Option<Clash>> {
        let mut graph = self.happened_before(|_| false);
        let mut pasts = graph.pasts(meter)?;
        for process in self.readers() {
            let reads: Vec<u32> = self.reads_of(process).collect();
            if let Some(clash) = self.view(&reads, &mut graph, &mut pasts, [None; 2], meter)? {
                return Ok(Some(clash));
            }
        }
        Ok(None)
    }

    fn reads_of(&self, process: u32) -> impl Iterator<Item = u32> {
        self.registers.reads().filter(move |(_, read)| read.process == process).map(|(read, _)| read)
    }

    /// Checks that a single order of all writes and one client's `reads` explains those reads. If so, restores `graph`
    /// and `pasts` and returns `None`.
    ///
    /// Each derived write order can make more writes visible, so this iterates to a fixed point (the paper's HB
    /// relation at the client's last operation).
    pub fn view(
        &self,
        reads: &[u32],
        graph: &mut Graph,
        pasts: &mut Pasts,
        [cyclic, unwritten]: [Option<&'static str>; 2],
        meter: &mut Meter,
    ) -> Budgeted<Option<Clash>> {
        let known = graph.steps.len();
        for &read in reads {
            // Under PRAM the graph has no reads-from edges, so add this client's here.
            if let Some(write) = self.sources[read as usize].filter(|&write| !pasts.has(read, write)) {
                graph.suppose(OrderEdge { from: write, to: read, why: Reason::Read }, pasts);
            }
        }
        let mut is_new = true;
        while is_new {
            is_new = false;
            let mut looked = None;
            for &read in reads {
                is_new |= graph.settle(read, looked, pasts, meter)?;
                looked = Some(read);
                for step in self.orders(read, graph, pasts) {
                    if step.why == Reason::Unwritten {
                        return self.closes(step, graph, unwritten, meter).map(Some);
                    }
                    if pasts.has(step.from, step.to) {
                        return self.closes(step, graph, cyclic, meter).map(Some);
                    }
                    if !pasts.has(step.to, step.from) {
                        is_new = true;
                        graph.suppose(step, pasts);
                    }
                }
            }
            // A read of a later write can also change the pasts of earlier reads.
            is_new |= graph.settle(u32::MAX, looked, pasts, meter)?;
        }
        if graph.steps[known..].iter().any(|step| pasts.has(step.to, step.to)) {
            let found = graph.cycle(meter)?;
            return found.map(|found| Clash::new(cyclic, graph, found, meter)).transpose();
        }
        graph.forget(known, pasts);
        Ok(None)
    }

    fn sessions(&self, guarantees: Guarantees, meter: &mut Meter) -> Budgeted<Option<Clash>> {
        let graph = self.implied(guarantees);
        if let Some(cycle) = graph.cycle(meter)? {
            return Clash::new(None, &graph, cycle, meter).map(Some);
        }
        if !guarantees.monotonic_reads && !guarantees.read_your_writes {
            return Ok(None);
        }
        let pasts = graph.pasts(meter)?;
        for process in self.readers() {
            let mut view = None;
            // For each key, the client's last read and the writes already ordered before the write that it returned.
            // With monotonic reads, later reads can skip those writes.
            let mut older: BTreeMap<u32, (Access, Vec<u64>)> = BTreeMap::new();
            for (read, access) in self.registers.reads().filter(|(_, read)| read.process == process) {
                let visible = self.visible_writes(read, &graph, &pasts);
                let mut new = visible.clone();
                if guarantees.monotonic_reads
                    && let Some((last, older)) = older.insert(access.key, (*access, visible))
                    && last.is_before(access)
                {
                    new.iter_mut().zip(older).for_each(|(new, older)| *new &= !older);
                }
                for step in self.orders_of(read, new, &graph, &pasts) {
                    if step.why == Reason::Unwritten {
                        return self.closes(step, &graph, None, meter).map(Some);
                    }
                    if !pasts.has(step.to, step.from) {
                        view.get_or_insert_with(|| graph.clone()).add(step.from, step.to, step.why);
                    }
                }
            }
            let Some(view) = view else { continue };
            meter.spend(view.steps.len())?;
            if let Some(cycle) = view.cycle(meter)? {
                return Clash::new(None, &view, cycle, meter).map(Some);
            }
        }
        Ok(None)
    }

    /// Builds the graph for session guarantees. Edges between operations constrain every write order. A second node per
    /// operation tracks the writes visible to its client at that point.
    fn implied(&self, guarantees: Guarantees) -> Graph {
        let Guarantees { monotonic_reads, monotonic_writes, read_your_writes, writes_follow_reads } =
            guarantees;
        // Read-your-writes needs only the reading client's own writes to stay in session order. Keeping every client's
        // writes in session order adds no contradiction.
        let keeps_writes = monotonic_writes || read_your_writes;
        let count = self.registers.accesses.len();
        let mut graph = Graph::new(count, 2 * count);
        let [mut reads, mut writes, mut all] = [(); 3].map(|()| Sessions::new(self.registers));
        for (operation, access) in self.registers.operations() {
            let sight = graph.sight(operation);
            if writes_follow_reads {
                reads
                    .before(operation)
                    .into_iter()
                    .for_each(|before| graph.add(before, operation, Reason::Session));
            }
            if keeps_writes && access.is_write {
                writes
                    .before(operation)
                    .into_iter()
                    .for_each(|before| graph.add(before, operation, Reason::Session));
            }
            for before in all.before(operation) {
                graph.add(graph.sight(before), sight, Reason::Session);
            }
            (if access.is_write { &mut writes } else { &mut reads }).add(operation);
            all.add(operation);
            if let Some(write) = self.sources[operation as usize] {
                if monotonic_reads {
                    graph.add(write, sight, Reason::Read);
                }
                if writes_follow_reads {
                    self.follow(write, operation, &mut graph);
                }
            }
            if access.is_write && read_your_writes {
                graph.add(operation, sight, Reason::Session);
            }
        }
        graph
    }

    /// Adds the edges for writes-follow-reads: `read` returned the value of `write`, so the client's later writes must
    /// come after `write`. If `write` is one of those later writes, it gets no edge to itself.
    fn follow(&self, write: u32, read: u32, graph: &mut Graph) {
        let is_before = |operation: u32| {
            let access = |operation: u32| &self.registers.accesses[operation as usize];
            access(read).is_before(access(operation))
        };
        if !is_before(write) {
            return graph.add(write, read, Reason::Read);
        }
        for (later, access) in self.registers.operations().skip(read as usize) {
            if access.is_write && later != write && is_before(later) {
                graph.add(write, later, Reason::WroteAfter { read });
            }
        }
    }
}
