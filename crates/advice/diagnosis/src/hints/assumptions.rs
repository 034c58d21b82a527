//! Hints for what looks like success, but rests on an ignored field or an assumed program.
//!
//! `kubectl get` is typed all the time, so it gets a hint only for a success at the end of a pod.
//! `describe` and `wait` also get those for init containers, probes and ignored fields.

use orrery_api::types::{Container, Pod};
use orrery_api::{Object, Resource};
use orrery_finding_texts::hints as texts;
use orrery_images::behavior::Behavior;
use orrery_images::{Decline, ResolvedImage, is_sidecar};
use orrery_lang::Message;
use orrery_terminal::results::{Effect, Read};
use orrery_terminal::{Run, RunState};

use super::{HintKind, RunHint};
use crate::{Context, assumed_probes, unsimulated};

/// Maximum number of written objects that are examined.
const WRITES_MAX: usize = 200;
/// Maximum number of read objects that are examined, each of which may replay a container.
const READS_MAX: usize = 10;
/// The commands, besides those that create an object, in which the user states its fields.
const EDITORS: [&str; 4] = ["apply", "edit", "patch", "replace"];

pub(super) fn hints(ctx: Context<'_>, run: &Run) -> Vec<RunHint> {
    let results = &run.results;
    let writes = results.writes().iter().take(WRITES_MAX);
    let stated = writes.filter(|it| it.effect == Effect::Created || EDITORS.contains(&it.command));
    let objects = stated.filter_map(|write| write.object.as_ref());
    let ignored = objects.flat_map(|it| [ignored_fields(ctx, it), image_volume(it)]).flatten();
    let reads =
        results.reads().iter().filter(|it| it.command != "get" || has_succeeded(&it.object));
    let explain = |read: &Read| match read.is_shown() {
        true => of_read(ctx, read),
        false => Vec::from_iter(of_container(read, run)),
    };
    let shown = reads.take(READS_MAX).flat_map(explain);
    ignored.chain(shown).map(|text| RunHint::plain(HintKind::Assumption, &text)).collect()
}

fn kind_of(object: &Object) -> &'static str {
    object.resource().info().kind
}

fn ignored_fields(ctx: Context<'_>, object: &Object) -> Option<Message> {
    let options = unsimulated::options(ctx, object);
    let fields: Vec<&str> = options.iter().map(|(_, option)| option.as_str()).collect();
    let text = || texts::ignored_fields(&fields.join(", "), kind_of(object), object.name());
    (!fields.is_empty()).then(text)
}

fn image_volume(object: &Object) -> Option<Message> {
    let mut volumes = object.get::<Pod>()?.spec.volumes.iter();
    let image = volumes.find_map(|it| it.at("image").at("reference").as_str())?;
    Some(texts::image_volume(image))
}

fn has_succeeded(object: &Object) -> bool {
    match object.get::<Pod>() {
        Some(pod) => pod.status.phase == "Succeeded",
        None if object.resource() == Resource::JOBS => {
            object.part("status").at("succeeded").as_int().is_some_and(|count| count > 0)
        }
        None => false,
    }
}

fn of_read(ctx: Context<'_>, Read { command, object }: &Read) -> Vec<Message> {
    let is_thorough = *command != "get";
    let owner = ctx.top_owner(object);
    let mut found = Vec::new();
    if owner.namespace() == "kube-system" {
        return found;
    }
    found.extend(is_thorough.then(|| ignored_fields(ctx, owner)).flatten());
    let Some(sample) = sample_pod(ctx, object) else { return found };
    let Some(pod) = sample.get::<Pod>() else { return found };
    let ordinary = pod.spec.init_containers.iter().filter(|it| !is_sidecar(it));
    let is_initialized = pod.is_ready() || has_succeeded(sample);
    let inits = ordinary.filter(|_| is_initialized);
    let finished = pod.spec.containers.iter().filter(|_| has_succeeded(sample));
    found.extend(inits.chain(finished).filter_map(|it| assumed_success(ctx, sample, it)));
    if pod.is_ready() {
        let images = assumed_probes::images_of(ctx.cluster, sample);
        let text = |image: &String| texts::assumed_readiness(kind_of(owner), owner.name(), image);
        found.extend(images.iter().map(text));
    }
    found
}

/// Names what a container lacks: part of a component's log, or an unknown image's files.
fn of_container(Read { command, object }: &Read, run: &Run) -> Option<Message> {
    let pod = object.get::<Pod>()?;
    if *command == "logs" {
        let is_component = object.meta().label("tier") == Some("control-plane");
        return is_component.then(|| texts::PARTIAL_LOG.into());
    }
    let [container] = &pod.spec.containers[..] else { return None };
    let has_failed = matches!(run.state, RunState::Exited(1..)) && pod.status.phase == "Running";
    let is_unknown = ResolvedImage::of(container).base().is_none();
    (has_failed && is_unknown).then(|| texts::unknown_files(&container.image))
}

/// Returns a pod that an object's good status rests on: itself, or one that it controls.
fn sample_pod<'a>(ctx: Context<'a>, object: &'a Object) -> Option<&'a Object> {
    let is_ready = |it: &&Object| it.get::<Pod>().is_some_and(Pod::is_ready);
    let pods = |owner: &'a Object| ctx.owned(Resource::PODS, owner);
    match object.resource() {
        Resource::PODS => Some(object),
        Resource::JOBS => pods(object).find(|it| has_succeeded(it) && has_succeeded(object)),
        Resource::DEPLOYMENTS => {
            ctx.owned(Resource::REPLICASETS, object).flat_map(pods).find(is_ready)
        }
        Resource::DAEMONSETS | Resource::REPLICASETS | Resource::STATEFULSETS => {
            pods(object).find(is_ready)
        }
        _ => None,
    }
}

/// Explains the exit code 0 of a container, if its program was not simulated to its end.
fn assumed_success(ctx: Context<'_>, object: &Object, container: &Container) -> Option<Message> {
    let cluster = ctx.cluster;
    let pod = object.get::<Pod>()?;
    let behavior = Behavior::of(container, &pod.spec, object.meta(), cluster.profiles());
    let kubelet = ctx.kubelet_of(pod)?;
    let runs = kubelet.containers_called("");
    let own = runs.filter(|(pod, run)| pod.uid() == object.uid() && run.name == container.name);
    let (_, run) = own.max_by_key(|(_, run)| run.attempt)?;
    let lines = kubelet.lines_of(object.uid(), run, cluster.now());
    let decline = lines.iter().find_map(|line| line.decline)?;
    let owner = ctx.top_owner(object);
    let kind = kind_of(owner);
    let name = owner.name();
    Some(match decline {
        Decline::Request => texts::skipped_step_succeeds(&container.name, kind, name),
        _ if behavior.overrides().exit().is_some() => return None,
        _ if behavior.is_assumed() => {
            texts::unknown_program_succeeds(&container.name, kind, name, &container.image)
        }
        _ => texts::program_succeeds(&container.name, kind, name),
    })
}
