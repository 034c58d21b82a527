//! Pod network traffic: queues outbound calls from programs in containers and delivers the results.
//!
//! Models no part of the kubelet, which pod traffic bypasses. The code is here because this crate
//! runs the containers' programs. The cluster network does the routing.

use std::net::Ipv4Addr;
use std::sync::Arc;

use super::Kubelet;
use super::node_context::Out;
use super::worker::PodWorker;
use orrery_api::types::{Pod, Uid};
use orrery_api::{Key, Object, Str};
use orrery_dns::Resolver;
use orrery_images as images;
use orrery_images::assumed::Expectations;
use orrery_sim::{Duration, VecMap};
use orrery_userland::Attachment;
use orrery_userland::net::{NetRequest, NetResult};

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
    pub call: images::Call,
}

/// The outstanding outbound calls of a node's pods.
#[derive(Clone, Default, Debug)]
pub struct Calls {
    next: u32,
    /// IDs of the calls that the cluster network has not taken yet.
    queued: Vec<u32>,
    pending: VecMap<u32, PendingCall>,
}

#[derive(Clone, Debug)]
struct PendingCall {
    pod: Uid,
    call: images::Call,
    result: Option<NetResult>,
}

impl Calls {
    /// Queues calls made by programs in `pod`.
    pub fn add(&mut self, pod: Uid, calls: Vec<images::Call>) {
        for call in calls {
            self.next = self.next.wrapping_add(1);
            self.queued.push(self.next);
            self.pending.insert(self.next, PendingCall { pod, call, result: None });
        }
    }

    /// Queues a call of the runtime to localhost in a pod, and returns its number.
    pub(crate) fn dial_localhost(&mut self, pod: Uid, pod_ip: Ipv4Addr, want: NetRequest) -> u32 {
        let call = images::Call {
            process: images::Call::RUNTIME,
            seat: Attachment::default(),
            number: 0,
            want,
            ip: Some(Ipv4Addr::LOCALHOST),
            from: pod_ip,
            period: None,
            repeats: 0,
        };
        self.add(pod, vec![call]);
        self.next
    }

    /// Returns whether a call waits to be routed.
    pub fn has_queued(&self) -> bool {
        !self.queued.is_empty()
    }

    /// Requeues every outstanding call, like a retransmission.
    pub fn repeat(&mut self) {
        self.queued = self.pending.keys().copied().collect();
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

    /// Returns the pod and container port behind a TCP port of the node's address.
    pub fn pod_at_port(&self, port: u16) -> Option<(Key, u16)> {
        self.pod_at_socket(&self.host.config.address, "TCP", port)
    }

    /// Returns the pod and container port behind a port of one of the node's addresses, through
    /// `hostNetwork` or `hostPort`. Models the portmap plugin.
    pub fn pod_at_socket(&self, ip: &str, protocol: &str, port: u16) -> Option<(Key, u16)> {
        let pods = || {
            let all = self.pods.objects().iter();
            all.filter_map(|object| {
                Some((object, object.get::<Pod>().filter(|pod| !pod.is_terminal())?))
            })
        };
        // On the host's network, a program is reached at its port whether that is declared or not.
        let listening = pods().find(|(object, pod)| {
            let runtime = self.host.runtime.pod(object.uid()).filter(|_| pod.spec.host_network);
            runtime.is_some_and(|runtime| runtime.ports().contains(&port))
        });
        listening.map(|(object, _)| (object.key(), port)).or_else(|| {
            pods().find_map(|(object, pod)| {
                let mut containers = pod.spec.containers.iter();
                let spec = &pod.spec;
                let inner = match spec.host_network {
                    true => containers
                        .any(|it| Expectations::ports(it, spec).contains(&port))
                        .then_some(port)?,
                    false => {
                        let sidecars =
                            spec.init_containers.iter().filter(|it| images::is_sidecar(it));
                        let mut ports = containers.chain(sidecars).flat_map(|it| it.ports.iter());
                        let found = ports.find(|declared| {
                            let is_bound = ["", "0.0.0.0", ip].contains(&declared.host_ip.as_str());
                            is_bound
                                && declared.host_port == i32::from(port)
                                && declared.protocol == protocol
                        })?;
                        u16::try_from(found.container_port).ok()?
                    }
                };
                Some((object.key(), inner))
            })
        })
    }

    /// Returns a pod's DNS resolver configuration.
    pub fn resolver(&self, pod: Uid) -> Option<Arc<Resolver>> {
        let worker = self.workers.get(&pod)?;
        let read = || Resolver::parse(&worker.resolv_conf(&self.host)).into();
        Some(worker.resolver.get_or_init(read).clone())
    }

    /// Takes the calls queued since the last time.
    pub fn take_calls(&mut self) -> Vec<Call> {
        let calls = &mut self.host.runtime.calls;
        let queued = std::mem::take(&mut calls.queued);
        let mut taken = Vec::with_capacity(queued.len());
        for number in queued {
            let Some(pending) = calls.pending.get(&number) else { continue };
            let Some(worker) = self.workers.get(&pending.pod) else {
                calls.pending.remove(&number);
                continue;
            };
            let pod = worker.about.pod.clone();
            let call = pending.call.clone();
            let containers = super::container::all_containers(&worker.pod.spec);
            let image = containers.map(|it| it.image.clone()).nth(call.seat.env_id.into());
            taken.push(Call { number, pod, image: image.unwrap_or_default(), call });
        }
        taken
    }

    /// Returns the duration of an iteration, if a repeating loop has made the call.
    pub fn loop_period(&self, number: u32) -> Option<Duration> {
        self.host.runtime.calls.pending.get(&number)?.call.period
    }

    /// Lets a call stand for `repeats` further iterations of its loop.
    pub fn set_call_repeats(&mut self, number: u32, repeats: u32) {
        if let Some(pending) = self.host.runtime.calls.pending.get_mut(&number) {
            pending.call.repeats = repeats;
        }
    }

    /// Stores the result of a call. The program receives it when [`crate::Timer::NetResult`] fires
    /// with the same number.
    pub fn set_call_result(&mut self, number: u32, result: NetResult) {
        if let Some(pending) = self.host.runtime.calls.pending.get_mut(&number) {
            pending.result = Some(result);
        }
    }

    /// Delivers the result of a call to its program.
    pub(super) fn on_call_result(&mut self, number: u32, out: &mut Out) {
        let Some(PendingCall { pod, call, result: Some(result) }) =
            self.host.runtime.calls.pending.remove(&number)
        else {
            return;
        };
        if call.process == images::Call::RUNTIME {
            return self.on_dial_result(number, &result, out);
        }
        self.host.runtime.with_interpreter(pod, out.now(), |inside, disks| {
            inside.complete_call(&call, &result, disks)
        });
        self.update_worker(pod, out, PodWorker::on_container_activity);
        self.poll_pod_streams(pod, out);
    }
}
