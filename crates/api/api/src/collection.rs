//! Cache contents: a snapshot of the objects of one resource.

use std::sync::Arc;

use super::{Key, Object, Resource};
use orrery_sim::{Fingerprint, Map, Memo};

/// Objects by key. Clones share memory, and caches with equal contents keep sharing it across
/// changes: see [`Collection::follow`].
#[derive(Clone, Default, Debug)]
pub struct Collection {
    objects: Map<Key, Object>,
    /// The sum of the (key, revision) hashes of all objects. It depends only on the contents, not
    /// on the order of changes.
    version: u64,
}

/// The creation, update or deletion of one object in the store.
#[derive(Debug)]
pub struct Change {
    /// The store revision of the change.
    pub revision: u64,
    /// The old object; `None` for a creation.
    pub before: Option<Object>,
    /// The new object; `None` for a deletion.
    pub after: Option<Object>,
    memo: Memo<(Collection, Option<Object>)>,
}

/// Returns the expected number of caches that apply each change of `resource`: those of 3
/// apiservers, then of the controller manager, 3 schedulers and the stand-in kubelets. A wrong
/// guess costs memory or time, never correctness.
fn followers(resource: Resource) -> u32 {
    match resource {
        Resource::EVENTS => 3,
        Resource::LEASES => 4,
        _ => 8,
    }
}

impl Change {
    pub fn new(revision: u64, before: Option<Object>, after: Option<Object>) -> Arc<Self> {
        Arc::new(Self { revision, before, after, memo: Memo::new() })
    }

    /// Drops the memoized result of [`Collection::follow`]; later callers recompute it.
    pub fn forget_followed(&self) {
        self.memo.forget();
    }

    /// Returns the new object, or the old one for a deletion.
    pub fn object(&self) -> &Object {
        let object = self.after.as_ref().or(self.before.as_ref());
        object.expect("a change has an object before or after it")
    }

    pub fn key(&self) -> Key {
        self.object().key()
    }
}

impl Collection {
    pub fn get(&self, key: &Key) -> Option<&Object> {
        self.objects.get(key)
    }

    /// Iterates over all objects in key order.
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = &Object> {
        self.objects.values()
    }

    /// Iterates in key order over the objects in `namespace`, or over all objects if it is empty.
    pub fn in_namespace(&self, namespace: &str) -> impl Iterator<Item = &Object> {
        let entries = match namespace.is_empty() || self.is_empty() {
            true => self.objects.iter(),
            false => self.objects.range(Key::namespace_range(namespace)),
        };
        entries.map(|(_, object)| object)
    }

    /// Returns the objects in `namespace` (all if it is empty) that satisfy `keep`. If no object is
    /// dropped, the collection is shared instead of copied.
    #[must_use]
    pub fn filtered(&self, namespace: &str, keep: impl Fn(&Object) -> bool) -> Self {
        let kept: Vec<_> = self.in_namespace(namespace).filter(|object| keep(object)).collect();
        if kept.len() == self.len() {
            return self.clone();
        }
        kept.into_iter().cloned().collect()
    }

    /// Iterates in order over the entries from `key` on.
    pub fn starting_at(&self, key: &Key) -> impl Iterator<Item = (&Key, &Object)> + use<'_> {
        self.objects.range::<_, Key>(key..)
    }

    pub fn len(&self) -> usize {
        self.objects.len()
    }

    pub fn is_empty(&self) -> bool {
        self.objects.is_empty()
    }

    /// Returns a hash of the contents.
    pub fn version(&self) -> u64 {
        self.version
    }

    /// Inserts `object` and returns the object it replaces.
    pub fn insert(&mut self, object: Object) -> Option<Object> {
        let key = object.key();
        self.version = self.version.wrapping_add(entry_hash(&key, object.revision));
        let before = self.objects.insert(key.clone(), object);
        if let Some(before) = &before {
            self.version = self.version.wrapping_sub(entry_hash(&key, before.revision));
        }
        before
    }

    pub fn remove(&mut self, key: &Key) -> Option<Object> {
        let before = self.objects.remove(key)?;
        self.version = self.version.wrapping_sub(entry_hash(key, before.revision));
        Some(before)
    }

    /// Applies `change`. Collections that were equal share memory afterward: the first computes the
    /// result and the others reuse it.
    pub fn follow(&mut self, change: &Change) {
        self.apply(change);
    }

    /// Does what [`Collection::follow`] does, and returns the object that was replaced or removed.
    pub fn apply(&mut self, change: &Change) -> Option<Object> {
        let from = self.version;
        let mut objects = std::mem::take(self);
        let (objects, before) =
            change.memo.follow(from, followers(change.object().resource()), || {
                let before = match &change.after {
                    Some(object) => objects.insert(object.clone()),
                    None => objects.remove(&change.key()),
                };
                (objects, before)
            });
        *self = objects;
        before
    }
}

fn entry_hash(key: &Key, revision: u64) -> u64 {
    let mut hash = Fingerprint::new();
    hash.str(key.as_str());
    hash.u64(revision);
    hash.finish()
}

impl FromIterator<Object> for Collection {
    fn from_iter<I: IntoIterator<Item = Object>>(objects: I) -> Self {
        let mut collection = Self::default();
        for object in objects {
            collection.insert(object);
        }
        collection
    }
}

/// Compares contents by their version hash.
impl PartialEq for Collection {
    fn eq(&self, other: &Self) -> bool {
        (self.version, self.len()) == (other.version, other.len())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::types::{ConfigMap, ObjectMeta};

    fn object(namespace: &str, name: &str, revision: u64) -> Object {
        let namespace = namespace.into();
        let name = name.into();
        let meta = ObjectMeta { namespace, name, ..ObjectMeta::default() };
        Object::new(meta, ConfigMap::default()).at_revision(revision)
    }

    #[test]
    fn version_depends_on_contents_alone() {
        let mut one: Collection = [object("d", "a", 1), object("d", "b", 2)].into_iter().collect();
        let mut other: Collection =
            [object("d", "b", 9), object("d", "x", 3)].into_iter().collect();
        assert_ne!(one, other);
        other.remove(&Key::new("d", "x"));
        other.insert(object("d", "a", 1));
        other.insert(object("d", "b", 2));
        assert_eq!(one, other);
        let change = Change::new(5, Some(object("d", "a", 1)), Some(object("d", "a", 5)));
        one.follow(&change);
        other.follow(&change);
        assert!(one.objects.same(&other.objects), "equal collections share memory after a change");
        assert_eq!(one.get(&Key::new("d", "a")).map(|o| o.revision), Some(5));
    }

    #[test]
    fn lists_by_namespace() {
        let objects = [object("a", "x", 1), object("a-b", "y", 2), object("b", "z", 3)];
        let collection: Collection = objects.into_iter().collect();
        let names =
            |ns| collection.in_namespace(ns).map(|o| o.name().into()).collect::<Vec<String>>();
        assert_eq!(names("a"), ["x"]);
        assert_eq!(names(""), ["y", "x", "z"]);
        assert!(names("c").is_empty());
        assert!(collection.filtered("", |_| true).objects.same(&collection.objects));
        assert_eq!(collection.filtered("", |object| object.name() != "y").len(), 2);
        assert_eq!(collection.filtered("b", |_| true).len(), 1);
    }
}
