//! The timeline record type, which wraps the records of every component.

use std::fmt;
use std::sync::Arc;

use super::balancer;
use super::command::Command;
use super::event::Timer;
use super::origin::Origin;
use super::summary::{PayloadSummary, Summary};
use super::topology::Component;
use super::traffic::Hop;
use orrery_addons as addons;
use orrery_api::{Key, Resource};
use orrery_apiserver as apiserver;
use orrery_controllers as controllers;
use orrery_etcd as etcd;
use orrery_etcd::raft::{MessageType, Role};
use orrery_kubelet as kubelet;
use orrery_kubelet::{ContainerRecord, PodRecord};
use orrery_proxy as proxy;
use orrery_scheduler as scheduler;
use orrery_sim::{Address, Fingerprint, HostId};
use orrery_terminal as terminal;
use orrery_timeline::{self as timeline, Payload, StepSize, Timeline};

/// One entry in a cluster's timeline.
#[derive(Clone, Debug)]
pub enum Record {
    /// The user issued a command.
    Command(Arc<Command>),
    /// A message arrived.
    Message(Summary),
    /// A component's timer fired.
    Timer(Component, Timer),
    /// A message was lost in transit.
    Lost(Summary),
    /// One end of a stream was notified that it broke.
    Broken {
        /// The notified end.
        end: Address,
        /// The other end.
        peer: Address,
    },
    /// A process started.
    Started(Component),
    /// A process stopped.
    Stopped(Component),
    /// A host was powered on (`true`) or off.
    Power(HostId, bool),
    /// A record of the etcd member on a master.
    Etcd(u8, etcd::Record),
    /// A record of the apiserver on a master.
    Apiserver(u8, apiserver::Record),
    /// A record of the scheduler on a master.
    Scheduler(u8, scheduler::Record),
    /// A record of the controller manager on a master.
    Controllers(u8, controllers::Record),
    /// A record of the kubelet on a host.
    Kubelet(HostId, kubelet::Record),
    /// A record of the kube-proxy on a host.
    Proxy(HostId, proxy::Record),
    /// A record of an API client in a pod on a host.
    Addon(HostId, Arc<addons::Record>),
    /// One hop of a network call from a pod on a host.
    Hop(HostId, Arc<Hop>),
    LoadBalancer(balancer::Record),
    Terminal(terminal::Record),
}

// The timeline stores millions of records, so they must stay small.
const _: () = assert!(size_of::<Record>() <= 64);

impl Record {
    /// Returns the object that the record is about, if any.
    pub fn subject(&self) -> Option<(Resource, Key)> {
        match self {
            Self::Message(summary) | Self::Lost(summary) => summary.said.subject(),
            Self::Etcd(_, record) => record.key().and_then(|key| object_at(key)),
            Self::Apiserver(_, record) => record.subject(),
            Self::Scheduler(_, record) => record.subject(),
            Self::Controllers(_, record) => record.subject(),
            Self::Kubelet(_, record) => record.subject(),
            Self::Addon(_, record) => record.subject(),
            Self::Terminal(record) => record.subject(),
            _ => None,
        }
    }

    /// Returns whether the record is an action by a controller, the scheduler, a kubelet, an add-on
    /// or the terminal.
    pub fn is_action(&self) -> bool {
        match self {
            Self::Scheduler(_, record) => record.is_action(),
            Self::Controllers(_, record) => record.is_action(),
            Self::Kubelet(_, record) => record.is_action(),
            Self::Addon(_, record) => record.is_action(),
            Self::Terminal(record) => record.is_action(),
            _ => false,
        }
    }

    /// Returns whether the record gets a marker on the time axis: a command, a fault or a leader
    /// change.
    pub fn is_marker(&self) -> bool {
        match self {
            Self::Command(_) | Self::Started(_) | Self::Stopped(_) | Self::Power(..) => true,
            Self::Etcd(_, etcd::Record::Role { role, .. }) => *role == Role::Leader,
            _ => false,
        }
    }

