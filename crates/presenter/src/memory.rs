//! The memory guard: pauses playback before the engine's memory runs out, which would crash it.

use orrery_protocol::host::{Change, Notice};

use super::presenter::Presenter;
use super::work::Work;

/// The memory in MiB beyond which playback pauses. WebAssembly can address 4,096.
const FIRST_LIMIT: usize = 2560;
/// The growth in MiB after which playback pauses again.
const STEP: usize = 256;

/// Watches the size of the engine's memory, which never shrinks.
pub(crate) struct MemoryGuard {
    limit: usize,
    /// Returns the size in MiB.
    pub size: fn() -> usize,
}

impl Default for MemoryGuard {
    fn default() -> Self {
        #[cfg(target_arch = "wasm32")]
        let size = || core::arch::wasm32::memory_size(0) / 16;
        #[cfg(not(target_arch = "wasm32"))]
        let size = || 0;
        Self { limit: FIRST_LIMIT, size }
    }
}

impl Presenter {
    /// Pauses playback and cancels loading if the memory has grown past its limit.
    pub(super) fn guard_memory(&mut self) {
        let size = (self.memory.size)();
        if size > self.memory.limit {
            self.memory.limit = size + STEP;
            self.cancel_load();
            (self.work, self.dirty) = (Work::Idle, true);
            self.out.push(Change::Notice(Notice::MemoryIsLow));
        }
    }
}
