//! A container's environment variables.
//!
//! Models pkg/kubelet/kubelet_pods.go makeEnvironmentVariables and pkg/kubelet/envvars.

use std::collections::BTreeSet;

use super::{ContainerEnvBuilder, Hostname, pod_address, volumes};
use crate::configmap_secret::{ContainerInputs, ObjectRef, items};
use crate::container::all_containers;
use crate::cri::StartInputs;
use crate::node_context::NodeContext;
use crate::worker::{PodWorker, container_at};
use orrery_api::types::{Container, Service};
use orrery_api::{Collection, Key, Resource, Str, Value};
use orrery_images::expanded;
use orrery_sim::Time;

/// The default `$PATH`.
const PATH: &str = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

/// The maximum number of bytes that the `$(VAR)` references of one container expand to. Models
/// Linux's `ARG_MAX`, which limits the arguments and environment of a process.
const ARG_MAX: usize = 2 << 20;

/// The fields of `envFrom` that name an object.
const OBJECT_REFS: [(&str, Resource); 2] =
    [("configMapRef", Resource::CONFIGMAPS), ("secretRef", Resource::SECRETS)];
/// The fields of `valueFrom` that name a key of an object.
const KEY_REFS: [(&str, Resource); 2] =
    [("configMapKeyRef", Resource::CONFIGMAPS), ("secretKeyRef", Resource::SECRETS)];

/// Where the value of a variable comes from.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Origin {
    /// The image, the runtime or a Service; the manifest does not ask for it.
    Implicit,
    /// A literal or the downward API.
    Pod,
    Object(ObjectRef),
}

/// Names and values in the order of their definition. A name may have several.
#[derive(Default)]
pub(super) struct Definitions {
    pub all: Vec<(Str, Str)>,
    /// The origin of each of `all`.
    pub origins: Vec<Origin>,
}

impl Definitions {
    fn push(&mut self, name: &str, value: Str, origin: Origin) {
        self.all.push((name.into(), value));
        self.origins.push(origin);
    }

    /// Returns the index of each name's last definition, which wins.
    pub(super) fn effective(&self) -> Vec<usize> {
        let mut names: BTreeSet<&str> = BTreeSet::new();
        let mut last: Vec<usize> =
            (0..self.all.len()).rev().filter(|at| names.insert(&self.all[*at].0)).collect();
        last.reverse();
        last
    }

    /// Returns the variables that the process gets.
    pub(super) fn merge(&self) -> Vec<(Str, Str)> {
        self.effective().into_iter().map(|at| self.all[at].clone()).collect()
    }
}

/// Defines the variables of container `at`. Returns `None` if its references exceed [`ARG_MAX`].
pub(super) fn define(
    worker: &PodWorker,
    at: usize,
    host: &NodeContext,
    inputs: &StartInputs,
    started: Time,
) -> Option<Definitions> {
    let pod = inputs.pod.as_ref().unwrap_or(&worker.pod);
    let config = &host.config;
    let builder = ContainerEnvBuilder {
        pod,
        container: all_containers(&pod.spec).nth(at)?,
        inputs: &ContainerInputs {
            objects: inputs.objects.clone(),
            root_ca: config.root_ca.clone(),
        },
        address: &pod_address(worker, host),
        config,
        locations: &worker.locations,
        tokens: &worker.tokens,
        started,
    };
    builder.definitions(inputs.services.as_ref().or(host.objects.services()), &inputs.from_files)
}

/// Returns whether a variable has a `fieldRef` or a `resourceFieldRef`.
pub(crate) fn uses_downward_api(container: &Container) -> bool {
    let mut sources = items(container, "env").iter().map(|entry| entry.at("valueFrom"));
    sources.any(|from| !from.at("fieldRef").is_null() || !from.at("resourceFieldRef").is_null())
}

/// Returns an error message if the `$(VAR)` references of container `at` exceed [`ARG_MAX`] or
/// make a `subPathExpr` invalid.
pub(crate) fn verify_references(
    worker: &PodWorker,
    at: usize,
    host: &NodeContext,
    now: Time,
) -> Option<String> {
    let container = container_at(&worker.pod.spec, at);
    let values = items(container, "env").iter().map(|entry| entry.at("value").text());
    values.chain(texts_to_expand(container)).find(|text| text.contains("$("))?;
    let Some(defined) = define(worker, at, host, &worker.present_start_inputs(at, host), now)
    else {
        return Some(format!(
            "argument list too long: $(VAR) references expand to more than {ARG_MAX} bytes"
        ));
    };
    let env = defined.merge();
    container.volume_mounts.iter().find_map(|mount| volumes::verify_sub_path(mount, &env))
}

/// Returns the fields besides `env` in which `$(VAR)` references are expanded.
fn texts_to_expand(container: &Container) -> impl Iterator<Item = &str> {
    let args = container.command.iter().chain(container.args.iter()).map(Str::as_str);
    args.chain(container.volume_mounts.iter().map(|mount| mount.at("subPathExpr").text()))
}

