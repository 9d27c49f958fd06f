//! The objects of one step, and its fuel.
//!
//! Between steps, objects are *frozen*: immutable. Reading one *thaws* it: it gets a slot here, and so an identity, and
//! is then *live*. Its body is copied when it first changes. At the step's end, the objects that the node still needs
//! are frozen again, and the heap is dropped whole.

use std::cell::Cell;
use std::collections::BTreeMap;
use std::sync::Arc;

use super::freeze::Visit;
use super::graph::Graph;
use super::list::List;
use super::stop::{Result, refuse, type_error};
use super::value::{Body, Frozen, Kind, Value, View};

/// The fuel of one step. An operation costs 1, and a copy costs in proportion to its size.
const FUEL_PER_STEP: usize = 100_000;

/// The deepest nesting of objects in a frozen value.
pub(super) const DEEPEST: u32 = 100;

/// The initial capacity of `Heap::slots`.
const FIRST_SLOTS: usize = 64;

#[derive(Default)]
pub(crate) struct Heap {
    pub(super) slots: Vec<Slot>,
    /// The objects of all loaded graphs, the server's own first. Once an object is read, its entry becomes a
    /// `Value::Live`.
    pub(super) table: Vec<Value>,
    /// `Graph::disks` and `Graph::on_disk` of the server's own graph.
    old_disks: usize,
    on_disk: usize,
    /// The results of those calls of `durable` in this step that found nothing stored.
    new_disks: Vec<Value>,
    /// The slots of the built-in lists, such as `peers`, that this step has used.
    fixed: Vec<usize>,
    pub burnt: usize,
    /// The fuel that this step has beyond `FUEL_PER_STEP`.
    extra_fuel: usize,
    /// Whether the disk may have changed since `Api::write_disk` last cleared this flag.
    pub has_unwritten: bool,
    /// The number of `Freezer`s that have run on this heap. Each marks the objects that it reaches with its own number.
    pub(super) pass: u32,
}

pub(super) struct Slot {
    pub content: Content,
    /// The frozen tree from which a `Content::Own` body was copied. Cleared when the object or a part of it changes.
    original: Option<Arc<Frozen>>,
    /// The object that contained this one in its frozen tree.
    pub owner: Option<usize>,
    /// The offset into `Heap::table` that is added to the number of each reference in the body.
    pub base: usize,
    /// Whether the object has been on the disk at some point in this step, as a result of `durable` or inside one.
    pub is_on_disk: bool,
    /// If the object is a built-in list such as `peers`, which programs must not change: its name.
    pub fixed: Option<&'static str>,
    pub mark: Visit,
    /// The number of deleted keys, each of which has left a `Value::Hole`.
    pub removed: usize,
    /// The number of key comparisons that lookups in this object have made. Decides when to build `index`.
    pub compared: usize,
    /// The position of each key by its hash, once searching has become expensive.
    pub index: Option<BTreeMap<u64, usize>>,
}

pub(super) enum Content {
    Frozen(Arc<Frozen>),
    Own(Body),
}

thread_local! {
    /// The emptied `slots` vector of the last dropped heap, for reuse. An event needs up to three heaps, and a large
    /// allocation is slow.
    static SPARE_SLOTS: Cell<Vec<Slot>> = const { Cell::new(Vec::new()) };
}

impl Drop for Heap {
    fn drop(&mut self) {
        if self.slots.capacity() >= FIRST_SLOTS {
            self.slots.clear();
            SPARE_SLOTS.set(std::mem::take(&mut self.slots));
        }
    }
}

impl Heap {
    pub fn of(graph: &Graph) -> Heap {
        let mut heap = Heap::default();
        (heap.old_disks, heap.on_disk) = (graph.disks, graph.on_disk);
        heap.slots = SPARE_SLOTS.take();
        heap.slots.reserve(FIRST_SLOTS);
        heap.load(graph);
        heap
    }

    /// Appends a graph's objects to `table`. Returns their offset there, the *base*, which must be added to the graph's
    /// references.
    pub fn load(&mut self, graph: &Graph) -> usize {
        self.extend_table(&graph.objects)
    }

