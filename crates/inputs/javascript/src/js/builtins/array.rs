//! The methods of arrays.

use super::{argument, index_or_minus_one};
use crate::js::heap::{DEEPEST, Heap};
use crate::js::machine::Machine;
use crate::js::operators::compare_texts;
use crate::js::stop::{Result, refuse, type_error};
use crate::js::value::{Kind, Value};

impl Machine<'_> {
    pub(super) fn array_from(&mut self, source: &Value, convert: &Value) -> Result<Value> {
        let mut items = match (self.heap.kind(source), self.heap.field(source, "length")?.as_index()) {
            (Some(Kind::Object), Some(len)) => {
                self.heap.burn(len)?;
                (0..len).map(|index| self.heap.get(source, &Value::count(index))).collect::<Result<_>>()?
            }
            (Some(Kind::Object), None) => {
                return refuse("`Array.from` finds nothing in an object. Use `Object.values`");
            }
            _ => self.heap.spread(source)?,
        };
        for (index, item) in items.iter_mut().enumerate().filter(|_| !convert.is(&Value::Undefined)) {
            *item = self.call(convert, &[item.clone(), Value::count(index)])?;
        }
        self.heap.array(items)
    }

    /// Returns `None` if arrays have no such method.
    pub(super) fn array_method(
        &mut self,
        array: usize,
        name: &str,
        arguments: &[Value],
    ) -> Result<Option<Value>> {
        let function = argument(arguments, 0);
        match name {
            "forEach" | "map" | "filter" | "flatMap" => {
                self.callback(arguments).and_then(|function| self.transform(array, name, &function)).map(Some)
            }
            "some" | "every" | "find" | "findIndex" | "findLast" | "findLastIndex" => {
                self.callback(arguments).and_then(|function| self.search(array, name, &function)).map(Some)
            }
            "reduce" | "reduceRight" => self.reduce(array, name == "reduceRight", arguments).map(Some),
            "sort" | "toSorted" => self.sort(array, function, name == "sort").map(Some),
            _ => self
                .heap
                .change_array(array, name, arguments)?
                .map_or_else(|| self.heap.read_array(array, name, arguments), |result| Ok(Some(result))),
        }
    }

    /// Calls `function` with the item at index `index`, as `forEach` does. Returns the item and the result.
    fn visit(&mut self, array: usize, index: usize, function: &Value) -> Result<(Value, Value)> {
        let item = self.heap.filled_item(array, index)?;
        let result = self.call(function, &[item.clone(), Value::count(index), Value::Live(array)])?;
        Ok((item, result))
    }

    fn transform(&mut self, array: usize, name: &str, function: &Value) -> Result<Value> {
        let mut results = Vec::new();
        for index in 0..self.heap.places(array) {
            // The function may have shortened the array.
            if index >= self.heap.places(array) && name != "map" {
                break;
            }
            let (item, result) = self.visit(array, index, function)?;
            match name {
                "map" => results.push(result),
                "filter" if self.is_match(name, function, &result)? => results.push(item),
                "flatMap" => self.heap.flatten(result, 1, &mut results)?,
                _ => {}
            }
        }
        if name == "forEach" { Ok(Value::Undefined) } else { self.heap.array(results) }
    }

    fn search(&mut self, array: usize, name: &str, function: &Value) -> Result<Value> {
        let (len, mut found) = (self.heap.places(array), None);
        for step in 0..len {
            let index = if name.starts_with("findLast") { len - 1 - step } else { step };
            let (item, result) = self.visit(array, index, function)?;
            if self.is_match(name, function, &result)? != (name == "every") {
                found = Some((index, item));
                break;
            }
        }
        Ok(match name {
            "some" => Value::Bool(found.is_some()),
            "every" => Value::Bool(found.is_none()),
            "find" | "findLast" => found.map(|(_, item)| item).unwrap_or_default(),
            _ => index_or_minus_one(found.map(|(index, _)| index)),
        })
    }

    fn reduce(&mut self, array: usize, is_reversed: bool, arguments: &[Value]) -> Result<Value> {
        let (len, mut sum) = (self.heap.places(array), arguments.get(1).cloned());
        for step in 0..len {
            let index = if is_reversed { len - 1 - step } else { step };
            let item = self.heap.filled_item(array, index)?;
            sum = Some(match sum {
                Some(sum) => {
                    self.call(argument(arguments, 0), &[sum, item, Value::count(index), Value::Live(array)])?
                }
                None => item,
            });
        }
        sum.map_or_else(|| type_error("Reduce of empty array with no initial value"), Ok)
    }

    /// A stable insertion sort. The standard library's may panic if a program's comparison is inconsistent.
    fn sort(&mut self, array: usize, compare: &Value, is_in_place: bool) -> Result<Value> {
        let mut sorted: Vec<Value> = Vec::new();
        for index in 0..self.heap.places(array) {
            let item = self.heap.filled_item(array, index)?;
            let (mut low, mut high) = (0, sorted.len());
            while low < high {
                let middle = (low + high) / 2;
                if self.is_before(&item, &sorted[middle], compare)? {
                    high = middle
                } else {
                    low = middle + 1
                }
            }
            self.heap.burn((sorted.len() - low) / 64)?;
            sorted.insert(low, item);
        }
        if !is_in_place {
            return self.heap.array(sorted);
        }
        self.heap.body_mut(array)?.items = sorted.into();
        Ok(Value::Live(array))
    }

    fn is_before(&mut self, one: &Value, other: &Value, compare: &Value) -> Result<bool> {
        if one.is(&Value::Undefined) || other.is(&Value::Undefined) {
            return Ok(!one.is(&Value::Undefined));
        }
        if compare.is(&Value::Undefined) {
            let (one, other) = (self.heap.text_of(one)?, self.heap.text_of(other)?);
            return self
                .heap
                .burn(1 + one.len().min(other.len()) / 8)
                .map(|()| compare_texts(&one, &other).is_lt());
        }
        match self.call(compare, &[one.clone(), other.clone()])? {
            Value::Number(order) => Ok(order < 0.0),
            _ => refuse("the function of `sort` must return a number, as in `(a, b) => a - b`"),
        }
    }
}

