//! The penalties by which the placer compares positions for a text. They share one scale: a cost of 1 is about as bad
//! as being one em farther from the text's mark.

/// Another mark is nearly as near as the text's own.
pub(crate) const CLOSE_RIVAL: usize = 2;
/// The text covers a thin line that runs across it, such as a vertical lane.
pub(crate) const OVER_RULE: usize = 2;
/// An optional text is left out rather than cost this much.
pub(crate) const TOO_MUCH_IF_OPTIONAL: usize = 6;
/// The last event's label hides an optional text.
pub(crate) const HIDES_TEXT: usize = 5;
/// A protocol's label takes one more line. Such labels are short, and read best in one.
pub(crate) const WRAPPED: usize = 6;
/// The text lies across a lane, although there is room between the lanes.
pub(crate) const OVER_LANE: usize = 6;
/// The last message's label does not lie along its arrow.
pub(crate) const UPRIGHT_LAST: usize = 6;
/// An arrow crosses the name or the timestamp of an event that has both. The audit reports that, but the cost is low
/// because the two texts must stay aligned.
pub(crate) const ARROW_THROUGH_PAIR: usize = 7;
/// The text needs a leader line. The line's length in em is added to this cost.
pub(crate) const TIED: usize = 10;
pub(crate) const OVER_OWN_ARROW: usize = 11;
/// The text lies along a lane. A node's own text pays twice for covering another node's lane.
pub const ON_LANE: usize = 13;
pub(crate) const LEADER_THROUGH_TEXT: usize = 14;
/// A quorum count is outside the story column of its event, or a message's label is on the far side of a lane that its
/// arrow does not reach.
pub(crate) const ASTRAY: usize = 18;
pub(crate) const TOO_MUCH_IF_WANTED: usize = 21;
/// An arrow crosses a text in its own bar. The audit reports that, but a very long leader line would be worse.
pub(crate) const ARROW_THROUGH_BAR: usize = 28;
/// The text is placed at a time on the axis at which it is false, such as "partition" after the partition has healed.
pub(crate) const MISTIMED: usize = 40;
/// The text is hard to read or misleads: it covers a mark or another arrow, or stands nearer to one.
pub(crate) const FLAW: usize = 80;
/// A required text is left out rather than cost this much, since it would hide more than it tells.
pub(crate) const TOO_MUCH_IF_REQUIRED: usize = 5 * FLAW;
