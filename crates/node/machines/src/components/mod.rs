//! Control plane component startup: validates a component's flags and files against a machine.
//!
//! Models how the Kubernetes components and etcd parse flags and open files. On an error they log a
//! line and exit. Components that start successfully are simulated elsewhere.

mod audit;
pub mod encryption;
mod etcd_client;
pub mod values;

use super::manifest::ContainerFs;
use orrery_api::types::Pod;
use orrery_api::{Str, Typed, quote};
use orrery_cidr::Prefix;
use orrery_images::argv;
use orrery_kubelet::cri::Failure;
use orrery_sim::{Duration, Time};
use orrery_telemetry::klog;
use orrery_userland::files::{Entry, Files, FsError};
use orrery_userland::getopt::{Arg, Parser, Style};

/// The flags that each component accepts, and other named lists.
const FLAGS: &str = include_str!("flags.txt");
/// The time from process start until flags are parsed; `FILES_OPENED` is the same for files.
const FLAGS_PARSED: Duration = Duration::from_millis(80);
const FILES_OPENED: Duration = Duration::from_millis(400);
/// The time for which an API server tries to reach etcd.
const ETCD_DIAL_TIMEOUT: Duration = Duration::from_secs(20);

/// The caller and message of etcd's fatal startup log line.
const DISCOVERY_FAILED: (&str, &str) = ("etcdmain/etcd.go:183", "discovery failed");

/// Returns a named list from flags.txt with `+` includes expanded; empty for an unknown name.
fn named_list(list: &str) -> Vec<&'static str> {
    let line = FLAGS.lines().find_map(|line| line.strip_prefix(list)?.strip_prefix(':'));
    let names = line.into_iter().flat_map(str::split_ascii_whitespace);
    let all = names.flat_map(|name| match name.strip_prefix('+') {
        Some(other) => named_list(other),
        None => vec![name],
    });
    all.collect()
}

/// A command-line flag.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Flag {
    /// The name without leading dashes.
    pub name: String,
    /// The value; empty if none was given.
    pub value: String,
}

/// Parses the flags of a command line.
pub fn parse_flags(args: &[Str]) -> Vec<Flag> {
    let mut parser = Parser::new(args, Style::LongOnly);
    let mut all = Vec::new();
    while let Some(arg) = parser.next() {
        let Arg::Long(name) = arg else { continue };
        let is_value_next = parser.remaining().first().is_some_and(|next| !next.starts_with('-'));
        let value = if is_value_next { parser.value() } else { parser.attached_value() };
        all.push(Flag { name: name.to_owned(), value: value.unwrap_or_default().to_owned() });
    }
    all
}

/// Formats a klog line for a container log.
fn log(level: char, source: &str, text: &str, at: Time) -> String {
    klog::line(level, at, 1, source, text)
}

/// Returns the failure of a component that parsed its flags and then logs "command failed".
fn command_failed(name: &str, reason: &str, after: Duration, now: Time) -> Failure {
    let mut lines = Vec::new();
    if name != "kube-apiserver" {
        let text = "Generated self-signed cert in-memory";
        lines.push((FILES_OPENED / 2, log('I', "serving.go:411", text, now + FILES_OPENED / 2)));
    }
    let text = format!("\"command failed\" err={}", quote(reason));
    lines.push((after, log('E', "run.go:72", &text, now + after)));
    Failure { after, code: 1, lines }
}

/// Returns the failure of a leader that could not renew its lease. Models the log lines of
/// OnStoppedLeading.
pub fn lease_lost(name: &str, started: Time, now: Time) -> Failure {
    let after = now.since(started);
    let renew = format!(
        "\"Failed to renew lease\" lock=\"kube-system/{name}\" err=\"context deadline exceeded\""
    );
    let (source, text) = match name {
        "kube-scheduler" => ("server.go:338", "\"Leaderelection lost\""),
        _ => ("controllermanager.go:440", "\"leaderelection lost/stopped\""),
    };
    let lines = vec![
        (after, log('I', "leaderelection.go:304", &renew, now)),
        (after, log('E', source, text, now)),
    ];
    Failure { after, code: 1, lines }
}

