//! Turns the objects of a step into immutable values: a server's memory, its disk, or a message.
//!
//! A first pass finds the shared objects: those that are reached twice. A second pass builds the immutable trees, and
//! numbers the shared objects in the order in which it meets them. So equal graphs have equal hashes, however they came
//! about. Both passes skip a tree that the step has not read, unless it refers to a shared object.

use std::borrow::Cow;
use std::sync::Arc;

use super::classes::private_name;
use super::graph::Graph;
use super::heap::{Content, DEEPEST, Heap};
use super::list::List;
use super::stop::{Interruption, Result, refuse};
use super::syntax::Program;
use super::value::{Body, Frozen, Kind, Shape, Summary, Value};

/// The notes that a `Freezer` keeps on an object: whether it is shared, and its number in the new table.
#[derive(Clone, Copy, Default)]
pub(super) struct Visit {
    /// The value of `Heap::pass` for the last freezer that reached the object.
    pass: u32,
    is_shared: bool,
    number: Option<u32>,
}

#[derive(Clone, Copy, PartialEq)]
enum Target {
    Memory,
    Disk,
    Copy,
}

struct Freezer<'a> {
    heap: &'a mut Heap,
    target: Target,
    /// The new table of shared objects. An object's number is its index here. Those from index `done` on are not frozen
    /// yet.
    table: Vec<Value>,
    done: usize,
}

impl Heap {
    /// Freezes a server's variables in place, together with the results of `durable`. A variable that cannot be frozen,
    /// for example because it is nested too deeply, falls back to its value in `before`. The first such error is
    /// returned.
    pub fn freeze_memory(
        &mut self,
        variables: &mut [Value],
        before: &[Value],
        program: &Program,
    ) -> (Graph, Option<Box<Interruption>>) {
        let roots = self.disks();
        let disks = roots.len();
        let mut freezer = Freezer::new(self, Target::Memory, roots, variables);
        let mut unkept = freezer.complete_table().err();
        let on_disk = freezer.table.len();

        for (index, variable) in variables.iter_mut().enumerate() {
            // A fast path: most variables are functions, numbers and short strings, which need no freezing.
            if !variable.is_object() && freezer.heap.try_burn(1 + variable.weight()) {
                continue;
            }

            let frozen = freezer.value(variable, 0, DEEPEST);
            match freezer.complete_table().and(frozen) {
                Ok(Some(frozen)) => *variable = frozen,
                Ok(None) => {}
                Err(mut stop) => {
                    let global = program.globals().nth(index);
                    stop.line =
                        global.map_or_else(|| program.line_of(freezer.heap, variable), |global| global.line);
                    // The old value cannot be restored if it holds a reference, which would point into the previous
                    // table.
                    *variable =
                        before.get(index).filter(|old| !old.is_linked()).cloned().unwrap_or(Value::Hole);
                    unkept.get_or_insert(stop);
                }
            }
        }
        (Graph { objects: freezer.table.into(), disks, on_disk }, unkept)
    }

    /// Returns a frozen copy of the results of `durable`, to be written to disk. It shares no object with the server's
    /// memory.
    pub fn freeze_disk(&mut self) -> Result<Graph> {
        let roots = self.disks();
        let disks = roots.len();
        let objects = Freezer::new(self, Target::Disk, roots, &[]).into_data("the disk")?;
        Ok(Graph { disks, on_disk: objects.len(), objects: objects.into() })
    }

    /// Returns an immutable copy, as `structuredClone` makes it. `what` names it in the error.
    pub fn freeze_data(&mut self, value: &Value, what: &str) -> Result<Value> {
        self.burn(1 + value.weight())?;
        if value.is_primitive() {
            return Ok(value.clone());
        }
        let mut objects = Freezer::new(self, Target::Copy, vec![value.clone()], &[]).into_data(what)?;
        Ok(if objects[0].is_linked() { Value::Graph(objects.into()) } else { objects.swap_remove(0) })
    }
}

