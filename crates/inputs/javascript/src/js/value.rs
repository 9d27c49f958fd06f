//! Values. Between steps, objects are immutable trees, which may refer into a `Graph`. A step works on them in its `Heap`.

use std::fmt;
use std::hash::{Hash, Hasher};
use std::sync::Arc;

use ecow::EcoString;

use super::heap::Heap;
use super::list::List;
use super::syntax::ClassId;

#[derive(Clone, Default)]
// An 8-byte tag keeps all payloads aligned. With a 1-byte tag, `Bool` would lie right behind it, and each copy of a
// value would move seven unaligned bytes, which stalls the processor.
#[repr(u64)]
pub(crate) enum Value {
    #[default]
    Undefined,
    Null,
    Bool(bool),
    /// Never `NaN`.
    Number(f64),
    Text(EcoString),
    /// An object of the current step, by its index in the heap.
    Live(usize),
    /// An object of an earlier step. Programs never see one: reading it makes it live.
    Frozen(Arc<Frozen>),
    /// A reference to an object of an earlier step, by its number in a table. Reading it makes the object live.
    Shared(usize),
    /// A frozen copy, such as a message, that contains shared objects, and so carries its own table of them. The copied
    /// value is the table's first object.
    Graph(Arc<[Value]>),
    /// A function that exists once and captures no variable, by its index in the program.
    Function(usize),
    Builtin(&'static str),
    /// The absence of a value: a gap in an array, a deleted key, a variable before its declaration, or the result of a
    /// `?.` that skips the rest of its chain.
    Hole,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Kind {
    Array,
    Object,
    Error,
    Map,
    Set,
    /// A function, by its index in the program. The items are the cells that it has captured.
    Closure(usize),
    /// A box for a local variable that a closure has captured. Its only item is the variable's value.
    Cell {
        is_assigned: bool,
    },
    /// The items are the collection and the next position in it.
    Iterator(View),
    /// The keys and items are the static fields.
    Class,
    /// A result of `bind`. The items are the function, its `this` and its first arguments.
    Bound,
    /// While the promise is pending (`None`), the items are the reactions that wait for it. Once it is settled, the
    /// only item is its value or its reason.
    Promise(Option<Outcome>),
    /// An async call that is suspended at the `await` with this expression id. The items are its local variables, the
    /// intermediate values that it has saved, and the promise that the call returned.
    Waiting(usize),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Outcome {
    Fulfilled,
    Rejected,
}

/// An object's class, and whether `Object.freeze` has locked it. Both are lost when the object is copied into a
/// message.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct Shape {
    pub class: Option<ClassId>,
    /// Whether `Object.freeze` was called on the object.
    pub is_locked: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum View {
    Keys,
    Values,
    Entries,
}

/// The contents of an object of any kind. Objects, maps and sets have a key for each item, in the order of insertion.
#[derive(Clone)]
pub(crate) struct Body {
    pub kind: Kind,
    pub keys: List,
    pub items: List,
    pub shape: Shape,
}

impl Body {
    pub fn new(kind: Kind, items: List) -> Body {
        Body { kind, keys: List::default(), items, shape: Shape::default() }
    }
}

pub(crate) struct Frozen {
    pub body: Body,
    pub summary: Summary,
    /// If this is a built-in list, such as `peers`: its name.
    pub fixed: Option<&'static str>,
}

/// Facts about a frozen tree, kept so that nobody has to walk it again.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Summary {
    /// The hash is part of every run's checksum, so the way in which it is computed must never change.
    pub hash: u64,
    pub depth: u32,
    /// Whether the tree holds a function, a promise or an iterator. A server's memory can hold those, but its disk and
    /// its messages cannot.
    pub has_function: bool,
    /// Whether the tree holds an instance or a locked object.
    pub has_shape: bool,
    /// Whether the tree refers to a shared object or a built-in list.
    pub has_reference: bool,
}

impl Summary {
    pub fn of(hash: u64) -> Summary {
        Summary { hash, ..Summary::default() }
    }

    pub fn then(self, next: Summary) -> Summary {
        Summary {
            hash: mix(self.hash, next.hash),
            depth: self.depth.max(next.depth),
            has_function: self.has_function || next.has_function,
            has_shape: self.has_shape || next.has_shape,
            has_reference: self.has_reference || next.has_reference,
        }
    }
}

/// Combines two hashes with the finalizer of SplitMix64.
fn mix(state: u64, next: u64) -> u64 {
    let x = state.wrapping_mul(0x9e37_79b9_7f4a_7c15).wrapping_add(next).wrapping_add(1);
    let x = (x ^ (x >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    let x = (x ^ (x >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    x ^ (x >> 31)
}

fn hash_text(tag: u64, text: &str) -> u64 {
    let word = |bytes: &[u8]| bytes.iter().fold(0, |word, &byte| word << 8 | u64::from(byte));
    text.as_bytes().chunks(8).map(word).fold(mix(mix(0, tag), text.len() as u64), mix)
}

impl Value {
    pub fn text(text: impl Into<EcoString>) -> Value {
        Value::Text(text.into())
    }

    pub fn count(count: usize) -> Value {
        Value::Number(count as f64)
    }

    pub fn as_text(&self) -> Option<&str> {
        if let Value::Text(text) = self { Some(text) } else { None }
    }

    pub fn as_number(&self) -> Option<f64> {
        if let Value::Number(number) = self { Some(*number) } else { None }
    }

    /// The value as a whole number from 0 that can index an array.
    pub fn as_index(&self) -> Option<usize> {
        let number = self.as_number()?;
        (number >= 0.0 && number < f64::from(u32::MAX) && number.fract() == 0.0).then_some(number as usize)
    }

    pub fn is_nullish(&self) -> bool {
        matches!(self, Value::Undefined | Value::Null)
    }

    pub fn is_hole(&self) -> bool {
        matches!(self, Value::Hole)
    }

    pub fn is_primitive(&self) -> bool {
        self.is_nullish() || matches!(self, Value::Bool(_) | Value::Number(_) | Value::Text(_))
    }

    pub(super) fn is_object(&self) -> bool {
        matches!(self, Value::Live(_) | Value::Frozen(_) | Value::Shared(_))
    }

    /// Whether the value is, or contains, an index into a heap or a table of shared objects, and so cannot be used
    /// without them.
    pub fn is_linked(&self) -> bool {
        match self {
            Value::Live(_) | Value::Shared(_) => true,
            Value::Frozen(frozen) => frozen.summary.has_reference,
            _ => false,
        }
    }

    pub fn is_truthy(&self) -> bool {
        match self {
            Value::Undefined | Value::Null | Value::Hole => false,
            Value::Bool(value) => *value,
            Value::Number(number) => *number != 0.0,
            Value::Text(text) => !text.is_empty(),
            _ => true,
        }
    }

    pub fn or_undefined(self) -> Value {
        if self.is_hole() { Value::Undefined } else { self }
    }

    /// JavaScript's `===`.
    pub fn is(&self, other: &Value) -> bool {
        match (self, other) {
            (Value::Undefined, Value::Undefined) | (Value::Null, Value::Null) => true,
            (Value::Bool(one), Value::Bool(other)) => one == other,
            (Value::Number(one), Value::Number(other)) => one == other,
            (Value::Text(one), Value::Text(other)) => one == other,
            (Value::Live(one), Value::Live(other)) | (Value::Function(one), Value::Function(other)) => {
                one == other
            }
            (Value::Builtin(one), Value::Builtin(other)) => one == other,
            _ => false,
        }
    }

    /// The fuel for comparing or hashing this value once, not counting an object's contents. Only long strings cost
    /// any.
    pub fn weight(&self) -> usize {
        self.as_text().map_or(0, |text| text.len() / 64)
    }

    pub fn summary(&self) -> Summary {
        let tagged = |tag, number: u64| Summary::of(mix(mix(0, tag), number));
        match self {
            Value::Undefined => tagged(1, 0),
            Value::Null => tagged(2, 0),
            Value::Bool(value) => tagged(3, u64::from(*value)),
            Value::Number(number) => tagged(4, number.to_bits()),
            Value::Text(text) => Summary::of(hash_text(5, text)),
            Value::Live(index) => tagged(6, *index as u64),
            Value::Frozen(frozen) => frozen.summary,
            Value::Shared(number) => Summary { has_reference: true, ..tagged(7, *number as u64) },
            Value::Graph(objects) => {
                tagged(11, objects.iter().map(|object| object.summary().hash).fold(0, mix))
            }
            Value::Function(index) => Summary { has_function: true, ..tagged(8, *index as u64) },
            Value::Builtin(name) => Summary { has_function: true, ..Summary::of(hash_text(9, name)) },
            Value::Hole => tagged(10, 0),
        }
    }

    /// Describes a frozen value in about `limit` characters at most.
    pub fn show(&self, limit: usize) -> String {
        let mut heap = Heap::default();
        match self {
            Value::Graph(_) => {
                heap.thaw(self.clone()).map(|live| heap.show(&live, limit)).unwrap_or_default()
            }
            _ => heap.show(self, limit),
        }
    }
}

/// Frozen trees are compared by their 64-bit hashes, as the explorer compares states. So a comparison never walks a tree.
impl PartialEq for Value {
    fn eq(&self, other: &Value) -> bool {
        match (self, other) {
            (Value::Function(_), _) | (Value::Text(_), Value::Text(_)) => self.is(other),
            _ => self.summary().hash == other.summary().hash,
        }
    }
}

impl Eq for Value {}

impl Hash for Value {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.summary().hash.hash(hasher);
    }
}

impl fmt::Debug for Value {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.show(500))
    }
}
