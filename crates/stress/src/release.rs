//! A release: the manifests are applied again with a new image, as their tool would apply them.
//!
//! To apply an unchanged object changes nothing, so a release has only the workload, the objects
//! that the tool deletes, and the Jobs whose pods can get the workload's requests.

use super::census::{BROKEN, RELEASE};
use super::draw::Draw;
use super::driver::Driver;
use super::input::Item;
use super::subject::Subject;
use super::words::{Words, both};
use orrery_api::{Key, Resource, Value};
use orrery_cluster::Command;
use orrery_i18n::stress as texts;
use orrery_manifest::to_yaml;
use orrery_scenario::user_file::template_path;

const HELM_POLICY: &str = "helm.sh/hook-delete-policy";
const ARGO_POLICY: &str = "argocd.argoproj.io/hook-delete-policy";
const ARGO_OPTIONS: &str = "argocd.argoproj.io/sync-options";
const KAPP_STRATEGY: &str = "kapp.k14s.io/update-strategy";
/// The most Jobs that a release runs.
const JOBS_MAX: usize = 10;
/// The part of a Job's name that fits in a label beside a suffix.
const JOB_STEM_MAX: usize = 52;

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

fn method(item: &Item) -> Method {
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
    match has(ARGO_OPTIONS, "Replace=true") {
        true if has(ARGO_OPTIONS, "Force=true") => Method::Recreate(ARGO_OPTIONS),
        true => Method::Replace,
        false if has(KAPP_STRATEGY, "always-replace") => Method::Recreate(KAPP_STRATEGY),
        false => Method::Apply,
    }
}

/// Returns the workload or its Service, if a release deletes it and creates it again.
pub(crate) fn recreated(subject: &Subject) -> Option<&Item> {
    let mut items = [subject.workload()].into_iter().chain(subject.service());
    items.find(|it| matches!(method(it), Method::Recreate(_)))
}

/// Returns the hooks that the pods may need, and that are gone after a release.
pub(crate) fn deleted(subject: &Subject) -> impl Iterator<Item = &Item> {
    let is_config = |it: &&Item| matches!(it.kind(), "ConfigMap" | "Secret" | "ServiceAccount");
    subject.members().filter(is_config).filter(|it| matches!(method(it), Method::Delete(_)))
}

/// Names the annotation for which a release deletes an object.
pub(crate) fn evidence(item: &Item) -> Words {
    let (Method::Recreate(key) | Method::Delete(key)) = method(item) else {
        return Words::default();
    };
    both(texts::has_annotation(&item.label(), &format!("{key}: {}", annotation(item, key))))
}

/// Returns whether a release sets fewer replicas than the workload's autoscaler keeps.
pub(crate) fn resets_replicas(subject: &Subject) -> bool {
    let workload = subject.workload();
    let default = (method(workload) == Method::Replace).then_some(1);
    let written = workload.spec().at("replicas").as_int().or(default);
    written.is_some_and(|it| it < subject.input.replicas(workload))
}

/// Returns the Jobs and CronJobs whose pods the workload's Service selects.
pub(crate) fn jobs(subject: &Subject) -> impl Iterator<Item = &Item> {
    let runs = |item: &&Item| {
        matches!(item.resource, Resource::JOBS | Resource::CRONJOBS)
            && item.spec().at("suspend").as_bool() != Some(true)
            && item.hook().is_none_or(|it| it.before_release || it.after_release)
    };
    let is_selected = |job: &&Item| {
        subject.service().is_some_and(|it| {
            it.namespace() == job.namespace() && it.selector().matches(&job.pod_labels())
        })
    };
    subject.input.items.iter().filter(runs).filter(is_selected).take(JOBS_MAX)
}

/// Creates what those Jobs need, and returns a Job of one pod for each.
pub(crate) fn prepare_jobs(subject: &Subject, driver: &mut Driver) -> Vec<Value> {
    let mut once = Vec::new();
    for (number, job) in jobs(subject).enumerate() {
        let spec = job.pod_spec().to_json();
        let is_missing = |item: &&Item| {
            ["", job.namespace()].contains(&item.namespace())
                && !item.has_pods()
                && !item.has_target()
                && spec.contains(&Value::from(item.name()).to_json())
                && subject.members().all(|it| it.id() != item.id())
        };
        let missing = subject.input.items.iter().filter(is_missing);
        let missing: Vec<Value> = missing.map(|it| it.value.clone()).collect();
        // A Job that cannot start gets no requests, here as in a real cluster.
        _ = driver.apply("stress-job-setup.yaml", &missing, subject.input.apply_flags());
        let stem: String = job.name().chars().take(JOB_STEM_MAX).collect();
        let key = Key::new(job.namespace(), &format!("{stem}-run{number}"));
        let template = job.applied().at_path(template_path(job.kind())).clone();
        let spec = Value::map([("template", template)]);
        once.push(Item::new(Resource::JOBS, &key, Value::map([("spec", spec)])).value);
    }
    if !once.is_empty() {
        _ = subject.input.add_placeholders(driver, &once);
    }
    once
}

/// Enters the commands of a release, without waiting for them.
pub(crate) fn begin(
    subject: &Subject,
    driver: &mut Driver,
    draw: &Draw,
    version: Version,
    jobs: &[Value],
) {
    let mut steps: Vec<(Method, Value)> = Vec::new();
    steps.extend(jobs.iter().map(|it| (Method::Apply, it.clone())));
    if version != Version::Broken {
        steps.extend(deleted(subject).map(|it| (method(it), it.value.clone())));
    }
    for item in subject.members() {
        if item.id() == subject.workload().id() {
            let mut value = draw.annotate(&subject.input, item);
            renew(value.entry_path(&["spec", "template"]), subject.server().0, version);
            steps.push((method(item), value));
        } else if recreated(subject).is_some_and(|it| it.id() == item.id()) {
            steps.push((method(item), draw.annotate(&subject.input, item)));
        }
    }
    let flags = subject.input.apply_flags();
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
        let has_tag = image.rsplit('/').next().is_some_and(|it| it.contains(':'));
        let tag = if has_tag { "" } else { ":latest" };
        *container.entry("image") = format!("{image}{tag}@sha256:{build:064x}").into();
    }
}
