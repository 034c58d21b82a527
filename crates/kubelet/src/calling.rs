//! Programs in containers that talk to others: what they ask leaves the node here, and what came of
//! it returns.
//!
//! Models no part of the kubelet: packets of a pod go past it. It stands between them because it
//! runs what containers run. Who is reached, and how, is decided by the cluster's network.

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

/// A program that wants something of somebody.
#[derive(Clone, PartialEq, Debug)]
pub struct Call {
    /// The number that the answer is to carry.
    pub number: u32,
    /// The pod it runs in.
    pub pod: Key,
    /// The image of its container: programs of one name differ.
    pub image: Str,
    /// What it wants.
    pub call: workload::Call,
}

/// What programs on a node have asked of others.
#[derive(Clone, Default, Debug)]
pub struct Calls {
    next: u32,
    /// Those that nobody has taken yet.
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
    /// Programs in a pod have asked something of others.
    pub fn add(&mut self, pod: Uid, calls: Vec<workload::Call>) {
        for call in calls {
            self.next = self.next.wrapping_add(1);
            self.made.push(self.next);
            self.open.insert(self.next, Open { pod, call, heard: None });
        }
    }

    /// Everybody who still waits asks again, as packets are sent again.
    pub fn repeat(&mut self) {
        self.made = self.open.keys().copied().collect();
    }
}

impl Kubelet {
    /// A pod that is bound to the node.
    pub fn pod(&self, key: &Key) -> Option<&Object> {
        self.pods.get(key)
    }

    /// The pod on the node that has an address, and does not share it.
    pub fn pod_at(&self, ip: &str) -> Option<&Object> {
        self.pods.objects().iter().find(|object| {
            let pod = object.get::<Pod>();
            pod.is_some_and(|pod| pod.status.pod_ip == ip && !pod.is_terminal())
        })
    }

    /// The pod that a port of the machine itself leads to, and at which of its own ports: the pod
    /// shares the machine's network, or asks for this port of it. Models the portmap plugin.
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

    /// Whom the programs of a pod ask for names.
    pub fn resolver(&self, pod: Uid) -> Option<Arc<Resolver>> {
        let worker = self.workers.get(&pod)?;
        let read = || Resolver::parse(&resolv_conf(&worker.pod)).into();
        Some(worker.resolver.get_or_init(read).clone())
    }

    /// What programs have asked of others since this was last taken.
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

    /// Says what came of a call. Its program learns of it with [`crate::Timer::Heard`] of
    /// the same number.
    pub fn hear(&mut self, number: u32, heard: Heard) {
        if let Some(open) = self.host.runtime.calls.open.get_mut(&number) {
            open.heard = Some(heard);
        }
    }

    /// A program learns what came of its call.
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
