//! Command-line tools that inspect and administer a machine: `systemctl`, `crictl`, `kubeadm` and
//! others.
//!
//! Each tool is a function of its arguments and a [`MachineContext`], and returns its side effects
//! as [`Effect`]s.
//!
//! Invariant: for any input, the output is bounded and the command takes no longer than the real
//! one.

mod containers;
mod crictl;
mod crictl_extra;
mod ctr;
mod docker;
mod ip;
mod iptables;
pub mod journal;
mod journalctl;
mod kernel;
mod kubeadm;
mod links;
mod network;
mod nfs;
mod openssl;
mod packages;
mod processes;
mod service;
mod signals;
mod ssh_keygen;
mod systemctl;
mod systemctl_status;
pub mod text;
mod tput;
mod tree;
mod users;

use std::convert::identity;

use crate::containers::UnmanagedContainer;
use crate::packages::has_service;
use crate::{MachineInfo, runtime};
use orrery_api::types::Uid;
use orrery_api::{Collection, Resource, Str};
use orrery_kubelet::Kubelet;
use orrery_proxy as proxy;
use orrery_sim::support::Table;
use orrery_sim::{Duration, Printout, Rng, Time, declined};
use orrery_userland::Stream;
use orrery_userland::files::{Entry, Files, absolute_path};
use orrery_userland::getopt::{Args, FlagError, Flags, Style};

pub use service::{Service, ServiceFailure, Unit};

/// A read-only view of a machine at one point in time, passed to every tool.
#[derive(Clone, Copy)]
pub struct MachineContext<'a> {
    pub now: Time,
    pub installed_at: Time,
    pub hostname: &'a Str,
    pub ip: &'a Str,
    /// The name and home directory of the user.
    pub user: (&'a str, &'a str),
    /// The source of key material.
    pub rng: &'a Rng,
    /// The first three octets of the node's pod CIDR.
    pub pod_prefix: [u8; 3],
    /// Total memory in bytes.
    pub memory: u64,
    /// The systemd services.
    pub services: &'a [Service],
    /// True if containerd runs with its CRI plugin disabled.
    pub lacks_cri: bool,
    /// The containers created outside Kubernetes.
    pub containers: &'a [UnmanagedContainer],
    /// The running kubelet, or the last one that ran.
    pub kubelet: Option<&'a Kubelet>,
    /// The kube-proxy that programmed the node's packet rules, if any.
    pub proxy: Option<&'a proxy::Agent>,
    pub files: &'a dyn Files,
    /// The kubelet's static pod directory.
    pub static_pod_dir: &'a str,
    /// The name, text and modification time of each file that the kubelet last read there.
    pub manifests: &'a [(Str, Str, Time)],
    /// The settings with which the kubelet last started; `None` if they are kubeadm's.
    pub kubelet_settings: Option<&'a crate::kubelet::KubeletSettings>,
    /// The time at which the CNI configuration last began or ceased to work.
    pub network_changed: Time,
    pub journal: &'a journal::Journal,
    /// The IDs of the exited containers that `crictl rm` has removed.
    pub removed_containers: &'a [String],
    /// A lookup of the address and the pod prefix of every other node.
    pub peers: &'a dyn Fn() -> Vec<(std::net::Ipv4Addr, [u8; 3])>,
    /// Go's text/template, which the clients own. Yields `None` for any error.
    pub render_template: &'a dyn Fn(&str, &orrery_api::Value) -> Option<String>,
    /// A lookup of the NFS server of a machine, by name or address. Yields `None` if none answers.
    pub nfs_server: &'a dyn Fn(&str) -> Option<crate::nfs::Server>,
    /// The unit files as systemd last loaded them.
    pub units: &'a super::systemd::UnitFiles,
    /// The tool's working directory.
    pub cwd: &'a str,
    pub info: &'a MachineInfo,
    /// A lookup of the cluster's objects, for tools with a suitable kubeconfig. Yields `None` while
    /// no API server responds.
    pub objects: &'a dyn Fn(Resource) -> Option<&'a Collection>,
    /// A lookup of the name and peer URL of each member that a running etcd lists. The name is
    /// empty until the member has started.
    pub etcd_members: &'a dyn Fn() -> Vec<(Str, Str)>,
    /// What the control plane's processes on this machine have done.
    pub process_log: Option<&'a dyn orrery_kubelet::cri::ProcessLog>,
    /// Piped standard input, if any.
    pub stdin: Option<&'a str>,
}

/// A change to the machine that a tool requests.
#[derive(Clone, Debug)]
pub enum Effect {
    PowerOff,
    Reboot,
    /// `systemctl daemon-reload`.
    DaemonReload,
    /// An image pull into the container runtime.
    PullImage(Str),
    /// The removal of an image, by its full name.
    RemoveImage(Str),
    /// The removal of a pod's exited container, by ID.
    RemovePodContainer(String),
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
    ResetNode,
    /// The start of a cluster with the configuration that the user gave `kubeadm init`.
    Install(std::sync::Arc<crate::Installation>),
    /// A stop of a pod's container: pod UID and container name.
    StopContainer(Uid, Str),
    /// SIGTERM to a pod's container: pod UID and container name.
    TerminateContainer(Uid, Str),
    /// A signal that ends a service's process.
    Kill(Unit),
    /// An insert or update of an unmanaged container.
    SaveContainer(UnmanagedContainer),
    /// The removal of an unmanaged container: containerd namespace and ID.
    RemoveContainer(String, String),
}

/// The result of running a tool.
#[derive(Clone, Debug, Default)]
pub struct ToolResult {
    /// The text written to stdout and stderr, in order.
    pub output: Vec<(Stream, Printout)>,
    /// The exit code.
    pub code: i32,
    /// The simulated run time.
    pub duration: Duration,
    pub effects: Vec<Effect>,
    /// A shell script that the command continues as, and that produces all of its output.
    pub script: Option<Str>,
    /// The name under which it found no machine.
    pub unknown_machine: Option<Str>,
}

