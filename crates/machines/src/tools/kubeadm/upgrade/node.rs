//! `kubeadm upgrade node`: upgrades workers and additional masters.
//!
//! Models cmd/kubeadm/app/cmd/phases/upgrade/node.

use super::apply::control_plane;
use super::{config_fetch_error, state, upgrade_kubelet_config};
use crate::tools::kubeadm::preflight::pulling_images_notice;
use crate::tools::kubeadm::{
    KubeadmArgs, MachineContext, Script, ToolResult, is_master, reading_config_notice,
    unknown_command, warning,
};
use orrery_api::quote;
use orrery_sim::Duration;

/// Runs `kubeadm upgrade node`, or its kubelet-config phase.
pub fn run(
    phase: Option<&str>,
    args: &[&str],
    parsed: &KubeadmArgs<'_>,
    ctx: &MachineContext<'_>,
) -> Result<ToolResult, String> {
    match phase {
        Some("kubelet-config") => return Ok(upgrade_kubelet_config(Script::default(), ctx)),
        Some(other) => return Err(unknown_command(Some(&other), "kubeadm upgrade node phase")),
        None if !parsed.positional.is_empty() => {
            return Err(format!("unknown command {} for \"kubeadm upgrade node\"", quote(args[0])));
        }
        None => {}
    }
    if ctx.files.entry("/etc/kubernetes/kubelet.conf").is_err() {
        return Err("couldn't create a Kubernetes client from file \"/etc/kubernetes/kubelet.conf\": \
                    failed to load admin kubeconfig: open /etc/kubernetes/kubelet.conf: no such file or \
                    directory"
            .to_owned());
    }
    if let Some(reason) = config_fetch_error("upgrade", ctx) {
        return Err(reason);
    }
    let advice = "The recommended value for \"bindAddress\" in \"KubeProxyConfiguration\" is: ::; the \
                  provided value is: 0.0.0.0";
    let script = Script::default()
        .print(&reading_config_notice("upgrade"))
        .eprint(&warning("utils.go:69", advice, ctx))
        .print("[upgrade/preflight] Running pre-flight checks\n");
    let skipped =
        |phase: &str| format!("[upgrade/{phase}] Skipping phase. Not a control plane node.\n");
    let phase = ["upgrade", "node", "phase", "kubelet-config"];
    if !is_master(ctx) {
        let addon = |name: &str| {
            format!("[upgrade/addon] Skipping the addon/{name} phase. Not a control plane node.\n")
        };
        return Ok(script
            .print("[upgrade/preflight] Skipping prepull. Not a control plane node.\n")
            .print(&(skipped("control-plane") + &skipped("kubeconfig")))
            .kubeadm(&phase)
            .print(&(addon("coredns") + &addon("kube-proxy")))
            .finish());
    }
    let version = state::cluster_version(ctx);
    let script = script.print(&pulling_images_notice("upgrade/preflight")).sleep(Duration::from_secs(2)).print(&format!(
        "[upgrade/control-plane] Upgrading your Static Pod-hosted control plane instance to version \
         {}...\n",
        quote(&format!("v{version}"))
    ));
    Ok(control_plane(script, &version, ctx)
        .print(
            "[upgrade/control-plane] The control plane instance for this node was successfully \
             upgraded!\n[upgrade/kubeconfig] The kubeconfig files for this node were successfully \
             upgraded!\n",
        )
        .kubeadm(&phase)
        .finish())
}
