//! Assumed behavior: a program that the catalog does not know does what its manifest expects.
//!
//! It listens on its container's ports and on those of its probes, or else on the target port of a
//! Service. In a Job or an init container, it succeeds after a few seconds. Its image has the
//! tools and files that the container's command and probes name.
//!
//! An exec probe that calls another host or exits with a fixed code really runs, and any other
//! passes while the program is up. With `runAsNonRoot` and no `runAsUser`, the user is 65532. From
//! `kubectl run -it`, a program without a command or a port is a shell.

mod pages;
mod ports;

pub use self::ports::{leads_to, protocol, selects};
use super::container::Decline;
use super::disk::Disks;
use super::hidden_files::{self, StartFile};
use super::images::{BINARY, ResolvedImage, ServerTiming, base_name};
use super::is_sidecar;
use super::listeners::{Handler, Listener, Protocol};
use super::view::View;
use orrery_api::types::{Container, ObjectMeta, PodSpec};
use orrery_api::{Str, Value};
use orrery_sim::Duration;
use orrery_userland::files::{Entry, FileKind, Files, absolute_path};
use orrery_userland::{ProgramState, Stream};

/// The timing of an unknown program. It has no SIGTERM handler.
pub const TIMING: ServerTiming = ServerTiming {
    ready_after: Duration::from_millis(500),
    on_term: (Duration::from_millis(150), 128 + 15),
    on_sigterm: None,
};
/// The run time of an unknown program in a Job or an init container.
pub const RUN_TIME: Duration = Duration::from_secs(3);
/// The UID of an unknown image whose manifest asks for a non-root user.
pub const NON_ROOT_USER: u32 = 65532;

/// The content of the one file that stands for the files of an unknown directory.
const PLACEHOLDER: &str = "<p>The files of this image are not simulated.</p>\n";
/// The tools of an exec probe that give the same result in any image.
const PLAIN_TOOLS: [&str; 12] =
    ["[", "bash", "cat", "echo", "exit", "false", "ls", "sh", "sleep", "stat", "test", "true"];
/// Directories whose content does not come from the image.
const RUNTIME_DIRS: [&str; 6] = ["/dev/", "/proc/", "/run/", "/sys/", "/tmp/", "/var/run/"];
/// The maximum number of ports and files that are assumed for one container.
const ITEMS_MAX: usize = 100;
/// The length of the longest path that is assumed to exist.
const PATH_MAX: usize = 255;

/// What a manifest expects of a container's program.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Expectations {
    /// True in a Job or an init container.
    pub runs_to_completion: bool,
    /// The words of its command, probes and hooks, any of which may be a tool.
    words: Vec<Str>,
    /// The files that its exec probes look for.
    probed_files: Vec<Str>,
    /// The pages that a web server in its pod expects of it.
    pages: Vec<Str>,
    /// Its ports, with the protocol that the pod's spec suggests.
    protocols: Vec<(u16, Protocol)>,
    /// The files that it needs to start, and that a volume covers.
    pub(super) covered_files: Vec<StartFile>,
}

/// Returns a container's probes.
pub fn probes(container: &Container) -> impl Iterator<Item = &Value> {
    let fields = ["startupProbe", "livenessProbe", "readinessProbe"];
    fields.into_iter().filter_map(|field| container.other(field))
}

/// Returns a container's probes and lifecycle hooks.
fn handlers(container: &Container) -> impl Iterator<Item = &Value> {
    let hooks = container.other("lifecycle").map(|all| [all.at("postStart"), all.at("preStop")]);
    probes(container).chain(hooks.into_iter().flatten())
}

fn exec_command(handler: &Value) -> impl Iterator<Item = &str> + Clone {
    handler.at_path(&["exec", "command"]).items().iter().map(Value::text)
}

/// Splits shell text into words, without quotes and operators.
fn words(text: &str) -> impl Iterator<Item = &str> + Clone {
    let is_separator = |c: char| c.is_whitespace() || "\"';&|()`<>".contains(c);
    text.split(is_separator).filter(|word| !word.is_empty())
}

