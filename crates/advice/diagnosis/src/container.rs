//! Diagnosis of a pod's containers: images, configuration, exits and restarts.

use orrery_api::types::{Container, ContainerStateTerminated, ContainerStatus, Pod};
use orrery_api::{Codec, Object, Resource, Timestamp, Value};
use orrery_images::behavior::{Behavior, Origin};
use orrery_images::overrides;
use orrery_kubelet::cri::{PullFailure, Reference};
use orrery_kubelet::failure::{Cause, Failure, StartFailure};
use orrery_lang::Texts;

use super::exit::{self, LastWords};

use super::{
    Context, Diagnosis, FileEdit, ObjectRef, Remedy, Topic, crash, local_image, missing_images,
    probe, references, service, shell, texts,
};

/// Seconds that a restarted container must outlive its previous run to count as recovered.
const RECOVERY_SECONDS: i64 = 20;
/// Seconds after which a running init container is worth reporting.
const INIT_SECONDS: i64 = 15;

/// A container with its pod and its status.
#[derive(Clone, Copy)]
pub(crate) struct PodContainer<'a> {
    pub object: &'a Object,
    pub pod: &'a Pod,
    pub spec: &'a Container,
    pub status: &'a ContainerStatus,
    /// Whether it is an init container that must exit before the next one starts.
    pub is_init: bool,
}

impl PodContainer<'_> {
    /// Returns "Container" or "Init container", to begin a sentence with.
    pub(crate) fn noun(self, ctx: Context<'_>) -> &'static str {
        (if self.is_init { texts::INIT_CONTAINER } else { texts::CONTAINER })[ctx.lang]
    }

    /// Returns the field of the pod's spec that lists it.
    pub(crate) fn list(self) -> &'static str {
        let is_regular = self.pod.spec.containers.iter().any(|it| it.name == self.spec.name);
        if is_regular { "containers" } else { "initContainers" }
    }

    /// Returns what its kubelet knows of its failures, newest first.
    pub(crate) fn failures<'c>(
        self,
        ctx: Context<'c>,
    ) -> impl Iterator<Item = &'c Failure> + use<'c> {
        let name = self.spec.name.clone();
        ctx.failures(self.object).filter(move |it| it.container == name)
    }

    pub(crate) fn behavior(self, ctx: Context<'_>) -> Behavior {
        Behavior::of(self.spec, &self.pod.spec, self.object.meta(), ctx.cluster.profiles())
    }
}

/// Begins the fix with the annotation or the profile's line that sets a key starting with `key`,
/// for `container` or else for any container of the pod.
pub(crate) fn with_override(
    ctx: Context<'_>,
    pod: &Object,
    container: Option<&str>,
    key: &str,
    found: Diagnosis,
) -> Diagnosis {
    let applies = |name: &str| {
        let rest = name.strip_prefix(overrides::PREFIX)?.strip_prefix(key)?;
        Some(rest.split_once('.').zip(container).is_none_or(|((_, named), own)| named == own))
    };
    let mut annotations = pod.meta().annotations.iter();
    let annotation = annotations.find(|(name, _)| applies(name) == Some(true));
    let note =
        annotation.map(|(name, value)| ctx.format(texts::overridden(&format!("{name}={value}"))));
    let Some(note) = note.or_else(|| profile_note(ctx, pod, container, key)) else { return found };
    Diagnosis { fix: format!("{note} {}", found.fix).trim_end().to_owned(), ..found }
}

fn profile_note(
    ctx: Context<'_>,
    pod: &Object,
    container: Option<&str>,
    key: &str,
) -> Option<String> {
    let spec = &pod.get::<Pod>()?.spec;
    let all = spec.containers.iter().chain(spec.init_containers.iter());
    let named = all.filter(|it| container.is_none_or(|name| it.name == name));
    let facts =
        named.flat_map(|it| Behavior::of(it, spec, pod.meta(), ctx.cluster.profiles()).facts());
    facts.filter(|fact| fact.key.starts_with(key)).find_map(|fact| {
        let Origin::Profile { file, line } = fact.origin else { return None };
        let setting = format!("{}: {}", fact.key, fact.value);
        Some(ctx.format(texts::set_by_profile(&format!("{file}:{line}"), &setting)))
    })
}

/// Returns the fault of the first container that has one.
pub(crate) fn diagnose(ctx: Context<'_>, object: &Object, pod: &Pod) -> Option<Diagnosis> {
    let init = pod.spec.init_containers.iter().map(|it| (it, it.restart_policy.is_none()));
    let all = init.chain(pod.spec.containers.iter().map(|it| (it, false)));
    let init = &pod.status.init_container_statuses;
    let regular = &pod.status.container_statuses;
    let found = all.filter_map(|(spec, is_init)| {
        let status = init.iter().chain(regular.iter()).find(|it| it.name == spec.name)?;
        of_container(ctx, PodContainer { object, pod, spec, status, is_init })
    });
    found.min_by_key(|found| !found.is_fault())
}

