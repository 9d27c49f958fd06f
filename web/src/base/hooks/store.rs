//! Subscribes components to stores.

use std::ops::Deref;
use std::rc::Rc;

use yew::prelude::*;

use crate::base::hooks::latest::use_latest;
use crate::base::store::Store;

/// A store's value at the time of a render. Handles are equal if their values are.
pub struct Handle<T> {
    value: Rc<T>,
    store: Store<T>,
}

impl<T> Handle<T> {
    pub(crate) fn of(store: &Store<T>) -> Handle<T> {
        Handle { value: store.get(), store: store.clone() }
    }

    /// Returns a handle to the same store that holds `value` instead. The store is unchanged.
    #[must_use]
    pub fn with(&self, value: T) -> Handle<T> {
        Handle { value: Rc::new(value), store: self.store.clone() }
    }

    pub fn store(&self) -> Store<T> {
        self.store.clone()
    }

    /// Returns the store's current value, which in an event handler or effect may be newer than this handle's.
    pub fn latest(&self) -> Rc<T> {
        self.store.get()
    }
}

impl<T> Deref for Handle<T> {
    type Target = T;

    fn deref(&self) -> &T {
        &self.value
    }
}

impl<T> Clone for Handle<T> {
    fn clone(&self) -> Handle<T> {
        Handle { value: self.value.clone(), store: self.store.clone() }
    }
}

impl<T: PartialEq> PartialEq for Handle<T> {
    fn eq(&self, other: &Handle<T>) -> bool {
        Rc::ptr_eq(&self.value, &other.value) || self.value == other.value
    }
}

/// Renders the component again after each change of the store.
#[hook]
pub fn use_store<T: 'static>(store: &Store<T>) -> Handle<T> {
    let update = use_force_update();
    use_latest(store.subscribe(move || update.force_update()));
    Handle::of(store)
}

/// Like `use_store`, but re-renders only when `key(value)` changes. The key must include everything that the component
/// reads.
#[hook]
pub fn use_store_by<T, K, F>(store: &Store<T>, key: F) -> Rc<T>
where
    T: 'static,
    K: PartialEq + 'static,
    F: Fn(&T) -> K + 'static,
{
    let update = use_force_update();
    let (rendered, source) = (key(&store.get()), store.clone());
    use_latest(store.subscribe(move || {
        if key(&source.get()) != rendered {
            update.force_update();
        }
    }));
    store.get()
}

/// Creates a store that lives as long as the component, and subscribes to it.
#[hook]
pub fn use_own_store<T, F>(first: F) -> Handle<T>
where
    T: 'static,
    F: FnOnce() -> T,
{
    let store = use_memo((), |()| Store::new(first()));
    use_store(&*store)
}
