//! Whether who asks believes the API server, and as whom the API server knows who asks.
//!
//! Models crypto/tls as client-go and curl use it. The certificate of a server is the one in the
//! files of its machine; one that nobody has logged in to has a good one.

use crate::config::KubeConfig;
use orrery_api::certificate::Certificate;
use orrery_api::rpc::BEARER;
use orrery_api::{Str, base64};
use orrery_cli_runtime::files::Files;
use orrery_sim::{HostId, Time};

/// Who signs what clients and API servers show.
const AUTHORITY: &str = "kubernetes";
/// The user whom every API server takes for an administrator.
const ADMINISTRATOR: &str = "kubernetes-admin";

/// A part of a kubeconfig that is in it, or in a file that it names.
fn part(config: &crate::config::Entry, name: &str, files: &Files) -> Option<String> {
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
    if entry.fields.get("insecure-skip-tls-verify").and_then(orrery_api::Value::as_bool)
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
