//! The container environment: variables, files, volume mounts, hostname, IP address and user.
//!
//! Models pkg/kubelet/kubelet_pods.go makeEnvironmentVariables, pkg/kubelet/envvars,
//! pkg/kubelet/network/dns and pkg/volume (configmap, secret, downwardapi, projected, emptydir).

mod rights;
mod volumes;

pub use self::volumes::refresh;
use super::claims::Location;
use super::config::Config;
use super::container::all;
use super::given::{Given, items};
use super::host::Host;
use super::resolv_conf::resolv_conf;
use super::worker::{PodWorker, nth};
use orrery_api::types::{Container, Pod, Service};
use orrery_api::{Key, Quantity, Resource, Str, Typed, Value, quote};
use orrery_programs::{Flavour, Place};
use orrery_sim::Time;
use orrery_workload::{self as workload, Disks, Scene, expanded};

/// The default `$PATH`.
const PATH: &str = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

/// Returns the pod's FQDN, or its hostname if it has no subdomain.
fn full_name(pod: &Typed<Pod>, hostname: &Str) -> Str {
    match pod.spec.subdomain.as_str() {
        "" => hostname.clone(),
        within => {
            let namespace = pod.meta().namespace.as_str();
            format!("{hostname}.{within}.{namespace}.svc.cluster.local").into()
        }
    }
}

/// Builds the process environment of container `at`, which started at `started`. Creates the
/// volumes that it mounts in `disks`.
pub fn scene(
    worker: &PodWorker,
    at: usize,
    host: &Host,
    disks: &mut Disks,
    started: Time,
) -> Scene {
    let (pod, config) = (&worker.pod, &host.config);
    let container = nth(&pod.spec, at);
    let runtime = host.runtime.pod(worker.uid());
    let octet = runtime.and_then(|runtime| runtime.sandbox.as_ref()?.octet);
    let address = match octet {
        Some(octet) => host.runtime.address(octet),
        None => config.address.clone(),
    };
    let hostname = hostname(pod, config);
    let given = worker.given(at, host);
    let around = Around {
        pod,
        container,
        given: &given,
        address: &address,
        config,
        locations: &worker.locations,
        started,
    };
    let env = around.variables(&hostname);
    let mounted = Given { objects: worker.mounted(host), ..given.clone() };
    let mounts = Around { given: &mounted, ..around }.mounts(&env, disks);
    let full_name = full_name(pod, &hostname);
    let place = around.place(hostname, full_name);
    let is_privileged = around.security("privileged").as_bool() == Some(true);
    let status = rights::status(around.security("capabilities"), is_privileged, &place);
    let files = [
        ("/proc/1/status", status.to_string()),
        ("/proc/self/status", status.to_string()),
        ("/proc/1/oom_score_adj", format!("{}\n", super::oom::adjustment(pod, container, config))),
        ("/etc/hostname", format!("{}\n", place.hostname)),
        ("/etc/hosts", around.hosts(&place)),
        ("/etc/resolv.conf", resolv_conf(pod)),
    ];
    let own = |name: &str| container.other(name).map_or("", Value::text);
    let policy = own("terminationMessagePolicy");
    let message = match own("terminationMessagePath") {
        "" => "/dev/termination-log",
        path => path,
    };
    let ports = container.ports.iter();
    let limit = container.resources.limits.get("memory").map(|limit| limit.value());
    Scene {
        name: container.name.clone(),
        started,
        image: workload::Named::new(&container.image),
        directory: match own("workingDir") {
            "" => workload::directory(&container.image).into(),
            path => path.into(),
        },
        env,
        files: files.map(|(path, text)| (path.into(), text.into())).to_vec(),
        mounts,
        is_read_only: around.security("readOnlyRootFilesystem").as_bool() == Some(true),
        pods: host.runtime.prefix(),
        ports: ports.filter_map(|port| u16::try_from(port.container_port).ok()).collect(),
        cpu: container.resources.limits.get("cpu").and_then(|it| it.milli_value().try_into().ok()),
        memory: limit.and_then(|limit| u64::try_from(limit).ok()).filter(|limit| *limit > 0),
        message: (message.into(), policy == "FallbackToLogsOnError"),
        place,
    }
}

fn hostname(pod: &Typed<Pod>, config: &Config) -> Str {
    match (pod.spec.host_network, pod.spec.hostname.as_str()) {
        (true, _) => config.name.clone(),
        (false, "") => pod.meta().name.chars().take(63).collect::<String>().into(),
        (false, name) => name.into(),
    }
}

/// Returns a field of the container's `securityContext`, falling back to the pod's.
fn security<'a>(pod: &'a Typed<Pod>, container: &'a Container, field: &str) -> &'a Value {
    let own = container.other("securityContext").map(|own| own.at(field));
    let pod = pod.spec.other("securityContext").map(|pod| pod.at(field));
    own.filter(|own| !own.is_null()).or(pod).unwrap_or(Value::null())
}