impl<'a> Freezer<'a> {
    /// Starts the table with `roots`. The live objects among them get the first numbers, even if they are not shared.
    fn new(heap: &'a mut Heap, target: Target, roots: Vec<Value>, variables: &[Value]) -> Freezer<'a> {
        heap.pass += 1;
        let mut freezer = Freezer { heap, target, table: roots, done: 0 };
        freezer.find_shared(variables);

        for (number, root) in (0..).zip(&mut freezer.table) {
            let &mut Value::Live(object) = root else { continue };
            let mark = &mut freezer.heap.slots[object].mark;
            mark.is_shared = true;
            match mark.number {
                Some(earlier) => *root = Value::Shared(earlier as usize),
                None => mark.number = Some(number),
            }
        }
        freezer
    }

    fn find_shared(&mut self, variables: &[Value]) {
        let roots = self.table.iter().chain(variables).filter(|value| value.is_linked());
        let mut pending = Vec::with_capacity(16);
        pending.extend(roots.map(|value| (value.clone(), 0)));

        let mut work = 0;
        while let Some((value, base)) = pending.pop() {
            work += 1;
            let (body, base) = match (self.heap.referent(&value, base), &value) {
                (Some(object), _) if self.reach(object) => {
                    (self.heap.body(object), self.heap.slots[object].base)
                }
                (None, Value::Frozen(frozen)) => (&frozen.body, base),
                _ => continue,
            };
            for list in [&body.keys, &body.items] {
                work += list.weight();
                let mut from = 0;
                while let Some((index, part)) = list.next_linked(from) {
                    pending.push((part.clone(), base));
                    from = index + 1;
                }
            }
        }
        self.heap.burnt += work / 2;
    }

    /// Records that `find_shared` has reached an object. A second visit may mark it as shared. Returns whether its keys
    /// and items still have to be searched.
    fn reach(&mut self, object: usize) -> bool {
        let slot = &mut self.heap.slots[object];
        if slot.mark.pass != self.heap.pass {
            slot.mark = Visit { pass: self.heap.pass, ..Visit::default() };
            slot.is_on_disk |= self.target == Target::Disk;
            let (kind, has_links) = match &slot.content {
                Content::Frozen(frozen) => (frozen.body.kind, frozen.summary.has_reference),
                Content::Own(body) => (body.kind, true),
            };
            // A pending promise always goes into the table: as a tree, a long chain of `then` would be nested too
            // deeply.
            slot.mark.is_shared = matches!(kind, Kind::Promise(None));
            return has_links;
        }

        if self.needs_number(object) {
            self.heap.slots[object].mark.is_shared = true;
            self.heap.outdate(self.heap.slots[object].owner);
        }
        false
    }

    /// Whether an object that is reached twice must keep its identity in the table, because a program could tell two
    /// copies of it apart.
    fn needs_number(&self, object: usize) -> bool {
        let body = self.heap.body(object);
        match body.kind {
            Kind::Cell { is_assigned: false } => body.items.iter().any(Value::is_object),
            _ => self.fixed_name(object).is_none(),
        }
    }

    /// If the object is a built-in list, such as `peers`, returns its name. Returns `None` when freezing for the disk
    /// or for a copy, where the list becomes an ordinary array.
    fn fixed_name(&self, object: usize) -> Option<&'static str> {
        self.heap.slots[object].fixed.filter(|_| self.target == Target::Memory)
    }

    /// Freezes the objects in `table` that are still live. Continues after an error, so that none of them stays live.
    fn complete_table(&mut self) -> Result<()> {
        let mut result = Ok(());
        while let Some(next) = self.table.get(self.done) {
            if let &Value::Live(object) = next {
                self.table[self.done] = match self.contents(object, DEEPEST) {
                    Ok(frozen) => frozen,
                    Err(stop) => {
                        result = result.and(Err(stop));
                        Value::Undefined
                    }
                };
            }
            self.done += 1;
        }
        result
    }

    fn into_data(mut self, what: &str) -> Result<Vec<Value>> {
        self.complete_table()?;
        if self.target == Target::Copy {
            for index in 0..self.table.len() {
                self.table[index] = self.without_shapes(self.table[index].clone())?;
            }
        }

        match self.table.iter().find(|object| object.summary().has_function).map(path_to_function) {
            None => Ok(self.table),
            Some((path, found)) => {
                let index = if path.is_empty() { path } else { format!(", but has one in `{path}`") };
                refuse(match self.heap.kind(found) {
                    Some(Kind::Promise(_)) => {
                        format!("{what} cannot hold a promise{index}. Is an `await` missing?")
                    }
                    Some(Kind::Iterator(_)) => {
                        format!("{what} cannot hold an iterator{index}. Make it an array with `[...]`")
                    }
                    _ => format!("{what} cannot hold a function{index}"),
                })
            }
        }
    }

