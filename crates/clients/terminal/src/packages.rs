//! Packages as the terminal sees them: the programs that a machine lacks until they are installed,
//! and the signing keys of their repositories.

use super::host::RemoteMachine;
use orrery_api::Str;

/// Programs, and how the dpkg status entries of the packages that contain them begin.
const PACKAGES: [(&str, &str); 13] = [
    ("containerd", "containerd"),
    ("crictl", "cri-tools\n"),
    ("ctr", "containerd"),
    ("dig", "bind9-dnsutils\n"),
    ("exportfs", "nfs-kernel-server\n"),
    ("host", "bind9-dnsutils\n"),
    ("kubeadm", "kubeadm\n"),
    ("kubectl", "kubectl\n"),
    ("kubelet", "kubelet\n"),
    ("nslookup", "bind9-dnsutils\n"),
    ("runc", "containerd"),
    ("showmount", "nfs-common\n"),
    ("tree", "tree\n"),
];

impl RemoteMachine {
    /// Returns whether the package of a program is not installed.
    pub(super) fn lacks_package(&self, program: &str) -> bool {
        if self.absent_clients.contains(&program) {
            return true;
        }
        let Some((_, start)) = PACKAGES.iter().find(|(name, _)| *name == program) else {
            return false;
        };
        let status = self.files.get("/var/lib/dpkg/status");
        status.is_some_and(|all| !all.contains(&format!("Package: {start}")))
    }
}

/// Returns a stand-in for the repository signing key at `url`, which only names its owner.
pub(crate) fn signing_key(url: &str) -> Option<Str> {
    let (host, path) = url.strip_prefix("https://")?.split_once('/')?;
    let is_key = match host {
        "pkgs.k8s.io" => path.ends_with("/Release.key"),
        "download.docker.com" => path.ends_with("/gpg"),
        _ => false,
    };
    let label = "PGP PUBLIC KEY BLOCK";
    is_key.then(|| {
        format!("-----BEGIN {label}-----\nComment: {host}\n-----END {label}-----\n").into()
    })
}
