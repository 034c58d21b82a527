//! A workload under test, with the objects that run with it, and the start of its runs.

mod fault;

use std::sync::Arc;
use std::time::Duration;

use super::cause::Cause;
use super::census::Census;
use super::draw::{Draw, Times};
use super::driver::{Driver, PATIENCE};
use super::group;
use super::input::{Dangling, Input, Item};
use super::limits::PODS_MAX;
use super::protocol::Protocol;
use super::testbed::Testbed;
use super::words::{Words, in_each, push_new};
use orrery_api::types::{Event, EventBody};
use orrery_api::{Key, Resource, Value};
use orrery_cluster::steady::{self, Failure, Symptom};
use orrery_diagnosis::shell::{namespace_flag, word};
use orrery_diagnosis::{Diagnosis, diagnose};
use orrery_i18n::{Texts, stress as texts};
use orrery_images::behavior::Behavior;
use orrery_view::stress::{Disruption, Options};

pub(crate) use fault::Fault;

/// The seed with the mildest draws, which shows best whether a workload can come up at all.
const MILD_SEED: u32 = 2;
/// The longest wait for the other workloads, once this one is up.
const OTHERS_MAX: Duration = Duration::from_secs(90);
const MARGIN: Duration = Duration::from_secs(1);

/// How the test's requests reach a workload.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Access {
    Direct,
    /// Through a NetworkPolicy that the test adds.
    Policy,
    NoService,
    NoHttp,
}

#[derive(Clone)]
pub(crate) struct Subject {
    pub input: Arc<Input>,
    pub options: Arc<Options>,
    pub testbed: Arc<Testbed>,
    /// The index of the workload among the input's items.
    pub index: usize,
    /// The indexes of the objects that are applied.
    members: Vec<usize>,
    pub access: Access,
    /// The Services that select no pod and are nearest to this workload. They fail every run.
    pub dangling: Vec<Dangling>,
    faults: Vec<Fault>,
}

/// Why a seed gets no disruption.
#[derive(Clone)]
pub(crate) enum Trouble {
    /// The Services that these words name select no pod.
    Dangling(Words),
    /// The pods are not ready, for this reason.
    NeverUp(Words),
    NoHttp,
    /// This request is the first that failed.
    Fails(Arc<Failure>),
}

/// The checkpoint that the runs of one seed share: the workload is up and gets its traffic.
#[derive(Clone)]
pub(crate) struct Start {
    pub driver: Driver,
    pub times: Times,
    pub trouble: Option<Trouble>,
    /// The kinds and names of the placeholders.
    pub placeholders: Vec<String>,
}

impl Trouble {
    /// Returns its cause, its evidence, and the number of the request that shows it.
    pub(crate) fn verdict(&self) -> (Cause, Words, Option<u64>) {
        match self {
            Self::Dangling(evidence) => (Cause::SelectsNoPod, evidence.clone(), None),
            Self::NeverUp(evidence) => (Cause::NeverUp, evidence.clone(), None),
            Self::NoHttp => (Cause::NeverServes, Words::default(), None),
            Self::Fails(failure) => {
                let cause = match failure.cause {
                    steady::Cause::CpuStarved | steady::Cause::SlowResponse => Cause::Overload,
                    _ => Cause::NeverServes,
                };
                (cause, in_each(|_| failure.to_string()), Some(1))
            }
        }
    }
}

impl Subject {
    pub(crate) fn serves_users(&self) -> bool {
        self.access != Access::NoService
    }

    pub(crate) fn is_database(&self) -> bool {
        self.access == Access::NoHttp && self.is_well_known()
    }

    pub(crate) fn answers_root(&self) -> bool {
        self.service().is_some()
    }

    /// Returns whether pods that a kubelet has rejected pile up.
    pub(crate) fn is_flooded(&self, driver: &Driver) -> bool {
        let pods = driver.list(Resource::PODS, self.workload().namespace());
        pods.count() as i64 > 2 * self.pod_count() + PODS_MAX
    }

    /// Creates a subject that runs with the workloads that affect it.
    pub(crate) fn new(
        input: Arc<Input>,
        options: Arc<Options>,
        testbed: Arc<Testbed>,
        index: usize,
    ) -> Self {
        let (members, is_crowded) =
            (group::of(&input, index), group::is_crowded(&input, &testbed.workers));
        let mut subject = Self {
            input,
            options,
            testbed,
            index,
            members,
            access: Access::Direct,
            dangling: Vec::new(),
            faults: Vec::new(),
        };
        if is_crowded {
            subject.add_all();
        }
        if subject.service().is_none() {
            subject.access = Access::NoService;
        }
        subject
    }

