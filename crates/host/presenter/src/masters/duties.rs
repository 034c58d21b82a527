//! Reads from the records who held each duty of the control plane, and when nobody did.
//!
//! Invariant: a lane begins with its first record. Nothing is guessed about the time before.

use orrery_cluster::{BranchId, Cluster, Component, Record, Session, port};
use orrery_controllers as controllers;
use orrery_etcd as etcd;
use orrery_etcd::raft::Role;
use orrery_scheduler as scheduler;
use orrery_sim::{Duration, HostId, RecordId, Time, VecMap};
use orrery_view::masters::duties::{Duties, Duty, Lane, Requests, Span};

use crate::names::instant;

/// Maximum number of changes that a lane keeps.
const CHANGES_MAX: usize = 1024;
/// A loss that comes later than this after the last change begins another failover.
const CALM: Duration = Duration::from_secs(120);
/// The least time that the lanes show after a loss, and the time that they show without one.
const WINDOW_MIN: Duration = Duration::from_secs(20);
/// The most marks of the users' requests.
const MARKS_MAX: u32 = 72;

#[derive(Default)]
pub(super) struct DutyLog {
    branch: BranchId,
    /// The first record that it has not read.
    next: RecordId,
    leader: Holders,
    leader_term: u64,
    scheduler: Holders,
    controllers: Holders,
    /// The master to which each worker's kubelet is connected.
    clients: VecMap<HostId, Holders>,
}

/// The changes of one duty's holder.
#[derive(Default)]
struct Holders(Vec<Handover>);

#[derive(Clone, Copy)]
struct Handover {
    record: RecordId,
    time: Time,
    master: Option<u8>,
}

impl Holders {
    fn holder(&self) -> Option<u8> {
        self.0.last()?.master
    }

    fn take(&mut self, at: Handover, master: u8) {
        self.set(Handover { master: Some(master), ..at });
    }

    /// Ends the duty, if this master holds it.
    fn lose(&mut self, at: Handover, master: u8) {
        if self.holder() == Some(master) {
            self.set(at);
        }
    }

    fn set(&mut self, change: Handover) {
        if self.holder() == change.master {
            return;
        }
        if self.0.len() == CHANGES_MAX {
            self.0.remove(0);
        }
        self.0.push(change);
    }

    /// Returns the changes up to the moment shown.
    fn past(&self, cluster: &Cluster) -> &[Handover] {
        &self.0[..self.0.partition_point(|it| it.record < cluster.next_record())]
    }

    fn spans(&self, cluster: &Cluster, from: Duration, to: Duration) -> Vec<Span> {
        let past = self.past(cluster);
        let topology = cluster.topology();
        let ends = past.iter().skip(1).map(|it| it.time).chain([cluster.now()]);
        let span = |(change, end): (&Handover, Time)| Span {
            from: instant(cluster, change.time).max(from),
            to: instant(cluster, end).min(to),
            holder: change.master.map(|at| topology.name(topology.master(at)).clone()),
        };
        past.iter().zip(ends).map(span).filter(|it| it.from <= it.to).collect()
    }
}

impl DutyLog {
    /// Reads the new records of the active branch.
    pub(super) fn read(&mut self, session: &Session) {
        let records = session.timeline();
        if self.branch != session.active() || self.next > records.next_id() {
            *self = Self { branch: session.active(), ..Self::default() };
        }
        for (id, record) in records.retained_from(self.next) {
            let at = Handover { record: id, time: record.time, master: None };
            self.read_record(&record.payload, at, session.cluster());
        }
        self.next = records.next_id();
    }

