//! The simulated cluster: the only crate that depends on every component. It runs them one event at
//! a time.
//!
//! A [`Cluster`] is a value: cloning it takes a checkpoint, and stepping it advances time. Its
//! state is a pure function of its [`Config`] and the [`Command`]s issued, each at its event
//! position. A [`Session`] stores the commands, records and checkpoints, so it can rewind, replay
//! and branch.
//!
//! - `execute` is the one place where a command enters. `dispatch` is the event loop, `run` passes
//!   inputs to components, and `lifecycle` starts and stops them.
//! - `hosts` holds what belongs to one machine. `Master` has its control plane processes. `Node`
//!   has what any machine can have: the kubelet, kube-proxy, add-ons and the state loaded from its
//!   files. Future cloud instances exist from the start, powered off, so addresses never shift.
//! - `follow` gives the control plane's records their consequences: `process_log` for its logs,
//!   `health` for what its probes find, and `exits`.
//! - `etcd_hosts` starts a member, `etcd_data` and `etcd_discovery` decide with what data, and
//!   `etcd_tls` checks its clients.
//! - `simulator` holds the clock, the event queue, the network and the record hash, and turns an
//!   outbox into records, timers and packets. A request beyond its client's rate limit waits in the
//!   sending process (`simulator::throttled`), and delays no other.
//! - `sink` converts each `Sink` to one enum, so the event loop is compiled once, in this crate.
//! - `traffic` routes a pod's call through DNS, proxy rules, policies and the network, recording
//!   each hop and the reason for a failure.
//!   - `request` and `delivery` follow a request to its end, and `connections` keeps open ones.
//!   - `steady` is the `traffic` command, whose requests update counters and create no records.
//!   - `repeats` routes a sample of a shell loop's requests. CPU usage and logs count them all.
//!   - `server_calls` makes a server's calls for a request, and `spans` keeps them as a tree, which
//!     gives a failure its root cause.
//!   - Only `entry` sees the `Cluster`. It lends a `DataPlane` the simulator, the hosts, the
//!     terminal and traffic's own state; the control plane and the cloud are read-only to it.
//!     Lookups and diagnoses run on a `View`, which changes nothing.
//! - `pod_kubectl` runs kubectl for programs in pods, each process on its own connection.
//! - `logins` connects SSH sessions to machines. Its `minikube`, `kind` and `docker` continue as
//!   kubectl, ssh or a script. `host_config`, `services` and `flags` apply edited files.
//! - `host_path` volumes are directories of a machine. Network disks belong to the cluster, so data
//!   follows its pod. An `nfs` volume is a directory of the machine that serves it.
//! - `zones` resolves `zone/NAME` to its workers, so that losing a zone is one command.
//! - `external_clients` connects real clients. `portable` exports to real clusters, and imports.
//! - `etcd_writes` follows each write of etcdctl to its outcome. A write is lost only when no
//!   member or message has a copy that could be committed.
//!
//! Names, UIDs, cluster IPs and node ports depend on the object's name or `generateName`, and on
//! how often that was created before. The cluster owns these counters (`Creations`) and lends them
//! to an apiserver for each input, so the result does not depend on which one serves the request.
//!
//! Invariant: the same configuration and commands produce the same record hash, regardless of what
//! was inspected in between.

mod addons;
mod balancer;
mod bootstrap;
mod cloud;
mod command;
mod config;
mod dispatch;
mod drill;
mod etcd_actions;
mod etcd_data;
mod etcd_discovery;
mod etcd_hosts;
mod etcd_tls;
mod etcd_writes;
mod event;
mod event_causes;
mod execute;
mod exits;
mod external_clients;
mod faults;
mod flags;
mod follow;
mod health;
mod host_config;
mod host_path;
mod hosts;
mod installation;
mod kubeadm_reset;
mod lifecycle;
mod logins;
mod logs;
mod metrics;
mod nfs;
mod origin;
mod pod_kubectl;
pub mod portable;
mod process;
mod process_log;
mod record;
mod released;
mod run;
mod services;
mod session;
mod simulator;
mod sink;
mod stand_ins;
mod static_pods;
mod summary;
mod topology;
mod traffic;
mod zones;

use std::sync::Arc;

