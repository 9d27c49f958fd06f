//! Commands for state that a component keeps to itself, such as a half-filled form or a running search.

use std::cell::RefCell;
use std::rc::{Rc, Weak};

use lightcone_sim::NodeId;
use yew::{Callback, hook};

use crate::base::hooks::latest::use_latest;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Request {
    /// If the named panel is not among those shown, switches to showing all panels.
    ListPanel(&'static str),
    /// Brings the named panel to the front, and unfolds it.
    UnfoldPanel(&'static str),
    /// Sets the explorer's form to start at the playhead.
    ExploreHere,
    /// Starts the search for the servers that can be elected.
    FindElectable,
    CancelHunt,
    /// Answers the open question with the choice of this number, from 1.
    Answer(usize),
    /// Applies the partition in the open editor.
    Cut,
    /// Passes a clicked node to the open tool that is waiting for one, such as a call, a crash or the partition editor.
    Aim(NodeId),
    /// Goes to the last change of a program's variable on this node. The number is the variable's index among the
    /// fields of the node's view.
    LastChange(NodeId, usize),
    /// Goes to the next or the previous difference between two branches.
    Difference {
        is_back: bool,
    },
}

/// Returns whether it has carried out the request.
type Handler = dyn Fn(Request) -> bool;

/// The handlers of the mounted components. Clones share them, and are equal.
#[derive(Clone, Default)]
pub struct Requests(Rc<RefCell<Vec<Weak<Handler>>>>);

impl PartialEq for Requests {
    fn eq(&self, other: &Requests) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

impl Requests {
    /// Returns whether a component has carried out the request.
    pub fn send(&self, request: Request) -> bool {
        // A handler may cause a render, which adds handlers, so the list must not stay borrowed.
        let handlers = self.0.borrow().clone();
        handlers.iter().filter_map(Weak::upgrade).any(|handler| handler(request))
    }
}

/// Passes requests to the `handler` of the latest render, while the component is mounted.
#[hook]
pub fn use_requests(requests: &Requests, handler: Rc<Handler>) {
    use_latest(handler.clone());
    let mut handlers = requests.0.borrow_mut();
    handlers.retain(|handler| handler.strong_count() > 0);
    handlers.push(Rc::downgrade(&handler));
}

/// Calls `callback` for one request. With `None`, the component declines it.
#[hook]
pub(crate) fn use_request(requests: &Requests, wanted: Request, callback: Option<Callback<()>>) {
    let handler =
        move |request| request == wanted && callback.as_ref().map(|callback| callback.emit(())).is_some();
    use_requests(requests, Rc::new(handler));
}
