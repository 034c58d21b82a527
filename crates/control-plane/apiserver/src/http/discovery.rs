//! API discovery: the legacy per-group-version documents and aggregated discovery.
//!
//! Models apiserver/pkg/endpoints/discovery and its aggregated form. Fields are written in Go
//! struct order.

use super::negotiation::Representation;
use orrery_api::discovery::{self, Entry};
use orrery_api::{Served, Str, Value};
use orrery_sim::{Fingerprint, SharedSort};

type GroupVersion<'a> = (&'a str, &'a str);

/// A discovery entry for a built-in or custom resource.
struct ApiResource {
    group: &'static str,
    version: &'static str,
    plural: &'static str,
    singular: Str,
    kind: &'static str,
    namespaced: bool,
    verbs: &'static [&'static str],
    short_names: Vec<Str>,
    categories: Vec<Str>,
    subresources: Vec<Str>,
}

/// Returns the JSON document at a path such as `/apis/apps/v1`, if any. `custom` resources are
/// listed with the built-in ones. `stale` group versions are listed although their aggregated
/// servers do not respond.
pub(super) fn document(
    segments: &[&str],
    shape: Representation,
    address: &str,
    (custom, stale): (&[Served], &[Str]),
) -> Option<String> {
    let all: Vec<ApiResource> = discovery::all()
        .iter()
        .map(ApiResource::from)
        .chain(custom.iter().map(ApiResource::from))
        .collect();
    let apis: Vec<GroupVersion<'_>> = (all.iter().map(|entry| (entry.group, entry.version)))
        .chain(stale.iter().filter_map(|it| it.split_once('/')))
        .collect();
    let aggregated = shape == Representation::Discovery;
    match segments {
        ["api"] if aggregated => Some(aggregate(&all, &apis, &[""])),
        ["apis"] if aggregated => Some(aggregate(&all, &apis, &groups(&apis))),
        ["api"] => Some(format!(
            "{{\"kind\":\"APIVersions\",\"versions\":[\"v1\"],\"serverAddressByClientCIDRs\":\
             [{{\"clientCIDR\":\"0.0.0.0/0\",\"serverAddress\":\"{address}\"}}]}}"
        )),
        ["apis"] => {
            let groups: Vec<String> =
                groups(&apis).into_iter().map(|name| group(&apis, name, "")).collect();
            let groups = groups.join(",");
            Some(format!(
                "{{\"kind\":\"APIGroupList\",\"apiVersion\":\"v1\",\"groups\":[{groups}]}}"
            ))
        }
        ["apis", name] => apis
            .iter()
            .any(|(group, _)| group == name)
            .then(|| group(&apis, name, "\"kind\":\"APIGroup\",\"apiVersion\":\"v1\",")),
        ["api", version] => resources(&all, version),
        ["apis", group, version] => resources(&all, &format!("{group}/{version}")),
        _ => None,
    }
}

/// Returns every built-in group version, such as `apps/v1`, or `v1` for the core group.
pub(super) fn group_versions() -> Vec<String> {
    let mut found: Vec<String> = discovery::all().iter().map(Entry::group_version).collect();
    found.shared_sort();
    found.dedup();
    found
}

/// Returns whether a group is built in. Models the prefixes by which
/// apiserver/pkg/server/handler.go picks a handler.
pub(super) fn has_group(group: &str) -> bool {
    discovery::all().iter().any(|entry| entry.group == group)
}

/// Returns the non-core groups in upstream's order. The groups without storage go where upstream
/// installs them.
fn groups<'a>(apis: &[GroupVersion<'a>]) -> Vec<&'a str> {
    const VIRTUAL_GROUPS: [&str; 2] = ["authentication.k8s.io", "authorization.k8s.io"];
    let mut groups: Vec<&str> = Vec::new();
    for &(name, _) in apis.iter().filter(|(name, _)| !name.is_empty()) {
        if name == "autoscaling" {
            groups.extend(
                VIRTUAL_GROUPS
                    .iter()
                    .filter(|group| !groups.contains(group))
                    .copied()
                    .collect::<Vec<_>>(),
            );
        }
        if !groups.contains(&name) {
            groups.push(name);
        }
    }
    groups
}

/// Returns a group's versions, preferred first.
fn versions<'a>(apis: &[GroupVersion<'a>], name: &str) -> Vec<&'a str> {
    let mut versions: Vec<&str> = Vec::new();
    for &(_, version) in apis.iter().filter(|(group, _)| *group == name) {
        if !versions.contains(&version) {
            versions.push(version);
        }
    }
    versions.shared_sort_by_key(|version| std::cmp::Reverse(orrery_api::discovery::rank(version)));
    versions
}

