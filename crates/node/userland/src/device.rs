//! Endless devices: `/dev/zero`, `/dev/random` and `/dev/urandom`.
//!
//! Invariant: random bytes depend only on the host, the time and the reader, so a replay reads the
//! same ones.

use crate::World;
use orrery_api::bytes::to_text;
use orrery_sim::Rng;

/// An open device.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Device {
    Zero,
    /// The seed of the next read.
    Random(u64),
}

impl Device {
    /// Opens the device at `path`, if it is one. `reader` tells readers at the same time apart.
    pub(crate) fn open(path: &str, world: &dyn World, reader: u32) -> Option<Self> {
        if !matches!(path, "/dev/random" | "/dev/urandom") {
            return (path == "/dev/zero").then_some(Self::Zero);
        }
        let rng = Rng::new(world.now().as_micros()).nth("reader", reader.into());
        Some(Self::Random(rng.nth(&world.process_env().hostname, world.version()).next_u64()))
    }

    pub(crate) fn read(&mut self, len: usize) -> String {
        let Self::Random(seed) = self else { return "\0".repeat(len) };
        let mut rng = Rng::new(*seed);
        *seed = rng.next_u64();
        to_text(&(0..len).map(|_| rng.next_u64() as u8).collect::<Vec<u8>>())
    }
}