    /// Makes a Service that selects no pod, and its namespace, part of every run.
    pub(crate) fn add_dangling(&mut self, dangling: Dangling) {
        let namespace = (Resource::NAMESPACES, "", self.input.items[dangling.service].namespace());
        if let Some(at) = self.input.items.iter().position(|it| it.id() == namespace) {
            push_new(&mut self.members, at);
        }
        push_new(&mut self.members, dangling.service);
        self.dangling.push(dangling);
    }

    /// Starts the workload until it is known what else it needs. Returns the last start.
    pub(crate) fn explore(&mut self) -> Start {
        loop {
            let start = self.start(MILD_SEED);
            if let Some(input) = self.input.assuming(&start.driver) {
                self.input = Arc::new(input);
                continue;
            }
            let failure = match &start.trouble {
                Some(Trouble::Fails(failure)) => Some((failure.cause, failure.symptom)),
                _ => None,
            };
            let is_other_protocol = matches!(start.trouble, Some(Trouble::NoHttp))
                || matches!(
                    failure,
                    Some((steady::Cause::Tls, _) | (_, Symptom::Status(400..500)))
                );
            match failure {
                _ if start.trouble.is_none() || !self.dangling.is_empty() => return start,
                _ if is_other_protocol => self.access = Access::NoHttp,
                Some((steady::Cause::NetworkPolicy, _)) if self.access == Access::Direct => {
                    self.access = Access::Policy;
                }
                _ if self.add_all() => {}
                _ => return start,
            }
        }
    }

    /// Makes every object of the input run with the workload, unless that takes too many pods.
    /// Returns whether any was added.
    fn add_all(&mut self) -> bool {
        let before = std::mem::replace(&mut self.members, (0..self.input.items.len()).collect());
        if self.pod_count() > PODS_MAX {
            self.members = before;
            return false;
        }
        self.members.len() > before.len()
    }

    pub(crate) fn workload(&self) -> &Item {
        &self.input.items[self.index]
    }

    /// Returns whether every object of the input runs with it.
    pub(crate) fn is_whole(&self) -> bool {
        self.members.len() == self.input.items.len()
    }

    pub(crate) fn members(&self) -> impl Iterator<Item = &Item> {
        self.members.iter().map(|at| &self.input.items[*at])
    }

    /// Returns the number of pods in a run before its disruption.
    pub(crate) fn pod_count(&self) -> i64 {
        let workloads = self.members().filter(|it| it.has_pods());
        workloads
            .map(|it| group::pod_count(&self.input, it, &self.testbed.workers))
            .fold(0, i64::saturating_add)
    }

    /// Returns the Service that gets the traffic, if any does.
    pub(crate) fn service(&self) -> Option<&Item> {
        let all =
            self.input.targeting(Resource::SERVICES, self.workload()).filter(|it| it.is_callable());
        let main = all.min_by_key(|it| (it.name().contains("metrics"), it.publishes_unready()));
        main.filter(|_| matches!(self.access, Access::Direct | Access::Policy))
    }

    /// Returns the port to which the Service sends requests: a number or a name.
    pub(crate) fn target_port(&self) -> Option<&Value> {
        let port = self.service()?.tcp_port()?;
        Some(if port.at("targetPort").is_null() { port.at("port") } else { port.at("targetPort") })
    }

    /// Returns the container that answers the requests, with its index.
    pub(crate) fn server(&self) -> (usize, &Value) {
        let is_target = |port: &Value| {
            self.target_port()
                .is_some_and(|it| it == port.at("containerPort") || it == port.at("name"))
        };
        let containers = self.workload().containers();
        let at = containers.iter().position(|it| it.at("ports").items().iter().any(is_target));
        (at.unwrap_or(0), containers.get(at.unwrap_or(0)).unwrap_or(Value::null()))
    }

    /// Returns the behavior of the container that answers the requests.
    pub(crate) fn behavior(&self) -> Option<&Behavior> {
        self.workload().behaviors.get(self.server().0)
    }

    /// Returns whether that container's image is a server that Orrery knows.
    pub(crate) fn is_well_known(&self) -> bool {
        self.behavior().and_then(Behavior::known_startup).is_some()
    }

    pub(crate) fn times(&self, seed: u32) -> Times {
        Draw::new(&self.options, seed).times(self.workload(), self.service())
    }

    /// Returns the longest times of any seed.
    pub(crate) fn longest_times(&self) -> Times {
        self.times(1)
    }

