//! Typed object handles.

use std::fmt;
use std::marker::PhantomData;
use std::ops::Deref;

use super::types::{ObjectMeta, Uid};
use super::{Key, Kind, Object};

/// A handle to an object of kind `K`; dereferences to `K`.
#[derive(Clone, PartialEq)]
pub struct Typed<K> {
    object: Object,
    kind: PhantomData<K>,
}

impl<K: Kind> Typed<K> {
    /// Creates an object that has not been stored yet.
    pub fn new(meta: ObjectMeta, body: K) -> Self {
        Self { object: Object::new(meta, body), kind: PhantomData }
    }

    /// Returns the untyped handle.
    pub fn object(&self) -> &Object {
        &self.object
    }

    pub fn meta(&self) -> &ObjectMeta {
        self.object.meta()
    }

    pub fn name(&self) -> &str {
        self.object.name()
    }

    pub fn namespace(&self) -> &str {
        self.object.namespace()
    }

    pub fn key(&self) -> Key {
        self.object.key()
    }

    pub fn uid(&self) -> Uid {
        self.object.uid()
    }

    /// Returns a copy with `change` applied to the body.
    #[must_use]
    pub fn with(&self, change: impl FnOnce(&mut K)) -> Self {
        let mut body = (**self).clone();
        change(&mut body);
        Self { object: self.object.with_body(body), kind: PhantomData }
    }

    /// Returns a copy with `change` applied to the metadata.
    #[must_use]
    pub fn with_meta(&self, change: impl FnOnce(&mut ObjectMeta)) -> Self {
        Self { object: self.object.with_meta(change), kind: PhantomData }
    }
}

impl<K: Kind> Deref for Typed<K> {
    type Target = K;

    fn deref(&self) -> &K {
        self.object.get().expect("a typed handle holds an object of its kind")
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
    /// Returns a typed handle if the object is a `K`.
    pub fn typed<K: Kind>(&self) -> Option<Typed<K>> {
        self.get::<K>().is_some().then(|| Typed { object: self.clone(), kind: PhantomData })
    }
}
