//! Gives listeners the values of the latest render.

use std::cell::RefCell;
use std::rc::Rc;

use yew::prelude::*;

/// Returns a cell that always holds the `value` of the latest render.
///
/// After a slow render, Yew lets the browser deliver input before it runs effects. A listener that is re-registered by
/// an effect would handle that input with stale values.
#[hook]
pub fn use_latest<T>(value: T) -> Rc<RefCell<T>>
where
    T: Clone + 'static,
{
    let latest = use_mut_ref(|| value.clone());
    *latest.borrow_mut() = value;
    latest
}