use balancer::LoadBalancer;
use cloud::CloudState;
use event::Event;
use hosts::{Hosts, Master};
use orrery_api::{Collection, Str};
use orrery_apiserver::{Apiserver, Stored};
use orrery_controllers::Manager;
use orrery_etcd::mvcc::Store;
use orrery_etcd::raft::invariants::View;
use orrery_etcd::{self as etcd, Disk, Member, Proposal};
use orrery_kubelet::{self as kubelet, Kubelet, StandIns};
use orrery_network::{Network, Packet};
use orrery_proxy as proxy;
use orrery_scheduler::Scheduler;
use orrery_sim::{Fingerprint, HostId, Map, RecordId, Rng, VecMap};
use orrery_terminal::Terminal;
use process::Slot;
use run::Outboxes;
use simulator::Simulator;
use sink::AnySink;

pub use command::{Command, MemberAction, MessageAction};
pub use config::{Config, Costs, Ground, Machine, Packages, Preinstalled, Style};
pub use drill::{DrillAction, Exercise};
#[doc(hidden)]
pub use etcd_writes::{EtcdWrite, WriteState};
pub use event::{Payload, Timer};
pub use external_clients::{ExternalEvent, ExternalPayload, LINES_MAX, Outside};
#[doc(hidden)]
pub use logins::{kind::LOCAL_STORAGE, shell_word};
pub use logs::{LogLine, LogStore, Search};
pub use origin::{Origin, Writer, etcd_client_for, led_to, request_for};
pub use record::{Record, is_high_churn};
#[doc(hidden)]
pub use session::run_of;
pub use session::{
    Branch, BranchId, Context, IssuedCommand, Limit, NamedObject, Session, Stepped, split_names,
};
pub use sink::Sink;
pub use summary::{PayloadSummary, StoreVerb, Summary};
pub use topology::{Component, Topology, port};
#[doc(hidden)]
pub use traffic::steady;
pub use traffic::{CallError, Hop};
#[doc(hidden)]
pub use traffic::{DnsQuery, Way};
pub use zones::ZONE_LABEL;

pub use orrery_api::{HttpRequest, Resource};
pub use orrery_etcd::Tuning;
pub use orrery_kubelet::cri::Engine;
pub use orrery_machines::{Installer, is_release};
pub use orrery_sim::Time;
pub use orrery_timeline::{Moment, StepSize};

/// The entire cluster state at one moment. Cloning is cheap: clones share unchanged state.
#[derive(Clone, Debug)]
pub struct Cluster {
    config: Arc<Config>,
    topology: Arc<Topology>,
    rng: Rng,
    sim: Simulator,
    watermarks: etcd_hosts::Watermarks,
    etcd_writes: etcd_writes::EtcdWrites,
    /// Messages held by the user, keyed by queue sequence number.
    held: VecMap<u64, Box<Packet<Payload>>>,
    /// The control plane's processes, by the number of their master.
    masters: Vec<Master>,
    hosts: Hosts,
    traffic: traffic::Traffic,
    profiles: orrery_images::profile::Profiles,
    /// The version of all files when the members' databases were last compared with them.
    files_version: u64,
    /// Whether a member has ever been given other data, so that a client may know revisions that
    /// its apiserver does not.
    has_other_history: bool,
    /// Whether the next new etcd cluster is one that `kubeadm init` is setting up.
    awaits_installation: bool,
    /// Whether a member has founded an empty cluster by itself, which lacks kubeadm's objects.
    has_blank_store: bool,
    /// The flags that all etcd members run with.
    tuning: etcd::Tuning,
    /// The cloud that hosts the machines, if any.
    cloud_state: Option<Arc<CloudState>>,
    /// The contents of volumes that outlive their pods.
    volumes: Map<Str, kubelet::Disk>,
    /// The troubleshooting drill in progress, if any.
    exercise: Option<Arc<Exercise>>,
    logs: LogStore,
    stand_ins: Slot<StandIns>,
    terminal: Arc<Terminal>,
    /// Lent to the apiserver that is running, so that all of them generate the same names.
    creations: orrery_apiserver::Creations,
    drills_started: u64,
    addon_cache: addons::AddonCache,
    event_causes: event_causes::EventCauses,
    outside: Outside,
    outboxes: Outboxes,
    wanted: Option<Arc<logins::kind::WantedCluster>>,
}

