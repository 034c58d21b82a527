//! Simulation events, packet payloads and timers.

use std::sync::Arc;

use super::balancer;
use super::topology::Component;
use super::traffic::RequestId;
use orrery_addons as addons;
use orrery_api::rpc::{FromNode, ToClient, ToNode, ToServer};
use orrery_apiserver::{self as apiserver, Stored};
use orrery_controllers as controllers;
use orrery_etcd::{self as etcd, rpc};
use orrery_kubelet as kubelet;
use orrery_machines::tools::Unit;
use orrery_network::{Broken, Packet};
use orrery_proxy as proxy;
use orrery_scheduler as scheduler;
use orrery_sim::{Address, HostId, RecordId};
use orrery_terminal as terminal;

/// A scheduled event.
#[derive(Clone, Debug)]
pub(crate) enum Event {
    /// A packet arrives.
    Packet(Box<Packet<Payload>>),
    /// A timer fires; the record ID is the cause that set it.
    Timer(Process, Timer, RecordId),
    /// One end of a stream is notified that it broke; the record ID is the cause.
    Broken(Broken, RecordId),
    /// A throttled request, identified by sender and request ID, may be sent.
    ThrottleElapsed(Address, u32),
    /// A stalled stream times out at both ends, if it is still stalled.
    StreamTimeout(Address, Address),
    /// A process starts.
    Start(Component),
    /// The apiserver on a master without a kubelet may have lacked its etcd for too long.
    Liveness(u8),
    /// systemd restarts a service that a signal has ended, unless the user has since used it.
    Respawn(HostId, Unit, RecordId),
    /// systemd restarts a failed service, if it should still run.
    RestartService(HostId, Unit, RecordId),
    /// A shutdown, or a reboot if the flag is set, asks again whether the kubelet delays it.
    Shutdown(HostId, bool, RecordId),
    /// The next step of a request to a pod is due.
    Request(RequestId),
    /// The next request of the steady traffic with this ID is due.
    SteadyTraffic(u32),
    /// The pods that depend on their calls or on their replicas are checked.
    Dependencies,
}

/// One run of a component, from start to stop. Timers from an earlier run are ignored.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Process {
    pub component: Component,
    /// The number of times the component has been started.
    pub incarnation: u16,
}

/// The contents of a packet.
#[derive(Clone, Debug)]
pub enum Payload {
    /// A message between etcd members.
    Peer(Box<etcd::Peer<Stored>>),
    /// A request from an apiserver or another client to an etcd member, or from a member to its
    /// leader.
    StoreRequest(u32, Arc<rpc::Request<Stored>>),
    /// The response to a `StoreRequest`.
    StoreResponse(u32, Box<rpc::Response<Stored>>),
    /// An etcd client's cancellation of a request or watch.
    StoreCancel(u32),
    /// etcd watch events.
    StoreEvents(u32, Result<rpc::Events<Stored>, rpc::Cancelled>),
    /// A message from a client to an apiserver.
    ToServer(ToServer),
    /// A message from an apiserver to a client.
    ToClient(ToClient),
    /// A message from an apiserver to a kubelet.
    ToNode(ToNode),
    /// A message from a kubelet to an apiserver.
    FromNode(FromNode),
    /// A health check with its path, from the load balancer to an apiserver, or from an apiserver
    /// to another component on its host.
    Probe(&'static str),
    /// The response to a `Probe`: whether the component is healthy.
    Probed(bool),
}

/// A component's timer.
#[derive(Clone, PartialEq, Debug)]
pub enum Timer {
    Etcd(etcd::Timer),
    Apiserver(apiserver::Timer),
    Scheduler(scheduler::Timer),
    /// A controller manager timer.
    Controllers(controllers::Timer),
    Kubelet(kubelet::Timer),
    /// A kube-proxy timer.
    Proxy(proxy::Timer),
    /// A timer of the API clients in pods.
    Addons(addons::Timer),
    /// A timer of the stand-in kubelets.
    StandIns(kubelet::standin::Timer),
    LoadBalancer(balancer::Check),
    Terminal(terminal::Timer),
}
