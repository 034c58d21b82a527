//! Pod network traffic: queues outbound calls from programs in containers and delivers the results.
//!
//! Models no part of the kubelet, which pod traffic bypasses. The code is here because this crate
//! runs the containers' programs. The cluster network does the routing.

use std::sync::Arc;

use super::Kubelet;
use super::host::Out;
use super::resolv_conf::resolv_conf;
use super::worker::PodWorker;
use orrery_api::types::{Pod, Uid};
use orrery_api::{Key, Object, Str};
use orrery_dns::Resolver;
use orrery_programs::net::Heard;
use orrery_sim::VecMap;
use orrery_workload as workload;

/// An outbound network call from a program in a container.
#[derive(Clone, PartialEq, Debug)]
pub struct Call {
    /// The ID to pass back with the result.
    pub number: u32,
    /// The calling pod.
    pub pod: Key,
    /// The calling container's image, since programs of the same name differ between images.
    pub image: Str,
    /// The request.
    pub call: workload::Call,
}

/// The outstanding outbound calls of a node's pods.
#[derive(Clone, Default, Debug)]
pub struct Calls {
    next: u32,
    /// IDs of the calls that the cluster network has not taken yet.
    made: Vec<u32>,
    open: VecMap<u32, Open>,
}

#[derive(Clone, Debug)]
struct Open {
    pod: Uid,
    call: workload::Call,
    heard: Option<Heard>,
}

impl Calls {
    /// Queues calls made by programs in `pod`.
    pub fn add(&mut self, pod: Uid, calls: Vec<workload::Call>) {
        for call in calls {
            self.next = self.next.wrapping_add(1);
            self.made.push(self.next);
            self.open.insert(self.next, Open { pod, call, heard: None });
        }
    }

    /// Requeues every outstanding call, like a retransmission.
    pub fn repeat(&mut self) {
        self.made = self.open.keys().copied().collect();
    }
}

impl Kubelet {
    /// Returns a pod bound to this node.
    pub fn pod(&self, key: &Key) -> Option<&Object> {
        self.pods.get(key)
    }

    /// Returns the non-terminal pod on this node that has the IP address `ip`.
    pub fn pod_at(&self, ip: &str) -> Option<&Object> {
        self.pods.objects().iter().find(|object| {
            let pod = object.get::<Pod>();
            pod.is_some_and(|pod| pod.status.pod_ip == ip && !pod.is_terminal())
        })
    }

    /// Returns the pod and container port behind a host port, through `hostNetwork` or `hostPort`.
    /// Models the portmap plugin.
    pub fn pod_at_port(&self, port: u16) -> Option<(Key, u16)> {
        let mut pods = self.pods.objects().iter();
        pods.find_map(|object| {
            let pod = object.get::<Pod>().filter(|pod| !pod.is_terminal())?;
            let mut ports = pod.spec.containers.iter().flat_map(|it| it.ports.iter());
            let found = ports.find(|own| match pod.spec.host_network {
                true => own.container_port == i32::from(port),
                false => own.host_port == i32::from(port),
            })?;
            Some((object.key(), u16::try_from(found.container_port).ok()?))
        })
    }

    /// Returns a pod's DNS resolver configuration.
    pub fn resolver(&self, pod: Uid) -> Option<Arc<Resolver>> {
        let worker = self.workers.get(&pod)?;
        let read = || Resolver::parse(&resolv_conf(&worker.pod)).into();
        Some(worker.resolver.get_or_init(read).clone())
    }

    /// Takes the calls queued since the last time.
    pub fn take_calls(&mut self) -> Vec<Call> {
        let calls = &mut self.host.runtime.calls;
        let made = std::mem::take(&mut calls.made);
        let mut taken = Vec::with_capacity(made.len());
        for number in made {
            let Some(open) = calls.open.get(&number) else { continue };
            let Some(worker) = self.workers.get(&open.pod) else {
                calls.open.remove(&number);
                continue;
            };
            let (pod, call) = (worker.about.pod.clone(), open.call.clone());
            let containers = super::container::all(&worker.pod.spec);
            let image = containers.map(|it| it.image.clone()).nth(call.seat.place.into());
            taken.push(Call { number, pod, image: image.unwrap_or_default(), call });
        }
        taken
    }

    /// Stores the result of a call. The program receives it when [`crate::Timer::Heard`] fires with
    /// the same number.
    pub fn hear(&mut self, number: u32, heard: Heard) {
        if let Some(open) = self.host.runtime.calls.open.get_mut(&number) {
            open.heard = Some(heard);
        }
    }

    /// Delivers the result of a call to its program.
    pub(super) fn on_heard(&mut self, number: u32, out: &mut Out) {
        let Some(Open { pod, call, heard: Some(heard) }) =
            self.host.runtime.calls.open.remove(&number)
        else {
            return;
        };
        self.host.runtime.within(pod, out.now(), |inside, disks| inside.hear(&call, &heard, disks));
        self.work(pod, out, PodWorker::on_news);
        self.look_at_streams_of(pod, out);
    }
}
