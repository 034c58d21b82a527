//! Debian packages of Kubernetes and containerd: installed and available versions, and their files.
//!
//! Models the files of dpkg and apt: /var/lib/dpkg/status, and the package lists that `apt-get
//! update` downloads. pkgs.k8s.io has one repository per minor version.

use super::tools::Unit;
use super::{DiskBuilder, Engine, MANIFESTS, MachineInfo, VERSION, read_text, runtime, system};
use orrery_sim::SharedSort;
use orrery_userland::files::{Entry, FileKind, Files};

/// The dpkg status database.
pub const STATUS: &str = "/var/lib/dpkg/status";
/// The directory of downloaded package lists.
pub const LISTS: &str = "/var/lib/apt/lists";
/// The packages that have the version of Kubernetes.
pub const NAMES: [&str; 3] = ["kubeadm", "kubectl", "kubelet"];
/// The latest patch of each minor version.
pub const RELEASES: [(&str, u32); 3] = [("1.34", 7), ("1.35", 4), ("1.36", 2)];
/// The start of a Kubernetes repository's address, which the minor version follows.
pub const KUBERNETES_URL: &str = "https://pkgs.k8s.io/core:/stable:/v";
pub const DOCKER_URL: &str = "https://download.docker.com/linux/debian";
/// The owner that the signing key of the Kubernetes repositories names.
pub const KUBERNETES_SIGNER: &str = "pkgs.k8s.io";
/// The packages of Debian that every machine has.
const BASE: &str = "apt-transport-https=2.6.1 ca-certificates=20230311 curl=7.88.1-10 \
    gnupg=2.2.40-1.1 gnupg2=2.2.40-1.1 gpg=2.2.40-1.1 iptables=1.8.9-2 jq=1.6-2.1 \
    lsb-release=12.0-1 nano=7.2-1 software-properties-common=0.99.30-4 vim=2:9.0.1378-2 \
    wget=1.21.3-1";
/// The further packages of Debian whose programs are simulated. Only `tree` and BIND's tools are
/// missing before.
const OPTIONAL: &str = "bind9-dnsutils=1:9.18.33-1 dnsutils=1:9.18.33-1 \
    coreutils=9.1-1 etcd-client=3.4.23-4 gettext-base=0.21-12 gzip=1.12-1 \
    iproute2=6.1.0-3 iputils-ping=3:20221126-1 less=590-2 netcat-openbsd=1.219-1 \
    openssh-client=1:9.2p1-2 openssl=3.0.16-1 procps=2:4.0.2-3 sshpass=1.09-1 tar=1.34-1 \
    telnet=0.17-44 tree=2.1.0-1";
/// The CNI plugin binaries.
const PLUGINS: [&str; 6] = ["bridge", "host-local", "loopback", "portmap", "ptp", "tuning"];
const CNI_VERSION: &str = "1.8.0-1.1";
/// The configuration in Docker's package of containerd, which does not serve the CRI.
const DOCKERS_CONTAINERD: &str = "disabled_plugins = [\"cri\"]\n\n#root = \"/var/lib/containerd\"\n\
    #state = \"/run/containerd\"\n";

/// Returns whether `version`, such as `1.35.4`, is a known Kubernetes release.
pub fn is_release(version: &str) -> bool {
    RELEASES.iter().any(|(minor, last)| {
        let patch = version.strip_prefix(minor).and_then(|rest| rest.strip_prefix('.'));
        patch.is_some_and(|patch| (0..=*last).any(|known| known.to_string() == patch))
    })
}

/// An installed package.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Package {
    pub name: String,
    /// The package version, such as `1.36.2-1.1`.
    pub version: String,
    /// True after `apt-mark hold`.
    pub is_held: bool,
}

impl Package {
    pub fn new(name: &str, version: &str) -> Self {
        Self { name: name.to_owned(), version: version.to_owned(), is_held: false }
    }
}

