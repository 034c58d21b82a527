//! `kubeadm join --control-plane`: adds a machine to the cluster as another master.
//!
//! Models cmd/kubeadm/app/cmd/phases/join and phases/copycerts. The CAs come from a Secret that
//! requires the certificate key. Departure: only a former master can join as a master, and the
//! Secret holds random bytes of the right length, seeded by the key.

use super::certs;
use super::join::HEALTH;
use super::preflight::{self, Check};
use super::script::{ADMIN, Script};
use super::upgrade::running;
use super::{Arguments, Deed, Look, Outcome, cluster_configuration, configured_version, object};
use crate::kubeadm::created;
use crate::tools::Unit;
use crate::{About, MANIFESTS};
use orrery_api::bootstrap::{Terms, Token};
use orrery_api::{Resource, base64, quote};
use orrery_sim::Duration;

const SECRET: &str = "kubeadm-certs";
const PKI: &str = "/etc/kubernetes/pki";
/// The CA and service account files that all masters share.
const SHARED: [&str; 8] = [
    "ca.crt",
    "ca.key",
    "etcd/ca.crt",
    "etcd/ca.key",
    "front-proxy-ca.crt",
    "front-proxy-ca.key",
    "sa.key",
    "sa.pub",
];
const CHECKS: [Check; 7] = [
    Check::Free("6443"),
    Check::Free("10259"),
    Check::Free("10257"),
    Check::NoFile("/etc/kubernetes/manifests/kube-apiserver.yaml"),
    Check::Free("2379"),
    Check::Free("2380"),
    Check::Empty("/var/lib/etcd"),
];
const BEGINS: &str = include_str!("join-master.txt");
const ENDS: &str = include_str!("join-master-ends.txt");
const NOT_READY: &str = "\nOne or more conditions for hosting a new control plane instance is not \
    satisfied.\n\n$WHY\n\nPlease ensure that:\n* The cluster has a stable controlPlaneEndpoint \
    address.\n* The certificates that must be shared among control plane instances are provided.\n\n";

/// Returns the fake ciphertext of a shared file in the kubeadm-certs Secret, in base64.
fn sealed(name: &str, key: &str, look: &Look<'_>) -> String {
    let mut luck = look.luck.split(&format!("{name} sealed with {key}"));
    let len = look.read(&format!("{PKI}/{name}")).map_or(1_100, |text| text.len()) / 3 * 3;
    let bytes: Vec<u8> = (0..len).map(|_| luck.below(256) as u8).collect();
    base64::encode(&bytes)
}

/// Returns the start of the first file's ciphertext, which verifies a certificate key.
fn proof(key: &str, look: &Look<'_>) -> String {
    sealed(SHARED[0], key, look).chars().take(64).collect()
}

/// Runs `kubeadm init phase upload-certs --upload-certs`.
pub fn upload(given: &Arguments<'_>, look: &Look<'_>) -> Outcome {
    let head = Script::default();
    if !given.has("upload-certs") {
        return head.say("[upload-certs] Skipping phase. Please see --upload-certs\n").outcome();
    }
    let (random, mut luck) = certs::random_key(look);
    let key = given.text("certificate-key").unwrap_or(&random);
    let terms = Terms {
        description: "Proxy for managing TTL for the kubeadm-certs secret".to_owned(),
        expires: Some(look.now + Duration::from_secs(2 * 3600)),
        usages: Vec::new(),
        groups: Vec::new(),
    };
    let data =
        SHARED.map(|name| format!("  {}: {}\n", name.replace('/', "-"), sealed(name, key, look)));
    let secret = format!(
        "apiVersion: v1\nkind: Secret\nmetadata:\n  name: {SECRET}\n  namespace: kube-system\ntype: \
         Opaque\ndata:\n{}",
        data.concat()
    );
    let is_there = object(Resource::SECRETS, "kube-system", SECRET, look).is_some();
    head.say(&format!(
        "[upload-certs] Storing the certificates in Secret \"{SECRET}\" in the \"kube-system\" \
         Namespace\n"
    ))
    .manifest(ADMIN, "create", &Token::random(&mut luck).manifest(&terms))
    .manifest(ADMIN, if is_there { "replace" } else { "create" }, &secret)
    .say(&format!("[upload-certs] Using certificate key:\n{key}\n"))
    .outcome()
}

