//! A replica's durable state, and its replication by states, deltas or operations.

use lightcone_building_blocks::tree::TreeSet;
use lightcone_sim::NodeId;
use lightcone_sim::causality::stamp::version::Dot;
use lightcone_sim::ids::OpId;
use lightcone_sim::sorted::{Map, Set};

use super::data::{Change, Data, Entry, Type};
use super::{Clock, Form, Op, Params, Variant};

const TEXT: &str = "a text knows `type 0 hello`, `erase 0 5` and `read`";

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Update {
    pub dot: Dot,
    /// The causal dependencies: the updates that the origin had seen. Empty unless the form is `Operations`.
    pub after: Set<Dot>,
    pub change: Change,
}

/// A full state or a delta, sent to another replica to merge.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct News {
    /// The updates that the receiver must have seen before it merges this delta (the causal delta-merging condition).
    /// Empty for a full state.
    pub since: Set<Dot>,
    pub seen: Set<Dot>,
    /// The updates in `since` whose entries are still live at the sender.
    pub kept: Set<Dot>,
    /// The changes made by updates that are not in `since`.
    pub data: Data,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Replica {
    pub seen: Set<Dot>,
    pub data: Data,
    /// All applied updates, kept to catch up other replicas. Empty unless the form is `Operations`.
    pub log: Map<Dot, Update>,
    /// Updates buffered until their causal dependencies arrive.
    pub early: Map<Dot, Update>,
    /// The client calls already applied, to detect duplicates.
    pub(super) calls: TreeSet<OpId>,
}

impl Replica {
    pub fn new(kind: Type) -> Replica {
        Replica {
            seen: Set::new(),
            data: Data::new(kind),
            log: Map::new(),
            early: Map::new(),
            calls: TreeSet::new(),
        }
    }

