//! curl's files for TLS, and its messages for a failed handshake.

use super::Failure;
use crate::net::fetch::FetchArgs;
use crate::net::{CertificateError, ClientEnv};
use orrery_api::Str;
use orrery_pki::certificate::Certificate;
use orrery_pki::key;

/// Returns the name of the file with the CAs to trust; empty for the system's.
pub(super) fn authorities_file(command: &FetchArgs, env: ClientEnv<'_>) -> String {
    command.value("cacert").map_or_else(|| env.shell.get("CURL_CA_BUNDLE"), str::to_owned)
}

/// Checks that the files for TLS hold what their flags say.
pub(super) fn check_tls_files(command: &FetchArgs, env: ClientEnv<'_>) -> Result<(), Failure> {
    let is_certificate = |text: &Option<Str>| text.as_deref().and_then(Certificate::read).is_some();
    if let Some(name) = command.value("E|cert") {
        let certificate = &command.tls_files.certificate;
        if !is_certificate(certificate) {
            return Err((58, format!("could not load PEM client certificate from {name}").into()));
        }
        let name = command.value("key").unwrap_or(name);
        let is_own = |text: Str| {
            text.contains("PRIVATE KEY-----")
                && !key::is_of_other(&text, certificate.as_deref().unwrap_or_default())
        };
        if !env.read(name).is_some_and(is_own) {
            return Err((58, format!("unable to set private key file: '{name}' type PEM").into()));
        }
    }
    let name = authorities_file(command, env);
    match name.is_empty() || command.is_insecure || is_certificate(&command.tls_files.authorities) {
        true => Ok(()),
        false => Err((77, format!("error setting certificate file: {name}").into())),
    }
}

pub(super) fn tls_failure(error: CertificateError, host: &str) -> Failure {
    let problem = |reason: &str| (60, format!("SSL certificate problem: {reason}").into());
    let refusal =
        |code: &str, reason: &str| (35, format!("error:{code}:SSL routines::{reason}").into());
    match error {
        CertificateError::UnknownIssuer => problem("unable to get local issuer certificate"),
        CertificateError::SelfSigned => problem("self-signed certificate"),
        CertificateError::Expired => problem("certificate has expired"),
        CertificateError::NoTls => refusal("0A00010B", "wrong version number"),
        CertificateError::ProtocolVersion => refusal("0A00042E", "tlsv1 alert protocol version"),
        CertificateError::WrongName => {
            let reason = "no alternative certificate subject name matches target host name";
            (60, format!("SSL: {reason} '{host}'").into())
        }
    }
}
