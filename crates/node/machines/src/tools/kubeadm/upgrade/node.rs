//! `kubeadm upgrade node`: upgrades workers and additional masters.
//!
//! Models cmd/kubeadm/app/cmd/phases/upgrade/node.

use super::apply::{control_plane, finish_dry_run, step};
use super::{config_fetch_error, state};
use crate::tools::kubeadm::preflight::pulling_images_notice;
use crate::tools::kubeadm::{
    KubeadmArgs, MachineContext, Script, ToolResult, is_master, reading_config_notice, warning,
};
use orrery_api::quote;
use orrery_sim::{Duration, Printout};

/// Runs `kubeadm upgrade node`.
pub(super) fn run(
    parsed: &KubeadmArgs<'_>,
    ctx: &MachineContext<'_>,
) -> Result<ToolResult, Printout> {
    if ctx.files.entry("/etc/kubernetes/kubelet.conf").is_err() {
        return Err("couldn't create a Kubernetes client from file \"/etc/kubernetes/kubelet.conf\": \
                    failed to load admin kubeconfig: open /etc/kubernetes/kubelet.conf: no such file or \
                    directory"
            .into());
    }
    if let Some(reason) = config_fetch_error("upgrade", ctx) {
        return Err(reason.into());
    }
    let advice = "The recommended value for \"bindAddress\" in \"KubeProxyConfiguration\" is: ::; the \
                  provided value is: 0.0.0.0";
    let script = Script::default()
        .print(&reading_config_notice("upgrade"))
        .eprint(warning("utils.go:69", advice, ctx))
        .print("[upgrade/preflight] Running pre-flight checks\n");
    let skipped =
        |phase: &str| format!("[upgrade/{phase}] Skipping phase. Not a control plane node.\n");
    let version = state::cluster_version(ctx);
    if parsed.has("dry-run") {
        return Ok(finish_dry_run(script, is_master(ctx).then_some(&version)));
    }
    if !is_master(ctx) {
        let addon = |name: &str| {
            format!("[upgrade/addon] Skipping the addon/{name} phase. Not a control plane node.\n")
        };
        let script = script
            .print("[upgrade/preflight] Skipping prepull. Not a control plane node.\n")
            .print(&(skipped("control-plane") + &skipped("kubeconfig")));
        let script = step(script, &["kubelet-config"], parsed);
        return Ok(script.print(&(addon("coredns") + &addon("kube-proxy"))).finish());
    }
    let script =
        script.print(&pulling_images_notice("upgrade/preflight")).sleep(Duration::from_secs(2));
    let heading = format!(
        "Upgrading your Static Pod-hosted control plane instance to version {}",
        quote(&format!("v{version}"))
    );
    let script = control_plane(script, (&heading, &version), parsed, ctx).print(
        "[upgrade/kubeconfig] The kubeconfig files for this node were successfully upgraded!\n",
    );
    Ok(step(step(script, &["kubelet-config"], parsed), &["addon", "all"], parsed).finish())
}
