//! Finds a failure in a session, and samples what the pod, its EndpointSlice and the rules did
//! around it. The work runs in slices on a copy of the session.

use std::sync::Arc;

use orrery_api::{Collection, Key, Object, Resource};
use orrery_cluster::steady::{Backend, Cause, Failure};
use orrery_cluster::{Cluster, Limit, Session, StepSize};
use orrery_sim::{Duration, Time};

/// The most events that one slice handles.
const SLICE: u64 = 128;
/// The time between two samples.
const INTERVAL: Duration = Duration::from_millis(10);
/// How far the samples reach before and after a request. A lost node takes 50 s to notice.
const REACH: Duration = Duration::from_secs(60);
/// The time after a failure in which nothing may change for the samples to end.
const QUIET: Duration = Duration::from_secs(2);

/// The state of the parties to the hop that failed, from one time on. Without a pod, they are
/// about any pod.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Sample {
    pub at: Time,
    /// `None` for a request that went to no pod.
    pub is_serving: Option<bool>,
    pub is_endpoint: bool,
    /// `None` behind an Ingress.
    pub is_in_rules: Option<bool>,
    pub is_deleted: bool,
}

/// What is known of a failure.
#[derive(Clone, Debug)]
pub struct Findings {
    pub failure: Arc<Failure>,
    /// The cluster at the moment of the failure.
    pub cluster: Cluster,
    /// The pod that the failed hop was sent to.
    pub pod: Option<Object>,
    /// The changes from the last time before the request at which the parties agreed.
    pub samples: Vec<Sample>,
    /// The Deployments at the last two whole seconds before the first of `samples`.
    pub(super) deployments_before: [Option<Collection>; 2],
    /// The time of the last sample.
    until: Time,
}

/// The search for the findings on one failure.
pub struct Examination {
    session: Session,
    number: u64,
    /// The failed call of a degraded request, which has no number.
    degraded: Option<Arc<Failure>>,
    findings: Option<Findings>,
}

fn failures(cluster: &Cluster) -> u64 {
    cluster.steady_traffic().history.failed
}

/// Starts a seek to a moment before the failure with a number.
pub fn seek_before_failure(session: &mut Session, number: u64) {
    let is_before = |cluster: &&Cluster| failures(cluster) < number;
    let known = session.checkpoints().find(is_before).into_iter();
    let here = Some(session.cluster()).filter(is_before);
    let position = known.chain(here).map(|cluster| cluster.moment().position).max();
    session.seek_event(position.unwrap_or(0));
}

/// Continues toward a failure for one slice. Returns whether it or the branch's head is reached.
pub fn approach_failure(session: &mut Session, number: u64) -> bool {
    session.seek_on(SLICE)
        && (0..SLICE).any(|_| {
            let here = session.cluster().moment();
            let head = session.head();
            let is_there = failures(session.cluster()) >= number || here.position >= head.position;
            let limit = Limit { events: 1, time: head.time.since(here.time) };
            is_there || session.step(StepSize::Message, limit) == orrery_cluster::Stepped::Nothing
        })
}

/// Returns a backend with the port to which the rules send its requests now. Until a Service's
/// `targetPort` moves, the pod answers on the old one.
fn as_routed(cluster: &Cluster, failure: &Failure, backend: &Backend) -> Backend {
    let hop = failure.root_span();
    let rules = cluster.rules_in_force(hop.node).filter(|_| hop.uses_rules);
    let endpoints = rules
        .zip(hop.service.as_ref())
        .map(|(rules, service)| rules.endpoints_of(service, hop.port, None));
    let routed = endpoints.into_iter().flatten().find(|(ip, _)| *ip == backend.ip);
    Backend { port: routed.map_or(backend.port, |(_, port)| port), ..backend.clone() }
}

