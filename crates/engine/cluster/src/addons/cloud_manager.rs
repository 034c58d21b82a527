//! cloud-controller-manager as a DaemonSet on the masters, and `cloud manager start` and `stop`.
//!
//! Where the masters are not nodes, the provider runs it outside any pod instead.

use super::super::config::{Config, Ground, Style};
use super::super::logins::script::{kubectl, run_script};
use orrery_cloud::tool::MANAGER;
use orrery_terminal::HostResult;

pub(super) const MANIFEST: &str = include_str!("cloud-manager.yaml");
/// The image in the manifest, which the masters of a cloud have from the start.
pub(crate) const IMAGE: &str = "orrery/cloud-controller-manager:v1.36.2";

/// Returns whether the manager runs in pods.
pub(crate) fn runs_in_pods(config: &Config) -> bool {
    config.ground != Ground::Own && config.style == Style::Kubeadm
}

/// Returns whether a new cluster has the manager's DaemonSet.
pub(crate) fn is_installed(config: &Config) -> bool {
    runs_in_pods(config) && config.ground == Ground::Managed
}

/// Returns the script that installs the manager, or deletes its DaemonSet.
pub(crate) fn switch(on: bool) -> HostResult {
    if on {
        return run_script(&kubectl("apply --server-side --force-conflicts", MANIFEST));
    }
    // The pod of a master that is down stays, which is no failure.
    run_script(&format!(
        "kubectl delete daemonset {MANAGER} -n kube-system --ignore-not-found >/dev/null\n\
         kubectl wait --for=delete pod -n kube-system -l k8s-app={MANAGER} --timeout=5s \
         >/dev/null 2>&1 || true\n"
    ))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_manifest_uses_the_image_that_masters_have() {
        assert!(MANIFEST.contains(&format!("image: {IMAGE}\n")));
    }
}
