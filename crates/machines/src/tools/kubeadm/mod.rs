//! `kubeadm`: clusters are made, joined, upgraded and left with it.
//!
//! Models cmd/kubeadm/app/cmd, one file a command. What takes time or asks the API server is done
//! by a [`Script`], phase by phase; each phase is a command of its own, as in the original. What a
//! phase has to know of the cluster it reads from the objects that an API server answers with.
//! Invariant: whatever is typed, nothing is done to a machine but what the command says.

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

/// How it is used.
const HELP: &str = include_str!("help.txt");
const TRACE: &str = "To see the stack trace of this error execute with --v=5 or higher\n";
/// How wide the columns of its tables are at least.
const WIDTH_MIN: usize = 10;
/// The ports of the control plane and of the kubelet, by who listens there.
const PORTS: [(&str, &str); 6] = [
    ("kube-apiserver", "6443"),
    ("kube-scheduler", "10259"),
    ("kube-controller-manager", "10257"),
    ("kubelet", "10250"),
    ("etcd", "2379"),
    ("etcd", "2380"),
];

/// `kubeadm COMMAND`.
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

/// What kubeadm says before it ends without having done its work.
fn error(why: &str) -> String {
    format!("error: {why}\n{TRACE}")
}

/// There is no such command below another.
fn unknown(name: Option<&&str>, of: &str) -> String {
    match name {
        Some(name) => format!("unknown command {} for {}", quote(name), quote(of)),
        None => format!("missing subcommand; {} is not meant to be run on its own", quote(of)),
    }
}

/// `kubeadm version [-o short]`.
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

/// `kubeadm kubeconfig user --client-name NAME [--org GROUP]`.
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

/// The version of the kubeadm that is installed, such as `1.36.2`.
fn own_version(look: &Look<'_>) -> String {
    packages::version("kubeadm", look.files)
}

/// A warning in a line of its own.
fn warning(from: &str, text: &str, look: &Look<'_>) -> String {
    klog::line('W', look.now, cri::pid("kubeadm", look.now), from, text)
}

/// What kubeadm says when it reads how the cluster was set up.
fn reading(phase: &str) -> String {
    format!(
        "[{phase}] Reading configuration from the \"kubeadm-config\" ConfigMap in namespace \
         \"kube-system\"...\n[{phase}] Use 'kubeadm init phase upload-config kubeadm --config \
         your-config-file' to re-upload it.\n"
    )
}

/// An object of the cluster, if an API server answers and has it.
fn object(resource: Resource, namespace: &str, name: &str, look: &Look<'_>) -> Option<Value> {
    Some((look.objects)(resource)?.get(&Key::new(namespace, name))?.to_value())
}

/// Whether kubeadm gets an answer from an API server: one runs, and on a master the certificate
/// that it shows is good.
fn is_answered(look: &Look<'_>) -> bool {
    let shown = look.read("/etc/kubernetes/pki/apiserver.crt");
    let is_good = |text: orrery_api::Str| {
        Certificate::read(&text).is_some_and(|it| (it.not_before..it.not_after).contains(&look.now))
    };
    (look.objects)(Resource::NODES).is_some() && shown.is_none_or(is_good)
}

/// What a client says of an API server that does not answer.
fn unanswered(path: &str, look: &Look<'_>) -> String {
    let server = &look.about.server;
    let address = server.trim_start_matches("https://");
    format!("Get \"{server}{path}\": dial tcp {address}: connect: connection refused")
}

/// The configuration of the cluster, as it is kept there.
fn cluster_configuration(look: &Look<'_>) -> String {
    let map = object(Resource::CONFIGMAPS, "kube-system", "kubeadm-config", look);
    let text = map.map(|map| map.at_path(&["data", "ClusterConfiguration"]).text().to_owned());
    text.filter(|text| !text.is_empty()).unwrap_or_else(|| files::configuration(look.about))
}

/// The version in a configuration of the cluster, such as `1.36.2`.
fn configured_version(configuration: &str) -> String {
    let line = configuration.lines().find_map(|line| line.strip_prefix("kubernetesVersion: "));
    line.unwrap_or(VERSION).trim_start_matches('v').to_owned()
}

/// Whether the machine is a master.
fn is_master(look: &Look<'_>) -> bool {
    look.files.entry("/etc/kubernetes/manifests/kube-apiserver.yaml").is_ok()
}

/// The ports on which somebody listens, of those that kubeadm looks at.
fn used_ports(look: &Look<'_>) -> Vec<&'static str> {
    let all = processes::all(look);
    let runs = |name: &str| all.iter().any(|process| processes::short(&process.command) == name);
    PORTS.iter().filter(|(name, _)| runs(name)).map(|(_, port)| *port).collect()
}

/// How long something still lasts, in one unit. Models ShortHumanDuration.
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
