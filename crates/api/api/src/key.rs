//! Object keys: `namespace/name`.

use std::fmt;

use arcstr::ArcStr;

/// The key of an object within its resource: `namespace/name`, or `name` if it is cluster-scoped.
/// Keys sort in the store's order.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
pub struct Key(ArcStr);

// Each cache and index has one for every object, so a key is only a pointer.
const _: () = assert!(size_of::<Key>() == size_of::<usize>());

impl Key {
    /// Creates a key. `namespace` is empty for a cluster-scoped object.
    pub fn new(namespace: &str, name: &str) -> Self {
        if namespace.is_empty() {
            return Self(name.into());
        }
        Self([namespace, "/", name].concat().into())
    }

    /// Parses `namespace/name` or `name`.
    pub fn parse(text: &str) -> Self {
        Self(text.into())
    }

    /// Returns the namespace; empty for a cluster-scoped object.
    pub fn namespace(&self) -> &str {
        self.slash().map_or("", |at| &self.0[..at])
    }

    pub fn name(&self) -> &str {
        &self.0[self.slash().map_or(0, |at| at + 1)..]
    }

    fn slash(&self) -> Option<usize> {
        self.0.bytes().position(|byte| byte == b'/')
    }

    pub fn as_str(&self) -> &str {
        &self.0
    }

    /// Returns the range that contains exactly the keys in `namespace`.
    pub fn namespace_range(namespace: &str) -> std::ops::Range<Self> {
        // '0' is the character after '/'.
        Self([namespace, "/"].concat().into())..Self([namespace, "0"].concat().into())
    }
}

impl fmt::Display for Key {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}
