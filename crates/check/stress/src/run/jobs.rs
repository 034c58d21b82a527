//! Runs the Jobs of a release one after another, as Helm runs its hooks.
//!
//! Invariant: a Job is blamed only for what its manifest causes. Any other is assumed to succeed.

use std::collections::VecDeque;
use std::time::Duration;

use crate::release;
use crate::tested::TestedWorkload;
use orrery_api::types::{Event, Pod};
use orrery_api::{Key, Object, Resource, Value};
use orrery_cluster::{Command, Moment, Time};
use orrery_diagnosis::failure::{Cause, MountFailure};
use orrery_diagnosis::shell::{namespace_flag, word};
use orrery_finding_texts::stress::release as texts;
use orrery_lang::Message;
use orrery_load::driver::Driver;
use orrery_load::input::{Item, Job, add_placeholders};
use orrery_load::words::{Words, both};
use orrery_manifest::to_yaml;
use orrery_rules::references::has_text;
use orrery_scenario::user_file::template_path;

/// The longest time for which a release waits for one Job.
const JOB_PATIENCE: Duration = Duration::from_secs(60);
/// The longest name of a container that fits into the key of an annotation.
const NAME_MAX: usize = 52;
const FILE: &str = "stress-job.yaml";

/// A Job that fails or never ends.
#[derive(Clone, Debug)]
pub(crate) struct StuckJob {
    /// Its index among the input's items.
    pub item: usize,
    pub evidence: Words,
    pub moment: Moment,
}

struct Task<'a> {
    job: &'a Job,
    written: &'a Item,
    /// The Job of one pod that stands for it.
    once: Item,
    /// Whether this workload reports its failure.
    is_judged: bool,
}

#[derive(Default)]
pub(crate) struct Jobs<'a> {
    left: VecDeque<Task<'a>>,
    /// The time at which the first of them was created, if it has been.
    since: Option<Time>,
    pub stuck: Vec<StuckJob>,
}

impl<'a> Jobs<'a> {
    /// Creates what the Jobs need.
    pub(super) fn prepare(tested: &'a TestedWorkload, driver: &mut Driver) -> Self {
        let mut left = VecDeque::new();
        for (number, job) in release::jobs(tested).into_iter().enumerate() {
            let written = &tested.input.items[job.item];
            let once = single_run(job, written, number);
            let is_judged = supply(tested, driver, &once).is_ok()
                && job.owner == tested.index
                && !tested.input.has_near_miss(written);
            left.push_back(Task { job, written, once, is_judged });
        }
        Self { left, ..Self::default() }
    }

    /// Returns the Jobs that are due in a change. They get only what the cluster has by then.
    pub(crate) fn of_change(
        tested: &'a TestedWorkload,
        is_due: &dyn Fn(&Item) -> bool,
        is_affected: &dyn Fn(&Item) -> bool,
    ) -> Self {
        let mut left = VecDeque::new();
        for (number, job) in release::jobs(tested).into_iter().enumerate() {
            let written = &tested.input.items[job.item];
            if is_due(written) && job.owner == tested.index && job.endless.is_none() {
                let once = single_run(job, written, number);
                left.push_back(Task { job, written, once, is_judged: is_affected(written) });
            }
        }
        Self { left, ..Self::default() }
    }

    /// Returns whether a Job runs, or one is left that must end before the workload is applied.
    pub(super) fn holds_release(&self) -> bool {
        self.since.is_some()
            || self.left.front().is_some_and(|it| !release::runs_afterwards(it.written))
    }

    pub(crate) fn is_done(&self) -> bool {
        self.left.is_empty()
    }

    /// Starts the next Job, or looks at the one that runs.
    pub(crate) fn go_on(&mut self, tested: &TestedWorkload, driver: &mut Driver) {
        let Some(task) = self.left.front() else { return };
        let now = driver.cluster.now();
        let Some(since) = self.since else {
            // The tool creates its other hooks again for the Job.
            let objects = release::deleted(tested).chain([&task.once]);
            let text = objects.map(|it| to_yaml(&it.value)).collect::<Vec<_>>().join("---\n");
            driver.execute(Command::Write { name: FILE.to_owned(), text });
            driver.type_line(format!("kubectl apply -f {FILE}{}", tested.input.apply_flags()));
            self.since = Some(now);
            return;
        };
        let has_ended = task.pod(driver).and_then(Object::get).is_some_and(Pod::is_terminal);
        if !has_ended && now < since + JOB_PATIENCE {
            return;
        }
        if let Some(fault) = task.fault(driver).filter(|_| task.is_judged) {
            let moment = driver.cluster.moment();
            self.stuck.push(StuckJob { item: task.job.item, evidence: both(fault), moment });
        }
        // The release goes on without it, so that one fault does not hide another.
        if !has_ended {
            let target = word(task.once.name()) + &namespace_flag(task.once.namespace());
            driver.type_line(format!("kubectl delete job {target} --cascade=foreground"));
        }
        self.left.pop_front();
        self.since = None;
    }
}