fn group(apis: &[GroupVersion<'_>], name: &str, head: &str) -> String {
    let one = |version: &&str| {
        format!("{{\"groupVersion\":\"{name}/{version}\",\"version\":\"{version}\"}}")
    };
    let texts: Vec<String> = versions(apis, name).iter().map(one).collect();
    let all = texts.join(",");
    let preferred = &texts[0];
    format!("{{{head}\"name\":\"{name}\",\"versions\":[{all}],\"preferredVersion\":{preferred}}}")
}

/// Returns the entries of a group version, sorted by name.
fn entries<'a>(all: &'a [ApiResource], group_version: &str) -> Vec<&'a ApiResource> {
    let mut entries: Vec<&ApiResource> =
        all.iter().filter(|entry| entry.group_version() == group_version).collect();
    entries.shared_sort_by_key(|entry| entry.plural);
    entries
}

/// Returns the APIResourceList of a group version, or `None` if it has no resources.
fn resources(all: &[ApiResource], group_version: &str) -> Option<String> {
    let entries = entries(all, group_version);
    if entries.is_empty() {
        return None;
    }
    let items: Vec<String> = entries.iter().flat_map(|entry| resource_items(entry)).collect();
    let head = match group_version.contains('/') {
        true => "\"kind\":\"APIResourceList\",\"apiVersion\":\"v1\"",
        false => "\"kind\":\"APIResourceList\"",
    };
    let items = items.join(",");
    Some(format!("{{{head},\"groupVersion\":\"{group_version}\",\"resources\":[{items}]}}"))
}

fn texts<T: AsRef<str>>(texts: &[T]) -> String {
    texts.iter().map(|text| Value::from(text.as_ref())).collect::<Value>().to_json()
}

/// Returns the APIResource JSON for a resource and each of its subresources.
fn resource_items(entry: &ApiResource) -> Vec<String> {
    let ApiResource { plural, singular, kind, namespaced, .. } = entry;
    let mut json = format!(
        "{{\"name\":\"{plural}\",\"singularName\":\"{singular}\",\"namespaced\":{namespaced},\
         \"kind\":\"{kind}\",\"verbs\":{}",
        texts(entry.verbs)
    );
    for (field, list) in [("shortNames", &entry.short_names), ("categories", &entry.categories)] {
        if !list.is_empty() {
            json += &format!(",\"{field}\":{}", texts(list));
        }
    }
    let path = format!("{}/{plural}", entry.group_version());
    if let Some((_, hash)) = STORAGE_HASHES.iter().find(|(name, _)| *name == path) {
        json += &format!(",\"storageVersionHash\":\"{hash}\"");
    }
    let mut resource_items = vec![json + "}"];
    for subresource in &entry.subresources {
        let (other, kind, verbs) = subresource_info((entry.plural, entry.kind), subresource);
        let other = match other.split_once('/') {
            Some((group, version)) => {
                format!("\"group\":\"{group}\",\"version\":\"{version}\",")
            }
            None => String::new(),
        };
        resource_items.push(format!(
            "{{\"name\":\"{plural}/{subresource}\",\"singularName\":\"\",\"namespaced\":{namespaced},\
             {other}\"kind\":\"{kind}\",\"verbs\":{}}}",
            texts(verbs)
        ));
    }
    resource_items
}

/// Returns a subresource's group version (empty if the same as its parent's), kind and verbs.
pub(super) fn subresource_info(
    (plural, kind): (&str, &'static str),
    subresource: &str,
) -> (&'static str, &'static str, &'static [&'static str]) {
    const PROXY_VERBS: &[&str] = &["create", "delete", "get", "patch", "update"];
    match (plural, subresource) {
        (_, "scale") => ("autoscaling/v1", "Scale", SUBRESOURCE_VERBS),
        (_, "finalize") => ("", kind, &["update"]),
        (_, "binding") => ("", "Binding", &["create"]),
        (_, "eviction") => ("policy/v1", "Eviction", &["create"]),
        (_, "token") => ("authentication.k8s.io/v1", "TokenRequest", &["create"]),
        (_, "log") => ("", kind, &["get"]),
        (_, "exec") => ("", "PodExecOptions", &["create", "get"]),
        (_, "attach") => ("", "PodAttachOptions", &["create", "get"]),
        (_, "portforward") => ("", "PodPortForwardOptions", &["create", "get"]),
        ("nodes", "proxy") => ("", "NodeProxyOptions", PROXY_VERBS),
        ("services", "proxy") => ("", "ServiceProxyOptions", PROXY_VERBS),
        (_, "proxy") => ("", "PodProxyOptions", PROXY_VERBS),
        _ => ("", kind, SUBRESOURCE_VERBS),
    }
}

/// The default verbs of a subresource.
const SUBRESOURCE_VERBS: &[&str] = &["get", "patch", "update"];

