//! Tells a reference that misses an object of the input from one to something kept elsewhere.

use super::{Input, Item};
use orrery_api::{Resource, Value};
use orrery_app::references::{Reference, required_config};
use orrery_diff::{EditCosts, edit_distance};
use orrery_i18n::{Message, stress::supply as texts};

/// Endings of a name that say nothing of which object is meant.
const FILLERS: &str = "account api app claim cm conf config configmap env http master primary pvc \
    sa secret secrets server service srv svc";
/// The length of the suffix that kustomize gives to a generated object.
const HASH_LENGTH: usize = 10;
const WORD_MAX: usize = 63;

/// A reference of a pod to an object or a key that the input nearly has.
#[derive(Clone)]
pub(crate) struct NearMiss {
    /// The index of the item that has the pods.
    pub item: usize,
    pub field: String,
    /// The value that the field plainly should have.
    pub correction: Option<Value>,
    /// Whether the object exists, and lacks a key.
    pub is_key: bool,
    pub evidence: Message,
    pub(super) resource: Resource,
    /// The name that the pod uses.
    pub(super) name: String,
}

/// What a host name leads to. An index is that of a Service among the items.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Host {
    Inside(usize),
    NearMiss(usize),
    /// Something that the input does not run.
    Outside,
}

/// Returns whether two names differ by a slip. `db-1` and `db-2`, or `db-ro` and `db-rw`, do not.
pub(super) fn is_typo(one: &str, other: &str) -> bool {
    let squeezed = |it: &str| it.replace(['-', '_', '.'], "").to_ascii_lowercase();
    if squeezed(one) == squeezed(other) {
        return one != other;
    }
    let mut different = one.split('-').zip(other.split('-')).filter(|(a, b)| a != b);
    let Some((a, b)) = different.next() else { return false };
    let letters = |it: &str| it.replace(|c: char| c.is_ascii_digit(), "");
    let length = a.len().max(b.len());
    different.next().is_none()
        && one.split('-').count() == other.split('-').count()
        && letters(a) != letters(b)
        && (4..=WORD_MAX).contains(&length)
        && edit_distance(a, b, EditCosts { edit: 1, case: 0, swap: 1 }) <= 1 + length / 10
}

/// Returns a name without an ending such as `-svc`, or a hash.
fn stem(name: &str) -> &str {
    let is_hash = |it: &str| it.len() == HASH_LENGTH && !it.contains(['a', 'e', 'i', 'o', 'u']);
    match name.rsplit_once('-') {
        Some((stem, end)) if is_hash(end) || FILLERS.split(' ').any(|it| it == end) => stem,
        _ => name,
    }
}

/// Returns whether `wanted` was probably meant as `found`, which may have a release's prefix.
fn is_near(wanted: &str, found: &str) -> bool {
    is_typo(wanted, found)
        || [found, stem(found)].iter().any(|found| {
            [wanted, stem(wanted)].contains(found) || found.ends_with(&format!("-{wanted}"))
        })
}

/// Returns whether any string within a value passes a test.
pub(super) fn has_text(value: &Value, test: &dyn Fn(&str) -> bool) -> bool {
    match value {
        Value::Str(text) => test(text),
        Value::Map(fields) => fields.iter().any(|(_, it)| has_text(it, test)),
        _ => value.items().iter().any(|it| has_text(it, test)),
    }
}

