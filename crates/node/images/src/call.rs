//! Outbound network calls made by the processes of a pod.
//!
//! Models no program: the cluster network decides which peer is reached, and how.

use std::collections::{BTreeMap, BTreeSet};
use std::net::Ipv4Addr;
use std::sync::Arc;

use super::apache_bench::ApacheBench;
use super::databases::DatabaseClient;
use super::http::Reply;
use super::listeners::LOOPBACK;
use super::load::Load;
use super::nginx::ServerCalls;
use super::view::View;
use orrery_sim::Duration;
use orrery_userland::files::{FileKind, Files};
use orrery_userland::net::{LocalPort, NetRequest, NetResult, lookup_hosts_file};
use orrery_userland::{Attachment, ProgramState};

/// A network request that a process is blocked on.
#[derive(Clone, PartialEq, Debug)]
pub struct Call {
    /// The calling process's ID.
    pub process: u32,
    /// The container and channel the process is attached to.
    pub seat: Attachment,
    /// Distinguishes this call from other calls of the process.
    pub number: u64,
    /// The request.
    pub want: NetRequest,
    /// The destination address, if it is known without a DNS query.
    pub ip: Option<Ipv4Addr>,
    /// The source address.
    pub from: Ipv4Addr,
    /// The duration of an iteration, if a loop makes the call that repeats without any change.
    pub period: Option<Duration>,
    /// The number of further iterations of that loop that the server has accounted for.
    pub repeats: u32,
}

impl Call {
    /// The process ID in the calls that the container runtime makes for a port-forward.
    #[doc(hidden)]
    pub const RUNTIME: u32 = u32::MAX;

    fn new(
        view: &View<'_>,
        process: u32,
        want: NetRequest,
        ip: Option<Ipv4Addr>,
        from: Ipv4Addr,
    ) -> Self {
        let seat = view.attachment;
        let number = *view.version;
        Self { process, seat, number, want, ip, from, period: None, repeats: 0 }
    }
}

/// The outbound calls of a pod's processes.
#[derive(Clone, Default, Debug)]
pub(crate) struct OutboundCalls {
    /// Calls made since they were last taken.
    pub pending: Vec<Call>,
    /// The number of calls ever queued.
    pub count: u64,
    /// Running load generators, by process ID.
    pub loads: BTreeMap<u32, Load>,
    /// Database clients waiting for a response or an input line, by process ID.
    pub clients: BTreeMap<u32, DatabaseClient>,
    /// The calls that nginx makes to resolve and reach its upstream servers.
    pub servers: ServerCalls,
    /// The ports that kubectl serves in the pod, by its process ID.
    pub local_ports: BTreeMap<u32, Arc<LocalPort>>,
    /// The ports on which a `kubectl port-forward` in the pod has listened.
    pub forwarded_ports: BTreeSet<u16>,
}

