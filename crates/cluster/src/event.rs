//! What can happen in a cluster, and what travels through it.

use std::sync::Arc;

use super::balancer;
use super::place::Component;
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

/// Something that will happen.
#[derive(Clone, Debug)]
pub enum Event {
    /// A packet arrives.
    Packet(Box<Packet<Payload>>),
    /// A timer goes off; the record is of what set it.
    Timer(Process, Timer, RecordId),
    /// One end of a stream learns that it broke; the record is of what broke it.
    Broken(Broken, RecordId),
    /// A request that waited for its turn leaves: by its sender and number.
    Turn(Address, u32),
    /// Both ends of a stream that is stuck give it up, if it still is.
    GiveUp(Address, Address),
    /// A process starts.
    Start(Component),
    /// A service that has ended is started again, if it still should run.
    Retry(HostId, Unit, RecordId),
}

/// A component from one start to its next end: timers of an earlier life mean nothing to a later.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Process {
    /// The component.
    pub component: Component,
    /// How often it has been started.
    pub incarnation: u16,
}

/// What a packet carries.
#[derive(Clone, Debug)]
pub enum Payload {
    /// Between members of etcd.
    Peer(Box<etcd::Peer<Stored>>),
    /// From an apiserver or another client to a member of etcd, or from that to its leader.
    StoreRequest(u32, Arc<rpc::Request<Stored>>),
    /// Back.
    StoreResponse(u32, Box<rpc::Response<Stored>>),
    /// A client of a member of etcd has lost interest in a request or a watch.
    StoreCancel(u32),
    /// Changes, to a client that watches.
    StoreEvents(u32, Result<rpc::Events<Stored>, rpc::Cancelled>),
    /// From a client to an apiserver.
    ToServer(ToServer),
    /// Back.
    ToClient(ToClient),
    /// From an apiserver to a kubelet.
    ToNode(ToNode),
    /// Back.
    FromNode(FromNode),
    /// From the load balancer to an apiserver, or from that to another component of its host: the
    /// page that tells how it is.
    Probe(&'static str),
    /// Back.
    Probed(bool),
}

/// What a component waits for.
#[derive(Clone, PartialEq, Debug)]
pub enum Timer {
    /// A member of etcd.
    Etcd(etcd::Timer),
    /// An apiserver.
    Apiserver(apiserver::Timer),
    /// A scheduler.
    Scheduler(scheduler::Timer),
    /// A controller manager.
    Controllers(controllers::Timer),
    /// A kubelet.
    Kubelet(kubelet::Timer),
    /// A kube-proxy.
    Proxy(proxy::Timer),
    /// Programs in pods.
    Addons(addons::Timer),
    /// The stand-ins.
    StandIns(kubelet::standin::Timer),
    /// The load balancer.
    LoadBalancer(balancer::Check),
    /// The terminal.
    Terminal(terminal::Timer),
}