    fn extend_table(&mut self, objects: &[Value]) -> usize {
        self.burnt += objects.len() / 16;
        self.table.extend_from_slice(objects);
        self.table.len() - objects.len()
    }

    /// Implements the program's call `durable(first)`, where `number` counts its earlier calls. Returns the object that
    /// is stored on the disk, or `first` if there is none yet.
    pub fn durable(&mut self, number: usize, first: &Value) -> Result<Value> {
        if number < self.old_disks {
            return self.thaw(Value::Shared(number));
        }
        // Check now that the value can be stored. The disk is written later, when an error could no longer name this
        // call's line.
        self.freeze_data(first, "the disk")?;
        self.new_disks.push(first.clone());
        self.has_unwritten = true;
        Ok(first.clone())
    }

    /// Returns the results of `durable` as live objects. While a server restarts, this includes the stored ones whose
    /// call of `durable` has not run yet.
    pub(super) fn disks(&mut self) -> Vec<Value> {
        let count = self.old_disks;
        let live = |number| self.referent(&Value::Shared(number), 0).map(Value::Live).unwrap_or_default();
        let mut disks: Vec<Value> = (0..count).map(live).collect();
        disks.extend_from_slice(&self.new_disks);
        disks
    }

    /// Whether a value is a result of `durable`.
    pub fn is_disk(&self, value: &Value) -> bool {
        match value {
            Value::Shared(number) => *number < self.old_disks,
            Value::Live(_) => {
                self.table[..self.old_disks].iter().chain(&self.new_disks).any(|disk| disk.is(value))
            }
            _ => false,
        }
    }

    /// Whether the step has changed one of the shared objects of `graph`, the graph from which this heap was created.
    pub fn has_changed_shared(&self, graph: &Graph) -> bool {
        let has_changed = |slot: &Slot| matches!(slot.content, Content::Own(_)) && slot.original.is_none();
        let shared = &self.table[graph.disks..graph.objects.len()];
        shared.iter().any(|value| matches!(value, Value::Live(object) if has_changed(&self.slots[*object])))
    }

    pub fn has_read_disk(&self) -> bool {
        self.slots.iter().any(|slot| slot.is_on_disk)
    }

    /// Gives this step the fuel of `steps` steps.
    pub fn allow_steps(&mut self, steps: usize) {
        self.extra_fuel = FUEL_PER_STEP * steps.saturating_sub(1);
    }

    fn fuel(&self) -> usize {
        FUEL_PER_STEP + self.extra_fuel
    }

    #[inline]
    pub fn burn(&mut self, fuel: usize) -> Result<()> {
        self.burnt = self.burnt.saturating_add(fuel);
        if self.burnt <= self.fuel() { Ok(()) } else { self.out_of_fuel() }
    }

    /// Burns `fuel` and returns true if that much is left. Otherwise burns nothing.
    #[inline]
    pub(super) fn try_burn(&mut self, fuel: usize) -> bool {
        let is_left = self.burnt.saturating_add(fuel) <= self.fuel();
        self.burnt += if is_left { fuel } else { 0 };
        is_left
    }

    #[cold]
    fn out_of_fuel(&mut self) -> Result<()> {
        self.burnt = self.fuel();
        refuse(
            "this step needs more than 100,000 operations. Does a loop never end, or does a value keep growing?",
        )
    }

    fn add(&mut self, content: Content, base: usize) -> usize {
        self.slots.push(Slot {
            content,
            original: None,
            owner: None,
            base,
            is_on_disk: false,
            fixed: None,
            mark: Visit::default(),
            removed: 0,
            compared: 0,
            index: None,
        });
        self.slots.len() - 1
    }

    pub fn make(&mut self, kind: Kind, items: impl IntoIterator<Item = Value>) -> Result<usize> {
        let items: List = items.into_iter().collect();
        self.burn(2 + items.len() / 2)?;
        Ok(self.add(Content::Own(Body::new(kind, items)), 0))
    }

    /// An empty object with room for so many fields.
    pub(super) fn make_object(&mut self, fields: usize) -> Result<usize> {
        self.burn(2)?;
        let body = Body {
            keys: List::with_capacity(fields),
            ..Body::new(Kind::Object, List::with_capacity(fields))
        };
        Ok(self.add(Content::Own(body), 0))
    }

