//! What tells one object from all others over its whole life.
//!
//! Models apimachinery/pkg/types UID, which is any text. Those that the server makes are UUIDs, and
//! nearly all others are: a UUID is kept as the number it writes, so that it takes 16 bytes and can
//! be copied. Invariant: an identity is written as it was read.

use std::fmt;
use std::sync::RwLock;

use crate::Value;
use crate::codec::{Codec, Measure};
use orrery_sim::{Fingerprint, VecMap};

/// The identity of one object over its whole life. Zero is none.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default)]
// Aligned like a pointer: else whatever has one in it is rounded up to 16 bytes.
#[repr(Rust, packed(8))]
pub struct Uid(pub u128);

/// The texts that are no UUIDs, by the numbers that stand for them. A number is made of its text,
/// so it is the same whoever was here first, and nothing can be seen of this table. Such texts come
/// from people and are few; they live as long as the program.
static TEXTS: RwLock<Texts> = RwLock::new(Texts { known: VecMap::new(), bytes: 0 });

struct Texts {
    known: VecMap<u128, &'static str>,
    /// How long all of them are, each with what its place in the table takes.
    bytes: usize,
}

/// How much the texts may take. A program that sends ever new ones reaches it: what comes after is
/// told apart as before, but is written as a UUID.
const TEXTS_BYTES_MAX: usize = 16 << 20;
const PLACE_BYTES: usize = 64;

/// The bits of a UUID that say of which version and variant it is, all set: there is no such UUID.
const OTHER: u128 = 0xf << 76 | 0xf << 60;

impl Uid {
    /// The random (version 4) UUID made of `high` and `low`.
    pub fn random(high: u64, low: u64) -> Self {
        let bits = u128::from(high) << 64 | u128::from(low);
        Self(bits & !(0xf << 76) & !(0x3 << 62) | 0x4 << 76 | 0x2 << 62)
    }

    /// Whether this is no identity.
    pub fn is_none(self) -> bool {
        self.0 == 0
    }

    /// The identity that is written so.
    pub fn of(text: &str) -> Self {
        match uuid(text).map(Self) {
            _ if text.is_empty() => Self::default(),
            Some(uid) if !uid.is_none() && !uid.is_other() => uid,
            _ => Self::other(text),
        }
    }

    fn is_other(self) -> bool {
        self.0 & OTHER == OTHER
    }

    /// The number that stands for a text.
    fn other(text: &str) -> Self {
        let mut hash = Fingerprint::new();
        hash.str(text);
        let high = u128::from(hash.finish());
        hash.str(text);
        let mut number = high << 64 | u128::from(hash.finish()) | OTHER;
        let mut texts = TEXTS.write().unwrap_or_else(|broken| broken.into_inner());
        while texts.known.get(&number).is_some_and(|known| *known != text) {
            number = number.wrapping_add(1) | OTHER;
        }
        let bytes = texts.bytes + text.len() + PLACE_BYTES;
        if bytes <= TEXTS_BYTES_MAX && !texts.known.contains_key(&number) {
            texts.known.insert(number, Box::leak(text.into()));
            texts.bytes = bytes;
        }
        Self(number)
    }
}

/// Where a UUID has its dashes.
const DASHES: [usize; 4] = [8, 13, 18, 23];

/// The number that a UUID writes, if the text is one as the server writes them.
fn uuid(text: &str) -> Option<u128> {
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
        if self.is_other() {
            let texts = TEXTS.read().unwrap_or_else(|broken| broken.into_inner());
            if let Some(text) = texts.known.get(&{ self.0 }) {
                return f.write_str(text);
            }
        }
        // Identities are written by the thousand, so the digits are put together by hand.
        let number = self.0;
        let digits =
            (0..32).rev().map(|at| b"0123456789abcdef"[(number >> (4 * at)) as usize % 16]);
        let mut text = [b'-'; 36];
        let places = (0..text.len()).filter(|at| !DASHES.contains(at));
        places.zip(digits).for_each(|(at, digit)| text[at] = digit);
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
    fn uids_of_the_server_are_version_4_uuids() {
        let text = Uid::random(u64::MAX, u64::MAX).to_string();
        assert_eq!(text, "ffffffff-ffff-4fff-bfff-ffffffffffff");
        assert_eq!(Uid::of(&text), Uid::random(u64::MAX, u64::MAX));
    }

    #[test]
    fn any_text_is_kept_as_it_is() {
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
    fn a_text_that_has_no_place_is_told_apart_all_the_same() {
        let texts = ["a", "b"].map(|letter| letter.repeat(TEXTS_BYTES_MAX));
        let [a, b] = texts.each_ref().map(|text| Uid::of(text));
        assert_eq!(Uid::of(&texts[0]), a);
        assert_ne!(a, b);
        assert_eq!(a.to_string().len(), 36);
    }
}
