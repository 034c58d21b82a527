//! The variables that a container's manifest gave it, beside the present values of their sources.
//!
//! Models no part of the kubelet. Invariant: no report holds a Secret's value.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::variables::{Definitions, Origin, define};
use crate::cri::StartInputs;
use crate::node_context::NodeContext;
use crate::worker::PodWorker;
use orrery_api::{Key, Object, Resource, Str};

/// A variable under `env` or from `envFrom`.
#[derive(Clone, Debug)]
pub struct VariableReport {
    pub name: Str,
    /// The value that the container started with. `None` if a Secret went into it.
    pub value: Option<Str>,
    pub source: Option<SourceReport>,
}

/// The ConfigMap or the Secret from which a variable was read.
#[derive(Clone, Debug)]
pub struct SourceReport {
    pub resource: Resource,
    pub key: Key,
    /// The value that it has now. `None` if that is secret or missing.
    pub value: Option<Str>,
    pub has_changed: bool,
}

/// Reports on the variables of container `at`, if it has started.
pub(crate) fn report(
    worker: &PodWorker,
    at: usize,
    host: &NodeContext,
) -> Option<Vec<VariableReport>> {
    let latest = host.runtime.pod(worker.uid())?.latest(worker.about.containers.get(at)?)?;
    let (started, _) = latest.times()?;
    let inputs = latest.start_inputs.as_deref()?;
    let define_with = |objects: Arc<[Object]>| {
        define(worker, at, host, &StartInputs { objects, ..inputs.clone() }, started)
    };
    let actual = define_with(inputs.objects.clone())?;
    let config_maps = inputs.objects.iter().filter(|it| it.resource() != Resource::SECRETS);
    let without_secrets = define_with(config_maps.cloned().collect()).unwrap_or_default();
    let present = define_with(host.objects.latest_of(&inputs.objects)).unwrap_or_default();
    let public = values(&without_secrets);
    let present = values(&present);
    let mut all = Vec::new();
    for index in actual.effective() {
        let (name, value) = &actual.all[index];
        let origin = &actual.origins[index];
        let source = match origin {
            Origin::Implicit => continue,
            Origin::Pod => None,
            Origin::Object((resource, key)) => {
                let now = present.get(&(name, origin)).copied();
                Some(SourceReport {
                    resource: *resource,
                    key: key.clone(),
                    value: now.filter(|_| *resource != Resource::SECRETS).cloned(),
                    has_changed: now != Some(value),
                })
            }
        };
        let is_public = public.get(&(name, origin)) == Some(&value);
        let value = is_public.then(|| value.clone());
        all.push(VariableReport { name: name.clone(), value, source });
    }
    Some(all)
}

/// Returns the last value that each origin gives each name.
fn values(defined: &Definitions) -> BTreeMap<(&Str, &Origin), &Str> {
    let mut values = BTreeMap::new();
    for ((name, value), origin) in defined.all.iter().zip(&defined.origins) {
        values.insert((name, origin), value);
    }
    values
}
