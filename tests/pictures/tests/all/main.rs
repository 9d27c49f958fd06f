//! The integration tests share one binary.

mod readable;
