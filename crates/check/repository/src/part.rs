//! A file, or the output of a chart or a kustomization, with what decides the unit it belongs to.

use std::collections::{BTreeMap, BTreeSet};
use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::{Path, PathBuf};

use super::files::{absolute, name};
use orrery_api::{Resource, Value};
use orrery_manifest as manifest;
use orrery_report::Source;

const WORKLOADS: [&str; 4] = ["Deployment", "StatefulSet", "DaemonSet", "Rollout"];
/// The kinds that can act on the pods of a namespace without naming them.
const POLICIES: [&str; 3] = ["ResourceQuota", "LimitRange", "NetworkPolicy"];

#[derive(Default)]
pub(super) struct Part {
    pub name: String,
    /// Its absolute path.
    pub path: PathBuf,
    pub sources: Vec<Source>,
    pub is_named: bool,
    pub is_rendered: bool,
    /// Whether it is meant for Kubernetes, and not for another tool.
    pub is_manifest: bool,
    /// Whether it is not valid YAML.
    pub is_broken: bool,
    pub workloads: usize,
    pub kinds: BTreeSet<String>,
    /// A hash of each built-in object, by its kind, namespace and name.
    pub objects: BTreeMap<[String; 3], u64>,
    /// The environment that its path names.
    pub environment: Option<&'static str>,
    /// The unit that it is, or that a plain file belongs to.
    pub declared: Option<crate::Declared>,
    pub gaps: Vec<orrery_load::Gap>,
    /// The Secrets that its custom resources make, named as in `objects`.
    pub generated_secrets: Vec<[String; 3]>,
    /// Whether a change is tested, and the other version does not have it as it is.
    pub is_changed: bool,
    names: BTreeSet<String>,
    /// The values of all fields that hold the name of an object.
    references: BTreeSet<String>,
    selectors: Vec<Value>,
    pod_labels: Vec<Value>,
    /// The namespaces on all of whose pods it acts.
    governed: BTreeSet<String>,
}

impl Part {
    /// Surveys sources whose objects go into `namespace` unless they name another.
    pub(super) fn new(path: &Path, sources: Vec<Source>, namespace: &str) -> Self {
        let mut part = Self { name: name(path), path: absolute(path), ..Self::default() };
        for source in &sources {
            let (documents, error) = manifest::read(&source.text);
            part.is_broken |= error.is_some();
            part.is_manifest |= error.is_some() && names_a_kind(&source.text);
            for document in &documents {
                part.is_manifest |= document.is_profile();
                part.kinds.extend(document.is_profile().then(|| "ImageProfile".to_owned()));
                let all = document.value.at("items").items().iter().chain([&document.value]);
                all.filter(|it| is_object(it)).for_each(|it| part.add(it, namespace));
            }
        }
        Self { sources, ..part }
    }

    fn add(&mut self, object: &Value, namespace: &str) {
        let kind = object.at("kind").text();

        let name = object.at("metadata").at("name").text();
        let namespace = object.at("metadata").at("namespace").as_str().unwrap_or(namespace);
        let is_workload = WORKLOADS.contains(&kind);
        self.is_manifest = true;

        self.workloads += usize::from(is_workload);
        self.kinds.insert(kind.to_owned());
        self.names.insert(name.to_owned());
        add_references(object, &mut self.references);
        for secret in orrery_app::generated::secrets(object) {
            self.names.insert(secret.name.to_owned());
            self.generated_secrets.push(["Secret", namespace, secret.name].map(str::to_owned));
        }
        let backends = orrery_app::custom_routes::backends(object);
        self.references.extend(backends.iter().map(|it| it.service.name().to_owned()));
        if !name.is_empty() && (is_workload || is_built_in(kind)) {
            let mut hasher = DefaultHasher::new();
            // The copy of a workload in another folder belongs to another environment.
            (object.to_json(), self.path.parent().filter(|_| is_workload)).hash(&mut hasher);
            self.objects.insert([kind, namespace, name].map(str::to_owned), hasher.finish());
        }
        let spec = object.at("spec");
        let selector = match kind {
            "Service" => spec.at("selector"),
            "PodDisruptionBudget" => spec.at("selector").at("matchLabels"),
            _ => spec.at("podSelector").at("matchLabels"),
        };
        if is_workload {
            self.pod_labels.push(spec.at_path(&["template", "metadata", "labels"]).clone());
        } else if !selector.is_empty() {
            self.selectors.push(selector.clone());
        } else if POLICIES.contains(&kind) || kind == "PodDisruptionBudget" {
            self.governed.insert(namespace.to_owned());
        } else if kind == "Namespace" {
            self.governed.insert(name.to_owned());
        }
    }

    /// Returns the namespace that its declaration gives to it.
    pub(super) fn namespace(&self) -> Option<&String> {
        self.declared.as_ref()?.namespace.as_ref()
    }

    /// Returns whether it describes the cluster or the images, which all units share.
    pub(super) fn is_setting(&self) -> bool {
        !self.kinds.is_empty() && self.kinds.iter().all(|it| it == "Node" || it == "ImageProfile")
    }

    /// Returns whether its objects act on those of another part, or are needed by them.
    pub(super) fn supports(&self, other: &Self) -> bool {
        let selects = |selector: &Value| {
            let pairs = || selector.as_map().into_iter().flat_map(|it| it.iter());
            other.pod_labels.iter().any(|labels| pairs().all(|(key, it)| labels.at(key) == it))
        };
        if !self.selectors.is_empty() {
            // With a typo in its selector, it still has the name of its workload.
            let is_namesake = other.workloads > 0 && !self.names.is_disjoint(&other.names);
            return is_namesake || self.selectors.iter().any(selects);
        }
        other.objects.keys().any(|[_, namespace, _]| self.governed.contains(namespace))
            || !self.names.is_disjoint(&other.references)
            || !self.references.is_disjoint(&other.names)
    }
}

fn is_built_in(kind: &str) -> bool {
    Resource::all().any(|it| it.info().kind == kind)
}

/// Returns whether a document is a Kubernetes object, or was plainly meant to be one.
fn is_object(document: &Value) -> bool {
    let version = document.at("apiVersion").text();
    let group = version.rsplit_once('/').map_or("", |(group, _)| group);
    let has_known_group = match group {
        "" => version == "v1",
        _ => group.contains('.') || Resource::all().any(|it| it.info().group == group),
    };
    let has_body = !document.at("metadata").is_null() || !document.at("spec").is_null();
    has_body && is_built_in(document.at("kind").text())
        || has_known_group && !document.at("metadata").at("name").is_null()
}

/// Returns whether a text that cannot be parsed has a line such as `kind: Deployment`.
pub(super) fn names_a_kind(text: &str) -> bool {
    let is_kind = |rest: &str| {
        let kind = rest.split(|c: char| !c.is_alphanumeric()).find(|it| !it.is_empty());
        kind.is_some_and(|it| it == "List" || WORKLOADS.contains(&it) || is_built_in(it))
    };
    text.split(['\n', '\r']).filter_map(|it| it.strip_prefix("kind:")).any(is_kind)
        || text.starts_with("apiVersion: v1\nitems:")
        || text.contains("\"apiVersion\": \"") && text.split("\"kind\":").skip(1).any(is_kind)
}

fn add_references(value: &Value, all: &mut BTreeSet<String>) {
    value.items().iter().for_each(|it| add_references(it, all));
    for (key, inner) in value.as_map().into_iter().flat_map(|it| it.iter()) {
        match inner.as_str() {
            Some(name) if key == "name" || key.ends_with("Name") => _ = all.insert(name.to_owned()),
            _ => add_references(inner, all),
        }
    }
}