impl Item {
    /// Returns the references without which its pods cannot start.
    pub(crate) fn references(&self) -> Vec<Reference<'_>> {
        let pod = self.pod_spec();
        let mut named = vec![
            (
                Resource::SERVICEACCOUNTS,
                pod.at("serviceAccountName"),
                "serviceAccountName".to_owned(),
            ),
            (
                Resource::PRIORITYCLASSES,
                pod.at("priorityClassName"),
                "priorityClassName".to_owned(),
            ),
        ];
        let templates = self.spec().at("volumeClaimTemplates").items();
        for (at, volume) in pod.at("volumes").items().iter().enumerate() {
            if templates.iter().all(|it| it.at("metadata").at("name") != volume.at("name")) {
                let name = volume.at("persistentVolumeClaim").at("claimName");
                let field = format!("volumes[{at}].persistentVolumeClaim.claimName");
                named.push((Resource::PERSISTENTVOLUMECLAIMS, name, field));
            }
        }
        named.retain(|(_, name, _)| !matches!(name.text(), "" | "default"));
        let mut all = required_config(pod);
        all.extend(named.into_iter().map(|(resource, name, field)| Reference {
            resource,
            name: name.text(),
            keys: Vec::new(),
            mounted_keys: Vec::new(),
            is_optional: false,
            field: format!("spec.{field}"),
        }));
        all
    }

    /// Returns the keys and values of a ConfigMap or a Secret.
    pub(crate) fn entries(&self) -> impl Iterator<Item = (&str, &str)> {
        let maps = ["data", "stringData", "binaryData"].map(|it| self.value.at(it).as_map());
        maps.into_iter()
            .flatten()
            .flat_map(|it| it.iter())
            .map(|(key, it)| (key.as_str(), it.text()))
    }
}

impl Input {
    /// Returns the object that an item refers to by a name.
    pub(super) fn referred(&self, from: &Item, resource: Resource, name: &str) -> Option<&Item> {
        let namespace = if resource.info().namespaced { from.namespace() } else { "" };
        self.items
            .iter()
            .find(|it| it.resource == resource && it.id() == (resource, namespace, name))
    }

    pub(super) fn find_near_misses(&self) -> Vec<NearMiss> {
        let mut found: Vec<NearMiss> = Vec::new();
        for (at, item) in self.items.iter().enumerate() {
            found.extend(item.references().iter().filter_map(|it| self.near_miss(at, it)));
        }
        found
    }

    pub(super) fn near_miss(&self, at: usize, reference: &Reference<'_>) -> Option<NearMiss> {
        let item = &self.items[at];
        let Reference { resource, name, .. } = *reference;
        let kind = resource.info().kind;
        if resource == Resource::SECRETS && self.is_generated(item.namespace(), name) {
            return None;
        }
        let miss = |evidence: Message, correction: Option<&str>| NearMiss {
            item: at,
            field: item.template_field() + &reference.field,
            correction: correction.map(Value::from),
            is_key: false,
            evidence,
            resource,
            name: name.to_owned(),
        };
        if let Some(object) = self.referred(item, resource, name) {
            let keys = || object.entries().map(|(key, _)| key);
            // A program fills a Secret that is deployed empty.
            if resource == Resource::SECRETS && keys().next().is_none() {
                return None;
            }
            let index = reference.keys.iter().position(|key| keys().all(|it| it != *key))?;
            let key = reference.keys[index];
            let meant = keys().find(|it| is_near(key, it) || is_near(it, key));
            let miss = miss(texts::missing_key(kind, name, key), meant);
            let (source, _) = miss.field.rsplit_once('.')?;
            let field = match source.ends_with("KeyRef") {
                true => format!("{source}.key"),
                false => format!("{source}.items[{index}].key"),
            };
            return Some(NearMiss { field, is_key: true, ..miss });
        }
        let others =
            || self.items.iter().filter(|it| it.resource == resource && it.place.is_some());
        let mut beside = others().filter(|it| ["", item.namespace()].contains(&it.namespace()));
        if let Some(meant) = beside.find(|it| is_near(name, it.name()) && !self.is_used(it)) {
            return Some(miss(texts::misnamed(kind, name, meant.name()), Some(meant.name())));
        }
        if let Some(twin) = self.unused_twin(item, resource, name) {
            return Some(miss(texts::misnamed(kind, name, &twin.label()), None));
        }
        let elsewhere = others().find(|it| it.name() == name && !is_copied(it))?;
        let wanted = item.namespace();
        let found = elsewhere.namespace();
        let written = [item, elsewhere].map(|it| self.written_namespace(it));
        let evidence = match written {
            ["", flag] | [flag, ""] => {
                texts::misplaced_without_flag(kind, name, wanted, found, flag)
            }
            _ => texts::misplaced(kind, name, wanted, found),
        };
        Some(miss(evidence, None))
    }

