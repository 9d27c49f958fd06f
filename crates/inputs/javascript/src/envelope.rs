//! Recognises the messages of `rpc` and `quorum`. `programs/library/requests.js` wraps them with an id.

use crate::js::{Heap, Program, Value};

pub(crate) struct Envelope {
    pub is_reply: bool,
    /// The request or the answer, as the program gave it.
    pub contents: Value,
}

impl Envelope {
    /// Unwraps a message of `rpc` or `quorum`. Returns `None` for a message of `send`, which has no wrapper.
    pub fn open(program: &Program, heap: &mut Heap, body: &Value) -> Option<Envelope> {
        program.library_function("takeRequest")?;
        let field =
            ["$request", "$reply"].into_iter().find(|field| heap.peek_field(body, field).is_some())?;
        Some(Envelope { is_reply: field == "$reply", contents: heap.field(body, "m").ok()? })
    }

    /// Returns a message's body as the program wrote it, without the wrapper of `rpc` or `quorum`. `body` must be
    /// thawed.
    pub fn contents(program: &Program, heap: &mut Heap, body: Value) -> Value {
        Envelope::open(program, heap, &body).map_or(body, |envelope| envelope.contents)
    }
}
