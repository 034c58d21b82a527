//! TLS with apiservers and add-ons: a client verifies the server's certificate, and an apiserver
//! also the client's.
//!
//! Models OpenSSL's verification of a server, and apiserver/pkg/authentication/request/x509.
//! Departure: a client's private key is not compared with its certificate.
//!
//! A client trusts an add-on's certificate by its issuer's name.

use std::net::Ipv4Addr;
use std::sync::Arc;

use super::View;
use crate::bootstrap::machine_info;
use orrery_addons::{self as addons, Handshake};
use orrery_api::rpc::{Call, Request};
use orrery_api::{Key, Str};
use orrery_machines::Authority;
use orrery_pki::certificate::Certificate;
use orrery_sim::HostId;
use orrery_userland::net::{CertificateError, Fetch, NetResult};

/// The common name of the cluster's CA.
const CA_NAME: &str = "kubernetes";
/// The `Authorization` header for the token in the workstation's kubeconfig.
const ADMINISTRATOR_HEADER: &str = "Bearer admin";
/// The user of that token.
const ADMINISTRATOR: &str = "kubernetes-admin";

impl View<'_> {
    /// Returns the serving certificate of the apiserver on master `at`.
    fn serving_certificate(&self, at: u8) -> Certificate {
        let host = self.topology.master(at);
        if let Some(stored) = self.hosts.state(host).and_then(|it| it.certificate.as_deref()) {
            return stored.clone();
        }
        let info = machine_info(self.config, self.topology, host);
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
        let (is_tls, is_insecure) = fetch.tls;
        if !is_tls || is_insecure {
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
        } else if self.now > server.not_after {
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
                && (it.not_before..=it.not_after).contains(&self.now)
        });
        let is_administrator = http.header("authorization") == ADMINISTRATOR_HEADER;
        let user = match valid {
            Some(certificate) => certificate.name.as_str(),
            None if is_administrator => ADMINISTRATOR,
            None if presented.is_some() => "",
            None => "system:anonymous",
        };
        if valid.is_some() || is_administrator {
            http.headers.retain(|(name, _)| name != "authorization");
        }
        let groups = valid.iter().flat_map(|it| &it.organizations).map(Str::from).collect();
        Request { groups, ..Request::new(user.into(), Str::default(), Call::Http(Arc::new(http))) }
    }

    /// Returns the result of a request to `ip` that fails in the handshake with an add-on.
    pub(super) fn addon_handshake_failure(
        &self,
        host: HostId,
        pod: &Key,
        port: u16,
        fetch: &Fetch,
        ip: Ipv4Addr,
    ) -> Option<NetResult> {
        let addons = self.hosts[host].addons.get()?;
        let error = match (addons.handshake(pod, port, &fetch.host)?, fetch.tls) {
            (Handshake::Plain, (true, _)) => CertificateError::NoTls,
            (Handshake::Tls(_), (false, _)) => {
                return Some(NetResult::Response(ip, addons::plain_http_error().into()));
            }
            (Handshake::Tls(pem), (true, false)) => {
                fetch.verify_server(&pem.unwrap_or_default(), self.now).err()?
            }
            _ => return None,
        };
        Some(NetResult::BadCertificate(ip, error))
    }
}
