//! CNI configuration of a node.
//!
//! Models containerd's CNI plugin, which loads the first parsable file in /etc/cni/net.d and looks
//! up the plugin binaries that it names.

use orrery_api::{Str, Value};
use orrery_kubelet::cri::Plugins;
use orrery_manifest as manifest;
use orrery_programs::files::{FileKind, Files};

const CONF_DIR: &str = "/etc/cni/net.d";
/// The extensions of CNI configuration files.
const EXTENSIONS: [&str; 3] = [".conf", ".conflist", ".json"];
/// The directory of plugin binaries.
const BIN_DIR: &str = "/opt/cni/bin";
/// The file that flanneld writes and the flannel plugin reads.
const FLANNEL_SUBNET_FILE: &str = "/run/flannel/subnet.env";
/// The file that calico-node writes and the calico plugin reads.
const CALICO_NODENAME_FILE: &str = "/var/lib/calico/nodename";

/// Returns whether CNI is unconfigured, broken or working.
pub fn cni_status(files: &dyn Files) -> Plugins {
    let all = files.list(CONF_DIR).unwrap_or_default().into_iter();
    let mut texts = all.filter_map(|(name, entry)| match entry.kind {
        FileKind::Text(text) if EXTENSIONS.iter().any(|extension| name.ends_with(extension)) => {
            Some(text)
        }
        _ => None,
    });
    let first = texts.find_map(|text| {
        let value = manifest::parse_json(&text).ok()?;
        let listed = value.at("plugins").items().iter();
        let types: Vec<Str> = listed.chain([&value]).filter_map(kind).collect();
        (!types.is_empty()).then_some(types)
    });
    let Some(types) = first else { return Plugins::Missing };
    for kind in types {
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
