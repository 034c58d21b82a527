//! The connections of kubectl processes in pods.
//!
//! A process's first request is routed like any call from its pod, and opens a connection to an
//! apiserver. The pod's program waits on one call after another, each of which returns the output
//! since the last.
//!
//! Invariant: a process whose program no longer waits for it sends nothing more.

use std::net::Ipv4Addr;
use std::sync::Arc;

use super::routing::Destination;
use super::{CallTrace, DataPlane, Hop};
use crate::event::{Event, Payload, Process, Timer};
use crate::pod_kubectl::PodKubectl;
use crate::record::Record;
use crate::topology::{Component, port};
use orrery_api::rpc::{ToClient, ToServer};
use orrery_api::types::Uid;
use orrery_cli_runtime::{self as cli, Out, ProcessEvent};
use orrery_kubelet::Call;
use orrery_network::{Packet, Transport};
use orrery_sim::{
    Address, Causes, Duration, Effect, HostId, Map, Printout, RecordId, Time, declined,
};
use orrery_userland::Stream;
use orrery_userland::net::{KubectlCommand, KubectlOutput, NetResult};

/// The time after which client-go gives up a connection attempt.
const DIAL_TIMEOUT: Duration = Duration::from_secs(30);
/// The time within which a program that has received output waits again.
const RESUME_TIMEOUT: Duration = Duration::from_secs(1);

/// The kubectl processes in pods.
#[derive(Clone, Default, Debug)]
pub(super) struct PodClients {
    /// The running processes, by the local address of their connections.
    running: Map<Address, Arc<PodClient>>,
    /// The number of processes started so far.
    started: u32,
}

#[derive(Clone, Debug)]
struct PodClient {
    kubectl: PodKubectl,
    /// The process number in its timers.
    number: u32,
    pod: Uid,
    /// The latest call of its program.
    call: Call,
    /// The time at which that call returned; `None` while it waits.
    returned: Option<Time>,
    /// The apiserver, once a request has been routed to it.
    apiserver: Option<Address>,
    has_response: bool,
}

fn failure(message: impl Into<Printout>) -> NetResult {
    let printed = vec![(Stream::Err, message.into() + "\n")];
    NetResult::Kubectl(KubectlOutput { printed, exit: Some(1), ..Default::default() }.into())
}

/// The maximum number of kubectl processes in one pod.
const PER_POD_MAX: usize = 16;

