//! What a controller has read from each pod of one owner.
//!
//! A sync visits every pod, and most syncs follow the change of one. So a pod is read again only
//! when it has changed.

use std::sync::Arc;

use orrery_api::Object;

/// The pods of the last sync, each with the state `T` that was read from it.
#[derive(Clone, Debug)]
pub(crate) struct PodCache<T>(Arc<Vec<(Object, T)>>);

impl<T> Default for PodCache<T> {
    fn default() -> Self {
        Self(Arc::default())
    }
}

impl<T: Clone> PodCache<T> {
    /// Returns each of `pods` with its state. Calls `read` for those that have changed, or whose
    /// state `is_stale`. It is fastest if the pods are sorted by name.
    pub(super) fn refresh(
        &mut self,
        pods: &[Object],
        is_stale: impl Fn(&T) -> bool,
        mut read: impl FnMut(&Object) -> T,
    ) -> &mut [(Object, T)] {
        let known = Arc::make_mut(&mut self.0);
        for (at, pod) in pods.iter().enumerate() {
            let is_current = |(old, state): &(Object, T)| old.same(pod) && !is_stale(state);
            if known.get(at).is_some_and(is_current) {
                continue;
            }
            let gone = known[at..].iter().take_while(|(old, _)| old.name() < pod.name()).count();
            known.drain(at..at + gone);
            match known.get_mut(at) {
                Some(entry) if is_current(entry) => {}
                Some(entry) if entry.0.name() == pod.name() => *entry = (pod.clone(), read(pod)),
                _ => known.insert(at, (pod.clone(), read(pod))),
            }
        }
        known.truncate(pods.len());
        known
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_api::types::{ObjectMeta, Pod};

    fn pod(name: &str) -> Object {
        Object::new(ObjectMeta { name: name.into(), ..ObjectMeta::default() }, Pod::default())
    }

    #[test]
    fn reads_only_new_changed_and_stale_pods() {
        let mut cache = PodCache::<String>::default();
        let mut read_by = |pods: &[&Object], stale: &str| {
            let pods: Vec<Object> = pods.iter().copied().cloned().collect();
            let mut names = String::new();
            let read = |pod: &Object| {
                names.push_str(pod.name());
                pod.name().to_owned()
            };
            let all = cache.refresh(&pods, |name| name == stale, read);
            assert_eq!(all.len(), pods.len());
            assert!(all.iter().zip(&pods).all(|(it, pod)| it.0.same(pod) && it.1 == pod.name()));
            names
        };
        let [a, b, c, d, other_c] = ["a", "b", "c", "d", "c"].map(pod);
        assert_eq!(read_by(&[&a, &c, &d], ""), "acd");
        assert_eq!(read_by(&[&a, &b, &c, &d], ""), "b");
        assert_eq!(read_by(&[&b, &other_c, &d], ""), "c");
        assert_eq!(read_by(&[&b, &d], "b"), "b");
        assert_eq!(read_by(&[&d, &b], ""), "b");
        assert_eq!(read_by(&[], ""), "");
    }
}