    fn read_record(&mut self, record: &Record, at: Handover, cluster: &Cluster) {
        match *record {
            Record::Message(ref it)
                if it.from.port == port::KUBELET
                    && it.to.port == port::APISERVER
                    && !cluster.topology().is_master(it.from.host) =>
            {
                self.clients.entry(it.from.host).or_default().take(at, it.to.host.0 as u8);
            }
            Record::Broken { end, peer }
                if end.port == port::KUBELET && peer.port == port::APISERVER =>
            {
                self.clients.get_mut(&end.host).into_iter().for_each(|it| it.set(at));
            }
            Record::Stopped(Component::Apiserver(master)) => {
                self.clients.values_mut().for_each(|it| it.lose(at, master));
            }
            Record::Stopped(Component::Kubelet(host)) => _ = self.clients.remove(&host),
            Record::Etcd(master, etcd::Record::Role { role: Role::Leader, term, .. }) => {
                // A restored member leads a cluster of its own, from a low term.
                let takes_over = self.leader.holder().is_none() || term > self.leader_term;
                if takes_over {
                    self.leader_term = term;
                    self.leader.take(at, master);
                }
            }
            Record::Etcd(master, etcd::Record::Role { .. })
            | Record::Stopped(Component::Etcd(master)) => self.leader.lose(at, master),
            Record::Scheduler(master, scheduler::Record::Leading(_)) => {
                self.scheduler.take(at, master)
            }
            Record::Scheduler(master, scheduler::Record::Lost(_))
            | Record::Stopped(Component::Scheduler(master)) => self.scheduler.lose(at, master),
            Record::Controllers(master, controllers::Record::Leading) => {
                self.controllers.take(at, master)
            }
            Record::Controllers(master, controllers::Record::LeadershipLost)
            | Record::Stopped(Component::ControllerManager(master)) => {
                self.controllers.lose(at, master)
            }
            _ => {}
        }
    }

    /// Returns the times of the first and the last change of the latest failover. One that leaves a
    /// duty unheld lasts until now.
    fn failover(&self, cluster: &Cluster) -> Option<(Time, Time)> {
        let lanes = [&self.leader, &self.scheduler, &self.controllers];
        let pasts = lanes.into_iter().chain(self.clients.values()).map(|it| it.past(cluster));
        let mut periods: Vec<(Time, Time)> = Vec::new();
        for past in pasts {
            // A lane's first holder takes over from nobody.
            for (at, change) in past.iter().enumerate().skip(1) {
                let next = past.get(at + 1).map_or(cluster.now(), |it| it.time);
                periods
                    .push((change.time, if change.master.is_some() { change.time } else { next }));
            }
        }
        orrery_view::order::sort_by_key(&mut periods, |it| it.0);
        periods.into_iter().reduce(|earlier, later| match later.0 < earlier.1 + CALM {
            true => (earlier.0, earlier.1.max(later.1)),
            false => later,
        })
    }

    pub(super) fn view(&self, cluster: &Cluster) -> Duties {
        let now = instant(cluster, cluster.now());
        let failover =
            self.failover(cluster).map(|it| (instant(cluster, it.0), instant(cluster, it.1)));
        let (from, to) = match failover {
            Some((origin, end)) => {
                let seconds = (end - origin).mul_f64(1.4).max(WINDOW_MIN).as_secs();
                // Whole steps keep the scale still while a gap grows.
                let length = Duration::from_secs(seconds.next_multiple_of(WINDOW_MIN.as_secs()));
                (origin.saturating_sub(length / 4), origin + length)
            }
            None => (now.saturating_sub(WINDOW_MIN), now.max(WINDOW_MIN)),
        };
        let lane =
            |duty: Duty, holders: &Holders| Lane { duty, spans: holders.spans(cluster, from, to) };
        let clients = self.clients.iter().rev();
        let clients = clients
            .map(|(host, it)| lane(Duty::ApiserverFor(cluster.topology().name(*host).clone()), it));
        let worst = clients.max_by_key(|it| (it.gap(), it.spans.len()));
        let elected =
            [lane(Duty::Scheduler, &self.scheduler), lane(Duty::Controllers, &self.controllers)];
        Duties {
            from,
            to,
            origin: failover.map(|it| it.0),
            lanes: [lane(Duty::EtcdLeader, &self.leader)]
                .into_iter()
                .chain(worst)
                .chain(elected)
                .collect(),
            requests: requests(cluster, from, to),
        }
    }
}

fn requests(cluster: &Cluster, from: Duration, to: Duration) -> Vec<Requests> {
    let history = &cluster.steady_traffic().history;
    let start = instant(cluster, history.start.max(cluster.config().start));
    let mark = history.period().max((to - from) / MARKS_MAX);
    let mut marks: Vec<Requests> = Vec::new();
    for (at, period) in (0..).zip(&history.periods) {
        let begin = start + history.period() * at;
        let end = begin + history.period();
        if end <= from || begin >= to || period.answered + period.failed == 0 {
            continue;
        }
        match marks.last_mut().filter(|it| begin < it.from + mark) {
            Some(last) => (last.to, last.failed) = (end.min(to), last.failed + period.failed),
            None => marks.push(Requests {
                from: begin.max(from),
                to: end.min(to),
                failed: period.failed,
            }),
        }
    }
    marks
}
