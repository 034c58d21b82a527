//! The engine's work state machine: booting, playing, stepping, seeking or idle.
//!
//! All work runs in slices of about a millisecond, so the page never blocks.

use orrery_api::types::{Deployment, Pod, Taint};
use orrery_api::{Object, Resource};
use orrery_apiserver::Stored;
use orrery_cluster::{Cluster, Limit, Session, Stepped, Style};
use orrery_etcd::Member;
use orrery_protocol::host::Slice;
use orrery_sim::{Duration, Time};
use orrery_timeline as timeline;
use orrery_view::clock::StepSize;

use super::map::nodes;
use super::map::picture::{Keys, objects_with_prefix};
use super::raft::steps::requested_key;
use super::stepping::Skip;

/// Maximum number of events per slice. An event takes 3 to 10 µs in a browser.
pub(crate) const SLICE: u64 = 128;
/// Maximum number of events per slice while playing. The first event of a kind is many times
/// slower, and a frame must not wait for many of those.
const SLICE_PLAYED: u64 = 16;
/// The time due from which playing uses whole slices, because only fast playback is so far behind.
const FAR_BEHIND: Duration = Duration::from_secs(1);
/// Maximum simulated time that a step searches ahead.
const STEP_MAX: Duration = Duration::from_secs(600);
/// Maximum simulated time to search for a new Raft term, which may never start.
const TERM_MAX: Duration = Duration::from_secs(30);
/// Maximum simulated time that a step by message skips: twice the longest election timeout.
const SKIP_MAX: Duration = Duration::from_secs(100);
/// Maximum simulated time that a line typed while paused may run: enough for `kubectl run -it` to
/// pull a small image and open its shell.
const LINE_MAX: Duration = Duration::from_secs(5);
/// The same in a narrated lesson, whose Play button goes to the next step instead: enough for
/// etcdctl to time out on each of five members.
const LESSON_LINE_MAX: Duration = Duration::from_secs(30);
/// Maximum boot time, after which the cluster is shown even if it is not up.
const BOOT_MAX: Duration = Duration::from_secs(120);

/// The engine's current activity.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(crate) enum Work {
    /// Paused.
    Idle,
    /// Booting the cluster.
    Boot,
    /// Playing.
    Play,
    /// Running a line typed while paused, until this deadline.
    Line(Time),
    /// Running a write of etcdctl until it reaches a member, or until this deadline.
    Proposal(Time),
    /// Simulating as fast as possible up to `until`.
    SkipAhead { from: Time, until: Time, was_playing: bool },
    /// Stepping, until this deadline.
    Step(StepSize, Time),
    /// A step found nothing before its deadline. The caller keeps its original position.
    Missed,
    /// Stepping to the next event that is not skipped, until this deadline.
    Skipping(Skip, Time),
    /// Seeking, starting from this time.
    Seek(Time),
    /// Seeking to the failed request with this number.
    Failure(u64),
}

impl Work {
    /// Runs one slice, playing at most `budget` of simulated time. May change the state.
    pub(crate) fn run_slice(&mut self, session: &mut Session, budget: Duration) -> Slice {
        match *self {
            Self::Idle | Self::Missed => Slice::default(),
            Self::Play => play(session, budget),
            Self::Boot => {
                let start = session.cluster().config().start;
                let now = session.cluster().now();
                if !is_up(session.cluster()) && now.since(start) < BOOT_MAX {
                    session.play(now + Duration::from_millis(250), SLICE);
                } else if settle(session) {
                    *self = Self::Idle;
                }
                working(*self == Self::Boot)
            }
            Self::Line(until) | Self::Proposal(until) => {
                if !continue_line(session, until, *self == Self::Proposal(until)) {
                    *self = Self::Idle;
                }
                working(*self != Self::Idle)
            }
            Self::SkipAhead { until, was_playing, .. } => {
                let is_done = session.play(until, SLICE) < SLICE;
                if is_done {
                    *self = if was_playing { Self::Play } else { Self::Idle };
                }
                working(!is_done)
            }
            Self::Step(step_size, until) => {
                let limit = Limit { events: SLICE, time: until.since(session.cluster().now()) };
                *self = match session.step(timeline_step_size(step_size), limit) {
                    Stepped::Underway => *self,
                    Stepped::Arrived => Self::Idle,
                    Stepped::Nothing => Self::Missed,
                };
                working(self.is_step())
            }
            Self::Skipping(skip, until) => {
                for _ in 0..SLICE {
                    match skip.advance(session, until.since(session.cluster().now())) {
                        Some(false) => continue,
                        None if skip != Skip::Timers => *self = Self::Missed,
                        _ => *self = Self::Idle,
                    }
                    break;
                }
                working(self.is_step())
            }
            Self::Failure(number) => {
                if orrery_diagnosis::request::approach_failure(session, number) {
                    let cluster = session.cluster();
                    let failure = cluster.steady_traffic().history.failure(number);
                    let earlier = failure.map(|it| it.moment()).filter(|at| *at < cluster.now());
                    earlier.into_iter().for_each(|at| session.seek(at));
                    *self = earlier.map_or(Self::Idle, Self::Seek);
                }
                working(*self != Self::Idle)
            }
            Self::Seek(_) => {
                if session.seek_on(SLICE) {
                    *self = Self::Idle;
                }
                working(*self != Self::Idle)
            }
        }
    }

