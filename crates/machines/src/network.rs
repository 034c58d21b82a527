//! How the pod network of a machine is configured.
//!
//! Models containerd's CNI plugin, which takes the first file of /etc/cni/net.d that it can read,
//! and looks for the plugins that are named there.

use orrery_api::{Str, Value};
use orrery_kubelet::cri::Plugins;
use orrery_manifest as manifest;
use orrery_programs::files::{Files, Kind};

const FOLDER: &str = "/etc/cni/net.d";
/// How the names of such files end.
const ENDS: [&str; 3] = [".conf", ".conflist", ".json"];
/// Where plugins are.
const PLUGINS: &str = "/opt/cni/bin";
/// What flannel's plugin reads, written by its agent.
const SUBNET: &str = "/run/flannel/subnet.env";

/// What comes of the configuration that is there.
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