impl ToolResult {
    /// Returns a successful result that prints `text` to stdout.
    pub fn stdout(text: impl Into<Printout>) -> Self {
        Self { output: vec![(Stream::Out, text.into())], ..Self::default() }
    }

    /// Returns a result that prints `text` to stderr and exits with `code`.
    pub fn failed(code: i32, text: impl Into<Printout>) -> Self {
        Self { output: vec![(Stream::Err, text.into())], code, ..Self::default() }
    }

    /// Returns the refusal of a feature that the real program has.
    pub fn not_simulated(feature: &str) -> Self {
        Self::failed(2, declined!("{feature} is not simulated\n"))
    }

    /// Returns a successful result with one effect and no output.
    pub fn with_effect(effect: Effect) -> Self {
        Self { effects: vec![effect], ..Self::default() }
    }
}

impl From<FlagError> for ToolResult {
    fn from(error: FlagError) -> Self {
        Self::failed(error.code, error.message + "\n")
    }
}

/// Parses the arguments of `program` against its table in the support file `support`.
fn parse_flags<'a>(
    support: &'static str,
    program: &str,
    style: Style,
    args: &[&'a str],
) -> Result<Args<'a>, FlagError> {
    Flags::new(program, &[Table::of(support, program)], style).parse(args)
}

impl MachineContext<'_> {
    /// Returns whether the machine has this service and it is stopped.
    fn is_stopped(&self, unit: Unit) -> bool {
        self.service(unit).is_some_and(|service| service.stopped.is_some())
    }

    /// Returns the state of a service, if the machine has it.
    fn service(&self, unit: Unit) -> Option<&Service> {
        self.services.iter().find(|service| service.unit == unit)
    }

    /// Returns whether the container runtime is stopped.
    pub fn is_runtime_down(&self) -> bool {
        self.services.iter().any(|it| matches!(it.unit, Unit::Runtime(_)) && it.stopped.is_some())
            || !Unit::for_runtime(self.info.runtime).all(|it| has_service(it, self.files))
    }

    /// Returns the error that a CRI client gets at `socket`, if the runtime is unavailable.
    pub fn cri_error(&self, socket: &str) -> Option<String> {
        match self.is_runtime_down() {
            true => Some(runtime::dial_error(socket)),
            false => self.lacks_cri.then(|| runtime::unimplemented_error(socket)),
        }
    }

    /// Reads a text file, resolving `name` against the working directory.
    fn read(&self, name: &str) -> Option<Str> {
        super::read_text(&absolute_path(self.cwd, name), self.files)
    }
}

/// Runs the tool named by the first element of `argv`.
pub fn run(argv: &[Str], ctx: &MachineContext<'_>) -> ToolResult {
    let Some((name, args)) = argv.split_first() else { return ToolResult::default() };
    let args: Vec<&str> = args.iter().map(Str::as_str).collect();
    match name.rsplit('/').next().unwrap_or_default() {
        name if packages::NAMES.contains(&name) => packages::run(name, &args, ctx),
        name if kernel::NAMES.contains(&name) => kernel::run(name, &args, ctx),
        "crictl" => crictl::crictl(&args, ctx).unwrap_or_else(identity),
        "ctr" => ctr::ctr(&args, ctx),
        "docker" => docker::docker(&args, ctx),
        "reboot" => ToolResult::with_effect(Effect::Reboot),
        "exportfs" => nfs::exportfs(&args, ctx).unwrap_or_else(identity),
        "runc" => docker::runc(&args),
        "free" => processes::free(&args, ctx),
        "ip" => ip::ip(&args, ctx).unwrap_or_else(identity),
        "iptables" => iptables::iptables(&args, ctx),
        "iptables-save" => iptables::save(&args, ctx),
        "journalctl" => journalctl::journalctl(&args, ctx).unwrap_or_else(identity),
        "kubelet" if args.contains(&"--version") => {
            let version = crate::packages::version("kubelet", ctx.files);
            ToolResult::stdout(format!("Kubernetes v{version}\n"))
        }
        "kill" => signals::kill(&args, ctx),
        name @ ("killall" | "pgrep" | "pidof" | "pkill") => signals::find(name, &args, ctx),
        "kubeadm" => kubeadm::kubeadm(&args, ctx),
        "nerdctl" => docker::nerdctl(&args, ctx),
        "nft" => iptables::nft(&args, ctx),
        "openssl" => openssl::openssl(&args, ctx),
        "poweroff" => ToolResult::with_effect(Effect::PowerOff),
        "ps" => processes::ps(&args, ctx),
        "service" if args.len() == 2 => {
            systemctl::systemctl(&[args[1], args[0]], ctx).unwrap_or_else(identity)
        }
        "showmount" => nfs::showmount(&args, ctx).unwrap_or_else(identity),
        "ss" => network::ss(&args, ctx).unwrap_or_else(identity),
        "ssh-keygen" => ssh_keygen::ssh_keygen(&args, ctx).unwrap_or_else(identity),
        "systemctl" => systemctl::systemctl(&args, ctx).unwrap_or_else(identity),
        "tput" => tput::tput(&args),
        "tree" => tree::tree(&args, ctx).unwrap_or_else(identity),
        "useradd" => users::useradd(&args, ctx),
        "uptime" => processes::uptime(ctx),
        name => {
            let command = [&[name][..], &args[..args.len().min(1)]].concat().join(" ");
            ToolResult::failed(1, declined!("{command}: this is not simulated\n"))
        }
    }
}