fn minor_of(version: &str) -> &str {
    version.rsplit_once('.').map_or(version, |(minor, _)| minor)
}

fn containerd_version() -> String {
    format!("{}-1", Engine::Containerd.version())
}

/// Writes the packages of a new machine, and the apt sources that they came from.
pub(super) fn install(info: &MachineInfo, disk: &mut DiskBuilder) {
    const KEY: &str = "/etc/apt/keyrings/kubernetes-apt-keyring.gpg";
    let base = BASE.split(' ').filter_map(|it| it.split_once('='));
    let mut all: Vec<Package> = base.map(|(name, version)| Package::new(name, version)).collect();
    let debian = "deb http://deb.debian.org/debian bookworm main\n";
    disk.text("/etc/apt/sources.list", 0o644, debian);
    // A machine that has another runtime has it from the start.
    if info.is_prepared || info.runtime != Engine::Containerd {
        all.push(match info.runtime {
            Engine::Containerd => Package::new("containerd", &containerd_version()),
            Engine::CriO => Package::new("cri-o", info.runtime.version()),
            Engine::Docker => Package::new("containerd.io", &containerd_version()),
        });
        let (path, text) = runtime::configuration(info.runtime);
        disk.text(path, 0o644, text);
        disk.text(info.runtime.socket(), 0o660, "");
    }
    if info.is_prepared {
        let minor = minor_of(&info.package_version);
        let url = format!("{KUBERNETES_URL}{minor}/deb/");
        let source = format!("deb [signed-by={KEY}] {url} /\n");
        disk.text("/etc/apt/sources.list.d/kubernetes.list", 0o644, source);
        disk.text(KEY, 0o644, format!("Comment: {KUBERNETES_SIGNER}\n"));
        disk.text(&list_path(&url), 0o644, "");
        let held = |name| {
            let version =
                if name == "kubeadm" { &info.kubeadm_version } else { &info.package_version };
            Package { is_held: true, ..Package::new(name, &format!("{version}-1.1")) }
        };
        all.extend(NAMES.map(held));
        all.push(Package::new("cri-tools", &format!("{minor}.0-1.1")));
        all.push(Package::new("kubernetes-cni", CNI_VERSION));
        for name in ["kubeadm", "kubelet", "kubernetes-cni"] {
            files_of(name).into_iter().for_each(|(path, entry)| disk.put(&path, entry));
        }
    }
    disk.text(STATUS, 0o644, format_status(&all));
}

/// Returns the files of a package that the simulation reads.
pub fn files_of(name: &str) -> Vec<(String, Entry)> {
    const UNIT: &str = "/usr/lib/systemd/system/kubelet.service";
    let text = |path: &str, text: &str| (path.to_owned(), Entry::text(text));
    let runtime = |config| {
        let (path, _) = runtime::configuration(Engine::Containerd);
        vec![text(path, config), text(Engine::Containerd.socket(), "")]
    };
    match name {
        "containerd" => runtime("version = 3\n"),
        "containerd.io" => runtime(DOCKERS_CONTAINERD),
        "kubeadm" => vec![text(&format!("{UNIT}.d/10-kubeadm.conf"), system::DROP_IN)],
        "kubelet" => vec![text(UNIT, system::UNIT), (MANIFESTS.to_owned(), Entry::dir())],
        crate::nfs::PACKAGE => crate::nfs::package_files(),
        "kubernetes-cni" => {
            let program = Entry { kind: FileKind::Bytes(4_500_000), ..Entry::text("") };
            let program = program.with_mode(0o755);
            PLUGINS.map(|name| (format!("/opt/cni/bin/{name}"), program.clone())).into()
        }
        _ => Vec::new(),
    }
}

/// Returns the file that holds a repository's downloaded package list.
pub fn list_path(url: &str) -> String {
    let name = url.trim_start_matches("https://").trim_end_matches('/').replace('/', "_");
    format!("{LISTS}/{name}_Packages")
}

