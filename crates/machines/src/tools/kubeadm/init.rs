//! `kubeadm init`: makes a machine the first master of a new cluster.
//!
//! Models cmd/kubeadm/app/cmd/init.go and its phases. It writes the standard master files; the
//! kubelet starts the control plane from them, which then creates the cluster's initial objects.
//! Departure: the machines that can be masters are fixed when the simulated cluster is created.

use super::phase;
use super::preflight::{self, Check};
use super::script::Script;
use super::token::ca_cert_hash;
use super::{
    Effect, KubeadmArgs, MachineContext, ToolResult, is_apiserver_reachable, kubeadm_version,
    unknown_command,
};
use crate::MachineInfo;
use crate::kubeadm::{initial_token, master_files};
use crate::packages::parse_version;
use crate::tools::Unit;
use orrery_sim::Duration;

const FLAGS: [&str; 15] = [
    "apiserver-advertise-address=",
    "apiserver-bind-port=",
    "cert-dir=",
    "config=",
    "control-plane-endpoint=",
    "cri-socket=",
    "ignore-preflight-errors=",
    "kubernetes-version=",
    "node-name=",
    "pod-network-cidr=",
    "service-cidr=",
    "skip-phases=",
    "token=",
    "token-ttl=",
    "upload-certs",
];
/// The preflight checks.
const CHECKS: [Check; 12] = [
    Check::PortOpen("6443"),
    Check::PortOpen("10259"),
    Check::PortOpen("10257"),
    Check::FileAvailable("/etc/kubernetes/manifests/kube-apiserver.yaml"),
    Check::FileAvailable("/etc/kubernetes/manifests/kube-controller-manager.yaml"),
    Check::FileAvailable("/etc/kubernetes/manifests/kube-scheduler.yaml"),
    Check::FileAvailable("/etc/kubernetes/manifests/etcd.yaml"),
    Check::Runtime,
    Check::PortOpen("10250"),
    Check::PortOpen("2379"),
    Check::PortOpen("2380"),
    Check::DirAvailable("/var/lib/etcd"),
];
const OPENING_OUTPUT: &str = include_str!("init-begins.txt");
const CLOSING_OUTPUT: &str = include_str!("init-ends.txt");
/// The line printed without `--upload-certs`. With that flag, `JOIN_MASTERS_OUTPUT` explains how
/// other masters join.
const SKIPPED: &str = "[upload-certs] Skipping phase. Please see --upload-certs\n";
const JOIN_MASTERS_OUTPUT: &str = include_str!("init-masters.txt");

