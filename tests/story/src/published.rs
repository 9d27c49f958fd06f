//! Tables of papers, which lie beside the repository where they are to be had.

use serde_json::Value;

/// The table of this name; `None`, which is said, where there are none.
pub fn table(name: &str) -> Option<Value> {
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../shared/data/paper_tables.json");
    let Ok(text) = std::fs::read_to_string(path) else {
        println!("skipped: there is no ../shared/data/paper_tables.json here");
        return None;
    };
    let tables: Value = serde_json::from_str(&text).expect("its tables are JSON");
    Some(tables.get(name).unwrap_or_else(|| panic!("it has no table {name}")).clone())
}
