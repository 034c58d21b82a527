//! Prediction: derives the behavior of a plain server or `sleep` from the pod spec alone.
//!
//! Invariant: a predicted program behaves as it would in [`crate::PodProcesses`], which takes over
//! once its pod is inspected.

use super::assumed::{self, Expectations};
use super::images::{self, Image, ResolvedImage, base_name};
use super::overrides::Overrides;
use super::profile::Profiles;
use super::shutdown::OnSigterm;
use super::{argv_with, is_sidecar, launch, overrides, proxies, servers};
use orrery_api::types::{Container, ObjectMeta, PodSpec};
use orrery_api::{Str, Value};
use orrery_sim::Duration;
use orrery_userland::shell;

/// The predicted behavior of a container's main process, relative to its start.
#[derive(Clone, PartialEq, Debug)]
pub struct Program {
    /// Time until it accepts connections.
    pub ready_after: Duration,
    /// Time until it exits on its own, and the exit code. `None` if it runs forever.
    pub end: Option<(Duration, i32)>,
    /// Time from SIGTERM to exit, and the exit code. `None` if it has no handler, in which case PID
    /// 1 ignores the signal.
    pub on_term: Option<(Duration, i32)>,
    /// The ports it serves.
    pub serves: Serves,
    /// True if its behavior cannot be predicted and it must run in [`crate::PodProcesses`].
    pub is_inside: bool,
}