    /// Adds the object for an object literal. The caller has already burnt the fuel for it.
    pub(super) fn add_literal(&mut self, keys: List, items: List) -> Value {
        let compared = (0..keys.len()).sum();
        let object = self.add(Content::Own(Body { keys, ..Body::new(Kind::Object, items) }), 0);
        self.slots[object].compared = compared;
        Value::Live(object)
    }

    pub fn array(&mut self, items: Vec<Value>) -> Result<Value> {
        self.make(Kind::Array, items).map(Value::Live)
    }

    /// JavaScript's `function.bind(...arguments)`.
    pub(super) fn bound(&mut self, function: &Value, arguments: &[Value]) -> Result<Value> {
        self.make(Kind::Bound, [std::slice::from_ref(function), arguments].concat()).map(Value::Live)
    }

    pub fn fixed_array(&mut self, name: &'static str, items: Vec<Value>) -> Result<Value> {
        self.burn(2 + items.len() / 2)?;
        Ok(Value::Live(self.fixed_slot(name, items.into())))
    }

    /// Returns the heap's one object for a built-in list. Lists are matched by their items, not by name, because an
    /// invariant can meet the `peers` of several servers.
    fn fixed_slot(&mut self, name: &'static str, items: List) -> usize {
        if let Some(&array) = self.fixed.iter().find(|&&array| self.body(array).items.iter().eq(items.iter()))
        {
            return array;
        }
        let array = self.add(Content::Own(Body::new(Kind::Array, items)), 0);
        self.slots[array].fixed = Some(name);
        self.fixed.push(array);
        array
    }

    pub fn text(&mut self, text: &str) -> Result<Value> {
        self.burn(text.len() / 8)?;
        Ok(Value::text(text))
    }

    pub(super) fn body(&self, object: usize) -> &Body {
        match &self.slots[object].content {
            Content::Frozen(frozen) => &frozen.body,
            Content::Own(body) => body,
        }
    }

    /// If `value` is a reference (`Value::Shared`), returns the entry of `table` that it points to. Otherwise returns
    /// `value`.
    pub(super) fn follow<'a>(&'a self, value: &'a Value, base: usize) -> &'a Value {
        if let Value::Shared(number) = value { self.table.get(base + number).unwrap_or(value) } else { value }
    }

    /// JavaScript's `part === value`, where `part` is a key or an item of the object `owner`, and may still be frozen.
    pub(super) fn is_same(&self, owner: usize, part: &Value, value: &Value) -> bool {
        match (value, part) {
            (Value::Live(_), Value::Shared(_)) => self.follow(part, self.slots[owner].base).is(value),
            (Value::Live(object), Value::Frozen(frozen)) => {
                frozen.fixed.is_some() && frozen.fixed == self.slots[*object].fixed
            }
            _ => part.is(value),
        }
    }

    /// Returns the object's frozen tree, if the object has not changed since it was thawed and the tree holds no
    /// reference.
    pub(super) fn plain_tree(&self, object: usize) -> Option<&Arc<Frozen>> {
        let slot = &self.slots[object];
        let tree =
            if let Content::Frozen(frozen) = &slot.content { Some(frozen) } else { slot.original.as_ref() };
        tree.filter(|tree| !tree.summary.has_reference)
    }

    /// Drops the `original` tree of an object and of the objects that contain it, so that they are frozen anew.
    pub(super) fn outdate(&mut self, mut object: Option<usize>) {
        while let Some(slot) = object.map(|object| &mut self.slots[object]) {
            object = slot.original.take().and(slot.owner);
        }
    }

    pub(super) fn body_of<'a>(&'a self, value: &'a Value) -> Option<&'a Body> {
        match self.follow(value, 0) {
            Value::Live(object) => Some(self.body(*object)),
            Value::Frozen(frozen) => Some(&frozen.body),
            _ => None,
        }
    }

    pub fn kind(&self, value: &Value) -> Option<Kind> {
        self.body_of(value).map(|body| body.kind)
    }

