//! Servers whose profile makes them depend on their calls, or on a majority of their replicas.
//! Each such pod is checked once a second, and its kubelet is told the result.
//!
//! Invariant: no other pod causes an event.
//!
//! NetworkPolicies do not count when a pod looks for its majority.

use super::{DataPlane, View};
use crate::event::Event;
use orrery_api::types::{Pod, Uid};
use orrery_api::{Key, Object, Resource};
use orrery_app::ObjectRef;
use orrery_images::behavior::{Behavior, Dependencies};
use orrery_sim::{Duration, HostId, Map, RecordId};

const CHECK_INTERVAL: Duration = Duration::from_secs(1);

/// The pods with dependencies. An event is queued while there are any.
pub(super) type Dependents = Map<(HostId, Uid), Key>;

impl View<'_> {
    fn needs_majority(&self, pod: &Object, name: &str) -> bool {
        let Some(Pod { spec, .. }) = pod.get::<Pod>() else { return false };
        let mut all = spec.init_containers.iter().chain(spec.containers.iter());
        let container = all.find(|container| container.name == name);
        container
            .is_some_and(|it| Behavior::of(it, spec, pod.meta(), self.profiles).needs_majority())
    }

    /// Returns whether a node reaches more than half of the replicas of a workload's container.
    fn reaches_majority(&self, from: HostId, workload: &ObjectRef, container: &str) -> bool {
        let all = self.collection(Resource::PODS).into_iter();
        let all = all.flat_map(|pods| pods.in_namespace(workload.key.namespace()));
        let pods: Vec<&Object> =
            all.filter(|pod| orrery_app::workload_of(self, pod) == *workload).collect();
        let is_reached = |pod: &&Object| {
            let host = self.topology.host(&pod.get::<Pod>()?.spec.node_name)?;
            let runtime = self.hosts.last_kubelet(host)?.runtime().pod(pod.uid())?;
            let is_linked = host == from || self.network.is_reachable(from, None, host);
            Some(self.network.is_up(host) && is_linked && runtime.latest(container)?.is_running())
        };
        let reached = pods.iter().filter(|pod| is_reached(pod) == Some(true)).count();
        let owner = self.collection(workload.resource).and_then(|all| all.get(&workload.key));
        let replicas = owner.and_then(|it| it.body_value().at_path(&["spec", "replicas"]).as_int());
        2 * reached > replicas.map_or(pods.len(), |count| count as usize)
    }
}

impl DataPlane<'_> {
    /// Starts checking a pod, if it has dependencies.
    pub(crate) fn watch_dependencies(&mut self, host: HostId, pod: Uid, key: Key) {
        if !self.check_pod(host, pod, &key) {
            return;
        }
        if self.traffic.dependents.is_empty() {
            self.sim.queue.push(self.sim.now + CHECK_INTERVAL, Event::Dependencies);
        }
        self.traffic.dependents.insert((host, pod), key);
    }

    /// Starts checking the running pods of a node, to which a profile may have given dependencies.
    pub(crate) fn watch_dependencies_on(&mut self, host: HostId) {
        let seen = self.hosts.kubelet(host).into_iter().flat_map(|kubelet| kubelet.seen());
        let pods: Vec<(Uid, Key)> = seen.map(|it| (it.uid(), it.pod().key())).collect();
        for (pod, key) in pods {
            self.watch_dependencies(host, pod, key);
        }
    }

    pub(crate) fn check_dependencies(&mut self) {
        for (&(host, pod), key) in self.traffic.dependents.clone().iter() {
            if !self.check_pod(host, pod, key) {
                self.traffic.dependents.remove(&(host, pod));
            }
        }
        if !self.traffic.dependents.is_empty() {
            self.sim.queue.push(self.sim.now + CHECK_INTERVAL, Event::Dependencies);
        }
    }

    /// Tells a pod's kubelet the state of its dependencies. Returns whether it still has any.
    fn check_pod(&mut self, host: HostId, uid: Uid, key: &Key) -> bool {
        let kubelet = self.hosts.last_kubelet(host).filter(|_| self.sim.network.is_up(host));
        let kubelet = kubelet.filter(|kubelet| kubelet.has_dependencies(uid));
        let Some(pod) = kubelet.and_then(|kubelet| kubelet.pod(key)).cloned() else { return false };
        // Nothing can be looked up while no apiserver runs, so the last result stands.
        if self.view().collection(Resource::SERVICES).is_none() {
            return true;
        }
        let Some(calls) = self.calls_of(host, &pod) else { return true };
        let now = self.sim.now;
        let kubelet = self.hosts.last_kubelet_mut(host);
        for container in kubelet.map(|it| it.container_configs(uid, now)).unwrap_or_default() {
            let all = calls.all.iter().map(|prepared| &prepared.call);
            let mut required = all.filter(|it| it.is_required && it.container == container.name);
            let failed_call = required.find_map(|call| {
                let error = self.test_call(&calls.source, call).err()?;
                Some(format!("the call to {} failed: {error}", call.label()).into())
            });
            let lacks_majority = self.view().needs_majority(&pod, &container.name)
                && !self.view().reaches_majority(host, &calls.workload, &container.name);
            let state = Dependencies { failed_call, lacks_majority };
            let kubelet = self.hosts.last_kubelet_mut(host);
            if kubelet.is_some_and(|it| it.set_dependencies(uid, &container.name, state, now)) {
                self.wake_pod(host, uid, Duration::ZERO, RecordId::NONE);
            }
        }
        true
    }
}