    /// Returns a frozen tree with each class instance replaced by a plain object of its public fields, and with the
    /// effect of `Object.freeze` removed.
    fn without_shapes(&mut self, value: Value) -> Result<Value> {
        let body = match &value {
            Value::Frozen(frozen) if frozen.summary.has_shape => &frozen.body,
            _ => return Ok(value),
        };
        if body.kind == Kind::Error && body.shape.class.is_some() {
            return refuse("a copy of this error would lose its fields. Put them into a plain object");
        }
        self.heap.burn(2 + body.items.len())?;

        let mut plain = Body::new(body.kind, List::default());
        for (index, item) in body.items.iter().enumerate() {
            match body.keys.get(index) {
                Some(key) if body.is_private(key) => continue,
                Some(key) => plain.keys.push(self.without_shapes(key.clone())?),
                None => {}
            }
            plain.items.push(self.without_shapes(item.clone())?);
        }
        self.seal(plain, None)
    }

    /// Freezes a value. Returns `None` if it needs no change.
    fn value(&mut self, value: &Value, base: usize, depth: u32) -> Result<Option<Value>> {
        let object = match (self.heap.referent(value, base), value) {
            (Some(object), _) => object,
            (None, Value::Frozen(frozen)) => return self.renumbered(frozen, base, depth),
            _ => return self.heap.burn(1 + value.weight()).map(|()| None),
        };
        let mark = &mut self.heap.slots[object].mark;
        if !mark.is_shared {
            return self.contents(object, depth).map(Some);
        }

        let number = *mark.number.get_or_insert_with(|| {
            self.table.push(Value::Live(object));
            self.table.len() as u32 - 1
        }) as usize;
        let is_same = matches!(value, Value::Shared(old) if *old == number);
        Ok((!is_same).then_some(Value::Shared(number)))
    }

    fn contents(&mut self, object: usize, depth: u32) -> Result<Value> {
        if let Some(tree) = self.heap.plain_tree(object) {
            return Ok(Value::Frozen(tree.clone()));
        }

        let slot = &self.heap.slots[object];
        let base = slot.base;
        let Body { kind, keys, items, shape } = match &slot.content {
            Content::Frozen(frozen) => {
                let frozen = frozen.clone();
                return Ok(self.renumbered(&frozen, base, depth)?.unwrap_or(Value::Frozen(frozen)));
            }
            Content::Own(body) if slot.removed > 0 => without_holes(body),
            Content::Own(body) => body.clone(),
        };
        self.heap.burn(2 + keys.changed() + items.changed() + slot.removed)?;

        let keys = self.list(Cow::Owned(keys), base, depth)?.into_owned();
        let items = self.items(kind, Cow::Owned(items), base, depth)?.into_owned();
        self.seal(Body { kind, keys, items, shape }, self.fixed_name(object))
    }

    /// Returns a frozen tree with its references to shared objects renumbered for the new table, or `None` if none
    /// changes.
    fn renumbered(&mut self, frozen: &Frozen, base: usize, depth: u32) -> Result<Option<Value>> {
        if !frozen.summary.has_reference {
            return Ok(None);
        }
        let keys = self.list(Cow::Borrowed(&frozen.body.keys), base, depth)?;
        let items = self.items(frozen.body.kind, Cow::Borrowed(&frozen.body.items), base, depth)?;
        if matches!((&keys, &items), (Cow::Borrowed(_), Cow::Borrowed(_))) {
            return Ok(None);
        }
        let body = Body { keys: keys.into_owned(), items: items.into_owned(), ..frozen.body };
        self.seal(body, None).map(Some)
    }

