//! The payloads of a node's messages, timers and operations. Their times are in the trace.

use std::any::Any;
use std::sync::Arc;

use super::adapter::Factory;
use crate::NodeId;
use crate::ids::{MsgId, OpId};
use crate::protocol::any::{Column, Text};
use crate::sorted::Map;

/// Identifies one version of a node's message: the original, a duplicate or a forgery. `copy` is 1 for the original, as
/// in `MsgId`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Form {
    pub seq: u32,
    pub copy: u32,
}

impl From<MsgId> for Form {
    fn from(id: MsgId) -> Form {
        Form { seq: id.seq, copy: id.copy }
    }
}

/// An operation that was asked of a client, and its result if it has returned.
#[derive(Clone)]
pub(crate) struct Call {
    pub id: OpId,
    pub op: Arc<dyn Text>,
    /// The server to ask first.
    pub at: Option<NodeId>,
    pub ret: Option<Arc<dyn Text>>,
}

/// Counts how many of a node's messages, timers and calls a resumed run reuses.
#[derive(Clone, Copy, Debug)]
pub(super) struct Extent {
    pub messages: usize,
    pub timers: usize,
    pub calls: usize,
}

pub(crate) struct Line {
    pub(super) messages: Box<dyn Column>,
    /// The payloads of forged messages, in order of creation.
    forged: Box<dyn Column>,
    forged_count: usize,
    /// The index in `forged` of each forged message's payload.
    forms: Map<Form, usize>,
    pub(super) timers: Box<dyn Column>,
    pub calls: Vec<Call>,
}

impl Line {
    pub(super) fn new(factory: &Factory) -> Line {
        Line {
            messages: (factory.messages)(),
            forged: (factory.messages)(),
            forged_count: 0,
            forms: Map::new(),
            timers: (factory.timers)(),
            calls: Vec::new(),
        }
    }

    /// Returns the column that stores this message's payload, and the payload's index in it.
    #[inline]
    pub(super) fn find(&self, form: Form) -> (&dyn Column, usize) {
        match self.forged_index(form) {
            Some(index) => (&*self.forged, index),
            None => (&*self.messages, (form.seq as usize).wrapping_sub(1)),
        }
    }

    #[inline]
    fn forged_index(&self, form: Form) -> Option<usize> {
        if form.copy == 1 { None } else { self.forms.get(&form).copied() }
    }

    #[inline]
    pub fn message(&self, form: Form) -> Option<&dyn Any> {
        let (column, index) = self.find(form);
        column.get(index)
    }

    pub(super) fn is_forged(&self, form: Form) -> bool {
        self.forged_index(form).is_some()
    }

    pub(super) fn forge(&mut self, form: Form, says: &dyn Any) {
        self.forms.insert(form, self.forged_count);
        self.forged.push_copy(says);
        self.forged_count += 1;
    }

    pub fn timer(&self, seq: u32) -> Option<&dyn Any> {
        self.timers.get((seq as usize).wrapping_sub(1))
    }

    /// Records an operation's result and returns its index; `None` if it is unknown or has already returned.
    pub(super) fn answer(&mut self, op: OpId, ret: Arc<dyn Text>) -> Option<usize> {
        let index = self.calls.iter().rposition(|call| call.id == op)?;
        let call = Some(&mut self.calls[index]).filter(|call| call.ret.is_none())?;
        call.ret = Some(ret);
        Some(index)
    }

    /// Fills this empty `Line` with the first messages, timers and calls of `from`, as many of each as `extent` says.
    pub(super) fn take_over(&mut self, from: &Line, extent: Extent) {
        self.messages.extend(&*from.messages, 0..extent.messages);
        self.timers.extend(&*from.timers, 0..extent.timers);
        self.calls = super::head(&from.calls, extent.calls);
        // Forgeries are created when their original is sent, so copy those of every reused message.
        for (&form, &index) in from.forms.range(..=Form { seq: extent.messages as u32, copy: u32::MAX }) {
            self.forge(form, from.forged.at(index));
        }
    }

    /// Inserts a duplicate of message `seq` right after it, shifting the later sequence numbers. Implements
    /// `Flaw::CopiesConsumeIds`.
    #[cfg(feature = "planted")]
    pub(super) fn insert_copy(&mut self, seq: usize, factory: &Factory) {
        let count = (seq..).find(|&index| self.messages.get(index).is_none()).unwrap_or(seq);
        let before = std::mem::replace(&mut self.messages, (factory.messages)());
        self.messages.extend(&*before, 0..seq);
        self.messages.extend(&*before, seq - 1..count);
    }
}
