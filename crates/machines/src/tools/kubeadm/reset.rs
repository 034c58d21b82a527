//! `kubeadm reset`: reverts `kubeadm init` or `kubeadm join` on a machine.
//!
//! Models cmd/kubeadm/app/cmd/reset.go and its phases. The Node object, the CNI configuration and
//! the packet filter rules remain.

use super::preflight;
use super::script::{ADMIN, Script};
use super::{Arguments, Deed, Look, Outcome, is_answered, reading, unanswered, unknown, warning};
use crate::MANIFESTS;
use crate::tools::Unit;
use orrery_sim::Duration;

const FLAGS: [&str; 7] = [
    "cert-dir=",
    "cleanup-tmp-dir",
    "config=",
    "cri-socket=",
    "force|f",
    "ignore-preflight-errors=",
    "skip-phases=",
];
const STORE: &str = "/var/lib/etcd";
const KUBELET: &str = "/var/lib/kubelet";
const PKI: &str = "/etc/kubernetes/pki";
const TEMPORARY: &str = "/etc/kubernetes/tmp";
const FILES: [&str; 6] = [
    "/etc/kubernetes/admin.conf",
    "/etc/kubernetes/super-admin.conf",
    "/etc/kubernetes/kubelet.conf",
    "/etc/kubernetes/bootstrap-kubelet.conf",
    "/etc/kubernetes/controller-manager.conf",
    "/etc/kubernetes/scheduler.conf",
];
const FAREWELL: &str = "\nThe reset process does not perform cleanup of CNI plugin \
    configuration,\nnetwork filtering rules and kubeconfig files.\n\nFor information on how to perform \
    this cleanup manually, please see:\n    \
    https://k8s.io/docs/reference/setup-tools/kubeadm/kubeadm-reset/\n\n";

/// Runs `kubeadm reset [-f]`.
pub fn run(args: &[&str], look: &Look<'_>) -> Result<Outcome, String> {
    let (phase, args) = match args {
        ["phase", name, rest @ ..] => (Some(name), rest),
        ["phase"] => return Err(unknown(None, "kubeadm reset phase")),
        _ => (None, args),
    };
    let given = Arguments::read(args, &FLAGS)?;
    if given.has("dry-run") {
        return Err("--dry-run is not simulated".to_owned());
    }
    match phase.copied() {
        None => {
            let phase = |name| [&["reset", "phase", name][..], args].concat();
            let script = confirm(Script::default().say(&known(look)), &given, look);
            let script = script.go_on(&phase("remove-etcd-member")).go_on(&phase("cleanup-node"));
            Ok(script.say(FAREWELL).outcome())
        }
        Some("preflight") => Ok(confirm(Script::default(), &given, look).outcome()),
        Some("remove-etcd-member") => Ok(leave_store(look)),
        Some("cleanup-node") => Ok(clean(&given, look)),
        Some(other) => Err(unknown(Some(&other), "kubeadm reset phase")),
    }
}

/// Returns the notice about reading kubeadm-config, or nothing if admin.conf is missing.
fn known(look: &Look<'_>) -> String {
    match look.files.entry(ADMIN) {
        Ok(_) => reading("reset"),
        Err(_) => String::new(),
    }
}

/// Appends a confirmation prompt for `action`; the script fails unless the user enters yes.
pub fn ask(script: Script, action: &str) -> Script {
    let why = "error execution phase preflight: won't proceed; the user didn't answer (Y|y) in order to \
               continue";
    let asked = script.say(&format!("[{action}] Are you sure you want to proceed? [y/N]: "));
    asked
        .run("read -r answer\ncase $answer in\n[yY]|[yY][eE][sS]) ;;\n*)")
        .fail(why)
        .run(";;\nesac")
}

fn confirm(script: Script, given: &Arguments<'_>, look: &Look<'_>) -> Script {
    let mut script = script;
    if look.files.entry(ADMIN).is_ok() && !is_answered(look) {
        let path = "/api/v1/namespaces/kube-system/configmaps/kubeadm-config?timeout=10s";
        let why = format!(
            "[reset] Unable to fetch the kubeadm-config ConfigMap from cluster: failed to get config \
             map: {}",
            unanswered(path, look)
        );
        script = script.complain(&warning("reset.go:141", &why, look));
    }
    if !given.has("force") {
        let text = "[reset] WARNING: Changes made to this host by 'kubeadm init' or 'kubeadm join' will \
                    be reverted.";
        script = ask(script.complain(&warning("preflight.go:55", text, look)), "reset");
    }
    script.say("[preflight] Running pre-flight checks\n")
}

/// Returns the effects that delete the contents of `dir`.
fn emptied(folder: &str, look: &Look<'_>) -> Vec<Deed> {
    let all = look.files.list(folder).unwrap_or_default().into_iter();
    all.map(|(name, _)| Deed::Remove(format!("{folder}/{name}"))).collect()
}

/// Removes this master's etcd member from the cluster, and deletes its data.
fn leave_store(look: &Look<'_>) -> Outcome {
    let is_known = look.files.entry(ADMIN).is_ok() && is_answered(look);
    let mut script = Script::default();
    if !is_known {
        let text = "[reset] No kubeadm config, using etcd pod spec to get data directory";
        script = script.complain(&warning("removeetcdmember.go:105", text, look));
    } else if look.about.masters.len() > 1 && look.about.master.is_some() {
        let flags = format!(
            "--cacert={PKI}/etcd/ca.crt --cert={PKI}/etcd/server.crt --key={PKI}/etcd/server.key"
        );
        script = script.run(&format!(
            "id=$(etcdctl {flags} member list | grep ', {}, ' | cut -d, -f1)\n[ -z \"$id\" ] || \
             etcdctl {flags} member remove $id >/dev/null",
            look.hostname
        ));
    }
    let said = format!("[reset] Deleted contents of the etcd data directory: {STORE}\n");
    Outcome { deeds: emptied(STORE, look), ..script.say(&said).outcome() }
}

/// Stops the kubelet, removes its containers and deletes the node's Kubernetes files.
fn clean(given: &Arguments<'_>, look: &Look<'_>) -> Outcome {
    let mut folders = vec![MANIFESTS, KUBELET, given.text("cert-dir").unwrap_or(PKI)];
    folders.extend(given.has("cleanup-tmp-dir").then_some(TEMPORARY));
    let mut script = Script::default()
        .say("[reset] Stopping the kubelet service\n")
        .say(&format!("[reset] Unmounting mounted directories in \"{KUBELET}\"\n"));
    let mut deeds = vec![Deed::Stop(Unit::Kubelet)];
    match preflight::no_runtime(look) {
        None => deeds.push(Deed::Clear),
        Some(why) => {
            let text = format!("[reset] Failed to remove containers: {why}");
            script = script.complain(&warning("cleanupnode.go:105", &text, look));
        }
    }
    deeds.extend(folders.iter().flat_map(|folder| emptied(folder, look)));
    deeds.extend(FILES.map(|path| Deed::Remove(path.to_owned())));
    let script = script
        .rest(Duration::from_millis(500))
        .say(&format!("[reset] Deleting contents of directories: [{}]\n", folders.join(" ")))
        .say(&format!("[reset] Deleting files: [{}]\n", FILES.join(" ")));
    Outcome { deeds, ..script.outcome() }
}
