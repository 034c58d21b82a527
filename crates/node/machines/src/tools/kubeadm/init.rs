//! `kubeadm init`: makes a machine the first master of a new cluster.
//!
//! Models cmd/kubeadm/app/cmd/init.go and its phases. It writes the master's files; the kubelet
//! starts the control plane from them, which then creates the cluster's initial objects.
//! Departure: the machines that can be masters are fixed when the simulated cluster is created.

use super::join::{WAITING_FOR_KUBELET, wait_until_healthy};
use super::phase::{self, PhaseRunner};
use super::preflight::{self, Check};
use super::script::{ADMIN_CONF, Script};
use super::token::ca_cert_hash;
use super::{
    Effect, KubeadmArgs, MachineContext, ToolResult, is_apiserver_reachable, settings,
    unknown_command,
};
use crate::kubeadm::parse_cidr;
use crate::{Installation, MANIFESTS, MachineInfo};
use orrery_sim::{Duration, Printout, declined};

/// The preflight checks.
const CHECKS: [Check; 16] = [
    Check::PortOpen("6443"),
    Check::PortOpen("10259"),
    Check::PortOpen("10257"),
    Check::FileAvailable("/etc/kubernetes/manifests/kube-apiserver.yaml"),
    Check::FileAvailable("/etc/kubernetes/manifests/kube-controller-manager.yaml"),
    Check::FileAvailable("/etc/kubernetes/manifests/kube-scheduler.yaml"),
    Check::FileAvailable("/etc/kubernetes/manifests/etcd.yaml"),
    Check::Runtime,
    Check::Swap,
    Check::KubeletVersion,
    Check::KubeletEnabled,
    Check::PortOpen("10250"),
    Check::Forwarding,
    Check::PortOpen("2379"),
    Check::PortOpen("2380"),
    Check::DirAvailable("/var/lib/etcd"),
];
const SKIPPABLE: &str =
    "preflight upload-certs addon addon/coredns addon/kube-proxy show-join-command";
const OTHER_PHASES: &str = "certs kubeconfig etcd control-plane kubelet-start wait-control-plane \
    upload-config mark-control-plane bootstrap-token kubelet-finalize";
const CLOSING_OUTPUT: &str = include_str!("init-ends.txt");
/// The line printed without `--upload-certs`.
const SKIPPED: &str = "[upload-certs] Skipping phase. Please see --upload-certs\n";
const JOIN_MASTERS_OUTPUT: &str = include_str!("init-masters.txt");
/// The instructions for other masters if the certificates were not uploaded.
const COPY_CERTS_OUTPUT: &str = "You can now join any number of control-plane nodes by copying \
    certificate authorities\nand service account keys on each node and then running the following \
    as root:\n\n  kubeadm join $SERVER --token $TOKEN \\\n\t--discovery-token-ca-cert-hash $HASH \
    \\\n\t--control-plane \n\n";
const WITHHELD: &str = "<value withheld>";
const CHECKING_OUTPUT: &str = "[control-plane-check] Checking kube-apiserver at \
    https://$IP:6443/livez\n[control-plane-check] Checking kube-controller-manager at \
    https://127.0.0.1:10257/healthz\n[control-plane-check] Checking kube-scheduler at \
    https://127.0.0.1:10259/livez\n";
const CRASHED_OUTPUT: &str = "[control-plane-check] kube-apiserver is not healthy after 4m0.000s\n\nA \
    control plane component may have crashed or exited when started by the container runtime.\nTo \
    troubleshoot, list all containers using your preferred container runtimes CLI.\nHere is one \
    example how you may list all running Kubernetes containers by using crictl:\n\t- 'crictl ps -a \
    | grep kube | grep -v pause'\n\tOnce you have found the failing container, you can inspect its \
    logs with:\n\t- 'crictl logs CONTAINERID'\n\n";

/// Runs `kubeadm init`.
pub(super) fn run(
    words: &[&str],
    parsed: &KubeadmArgs<'_>,
    ctx: &MachineContext<'_>,
) -> Result<ToolResult, Printout> {
    match words {
        [] => run_all_phases(parsed, ctx),
        ["phase", "is-ready"] => Ok(ToolResult {
            code: i32::from(!is_apiserver_reachable(ctx)),
            ..ToolResult::default()
        }),
        ["phase", "is-kubelet-healthy"] => {
            Ok(wait_until_healthy(Script::default(), "wait-control-plane", ctx).finish())
        }
        ["phase", "start"] => start(parsed, ctx),
        ["phase", "preflight"] => Ok(run_preflight(Script::default(), parsed, ctx)
            .map_or_else(|failure| failure, Script::finish)),
        ["phase"] => Err(unknown_command(None, "kubeadm init phase").into()),
        ["phase", rest @ ..] => phase::run(rest, parsed, ctx),
        [other, ..] => Err(unknown_command(Some(other), "kubeadm init").into()),
    }
}

