//! Writes the kubeconfig that kubectl and client libraries use to reach the served cluster.

use std::fs;
use std::io::Write as _;
use std::net::SocketAddr;
use std::path::Path;

use super::certificates::{ADMIN, Certificates};
use orrery_api::base64;

/// Writes the kubeconfig to `path`, readable only by its owner.
pub(super) fn write(path: &Path, server: SocketAddr, certs: &Certificates) -> Result<(), String> {
    let with_path = |error: std::io::Error| format!("{}: {error}", path.display());
    if let Some(dir) = path.parent().filter(|dir| !dir.as_os_str().is_empty()) {
        fs::create_dir_all(dir).map_err(with_path)?;
    }
    // An existing file may have wider permissions, so it is replaced instead of overwritten.
    if path.exists() {
        fs::remove_file(path).map_err(with_path)?;
    }
    let mut options = fs::OpenOptions::new();
    options.write(true).create_new(true);
    #[cfg(unix)]
    std::os::unix::fs::OpenOptionsExt::mode(&mut options, 0o600);
    let mut file = options.open(path).map_err(with_path)?;
    file.write_all(render(server, certs).as_bytes()).map_err(with_path)
}

fn render(server: SocketAddr, certs: &Certificates) -> String {
    // A server on the unspecified address is also reachable on loopback.
    let host = if server.ip().is_unspecified() { "127.0.0.1".into() } else { host(server) };
    let port = server.port();
    let [ca, certificate, key] =
        [&certs.ca, &certs.admin.0, &certs.admin.1].map(|pem| base64::encode(pem.as_bytes()));
    format!(
        "\
apiVersion: v1
kind: Config
clusters:
- name: orrery
  cluster:
    certificate-authority-data: {ca}
    server: https://{host}:{port}
users:
- name: {ADMIN}
  user:
    client-certificate-data: {certificate}
    client-key-data: {key}
contexts:
- name: {ADMIN}@orrery
  context:
    cluster: orrery
    user: {ADMIN}
current-context: {ADMIN}@orrery
"
    )
}

fn host(server: SocketAddr) -> String {
    match server {
        SocketAddr::V4(server) => server.ip().to_string(),
        SocketAddr::V6(server) => format!("[{}]", server.ip()),
    }
}
