//! The Jobs and CronJobs that run in a release, and the containers that keep them from ending.
//!
//! Invariant: each Job belongs to one workload, so the cost of a test stays linear.

use std::cmp::Reverse;

use super::assumed::is_endless;
use super::item::command_words;
use super::{Input, Item, is_certain};
use orrery_api::{Resource, Value};
use orrery_finding_texts::stress::supply as texts;
use orrery_images::behavior::Behavior;
use orrery_images::conventions::STOP_COMMANDS;
use orrery_images::facts::Property;
use orrery_rules::references::{has_field, has_text};

#[derive(Clone, Debug)]
pub struct Job {
    /// Its index among the items.
    pub item: usize,
    /// The index of the workload whose releases run it, and which reports its faults.
    pub owner: usize,
    /// The name of a container that never exits.
    pub endless: Option<String>,
}

/// Returns the name that the test gives to a Job with `generateName`.
pub(super) fn generated_name(meta: &Value) -> String {
    format!("{:.58}job", meta.at("generateName").text())
}

fn runs_in_release(item: &Item) -> bool {
    matches!(item.resource, Resource::JOBS | Resource::CRONJOBS)
        && item.spec().at("suspend").as_bool() != Some(true)
        && item.hook().is_none_or(|it| it.before_release || it.after_release)
}

/// Returns whether a container runs a program that is known to run until it is stopped.
fn is_daemon(container: &Value, behavior: &Behavior) -> bool {
    // Arguments can make a server do something else, as in `nginx -t`. A proxy needs them.
    let runs_as_server = match container.at("command").items().first() {
        _ if behavior.stated(Property::NeverExits.key()).is_some() => true,
        Some(program) => program.text().ends_with("proxy"),
        None => command_words(container).is_empty() || behavior.has(Property::Forwards).is_some(),
    };
    runs_as_server && is_certain(behavior, Property::NeverExits)
}

/// Returns whether a Job shows a way to stop its sidecars.
fn may_stop_sidecars(job: &Item) -> bool {
    let mut settings =
        job.containers().iter().flat_map(|it| ["command", "args", "env"].map(|field| it.at(field)));
    // Some controllers stop the sidecars that an annotation names.
    let annotations = job.template().at("metadata").at("annotations");
    job.pod_spec().at("shareProcessNamespace").as_bool() == Some(true)
        || has_field(annotations, &|key, _| key.ends_with("sidecars"))
        || settings.any(|it| has_text(it, &|text| STOP_COMMANDS.is_in(text)))
}

impl Input {
    pub(super) fn find_jobs(&mut self) {
        let mut counts = vec![0; self.items.len()];
        let mut jobs = Vec::new();
        for (item, job) in self.items.iter().enumerate().filter(|(_, it)| runs_in_release(it)) {
            let workloads = self.items.iter().enumerate().filter(|(_, it)| it.is_workload());
            let owner = workloads.min_by_key(|(at, it)| (Reverse(kinship(job, it)), counts[*at]));
            let Some((owner, _)) = owner else { break };
            counts[owner] += 1;
            let mut endless = self.endless_container(job).map(str::to_owned);
            if endless.is_none() && job.containers().len() > 1 {
                self.notes.guess_namesakes(job, Property::NeverExits);
            }
            if let Some(container) = endless.take_if(|_| may_stop_sidecars(job)) {
                self.notes.guess(texts::sidecar_is_stopped(&job.label(), &container));
            }
            jobs.push(Job { item, owner, endless });
        }
        self.jobs = jobs;
    }

    /// Returns a container that never exits, unless the Job is cut off in time.
    fn endless_container<'a>(&self, job: &'a Item) -> Option<&'a str> {
        let has_sidecar = job.containers().len() > 1;
        let is_cut_off = job.spec().at("concurrencyPolicy").text() == "Replace"
            || has_field(job.spec(), &|key, _| key == "activeDeadlineSeconds");
        if job.hook().is_none() && (is_cut_off || !has_sidecar) {
            return None;
        }
        let mut containers = job.containers().iter().zip(&job.behaviors);
        let (endless, _) = containers.find(|(it, behavior)| {
            ["exit-after", "exit-code"].iter().all(|key| behavior.stated(key).is_none())
                && !behavior.denies(Property::NeverExits)
                && it.at("livenessProbe").at("exec").is_null()
                && (is_endless(self, job, it) == Some(true)
                    || has_sidecar && (is_daemon(it, behavior) || self.is_sidecar_elsewhere(it)))
        })?;
        endless.at("name").as_str()
    }

    /// Returns whether a workload runs the same program beside its app, where it must not exit.
    fn is_sidecar_elsewhere(&self, container: &Value) -> bool {
        let workloads = self.items.iter().filter(|it| it.is_workload());
        let mut sidecars = workloads.flat_map(|it| it.containers().iter().skip(1));
        let fields = ["name", "image", "command", "args", "env", "envFrom"];
        // A script may wait for a file that only the Job writes.
        command_words(container).iter().all(|it| !it.ends_with("sh"))
            && sidecars.any(|other| fields.iter().all(|it| other.at(it) == container.at(it)))
    }
}

/// Returns how well a workload's release suits a Job, the weightiest reason first.
fn kinship(job: &Item, workload: &Item) -> [usize; 4] {
    let is_released = workload.stands_for.is_none()
        && workload.spec().at("updateStrategy").at("type").text() != "OnDelete";
    let shares_claim = job.claims().any(|claim| workload.claims().any(|it| it == claim));
    let names = job.name().split('-').zip(workload.name().split('-'));
    [
        is_released.into(),
        (job.namespace() == workload.namespace()).into(),
        shares_claim.into(),
        names.take_while(|(one, other)| one == other).count(),
    ]
}
