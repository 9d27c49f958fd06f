//! Decides whether the result of a sketch's call, such as `failed`, is a stored value or the call's status.

use lightcone_sim::protocol::call::Request;

use crate::model::{Item, Sketch};

/// Translates a sketch's request into the words of a script: `read` becomes `get`, and `write` becomes `put`.
pub(crate) fn as_scripted(request: &str) -> String {
    match request.split_once(' ') {
        Some(("read", rest)) => format!("get {rest}"),
        Some(("write", rest)) => format!("put {rest}"),
        _ => request.to_owned(),
    }
}

impl Sketch {
    /// Whether `text`, as the result of `read`, is a value and not a status. It is a value if some call can store
    /// `text` under the key that is read.
    pub(crate) fn may_return(&self, read: &Request, text: &str) -> bool {
        match read {
            // In a sketch, a read always states the value that it returns. So `ok` is that value, not an
            // acknowledgement.
            Request::Get { .. } if text == "ok" => return true,
            Request::Get { .. } | Request::Other { .. } => {}
            _ => return false,
        }

        self.items.iter().any(|(_, item)| match item {
            Item::Call { request, .. } if request.bytes().last() == text.bytes().last() => {
                let write = Request::of_words(&as_scripted(request));
                write.key() == read.key() && write.may_store(text)
            }
            _ => false,
        })
    }

    /// Writes results such as `OK` and `Nil` in small letters, unless they are stored values.
    pub(crate) fn normalize_results(&mut self) {
        for index in 0..self.items.len() {
            let Item::Call { request, result, .. } = &self.items[index].1 else { continue };
            let small = result.to_lowercase();
            if small != *result
                && matches!(small.as_str(), "ok" | "nil" | "failed")
                && !self.may_return(&Request::of_words(&as_scripted(request)), result)
                && let Item::Call { result, .. } = &mut self.items[index].1
            {
                *result = small;
            }
        }
    }
}
