//! Frozen objects that are reached in more than one way.
//!
//! An object that only one other object or variable refers to (its *owner*) is stored inside that owner's tree. A
//! *shared* object, with several owners, is stored in a table, and each owner holds its index there: a *reference*.

use std::sync::Arc;

use super::heap::Heap;
use super::stop::Result;
use super::value::Value;

/// The table that the references of a server's memory, or of its disk, point into.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(crate) struct Graph {
    /// The results of `durable`, then the shared objects that they contain, then all other shared objects.
    pub(super) objects: Arc<[Value]>,
    /// The number of results of `durable`.
    pub disks: usize,
    /// The number of objects at the start of `objects` that are on the disk.
    pub on_disk: usize,
}

impl Graph {
    /// Whether the table holds only the results of `durable`, and these contain no references.
    pub fn is_plain(&self) -> bool {
        self.disks == self.objects.len() && !self.objects.iter().any(Value::is_linked)
    }

    pub fn has_function(&self) -> bool {
        self.objects.iter().any(|object| object.summary().has_function)
    }
}

impl Heap {
    /// Whether `ours` has the same contents as each of `theirs`. Each item of `theirs` is a frozen value, and the
    /// offset in `Heap::table` at which its graph was loaded. If all are equal, their shared objects are replaced by
    /// those of `ours`, so that `===` holds between them.
    pub fn unify<'a>(
        &mut self,
        ours: &mut Value,
        theirs: impl Iterator<Item = (&'a Value, usize)>,
    ) -> Result<bool> {
        let mut replaced = Vec::new();
        for (theirs, base) in theirs {
            let is_equal = if ours.is_linked() || theirs.is_linked() {
                *ours = self.thaw(ours.clone())?;
                self.unify_pair(ours, theirs, base, &mut replaced)?
            } else {
                *ours == *theirs
            };
            if !is_equal {
                for (index, object) in replaced {
                    self.table[index] = object;
                }
                return Ok(false);
            }
        }
        Ok(true)
    }

    fn unify_pair(
        &mut self,
        ours: &Value,
        theirs: &Value,
        base: usize,
        replaced: &mut Vec<(usize, Value)>,
    ) -> Result<bool> {
        let mut pairs = vec![(ours.clone(), theirs.clone())];
        while let Some((ours, mut theirs)) = pairs.pop() {
            if let Value::Shared(number) = theirs {
                let index = base + number;
                theirs = self.table.get(index).cloned().unwrap_or_default();
                if matches!(theirs, Value::Frozen(_)) {
                    replaced.push((index, std::mem::replace(&mut self.table[index], ours.clone())));
                }
            }

            let (&Value::Live(object), Value::Frozen(frozen)) = (&ours, &theirs) else {
                if ours != theirs {
                    return Ok(false);
                }
                continue;
            };
            if self.plain_tree(object).is_some_and(|tree| tree.summary.hash == frozen.summary.hash) {
                continue;
            }
            let body = self.body(object);
            if (body.kind, body.shape) != (frozen.body.kind, frozen.body.shape)
                || self.places(object) != frozen.body.items.len()
            {
                return Ok(false);
            }

            self.burn(self.places(object) / 8)?;
            for (index, key) in frozen.body.keys.iter().enumerate() {
                pairs.push((self.key_at(object, index)?.unwrap_or_default(), key.clone()));
            }
            for (index, item) in frozen.body.items.iter().enumerate() {
                pairs.push((self.item(object, index)?, item.clone()));
            }
        }
        Ok(true)
    }
}
