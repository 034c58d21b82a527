//! Object UIDs.
//!
//! Models apimachinery/pkg/types UID, which is an arbitrary string. Server-generated UIDs and
//! nearly all others are UUIDs, so a UID is stored as a number that takes 16 bytes and is `Copy`.
//!
//! Invariant: a UID formats as the string it was parsed from.

use std::fmt;
use std::sync::RwLock;

use crate::Value;
use crate::codec::{Codec, Measure};
use orrery_sim::{Fingerprint, VecMap};

/// The unique ID of an object over its lifetime. Zero means unset.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default)]
// Pointer alignment avoids padding every containing struct to a multiple of 16 bytes.
#[repr(Rust, packed(8))]
pub struct Uid(pub u128);

/// The interned non-UUID strings, by ID. An ID is a hash of its string, so it does not depend on
/// insertion order; only a full table can be observed. Such strings come from users and are rare;
/// they are never freed.
static INTERNED: RwLock<InternTable> =
    RwLock::new(InternTable { strings: VecMap::new(), bytes: 0 });

struct InternTable {
    strings: VecMap<u128, &'static str>,
    /// The total size of the strings, including the overhead per entry.
    bytes: usize,
}

/// The size limit of the intern table, which a client sending ever new UIDs can reach. Later
/// strings still get distinct IDs, but format as UUIDs.
const INTERNED_BYTES_MAX: usize = 16 << 20;
const ENTRY_OVERHEAD_BYTES: usize = 64;

/// The marker of an interned string: all version and variant bits set, which no valid UUID has.
const INTERNED_MASK: u128 = 0xf << 76 | 0xf << 60;

impl Uid {
    /// Builds a version 4 UUID from the random bits `high` and `low`.
    pub fn random(high: u64, low: u64) -> Self {
        let bits = u128::from(high) << 64 | u128::from(low);
        Self(bits & !(0xf << 76) & !(0x3 << 62) | 0x4 << 76 | 0x2 << 62)
    }

    /// Returns whether the UID is unset.
    pub fn is_none(self) -> bool {
        self.0 == 0
    }

    /// Parses a UID from any string. The empty string gives the unset UID.
    pub fn of(text: &str) -> Self {
        match parse_uuid(text).map(Self) {
            _ if text.is_empty() => Self::default(),
            Some(uid) if !uid.is_none() && !uid.is_interned() => uid,
            _ => Self::intern(text),
        }
    }

    fn is_interned(self) -> bool {
        self.0 & INTERNED_MASK == INTERNED_MASK
    }

    /// Interns a non-UUID string.
    fn intern(text: &str) -> Self {
        let mut hash = Fingerprint::new();
        hash.str(text);
        let high = u128::from(hash.finish());
        hash.str(text);
        let mut number = high << 64 | u128::from(hash.finish()) | INTERNED_MASK;
        let mut table = INTERNED.write().unwrap_or_else(|poisoned| poisoned.into_inner());
        while table.strings.get(&number).is_some_and(|existing| *existing != text) {
            number = number.wrapping_add(1) | INTERNED_MASK;
        }
        let bytes = table.bytes + text.len() + ENTRY_OVERHEAD_BYTES;
        if bytes <= INTERNED_BYTES_MAX && !table.strings.contains_key(&number) {
            table.strings.insert(number, Box::leak(text.into()));
            table.bytes = bytes;
        }
        Self(number)
    }
}

/// The positions of the dashes in a UUID.
const DASHES: [usize; 4] = [8, 13, 18, 23];

/// Parses a UUID in the canonical lowercase form that the API server generates.
fn parse_uuid(text: &str) -> Option<u128> {
    let mut number = 0;
    for (at, byte) in text.bytes().enumerate() {
        let digit = match byte {
            b'-' if DASHES.contains(&at) => continue,
            b'0'..=b'9' => byte - b'0',
            b'a'..=b'f' => byte - b'a' + 10,
            _ => return None,
        };
        if at >= 36 || DASHES.contains(&at) {
            return None;
        }
        number = number << 4 | u128::from(digit);
    }
    (text.len() == 36).then_some(number)
}

impl fmt::Display for Uid {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.is_interned() {
            let table = INTERNED.read().unwrap_or_else(|poisoned| poisoned.into_inner());
            if let Some(text) = table.strings.get(&{ self.0 }) {
                return f.write_str(text);
            }
        }
        // UIDs are formatted very often, so this avoids the cost of `write!`.
        let mut text = [b'-'; 36];
        let mut at = 0;
        for byte in { self.0 }.to_be_bytes() {
            at += usize::from(DASHES.contains(&at));
            let digits = [byte / 16, byte % 16].map(|it| b"0123456789abcdef"[usize::from(it)]);
            text[at..at + 2].copy_from_slice(&digits);
            at += 2;
        }
        f.write_str(std::str::from_utf8(&text).unwrap_or_default())
    }
}

impl fmt::Debug for Uid {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

impl Codec for Uid {
    fn load(value: &Value) -> Self {
        Self::of(value.text())
    }

    fn dump(&self) -> Value {
        Value::Str(if self.is_none() { Default::default() } else { self.to_string().into() })
    }

    fn measure(&self, measure: &mut Measure) {
        measure.number((self.0 >> 64) as u64);
        measure.number(self.0 as u64);
    }

    fn is_empty(&self) -> bool {
        self.is_none()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn generated_uids_are_version_4_uuids() {
        let text = Uid::random(u64::MAX, u64::MAX).to_string();
        assert_eq!(text, "ffffffff-ffff-4fff-bfff-ffffffffffff");
        assert_eq!(Uid::of(&text), Uid::random(u64::MAX, u64::MAX));
    }

    #[test]
    fn any_string_round_trips() {
        let texts = [
            "kept-uid",
            "node-1",
            "1",
            "-",
            "00000000-0000-0000-0000-000000000000",
            "FFFFFFFF-FFFF-4FFF-BFFF-FFFFFFFFFFFF",
            "ffffffff-ffff-ffff-ffff-ffffffffffff",
            "ffffffffffff4fffbfffffffffffffff",
            "ffffffff-ffff-4fff-bfff-fffffffffff",
            "+fffffff-ffff-4fff-bfff-ffffffffffff",
            " 한 ",
        ];
        for (at, text) in texts.iter().enumerate() {
            assert_eq!(Uid::of(text).to_string(), *text);
            assert_eq!(Uid::of(text), Uid::of(text));
            assert!(texts[..at].iter().all(|other| Uid::of(other) != Uid::of(text)), "{text}");
        }
        assert!(Uid::of("").is_none());
    }

    #[test]
    fn strings_over_the_intern_limit_stay_distinct() {
        let texts = ["a", "b"].map(|letter| letter.repeat(INTERNED_BYTES_MAX));
        let [a, b] = texts.each_ref().map(|text| Uid::of(text));
        assert_eq!(Uid::of(&texts[0]), a);
        assert_ne!(a, b);
        assert_eq!(a.to_string().len(), 36);
    }
}
