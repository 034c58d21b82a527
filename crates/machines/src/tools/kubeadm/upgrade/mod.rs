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

pub use component::wait_command;

use super::{
    Effect, KubeadmArgs, MachineContext, Script, ToolResult, connection_refused,
    is_apiserver_reachable, unknown_command, warning,
};
use crate::kubeadm::kubelet_config;
use orrery_api::Timestamp;
use orrery_programs::files::Entry;

const FLAGS: [&str; 15] = [
    "allow-experimental-upgrades",
    "allow-release-candidate-upgrades",
    "certificate-renewal",
    "config=",
    "cri-socket=",
    "etcd-upgrade",
    "feature-gates=",
    "force|f",
    "ignore-preflight-errors=",
    "output|o=",
    "patches=",
    "print-config",
    "since=",
    "skip-phases=",
    "yes|y",
];
/// The directory for backups of replaced files.
const TMP_DIR: &str = "/etc/kubernetes/tmp";
const KUBELET_CONFIG: &str = "/var/lib/kubelet/config.yaml";

/// Runs `kubeadm upgrade COMMAND`.
pub fn run(args: &[&str], ctx: &MachineContext<'_>) -> Result<ToolResult, String> {
    let Some((command, args)) = args.split_first() else {
        return Err(unknown_command(None, "kubeadm upgrade"));
    };
    let (phase, args) = match args {
        ["phase", name, rest @ ..] => (Some(*name), rest),
        _ => (None, args),
    };
    let parsed = KubeadmArgs::read(args, &FLAGS)?;
    if parsed.has("dry-run") {
        return Err(
            "--dry-run is not simulated; kubeadm upgrade diff shows what would change".to_owned()
        );
    }
    match (*command, phase) {
        ("plan", None) => plan::run(&parsed, ctx),
        ("diff", None) => diff::run(&parsed, ctx),
        ("apply", phase) => apply::run(phase, args, &parsed, ctx),
        ("node", phase) => node::run(phase, args, &parsed, ctx),
        (_, Some(phase)) => {
            Err(unknown_command(Some(&phase), &format!("kubeadm upgrade {command} phase")))
        }
        (other, None) => Err(unknown_command(Some(&other), "kubeadm upgrade")),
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
fn upgrade_kubelet_config(script: Script, ctx: &MachineContext<'_>) -> ToolResult {
    let dir = format!("{TMP_DIR}/kubeadm-kubelet-config-{}", dir_timestamp(ctx));
    let text = format!(
        "Using temporary directory {dir} for kubelet config. To override it set the environment \
         variable KUBEADM_UPGRADE_DRYRUN_DIR"
    );
    let mut effects = Vec::new();
    if let Ok(old) = ctx.files.entry(KUBELET_CONFIG) {
        effects.push(Effect::Put(format!("{dir}/config.yaml").into(), old));
    }
    effects.push(Effect::Put(KUBELET_CONFIG.into(), Entry::text(kubelet_config())));
    let script = script
        .eprint(&warning("postupgrade.go:105", &text, ctx))
        .print(&format!("[upgrade] Backing up kubelet config file to {dir}/config.yaml\n"))
        .print(
            "[patches] Applied patch of type \"application/strategic-merge-patch+json\" to target \
             \"kubeletconfiguration\"\n[kubelet-start] Writing kubelet configuration to file \
             \"/var/lib/kubelet/config.yaml\"\n[upgrade/kubelet-config] The kubelet configuration for \
             this node was successfully upgraded!\n",
        );
    ToolResult { effects, ..script.finish() }
}
