//! The addresses of a machine's pods.
//!
//! Models the host-local plugin of the pod network.

/// The addresses of a machine's pods: `a.b.c.2` to `a.b.c.254`, one after another.
#[derive(Clone, Debug)]
pub struct Network {
    pub prefix: [u8; 3],
    last: u8,
    used: [u64; 4],
}

impl Network {
    /// Addresses that begin with `prefix`, all of them free.
    pub fn new(prefix: [u8; 3]) -> Self {
        // The first address is the bridge's.
        Self { prefix, last: 1, used: [0; 4] }
    }

    /// Whether nobody has an address.
    pub fn is_free(&self) -> bool {
        self.used == [0; 4]
    }

    /// The next free address after the last one given, as the host-local plugin goes round.
    pub fn allocate(&mut self) -> Option<u8> {
        const FIRST: u8 = 2;
        const LAST: u8 = 254;
        let from = if self.last >= LAST { FIRST } else { self.last + 1 };
        let octet = (from..=LAST).chain(FIRST..from).find(|&octet| !self.is_used(octet))?;
        self.used[usize::from(octet / 64)] |= 1 << (octet % 64);
        self.last = octet;
        Some(octet)
    }

    /// An address is free again.
    pub fn release(&mut self, octet: u8) {
        self.used[usize::from(octet / 64)] &= !(1 << (octet % 64));
    }

    fn is_used(&self, octet: u8) -> bool {
        self.used[usize::from(octet / 64)] >> (octet % 64) & 1 == 1
    }

    /// What the network plugin says when no address is left.
    pub fn exhausted(&self) -> String {
        let [a, b, c] = self.prefix;
        format!(
            "type=\"bridge\" failed (add): failed to allocate for range 0: no IP addresses \
             available in range set: {a}.{b}.{c}.1-{a}.{b}.{c}.254"
        )
    }
}
