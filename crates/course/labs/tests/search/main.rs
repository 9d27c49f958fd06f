mod outline;
mod practice;
mod questions;
mod runs;

use std::sync::LazyLock;

use lightcone_labs::search::{Index, Target};
use lightcone_protocols::all;

static INDEX: LazyLock<Index> = LazyLock::new(|| Index::new(all(), lightcone_labs::find));

/// The ids of the labs that a question finds, best first.
fn labs(question: &str) -> Vec<&'static str> {
    let id = |target| match target {
        Target::Lab(lab) => Some(lab.id.as_str()),
        _ => None,
    };
    INDEX.search(question).iter().filter_map(|hit| id(hit.target)).collect()
}