    /// Translates a client's operation into a change. Fails if the type does not support the operation.
    pub fn change(&self, kind: Type, op: &Op) -> Result<Change, &'static str> {
        let data = &self.data;
        let count = |text: &str, sign: i64| {
            let by = text.parse::<u32>().map_err(|_| "a counter knows `add 2`, `remove 1` and `read`")?;
            Ok(Change::Count(sign * i64::from(by)))
        };
        let entry = |key: &str, value: &str| Some(Entry { key: key.into(), value: value.into() });
        match (kind, op) {
            (Type::Counter | Type::Sum | Type::Mean, Op::Add(by)) => count(by, 1),
            (Type::Counter | Type::Sum | Type::Mean, Op::Remove(by)) => count(by, -1),
            (Type::AddWins, Op::Add(element)) => {
                Ok(Change::Replace(data.entries_of(element), entry(element, "")))
            }
            (Type::AddWins | Type::Map, Op::Remove(key)) => Ok(Change::Replace(data.entries_of(key), None)),
            (Type::Map, Op::Put(key, value)) => Ok(Change::Replace(data.entries_of(key), entry(key, value))),
            (Type::MultiValue, Op::Write(value)) => {
                Ok(Change::Replace(data.entries_of(""), entry("", value)))
            }
            (Type::LastWriterWins | Type::LastArrival, Op::Write(value)) => {
                Ok(Change::Write(data.time() + 1, value.clone()))
            }
            (Type::LastWriterWinsMap, Op::Put(key, value)) => {
                Ok(Change::Set(data.time() + 1, key.clone(), Some(value.clone())))
            }
            (Type::LastWriterWinsMap, Op::Remove(key)) => Ok(Change::Set(data.time() + 1, key.clone(), None)),
            (Type::Rga | Type::Logoot | Type::Fugue, Op::Type(index, typed)) => match data {
                Data::Text(text) => Ok(Change::Type(text.place(kind, *index), typed.clone())),
                _ => Err(TEXT),
            },
            (Type::Rga | Type::Logoot | Type::Fugue, Op::Erase(index, count)) => match data {
                Data::Text(text) => Ok(Change::Erase(text.letters(*index, *count))),
                _ => Err(TEXT),
            },
            (Type::Rga | Type::Logoot | Type::Fugue, _) => Err(TEXT),
            (Type::TwoPhase, Op::Add(element)) => Ok(Change::Include(element.clone())),
            (Type::TwoPhase, Op::Remove(element)) => Ok(Change::Exclude(element.clone())),
            (Type::AddWins | Type::TwoPhase, _) => Err("a set knows `add x`, `remove x` and `read`"),
            (Type::Map | Type::LastWriterWinsMap, _) => Err("a map knows `put x 1`, `remove x` and `read`"),
            (Type::MultiValue | Type::LastWriterWins | Type::LastArrival, _) => {
                Err("a register knows `write x` and `read`")
            }
            _ => Err("a counter knows `add 2`, `remove 1` and `read`"),
        }
    }

    pub fn update(&mut self, me: NodeId, params: &Params, change: Change) -> Update {
        let seen = &self.seen;
        let count = seen.iter().filter(|dot| dot.by == me).map(|dot| dot.count).max().unwrap_or(0) + 1;
        let after = if params.form == Form::Operations { seen.clone() } else { Set::new() };
        let update = Update { dot: Dot { by: me, count }, after, change };
        self.execute(params, update.clone());
        update
    }

    fn execute(&mut self, params: &Params, update: Update) {
        self.data.apply(update.dot, &update.change);
        self.seen.insert(update.dot);
        if params.form == Form::Operations {
            self.log.insert(update.dot, update);
        }
    }

    /// Applies another replica's updates, each once and in causal order.
    pub fn take(&mut self, params: &Params, updates: &[Update]) {
        for update in updates {
            if params.variant == Variant::CountTwice || !self.seen.contains(&update.dot) {
                self.early.insert(update.dot, update.clone());
            }
        }
        let is_next = |update: &Update, seen: &Set<Dot>| {
            params.variant == Variant::AnyOrder || update.after.is_subset(seen)
        };
        loop {
            let next =
                self.early.values().find(|update| is_next(update, &self.seen)).map(|update| update.dot);
            let Some(update) = next.and_then(|dot| self.early.remove(&dot)) else { break };
            self.execute(params, update);
        }
    }

    /// Merges a state or a delta. Returns false if the delta depends on updates that this replica has not seen.
    pub fn merge(&mut self, kind: Type, news: &News) -> bool {
        let can = news.since.is_subset(&self.seen);
        if can {
            self.data.merge(kind, &self.seen, news);
            self.seen.extend(news.seen.iter().copied());
        }
        can
    }

    /// Counts the register's lost writes: those discarded in favour of a concurrent write, rather than knowingly
    /// overwritten. Returns `None` unless the form is `Operations`, which keeps the history, and the clock respects
    /// causality.
    pub(super) fn lost_writes(&self, params: &Params) -> Option<usize> {
        let is_register = matches!(params.kind, Type::LastWriterWins | Type::MultiValue);
        if !is_register || params.form != Form::Operations || params.clock == Clock::Wall {
            return None;
        }
        // The writes that are still there, or were replaced on purpose.
        let mut accounted = self.data.entries_of("");
        let mut by_time: Map<(u64, NodeId), &Update> = Map::new();
        for update in self.log.values() {
            match &update.change {
                Change::Replace(replaced, _) => accounted.extend(replaced.iter().copied()),
                Change::Write(time, _) => _ = by_time.insert((*time, update.dot.by), update),
                _ => {}
            }
        }
        let writes: Vec<&Update> = by_time.values().copied().collect();
        for (index, write) in writes.iter().enumerate() {
            let replaced = writes[..index].iter().rfind(|earlier| write.after.contains(&earlier.dot));
            accounted.extend(replaced.map(|earlier| earlier.dot));
        }
        accounted.extend(writes.last().map(|winner| winner.dot));
        Some(self.log.keys().filter(|dot| !accounted.contains(*dot)).count())
    }

    /// Returns the delta for a replica that already has the updates in `since`. An empty set gives the full state.
    pub fn news(&self, since: Set<Dot>) -> News {
        let (data, kept) = self.data.since(&self.seen, &since);
        News { since, seen: self.seen.clone(), kept, data }
    }
}