fn of_container(ctx: Context<'_>, it: PodContainer<'_>) -> Option<Diagnosis> {
    let state = &it.status.state;
    let last = it.status.last_state.terminated.as_ref();
    if let Some(ended) = &state.terminated {
        let is_done =
            ended.exit_code == 0 && (it.is_init || it.pod.spec.restart_policy != "Always");
        return (!is_done && !was_replaced(ctx, it, ended)).then(|| exit(ctx, it, ended));
    }
    if let Some(waiting) = &state.waiting {
        return match waiting.reason.as_str() {
            "" | "ContainerCreating" | "PodInitializing" => None,
            "CrashLoopBackOff" => last.map(|ended| exit(ctx, it, ended)),
            reason => Some(not_started(ctx, it, reason, &waiting.message)),
        };
    }
    let uptime = ctx.seconds_since(state.running.as_ref()?.started_at);
    // A crash loop passes through Running, which must not count as a recovery.
    let is_recent = |ended: &&ContainerStateTerminated| {
        let lasted = ctx.seconds_since(ended.started_at) - ctx.seconds_since(ended.finished_at);
        ended.reason != "Unknown" && uptime < lasted.min(600) + RECOVERY_SECONDS
    };
    if let Some(ended) = last.filter(is_recent).filter(|ended| !was_replaced(ctx, it, ended)) {
        return Some(exit(ctx, it, ended));
    }
    if it.is_init {
        return (uptime >= INIT_SECONDS).then(|| {
            let evidence = LastWords::of(ctx, it, false).map_or_default(|it| it.evidence(ctx));
            Diagnosis { quotes_log: true, ..init_running(ctx, it).evidence(evidence) }
        });
    }
    probe::failing(ctx, it)
}

/// Diagnoses an init container that runs on, by a Service that its command or environment names.
fn init_running(ctx: Context<'_>, it: PodContainer<'_>) -> Diagnosis {
    const WORDS_MAX: usize = 200;
    let found = ctx.diagnosis(texts::init_running(&it.spec.name));
    let spec = it.spec.dump();
    let command = spec.at("command").items().iter().chain(spec.at("args").items());
    let values = spec.at("env").items().iter().map(|variable| variable.at("value"));
    let lines = command.chain(values).map(Value::text);
    let words = lines.flat_map(|line| line.split(|c: char| !c.is_alphanumeric() && c != '-'));
    for name in words.filter(|word| !word.is_empty()).take(WORDS_MAX) {
        let named = ctx.get(Resource::SERVICES, it.object.namespace(), name);
        let awaited = named.and_then(|named| service::awaited(ctx, named));
        let is_other = |other: &&Object| ctx.top_owner(other) != ctx.top_owner(it.object);
        if let Some(awaited) = awaited.filter(is_other) {
            let label = ctx.format(texts::go_to(awaited.name()));
            let remedy = Some((label, Remedy::Examine(ObjectRef::of(awaited))));
            return found.fix(&ctx.format(texts::init_waits_for(name))).remedy(remedy);
        }
    }
    found
}

/// Returns whether the kubelet ended a container because its image was changed, which is no fault.
fn was_replaced(ctx: Context<'_>, it: PodContainer<'_>, ended: &ContainerStateTerminated) -> bool {
    it.failures(ctx)
        .any(|it| it.cause == Cause::Replaced && Some(Timestamp::at(it.at)) > ended.started_at)
}

/// Diagnoses a container that waits for `reason`.
fn not_started(ctx: Context<'_>, it: PodContainer<'_>, reason: &str, message: &str) -> Diagnosis {
    let noun = it.noun(ctx);
    let name = it.spec.name.as_str();
    let image = it.spec.image.as_str();
    let found = match reason {
        "ErrImagePull" | "ImagePullBackOff" | "ErrImageNeverPull"
            if local_image::is_loaded(ctx, it) =>
        {
            local_image::diagnose(ctx, it)
        }
        "ErrImagePull" | "ImagePullBackOff" => return pull_error(ctx, it, message),
        "InvalidImageName" => ctx.diagnosis(texts::image_name(image)),
        "ErrImageNeverPull" => local_image::offer(ctx, it, texts::image_never(image)),
        "PostStartHookError" => ctx.diagnosis(texts::post_start(noun, name)),
        _ => start_error(ctx, it),
    };
    if found.is_fault() { found.evidence(message) } else { found }
}

