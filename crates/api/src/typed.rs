//! A handle on an object whose kind is known.

use std::fmt;
use std::marker::PhantomData;
use std::ops::Deref;

use super::types::{ObjectMeta, Uid};
use super::{Key, Kind, Object};

/// A handle on an object known to be a `K`; reads as the `K` itself.
#[derive(Clone, PartialEq)]
pub struct Typed<K> {
    object: Object,
    kind: PhantomData<K>,
}

impl<K: Kind> Typed<K> {
    /// An object of kind `K` that has not been stored yet.
    pub fn new(meta: ObjectMeta, body: K) -> Self {
        Self { object: Object::new(meta, body), kind: PhantomData }
    }

    /// The handle that does not know.
    pub fn object(&self) -> &Object {
        &self.object
    }

    /// Its metadata.
    pub fn meta(&self) -> &ObjectMeta {
        self.object.meta()
    }

    /// Its name.
    pub fn name(&self) -> &str {
        self.object.name()
    }

    /// Its namespace.
    pub fn namespace(&self) -> &str {
        self.object.namespace()
    }

    /// Its name within its resource.
    pub fn key(&self) -> Key {
        self.object.key()
    }

    /// Its identity.
    pub fn uid(&self) -> Uid {
        self.object.uid()
    }

    /// The object with its body changed.
    #[must_use]
    pub fn with(&self, change: impl FnOnce(&mut K)) -> Self {
        let mut body = (**self).clone();
        change(&mut body);
        Self { object: self.object.with_body(body), kind: PhantomData }
    }

    /// The object with its metadata changed.
    #[must_use]
    pub fn with_meta(&self, change: impl FnOnce(&mut ObjectMeta)) -> Self {
        Self { object: self.object.with_meta(change), kind: PhantomData }
    }
}

impl<K: Kind> Deref for Typed<K> {
    type Target = K;

    fn deref(&self) -> &K {
        self.object.get().expect("a typed handle is made only of an object of its kind")
    }
}

impl<K: Kind> From<Typed<K>> for Object {
    fn from(typed: Typed<K>) -> Self {
        typed.object
    }
}

impl<K: Kind> fmt::Debug for Typed<K> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.object.fmt(f)
    }
}

impl Object {
    /// A handle that knows the object to be a `K`, if it is one.
    pub fn typed<K: Kind>(&self) -> Option<Typed<K>> {
        self.get::<K>().is_some().then(|| Typed { object: self.clone(), kind: PhantomData })
    }
}
