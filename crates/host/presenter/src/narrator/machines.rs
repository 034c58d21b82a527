//! Reads what happens to machines and processes, and finds the fault that it follows from.

use smol_str::SmolStr;

use orrery_cluster::{Cluster, Command, Record};
use orrery_sim::{Duration, HostId, Time};
use orrery_view::story::{ActivityEvent, Fault};
use orrery_view::subject::{Location, ObjectId, Part};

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
        let component = match it.record.payload {
            Record::Power(host, is_on) => return self.read_power(it, host, is_on),
            Record::Started(component) | Record::Stopped(component) => component,
            _ => return,
        };
        let program = component_location(component, it.topology());
        let Location::Part(host, _) = program.clone() else { return };
        let is_of_line = |key: &ThreadKey| matches!(self.threads[key].root, Root::Line(_));
        let Some(key) = self.line_on(it, &host).filter(is_of_line) else { return };
        self.note_fault(it, key, &host);
        self.tell_event(it, key, program, describe(it.record, it.session).event);
    }

    /// Reads that a line has switched a machine off or on, which makes it the story of that fault.
    fn read_power(&mut self, it: Reading<'_>, host: HostId, is_on: bool) {
        let name = it.topology().name(host).clone();
        let Some(key) = self.line_on(it, &name) else { return };
        let fault = if is_on { Fault::StartHost } else { Fault::StopHost };
        let event = ActivityEvent::Fault(fault(name.clone()));
        match self.threads.get_mut(&key).filter(|it| it.hosts.is_empty() && it.groups.is_empty()) {
            Some(thread) => {
                thread.root = Root::Command(event);
                thread.fault_at = Some(it.place());
                thread.version += 1;
            }
            None => self.tell_event(it, key, Location::part(&name, Part::Host), event),
        }
        self.note_fault(it, key, &name);
    }

    fn note_fault(&mut self, it: Reading<'_>, key: ThreadKey, host: &SmolStr) {
        if let Some(thread) = self.threads.get_mut(&key).filter(|it| !it.hosts.contains(host)) {
            thread.hosts.push(host.clone());
            self.follow_masters(it, key);
        }
    }

    fn tell_event(
        &mut self,
        it: Reading<'_>,
        key: ThreadKey,
        program: Location,
        event: ActivityEvent,
    ) {
        let Location::Part(host, _) = &program else { return };
        let object = ObjectId::new(&program.label(), "", host).into();
        let action = Action::Happened(event);
        self.tell(
            it,
            Some(key),
            Act::new(actor_at(Some(&program)), program, action, object, it.place()),
        );
    }

    /// Returns the latest thread that has just concerned a master.
    pub(super) fn fault_of_master(&self, it: Reading<'_>) -> Option<ThreadKey> {
        let topology = it.topology();
        let is_master =
            |name: &SmolStr| topology.host(name).is_some_and(|it| topology.is_master(it));
        self.latest_where(&|thread| {
            it.record.time < thread.progress_at + REACTION && thread.hosts.iter().any(is_master)
        })
    }

    /// Returns the thread of the line, run on a machine, after which one of its processes starts
    /// or stops. A fault's own command says that already.
    fn line_on(&self, it: Reading<'_>, host: &SmolStr) -> Option<ThreadKey> {
        let (key, thread) = self.threads.iter().rev().find(|(_, it)| it.root != Root::Incident)?;
        let run = it.session.runs().entered_by(*key)?;
        let shell = it.session.cluster().terminal().shell(run.start?.shell)?;
        let is_there = run.line.split_whitespace().any(|word| word == host)
            || shell.remote_prompt().is_some_and(|prompt| prompt.contains(host.as_str()));
        let is_recent = it.record.time <= thread.begin.time + REACTION;
        (is_there && is_recent && thread.query.is_none()).then_some(*key)
    }
}