/// Returns the APIGroupDiscoveryList of `groups`. Models endpoints/discovery/aggregated.
fn aggregate(all: &[ApiResource], apis: &[GroupVersion<'_>], groups: &[&str]) -> String {
    let group = |name: &&str| {
        let version = |version: &&str| {
            let group_version = match *name {
                "" => (*version).to_owned(),
                name => format!("{name}/{version}"),
            };
            let entries = entries(all, &group_version);
            if entries.is_empty() {
                return format!("{{\"version\":\"{version}\",\"freshness\":\"Stale\"}}");
            }
            let resources: Vec<String> = entries.iter().map(|e| aggregated(e, version)).collect();
            format!(
                "{{\"version\":\"{version}\",\"resources\":[{}],\"freshness\":\"Current\"}}",
                resources.join(",")
            )
        };
        let versions: Vec<String> = versions(apis, name).iter().map(version).collect();
        let metadata = match *name {
            "" => "{\"creationTimestamp\":null}".to_owned(),
            name => format!("{{\"name\":\"{name}\",\"creationTimestamp\":null}}"),
        };
        format!("{{\"metadata\":{metadata},\"versions\":[{}]}}", versions.join(","))
    };
    let items: Vec<String> = groups.iter().map(group).collect();
    format!(
        "{{\"kind\":\"APIGroupDiscoveryList\",\"apiVersion\":\"apidiscovery.k8s.io/v2\",\
         \"metadata\":{{}},\"items\":[{}]}}",
        items.join(",")
    )
}

fn aggregated(entry: &ApiResource, version: &str) -> String {
    let kind = |group: &str, version: &str, kind: &str| {
        format!("{{\"group\":\"{group}\",\"version\":\"{version}\",\"kind\":\"{kind}\"}}")
    };
    let mut json = format!(
        "{{\"resource\":\"{}\",\"responseKind\":{},\"scope\":\"{}\",\
         \"singularResource\":\"{}\",\"verbs\":{}",
        entry.plural,
        kind(entry.group, version, entry.kind),
        if entry.namespaced { "Namespaced" } else { "Cluster" },
        entry.singular,
        texts(entry.verbs),
    );
    for (field, list) in [("shortNames", &entry.short_names), ("categories", &entry.categories)] {
        if !list.is_empty() {
            json += &format!(",\"{field}\":{}", texts(list));
        }
    }
    let subresources = entry.subresources.iter().map(|subresource| {
        let (other, name, verbs) = subresource_info((entry.plural, entry.kind), subresource);
        let (group, version) = other.split_once('/').unwrap_or((entry.group, version));
        format!(
            "{{\"subresource\":\"{subresource}\",\"responseKind\":{},\"verbs\":{}}}",
            kind(group, version, name),
            texts(verbs)
        )
    });
    let subresources: Vec<String> = subresources.collect();
    if !subresources.is_empty() {
        json += &format!(",\"subresources\":[{}]", subresources.join(","));
    }
    json + "}"
}

impl ApiResource {
    fn group_version(&self) -> String {
        match self.group {
            "" => self.version.to_owned(),
            group => format!("{group}/{}", self.version),
        }
    }
}

impl From<&Entry> for ApiResource {
    fn from(entry: &Entry) -> Self {
        let texts = |texts: &[&'static str]| texts.iter().map(|t| Str::new_static(t)).collect();
        Self {
            group: entry.group,
            version: entry.version,
            plural: entry.plural,
            singular: Str::new_static(entry.singular),
            kind: entry.kind,
            namespaced: entry.namespaced,
            verbs: entry.verbs,
            short_names: texts(entry.short_names),
            categories: texts(entry.categories),
            subresources: texts(entry.subresources),
        }
    }
}

impl From<&Served> for ApiResource {
    fn from(served: &Served) -> Self {
        let info = served.resource.info();
        Self {
            group: info.group,
            version: info.version,
            plural: info.plural,
            singular: served.singular.clone(),
            kind: info.kind,
            namespaced: info.namespaced,
            verbs: info.verbs,
            short_names: served.short_names.to_vec(),
            categories: served.categories.to_vec(),
            subresources: served.subresources.to_vec(),
        }
    }
}

/// Returns a content hash of a document, for client caches.
pub(super) fn hash(document: &str) -> String {
    let mut hash = Fingerprint::new();
    hash.str(document);
    format!("{:016X}", hash.finish())
}

/// The `storageVersionHash` of each resource.
const STORAGE_HASHES: &[(&str, &str)] = &[
    ("v1/configmaps", "qFsyl6wFWjQ="),
    ("v1/endpoints", "fWeeMqaN/OA="),
    ("v1/events", "r2yiGXH7wu8="),
    ("v1/limitranges", "EBKMFVe6cwo="),
    ("v1/namespaces", "Q3oi5N2YM8M="),
    ("v1/nodes", "XwShjMxG9Fs="),
    ("v1/persistentvolumeclaims", "QWTyNDq0dC4="),
    ("v1/persistentvolumes", "HN/zwEC+JgM="),
    ("v1/pods", "xPOwRZ+Yhw8="),
    ("v1/podtemplates", "LIXB2x4IFpk="),
    ("v1/replicationcontrollers", "Jond2If31h0="),
    ("v1/resourcequotas", "8uhSgffRX6w="),
    ("v1/secrets", "S6u1pOWzb84="),
    ("v1/serviceaccounts", "pbx9ZvyFpBE="),
    ("v1/services", "0/CO1lhkEBI="),
    ("apiregistration.k8s.io/v1/apiservices", "InPBPD7+PqM="),
    ("apps/v1/controllerrevisions", "85nkx63pcBU="),
    ("apps/v1/daemonsets", "dd7pWHUlMKQ="),
    ("apps/v1/deployments", "8aSe+NMegvE="),
    ("apps/v1/replicasets", "P1RzHs8/mWQ="),
    ("apps/v1/statefulsets", "H+vl74LkKdo="),
    ("events.k8s.io/v1/events", "r2yiGXH7wu8="),
    ("autoscaling/v2/horizontalpodautoscalers", "qwQve8ut294="),
    ("autoscaling/v1/horizontalpodautoscalers", "qwQve8ut294="),
    ("batch/v1/cronjobs", "sd5LIXh4Fjs="),
    ("batch/v1/jobs", "mudhfqk/qZY="),
    ("certificates.k8s.io/v1/certificatesigningrequests", "95fRKMXA+00="),
    ("networking.k8s.io/v1/ingressclasses", "l/iqIbDgFyQ="),
    ("networking.k8s.io/v1/ingresses", "39NQlfNR+bo="),
    ("networking.k8s.io/v1/ipaddresses", "3f/plJFChNE="),
    ("networking.k8s.io/v1/networkpolicies", "YpfwF18m1G8="),
    ("networking.k8s.io/v1/servicecidrs", "gNLvruQhW2g="),
    ("policy/v1/poddisruptionbudgets", "EVWiDmWqyJw="),
    ("rbac.authorization.k8s.io/v1/clusterrolebindings", "48tpQ8gZHFc="),
    ("rbac.authorization.k8s.io/v1/clusterroles", "bYE5ZWDrJ44="),
    ("rbac.authorization.k8s.io/v1/rolebindings", "eGsCzGH6b1g="),
    ("rbac.authorization.k8s.io/v1/roles", "7FuwZcIIItM="),
    ("storage.k8s.io/v1/csidrivers", "hL6j/rwBV5w="),
    ("storage.k8s.io/v1/csinodes", "Pe62DkZtjuo="),
    ("storage.k8s.io/v1/csistoragecapacities", "xeVl+2Ly1kE="),
    ("storage.k8s.io/v1/storageclasses", "K+m6uJwbjGY="),
    ("storage.k8s.io/v1/volumeattachments", "tJx/ezt6UDU="),
    ("storage.k8s.io/v1/volumeattributesclasses", "tIjydgKBC5w="),
    ("admissionregistration.k8s.io/v1/mutatingadmissionpolicies", "LYmCf+UMVdg="),
    ("admissionregistration.k8s.io/v1/mutatingadmissionpolicybindings", "90V5FRZZ3Zg="),
    ("admissionregistration.k8s.io/v1/mutatingwebhookconfigurations", "Sqi0GUgDaX0="),
    ("admissionregistration.k8s.io/v1/validatingadmissionpolicies", "6OxvlMmQ6is="),
    ("admissionregistration.k8s.io/v1/validatingadmissionpolicybindings", "v9715VZqakg="),
    ("admissionregistration.k8s.io/v1/validatingwebhookconfigurations", "B0wHjQmsGNk="),
    ("apiextensions.k8s.io/v1/customresourcedefinitions", "jfWCUB31mvA="),
    ("scheduling.k8s.io/v1/priorityclasses", "1QwjyaZjj3Y="),
    ("coordination.k8s.io/v1/leases", "gqkMMb/YqFM="),
    ("node.k8s.io/v1/runtimeclasses", "WQTu1GL3T2Q="),
    ("discovery.k8s.io/v1/endpointslices", "qgS0xkrxYAI="),
    ("resource.k8s.io/v1/deviceclasses", "Yk2PTc1Ybxk="),
    ("resource.k8s.io/v1/resourceclaims", "wgAZaHcZxUg="),
    ("resource.k8s.io/v1/resourceclaimtemplates", "TuzjC49aUfM="),
    ("resource.k8s.io/v1/resourceslices", "KsC072WgaEY="),
    ("flowcontrol.apiserver.k8s.io/v1/flowschemas", "GJVAJZSZBIw="),
    ("flowcontrol.apiserver.k8s.io/v1/prioritylevelconfigurations", "Kir5PVfvNeI="),
];