    pub fn is_function(&self, value: &Value) -> bool {
        matches!(value, Value::Function(_) | Value::Builtin(_))
            || matches!(self.kind(value), Some(Kind::Closure(_) | Kind::Bound | Kind::Class))
    }

    /// The number of an object's items, counting the holes that deleted keys have left.
    pub fn places(&self, object: usize) -> usize {
        self.body(object).items.len()
    }

    fn own(&mut self, object: usize) -> Result<&mut Body> {
        if let Content::Frozen(frozen) = &self.slots[object].content {
            let body = frozen.body.clone();
            self.burn(body.keys.weight() + body.items.weight())?;
            let slot = &mut self.slots[object];
            if let Content::Frozen(frozen) = std::mem::replace(&mut slot.content, Content::Own(body)) {
                slot.original = Some(frozen);
            }
        }
        match &mut self.slots[object].content {
            Content::Own(body) => Ok(body),
            Content::Frozen(_) => unreachable!("the body was copied above"),
        }
    }

    pub(super) fn body_mut(&mut self, object: usize) -> Result<&mut Body> {
        if self.body(object).shape.is_locked {
            return type_error("`Object.freeze` has made this object read-only. Change a copy");
        }
        self.unlocked_body(object)
    }

    /// Like `body_mut`, for a change that `Object.freeze` does not prevent.
    pub(super) fn unlocked_body(&mut self, object: usize) -> Result<&mut Body> {
        if let Some(name) = self.slots[object].fixed {
            return refuse(format!("`{name}` cannot be changed. Make a copy with `[...{name}]`"));
        }
        self.has_unwritten |= self.slots[object].is_on_disk;
        self.own(object)?;
        self.outdate(Some(object));
        self.own(object)
    }

    /// Returns the slot of a live object, a shared object or a built-in list, and thaws it if necessary. Returns `None`
    /// for any other frozen tree, and for a value that is not an object.
    pub(super) fn referent(&mut self, value: &Value, base: usize) -> Option<usize> {
        let index = match value {
            Value::Live(object) => return Some(*object),
            Value::Frozen(frozen) => {
                return frozen.fixed.map(|name| self.fixed_slot(name, frozen.body.items.clone()));
            }
            Value::Shared(number) => base + number,
            _ => return None,
        };

        let object = match std::mem::take(self.table.get_mut(index)?) {
            Value::Frozen(frozen) if frozen.fixed.is_none() => self.add(Content::Frozen(frozen), base),
            other => self.referent(&other, base)?,
        };
        self.slots[object].is_on_disk |= index < self.on_disk;
        self.table[index] = Value::Live(object);
        Some(object)
    }

    /// Makes a frozen value live, so that the program can use it. The value must come from `freeze_data` or from this
    /// server's own memory.
    pub fn thaw(&mut self, value: Value) -> Result<Value> {
        self.thaw_at(value, 0)
    }

    /// Like `thaw`, for a value whose graph was loaded at `base`.
    pub fn thaw_at(&mut self, value: Value, base: usize) -> Result<Value> {
        let object = match value {
            Value::Frozen(frozen) if frozen.fixed.is_none() => Some(self.add(Content::Frozen(frozen), base)),
            Value::Frozen(_) | Value::Shared(_) => self.referent(&value, base),
            Value::Graph(objects) => {
                let base = self.extend_table(&objects);
                self.referent(&Value::Shared(0), base)
            }
            _ => return Ok(value),
        };
        self.burn(2)?;
        Ok(object.map(Value::Live).unwrap_or_default())
    }

    /// Thaws `part`, a key or an item of `owner`. `list` selects the owner's keys or its items, and `index` is the
    /// index in that list.
    fn thaw_part(
        &mut self,
        owner: usize,
        part: Value,
        index: usize,
        list: fn(&mut Body) -> &mut List,
    ) -> Result<Value> {
        let is_reference = matches!(part, Value::Shared(_));
        let live = self.thaw_at(part, self.slots[owner].base)?;
        // A second read must give the same live object. `table` records it for a shared object. For any other, store it
        // in its owner.
        if let Value::Live(object) = live
            && !is_reference
        {
            self.slots[object].owner = Some(owner);
            self.slots[object].is_on_disk = self.slots[owner].is_on_disk;
            list(self.own(owner)?).set(index, live.clone());
        }
        Ok(live)
    }

