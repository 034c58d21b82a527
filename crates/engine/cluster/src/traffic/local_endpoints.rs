//! The health endpoints of the programs on a machine, such as the kubelet's on 127.0.0.1:10248.

use std::net::Ipv4Addr;
use std::sync::Arc;

use super::{DataPlane, View};
use crate::bootstrap::has_kubelet;
use crate::health::{ETCD_METRICS_PORT, etcd_response};
use orrery_api::rpc::{Access, BEARER};
use orrery_api::{HttpResponse, Timestamp};
use orrery_machines::kubelet::HEALTHZ_PORT;
use orrery_sim::{Duration, HostId, RecordId};
use orrery_userland::net::{CertificateError, Fetch, NetRequest, NetResult};

const RESPONSE_DELAY: Duration = Duration::from_millis(1);

/// A port of a program on a machine.
#[derive(Clone, Copy, Debug)]
pub(super) struct LocalListener {
    host: HostId,
    port: u16,
    has_tls: bool,
}

impl View<'_> {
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
    pub(super) fn local_listener(
        &self,
        from: HostId,
        ip: Ipv4Addr,
        port: u16,
    ) -> Option<LocalListener> {
        let is_local = ip.is_loopback();
        let host = if is_local { from } else { self.topology.host_at(ip)? };
        let settings = self.hosts.state(host).and_then(|state| state.kubelet.as_ref());
        let node = &self.hosts[host];
        let master = self.masters.get(usize::from(host.0));
        let (is_running, has_tls) = match port {
            10_250 => (node.kubelet.get().is_some(), true),
            10_256 => (node.proxy.get().is_some(), false),
            _ if !is_local => return None,
            _ if port == settings.map_or(HEALTHZ_PORT, |it| it.healthz_port) => {
                (node.kubelet.get().is_some(), false)
            }
            ETCD_METRICS_PORT => (master?.etcd.get().is_some(), false),
            10_249 => (node.proxy.get().is_some(), false),
            10_257 => (master?.manager.get().is_some(), true),
            10_259 => (master?.scheduler.get().is_some(), true),
            _ => return None,
        };
        let is_reachable = host == from || self.network.is_reachable(from, None, host);
        let is_open = has_kubelet(self.config, self.topology, host) && is_running && is_reachable;
        is_open.then_some(LocalListener { host, port, has_tls })
    }

    /// Returns the response of a program to a request for the address `ip`.
    pub(super) fn local_response(
        &self,
        LocalListener { host, port, has_tls }: LocalListener,
        ip: Ipv4Addr,
        request: &NetRequest,
    ) -> NetResult {
        let NetRequest::Http(fetch) = request else { return NetResult::Reached(ip) };
        let (is_tls, is_insecure) = fetch.tls;
        if has_tls && is_tls && !is_insecure {
            return NetResult::BadCertificate(ip, CertificateError::UnknownIssuer);
        }
        let refusal = (port == 10_250).then(|| self.kubelet_refusal(host, fetch)).flatten();
        let master = self.masters.get(usize::from(host.0)).filter(|_| port == ETCD_METRICS_PORT);
        let member = master.and_then(|master| master.etcd.get());
        let health = member.and_then(|member| etcd_response(member, &fetch.request));
        let refusal = refusal.or(health);
        let (code, body) = match (port, fetch.request.path.as_str()) {
            _ if has_tls && !is_tls => {
                (400, "Client sent an HTTP request to an HTTPS server.\n".to_owned())
            }
            _ if refusal.is_some() => refusal.unwrap_or_default(),
            (10_256, "/healthz" | "/livez") => {
                let now = Timestamp::at(self.now);
                (200, format!("{{\"lastUpdated\":\"{now}\",\"currentTime\":\"{now}\"}}"))
            }
            (10_249, "/proxyMode") => {
                let mode =
                    self.hosts.last_kubelet(host).and_then(|it| it.runtime().processes.proxy_mode);
                (200, mode.unwrap_or("iptables").to_owned())
            }
            (10_259, "/livez" | "/readyz") => (200, "ok".to_owned()),
            (_, "/healthz") if !matches!(port, ETCD_METRICS_PORT | 10_250) => {
                (200, "ok".to_owned())
            }
            (_, path) => {
                let body = format!("{path} on port {port} is not simulated\n");
                let response = HttpResponse::new(501, "text/plain", body).declined();
                return NetResult::Response(ip, response.into());
            }
        };
        NetResult::Response(ip, HttpResponse::new(code, "text/plain", body).into())
    }

    /// Returns the status and text with which a kubelet refuses a client that has no certificate.
    /// It asks an apiserver about the token. Models pkg/kubelet/server/auth.go.
    fn kubelet_refusal(&self, host: HostId, fetch: &Fetch) -> Option<(u16, String)> {
        if fetch.tls_files().certificate.is_some() {
            return None;
        }
        let server = self.masters.iter().find_map(|master| master.apiserver.get());
        let token = fetch.request.header("authorization").strip_prefix(BEARER);
        let subject = server.zip(token).and_then(|(it, token)| it.subject_of(token, self.now));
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
            let name = self.topology.name(host).clone();
            let subresource = (*subresource).into();
            let verb = verb.into();
            let resource = "nodes".into();
            server.allows(
                &subject,
                &Access { verb, resource, subresource, name, ..Access::default() },
            )
        };
        let user = &subject.user;
        let list = subresources.join(" ");
        let text = format!(
            "Forbidden (user={user}, verb={verb}, resource=nodes, subresource(s)=[{list}])\n"
        );
        (!subresources.iter().any(is_allowed)).then_some((403, text))
    }
}

impl DataPlane<'_> {
    /// Answers the pending calls from logged-in machines to these endpoints, which no rule of
    /// kube-proxy and no NetworkPolicy affects.
    pub(crate) fn answer_local_calls(&mut self, record: RecordId) {
        let calls = self.terminal.machine_calls();
        let answers: Vec<(u32, NetResult)> = calls
            .filter_map(|(number, from, request)| {
                Some((number, self.view().local_endpoint(from, request)?))
            })
            .collect();
        let at = self.sim.now + RESPONSE_DELAY;
        for (number, result) in answers {
            Arc::make_mut(self.terminal).answer_machine_call(number, at, result);
            self.sim.wake_terminal(at, record);
        }
    }
}