    /// Returns the Secret that has the name of a missing ConfigMap, if no pod names any Secret.
    fn unused_twin(&self, from: &Item, resource: Resource, name: &str) -> Option<&Item> {
        let twin = self.referred(from, Resource::SECRETS, name)?;
        let may_use = |it: &Item| it.spec().to_json().to_lowercase().contains("secret");
        (resource == Resource::CONFIGMAPS && !self.items.iter().any(may_use)).then_some(twin)
    }

    /// Returns whether a custom resource, such as a SealedSecret or a Certificate, makes a Secret.
    pub(crate) fn is_generated(&self, namespace: &str, name: &str) -> bool {
        self.custom.iter().filter(|it| it.namespace() == namespace).any(|it| {
            (it.kind().contains("Secret") || it.kind() == "Certificate")
                && has_text(&it.value, &|text| text == name)
        })
    }

    /// Returns whether a pod, an Ingress or a custom resource names an object.
    fn is_used(&self, object: &Item) -> bool {
        let is_name = |text: &str| text.rsplit(['=', '/']).next() == Some(object.name());
        let mut beside =
            self.items.iter().filter(|it| ["", it.namespace()].contains(&object.namespace()));
        beside.any(|item| {
            let settings = item
                .containers()
                .iter()
                .flat_map(|it| ["args", "env", "envFrom"].map(|field| it.at(field)));
            let mut fields =
                settings.chain([item.pod_spec().at("imagePullSecrets"), item.spec().at("tls")]);
            item.references()
                .iter()
                .any(|it| it.resource == object.resource && it.name == object.name())
                || fields.any(|it| has_text(it, &is_name))
        }) || self
            .custom
            .iter()
            .any(|it| it.kind() != "Rollout" && has_text(it.value.at("spec"), &is_name))
    }

    /// Returns what a host name leads to, for a pod in `namespace`.
    pub(crate) fn find_host(&self, namespace: &str, host: &str) -> Host {
        let short = host.trim_end_matches('.').trim_end_matches(".cluster.local");
        let labels: Vec<&str> = short.trim_end_matches(".svc").split('.').collect();
        let services =
            || self.items.iter().enumerate().filter(|(_, it)| it.resource == Resource::SERVICES);
        // The name of a pod may precede that of its Service.
        let is_called = |it: &Item| {
            [&labels[..], &labels[1..]].iter().any(|labels| {
                *labels == [it.name(), it.namespace()]
                    || *labels == [it.name()] && it.namespace() == namespace
            })
        };
        if let Some((at, service)) = services().find(|(_, it)| is_called(it)) {
            return if service.targets.is_empty() { Host::Outside } else { Host::Inside(at) };
        }
        let is_namespace = |name: &str| {
            short.ends_with(".svc")
                || name == "default"
                || self.items.iter().any(|it| it.namespace() == name)
        };
        let wanted = match labels[..] {
            [_] => namespace,
            [_, other] if is_namespace(other) => other,
            _ => return Host::Outside,
        };
        let name = labels[0];
        let is_meant = |it: &Item| {
            let is_workload = || it.targets.iter().any(|it| it.key.name() == name);
            it.name() == name
                || it.namespace() == wanted && (is_near(name, it.name()) || is_workload())
        };
        services().find(|(_, it)| is_meant(it)).map_or(Host::Outside, |(at, _)| Host::NearMiss(at))
    }
}

/// Returns whether an object asks a controller to copy it into other namespaces.
fn is_copied(object: &Item) -> bool {
    let annotations = object.value.at("metadata").at("annotations").as_map();
    let mut keys = annotations.into_iter().flat_map(|it| it.iter()).map(|(key, _)| key);
    keys.any(|key| ["reflector.", "replicator.", "kubed."].iter().any(|it| key.starts_with(it)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_slip_is_near_and_a_sibling_is_not() {
        for (wanted, found, expected) in [
            ("shop-licence", "shop-license", true),
            ("cart-api", "cart", true),
            ("cartservice", "cart-service", true),
            ("settings", "prod-settings-7gh5k2m9tc", true),
            ("orders-db", "orders", false),
            ("db-ro", "db-rw", false),
            ("shard1", "shard2", false),
            ("shop-tls", "shop-db", false),
        ] {
            assert_eq!(is_near(wanted, found), expected, "{wanted} {found}");
        }
    }
}