    /// Returns whether the record is a milestone in an object's history: an action or its result.
    /// These records explain the object's state for as long as it exists, so they are never
    /// evicted.
    pub fn is_of_story(&self) -> bool {
        match self {
            Self::Scheduler(_, scheduler::Record::Decided(_)) => true,
            // The pod is terminating from here on, and this record links to the cause.
            Self::Kubelet(_, kubelet::Record::Pod(_, PodRecord::Deleting)) => true,
            Self::Kubelet(_, kubelet::Record::Container(_, _, record)) => matches!(
                record,
                ContainerRecord::Pulling(_)
                    | ContainerRecord::PullFailed(_)
                    | ContainerRecord::Started
                    | ContainerRecord::Exited(_)
            ),
            Self::Etcd(_, etcd::Record::Written { key, .. }) => !is_high_churn(key),
            _ => self.is_marker(),
        }
    }

    fn is_phase(&self) -> bool {
        match self {
            Self::Timer(_, Timer::Etcd(timer)) => *timer != etcd::Timer::Tick,
            Self::Message(summary) => matches!(
                summary.said,
                PayloadSummary::Raft { kind, .. }
                    if !matches!(kind, MessageType::MsgHeartbeat | MessageType::MsgHeartbeatResp)
            ),
            _ => false,
        }
    }
}

/// Returns whether an etcd key holds high-churn data that is not worth keeping: leases, renewed
/// every few seconds, and events, deleted after an hour.
#[doc(hidden)]
pub fn is_high_churn(key: &str) -> bool {
    let Some(rest) = key.strip_prefix(apiserver::PREFIX) else { return false };
    let is_of = |kind: &str| {
        rest.strip_prefix(kind).is_some_and(|name| name.is_empty() || name.starts_with('/'))
    };
    is_of("leases") || is_of("events") || is_of("masterleases")
}

/// Returns the resource and key of the object stored at an etcd key.
fn object_at(key: &str) -> Option<(Resource, Key)> {
    let rest = key.strip_prefix(apiserver::PREFIX)?;
    Resource::all().find_map(|resource| {
        let name = rest.strip_prefix(resource.info().storage)?.strip_prefix('/')?;
        Some((resource, Key::parse(name)))
    })
}

impl Payload for Record {
    type Origin = Origin;

    fn hash_into(&self, hash: &mut Fingerprint) {
        hash.u64(self.discriminant());
        match self {
            Self::Command(command) => hash.str(&command.to_string()),
            Self::Message(summary) | Self::Lost(summary) => summary.hash_into(hash),
            // The component and the time identify a timer well enough.
            Self::Timer(component, _) | Self::Started(component) | Self::Stopped(component) => {
                hash_component(*component, hash);
            }
            Self::Broken { end, peer } => {
                hash.u64(u64::from(end.host.0) << 16 | u64::from(peer.host.0));
            }
            Self::Power(host, on) => hash.u64(u64::from(host.0) << 1 | u64::from(*on)),
            Self::Etcd(at, record) => {
                hash.u64((*at).into());
                record.hash_into(hash);
            }
            Self::Apiserver(at, record) => {
                hash.u64((*at).into());
                record.hash_into(hash);
            }
            Self::Scheduler(at, record) => {
                hash.u64((*at).into());
                record.hash_into(hash);
            }
            Self::Controllers(at, record) => {
                hash.u64((*at).into());
                record.hash_into(hash);
            }
            Self::Kubelet(host, record) => {
                hash.u64(host.0.into());
                record.hash_into(hash);
            }
            Self::Proxy(host, record) => {
                hash.u64(host.0.into());
                hash.str(&record.to_string());
            }
            Self::Addon(host, record) => {
                hash.u64(host.0.into());
                record.hash_into(hash);
            }
            Self::Hop(host, hop) => {
                hash.u64(host.0.into());
                hop.hash_into(hash);
            }
            Self::LoadBalancer(record) => record.hash_into(hash),
            Self::Terminal(record) => record.hash_into(hash),
        }
    }

