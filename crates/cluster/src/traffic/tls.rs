//! TLS between `curl` or `wget` and an apiserver: each side verifies the other's certificate.
//!
//! Models OpenSSL's verification of a server, and apiserver/pkg/authentication/request/x509.
//! Departure: a client's private key is not compared with its certificate.

use std::net::Ipv4Addr;
use std::sync::Arc;

use crate::Cluster;
use orrery_api::Str;
use orrery_api::rpc::{Call, Request};
use orrery_machines::Authority;
use orrery_pki::certificate::Certificate;
use orrery_userland::net::{CertificateError, Fetch};

/// The common name of the cluster's CA.
const CA_NAME: &str = "kubernetes";
/// The `Authorization` header for the token in the workstation's kubeconfig, and its user.
const ADMINISTRATOR: (&str, &str) = ("Bearer admin", "kubernetes-admin");

impl Cluster {
    /// Returns the serving certificate of the apiserver on master `at`.
    fn serving_certificate(&self, at: u8) -> Certificate {
        let host = self.topology.master(at);
        if let Some(stored) = self.hosts.state(host).and_then(|it| it.certificate.as_deref()) {
            return stored.clone();
        }
        let info = self.machine_info(host);
        let issued = Authority::of_cluster(&info).for_apiserver(info.installed_at);
        Certificate {
            issuer: issued.issuer.common_name,
            not_before: issued.not_before,
            not_after: issued.not_after,
            names: issued.names,
            addresses: issued.addresses.iter().map(|it| Ipv4Addr::from(*it).to_string()).collect(),
            is_sound: true,
            ..Certificate::default()
        }
    }

    /// Returns the reason a client rejects the apiserver on master `at`, if it does. `is_tunneled`
    /// marks the workstation's local port, whose address needs no entry in the certificate.
    pub(super) fn certificate_error(
        &self,
        fetch: &Fetch,
        at: u8,
        is_tunneled: bool,
    ) -> Option<CertificateError> {
        if fetch.tls != (true, false) {
            return None;
        }
        let server = self.serving_certificate(at);
        let bundle = fetch.tls_files().authorities.as_deref().unwrap_or_default();
        let mut authorities =
            bundle.split_inclusive("-----END CERTIFICATE-----").filter_map(Certificate::read);
        let is_local = is_tunneled && matches!(fetch.host.as_str(), "127.0.0.1" | "localhost");
        let mut names = server.names.iter().chain(&server.addresses);
        if !server.is_sound || !authorities.any(|ca| ca.is_sound && ca.name == server.issuer) {
            Some(CertificateError::UnknownIssuer)
        } else if self.sim.now > server.not_after {
            Some(CertificateError::Expired)
        } else if !is_local && !names.any(|name| name.eq_ignore_ascii_case(&fetch.host)) {
            Some(CertificateError::WrongName)
        } else {
            None
        }
    }

    /// Returns the request as an apiserver receives it: from the user in the client's certificate,
    /// or else anonymous until the apiserver reads the token in its headers.
    pub(super) fn authenticated_request(&self, fetch: &Fetch) -> Request {
        let mut http = fetch.request.clone();
        let presented = fetch.tls_files().certificate.as_deref().and_then(Certificate::read);
        let valid = presented.as_ref().filter(|it| {
            it.is_sound
                && it.issuer == CA_NAME
                && (it.not_before..=it.not_after).contains(&self.sim.now)
        });
        let is_administrator = http.header("authorization") == ADMINISTRATOR.0;
        let user = match valid {
            Some(certificate) => certificate.name.as_str(),
            None if is_administrator => ADMINISTRATOR.1,
            None if presented.is_some() => "",
            None => "system:anonymous",
        };
        if valid.is_some() || is_administrator {
            http.headers.retain(|(name, _)| name != "authorization");
        }
        let groups = valid.iter().flat_map(|it| &it.organizations).map(Str::from).collect();
        Request { groups, ..Request::new(user.into(), Str::default(), Call::Http(Arc::new(http))) }
    }
}
