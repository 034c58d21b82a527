//! Static pod upgrade of one control plane component.
//!
//! Models cmd/kubeadm/app/phases/upgrade/staticpods.go: certificates are renewed, the manifest is
//! replaced, and the kubelet restarts the pod.

use super::{TEMPORARY, state};
use crate::kubeadm::companions;
use crate::tools::kubeadm::certs::renewed;
use crate::tools::kubeadm::{Deed, Look, Outcome, Script, object};
use crate::{MANIFESTS, etcd};
use orrery_api::{Resource, quote};
use orrery_programs::files::Entry;

/// The components in upgrade order, each with its certificates.
pub const ALL: [(&str, &[&str]); 4] = [
    ("etcd", &["etcd-server", "etcd-peer", "etcd-healthcheck-client"]),
    (
        "kube-apiserver",
        &["apiserver", "apiserver-kubelet-client", "front-proxy-client", "apiserver-etcd-client"],
    ),
    ("kube-controller-manager", &["controller-manager.conf"]),
    ("kube-scheduler", &["scheduler.conf"]),
];

/// Returns a component's image tag for a Kubernetes version.
fn tag_in(name: &str, version: &str) -> String {
    if name == "etcd" { companions(version)[0].to_owned() } else { format!("v{version}") }
}

/// Returns a component's current manifest and its manifest for `version`.
pub fn manifests(name: &str, version: &str, look: &Look<'_>) -> Option<(String, String)> {
    let old = look.read(&format!("{MANIFESTS}/{name}.yaml"))?.to_string();
    let tag = tag_in(name, version);
    let line = |line: &str| match line.trim_start().starts_with("image: ") {
        true => match line.rsplit_once(':') {
            Some((image, _)) if image.contains('/') => format!("{image}:{tag}\n"),
            _ => format!("{line}\n"),
        },
        false => format!("{line}\n"),
    };
    let new = old.lines().map(line).collect();
    Some((old, new))
}

/// Replaces a component's manifest, and waits until its pod runs the new image.
pub fn upgrade(name: &str, version: &str, stamp: &str, look: &Look<'_>) -> Result<Outcome, String> {
    let path = format!("{MANIFESTS}/{name}.yaml");
    let Some((old, new)) = manifests(name, version, look) else {
        return Err(format!(
            "error execution phase control-plane: couldn't complete the static pod upgrade: open {path}: \
             no such file or directory"
        ));
    };
    let script = Script::default()
        .say(&format!("[upgrade/staticpods] Preparing for {} upgrade\n", quote(name)));
    if old == new {
        let same = format!(
            "[upgrade/staticpods] Current and new manifests of {name} are equal, skipping upgrade\n"
        );
        return Ok(script.say(&same).outcome());
    }
    let names = ALL.iter().find(|(known, _)| *known == name).map_or(&[][..], |(_, names)| names);
    let mut deeds: Vec<Deed> = names.iter().filter_map(|name| renewed(name, look)).collect();
    let backup = format!("{TEMPORARY}/kubeadm-backup-manifests-{stamp}/{name}.yaml");
    deeds.push(Deed::Put(backup.as_str().into(), Entry::text(old).with_mode(0o600)));
    if name == "etcd" {
        deeds.extend(store(stamp));
    }
    deeds.push(Deed::Write(path.clone(), new.into()));
    let renewing =
        names.iter().map(|it| format!("[upgrade/staticpods] Renewing {it} certificate\n"));
    let wait = running(name, version);
    let script = script
        .say(&renewing.collect::<String>())
        .say(&format!(
            "[upgrade/staticpods] Moving new manifest to {} and backing up old manifest to \
             {}\n[upgrade/staticpods] Waiting for the kubelet to restart the \
             component\n[upgrade/staticpods] This can take up to 5m0s\n",
            quote(&path),
            quote(&backup)
        ))
        .run(&wait)
        .say(&format!(
            "[apiclient] Found {} Pods for label selector component={name}\n[upgrade/staticpods] \
             Component {} upgraded successfully!\n",
            state::components(name, look).len().max(1),
            quote(name)
        ));
    let script = match name {
        "etcd" => script.say("[upgrade/etcd] Waiting for etcd to become available\n"),
        _ => script,
    };
    Ok(Outcome { deeds, ..script.outcome() })
}

/// Returns a shell loop that waits until a component runs the image for `version`.
pub fn running(name: &str, version: &str) -> String {
    format!("until kubeadm upgrade apply phase is-ready {name} v{version}; do sleep 1; done")
}

/// Returns the effects that write kubeadm's backup of the etcd data directory.
fn store(stamp: &str) -> [Deed; 3] {
    let [database, log] = etcd::files(0);
    // etcd preallocates the next WAL segment.
    let next = ("member/wal/0.tmp", log.1.clone());
    let folder = format!("{TEMPORARY}/kubeadm-backup-etcd-{stamp}/etcd");
    [database, next, log].map(|(name, entry)| Deed::Put(format!("{folder}/{name}").into(), entry))
}

/// Returns whether a component's pod is running with the image for `version`.
pub fn is_ready(name: &str, version: &str, look: &Look<'_>) -> bool {
    let pod = object(Resource::PODS, "kube-system", &format!("{name}-{}", look.hostname), look);
    let Some(pod) = pod else { return false };
    let containers = pod.at_path(&["spec", "containers"]).items();
    let image = containers.first().map(|it| it.at("image").text().to_owned()).unwrap_or_default();
    state::tag(&image) == tag_in(name, version)
        && pod.at_path(&["status", "phase"]).text() == "Running"
}