/// Runs the control plane preflight checks, after discovery has succeeded.
///
/// # Errors
///
/// Fails if the cluster has no `controlPlaneEndpoint`, `--certificate-key` is missing, or the
/// machine was never a master.
pub fn check(given: &Arguments<'_>, look: &Look<'_>) -> Result<Outcome, String> {
    let failed = |why: &str| format!("error execution phase preflight: {why}");
    let not_ready = |why: &str| failed(&NOT_READY.replace("$WHY", why));
    if !cluster_configuration(look).contains("controlPlaneEndpoint: ") {
        return Err(not_ready(
            "unable to add a new control plane instance to a cluster that doesn't have a stable \
             controlPlaneEndpoint address",
        ));
    }
    let has_authorities = look.files.entry(&format!("{PKI}/ca.key")).is_ok();
    let Some(key) = given.text("certificate-key") else {
        return match has_authorities {
            true => Err(failed("only --certificate-key is simulated")),
            false => Err(not_ready(&format!(
                "[failure loading certificate for CA: couldn't load the certificate file {PKI}/ca.crt: \
                 open {PKI}/ca.crt: no such file or directory]"
            ))),
        };
    };
    if look.about.master.is_none() {
        return Err(failed("only a machine that has been a master can become one again here"));
    }
    let script = Script::default().say(
        "[preflight] Running pre-flight checks before initializing the new control plane instance\n",
    );
    let found = preflight::run(&CHECKS, &given.all("ignore-preflight-errors"), look);
    let script = match script.checked(found, preflight::FAILED) {
        Ok(script) => script.say(&preflight::pulling("preflight")).rest(Duration::from_secs(2)),
        Err(outcome) => return Ok(outcome),
    };
    let download = |why: &str| {
        let why = format!(
            "error execution phase control-plane-prepare/download-certs: error downloading certs: {why}"
        );
        script
            .clone()
            .say(&format!(
                "[download-certs] Downloading the certificates in Secret \"{SECRET}\" in the \
             \"kube-system\" Namespace\n"
            ))
            .fail(&why)
            .outcome()
    };
    let Some(secret) = object(Resource::SECRETS, "kube-system", SECRET, look) else {
        return Ok(download(&format!(
            "error downloading the secret: Secret {} was not found in the \"kube-system\" Namespace. \
             This Secret might have expired. Please, run `kubeadm init phase upload-certs \
             --upload-certs` on a control plane to generate a new one",
            quote(SECRET)
        )));
    };
    if !secret.at_path(&["data", SHARED[0]]).text().starts_with(&proof(key, look)) {
        return Ok(download(
            "error decoding secret data with provided key: cipher: message authentication failed",
        ));
    }
    Ok(script.outcome())
}

/// Returns the writes for either the static pod manifests or all other master files. The manifests
/// are written only after the etcd member has been added.
fn files(look: &Look<'_>, are_manifests: bool) -> Vec<Deed> {
    let version = configured_version(&cluster_configuration(look)).into();
    let about = About { version, has_joined: true, ..look.about.clone() };
    let all = created(&about, look.now).into_iter();
    let chosen = all.filter(|(path, _)| path.starts_with(MANIFESTS) == are_manifests);
    chosen.map(|(path, entry)| Deed::Put(path, entry)).collect()
}

fn filled(text: &str, look: &Look<'_>) -> String {
    let server = look.about.server.trim_start_matches("https://");
    let endpoint = server.rsplit_once(':').map_or(server, |(host, _)| host);
    text.replace("$NAME", look.hostname).replace("$IP", look.ip).replace("$ENDPOINT", endpoint)
}

/// Writes the certificates and other files, and adds the etcd member.
pub fn prepare(look: &Look<'_>) -> Outcome {
    let others = look.about.masters.iter().filter(|(_, ip)| ip != look.ip);
    let others: Vec<String> = others.map(|(_, ip)| format!("https://{ip}:2379")).collect();
    let folder = format!("{PKI}/etcd");
    let add = format!(
        "etcdctl --endpoints={} --cacert={folder}/ca.crt --cert={folder}/server.crt \
         --key={folder}/server.key member add {} --peer-urls=https://{}:2380 >/dev/null || exit 1",
        others.join(","),
        look.hostname,
        look.ip
    );
    let script = Script::default().say(&filled(BEGINS, look)).run(&add).say(
        "[etcd] Announced new etcd member joining to the existing etcd cluster\n[etcd] Creating static \
         Pod manifest for \"etcd\"\n[etcd] Waiting for the new etcd member to join the cluster. This \
         can take up to 40s\n",
    );
    Outcome { deeds: files(look, false), ..script.outcome() }
}

/// Writes the manifests and restarts the kubelet, which starts the control plane.
pub fn start(look: &Look<'_>) -> Outcome {
    let mut deeds = files(look, true);
    deeds.extend([Deed::Stop(Unit::Kubelet), Deed::Start(Unit::Kubelet)]);
    let version = configured_version(&cluster_configuration(look));
    let script = Script::default()
        .say(HEALTH)
        .rest(Duration::from_secs(1))
        .say("[kubelet-check] The kubelet is healthy after 1.005040974s\n")
        .say("[kubelet-start] Waiting for the kubelet to perform the TLS Bootstrap\n")
        .run(&running("kube-apiserver", &version))
        .say(&filled(ENDS, look));
    Outcome { deeds, ..script.outcome() }
}
