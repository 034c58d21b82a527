//! `kubeadm`: initializes, joins, upgrades and resets nodes.
//!
//! Models cmd/kubeadm/app/cmd, with one file per command. Work that takes time or calls the API
//! server runs as a [`Script`], phase by phase; as upstream, each phase is its own subcommand.
//! Phases read cluster state from the objects that the API server serves.
//!
//! Invariant: for any input, a machine is changed only as the command specifies.

mod arguments;
mod certs;
mod config;
mod init;
mod join;
mod master;
mod phase;
mod preflight;
mod reset;
mod script;
mod token;
mod upgrade;

use super::{Deed, Look, Outcome, processes};
use crate::packages;
use crate::{Certificate, VERSION, kubeadm as files};
use arguments::Arguments;
use orrery_api::{Key, Resource, Value, klog, quote};
use orrery_kubelet::cri;
use orrery_sim::Duration;
use script::Script;

/// The usage text.
const HELP: &str = include_str!("help.txt");
const TRACE: &str = "To see the stack trace of this error execute with --v=5 or higher\n";
/// The minimum column width of kubeadm's tables.
const WIDTH_MIN: usize = 10;
/// The ports of the control plane components and the kubelet.
const PORTS: [(&str, &str); 6] = [
    ("kube-apiserver", "6443"),
    ("kube-scheduler", "10259"),
    ("kube-controller-manager", "10257"),
    ("kubelet", "10250"),
    ("etcd", "2379"),
    ("etcd", "2380"),
];

/// Runs `kubeadm COMMAND`.
pub fn kubeadm(args: &[&str], look: &Look<'_>) -> Outcome {
    let outcome = match args {
        [] | ["help" | "--help" | "-h", ..] => Ok(Outcome::said(HELP)),
        ["version", rest @ ..] => version(rest, look),
        ["certs", rest @ ..] => certs::run(rest, look),
        ["config", rest @ ..] => config::run(rest, look),
        ["token", rest @ ..] => token::run(rest, look),
        ["init", rest @ ..] => init::run(rest, look),
        ["join", rest @ ..] => join::run(rest, look),
        ["reset", rest @ ..] => reset::run(rest, look),
        ["upgrade", rest @ ..] => upgrade::run(rest, look),
        ["kubeconfig", rest @ ..] => user(rest, look),
        ["completion" | "alpha", ..] => {
            let called = args.iter().take(2).copied().collect::<Vec<_>>().join(" ");
            return Outcome::failed(1, format!("kubeadm {called}: this is not simulated\n"));
        }
        [other, ..] => Err(format!("unknown command {} for \"kubeadm\"", quote(other))),
    };
    outcome.unwrap_or_else(|why| Outcome::failed(1, error(&why)))
}

/// Formats a fatal error as kubeadm prints it.
fn error(why: &str) -> String {
    format!("error: {why}\n{TRACE}")
}

/// Returns the error for an unknown or missing subcommand of `parent`.
fn unknown(name: Option<&&str>, of: &str) -> String {
    match name {
        Some(name) => format!("unknown command {} for {}", quote(name), quote(of)),
        None => format!("missing subcommand; {} is not meant to be run on its own", quote(of)),
    }
}

/// Runs `kubeadm version [-o short]`.
fn version(args: &[&str], look: &Look<'_>) -> Result<Outcome, String> {
    let version = own_version(look);
    let minor = version.split('.').nth(1).unwrap_or_default().to_owned();
    let args = Arguments::read(args, &["output|o="])?;
    let text = match args.text("output") {
        Some("short") => format!("v{version}\n"),
        Some("yaml") => format!(
            "clientVersion:\n  buildDate: \"2026-06-01T00:00:00Z\"\n  compiler: gc\n  gitTreeState: \
             clean\n  gitVersion: v{version}\n  goVersion: go1.26.3\n  major: \"1\"\n  minor: \
             \"{minor}\"\n  platform: linux/amd64\n"
        ),
        None => format!(
            "kubeadm version: &version.Info{{Major:\"1\", Minor:\"{minor}\", EmulationMajor:\"\", \
             EmulationMinor:\"\", MinCompatibilityMajor:\"\", MinCompatibilityMinor:\"\", \
             GitVersion:\"v{version}\", GitCommit:\"0000000000000000000000000000000000000000\", \
             GitTreeState:\"clean\", BuildDate:\"2026-06-01T00:00:00Z\", GoVersion:\"go1.26.3\", \
             Compiler:\"gc\", Platform:\"linux/amd64\"}}\n"
        ),
        Some(other) => return Err(format!("invalid output format: {other}")),
    };
    Ok(Outcome::said(text))
}