impl Heap {
    fn filled_item(&mut self, array: usize, index: usize) -> Result<Value> {
        self.burn(1)?;
        let item = self.item(array, index)?;
        if item.is_hole() {
            refuse(format!("index {index} of this array is empty. Give all indices a value, as with `fill`"))
        } else {
            Ok(item)
        }
    }

    fn flatten(&mut self, value: Value, depth: u32, into: &mut Vec<Value>) -> Result<()> {
        self.burn(1)?;
        match (&value, self.kind(&value)) {
            (&Value::Live(array), Some(Kind::Array)) if depth > 0 => {
                self.items(array, 0..self.places(array))?
                    .into_iter()
                    .try_for_each(|item| self.flatten(item, depth - 1, into))?;
            }
            (Value::Hole, _) => {}
            _ => into.push(value),
        }
        Ok(())
    }

    /// Replaces `count` items from `start` on, and returns them. The work is in proportion to the items after `start`.
    fn splice(&mut self, array: usize, start: usize, count: usize, inserted: &[Value]) -> Result<Vec<Value>> {
        let (len, removed) = (self.places(array), self.items(array, start..start + count)?);
        self.burn((len - start) / 4 + inserted.len())?;
        let items = &mut self.body_mut(array)?.items;
        let later: Vec<Value> = (start + count..len).filter_map(|index| items.get(index).cloned()).collect();
        items.truncate(start);
        inserted.iter().cloned().chain(later).for_each(|item| items.push(item));
        Ok(removed)
    }

