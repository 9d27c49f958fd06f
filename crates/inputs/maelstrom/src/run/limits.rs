//! Limits on memory and disk use, in bytes. `docs/reference/maelstrom.md` lists them.

pub(super) const MIB: usize = 1 << 20;

/// The maximum length of a line of a node's stdout. Longer lines are dropped.
pub(super) const MAX_LINE_BYTES: usize = 8 * MIB;

/// The maximum size of one node's unread input. Further messages are lost.
pub(super) const MAX_UNREAD_BYTES: usize = 16 * MIB;

/// The maximum total size of messages in flight. Further messages are lost.
pub(super) const MAX_IN_FLIGHT_BYTES: usize = 128 * MIB;

/// The maximum size of the journal. Further messages are only counted.
pub(super) const MAX_JOURNAL_BYTES: usize = 128 * MIB;

/// The run ends when the history exceeds this size.
pub(super) const MAX_HISTORY_BYTES: usize = 512 * MIB;

/// The maximum data per service or replica. Further writes are refused.
pub(super) const MAX_SERVICE_BYTES: usize = 64 * MIB;

/// The maximum size of each node's log file.
pub(super) const MAX_LOG_FILE_BYTES: usize = 64 * MIB;

/// The maximum total size of the stderr lines in the record.
pub(super) const MAX_STDERR_BYTES: usize = 32 * MIB;

/// Recorded and quoted lines are truncated to this length.
pub(super) const MAX_QUOTE_BYTES: usize = 500;

/// The approximate overhead per message, line or key, on top of its text.
pub(super) const OVERHEAD_BYTES: usize = 96;
