//! How much memory this process may take, so that a command stops before the system ends it.
//!
//! Only Linux tells. Elsewhere there is always room.

use std::pin::pin;
use std::task::{Context, Poll, Waker};

/// The limits on this process's memory, in bytes.
#[derive(Clone, Copy)]
pub(crate) struct MemoryLimits {
    /// Of memory in use: by what is free on the machine and in its container.
    resident: Option<u64>,
    /// Of addresses: `ulimit -v`.
    addresses: Option<u64>,
}

impl MemoryLimits {
    /// So many percent of what is free.
    pub(crate) fn new(percent: u64) -> MemoryLimits {
        let free =
            [kilobytes("/proc/meminfo", "MemAvailable:"), free_in_container()].into_iter().flatten().min();
        let limit =
            |taken: Option<u64>, free: Option<u64>| Some(taken?.saturating_add(free? / 100 * percent));
        let (mapped, most) = (resident("VmSize:"), number("/proc/self/limits", "Max address space"));
        let unmapped = most.zip(mapped).map(|(most, mapped)| most.saturating_sub(mapped));
        MemoryLimits { resident: limit(resident("VmRSS:"), free), addresses: limit(mapped, unmapped) }
    }

    /// How many bytes are left.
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

    /// The pause of work in [`finish`]. It never ends once the room is full.
    pub(crate) async fn pause(&self) {
        if self.is_full() {
            std::future::pending::<()>().await;
        }
    }
}

/// Does work that pauses with [`MemoryLimits::pause`]; `None`: memory ran out.
pub(crate) fn finish<T>(work: impl Future<Output = T>) -> Option<T> {
    match pin!(work).poll(&mut Context::from_waker(Waker::noop())) {
        Poll::Ready(done) => Some(done),
        Poll::Pending => None,
    }
}

/// The limit of the control group, less what its processes hold beside cached files.
fn free_in_container() -> Option<u64> {
    let most = number("/sys/fs/cgroup/memory.max", "")?;
    Some(most.saturating_sub(number("/sys/fs/cgroup/memory.stat", "anon ")?))
}

/// The memory that this process has (`VmRSS:`), the most that it has had (`VmHWM:`), or its addresses (`VmSize:`), in bytes.
pub(crate) fn resident(name: &str) -> Option<u64> {
    kilobytes("/proc/self/status", name)
}

/// A size that a file of the system gives in kB, in bytes.
fn kilobytes(file: &str, name: &str) -> Option<u64> {
    number(file, name)?.checked_mul(1_024)
}

/// The number behind a name in a file of the system; `None` also for `unlimited` and `max`.
fn number(file: &str, name: &str) -> Option<u64> {
    let text = std::fs::read_to_string(file).ok()?;
    text.lines().find_map(|line| line.strip_prefix(name))?.split_whitespace().next()?.parse().ok()
}
