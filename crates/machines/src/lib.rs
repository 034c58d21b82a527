//! What the machines of the cluster have on them for who logs in: files, and the programs that tell
//! of the machine and work for it.
//!
//! Models Debian 12 after `kubeadm init` and `kubeadm join`. Invariant: everything here is worked
//! out of what the simulation knows anyway, when somebody asks; a machine that nobody looks into
//! has none of it.

mod certificate;
pub mod components;
pub mod containers;
pub mod diagnosis;
pub mod drills;
pub mod etcd;
mod kubeadm;
pub mod kubelet;
pub mod launch;
mod logs;
pub mod manifest;
pub mod network;
pub mod packages;
pub mod runtime;
pub mod ssh;
mod system;
pub mod systemd;
pub mod tools;

pub use self::certificate::{Certificate, Name, Usage};
pub use self::kubeadm::{Authority, MANIFESTS, images, manifests, objects};
pub use self::logs::Logs;
pub use self::packages::is_release;
use orrery_api::Str;
use orrery_kubelet::cri::Engine;
use orrery_programs::files::{Entry, Files, Kind};
use orrery_sim::{Map, Rng, Time};

/// The version of Kubernetes that the packages have which are on every machine.
pub const VERSION: &str = "1.36.2";

/// Who has put Kubernetes on the machines.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Installer {
    /// kubeadm: the control plane runs in static pods.
    Kubeadm,
    /// A person, "the hard way": the control plane is services of systemd.
    Hand,
    /// Nobody yet: the machines have the packages, and wait for `kubeadm init`.
    Nobody,
}

/// What a machine is.
#[derive(Clone, Debug)]
pub struct About {
    /// Its name.
    pub name: Str,
    /// Its address.
    pub ip: Str,
    /// Which of the masters it is, counted from 0, if it is one.
    pub master: Option<usize>,
    /// The names and addresses of all masters.
    pub masters: Vec<(Str, Str)>,
    /// The URL at which every machine finds the API server.
    pub server: Str,
    /// What the addresses of its pods begin with.
    pub pods: [u8; 3],
    /// When kubeadm was run.
    pub installed: Time,
    /// The version of Kubernetes that it installed, such as `1.36.2`.
    pub version: Str,
    /// Whether it has been run there at all.
    pub has_joined: bool,
    /// Whether a plugin connects its pods.
    pub has_network: bool,
    /// Whether it stands in a cloud, which tells Kubernetes what it is.
    pub is_rented: bool,
    /// Where the numbers in keys come from; the same for all machines of a cluster.
    pub luck: Rng,
    /// Who has put Kubernetes on it.
    pub installer: Installer,
    /// What runs its containers.
    pub runtime: Engine,
}

impl About {
    /// Whether it is a master whose control plane is services.
    pub fn is_by_hand(&self) -> bool {
        self.installer == Installer::Hand && self.master.is_some()
    }
}

/// The text of a file.
fn text_of(path: &str, files: &dyn Files) -> Option<Str> {
    match files.entry(path).ok()?.kind {
        Kind::Text(text) => Some(text),
        _ => None,
    }
}

/// The files of a machine, with the folders that they are in.
#[derive(Clone, Debug)]
struct Disk {
    entries: Map<Str, Entry>,
    now: Time,
}

impl Disk {
    /// An empty one, written to at `now`.
    fn new(now: Time) -> Self {
        Self { entries: Map::new(), now }
    }

    /// What is on it, by paths; folders come before what is in them.
    fn into_entries(self) -> Vec<(Str, Entry)> {
        self.entries.iter().map(|(path, entry)| (path.clone(), entry.clone())).collect()
    }

    /// Puts something at a path.
    fn put(&mut self, path: &str, entry: Entry) {
        for (end, _) in path.match_indices('/') {
            let folder = if end == 0 { "/" } else { &path[..end] };
            if !self.entries.contains_key(folder) {
                let entry = Entry { changed: self.now, ..Entry::folder() };
                self.entries.insert(folder.into(), entry);
            }
        }
        self.entries.insert(path.into(), Entry { changed: self.now, ..entry });
    }

    fn text(&mut self, path: &str, mode: u16, text: impl Into<Str>) {
        self.put(path, Entry::text(text).with_mode(mode));
    }

    fn folder(&mut self, path: &str, mode: u16) {
        self.put(path, Entry::folder().with_mode(mode));
    }
}

/// The files that a machine begins with, by their paths.
pub fn files(about: &About) -> impl Iterator<Item = (Str, Entry)> {
    let mut disk = Disk::new(about.installed);
    system::install(about, &mut disk);
    kubeadm::install(about, &mut disk);
    disk.into_entries().into_iter()
}

/// Describes the only control plane node of a cluster, for tests here and in other crates.
#[doc(hidden)]
pub fn sample_master() -> About {
    About {
        name: "master-1".into(),
        ip: "192.168.1.11".into(),
        master: Some(0),
        masters: vec![("master-1".into(), "192.168.1.11".into())],
        server: "https://192.168.1.11:6443".into(),
        pods: [10, 244, 0],
        installed: Time::from_secs(1_767_603_600),
        version: VERSION.into(),
        has_joined: true,
        has_network: true,
        is_rented: false,
        installer: Installer::Kubeadm,
        runtime: Engine::Containerd,
        luck: Rng::new(1),
    }
}
