//! A release: the manifests are applied again with a new image, as their tool would apply them.
//!
//! To apply an unchanged object changes nothing, so a release has only the workload, the objects
//! that the tool deletes, its own Jobs, and those whose pods can get its requests.

use std::time::Duration;

use super::assumptions::Assumptions;
use super::census::{BROKEN, RELEASE};
use super::tested::TestedWorkload;
use super::verdict::Pace;
use orrery_api::{Codec, IntOrString, Resource, Value};
use orrery_cluster::Command;
use orrery_finding_texts::stress as texts;
use orrery_images::Reference;
use orrery_load::driver::Driver;
use orrery_load::input::{Input, Item, Job, Notes};
use orrery_load::words::{Words, both};
use orrery_manifest::to_yaml;
use orrery_report::Disruption;
use orrery_sim::SharedSort;

const HELM_POLICY: &str = "helm.sh/hook-delete-policy";
const ARGO_POLICY: &str = "argocd.argoproj.io/hook-delete-policy";
const ARGO_OPTIONS: &str = "argocd.argoproj.io/sync-options";
const KAPP_STRATEGY: &str = "kapp.k14s.io/update-strategy";
/// The most Jobs that a release runs.
const JOBS_MAX: usize = 10;
/// The most Jobs that a note names.
const NAMES_MAX: usize = 3;

/// What a tool does to an object in each release, with the annotation that makes it delete one.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Method {
    Apply,
    Replace,
    Recreate(&'static str),
    /// It is a hook that is deleted once it has been created.
    Delete(&'static str),
}

/// The version that a release brings.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Version {
    Working(u32),
    Broken,
}

fn annotation<'a>(item: &'a Item, key: &str) -> &'a str {
    item.value.at_path(&["metadata", "annotations", key]).text()
}

fn method(input: &Input, item: &Item) -> Method {
    let has = |key: &str, word: &str| annotation(item, key).split(',').any(|it| it.trim() == word);
    let is_hook = item.hook().is_some_and(|it| it.before_release || it.after_release);
    for (hook, policy, before, after) in [
        ("argocd.argoproj.io/hook", ARGO_POLICY, "BeforeHookCreation", "HookSucceeded"),
        ("helm.sh/hook", HELM_POLICY, "before-hook-creation", "hook-succeeded"),
    ] {
        if annotation(item, hook).is_empty() {
            continue;
        }
        if has(policy, after) {
            // A workload that is deleted in this way is a task, and nothing relies on it.
            return if item.has_pods() { Method::Apply } else { Method::Delete(policy) };
        }
        if is_hook && (annotation(item, policy).is_empty() || has(policy, before)) {
            return Method::Recreate(hook);
        }
    }
    let is_inherited = input.argo_app(item).is_some_and(|it| it.replaces());
    // Argo CD reads `Force=true` from an object only, and not from its Application.
    match has(ARGO_OPTIONS, "Replace=true") || is_inherited && !has(ARGO_OPTIONS, "Replace=false") {
        true if has(ARGO_OPTIONS, "Force=true") => Method::Recreate(ARGO_OPTIONS),
        true => Method::Replace,
        false if has(KAPP_STRATEGY, "always-replace") => Method::Recreate(KAPP_STRATEGY),
        false => Method::Apply,
    }
}

/// Returns the workload or its Service, if a release deletes it and creates it again.
pub(crate) fn recreated(tested: &TestedWorkload) -> Option<&Item> {
    let mut items = [tested.workload()].into_iter().chain(tested.service());
    items.find(|it| is_recreated(&tested.input, it))
}

pub(crate) fn is_recreated(input: &Input, item: &Item) -> bool {
    matches!(method(input, item), Method::Recreate(_))
}

/// Returns the hooks that the pods may need, and that are gone after a release.
pub(crate) fn deleted(tested: &TestedWorkload) -> impl Iterator<Item = &Item> {
    let is_config = |it: &&Item| matches!(it.kind(), "ConfigMap" | "Secret" | "ServiceAccount");
    tested
        .members()
        .filter(is_config)
        .filter(|it| matches!(method(&tested.input, it), Method::Delete(_)))
}

