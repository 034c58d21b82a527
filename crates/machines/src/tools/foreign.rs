//! Container operations shared by `ctr`, `nerdctl` and `docker`. They cover pod containers, and
//! unmanaged containers, which the kubelet and `crictl` do not see.

use super::{Deed, Look, Outcome, ctr, processes};
use crate::containers::Foreign;
use orrery_api::types::Uid;
use orrery_api::{Str, quote};
use orrery_kubelet::Seen;
use orrery_kubelet::cri::{Engine, Reference, digest_text, resolve};
use orrery_sim::{Duration, Fingerprint, Time};

/// Maximum number of unmanaged containers per machine.
const MADE_MAX: usize = 50;
/// The time limit for attached runs and exec, and the grace period for stop.
pub const PATIENCE: Duration = Duration::from_secs(10);
const PAUSE: &str = "registry.k8s.io/pause:3.10.2";

/// A container as runtime clients list it.
#[derive(Clone, Debug, Default)]
pub struct Listed {
    /// The containerd namespace.
    pub namespace: String,
    pub id: String,
    pub name: String,
    pub image: String,
    pub command: String,
    pub since: Time,
    /// The exit code and exit time; `None` if it has not exited.
    pub ended: Option<(i32, Time)>,
    /// The pod UID and container name, if the kubelet created it.
    pub pod: Option<(Uid, Str)>,
    /// The container's state, if it was created outside Kubernetes.
    pub own: Option<Foreign>,
}

/// Lists the unmanaged containers of all namespaces.
pub fn all(look: &Look<'_>) -> Vec<Listed> {
    let listed = |it: &Foreign| Listed {
        namespace: it.namespace.clone(),
        id: it.id.clone(),
        name: it.name.to_string(),
        image: it.image.to_string(),
        command: it.words.join(" ").replace('\n', " "),
        since: it.since,
        ended: it.ended,
        pod: None,
        own: Some(it.clone()),
    };
    look.containers.iter().map(listed).collect()
}

/// Lists the pod containers and unmanaged containers of a namespace.
pub fn with_pods(namespace: &str, look: &Look<'_>) -> Vec<Listed> {
    let kubelet = look.kubelet.filter(|_| namespace == ctr::namespace_of_pods(look));
    let pods =
        kubelet.into_iter().flat_map(|kubelet| kubelet.seen()).flat_map(|seen| of_pod(&seen, look));
    pods.chain(all(look).into_iter().filter(|it| it.namespace == namespace)).collect()
}

/// Lists a pod's pause container and its other containers.
fn of_pod(seen: &Seen<'_>, look: &Look<'_>) -> Vec<Listed> {
    let (namespace, pod) = (seen.key().namespace(), seen.key().name());
    let name = |container: &str, attempt: u32| match look.about.runtime {
        Engine::Docker => format!("k8s_{container}_{pod}_{namespace}_{}_{attempt}", seen.uid()),
        _ => format!("k8s://{namespace}/{pod}/{container}").trim_end_matches("/POD").to_owned(),
    };
    let pause = seen.sandbox().map(|sandbox| Listed {
        id: sandbox.id.to_string(),
        name: name("POD", sandbox.attempt),
        image: PAUSE.to_owned(),
        command: "/pause".to_owned(),
        since: seen.since(),
        ended: (!sandbox.ready).then(|| (0, seen.since())),
        pod: Some((seen.uid(), Str::default())),
        ..Listed::default()
    });
    let others = seen.containers().map(|run| Listed {
        id: run.id.to_string(),
        name: name(&run.name, run.attempt),
        image: run.image.name.to_string(),
        command: processes::command(seen, run),
        since: run.times().map_or(seen.since(), |(started, _)| started),
        ended: run.exited().map(|ending| (ending.code, ending.at)),
        pod: Some((seen.uid(), run.name.clone())),
        ..Listed::default()
    });
    pause.into_iter().chain(others).collect()
}

/// Finds a container by name or ID prefix.
pub fn called(namespace: &str, word: &str, look: &Look<'_>) -> Result<Listed, String> {
    let found = with_pods(namespace, look)
        .into_iter()
        .find(|it| it.name == word || it.id.starts_with(word));
    found.ok_or_else(|| format!("No such container: {word}"))
}

/// Returns an image's fully qualified name and digest, or the registry's error.
pub fn find(image: &str) -> Result<(Str, String), String> {
    let reference = Reference::parse(image)?;
    let found = resolve(&reference).map_err(|error| error.0.to_string())?;
    let digest = digest_text(found.digest);
    Ok((reference.full().into(), format!("sha256:{}", super::crictl::digest(&digest))))
}

/// Creates and starts a container. An empty name is derived from the image and the ID.
pub fn new(
    (namespace, name): (&str, &str),
    (image, args): (&str, &[&str]),
    variables: &[&str],
    look: &Look<'_>,
) -> Result<Foreign, String> {
    if with_pods(namespace, look).iter().any(|it| it.name == name) {
        return Err(format!("the container name {} is already in use", quote(name)));
    }
    if look.containers.len() >= MADE_MAX {
        return Err(format!("no more than {MADE_MAX} containers are simulated here; remove some"));
    }
    let id = digest_text(Fingerprint::of_str(name) ^ look.now.as_micros());
    let id = super::crictl::digest(&id);
    let program = image.rsplit('/').next().and_then(|it| it.split(':').next()).unwrap_or_default();
    let name = if name.is_empty() { format!("{program}-{id:.5}") } else { name.to_owned() };
    Foreign::start((namespace, id, &name), (find(image)?.0, args), variables, look.now)
}

/// Waits for a new container to exit, for at most `TIMEOUT`, and removes it on exit if
/// `auto_remove`.
pub fn attend(mut new: Foreign, is_removed: bool, look: &Look<'_>) -> Outcome {
    new.advance(look.now + PATIENCE);
    let mut outcome = Outcome::said(new.log());
    let (code, until) = new.ended.unwrap_or((0, look.now + PATIENCE));
    (outcome.code, outcome.takes) = (code, until.since(look.now));
    if new.ended.is_none() {
        let note = "the container goes on in the background: staying attached is not simulated\n";
        outcome.said.push((orrery_programs::Stream::Err, note.to_owned()));
    }
    outcome.deeds.extend((new.ended.is_none() || !is_removed).then_some(Deed::Keep(new)));
    outcome
}

impl Listed {
    /// Stops the container, killing it after `grace`.
    pub fn stop(self, grace: Duration, look: &Look<'_>, outcome: &mut Outcome) {
        outcome.deeds.extend(self.pod.map(|(pod, name)| Deed::StopContainer(pod, name)));
        if let Some(mut own) = self.own {
            outcome.takes = outcome.takes.max(own.stop(look.now, grace));
            outcome.deeds.push(Deed::Keep(own));
        }
    }

    /// Returns the effect that removes the container. A pod container is only stopped, because the
    /// kubelet removes it.
    pub fn removed(self, is_forced: bool) -> Result<Deed, String> {
        match self.pod {
            _ if self.ended.is_none() && !is_forced => {
                Err(format!("cannot remove container {}: container is running", quote(&self.name)))
            }
            Some((pod, name)) if self.ended.is_none() => Ok(Deed::StopContainer(pod, name)),
            _ => Ok(Deed::Discard(self.namespace, self.id)),
        }
    }
}
