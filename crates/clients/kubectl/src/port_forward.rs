//! `kubectl port-forward`: exposes pod ports on the user's machine.
//!
//! Models kubectl/pkg/cmd/portforward/portforward.go. It holds one request to the pod's
//! `portforward` subresource, over which `process::tunnel` sends each connection. It runs until it
//! is interrupted, that request ends, or the runtime cannot make a connection.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};

use super::command::{Invocation, Subcommand};
use super::error::Error;
use super::flags::{Flag, FlagKind};
use super::step::{CommandEnv, Ctx, Flow, InboundEvent, LocalListener, Next};
use super::task::Task;
use super::{logs, verbosity};
use orrery_api::{Connect, Key, List, Resource, Value, quote};
use orrery_telemetry::klog;

pub const COMMAND: Subcommand = Subcommand {
    path: "port-forward",
    usage: "TYPE/NAME [options] [LOCAL_PORT:]REMOTE_PORT [...[LOCAL_PORT_N:]REMOTE_PORT_N]",
    about: "Forward one or more local ports to a pod",
    flags: &[&[
        Flag::text("address", "The addresses to listen on.")
            .kind(FlagKind::List)
            .default("localhost"),
        Flag::text("pod-running-timeout", "How long to wait until the pod runs.")
            .kind(FlagKind::Duration)
            .default("1m0s"),
    ]],
    required: &[],
    start,
};

/// The state of a running `kubectl port-forward`.
#[derive(Clone, Debug)]
pub struct PortForward {
    /// `--pod-running-timeout`.
    pod_wait: orrery_sim::Duration,
    resource: Resource,
    key: Key,
    /// Local and remote ports, unparsed.
    ports: Vec<(String, String)>,
    listen_addresses: Vec<IpAddr>,
    /// The local ports that are bound, each with the pod's port.
    bound: Vec<(u16, u16)>,
}

/// The time that kubectl takes to close its streams, so it exits after the client that it dropped.
const TEARDOWN: orrery_sim::Duration = orrery_sim::Duration::from_millis(20);

/// The start of the ephemeral port range. The remote port is added to it, so that each forward gets
/// a different local port.
const EPHEMERAL_PORT_BASE: u16 = 32768;

fn start(invocation: &Invocation, env: &CommandEnv) -> Result<Task, Error> {
    let [name, ports @ ..] = &invocation.args[..] else {
        return Err(invocation.usage("TYPE/NAME and list of ports are required for port-forward"));
    };
    if ports.is_empty() {
        return Err(invocation.usage("TYPE/NAME and list of ports are required for port-forward"));
    }
    let (resource, key) = logs::target(name, env)?;
    let mut pairs = Vec::new();
    for port in ports {
        let parts: Vec<&str> = port.split(':').collect();
        pairs.push(match parts[..] {
            [port] => (port.to_owned(), port.to_owned()),
            [local, remote] => (local.to_owned(), remote.to_owned()),
            _ => return Err(Error::plain(format!("invalid port format '{port}'"))),
        });
    }
    let mut listen_addresses = Vec::new();
    let addresses = invocation.flags.list("address");
    let requested: Vec<&str> = addresses.iter().map(String::as_str).collect();
    for address in if requested.is_empty() { &["localhost"][..] } else { &requested[..] } {
        if *address == "localhost" {
            listen_addresses.extend([IpAddr::V4(Ipv4Addr::LOCALHOST), Ipv6Addr::LOCALHOST.into()]);
        } else {
            let invalid = |_| Error::plain(format!("{address} is not a valid IP"));
            listen_addresses.push(address.parse().map_err(invalid)?);
        }
    }
    Ok(Task::from(PortForward {
        pod_wait: invocation.flags.duration("pod-running-timeout"),
        resource,
        key,
        ports: pairs,
        listen_addresses,
        bound: Vec::new(),
    }))
}

impl PortForward {
    /// Connects to the pod and binds the ports, then serves.
    pub fn step(&mut self, ctx: &mut Ctx<'_>) -> Flow<Next> {
        if !self.bound.is_empty() {
            return self.serve(ctx);
        }
        let object = ctx.get(self.resource, &self.key)??;
        let pod = super::pod_choice::to_attach(ctx, self.resource, &self.key, self.pod_wait)?;
        let key = pod.key();
        let pod = pod.to_value();
        let phase = pod.at_path(&["status", "phase"]).text();
        if phase != "Running" {
            return Err(Error::plain(format!(
                "unable to forward port because pod is not running. Current status={phase}"
            ))
            .into());
        }
        let service = (self.resource == Resource::SERVICES).then(|| object.to_value());
        let mut wanted = Vec::new();
        for (local, remote) in &self.ports {
            let is_same = local == remote;
            let (exposed, remote) = resolve_port(service.as_ref(), &pod, remote, self.key.name())?;
            let local = match local.as_str() {
                "" => 0,
                _ if is_same => exposed,
                local => local.parse().map_err(|_| invalid_port("local", local))?,
            };
            wanted.push((local, remote));
        }
        if let Err(error) = ctx.connect(&key, Connect::PortForward(List::default()))? {
            let reason = format!("error upgrading connection: {}", error.message().as_str());
            return Err(Error::plain(reason).into());
        }
        self.listen(ctx, &wanted)
    }

