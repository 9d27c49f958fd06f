//! Lets a search report what it has found when Ctrl+C stops it.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use signal_hook::consts::SIGINT;
use signal_hook::{flag, low_level};

/// A guard during whose lifetime the first Ctrl+C only sets a flag. A second Ctrl+C ends the process at once.
pub(crate) struct Interrupt(Arc<AtomicBool>);

impl Interrupt {
    pub fn catch() -> Interrupt {
        let has_come = Arc::new(AtomicBool::new(false));
        // If the handlers cannot be registered, Ctrl+C ends the process without a report.
        let _ = flag::register_conditional_default(SIGINT, has_come.clone())
            .and_then(|_| flag::register(SIGINT, has_come.clone()));
        Interrupt(has_come)
    }

    pub fn has_come(&self) -> bool {
        self.0.load(Ordering::Relaxed)
    }

    /// Ends the process as Ctrl+C would have, so that a script which started it stops, too.
    pub fn end_process(&self) {
        let _ = low_level::emulate_default_handler(SIGINT);
    }
}

impl Drop for Interrupt {
    /// Sets the flag, so that the next Ctrl+C ends the process as usual. The signal handler itself stays installed.
    fn drop(&mut self) {
        self.0.store(true, Ordering::Relaxed);
    }
}
