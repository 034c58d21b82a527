//! The configuration of local-path-provisioner, and the volumes and helper pods that it creates.

use crate::Caches;
use crate::claims::claim_ref;
use orrery_api::volumes::{self, SELECTED_NODE};
use orrery_api::{Key, Object, Quantity, Resource, Str, Value, quote};
use orrery_manifest as manifest;
use orrery_sim::Duration;

/// The annotation that names the provisioner that created a volume.
pub(super) const PROVISIONED_BY: &str = "pv.kubernetes.io/provisioned-by";
/// The annotation that names a volume's node.
const NODE: &str = "local.path.provisioner/selected-node";
/// Our own setting, which keeps all shared volumes on one node, as minikube's are.
const ONLY_NODE: &str = "orrery.sim/node";
/// The entry of `nodePathMap` for the nodes that have none of their own.
const OTHER_NODES: &str = "DEFAULT_PATH_FOR_NON_LISTED_NODES";

/// The provisioner's ConfigMap, as it applies to one StorageClass.
pub(super) struct Config {
    key: Key,
    /// `nodePathMap` and `sharedFileSystemPath`.
    paths: Value,
    /// The template of helper pods.
    helper: Value,
    /// The time that a helper pod may take.
    pub timeout: Duration,
}

/// The directory of a volume.
pub(super) struct Directory {
    /// The volume's name.
    pub name: Str,
    path: String,
    /// The node; empty for a file system that all nodes share.
    pub node: Str,
    size: Quantity,
}

fn list(items: impl IntoIterator<Item = Value>) -> Value {
    items.into_iter().collect::<Vec<_>>().into()
}

/// Appends items to the list in a field.
fn append(parent: &mut Value, field: &str, items: impl IntoIterator<Item = Value>) {
    *parent.entry_path(&[field]) = list(parent.at(field).items().iter().cloned().chain(items));
}

impl Config {
    pub(super) fn read(caches: &Caches, key: &Key, class: &str) -> Result<Self, String> {
        let map = caches.get(Resource::CONFIGMAPS, key).map(Object::to_value).unwrap_or_default();
        let file = |name: &str| {
            let (documents, error) = manifest::read(map.at_path(&["data", name]).text());
            let first = documents.into_iter().next().filter(|_| error.is_none());
            first.map(|it| it.value).ok_or(format!("no valid config available: {name} in {key}"))
        };
        let config = file("config.json")?;
        let helper = file("helperPod.yaml")?;
        if !config.at("setupCommand").is_null() || !config.at("teardownCommand").is_null() {
            return Err("setupCommand and teardownCommand are not simulated".to_owned());
        }
        let seconds = config.at("cmdTimeoutSeconds").as_int().filter(|it| (1..86_400).contains(it));
        let by_class = config.at("storageClassConfigs");
        let paths = if by_class.is_empty() { &config } else { by_class.at(class) }.clone();
        if paths.is_null() {
            return Err(format!("BUG: Got request for unexpected storage class {class}"));
        }
        let timeout = Duration::from_secs(seconds.unwrap_or(120).unsigned_abs());
        Ok(Self { key: key.clone(), paths, helper, timeout })
    }

    /// Chooses the directory of the volume `name` for a claim.
    pub(super) fn directory(
        &self,
        name: &str,
        claim: &Object,
        class: &Value,
    ) -> Result<Directory, String> {
        let parameters = class.at("parameters");
        let shared = self.paths.at("sharedFileSystemPath");
        let (base, node) = match shared.text() {
            "" => {
                let node = selected_node(claim)?;
                (self.path_on_node(node, parameters.at("nodePath").text())?, node)
            }
            shared => (shared, self.paths.at(ONLY_NODE).text()),
        };
        let namespace = claim.namespace();
        let claim_name = claim.name();
        let below = match parameters.at("pathPattern").text() {
            "" => format!("{name}_{namespace}_{claim_name}"),
            pattern => (pattern.replace(' ', "").replace("{{.PVName}}", name))
                .replace("{{.PVC.Namespace}}", namespace)
                .replace("{{.PVC.Name}}", claim_name),
        };
        if below.contains("{{") {
            return Err(format!("the pathPattern {} is not simulated", quote(&below)));
        }
        let path = format!("{}/{}", base.trim_end_matches('/'), below.trim_matches('/'));
        Ok(Directory { name: name.into(), path, node: node.into(), size: volumes::request(claim) })
    }

    fn path_on_node(&self, node: &str, requested: &str) -> Result<&str, String> {
        let all = self.paths.at("nodePathMap").items();
        let entry = |name: &str| all.iter().find(|entry| entry.at("node").text() == name);
        let entry = entry(node).or(entry(OTHER_NODES)).ok_or_else(|| {
            format!("config doesn't contain node {node}, and no {OTHER_NODES} available")
        })?;
        let mut paths = entry.at("paths").items().iter().map(Value::text);
        paths.find(|path| requested.is_empty() || *path == requested).ok_or_else(|| match requested
        {
            "" => format!("no local path available on node {node}"),
            _ => format!("config doesn't contain path {requested} on node {node}"),
        })
    }

