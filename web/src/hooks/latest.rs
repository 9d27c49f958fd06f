//! Gives listeners the values of the latest render.

use std::cell::RefCell;
use std::rc::Rc;

use yew::prelude::*;

/// A cell that each render fills with this value.
///
/// After a slow render, Yew lets the browser deliver input before it runs effects. A listener that an effect replaces would
/// answer that input with the values of the render before.
#[hook]
pub fn use_latest<T>(value: T) -> Rc<RefCell<T>>
where
    T: Clone + 'static,
{
    let latest = use_mut_ref(|| value.clone());
    *latest.borrow_mut() = value;
    latest
}
