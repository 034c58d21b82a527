//! The ConfigMaps and Secrets that a pod spec requires, and the diagnosis of a missing one.

use orrery_api::{Object, Resource, Value};
use orrery_images::ResolvedImage;

use super::{Context, Diagnosis, texts};

/// A reference to a ConfigMap or Secret that is not optional.
pub(crate) struct Reference<'a> {
    pub resource: Resource,
    pub name: &'a str,
    /// The keys that must exist.
    pub keys: Vec<&'a str>,
    /// The keys that containers mount by `subPath`, which the kubelet does not require.
    pub mounted_keys: Vec<&'a str>,
}

/// Each kind, with its field in `envFrom`, in `valueFrom` and in a volume.
const KINDS: [(Resource, &str, &str, &str); 2] = [
    (Resource::CONFIGMAPS, "configMapRef", "configMapKeyRef", "configMap"),
    (Resource::SECRETS, "secretRef", "secretKeyRef", "secret"),
];

/// Returns the init containers and containers of a pod spec.
pub(crate) fn containers(spec: &Value) -> impl Iterator<Item = &Value> {
    spec.at("initContainers").items().iter().chain(spec.at("containers").items())
}

/// Returns the required references of a pod spec.
pub(crate) fn of<'a>(spec: &'a Value) -> Vec<Reference<'a>> {
    let mut all = Vec::new();
    let mut add = |resource, source: &'a Value, mounted_keys| {
        let name = source.at("secretName").as_str().unwrap_or(source.at("name").text());
        let items = source.at("items").items().iter().chain([source]);
        let keys = items.filter_map(|item| item.at("key").as_str()).collect();
        let is_required = source.at("optional").as_bool() != Some(true);
        // The root CA's ConfigMap appears by itself in every namespace.
        if is_required && !name.is_empty() && name != "kube-root-ca.crt" {
            all.push(Reference { resource, name, keys, mounted_keys });
        }
    };
    let items = |field: &'static str| containers(spec).flat_map(move |it| it.at(field).items());
    for (resource, whole, one_key, volume_source) in KINDS {
        items("envFrom").for_each(|from| add(resource, from.at(whole), Vec::new()));
        items("env").for_each(|env| add(resource, env.at("valueFrom").at(one_key), Vec::new()));
        for volume in spec.at("volumes").items() {
            let source = volume.at(volume_source);
            let mounts = items("volumeMounts").filter(|it| it.at("name") == volume.at("name"));
            let mounted = mounts.filter_map(|mount| mount.at("subPath").as_str());
            add(resource, source, mounted.filter(|_| source.at("items").is_empty()).collect());
            for part in volume.at("projected").at("sources").items() {
                add(resource, part.at(volume_source), Vec::new());
            }
        }
    }
    all
}

/// Returns whether a ConfigMap or Secret has a key.
pub(crate) fn has_key(object: &Object, key: &str) -> bool {
    let value = object.to_value();
    ["data", "binaryData"].iter().any(|part| !value.at(part).at(key).is_null())
}

/// Returns whether a kubelet's message reports a missing ConfigMap, Secret or key.
pub(crate) fn is_about_missing(message: &str) -> bool {
    ["configmap \"", "secret \"", "couldn't find key", "references non-existent"]
        .iter()
        .any(|part| message.contains(part))
}

/// Returns whether a Job that has finished passed `name` to a program that is not simulated.
fn would_create(job: &Object, name: &str) -> bool {
    let value = job.to_value();
    let names_it = |container: &Value| {
        let mut args = container.at("command").items().iter().chain(container.at("args").items());
        ResolvedImage::new(container.at("image").text()).is_assumed()
            && args.any(|arg| arg.text().rsplit('=').next() == Some(name))
    };
    value.at("status").at("succeeded").as_int() > Some(0)
        && containers(value.at_path(&["spec", "template", "spec"])).any(names_it)
}

/// Diagnoses a pod for which the kubelet reported a missing reference in `message`.
pub(crate) fn diagnose(ctx: Context<'_>, pod: &Object, message: &str) -> Diagnosis {
    let value = pod.to_value();
    let missing = of(value.at("spec")).into_iter().filter_map(|it| {
        let (kind, namespace) = (it.resource.info().kind, pod.namespace());
        let Some(object) = ctx.get(it.resource, namespace, it.name) else {
            let is_reported = message.contains(&format!("\"{}\" not found", it.name));
            let job = ctx.list(Resource::JOBS, namespace).find(|job| would_create(job, it.name));
            let fault = match job {
                Some(job) => texts::not_generated(kind, it.name, namespace, job.name()),
                None => texts::missing(kind, it.name, namespace),
            };
            return Some((is_reported, ctx.diagnosis(fault)));
        };
        let key = it.keys.iter().find(|key| !has_key(object, key))?;
        Some((message.contains(key), ctx.diagnosis(texts::missing_key(kind, it.name, key))))
    });
    let first = missing.min_by_key(|(is_reported, _)| !is_reported);
    first.map_or_else(|| ctx.diagnosis(texts::retrying()), |(_, found)| found)
}
