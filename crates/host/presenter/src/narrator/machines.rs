//! Reads what happens to machines and processes, and finds the fault that it follows from.

use smol_str::SmolStr;

use orrery_cluster::{Cluster, Command, Component, Record};
use orrery_controllers as controllers;
use orrery_etcd as etcd;
use orrery_etcd::raft::Role;
use orrery_scheduler as scheduler;
use orrery_sim::{Duration, Time};
use orrery_view::subject::{Location, ObjectId};

use super::act::{Act, Action};
use super::thread::{Root, Thread};
use super::{Narrator, Reading, ThreadKey};
use crate::events::{actor_at, describe};
use crate::names::component_location;

/// The time within which a process or an election follows a fault.
const REACTION: Duration = Duration::from_secs(60);
/// The time within which a node's condition follows a fault on its machine.
const VERDICT: Duration = Duration::from_secs(180);

/// Returns the machines that a command concerns.
pub(super) fn hosts_of(command: &Command, cluster: &Cluster) -> Vec<SmolStr> {
    let topology = cluster.topology();
    let named = |name: &str| -> Vec<SmolStr> {
        cluster.hosts_named(name).into_iter().map(|it| topology.name(it).clone()).collect()
    };
    match command {
        Command::PowerOff { host }
        | Command::PowerOn { host }
        | Command::Isolate { host }
        | Command::Member { host, .. } => named(host),
        Command::Cut { a, b }
        | Command::Mend { a, b }
        | Command::CutOneWay { from: a, to: b }
        | Command::Worsen { a, b, .. } => [named(a), named(b)].concat(),
        Command::Partition { groups } => groups.iter().flatten().flat_map(|it| named(it)).collect(),
        Command::MendAll => topology.hosts().map(|it| topology.name(it).clone()).collect(),
        Command::Stop { component } | Command::Start { component } => {
            match component_location(*component, topology) {
                Location::Part(host, _) => vec![host],
                Location::Balancer | Location::Terminal => Vec::new(),
            }
        }
        _ => Vec::new(),
    }
}

impl Narrator {
    /// Returns the latest thread of a fault or a repair on a machine, unless that is long ago.
    pub(super) fn fault_on(&self, host: &str, now: Time) -> Option<ThreadKey> {
        self.latest_where(&|it| {
            now < it.begin.time + VERDICT && it.hosts.iter().any(|it| it == host)
        })
    }

    fn latest_where(&self, is_wanted: &dyn Fn(&Thread) -> bool) -> Option<ThreadKey> {
        self.threads.iter().rev().find(|(_, thread)| is_wanted(thread)).map(|(key, _)| *key)
    }

    pub(super) fn read_machine(&mut self, it: Reading<'_>) {
        let (component, is_election) = match &it.record.payload {
            Record::Started(component) | Record::Stopped(component) => (*component, false),
            Record::Etcd(at, etcd::Record::Role { role: Role::Leader, .. }) => {
                (Component::Etcd(*at), true)
            }
            Record::Scheduler(at, scheduler::Record::Leading(_)) => {
                (Component::Scheduler(*at), true)
            }
            Record::Controllers(at, controllers::Record::Leading) => {
                (Component::ControllerManager(*at), true)
            }
            _ => return,
        };
        let program = component_location(component, it.topology());
        let Location::Part(host, _) = program.clone() else { return };
        let thread = match is_election {
            true => self.fault_of_master(it),
            false => {
                let Some(thread) = self.line_on(it, &host) else { return };
                Some(thread)
            }
        };
        let action = match &it.record.payload {
            Record::Scheduler(..) | Record::Controllers(..) => Action::Leading,
            _ => Action::Happened(describe(it.record, it.session).event),
        };
        let object = ObjectId::new(&program.label(), "", &host).into();
        self.tell(
            it,
            thread,
            Act::new(actor_at(Some(&program)), program, action, object, it.place()),
        );
    }

    /// Returns the latest thread that has just concerned a master.
    fn fault_of_master(&self, it: Reading<'_>) -> Option<ThreadKey> {
        let topology = it.topology();
        let is_master =
            |name: &SmolStr| topology.host(name).is_some_and(|it| topology.is_master(it));
        self.latest_where(&|thread| {
            it.record.time < thread.progress_at + REACTION && thread.hosts.iter().any(is_master)
        })
    }

    /// Returns the thread of the line, run on a machine, after which one of its processes starts
    /// or stops. A fault's own command says that already.
    fn line_on(&mut self, it: Reading<'_>, host: &SmolStr) -> Option<ThreadKey> {
        let (key, thread) =
            self.threads.iter_mut().rev().find(|(_, it)| it.root != Root::Incident)?;
        let run = it.session.runs().entered_by(*key)?;
        let shell = it.session.cluster().terminal().shell(run.start?.shell)?;
        let is_there = run.line.split_whitespace().any(|word| word == host)
            || shell.remote_prompt().is_some_and(|prompt| prompt.contains(host.as_str()));
        if !is_there || thread.query.is_some() || it.record.time > thread.begin.time + REACTION {
            return None;
        }
        thread.hosts.extend((!thread.hosts.contains(host)).then(|| host.clone()));
        Some(*key)
    }
}
