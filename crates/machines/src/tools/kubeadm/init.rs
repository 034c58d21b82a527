//! `kubeadm init`: makes a machine the first master of a new cluster.
//!
//! Models cmd/kubeadm/app/cmd/init.go and its phases. It writes the standard master files; the
//! kubelet starts the control plane from them, which then creates the cluster's initial objects.
//! Departure: the machines that can be masters are fixed when the simulated cluster is created.

use super::phase;
use super::preflight::{self, Check};
use super::script::Script;
use super::token::authority_hash;
use super::{Arguments, Deed, Look, Outcome, is_answered, own_version, unknown};
use crate::About;
use crate::kubeadm::{created, first_token};
use crate::packages::number;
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
    Check::Free("6443"),
    Check::Free("10259"),
    Check::Free("10257"),
    Check::NoFile("/etc/kubernetes/manifests/kube-apiserver.yaml"),
    Check::NoFile("/etc/kubernetes/manifests/kube-controller-manager.yaml"),
    Check::NoFile("/etc/kubernetes/manifests/kube-scheduler.yaml"),
    Check::NoFile("/etc/kubernetes/manifests/etcd.yaml"),
    Check::Runtime,
    Check::Free("10250"),
    Check::Free("2379"),
    Check::Free("2380"),
    Check::Empty("/var/lib/etcd"),
];
const BEGINS: &str = include_str!("init-begins.txt");
const ENDS: &str = include_str!("init-ends.txt");
/// The line printed without `--upload-certs`. With that flag, `JOIN_MASTERS_OUTPUT` explains how
/// other masters join.
const SKIPPED: &str = "[upload-certs] Skipping phase. Please see --upload-certs\n";
const MASTERS: &str = include_str!("init-masters.txt");

/// Runs `kubeadm init`.
pub fn run(args: &[&str], look: &Look<'_>) -> Result<Outcome, String> {
    match args {
        ["phase", "is-ready", ..] => {
            return Ok(Outcome { code: i32::from(!is_answered(look)), ..Outcome::default() });
        }
        ["phase", "start", version] => return Ok(start(version, look)),
        ["phase"] => return Err(unknown(None, "kubeadm init phase")),
        ["phase", rest @ ..] => return phase::run(rest, look),
        _ => {}
    }
    let given = Arguments::read(args, &FLAGS)?;
    let own = own_version(look);
    let version = given.text("kubernetes-version").unwrap_or(&own).trim_start_matches('v');
    let version = if version.starts_with("stable") { &own } else { version };
    let script = Script::default().say(&format!(
        "[init] Using Kubernetes version: v{version}\n[preflight] Running pre-flight checks\n"
    ));
    let found = preflight::run(&CHECKS, &given.all("ignore-preflight-errors"), look);
    let script = match script.checked(found, preflight::FAILED) {
        Ok(script) => script,
        Err(outcome) => return Ok(outcome),
    };
    if look.about.master != Some(0) || is_answered(look) {
        return Err(
            "init is simulated only on the first master, and only if no cluster exists".to_owned()
        );
    }
    if number(version) > number(&own) {
        return Err(format!(
            "this version of kubeadm only supports deploying clusters with the control plane version up \
             to v{own}. Current version: v{version}"
        ));
    }
    let fill = |text: &str| filled(text, version, look);
    let script = script.say(&preflight::pulling("preflight"))
        .rest(Duration::from_secs(3))
        .say(&fill(BEGINS))
        .go_on(&["init", "phase", "start", version])
        .rest(Duration::from_secs(1))
        .say(
            "[kubelet-check] The kubelet is healthy after 1.002614604s\n[control-plane-check] Waiting \
             for healthy control plane components. This can take up to 4m0s\n",
        )
        .run("until kubeadm init phase is-ready; do sleep 0.5; done")
        .say(&fill(
            "[control-plane-check] Checking kube-apiserver at \
             https://$IP:6443/livez\n[control-plane-check] Checking kube-controller-manager at \
             https://127.0.0.1:10257/healthz\n[control-plane-check] Checking kube-scheduler at \
             https://127.0.0.1:10259/livez\n[control-plane-check] kube-controller-manager is healthy \
             after 22.000614ms\n[control-plane-check] kube-scheduler is healthy after \
             24.169571ms\n[control-plane-check] kube-apiserver is healthy after 3.002466481s\n",
        ))
        .rest(Duration::from_secs(1));
    Ok(finish(script, given.has("upload-certs"), version, look))
}

/// Appends the final phases and the join instructions.
fn finish(script: Script, uploads_certs: bool, version: &str, look: &Look<'_>) -> Outcome {
    let fill = |text: &str| filled(text, version, look);
    let ends = fill(ENDS);
    let Some((before, after)) = ends.split_once(SKIPPED).filter(|_| uploads_certs) else {
        return script.say(&ends).outcome();
    };
    let key = super::certs::random_key(look).0;
    let masters = if look.about.masters.len() > 1 {
        fill(MASTERS).replace("$KEY", &key)
    } else {
        String::new()
    };
    let script = script.say(before).go_on(&[
        "init",
        "phase",
        "upload-certs",
        "--upload-certs",
        "--certificate-key",
        &key,
    ]);
    script.say(&after.replace("Then you can", &(masters + "Then you can"))).outcome()
}

fn filled(text: &str, version: &str, look: &Look<'_>) -> String {
    let endpoint = look.about.server.trim_start_matches("https://").trim_end_matches(":6443");
    let values = [
        ("$ENDPOINT", if endpoint == look.ip { String::new() } else { format!(" {endpoint}") }),
        ("$VERSION", version.to_owned()),
        ("$NAME", look.hostname.to_string()),
        ("$IP", look.ip.to_string()),
        ("$SERVER", look.about.server.trim_start_matches("https://").to_owned()),
        ("$TOKEN", first_token(look.about).to_string()),
        ("$HASH", authority_hash(look)),
    ];
    values.iter().fold(text.to_owned(), |text, (name, value)| text.replace(name, value))
}

/// Writes the master's files and restarts the kubelet.
fn start(version: &str, look: &Look<'_>) -> Outcome {
    let version = version.trim_start_matches('v').into();
    let about = About { version, has_joined: true, ..look.about.clone() };
    let files = created(&about, look.now).into_iter();
    let mut deeds: Vec<Deed> = files.map(|(path, entry)| Deed::Put(path, entry)).collect();
    deeds.extend([Deed::Stop(Unit::Kubelet), Deed::Start(Unit::Kubelet)]);
    Outcome { deeds, ..Outcome::default() }
}