/// Returns the local port in an argument such as `localhost:8080/healthz` or `-addr=:5050`.
fn local_port(word: &str) -> Option<u16> {
    let address = word.rsplit_once('=').map_or(word, |(_, value)| value);
    let (is_url, address) = address.split_once("://").map_or((false, address), |it| (true, it.1));
    let address = address.split('/').next()?;
    let (host, port) = address.split_once(':').or(is_url.then_some((address, "80")))?;
    matches!(host, "" | "localhost" | "127.0.0.1" | "0.0.0.0").then(|| port.parse().ok())?
}

/// Returns the TCP ports that a container declares.
fn declared_ports(container: &Container) -> impl Iterator<Item = u16> {
    let tcp = container.ports.iter().filter(|port| matches!(port.protocol.as_str(), "" | "TCP"));
    tcp.filter_map(|port| u16::try_from(port.container_port).ok())
}

/// Returns whether a container is expected to exit: a plain init container, or a Job's container.
pub fn runs_to_completion(container: &Container, pod: &PodSpec, meta: &ObjectMeta) -> bool {
    let is_in = |all: &[Container]| all.iter().any(|it| it.name == container.name);
    let is_of_job = || meta.controller().is_some_and(|owner| owner.kind == "Job");
    match is_in(&pod.init_containers) {
        true => !is_sidecar(container),
        false => is_of_job() && is_in(&pod.containers),
    }
}

/// Returns whether an exec probe only inspects files, calls another host or exits with a fixed
/// code, so that its result does not depend on what the image's program would answer.
pub fn is_plain_probe<'a>(command: impl Iterator<Item = &'a str>) -> bool {
    let text = command.collect::<Vec<_>>().join(" ");
    text.split([';', '&', '|', '\n']).all(|command| {
        let is_prefix =
            |word: &&str| word.starts_with(['-', '!']) || matches!(base_name(word), "sh" | "bash");
        let mut all = words(command).skip_while(is_prefix);
        match all.next().map(base_name) {
            Some("curl" | "wget") => all.all(|word| {
                local_port(word).is_none() && !word.contains("localhost") && !word.contains('$')
            }),
            // Its host is the last word but one, before the port.
            Some("nc") => all.collect::<Vec<_>>().iter().nth_back(1).is_some_and(|host| {
                !["localhost", "0.0.0.0", "::1"].contains(host)
                    && !host.starts_with("127.")
                    && !command.contains(['$', '`', '>'])
            }),
            program => {
                program.is_none_or(|it| PLAIN_TOOLS.contains(&it)) && !command.contains(['$', '`'])
            }
        }
    })
}

impl Expectations {
    /// Reads the expectations from a container's spec.
    pub fn of(container: &Container, pod: &PodSpec, meta: &ObjectMeta) -> Self {
        let command = container.command.iter().chain(container.args.iter()).map(Str::as_str);
        let all = command.chain(handlers(container).flat_map(exec_command)).flat_map(words);
        let plain = probes(container).map(exec_command).filter(|it| is_plain_probe(it.clone()));
        // A probe such as `test ! -f FILE` expects the file to be missing.
        let positive = plain.filter(|it| it.clone().flat_map(words).all(|word| word != "!"));
        let is_file =
            |word: &&str| word.starts_with('/') && !PLAIN_TOOLS.contains(&base_name(word));
        let ports = Self::ports(container, pod).into_iter().take(ITEMS_MAX);
        Self {
            pages: pages::expected(container, pod),
            protocols: ports.map(|port| (port, protocol(pod, port, &[]))).collect(),
            covered_files: hidden_files::covered(container, pod),
            runs_to_completion: runs_to_completion(container, pod, meta),
            words: all.take(10 * ITEMS_MAX).map(|word| base_name(word).into()).collect(),
            probed_files: positive
                .flatten()
                .flat_map(words)
                .filter(is_file)
                .map(Str::from)
                .collect(),
        }
    }

