//! Each model's ordering constraints, given the reads-from relation.
//!
//! All of them are one idea. A graph says what a client had *seen* when it read something: [`Reason::Session`] and [`Reason::Read`], as far as the
//! model minds them. If it had seen two writes to a key and read the second, the first is the older ([`Reason::Seen`]). The
//! history is as the model allows if nothing then comes before itself, and nobody who had seen a write to a key read that nothing was there.
//!
//! | model | seen is | whose reads order writes, together |
//! |---|---|---|
//! | CC | what happened before: sessions and reads, Lamport's order | nobody's; each read for itself |
//! | CCv | the same | everybody's |
//! | CM | the same, and what follows from the order of writes | one client's, for each client |
//! | PRAM | the same, but only this client's reads count | one client's, for each client |
//! | session guarantees | the same, of sessions only the pairs that they are about | one client's, for each client |
//!
//! For CC, CM and CCv these are the bad patterns of Bouajjani, Enea, Guerraoui and Hamza, *On Verifying Causal Consistency* (POPL 2017),
//! section 5, with their names. The session guarantees are those of Terry et al., *Session Guarantees for Weakly Consistent Replicated
//! Data* (PDIS 1994): each is about one of the four ways in which one operation of a client can follow another.

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};

use super::graph::{Graph, Pasts, Reason, Step};
use super::meter::{Exhausted, Meter};
use super::registers::{Access, Registers, Sessions};

/// What a history is held to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Rule {
    /// CC.
    Causal,
    /// CCv.
    Convergence,
    /// CM.
    Memory,
    Pram,
    Sessions(Guarantees),
}

/// Session guarantees, all held by one order of writes for each client that reads.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Guarantees {
    /// A read sees what earlier reads saw.
    pub monotonic_reads: bool,
    /// A client that sees a write sees the writer's earlier writes before it.
    pub monotonic_writes: bool,
    /// A read sees its client's earlier writes.
    pub read_your_writes: bool,
    /// A client that sees a write sees, before it, everything the writer had read by then.
    pub writes_follow_reads: bool,
}

/// Which write each operation read, if it is a read and did not find the value from the beginning.
pub(super) type Sources = [Option<u32>];

/// A contradiction.
#[derive(Clone, Debug)]
pub(super) struct Clash {
    /// The bad pattern, if the model has names for them.
    pub pattern: Option<&'static str>,
    /// A circle of things that each come before the next.
    pub circle: Vec<Step>,
    /// The operations without which it would not be.
    pub operations: BTreeSet<u32>,
}

impl Clash {
    fn new(
        pattern: Option<&'static str>,
        graph: &Graph,
        circle: Vec<Step>,
        meter: &mut Meter,
    ) -> Budgeted<Clash> {
        let operations = graph.reasons(&circle, meter)?;
        let over =
            |step: Step| Step { from: graph.operation(step.from), to: graph.operation(step.to), ..step };
        Ok(Clash { pattern, operations, circle: circle.into_iter().map(over).collect() })
    }
}