impl View<'_> {
    /// Looks up a name in `/etc/hosts`.
    fn lookup_hosts(&self, name: &str) -> Option<Ipv4Addr> {
        let text = match self.entry("/etc/hosts").ok()?.kind {
            FileKind::Text(text) => text,
            _ => return None,
        };
        lookup_hosts_file(&text, name)
    }

    /// Resolves a host without DNS: an IP literal, `localhost` or an `/etc/hosts` entry.
    pub(super) fn resolve_locally(&self, name: &str) -> Option<Ipv4Addr> {
        match name {
            "localhost" => Some(Ipv4Addr::LOCALHOST),
            _ => name.parse().ok().or_else(|| self.lookup_hosts(name)),
        }
    }

    /// Returns whether `host` refers to this pod.
    pub fn is_own(&self, host: &str) -> bool {
        let env = &self.container().config.place;
        matches!(host, "" | "::1")
            || *env.hostname == *host
            || self
                .resolve_locally(host)
                .is_some_and(|ip| ip.is_loopback() || env.address == ip.to_string())
    }

    /// Serves a request to the pod itself immediately; blocks the process on any other request.
    pub fn call(&mut self, process: u32, request: NetRequest) -> ProgramState {
        let mut request = self.relay_to_kubectl(process, request);
        let ip = request.host().and_then(|host| self.resolve_locally(host));
        let pod_ip = self.container().config.place.address.parse();
        let from = pod_ip.unwrap_or(Ipv4Addr::UNSPECIFIED);
        // On the host's network, another pod or the machine itself may listen on the port.
        let is_shared = self.container().config.host_ports.is_some()
            && request.port().is_some_and(|port| self.listener(port).is_none());
        // The cluster network keeps the time of a request that takes any.
        let is_slow =
            matches!(&request, NetRequest::Http(it) if self.is_slow(it.port, &it.request));
        if let Some(here) =
            ip.filter(|ip| (ip.is_loopback() || *ip == from) && !is_shared && !is_slow)
            && !request.port().is_some_and(|port| self.depends_on_services(port))
            && !request.port().is_some_and(|port| self.calls.forwarded_ports.contains(&port))
        {
            let result = match self.serve_locally(&request, here) {
                Ok(result) => result,
                Err(reply) => {
                    let call = Call::new(self, process, request, ip, from);
                    self.calls.servers.wait_for(reply, call);
                    return ProgramState::External;
                }
            };
            match request.advance_at_start(&result, self) {
                Ok(exited) => return exited,
                Err(next) => request = next,
            }
        }
        self.calls.loads.remove(&process);
        self.calls.clients.remove(&process);
        self.queue_call(process, request, ip, from);
        ProgramState::External
    }

    /// Redirects a request for a port of `kubectl proxy` to the apiserver.
    fn relay_to_kubectl(&mut self, process: u32, request: NetRequest) -> NetRequest {
        if request != NetRequest::Kubectl(None) {
            self.calls.local_ports.remove(&process);
        }
        let NetRequest::Http(fetch) = &request else { return request };
        match self.calls.local_ports.values().find(|served| served.port == fetch.port) {
            Some(served) if self.is_own(&fetch.host) => {
                NetRequest::Http(fetch.relayed(served).into())
            }
            _ => request,
        }
    }

    /// Queues an outbound call and returns its number.
    pub(super) fn queue_call(
        &mut self,
        process: u32,
        request: NetRequest,
        ip: Option<Ipv4Addr>,
        from: Ipv4Addr,
    ) -> u64 {
        // A process that waits for the network is no longer in a steady loop.
        *self.version += 1;
        self.calls.count += 1;
        let call = Call::new(self, process, request, ip, from);
        self.calls.pending.push(call);
        *self.version
    }

    /// Starts `ab` and sends its first request.
    pub fn start_load(&mut self, process: u32, load: ApacheBench) -> ProgramState {
        self.begin_load(process, Load::ApacheBench(load))
    }

    /// Starts a load generator and sends its first request.
    pub(super) fn begin_load(&mut self, process: u32, load: Load) -> ProgramState {
        self.calls.clients.remove(&process);
        self.calls.loads.insert(process, load);
        self.send_load_requests(process, 1);
        ProgramState::External
    }

    /// Makes `count` more calls for a load generator.
    pub fn send_load_requests(&mut self, process: u32, count: u32) {
        let pod_ip = self.container().config.place.address.parse().unwrap_or(Ipv4Addr::UNSPECIFIED);
        let Some(mut load) = self.calls.loads.remove(&process) else { return };
        for _ in 0..count {
            let request = load.next_request(self.now);
            let ip = load.ip().or_else(|| self.resolve_locally(request.host()?));
            load.record_sent(self.queue_call(process, request, ip, pod_ip), self.now);
        }
        self.calls.loads.insert(process, load);
    }

    /// Serves a request to the pod's own address `ip`. Fails with the ID of the pending reply if
    /// the server forwards the request.
    pub(super) fn serve_locally(
        &mut self,
        request: &NetRequest,
        ip: Ipv4Addr,
    ) -> Result<NetResult, u32> {
        let port = request.port();
        let client = if ip.is_loopback() { LOOPBACK.to_owned() } else { ip.to_string() };
        if !request.is_udp() && port.is_some_and(|it| self.listener_for(it, &client).is_none()) {
            return Ok(NetResult::Refused(ip));
        }
        let (Some(fetch), Some(port)) = (request.fetch(ip), port) else {
            return Ok(NetResult::Reached(ip));
        };
        if let Some(failure) = self.handshake_failure(port, &fetch, ip) {
            return Ok(failure);
        }
        match self.accept(port, (&fetch.request, &client)).ok().and_then(|it| it.reply) {
            Some(Reply::Ready(response)) => Ok(NetResult::Response(ip, response.into())),
            Some(Reply::Pending(reply)) => Err(reply),
            None => Ok(NetResult::Refused(ip)),
        }
    }
}
