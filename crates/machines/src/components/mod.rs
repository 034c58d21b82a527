//! Control plane component startup: validates a component's flags and files against a machine.
//!
//! Models how the Kubernetes components and etcd parse flags and open files. On an error they log a
//! line and exit. Components that start successfully are simulated elsewhere.

mod store;
pub mod values;

use super::manifest::Visible;
use orrery_api::types::Pod;
use orrery_api::{Str, Typed, klog, quote};
use orrery_kubelet::cri::Failure;
use orrery_kubelet::workload::words;
use orrery_programs::files::{Entry, Fault, Files};
use orrery_programs::getopt::{Arg, Parser, Style};
use orrery_sim::{Duration, Time};

/// The flags that each component accepts, and other named lists.
const FLAGS: &str = include_str!("flags.txt");
/// The time from process start until flags are parsed; `FILES_OPENED` is the same for files.
const READ: Duration = Duration::from_millis(80);
const OPENED: Duration = Duration::from_millis(400);
/// The time for which an API server tries to reach etcd.
const UNREACHABLE: Duration = Duration::from_secs(20);

/// The caller and message of etcd's fatal startup log line.
const DISCOVERY: (&str, &str) = ("etcdmain/etcd.go:183", "discovery failed");

/// Returns a named list from flags.txt with `+` includes expanded; empty for an unknown name.
fn flags_of(program: &str) -> Vec<&'static str> {
    let of = |line: &&str| line.split_once(':').is_some_and(|(name, _)| name == program);
    let line = FLAGS.lines().find(of).and_then(|line| line.split_once(':'));
    let names = line.into_iter().flat_map(|(_, names)| names.split_whitespace());
    let all = names.flat_map(|name| match name.strip_prefix('+') {
        Some(other) => flags_of(other),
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
pub fn flags(words: &[Str]) -> Vec<Flag> {
    let mut parser = Parser::new(words, Style::LongOnly);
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
fn log(level: char, from: &str, text: &str, at: Time) -> String {
    klog::line(level, at, 1, from, text)
}

/// Returns the failure of a component that parsed its flags and then logs "command failed".
fn failed(name: &str, why: &str, after: Duration, now: Time) -> Failure {
    let mut lines = Vec::new();
    if name != "kube-apiserver" {
        let text = "Generated self-signed cert in-memory";
        lines.push((OPENED / 2, log('I', "serving.go:411", text, now + OPENED / 2)));
    }
    let text = format!("\"command failed\" err={}", quote(why));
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
    let (from, text) = match name {
        "kube-scheduler" => ("server.go:338", "\"Leaderelection lost\""),
        _ => ("controllermanager.go:440", "\"leaderelection lost/stopped\""),
    };
    let lines = vec![
        (after, log('I', "leaderelection.go:304", &renew, now)),
        (after, log('E', from, text, now)),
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
    let words = words(container, &[]);
    let program = words.first().map(|word| word.rsplit('/').next().unwrap_or_default());
    // A container without an image represents a systemd service.
    if let Some(why) = super::systemd::not_found(&words, &format!("/usr/local/bin/{name}"))
        .filter(|_| container.image.is_empty())
    {
        return Err(Failure {
            after: Duration::ZERO,
            code: 203,
            lines: vec![(Duration::ZERO, why)],
        });
    }
    if program != Some(name) {
        let program = words.first().cloned().unwrap_or_default();
        let why = format!(
            "failed to create containerd task: failed to create shim task: OCI runtime create \
             failed: runc create failed: unable to start container process: exec: {}: executable \
             file not found in $PATH",
            quote(&program)
        );
        return Err(Failure {
            after: Duration::ZERO,
            code: 128,
            lines: vec![(Duration::ZERO, why)],
        });
    }
    let (known, given) = (flags_of(name), flags(&words[1..]));
    if let Some(flag) = given.iter().find(|flag| !known.contains(&flag.name.as_str())) {
        let (text, code) = match name {
            "etcd" => (format!("flag provided but not defined: -{}\n", flag.name), 2),
            _ => (format!("Error: unknown flag: --{}\n", flag.name), 1),
        };
        return Err(Failure { after: READ, code, lines: vec![(READ, text)] });
    }
    if let Some(why) = given.iter().find_map(values::mistyped) {
        return Err(Failure {
            after: READ,
            code: 1,
            lines: vec![(READ, format!("Error: {why}\n"))],
        });
    }
    let visible = Visible { pod, files };
    if let Some(failure) = unfit_user(&given, &visible) {
        return Err(failure);
    }
    if let Some(why) = given_files(name, &given).find_map(|flag| trouble(name, flag, &visible)) {
        return Err(match name {
            "etcd" => told("fatal", DISCOVERY, &why, OPENED),
            _ => failed(name, &why, OPENED, now),
        });
    }
    if let Some(why) = given.iter().find_map(|flag| values::invalid(name, flag, &visible)) {
        return Err(failed(name, &why, OPENED, now));
    }
    let mut range = given.iter().filter(|_| name == "kube-apiserver");
    let range = range.find(|flag| flag.name == "service-cluster-ip-range");
    if range.is_some_and(|flag| !is_range(flag.value.split(',').next().unwrap_or_default())) {
        return Err(failed(name, "service-cluster-ip-range[0] is not a valid cidr", READ, now));
    }
    store::trouble(name, &given, &visible, now).map_or(Ok(()), Err)
}

/// Returns the failure if the user does not exist or cannot write to the data directory.
fn unfit_user(given: &[Flag], visible: &Visible<'_>) -> Option<Failure> {
    let Some(user) = visible.user() else {
        let lines = vec![(Duration::ZERO, super::systemd::NO_USER.to_owned())];
        return Some(Failure { after: Duration::ZERO, code: 217, lines });
    };
    let folder = &given.iter().find(|flag| flag.name == "data-dir")?.value;
    let entry = visible.files.entry(&visible.path(folder)?).ok()?;
    let why = format!("cannot access data directory: open {folder}/.touch: permission denied");
    (!entry.allows(user, &[], 7)).then(|| told("fatal", DISCOVERY, &why, OPENED))
}

/// Returns the failure of an etcd with these flags whose disk is full.
pub fn no_room(flags: &[Flag]) -> Failure {
    let given = flags.iter().find(|flag| flag.name == "data-dir");
    let folder = given.map_or("/var/lib/etcd", |flag| &flag.value);
    let why =
        format!("cannot access data directory: write {folder}/.touch: no space left on device");
    told("fatal", DISCOVERY, &why, OPENED)
}

/// Returns whether `text` is a CIDR, such as `10.96.0.0/12`.
fn is_range(text: &str) -> bool {
    let Some((ip, length)) = text.split_once('/') else { return false };
    let most = match ip.parse::<std::net::IpAddr>() {
        Ok(ip) if ip.is_ipv4() => 32,
        Ok(_) => 128,
        Err(_) => return false,
    };
    length.parse::<u8>().is_ok_and(|length| length <= most)
}

/// Returns the failure of an etcd whose flags are inconsistent.
pub fn unverified(why: &str) -> Failure {
    told("warn", ("etcdmain/etcd.go:75", "failed to verify flags"), why, READ)
}

/// Returns an etcd failure with one JSON log line.
fn told(level: &str, (caller, text): (&str, &str), why: &str, after: Duration) -> Failure {
    let line = format!(
        "{{\"level\":\"{level}\",\"caller\":\"{caller}\",\"msg\":\"{text}\",\"error\":{}}}\n",
        quote(why)
    );
    Failure { after, code: 1, lines: vec![(after, line)] }
}

/// Returns the flags that name required files, in the order in which the files are opened.
fn given_files<'a>(name: &str, given: &'a [Flag]) -> impl Iterator<Item = &'a Flag> {
    let first = match name {
        "kube-apiserver" => "service-account",
        _ => "kubeconfig",
    };
    let names_file = |flag: &&Flag| {
        let name = flag.name.as_str();
        let ends = ["-file", "file", "kubeconfig", "-certificate", "-client-key", "-config"];
        flag.value.starts_with('/') && ends.iter().any(|end| name.ends_with(end))
    };
    let (early, late): (Vec<&Flag>, Vec<&Flag>) =
        given.iter().filter(names_file).partition(|flag| flag.name.starts_with(first));
    early.into_iter().chain(late)
}

/// Returns the component's error if the file that a flag names cannot be read.
fn trouble(name: &str, flag: &Flag, visible: &Visible<'_>) -> Option<String> {
    let path = &flag.value;
    let is_kubeconfig = flag.name.ends_with("kubeconfig");
    match visible.entry(path) {
        Ok(entry) if !entry.is_folder() => None,
        Ok(Entry { .. }) if is_kubeconfig => {
            Some(format!("error loading config file {}: read {path}: is a directory", quote(path)))
        }
        Ok(_) => Some(format!("read {path}: is a directory")),
        Err(Fault::Denied) => Some(format!("open {path}: permission denied")),
        Err(_) if is_kubeconfig => Some(format!("stat {path}: no such file or directory")),
        Err(_) if name == "kube-apiserver" && flag.name.starts_with("service-account") => {
            Some(format!(
                "failed to parse service-account-issuer-key-file: open {path}: no such file or directory"
            ))
        }
        Err(_) => Some(format!("open {path}: no such file or directory")),
    }
}
