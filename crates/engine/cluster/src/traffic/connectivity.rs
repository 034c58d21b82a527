//! Tests whether a call would connect now: its name, the rules, the NetworkPolicies and the port.

use std::net::Ipv4Addr;

use super::delivery::refusal_error;
use super::lookup::dotted;
use super::routing::{Destination, PacketSource};
use super::{CallError, CallTrace, DataPlane, View};
use orrery_api::types::{ObjectMeta, Pod, Service};
use orrery_api::{Key, Object, Resource};
use orrery_app::{Call, Callee, Workload};
use orrery_dns::Resolver;
use orrery_network::Protocol;

impl View<'_> {
    /// Returns a pod of a workload as a sender, if one has an address on a node that is on.
    fn running_source(&self, workload: &Workload) -> Option<PacketSource> {
        workload.pods.iter().find_map(|object| {
            let pod = object.get::<Pod>().filter(|pod| !pod.is_terminal())?;
            let host = self.topology.host(&pod.spec.node_name)?;
            self.pod_source(host, &object.key(), pod.status.pod_ip.parse().ok()?)
        })
    }

    /// Returns the sender that a pod of a workload would be on the first worker.
    fn planned_source(&self, workload: &Workload) -> Option<PacketSource> {
        let host = self.entry_nodes().next()?;
        let [a, b, c] = self.hosts.last_kubelet(host)?.runtime().prefix();
        let namespace = workload.id.key.namespace();
        let dns = self.collection(Resource::SERVICES)?.get(&Key::new("kube-system", "kube-dns"))?;
        let resolver = Resolver::parse(&format!(
            "search {namespace}.svc.cluster.local svc.cluster.local cluster.local\n\
             nameserver {}\noptions ndots:5\n",
            dns.get::<Service>()?.spec.cluster_ip
        ));
        let meta = ObjectMeta { name: workload.id.key.name().into(), ..workload.meta.clone() };
        let pod = Some(Object::new(meta, Pod::default()));
        Some(PacketSource { host, pod, ip: Ipv4Addr::new(a, b, c, 254), resolver: resolver.into() })
    }
}

impl DataPlane<'_> {
    /// Tests each call of a workload, which needs no running pod. A call that leaves the cluster is
    /// taken to work.
    pub(super) fn test_calls(&mut self, workload: &Workload) -> Vec<Result<(), CallError>> {
        let running = self.view().running_source(workload);
        let is_running = running.is_some();
        let source = running.or_else(|| self.view().planned_source(workload));
        let test = |call: &Call| match call.callee {
            Callee::Outside { .. } => Ok(()),
            Callee::Loopback if !is_running => {
                Err(CallError::Closed(call.port, workload.id.key.name().into()).redacted_for(call))
            }
            _ => self.test_call(source.as_ref().ok_or(CallError::NoDns)?, call),
        };
        workload.calls.iter().map(test).collect()
    }

    pub(super) fn test_call(
        &mut self,
        source: &PacketSource,
        call: &Call,
    ) -> Result<(), CallError> {
        self.connect(source, call).map_err(|error| error.redacted_for(call))
    }

    fn connect(&mut self, source: &PacketSource, call: &Call) -> Result<(), CallError> {
        let mut trace = CallTrace::unrecorded(source.host);
        let ip = self.resolve_callee(source, call, &mut trace)?;
        let destination = self.route_packet(source, ip, Protocol::Tcp, call.port, &mut trace);
        let Destination::Pod(host, pod, port) = destination else {
            return trace.error.map_or(Ok(()), Err);
        };
        let silent = CallError::Silent(self.topology.name(host).clone());
        if host != source.host && !self.sim.network.is_reachable(source.host, None, host) {
            return Err(silent);
        }
        if self.hosts.is_addon(host, &pod.key(), port) {
            return Ok(());
        }
        self.update_port_context(host, &pod, port);
        let services = self.view().collection(Resource::SERVICES).cloned().unwrap_or_default();
        let client = dotted(if ip.is_loopback() { ip } else { source.ip });
        let kubelet = self.hosts.last_kubelet(host).ok_or(silent)?;
        let result = kubelet.would_accept((pod.uid(), port), &client, &services, self.sim.now);
        result.map_err(|refusal| refusal_error(refusal, &pod, port))
    }
}
