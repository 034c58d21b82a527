//! A deterministic, platform-independent hash.

/// An incremental 64-bit hash that is identical on native and wasm targets and across runs. Not
/// cryptographic.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Fingerprint(u64);

/// An odd constant with well-mixed bits (the fractional part of the golden ratio).
const MULTIPLIER: u64 = 0x9e37_79b9_7f4a_7c15;

impl Fingerprint {
    /// Creates a hasher with no input.
    pub const fn new() -> Self {
        Self(0x51_7c_c1_b7_27_22_0a_95)
    }

    /// Resumes hashing from a value returned by [`Fingerprint::finish`].
    pub const fn resume(hash: u64) -> Self {
        Self(hash)
    }

    /// Hashes one `u64`.
    #[inline]
    pub fn u64(&mut self, value: u64) {
        let product = u128::from(self.0 ^ value) * u128::from(MULTIPLIER);
        self.0 = (product >> 64) as u64 ^ (product as u64).rotate_left(23) ^ value;
    }

    /// Hashes `bytes` with a length prefix, so that the boundaries between inputs affect the
    /// result.
    pub fn bytes(&mut self, bytes: &[u8]) {
        self.u64(bytes.len() as u64);
        let (words, rest) = bytes.as_chunks::<8>();
        for word in words {
            self.u64(u64::from_le_bytes(*word));
        }
        // The rest is a little-endian word, padded with zeros. Copying it would call `memcpy`.
        match bytes.last_chunk::<8>() {
            _ if rest.is_empty() => {}
            Some(last) => self.u64(u64::from_le_bytes(*last) >> (64 - 8 * rest.len())),
            None => self.u64(rest.iter().rfold(0, |word, byte| word << 8 | u64::from(*byte))),
        }
    }

    /// Hashes a string.
    pub fn str(&mut self, text: &str) {
        self.bytes(text.as_bytes());
    }

    /// Returns the hash of all input so far.
    pub const fn finish(self) -> u64 {
        self.0
    }

    /// Returns the hash of a single string.
    pub fn of_str(text: &str) -> u64 {
        let mut hash = Self::new();
        hash.str(text);
        hash.finish()
    }
}

impl Default for Fingerprint {
    fn default() -> Self {
        Self::new()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn differs_by_content_order_and_boundary() {
        let hash = |parts: &[&str]| {
            let mut h = Fingerprint::new();
            parts.iter().for_each(|p| h.str(p));
            h.finish()
        };
        assert_eq!(hash(&["ab", "c"]), hash(&["ab", "c"]));
        assert_ne!(hash(&["ab", "c"]), hash(&["a", "bc"]));
        assert_ne!(hash(&["ab", "c"]), hash(&["c", "ab"]));
        assert_ne!(hash(&["12345678"]), hash(&["12345679"]));
    }

    #[test]
    fn the_last_word_is_padded_with_zeros() {
        for text in ["abc", "abcdefgh", "abcdefghijk"] {
            let mut expected = Fingerprint::new();
            expected.u64(text.len() as u64);
            for chunk in text.as_bytes().chunks(8) {
                let mut word = [0; 8];
                word[..chunk.len()].copy_from_slice(chunk);
                expected.u64(u64::from_le_bytes(word));
            }
            assert_eq!(Fingerprint::of_str(text), expected.finish());
        }
    }

    /// Pins the hash value, because one build must be able to verify another build's records.
    #[test]
    fn is_stable() {
        assert_eq!(Fingerprint::of_str("orrery"), 16_462_043_714_957_623_424);
    }
}