    fn change_array(&mut self, array: usize, name: &str, arguments: &[Value]) -> Result<Option<Value>> {
        let len = self.places(array);
        Ok(Some(match name {
            "push" | "unshift" => {
                self.splice(array, if name == "push" { len } else { 0 }, 0, arguments)?;
                Value::count(len + arguments.len())
            }
            "pop" | "shift" => {
                let start = if name == "pop" { len.saturating_sub(1) } else { 0 };
                self.splice(array, start, len.min(1), &[])?.pop().unwrap_or_default().or_undefined()
            }
            "splice" => {
                let start = self.relative(argument(arguments, 0), 0, len)?;
                let count = if arguments.len() == 1 {
                    f64::INFINITY
                } else {
                    self.whole(argument(arguments, 1), 0.0)?
                };
                let count = count.clamp(0.0, (len - start) as f64) as usize;
                let removed = self.splice(array, start, count, arguments.get(2..).unwrap_or_default())?;
                self.array(removed)?
            }
            "fill" => {
                let range = self.range(arguments.get(1..).unwrap_or_default(), len)?;
                self.burn(range.len())?;
                let items = &mut self.body_mut(array)?.items;
                range.for_each(|index| items.set(index, argument(arguments, 0).clone()));
                Value::Live(array)
            }
            "reverse" => {
                let mut items = self.items(array, 0..len)?;
                items.reverse();
                self.body_mut(array)?.items = items.into();
                Value::Live(array)
            }
            _ => return Ok(None),
        }))
    }

    fn read_array(&mut self, array: usize, name: &str, arguments: &[Value]) -> Result<Option<Value>> {
        let (len, first) = (self.places(array), argument(arguments, 0));
        let items = match name {
            "at" => {
                return self
                    .index_at(first, len)?
                    .map_or(Ok(Value::Hole), |index| self.item(array, index))
                    .map(|item| Some(item.or_undefined()));
            }
            "includes" | "indexOf" | "lastIndexOf" => return self.position(array, name, arguments).map(Some),
            "join" => {
                let separator = if first.is(&Value::Undefined) { ",".into() } else { self.text_of(first)? };
                return self.join(array, &separator, DEEPEST).map(|text| Some(Value::Text(text)));
            }
            "slice" => self.range(arguments, len).and_then(|range| self.items(array, range))?,
            "toReversed" => self.spread(&Value::Live(array))?.into_iter().rev().collect(),
            "concat" => {
                let mut items = self.items(array, 0..len)?;
                for more in arguments {
                    match (more, self.kind(more)) {
                        (&Value::Live(more), Some(Kind::Array)) => {
                            items.extend(self.items(more, 0..self.places(more))?)
                        }
                        _ => items.push(more.clone()),
                    }
                }
                items
            }
            "flat" => {
                let (depth, mut items) =
                    (self.whole(first, 1.0)?.clamp(0.0, f64::from(DEEPEST)) as u32, Vec::new());
                self.flatten(Value::Live(array), depth + 1, &mut items)?;
                items
            }
            _ => return Ok(None),
        };
        self.array(items).map(Some)
    }

    fn position(&mut self, array: usize, name: &str, arguments: &[Value]) -> Result<Value> {
        let (len, wanted) = (self.places(array), argument(arguments, 0));
        if name == "lastIndexOf" && arguments.len() > 1 {
            return refuse("`lastIndexOf` takes one argument here");
        }
        self.burn(len / 8 + len * wanted.weight())?;
        let (start, items) = (self.relative(argument(arguments, 1), 0, len)?, &self.body(array).items);
        let finds_holes = name == "includes" && wanted.is(&Value::Undefined);
        let is_match = |index: &usize| {
            items
                .get(*index)
                .is_some_and(|item| self.is_same(array, item, wanted) || (finds_holes && item.is_hole()))
        };
        let found =
            if name == "lastIndexOf" { (0..len).rfind(is_match) } else { (start..len).find(is_match) };
        Ok(if name == "includes" { Value::Bool(found.is_some()) } else { index_or_minus_one(found) })
    }
}
