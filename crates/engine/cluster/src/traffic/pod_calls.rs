//! The calls that the servers of a running pod make, and the addresses that they have resolved.
//!
//! Invariant: a pod's calls are read at its first request, and forgotten when a container exits.
//!
//! A DNS answer is kept for 1 s.

use std::net::Ipv4Addr;
use std::sync::Arc;

use super::routing::PacketSource;
use super::spans::SPAN_HEADER;
use super::{CallError, CallTrace, DataPlane};
use orrery_api::types::{Pod, Service, Uid};
use orrery_api::{Collection, HttpRequest, Object, Resource};
use orrery_app::{Call, Callee, ObjectRef};
use orrery_sim::{Duration, HostId, Map, Time};
use orrery_userland::net::Fetch;

/// The time for which a server keeps the result of a DNS lookup.
const LOOKUP_LIFETIME: Duration = Duration::from_secs(1);

/// A call, ready to be sent.
#[derive(Clone, Debug)]
pub(super) struct PreparedCall {
    pub call: Arc<Call>,
    pub fetch: Arc<Fetch>,
    cluster_ip: Option<Ipv4Addr>,
    /// The latest lookup of its host, with the time at which that expires.
    lookup: Option<(Time, Result<Ipv4Addr, CallError>)>,
}

#[derive(Clone, Debug)]
pub(super) struct PodCalls {
    pub workload: ObjectRef,
    pub source: Arc<PacketSource>,
    /// The required calls come first. Those that leave the cluster are taken to work, and left out.
    pub all: Vec<PreparedCall>,
    /// The versions of the pod, the Services and the profiles from which they were read.
    versions: [u64; 3],
}

#[derive(Clone, Default, Debug)]
pub(super) struct PodCallCache(Map<(HostId, Uid), Arc<PodCalls>>);

impl PreparedCall {
    fn new(call: Call, services: Option<&Collection>) -> Self {
        let service = match &call.callee {
            Callee::Service(key) => services.and_then(|all| all.get(key)?.get::<Service>()),
            _ => None,
        };
        let mut request = get_request(if call.path.is_empty() { "/" } else { &call.path });
        request.headers.push(("host".into(), call.host.clone()));
        // This ends a cycle through a proxy whose configuration the manifest does not show.
        request.headers.push((SPAN_HEADER.into(), "none".into()));
        Self {
            fetch: Fetch::proxied(Ipv4Addr::UNSPECIFIED, call.port, request).into(),
            cluster_ip: service.and_then(|service| service.spec.cluster_ip.parse().ok()),
            call: call.into(),
            lookup: None,
        }
    }

    /// Returns whether a container makes it for a request to one of its ports.
    pub(super) fn is_caused_by(&self, container: &str, request: &HttpRequest, port: u16) -> bool {
        let call = &self.call;
        call.container == container
            && !call.is_made_by_program
            && call.is_on_path(&request.path)
            && call.only.allows(request, port)
    }
}

/// Returns a GET request for a path, which may have a query.
pub(super) fn get_request(target: &str) -> HttpRequest {
    let (path, query) = target.split_once('?').unwrap_or((target, ""));
    HttpRequest { query: query.into(), ..HttpRequest::get(path) }
}

impl PodCalls {
    /// Returns whether a simulated program of the pod, such as nginx, may forward requests.
    pub(super) fn has_proxy(&self) -> bool {
        self.all.iter().any(|it| it.call.is_made_by_program)
    }

    /// Returns the call that a forwarded request to an address is.
    pub(super) fn forwarded_to(&self, ip: Ipv4Addr, port: u16) -> Option<&Arc<Call>> {
        let is_match = |it: &&PreparedCall| {
            it.call.is_made_by_program
                && it.call.port == port
                && it.cluster_ip.is_none_or(|own| own == ip)
        };
        self.all.iter().find(is_match).map(|it| &it.call)
    }
}

impl PodCallCache {
    pub(super) fn known(&self, host: HostId, pod: Uid) -> Option<&Arc<PodCalls>> {
        self.0.get(&(host, pod))
    }

    pub(super) fn forget_pod(&mut self, host: HostId, pod: Uid) {
        self.0.remove(&(host, pod));
    }

