//! `kubeadm upgrade`: upgrades a cluster to the next version, one node at a time.
//!
//! Models cmd/kubeadm/app/cmd/upgrade. Static pod manifests get their new images one by one; the
//! kubelet itself is upgraded through its package.

mod apply;
mod component;
mod diff;
mod node;
mod plan;
mod state;

pub(super) use component::wait_for_component;
pub(super) use state::resolve_version;

use super::{
    Effect, KubeadmArgs, MachineContext, Script, ToolResult, connection_refused,
    is_apiserver_reachable, settings, unknown_command, warning,
};
use crate::kubeadm::kubelet_config_of;
use orrery_api::Timestamp;
use orrery_sim::Printout;
use orrery_userland::files::Entry;

const SKIPPABLE: &str = "control-plane upload-config kubelet-config bootstrap-token addon \
    addon/coredns addon/kube-proxy post-upgrade";
/// The directory for backups of replaced files.
const TMP_DIR: &str = "/etc/kubernetes/tmp";
const KUBELET_CONFIG: &str = "/var/lib/kubelet/config.yaml";

/// Runs `kubeadm upgrade COMMAND`.
pub(super) fn run(
    words: &[&str],
    parsed: &KubeadmArgs<'_>,
    ctx: &MachineContext<'_>,
) -> Result<ToolResult, Printout> {
    parsed.check_skipped(SKIPPABLE, "preflight upload-config kubeconfig")?;
    let version = |operands: &[&str]| match (operands, parsed.value("kubernetes-version")) {
        ([version], _) => Ok((*version).to_owned()),
        ([], Some(version)) => Ok(version.to_owned()),
        ([], None) => Err("missing one or more required arguments. Required arguments: [version]"),
        _ => Err("too many arguments. Required arguments: [version]"),
    };
    match words {
        ["plan", rest @ ..] => plan::run(version(rest).ok().as_deref(), parsed, ctx),
        ["diff", rest @ ..] => diff::run(&version(rest)?, parsed, ctx),
        ["apply" | "node", "phase", rest @ ..] => apply::run_phase(rest, parsed, ctx),
        ["apply", rest @ ..] => apply::run(&version(rest)?, parsed, ctx),
        ["node"] => node::run(parsed, ctx),
        ["node", other, ..] => Err(unknown_command(Some(other), "kubeadm upgrade node").into()),
        other => Err(unknown_command(other.first(), "kubeadm upgrade").into()),
    }
}

/// Returns a phase's error if the API server is unreachable, so that kubeadm-config cannot be
/// fetched.
fn config_fetch_error(phase: &str, ctx: &MachineContext<'_>) -> Option<String> {
    let path = "/api/v1/namespaces/kube-system/configmaps/kubeadm-config?timeout=10s";
    let reason =
        || format!("[{phase}] FATAL: failed to get config map: {}", connection_refused(path, ctx));
    (!is_apiserver_reachable(ctx)).then(reason)
}

/// Formats the current time for directory names, like `2026-12-23-17-13-19`.
fn dir_timestamp(ctx: &MachineContext<'_>) -> String {
    let text = Timestamp::at(ctx.now).to_string();
    text.trim_end_matches('Z').replace(['T', ':'], "-")
}

/// Backs up and rewrites the kubelet's configuration.
fn upgrade_kubelet_config(
    script: Script,
    parsed: &KubeadmArgs<'_>,
    ctx: &MachineContext<'_>,
) -> ToolResult {
    let dir = format!("{TMP_DIR}/kubeadm-kubelet-config-{}", dir_timestamp(ctx));
    let text = format!(
        "Using temporary directory {dir} for kubelet config. To override it set the environment \
         variable KUBEADM_UPGRADE_DRYRUN_DIR"
    );
    let mut effects = Vec::new();
    if let Ok(old) = ctx.files.entry(KUBELET_CONFIG) {
        effects.push(Effect::Put(format!("{dir}/config.yaml").into(), old));
    }
    let config = kubelet_config_of(&settings::of_cluster(parsed, ctx));
    effects.push(Effect::Put(KUBELET_CONFIG.into(), Entry::text(config)));
    let script = script
        .eprint(warning("postupgrade.go:105", &text, ctx))
        .print(&format!("[upgrade] Backing up kubelet config file to {dir}/config.yaml\n"))
        .print(
            "[patches] Applied patch of type \"application/strategic-merge-patch+json\" to target \
             \"kubeletconfiguration\"\n[kubelet-start] Writing kubelet configuration to file \
             \"/var/lib/kubelet/config.yaml\"\n[upgrade/kubelet-config] The kubelet configuration for \
             this node was successfully upgraded!\n",
        );
    ToolResult { effects, ..script.finish() }
}