    /// Binds the local ports that are free. Port 0 stands for any.
    fn listen(&mut self, ctx: &mut Ctx<'_>, wanted: &[(u16, u16)]) -> Flow<Next> {
        let mut in_use = ctx.env().ports_in_use.clone();
        let mut failed_ports = Vec::new();
        for &(mut local, remote) in wanted {
            if local == 0 {
                let first = EPHEMERAL_PORT_BASE + remote % EPHEMERAL_PORT_BASE;
                local = (first..=u16::MAX).find(|port| !in_use.contains(port)).unwrap_or(first);
            }
            if in_use.contains(&local) {
                ctx.eprintln(self.port_in_use_message(local));
                failed_ports.push(format!("{{{local} {remote}}}"));
                continue;
            }
            for address in &self.listen_addresses {
                let socket = SocketAddr::new(*address, local);
                ctx.println(format!("Forwarding from {socket} -> {remote}"));
            }
            in_use.push(local);
            self.bound.push((local, remote));
        }
        if self.bound.is_empty() {
            let reason = format!(
                "unable to listen on any of the requested ports: [{}]",
                failed_ports.join(" ")
            );
            return Err(Error::plain(reason).into());
        }
        Ok(Next::Again)
    }

    /// Serves the ports until the tunnel fails.
    fn serve(&self, ctx: &mut Ctx<'_>) -> Flow<Next> {
        let addresses = self.listen_addresses.clone();
        let listener = LocalListener::Forward { addresses, ports: self.bound.clone() };
        if let InboundEvent::Text(_, error) = ctx.serve(listener)? {
            let text = format!("\"Unhandled Error\" err={}", quote(&error));
            ctx.eprint(klog::line('E', ctx.now(), verbosity::PID, "portforward.go:522", &text));
        }
        ctx.eprintln("error: lost connection to pod");
        ctx.pause(TEARDOWN)?;
        Err(Error::Silent.into())
    }

    /// Returns the error message for a port that another process has bound.
    fn port_in_use_message(&self, port: u16) -> String {
        let errors = self.listen_addresses.iter().map(|address| {
            let version = if address.is_ipv6() { 6 } else { 4 };
            let socket = SocketAddr::new(*address, port);
            format!(
                "unable to create listener: Error listen tcp{version} {socket}: bind: \
                 address already in use"
            )
        });
        format!(
            "Unable to listen on port {port}: Listeners failed to create with the following errors: \
             [{}]",
            errors.collect::<Vec<_>>().join(" ")
        )
    }
}

fn invalid_port(side: &str, port: &str) -> Error {
    let is_number = port.bytes().all(|b| b.is_ascii_digit()) && !port.is_empty();
    let reason = if is_number { "value out of range" } else { "invalid syntax" };
    let quoted = quote(port);
    Error::plain(format!(
        "error parsing {side} port '{port}': strconv.ParseUint: parsing {quoted}: {reason}"
    ))
}

/// Resolves `port` to its number and to a container port, which differ through a Service's
/// `targetPort`. Models translateServicePortToTargetPort.
fn resolve_port(
    service: Option<&Value>,
    pod: &Value,
    port: &str,
    name: &str,
) -> Result<(u16, u16), Error> {
    let invalid = || invalid_port("remote", port);
    let named_port = |name: &str| {
        let lists = ["containers", "initContainers"].map(|it| pod.at_path(&["spec", it]).items());
        let mut ports = lists.into_iter().flatten().flat_map(|it| it.at("ports").items());
        let found = ports.find(|found| found.at("name").text() == name);
        found.and_then(|it| u16::try_from(it.at("containerPort").as_int()?).ok()).ok_or_else(|| {
            let pod = pod.at_path(&["metadata", "name"]).text();
            Error::plain(format!("Pod '{pod}' does not have a named port '{name}'"))
        })
    };
    let Some(service) = service else {
        let number = match port.parse::<i64>() {
            Ok(_) => port.parse().ok().filter(|port| *port != 0).ok_or_else(invalid)?,
            Err(_) => named_port(port)?,
        };
        return Ok((number, number));
    };
    let ports = service.at_path(&["spec", "ports"]).items();
    let is_match = |found: &&Value| match port.parse::<i64>() {
        Ok(number) => found.at("port").as_int() == Some(number),
        Err(_) => found.at("name").text() == port,
    };
    let found = ports.iter().find(is_match).ok_or_else(|| {
        Error::plain(match port.parse::<i64>() {
            Ok(_) => format!("Service {name} does not have a service port {port}"),
            Err(_) => format!("Service '{name}' does not have a named port '{port}'"),
        })
    })?;
    let number = |field: &str| found.at(field).as_int().and_then(|it| u16::try_from(it).ok());
    let exposed = number("port").ok_or_else(invalid)?;
    if ports.iter().filter(is_match).all(|it| it.at("protocol").text() == "UDP") {
        return Err(Error::plain(format!("UDP protocol is not supported for {exposed}")));
    }
    let target = match found.at("targetPort").as_str() {
        _ if service.at_path(&["spec", "clusterIP"]).text() == "None" => exposed,
        Some(name) => named_port(name)?,
        None => number("targetPort").filter(|port| *port != 0).unwrap_or(exposed),
    };
    Ok((exposed, target))
}
