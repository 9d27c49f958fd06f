//! Names of earlier releases, kept for programs that use them. Lightcone's own code does not.
//!
//! Each module here holds the old names of the module that it is named after, which exports them.

pub mod app {
    pub use crate::popped::overlay;
}

pub mod banner {
    use yew::Html;

    use crate::actions::Actions;
    use crate::store::work::Work;

    /// See [`crate::top::banner::banners`].
    pub fn banner(actions: &Actions, work: &Work, _hinted: bool, _narrow: bool) -> Html {
        crate::top::banner::banners(actions, work)
    }
}

pub mod branches {
    pub use crate::diagram::compared::compared;
}

pub mod consistency {
    pub use crate::store::verdict::{Chosen, SharedHistory};
}

pub mod explore {
    pub use crate::parts::unfold::explore_here;
}

pub mod look {
    pub use crate::store::preferences::{Preferences, PreferencesAction, SPEEDS, Shade, USUAL_SPEED};
}

pub mod pane {
    pub use crate::diagram::plan::{Plan, Shown, space};
}
