//! Node hosts as seen over SSH: their files, and the tools that inspect and administer them.
//!
//! Models Debian 12 after `kubeadm init` and `kubeadm join`.
//!
//! - `kubeadm` generates its files from flags or `--config`, and runs as a shell script whose
//!   phases call kubectl. `tools` has programs such as `crictl`.
//! - The `kernel`'s state is files under `/proc`, which a boot resets.
//! - `containers` holds those that no kubelet manages, as from `docker run`, and simulates them
//!   only when a command reads them.
//! - `drills` change only files and services, and `diagnosis` finds the fault without knowing which
//!   was injected.
//!
//! An inspected machine keeps a journal of its services' earlier states.
//!
//! Invariant: everything here is derived on demand from existing simulation state; a machine that
//! is never inspected stores none of it.

pub mod components;
pub mod containers;
pub mod diagnosis;
pub mod drills;
pub mod etcd;
pub mod kernel;
mod kubeadm;
pub mod kubelet;
pub mod launch;
mod logs;
pub mod manifest;
pub mod network;
pub mod nfs;
pub mod packages;
pub mod runtime;
pub mod ssh;
mod system;
pub mod systemd;
pub mod tools;

pub use self::certificate::{CertUsage, Certificate, DistinguishedName};
pub use self::kubeadm::{Authority, Installation, MANIFESTS, images, manifests, objects};
pub use self::logs::LogFiles;
pub use self::packages::is_release;
use orrery_api::Str;
use orrery_kubelet::cri::Engine;
use orrery_pki::issue as certificate;
use orrery_sim::{Map, Rng, Time};
use orrery_userland::files::{Entry, FileKind, Files};

/// The Kubernetes version of the packages preinstalled on every machine.
pub const VERSION: &str = "1.36.2";

/// The method by which Kubernetes was installed.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Installer {
    /// kubeadm: the control plane runs in static pods.
    Kubeadm,
    /// By hand ("the hard way"): the control plane runs as systemd services.
    Manual,
    /// Not yet: the machines have the packages, but `kubeadm init` has not run.
    NotInstalled,
}

/// The static description of a machine, from which its files are generated.
#[derive(Clone, Debug)]
pub struct MachineInfo {
    /// The hostname.
    pub name: Str,
    pub ip: Str,
    /// The zero-based index among the masters; `None` on a worker.
    pub master_index: Option<usize>,
    /// The hostnames and IP addresses of all masters.
    pub masters: Vec<(Str, Str)>,
    /// The API server URL that every machine uses.
    pub server_url: Str,
    /// The address of the load balancer in front of the API servers.
    pub balancer_ip: Str,
    /// The first three octets of the node's pod CIDR.
    pub pod_prefix: [u8; 3],
    /// The time at which kubeadm ran.
    pub installed_at: Time,
    /// The Kubernetes version that kubeadm installed, such as `1.36.2`.
    pub version: Str,
    /// The version of the preinstalled Kubernetes packages.
    pub package_version: Str,
    /// The version of the kubeadm package, which an upgrade installs first.
    pub kubeadm_version: Str,
    /// True if `kubeadm init` or `kubeadm join` has run on this machine.
    pub has_joined: bool,
    /// True if the kernel is set up for Kubernetes, and the packages are installed.
    pub is_prepared: bool,
    /// The configuration that the user gave `kubeadm init`; `None` for the standard one.
    pub installation: Option<std::sync::Arc<Installation>>,
    /// True if a CNI plugin is configured.
    pub has_network: bool,
    /// True for a cloud instance, whose kubelet runs with `--cloud-provider=external`.
    pub is_cloud_instance: bool,
    /// The source of key material; the same for all machines of a cluster.
    pub rng: Rng,
    pub installer: Installer,
    /// The container runtime.
    pub runtime: Engine,
}

impl MachineInfo {
    /// Returns whether this is a master whose control plane runs as systemd services.
    pub fn is_manual_master(&self) -> bool {
        self.installer == Installer::Manual && self.master_index.is_some()
    }
}

/// Returns the contents of a text file.
fn read_text(path: &str, files: &dyn Files) -> Option<Str> {
    match files.entry(path).ok()?.kind {
        FileKind::Text(text) => Some(text),
        _ => None,
    }
}

/// A builder for a machine's file tree that creates parent directories as needed.
#[derive(Clone, Debug)]
struct DiskBuilder {
    entries: Map<Str, Entry>,
    now: Time,
}

impl DiskBuilder {
    /// Creates an empty disk whose entries get the modification time `now`.
    fn new(now: Time) -> Self {
        Self { entries: Map::new(), now }
    }

    /// Returns all entries sorted by path, so directories precede their contents.
    fn into_entries(self) -> Vec<(Str, Entry)> {
        self.entries.iter().map(|(path, entry)| (path.clone(), entry.clone())).collect()
    }

    /// Inserts an entry, creating missing parent directories.
    fn put(&mut self, path: &str, entry: Entry) {
        for (end, _) in path.match_indices('/') {
            let dir = if end == 0 { "/" } else { &path[..end] };
            if !self.entries.contains_key(dir) {
                let entry = Entry { modified: self.now, ..Entry::dir() };
                self.entries.insert(dir.into(), entry);
            }
        }
        self.entries.insert(path.into(), Entry { modified: self.now, ..entry });
    }

    fn text(&mut self, path: &str, mode: u16, text: impl Into<Str>) {
        self.put(path, Entry::text(text).with_mode(mode));
    }

    fn dir(&mut self, path: &str, mode: u16) {
        self.put(path, Entry::dir().with_mode(mode));
    }
}

/// Returns a machine's initial files, by path.
pub fn files(info: &MachineInfo) -> impl Iterator<Item = (Str, Entry)> {
    let mut disk = DiskBuilder::new(info.installed_at);
    system::install(info, &mut disk);
    kubeadm::install(info, &mut disk);
    systemd::enable_services(info, &mut disk);
    disk.into_entries().into_iter()
}

/// Describes the only control plane node of a cluster, for tests here and in other crates.
#[doc(hidden)]
pub fn sample_master() -> MachineInfo {
    MachineInfo {
        name: "master-1".into(),
        ip: "192.168.1.11".into(),
        master_index: Some(0),
        masters: vec![("master-1".into(), "192.168.1.11".into())],
        server_url: "https://192.168.1.11:6443".into(),
        pod_prefix: [10, 244, 0],
        installed_at: Time::from_secs(1_767_603_600),
        version: VERSION.into(),
        package_version: VERSION.into(),
        kubeadm_version: VERSION.into(),
        balancer_ip: "192.168.1.10".into(),
        has_joined: true,
        is_prepared: true,
        installation: None,
        has_network: true,
        is_cloud_instance: false,
        installer: Installer::Kubeadm,
        runtime: Engine::Containerd,
        rng: Rng::new(1),
    }
}
