//! The diagram: `draw(run, view)`, a pure function of a run.
//!
//! [`Layout`] gives everything its place once for a run, a view and a room; [`Layout::scene`] turns what is visible
//! at a moment into shapes; [`svg`](svg::svg) writes them as a file that stands alone.
//!
//! The folders are these stages: `content` (what to show), `layout` (where), `shapes` and `svg`. Each uses only `base`
//! and the stages before it.

mod base;
pub mod chart;
mod compat;
mod content;
mod layout;
mod shapes;
mod svg;

pub use base::markup::escape_markup;
pub use base::palette::{Theme, css, rules, variables};
pub use base::scene::{Anchor, Geometry, Layer, Scene, Shape, Target, shapes};
pub use base::view::{
    Flow, Focus, Frame, Labels, MIN_TEXT_PX, PRESENTER_TEXT_PX, Selected, Space, Stamps, TimeScale, View,
};
pub use base::{palette, text};
#[doc(hidden)]
pub use compat::*;
pub use content::logs::{LogEntry, LogRow, entered, has_logs, logs, longest_log};
pub use content::sides::lane_order;
pub use content::stamps::{ClockFormatter, can_format, format_logical_clock, with_ghosts};
pub use content::state::{StateNames, state_names};
pub use content::status::clock_words;
pub use content::{critical, differences, focus, groups, search, slower, table};
pub use layout::Layout;
pub use layout::bar_scale::Scale;
pub use layout::walk::Direction;
pub use shapes::cluster::{Cluster, cluster};
pub use shapes::flaws::{Flaw, flaws};
pub use shapes::overview::strip::{Strip, strip};
pub use shapes::overview::{Overview, overview};
pub use shapes::state::late::load_scenes;
pub use shapes::{calls, lit, overlay, witness};
pub use svg::{Caption, Sheet, svg, svg_between, svg_of_either, svg_on, svg_with_caption};
