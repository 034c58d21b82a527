//! The configuration that a user gave kubeadm, and its effect on the generated files and objects.
//!
//! Models cmd/kubeadm/app/phases/controlplane/{manifests,volumes}.go and app/componentconfigs.
//!
//! Invariant: a machine without an [`Installation`] gets the templates unchanged.

use std::net::Ipv4Addr;
use std::sync::Arc;

use crate::MachineInfo;
use orrery_api::bootstrap::{Terms, Token};
use orrery_api::patch::apply_merge;
use orrery_api::{Str, Value, parse_duration};
use orrery_cidr::Prefix;
use orrery_manifest::{self as manifest, to_yaml};
use orrery_sim::{Duration, Rng, SharedSort};

/// The default image repository.
pub(crate) const REPOSITORY: &str = "registry.k8s.io";
/// The controller manager's flags that kubeadm sets only if there is a pod subnet.
const POD_SUBNET_FLAGS: [&str; 3] =
    ["allocate-node-cidrs", "cluster-cidr", "service-cluster-ip-range"];
/// The keys of the ClusterConfiguration under which a component has `extraArgs`.
const COMPONENT_KEYS: [&str; 4] = ["apiServer", "controllerManager", "etcd", "scheduler"];

/// The configuration of a cluster that the user has initialized.
#[derive(Clone, Debug)]
pub struct Installation {
    /// The ClusterConfiguration, with defaults.
    pub cluster: Value,
    /// The InitConfiguration.
    pub init: Value,
    /// The fields that the user set in the KubeletConfiguration.
    pub kubelet: Value,
    /// The fields that the user set in the KubeProxyConfiguration.
    pub proxy: Value,
    /// The API server URL in the kubeconfigs.
    pub server_url: Str,
    /// The address that the host of `server_url` resolves to.
    pub server_ip: Str,
    /// The bootstrap tokens to create.
    pub tokens: Vec<(Token, Terms)>,
    /// The names of the skipped phases.
    pub skipped: Vec<Str>,
    /// The source of key material, which is new for each new CA.
    pub keys: Rng,
}

/// Parses an IPv4 CIDR into its network address and prefix length.
pub(crate) fn parse_cidr(text: &str) -> Option<(Ipv4Addr, u8)> {
    let range = Prefix::parse(text)?.to_ipv4()?;
    Some((range.address(), range.prefix_len()))
}

/// Parses the first document of a YAML text.
pub(crate) fn document(text: &str) -> Value {
    manifest::read(text).0.into_iter().next().map(|it| it.value).unwrap_or_default()
}

/// Applies a merge patch, which may be absent.
pub(crate) fn merged(base: Value, patch: &Value) -> Value {
    if patch.is_null() { base } else { apply_merge(&base, patch) }
}

impl MachineInfo {
    /// Returns this machine as a member of the cluster that `installation` describes.
    pub fn with_installation(&self, installation: Arc<Installation>) -> Self {
        let version = installation.cluster.at("kubernetesVersion").text().trim_start_matches('v');
        let [a, b, c, _] =
            parse_cidr(installation.pod_subnet()).map_or([10, 244, 0, 0], |it| it.0.octets());
        Self {
            version: version.into(),
            server_url: installation.server_url.clone(),
            rng: installation.keys.clone(),
            pod_prefix: [a, b, c | self.pod_prefix[2]],
            installation: Some(installation),
            ..self.clone()
        }
    }

    /// Returns this machine with only the component flags that kubeadm itself sets.
    pub(crate) fn without_extra_args(&self) -> Self {
        let mut info = self.clone();
        if let Some(installation) = &mut info.installation {
            let cluster = Arc::make_mut(installation).cluster.make_map();
            cluster.retain(|key, _| !COMPONENT_KEYS.contains(&key));
        }
        info
    }

    /// Returns a top-level string of the ClusterConfiguration.
    pub(crate) fn setting<'a>(&'a self, key: &str, default: &'a str) -> &'a str {
        self.installation.as_ref().and_then(|it| it.cluster.at(key).as_str()).unwrap_or(default)
    }

    /// Returns the validity period that a key of the ClusterConfiguration sets.
    pub(crate) fn validity(&self, key: &str, default_days: u64) -> Duration {
        // A certificate's dates have two-digit years.
        let longest = Duration::from_secs(70 * 365 * 86_400);
        let default = Duration::from_secs(default_days * 86_400);
        parse_duration(self.setting(key, "")).unwrap_or(default).min(longest)
    }

    /// Returns the address at `offset` in the Service range.
    pub(crate) fn service_ip(&self, offset: u32) -> String {
        let range = self.installation.as_ref().and_then(|it| parse_cidr(it.service_subnet()));
        let first = range.map_or(Ipv4Addr::new(10, 96, 0, 0), |it| it.0);
        Ipv4Addr::from_bits(first.to_bits() | offset).to_string()
    }
}

impl Installation {
    /// Returns the standard installation on a first master, with other ranges of addresses.
    pub fn with_subnets(master: &MachineInfo, pods: &str, services: &str) -> Self {
        let mut cluster = document(&super::configuration(master));
        *cluster.entry_path(&["networking", "podSubnet"]) = pods.into();
        *cluster.entry_path(&["networking", "serviceSubnet"]) = services.into();
        let terms = super::default_token_options(master.installed_at);
        let has_balancer = master.masters.len() > 1;
        Self {
            cluster,
            init: Value::Null,
            kubelet: Value::Null,
            proxy: Value::Null,
            server_url: master.server_url.clone(),
            server_ip: if has_balancer { &master.balancer_ip } else { &master.ip }.clone(),
            tokens: vec![(super::initial_token(master), terms)],
            skipped: Vec::new(),
            keys: master.rng.clone(),
        }
    }

