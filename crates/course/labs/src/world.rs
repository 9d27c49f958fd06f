//! Resolves a lab's event references to moments in a run.