    /// Returns the ports that a container is expected to listen on: those that it declares, and
    /// those of its probes and hooks unless another container of the pod serves them.
    pub fn ports(container: &Container, pod: &PodSpec) -> Vec<u16> {
        let others = pod.init_containers.iter().chain(pod.containers.iter());
        let others = others.filter(|other| other.name != container.name);
        let serves = |other: &Container, port: &u16| {
            declared_ports(other).any(|declared| declared == *port)
                || ResolvedImage::of(other).known().is_some_and(|it| it.ports().contains(port))
        };
        let mut ports: Vec<u16> = declared_ports(container).collect();
        for handler in handlers(container) {
            let fields = ["httpGet", "tcpSocket", "grpc"].into_iter();
            let numbers = fields.filter_map(|field| handler.at(field).at("port").as_int());
            let numbers = numbers.filter_map(|port| u16::try_from(port).ok());
            let in_command = exec_command(handler).flat_map(words).filter_map(local_port);
            for port in numbers.chain(in_command).take(ITEMS_MAX) {
                if !ports.contains(&port) && !others.clone().any(|other| serves(other, &port)) {
                    ports.push(port);
                }
            }
        }
        ports
    }

    /// Returns whether the container's command, probes or hooks name this program.
    pub fn names(&self, program: &str) -> bool {
        // The shell runs a compiled file by running its content as a command.
        program == BINARY || self.words.iter().any(|word| word == base_name(program))
    }
}

/// Returns whether a container was started for a person to type into, as by `kubectl run -it`.
pub(super) fn is_toolbox(container: &Container) -> bool {
    let is_on = |field| container.other(field).and_then(Value::as_bool) == Some(true);
    container.ports.is_empty() && container.args.is_empty() && is_on("stdinOnce") && is_on("tty")
}

/// Returns the entrypoint of an unknown image. It is assumed to have one if the first argument is a
/// mounted file, which is then a script or the program's configuration.
pub(super) fn entrypoint(container: &Container) -> &'static [&'static str] {
    let Some(first) = container.args.first() else { return &[] };
    let holds_it = |mount: &Value| {
        let rest = first.strip_prefix(mount.at("mountPath").text().trim_end_matches('/'));
        rest.is_some_and(|it| it.is_empty() || it.starts_with('/'))
    };
    match container.volume_mounts.iter().any(holds_it) {
        true if first.ends_with(".sh") => &["bash"],
        true => &["app"],
        false => &[],
    }
}

/// Returns whether an image's program is simulated outside its container, as an add-on.
#[doc(hidden)]
pub fn is_addon(image: &str) -> bool {
    const PARTS: &str = "cloud-controller-manager cluster-autoscaler fluent/fluent-bit \
        ingress-nginx/ kube-scheduler local-path-provisioner metallb/ metrics-server/ \
        nginx/nginx-gateway-fabric orrery/website-operator sig-storage/";
    PARTS.split(' ').any(|part| image.contains(part))
}

impl View<'_> {
    /// Says once in the container's log what is not simulated, unless the user describes the log.
    pub(super) fn log_notice(&mut self, what: Decline, text: &str) {
        let now = self.now;
        let container = self.container_mut();
        let is_first = !std::mem::replace(&mut container.has_logged_notice, true);
        if is_first
            && !is_addon(&container.config.image)
            && !container.config.expected.names("kube-scheduler")
            && container.overrides.0.log.is_empty()
            && container.described().is_none_or(|it| it.request_log.is_empty())
        {
            container.declined = Some((0, what));
            container.log(now, Stream::Err, &format!("orrery: {text}\n"));
        }
    }
}

