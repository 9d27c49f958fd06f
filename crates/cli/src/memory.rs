//! Tracks memory limits, so that a command can stop before the OS kills it.
//!
//! Works only on Linux. Elsewhere, memory counts as unlimited.

use std::pin::pin;
use std::task::{Context, Poll, Waker};

/// The limits on this process's memory, in bytes.
#[derive(Clone, Copy)]
pub(crate) struct MemoryLimits {
    /// The limit on resident memory, derived from the free memory of the machine and the container.
    resident: Option<u64>,
    /// The limit on address space, derived from `ulimit -v`.
    addresses: Option<u64>,
}

impl MemoryLimits {
    /// Lets the process grow by `percent` of the currently free memory.
    pub(crate) fn new(percent: u64) -> MemoryLimits {
        let free = [read_size_bytes("/proc/meminfo", "MemAvailable:"), free_in_container()]
            .into_iter()
            .flatten()
            .min();
        let limit =
            |taken: Option<u64>, free: Option<u64>| Some(taken?.saturating_add(free? / 100 * percent));
        MemoryLimits {
            resident: limit(resident("VmRSS:"), free),
            addresses: limit(resident("VmSize:"), unmapped()),
        }
    }

    pub(crate) fn left(&self) -> u64 {
        let left = |most: Option<u64>, name| Some(most?.saturating_sub(resident(name)?));
        [left(self.resident, "VmRSS:"), left(self.addresses, "VmSize:")]
            .into_iter()
            .flatten()
            .min()
            .unwrap_or(u64::MAX)
    }

    pub(crate) fn is_full(&self) -> bool {
        self.left() == 0
    }

    /// Stays pending forever if memory is exhausted, which makes `finish` abort the work.
    pub(crate) async fn pause(&self) {
        if self.is_full() {
            std::future::pending::<()>().await;
        }
    }
}

/// Runs `work`, which checks memory by awaiting `pause`. Returns `None` if memory ran out.
pub(crate) fn finish<T>(work: impl Future<Output = T>) -> Option<T> {
    match pin!(work).poll(&mut Context::from_waker(Waker::noop())) {
        Poll::Ready(done) => Some(done),
        Poll::Pending => None,
    }
}

/// The address space that `ulimit -v` still allows.
pub(crate) fn unmapped() -> Option<u64> {
    Some(read_number_after("/proc/self/limits", "Max address space")?.saturating_sub(resident("VmSize:")?))
}

/// Returns the cgroup's memory limit minus its anonymous memory. The page cache counts as free.
fn free_in_container() -> Option<u64> {
    let most = read_number_after("/sys/fs/cgroup/memory.max", "")?;
    Some(most.saturating_sub(read_number_after("/sys/fs/cgroup/memory.stat", "anon ")?))
}

/// Reads this process's resident size (`VmRSS:`), peak resident size (`VmHWM:`) or virtual size (`VmSize:`), in bytes.
pub(crate) fn resident(name: &str) -> Option<u64> {
    read_size_bytes("/proc/self/status", name)
}

/// Reads a size in kB from a `/proc` file and converts it to bytes.
fn read_size_bytes(file: &str, name: &str) -> Option<u64> {
    read_number_after(file, name)?.checked_mul(1_024)
}

/// Reads the number after `name` in `file`. Returns `None` if it is missing, `unlimited` or `max`.
fn read_number_after(file: &str, name: &str) -> Option<u64> {
    let text = std::fs::read_to_string(file).ok()?;
    text.lines().find_map(|line| line.strip_prefix(name))?.split_whitespace().next()?.parse().ok()
}
