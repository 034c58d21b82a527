//! What the engine is busy with: playing, stepping, seeking, or nothing.
//!
//! Every kind of work goes in slices of about a millisecond, so that the page never waits for it.

use std::ops::Bound;

use orrery_api::types::{Deployment, Pod, Taint};
use orrery_api::{Object, Resource};
use orrery_apiserver::{PREFIX, Stored};
use orrery_cluster::{Cluster, Limit, Record, Session, Stepped, Style, Timer};
use orrery_etcd::Member;
use orrery_sim::{Duration, Time};
use orrery_timeline as timeline;
use orrery_view::clock::Grain;
use orrery_view::host::Slice;

use super::picture::Keys;
use super::{console, flights, nodes};

/// Events handled in one slice. An event takes three to ten microseconds in a browser, …
const SLICE: u64 = 128;
/// … but many times as much when it is the first of its kind. Frames that are drawn meanwhile must
/// not wait for so many of those.
const SLICE_PLAYED: u64 = 16;
/// How far a step looks for something to happen, …
const STEP_MAX: Duration = Duration::from_secs(600);
/// … and how far for another term, which may never come.
const TERM_MAX: Duration = Duration::from_secs(30);
/// How long a line that is typed while time is held may keep it running: long enough for
/// `kubectl run -it` to pull a small image and open its shell.
const LINE_MAX: Duration = Duration::from_secs(5);
/// How long a cluster may take to come up before it is shown as it is.
const BOOT_MAX: Duration = Duration::from_secs(120);

/// What the engine is busy with.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum Work {
    /// Nothing: time is held.
    Rest,
    /// The cluster comes up.
    Boot,
    /// Time runs.
    Play,
    /// A line that was typed while time was held runs, until this moment at most.
    Line(Time),
    /// A step, until this moment at most.
    Step(Grain, Time),
    /// A step that led nowhere within its time. Whoever began it stays where it was.
    Missed,
    /// A step to the next event that is worth it, until this moment at most.
    Folded(Fold, Time),
    /// A seek that began at this moment.
    Seek(Time),
}

impl Work {
    /// Does a slice of it, with so much simulated time owed. What it is busy with may change.
    pub fn go_on(&mut self, session: &mut Session, owed: Duration) -> Slice {
        match *self {
            Self::Rest | Self::Missed => Slice::default(),
            Self::Play => play(session, owed),
            Self::Boot => {
                let start = session.cluster().config().start;
                let now = session.cluster().now();
                if !is_up(session.cluster()) && now.since(start) < BOOT_MAX {
                    session.play(now + Duration::from_millis(250), SLICE);
                } else if settle(session) {
                    *self = Self::Rest;
                }
                working(*self == Self::Boot)
            }
            Self::Line(until) => {
                let next = session.cluster().next_event();
                let ended = !console::is_busy(session.cluster());
                if ended || next.is_none_or(|next| next > until) {
                    *self = Self::Rest;
                } else {
                    // An event at a time near the end, so that time stands where the line ended.
                    session.step(timeline::Grain::Message, limit(1));
                }
                working(*self != Self::Rest)
            }
            Self::Step(grain, until) => {
                let limit = Limit { events: SLICE, time: until.since(session.cluster().now()) };
                *self = match session.step(engine_grain(grain), limit) {
                    Stepped::Underway => *self,
                    Stepped::Arrived => Self::Rest,
                    Stepped::Nothing => Self::Missed,
                };
                working(matches!(self, Self::Step(..)))
            }
            Self::Folded(fold, until) => {
                for _ in 0..SLICE {
                    let limit = Limit { events: 1, time: until.since(session.cluster().now()) };
                    let stepped = session.step(timeline::Grain::Message, limit);
                    if stepped != Stepped::Arrived || !fold.covers(session) {
                        *self = Self::Rest;
                        break;
                    }
                }
                working(*self != Self::Rest)
            }
            Self::Seek(_) => {
                if session.seek_on(SLICE) {
                    *self = Self::Rest;
                }
                working(*self != Self::Rest)
            }
        }
    }

    /// A step from where the cluster stands.
    /// One that folds passes over some events.
    pub fn step(grain: Grain, folds: Option<Fold>, cluster: &Cluster) -> Self {
        if let Some(fold) = folds {
            return Self::Folded(fold, cluster.now() + TERM_MAX);
        }
        let time = if grain == Grain::Term { TERM_MAX } else { STEP_MAX };
        Self::Step(grain, cluster.now() + time)
    }

    /// How far a seek has come, in percent.
    pub fn percent(self, session: &Session) -> Option<u8> {
        let Self::Seek(from) = self else { return None };
        let (gone, left) = (session.cluster().now().since(from), session.seek_left());
        let whole = (gone + left).as_micros().max(1);
        Some((gone.as_micros() * 100 / whole) as u8)
    }

    /// A line was typed: if time is held it runs for as long as the line does.
    pub fn line_typed(&mut self, cluster: &Cluster) {
        if !matches!(self, Self::Play | Self::Boot) {
            *self = Self::Line(cluster.now() + LINE_MAX);
        }
    }
}

/// Which events a step passes over.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Fold {
    /// Somebody woke up and did nothing that can be seen.
    Timers,
    /// Heartbeats, their answers, and ticks of the clocks of members.
    Beats,
}

