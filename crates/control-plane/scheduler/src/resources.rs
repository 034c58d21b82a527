//! Resource accounting: pod requests and node allocatable.
//!
//! Models pkg/scheduler/framework/types.go Resource and component-helpers/resource/helpers.go
//! PodRequests. All amounts are integers: millicores, bytes, or units.

use orrery_api::resources::is_pod_level_resource;
use orrery_api::types::{Container, PodSpec, ResourceList};
use orrery_api::{Quantity, Str};

/// The CPU request assumed in scoring for a container without one, in millicores. Models
/// pkg/scheduler/util/pod_resources.go DefaultMilliCPURequest.
const DEFAULT_MILLI_CPU: i64 = 100;

/// The memory request assumed in scoring for a container without one, in bytes.
const DEFAULT_MEMORY: i64 = 200 * 1024 * 1024;

/// Amounts of resources.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Resources {
    pub milli_cpu: i64,
    /// Memory in bytes.
    pub memory: i64,
    /// Ephemeral storage in bytes.
    pub ephemeral_storage: i64,
    /// Scalar resources, such as extended resources and huge pages, sorted by name.
    scalars: Vec<(Str, i64)>,
}

/// The two resources that scoring uses.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct CpuMemory {
    pub milli_cpu: i64,
    /// Memory in bytes.
    pub memory: i64,
}

impl Resources {
    /// Extracts the resources that the scheduler tracks from `list`.
    pub fn of(list: &ResourceList) -> Self {
        let mut resources = Self::default();
        for (name, quantity) in list.iter() {
            resources.set(name, quantity);
        }
        resources
    }

    /// Computes a pod's effective requests: the sum over its long-running containers, or the peak
    /// during initialization if that is higher.
    pub fn requested_by(spec: &PodSpec) -> Self {
        pod_requests(spec, |container| Self::of(&container.resources.requests))
    }

    /// Returns the amount of a scalar resource, or 0.
    pub fn scalar(&self, name: &str) -> i64 {
        let at = self.scalars.binary_search_by(|(existing, _)| existing.as_str().cmp(name));
        at.map_or(0, |at| self.scalars[at].1)
    }

    /// Returns all scalar resources, sorted by name.
    pub fn scalars(&self) -> &[(Str, i64)] {
        &self.scalars
    }

    /// Returns whether CPU, memory and ephemeral storage are zero and no scalar is listed.
    pub fn is_zero(&self) -> bool {
        (self.milli_cpu, self.memory, self.ephemeral_storage) == (0, 0, 0)
            && self.scalars.is_empty()
    }

    pub fn cpu_memory(&self) -> CpuMemory {
        CpuMemory { milli_cpu: self.milli_cpu, memory: self.memory }
    }

    pub fn add(&mut self, other: &Self) {
        self.combine(other, i64::saturating_add);
    }

    /// Subtracts `other`, which must have been added before.
    pub fn subtract(&mut self, other: &Self) {
        self.combine(other, i64::saturating_sub);
    }

    /// Sets each amount to the maximum of itself and `other`.
    pub fn raise(&mut self, other: &Self) {
        self.combine(other, i64::max);
    }

    fn combine(&mut self, other: &Self, with: impl Fn(i64, i64) -> i64) {
        self.milli_cpu = with(self.milli_cpu, other.milli_cpu);
        self.memory = with(self.memory, other.memory);
        self.ephemeral_storage = with(self.ephemeral_storage, other.ephemeral_storage);
        for (name, amount) in &other.scalars {
            let current = self.scalar_mut(name);
            *current = with(*current, *amount);
        }
    }

    fn set(&mut self, name: &Str, quantity: Quantity) {
        match name.as_str() {
            "cpu" => self.milli_cpu = quantity.milli_value(),
            "memory" => self.memory = quantity.value(),
            "ephemeral-storage" => self.ephemeral_storage = quantity.value(),
            _ if is_scalar(name) => *self.scalar_mut(name) = quantity.value(),
            _ => {}
        }
    }

    fn scalar_mut(&mut self, name: &Str) -> &mut i64 {
        let at = self.scalars.binary_search_by(|(existing, _)| existing.cmp(name)).unwrap_or_else(
            |at| {
                self.scalars.insert(at, (name.clone(), 0));
                at
            },
        );
        &mut self.scalars[at].1
    }
}

