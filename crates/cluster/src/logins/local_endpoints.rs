//! The health endpoints of the programs on a machine, such as the kubelet's on 127.0.0.1:10248.

use std::net::Ipv4Addr;
use std::sync::Arc;

use crate::Cluster;
use crate::topology::Component;
use orrery_api::rpc::{Access, BEARER};
use orrery_api::{HttpResponse, Timestamp};
use orrery_machines::kubelet::HEALTHZ_PORT;
use orrery_sim::{Duration, HostId, RecordId};
use orrery_userland::net::{CertificateError, Fetch, NetRequest, NetResult};

const RESPONSE_DELAY: Duration = Duration::from_millis(1);

/// A port of a program on a machine.
#[derive(Clone, Copy, Debug)]
pub(crate) struct LocalListener {
    host: HostId,
    port: u16,
    has_tls: bool,
}

impl Cluster {
    /// Answers the pending calls from logged-in machines to these endpoints, which no rule of
    /// kube-proxy and no NetworkPolicy affects.
    pub(crate) fn answer_local_calls(&mut self, record: RecordId) {
        let calls = self.terminal.machine_calls();
        let answers: Vec<(u32, NetResult)> = calls
            .filter_map(|(number, from, request)| {
                Some((number, self.local_endpoint(from, request)?))
            })
            .collect();
        let at = self.sim.now + RESPONSE_DELAY;
        for (number, result) in answers {
            Arc::make_mut(&mut self.terminal).answer_machine_call(number, at, result);
            self.sim.wake_terminal(at, record);
        }
    }

    /// Answers a request that the machine `from` sends to a program on a machine. Returns `None`
    /// if none of them listens there.
    fn local_endpoint(&self, from: HostId, request: &NetRequest) -> Option<NetResult> {
        let ip: Ipv4Addr = match request.host()? {
            "localhost" => Ipv4Addr::LOCALHOST,
            address => address.parse().ok()?,
        };
        Some(self.local_response(self.local_listener(from, ip, request.port()?)?, ip, request))
    }

    /// Returns the program that the machine `from`, or a pod on it, reaches at an address.
    pub(crate) fn local_listener(
        &self,
        from: HostId,
        ip: Ipv4Addr,
        port: u16,
    ) -> Option<LocalListener> {
        let is_local = ip.is_loopback();
        let host = if is_local { from } else { self.topology.host_at(ip)? };
        let settings = self.hosts.state(host).and_then(|state| state.kubelet.as_ref());
        let master = u8::try_from(host.0).ok().filter(|_| self.topology.is_master(host));
        let (component, has_tls) = match port {
            10_250 => (Component::Kubelet(host), true),
            10_256 => (Component::Proxy(host), false),
            _ if !is_local => return None,
            _ if port == settings.map_or(HEALTHZ_PORT, |it| it.healthz_port) => {
                (Component::Kubelet(host), false)
            }
            2381 => (Component::Etcd(master?), false),
            10_249 => (Component::Proxy(host), false),
            10_257 => (Component::ControllerManager(master?), true),
            10_259 => (Component::Scheduler(master?), true),
            _ => return None,
        };
        let is_reachable = host == from || self.sim.network.is_reachable(from, None, host);
        let is_open = self.has_kubelet(host) && self.is_running(component) && is_reachable;
        is_open.then_some(LocalListener { host, port, has_tls })
    }

    /// Returns the response of a program to a request for the address `ip`.
    pub(crate) fn local_response(
        &self,
        LocalListener { host, port, has_tls }: LocalListener,
        ip: Ipv4Addr,
        request: &NetRequest,
    ) -> NetResult {
        let NetRequest::Http(fetch) = request else { return NetResult::Reached(ip) };
        if has_tls && fetch.tls == (true, false) {
            return NetResult::BadCertificate(ip, CertificateError::UnknownIssuer);
        }
        let refusal = (port == 10_250).then(|| self.kubelet_refusal(host, fetch)).flatten();
        let (code, body) = match (port, fetch.request.path.as_str()) {
            _ if has_tls && !fetch.tls.0 => {
                (400, "Client sent an HTTP request to an HTTPS server.\n".to_owned())
            }
            _ if refusal.is_some() => refusal.unwrap_or_default(),
            (10_256, "/healthz" | "/livez") => {
                let now = Timestamp::at(self.sim.now);
                (200, format!("{{\"lastUpdated\":\"{now}\",\"currentTime\":\"{now}\"}}"))
            }
            (10_249, "/proxyMode") => {
                let mode = self.last_kubelet(host).and_then(|it| it.runtime().processes.proxy_mode);
                (200, mode.unwrap_or("iptables").to_owned())
            }
            (2381, "/livez") => (200, "ok\n".to_owned()),
            (10_259, "/livez" | "/readyz") => (200, "ok".to_owned()),
            (_, "/healthz") if !matches!(port, 2381 | 10_250) => (200, "ok".to_owned()),
            (_, path) => (501, format!("{path} on port {port} is not simulated\n")),
        };
        NetResult::Response(ip, HttpResponse::new(code, "text/plain", body).into())
    }

    /// Returns the status and text with which a kubelet refuses a client that has no certificate.
    /// It asks an apiserver about the token. Models pkg/kubelet/server/auth.go.
    fn kubelet_refusal(&self, host: HostId, fetch: &Fetch) -> Option<(u16, String)> {
        if fetch.tls_files().certificate.is_some() {
            return None;
        }
        let server = (0..self.topology.masters()).find_map(|at| self.apiserver(at));
        let token = fetch.request.header("authorization").strip_prefix(BEARER);
        let subject = server.zip(token).and_then(|(it, token)| it.subject_of(token, self.sim.now));
        let Some((server, subject)) = server.zip(subject) else {
            return Some((401, "Unauthorized".to_owned()));
        };
        let subresources = match fetch.request.path.split('/').nth(1).unwrap_or_default() {
            "logs" => vec!["log"],
            first @ ("metrics" | "stats") => vec![first],
            first @ ("configz" | "healthz" | "pods") => vec![first, "proxy"],
            _ => vec!["proxy"],
        };
        let verb = if fetch.request.method == "POST" { "create" } else { "get" };
        let is_allowed = |subresource: &&str| {
            let (name, subresource) = (self.topology.name(host).clone(), (*subresource).into());
            let (verb, resource) = (verb.into(), "nodes".into());
            server.allows(
                &subject,
                &Access { verb, resource, subresource, name, ..Access::default() },
            )
        };
        let (user, list) = (&subject.user, subresources.join(" "));
        let text = format!(
            "Forbidden (user={user}, verb={verb}, resource=nodes, subresource(s)=[{list}])\n"
        );
        (!subresources.iter().any(is_allowed)).then_some((403, text))
    }
}
