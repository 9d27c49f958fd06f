//! The diagram: `draw(run, view)`, a pure function of a run.
//!
//! [`Layout`] gives everything its place once for a run, a view and a room; [`Layout::scene`] turns what is visible
//! at a moment into shapes; [`svg`](svg::svg) writes them as a file that stands alone.

mod annotations;
mod arrows;
mod axis;
mod bands;
pub mod calls;
mod captions;
mod changes;
mod cluster;
mod cones;
pub mod critical;
mod describe;
pub mod differences;
mod draw;
mod fold;
pub mod groups;
mod heads;
mod intervals;
mod labels;
mod lanes;
mod layout;
mod lengths;
pub mod lit;
mod locals;
mod logs;
mod marks;
mod measures;
mod moment;
mod names;
mod numbers;
mod ops;
pub mod overlay;
mod overview;
pub mod palette;
mod pen;
mod proposals;
mod scale;
pub mod scene;
pub mod search;
pub mod slower;
mod stamps;
mod svg;
pub mod table;
pub mod text;
mod through;
pub mod view;
mod walk;
mod weave;
pub mod witness;
mod worldlines;

pub use cluster::{Cluster, cluster};
pub use draw::shapes;
pub use heads::clock_words;
pub use layout::Layout;
pub use logs::{LogEntry, LogRow, entered, has_logs, logs, longest_log};
pub use overview::{Overview, Scale, Strip, overview, strip};
pub use palette::{Theme, css, rules, variables};
pub use scene::{Anchor, Geometry, Layer, Scene, Shape, Target};
#[doc(hidden)]
pub use stamps::{ClockFormatter as Teller, can_format as can_tell, format_logical_clock as tell_ghosts};
pub use stamps::{ClockFormatter, can_format, format_logical_clock, with_ghosts};
pub use svg::{Caption, Sheet, svg, svg_between, svg_of_either, svg_on, svg_with_caption};
pub use view::{Flow, Frame, Labels, Selected, Space, Stamps, TimeScale, View};
pub use walk::Way;
