//! Container operations shared by `ctr`, `nerdctl` and `docker`. They cover pod containers, and
//! unmanaged containers, which the kubelet and `crictl` do not see.
//!
//! Departure: `run` without `-d`, and `exec`, wait for at most ten seconds and read no input.

use super::{Effect, MachineContext, ToolResult, ctr, processes};
use crate::containers::UnmanagedContainer;
use orrery_api::types::Uid;
use orrery_api::{Str, quote};
use orrery_kubelet::Seen;
use orrery_kubelet::cri::{Engine, Reference, digest_text, resolve};
use orrery_sim::{Duration, Fingerprint, Printout, Time, declined};

/// Maximum number of unmanaged containers per machine.
const UNMANAGED_MAX: usize = 50;
/// The time limit for attached runs and exec, and the grace period for stop.
pub(super) const TIMEOUT: Duration = Duration::from_secs(10);
const PAUSE: &str = "registry.k8s.io/pause:3.10.2";

/// A container as runtime clients list it.
#[derive(Clone, Debug, Default)]
pub(super) struct ContainerSummary {
    /// The containerd namespace.
    pub namespace: String,
    pub id: String,
    pub name: String,
    pub image: String,
    pub command: String,
    pub started_at: Time,
    /// The exit code and exit time; `None` if it has not exited.
    pub ended: Option<(i32, Time)>,
    /// The pod UID and container name, if the kubelet created it.
    pub pod: Option<(Uid, Str)>,
    /// The container's state, if it was created outside Kubernetes.
    pub unmanaged: Option<UnmanagedContainer>,
}

/// Lists the unmanaged containers of all namespaces.
pub(super) fn list_unmanaged(ctx: &MachineContext<'_>) -> Vec<ContainerSummary> {
    let summarize = |it: &UnmanagedContainer| ContainerSummary {
        namespace: it.namespace.clone(),
        id: it.id.clone(),
        name: it.name.to_string(),
        image: it.image.to_string(),
        command: it.argv.join(" ").replace('\n', " "),
        started_at: it.started_at,
        ended: it.ended,
        pod: None,
        unmanaged: Some(it.clone()),
    };
    ctx.containers.iter().map(summarize).collect()
}

/// Lists the pod containers and unmanaged containers of a namespace.
pub(super) fn list_in_namespace(
    namespace: &str,
    ctx: &MachineContext<'_>,
) -> Vec<ContainerSummary> {
    let kubelet = ctx.kubelet.filter(|_| namespace == ctr::namespace_of_pods(ctx));
    let pods = kubelet
        .into_iter()
        .flat_map(|kubelet| kubelet.seen())
        .flat_map(|record| list_for_pod(&record, ctx));
    pods.chain(list_unmanaged(ctx).into_iter().filter(|it| it.namespace == namespace)).collect()
}

/// Lists a pod's pause container and its other containers.
fn list_for_pod(record: &Seen<'_>, ctx: &MachineContext<'_>) -> Vec<ContainerSummary> {
    let namespace = record.key().namespace();
    let pod = record.key().name();
    let name = |container: &str, attempt: u32| match ctx.info.runtime {
        Engine::Docker => format!("k8s_{container}_{pod}_{namespace}_{}_{attempt}", record.uid()),
        _ => format!("k8s://{namespace}/{pod}/{container}").trim_end_matches("/POD").to_owned(),
    };
    let pause = record.sandbox().map(|sandbox| ContainerSummary {
        id: sandbox.id.to_string(),
        name: name("POD", sandbox.attempt),
        image: PAUSE.to_owned(),
        command: "/pause".to_owned(),
        started_at: record.since(),
        ended: (!sandbox.ready).then(|| (0, record.since())),
        pod: Some((record.uid(), Str::default())),
        ..ContainerSummary::default()
    });
    let others = record.containers().map(|run| ContainerSummary {
        id: run.id.to_string(),
        name: name(&run.name, run.attempt),
        image: run.image.name.to_string(),
        command: processes::command(record, run),
        started_at: run.times().map_or(record.since(), |(started, _)| started),
        ended: run.exited().map(|exit| (exit.code, exit.at)),
        pod: Some((record.uid(), run.name.clone())),
        ..ContainerSummary::default()
    });
    pause.into_iter().chain(others).collect()
}

