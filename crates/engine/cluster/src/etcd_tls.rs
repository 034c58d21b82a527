//! The TLS handshake at an etcd member's client port.
//!
//! Models crypto/tls with `--client-cert-auth`: the client verifies the member's certificate, and
//! the member then the client's, each by its authority, its validity and its use.

use std::sync::Arc;

use super::event::Payload;
use super::process_log::Entry;
use super::topology::{Component, port};
use super::{AnySink, Cluster};
use orrery_api::{Str, parse_bool};
use orrery_etcd as etcd;
use orrery_etcd::rpc::{ClientHello, Reply, Request, Response};
use orrery_machines::etcd::{endpoints, file, value};
use orrery_machines::{self as machines, Authority};
use orrery_network::{Packet, Transport};
use orrery_pki::certificate::{Certificate, is_trusted};
use orrery_pki::issue::CertUsage;
use orrery_sim::{Address, HostId, RecordId, Time};

/// A member's side of the handshake. Certificates are in PEM form.
struct Listener {
    is_tls: bool,
    certificate: Str,
    /// The authorities of its clients; `None` if it asks for no certificate.
    authorities: Option<Str>,
}

/// A failed handshake, as each side reports it.
struct Rejection {
    client: String,
    server: &'static str,
}

impl Cluster {
    /// Answers a client's handshake with the member on a master.
    pub(super) fn shake_hands(
        &mut self,
        at: u8,
        (client, number): (Address, u32),
        hello: &ClientHello,
        record: RecordId,
        sink: &mut AnySink,
    ) {
        let host = self.topology.master(at);
        let Err(rejection) = self.listener(host).accept(hello, self.sim.now) else {
            let request = etcd::Input::Request(client, number, Arc::new(Request::Connect));
            return self.run_etcd(at, request, record, sink);
        };
        self.log(Component::Etcd(at), Entry::Rejected(rejection.server));
        let result = Ok(Reply::NotConnected(rejection.client.into()));
        let response = Response { cluster: 0, member: 0, term: 0, revision: 0, result };
        let payload = Payload::StoreResponse(number, response.into());
        let from = Address::new(host, port::ETCD_CLIENT);
        let sent = self.sim.now;
        let via = Transport::Stream;
        let packet = Packet { from, to: client, via, through: None, sent, cause: record, payload };
        self.transmit(sent, packet, sink);
    }

    /// Returns how the member on a machine listens: as its flags say, or else as installed.
    fn listener(&self, host: HostId) -> Listener {
        let Some((launch, files)) = self.launch(host, "etcd") else {
            let info = self.machine_info(host);
            let authority = Authority::of_etcd(&info);
            let certificate = authority.etcd_server().into();
            return Listener {
                is_tls: true,
                certificate,
                authorities: Some(authority.own().into()),
            };
        };
        let flags = launch.flags();
        let mut urls = endpoints(value(&flags, "listen-client-urls").unwrap_or_default());
        let authorities = file(&launch, "trusted-ca-file", files);
        // An authority alone makes etcd ask for a certificate.
        let is_required = authorities.is_some()
            || value(&flags, "client-cert-auth").is_some_and(|it| parse_bool(it) != Ok(false));
        Listener {
            is_tls: urls.any(|(scheme, ..)| scheme == "https"),
            certificate: file(&launch, "cert-file", files).unwrap_or_default(),
            authorities: is_required.then(|| authorities.unwrap_or_default()),
        }
    }
}

impl Listener {
    fn accept(&self, hello: &ClientHello, now: Time) -> Result<(), Rejection> {
        const NOT_TLS: &str = "tls: first record does not look like a TLS handshake";
        let in_handshake =
            |reason: &str| format!("transport: authentication handshake failed: {reason}");
        match (hello.is_tls, self.is_tls) {
            (false, false) => return Ok(()),
            (false, true) => {
                let client = "error reading server preface: EOF".to_owned();
                return Err(Rejection { client, server: NOT_TLS });
            }
            (true, false) => {
                return Err(Rejection { client: in_handshake(NOT_TLS), server: "EOF" });
            }
            (true, true) => {}
        }
        if let Some(reason) = self.distrust_of(hello, now) {
            let client =
                in_handshake(&format!("tls: failed to verify certificate: x509: {reason}"));
            return Err(Rejection { client, server: "remote error: tls: bad certificate" });
        }
        let Some((alert, server)) = self.client_error(hello, now) else { return Ok(()) };
        let client = format!("error reading server preface: remote error: tls: {alert}");
        Err(Rejection { client, server })
    }

    /// Returns why the client does not trust the member's certificate.
    fn distrust_of(&self, hello: &ClientHello, now: Time) -> Option<String> {
        if !is_trusted(&self.certificate, hello.authorities.as_ref()?) {
            return Some("certificate signed by unknown authority".to_owned());
        }
        // Its authority has just been checked.
        let certificate = Certificate { is_sound: true, ..Certificate::read(&self.certificate)? };
        certificate.distrust(&hello.server_name, now)
    }

    /// Returns the alert with which the member refuses the client's certificate, and its own error.
    fn client_error(&self, hello: &ClientHello, now: Time) -> Option<(&'static str, &'static str)> {
        let authorities = self.authorities.as_ref()?;
        let Some(text) = &hello.certificate else {
            return Some(("certificate required", "tls: client didn't provide a certificate"));
        };
        let certificate = machines::Certificate::from_pem(text);
        let Some(certificate) = certificate.filter(|_| is_trusted(text, authorities)) else {
            return Some((
                "unknown certificate authority",
                "tls: failed to verify certificate: x509: certificate signed by unknown authority",
            ));
        };
        if !(certificate.not_before..=certificate.not_after).contains(&now) {
            return Some((
                "expired certificate",
                "tls: failed to verify certificate: x509: certificate has expired or is not yet \
                 valid",
            ));
        }
        (certificate.usage == CertUsage::Server).then_some((
            "bad certificate",
            "tls: failed to verify certificate: x509: certificate specifies an incompatible key \
             usage",
        ))
    }
}