    #[inline]
    fn grains(&self) -> &'static [StepSize] {
        match self {
            Self::Timer(_, Timer::Etcd(etcd::Timer::Tick)) => &[StepSize::Tick],
            Self::Message(_) | Self::Timer(..) if self.is_phase() => &[StepSize::Phase],
            Self::Message(_) | Self::Timer(..) => &[],
            Self::Etcd(_, etcd::Record::Role { .. }) if self.is_marker() => {
                &[StepSize::Term, StepSize::Marker]
            }
            Self::Etcd(_, etcd::Record::Role { .. }) => &[StepSize::Term],
            Self::Etcd(_, etcd::Record::Written { .. }) => &[StepSize::Write, StepSize::Commit],
            Self::Etcd(_, etcd::Record::Committed { .. }) => &[StepSize::Commit],
            _ if self.is_marker() => &[StepSize::Marker],
            _ if self.is_action() => &[StepSize::Action],
            _ => &[],
        }
    }

    fn written_revision(&self) -> Option<u64> {
        match self {
            Self::Etcd(_, etcd::Record::Written { revision, .. }) => Some(*revision),
            _ => None,
        }
    }

    #[inline]
    fn kept(&self) -> Option<Self> {
        match self {
            Self::Scheduler(at, scheduler::Record::Decided(decision)) => {
                let decided = scheduler::Record::Decided(decision.brief());
                Some(Self::Scheduler(*at, decided))
            }
            Self::Message(_) | Self::Timer(..) => None,
            // These say who held a duty of the control plane.
            Self::Etcd(_, etcd::Record::Role { .. })
            | Self::Scheduler(_, scheduler::Record::Leading(_) | scheduler::Record::Lost(_))
            | Self::Controllers(
                _,
                controllers::Record::Leading | controllers::Record::LeadershipLost,
            ) => Some(self.clone()),
            _ => self.is_of_story().then(|| self.clone()),
        }
    }

    fn origin(record: &timeline::Record<Self>, records: &Timeline<Self>) -> Origin {
        Origin::of(record, records)
    }
}

impl Record {
    fn discriminant(&self) -> u64 {
        match self {
            Self::Command(_) => 0,
            Self::Message(_) => 1,
            Self::Timer(..) => 2,
            Self::Lost(_) => 3,
            Self::Broken { .. } => 4,
            Self::Started(_) => 5,
            Self::Stopped(_) => 6,
            Self::Power(..) => 7,
            Self::Etcd(..) => 8,
            Self::Apiserver(..) => 9,
            Self::Scheduler(..) => 10,
            Self::Controllers(..) => 11,
            Self::Kubelet(..) => 12,
            Self::LoadBalancer(_) => 13,
            Self::Terminal(_) => 14,
            Self::Proxy(..) => 15,
            Self::Hop(..) => 16,
            Self::Addon(..) => 17,
        }
    }
}

fn hash_component(component: Component, hash: &mut Fingerprint) {
    let (kind, at) = match component {
        Component::Etcd(at) => (0, at.into()),
        Component::Apiserver(at) => (1, at.into()),
        Component::Scheduler(at) => (2, at.into()),
        Component::ControllerManager(at) => (3, at.into()),
        Component::Kubelet(host) => (4, host.0),
        Component::StandIns => (5, 0),
        Component::LoadBalancer => (6, 0),
        Component::Terminal => (7, 0),
        Component::Outside => (8, 0),
        Component::Proxy(host) => (9, host.0),
        Component::Addons(host) => (10, host.0),
    };
    hash.u64(kind << 16 | u64::from(at));
}

impl fmt::Display for Record {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Command(command) => command.fmt(f),
            Self::Message(summary) => summary.said.fmt(f),
            Self::Timer(_, timer) => write!(f, "{timer:?}"),
            Self::Lost(summary) => write!(f, "lost: {}", summary.said),
            Self::Broken { .. } => f.write_str("connection broken"),
            Self::Started(component) => write!(f, "{component} started"),
            Self::Stopped(component) => write!(f, "{component} stopped"),
            Self::Power(_, true) => f.write_str("power on"),
            Self::Power(_, false) => f.write_str("power off"),
            Self::Etcd(_, record) => record.fmt(f),
            Self::Apiserver(_, record) => record.fmt(f),
            Self::Scheduler(_, record) => record.fmt(f),
            Self::Controllers(_, record) => record.fmt(f),
            Self::Kubelet(_, record) => record.fmt(f),
            Self::Proxy(_, record) => record.fmt(f),
            Self::Addon(_, record) => record.fmt(f),
            Self::Hop(_, hop) => hop.fmt(f),
            Self::LoadBalancer(record) if record.up => f.write_str("backend is up"),
            Self::LoadBalancer(_) => f.write_str("backend is down"),
            Self::Terminal(record) => record.fmt(f),
        }
    }
}