/// Runs the startup checks of component `name` in `pod` at `now`.
///
/// # Errors
///
/// Returns the exit code and log lines if the component fails to start.
pub fn start(name: &str, pod: &Typed<Pod>, files: &dyn Files, now: Time) -> Result<(), Failure> {
    let Some(container) = pod.spec.containers.first() else { return Ok(()) };
    let args = argv(container, &[]);
    let program = args.first().map(|arg| arg.rsplit('/').next().unwrap_or_default());
    // A container without an image represents a systemd service.
    if let Some(reason) = super::systemd::exec_error(&args, &format!("/usr/local/bin/{name}"))
        .filter(|_| container.image.is_empty())
    {
        return Err(Failure {
            after: Duration::ZERO,
            code: 203,
            lines: vec![(Duration::ZERO, reason)],
        });
    }
    if program != Some(name) {
        let program = args.first().cloned().unwrap_or_default();
        let reason = format!(
            "failed to create containerd task: failed to create shim task: OCI runtime create \
             failed: runc create failed: unable to start container process: exec: {}: executable \
             file not found in $PATH",
            quote(&program)
        );
        return Err(Failure {
            after: Duration::ZERO,
            code: 128,
            lines: vec![(Duration::ZERO, reason)],
        });
    }
    let known = named_list(name);
    let flags = parse_flags(&args[1..]);
    if let Some(flag) = flags.iter().find(|flag| !known.contains(&flag.name.as_str())) {
        let (text, code) = match name {
            "etcd" => (format!("flag provided but not defined: -{}\n", flag.name), 2),
            _ => (format!("Error: unknown flag: --{}\n", flag.name), 1),
        };
        return Err(Failure { after: FLAGS_PARSED, code, lines: vec![(FLAGS_PARSED, text)] });
    }
    if let Some(reason) = flags.iter().find_map(values::parse_error) {
        return Err(Failure {
            after: FLAGS_PARSED,
            code: 1,
            lines: vec![(FLAGS_PARSED, format!("Error: {reason}\n"))],
        });
    }
    let fs = ContainerFs { pod, files };
    if let Some(failure) = user_failure(&flags, &fs) {
        return Err(failure);
    }
    if let Some(reason) = file_flags(name, &flags).find_map(|flag| file_error(name, flag, &fs)) {
        return Err(match name {
            "etcd" => etcd_failure("fatal", DISCOVERY_FAILED, &reason, FILES_OPENED),
            _ => command_failed(name, &reason, FILES_OPENED, now),
        });
    }
    if let Some(reason) = flags.iter().find_map(|flag| values::validation_error(name, flag, &fs)) {
        return Err(command_failed(name, &reason, FILES_OPENED, now));
    }
    let mut range = flags.iter().filter(|_| name == "kube-apiserver");
    let range = range.find(|flag| flag.name == "service-cluster-ip-range");
    if range.is_some_and(|flag| flag.value.split(',').next().and_then(Prefix::parse).is_none()) {
        return Err(command_failed(
            name,
            "service-cluster-ip-range[0] is not a valid cidr",
            FLAGS_PARSED,
            now,
        ));
    }
    etcd_client::connection_failure(name, &flags, &fs, now).map_or(Ok(()), Err)
}

/// Returns the failure if the user does not exist or cannot write to the data directory.
fn user_failure(flags: &[Flag], fs: &ContainerFs<'_>) -> Option<Failure> {
    let Some(user) = fs.user() else {
        let lines = vec![(Duration::ZERO, super::systemd::UNKNOWN_USER_ERROR.to_owned())];
        return Some(Failure { after: Duration::ZERO, code: 217, lines });
    };
    let dir = &flags.iter().find(|flag| flag.name == "data-dir")?.value;
    let entry = fs.files.entry(&fs.path(dir)?).ok()?;
    let reason = format!("cannot access data directory: open {dir}/.touch: permission denied");
    (!entry.allows(user, &[], 7))
        .then(|| etcd_failure("fatal", DISCOVERY_FAILED, &reason, FILES_OPENED))
}