impl CpuMemory {
    /// Computes a pod's requests for scoring, with defaults for containers that have none. Models
    /// pkg/scheduler/util/pod_resources.go.
    pub fn used_by(spec: &PodSpec) -> Self {
        let with_defaults = |container: &Container| {
            let requests = &container.resources.requests;
            let mut resources = Resources::of(requests);
            if requests.get("cpu").is_none() {
                resources.milli_cpu = DEFAULT_MILLI_CPU;
            }
            if requests.get("memory").is_none() {
                resources.memory = DEFAULT_MEMORY;
            }
            resources
        };
        pod_requests(spec, with_defaults).cpu_memory()
    }

    pub fn add(&mut self, other: Self) {
        self.milli_cpu = self.milli_cpu.saturating_add(other.milli_cpu);
        self.memory = self.memory.saturating_add(other.memory);
    }

    /// Subtracts `other`, which must have been added before.
    pub fn subtract(&mut self, other: Self) {
        self.milli_cpu = self.milli_cpu.saturating_sub(other.milli_cpu);
        self.memory = self.memory.saturating_sub(other.memory);
    }
}

/// Models component-helpers/resource/helpers.go PodRequests.
fn pod_requests(spec: &PodSpec, requests: impl Fn(&Container) -> Resources) -> Resources {
    let mut running = Resources::default();
    for container in spec.containers.iter() {
        running.add(&requests(container));
    }
    let mut sidecars = Resources::default();
    let mut init_peak = Resources::default();
    for container in spec.init_containers.iter() {
        let resources = requests(container);
        if container.restart_policy.as_deref() == Some("Always") {
            running.add(&resources);
            sidecars.add(&resources);
            init_peak.raise(&sidecars);
        } else {
            let mut with_sidecars = sidecars.clone();
            with_sidecars.add(&resources);
            init_peak.raise(&with_sidecars);
        }
    }
    running.raise(&init_peak);
    for (name, quantity) in spec.resources.iter().flat_map(|resources| resources.requests.iter()) {
        if is_pod_level_resource(name) {
            running.set(name, quantity);
        }
    }
    running.add(&Resources::of(&spec.overhead));
    running
}

/// Models pkg/scheduler/util/utils.go IsScalarResourceName.
fn is_scalar(name: &str) -> bool {
    name.contains('/') || name.starts_with("hugepages-") || name.starts_with("attachable-volumes-")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::yaml;
    use orrery_api::{Codec, Value};

    fn check(spec: &str, requested: (i64, i64), used: (i64, i64)) {
        let spec = PodSpec::load(&yaml(spec));
        let actual = Resources::requested_by(&spec);
        let scored = CpuMemory::used_by(&spec);
        assert_eq!((actual.milli_cpu, actual.memory >> 20), requested, "requested");
        assert_eq!((scored.milli_cpu, scored.memory >> 20), used, "used");
    }

    #[test]
    fn sums_containers_and_takes_the_peak_of_init_containers() {
        check("{containers: [{}]}", (0, 0), (100, 200));
        check(
            "{containers: [{resources: {requests: {cpu: 250m}}},
                           {resources: {requests: {cpu: '0', memory: 1Gi}}}]}",
            (250, 1024),
            (250, 1224),
        );
        check(
            "{containers: [{resources: {requests: {cpu: '1'}}}],
              initContainers: [{resources: {requests: {cpu: '3'}}},
                               {restartPolicy: Always, resources: {requests: {cpu: 500m}}},
                               {resources: {requests: {cpu: '2', memory: 1Gi}}}]}",
            (3000, 1024),
            (3000, 1224),
        );
        check(
            "{containers: [{resources: {requests: {cpu: '1'}}}], overhead: {cpu: 100m},
              resources: {requests: {cpu: '2'}}}",
            (2100, 0),
            (2100, 200),
        );
    }

    #[test]
    fn counts_extended_resources_and_ignores_others() {
        let requests = Value::map([("example.com/gpu", Value::from("2")), ("pods", "1".into())]);
        let mut resources = Resources::of(&ResourceList::load(&requests));
        assert_eq!((resources.scalar("example.com/gpu"), resources.scalar("pods")), (2, 0));
        let before = resources.clone();
        resources.add(&before);
        assert_eq!(resources.scalars(), [("example.com/gpu".into(), 4)]);
        resources.subtract(&before);
        assert_eq!(resources, before);
    }
}