fn pull_error(ctx: Context<'_>, it: PodContainer<'_>, message: &str) -> Diagnosis {
    let image = it.spec.image.as_str();
    let Ok(reference) = Reference::parse(image) else {
        return ctx.diagnosis(texts::image_name(image)).evidence(message);
    };
    let last = it.failures(ctx).find_map(|failure| match failure.cause {
        Cause::Pull(cause) => Some((cause, &failure.message)),
        _ => None,
    });
    let replace = |label: Texts, new: String| {
        let owner = ctx.top_owner(it.object);
        let change = shell::word(&format!("{}={new}", it.spec.name));
        let line = shell::kubectl("set image", owner, &change);
        let button =
            ctx.offer(label, FileEdit::Replace { old: image.to_owned(), new }.remedy(line));
        // A Job's template is immutable.
        button.filter(|_| owner.resource() != Resource::JOBS)
    };
    let mut found = match (last.map(|it| it.0), reference.tag.as_deref()) {
        (Some(PullFailure::UnknownRegistry), _) => {
            let stand_in = missing_images::stand_in(image);
            let found = ctx.diagnosis(texts::image_registry(&reference.domain, &stand_in));
            found.remedy(replace(texts::USE_STAND_IN, stand_in))
        }
        (Some(PullFailure::Denied), _) => match missing_images::meant_image(image) {
            Some(meant) => ctx
                .diagnosis(texts::image_typo(image, &meant))
                .remedy(replace(texts::CORRECT_IMAGE, meant)),
            None => local_image::offer(ctx, it, texts::image_denied(image)),
        },
        (Some(PullFailure::NoSuchTag), Some(tag)) => {
            let repository = image.rsplit_once(':').map_or(image, |(repository, _)| repository);
            let repository = if image.ends_with(tag) { repository } else { image };
            let latest = replace(texts::USE_LATEST, format!("{repository}:latest"));
            ctx.diagnosis(texts::image_tag(repository, tag))
                .remedy(latest.filter(|_| tag != "latest"))
        }
        _ => local_image::offer(ctx, it, texts::image_pull(image)),
    };
    found.names.push(image.to_owned());
    // The status has a back-off prefix, which comes and goes with each attempt.
    found.evidence(last.map_or(message.into(), |it| it.1.clone()))
}

fn start_error(ctx: Context<'_>, it: PodContainer<'_>) -> Diagnosis {
    let name = it.spec.name.as_str();
    let image = it.spec.image.as_str();
    let last = it.failures(ctx).find_map(|failure| match &failure.cause {
        Cause::Start(cause) => Some(cause),
        _ => None,
    });
    let insecure = |fault| ctx.diagnosis(fault).about(Topic::Security);
    let fault = match last {
        Some(StartFailure::MissingConfig) => return references::diagnose(ctx, it.object, None),
        Some(StartFailure::NamedUser) => return insecure(texts::named_user(image)),
        Some(StartFailure::RootImage) => return insecure(texts::root_image(image)),
        Some(StartFailure::RootUser) => return insecure(texts::root_user(it.noun(ctx), name)),
        Some(StartFailure::NoExecutable(program)) => texts::no_executable(image, program),
        Some(StartFailure::Other) | None => texts::start_error(it.noun(ctx), name),
    };
    ctx.diagnosis(fault)
}

/// Diagnoses a container by how its last run ended.
fn exit(ctx: Context<'_>, it: PodContainer<'_>, ended: &ContainerStateTerminated) -> Diagnosis {
    let noun = it.noun(ctx);
    let name = it.spec.name.as_str();
    let hook = || ctx.last_event(it.object, &["FailedPostStartHook"]);
    let found = match ended.reason.as_str() {
        "OOMKilled" => {
            let fault = match it.spec.resources.limits.get("memory") {
                Some(limit) => texts::oom_limit(noun, name, &limit.to_string()),
                None => texts::oom_node(noun, name),
            };
            let found = ctx.diagnosis(fault).about(Topic::OutOfMemory);
            match it.behavior(ctx).overrides().sets_memory() {
                true => with_override(ctx, it.object, Some(name), "memory", found),
                false => found.remedy(exit::raise_limit(ctx, it)),
            }
        }
        "StartError" => start_error(ctx, it).evidence(&ended.message),
        "Unknown" | "ContainerStatusUnknown" => ctx.diagnosis(texts::lost(noun, name)),
        _ => match (probe::killed(ctx, it, ended), hook()) {
            (Some(found), _) => found,
            (None, Some(event)) if event.container == name => {
                ctx.diagnosis(texts::post_start(noun, name)).evidence(&event.message)
            }
            _ if crash::is_injected(ctx, it.object) => crash::diagnose(ctx, it.object),
            _ => exit::diagnose(ctx, it, ended.exit_code),
        },
    };
    match it.status.restart_count {
        0 => found,
        count => found.effect(ctx.format(texts::restarts(count))),
    }
}
