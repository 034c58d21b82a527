//! Static pod upgrade of one control plane component.
//!
//! Models cmd/kubeadm/app/phases/upgrade/staticpods.go: certificates are renewed, the manifest is
//! generated from the ClusterConfiguration, and the kubelet restarts the pod.

use super::{TMP_DIR, state};
use crate::kubeadm::dependency_tags;
use crate::tools::kubeadm::certs::renewal_effect;
use crate::tools::kubeadm::{
    Effect, KubeadmArgs, MachineContext, Script, ToolResult, get_object, settings,
};
use crate::{MANIFESTS, MachineInfo, etcd};
use orrery_api::{Resource, quote};
use orrery_sim::{Printout, declined};
use orrery_userland::files::Entry;

/// The components in upgrade order, each with its certificates.
pub(super) const ALL: [(&str, &[&str]); 4] = [
    ("etcd", &["etcd-server", "etcd-peer", "etcd-healthcheck-client"]),
    (
        "kube-apiserver",
        &["apiserver", "apiserver-kubelet-client", "front-proxy-client", "apiserver-etcd-client"],
    ),
    ("kube-controller-manager", &["controller-manager.conf"]),
    ("kube-scheduler", &["scheduler.conf"]),
];

/// Returns a component's image tag for a Kubernetes version.
fn image_tag(name: &str, version: &str) -> String {
    if name == "etcd" { dependency_tags(version)[0].to_owned() } else { format!("v{version}") }
}

/// Returns a component's current manifest and its manifest for `version`.
pub(super) fn manifests(
    name: &str,
    version: &str,
    info: &MachineInfo,
    ctx: &MachineContext<'_>,
) -> Option<(String, String)> {
    let old = ctx.read(&format!("{MANIFESTS}/{name}.yaml"))?.to_string();
    let all = crate::manifests(&MachineInfo { version: version.into(), ..info.clone() });
    all.into_iter().find(|it| it.0 == name).map(|(_, new)| (old, new))
}

/// Replaces a component's manifest, and waits until its pod runs the new image.
pub(super) fn upgrade(
    name: &str,
    (version, stamp): (&str, &str),
    parsed: &KubeadmArgs<'_>,
    ctx: &MachineContext<'_>,
) -> Result<ToolResult, Printout> {
    let path = format!("{MANIFESTS}/{name}.yaml");
    let info = settings::of_cluster(parsed, ctx);
    let Some((old, new)) = manifests(name, version, &info, ctx) else {
        return Err(format!(
            "error execution phase control-plane: couldn't complete the static pod upgrade: open {path}: \
             no such file or directory"
        ).into());
    };
    let script = Script::default()
        .print(&format!("[upgrade/staticpods] Preparing for {} upgrade\n", quote(name)));
    if old == new {
        let notice = format!(
            "[upgrade/staticpods] Current and new manifests of {name} are equal, skipping upgrade\n"
        );
        return Ok(script.print(&notice).finish());
    }
    let names =
        ALL.iter().find(|(component, _)| *component == name).map_or(&[][..], |(_, names)| names);
    let names = if parsed.is_off("certificate-renewal") { &[] } else { names };
    let mut effects: Vec<Effect> =
        names.iter().filter_map(|name| renewal_effect(name, &info, ctx)).collect();
    let backup = format!("{TMP_DIR}/kubeadm-backup-manifests-{stamp}/{name}.yaml");
    effects.push(Effect::Put(backup.as_str().into(), Entry::text(old).with_mode(0o600)));
    let script = if name == "etcd" { script.run(&backup_etcd(stamp)) } else { script };
    effects.push(Effect::Write(path.clone(), new.into()));
    let renewing =
        names.iter().map(|it| format!("[upgrade/staticpods] Renewing {it} certificate\n"));
    let script = script.print(&renewing.collect::<String>()).print(&format!(
        "[upgrade/staticpods] Moving new manifest to {} and backing up old manifest to \
             {}\n[upgrade/staticpods] Waiting for the kubelet to restart the \
             component\n[upgrade/staticpods] This can take up to 5m0s\n",
        quote(&path),
        quote(&backup)
    ));
    let script = wait_for_component(script, name, version).print(&format!(
        "[apiclient] Found {} Pods for label selector component={name}\n[upgrade/staticpods] \
             Component {} upgraded successfully!\n",
        state::components(name, ctx).len().max(1),
        quote(name)
    ));
    let script = match name {
        "etcd" => script.print("[upgrade/etcd] Waiting for etcd to become available\n"),
        _ => script,
    };
    Ok(ToolResult { effects, ..script.finish() })
}

/// Appends a wait of up to five minutes until a component runs the image for `version`.
pub(crate) fn wait_for_component(script: Script, name: &str, version: &str) -> Script {
    let failure = Script::default().fail(declined!(
        "error execution phase control-plane: {name} did not start within 5m0s; the rollback to the \
         old manifest is not simulated"
    ));
    let tag = crate::tools::kubeadm::shell_quote(version);
    script.wait_for(
        &format!("kubeadm upgrade apply phase is-ready {name} {tag}"),
        ("1", 300),
        failure,
    )
}

/// Returns the commands with which kubeadm backs up the etcd data directory.
fn backup_etcd(stamp: &str) -> String {
    let dir = format!("{TMP_DIR}/kubeadm-backup-etcd-{stamp}");
    format!("mkdir -p {dir} && cp -r {} {dir}", etcd::DATA_DIR)
}

/// Returns whether a component's pod is running with the image for `version`.
pub(super) fn is_ready(name: &str, version: &str, ctx: &MachineContext<'_>) -> bool {
    let pod = get_object(Resource::PODS, "kube-system", &format!("{name}-{}", ctx.hostname), ctx);
    let Some(pod) = pod else { return false };
    let containers = pod.at_path(&["spec", "containers"]).items();
    let image = containers.first().map(|it| it.at("image").text().to_owned()).unwrap_or_default();
    state::tag(&image) == image_tag(name, version)
        && pod.at_path(&["status", "phase"]).text() == "Running"
}