impl Sample {
    fn of(cluster: &Cluster, failure: &Failure) -> Self {
        let plan = &failure.plan;
        let backend = failure.backend.as_ref();
        let has = |ips: Vec<_>| backend.map_or(!ips.is_empty(), |it| ips.contains(&it.ip));
        let pod = backend.and_then(|it| cluster.backend_pod(it.ip));
        let hop = failure.root_span();
        let in_rules = |service| {
            cluster.service_endpoints(service, hop.port, hop.node).filter(|_| hop.uses_rules)
        };
        // No rule lacks a pod of a Service that has yet to be created.
        let is_to_come = |service: &&Key| {
            let all = cluster.collection(Resource::SERVICES);
            failure.cause == Cause::NoEndpoints && all.is_some_and(|it| it.get(service).is_none())
        };
        let service = hop.service.as_ref().filter(|it| !is_to_come(it));
        Self {
            at: cluster.now(),
            is_serving: backend
                .map(|it| cluster.is_serving(&as_routed(cluster, failure, it), plan, hop.node)),
            is_endpoint: hop.service.as_ref().is_some_and(|it| has(cluster.ready_endpoints(it))),
            is_in_rules: service.and_then(in_rules).map(has),
            is_deleted: pod.is_some_and(|pod| pod.meta().is_deleting()),
        }
    }

    /// Returns whether all parties are in `state`.
    fn all_are(&self, state: bool) -> bool {
        let parties = [self.is_serving, Some(self.is_endpoint), self.is_in_rules];
        parties.iter().flatten().all(|it| *it == state)
    }

    /// Returns whether nothing is under way: all is well, or nothing leads to the pod.
    fn is_settled(&self) -> bool {
        self.all_are(true) && !self.is_deleted || self.all_are(false) && self.is_serving.is_some()
    }
}

impl Findings {
    /// Returns the time of the pod's deletion, if that is part of the failure.
    pub fn deleted_at(&self) -> Option<Time> {
        let deleted = self.samples.iter().find(|it| it.is_deleted)?;
        (deleted.at <= self.failure.ended + INTERVAL).then_some(deleted.at)
    }

    /// Returns whether the Service is so new that it has never had a ready pod.
    pub(super) fn is_starting(&self) -> bool {
        let hop = self.failure.root_span();
        let all = self.cluster.collection(Resource::SERVICES);
        let service = all.zip(hop.service.as_ref()).and_then(|(all, key)| all.get(key));
        let created = service.and_then(|it| it.meta().creation_timestamp);
        created.is_some_and(|it| hop.sent < it.time() + REACH)
            && self.samples.first().is_some_and(|it| !it.is_endpoint)
    }

    /// Returns the start and the end of the time around the request in which the rules led to no
    /// server, if the samples have both.
    pub fn gap(&self) -> Option<[Time; 2]> {
        let fails = |it: &Sample| match it.is_serving {
            Some(is_serving) => !is_serving && it.is_in_rules == Some(true),
            None => it.is_in_rules == Some(false),
        };
        let runs: Vec<_> =
            self.samples.chunk_by(|a, b| fails(a) == fails(b)).map(|it| it[0]).collect();
        let gaps = runs.windows(2).skip(1).filter(|pair| fails(&pair[0]));
        // A change shows in the first sample after it.
        let sent = self.failure.root_span().sent;
        gaps.map(|pair| [pair[0].at, pair[1].at])
            .find(|[from, to]| *from <= sent + INTERVAL && sent <= *to)
    }

