//! Version vectors, which tell whether one copy of a session has all the edits of another.
//!
//! A tab draws a random number whenever it opens a session, and counts its edits under that number.
//! A write replaces only a session whose edits it includes.

/// Maximum number of writers in a version. Forgetting one can only cause a needless conflict.
const WRITERS_MAX: usize = 32;

/// Each writer of a session with its number of edits, oldest first.
///
/// A writer is a random number, which a tab draws whenever it opens the session.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Version(Vec<(u64, u64)>);

impl Version {
    /// Returns whether anyone has edited the session.
    pub fn has_edits(&self) -> bool {
        !self.0.is_empty()
    }

    /// Returns whether this version has every edit of `other`.
    pub fn includes(&self, other: &Self) -> bool {
        // A writer starts from one version, so its edits imply all earlier ones.
        let Some((writer, edits)) = other.0.last() else { return true };
        self.0.iter().any(|(own, count)| own == writer && count >= edits)
    }

    pub(crate) fn writer(&self) -> u64 {
        self.0.last().map_or(0, |(writer, _)| *writer)
    }

    pub(crate) fn increment(&mut self, writer: u64) {
        match self.0.last_mut() {
            Some((last, edits)) if *last == writer => *edits = edits.saturating_add(1),
            _ => self.0.push((writer, 1)),
        }
        let excess = self.0.len().saturating_sub(WRITERS_MAX);
        self.0.drain(..excess);
    }

    pub(crate) fn parse(text: &str) -> Option<Self> {
        let pair = |word: &str| {
            let (writer, edits) = word.split_once(':')?;
            Some((u64::from_str_radix(writer, 16).ok()?, edits.parse().ok()?))
        };
        text.split_whitespace().map(pair).collect::<Option<_>>().map(Self)
    }

    pub(crate) fn to_text(&self) -> String {
        let pairs = self.0.iter().map(|(writer, edits)| format!("{writer:x}:{edits}"));
        pairs.collect::<Vec<String>>().join(" ")
    }
}