    /// Freezes an object's items. Freezing removes the holes that deleted keys leave in a Map or a Set, so an
    /// iterator's position is reduced by the number of holes before it.
    fn items<'l>(
        &mut self,
        kind: Kind,
        mut items: Cow<'l, List>,
        base: usize,
        depth: u32,
    ) -> Result<Cow<'l, List>> {
        if let Kind::Iterator(_) = kind
            && let Some(source) = items.get(0).and_then(|source| self.heap.referent(source, base))
            && let Some(index) = items.get(1).and_then(Value::as_index)
            && self.heap.slots[source].removed > 0
        {
            self.heap.burn(index / 8)?;
            let holes = self.heap.body(source).keys.iter().take(index).filter(|key| key.is_hole()).count();
            items.to_mut().set(1, Value::count(index - holes));
        }
        self.list(items, base, depth)
    }

    fn list<'l>(&mut self, mut list: Cow<'l, List>, base: usize, depth: u32) -> Result<Cow<'l, List>> {
        let Some(depth) = depth.checked_sub(1) else { return too_deep() };
        let mut from = 0;
        while let Some((index, value)) = list.next_linked(from) {
            if let Some(frozen) = self.value(value, base, depth)? {
                list.to_mut().set(index, frozen);
            }
            from = index + 1;
        }
        Ok(list)
    }

    /// Wraps a body, whose keys and items are frozen already, into a frozen object, and computes its hash.
    fn seal(&mut self, mut body: Body, fixed: Option<&'static str>) -> Result<Value> {
        let code = |tag, detail: usize| Summary {
            has_function: true,
            ..Summary::of(tag).then(Summary::of(detail as u64))
        };
        let mut kind = match body.kind {
            Kind::Array if fixed.is_some() => Summary { has_reference: true, ..Summary::of(7) },
            Kind::Array => Summary::of(1),
            Kind::Object => Summary::of(2),
            Kind::Error => Summary::of(3),
            Kind::Map => Summary::of(4),
            Kind::Set => Summary::of(5),
            Kind::Cell { .. } => Summary::of(6),
            Kind::Closure(function) => Value::Function(function).summary(),
            Kind::Iterator(view) => code(8, view as usize),
            Kind::Class => code(9, 0),
            Kind::Bound => code(10, 0),
            Kind::Promise(outcome) => code(11, outcome.map_or(2, |outcome| outcome as usize)),
            Kind::Waiting(at) => code(12, at),
        };
        if let Shape { class: Some(_), .. } | Shape { is_locked: true, .. } = body.shape {
            let class = body.shape.class.map_or(0, |class| u64::from(class) + 1);
            let shape = Summary::of(13).then(Summary::of(2 * class + u64::from(body.shape.is_locked)));
            kind = kind.then(Summary { has_shape: true, ..shape });
        }

        let burn = &mut |fuel| self.heap.burn(fuel);
        let whole = kind.then(body.keys.summarize(burn)?).then(body.items.summarize(burn)?);
        let summary = Summary { depth: whole.depth + 1, ..whole };

        if summary.depth > DEEPEST {
            return too_deep();
        }
        Ok(Value::Frozen(Arc::new(Frozen { body, summary, fixed })))
    }
}

fn too_deep<T>() -> Result<T> {
    refuse("this value is nested more than 100 deep. Keep its parts in an array or a Map")
}

fn without_holes(body: &Body) -> Body {
    let mut dense = Body { keys: List::default(), items: List::default(), ..*body };
    for (key, item) in body.keys.iter().zip(body.items.iter()).filter(|(key, _)| !key.is_hole()) {
        dense.keys.push(key.clone());
        dense.items.push(item.clone());
    }
    dense
}

/// Returns the path to the first function in a frozen tree, such as `later[0].done`, and that function.
fn path_to_function(mut value: &Value) -> (String, &Value) {
    let mut path = String::new();
    while let Value::Frozen(frozen) = value
        && matches!(frozen.body.kind, Kind::Array | Kind::Object | Kind::Error | Kind::Map | Kind::Set)
        && let Some((index, item)) =
            frozen.body.items.iter().enumerate().find(|(_, item)| item.summary().has_function)
    {
        path += &match frozen.body.keys.get(index) {
            Some(key @ Value::Text(name)) if frozen.body.kind != Kind::Map => {
                format!(".{}", private_name(key).unwrap_or(name))
            }
            Some(key) if key.is_primitive() => format!(".get({})", key.show(40)),
            _ => format!("[{index}]"),
        };
        value = item;
    }
    (super::shorten(path.trim_start_matches('.'), 100), value)
}
