//! The servers: the keeper of the vectors, and the stores.

use std::fmt;

use ecow::EcoString;
use itertools::Itertools;
use lightcone_kit::tree::TreeMap;
use lightcone_kit::txn::items::{Items, Key, Seen, Value};
use lightcone_kit::txn::outcome::shown;
use lightcone_sim::protocol::Ctx;
use lightcone_sim::sorted::Map;
use lightcone_sim::stamp::version::VersionVector;

use super::{Cerberus, Variant};
use crate::groups::asking::GroupMsg;
use crate::groups::machine::{self, Serves};

/// How often each representation of an entity was written, by the number of its store.
pub type Vector = VersionVector<u16>;

/// The group that keeps the vectors. The others are stores.
pub const KEEPER: u16 = 0;

/// What a client asks.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Question {
    /// The keeper: what is there of this entity? This much I have heard of.
    Begin(EcoString, Vector),
    /// A store: what are these? So much there was of the entity when my transaction began.
    Read(Items, Vector),
    /// A store: to write this. So much there was of the entity when my transaction began. `None`: the item stays absent, and only counts
    /// as written.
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

/// What it hears.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Answer {
    /// The keeper: so much there is of the entity.
    Known(Vector),
    /// From a store: its contents, and what its last writer knew.
    Values(Seen, Vector),
    /// A store: it is written, and there is so much of the entity.
    Written(Vector),
    /// A store: somebody was here who knew more than you. He knew this.
    Newer(Vector),
}

/// A message.
pub type Msg = GroupMsg<Question, Answer>;

/// What a server has. The keeper has vectors, and a store has the rest.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Store {
    /// GVV: what there is of each entity, as far as the keeper has heard.
    pub global: Map<EcoString, Vector>,
    /// The representations.
    pub items: TreeMap<Key, Value>,
    /// UVV: what the representation's last writer knew.
    pub update: Map<EcoString, Vector>,
    /// RVV: what was known by all who have read or written it.
    pub read: Map<EcoString, Vector>,
    /// For readers of a run: an entity that somebody has written who knew less than others who had read it.
    pub behind: Option<EcoString>,
}

/// A server's memory.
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
    /// What others have known who were at this representation before, if that is more than this.
    fn newer(&self, store: &Store, entity: &str, known: &Vector) -> Option<Vector> {
        let last = match self.params.variant {
            Variant::Correct => of(&store.read, entity),
            Variant::ForgetReaders => of(&store.update, entity),
            Variant::Unchecked => return None,
        };
        (!last.leq(known)).then_some(last)
    }

    /// The stores that have these. The first representation is in the first store.
    pub(super) fn stores(&self, items: &Items) -> Vec<u16> {
        match items {
            Items::One(key) => vec![self.store(key)],
            Items::All(_) => (KEEPER + 1..self.groups.count()).collect_vec(),
        }
    }

    /// The store that has this.
    pub(super) fn store(&self, key: &Key) -> u16 {
        KEEPER + 1 + (key.part().1 - 1) % (self.groups.count() - 1)
    }
}
