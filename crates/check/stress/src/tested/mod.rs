//! A workload under test, with the objects that run with it.
//!
//! `explore` finds out once whether it works at all. It sends `traffic` to its `ports` under the
//! input's `policies`, and tests its `calls`. What fails, or what a rule has found, is a `fault`.
//! `start` brings it up for the runs of a seed, whose requests come by its `entry`.

mod calls;
mod entry;
mod explore;
mod fault;
mod localhost;
mod policies;
pub(crate) mod ports;
mod start;
mod traffic;

use std::sync::Arc;
use std::time::Duration;

use super::assumptions::{Assumptions, Times};
use super::group::{self, Group};
use super::testbed::Testbed;
use entry::Entry;
use orrery_api::Value;
use orrery_finding_texts::stress as texts;
use orrery_images::Protocol;
use orrery_images::behavior::Behavior;
use orrery_images::facts::Property;
use orrery_lang::Texts;
use orrery_load::input::{Input, Item};
use orrery_load::words::Words;
use orrery_report::{Disruption, Options};
use ports::Port;
use std::borrow::Cow;
use traffic::Target;

pub(crate) use calls::{is_shared, may_be_allowed};
pub(crate) use entry::{Controller, Rules, STAND_IN, master};
pub(crate) use fault::Fault;
pub(crate) use start::{Start, Trouble, last_line, last_words};
pub(crate) use traffic::{LATE_LISTENER, open_policy};

/// The seed with the mildest assumptions, which shows best whether a workload can come up at all.
pub(crate) const MILD_SEED: u32 = 2;

#[derive(Clone)]
pub(crate) struct TestedWorkload {
    pub input: Arc<Input>,
    pub options: Arc<Options>,
    pub testbed: Arc<Testbed>,
    /// The index of the workload among the input's items.
    pub index: usize,
    group: Group,
    /// The objects that are applied.
    members: Vec<Item>,
    /// The ports of its Services, the most important first.
    ports: Vec<Port>,
    /// Where the requests of the runs go.
    target: Option<Target>,
    /// What the requests of users pass on their way there.
    entry: Option<Entry>,
    /// The same for each further container that users reach. The seeds take them in turn.
    other_servers: Vec<(Target, Option<Entry>)>,
    faults: Vec<Fault>,
    /// The start of every seed, if the workload does not work with the mildest.
    failed_start: Option<Start>,
    /// Why the workload cannot be tested at all.
    obstacle: Option<Words>,
    /// What its result does not cover.
    gaps: Vec<Words>,
    /// The guesses that have left out a check of it.
    guesses: Vec<Words>,
}

impl TestedWorkload {
    /// Groups a workload with those that affect it.
    pub(crate) fn new(
        input: Arc<Input>,
        options: Arc<Options>,
        testbed: Arc<Testbed>,
        index: usize,
    ) -> Self {
        let ports = ports::of(&input, &input.items[index]);
        let mut tested = Self {
            group: Group::new(&input, index, &testbed.workers),
            target: ports.first().filter(|it| !it.is_scraped()).map(Target::new),
            input,
            options,
            testbed,
            index,
            members: Vec::new(),
            ports,
            entry: None,
            other_servers: Vec::new(),
            faults: Vec::new(),
            failed_start: None,
            obstacle: None,
            gaps: Vec::new(),
            guesses: Vec::new(),
        };
        tested.update_members();
        tested
    }

    fn update_members(&mut self) {
        let mut members = self.group.objects(&self.input, &self.testbed.workers);
        if let Some(own) = members.iter_mut().find(|it| it.id() == self.workload().id()) {
            self.declare_sidecar_calls(own);
        }
        self.members = members;
    }

    /// Returns the same workload with another hash of its pod template, and so other pod names.
    pub(crate) fn with_other_pods(&self, number: usize) -> Self {
        let mut other = self.clone();
        let own = other.members.iter_mut().find(|it| it.id() == self.workload().id());
        for item in own.into_iter().chain([&mut Arc::make_mut(&mut other.input).items[self.index]])
        {
            let path = ["spec", "template", "metadata", "annotations", "stress-test/replay"];
            *item.value.entry_path(&path) = number.to_string().into();
        }
        other
    }

