//! Containers as the clients of a runtime list them: those of pods, and those that a person has
//! made past Kubernetes, of which the kubelet and `crictl` know nothing.

use super::{Deed, Look, Outcome, ctr, processes};
use crate::containers::Foreign;
use orrery_api::types::Uid;
use orrery_api::{Str, quote};
use orrery_kubelet::Seen;
use orrery_kubelet::cri::{Engine, Reference, digest_text, resolve};
use orrery_sim::{Duration, Fingerprint, Time};

/// How many containers people may make on one machine.
const MADE_MAX: usize = 50;
/// How long somebody waits for a program, and how long one may take to stop.
pub const PATIENCE: Duration = Duration::from_secs(10);
const PAUSE: &str = "registry.k8s.io/pause:3.10.2";

/// A container.
#[derive(Clone, Debug, Default)]
pub struct Listed {
    /// Its namespace in containerd.
    pub namespace: String,
    pub id: String,
    pub name: String,
    pub image: String,
    pub command: String,
    pub since: Time,
    /// Its exit code and when it ended, if it has.
    pub ended: Option<(i32, Time)>,
    /// Its pod and its name there, if the kubelet has made it.
    pub pod: Option<(Uid, Str)>,
    /// The container itself, if a person has made it.
    pub own: Option<Foreign>,
}

/// The containers that people have made.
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

/// All containers of a namespace.
pub fn with_pods(namespace: &str, look: &Look<'_>) -> Vec<Listed> {
    let kubelet = look.kubelet.filter(|_| namespace == ctr::namespace_of_pods(look));
    let pods =
        kubelet.into_iter().flat_map(|kubelet| kubelet.seen()).flat_map(|seen| of_pod(&seen, look));
    pods.chain(all(look).into_iter().filter(|it| it.namespace == namespace)).collect()
}

/// The pause container of a pod, and its others.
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

/// The container of this name, or whose identity begins so.
pub fn called(namespace: &str, word: &str, look: &Look<'_>) -> Result<Listed, String> {
    let found = with_pods(namespace, look)
        .into_iter()
        .find(|it| it.name == word || it.id.starts_with(word));
    found.ok_or_else(|| format!("No such container: {word}"))
}

/// The whole name and the digest of an image, or why its registry does not have it.
pub fn find(image: &str) -> Result<(Str, String), String> {
    let reference = Reference::parse(image)?;
    let found = resolve(&reference).map_err(|error| error.0.to_string())?;
    let digest = digest_text(found.digest);
    Ok((reference.full().into(), format!("sha256:{}", super::crictl::digest(&digest))))
}

/// A container that begins now. Without a name it is called after its identity.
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

/// Somebody stays with a new container until it ends, and then has it removed if `is_removed`.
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
    /// Ends it, by force after `grace`.
    pub fn stop(self, grace: Duration, look: &Look<'_>, outcome: &mut Outcome) {
        outcome.deeds.extend(self.pod.map(|(pod, name)| Deed::StopContainer(pod, name)));
        if let Some(mut own) = self.own {
            outcome.takes = outcome.takes.max(own.stop(look.now, grace));
            outcome.deeds.push(Deed::Keep(own));
        }
    }

    /// Removes it. What the kubelet has made only ends, for the kubelet removes that itself.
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