/// Returns an error message if the container violates `runAsNonRoot`. Models security_context.go
/// verifyRunAsNonRoot.
pub fn refused_root(pod: &Typed<Pod>, container: &Container) -> Option<String> {
    if security(pod, container, "runAsNonRoot").as_bool() != Some(true) {
        return None;
    }
    let why = match security(pod, container, "runAsUser").as_int() {
        Some(0) => "container's runAsUser breaks non-root policy",
        None if workload::user(&container.image) == 0 => {
            "container has runAsNonRoot and image will run as root"
        }
        _ => return None,
    };
    let (name, namespace, uid) = (pod.name(), pod.namespace(), pod.uid());
    Some(format!("{why} (pod: \"{name}_{namespace}({uid})\", container: {})", container.name))
}

/// A container and everything that its spec can reference.
#[derive(Clone, Copy)]
struct Around<'a> {
    pod: &'a Typed<Pod>,
    container: &'a Container,
    given: &'a Given,
    address: &'a Str,
    config: &'a Config,
    /// The backing storage of the pod's persistent volumes.
    locations: &'a [Location],
    started: Time,
}

impl Around<'_> {
    fn data(&self, resource: Resource, name: &Value) -> Vec<(String, Str)> {
        let key = Key::new(self.pod.namespace(), name.text());
        self.given.data(resource, &key).unwrap_or_default()
    }

    fn security(&self, field: &str) -> &Value {
        security(self.pod, self.container, field)
    }

    fn place(&self, hostname: Str, full_name: Str) -> Place {
        let number = |value: &Value| value.as_int().and_then(|number| u32::try_from(number).ok());
        let image = &self.container.image;
        let flavour = workload::flavour(image);
        let user = number(self.security("runAsUser"));
        let own = workload::user(image);
        let group =
            number(self.security("runAsGroup")).unwrap_or(if user.is_some() { 0 } else { own });
        let user = user.unwrap_or(own);
        let mut groups: Vec<u32> = number(self.security("fsGroup")).into_iter().collect();
        groups.extend(self.security("supplementalGroups").items().iter().filter_map(number));
        if user == 0 && flavour == Flavour::Busybox {
            // The image's /etc/group makes root a member of this group.
            groups.push(10);
        }
        let has_terminal = self.container.other("tty").and_then(Value::as_bool) == Some(true);
        let address = self.address.clone();
        Place { hostname, full_name, address, user, group, groups, flavour, has_terminal }
    }

    fn variables(&self, hostname: &Str) -> Vec<(Str, Str)> {
        let mut all = vec![("PATH".into(), PATH.into()), ("HOSTNAME".into(), hostname.clone())];
        all.extend(self.services());
        for from in items(self.container, "envFrom") {
            let prefix = from.at("prefix").text();
            let mut data = self.data(Resource::CONFIGMAPS, from.at_path(&["configMapRef", "name"]));
            data.extend(self.data(Resource::SECRETS, from.at_path(&["secretRef", "name"])));
            let named =
                |(name, value): (String, Str)| (Str::from(format!("{prefix}{name}")), value);
            all.extend(data.into_iter().map(named));
        }
        for entry in items(self.container, "env") {
            let name = Str::from(entry.at("name").text());
            let value = match entry.at("valueFrom") {
                Value::Null => Some(expanded(entry.at("value").text(), &all).into()),
                from => self.value_from(from),
            };
            all.extend(value.map(|value| (name, value)));
        }
        let is_root = self.security("runAsUser").as_int().unwrap_or(0) == 0;
        if !all.iter().any(|(name, _)| name == "HOME") {
            all.push(("HOME".into(), if is_root { "/root" } else { "/" }.into()));
        }
        // The last definition of a name wins.
        let counts = |at: &usize| !all[at + 1..].iter().any(|(name, _)| *name == all[*at].0);
        (0..all.len()).filter(counts).map(|at| all[at].clone()).collect()
    }

    /// Returns the variables for the Services that existed when the container started. Models
    /// envvars.go FromServices.
    fn services(&self) -> Vec<(Str, Str)> {
        let mut all: Vec<(Str, Str)> = Vec::new();
        let links = self.pod.spec.other("enableServiceLinks").and_then(Value::as_bool);
        for object in self.given.services.iter() {
            let (key, meta) = (object.key(), object.meta());
            let is_apiserver = (key.namespace(), key.name()) == ("default", "kubernetes");
            let is_own = key.namespace() == self.pod.namespace() && links != Some(false);
            let is_there = meta.creation_timestamp.is_none_or(|since| since.time() <= self.started);
            let Some(service) = object.get::<Service>() else { continue };
            let address = service.spec.cluster_ip.as_str();
            let ports = &service.spec.ports;
            let has_address = !matches!(address, "" | "None") && !ports.is_empty();
            if !(is_apiserver || is_own) || !is_there || !has_address {
                continue;
            }
            let spelt = |name: &str| name.to_uppercase().replace('-', "_");
            let name = spelt(key.name());
            let mut put = |what: String, value: String| all.push((what.into(), value.into()));
            put(format!("{name}_SERVICE_HOST"), address.to_owned());
            put(format!("{name}_SERVICE_PORT"), ports[0].port.to_string());
            for port in ports.iter().filter(|port| !port.name.is_empty()) {
                put(format!("{name}_SERVICE_PORT_{}", spelt(&port.name)), port.port.to_string());
            }
            for (at, port) in ports.iter().enumerate() {
                let protocol = if port.protocol.is_empty() { "TCP" } else { &port.protocol };
                let (number, lower) = (port.port, protocol.to_lowercase());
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

    fn value_from(&self, from: &Value) -> Option<Str> {
        for (field, resource) in
            [("configMapKeyRef", Resource::CONFIGMAPS), ("secretKeyRef", Resource::SECRETS)]
        {
            let source = from.at(field);
            if !source.is_null() {
                let key = source.at("key").text();
                let data = self.data(resource, source.at("name"));
                return data.into_iter().find(|(name, _)| name == key).map(|(_, value)| value);
            }
        }
        Some(self.downward(from))
    }

    /// Resolves a downward API `fieldRef` or `resourceFieldRef`.
    fn downward(&self, source: &Value) -> Str {
        match source.at("resourceFieldRef") {
            Value::Null => self.field(source.at_path(&["fieldRef", "fieldPath"]).text()),
            resource => self.resource(resource),
        }
        .into()
    }

    /// Resolves a `fieldRef` path. Models pkg/fieldpath/fieldpath.go.
    fn field(&self, path: &str) -> String {
        let meta = self.pod.meta();
        let all = |map: &orrery_api::StrMap| {
            let lines = map.iter().map(|(name, value)| format!("{name}={}", quote(value)));
            lines.collect::<Vec<_>>().join("\n")
        };
        let one = |map: &orrery_api::StrMap, key: &str| {
            let key = key.trim_start_matches("['").trim_end_matches("']");
            map.iter().find(|(name, _)| *name == key).map(|(_, value)| value.to_string())
        };
        match path {
            "metadata.name" => meta.name.to_string(),
            "metadata.namespace" => meta.namespace.to_string(),
            "metadata.uid" => meta.uid.to_string(),
            "metadata.labels" => all(&meta.labels),
            "metadata.annotations" => all(&meta.annotations),
            "spec.nodeName" => self.config.name.to_string(),
            "spec.serviceAccountName" => self.pod.spec.service_account_name.to_string(),
            "status.hostIP" | "status.hostIPs" => self.config.address.to_string(),
            "status.podIP" | "status.podIPs" => self.address.to_string(),
            path => {
                let label = path.strip_prefix("metadata.labels");
                let annotation = path.strip_prefix("metadata.annotations");
                label
                    .and_then(|key| one(&meta.labels, key))
                    .or_else(|| annotation.and_then(|key| one(&meta.annotations, key)))
                    .unwrap_or_default()
            }
        }
    }

    /// Resolves a `resourceFieldRef`. A missing limit defaults to the node's capacity.
    fn resource(&self, source: &Value) -> String {
        let Some((kind, name)) = source.at("resource").text().split_once('.') else {
            return String::new();
        };
        let wanted = source.at("containerName").text();
        let named = all(&self.pod.spec).find(|container| container.name == wanted);
        let resources = &named.unwrap_or(self.container).resources;
        let from = if kind == "limits" { &resources.limits } else { &resources.requests };
        let amount = from.get(name).or_else(|| match kind {
            "limits" => self.config.capacity.get(name),
            _ => None,
        });
        let divisor = Quantity::parse(source.at("divisor").text()).filter(|d| !d.is_zero());
        let divisor = divisor.map_or(1000, Quantity::milli_value).max(1);
        let Some(amount) = amount.map(Quantity::milli_value) else { return "0".to_owned() };
        // The result is rounded up, for example to whole CPUs.
        amount.saturating_add(divisor - 1).div_euclid(divisor).to_string()
    }

    fn hosts(&self, place: &Place) -> String {
        let Place { hostname, full_name, address, .. } = place;
        let names = match full_name == hostname {
            true => hostname.to_string(),
            false => format!("{full_name}\t{hostname}"),
        };
        let mut text = format!(
            "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost ip6-localhost \
             ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\n\
             fe00::2\tip6-allrouters\n{address}\t{names}\n"
        );
        let aliases = self.pod.spec.other("hostAliases").map_or(&[][..], Value::items);
        if !aliases.is_empty() {
            text += "\n# Entries added by HostAliases.\n";
        }
        for alias in aliases {
            let names: Vec<&str> = alias.at("hostnames").items().iter().map(Value::text).collect();
            text += &format!("{}\t{}\n", alias.at("ip").text(), names.join("\t"));
        }
        text
    }
}
