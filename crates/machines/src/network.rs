//! CNI configuration of a node.
//!
//! Models containerd's CNI plugin, which loads the first parsable file in /etc/cni/net.d and looks
//! up the plugin binaries that it names.

use orrery_api::{Str, Value};
use orrery_kubelet::cri::Plugins;
use orrery_manifest as manifest;
use orrery_programs::files::{Files, Kind};

const FOLDER: &str = "/etc/cni/net.d";
/// The extensions of CNI configuration files.
const ENDS: [&str; 3] = [".conf", ".conflist", ".json"];
/// The directory of plugin binaries.
const PLUGINS: &str = "/opt/cni/bin";
/// The file that flanneld writes and the flannel plugin reads.
const SUBNET: &str = "/run/flannel/subnet.env";

/// Returns whether CNI is unconfigured, broken or working.
pub fn plugins(files: &dyn Files) -> Plugins {
    let all = files.list(FOLDER).unwrap_or_default().into_iter();
    let mut texts = all.filter_map(|(name, entry)| match entry.kind {
        Kind::Text(text) if ENDS.iter().any(|end| name.ends_with(end)) => Some(text),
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
        let why = if files.entry(&format!("{PLUGINS}/{kind}")).is_err() {
            format!("failed to find plugin \"{kind}\" in path [{PLUGINS}]")
        } else if kind == "flannel" && files.entry(SUBNET).is_err() {
            format!("loadFlannelSubnetEnv failed: open {SUBNET}: no such file or directory")
        } else {
            continue;
        };
        return Plugins::Fail(format!("type=\"{kind}\" failed (add): {why}").into());
    }
    Plugins::Work
}

fn kind(plugin: &Value) -> Option<Str> {
    Some(plugin.at("type").text()).filter(|kind| !kind.is_empty()).map(Str::from)
}