/// Returns a Job that runs one pod, without a second attempt.
fn single_run(job: &Job, written: &Item, number: usize) -> Item {
    let mut template = written.applied().at_path(template_path(written.kind())).clone();
    *template.entry_path(&["spec", "restartPolicy"]) = "Never".into();
    *template.entry_path(&["spec", "terminationGracePeriodSeconds"]) = 1_i64.into();
    // An unknown program in a Job would end after a few seconds.
    if let Some(name) = job.endless.as_ref().filter(|it| it.len() <= NAME_MAX) {
        let key = format!("orrery.sim/exit-after.{name}");
        *template.entry_path(&["metadata", "annotations", &key]) = "24h".into();
    }
    let spec = Value::map([("backoffLimit", 0_i64.into()), ("template", template)]);
    let stem = format!("{:.50}", written.name());
    let key = Key::new(written.namespace(), &format!("{}-run{number}", stem.trim_end_matches('.')));
    Item::new(Resource::JOBS, &key, Value::map([("spec", spec)]))
}

/// Creates the objects that a Job needs and the cluster lacks.
fn supply(tested: &TestedWorkload, driver: &mut Driver, job: &Item) -> Result<(), String> {
    let is_needed = |item: &&Item| match item.kind() {
        "Namespace" => item.name() == job.namespace(),
        "ConfigMap" | "Secret" | "ServiceAccount" | "PersistentVolumeClaim" => {
            item.namespace() == job.namespace()
                && has_text(job.pod_spec(), &|text| text == item.name())
        }
        _ => false,
    };
    let is_missing = |item: &&Item| tested.members().all(|it| it.id() != item.id());
    let missing = tested.input.items.iter().filter(is_needed).filter(is_missing);
    let missing: Vec<Value> = missing.map(|it| it.value.clone()).collect();
    driver.apply("stress-job-setup.yaml", &missing, tested.input.apply_flags())?;
    add_placeholders(driver, std::slice::from_ref(&job.value), &tested.input.misnamed()).map(drop)
}

impl Task<'_> {
    fn pod<'d>(&'d self, driver: &'d Driver) -> Option<&'d Object> {
        let mut pods = driver.list(Resource::PODS, self.once.namespace());
        pods.find(|pod| pod.meta().controller().is_some_and(|it| it.name == self.once.name()))
    }

    /// Returns why the Job does not complete, if its manifest is the reason.
    fn fault(&self, driver: &Driver) -> Option<Message> {
        let label = self.written.label();
        let ctx = driver.context(orrery_lang::Lang::En);
        let mut failures = self.pod(driver).into_iter().flat_map(|it| ctx.failures(it));
        let lacks_config =
            failures.any(|it| matches!(it.cause, Cause::Mount(_, MountFailure::MissingConfig)));
        let event = |name: &str, reasons: &[&str]| {
            let events = driver.list(Resource::EVENTS, self.once.namespace());
            let mut events = events.filter_map(|it| Some(&*it.get::<Event>()?.body));
            let found = events.find(|it| {
                let is_passing = it.reason == "FailedMount" && !lacks_config;
                it.involved_object.name == name
                    && reasons.contains(&it.reason.as_str())
                    && !is_passing
            });
            found.map(|it| texts::cannot_start(&label, &it.message))
        };
        let Some(pod) = self.pod(driver) else { return event(self.once.name(), &["FailedCreate"]) };
        let value = pod.to_value();
        let status = value.at("status");
        match status.at("phase").text() {
            "Pending" => event(pod.name(), &["FailedAttachVolume", "FailedMount", "Failed"]),
            "Running" => Some(texts::keeps_running(&label, self.job.endless.as_ref()?)),
            "Failed" => event(pod.name(), &["Failed"]).or_else(|| {
                let lists = ["initContainerStatuses", "containerStatuses"].map(|it| status.at(it));
                lists.into_iter().flat_map(Value::items).rev().find_map(|container| {
                    let end = container.at("state").at("terminated");
                    // A higher code is that of a signal, as for memory that the test has assumed.
                    let code = end.at("exitCode").as_int().filter(|it| (1..=128).contains(it))?;
                    Some(texts::exits(&label, container.at("name").text(), code))
                })
            }),
            _ => None,
        }
    }
}