impl Cluster {
    pub fn config(&self) -> &Arc<Config> {
        &self.config
    }

    /// Returns the hosts and their roles.
    pub fn topology(&self) -> &Topology {
        &self.topology
    }

    /// Returns the current simulated time.
    pub fn now(&self) -> Time {
        self.sim.now
    }

    /// Returns the current time and the number of events handled.
    pub fn moment(&self) -> Moment {
        self.sim.moment()
    }

    /// Returns the ID that the next record will get.
    #[doc(hidden)]
    pub fn next_record(&self) -> RecordId {
        self.sim.next_record()
    }

    /// Returns the rolling hash of all records so far.
    pub fn record_hash(&self) -> u64 {
        self.sim.record_hash()
    }

    /// Returns the time of the next event.
    pub fn next_event(&self) -> Option<Time> {
        self.sim.queue.next_time()
    }

    /// Returns the packets in flight, each with its arrival time and queue sequence number.
    #[doc(hidden)]
    pub fn in_flight(&self) -> impl Iterator<Item = (Time, u64, &Packet<Payload>)> {
        self.sim.queue.iter().filter_map(|(at, seq, event)| match event {
            Event::Packet(packet) => Some((at, seq, &**packet)),
            _ => None,
        })
    }

    #[doc(hidden)]
    pub fn network(&self) -> &Network<Payload> {
        &self.sim.network
    }

    /// Returns the etcd member on a master, if it is running.
    #[doc(hidden)]
    pub fn etcd(&self, at: u8) -> Option<&Member<Stored>> {
        self.masters[usize::from(at)].etcd.get()
    }

    /// Returns the flags that all etcd members run with.
    #[doc(hidden)]
    pub fn tuning(&self) -> etcd::Tuning {
        self.tuning
    }