    /// Samples the cluster. Returns whether the samples are complete.
    fn add(&mut self, cluster: &Cluster) -> bool {
        let failure = &self.failure;
        let now = cluster.now();
        let mut sample = Sample::of(cluster, failure);
        // A deleted pod may be gone by the next sample, and stays deleted.
        let was_there = self.samples.iter().any(|it| it.is_serving == Some(true) || it.is_deleted);
        if let Some((pod, all)) = self.pod.as_ref().zip(cluster.collection(Resource::PODS)) {
            let stored = all.get(&pod.key()).filter(|it| it.uid() == pod.uid());
            sample.is_deleted |= stored.map_or(was_there, |it| it.meta().is_deleting());
        }
        if now <= failure.ended {
            let pod = failure.backend.as_ref().and_then(|it| cluster.backend_pod(it.ip));
            self.pod = pod.or(self.pod.take());
        }
        // An ingress controller still sends to a pod for a second after all parties have let go.
        let is_start = sample.all_are(true) || failure.root_span().uses_rules || self.pod.is_none();
        if now < failure.root_span().sent && sample.is_settled() && is_start {
            self.samples.clear();
            if now.as_secs() != self.until.as_secs() {
                let present = cluster.collection(Resource::DEPLOYMENTS).cloned();
                self.deployments_before = [self.deployments_before[1].take(), present];
            }
        }
        if self.samples.last().is_none_or(|last| *last != Sample { at: last.at, ..sample }) {
            self.samples.push(sample);
        }
        self.until = now;
        let changed = self.samples.last().map_or(now, |last| last.at);
        let is_quiet = now >= failure.ended + QUIET || self.samples.len() > 1 && now > changed;
        now > failure.ended && (sample.is_settled() && is_quiet || now >= failure.ended + REACH)
    }
}

impl Examination {
    /// Starts examining the failure with a number on the active branch.
    pub fn start(session: &Session, number: u64) -> Self {
        let mut session = session.clone();
        seek_before_failure(&mut session, number);
        Self { session, number, degraded: None, findings: None }
    }

    /// Starts examining the failed call of the latest degraded request, if there is one.
    pub fn start_degraded(session: &Session) -> Option<Self> {
        let mut streams = session.cluster().steady_traffic().streams.iter().rev();
        let failure = streams.find_map(|stream| stream.latest_degraded())?.clone();
        let mut session = session.clone();
        session.seek(failure.ended);
        Some(Self { session, number: 0, degraded: Some(failure), findings: None })
    }

    /// Works for one slice. Returns whether the examination has ended.
    pub fn go_on(&mut self) -> bool {
        let Some(findings) = &mut self.findings else {
            return approach_failure(&mut self.session, self.number) && !self.rewind();
        };
        let session = &mut self.session;
        session.seek_on(SLICE)
            && (0..16).any(|_| {
                let next = findings.until + INTERVAL;
                session.play(next, SLICE) < SLICE && findings.add(session.cluster())
            })
    }

    /// Takes the failure at the present moment, and seeks to where the samples start. Returns
    /// whether there is such a failure.
    fn rewind(&mut self) -> bool {
        let cluster = self.session.cluster().clone();
        let numbered = || cluster.steady_traffic().history.failure(self.number).cloned();
        let Some(failure) = self.degraded.take().or_else(numbered) else {
            return false;
        };
        let earliest =
            Time::from_micros(failure.sent.as_micros().saturating_sub(REACH.as_micros() as u64));
        let is_start = |then: &&Cluster| {
            let is_quiet = || Sample::of(then, &failure).is_settled();
            then.now() + QUIET < failure.sent && (then.now() < earliest || is_quiet())
        };
        let until = self.session.checkpoints().find(is_start).map_or(earliest, Cluster::now);
        let until = until.max(earliest).max(cluster.config().start);
        // A powered-off node has no pods to ask for, but the API server still lists them.
        let has_ip = |pod: &&Object| {
            let ip = failure.backend.as_ref().map(|it| it.ip.to_string());
            ip.is_some() && pod.field("status.podIP").as_deref() == ip.as_deref()
        };
        let pod =
            cluster.collection(Resource::PODS).and_then(|all| all.iter().find(has_ip)).cloned();
        self.session.seek(until);
        self.findings = Some(Findings {
            failure,
            cluster,
            pod,
            samples: Vec::new(),
            deployments_before: [None, None],
            until,
        });
        true
    }

    /// Returns the findings; `None` if the branch has no such failure.
    pub fn finish(self) -> Option<Findings> {
        self.findings
    }
}
