//! Debian packages of Kubernetes: installed and available versions.
//!
//! Models the files of dpkg and apt: /var/lib/dpkg/status, and the source list for pkgs.k8s.io,
//! which has one repository per minor version.

use super::VERSION;
use orrery_programs::files::{FileKind, Files};
use orrery_sim::SharedSort;

/// The dpkg status database.
pub const STATUS: &str = "/var/lib/dpkg/status";
/// The apt source list for Kubernetes.
pub const SOURCES: &str = "/etc/apt/sources.list.d/kubernetes.list";
/// The names of the Kubernetes packages.
pub const NAMES: [&str; 3] = ["kubeadm", "kubectl", "kubelet"];
/// The latest patch of each minor version.
const RELEASES: [(&str, u32); 3] = [("1.34", 7), ("1.35", 4), ("1.36", 2)];
const URL: &str = "https://pkgs.k8s.io/core:/stable:/v";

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

/// Returns the initial dpkg status file.
pub fn initial_status() -> String {
    let one = |name: &str| Package {
        name: name.to_owned(),
        version: format!("{VERSION}-1.1"),
        is_held: true,
    };
    format_status(&NAMES.map(one))
}

/// Returns the initial apt source list.
pub fn initial_sources() -> String {
    let minor = VERSION.rsplit_once('.').map_or(VERSION, |(minor, _)| minor);
    format!("deb [signed-by=/etc/apt/keyrings/kubernetes-apt-keyring.gpg] {URL}{minor}/deb/ /\n")
}

/// Formats packages as a dpkg status file.
pub fn format_status(all: &[Package]) -> String {
    let one = |Package { name, version, is_held }: &Package| {
        let selection = if *is_held { "hold" } else { "install" };
        format!(
            "Package: {name}\nStatus: {selection} ok installed\nPriority: optional\nSection: \
             net\nMaintainer: Kubernetes Authors <dev@kubernetes.io>\nArchitecture: \
             amd64\nVersion: {version}\nHomepage: https://kubernetes.io\n"
        )
    };
    all.iter().map(one).collect::<Vec<_>>().join("\n")
}

fn text(path: &str, files: &dyn Files) -> String {
    match files.entry(path).map(|entry| entry.kind) {
        Ok(FileKind::Text(text)) => text.to_string(),
        _ => String::new(),
    }
}

/// Parses the installed packages from the dpkg status file.
pub fn installed(files: &dyn Files) -> Vec<Package> {
    let text = text(STATUS, files);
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

/// Returns the versions that apt can install, newest first.
pub fn available(files: &dyn Files) -> Vec<String> {
    let text = text(SOURCES, files);
    let lines = text.lines().filter(|line| line.trim_start().starts_with("deb "));
    let minors = lines.filter_map(|line| line.split_once(URL)?.1.split('/').next());
    let patches = |minor: &str| {
        let release = RELEASES.iter().find(|(release, _)| *release == minor);
        let last = release.map(|(_, last)| *last);
        last.into_iter()
            .flat_map(|last| (0..=last).rev())
            .map(|patch| format!("{minor}.{patch}-1.1"))
            .collect::<Vec<_>>()
    };
    let mut all: Vec<String> = minors.flat_map(patches).collect();
    all.shared_sort_by_key(|version| std::cmp::Reverse(parse_version(version)));
    all.dedup();
    all
}

/// Parses a version into major, minor and patch; `1.36.2-1.1` equals `v1.36.2`.
pub fn parse_version(version: &str) -> (u32, u32, u32) {
    let plain = version.trim_start_matches('v').split('-').next().unwrap_or_default();
    let mut parts = plain.split('.').map(|part| part.parse().unwrap_or_default());
    let mut next = || parts.next().unwrap_or_default();
    (next(), next(), next())
}
