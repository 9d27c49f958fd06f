//! Forgets work. A tab cannot reach another tab's storage or memory, so it starts a new *generation*. Each other tab
//! then drops its own work, even if it was asleep, or is reopened later.

use std::cell::RefCell;

use gloo::events::EventListener;
use gloo::utils::window;

use super::{Area, Owner, PREFIX, Snapshot, Store, snapshot};
use crate::base::dom;

thread_local! {
    /// The generation of the work in this page's memory. `None` in a page that keeps no work.
    static PAGE_GENERATION: RefCell<Option<String>> = const { RefCell::new(None) };
}

/// Removes the work of these owners from the site and from this tab, and returns it. Also removes their keys without a
/// site, which would otherwise stay for the next person.
pub fn forget(owners: &[Owner]) -> Snapshot {
    forget_in(&[Area::Site, Area::Tab], owners)
}

pub fn forget_in_tab(owners: &[Owner]) {
    forget_in(&[Area::Tab], owners);
}

fn forget_in(areas: &[Area], owners: &[Owner]) -> Snapshot {
    let mut work = snapshot(owners);
    work.retain(|key, _| areas.contains(&key.store.area()));
    work.keys().for_each(|key| key.remove());

    let siteless = areas.iter().flat_map(|area| area.keys(PREFIX));
    for key in siteless.filter(|key| owners.contains(&key.store.owner())) {
        key.remove_item(&key.siteless());
    }
    work
}

/// Forgets all work of the student, in all tabs.
pub fn start_afresh() {
    forget(Owner::STUDENT);
    Store::Generation.set(&format!("{}-{}", dom::chance(), dom::chance()));
    join_generation();
}

/// Drops the tab's work if it is of an earlier generation.
fn join_generation() {
    let generation = Store::Generation.get();
    if generation.is_some() && generation != Store::TabGeneration.get() {
        forget_in_tab(Owner::STUDENT);
        Store::ForgottenCount.set(&Store::DocumentCount.get().unwrap_or_default());
    }

    let generation = generation.unwrap_or_default();
    Store::TabGeneration.set(&generation);
    PAGE_GENERATION.set(Some(generation));
}

pub(super) fn watch() {
    join_generation();
    for event in ["storage", "pageshow"] {
        let check = |_: &_| {
            if is_page_stale() {
                leave();
            }
        };
        EventListener::new(&window(), event, check).forget();
    }
}

/// Whether this page still shows work that has been forgotten.
pub(super) fn is_page_stale() -> bool {
    PAGE_GENERATION.with_borrow(|ours| {
        ours.as_ref().is_some_and(|ours| Store::Generation.get().is_some_and(|current| current != *ours))
    })
}

/// Whether the sandbox's document with this number was forgotten. The browser's history still has its address.
pub(crate) fn is_forgotten_document(number: u32) -> bool {
    Store::ForgottenCount.get().and_then(|count| count.parse().ok()).is_some_and(|count: u32| number <= count)
}

/// Replaces this page, and its entry in the browser's history, with the list of labs.
pub fn leave() {
    let labs = if dom::labs().is_empty() { dom::page() } else { dom::labs().to_owned() };
    let _ = window().location().replace(&labs);
}