    /// Returns the workload with the server that gets the requests of a seed.
    pub(crate) fn for_seed(&self, seed: u32) -> Cow<'_, Self> {
        // The turns shift now and then, so that each server meets each behavior at SIGTERM.
        let turn = (seed - 1 + (seed - 1) / 6) as usize % (self.other_servers.len() + 1);
        let Some(at) = turn.checked_sub(1) else { return Cow::Borrowed(self) };
        let (target, entry) = self.other_servers[at].clone();
        Cow::Owned(Self { target: Some(target), entry, ..self.clone() })
    }

    /// Makes further items part of every run.
    pub(crate) fn include(&mut self, indexes: &[usize]) {
        self.group.add_all(&self.input, indexes);
        self.update_members();
    }

    /// Returns whether requests reach it through a controller or a caller.
    pub(crate) fn has_entry(&self) -> bool {
        self.entry.is_some()
    }

    pub(crate) fn workload(&self) -> &Item {
        &self.input.items[self.index]
    }

    /// Returns the number of its replicas when it is idle.
    pub(crate) fn replicas(&self) -> i64 {
        self.input.replicas(self.workload())
    }

    /// Returns the objects as they are applied.
    pub(crate) fn members(&self) -> impl Iterator<Item = &Item> {
        self.members.iter()
    }

    /// Returns the number of pods in a run before its disruption.
    pub(crate) fn pod_count(&self) -> i64 {
        group::pod_total(&self.input, self.members(), &self.testbed.workers)
    }

    /// Returns whether Orrery cannot test the workload at all.
    pub(crate) fn untested(&self) -> bool {
        self.obstacle.is_some()
    }

    /// Returns whether it works with the mildest assumptions, whichever seeds are simulated.
    pub(crate) fn can_work(&self) -> bool {
        self.failed_start.is_none()
    }

    /// Returns the Service that gets the traffic, if any does.
    pub(crate) fn service(&self) -> Option<&Item> {
        Some(&self.input.items[self.target.as_ref()?.port.service])
    }

    /// Returns the port of that Service.
    pub(crate) fn service_port(&self) -> Option<&Value> {
        Some(&self.target.as_ref()?.port.value)
    }

    /// Returns the port to which the Service sends requests: a number or a name.
    pub(crate) fn target_port(&self) -> Option<&Value> {
        self.service_port().map(ports::target_of)
    }

    /// Returns the container that answers the requests, with its index.
    pub(crate) fn server(&self) -> (usize, &Value) {
        let at = self.target_port().and_then(|it| ports::container_at(self.workload(), it));
        let at = at.unwrap_or(0);
        (at, self.workload().containers().get(at).unwrap_or(Value::null()))
    }

    /// Returns the behavior of the container that answers the requests.
    pub(crate) fn behavior(&self) -> Option<&Behavior> {
        self.workload().behaviors.get(self.server().0)
    }

    /// Returns what a profile says of that container's program; `None` if none says anything.
    pub(crate) fn stated(&self, property: Property) -> Option<bool> {
        let behavior = self.behavior()?;
        behavior.stated(property.key()).map(|_| behavior.has(property).is_some())
    }

    /// Returns whether that container's image is a server that Orrery knows.
    pub(crate) fn is_well_known(&self) -> bool {
        self.behavior().and_then(Behavior::known_startup).is_some()
    }

    pub(crate) fn times(&self, seed: u32) -> Times {
        match &self.failed_start {
            Some(start) => start.times,
            None => Assumptions::new(&self.options, seed).times(self.workload(), self.service()),
        }
    }

    /// Returns the longest times of any seed.
    pub(crate) fn longest_times(&self) -> Times {
        Assumptions::new(&self.options, 1).times(self.workload(), self.service())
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
        let spec = self.workload().spec();
        let has_traffic = self.target.is_some();
        let is_manual = spec.at("updateStrategy").at("type").text() == "OnDelete"
            || spec.at("paused").as_bool() == Some(true)
            || self.partition() >= self.replicas().max(1);
        let mut probes = self.workload().containers().iter().map(|it| it.at("readinessProbe"));
        let notices = probes.any(|it| !it.at("httpGet").is_null() || !it.at("grpc").is_null());
        let is_release =
            matches!(disruption, Disruption::RollingUpdate | Disruption::BrokenRelease);
        Some(match disruption {
            _ if self.untested() => texts::at_rest::NOT_STARTED,
            _ if self.failed_start.is_some() => return None,
            _ if is_release && self.workload().stands_for.is_some() => texts::supply::ARGO_RELEASES,
            _ if is_release && is_manual => texts::NO_ROLLOUT,
            Disruption::BrokenRelease if !has_traffic && !notices => texts::NOTHING_NOTICES,
            Disruption::BrokenRelease if !notices && self.protocol() == Protocol::Tcp => {
                texts::NO_STATUS
            }
            Disruption::Spike if !has_traffic => texts::NO_REQUESTS,
            Disruption::ZoneLoss if self.testbed.zones() < 2 => texts::ONE_ZONE,
            _ => return None,
        })
    }
}
