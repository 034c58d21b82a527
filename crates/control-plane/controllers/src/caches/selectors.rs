//! The selector index: finds the pods of a Service, and the Services of a pod, without a scan.
//!
//! A Service is indexed by the first label of its selector. Pods are indexed only by the keys of
//! those labels, so the others cost no memory.
//!
//! Invariant: a lookup returns the same objects in the same order as a scan of the namespace.

use super::Caches;
use orrery_api::types::{Pod, Service};
use orrery_api::{Collection, Key, Object, Resource, Str, StrMap};
use orrery_client::Delta;
use orrery_sim::{Map, Set, SharedSort};

/// Services and pods by label key.
#[derive(Clone, Default, Debug)]
pub(super) struct SelectorIndex(Map<Str, LabelIndex>);

/// The Services and the pods with one label key, by the label's value.
#[derive(Clone, Default, Debug)]
struct LabelIndex {
    services: Set<(Str, Key)>,
    pods: Set<(Str, Key)>,
}

impl SelectorIndex {
    /// Applies a change of a pod.
    fn update_pod(&mut self, delta: &Delta) {
        let [before, after] =
            [&delta.before, &delta.after].map(|pod| pod.as_ref().map(|pod| &pod.meta().labels));
        if before == after {
            return;
        }
        for (labels, is_added) in [(before, false), (after, true)] {
            for (key, value) in labels.into_iter().flat_map(StrMap::iter) {
                let Some(index) = self.0.get_mut(key) else { continue };
                let entry = (value.clone(), delta.object().key());
                match is_added {
                    true => _ = index.pods.add(entry),
                    false => _ = index.pods.remove(&entry),
                }
            }
        }
    }

    /// Applies a change of a Service. `pods` are indexed by its label key if that is new.
    fn update_service(&mut self, delta: &Delta, pods: &Collection) {
        let [before, after] = [&delta.before, &delta.after]
            .map(|service| service.as_ref()?.get::<Service>()?.spec.selector.iter().next());
        if before == after {
            return;
        }
        if let Some((key, value)) = after {
            let entry = |pod: &Object| Some((pod.meta().labels.get(key)?.clone(), pod.key()));
            let index = self.0.entry_or(key.clone(), || {
                let mut index = LabelIndex::default();
                pods.iter().filter_map(entry).for_each(|entry| _ = index.pods.add(entry));
                index
            });
            index.services.add((value.clone(), delta.object().key()));
        }
        if let Some((key, value)) = before
            && let Some(index) = self.0.get_mut(key)
        {
            index.services.remove(&(value.clone(), delta.object().key()));
            if index.services.is_empty() {
                self.0.remove(key);
            }
        }
    }
}

/// Returns the keys in `namespace` that have this label value.
fn lookup<'a>(
    entries: &'a Set<(Str, Key)>,
    value: &Str,
    namespace: &str,
) -> impl Iterator<Item = &'a Key> + use<'a> {
    let keys = Key::namespace_range(namespace);
    entries.range((value.clone(), keys.start)..(value.clone(), keys.end)).map(|((_, key), ())| key)
}

fn selects(service: &Object, pod: &Object) -> bool {
    let selector = service.get::<Service>().map(|it| &it.spec.selector);
    let labels = &pod.meta().labels;
    selector.is_some_and(|all| all.iter().all(|(key, value)| labels.get(key) == Some(value)))
}

impl Caches {
    /// Updates the selector index with changes that the cache of `resource` has applied.
    pub(super) fn index_selectors(&mut self, resource: Resource, deltas: &[Delta]) {
        if resource == Resource::PODS {
            deltas.iter().for_each(|delta| self.selectors.update_pod(delta));
        } else if resource == Resource::SERVICES {
            let pods = self.find(Resource::PODS).map(|pods| pods.objects().clone());
            let pods = pods.unwrap_or_default();
            deltas.iter().for_each(|delta| self.selectors.update_service(delta, &pods));
        }
    }

    /// Returns the pods that a cached Service selects, sorted by key. An empty selector selects
    /// none.
    pub(crate) fn pods_of(&self, service: &Object) -> Vec<&Object> {
        let first = service.get::<Service>().and_then(|it| it.spec.selector.iter().next());
        let found = first.and_then(|(key, value)| Some((self.selectors.0.get(key)?, value)));
        let Some((index, value)) = found else { return Vec::new() };
        let pods = self.objects::<Pod>();
        let keys = lookup(&index.pods, value, service.namespace());
        keys.filter_map(|key| pods.get(key)).filter(|pod| selects(service, pod)).collect()
    }

    /// Returns the Services that select a pod before or after a change, sorted by key.
    pub(crate) fn services_of(&self, delta: &Delta) -> Vec<&Object> {
        let services = self.objects::<Service>();
        let mut found = Vec::new();
        for pod in [&delta.before, &delta.after].into_iter().flatten() {
            for (key, value) in pod.meta().labels.iter() {
                let Some(index) = self.selectors.0.get(key) else { continue };
                let keys = lookup(&index.services, value, pod.namespace());
                let candidates = keys.filter_map(|key| services.get(key));
                found.extend(candidates.filter(|service| selects(service, pod)));
            }
        }
        found.shared_sort_by(|a, b| a.name().cmp(b.name()));
        found.dedup_by(|a, b| a.name() == b.name());
        found
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_api::types::{ObjectMeta, ServiceSpec};

    fn meta(namespace: &str, name: &str) -> ObjectMeta {
        ObjectMeta { namespace: namespace.into(), name: name.into(), ..ObjectMeta::default() }
    }

    fn pod(namespace: &str, name: &str, app: &'static str) -> Object {
        let labels = StrMap::from([("app", app), ("tier", "web")]);
        Object::new(ObjectMeta { labels, ..meta(namespace, name) }, Pod::default())
    }

    fn change(before: Option<&Object>, after: Option<&Object>) -> Delta {
        Delta { before: before.cloned(), after: after.cloned() }
    }

    #[test]
    fn a_service_visits_only_the_pods_with_its_label() {
        let spec = ServiceSpec { selector: StrMap::from([("app", "a")]), ..ServiceSpec::default() };
        let service = Service { spec: spec.into(), ..Service::default() };
        let service = Object::new(meta("shop", "a"), service);
        let first = pod("shop", "1", "a");
        let second = pod("shop", "2", "b");
        let pods = [first.clone(), second.clone(), pod("other", "3", "a")].into_iter().collect();
        let visited = |index: &SelectorIndex| {
            let keys = lookup(&index.0.get("app").unwrap().pods, &"a".into(), "shop");
            keys.map(|key| key.name().to_owned()).collect::<Vec<_>>()
        };
        let mut index = SelectorIndex::default();
        index.update_service(&change(None, Some(&service)), &pods);
        assert_eq!((visited(&index), index.0.len()), (vec!["1".to_owned()], 1));
        index.update_pod(&change(Some(&second), Some(&pod("shop", "2", "a"))));
        index.update_pod(&change(Some(&first), None));
        assert_eq!(visited(&index), ["2"]);
        index.update_service(&change(Some(&service), None), &pods);
        assert!(index.0.is_empty());
    }
}
