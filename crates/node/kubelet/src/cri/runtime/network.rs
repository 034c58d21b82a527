//! Pod IP allocation on one machine.
//!
//! Models the host-local IPAM plugin.

/// A machine's pod IP range, `a.b.c.2` to `a.b.c.254`, allocated in sequence.
#[derive(Clone, Debug)]
pub(super) struct PodIpAllocator {
    pub prefix: [u8; 3],
    last: u8,
    used: [u64; 4],
}

impl PodIpAllocator {
    /// Creates an empty range whose addresses begin with `prefix`.
    pub(super) fn new(prefix: [u8; 3]) -> Self {
        // The first address belongs to the bridge.
        Self { prefix, last: 1, used: [0; 4] }
    }

    /// Returns whether no address is allocated.
    pub(super) fn is_unused(&self) -> bool {
        self.used == [0; 4]
    }

    /// Allocates the next free address after the last one, round-robin like host-local.
    pub(super) fn allocate(&mut self) -> Option<u8> {
        const FIRST: u8 = 2;
        const LAST: u8 = 254;
        let from = if self.last >= LAST { FIRST } else { self.last + 1 };
        let octet = (from..=LAST).chain(FIRST..from).find(|&octet| !self.is_used(octet))?;
        self.used[usize::from(octet / 64)] |= 1 << (octet % 64);
        self.last = octet;
        Some(octet)
    }

    pub(super) fn release(&mut self, octet: u8) {
        self.used[usize::from(octet / 64)] &= !(1 << (octet % 64));
    }

    fn is_used(&self, octet: u8) -> bool {
        self.used[usize::from(octet / 64)] >> (octet % 64) & 1 == 1
    }

    /// Returns the CNI plugin's error for an exhausted range.
    pub(super) fn exhausted_error(&self) -> String {
        let [a, b, c] = self.prefix;
        format!(
            "type=\"bridge\" failed (add): failed to allocate for range 0: no IP addresses \
             available in range set: {a}.{b}.{c}.1-{a}.{b}.{c}.254"
        )
    }
}
