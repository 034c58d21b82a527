//! The client's side of a TLS handshake: protocol versions and the server's certificate.
//!
//! Models OpenSSL 3. Departure: an authority is trusted by its name, without checking its
//! signature.

use std::ops::RangeInclusive;

use super::Fetch;
use orrery_api::HttpResponse;
use orrery_pki::certificate::Certificate;
use orrery_sim::Time;

/// The response header in which a server tells the client what their handshake settled on, such
/// as `TLSv1.2 h2`. It is not shown.
pub const TLS_HEADER: &str = "x-orrery-tls";

/// The minor number of a TLS version: 2 stands for TLS 1.2.
pub type TlsVersion = u8;

/// The reason a handshake fails.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum CertificateError {
    /// The client does not trust the certificate's issuer.
    UnknownIssuer,
    Expired,
    /// The certificate is not valid for the host in the URL.
    WrongName,
    /// The server has no certificate, because it speaks plain HTTP.
    NoTls,
    /// The certificate is its own issuer, and the client does not trust it.
    SelfSigned,
    /// Client and server have no version of TLS in common.
    ProtocolVersion,
}

/// Returns nginx's response to a plain HTTP request on a TLS port.
pub fn plain_http_error() -> HttpResponse {
    let body = "<html>\r\n<head><title>400 The plain HTTP request was sent to HTTPS port</title>\
        </head>\r\n<body>\r\n<center><h1>400 Bad Request</h1></center>\r\n<center>The plain HTTP \
        request was sent to HTTPS port</center>\r\n<hr><center>nginx</center>\r\n</body>\r\n\
        </html>\r\n";
    HttpResponse::new(400, "text/html", body)
}

impl Fetch {
    /// Returns the versions of TLS that the client offers. Its OpenSSL has none below 1.2.
    pub fn tls_versions(&self) -> RangeInclusive<TlsVersion> {
        let last = self.command.value("tls-max").and_then(|it| it.strip_prefix("1.")?.parse().ok());
        let lowest = self.command.flags("1|tlsv1.0|tlsv1.1|tlsv1.2|tlsv1.3").pop();
        2 + u8::from(lowest.is_some_and(|(name, _)| name == "tlsv1.3"))..=last.unwrap_or(3)
    }

    /// Verifies a server's PEM certificate, unless the client accepts any.
    pub fn verify_server(&self, pem: &str, now: Time) -> Result<(), CertificateError> {
        if self.tls.1 {
            return Ok(());
        }
        let bundle = self.tls_files().authorities.as_deref().unwrap_or_default();
        let mut authorities =
            bundle.split_inclusive("-----END CERTIFICATE-----").filter_map(Certificate::read);
        let server = Certificate::read(pem).ok_or(CertificateError::UnknownIssuer)?;
        let wildcard = self.host.find('.').map(|at| format!("*{}", &self.host[at..]));
        let common_name = server.names.is_empty().then_some(&server.name);
        let mut names = server.names.iter().chain(common_name).chain(&server.addresses);
        let is_host = |name: &String| {
            name.eq_ignore_ascii_case(&self.host) || Some(name) == wildcard.as_ref()
        };
        match authorities.any(|ca| ca.name == server.issuer) {
            false if server.name == server.issuer => Err(CertificateError::SelfSigned),
            false => Err(CertificateError::UnknownIssuer),
            true if now > server.not_after => Err(CertificateError::Expired),
            true => names.any(is_host).then_some(()).ok_or(CertificateError::WrongName),
        }
    }
}