/// A history in which each read is matched with its write.
pub(super) struct ResolvedHistory<'a> {
    registers: &'a Registers,
    sources: &'a Sources,
    /// By key, as sets like those of [`Pasts`].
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

    /// The first contradiction that there is to a rule.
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

    /// The bad patterns of all three causal models that there are, as Bouajjani et al. define them: those of CM where there is none of CC.
    pub fn patterns(&self, meter: &mut Meter) -> Budgeted<Vec<&'static str>> {
        let mut clashes = self.causal(meter)?;
        let memory = if clashes.is_empty() { self.memory(meter)? } else { None };
        clashes.extend(self.convergence(meter)?);
        clashes.extend(memory);
        Ok(clashes.into_iter().filter_map(|clash| clash.pattern).collect())
    }

    /// The clients that read, each once.
    fn readers(&self) -> BTreeSet<u32> {
        self.registers.reads().map(|(_, read)| read.process).collect()
    }

    /// What happened before what (Lamport's order, the causal order of the paper): what a client did one after another, and what it read.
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

    /// What a read says of the order of writes, given what its client had seen: of those to its key the youngest, which are older than the
    /// one that it read; or, if it found nothing, should not have been there at all.
    fn orders(&self, read: u32, graph: &Graph, pasts: &Pasts) -> Vec<Step> {
        self.orders_of(read, self.visible_writes(read, graph, pasts), graph, pasts)
    }

    /// The writes to its key, but for the one that it read, that a read's client had seen.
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

    fn orders_of(&self, read: u32, mut visible: Vec<u64>, graph: &Graph, pasts: &Pasts) -> Vec<Step> {
        let source = self.sources[read as usize];
        let mut steps = Vec::new();
        for word in (0..visible.len()).rev() {
            while visible[word] != 0 {
                let bit = visible[word].ilog2();
                visible[word] &= !(1 << bit);
                let write = word as u32 * 64 + bit;
                // Those before it are before whatever it is before.
                for (left, past) in visible[..=word].iter_mut().zip(pasts.row(write)) {
                    *left &= !past;
                }
                steps.push(match source {
                    Some(source) => Step {
                        from: write,
                        to: source,
                        why: Reason::Seen { read, known: graph.steps.len() as u32 },
                    },
                    None => Step { from: read, to: write, why: Reason::Unwritten },
                });
            }
        }
        steps
    }

    /// The contradiction in a step that closes a circle with what there is.
    fn closes(
        &self,
        step: Step,
        graph: &Graph,
        pattern: Option<&'static str>,
        meter: &mut Meter,
    ) -> Budgeted<Clash> {
        let from = if step.why == Reason::Unwritten { graph.sight(step.from) } else { step.from };
        let mut circle = graph.path(step.to, from, graph.steps.len() as u32, meter)?.unwrap_or_default();
        circle.push(step);
        Clash::new(pattern, graph, circle, meter)
    }

    /// The bad patterns of CC, each once.
    fn causal(&self, meter: &mut Meter) -> Budgeted<Vec<Clash>> {
        let graph = self.happened_before(|_| true);
        let pasts = graph.pasts(meter)?;
        let mut found = BTreeMap::new();
        if let Some(circle) = graph.circle(meter)? {
            found.insert(0, Clash::new(Some("CyclicCO"), &graph, circle, meter)?);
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

    /// What CCv forbids beyond CC: that what reads say of the order of writes goes round in a circle.
    fn convergence(&self, meter: &mut Meter) -> Budgeted<Option<Clash>> {
        let mut graph = self.happened_before(|_| true);
        let pasts = graph.pasts(meter)?;
        let orders = self.registers.reads().flat_map(|(read, _)| self.orders(read, &graph, &pasts));
        let orders: Vec<Step> = orders.filter(|step| step.why != Reason::Unwritten).collect();
        for step in orders {
            graph.add(step.from, step.to, step.why);
        }
        let circle = graph.circle(meter)?;
        circle.map(|circle| Clash::new(Some("CyclicCF"), &graph, circle, meter)).transpose()
    }

    /// What CM forbids beyond CC.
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

    /// Whether one order of all writes and of a client's own reads explains these; the graph and the pasts are then as before. What its reads say of the order of writes is something
    /// that it has seen, too, from which more follows, until nothing does (HB of the paper, at the client's last operation).
    pub fn view(
        &self,
        reads: &[u32],
        graph: &mut Graph,
        pasts: &mut Pasts,
        [circle, unwritten]: [Option<&'static str>; 2],
        meter: &mut Meter,
    ) -> Budgeted<Option<Clash>> {
        let known = graph.steps.len();
        for &read in reads {
            // Under PRAM it counts only here what a client read.
            if let Some(write) = self.sources[read as usize].filter(|&write| !pasts.has(read, write)) {
                graph.suppose(Step { from: write, to: read, why: Reason::Read }, pasts);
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
                        return self.closes(step, graph, circle, meter).map(Some);
                    }
                    if !pasts.has(step.to, step.from) {
                        is_new = true;
                        graph.suppose(step, pasts);
                    }
                }
            }
            // What was read before it was written may tell earlier reads something, too.
            is_new |= graph.settle(u32::MAX, looked, pasts, meter)?;
        }
        if graph.steps[known..].iter().any(|step| pasts.has(step.to, step.to)) {
            let found = graph.circle(meter)?;
            return found.map(|found| Clash::new(circle, graph, found, meter)).transpose();
        }
        graph.forget(known, pasts);
        Ok(None)
    }

    fn sessions(&self, guarantees: Guarantees, meter: &mut Meter) -> Budgeted<Option<Clash>> {
        let graph = self.implied(guarantees);
        if let Some(circle) = graph.circle(meter)? {
            return Clash::new(None, &graph, circle, meter).map(Some);
        }
        if !guarantees.monotonic_reads && !guarantees.read_your_writes {
            return Ok(None);
        }
        let pasts = graph.pasts(meter)?;
        for process in self.readers() {
            let mut view = None;
            // By key, the client's last read, and what is older than what it read. With monotonic reads that is still seen and says the rest.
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
            if let Some(circle) = view.circle(meter)? {
                return Clash::new(None, &view, circle, meter).map(Some);
            }
        }
        Ok(None)
    }

    /// What follows from session guarantees: between operations, what every order of writes must keep; and apart from that, in a second node
    /// for each operation, what its client had seen by then.
    fn implied(&self, guarantees: Guarantees) -> Graph {
        let Guarantees { monotonic_reads, monotonic_writes, read_your_writes, writes_follow_reads } =
            guarantees;
        // Who reads their writes minds the order of their own only; that of others contradicts nothing that follows from that.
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

    /// Writes follow reads: what a client wrote after a read comes after what it had read. But a write does not come after itself, even
    /// where its own client read it before.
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
