//! The container environment: variables, files, volume mounts, hostname, IP address and user.
//!
//! Models pkg/kubelet/kubelet_pods.go makeEnvironmentVariables, pkg/kubelet/envvars,
//! pkg/kubelet/network/dns and pkg/volume (configmap, secret, downwardapi, projected, emptydir).

mod capabilities;
pub(crate) mod env_files;
mod hostname;
mod hosts;
mod report;
mod user;
mod variables;
mod volumes;

pub(crate) use self::hostname::Hostname;
pub(crate) use self::report::report;
pub use self::report::{SourceReport, VariableReport};
pub(crate) use self::user::{User, security_setting, verify_run_as_non_root};
pub(crate) use self::variables::{uses_downward_api, verify_references};
pub(crate) use self::volumes::{has_sub_path, refresh};
use super::cgroups;
use super::config::Config;
use super::configmap_secret::ContainerInputs;
use super::container::all_containers;
use super::node_context::NodeContext;
use super::node_status::allocatable;
use super::tokens::Tokens;
use super::volume_manager::VolumeLocation;
use super::worker::{PodWorker, container_at};
use orrery_api::types::{Container, Pod, PodSpec};
use orrery_api::{Key, Quantity, Resource, Str, Typed, Value, quote};
use orrery_images::assumed::Expectations;
use orrery_images::{self as images, ContainerConfig, Disks, PidNamespace};
use orrery_sim::Time;
use orrery_userland::ProcessEnv;

/// Builds the process environment of container `at`, which started at `started`. Creates the
/// volumes that it mounts in `disks`.
pub(crate) fn build_process_env(
    worker: &PodWorker,
    at: usize,
    host: &NodeContext,
    disks: &mut Disks,
    started: Time,
) -> ContainerConfig {
    let pod = &worker.pod;
    let config = &host.config;
    let container = container_at(&pod.spec, at);
    let address = pod_address(worker, host);
    let hostname = Hostname::of(pod, config);
    let inputs =
        ContainerInputs { objects: worker.mounted_objects(host), root_ca: config.root_ca.clone() };
    let builder = ContainerEnvBuilder {
        pod,
        container,
        inputs: &inputs,
        address: &address,
        config,
        locations: &worker.locations,
        tokens: &worker.tokens,
        started,
    };
    let start_inputs = worker
        .start_inputs(at, host)
        .unwrap_or_else(|| worker.present_start_inputs(at, host).into());
    // `verify_references` has kept a container whose references are too large from starting.
    let env =
        variables::define(worker, at, host, &start_inputs, started).unwrap_or_default().merge();
    let mounts = builder.mounts(&env, &start_inputs, disks);
    let identity = builder.identity(&hostname);
    let generated = builder.generated_files(&identity, &hostname, disks);
    let mut files = generated.map(|(path, text)| (path.into(), text.into())).to_vec();
    files.push(("/etc/resolv.conf".into(), worker.resolv_conf(host).into()));
    files.extend(cgroups::files(&pod.spec, container));
    files.extend(sysctl_files(&pod.spec));
    let setting = |name: &str| container.other(name).map_or("", Value::text);
    let policy = setting("terminationMessagePolicy");
    let message = match setting("terminationMessagePath") {
        "" => "/dev/termination-log",
        path => path,
    };
    let [cpu, memory] = cgroups::limits(&pod.spec, container);
    ContainerConfig {
        name: container.name.clone(),
        pod_name: pod.meta().name.clone(),
        started,
        image: images::ResolvedImage::of(container),
        directory: match setting("workingDir") {
            "" => images::directory(&container.image).into(),
            path => path.into(),
        },
        env,
        files,
        mounts,
        is_read_only: builder.security_setting("readOnlyRootFilesystem").as_bool() == Some(true),
        pods: host.runtime.prefix(),
        lacks_pod_cidr: host.runtime.lacks_pod_cidr,
        ports: Expectations::ports(container, &pod.spec),
        cpu,
        memory,
        probes: super::probe::logged_probes(container, started),
        message: (message.into(), policy == "FallbackToLogsOnError"),
        place: identity,
        expected: Expectations::of(container, &pod.spec, pod.meta()),
        dropped_capabilities: !builder.capabilities(),
        host_ports: pod.spec.host_network.then(Vec::new),
        kills_one_process: config.options.single_process_oom_kill,
        pid_namespace: pid_namespace(&pod.spec, container),
        // A container that had overrides when it started was never predicted.
        ..ContainerConfig::default()
    }
}

/// Returns the path and text of the file of each sysctl that a pod sets.
fn sysctl_files(pod: &PodSpec) -> impl Iterator<Item = (Str, Str)> {
    let sysctls = pod.other("securityContext").map_or(&[][..], |it| it.at("sysctls").items());
    sysctls.iter().map(|sysctl| {
        let path = images::sysctl_path(sysctl.at("name").text());
        (path.into(), format!("{}\n", sysctl.at("value").text()).into())
    })
}

/// Models pkg/kubelet/kuberuntime/util PidNamespaceForPod.
fn pid_namespace(pod: &PodSpec, container: &Container) -> PidNamespace {
    let is_on = |field| pod.other(field).and_then(Value::as_bool) == Some(true);
    match container.other("targetContainerName").map_or("", Value::text) {
        _ if is_on("hostPID") => PidNamespace::Node,
        _ if is_on("shareProcessNamespace") => PidNamespace::Pod,
        "" => PidNamespace::Own,
        target => PidNamespace::Container(target.into()),
    }
}