    /// Returns the item at index `index`, or `Value::Hole` if there is none. Reading it twice gives the same object.
    pub fn item(&mut self, object: usize, index: usize) -> Result<Value> {
        match self.body(object).items.get(index).cloned() {
            Some(item @ (Value::Frozen(_) | Value::Shared(_) | Value::Graph(_))) => {
                self.thaw_part(object, item, index, |body| &mut body.items)
            }
            item => Ok(item.unwrap_or(Value::Hole)),
        }
    }

    /// Returns the key at index `index`. Reading it twice gives the same object.
    pub(super) fn key_at(&mut self, table: usize, index: usize) -> Result<Option<Value>> {
        match self.body(table).keys.get(index).cloned() {
            Some(key @ (Value::Frozen(_) | Value::Shared(_))) => {
                self.thaw_part(table, key, index, |body| &mut body.keys).map(Some)
            }
            key => Ok(key),
        }
    }

    pub fn items(&mut self, object: usize, places: std::ops::Range<usize>) -> Result<Vec<Value>> {
        self.burn(places.len() / 2)?;
        places.map(|index| self.item(object, index)).collect()
    }

    pub(super) fn all_items(&mut self, object: usize) -> Result<Vec<Value>> {
        self.items(object, 0..self.places(object))
    }

    /// Starts to iterate, as `for…of` does.
    pub(super) fn iterator(&mut self, value: &Value) -> Result<usize> {
        let (source, view) = match (value, self.kind(value)) {
            (Value::Live(object), Some(Kind::Iterator(_))) => return Ok(*object),
            (Value::Text(text), _) => {
                self.burn(text.len())?;
                (self.array(text.chars().map(Value::text).collect())?, View::Values)
            }
            (_, Some(Kind::Array | Kind::Set)) => (value.clone(), View::Values),
            (_, Some(Kind::Map)) => (value.clone(), View::Entries),
            (_, Some(Kind::Object)) => {
                return type_error(
                    "an object is not iterable. Use `Object.keys`, `Object.values` or `Object.entries`",
                );
            }
            (_, Some(Kind::Promise(_))) => {
                return type_error("a promise is not iterable. Is an `await` missing?");
            }
            _ => return type_error(format!("{} is not iterable", self.show(value, 40))),
        };
        self.make(Kind::Iterator(view), [source, Value::count(0)])
    }

    /// The iterator's next value. It sees what was added to its collection meanwhile.
    pub(super) fn next(&mut self, iterator: usize) -> Result<Option<Value>> {
        // An iterator of an earlier step has yet to thaw its collection.
        if !matches!(self.body(iterator).items.get(0), Some(Value::Live(_))) {
            let source = self.item(iterator, 0)?;
            self.body_mut(iterator)?.items.set(0, source);
        }

        let body = self.body(iterator);
        let (Kind::Iterator(view), Some(&Value::Live(source)), Some(mut index)) =
            (body.kind, body.items.get(0), body.items.get(1).and_then(Value::as_index))
        else {
            return Ok(None);
        };
        while self.body(source).keys.get(index).is_some_and(Value::is_hole) {
            self.burn(1)?;
            index += 1;
        }
        self.burn(1)?;
        let is_over = index >= self.places(source);
        self.own(iterator)?.items.set(1, if is_over { Value::Null } else { Value::count(index + 1) });
        if is_over {
            return Ok(None);
        }
        let key = self.key_at(source, index)?.unwrap_or(Value::count(index));
        if view == View::Keys {
            return Ok(Some(key));
        }
        let item = self.item(source, index)?.or_undefined();
        if view == View::Values { Ok(Some(item)) } else { self.array(vec![key, item]).map(Some) }
    }

    /// All values that `...value` would spread.
    pub fn spread(&mut self, value: &Value) -> Result<Vec<Value>> {
        let (iterator, mut all) = (self.iterator(value)?, Vec::new());
        while let Some(next) = self.next(iterator)? {
            all.push(next);
        }
        Ok(all)
    }
}
