//! `kubeadm reset`: reverts `kubeadm init` or `kubeadm join` on a machine.
//!
//! Models cmd/kubeadm/app/cmd/reset.go and its phases. The Node object, the CNI configuration and
//! the packet filter rules remain.

use super::preflight;
use super::script::{ADMIN_CONF, Script};
use super::{
    Effect, KubeadmArgs, MachineContext, ToolResult, connection_refused, is_apiserver_reachable,
    reading_config_notice, unknown_command, warning,
};
use crate::MANIFESTS;
use crate::tools::Unit;
use orrery_sim::{Duration, Printout};

const PHASES: &str = "preflight remove-etcd-member cleanup-node";
const ETCD_DATA_DIR: &str = "/var/lib/etcd";
const KUBELET_DIR: &str = "/var/lib/kubelet";
const PKI: &str = "/etc/kubernetes/pki";
const TMP_DIR: &str = "/etc/kubernetes/tmp";
const FILES: [&str; 6] = [
    "/etc/kubernetes/admin.conf",
    "/etc/kubernetes/super-admin.conf",
    "/etc/kubernetes/kubelet.conf",
    "/etc/kubernetes/bootstrap-kubelet.conf",
    "/etc/kubernetes/controller-manager.conf",
    "/etc/kubernetes/scheduler.conf",
];
const CLOSING_OUTPUT: &str = "\nThe reset process does not perform cleanup of CNI plugin \
    configuration,\nnetwork filtering rules and kubeconfig files.\n\nFor information on how to perform \
    this cleanup manually, please see:\n    \
    https://k8s.io/docs/reference/setup-tools/kubeadm/kubeadm-reset/\n\n";

/// Runs `kubeadm reset [-f]`.
pub(super) fn run(
    words: &[&str],
    parsed: &KubeadmArgs<'_>,
    ctx: &MachineContext<'_>,
) -> Result<ToolResult, Printout> {
    parsed.check_skipped(PHASES, "")?;
    let is_dry = parsed.has("dry-run");
    match words {
        [] => {
            let mut script = Script::default().print(&config_notice(ctx));
            if !parsed.skips("preflight") {
                script = confirm(script, parsed, ctx);
            }
            for name in PHASES.split(' ').skip(1).filter(|name| !parsed.skips(name)) {
                script = script.phase(&["reset", "phase", name], parsed);
            }
            Ok(script.print(CLOSING_OUTPUT).finish())
        }
        ["phase"] => Err(unknown_command(None, "kubeadm reset phase").into()),
        ["phase", "preflight"] => Ok(confirm(Script::default(), parsed, ctx).finish()),
        ["phase", "remove-etcd-member"] if is_dry => Ok(ToolResult::stdout(format!(
            "[dryrun] Would remove the etcd member on this node from the etcd cluster\n[dryrun] Would \
             delete contents of the etcd data directory: {ETCD_DATA_DIR}\n"
        ))),
        ["phase", "remove-etcd-member"] => Ok(remove_etcd_member(ctx)),
        ["phase", "cleanup-node"] => Ok(cleanup_node(parsed, ctx)),
        ["phase", other, ..] => Err(unknown_command(Some(other), "kubeadm reset phase").into()),
        [other, ..] => Err(unknown_command(Some(other), "kubeadm reset").into()),
    }
}

/// Returns the notice about reading kubeadm-config, or nothing if admin.conf is missing.
fn config_notice(ctx: &MachineContext<'_>) -> String {
    match ctx.files.entry(ADMIN_CONF) {
        Ok(_) => reading_config_notice("reset"),
        Err(_) => String::new(),
    }
}

/// Appends a confirmation prompt for `action`; the script fails unless the user enters yes.
pub(super) fn prompt(script: Script, action: &str) -> Script {
    let reason = "error execution phase preflight: won't proceed; the user didn't answer (Y|y) in order to \
               continue";
    let prompted = script.print(&format!("[{action}] Are you sure you want to proceed? [y/N]: "));
    prompted
        .run("read -r answer\ncase $answer in\n[yY]|[yY][eE][sS]) ;;\n*)")
        .fail(reason)
        .run(";;\nesac")
}

