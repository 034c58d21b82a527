//! An index of Services by selector, so that placing a pod does not read every Service.

use orrery_api::types::{ObjectMeta, Service};
use orrery_api::{Key, Object, Str};
use orrery_client::Delta;
use orrery_sim::Set;

/// The keys of the Services that have a selector, by the value of its first label.
#[derive(Clone, Debug, Default)]
pub(crate) struct ServiceIndex(Set<(Str, Key)>);

impl ServiceIndex {
    pub(crate) fn add(&mut self, service: &Object) {
        if let Some(entry) = entry(service) {
            self.0.add(entry);
        }
    }

    /// Applies the change of a Service.
    pub(crate) fn apply(&mut self, delta: &Delta) {
        if let Some(entry) = delta.before.as_ref().and_then(entry) {
            self.0.remove(&entry);
        }
        if let Some(service) = &delta.after {
            self.add(service);
        }
    }

    /// Returns the keys of the Services that may select a pod. A key may occur more than once.
    pub(crate) fn candidates(&self, pod: &ObjectMeta) -> Vec<&Key> {
        let keys = Key::namespace_range(&pod.namespace);
        let mut found = Vec::new();
        for (_, value) in pod.labels.iter() {
            let bounds = (value.clone(), keys.start.clone())..(value.clone(), keys.end.clone());
            found.extend(self.0.range(bounds).map(|((_, key), ())| key));
        }
        found
    }
}

fn entry(service: &Object) -> Option<(Str, Key)> {
    let (_, value) = service.get::<Service>()?.spec.selector.iter().next()?;
    Some((value.clone(), service.key()))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{object, pod};
    use orrery_api::Resource;

    #[test]
    fn candidates_share_a_namespace_and_a_label_value_with_the_pod() {
        let mut index = ServiceIndex::default();
        for (namespace, name, selector) in [
            ("default", "db", "app: db"),
            ("default", "manual", ""),
            ("default", "web", "app: web, tier: front"),
            ("other", "web", "app: web"),
        ] {
            let text = format!(
                "{{metadata: {{name: {name}, namespace: {namespace}}},
                   spec: {{selector: {{{selector}}}}}}}"
            );
            index.add(&object(Resource::SERVICES, &text));
        }
        let pod = pod("{metadata: {name: p, labels: {app: web, tier: front}}}");
        assert_eq!(index.candidates(pod.meta()), [&Key::new("default", "web")]);
    }
}