    /// Returns the state for a step from the current position, passing over `skip` events.
    pub(crate) fn step(step_size: StepSize, skip: Option<Skip>, cluster: &Cluster) -> Self {
        if let Some(kind) = skip {
            return Self::Skipping(kind, cluster.now() + SKIP_MAX);
        }
        let time = if step_size == StepSize::Term { TERM_MAX } else { STEP_MAX };
        Self::Step(step_size, cluster.now() + time)
    }

    /// Returns whether a step is searching for its event.
    pub(crate) const fn is_step(self) -> bool {
        matches!(self, Self::Step(..) | Self::Skipping(..))
    }

    /// Returns the progress of a seek, in percent.
    pub(crate) fn percent(self, session: &Session) -> Option<u8> {
        let now = session.cluster().now();
        let (elapsed, remaining) = match self {
            Self::Seek(from) => (now.since(from), session.seek_remaining()),
            Self::SkipAhead { from, until, .. } => (now.since(from), until.since(now)),
            _ => return None,
        };
        let total = (elapsed + remaining).as_micros().max(1);
        Some((elapsed.as_micros() * 100 / total) as u8)
    }

    /// Starts running a typed line, unless the simulation is already playing or booting.
    pub(crate) fn line_typed(&mut self, cluster: &Cluster, is_in_lesson: bool) {
        if !matches!(self, Self::Play | Self::Boot | Self::SkipAhead { .. }) {
            *self =
                Self::Line(cluster.now() + if is_in_lesson { LESSON_LINE_MAX } else { LINE_MAX });
        }
    }
}

/// Converts the page's step size to the timeline's.
pub(crate) fn timeline_step_size(step_size: StepSize) -> timeline::StepSize {
    match step_size {
        StepSize::Message => timeline::StepSize::Message,
        StepSize::Write => timeline::StepSize::Write,
        StepSize::Action | StepSize::Walkthrough => timeline::StepSize::Action,
        StepSize::Tick => timeline::StepSize::Tick,
        StepSize::Phase => timeline::StepSize::Phase,
        StepSize::Commit => timeline::StepSize::Commit,
        StepSize::Term => timeline::StepSize::Term,
    }
}

/// Handles one event of a typed line, so that the clock stops exactly where the line ends. Returns
/// whether the line runs on.
fn continue_line(session: &mut Session, until: Time, stops_at_write: bool) -> bool {
    let cluster = session.cluster();
    if !cluster.terminal().is_working() || cluster.next_event().is_none_or(|next| next > until) {
        return false;
    }
    let first = cluster.next_record();
    session.step(timeline::StepSize::Message, limit(1));
    let mut records = session.timeline().from(first);
    !(stops_at_write
        && records.any(|(_, it)| requested_key(&it.payload, session.cluster()).is_some()))
}

/// Returns a slice result that reports no played time.
fn working(busy: bool) -> Slice {
    Slice { busy, ..Slice::default() }
}

