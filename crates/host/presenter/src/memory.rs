//! The memory guard: pauses playback before the engine's memory runs out, which would crash it.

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

impl MemoryGuard {
    /// Returns whether the memory has grown past its limit, and then raises that.
    pub(crate) fn has_grown(&mut self) -> bool {
        let size = (self.size)();
        let has_grown = size > self.limit;
        if has_grown {
            self.limit = size + STEP;
        }
        has_grown
    }
}
