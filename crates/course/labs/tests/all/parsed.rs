//! The labs of the course, read once for all tests.

use std::sync::LazyLock;

use lightcone_labs::{Lab, catalog, read};
use lightcone_protocols::all;

/// Returns each lab with its id.
pub fn labs() -> &'static [(String, Lab)] {
    static LABS: LazyLock<Vec<(String, Lab)>> = LazyLock::new(|| {
        let parse = |(id, text): (String, &str)| {
            let lab = read(&id, text, all()).unwrap_or_else(|error| panic!("{error}"));
            (id, lab)
        };
        catalog().into_iter().map(parse).collect()
    });
    &LABS
}
