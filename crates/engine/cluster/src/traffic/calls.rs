//! The client's side of a call: takes it from a program in a pod, an add-on or the terminal, and
//! gives that program the result.
//!
//! Departure: while a kubelet is stopped, its servers keep answering and making their calls, but
//! scripts send no requests and nginx forwards none.

use std::net::Ipv4Addr;
use std::sync::Arc;

use super::request::Request;
use super::routing::{Destination, PacketSource};
use super::spans::{SPAN_HEADER, SpanId};
use super::{CallError, CallTrace, DataPlane, Hop, LOOKUP_DURATION};
use crate::event::{Event, Timer};
use crate::topology::Component;
use orrery_addons as addons;
use orrery_api::types::Pod;
use orrery_api::{HttpRequest, Key};
use orrery_kubelet::{self as kubelet, Call};
use orrery_sim::{Duration, HostId, RecordId};
use orrery_userland::net::{Fetch, NetRequest, NetResult};

impl DataPlane<'_> {
    /// Routes the pending calls of the programs on a node.
    pub(crate) fn route_pod_calls(&mut self, host: HostId, record: RecordId) {
        let Some(kubelet) = self.hosts[host].kubelet.get_mut() else { return };
        for call in kubelet.take_calls() {
            let mut trace = CallTrace::new(host, record, call.call.want.pause());
            trace.is_recorded = SpanId::named_by(&call.call.want).is_none();
            let result = self.start_call(&call, &mut trace);
            if let Some(result) = result {
                self.complete_call(host, call.number, result, &trace);
            }
        }
    }

    /// Routes the pending calls of programs on the user's machine, or on a machine where the user
    /// is logged in.
    pub(crate) fn route_terminal_calls(&mut self, record: RecordId) {
        if !self.terminal.has_calls() {
            return;
        }
        let host = self.topology.user_host();
        for (number, from, intent) in Arc::make_mut(self.terminal).take_calls() {
            let mut trace = CallTrace::new(host, record, intent.pause());
            let ip = intent.host().and_then(|name| self.resolve_on_machine(from, name));
            if ip.is_some_and(|ip| Arc::make_mut(self.terminal).forward_call(number, ip)) {
                self.sim.wake_terminal(self.sim.now, record);
                continue;
            }
            let mapped = || {
                let (node, port) = self.config.mapped_port(intent.port()?)?;
                Some((self.topology.ipv4(node)?, port))
            };
            let result = match (ip, from) {
                (_, Some(node)) if let NetRequest::Dns(argv) = &intent => {
                    Some(self.run_dns_tool_on(node, argv, &mut trace))
                }
                (Some(ip), None)
                    if ip.is_loopback()
                        && let Some((ip, port)) = mapped() =>
                {
                    let source = self.view().workstation_source(ip);
                    self.route_call(number, 0, &intent.at_port(port), ip, source, &mut trace)
                }
                (Some(ip), Some(node)) => {
                    let source = self.view().node_source(node);
                    self.route_call(number, 0, &intent, ip, source, &mut trace)
                }
                (Some(ip), None) if self.topology.is_internal(ip) => {
                    self.record_hop(&mut trace, Hop::Failed(CallError::Inside(ip)));
                    Some(trace.time_out(&intent, ip))
                }
                (Some(ip), None) => {
                    let source = self.view().workstation_source(ip);
                    self.route_call(number, 0, &intent, ip, source, &mut trace)
                }
                // Cluster DNS names resolve only inside the cluster, and other names not at all.
                (None, _) => Some(NetResult::UnknownHost),
            };
            if let Some(result) = result {
                self.complete_call(host, number, result, &trace);
            }
        }
    }

    /// Forwards a request that a program in a pod received.
    pub(crate) fn forward_request(
        &mut self,
        host: HostId,
        number: u32,
        pod: &Key,
        to: addons::Upstream,
        request: HttpRequest,
        record: RecordId,
    ) {
        let mut trace = CallTrace::new(host, record, Duration::ZERO);
        // A span already follows such a request, as it does the one that the proxy received.
        trace.is_recorded = request.header(SPAN_HEADER).is_empty();
        let pod_ip = self.hosts.kubelet(host).and_then(|kubelet| kubelet.pod(pod)?.get::<Pod>());
        let pod_ip = pod_ip.and_then(|pod| pod.status.pod_ip.parse().ok());
        let Some(source) = pod_ip.and_then(|pod_ip| self.view().pod_source(host, pod, pod_ip))
        else {
            // The pod was deleted in the meantime, along with its network.
            return self.complete_call(host, number, NetResult::UnknownHost, &trace);
        };
        let ip = to.host.parse().ok().or_else(|| self.resolve_name(&source, &to.host, &mut trace));
        let Some(ip) = ip else {
            return self.complete_call(host, number, NetResult::UnknownHost, &trace);
        };
        let mut fetch = Fetch::proxied(ip, to.port, request);
        fetch.tls.0 = to.is_tls;
        fetch.timeout = Some(to.timeouts.0);
        fetch.response_timeout = Some(to.timeouts.1);
        let intent = NetRequest::Http(fetch.into());
        if let Some(result) = self.route_call(number, 0, &intent, ip, source, &mut trace) {
            self.complete_call(host, number, result, &trace);
        }
    }

    /// Starts a call from a program in a pod. Returns `None` if the response will arrive later.
    fn start_call(&mut self, call: &Call, trace: &mut CallTrace) -> Option<NetResult> {
        let Some(source) = self.view().pod_source(trace.host, &call.pod, call.call.from) else {
            return Some(NetResult::UnknownHost);
        };
        let intent = &call.call.want;
        let name = match intent {
            NetRequest::Dns(argv) => {
                return Some(self.run_dns_tool(argv, &call.image, &source, trace));
            }
            NetRequest::Http(fetch) => fetch.connect_host(),
            NetRequest::Reach(reach) => &reach.host,
            NetRequest::Kubectl(command) => {
                return self.call_kubectl(call, command.as_deref(), trace);
            }
            NetRequest::Pause(..) | NetRequest::Linger(_) => {
                return Some(NetResult::Reached(source.ip));
            }
        };
        let resolved = call.call.ip;
        let Some(ip) = resolved.or_else(|| self.resolve_name(&source, name, trace)) else {
            return Some(NetResult::UnknownHost);
        };
        if (ip.is_loopback() || ip == source.ip) && self.forward_pod_call(call, ip, trace) {
            return None;
        }
        self.route_call(call.number, call.call.process, intent, ip, source, trace)
    }

    /// Routes the call with a number, of a process, to an address. Returns `None` if the result
    /// will come later.
    fn route_call(
        &mut self,
        number: u32,
        process: u32,
        intent: &NetRequest,
        ip: Ipv4Addr,
        source: PacketSource,
        trace: &mut CallTrace,
    ) -> Option<NetResult> {
        if intent.port().is_none() {
            return Some(match self.route_ping(&source, ip, trace) {
                Destination::Dropped | Destination::Unresolved => trace.time_out(intent, ip),
                _ => {
                    trace.elapsed += LOOKUP_DURATION;
                    NetResult::Reached(ip)
                }
            });
        }
        let mut request =
            Request::new(intent.clone(), source.into(), ip, trace.clone(), self.sim.now);
        request.use_program_connection(process, &mut self.traffic.connections, self.sim.now);
        self.follow_forwarded((trace.host, number), &mut request);
        self.start_request((trace.host, number), request);
        None
    }

    /// Fails the pending requests on a broken connection between two nodes.
    pub(crate) fn on_calls_broken(&mut self, host: HostId, peer: HostId, record: RecordId) {
        self.lose_addon_requests(host, peer);
        self.lose_api_requests(host, peer, record);
    }

    /// Delivers a call's result to the calling program.
    pub(super) fn complete_call(
        &mut self,
        host: HostId,
        number: u32,
        result: NetResult,
        trace: &CallTrace,
    ) {
        let at = self.sim.now + trace.elapsed.max(Duration::from_micros(1));
        if host == self.topology.user_host() {
            Arc::make_mut(self.terminal).complete_call(number, at, result);
            return self.sim.wake_terminal(at, trace.last);
        }
        let node = &mut self.hosts[host];
        let event = if number >= addons::FIRST_PROXY_REQUEST {
            let Some(addons) = node.addons.get_mut() else { return };
            addons.set_proxy_result(number, result);
            let timer = Timer::Addons(addons::Timer::ProxyResponse(number));
            Event::Timer(node.addons.process(Component::Addons(host)), timer, trace.last)
        } else {
            let Some(kubelet) = node.kubelet.get_mut() else { return };
            kubelet.set_call_result(number, result);
            let timer = Timer::Kubelet(kubelet::Timer::Heard(number));
            Event::Timer(node.kubelet.process(Component::Kubelet(host)), timer, trace.last)
        };
        self.sim.queue.push(at, event);
    }
}
