//! A slab for the payloads of pending messages or timers. Freed slots are reused.

use std::any::Any;

use crate::protocol::any::{Column, NewColumn};

pub(super) struct Slots {
    pub values: Box<dyn Column>,
    count: u32,
    free: Vec<u32>,
}

impl Slots {
    pub fn new(column: NewColumn) -> Slots {
        Slots { values: column(), count: 0, free: Vec::new() }
    }

    pub fn keep(&mut self, value: &dyn Any) -> u32 {
        let slot = self.free.pop().unwrap_or_else(|| {
            self.count += 1;
            self.count - 1
        });
        self.values.put_copy(slot as usize, value);
        slot
    }

    /// Frees a slot. The value stays readable until the next `keep`.
    pub fn release(&mut self, slot: u32) {
        self.free.push(slot);
    }
}