/// Subtracts the size of the values that `text` references from `bytes_left`. Returns `None` if
/// they do not fit.
fn charge_references(text: &str, vars: &[(Str, Str)], bytes_left: &mut usize) -> Option<()> {
    for (name, _) in text.split("$(").skip(1).filter_map(|rest| rest.split_once(')')) {
        let var = vars.iter().rev().find(|(known, _)| known == name);
        *bytes_left = bytes_left.checked_sub(var.map_or(0, |(_, value)| value.len()))?;
    }
    Some(())
}

impl ContainerEnvBuilder<'_> {
    fn definitions(
        &self,
        services: Option<&Collection>,
        from_files: &[(Str, Str)],
    ) -> Option<Definitions> {
        let mut bytes_left = ARG_MAX;
        let mut defined = Definitions::default();
        defined.push("PATH", PATH.into(), Origin::Implicit);
        defined.push("HOSTNAME", Hostname::of(self.pod, self.config).kernel, Origin::Implicit);
        for (name, value) in services.map(|it| self.service_env_vars(it)).unwrap_or_default() {
            defined.push(&name, value, Origin::Implicit);
        }
        for from in items(self.container, "envFrom") {
            let prefix = from.at("prefix").text();
            for (field, resource) in OBJECT_REFS {
                let object = from.at(field).at("name");
                for (key, value) in self.data(resource, object) {
                    defined.push(&format!("{prefix}{key}"), value, self.origin(resource, object));
                }
            }
        }
        for entry in items(self.container, "env") {
            let found = match entry.at("valueFrom") {
                Value::Null => {
                    let text = entry.at("value").text();
                    charge_references(text, &defined.all, &mut bytes_left)?;
                    Some((expanded(text, &defined.all).into(), Origin::Pod))
                }
                from if !from.at("fileKeyRef").is_null() => {
                    let read = from_files.iter().rfind(|(name, _)| name == entry.at("name").text());
                    read.map(|(_, value)| (value.clone(), Origin::Pod))
                }
                from => self.value_from(from),
            };
            if let Some((value, origin)) = found {
                defined.push(entry.at("name").text(), value, origin);
            }
        }
        let is_root = self.security_setting("runAsUser").as_int().unwrap_or(0) == 0;
        if !defined.all.iter().any(|(name, _)| name == "HOME") {
            defined.push("HOME", if is_root { "/root" } else { "/" }.into(), Origin::Implicit);
        }
        for text in texts_to_expand(self.container) {
            charge_references(text, &defined.all, &mut bytes_left)?;
        }
        Some(defined)
    }

    fn origin(&self, resource: Resource, name: &Value) -> Origin {
        Origin::Object((resource, Key::new(self.pod.namespace(), name.text())))
    }

    /// Returns the variables for the Services that existed when the container started. Models
    /// envvars.go FromServices.
    fn service_env_vars(&self, services: &Collection) -> Vec<(Str, Str)> {
        let mut all: Vec<(Str, Str)> = Vec::new();
        let links = self.pod.spec.other("enableServiceLinks").and_then(Value::as_bool);
        for object in services.iter() {
            let key = object.key();
            let meta = object.meta();
            let is_apiserver = (key.namespace(), key.name()) == ("default", "kubernetes");
            let is_linked = key.namespace() == self.pod.namespace() && links != Some(false);
            let existed = meta.creation_timestamp.is_none_or(|since| since.time() <= self.started);
            let Some(service) = object.get::<Service>() else { continue };
            let address = service.spec.cluster_ip.as_str();
            let ports = &service.spec.ports;
            let has_address = !matches!(address, "" | "None") && !ports.is_empty();
            if !(is_apiserver || is_linked) || !existed || !has_address {
                continue;
            }
            let env_name = |name: &str| name.to_uppercase().replace('-', "_");
            let name = env_name(key.name());
            let mut put =
                |key_name: String, value: String| all.push((key_name.into(), value.into()));
            put(format!("{name}_SERVICE_HOST"), address.to_owned());
            put(format!("{name}_SERVICE_PORT"), ports[0].port.to_string());
            for port in ports.iter().filter(|port| !port.name.is_empty()) {
                put(format!("{name}_SERVICE_PORT_{}", env_name(&port.name)), port.port.to_string());
            }
            for (at, port) in ports.iter().enumerate() {
                let protocol = if port.protocol.is_empty() { "TCP" } else { &port.protocol };
                let number = port.port;
                let lower = protocol.to_lowercase();
                let url = format!("{lower}://{address}:{number}");
                if at == 0 {
                    put(format!("{name}_PORT"), url.clone());
                }
                let start = format!("{name}_PORT_{number}_{protocol}");
                put(start.clone(), url);
                put(format!("{start}_PROTO"), lower);
                put(format!("{start}_PORT"), number.to_string());
                put(format!("{start}_ADDR"), address.to_owned());
            }
        }
        all
    }

    fn value_from(&self, from: &Value) -> Option<(Str, Origin)> {
        for (field, resource) in KEY_REFS {
            let source = from.at(field);
            if !source.is_null() {
                let key = source.at("key").text();
                let data = self.data(resource, source.at("name"));
                let (_, value) = data.into_iter().find(|(name, _)| name == key)?;
                return Some((value, self.origin(resource, source.at("name"))));
            }
        }
        Some((self.downward_api(from), Origin::Pod))
    }
}
