//! Stops long computations before memory runs out. WebAssembly has 4 GiB, and a failed allocation crashes the page.

/// Computation stops if it grows memory beyond this many bytes. The rest is reserved for rendering.
const MAX_MEMORY_BYTES: u64 = 2 << 30;

/// Detects memory growth past the limit during a computation.
///
/// Only growth counts, because WebAssembly memory never shrinks, and space freed by earlier runs is reused.
pub struct Watch(u64);

impl Watch {
    pub fn begin() -> Watch {
        Watch(size())
    }

    pub fn is_full(&self) -> bool {
        size() > MAX_MEMORY_BYTES.max(self.0)
    }
}

#[cfg(target_arch = "wasm32")]
fn size() -> u64 {
    (core::arch::wasm32::memory_size(0) as u64) << 16
}

#[cfg(not(target_arch = "wasm32"))]
fn size() -> u64 {
    0
}