    /// Returns the key and manifest of the pod that does `action`, `create` or `delete`.
    pub(super) fn helper_pod(
        &self,
        action: &str,
        directory: &Directory,
        account: &Str,
    ) -> (Key, Value) {
        let Directory { name, path, node, size } = directory;
        let parent = path.rsplit_once('/').map_or("", |it| it.0);
        let bytes = size.value().to_string();
        let mut pod = self.helper.clone();
        let name = format!("{}-{action}-{name}", pod.at_path(&["metadata", "name"]).text());
        let key = Key::new(self.key.namespace(), &name);
        *pod.entry_path(&["metadata", "name"]) = name.into();
        *pod.entry_path(&["metadata", "namespace"]) = key.namespace().into();
        let spec = pod.entry_path(&["spec"]);
        let pair = |name: &str, field, value| Value::map([("name", name.into()), (field, value)]);
        let mut container = spec.at("containers").items().first().cloned().unwrap_or_default();
        let script = if action == "create" { "/script/setup" } else { "/script/teardown" };
        let args = ["-p", path, "-s", &bytes, "-m", "Filesystem", "-a", action];
        *container.entry_path(&["command"]) = list(["/bin/sh", script].map(Value::from));
        *container.entry_path(&["args"]) = list(args.map(Value::from));
        let env = [("VOL_DIR", &**path), ("VOL_MODE", "Filesystem"), ("VOL_SIZE_BYTES", &bytes)];
        append(&mut container, "env", env.map(|(name, it)| pair(name, "value", it.into())));
        let mounts = [("script", "/script"), ("data", parent)];
        append(
            &mut container,
            "volumeMounts",
            mounts.map(|(name, at)| pair(name, "mountPath", at.into())),
        );
        let scripts = Value::map([("name", self.key.name().into())]);
        append(
            spec,
            "volumes",
            [pair("data", "hostPath", host_path(parent)), pair("script", "configMap", scripts)],
        );
        *spec.entry_path(&["containers"]) = list([container]);
        *spec.entry_path(&["nodeName"]) = node.clone().into();
        *spec.entry_path(&["restartPolicy"]) = "Never".into();
        *spec.entry_path(&["serviceAccountName"]) = account.clone().into();
        (key, pod)
    }
}

fn host_path(path: &str) -> Value {
    Value::map([("path", path.into()), ("type", "DirectoryOrCreate".into())])
}

/// Returns the node that the scheduler chose for a claim, if a directory there can satisfy it.
fn selected_node(claim: &Object) -> Result<&str, &'static str> {
    let value = claim.to_value();
    let modes = value.at_path(&["spec", "accessModes"]).items();
    if !value.at_path(&["spec", "selector"]).is_null() {
        return Err("claim.Spec.Selector is not supported");
    }
    if !modes.iter().all(|mode| mode.text().starts_with("ReadWriteOnce")) {
        return Err(
            "NodePath only supports ReadWriteOnce and ReadWriteOncePod (1.22+) access modes",
        );
    }
    claim.meta().annotation(SELECTED_NODE).ok_or("configuration error, no node was specified")
}

impl Directory {
    /// Returns the directory of an existing volume.
    pub(super) fn of_volume(volume: &Object, spec: &Value) -> Self {
        let path =
            ["hostPath", "local"].map(|source| spec.at_path(&[source, "path"]).text()).concat();
        let size = Quantity::parse(spec.at_path(&["capacity", "storage"]).text());
        let node = volume.meta().annotation(NODE).unwrap_or_default();
        Self { name: volume.name().into(), path, node: node.into(), size: size.unwrap_or_default() }
    }

    /// Returns the manifest of the PersistentVolume for a claim.
    pub(super) fn volume(
        &self,
        provisioner: &str,
        claim: &Object,
        class: &Value,
        caches: &Caches,
    ) -> Result<Value, String> {
        let value = claim.to_value();
        if value.at_path(&["spec", "volumeMode"]).text() == "Block" {
            return Err(format!("{provisioner} does not support block volume provisioning"));
        }
        let default_type = class.at_path(&["metadata", "annotations", "defaultVolumeType"]).text();
        let kind = claim.meta().annotation("volumeType").unwrap_or(default_type);
        let source = match kind.to_lowercase().as_str() {
            "" | "hostpath" => ("hostPath", host_path(&self.path)),
            "local" => ("local", Value::map([("path", self.path.as_str().into())])),
            _ => return Err(format!("\"{kind}\" is not a recognised volume type")),
        };
        let mut spec = Value::map([
            ("accessModes", value.at_path(&["spec", "accessModes"]).clone()),
            ("capacity", Value::map([("storage", self.size.to_string().into())])),
            ("claimRef", claim_ref(claim)),
            ("persistentVolumeReclaimPolicy", class.at("reclaimPolicy").clone()),
            ("storageClassName", volumes::class_of(&value).into()),
            source,
        ]);
        if !self.node.is_empty() {
            let key = Some(class.at_path(&["parameters", "nodeAffinityKey"]).text());
            let key = key.filter(|key| !key.is_empty()).unwrap_or("kubernetes.io/hostname");
            let node = caches.get(Resource::NODES, &Key::new("", &self.node));
            let label = node.and_then(|node| node.meta().labels.get(key)).unwrap_or(&self.node);
            let values = ("values", list([label.clone().into()]));
            let expression = Value::map([("key", key.into()), ("operator", "In".into()), values]);
            *spec.entry_path(&["nodeAffinity", "required", "nodeSelectorTerms"]) =
                list([Value::map([("matchExpressions", list([expression]))])]);
        }
        let annotations = [(NODE, self.node.clone().into()), (PROVISIONED_BY, provisioner.into())];
        let meta = [("annotations", Value::map(annotations)), ("name", self.name.clone().into())];
        Ok(Value::map([
            ("apiVersion", "v1".into()),
            ("kind", "PersistentVolume".into()),
            ("metadata", Value::map(meta)),
            ("spec", spec),
        ]))
    }
}