    /// Returns a view of every etcd member, running or stopped, for checking Raft invariants.
    #[doc(hidden)]
    pub fn raft_views(&self) -> Vec<View<'_, Proposal<Stored>>> {
        let views = self.masters.iter().filter_map(|master| match master.etcd.get() {
            Some(member) => Some(View::running(member.node())),
            None => {
                master.etcd_disk.as_deref().map(|disk| View::stopped(disk.id(), disk.storage()))
            }
        });
        views.collect()
    }

    /// Returns the data directory of a master's stopped etcd member.
    #[doc(hidden)]
    pub fn etcd_disk(&self, at: u8) -> Option<&Disk<Stored>> {
        self.masters[usize::from(at)].etcd_disk.as_deref()
    }

    /// Returns the apiserver on a master, if it is running.
    #[doc(hidden)]
    pub fn apiserver(&self, at: u8) -> Option<&Apiserver> {
        self.masters[usize::from(at)].apiserver.get()
    }

    /// Returns all objects of a resource from the most up-to-date apiserver; `None` if there are
    /// none or no apiserver is running.
    pub fn collection(&self, resource: Resource) -> Option<&Collection> {
        self.furthest_apiserver()?.collection(resource)
    }

    /// Returns the running apiserver with the highest revision.
    #[doc(hidden)]
    pub fn furthest_apiserver(&self) -> Option<&Apiserver> {
        hosts::furthest_apiserver(&self.masters)
    }

    /// Returns the scheduler on a master, if it is running.
    #[doc(hidden)]
    pub fn scheduler(&self, at: u8) -> Option<&Scheduler> {
        self.masters[usize::from(at)].scheduler.get()
    }

    /// Returns the controller manager on a master, if it is running.
    #[doc(hidden)]
    pub fn controller_manager(&self, at: u8) -> Option<&Manager> {
        self.masters[usize::from(at)].manager.get()
    }

    /// Returns the kubelet on a host, if it is running.
    #[doc(hidden)]
    pub fn kubelet(&self, host: HostId) -> Option<&Kubelet> {
        self.hosts.kubelet(host)
    }

    /// Returns the kube-proxy on a host, if it is running.
    #[doc(hidden)]
    pub fn proxy(&self, host: HostId) -> Option<&proxy::Agent> {
        self.hosts[host].proxy.get()
    }

    /// Returns the kube-proxy whose rules are in force on a host. They outlast its process.
    #[doc(hidden)]
    pub fn rules_in_force(&self, host: HostId) -> Option<&proxy::Agent> {
        self.hosts.rules(host)
    }

    /// Returns whether a host has a kubelet, running or not.
    #[doc(hidden)]
    pub fn has_kubelet(&self, host: HostId) -> bool {
        bootstrap::has_kubelet(&self.config, &self.topology, host)
    }

    /// Returns the store with the highest revision among the etcd members, running or stopped. Of
    /// two clusters, it is in the one that has more running members.
    #[doc(hidden)]
    pub fn store(&self) -> Option<&Store<Stored>> {
        let members = || self.masters.iter().filter_map(|master| master.etcd.get());
        let disks = self.masters.iter().filter_map(|master| master.etcd_disk.as_deref());
        let running = members().map(|member| (member.cluster(), &member.state().store));
        let stopped = disks.map(|disk| (disk.cluster(), &disk.state().store));
        let size = |cluster: u64| members().filter(|it| it.cluster() == cluster).count();
        let furthest = running.chain(stopped).max_by_key(|(id, it)| (size(*id), it.revision()));
        furthest.map(|(_, store)| store)
    }

    /// Returns the load balancer in front of the apiservers.
    #[doc(hidden)]
    pub fn balancer(&self) -> &LoadBalancer {
        &self.sim.balancer
    }

    /// Returns the address that the terminal called last for the API, and the apiserver behind it.
    /// There is none if the load balancer has closed the connection.
    #[doc(hidden)]
    pub fn terminal_connection(
        &self,
    ) -> Option<(orrery_sim::Address, Option<orrery_sim::Address>)> {
        let called = self.sim.terminal_server?;
        let is_balanced = called == self.sim.balancer_address;
        Some((called, if is_balanced { self.sim.terminal_backend } else { Some(called) }))
    }

    /// Returns the user's terminal.
    #[doc(hidden)]
    pub fn terminal(&self) -> &Terminal {
        &self.terminal
    }

    /// Returns a hash of the state: the store contents, the Raft log positions and each component's
    /// progress.
    #[doc(hidden)]
    pub fn state_hash(&self) -> u64 {
        let mut hash = Fingerprint::new();
        hash.u64(self.sim.position);
        hash.u64(self.sim.now.as_micros());
        hash.u64(self.sim.queue.len() as u64);
        for Master { etcd: slot, .. } in &self.masters {
            slot.hash_into(&mut hash);
            if let Some(member) = slot.get() {
                hash.u64(member.state().store.hash());
                hash.u64(member.node().term());
                hash.u64(member.node().last_index());
                hash.u64(member.node().commit_index());
            }
        }
        for Master { apiserver: slot, .. } in &self.masters {
            slot.hash_into(&mut hash);
            hash.u64(slot.get().map_or(0, Apiserver::revision));
        }
        self.masters.iter().for_each(|master| master.scheduler.hash_into(&mut hash));
        self.masters.iter().for_each(|master| master.manager.hash_into(&mut hash));
        self.hosts.iter().for_each(|host| host.kubelet.hash_into(&mut hash));
        self.hosts.iter().for_each(|host| host.proxy.hash_into(&mut hash));
        self.hosts.iter().for_each(|host| host.addons.hash_into(&mut hash));
        hash.finish()
    }

    /// Advances time to `until`, handling at most `events_max` events. Returns the number handled;
    /// fewer than `events_max` means that `until` was reached.
    pub fn run_until(&mut self, until: Time, events_max: u64, sink: &mut impl Sink) -> u64 {
        let handled = self.step_until(until, events_max, &mut sink.as_any_sink());
        if handled < events_max {
            self.sim.advance_clock(until);
        }
        handled
    }

    /// Does what [`Cluster::run_until`] does, but leaves the clock at the last event.
    fn step_until(&mut self, until: Time, events_max: u64, sink: &mut AnySink) -> u64 {
        let mut handled = 0;
        while handled < events_max && self.handle_next_event(until, sink) {
            handled += 1;
        }
        handled
    }
}
