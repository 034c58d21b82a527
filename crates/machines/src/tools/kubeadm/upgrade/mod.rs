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

pub use component::running;

use super::{Arguments, Deed, Look, Outcome, Script, is_answered, unanswered, unknown, warning};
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
const TEMPORARY: &str = "/etc/kubernetes/tmp";
const KUBELET_CONFIG: &str = "/var/lib/kubelet/config.yaml";

/// Runs `kubeadm upgrade COMMAND`.
pub fn run(args: &[&str], look: &Look<'_>) -> Result<Outcome, String> {
    let Some((command, args)) = args.split_first() else {
        return Err(unknown(None, "kubeadm upgrade"));
    };
    let (phase, args) = match args {
        ["phase", name, rest @ ..] => (Some(*name), rest),
        _ => (None, args),
    };
    let given = Arguments::read(args, &FLAGS)?;
    if given.has("dry-run") {
        return Err(
            "--dry-run is not simulated; kubeadm upgrade diff shows what would change".to_owned()
        );
    }
    match (*command, phase) {
        ("plan", None) => plan::run(&given, look),
        ("diff", None) => diff::run(&given, look),
        ("apply", phase) => apply::run(phase, args, &given, look),
        ("node", phase) => node::run(phase, args, &given, look),
        (_, Some(phase)) => Err(unknown(Some(&phase), &format!("kubeadm upgrade {command} phase"))),
        (other, None) => Err(unknown(Some(&other), "kubeadm upgrade")),
    }
}

/// Returns a phase's error if the API server is unreachable, so that kubeadm-config cannot be
/// fetched.
fn unread(phase: &str, look: &Look<'_>) -> Option<String> {
    let path = "/api/v1/namespaces/kube-system/configmaps/kubeadm-config?timeout=10s";
    let why = || format!("[{phase}] FATAL: failed to get config map: {}", unanswered(path, look));
    (!is_answered(look)).then(why)
}

/// Formats the current time for directory names, like `2026-12-23-17-13-19`.
fn stamp(look: &Look<'_>) -> String {
    let text = Timestamp::at(look.now).to_string();
    text.trim_end_matches('Z').replace(['T', ':'], "-")
}

/// Backs up and rewrites the kubelet's configuration.
fn kubelet(script: Script, look: &Look<'_>) -> Outcome {
    let folder = format!("{TEMPORARY}/kubeadm-kubelet-config-{}", stamp(look));
    let text = format!(
        "Using temporary directory {folder} for kubelet config. To override it set the environment \
         variable KUBEADM_UPGRADE_DRYRUN_DIR"
    );
    let mut deeds = Vec::new();
    if let Ok(old) = look.files.entry(KUBELET_CONFIG) {
        deeds.push(Deed::Put(format!("{folder}/config.yaml").into(), old));
    }
    deeds.push(Deed::Put(KUBELET_CONFIG.into(), Entry::text(kubelet_config())));
    let script = script
        .complain(&warning("postupgrade.go:105", &text, look))
        .say(&format!("[upgrade] Backing up kubelet config file to {folder}/config.yaml\n"))
        .say(
            "[patches] Applied patch of type \"application/strategic-merge-patch+json\" to target \
             \"kubeletconfiguration\"\n[kubelet-start] Writing kubelet configuration to file \
             \"/var/lib/kubelet/config.yaml\"\n[upgrade/kubelet-config] The kubelet configuration for \
             this node was successfully upgraded!\n",
        );
    Outcome { deeds, ..script.outcome() }
}