impl DataPlane<'_> {
    /// Starts kubectl or, without a command, waits for more of its output. Returns the result if
    /// the call fails.
    pub(super) fn call_kubectl(
        &mut self,
        call: &Call,
        command: Option<&KubectlCommand>,
        trace: &CallTrace,
    ) -> Option<NetResult> {
        let host = trace.host;
        let record = trace.last;
        let pod = self.hosts.kubelet(host)?.pod(&call.pod)?.uid();
        let on_host = self
            .traffic
            .pod_clients
            .running
            .range(Address::new(host, 0)..=Address::new(host, u16::MAX));
        let mut own = None;
        let mut abandoned = Vec::new();
        for (address, client) in on_host {
            let is_own = (client.pod, client.call.call.process) == (pod, call.call.process);
            if is_own && command.is_none() {
                own = Some((*address, PodClient::clone(client)));
            } else if is_own || !self.is_awaited(host, client) {
                abandoned.push(*address);
            }
        }
        abandoned.into_iter().for_each(|address| self.close_pod_client(address, record));
        let mut out = Out::new();
        out.open(self.sim.now, record);
        let Some(command) = command else {
            let Some((address, client)) = own else {
                return Some(failure("error: lost the connection to the server"));
            };
            let client = PodClient { call: call.clone(), returned: None, ..client };
            self.apply_client_effects(address, client, &mut out);
            return None;
        };
        if self.traffic.pod_clients.running.values().filter(|it| it.pod == pod).count()
            >= PER_POD_MAX
        {
            return Some(failure(declined!(
                "kubectl: simulation limit exceeded: more than {PER_POD_MAX} kubectl processes in a pod"
            )));
        }
        let mut addresses = port::POD_CLIENTS.map(|port| Address::new(host, port));
        let Some(address) = addresses.find(|it| !self.traffic.pod_clients.running.contains_key(it))
        else {
            let limit = port::POD_CLIENTS.len();
            return Some(failure(declined!(
                "kubectl: simulation limit exceeded: more than {limit} kubectl processes on a node"
            )));
        };
        self.traffic.pod_clients.started = self.traffic.pod_clients.started.wrapping_add(1);
        let number = self.traffic.pod_clients.started;
        let client = PodClient {
            kubectl: PodKubectl::start(command, number, self.sim.now, &mut out),
            number,
            pod,
            call: call.clone(),
            returned: None,
            apiserver: None,
            has_response: false,
        };
        self.apply_client_effects(address, client, &mut out);
        None
    }

    /// Hands a pod's call to its own address `ip` to the `kubectl port-forward` that listens there.
    /// Returns whether there is one.
    pub(super) fn forward_pod_call(
        &mut self,
        call: &Call,
        ip: Ipv4Addr,
        trace: &CallTrace,
    ) -> bool {
        // A pod that forwards a port to itself would otherwise never reach a server.
        if call.call.process == orrery_images::Call::RUNTIME {
            return false;
        }
        let request = &call.call.want;
        let found = self.traffic.pod_clients.running.iter().find(|(_, client)| {
            client.call.pod == call.pod
                && client.kubectl.process.listener().is_some_and(|it| it.forwards(ip, request))
                && self.is_awaited(trace.host, client)
        });
        let Some((&address, client)) = found else { return false };
        let mut client = PodClient::clone(client);
        let mut out = Out::new();
        out.open(self.sim.now, trace.last);
        let line = client.kubectl.process.forward(call.number, request, &mut out);
        client.kubectl.output.printed.extend(line.map(|line| (Stream::Out, line.into())));
        self.apply_client_effects(address, client, &mut out);
        true
    }

    /// Gives the results of a `kubectl port-forward` to the programs that have called it.
    fn complete_forwarded(&mut self, client: &mut PodClient, trace: &CallTrace) {
        for (number, result) in client.kubectl.process.take_forwarded() {
            self.complete_call(trace.host, number, result, trace);
        }
    }

    /// Returns whether the program that started a process still waits for it.
    fn is_awaited(&self, host: HostId, client: &PodClient) -> bool {
        let runtime =
            self.hosts.kubelet(host).and_then(|kubelet| kubelet.runtime().pod(client.pod));
        let Some(processes) = runtime.and_then(|pod| pod.inside()) else { return false };
        match client.returned {
            Some(at) => self.sim.now.since(at) < RESUME_TIMEOUT,
            None => processes.is_waiting_for(&client.call.call),
        }
    }

    /// Passes a timer to the process that set it, unless that has exited.
    pub(crate) fn wake_pod_client(&mut self, host: HostId, timer: cli::Timer, cause: RecordId) {
        let mut running = self.traffic.pod_clients.running.iter();
        let found = running.find(|(_, client)| u64::from(client.number) == timer.0 >> 32);
        let Some(address) = found.map(|(address, _)| *address) else { return };
        let fired = Record::Timer(Component::Addons(host), Timer::Terminal(timer));
        let record = self.sim.record(Causes::one(cause), fired, &mut self.sink);
        self.run_pod_client(address, ProcessEvent::Timer(timer.0), record);
    }

    /// Passes an event to the process whose connection ends at `address`.
    pub(crate) fn run_pod_client(
        &mut self,
        address: Address,
        event: ProcessEvent,
        record: RecordId,
    ) {
        let Some(client) = self.traffic.pod_clients.running.remove(&address) else { return };
        if !self.is_awaited(address.host, &client) {
            self.traffic.pod_clients.running.insert(address, client);
            return self.close_pod_client(address, record);
        }
        let mut client = Arc::unwrap_or_clone(client);
        let mut trace = CallTrace::new(address.host, record, Duration::ZERO);
        match &event {
            ProcessEvent::Message(ToClient::Response(_, response)) if !client.has_response => {
                let code = response.result.as_ref().map_or_else(|status| status.code, |_| 200);
                self.record_hop(&mut trace, Hop::Answered("kube-apiserver".into(), code));
                client.has_response = true;
            }
            ProcessEvent::Disconnected => {
                client.apiserver = None;
                client.has_response = false;
            }
            _ => {}
        }
        let mut out = Out::new();
        out.open(self.sim.now, trace.last);
        if client.kubectl.output.exit.is_none() {
            client.kubectl.handle(self.sim.now, event, &mut out);
        }
        self.apply_client_effects(address, client, &mut out);
    }

    /// Sends a process's messages, sets its timers and delivers its output.
    fn apply_client_effects(&mut self, from: Address, mut client: PodClient, out: &mut Out) {
        let mut trace = CallTrace::new(from.host, out.current(), Duration::ZERO);
        for effect in out.drain() {
            match effect {
                Effect::Timer { at, token, cause } => {
                    let process =
                        Process { component: Component::Addons(from.host), incarnation: 0 };
                    self.sim.queue.push(at, Event::Timer(process, Timer::Terminal(token), cause));
                }
                Effect::Send { after, throttled, message, .. } => {
                    if client.apiserver.is_none() && matches!(message, ToServer::Request(..)) {
                        self.connect_pod_client(from, &mut client, &mut trace);
                    }
                    let Some(to) = client.apiserver else { continue };
                    let sent = self.sim.now + after + trace.elapsed;
                    let cause = trace.last;
                    let via = Transport::Stream;
                    let payload = Payload::ToServer(message);
                    let packet = Packet { from, to, via, through: None, sent, cause, payload };
                    if throttled { self.sim.throttle(packet) } else { self.transmit(packet) }
                }
                Effect::Record { .. } => {}
            }
        }
        self.complete_forwarded(&mut client, &trace);
        let output = &mut client.kubectl.output;
        if client.returned.is_none() && (output.exit.is_some() || !output.printed.is_empty()) {
            let has_exited = output.exit.is_some();
            let output = std::mem::take(output);
            self.complete_call(
                from.host,
                client.call.number,
                NetResult::Kubectl(output.into()),
                &trace,
            );
            if has_exited {
                return self.close_pod_client(from, trace.last);
            }
            client.returned = Some(self.sim.now + trace.elapsed);
        }
        self.traffic.pod_clients.running.insert(from, client.into());
    }

    /// Routes a process's connection to an apiserver, or ends the process with the error.
    fn connect_pod_client(&mut self, from: Address, client: &mut PodClient, trace: &mut CallTrace) {
        let (name, port) = client.kubectl.server.clone();
        let source = self.view().pod_source(from.host, &client.call.pod, client.call.call.from);
        let ip = source.as_ref().and_then(|source| self.resolve_name(source, &name, trace));
        let Some((source, ip)) = source.zip(ip) else {
            let reason = format!("dial tcp: lookup {name}: no such host");
            return client.kubectl.fail(format!("Unable to connect to the server: {reason}"));
        };
        match self.route_packet(&source, ip, orrery_network::Protocol::Tcp, port, trace) {
            Destination::Apiserver(at) => {
                client.apiserver = Some(self.topology.address(Component::Apiserver(at)));
                if !self.sim.network.is_open(from) {
                    self.sim.network.open(from);
                }
            }
            Destination::Dropped => {
                trace.elapsed += DIAL_TIMEOUT;
                let reason = format!("dial tcp {ip}:{port}: i/o timeout");
                client.kubectl.fail(format!("Unable to connect to the server: {reason}"));
            }
            Destination::Unresolved => {
                let reason = format!("dial tcp {ip}:{port}: connect: no route to host");
                client.kubectl.fail(format!("Unable to connect to the server: {reason}"));
            }
            Destination::Refused => client.kubectl.fail(format!(
                "The connection to the server {name}:{port} was refused - did you specify the right \
                 host or port?"
            )),
            _ => {
                let text = declined!("error: a server other than kube-apiserver is not simulated");
                client.kubectl.fail(text);
            }
        }
    }

    /// Removes a process and closes its connection.
    fn close_pod_client(&mut self, address: Address, record: RecordId) {
        if let Some(client) = self.traffic.pod_clients.running.remove(&address) {
            let mut client = Arc::unwrap_or_clone(client);
            client.kubectl.process.close_ports();
            self.complete_forwarded(
                &mut client,
                &CallTrace::new(address.host, record, Duration::ZERO),
            );
        }
        self.sim.drop_throttled(address);
        self.sim.close_port(address, record);
    }
}
