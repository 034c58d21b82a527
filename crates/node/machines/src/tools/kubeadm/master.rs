//! `kubeadm join --control-plane`: adds a machine to the cluster as another master.
//!
//! Models cmd/kubeadm/app/cmd/phases/join and phases/copycerts. The CAs come from a Secret that
//! requires the certificate key. Departure: only a former master can join as a master, and the
//! Secret holds random bytes of the right length, seeded by the key.

use super::certs;
use super::join::WAITING_FOR_KUBELET;
use super::phase::server_names;
use super::preflight::{self, Check};
use super::script::{ADMIN_CONF, Script};
use super::upgrade::wait_for_component;
use super::{
    Effect, KubeadmArgs, MachineContext, ToolResult, cluster_configuration, get_object, settings,
};
use crate::kubeadm::{manifests_among, master_files};
use crate::tools::Unit;
use crate::{MANIFESTS, MachineInfo};
use orrery_api::bootstrap::{Terms, Token};
use orrery_api::{Resource, Str, base64, quote};
use orrery_sim::{Duration, Printout};
use orrery_userland::files::Entry;

/// The time for which kubeadm retries an etcd member. Models EtcdAPICallTimeout.
const CHECK_ETCD_TIMEOUT: Duration = Duration::from_secs(120);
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
    Check::PortOpen("6443"),
    Check::PortOpen("10259"),
    Check::PortOpen("10257"),
    Check::FileAvailable("/etc/kubernetes/manifests/kube-apiserver.yaml"),
    Check::PortOpen("2379"),
    Check::PortOpen("2380"),
    Check::DirAvailable("/var/lib/etcd"),
];
const OPENING_OUTPUT: &str = include_str!("join-master.txt");
const CLOSING_OUTPUT: &str = include_str!("join-master-ends.txt");
const NOT_READY: &str = "\nOne or more conditions for hosting a new control plane instance is not \
    satisfied.\n\n$WHY\n\nPlease ensure that:\n* The cluster has a stable controlPlaneEndpoint \
    address.\n* The certificates that must be shared among control plane instances are provided.\n\n";

/// Returns the fake ciphertext of a shared file in the kubeadm-certs Secret, in base64.
fn ciphertext(name: &str, key: &str, ctx: &MachineContext<'_>) -> String {
    let mut rng = ctx.rng.split(&format!("{name} sealed with {key}"));
    let len = ctx.read(&format!("{PKI}/{name}")).map_or(1_100, |text| text.len()) / 3 * 3;
    let bytes: Vec<u8> = (0..len).map(|_| rng.below(256) as u8).collect();
    base64::encode(&bytes)
}

/// Returns the start of the first file's ciphertext, which verifies a certificate key.
fn ciphertext_prefix(key: &str, ctx: &MachineContext<'_>) -> String {
    ciphertext(SHARED[0], key, ctx).chars().take(64).collect()
}

/// Runs `kubeadm init phase upload-certs --upload-certs`.
pub(super) fn upload(parsed: &KubeadmArgs<'_>, ctx: &MachineContext<'_>) -> ToolResult {
    let script = Script::default();
    if !parsed.has("upload-certs") {
        return script.print("[upload-certs] Skipping phase. Please see --upload-certs\n").finish();
    }
    let (random, mut rng) = certs::random_key(ctx);
    let key = parsed.value("certificate-key").unwrap_or(&random);
    let options = Terms {
        description: "Proxy for managing TTL for the kubeadm-certs secret".to_owned(),
        expires: Some(ctx.now + Duration::from_secs(2 * 3600)),
        usages: Vec::new(),
        groups: Vec::new(),
    };
    let data = SHARED
        .map(|name| format!("  {}: {}\n", name.replace('/', "-"), ciphertext(name, key, ctx)));
    let secret = format!(
        "apiVersion: v1\nkind: Secret\nmetadata:\n  name: {SECRET}\n  namespace: kube-system\ntype: \
         Opaque\ndata:\n{}",
        data.concat()
    );
    let exists = get_object(Resource::SECRETS, "kube-system", SECRET, ctx).is_some();
    let mut script = script.print(&format!(
        "[upload-certs] Storing the certificates in Secret \"{SECRET}\" in the \"kube-system\" \
         Namespace\n"
    ));
    if !parsed.has("dry-run") {
        script = script
            .manifest(ADMIN_CONF, "create", &Token::random(&mut rng).manifest(&options))
            .manifest(ADMIN_CONF, if exists { "replace" } else { "create" }, &secret);
    }
    if !parsed.has("skip-certificate-key-print") {
        script = script.print(&format!("[upload-certs] Using certificate key:\n{key}\n"));
    }
    script.finish()
}