    pub(super) fn forget_host(&mut self, host: HostId) {
        let keys: Vec<_> = self.0.keys().filter(|key| key.0 == host).copied().collect();
        for key in keys {
            self.0.remove(&key);
        }
    }
}

impl DataPlane<'_> {
    /// Returns the calls of a running pod.
    pub(super) fn calls_of(&mut self, host: HostId, pod: &Object) -> Option<Arc<PodCalls>> {
        let known = self.traffic.pod_calls.known(host, pod.uid()).cloned();
        // Servers keep calling each other while the control plane is down.
        let Some(services) = self.view().collection(Resource::SERVICES) else { return known };
        let versions = [pod.revision, services.version(), self.profiles.version()];
        if known.as_ref().is_some_and(|known| known.versions == versions) {
            return known;
        }
        let calls = Arc::new(self.read_calls(host, pod, versions)?);
        self.traffic.pod_calls.0.insert((host, pod.uid()), calls.clone());
        Some(calls)
    }

    fn read_calls(&mut self, host: HostId, pod: &Object, versions: [u64; 3]) -> Option<PodCalls> {
        let ip = pod.get::<Pod>()?.status.pod_ip.parse().ok()?;
        let kubelet = self.hosts.last_kubelet_mut(host)?;
        let resolver = kubelet.resolver(pod.uid())?;
        let containers = kubelet.container_configs(pod.uid(), self.sim.now);
        if containers.is_empty() {
            return None;
        }
        let env = |name: &str| Some(containers.iter().find(|it| it.name == name)?.env.clone());
        let view = self.view();
        let services = view.collection(Resource::SERVICES);
        let prepare = |call: Call| match call.callee {
            Callee::Outside { .. } => None,
            _ if call.is_skipped => None,
            _ => Some(PreparedCall::new(call, services)),
        };
        let calls = orrery_app::calls_of_pod(&view.app_sources(), pod, &env);
        let (mut all, optional): (Vec<_>, Vec<_>) =
            calls.into_iter().filter_map(prepare).partition(|it| it.call.is_required);
        all.extend(optional);
        Some(PodCalls {
            workload: orrery_app::workload_of(&view, pod),
            source: PacketSource { host, pod: Some(pod.clone()), ip, resolver }.into(),
            all,
            versions,
        })
    }

    /// Returns the address of the call with an index, from DNS unless the pod has just asked.
    pub(super) fn address_of(
        &mut self,
        calls: &PodCalls,
        index: usize,
        trace: &mut CallTrace,
    ) -> Result<Ipv4Addr, CallError> {
        let now = self.sim.now;
        let prepared = &calls.all[index];
        if let Some((expires, result)) = &prepared.lookup
            && now < *expires
        {
            return result.clone();
        }
        // While no apiserver runs, CoreDNS answers with the Services that it has last seen.
        let is_offline = self.view().collection(Resource::SERVICES).is_none();
        let last = prepared.lookup.as_ref().and_then(|(_, result)| result.clone().ok());
        let result = match self.resolve_callee(&calls.source, &prepared.call, trace) {
            Err(error @ CallError::NoService(..)) if is_offline => {
                prepared.cluster_ip.or(last).ok_or(error)
            }
            result => result,
        };
        let key = calls.source.pod.as_ref().map(|pod| (calls.source.host, pod.uid()));
        let cached = key.and_then(|key| self.traffic.pod_calls.0.get_mut(&key));
        if let Some(cached) = cached.filter(|cached| cached.versions == calls.versions)
            && let Some(cached) = Arc::make_mut(cached).all.get_mut(index)
        {
            cached.lookup = Some((now + LOOKUP_LIFETIME, result.clone()));
        }
        result
    }

    pub(super) fn resolve_callee(
        &mut self,
        source: &PacketSource,
        call: &Call,
        trace: &mut CallTrace,
    ) -> Result<Ipv4Addr, CallError> {
        if call.callee == Callee::Loopback {
            return Ok(Ipv4Addr::LOCALHOST);
        }
        let ip = call.host.parse().ok().or_else(|| self.resolve_name(source, &call.host, trace));
        // The failure of one query is past if a later one is answered.
        let error = trace.error.take();
        ip.ok_or(error.unwrap_or(CallError::NoDns))
    }
}
