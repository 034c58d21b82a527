//! kubectl as a program in a container: its configuration and its output.
//!
//! Models client-go/tools/clientcmd, which falls back to the in-cluster configuration when there is
//! no kubeconfig. `traffic::kubectl` connects the process to an apiserver.

use std::sync::Arc;

use orrery_api::rpc::BEARER;
use orrery_api::{Str, Value};
use orrery_cli_runtime::files::{Files, ROOT};
use orrery_cli_runtime::{Out, ProcessEvent, screen};
use orrery_kubectl::command::{self, ResolvedCommand};
use orrery_kubectl::config::{KubeConfig, NamedEntry};
use orrery_kubectl::process::{Process, ProcessSpec};
use orrery_kubectl::step::LocalListener;
use orrery_sim::{Address, Duration, Printout, Time, declined};
use orrery_userland::Stream;
use orrery_userland::files::Entry;
use orrery_userland::net::{KubectlCommand, KubectlOutput, LocalPort};

/// The time kubectl takes to load its configuration and discovery data.
const STARTUP: Duration = Duration::from_millis(100);
/// A token that authenticates no user.
const NO_CREDENTIALS: &str = "none";

/// A kubectl process in a container.
#[derive(Clone, Debug)]
pub(crate) struct PodKubectl {
    pub process: Process,
    /// The host and port in the server's URL.
    pub server: (Str, u16),
    /// The bearer token; empty if the user has a certificate instead.
    token: Str,
    /// The path of the kubeconfig.
    kubeconfig: String,
    /// What the process has done since this was last taken.
    pub output: KubectlOutput,
}

/// Returns the configuration of a container that has no kubeconfig.
fn in_cluster_config(command: &KubectlCommand) -> KubeConfig {
    let (url, token) = command.in_cluster.clone().unwrap_or_default();
    let entry = |fields: &[(&str, &Str)]| NamedEntry {
        name: Str::default(),
        fields: fields
            .iter()
            .map(|(key, it)| (Str::from(*key), Value::from(it.as_str())))
            .collect(),
    };
    KubeConfig {
        clusters: vec![entry(&[("server", &url)])],
        contexts: vec![entry(&[("namespace", &command.namespace)])],
        users: vec![entry(&[("token", &token)])],
        current_context: Str::default(),
    }
}

/// Returns the host and port of an `https` URL.
fn host_and_port(url: &str) -> Option<(Str, u16)> {
    let address = url.strip_prefix("https://")?.trim_end_matches('/');
    let (host, port) = address.rsplit_once(':').unwrap_or((address, "443"));
    Some((host.into(), port.parse().ok()?))
}

impl PodKubectl {
    /// Starts a command. `number` keeps its timers apart from those of other processes.
    pub(crate) fn start(command: &KubectlCommand, number: u32, now: Time, out: &mut Out) -> Self {
        let mut files = Files::with_entries([("/".into(), Entry::dir())].into_iter(), "/", ROOT);
        (files.cwd, files.now) = (command.cwd.clone(), now);
        command.files.iter().for_each(|(path, text)| _ = files.put(path, text.clone()));
        let invocation = match command::find(&command.args) {
            Ok(ResolvedCommand::Command(invocation)) => Some(invocation),
            _ => None,
        };
        let flag = |name: &str| {
            let flags = &invocation.as_ref()?.flags;
            Some(flags.text(name)).filter(|text| !text.is_empty() && !flags.is_local(name))
        };
        let is_config = invocation.as_ref().is_some_and(|it| it.command.path.starts_with("config"));
        let mut args = command.args.clone();
        let kubeconfig = files.path(flag("kubeconfig").unwrap_or(&command.kubeconfig));
        if files.has(&kubeconfig) {
            args.insert(0, format!("--kubeconfig={kubeconfig}"));
        }
        let default =
            Arc::new(if is_config { KubeConfig::default() } else { in_cluster_config(command) });
        let stored = files.get(&kubeconfig).and_then(|text| KubeConfig::read(text).ok());
        let config = stored.map_or(default, Arc::new);
        let context = config.context(flag("context").unwrap_or(&config.current_context));
        let named = |name| flag(name).or(context.map(|it| it.text(name))).unwrap_or_default();
        let cluster = config.cluster(named("cluster")).map(|it| it.text("server"));
        let url = flag("server").or(cluster).unwrap_or_default();
        let user = config.users.iter().find(|user| user.name == named("user"));
        let field = |name| user.map(|user| user.text(name)).filter(|text| !text.is_empty());
        let certificate = field("client-certificate-data");
        let token =
            flag("token").or(field("token")).unwrap_or(certificate.map_or(NO_CREDENTIALS, |_| ""));
        if !is_config && !token.is_empty() && flag("token").is_none() {
            args.insert(0, format!("--token={token}"));
        }
        let server = host_and_port(url);
        let spec = ProcessSpec {
            args,
            stdin: command.stdin.clone(),
            downloads: Vec::new(),
            files,
            search_path: Str::default(),
            kubeconfigs: Vec::new(),
            config: config.clone(),
            // The address is chosen when the process first sends a request.
            servers: server.iter().map(|_| (url.into(), Address::default())).collect(),
            certificates: [].into(),
            number,
            startup: STARTUP,
            curl_fetch: None,
            ports_in_use: Vec::new(),
        };
        Self {
            process: Process::start(spec, now, out),
            server: server.unwrap_or_default(),
            token: token.into(),
            kubeconfig,
            output: KubectlOutput::default(),
        }
    }

    /// Handles an event, and adds what the process does to `output`.
    pub(crate) fn handle(&mut self, now: Time, event: ProcessEvent, out: &mut Out) {
        let step = self.process.handle(now, event, out);
        self.output.printed.extend(step.printed.iter().map(|chunk| {
            let stream =
                if chunk.stream == screen::Stream::Err { Stream::Err } else { Stream::Out };
            (stream, chunk.text.printout().clone())
        }));
        self.output.exit = step.exit;
        match self.process.listener() {
            Some(LocalListener::Proxy { filters_paths: true, .. }) => {
                self.fail(declined!("error: the filter of kubectl proxy in a pod is not simulated"))
            }
            Some(LocalListener::Proxy { port, .. }) => {
                self.output.listener = Some(self.local_port(*port).into())
            }
            Some(forward) => self.output.forwarded_ports = forward.ports(),
            None => {}
        }
        if let Some(config) = self.process.config() {
            self.output.kubeconfig = Some((self.kubeconfig.clone(), config.to_text()));
        }
        match step.exec {
            Some(exec) if exec.host.is_none() => self.output.exec = exec.args.clone(),
            Some(_) => self.fail(declined!("error: exec from a pod into etcd is not simulated")),
            None if step.edits.is_some() => {
                self.fail(declined!("error: an editor in a pod is not simulated"))
            }
            None => {}
        }
    }

    /// Ends the process with an error.
    pub(crate) fn fail(&mut self, message: impl Into<Printout>) {
        self.output.printed.push((Stream::Err, message.into() + "\n"));
        self.output.exit = Some(1);
    }

    fn local_port(&self, port: u16) -> LocalPort {
        LocalPort {
            port,
            server: self.server.clone(),
            authorization: format!("{BEARER}{}", self.token).into(),
        }
    }
}