/// Runs `kubeadm init`.
pub fn run(args: &[&str], ctx: &MachineContext<'_>) -> Result<ToolResult, String> {
    match args {
        ["phase", "is-ready", ..] => {
            return Ok(ToolResult {
                code: i32::from(!is_apiserver_reachable(ctx)),
                ..ToolResult::default()
            });
        }
        ["phase", "start", version] => return Ok(start(version, ctx)),
        ["phase"] => return Err(unknown_command(None, "kubeadm init phase")),
        ["phase", rest @ ..] => return phase::run(rest, ctx),
        _ => {}
    }
    let parsed = KubeadmArgs::read(args, &FLAGS)?;
    let local_version = kubeadm_version(ctx);
    let version =
        parsed.value("kubernetes-version").unwrap_or(&local_version).trim_start_matches('v');
    let version = if version.starts_with("stable") { &local_version } else { version };
    let script = Script::default().print(&format!(
        "[init] Using Kubernetes version: v{version}\n[preflight] Running pre-flight checks\n"
    ));
    let found = preflight::run(&CHECKS, &parsed.values("ignore-preflight-errors"), ctx);
    let script = match script.after_checks(found, preflight::FAILED) {
        Ok(script) => script,
        Err(result) => return Ok(result),
    };
    if ctx.info.master_index != Some(0) || is_apiserver_reachable(ctx) {
        return Err(
            "init is simulated only on the first master, and only if no cluster exists".to_owned()
        );
    }
    if parse_version(version) > parse_version(&local_version) {
        return Err(format!(
            "this version of kubeadm only supports deploying clusters with the control plane version up \
             to v{local_version}. Current version: v{version}"
        ));
    }
    let fill = |text: &str| render_output(text, version, ctx);
    let script = script.print(&preflight::pulling_images_notice("preflight"))
        .sleep(Duration::from_secs(3))
        .print(&fill(OPENING_OUTPUT))
        .kubeadm(&["init", "phase", "start", version])
        .sleep(Duration::from_secs(1))
        .print(
            "[kubelet-check] The kubelet is healthy after 1.002614604s\n[control-plane-check] Waiting \
             for healthy control plane components. This can take up to 4m0s\n",
        )
        .run("until kubeadm init phase is-ready; do sleep 0.5; done")
        .print(&fill(
            "[control-plane-check] Checking kube-apiserver at \
             https://$IP:6443/livez\n[control-plane-check] Checking kube-controller-manager at \
             https://127.0.0.1:10257/healthz\n[control-plane-check] Checking kube-scheduler at \
             https://127.0.0.1:10259/livez\n[control-plane-check] kube-controller-manager is healthy \
             after 22.000614ms\n[control-plane-check] kube-scheduler is healthy after \
             24.169571ms\n[control-plane-check] kube-apiserver is healthy after 3.002466481s\n",
        ))
        .sleep(Duration::from_secs(1));
    Ok(finish(script, parsed.has("upload-certs"), version, ctx))
}

/// Appends the final phases and the join instructions.
fn finish(
    script: Script,
    uploads_certs: bool,
    version: &str,
    ctx: &MachineContext<'_>,
) -> ToolResult {
    let fill = |text: &str| render_output(text, version, ctx);
    let closing = fill(CLOSING_OUTPUT);
    let Some((before, after)) = closing.split_once(SKIPPED).filter(|_| uploads_certs) else {
        return script.print(&closing).finish();
    };
    let key = super::certs::random_key(ctx).0;
    let masters = if ctx.info.masters.len() > 1 {
        fill(JOIN_MASTERS_OUTPUT).replace("$KEY", &key)
    } else {
        String::new()
    };
    let script = script.print(before).kubeadm(&[
        "init",
        "phase",
        "upload-certs",
        "--upload-certs",
        "--certificate-key",
        &key,
    ]);
    script.print(&after.replace("Then you can", &(masters + "Then you can"))).finish()
}

fn render_output(text: &str, version: &str, ctx: &MachineContext<'_>) -> String {
    let endpoint = ctx.info.server_url.trim_start_matches("https://").trim_end_matches(":6443");
    let values = [
        ("$ENDPOINT", if endpoint == ctx.ip { String::new() } else { format!(" {endpoint}") }),
        ("$VERSION", version.to_owned()),
        ("$NAME", ctx.hostname.to_string()),
        ("$IP", ctx.ip.to_string()),
        ("$SERVER", ctx.info.server_url.trim_start_matches("https://").to_owned()),
        ("$TOKEN", initial_token(ctx.info).to_string()),
        ("$HASH", ca_cert_hash(ctx)),
    ];
    values.iter().fold(text.to_owned(), |text, (name, value)| text.replace(name, value))
}

/// Writes the master's files and restarts the kubelet.
fn start(version: &str, ctx: &MachineContext<'_>) -> ToolResult {
    let version = version.trim_start_matches('v').into();
    let info = MachineInfo { version, has_joined: true, ..ctx.info.clone() };
    let files = master_files(&info, ctx.now).into_iter();
    let mut effects: Vec<Effect> = files.map(|(path, entry)| Effect::Put(path, entry)).collect();
    effects.extend([Effect::Stop(Unit::Kubelet), Effect::Start(Unit::Kubelet)]);
    ToolResult { effects, ..ToolResult::default() }
}