/// Returns whether the CA must be a new one, because an earlier cluster's has been deleted.
fn needs_new_authority(ctx: &MachineContext<'_>) -> bool {
    (ctx.info.has_joined || ctx.info.installation.is_some())
        && ctx.files.entry("/etc/kubernetes/pki/ca.crt").is_err()
}

/// Returns the machine as the first master of the cluster that the arguments describe.
fn master(parsed: &KubeadmArgs<'_>, ctx: &MachineContext<'_>) -> Result<MachineInfo, Printout> {
    let is_new = needs_new_authority(ctx);
    let keys = if is_new { ctx.rng.split("the next cluster") } else { ctx.rng.clone() };
    let info = settings::of_arguments(parsed, keys, ctx)?;
    settings::check_simulated(&info, ctx).map(|()| info)
}

fn run_preflight(
    script: Script,
    parsed: &KubeadmArgs<'_>,
    ctx: &MachineContext<'_>,
) -> Result<Script, ToolResult> {
    if parsed.skips("preflight") {
        return Ok(script);
    }
    let script = script.print("[preflight] Running pre-flight checks\n");
    let script = script.after_checks(preflight::run(&CHECKS, parsed, ctx), preflight::FAILED)?;
    Ok(match parsed.has("dry-run") {
        true => script.print(
            "[preflight] Would pull the required images (like 'kubeadm config images pull')\n",
        ),
        false => script
            .print(&preflight::pulling_images_notice("preflight"))
            .sleep(Duration::from_secs(3)),
    })
}

fn run_all_phases(
    parsed: &KubeadmArgs<'_>,
    ctx: &MachineContext<'_>,
) -> Result<ToolResult, Printout> {
    parsed.check_skipped(SKIPPABLE, OTHER_PHASES)?;
    let info = &master(parsed, ctx)?;
    let script = Script::default()
        .eprint(overlap_notice(info))
        .print(&format!("[init] Using Kubernetes version: v{}\n", info.version));
    let script = match run_preflight(script, parsed, ctx) {
        Ok(script) => script,
        Err(result) => return Ok(result),
    };
    if parsed.has("dry-run") {
        let script = script.phase(&["init", "phase", "start"], parsed);
        return Ok(finish(script, parsed, info, ctx));
    }
    if ctx.info.master_index != Some(0) || is_apiserver_reachable(ctx) {
        return Err(declined!(
            "init is simulated only on the first master, and only if no cluster exists"
        ));
    }
    let checking = CHECKING_OUTPUT.replace("$IP", &info.ip);
    let crashed = Script::default().print(CRASHED_OUTPUT).fail(format!(
        "error execution phase wait-control-plane: failed while waiting for the control plane to \
         start: kube-apiserver check failed at https://{}:6443/livez: context deadline exceeded",
        info.ip
    ));
    let script = script
        .phase(&["init", "phase", "start"], parsed)
        .print(&format!(
            "[wait-control-plane] Waiting for the kubelet to boot up the control plane as static \
             Pods from directory \"{MANIFESTS}\"\n{WAITING_FOR_KUBELET}"
        ))
        .sleep(Duration::from_millis(995))
        .kubeadm(&["init", "phase", "is-kubelet-healthy"])
        .print(
            "[kubelet-check] The kubelet is healthy after 1.002614604s\n[control-plane-check] Waiting \
             for healthy control plane components. This can take up to 4m0s\n",
        )
        .print(&checking)
        .wait_for("kubeadm init phase is-ready", ("0.5", 476), crashed)
        .print(
            "[control-plane-check] kube-controller-manager is healthy after \
             22.000614ms\n[control-plane-check] kube-scheduler is healthy after \
             24.169571ms\n[control-plane-check] kube-apiserver is healthy after 3.002466481s\n",
        )
        .sleep(Duration::from_secs(1));
    // kubeadm retries its first requests, which wait for a load balancer's health checks.
    let first_request = format!("kubectl --kubeconfig={ADMIN_CONF} get --raw /livez 2>&1");
    let is_answered = format!("case $({first_request}) in *EOF) false;; esac");
    let script = script.wait_for(&is_answered, ("0.5", 120), Script::default().run("break"));
    Ok(finish(script, parsed, info, ctx))
}