/// Finds a container by name or ID prefix.
pub(super) fn find_container(
    namespace: &str,
    name_or_id: &str,
    ctx: &MachineContext<'_>,
) -> Result<ContainerSummary, String> {
    let found = list_in_namespace(namespace, ctx)
        .into_iter()
        .find(|it| it.name == name_or_id || it.id.starts_with(name_or_id));
    found.ok_or_else(|| format!("No such container: {name_or_id}"))
}

/// Returns an image's fully qualified name and digest, or the registry's error.
pub(super) fn resolve_image(image: &str) -> Result<(Str, String), String> {
    let reference = Reference::parse(image)?;
    let found = resolve(&reference).map_err(|error| error.0.to_string())?;
    let pinned = reference.digest.as_deref().map(str::to_owned);
    Ok((reference.full().into(), pinned.unwrap_or_else(|| digest_text(found.digest))))
}

/// Creates and starts a container. An empty name is derived from the image and the ID.
pub(super) fn create(
    (namespace, name): (&str, &str),
    (image, args): (&str, &[&str]),
    variables: &[&str],
    ctx: &MachineContext<'_>,
) -> Result<UnmanagedContainer, Printout> {
    if list_in_namespace(namespace, ctx).iter().any(|it| it.name == name) {
        return Err(format!("the container name {} is already in use", quote(name)).into());
    }
    if ctx.containers.len() >= UNMANAGED_MAX {
        return Err(declined!(
            "no more than {UNMANAGED_MAX} containers are simulated here; remove some"
        ));
    }
    let id = digest_text(Fingerprint::of_str(name) ^ ctx.now.as_micros());
    let id = super::crictl::digest(&id);
    let (program, _) = Reference::name_and_tag(image);
    let name = if name.is_empty() { format!("{program}-{id:.5}") } else { name.to_owned() };
    Ok(UnmanagedContainer::start(
        (namespace, id, &name),
        (resolve_image(image)?.0, args),
        variables,
        ctx.now,
    )?)
}

/// Waits for a new container to exit, for at most `TIMEOUT`, and removes it on exit if
/// `auto_remove`.
pub(super) fn run_attached(
    mut container: UnmanagedContainer,
    auto_remove: bool,
    ctx: &MachineContext<'_>,
) -> ToolResult {
    container.advance(ctx.now + TIMEOUT);
    let mut result = ToolResult::stdout(container.log());
    let (code, until) = container.ended.unwrap_or((0, ctx.now + TIMEOUT));
    (result.code, result.duration) = (code, until.since(ctx.now));
    if container.ended.is_none() {
        let note = declined!(
            "the container goes on in the background: staying attached is not simulated\n"
        );
        result.output.push((orrery_userland::Stream::Err, note.to_owned()));
    }
    result.effects.extend(
        (container.ended.is_none() || !auto_remove).then_some(Effect::SaveContainer(container)),
    );
    result
}

impl ContainerSummary {
    /// Stops the container, killing it after `grace`.
    pub(super) fn stop(self, grace: Duration, ctx: &MachineContext<'_>, result: &mut ToolResult) {
        result.effects.extend(self.pod.map(|(pod, name)| Effect::StopContainer(pod, name)));
        if let Some(mut container) = self.unmanaged {
            result.duration = result.duration.max(container.stop(ctx.now, grace));
            result.effects.push(Effect::SaveContainer(container));
        }
    }

    /// Returns the effect that removes the container. A pod container is only stopped, because the
    /// kubelet removes it.
    pub(super) fn remove(self, is_forced: bool) -> Result<Effect, String> {
        match self.pod {
            _ if self.ended.is_none() && !is_forced => {
                Err(format!("cannot remove container {}: container is running", quote(&self.name)))
            }
            Some((pod, name)) if self.ended.is_none() => Ok(Effect::StopContainer(pod, name)),
            _ => Ok(Effect::RemoveContainer(self.namespace, self.id)),
        }
    }
}
