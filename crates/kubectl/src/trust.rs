//! Whether who asks believes the API server, and as whom the API server knows who asks.
//!
//! Models crypto/tls as client-go and curl use it. The certificate of a server is the one in the
//! files of its machine; one that nobody has logged in to has a good one.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::files::Files;
use super::host::Host;
use super::kubectl::config::KubeConfig;
use crate::api::certificate::Certificate;
use crate::api::rpc::BEARER;
use crate::api::{Str, base64};
use crate::sim::{HostId, Time};

/// The certificate that an API server shows.
const SERVER: &str = "/etc/kubernetes/pki/apiserver.crt";
/// Who signs what clients and API servers show.
const AUTHORITY: &str = "kubernetes";
/// The user whom every API server takes for an administrator.
const ADMINISTRATOR: &str = "kubernetes-admin";

/// The certificates that API servers show, where they may be other than kubeadm has made them.
pub fn certificates(hosts: &BTreeMap<u16, Host>) -> Arc<[(HostId, Str)]> {
    let certificate = |host: &Host| Some((host.id, host.files.get(SERVER)?.clone()));
    hosts.values().filter_map(certificate).collect()
}

/// Why `curl` does not believe the API server of a machine, if it looks.
pub fn curl(args: &[Str], hosts: &BTreeMap<u16, Host>, now: Time) -> Option<String> {
    let url = args.iter().find_map(|arg| arg.strip_prefix("https://"))?;
    let (name, port) = url.split('/').next()?.split_once(':')?;
    let letters = |arg: &&Str| arg.starts_with('-') && !arg.starts_with("--") && arg.contains('k');
    let trusts = args.iter().any(|arg| arg == "--insecure" || letters(&arg));
    let is_it = |host: &&Host| host.place.address == name || host.place.hostname == name;
    let host = hosts.values().find(is_it).filter(|_| port == "6443" && !trusts)?;
    let certificate = Certificate::read(host.files.get(SERVER)?)?;
    (certificate.not_after < now).then(|| {
        "curl: (60) SSL certificate problem: certificate has expired\nMore details here: \
         https://curl.se/docs/sslcerts.html\n\ncurl failed to verify the legitimacy of the server \
         and therefore could not\nestablish a secure connection to it. To learn more about this situation \
         and\nhow to fix it, please visit the web page mentioned above.\n"
            .to_owned()
    })
}

/// A part of a kubeconfig that is in it, or in a file that it names.
fn part(config: &super::kubectl::config::Entry, name: &str, files: &Files) -> Option<String> {
    let data = config.text(&format!("{name}-data"));
    if !data.is_empty() {
        let bytes = base64::decode(data).ok()?;
        return Some(String::from_utf8_lossy(&bytes).into_owned());
    }
    files.get(config.text(name)).map(Str::to_string)
}

/// As whom the API server knows `user` of a kubeconfig, with the groups: by the certificate that
/// goes with the name, if there is one.
pub fn identity(
    user: &Str,
    config: &KubeConfig,
    files: &Files,
    now: Time,
) -> Option<(Str, Vec<Str>)> {
    let entry = config.users.iter().find(|entry| entry.name == *user)?;
    let certificate = Certificate::read(&part(entry, "client-certificate", files)?)?;
    let is_valid = (certificate.not_before..=certificate.not_after).contains(&now);
    if !certificate.is_sound || certificate.issuer != AUTHORITY || !is_valid {
        // Nobody is known by it.
        return Some((format!("{BEARER}certificate").into(), Vec::new()));
    }
    if certificate.name == ADMINISTRATOR {
        return Some((ADMINISTRATOR.into(), Vec::new()));
    }
    let groups = certificate.organizations.iter().map(Str::from).collect();
    Some((certificate.name.into(), groups))
}

/// Whether the authority that a kubeconfig has for a cluster can be read, if it has one.
pub fn has_authority(cluster: &str, config: &KubeConfig, files: &Files) -> bool {
    let entry = config.cluster(cluster);
    let text = entry.and_then(|entry| part(entry, "certificate-authority", files));
    text.is_none_or(|text| text.contains("-----BEGIN "))
}

/// Why a client with this kubeconfig does not believe the server at `url`, which is on `host`.
pub fn distrust(
    (url, host): (&str, HostId),
    cluster: &str,
    config: &KubeConfig,
    files: &Files,
    certificates: &[(HostId, Str)],
) -> Option<String> {
    let entry = config.cluster(cluster)?;
    if entry.fields.get("insecure-skip-tls-verify").and_then(crate::api::Value::as_bool)
        == Some(true)
    {
        return None;
    }
    let name = url.strip_prefix("https://")?.split([':', '/']).next()?;
    let known = certificates.iter().find(|(of, _)| *of == host);
    let shown = known.and_then(|(_, text)| Certificate::read(text))?;
    let unknown = "certificate signed by unknown authority";
    let why = match part(entry, "certificate-authority", files) {
        Some(text) => match Certificate::read(&text) {
            Some(own) if own.is_sound && own.name == shown.issuer => {
                shown.distrust(name, files.now)
            }
            Some(own) if own.name == shown.issuer => Some(format!(
                "{unknown} (possibly because of \"crypto/rsa: verification error\" while trying to \
                 verify candidate authority certificate \"{}\")",
                own.name
            )),
            Some(_) => Some(unknown.to_owned()),
            None => return None,
        },
        None => Some(unknown.to_owned()),
    };
    why.map(|why| format!("tls: failed to verify certificate: x509: {why}"))
}
