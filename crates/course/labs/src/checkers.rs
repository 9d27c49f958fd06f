//! Links the consistency checkers to the labs. The checkers are large, and few labs use them. So with the
//! feature `split`, only [`link_checkers`] refers to them, and the page can fetch them as a chunk.

use std::sync::OnceLock;

use lightcone_check::{BadHistory, History, Question, Report};

type Checker = fn(&History, &Question) -> Result<Report, BadHistory>;

static LINKED: OnceLock<Checker> = OnceLock::new();

/// The page calls this before it reads a lab that has the predicate `judged`.
#[doc(hidden)]
pub fn link_checkers() {
    LINKED.get_or_init(|| lightcone_check::judge);
}

pub(crate) fn checker() -> Option<Checker> {
    if cfg!(all(feature = "split", target_arch = "wasm32")) {
        LINKED.get().copied()
    } else {
        Some(lightcone_check::judge)
    }
}