/// Runs the control plane preflight checks, after discovery has succeeded.
///
/// # Errors
///
/// Fails if the cluster has no `controlPlaneEndpoint`, `--certificate-key` is missing, or the
/// machine was never a master.
pub(super) fn check(
    parsed: &KubeadmArgs<'_>,
    ctx: &MachineContext<'_>,
) -> Result<ToolResult, Printout> {
    let failed = |reason: &str| format!("error execution phase preflight: {reason}");
    let not_ready = |reason: &str| failed(&NOT_READY.replace("$WHY", reason));
    if !cluster_configuration(ctx).contains("controlPlaneEndpoint: ") {
        return Err(not_ready(
            "unable to add a new control plane instance to a cluster that doesn't have a stable \
             controlPlaneEndpoint address",
        )
        .into());
    }
    let has_authorities = ctx.files.entry(&format!("{PKI}/ca.key")).is_ok();
    let Some(key) = parsed.value("certificate-key") else {
        return match has_authorities {
            true => Err(Printout::declined(failed("only --certificate-key is simulated"))),
            false => Err(not_ready(&format!(
                "[failure loading certificate for CA: couldn't load the certificate file {PKI}/ca.crt: \
                 open {PKI}/ca.crt: no such file or directory]"
            )).into()),
        };
    };
    if ctx.info.master_index.is_none() {
        return Err(
            failed("only a machine that has been a master can become one again here").into()
        );
    }
    let script = Script::default().print(
        "[preflight] Running pre-flight checks before initializing the new control plane instance\n",
    );
    let found = preflight::run(&CHECKS, parsed, ctx);
    let script = match script.after_checks(found, preflight::FAILED) {
        Ok(script) => script
            .print(&preflight::pulling_images_notice("preflight"))
            .sleep(Duration::from_secs(2)),
        Err(result) => return Ok(result),
    };
    let download_failure = |reason: &str| {
        let reason = format!(
            "error execution phase control-plane-prepare/download-certs: error downloading certs: {reason}"
        );
        script
            .clone()
            .print(&format!(
                "[download-certs] Downloading the certificates in Secret \"{SECRET}\" in the \
             \"kube-system\" Namespace\n"
            ))
            .fail(&reason)
            .finish()
    };
    let Some(secret) = get_object(Resource::SECRETS, "kube-system", SECRET, ctx) else {
        return Ok(download_failure(&format!(
            "error downloading the secret: Secret {} was not found in the \"kube-system\" Namespace. \
             This Secret might have expired. Please, run `kubeadm init phase upload-certs \
             --upload-certs` on a control plane to generate a new one",
            quote(SECRET)
        )));
    };
    if !secret.at_path(&["data", SHARED[0]]).text().starts_with(&ciphertext_prefix(key, ctx)) {
        return Ok(download_failure(
            "error decoding secret data with provided key: cipher: message authentication failed",
        ));
    }
    Ok(script.finish())
}

/// Returns the peer URL of the machine's etcd member.
fn peer_url(ctx: &MachineContext<'_>) -> String {
    format!("https://{}:2380", ctx.ip)
}

/// Returns the writes of the static pod manifests, with the members that etcd lists by now.
fn write_manifests(info: &MachineInfo, ctx: &MachineContext<'_>) -> Vec<Effect> {
    let member = |(name, url): (Str, Str)| {
        let name = if url == *peer_url(ctx) { ctx.hostname } else { name.as_str() };
        format!("{name}={url}")
    };
    let members: Vec<String> = (ctx.etcd_members)().into_iter().map(member).collect();
    let write = |(name, text): (&str, String)| {
        let entry = Entry { modified: ctx.now, ..Entry::text(text).with_mode(0o600) };
        Effect::Put(format!("{MANIFESTS}/{name}.yaml").into(), entry)
    };
    manifests_among(info, &members).into_iter().map(write).collect()
}

fn render_output(text: &str, info: &MachineInfo) -> String {
    text.replace("$NAME", &info.name)
        .replace("$IP", &info.ip)
        .replace("$SANS\n", &server_names(info))
}

/// Writes the certificates and other files, and adds the etcd member.
pub(super) fn prepare(parsed: &KubeadmArgs<'_>, ctx: &MachineContext<'_>) -> ToolResult {
    let info = &settings::of_cluster(parsed, ctx);
    let others = ctx.info.masters.iter().filter(|(_, ip)| ip != ctx.ip);
    let others: Vec<String> = others.map(|(_, ip)| format!("https://{ip}:2379")).collect();
    let dir = format!("{PKI}/etcd");
    let add = format!(
        "etcdctl --endpoints={} --cacert={dir}/ca.crt --cert={dir}/server.crt \
         --key={dir}/server.key member add {} --peer-urls=https://{}:2380 >/dev/null || exit 1",
        others.join(","),
        ctx.hostname,
        ctx.ip
    );
    let script = Script::default().print(&render_output(OPENING_OUTPUT, info));
    let script = match (ctx.etcd_members)().iter().any(|(_, url)| *url == *peer_url(ctx)) {
        // check-etcd waits in vain for the machine's dead member, which then is not added again.
        true => script.sleep(CHECK_ETCD_TIMEOUT),
        false => script.run(&add),
    };
    let script = script.print(
        "[etcd] Announced new etcd member joining to the existing etcd cluster\n[etcd] Creating static \
         Pod manifest for \"etcd\"\n[etcd] Waiting for the new etcd member to join the cluster. This \
         can take up to 40s\n",
    );
    // The manifests are written only after the member has been added.
    let files = master_files(info, ctx.now).into_iter();
    let files = files.filter(|(path, _)| !path.starts_with(MANIFESTS));
    let effects = files.map(|(path, entry)| Effect::Put(path, entry)).collect();
    ToolResult { effects, ..script.finish() }
}

/// Writes the manifests and restarts the kubelet, which starts the control plane.
pub(super) fn start(parsed: &KubeadmArgs<'_>, ctx: &MachineContext<'_>) -> ToolResult {
    let info = &settings::of_cluster(parsed, ctx);
    let mut effects = write_manifests(info, ctx);
    effects.extend([Effect::Stop(Unit::Kubelet), Effect::Start(Unit::Kubelet)]);
    let script = Script::default()
        .print(WAITING_FOR_KUBELET)
        .sleep(Duration::from_millis(995))
        .kubeadm(&["init", "phase", "is-kubelet-healthy"])
        .print("[kubelet-check] The kubelet is healthy after 1.005040974s\n")
        .print("[kubelet-start] Waiting for the kubelet to perform the TLS Bootstrap\n");
    let script = wait_for_component(script, "kube-apiserver", &info.version)
        .print(&render_output(CLOSING_OUTPUT, info));
    ToolResult { effects, ..script.finish() }
}