fn confirm(script: Script, parsed: &KubeadmArgs<'_>, ctx: &MachineContext<'_>) -> Script {
    let mut script = script;
    if ctx.files.entry(ADMIN_CONF).is_ok() && !is_apiserver_reachable(ctx) {
        let path = "/api/v1/namespaces/kube-system/configmaps/kubeadm-config?timeout=10s";
        let reason = format!(
            "[reset] Unable to fetch the kubeadm-config ConfigMap from cluster: failed to get config \
             map: {}",
            connection_refused(path, ctx)
        );
        script = script.eprint(warning("reset.go:141", &reason, ctx));
    }
    if !parsed.has("force") && !parsed.has("dry-run") {
        let text = "[reset] WARNING: Changes made to this host by 'kubeadm init' or 'kubeadm join' will \
                    be reverted.";
        script = prompt(script.eprint(warning("preflight.go:55", text, ctx)), "reset");
    }
    script.print("[preflight] Running pre-flight checks\n")
}

/// Returns the effects that delete the contents of `dir`.
fn remove_contents(dir: &str, ctx: &MachineContext<'_>) -> Vec<Effect> {
    let all = ctx.files.list(dir).unwrap_or_default().into_iter();
    all.map(|(name, _)| Effect::Remove(format!("{dir}/{name}"))).collect()
}

/// Removes this master's etcd member from the cluster, and deletes its data.
fn remove_etcd_member(ctx: &MachineContext<'_>) -> ToolResult {
    let has_config = ctx.files.entry(ADMIN_CONF).is_ok() && is_apiserver_reachable(ctx);
    let mut script = Script::default();
    if !has_config {
        let text = "[reset] No kubeadm config, using etcd pod spec to get data directory";
        script = script.eprint(warning("removeetcdmember.go:105", text, ctx));
    } else if ctx.info.masters.len() > 1 && ctx.info.master_index.is_some() {
        let flags = format!(
            "--cacert={PKI}/etcd/ca.crt --cert={PKI}/etcd/server.crt --key={PKI}/etcd/server.key"
        );
        // A member that removes itself may stop before it answers.
        script = script.run(&format!(
            "id=$(etcdctl {flags} member list | grep ', {}, ' | cut -d, -f1)\n[ -z \"$id\" ] || \
             said=$(etcdctl {flags} member remove $id 2>&1) || \
             case $said in *EOF) ;; *) echo \"$said\" >&2; false;; esac",
            ctx.hostname
        ));
    }
    let message = format!("[reset] Deleted contents of the etcd data directory: {ETCD_DATA_DIR}\n");
    ToolResult { effects: remove_contents(ETCD_DATA_DIR, ctx), ..script.print(&message).finish() }
}

/// Stops the kubelet, removes its containers and deletes the node's Kubernetes files.
fn cleanup_node(parsed: &KubeadmArgs<'_>, ctx: &MachineContext<'_>) -> ToolResult {
    let mut dirs = vec![MANIFESTS, KUBELET_DIR, PKI];
    dirs.extend(parsed.has("cleanup-tmp-dir").then_some(TMP_DIR));
    if parsed.has("dry-run") {
        return ToolResult::stdout(format!(
            "[dryrun] Would stop the kubelet service\n[dryrun] Would unmount mounted directories in \
             \"{KUBELET_DIR}\"\n[dryrun] Would remove Kubernetes-managed containers\n[dryrun] Would \
             delete contents of directories: [{}]\n[dryrun] Would delete files: [{}]\n",
            dirs.join(" "),
            FILES.join(" ")
        ));
    }
    let mut script = Script::default()
        .print("[reset] Stopping the kubelet service\n")
        .print(&format!("[reset] Unmounting mounted directories in \"{KUBELET_DIR}\"\n"));
    let mut effects = vec![Effect::Stop(Unit::Kubelet)];
    match preflight::runtime_error(parsed, ctx) {
        None => effects.push(Effect::ResetNode),
        Some(reason) => {
            let text = format!("[reset] Failed to remove containers: {reason}");
            script = script.eprint(warning("cleanupnode.go:105", &text, ctx));
        }
    }
    effects.extend(dirs.iter().flat_map(|dir| remove_contents(dir, ctx)));
    effects.extend(FILES.map(|path| Effect::Remove(path.to_owned())));
    let script = script
        .sleep(Duration::from_millis(500))
        .print(&format!("[reset] Deleting contents of directories: [{}]\n", dirs.join(" ")))
        .print(&format!("[reset] Deleting files: [{}]\n", FILES.join(" ")));
    ToolResult { effects, ..script.finish() }
}