/// Names the annotation for which a release deletes an object.
pub(crate) fn evidence(tested: &TestedWorkload, item: &Item) -> Words {
    let (Method::Recreate(key) | Method::Delete(key)) = method(&tested.input, item) else {
        return Words::default();
    };
    both(texts::has_annotation(&item.label(), &format!("{key}: {}", annotation(item, key))))
}

/// Returns whether a release sets fewer replicas than the workload's autoscaler keeps.
pub(crate) fn resets_replicas(tested: &TestedWorkload) -> bool {
    let workload = tested.workload();
    let default = (method(&tested.input, workload) == Method::Replace).then_some(1);
    let written = workload.spec().at("replicas").as_int().or(default);
    written.is_some_and(|it| it < tested.input.replicas(workload)) && !keeps_replicas(tested)
}

/// Returns the pace of a Deployment's rolling update, if every probe passes at once.
pub(crate) fn pace(tested: &TestedWorkload) -> Option<Pace> {
    let workload = Some(tested.workload()).filter(|it| it.resource == Resource::DEPLOYMENTS)?;
    let pods = i32::try_from(tested.input.replicas(workload)).ok()?;
    let default = Value::from("25%");
    let amount = |field: &str, rounds_up: bool| {
        let written = workload.spec().at("strategy").at("rollingUpdate").at(field);
        IntOrString::load(if written.is_null() { &default } else { written })
            .scaled(pods, rounds_up)
    };
    let at_once = amount("maxSurge", true)?.saturating_add(amount("maxUnavailable", false)?).max(1);
    let delay = tested.server().1.at("readinessProbe").at("initialDelaySeconds").as_int();
    Some(Pace {
        steps: pods.unsigned_abs().div_ceil(at_once.unsigned_abs()),
        pause: tested.min_ready() + Duration::from_secs(delay.unwrap_or(0).unsigned_abs()),
        startup: tested.longest_times().startup,
    })
}

fn keeps_replicas(tested: &TestedWorkload) -> bool {
    let workload = tested.workload();
    tested.input.argo_app(workload).is_some_and(|it| it.keeps_replicas(workload))
}

fn is_behind_service(tested: &TestedWorkload, job: &Item) -> bool {
    tested.service().is_some_and(|it| {
        it.namespace() == job.namespace() && it.selector().matches(&job.pod_labels())
    })
}

/// Returns the first Job or CronJob whose pods the workload's Service selects.
pub(crate) fn job_behind_service(tested: &TestedWorkload) -> Option<&Item> {
    let mut all = tested.input.jobs.iter().map(|it| &tested.input.items[it.item]);
    all.find(|it| is_behind_service(tested, it))
}

/// Returns whether a Job is a hook that runs once the workload has been updated.
pub(crate) fn runs_afterwards(job: &Item) -> bool {
    job.hook().is_some_and(|it| !it.before_release)
}

/// Returns the Jobs that concern a workload, those that can do the most harm first.
fn all_jobs(tested: &TestedWorkload) -> Vec<&Job> {
    let item = |job: &Job| &tested.input.items[job.item];
    let mut all: Vec<&Job> = tested.input.jobs.iter().collect();
    all.retain(|it| it.owner == tested.index || is_behind_service(tested, item(it)));
    all.shared_sort_by_key(|it| {
        (it.endless.is_none(), !is_behind_service(tested, item(it)), item(it).hook().is_none())
    });
    all
}

/// Returns the Jobs that a release runs, in their order: the plain ones, and then the hooks.
pub(crate) fn jobs(tested: &TestedWorkload) -> Vec<&Job> {
    let mut jobs = all_jobs(tested);
    jobs.truncate(JOBS_MAX);
    jobs.shared_sort_by_key(|job| {
        let item = &tested.input.items[job.item];
        (runs_afterwards(item), item.hook().map(|it| it.weight), item.name())
    });
    jobs
}

