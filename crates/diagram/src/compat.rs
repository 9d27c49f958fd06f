//! Names from earlier releases, kept for compatibility. Lightcone itself does not use them.

use lightcone_sim::order::Key;
use lightcone_sim::session::Session;

use crate::base::view::Selected;
pub use crate::base::{scene, view};
pub use crate::content::stamps::{
    ClockFormatter as Teller, can_format as can_tell, format_logical_clock as tell_ghosts,
};
use crate::content::two::{RunPair, Side};
use crate::layout::Layout;
use crate::layout::overlay::Overlay;
pub use crate::layout::walk::Direction as Way;

impl Layout {
    #[doc(hidden)]
    pub fn tell(&self, session: &dyn Session, mark: Selected, until: Key) -> String {
        self.describe(session, mark, until)
    }
}

impl Overlay {
    #[doc(hidden)]
    pub fn tell(&self, two: RunPair<'_>, side: Side, mark: Selected, until: Key) -> String {
        self.describe(two, side, mark, until)
    }
}
