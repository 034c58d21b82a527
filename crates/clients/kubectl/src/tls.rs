//! TLS: verifies the API server's certificate, and derives the user's identity from a client
//! certificate.
//!
//! Models crypto/tls as client-go and curl use it. A server presents the certificate in its
//! machine's files. If no user has logged in to that machine, the certificate is assumed valid.

use crate::config::KubeConfig;
use orrery_api::rpc::BEARER;
use orrery_api::{Str, base64};
use orrery_cli_runtime::files::Files;
use orrery_pki::certificate::{Certificate, names_other_key};
use orrery_pki::key;
use orrery_sim::{HostId, Time};

/// The common name of the CA that signs client and API server certificates.
const CA_NAME: &str = "kubernetes";
/// The user that every API server treats as an administrator.
pub(crate) const ADMIN_USER: &str = "kubernetes-admin";

/// Loads a kubeconfig field from its inline `-data` form or from the file it names.
fn load_data_or_file(
    config: &crate::config::NamedEntry,
    name: &str,
    files: &Files,
) -> Option<String> {
    let data = config.text(&format!("{name}-data"));
    if !data.is_empty() {
        let bytes = base64::decode(data).ok()?;
        return Some(String::from_utf8_lossy(&bytes).into_owned());
    }
    files.get(config.text(name)).map(Str::to_string)
}

/// Returns the username and groups in the client certificate of a kubeconfig `user`, or `None` if
/// it has no certificate.
pub(crate) fn identity(
    user: &Str,
    config: &KubeConfig,
    files: &Files,
    now: Time,
) -> Option<(Str, Vec<Str>)> {
    let entry = config.users.iter().find(|entry| entry.name == *user)?;
    let certificate = Certificate::read(&load_data_or_file(entry, "client-certificate", files)?)?;
    let is_valid = (certificate.not_before..=certificate.not_after).contains(&now);
    if !certificate.is_sound || certificate.issuer != CA_NAME || !is_valid {
        // An invalid certificate maps to a token that authenticates no user.
        return Some((format!("{BEARER}certificate").into(), Vec::new()));
    }
    if certificate.name == ADMIN_USER {
        return Some((ADMIN_USER.into(), Vec::new()));
    }
    let groups = certificate.organizations.iter().map(Str::from).collect();
    Some((certificate.name.into(), groups))
}

/// Returns why the client key of a kubeconfig `user` cannot be used with its certificate.
pub(crate) fn key_error(user: &Str, config: &KubeConfig, files: &Files) -> Option<String> {
    let entry = config.users.iter().find(|entry| entry.name == *user)?;
    let certificate = load_data_or_file(entry, "client-certificate", files)?;
    // The workstation's own kubeconfig has placeholders.
    Certificate::read(&certificate)?;
    key::check_pair(&certificate, &load_data_or_file(entry, "client-key", files)?).err()
}

/// Returns whether the cluster's certificate authority is either absent or PEM data.
pub(crate) fn is_ca_parsable(cluster: &str, config: &KubeConfig, files: &Files) -> bool {
    let entry = config.cluster(cluster);
    let text = entry.and_then(|entry| load_data_or_file(entry, "certificate-authority", files));
    text.is_none_or(|text| text.contains("-----BEGIN "))
}

/// Verifies the certificate of the server at `url`, which runs on `host`. Returns the TLS error, if
/// any.
pub(crate) fn verification_error(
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
    let (_, served) = certificates.iter().find(|(of, _)| *of == host)?;
    let server_cert = Certificate::read(served)?;
    let unknown = "certificate signed by unknown authority";
    let reason = match load_data_or_file(entry, "certificate-authority", files) {
        Some(text) => match Certificate::read(&text) {
            Some(ca)
                if ca.is_sound
                    && ca.name == server_cert.issuer
                    && !names_other_key(served, &text) =>
            {
                server_cert.distrust(name, files.now)
            }
            Some(ca) if ca.name == server_cert.issuer => Some(format!(
                "{unknown} (possibly because of \"crypto/rsa: verification error\" while trying to \
                 verify candidate authority certificate \"{}\")",
                ca.name
            )),
            Some(_) => Some(unknown.to_owned()),
            None => return None,
        },
        None => Some(unknown.to_owned()),
    };
    reason.map(|reason| format!("tls: failed to verify certificate: x509: {reason}"))
}