/// Returns the notice for a subnet that contains the machines' addresses, or else nothing.
fn overlap_notice(info: &MachineInfo) -> Printout {
    let subnets = info.installation.iter().flat_map(|it| [it.pod_subnet(), it.service_subnet()]);
    let notice = |subnet: &str| {
        let range = parse_cidr(subnet)?;
        (parse_cidr(&format!("{}/{}", info.balancer_ip, range.1.min(24)))? == range).then(|| {
            declined!(
                "kubeadm: {subnet} contains the machines' addresses; the conflicts that this can \
                 cause are not simulated\n"
            )
        })
    };
    subnets.filter_map(notice).collect()
}

/// Appends the final phases and the join instructions.
fn finish(
    mut script: Script,
    parsed: &KubeadmArgs<'_>,
    info: &MachineInfo,
    ctx: &MachineContext<'_>,
) -> ToolResult {
    let Some(installation) = info.installation.as_deref() else { return script.finish() };
    let uploads = parsed.has("upload-certs") && !parsed.skips("upload-certs");
    let random = super::certs::random_key(ctx).0;
    let key = parsed.value("certificate-key").unwrap_or(&random);
    let hides_key = parsed.has("skip-certificate-key-print");
    let masters = match (info.setting("controlPlaneEndpoint", ""), uploads) {
        ("", _) => "",
        (_, true) => JOIN_MASTERS_OUTPUT,
        (_, false) => COPY_CERTS_OUTPUT,
    };
    let text = CLOSING_OUTPUT.replace("Then you can", &format!("{masters}Then you can"));
    let text = without_skipped(&text, parsed, installation);
    let token = installation.tokens.first().map(|it| it.0.to_string()).unwrap_or_default();
    let values = [
        ("$NAME", ctx.hostname.as_str()),
        ("$SERVER", info.server_url.trim_start_matches("https://")),
        ("$TOKEN", if parsed.has("skip-token-print") { WITHHELD } else { &token }),
        ("$HASH", &ca_cert_hash(info)),
        ("$KEY", if hides_key { WITHHELD } else { key }),
    ];
    let mut text = values.iter().fold(text, |text, (name, value)| text.replace(name, value));
    if let Some((before, after)) = text.split_once(SKIPPED).filter(|_| uploads) {
        let flags = [
            format!("--certificate-key={key}"),
            format!("--skip-certificate-key-print={hides_key}"),
            format!("--dry-run={}", parsed.has("dry-run")),
        ];
        let [a, b, c] = &flags;
        script = script.print(before).kubeadm(&[
            "init",
            "phase",
            "upload-certs",
            "--upload-certs",
            a,
            b,
            c,
        ]);
        text = after.to_owned();
    }
    script.print(&text).finish()
}

/// Removes the output of the skipped phases.
fn without_skipped(text: &str, parsed: &KubeadmArgs<'_>, installation: &Installation) -> String {
    let skipped = [
        ("addon: CoreDNS", installation.skips("addon/coredns")),
        ("addon: kube-proxy", installation.skips("addon/kube-proxy")),
        ("[upload-certs]", parsed.skips("upload-certs")),
        ("Using token", parsed.has("skip-token-print")),
    ];
    let is_kept = |line: &&str| {
        !skipped.iter().any(|(marker, is_skipped)| *is_skipped && line.contains(marker))
            && (line.starts_with('[') || !parsed.skips("show-join-command"))
    };
    text.split_inclusive('\n').filter(is_kept).collect()
}

/// Writes the master's files and restarts the kubelet.
fn start(parsed: &KubeadmArgs<'_>, ctx: &MachineContext<'_>) -> Result<ToolResult, Printout> {
    let info = master(parsed, ctx)?;
    let mut runner = PhaseRunner::new(&info, parsed, ctx);
    runner.keeps_existing &= !needs_new_authority(ctx);
    let mut result = runner.write_all()?.finish(Script::default());
    let installation = info.installation.clone().filter(|_| !parsed.has("dry-run"));
    result.effects.splice(..0, installation.map(Effect::Install));
    Ok(result)
}
