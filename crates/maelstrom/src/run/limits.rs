//! The limits on memory and disk. `docs/maelstrom-reference.md` lists them.

pub(super) const MIB: usize = 1 << 20;

/// A line of a node's standard output. A longer one is dropped.
pub(super) const LINE: usize = 8 * MIB;

/// The messages that one node has not read yet. Further ones are lost.
pub(super) const UNREAD: usize = 16 * MIB;

/// All messages that wait out their latency. Further ones are lost.
pub(super) const IN_FLIGHT: usize = 128 * MIB;

/// The messages that the journal keeps. Further ones are only counted.
pub(super) const JOURNAL: usize = 128 * MIB;

/// The history. The run ends when it is full.
pub(super) const HISTORY: usize = 512 * MIB;

/// The data of one service, or of one of its replicas. Further writes are refused.
pub(super) const SERVICE: usize = 64 * MIB;

/// One node's log file.
pub(super) const LOG_FILE: usize = 64 * MIB;

/// The lines of standard error that the record keeps.
pub(super) const LOG_LINES: usize = 32 * MIB;

/// The bytes of a line that the record keeps or a sentence quotes.
pub(super) const QUOTE: usize = 500;

/// The memory that a message, line or key needs beside its text, roughly.
pub(super) const OVERHEAD: usize = 96;
