//! A shared value with subscribers. Components subscribe through the page's `hooks::store`.

use std::cell::RefCell;
use std::rc::{Rc, Weak};

/// A value that changes only by actions.
pub trait Reducer {
    type Action;

    /// Returns the next value. If that is `self`, subscribers are not notified.
    fn reduce(self: Rc<Self>, action: Self::Action) -> Rc<Self>;
}

/// Keeps a subscriber subscribed until it is dropped.
pub type Subscription = Rc<dyn Fn()>;

/// A value that lives outside the component tree. Clones share the value, and are equal.
pub struct Store<T>(Rc<(RefCell<Rc<T>>, Subscribers)>);

#[derive(Default)]
struct Subscribers(RefCell<Vec<Weak<dyn Fn()>>>);

impl Subscribers {
    fn add(&self, subscription: &Subscription) {
        let mut subscribers = self.0.borrow_mut();
        subscribers.retain(|subscriber| subscriber.strong_count() > 0);
        subscribers.push(Rc::downgrade(subscription));
    }

    fn notify(&self) {
        // A subscriber may change the store or subscribe to it, so the list must not stay borrowed.
        let subscribers = self.0.borrow().clone();
        subscribers.iter().filter_map(Weak::upgrade).for_each(|subscriber| subscriber());
    }
}

impl<T> Store<T> {
    pub fn new(value: T) -> Store<T> {
        Store(Rc::new((RefCell::new(Rc::new(value)), Subscribers::default())))
    }

    pub fn get(&self) -> Rc<T> {
        self.0.0.borrow().clone()
    }

    /// Calls `subscriber` right after each change.
    #[must_use]
    pub fn subscribe(&self, subscriber: impl Fn() + 'static) -> Subscription {
        let subscription: Subscription = Rc::new(subscriber);
        self.0.1.add(&subscription);
        subscription
    }

    fn replace(&self, value: Rc<T>) {
        if !Rc::ptr_eq(&self.0.0.replace(value.clone()), &value) {
            self.0.1.notify();
        }
    }
}

impl<T: PartialEq> Store<T> {
    pub fn set(&self, value: T) {
        if *self.get() != value {
            self.replace(Rc::new(value));
        }
    }
}

impl<T: Reducer> Store<T> {
    pub fn dispatch(&self, action: T::Action) {
        self.replace(self.get().reduce(action));
    }
}

impl<T: Default> Default for Store<T> {
    fn default() -> Store<T> {
        Store::new(T::default())
    }
}

impl<T> Clone for Store<T> {
    fn clone(&self) -> Store<T> {
        Store(self.0.clone())
    }
}

impl<T> PartialEq for Store<T> {
    fn eq(&self, other: &Store<T>) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}
