//! The lazily linked search for a focus. See `LazyFn`.

use lightcone_sim::session::Session;

use crate::base::late::LazyFn;
use crate::base::view::Focus;
use crate::content::focus::{self, Marks, NotFound};

type Gather = fn(&dyn Session, &Focus) -> (Marks, Option<NotFound>);

static GATHER: LazyFn<Gather> = LazyFn::new();

/// Enables a view's focus. Needed only with the feature `split`.
pub fn load_scenes() {
    GATHER.load(focus::gather);
}

pub(crate) fn gather() -> Option<Gather> {
    GATHER.or_linked(|| focus::gather)
}
