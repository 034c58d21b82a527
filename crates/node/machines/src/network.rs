//! CNI configuration of a node.
//!
//! Models containerd's CNI plugin, which loads the first parsable file in /etc/cni/net.d and looks
//! up the plugin binaries that it names.
//!
//! Departure: pods get their addresses from the Node's `podCIDR`, whatever subnet the file names.

use super::kubeadm::document;
use super::read_text;
use orrery_api::{Str, Value};
use orrery_kubelet::cri::Plugins;
use orrery_manifest as manifest;
use orrery_userland::files::{FileKind, Files};

const CONF_DIR: &str = "/etc/cni/net.d";
/// The extensions of CNI configuration files.
const EXTENSIONS: [&str; 3] = [".conf", ".conflist", ".json"];
/// The directory of plugin binaries.
const BIN_DIR: &str = "/opt/cni/bin";
/// The file that flanneld writes and the flannel plugin reads.
pub(crate) const FLANNEL_SUBNET_FILE: &str = "/run/flannel/subnet.env";
/// The file that calico-node writes and the calico plugin reads.
const CALICO_NODENAME_FILE: &str = "/var/lib/calico/nodename";
/// The kubeconfig that Calico's installer writes.
const CALICO_KUBECONFIG_FILE: &str = "/etc/cni/net.d/calico-kubeconfig";

/// The credentials with which Calico's plugin calls the API.
#[doc(hidden)]
#[derive(Clone, Debug)]
pub struct CalicoLogin {
    pub token: Str,
    /// True if the configuration names no kubeconfig. What such an abridged manifest leaves out is
    /// assumed, including the account's permissions.
    pub is_abridged: bool,
}

/// Returns the plugins of the first parsable configuration, and its path.
fn plugins(files: &dyn Files) -> Option<(Vec<Value>, String)> {
    files.list(CONF_DIR).unwrap_or_default().into_iter().find_map(|(name, entry)| {
        let FileKind::Text(text) = entry.kind else { return None };
        EXTENSIONS.iter().find(|extension| name.ends_with(*extension))?;
        let value = manifest::parse_json(&text).ok()?;
        let listed = value.at("plugins").items().iter().chain([&value]);
        let plugins: Vec<Value> = listed.filter(|it| kind(it).is_some()).cloned().collect();
        (!plugins.is_empty()).then(|| (plugins, format!("{CONF_DIR}/{name}")))
    })
}

/// Returns the type of the main plugin, such as `bridge`.
pub fn plugin(files: &dyn Files) -> Option<Str> {
    kind(plugins(files)?.0.first()?)
}

/// Returns the subnet from which the main plugin assigns addresses, and the file that names it.
pub fn subnet(files: &dyn Files) -> Option<(Str, String)> {
    let (plugins, path) = plugins(files)?;
    let ipam = plugins.first()?.at("ipam");
    let range = ipam.at("ranges").items().first().and_then(|set| set.items().first());
    let subnet = range.unwrap_or(ipam).at("subnet").text();
    subnet.contains('/').then(|| (subnet.into(), path))
}

/// Returns the credentials of the main plugin, if that is Calico's and has a token.
#[doc(hidden)]
pub fn calico_login(files: &dyn Files) -> Option<CalicoLogin> {
    let (plugins, _) = plugins(files)?;
    let plugin = plugins.first().filter(|plugin| plugin.at("type").text() == "calico")?;
    let named = kubeconfig_of(plugin);
    let kubeconfig = document(&read_text(named.unwrap_or(CALICO_KUBECONFIG_FILE), files)?);
    let user = kubeconfig.at("users").items().first()?.at("user");
    Some(CalicoLogin { token: user.at("token").as_str()?.into(), is_abridged: named.is_none() })
}

/// Returns the path of the kubeconfig that a plugin's configuration names.
fn kubeconfig_of(plugin: &Value) -> Option<&str> {
    plugin.at("kubernetes").at("kubeconfig").as_str()
}

/// Returns whether CNI is unconfigured, broken or working.
pub fn cni_status(files: &dyn Files) -> Plugins {
    let Some((plugins, _)) = plugins(files) else { return Plugins::Missing };
    for plugin in &plugins {
        let kind = plugin.at("type").text();
        let reason = if files.entry(&format!("{BIN_DIR}/{kind}")).is_err() {
            format!("failed to find plugin \"{kind}\" in path [{BIN_DIR}]")
        } else if kind == "flannel" && files.entry(FLANNEL_SUBNET_FILE).is_err() {
            format!(
                "loadFlannelSubnetEnv failed: open {FLANNEL_SUBNET_FILE}: no such file or directory"
            )
        } else if kind == "calico" && files.entry(CALICO_NODENAME_FILE).is_err() {
            format!(
                "stat {CALICO_NODENAME_FILE}: no such file or directory: check that the calico/node \
                 container is running and has mounted /var/lib/calico/"
            )
        } else if kind == "calico"
            && let Some(path) = kubeconfig_of(plugin)
            && files.entry(path).is_err()
        {
            format!("stat {path}: no such file or directory")
        } else {
            continue;
        };
        return Plugins::Fail(format!("type=\"{kind}\" failed (add): {reason}").into());
    }
    Plugins::Work
}

fn kind(plugin: &Value) -> Option<Str> {
    Some(plugin.at("type").text()).filter(|kind| !kind.is_empty()).map(Str::from)
}