    /// Returns the longest time that the probes take to pass a container that listens.
    pub(crate) fn probe_time(&self) -> Duration {
        let seconds = |probe: &Value| {
            let field = |name: &str, default: i64| {
                probe.at(name).as_int().unwrap_or(default).clamp(0, 3600)
            };
            field("initialDelaySeconds", 0)
                + field("periodSeconds", 10) * field("successThreshold", 1)
        };
        let of = |container: &Value| {
            let probes = ["startupProbe", "readinessProbe"].map(|it| container.at(it));
            probes.into_iter().filter(|it| !it.is_null()).map(seconds).sum::<i64>()
        };
        Duration::from_secs(
            self.workload().containers().iter().map(of).max().unwrap_or(0).unsigned_abs(),
        )
    }

    /// Returns the time for which an update waits after each pod is ready.
    pub(crate) fn min_ready(&self) -> Duration {
        let seconds = self.workload().spec().at("minReadySeconds").as_int().unwrap_or(0);
        Duration::from_secs(seconds.clamp(0, 3600).unsigned_abs())
    }

    /// Returns the number of a StatefulSet's pods that an update leaves alone.
    pub(crate) fn partition(&self) -> i64 {
        let strategy = self.workload().spec().at("updateStrategy");
        strategy.at("rollingUpdate").at("partition").as_int().unwrap_or(0)
    }

    /// Returns why a disruption does not apply to the workload.
    pub(crate) fn exemption(&self, disruption: Disruption) -> Option<Texts> {
        let (spec, has_traffic) = (self.workload().spec(), self.service().is_some());
        let is_manual = spec.at("updateStrategy").at("type").text() == "OnDelete"
            || spec.at("paused").as_bool() == Some(true)
            || self.partition() >= self.input.replicas(self.workload()).max(1);
        let mut probes = self.workload().containers().iter().map(|it| it.at("readinessProbe"));
        let notices = probes.any(|it| !it.at("httpGet").is_null() || !it.at("grpc").is_null());
        Some(match disruption {
            _ if !self.dangling.is_empty() => return None,
            Disruption::RollingUpdate | Disruption::BrokenRelease if is_manual => texts::NO_ROLLOUT,
            Disruption::BrokenRelease if !has_traffic && !notices => texts::NOTHING_NOTICES,
            Disruption::BrokenRelease if !notices && self.protocol() == Protocol::NotHttp => {
                texts::NO_STATUS
            }
            Disruption::Spike if !has_traffic => texts::NO_REQUESTS,
            Disruption::ZoneLoss if self.testbed.zones() < 2 => texts::ONE_ZONE,
            _ => return None,
        })
    }

    /// Returns the command that sends `rate` requests a second.
    pub(crate) fn traffic(&self, rate: u32, times: Times) -> Option<String> {
        let service = self.service()?;
        let (name, namespace) = (word(service.name()), namespace_flag(service.namespace()));
        Some(format!(
            "traffic start {name}{namespace} --rate {rate} --timeout {}s",
            times.timeout().as_secs()
        ))
    }

    /// Returns the seed of the cluster that a seed starts on. A boot costs more than most runs, so
    /// seeds share one: their pods get other names, and with them other ties in the scheduler.
    /// Only the pods of a StatefulSet have the same names with every seed.
    fn cluster_seed(&self, seed: u32) -> u32 {
        if self.members().any(|it| it.resource == Resource::STATEFULSETS) { seed } else { 1 }
    }

    /// Applies the objects on the cluster of a seed, waits for them, and starts the traffic.
    pub(crate) fn start(&self, seed: u32) -> Start {
        let draw = Draw::new(&self.options, seed);
        let (driver, times) = (
            self.testbed.boot(self.cluster_seed(seed)),
            draw.times(self.workload(), self.service()),
        );
        let mut start = Start { driver, times, trouble: None, placeholders: Vec::new() };
        start.trouble = self.deploy(&mut start, &draw).err();
        if !self.dangling.is_empty() {
            start.trouble = Some(self.show_dangling(&mut start.driver));
        }
        start
    }

    /// Describes the Services that select no pod in the terminal, for whoever opens the run.
    fn show_dangling(&self, driver: &mut Driver) -> Trouble {
        for service in self.dangling.iter().map(|it| &self.input.items[it.service]) {
            let namespace = namespace_flag(service.namespace());
            _ = driver.run(format!("kubectl describe service {}{namespace}", word(service.name())));
        }
        Trouble::Dangling(in_each(|lang| {
            self.dangling.iter().map(|it| it.evidence.text(lang)).collect::<Vec<_>>().join(" ")
        }))
    }