    /// Returns the pod network's CIDR, which is empty if there is none.
    pub fn pod_subnet(&self) -> &str {
        self.cluster.at_path(&["networking", "podSubnet"]).text()
    }

    pub fn service_subnet(&self) -> &str {
        self.cluster.at_path(&["networking", "serviceSubnet"]).text()
    }

    /// Returns whether a phase such as `addon/coredns` is skipped, itself or with its parent.
    pub fn skips(&self, phase: &str) -> bool {
        let is_disabled = |key| self.cluster.at(key).at("disabled").as_bool() == Some(true);
        self.skipped.iter().any(|it| it == phase || phase.split('/').next() == Some(it))
            || phase == "addon/coredns" && is_disabled("dns")
            || phase == "addon/kube-proxy" && is_disabled("proxy")
    }

    /// Applies the ClusterConfiguration to the static pod manifest of the component `name`.
    pub(super) fn customize_pod(&self, name: &str, text: &str) -> String {
        let path: &[&str] = match name {
            "etcd" => &["etcd", "local"],
            "kube-apiserver" => &["apiServer"],
            "kube-controller-manager" => &["controllerManager"],
            _ => &["scheduler"],
        };
        let settings = self.cluster.at_path(path);
        let mut pod = document(text);
        let mut container =
            pod.at("spec").at("containers").items().first().cloned().unwrap_or_default();
        *container.entry("command") = self.command(name, container.at("command"), settings);
        if !settings.at("extraEnvs").is_empty() {
            *container.entry("env") = settings.at("extraEnvs").clone();
        }
        for extra in settings.at("extraVolumes").items() {
            let field = |key| extra.at(key).clone();
            let mut mount = Value::map([("mountPath", field("mountPath"))]);
            if field("readOnly").as_bool() == Some(true) {
                *mount.entry("readOnly") = true.into();
            }
            let source = [("path", field("hostPath")), ("type", field("pathType").text().into())];
            let volume = Value::map([("hostPath", Value::map(source))]);
            insert_by_name(container.entry("volumeMounts"), extra.at("name"), mount);
            insert_by_name(pod.entry_path(&["spec", "volumes"]), extra.at("name"), volume);
        }
        *pod.entry_path(&["spec", "containers"]) = vec![container].into();
        to_yaml(&pod)
    }

    /// Returns a component's command line: the standard flags, then its `extraArgs`.
    fn command(&self, name: &str, standard: &Value, settings: &Value) -> Value {
        let extra = settings.at("extraArgs").items();
        let lacks_subnet = name == "kube-controller-manager" && self.pod_subnet().is_empty();
        let rewrite = |arg: &Value| {
            let flag = arg.text().trim_start_matches("--").split('=').next()?;
            let is_replaced = extra.iter().any(|it| it.at("name").text() == flag);
            let value = match flag {
                _ if is_replaced || lacks_subnet && POD_SUBNET_FLAGS.contains(&flag) => {
                    return None;
                }
                "cluster-cidr" => self.pod_subnet(),
                "cluster-name" => self.cluster.at("clusterName").text(),
                "service-cluster-ip-range" => self.service_subnet(),
                _ => return Some(arg.clone()),
            };
            Some(format!("--{flag}={value}").into())
        };
        let added =
            |it: &Value| format!("--{}={}", it.at("name").text(), it.at("value").text()).into();
        standard.items().iter().filter_map(rewrite).chain(extra.iter().map(added)).collect()
    }

    /// Applies the user's KubeletConfiguration to the standard one.
    pub(super) fn customize_kubelet(&self, text: &str, dns: String) -> String {
        const SOCKET: &str = "containerRuntimeEndpoint";
        let mut standard = document(text);
        *standard.entry("clusterDNS") = vec![dns.into()].into();
        let mut config = merged(standard.clone(), &self.kubelet);
        // The socket comes from each node's own configuration.
        *config.entry(SOCKET) = standard.at(SOCKET).clone();
        to_yaml(&config)
    }

    /// Applies the pod subnet and the user's KubeProxyConfiguration to kube-proxy's manifests.
    pub(super) fn customize_proxy(&self, text: &str) -> String {
        let customize = |mut object: Value| {
            if let Some(text) = object.at("data").at("config.conf").as_str() {
                let mut config = document(text);
                *config.entry("clusterCIDR") = self.pod_subnet().into();
                let text = to_yaml(&merged(config, &self.proxy));
                *object.entry_path(&["data", "config.conf"]) = text.trim_end().into();
            }
            to_yaml(&object)
        };
        let objects = manifest::read(text).0.into_iter().map(|it| customize(it.value));
        objects.collect::<Vec<_>>().join("---\n")
    }
}

/// Inserts `item` with a name into a list that is sorted by name, replacing any namesake.
fn insert_by_name(list: &mut Value, name: &Value, mut item: Value) {
    *item.entry("name") = name.clone();
    let list = list.make_list();
    list.retain(|it| it.at("name") != name);
    list.push(item);
    list.shared_sort_by(|a, b| a.at("name").text().cmp(b.at("name").text()));
}
