//! The programs that tell of the machine they run on, or work for it.
//!
//! Each is a function of its words and of a [`Look`] at the machine; what it wants done it leaves
//! as a [`Deed`]. Invariant: whatever is typed, the answer is bounded and takes no longer than the
//! real one.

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

/// A machine at a moment, as its tools find it.
#[derive(Clone, Copy)]
pub struct Look<'a> {
    /// The moment.
    pub now: Time,
    /// When the machine was installed.
    pub installed: Time,
    /// Its name.
    pub hostname: &'a Str,
    /// Its address.
    pub ip: &'a Str,
    /// Where the numbers in keys come from.
    pub luck: &'a Rng,
    /// What the addresses of its pods begin with.
    pub pods: [u8; 3],
    /// How many bytes of memory it has.
    pub memory: u64,
    /// Its services.
    pub services: &'a [Service],
    /// Whether containerd runs without its plugin for the CRI.
    pub lacks_cri: bool,
    /// The containers that people have made past Kubernetes.
    pub containers: &'a [Foreign],
    /// The kubelet that runs, or that ran last.
    pub kubelet: Option<&'a Kubelet>,
    /// Who has written the rules of its kernel, if anybody has.
    pub proxy: Option<&'a proxy::Agent>,
    /// Its files.
    pub files: &'a dyn Files,
    /// The folder of static pods that its kubelet reads.
    pub folder: &'a str,
    /// What systemd has read of its unit files.
    pub units: &'a super::systemd::Units,
    /// The folder in which the tool is started.
    pub here: &'a str,
    /// What the machine is.
    pub about: &'a About,
    /// The objects of the cluster, for who has the right kubeconfig; none while no API server
    /// answers.
    pub objects: &'a dyn Fn(Resource) -> Option<&'a Collection>,
    /// What is piped into it.
    pub input: Option<&'a str>,
}

/// What a tool wants done to the machine.
#[derive(Clone, Debug)]
pub enum Deed {
    /// It is to be switched off.
    PowerOff,
    /// It is to be switched off and on.
    Reboot,
    /// systemd is to read its unit files anew.
    Reload,
    /// Its runtime is to have this image.
    Pull(Str),
    /// A service is to run.
    Start(Unit),
    /// A service is to end.
    Stop(Unit),
    /// A program is to be run in a container of a pod.
    Exec(Uid, Str, Vec<Str>),
    /// A file is to have this text.
    Write(String, Str),
    /// This is to be at a path.
    Put(Str, Entry),
    /// What is at a path is to go, with all that is in it.
    Remove(String),
    /// No pod is to be left of those that the kubelet has run, nor anything of etcd.
    Clear,
    /// A container of a pod is to end.
    StopContainer(Uid, Str),
    /// A container outside Kubernetes is to be so from now on.
    Keep(Foreign),
    /// The one with this namespace and identity is to go.
    Discard(String, String),
}

/// What came of a tool.
#[derive(Clone, Debug, Default)]
pub struct Outcome {
    /// What it has printed.
    pub said: Vec<(Stream, String)>,
    /// Its exit code.
    pub code: i32,
    /// How long it took.
    pub takes: Duration,
    /// What it wants done.
    pub deeds: Vec<Deed>,
    /// It goes on as this script of the shell, which says everything.
    pub script: Option<Str>,
}

impl Outcome {
    /// A tool has printed this, and all is well.
    pub fn said(text: impl Into<String>) -> Self {
        Self { said: vec![(Stream::Out, text.into())], ..Self::default() }
    }

    /// It has complained, and ends with this code.
    pub fn failed(code: i32, text: impl Into<String>) -> Self {
        Self { said: vec![(Stream::Err, text.into())], code, ..Self::default() }
    }

    /// It wants this done, and says nothing.
    pub fn does(deed: Deed) -> Self {
        Self { deeds: vec![deed], ..Self::default() }
    }
}

impl Look<'_> {
    /// How a service is, if the machine has it.
    fn service(&self, unit: Unit) -> Option<&Service> {
        self.services.iter().find(|service| service.unit == unit)
    }

    /// Whether its container runtime has been stopped.
    pub fn is_runtime_down(&self) -> bool {
        self.services.iter().any(|it| matches!(it.unit, Unit::Runtime(_)) && it.stopped.is_some())
    }

    /// Why a client of the CRI gets no answer at the socket of the runtime, if it gets none.
    pub fn outage(&self, socket: &str) -> Option<String> {
        match self.is_runtime_down() {
            true => Some(runtime::nobody_at(socket)),
            false => self.lacks_cri.then(|| runtime::no_cri_at(socket)),
        }
    }

    /// The text of a file.
    fn read(&self, name: &str) -> Option<Str> {
        super::text_of(&whole(self.here, name), self.files)
    }
}

/// Runs a tool by its words.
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
