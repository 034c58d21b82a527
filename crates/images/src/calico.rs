//! Calico, a pod network installed by manifest: its CNI installer and the node agent's first step.
//!
//! Departure: pods get their addresses from the node's pod CIDR, not from Calico's IP pools, and
//! Calico's own resources have no effect. The rest of its containers' behavior is assumed.

use super::assumed;
use super::images::BINARY;
use super::launch::{done, failed};
use super::view::View;
use orrery_api::Str;
use orrery_userland::ProgramState;
use orrery_userland::files::{FileKind, Files};

/// The file in which the node agent tells the CNI plugin the node's name.
const NODENAME_FILE: &str = "/var/lib/calico/nodename";

/// Starts a program of one of Calico's images.
pub(crate) fn start(view: &mut View<'_>) -> ProgramState {
    if let Some(template) = view.env_var("CNI_NETWORK_CONFIG").cloned() {
        return install_cni(view, &template);
    }
    if let Some(name) = view.env_var("NODENAME").cloned()
        && let Err(error) = view.write(NODENAME_FILE, FileKind::Text(name))
    {
        return failed(1, format!("[FATAL] Unable to write to {NODENAME_FILE}: {error}\n"));
    }
    assumed::start_silently(view)
}

/// Installs the CNI plugins and their configuration on the node.
fn install_cni(view: &mut View<'_>, template: &str) -> ProgramState {
    let value = |name: &str, default: &str| view.env_var(name).cloned().unwrap_or(default.into());
    let config = template
        .replacen("__KUBERNETES_NODE_NAME__", &value("KUBERNETES_NODE_NAME", ""), 1)
        .replacen("__CNI_MTU__", &value("CNI_MTU", "1500"), 1)
        .replacen("__KUBECONFIG_FILEPATH__", "/etc/cni/net.d/calico-kubeconfig", 1);
    let config_path =
        format!("/host/etc/cni/net.d/{}", value("CNI_CONF_NAME", "10-calico.conflist"));
    for (path, text) in [
        ("/host/opt/cni/bin/calico", BINARY),
        ("/host/opt/cni/bin/calico-ipam", BINARY),
        ("/host/opt/cni/bin/bandwidth", BINARY),
        (&config_path, &config),
    ] {
        if let Err(error) = view.write(path, FileKind::Text(Str::from(text))) {
            return failed(1, format!("[FATAL] failed to install {path}: {error}\n"));
        }
    }
    done(0, format!("Created {config_path}\n"))
}