    fn deploy(&self, start: &mut Start, draw: &Draw) -> Result<(), Trouble> {
        let Start { driver, times, placeholders, .. } = start;
        let refused = |output: String| Trouble::NeverUp(in_each(|_| last_line(&output)));
        let annotated = |has_pods: bool| -> Vec<Value> {
            self.members()
                .filter(|it| it.has_pods() == has_pods)
                .map(|it| draw.annotate(&self.input, it))
                .collect()
        };
        let (mut setup, workloads) = (annotated(false), annotated(true));
        setup.extend(self.open_policy());
        *placeholders = self.input.install(driver, &setup, &workloads).map_err(refused)?;
        if !self.wait_until_steady(driver, *times) {
            return Err(Trouble::NeverUp(self.diagnosis(driver)));
        }
        let Some(line) = self.traffic(self.options.rate, *times) else { return Ok(()) };
        driver.run(line).map_err(|_| Trouble::NoHttp)?;
        let first = |it: &Driver| it.cluster.steady_traffic().history.failures.front().cloned();
        driver.wait_until(times.timeout() + MARGIN, |it| first(it).is_some());
        first(driver).map_or(Ok(()), |failure| Err(Trouble::Fails(failure)))
    }

    /// Waits until the pods are ready, have had the time to listen, and have not restarted in it.
    fn wait_until_steady(&self, driver: &mut Driver, times: Times) -> bool {
        let end = driver.cluster.now() + PATIENCE;
        let census = |driver: &Driver, item: &Item| Census::take(driver, &self.input, item, None);
        while driver.cluster.now() < end {
            let left = end.since(driver.cluster.now());
            if !driver.wait_until(left, |it| census(it, self.workload()).is_complete()) {
                break;
            }
            let others = || self.members().filter(|it| it.is_workload());
            driver.wait_until(OTHERS_MAX, |driver| {
                others().all(|it| census(driver, it).is_complete())
            });
            let before = census(driver, self.workload());
            driver.wait(times.startup + times.lag + MARGIN);
            // A container that a probe has condemned can be ready for its whole grace period.
            if self.events(driver).any(|it| it.reason == "Killing" && it.message.contains("probe"))
            {
                let grace = self.workload().pod_spec().at("terminationGracePeriodSeconds").as_int();
                driver.wait(Duration::from_secs(grace.unwrap_or(0).clamp(60, 600).unsigned_abs()));
            }
            let after = census(driver, self.workload());
            if after.is_complete() && after.restarts == before.restarts {
                return true;
            }
        }
        false
    }

    /// Returns the policy that lets the test's requests in, if one is needed.
    fn open_policy(&self) -> Option<Value> {
        let service = self.service().filter(|_| self.access == Access::Policy)?;
        let spec = Value::map([
            ("podSelector", Value::map([("matchLabels", service.spec().at("selector").clone())])),
            ("ingress", vec![Value::map::<&str, 0>([])].into()),
        ]);
        let key = Key::new(service.namespace(), "stress-test");
        Some(Item::new(Resource::NETWORKPOLICIES, &key, Value::map([("spec", spec)])).value)
    }

    /// Returns the present fault of the workload; empty if it has none.
    pub(crate) fn diagnosis(&self, driver: &Driver) -> Words {
        let workload = self.workload();
        in_each(|lang| {
            let ctx = driver.context(lang);
            let object = ctx.get(workload.resource, workload.namespace(), workload.name());
            let found = object.and_then(|it| diagnose(ctx, it)).filter(Diagnosis::is_fault);
            found.map_or_else(String::new, |it| match it.evidence.is_empty() {
                true => it.cause,
                false => format!("{}: {}", it.cause, it.evidence),
            })
        })
    }

    /// Returns the Events of the workload and its pods.
    fn events<'a>(&'a self, driver: &'a Driver) -> impl Iterator<Item = &'a EventBody> {
        let events = driver.list(Resource::EVENTS, self.workload().namespace());
        let events = events.filter_map(|it| Some(&*it.get::<Event>()?.body));
        events.filter(|it| it.involved_object.name.starts_with(self.workload().name()))
    }

    /// Returns what the kubelets have reported as not simulated.
    pub(crate) fn warnings(&self, driver: &Driver) -> Vec<String> {
        self.events(driver)
            .filter(|it| it.reason == "NotSimulated")
            .map(|it| it.message.to_string())
            .collect()
    }
}

pub(crate) fn last_line(output: &str) -> String {
    output.lines().rfind(|line| !line.starts_with("hint:")).unwrap_or_default().to_owned()
}