/// Starts an unknown program in the current container, and says so in its log.
pub fn start(view: &mut View<'_>) -> ProgramState {
    let image = &*view.container().config.image;
    if view.container().overrides.0.is_described() {
        let notice = format!("the log of {image} is not simulated");
        view.log_notice(Decline::Log, &notice);
    } else {
        let notice =
            format!("this program of {image} is not simulated, so its behavior is assumed");
        view.log_notice(Decline::Program, &notice);
    }
    start_silently(view)
}

/// Starts an unknown program in the current container.
pub(super) fn start_silently(view: &mut View<'_>) -> ProgramState {
    let config = view.container().config.clone();
    if config.expected.runs_to_completion && config.overrides.exit().is_none() {
        // Its work is often to fill a volume for the pod's other containers.
        for mount in
            config.mounts.iter().filter(|it| !it.is_read_only && !Disks::is_shared(&it.disk))
        {
            if view.list(&mount.at).is_ok_and(|entries| entries.is_empty()) {
                add_file(view, &format!("{}/*", mount.at), Entry::text(PLACEHOLDER));
            }
        }
        return ProgramState::Running { end: Some((RUN_TIME, 0)), on_term: Some(TIMING.on_term) };
    }
    listen_as_expected(view, view.now + TIMING.ready_after);
    view.container_mut().follows_services = config.ports.is_empty();
    for (port, protocol) in &config.expected.protocols {
        view.assume_protocol(*port, *protocol);
    }
    pages::write(view, &config.expected.pages);
    for path in config.expected.probed_files.iter().take(ITEMS_MAX) {
        add_file(view, path, Entry::text(""));
    }
    ProgramState::Running { end: None, on_term: Some(TIMING.on_term) }
}

/// Listens on the free ports among those that the manifest expects.
pub(super) fn listen_as_expected(view: &mut View<'_>, since: orrery_sim::Time) {
    let config = view.container().config.clone();
    let container = view.container_mut();
    container.assumed_ready_at.get_or_insert(since);
    for port in &config.ports {
        if container.listeners.iter().all(|listener| listener.port != *port) {
            container.listeners.push(listener(*port, since));
        }
    }
}

/// Returns a listener of an unknown program.
pub(super) fn listener(port: u16, since: orrery_sim::Time) -> Listener {
    Listener { protocol: Protocol::Any, ..Listener::new(port, since, Handler::Other("app")) }
}

/// Adds the files that a command reads from an unknown image, and those that its script reads.
pub(super) fn add_named_files(view: &mut View<'_>, argv: &[Str]) {
    let text = argv.join(" ");
    let scripts = words(&text).filter(|word| word.starts_with('/')).take(ITEMS_MAX);
    let scripts = scripts.filter_map(|path| view.entry(path).ok()?.kind.text().cloned());
    let scripts: Vec<Str> = scripts.collect();
    let is_script = matches!(argv, [_, flag, ..] if flag.starts_with('-') && flag.ends_with('c'))
        && base_name(&argv[0]).ends_with("sh");
    let own = if is_script { argv[2..].join(" ") } else { text.clone() };
    let texts = scripts.iter().map(Str::as_str).chain([own.as_str()]);
    let commands = texts.flat_map(|text| text.split([';', '&', '|', '\n', '(', '`']));
    let cwd = view.container().config.directory.clone();
    for (path, entry) in commands.flat_map(files_read_by).take(ITEMS_MAX) {
        let path = absolute_path(&cwd, &path);
        let config = &view.container().config;
        if !RUNTIME_DIRS.iter().any(|dir| path.starts_with(dir))
            && config.mounts.iter().all(|mount| mount.within(&path).is_none())
        {
            add_file(view, &path, entry);
        }
    }
}