fn pod_address(worker: &PodWorker, host: &NodeContext) -> Str {
    let runtime = host.runtime.pod(worker.uid());
    let reported = &worker.status_tracker.status().pod_ip;
    match runtime.and_then(|runtime| runtime.sandbox.as_ref()?.octet) {
        Some(octet) => host.runtime.address(octet),
        // A stopped sandbox has released its address.
        None if !reported.is_empty() => reported.clone(),
        None => host.config.address.clone(),
    }
}

/// A container and everything that its spec can reference.
#[derive(Clone, Copy)]
struct ContainerEnvBuilder<'a> {
    pod: &'a Typed<Pod>,
    container: &'a Container,
    inputs: &'a ContainerInputs,
    address: &'a Str,
    config: &'a Config,
    /// The backing storage of the pod's persistent volumes.
    locations: &'a [VolumeLocation],
    tokens: &'a Tokens,
    started: Time,
}

impl ContainerEnvBuilder<'_> {
    fn data(&self, resource: Resource, name: &Value) -> Vec<(String, Str)> {
        let key = Key::new(self.pod.namespace(), name.text());
        self.inputs.data(resource, &key).unwrap_or_default()
    }

    fn security_setting(&self, field: &str) -> &Value {
        security_setting(&self.pod.spec, self.container, field)
    }

    fn capabilities(&self) -> u64 {
        let is_privileged = self.security_setting("privileged").as_bool() == Some(true);
        capabilities::bounding_set(self.security_setting("capabilities"), is_privileged)
    }

    fn identity(&self, hostname: &Hostname) -> ProcessEnv {
        let User { uid, gid, groups } = User::of(&self.pod.spec, self.container);
        ProcessEnv {
            hostname: hostname.kernel.clone(),
            fqdn: hostname.fqdn.clone(),
            address: self.address.clone(),
            uid,
            gid,
            groups,
            flavour: images::flavour(&self.container.image),
            has_terminal: self.container.other("tty").and_then(Value::as_bool) == Some(true),
        }
    }

    /// Returns the contents of `/proc/1/status`.
    fn proc_status(&self, identity: &ProcessEnv) -> String {
        let no_new_privs =
            self.security_setting("allowPrivilegeEscalation").as_bool() == Some(false);
        let is_filtered = self.security_setting("privileged").as_bool() != Some(true)
            && !matches!(
                self.security_setting("seccompProfile").at("type").text(),
                "" | "Unconfined"
            );
        let cpus = match self.config.capacity.get("cpu").map_or(1, Quantity::value) {
            ..2 => "0".to_owned(),
            count => format!("0-{}", count - 1),
        };
        format!(
            "{}NoNewPrivs:\t{}\nSeccomp:\t{}\nCpus_allowed_list:\t{cpus}\n",
            capabilities::proc_status(self.capabilities(), identity),
            u8::from(no_new_privs),
            2 * u8::from(is_filtered)
        )
    }

    /// Returns the paths and contents of the container's generated files.
    fn generated_files(
        &self,
        identity: &ProcessEnv,
        hostname: &Hostname,
        disks: &mut Disks,
    ) -> [(&str, String); 5] {
        let status = self.proc_status(identity);
        let hosts =
            hosts::hosts_file(&self.pod.spec, (hostname, self.address), disks, self.started);
        [
            ("/proc/1/status", status.clone()),
            ("/proc/self/status", status),
            (
                "/proc/1/oom_score_adj",
                format!("{}\n", super::oom::oom_score_adj(self.pod, self.container, self.config)),
            ),
            ("/etc/hostname", format!("{}\n", identity.hostname)),
            ("/etc/hosts", hosts),
        ]
    }

    /// Resolves a downward API `fieldRef` or `resourceFieldRef`.
    fn downward_api(&self, source: &Value) -> Str {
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

    /// Resolves a `resourceFieldRef`. A missing limit defaults to the pod's, and then to what
    /// the node can allocate.
    fn resource(&self, source: &Value) -> String {
        let Some((kind, name)) = source.at("resource").text().split_once('.') else {
            return String::new();
        };
        let wanted = source.at("containerName").text();
        let named = all_containers(&self.pod.spec).find(|container| container.name == wanted);
        let resources = &named.unwrap_or(self.container).resources;
        let from = if kind == "limits" { &resources.limits } else { &resources.requests };
        let amount = from.get(name).filter(|it| !it.is_zero()).or_else(|| match kind {
            "limits" => self.pod.spec.resources.as_ref().and_then(|it| it.limits.get(name)),
            _ => None,
        });
        let of_node = || allocatable(&self.config.capacity, &self.config.options).get(name);
        let amount = amount.or_else(|| of_node().filter(|_| kind == "limits"));
        let divisor = Quantity::parse(source.at("divisor").text()).filter(|d| !d.is_zero());
        let divisor = divisor.map_or(1000, Quantity::milli_value).max(1);
        let Some(amount) = amount.map(Quantity::milli_value) else { return "0".to_owned() };
        // The result is rounded up, for example to whole CPUs.
        amount.saturating_add(divisor - 1).div_euclid(divisor).to_string()
    }
}
