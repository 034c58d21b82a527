//! Containers as the clients of a runtime list them: those of pods, and those that a person has
//! made past Kubernetes, of which the kubelet and `crictl` know nothing.
//!
//! Each of the latter is a file of the machine. Departure: they are listed, stopped and removed,
//! but no program runs in them.

use super::{Deed, Look, ctr, processes};
use crate::api::types::Uid;
use crate::api::{Str, quote};
use crate::kubelet::Seen;
use crate::kubelet::cri::{Engine, Reference, digest_text, resolve};
use crate::machines::manifest;
use crate::sim::{Fingerprint, Time};

const FOLDER: &str = "/var/lib/containerd/containers";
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
}

/// The containers that people have made.
pub fn all(look: &Look<'_>) -> Vec<Listed> {
    let read = |(_, text, _): (Str, Str, Time)| {
        let mut lines = text.lines().map(str::to_owned);
        let [namespace, id, name, image, command, since, ended] =
            [(); 7].map(|()| lines.next().unwrap_or_default());
        let time = |text: String| text.parse().ok().map(|it| Time::from_micros(it).min(look.now));
        let (since, ended) = (time(since)?, time(ended).map(|at| (0, at)));
        Some(Listed { namespace, id, name, image, command, since, ended, pod: None })
    };
    manifest::texts(FOLDER, look.files).into_iter().filter_map(read).collect()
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
    namespace: &str,
    name: &str,
    image: &str,
    command: &[&str],
    look: &Look<'_>,
) -> Result<Listed, String> {
    if with_pods(namespace, look).iter().any(|it| it.name == name) {
        return Err(format!("the container name {} is already in use", quote(name)));
    }
    let id = digest_text(Fingerprint::of_str(name) ^ look.now.as_micros());
    let id = super::crictl::digest(&id).to_owned();
    let program = image.rsplit('/').next().and_then(|it| it.split(':').next()).unwrap_or_default();
    Ok(Listed {
        namespace: namespace.to_owned(),
        name: if name.is_empty() { format!("{program}-{id:.5}") } else { name.to_owned() },
        id,
        image: find(image)?.0.into(),
        command: if command.is_empty() {
            program.to_owned()
        } else {
            command.join(" ").replace('\n', " ")
        },
        since: look.now,
        ..Listed::default()
    })
}

impl Listed {
    fn file(&self) -> String {
        format!("{FOLDER}/{:016x}", Fingerprint::of_str(&format!("{} {}", self.namespace, self.id)))
    }

    /// Has the machine keep it as it is.
    pub fn kept(&self) -> Deed {
        let Self { namespace, id, name, image, command, since, ended, .. } = self;
        let (since, ended) = (
            since.as_micros(),
            ended.map(|(_, at)| at.as_micros().to_string()).unwrap_or_default(),
        );
        Deed::Write(
            self.file(),
            format!("{namespace}\n{id}\n{name}\n{image}\n{command}\n{since}\n{ended}\n").into(),
        )
    }

    /// Ends it.
    pub fn stopped(self, look: &Look<'_>) -> Deed {
        match self.pod {
            Some((pod, name)) => Deed::StopContainer(pod, name),
            None => Self { ended: self.ended.or(Some((0, look.now))), ..self }.kept(),
        }
    }

    /// Removes it. What the kubelet has made only ends, for the kubelet removes that itself.
    pub fn removed(self, is_forced: bool) -> Result<Deed, String> {
        match self.pod {
            _ if self.ended.is_none() && !is_forced => {
                Err(format!("cannot remove container {}: container is running", quote(&self.name)))
            }
            Some((pod, name)) if self.ended.is_none() => Ok(Deed::StopContainer(pod, name)),
            _ => Ok(Deed::Remove(self.file())),
        }
    }
}
