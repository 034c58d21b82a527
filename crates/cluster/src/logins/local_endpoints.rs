//! The health endpoints of the programs on a machine, such as the kubelet's on 127.0.0.1:10248.

use std::net::Ipv4Addr;
use std::sync::Arc;

use crate::Cluster;
use crate::topology::Component;
use orrery_api::{HttpResponse, Timestamp};
use orrery_machines::kubelet::HEALTHZ_PORT;
use orrery_sim::{Duration, HostId, RecordId};
use orrery_userland::net::{CertificateError, NetRequest, NetResult};

const RESPONSE_DELAY: Duration = Duration::from_millis(1);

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
        let at = self.now + RESPONSE_DELAY;
        for (number, result) in answers {
            Arc::make_mut(&mut self.terminal).answer_machine_call(number, at, result);
            self.wake_terminal(at, record);
        }
    }

    /// Answers a request that the machine `from` sends to a program on a machine. Returns `None`
    /// if none of them listens there.
    fn local_endpoint(&self, from: HostId, request: &NetRequest) -> Option<NetResult> {
        let ip: Ipv4Addr = match request.host()? {
            "localhost" => Ipv4Addr::LOCALHOST,
            address => address.parse().ok()?,
        };
        let (port, is_local) = (request.port()?, ip.is_loopback());
        let has_ip = |host: &HostId| self.topology.ip(*host).parse() == Ok(ip);
        let host = if is_local { from } else { self.topology.hosts().find(has_ip)? };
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
        let is_reachable = host == from || self.network.is_reachable(from, None, host);
        if !self.has_kubelet(host) || !self.is_running(component) || !is_reachable {
            return None;
        }
        let NetRequest::Http(fetch) = request else { return Some(NetResult::Reached(ip)) };
        if has_tls && fetch.tls == (true, false) {
            return Some(NetResult::BadCertificate(ip, CertificateError::UnknownIssuer));
        }
        let has_credentials = !fetch.request.header("authorization").is_empty()
            || fetch.tls_files().certificate.is_some();
        let (code, body) = match (port, fetch.request.path.as_str()) {
            _ if has_tls && !fetch.tls.0 => {
                (400, "Client sent an HTTP request to an HTTPS server.\n".to_owned())
            }
            (10_250, _) if !has_credentials => (401, "Unauthorized".to_owned()),
            (10_256, "/healthz" | "/livez") => {
                let now = Timestamp::at(self.now);
                (200, format!("{{\"lastUpdated\":\"{now}\",\"currentTime\":\"{now}\"}}"))
            }
            (10_249, "/proxyMode") => {
                let mode = self.last_kubelet(host)?.runtime().processes.proxy_mode;
                (200, mode.unwrap_or("iptables").to_owned())
            }
            (2381, "/livez") => (200, "ok\n".to_owned()),
            (10_259, "/livez" | "/readyz") => (200, "ok".to_owned()),
            (_, "/healthz") if !matches!(port, 2381 | 10_250) => (200, "ok".to_owned()),
            (_, path) => (501, format!("{path} on port {port} is not simulated\n")),
        };
        Some(NetResult::Response(ip, HttpResponse::new(code, "text/plain", body).into()))
    }
}
