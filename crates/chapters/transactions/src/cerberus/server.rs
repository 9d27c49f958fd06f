//! The servers: the keeper of the vectors, and the stores.

use std::fmt;

use ecow::EcoString;
use itertools::Itertools;
use lightcone_building_blocks::tree::TreeMap;
use lightcone_building_blocks::txn::items::{Items, Key, Seen, Value};
use lightcone_building_blocks::txn::outcome::shown;
use lightcone_sim::Ctx;
use lightcone_sim::causality::stamp::version::VersionVector;
use lightcone_sim::sorted::Map;

use super::{Cerberus, Variant};
use crate::groups::asking::GroupMsg;
use crate::groups::machine::{self, Serves};

/// The number of writes to each representation of an entity, by store.
pub type Vector = VersionVector<u16>;

/// The group that keeps the vectors. The others are stores.
pub(crate) const KEEPER: u16 = 0;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Question {
    /// Asks the keeper to merge this vector into the entity's GVV and return the result.
    Begin(EcoString, Vector),
    /// Reads from a store. Carries the transaction's version vector.
    Read(Items, Vector),
    /// Writes to a store. Carries the transaction's version vector. With `None`, the item stays absent but counts as
    /// written.
    Write(Key, Option<Value>, Vector),
}

impl fmt::Display for Question {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Question::Begin(entity, heard) => write!(f, "{entity} has {heard}"),
            Question::Read(items, _) => write!(f, "r {items}"),
            Question::Write(key, value, _) => write!(f, "{key}={}", shown(value.as_ref())),
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Answer {
    /// The entity's GVV, from the keeper.
    Known(Vector),
    /// The values read, and the store's UVV.
    Values(Seen, Vector),
    /// Confirms a write, with the new UVV.
    Written(Vector),
    /// Rejects a request because the store has seen this newer vector.
    Newer(Vector),
}

pub type Msg = GroupMsg<Question, Answer>;

/// A server's data. The keeper uses only `global`, and stores use the other fields.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Store {
    /// The GVV of each entity: the writes reported to the keeper.
    pub global: Map<EcoString, Vector>,
    /// The representations.
    pub items: TreeMap<Key, Value>,
    /// The UVV of each entity: the vector of the last write to this store.
    pub update: Map<EcoString, Vector>,
    /// The RVV of each entity: the merged vectors of all readers and writers at this store.
    pub read: Map<EcoString, Vector>,
    /// For the invariant: an entity that was written with a vector that did not cover its RVV.
    pub behind: Option<EcoString>,
}

pub type Server = machine::Server<Store, Answer>;

fn of(vectors: &Map<EcoString, Vector>, entity: &str) -> Vector {
    vectors.get(entity).cloned().unwrap_or_default()
}

impl Serves<Question, Answer> for Cerberus {
    type Items = Store;

    fn run(&self, store: &mut Store, question: &Question, ctx: &mut Ctx<'_, Cerberus>) -> Answer {
        match question {
            Question::Begin(entity, heard) => {
                if !heard.leq(&of(&store.global, entity)) {
                    store.global.or_default(entity.clone()).merge(heard);
                }
                Answer::Known(of(&store.global, entity))
            }
            Question::Read(items, known) => {
                if let Some(newer) = self.newer(store, items.about(), known) {
                    return Answer::Newer(newer);
                }
                if !known.leq(&of(&store.read, items.about())) {
                    store.read.or_default(items.about().into()).merge(known);
                }
                Answer::Values(items.among(&store.items), of(&store.update, items.about()))
            }
            Question::Write(key, value, known) => {
                let (entity, _) = key.part();
                if let Some(newer) = self.newer(store, entity, known) {
                    return Answer::Newer(newer);
                }
                if !of(&store.read, entity).leq(known) {
                    store.behind = Some(entity.into());
                }
                let mut vector = of(&store.update, entity);
                vector.merge(known);
                vector.increment(self.groups.of(ctx.me()));
                store.update.insert(entity.into(), vector.clone());
                store.read.or_default(entity.into()).merge(&vector);
                if let Some(value) = value {
                    store.items.insert(key.clone(), value.clone());
                }
                Answer::Written(vector)
            }
        }
    }
}

impl Cerberus {
    /// Returns the store's vector for `entity` if `known` does not cover it.
    pub(super) fn newer(&self, store: &Store, entity: &str, known: &Vector) -> Option<Vector> {
        let last = match self.params.variant {
            Variant::Correct => of(&store.read, entity),
            Variant::ForgetReaders => of(&store.update, entity),
            Variant::Unchecked => return None,
        };
        (!last.leq(known)).then_some(last)
    }

    pub(super) fn stores(&self, items: &Items) -> Vec<u16> {
        match items {
            Items::One(key) => vec![self.store(key)],
            Items::All(_) => (KEEPER + 1..self.groups.count()).collect_vec(),
        }
    }

    pub(super) fn store(&self, key: &Key) -> u16 {
        KEEPER + 1 + (key.part().1 - 1) % (self.groups.count() - 1)
    }
}
