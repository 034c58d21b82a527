//! The name of an object within its resource.

use std::fmt;

use super::Str;

/// The name of an object within its resource: `namespace/name`, or `name` alone where there are no
/// namespaces. Ordered as the store orders its keys.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
pub struct Key(Str);

impl Key {
    /// The key of `name` in `namespace`; an empty namespace is none.
    pub fn new(namespace: &str, name: &str) -> Self {
        if namespace.is_empty() {
            return Self(name.into());
        }
        Self([namespace, "/", name].concat().into())
    }

    /// Reads `namespace/name` or `name`.
    pub fn parse(text: &str) -> Self {
        Self(text.into())
    }

    /// The namespace; empty where there is none.
    pub fn namespace(&self) -> &str {
        self.0.split_once('/').map_or("", |(namespace, _)| namespace)
    }

    /// The name.
    pub fn name(&self) -> &str {
        self.0.split_once('/').map_or(&self.0, |(_, name)| name)
    }

    /// The key as text.
    pub fn as_str(&self) -> &str {
        &self.0
    }

    /// The least key that is not in `namespace`, `namespace/` being the greatest below all of
    /// them: the bounds of a range over one namespace.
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