impl Fold {
    /// Whether the last event is one of them.
    pub fn covers(self, session: &Session) -> bool {
        use orrery_etcd as etcd;
        let position = session.cluster().moment().position.checked_sub(1);
        let Some(position) = position else { return false };
        let records = session.timeline();
        let made = records.from(records.first_at(position));
        let mut made = made.take_while(|(_, record)| record.position == position).peekable();
        made.peek().is_some()
            && made.all(|(_, record)| match (self, &record.payload) {
                (Self::Timers, Record::Timer(..)) => true,
                (Self::Beats, Record::Timer(_, Timer::Etcd(timer))) => *timer == etcd::Timer::Tick,
                (Self::Beats, Record::Message(summary) | Record::Lost(summary)) => {
                    flights::is_beat(&summary.said)
                }
                _ => false,
            })
    }
}

/// The engine's word for a grain.
pub fn engine_grain(grain: Grain) -> timeline::Grain {
    match grain {
        Grain::Message => timeline::Grain::Message,
        Grain::Write => timeline::Grain::Write,
        Grain::Action | Grain::Beat => timeline::Grain::Action,
        Grain::Tick => timeline::Grain::Tick,
        Grain::Phase => timeline::Grain::Phase,
        Grain::Commit => timeline::Grain::Commit,
        Grain::Term => timeline::Grain::Term,
    }
}

/// A slice of work that is not playing.
fn working(busy: bool) -> Slice {
    Slice { busy, ..Slice::default() }
}

fn play(session: &mut Session, owed: Duration) -> Slice {
    let before = session.cluster().now();
    let handled = session.play(before + owed, SLICE_PLAYED);
    let simulated = session.cluster().now().since(before);
    // Much may happen at one instant.
    Slice { simulated, ..working(handled == SLICE_PLAYED && simulated.is_zero()) }
}

/// Lets what is under way arrive, so that a first look finds a quiet cluster. Says whether it is.
fn settle(session: &mut Session) -> bool {
    let is_quiet = |cluster: &Cluster| cluster.in_flight().next().is_none();
    for _ in 0..SLICE {
        if is_quiet(session.cluster()) {
            return true;
        }
        session.step(timeline::Grain::Message, limit(1));
    }
    false
}

const fn limit(events: u64) -> Limit {
    Limit { events, time: STEP_MAX }
}

/// Whether the cluster is as a person would find it: every node is ready and takes pods, its own
/// pods run, and the components that need a leader have one.
pub fn is_up(cluster: &Cluster) -> bool {
    if cluster.config().style == Style::Etcd {
        return members_are_up(cluster);
    }
    if cluster.config().installer == orrery_cluster::Installer::Nobody {
        return true;
    }
    let masters = || 0..cluster.places().masters();
    cluster.store().is_some_and(|store| {
        nodes_are_ready(cluster, store.keys())
            && pods_are_ready(store.keys(), cluster.config().has_network)
    }) && masters().any(|at| cluster.scheduler(at).is_some_and(|it| it.is_leading()))
        && masters().any(|at| cluster.controller_manager(at).is_some_and(|it| it.is_leading()))
}

/// Whether all members of etcd have told one another who they are, and have been well for as long
/// as etcd asks before it changes them.
fn members_are_up(cluster: &Cluster) -> bool {
    const WELL: Duration = Duration::from_secs(8);
    let founders = 0..cluster.config().founders();
    let mut members = founders.map(|at| cluster.etcd(at));
    let is_ready = |member: &Member<Stored>| {
        let node = member.node();
        let all_started = member.state().membership.iter().all(|member| member.is_started());
        all_started && node.leader() != 0 && node.applied_index() == node.last_index()
    };
    cluster.now().since(cluster.config().start) > WELL
        && members.all(|member| member.is_some_and(is_ready))
}

fn nodes_are_ready(cluster: &Cluster, keys: &Keys) -> bool {
    let (places, has_network) = (cluster.places(), cluster.config().has_network);
    let machines =
        places.hosts().filter(|host| *host < places.balancer() && cluster.is_there(*host));
    // The masters of a bare cluster are no nodes.
    let mut hosts = machines.filter(|host| !places.is_master(*host) || cluster.has_kubelet(*host));
    let waits = |taint: &Taint| taint.key.starts_with("node.kubernetes.io/");
    hosts.all(|host| {
        let node = nodes::node_at(keys, places.name(host));
        // Without a network no node will be ready until somebody installs one.
        node.is_some_and(|node| {
            !has_network || node.is_ready() && !node.spec.taints.iter().any(waits)
        })
    })
}

fn pods_are_ready(keys: &Keys, has_network: bool) -> bool {
    let is_whole =
        |it: &Deployment| !has_network || it.status.ready_replicas >= it.spec.replicas.unwrap_or(1);
    let is_well = |pod: &Pod| pod.is_ready() || !has_network && pod.spec.node_name.is_empty();
    all(keys, Resource::PODS, |object| object.get::<Pod>().is_none_or(is_well))
        // The pods of CoreDNS come after the nodes, and without them nobody finds a Service.
        && all(keys, Resource::DEPLOYMENTS, |it| it.get::<Deployment>().is_none_or(is_whole))
}

/// Whether all objects of a resource are `so`.
fn all(keys: &Keys, resource: Resource, so: impl Fn(&Object) -> bool) -> bool {
    let from = [PREFIX, resource.info().storage, "/"].concat();
    let kvs = keys.range::<_, str>((Bound::Included(from.as_str()), Bound::Unbounded));
    let mut kvs = kvs.take_while(|(key, _)| key.starts_with(&from));
    kvs.all(|(_, kv)| match &kv.value {
        Stored::Object(object) => so(object),
        Stored::Text(_) => true,
    })
}