/// Runs `kubeadm kubeconfig user --client-name NAME [--org GROUP]`.
fn user(args: &[&str], look: &Look<'_>) -> Result<Outcome, String> {
    let ["user", args @ ..] = args else {
        return Err(unknown(args.first(), "kubeadm kubeconfig"));
    };
    let known = ["client-name=", "config=", "org=", "token=", "validity-period="];
    let given = Arguments::read(args, &known)?;
    let Some(name) = given.text("client-name") else {
        return Err("required flag(s) \"client-name\" not set".to_owned());
    };
    if let Some(token) = given.text("token") {
        return Ok(Outcome::said(files::with_token(look.about, name, token)));
    }
    if look.files.entry("/etc/kubernetes/pki/ca.key").is_err() {
        return Err("couldn't load CA certificate ca: couldn't load the private key file \
                    /etc/kubernetes/pki/ca.key: open /etc/kubernetes/pki/ca.key: no such file or \
                    directory"
            .to_owned());
    }
    let life =
        given.text("validity-period").map_or(Ok(Duration::from_secs(365 * 86_400)), |text| {
            token::life(text, "validity-period")
        })?;
    let group = given.all("org").first().copied().unwrap_or_default();
    Ok(Outcome::said(files::of_user(look.about, (name, group), look.now, life)))
}

/// Returns the installed kubeadm version, such as `1.36.2`.
fn own_version(look: &Look<'_>) -> String {
    packages::version("kubeadm", look.files)
}

/// Formats a klog warning line.
fn warning(from: &str, text: &str, look: &Look<'_>) -> String {
    klog::line('W', look.now, cri::pid("kubeadm", look.now), from, text)
}

/// Returns the lines that kubeadm prints when it reads the kubeadm-config ConfigMap.
fn reading(phase: &str) -> String {
    format!(
        "[{phase}] Reading configuration from the \"kubeadm-config\" ConfigMap in namespace \
         \"kube-system\"...\n[{phase}] Use 'kubeadm init phase upload-config kubeadm --config \
         your-config-file' to re-upload it.\n"
    )
}

/// Returns an API object, or `None` if it is absent or no API server responds.
fn object(resource: Resource, namespace: &str, name: &str, look: &Look<'_>) -> Option<Value> {
    Some((look.objects)(resource)?.get(&Key::new(namespace, name))?.to_value())
}

/// Returns whether an API server is running and, on a master, its serving certificate is currently
/// valid.
fn is_answered(look: &Look<'_>) -> bool {
    let shown = look.read("/etc/kubernetes/pki/apiserver.crt");
    let is_good = |text: orrery_api::Str| {
        Certificate::read(&text).is_some_and(|it| (it.not_before..it.not_after).contains(&look.now))
    };
    (look.objects)(Resource::NODES).is_some() && shown.is_none_or(is_good)
}

/// Returns the client's "connection refused" error for a GET of `path`.
fn unanswered(path: &str, look: &Look<'_>) -> String {
    let server = &look.about.server;
    let address = server.trim_start_matches("https://");
    format!("Get \"{server}{path}\": dial tcp {address}: connect: connection refused")
}

/// Returns the ClusterConfiguration from the kubeadm-config ConfigMap, or else the initial one.
fn cluster_configuration(look: &Look<'_>) -> String {
    let map = object(Resource::CONFIGMAPS, "kube-system", "kubeadm-config", look);
    let text = map.map(|map| map.at_path(&["data", "ClusterConfiguration"]).text().to_owned());
    text.filter(|text| !text.is_empty()).unwrap_or_else(|| files::configuration(look.about))
}

/// Returns the `kubernetesVersion` of a ClusterConfiguration, such as `1.36.2`.
fn configured_version(configuration: &str) -> String {
    let line = configuration.lines().find_map(|line| line.strip_prefix("kubernetesVersion: "));
    line.unwrap_or(VERSION).trim_start_matches('v').to_owned()
}

/// Returns whether the machine has a kube-apiserver manifest.
fn is_master(look: &Look<'_>) -> bool {
    look.files.entry("/etc/kubernetes/manifests/kube-apiserver.yaml").is_ok()
}

/// Returns those of `PORTS` that are in use.
fn used_ports(look: &Look<'_>) -> Vec<&'static str> {
    let all = processes::all(look);
    let runs = |name: &str| all.iter().any(|process| processes::short(&process.command) == name);
    PORTS.iter().filter(|(name, _)| runs(name)).map(|(_, port)| *port).collect()
}

/// Formats a duration in a single unit. Models ShortHumanDuration.
fn left(time: Duration) -> String {
    let secs = time.as_secs();
    match secs {
        0..60 => format!("{secs}s"),
        60..3_600 => format!("{}m", secs / 60),
        3_600..86_400 => format!("{}h", secs / 3_600),
        86_400..31_536_000 => format!("{}d", secs / 86_400),
        _ => format!("{}y", secs / 31_536_000),
    }
}
