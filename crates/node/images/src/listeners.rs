//! Listening sockets of a pod's programs.

use std::net::Ipv4Addr;
use std::sync::Arc;

use super::capabilities::NET_BIND_SERVICE;
use super::coredns::CoreDns;
use super::nginx::Site;
use super::view::View;
use orrery_api::Str;
use orrery_sim::{Duration, Time};
use orrery_userland::net::{CertificateError, Fetch, NetResult, plain_http_error};

/// The address of a client in the same network namespace.
pub const LOOPBACK: &str = "127.0.0.1";

/// The protocol that a port speaks.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Protocol {
    Http,
    Https,
    Grpc,
    /// A protocol of its own, such as a database's.
    Tcp,
    /// Whatever the client speaks, because the program is unknown.
    Any,
    /// Datagrams, which only agnhost receives.
    Udp,
}

/// A listening socket.
#[derive(Clone, PartialEq, Debug)]
pub struct Listener {
    pub port: u16,
    /// True if it is bound to 127.0.0.1, where only its own network namespace reaches it.
    pub is_loopback: bool,
    pub protocol: Protocol,
    /// The time from which it accepts connections.
    pub since: Time,
    pub handler: Handler,
}

/// The source of a listener's responses.
#[derive(Clone, PartialEq, Debug)]
pub enum Handler {
    Nginx(Arc<Site>),
    /// Static files: the document root and the server's name.
    StaticFiles(Str, &'static str),
    /// A fixed response body.
    Text(Str),
    /// `nc -l`, which answers nobody until it has its input.
    Netcat(Option<super::netcat::Answer>),
    /// DNS, served by CoreDNS.
    Dns(CoreDns),
    /// agnhost, with its subcommand.
    Agnhost(&'static str),
    /// Any other server, by name.
    Other(&'static str),
}

/// The reason a program cannot listen on a port.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum BindError {
    InUse,
    /// The port is privileged, and the process lacks `NET_BIND_SERVICE`.
    Denied,
}

impl BindError {
    /// Returns the error's number and message.
    pub(crate) fn errno(self) -> (u8, &'static str) {
        match self {
            Self::InUse => (98, "Address already in use"),
            Self::Denied => (13, "Permission denied"),
        }
    }
}

/// Returns whether a listen address, with or without a port, is a loopback address.
pub(crate) fn is_loopback(address: &str) -> bool {
    ["127.", "localhost", "::1", "-::1", "[::1]"].iter().any(|prefix| address.starts_with(prefix))
}

impl Listener {
    /// Creates an HTTP listener on all addresses.
    pub fn new(port: u16, since: Time, handler: Handler) -> Self {
        Self { port, is_loopback: false, protocol: Protocol::Http, since, handler }
    }
}

impl View<'_> {
    /// Returns the pod's active listeners, each with the index of its container.
    pub fn listeners(&self) -> impl Iterator<Item = (usize, &Listener)> {
        let containers = self.containers.iter().enumerate();
        let started = containers.filter_map(|(at, container)| Some((at, container.as_ref()?)));
        started.flat_map(|(at, it)| it.active_listeners(self.now).map(move |it| (at, it)))
    }

    /// Returns the pod's active listener on `port`, with the index of its container.
    pub fn listener(&self, port: u16) -> Option<(usize, &Listener)> {
        self.listeners().find(|(_, it)| it.port == port && it.protocol != Protocol::Udp)
    }

    /// Returns the pod's UDP socket on `port`, with the index of its container.
    pub fn udp_socket(&self, port: u16) -> Option<(usize, &Listener)> {
        self.listeners().find(|(_, it)| it.port == port && it.protocol == Protocol::Udp)
    }

    /// Returns the listener that accepts a connection to `port` from the address `client`.
    pub fn listener_for(&self, port: u16, client: &str) -> Option<(usize, &Listener)> {
        let accepts = |it: &Listener| it.port == port && (!it.is_loopback || client == LOOPBACK);
        self.listeners().find(|(_, it)| accepts(it) && it.protocol != Protocol::Udp)
    }

    /// Returns whether the listener on `port` takes longer than `limit` to answer.
    pub fn is_slower_than(&self, port: u16, limit: Duration) -> bool {
        self.listener(port).is_some_and(|(_, listener)| match &listener.handler {
            Handler::Netcat(answer) => answer.as_ref().is_none_or(|it| it.delay >= limit),
            _ => false,
        })
    }

    /// Returns whether the listener on `port` answers with text that is not HTTP.
    pub fn answers_without_http(&self, port: u16) -> bool {
        let handler = self.listener(port).map(|(_, listener)| &listener.handler);
        matches!(handler, Some(Handler::Netcat(Some(answer))) if !answer.is_http())
    }

    /// Returns whether the listener on `port` is known to speak something other than HTTP.
    pub fn speaks_other_protocol(&self, port: u16) -> bool {
        let protocol = self.listener(port).map(|(_, listener)| listener.protocol);
        matches!(protocol, Some(Protocol::Tcp | Protocol::Grpc))
    }

    /// Returns whether the listener on `port` is known to speak HTTP without TLS.
    pub fn speaks_plain_http(&self, port: u16) -> bool {
        self.listener(port).is_some_and(|(_, listener)| listener.protocol == Protocol::Http)
    }

    /// Returns what a client gets instead of a response, if it cannot agree on TLS with the
    /// listener on `port` at the address `ip`.
    pub fn handshake_failure(&self, port: u16, client: &Fetch, ip: Ipv4Addr) -> Option<NetResult> {
        let (_, listener) = self.listener(port)?;
        let error = match (listener.protocol, &listener.handler, client.tls.0) {
            (Protocol::Http, _, true) => CertificateError::NoTls,
            (Protocol::Https, Handler::Nginx(site), true) => {
                site.handshake(port, client, self.now).err()?
            }
            (Protocol::Https, Handler::Nginx(_), false) => {
                return Some(NetResult::Response(ip, plain_http_error().into()));
            }
            _ => return None,
        };
        Some(NetResult::BadCertificate(ip, error))
    }

    /// Checks that the current container may listen on `port`. Unless a sysctl says otherwise, only
    /// the host's network has privileged ports, as with containerd's `enable_unprivileged_ports`.
    pub(super) fn check_bind(&self, port: u16) -> Result<(), BindError> {
        let config = &self.container().config;
        let taken = config.host_ports.as_deref();
        let sysctl = super::sysctl_path("net.ipv4.ip_unprivileged_port_start");
        let first = config.files.iter().find(|(path, _)| *path == sysctl);
        let first = first.and_then(|(_, text)| text.trim().parse().ok());
        let first_unprivileged = first.unwrap_or(if taken.is_some() { 1024 } else { 0 });
        if self.listener(port).is_some() || taken.is_some_and(|taken| taken.contains(&port)) {
            Err(BindError::InUse)
        } else if port < first_unprivileged && !config.is_capable(NET_BIND_SERVICE) {
            Err(BindError::Denied)
        } else {
            Ok(())
        }
    }

    /// Adds an HTTP listener on all addresses.
    pub(super) fn listen(&mut self, port: u16, after: Duration, handler: Handler) {
        let listener = Listener::new(port, self.now + after, handler);
        self.container_mut().listeners.push(listener);
    }
}