/// The ports a program serves.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Serves {
    /// No ports.
    Nothing,
    /// These ports, with only the index page; other paths return 404.
    Pages(&'static [u16]),
    /// These ports, with 200 for every path.
    Ports(&'static [u16]),
    /// The ports that the manifest expects. Used for unknown programs.
    Anything,
}

impl Program {
    /// Predicts the behavior of a container of a pod that has no annotations and no owner.
    pub fn known(container: &Container, pod: &PodSpec) -> Option<Self> {
        Self::predict(container, pod, &ObjectMeta::default())
    }

    /// Predicts a container's behavior in a cluster without profiles.
    pub fn predict(container: &Container, pod: &PodSpec, meta: &ObjectMeta) -> Option<Self> {
        Self::predict_with(container, pod, meta, &Profiles::default())
    }

    /// Predicts a container's behavior. Returns `None` if it must be run.
    #[doc(hidden)]
    pub fn predict_with(
        container: &Container,
        pod: &PodSpec,
        meta: &ObjectMeta,
        profiles: &Profiles,
    ) -> Option<Self> {
        if profiles.describes(&container.image)
            && Overrides::resolve(container, pod, meta, profiles).changes_program()
        {
            return None;
        }
        let is_shared = |field| pod.other(field).and_then(Value::as_bool) == Some(true);
        // Only PID 1 ignores a signal for which it has no handler.
        let is_pid1 = !is_shared("shareProcessNamespace")
            && !is_shared("hostPID")
            && container.other("targetContainerName").is_none();
        if overrides::has_any(meta) || !is_pid1 {
            return None;
        }
        let image = ResolvedImage::of(container);
        let argv = argv_with(container, &[], || image.known());
        if let [program, duration] = &argv[..]
            && program == "sleep"
            && image.has(program, true)
        {
            let end = |duration| Self { end: Some((duration, 0)), on_term: None, ..Self::silent() };
            return shell::parse_duration(duration).map(end);
        }
        let is_enabled = |name| container.other(name).and_then(Value::as_bool) == Some(true);
        let program = argv.first()?;
        // A program on a volume may be a script, or may not be executable.
        let is_mounted = mount_paths(container).any(|path| program.starts_with(path))
            || has_own_mounts(container)
                && !super::hidden_files::covered(container, pod).is_empty();
        // A probe may reach the server of another container.
        let has_others = pod.containers.len() > 1 || pod.init_containers.iter().any(is_sidecar);
        let has_probes = || assumed::probes(container).next().is_some();
        if is_enabled("stdin") || is_enabled("tty") || is_mounted || has_others && has_probes() {
            return None;
        }
        let completes = assumed::runs_to_completion(container, pod, meta);
        if !image.is_assumed() {
            let known = image.known().filter(|known| known.is_own_program(program))?;
            // nginx resolves its upstream hosts as it starts, and fails without them.
            let forwards = image.files().iter().any(|(_, text)| text.contains("proxy_pass"));
            let server = Self::of_server(known, &argv, container, pod);
            return server.filter(|_| !completes && !forwards);
        }
        let is_simulated = program != "app" && launch::is_implemented(base_name(program))
            || image.known().is_some_and(|known| known.like() == "calico");
        let end = completes.then_some((assumed::RUN_TIME, 0));
        let fills_volume = completes && has_own_mounts(container);
        (!is_simulated && !fills_volume).then(|| Self { end, ..Self::unknown() })
    }

    /// Predicts a well-known server, unless something in the spec may change what it does.
    fn of_server(image: Image, argv: &[Str], container: &Container, pod: &PodSpec) -> Option<Self> {
        let timing = image.server()?;
        let has_pages = matches!(image.like(), "nginx" | "httpd");
        let env = container.other("env").map_or(&[][..], Value::items);
        let is_set = |name: &&str| env.iter().any(|entry| entry.at("name").text() == *name);
        let has_default_address = !image.list("port-env").iter().any(is_set)
            && (image.text("port-env").is_none() || container.other("envFrom").is_none())
            && ["port-flag", "bind-flag"]
                .iter()
                .all(|field| servers::flag_of(image, field, argv).is_none());
        let expected = || Expectations::ports(container, pod);
        let has_default_ports =
            !image.is_configurable() || expected().iter().all(|it| image.ports().contains(it));
        let all = pod.init_containers.iter().filter(|it| is_sidecar(it));
        let mut all = all.chain(pod.containers.iter());
        let is_alone = all.all(|it| it.image != container.image || it.name == container.name);
        let is_restricted = container.other("securityContext").is_some()
            || pod.other("securityContext").is_some_and(|context| !context.is_empty());
        let is_changed = !container.command.is_empty() || !container.args.is_empty();
        // A mount may hide the server's configuration, its pages or its init scripts.
        let has_mounts = has_own_mounts(container);
        let is_plain = match has_pages {
            // Only root may listen on a privileged port of the host's network.
            _ if pod.host_network && is_restricted && image.ports().iter().any(|it| *it < 1024) => {
                false
            }
            true => !is_changed && !is_restricted && !has_mounts && probes_only_index(container),
            // These entrypoints check variables whose values the spec may not hold.
            false if matches!(image.like(), "mariadb" | "mysql" | "postgres") => false,
            false if image.text("switches-to").is_some() => !is_restricted && !has_mounts,
            // CoreDNS and Redis read a configuration file, and an interpreter may be given
            // another script.
            false => {
                image.like() != "coredns"
                    && image.like() != "fortio"
                    && image.text("status").is_none()
                    && !argv.iter().any(|arg| image.like() == "redis" && arg.ends_with(".conf"))
                    && !proxies::is_unusual(argv)
                    && (container.command.is_empty() || !images::is_tool(&argv[0]))
            }
        };
        let listen = if has_pages { Serves::Pages } else { Serves::Ports };
        (is_plain && is_alone && has_default_address && has_default_ports).then(|| Self {
            ready_after: timing.ready_after,
            on_term: (timing.on_sigterm != Some(OnSigterm::Ignore)).then_some(timing.on_term),
            serves: listen(image.ports()),
            ..Self::unknown()
        })
    }

    /// Returns a program whose behavior is determined by running it.
    pub fn inside() -> Self {
        Self { is_inside: true, on_term: None, ..Self::silent() }
    }

    /// Returns a program that runs until it is stopped.
    pub fn process() -> Self {
        Self { on_term: Some((assumed::TIMING.on_term.0, 0)), ..Self::unknown() }
    }

    /// Returns whether the program listens on `port` at `elapsed` after its start. An unknown
    /// program listens on the ports `declared` in its spec.
    pub fn listens(&self, port: u16, elapsed: Duration, declared: &[u16]) -> bool {
        elapsed >= self.ready_after
            && match &self.serves {
                Serves::Nothing => false,
                Serves::Pages(ports) | Serves::Ports(ports) => ports.contains(&port),
                Serves::Anything => declared.contains(&port),
            }
    }

    /// Returns the HTTP status code for a request path.
    pub fn status_of(&self, path: &str) -> u16 {
        let is_index = matches!(path, "" | "/" | "/index.html");
        if is_index || !matches!(self.serves, Serves::Pages(_)) { 200 } else { 404 }
    }

    fn silent() -> Self {
        Self { serves: Serves::Nothing, ready_after: Duration::ZERO, ..Self::unknown() }
    }

    fn unknown() -> Self {
        Self {
            ready_after: assumed::TIMING.ready_after,
            end: None,
            on_term: Some(assumed::TIMING.on_term),
            serves: Serves::Anything,
            is_inside: false,
        }
    }
}

fn mount_paths(container: &Container) -> impl Iterator<Item = &str> {
    container.volume_mounts.iter().map(|mount| mount.at("mountPath").text())
}

/// Returns whether a container mounts anything besides the service account's token.
fn has_own_mounts(container: &Container) -> bool {
    mount_paths(container).any(|path| !path.ends_with("/serviceaccount"))
}

/// Returns whether a container's HTTP probes ask only for the index page, or for a path that no
/// file of a web server's image has.
fn probes_only_index(container: &Container) -> bool {
    let mut paths =
        assumed::probes(container).map(|probe| probe.at_path(&["httpGet", "path"]).text());
    paths.all(|path| !path.contains('.') && !path.contains("//"))
}