/// Returns the paths that one simple command needs to exist, with an entry for each.
fn files_read_by(command: &str) -> Vec<(String, Entry)> {
    let command = command.split('>').next().unwrap_or_default();
    let mut all =
        words(command).skip_while(|word| matches!(*word, "then" | "do" | "else" | "exec"));
    let program = all.next().map_or("", base_name);
    let (flags, mut paths): (Vec<&str>, Vec<&str>) = all.partition(|word| word.starts_with('-'));
    let is_recursive = flags.iter().any(|flag| flag.contains(['r', 'R', 'a']));
    let entry = match program {
        "cd" | "ls" | "chown" | "chmod" => Entry::dir(),
        "." | "source" | "cat" => Entry::text(""),
        "cp" | "mv" if is_recursive || command.contains('*') => Entry::text(PLACEHOLDER),
        "cp" | "mv" | "sh" | "bash" => Entry::text(BINARY).with_mode(0o755),
        _ => return Vec::new(),
    };
    match program {
        "cp" | "mv" => _ = paths.pop(),
        "chown" | "chmod" => paths.retain(|path| path.starts_with('/')),
        "sh" | "bash" => paths.truncate(usize::from(flags.iter().all(|it| !it.ends_with('c')))),
        _ => {}
    }
    paths.retain(|path| !path.contains('$'));
    let is_dir = |path: &str| is_recursive && program == "cp" && !path.contains('*');
    let file = |path: &str| if is_dir(path) { format!("{path}/*") } else { path.to_owned() };
    paths.into_iter().map(|path| (file(path), entry.clone())).collect()
}

/// Creates a file and its missing parents, owned by the container's user. A `*` in the path stands
/// for `index.html`.
fn add_file(view: &mut View<'_>, path: &str, entry: Entry) {
    let path = path.replacen('*', "index.html", 1);
    if path.len() > PATH_MAX {
        return;
    }
    let ends = path.match_indices('/').map(|(at, _)| at).skip(1);
    let parents = ends.map(|end| (&path[..end], Entry::dir()));
    for (path, entry) in parents.chain([(path.as_str(), entry)]) {
        if view.stat(path).is_ok() {
            continue;
        }
        let config = view.container().config.clone();
        if config.mounts.iter().any(|mount| mount.within(path).is_some()) {
            // On a volume, the program has only the permissions of its user.
            _ = match entry.kind {
                FileKind::Dir => view.create_dir(path),
                kind => view.write(path, kind),
            };
        } else {
            let entry = Entry { owner: config.place.uid, modified: config.started, ..entry };
            view.container_mut().writable_layer.insert(path.into(), Some(entry));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_api::Codec;

    #[test]
    fn ports_come_from_declarations_and_probes() {
        let pod = r#"{"containers": [
            {"name": "app", "image": "team/app",
             "ports": [{"containerPort": 8080}, {"containerPort": 53, "protocol": "UDP"}],
             "livenessProbe": {"grpc": {"port": 5050}},
             "startupProbe": {"httpGet": {"port": 80}},
             "readinessProbe": {"exec": {"command": ["sh", "-c", "probe -addr=:7000 db:5432"]}}},
            {"name": "proxy", "image": "nginx"}]}"#;
        let pod = PodSpec::load(&orrery_manifest::parse_json(pod).unwrap());
        assert_eq!(Expectations::ports(&pod.containers[0], &pod), [8080, 5050, 7000]);
        assert_eq!(local_port("http://localhost/health"), Some(80));
    }

    #[test]
    fn only_probes_of_files_and_fixed_results_are_plain() {
        let is_plain = |command: &[&str]| is_plain_probe(command.iter().copied());
        assert!(is_plain(&["cat", "/tmp/healthy"]) && is_plain(&["/bin/sh", "-c", "exit 1"]));
        assert!(
            is_plain(&["sh", "-c", "echo bad; exit 1"]) && is_plain(&["curl", "-f", "http://db"])
        );
        assert!(!is_plain(&["curl", "-f", "localhost:8080/health"]));
        assert!(!is_plain(&["/bin/grpc_health_probe", "-addr=:80"]));
        assert!(!is_plain(&["sh", "-c", "/health/ping.sh 5"]));
        assert!(!is_plain(&["sh", "-c", "cat /status | grep UP"]));
    }
}
