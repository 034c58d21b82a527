//! Command-line tools that inspect and administer a machine: `systemctl`, `crictl`, `kubeadm` and
//! others.
//!
//! Each tool is a function of its arguments and a [`MachineContext`], and returns its side effects
//! as [`Effect`]s.
//!
//! Invariant: for any input, the output is bounded and the command takes no longer than the real
//! one.

mod crictl;
mod ctr;
mod docker;
mod foreign;
mod iptables;
pub mod journal;
mod kubeadm;
mod network;
mod openssl;
mod packages;
mod pods;
mod processes;
mod service;
pub mod text;
mod units;
mod users;

use crate::containers::Foreign;
use crate::{About, runtime};
use orrery_api::types::Uid;
use orrery_api::{Collection, Resource, Str};
use orrery_kubelet::Kubelet;
use orrery_programs::Stream;
use orrery_programs::files::{Entry, Files, whole};
use orrery_proxy as proxy;
use orrery_sim::{Duration, Rng, Time};

pub use service::{Service, Trouble, Unit};

/// A read-only view of a machine at one point in time, passed to every tool.
#[derive(Clone, Copy)]
pub struct Look<'a> {
    pub now: Time,
    pub installed: Time,
    pub hostname: &'a Str,
    pub ip: &'a Str,
    /// The source of key material.
    pub luck: &'a Rng,
    /// The first three octets of the node's pod CIDR.
    pub pods: [u8; 3],
    /// Total memory in bytes.
    pub memory: u64,
    /// The systemd services.
    pub services: &'a [Service],
    /// True if containerd runs with its CRI plugin disabled.
    pub lacks_cri: bool,
    /// The containers created outside Kubernetes.
    pub containers: &'a [Foreign],
    /// The running kubelet, or the last one that ran.
    pub kubelet: Option<&'a Kubelet>,
    /// The kube-proxy that programmed the node's packet rules, if any.
    pub proxy: Option<&'a proxy::Agent>,
    pub files: &'a dyn Files,
    /// The kubelet's static pod directory.
    pub folder: &'a str,
    /// The unit files as systemd last loaded them.
    pub units: &'a super::systemd::Units,
    /// The tool's working directory.
    pub here: &'a str,
    pub about: &'a About,
    /// A lookup of the cluster's objects, for tools with a suitable kubeconfig. Yields `None` while
    /// no API server responds.
    pub objects: &'a dyn Fn(Resource) -> Option<&'a Collection>,
    /// Piped standard input, if any.
    pub input: Option<&'a str>,
}

/// A change to the machine that a tool requests.
#[derive(Clone, Debug)]
pub enum Deed {
    PowerOff,
    Reboot,
    /// `systemctl daemon-reload`.
    Reload,
    /// An image pull into the container runtime.
    Pull(Str),
    /// A service start.
    Start(Unit),
    /// A service stop.
    Stop(Unit),
    /// A command to run in a pod's container: pod UID, container name and arguments.
    Exec(Uid, Str, Vec<Str>),
    /// A write of text to a file: path and contents.
    Write(String, Str),
    /// A file or directory to create or replace at a path.
    Put(Str, Entry),
    /// A recursive removal of a path.
    Remove(String),
    /// The removal of all pods that the kubelet has run, and of the etcd member's state.
    Clear,
    /// A stop of a pod's container: pod UID and container name.
    StopContainer(Uid, Str),
    /// An insert or update of an unmanaged container.
    Keep(Foreign),
    /// The removal of an unmanaged container: containerd namespace and ID.
    Discard(String, String),
}

/// The result of running a tool.
#[derive(Clone, Debug, Default)]
pub struct Outcome {
    /// The text written to stdout and stderr, in order.
    pub said: Vec<(Stream, String)>,
    /// The exit code.
    pub code: i32,
    /// The simulated run time.
    pub takes: Duration,
    pub deeds: Vec<Deed>,
    /// A shell script that the command continues as, and that produces all of its output.
    pub script: Option<Str>,
}

impl Outcome {
    /// Returns a successful result that prints `text` to stdout.
    pub fn said(text: impl Into<String>) -> Self {
        Self { said: vec![(Stream::Out, text.into())], ..Self::default() }
    }

    /// Returns a result that prints `text` to stderr and exits with `code`.
    pub fn failed(code: i32, text: impl Into<String>) -> Self {
        Self { said: vec![(Stream::Err, text.into())], code, ..Self::default() }
    }

    /// Returns a successful result with one effect and no output.
    pub fn does(deed: Deed) -> Self {
        Self { deeds: vec![deed], ..Self::default() }
    }
}

impl Look<'_> {
    /// Returns the state of a service, if the machine has it.
    fn service(&self, unit: Unit) -> Option<&Service> {
        self.services.iter().find(|service| service.unit == unit)
    }

    /// Returns whether the container runtime is stopped.
    pub fn is_runtime_down(&self) -> bool {
        self.services.iter().any(|it| matches!(it.unit, Unit::Runtime(_)) && it.stopped.is_some())
    }

    /// Returns the error that a CRI client gets at `socket`, if the runtime is unavailable.
    pub fn outage(&self, socket: &str) -> Option<String> {
        match self.is_runtime_down() {
            true => Some(runtime::nobody_at(socket)),
            false => self.lacks_cri.then(|| runtime::no_cri_at(socket)),
        }
    }

    /// Reads a text file, resolving `name` against the working directory.
    fn read(&self, name: &str) -> Option<Str> {
        super::text_of(&whole(self.here, name), self.files)
    }
}

/// Runs the tool named by the first element of `argv`.
pub fn run(words: &[Str], look: &Look<'_>) -> Outcome {
    let Some((name, args)) = words.split_first() else { return Outcome::default() };
    let args: Vec<&str> = args.iter().map(Str::as_str).collect();
    match name.rsplit('/').next().unwrap_or_default() {
        name @ ("apt" | "apt-cache" | "apt-get" | "apt-mark") => packages::run(name, &args, look),
        "containerd" if args == ["config", "default"] => Outcome::said(runtime::CONTAINERD),
        "crictl" => crictl::crictl(&args, look),
        name @ ("ctr" | "nerdctl" | "docker") if !docker::is_installed(name, look) => {
            Outcome::failed(127, format!("bash: {name}: command not found\n"))
        }
        "ctr" => ctr::ctr(&args, look),
        "docker" => docker::docker(&args, look),
        "reboot" => Outcome::does(Deed::Reboot),
        "free" => processes::free(&args, look),
        "ip" => network::ip(&args, look),
        "iptables" => iptables::iptables(&args, look),
        "iptables-save" => iptables::save(&args, look),
        "journalctl" => journal::journalctl(&args, look),
        "kubelet" if args.contains(&"--version") => {
            let version = crate::packages::version("kubelet", look.files);
            Outcome::said(format!("Kubernetes v{version}\n"))
        }
        "kubeadm" => kubeadm::kubeadm(&args, look),
        "nerdctl" => docker::nerdctl(&args, look),
        "nft" => iptables::nft(&args, look),
        "openssl" => openssl::openssl(&args, look),
        "poweroff" => Outcome::does(Deed::PowerOff),
        "ps" => processes::ps(&args, look),
        "service" if args.len() == 2 => units::systemctl(&[args[1], args[0]], look),
        "ss" => network::ss(&args, look),
        "systemctl" => units::systemctl(&args, look),
        "useradd" => users::useradd(&args, look),
        "uptime" => processes::uptime(look),
        name => {
            let called = [&[name][..], &args[..args.len().min(1)]].concat().join(" ");
            Outcome::failed(1, format!("{called}: this is not simulated\n"))
        }
    }
}