/// Returns whether the package of a service is installed.
pub fn has_service(unit: Unit, files: &dyn Files) -> bool {
    let status = read_text(STATUS, files).unwrap_or_default();
    match unit {
        Unit::Kubelet => status.contains("Package: kubelet\n"),
        Unit::CONTAINERD => status.contains("Package: containerd"),
        Unit::Nfs => status.contains("Package: nfs-kernel-server\n"),
        _ => true,
    }
}

/// Formats packages as a dpkg status file.
pub fn format_status(all: &[Package]) -> String {
    let one = |Package { name, version, is_held }: &Package| {
        let selection = if *is_held { "hold" } else { "install" };
        format!(
            "Package: {name}\nStatus: {selection} ok installed\nArchitecture: amd64\nVersion: \
             {version}\n"
        )
    };
    all.iter().map(one).collect::<Vec<_>>().join("\n")
}

/// Parses the installed packages from the dpkg status file.
pub fn installed(files: &dyn Files) -> Vec<Package> {
    let text = read_text(STATUS, files).unwrap_or_default();
    let read = |stanza: &str| {
        let field = |name: &str| {
            let line = stanza.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(": "));
            line.map(str::to_owned)
        };
        let state = field("Status")?;
        state.ends_with(" installed").then_some(Package {
            name: field("Package")?,
            version: field("Version")?,
            is_held: state.starts_with("hold"),
        })
    };
    text.split("\n\n").filter_map(read).collect()
}

/// Returns the Kubernetes version of an installed package, such as `1.36.2`, or the default version
/// if it is not installed.
pub fn version(name: &str, files: &dyn Files) -> String {
    let found = installed(files).into_iter().find(|package| package.name == name);
    let found = found.map(|package| package.version);
    let plain = found.as_deref().and_then(|version| version.split('-').next());
    plain.unwrap_or(VERSION).to_owned()
}

/// Returns the versions of a package that apt can install, newest first, each with its repository.
pub fn available(name: &str, files: &dyn Files) -> Vec<(String, String)> {
    let has_list = |url: &str| files.entry(&list_path(url)).is_ok();
    let mut all = Vec::new();
    for (minor, last) in RELEASES {
        let url = format!("{KUBERNETES_URL}{minor}/deb");
        let versions = match name {
            _ if !has_list(&url) => Vec::new(),
            "cri-tools" => vec![format!("{minor}.0-1.1")],
            "kubernetes-cni" => vec![CNI_VERSION.to_owned()],
            _ if NAMES.contains(&name) => {
                (0..=last).map(|it| format!("{minor}.{it}-1.1")).collect()
            }
            _ => Vec::new(),
        };
        all.extend(versions.into_iter().map(|version| (version, format!("{url} "))));
    }
    let debian = || "http://deb.debian.org/debian bookworm/main amd64".to_owned();
    if name == "containerd" {
        all.push((containerd_version(), debian()));
    } else if name == "containerd.io" && has_list(DOCKER_URL) {
        all.push((containerd_version(), format!("{DOCKER_URL} bookworm/stable amd64")));
    }
    let base = [BASE, OPTIONAL, crate::nfs::PACKAGES].into_iter().flat_map(|it| it.split(' '));
    let base = base.filter_map(|it| it.strip_prefix(name)?.strip_prefix('='));
    all.extend(base.map(|version| (version.to_owned(), debian())));
    all.shared_sort_by(|a, b| parse_version(&b.0).cmp(&parse_version(&a.0)));
    all
}

/// Parses a version into major, minor and patch; `1.36.2-1.1` equals `v1.36.2`.
pub fn parse_version(version: &str) -> (u32, u32, u32) {
    let plain = version.trim_start_matches('v').split('-').next().unwrap_or_default();
    let mut parts = plain.split('.').map(|part| part.parse().unwrap_or_default());
    let mut next = || parts.next().unwrap_or_default();
    (next(), next(), next())
}
