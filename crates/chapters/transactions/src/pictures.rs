//! The parts of pictures that this chapter's protocols share.

use std::fmt::Display;

use lightcone_building_blocks::tree::TreeMap;
use lightcone_building_blocks::txn::items::{Key, Value};
use lightcone_building_blocks::txn::outcome::shown;
use lightcone_sim::protocol::pictures::{Item, Picture, Standing};

pub(crate) fn committed(key: &Key, value: impl Display) -> Item {
    Item::new(format!("{key}={value}"))
}

pub(crate) fn pending(key: &Key, value: Option<&Value>) -> Item {
    committed(key, shown(value)).standing(Standing::Tentative)
}

pub(crate) fn items(items: &TreeMap<Key, Value>) -> Picture {
    Picture::set("items", items.iter().map(|(key, value)| committed(key, value)))
}

pub(crate) fn if_any(name: &'static str, items: impl Iterator<Item = Item>) -> Option<Picture> {
    let mut items = items.peekable();
    items.peek().is_some().then(|| Picture::set(name, items))
}