/// Notes how a workload is released, and which Jobs run with it.
pub(crate) fn write_notes(tested: &TestedWorkload, name: &str, notes: &mut Notes) {
    let app = tested.input.argo_app(tested.workload());
    if let Some(app) = app.filter(|it| it.replaces() || keeps_replicas(tested)) {
        notes.add(texts::release::synced_by(name, app.name));
    }
    if !tested.options.disruptions.contains(&Disruption::RollingUpdate)
        || tested.exemption(Disruption::RollingUpdate).is_some()
        || !tested.can_work()
    {
        return;
    }
    let item = |job: &Job| &tested.input.items[job.item];
    for job in jobs(tested).into_iter().filter(|it| it.owner == tested.index).map(item) {
        notes.withdraw(texts::not_a_workload, job.kind(), job.name());
        notes.name(texts::release::runs_once, job.kind(), job.name());
    }
    let left: Vec<&str> =
        all_jobs(tested).iter().skip(JOBS_MAX).map(|it| item(it).name()).collect();
    if !left.is_empty() {
        let left = texts::some_of(&left, NAMES_MAX);
        notes.leave_out(texts::release::too_many_jobs(name, JOBS_MAX, &left));
    }
}

/// Enters the commands of a release, without waiting for them.
pub(crate) fn begin(
    tested: &TestedWorkload,
    driver: &mut Driver,
    assumptions: &Assumptions,
    version: Version,
) {
    let mut steps: Vec<(Method, Value)> = Vec::new();
    if version != Version::Broken {
        steps.extend(deleted(tested).map(|it| (method(&tested.input, it), it.value.clone())));
    }
    for item in tested.members() {
        if item.id() == tested.workload().id() {
            let mut value = assumptions.annotate(&tested.input, item);
            renew(value.entry_path(&["spec", "template"]), tested.server().0, version);
            let live = driver.cluster.collection(item.resource).and_then(|it| it.get(&item.key()));
            if let Some(live) = live.filter(|_| keeps_replicas(tested))
                && let Some(replicas) = live.to_value().at("spec").at("replicas").as_int()
            {
                *value.entry_path(&["spec", "replicas"]) = replicas.into();
            }
            steps.push((method(&tested.input, item), value));
        } else if recreated(tested).is_some_and(|it| it.id() == item.id()) {
            steps.push((method(&tested.input, item), assumptions.annotate(&tested.input, item)));
        }
    }
    let flags = tested.input.apply_flags();
    let mut commands = Vec::new();
    for (number, (method, value)) in (1..).zip(steps) {
        let name = format!("stress-release-{number}.yaml");
        commands.push(match method {
            Method::Apply => format!("kubectl apply -f {name}{flags}"),
            Method::Replace => format!("kubectl replace -f {name}{flags}"),
            Method::Recreate(_) => format!("kubectl replace --force -f {name}{flags}"),
            Method::Delete(_) => format!("kubectl delete -f {name}"),
        });
        driver.execute(Command::Write { name, text: to_yaml(&value) });
    }
    driver.type_line(commands.join("; "));
}

/// Gives a pod template its next version, with a new image for the container at `server`.
fn renew(template: &mut Value, server: usize, version: Version) {
    let annotations = template.entry_path(&["metadata", "annotations"]);
    let build = match version {
        Version::Working(number) => {
            *annotations.entry(RELEASE) = number.to_string().into();
            number
        }
        Version::Broken => {
            let status = "orrery.sim/status";
            *annotations.entry(RELEASE) = BROKEN.into();
            *annotations.entry(status) = "500".into();
            let own = annotations.make_map().iter_mut().filter(|(key, _)| key.starts_with(status));
            own.for_each(|(_, value)| *value = "500".into());
            0
        }
    };
    // The tag and a given digest stay, because they choose the image's profile.
    if let Some(container) =
        template.entry_path(&["spec", "containers"]).make_list().get_mut(server)
        && !container.at("image").text().contains('@')
        && container.at("imagePullPolicy").text() != "Never"
    {
        let image = container.at("image").text();
        let has_tag = Reference::name_and_tag(image).1.is_some();
        let tag = if has_tag { "" } else { ":latest" };
        *container.entry("image") = format!("{image}{tag}@sha256:{build:064x}").into();
    }
}