fn play(session: &mut Session, budget: Duration) -> Slice {
    let before = session.cluster().now();
    let events = if budget < FAR_BEHIND { SLICE_PLAYED } else { SLICE };
    // The host must see a program wait for a download before that wait is over.
    let is_busy = session.cluster().terminal().shells().any(|shell| shell.is_busy());
    let budget = if is_busy { budget.min(orrery_terminal::DOWNLOAD_WAIT / 2) } else { budget };
    let handled = session.play(before + budget, events);
    let simulated = session.cluster().now().since(before);
    // Many events can share one instant.
    Slice { simulated, ..working(handled == events && simulated.is_zero()) }
}

/// Delivers in-flight messages so that the first frame shows a quiet cluster. Returns whether none
/// are left.
fn settle(session: &mut Session) -> bool {
    let is_quiet = |cluster: &Cluster| cluster.in_flight().next().is_none();
    for _ in 0..SLICE {
        if is_quiet(session.cluster()) {
            return true;
        }
        session.step(timeline::StepSize::Message, limit(1));
    }
    false
}

const fn limit(events: u64) -> Limit {
    Limit { events, time: STEP_MAX }
}

/// Returns whether boot is complete: all nodes are Ready and schedulable, system pods are ready,
/// and the scheduler and controller manager have leaders.
pub(crate) fn is_up(cluster: &Cluster) -> bool {
    if cluster.config().style == Style::Etcd {
        return members_are_up(cluster);
    }
    if cluster.config().installer == orrery_cluster::Installer::NotInstalled {
        return true;
    }
    let masters = || 0..cluster.topology().masters();
    cluster.store().is_some_and(|store| {
        nodes_are_ready(cluster, store.keys())
            && pods_are_ready(store.keys(), cluster.config().has_network)
    }) && masters().any(|at| cluster.scheduler(at).is_some_and(|it| it.is_leading()))
        && masters().any(|at| cluster.controller_manager(at).is_some_and(|it| it.is_leading()))
}

/// Returns whether all etcd members have published their attributes and been healthy for as long as
/// etcd requires before a membership change.
fn members_are_up(cluster: &Cluster) -> bool {
    const HEALTHY_FOR: Duration = Duration::from_secs(8);
    let initial_members = 0..cluster.config().founders();
    let mut members = initial_members.map(|at| cluster.etcd(at));
    let is_ready = |member: &Member<Stored>| {
        let node = member.node();
        let all_started = member.state().membership.iter().all(|member| member.is_started());
        all_started && node.leader() != 0 && node.applied_index() == node.last_index()
    };
    cluster.now().since(cluster.config().start) > HEALTHY_FOR
        && members.all(|member| member.is_some_and(is_ready))
}

fn nodes_are_ready(cluster: &Cluster, keys: &Keys) -> bool {
    let topology = cluster.topology();
    let has_network = cluster.config().has_network;
    let machines =
        topology.hosts().filter(|host| *host < topology.balancer() && cluster.is_there(*host));
    // Masters without a kubelet do not register as nodes.
    let mut hosts =
        machines.filter(|host| !topology.is_master(*host) || cluster.has_kubelet(*host));
    let is_condition_taint = |taint: &Taint| taint.key.starts_with("node.kubernetes.io/");
    hosts.all(|host| {
        let node = nodes::node_at(keys, topology.name(host));
        // Without a pod network, no node becomes Ready until the user installs one.
        node.is_some_and(|node| {
            !has_network || node.is_ready() && !node.spec.taints.iter().any(is_condition_taint)
        })
    })
}

fn pods_are_ready(keys: &Keys, has_network: bool) -> bool {
    let is_available =
        |it: &Deployment| !has_network || it.status.ready_replicas >= it.spec.replicas.unwrap_or(1);
    let is_settled = |pod: &Pod| pod.is_ready() || !has_network && pod.spec.node_name.is_empty();
    all(keys, Resource::PODS, |object| object.get::<Pod>().is_none_or(is_settled))
        // CoreDNS pods start after the nodes, and Service names do not resolve without them.
        && all(keys, Resource::DEPLOYMENTS, |it| it.get::<Deployment>().is_none_or(is_available))
}

/// Returns whether all objects of `resource` satisfy `predicate`.
fn all(keys: &Keys, resource: Resource, predicate: impl Fn(&Object) -> bool) -> bool {
    objects_with_prefix(keys, resource, "").all(|object| predicate(&object))
}