/// Returns the failure of an etcd with these flags whose disk is full.
pub fn etcd_disk_full(flags: &[Flag]) -> Failure {
    let data_dir_flag = flags.iter().find(|flag| flag.name == "data-dir");
    let dir = data_dir_flag.map_or("/var/lib/etcd", |flag| &flag.value);
    let reason =
        format!("cannot access data directory: write {dir}/.touch: no space left on device");
    etcd_failure("fatal", DISCOVERY_FAILED, &reason, FILES_OPENED)
}

/// Returns the failure of an etcd that is told to listen on an address other than `own_ip`.
pub fn etcd_bind_failure(flags: &[Flag], own_ip: &str) -> Option<Failure> {
    let url = &flags.iter().rfind(|flag| flag.name == "listen-peer-urls")?.value;
    let address = url.split(',').next()?.rsplit('/').next()?;
    let ip: std::net::Ipv4Addr = address.split(':').next()?.parse().ok()?;
    let reason = format!("listen tcp {address}: bind: cannot assign requested address");
    (!ip.is_loopback() && !ip.is_unspecified() && ip.to_string() != own_ip)
        .then(|| etcd_failure("fatal", DISCOVERY_FAILED, &reason, FILES_OPENED))
}

/// Returns the failure of an etcd that cannot find its place in a cluster.
pub fn etcd_discovery_failure(reason: &str) -> Failure {
    etcd_failure("fatal", DISCOVERY_FAILED, reason, FILES_OPENED)
}

/// Returns the failure of an etcd whose flags are inconsistent.
pub fn etcd_invalid_flags(reason: &str) -> Failure {
    etcd_failure("warn", ("etcdmain/etcd.go:75", "failed to verify flags"), reason, FLAGS_PARSED)
}

/// Returns an etcd failure with one JSON log line.
fn etcd_failure(
    level: &str,
    (caller, text): (&str, &str),
    reason: &str,
    after: Duration,
) -> Failure {
    let line = format!(
        "{{\"level\":\"{level}\",\"caller\":\"{caller}\",\"msg\":\"{text}\",\"error\":{}}}\n",
        quote(reason)
    );
    Failure { after, code: 1, lines: vec![(after, line)] }
}

/// Returns the flags that name required files, in the order in which the files are opened.
fn file_flags<'a>(name: &str, flags: &'a [Flag]) -> impl Iterator<Item = &'a Flag> {
    let first = match name {
        "kube-apiserver" => "service-account",
        _ => "kubeconfig",
    };
    let names_file = |flag: &&Flag| {
        let name = flag.name.as_str();
        let suffixes = ["-file", "file", "kubeconfig", "-certificate", "-client-key", "config"];
        !flag.value.is_empty()
            && !name.ends_with("profile")
            && suffixes.iter().any(|suffix| name.ends_with(suffix))
    };
    let (early, late): (Vec<&Flag>, Vec<&Flag>) =
        flags.iter().filter(names_file).partition(|flag| flag.name.starts_with(first));
    early.into_iter().chain(late)
}

/// Returns the component's error if the file that a flag names cannot be read.
fn file_error(name: &str, flag: &Flag, fs: &ContainerFs<'_>) -> Option<String> {
    let path = &flag.value;
    let is_kubeconfig = flag.name.ends_with("kubeconfig");
    match fs.entry(path) {
        Ok(entry) if !entry.is_dir() => None,
        Ok(Entry { .. }) if is_kubeconfig => {
            Some(format!("error loading config file {}: read {path}: is a directory", quote(path)))
        }
        Ok(_) => Some(format!("read {path}: is a directory")),
        Err(FsError::PermissionDenied) => Some(format!("open {path}: permission denied")),
        Err(_) if is_kubeconfig => Some(format!("stat {path}: no such file or directory")),
        Err(_) if name == "kube-apiserver" && flag.name.starts_with("service-account") => {
            Some(format!(
                "failed to parse service-account-issuer-key-file: open {path}: no such file or directory"
            ))
        }
        Err(_) => Some(format!("open {path}: no such file or directory")),
    }
}
