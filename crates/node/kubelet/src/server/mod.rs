//! The kubelet server: handles log, exec, attach, proxy and port-forward requests from apiservers.
//!
//! Models pkg/kubelet/server/server.go, pkg/kubelet/kubelet_pods.go (GetKubeletContainerLogs,
//! RunInContainer) and the container runtime's streaming server.
//!
//! A well-known server's log is computed from its spec on request. The first request that reaches
//! into a pod starts interpreting its programs. Invariant: without a request this module uses no
//! time or memory, and at most [`STREAMS_MAX`] requests are open at once.

mod component_log;
mod configz;
mod exec;
mod forward;
mod log;
mod pages;
mod port;
pub(super) mod stats;
mod tunnel;

pub(crate) use log::LogLine;

use std::collections::BTreeMap;
use std::sync::Arc;

use super::Kubelet;
use super::cri::{Container as Run, PodRuntime};
use super::node_context::Out;
use super::start::CACHE_POLL_INTERVAL;
use super::timer::Timer;
use super::worker::PodWorker;
use orrery_api::rpc::{FromNode, NodeRequest, ToNode};
use orrery_api::types::Uid;
use orrery_api::{Connect, HttpResponse, quote};
use orrery_sim::{Address, Duration, Printout, Time};

/// The maximum number of concurrent requests.
const STREAMS_MAX: usize = 256;
/// The maximum wait for the Services that a container's environment needs.
const SERVICES_TIMEOUT: Duration = Duration::from_secs(1);
/// The longest interval between polls of an open stream.
const POLL_INTERVAL: Duration = Duration::from_secs(1);
/// The error for a container runtime that is not running.
pub(crate) const UNAVAILABLE: &str = "rpc error: code = Unavailable desc = connection error: desc = \"transport: \
     Error while dialing: dial unix /var/run/containerd/containerd.sock: connect: no such file or \
     directory\"";
const TEXT_PLAIN: &str = "text/plain";

/// The kubelet server's open requests.
#[derive(Clone, Default, Debug)]
pub(crate) struct Server {
    streams: BTreeMap<u32, Stream>,
    next: u32,
    /// The time of the reply that the stream being polled waits for, if that is known.
    next_reply: Option<Time>,
}

/// An open request.
#[derive(Clone, Debug)]
struct Stream {
    /// The client's address and request ID.
    client: (Address, u32),
    request: Arc<NodeRequest>,
    pod: Uid,
    /// The container index.
    at: usize,
    /// The container attempt.
    attempt: u32,
    /// The request's arrival time.
    since: Time,
    /// The time of the next scheduled poll.
    next_poll: Time,
    kind: StreamKind,
}

/// The state specific to each kind of request.
#[derive(Clone, Debug)]
enum StreamKind {
    Log(log::LogCursor),
    Exec(exec::ExecSession),
    /// A request to a port, with the ID of the pending reply once the server has forwarded it.
    Port(Option<u32>),
    PortForward(forward::PortForwardSession),
    Tunnel(tunnel::Tunnel),
}

/// The result of polling a stream.
enum StreamPoll {
    /// Poll again at this time at the latest.
    Until(Time),
    Done,
}

/// The container instance that a request targets.
struct StreamTarget<'a> {
    worker: &'a PodWorker,
    run: &'a Run,
    started: Time,
    /// The exit time, if it has exited.
    ended: Option<Time>,
}

impl Kubelet {
    /// Handles a request, cancellation or stream input from an apiserver.
    pub(super) fn on_node_message(&mut self, from: Address, message: ToNode, out: &mut Out) {
        match message {
            ToNode::Ask(id, request) => self.on_request((from, id), request, out),
            ToNode::Cancel(id) => self.close_streams(|client| client == (from, id), out),
            ToNode::Input(id, text) => {
                let mut streams = self.server.streams.iter_mut();
                let found = streams.find(|(_, stream)| stream.client == (from, id));
                let Some((&number, stream)) = found else { return };
                match &mut stream.kind {
                    StreamKind::Exec(running) => running.on_client_message(&text),
                    StreamKind::PortForward(all) => all.on_client_message(&text),
                    StreamKind::Tunnel(tunnel) => tunnel.received.push(text),
                    StreamKind::Log(_) | StreamKind::Port(_) => {}
                }
                self.poll_stream(number, out);
            }
        }
    }

    /// Closes the streams of an apiserver that disconnected.
    pub(super) fn on_node_disconnected(&mut self, peer: Address, out: &mut Out) {
        self.close_streams(|(from, _)| from == peer, out);
    }

    fn close_streams(&mut self, is_gone: impl Fn((Address, u32)) -> bool, out: &mut Out) {
        let is_gone = |_: &u32, stream: &mut Stream| is_gone(stream.client);
        let gone: Vec<_> = self.server.streams.extract_if(.., is_gone).collect();
        for (_, stream) in &gone {
            self.on_client_disconnected(stream, out);
        }
    }

    fn on_request(&mut self, client: (Address, u32), request: Arc<NodeRequest>, out: &mut Out) {
        if request.pod.name().is_empty() {
            let response = match &*request.how {
                Connect::Proxy(options) => self.node_page(&options.request, out.now()),
                _ => HttpResponse::new(404, TEXT_PLAIN, "404 page not found\n"),
            };
            return respond(client, response, out);
        }
        match self.open_stream(client, &request, out.now()) {
            Ok(stream) => {
                self.server.next = self.server.next.wrapping_add(1);
                let number = self.server.next;
                self.server.streams.insert(number, stream);
                self.poll_stream(number, out);
            }
            Err((code, text)) => respond(client, HttpResponse::new(code, TEXT_PLAIN, text), out),
        }
    }

    /// Opens the stream for a request, or fails with an HTTP status code and message.
    fn open_stream(
        &self,
        client: (Address, u32),
        request: &Arc<NodeRequest>,
        since: Time,
    ) -> Result<Stream, (u16, String)> {
        if self.server.streams.len() >= STREAMS_MAX {
            return Err((429, "too many requests".to_owned()));
        }
        let worker = self.workers.values().find(|worker| worker.about.pod == request.pod);
        let worker = worker.ok_or_else(|| (404, "pod does not exist".to_owned()))?;
        let runtime = self.host.runtime.pod(worker.uid());
        let listens = matches!(*request.how, Connect::Proxy(_) | Connect::PortForward(_));
        let at = match listens {
            true => worker.pod.spec.init_containers.len(),
            false => worker.container_index(&request.container).ok_or_else(|| {
                let container_name = quote(&request.container);
                let pod_name = quote(request.pod.name());
                (404, format!("container {container_name} not found in pod {pod_name}"))
            })?,
        };
        let name = &worker.about.containers[at];
        let (attempt, kind) = match &*request.how {
            Connect::Log(options) => {
                let run = log::select_instance(worker, runtime, name, options.previous)?;
                (run.attempt, StreamKind::Log(log::LogCursor::default()))
            }
            Connect::Exec(_) | Connect::Attach(_) | Connect::PortForward(_)
                if self.host.runtime.stopped_at.is_some() =>
            {
                return Err((500, UNAVAILABLE.to_owned()));
            }
            Connect::Exec(options) | Connect::Attach(options) => {
                let run = runtime.and_then(|pod| pod.latest(name)).filter(|run| run.is_running());
                let run =
                    run.ok_or_else(|| (500, format!("container not found ({})", quote(name))))?;
                (run.attempt, StreamKind::Exec(exec::ExecSession::new(options)))
            }
            Connect::Proxy(_) => (0, StreamKind::Port(None)),
            Connect::PortForward(ports) if ports.is_empty() => {
                let sandbox = runtime.and_then(|pod| pod.sandbox.as_ref()).filter(|it| it.ready);
                let sandbox =
                    sandbox.ok_or_else(|| (500, "sandbox container is not running".to_owned()))?;
                (0, StreamKind::Tunnel(tunnel::Tunnel::new(sandbox.id)))
            }
            Connect::PortForward(ports) => {
                (0, StreamKind::PortForward(forward::PortForwardSession::new(ports)))
            }
        };
        let request = request.clone();
        let pod = worker.uid();
        Ok(Stream { client, request, pod, at, attempt, since, next_poll: Time::default(), kind })
    }

    /// Polls a stream whose timer fired. Timers superseded by an earlier poll are ignored.
    pub(super) fn on_stream_timer(&mut self, number: u32, out: &mut Out) {
        if self.server.streams.get(&number).is_some_and(|stream| stream.next_poll == out.now()) {
            self.poll_stream(number, out);
        }
    }

    /// Sends a stream's pending output and schedules its next poll.
    pub(super) fn poll_stream(&mut self, number: u32, out: &mut Out) {
        let Some(mut stream) = self.server.streams.remove(&number) else { return };
        let has_services = self.host.objects.services().is_some();
        let flow = match &stream.kind {
            StreamKind::Log(_) => self.poll_log(&mut stream, out),
            StreamKind::Tunnel(_) => self.poll_tunnel(&mut stream, out),
            _ if !has_services && out.now() < stream.since + SERVICES_TIMEOUT => {
                self.host.watch_services(out);
                StreamPoll::Until(out.now() + CACHE_POLL_INTERVAL)
            }
            StreamKind::Exec(_) => self.poll_exec(&mut stream, out),
            StreamKind::Port(_) => self.serve_proxy(&mut stream, out),
            StreamKind::PortForward(_) => self.poll_port_forward(&mut stream, out),
        };
        let next_reply = self.server.next_reply.take();
        if let StreamPoll::Until(time) = flow {
            let time = next_reply.map_or(time, |due| due.min(time));
            let time =
                time.min(out.now() + POLL_INTERVAL).max(out.now() + Duration::from_millis(1));
            out.timer_at(time, Timer::Stream(number));
            stream.next_poll = time;
            self.server.streams.insert(number, stream);
        }
    }

    /// Polls the streams of a pod that may have new output.
    pub(super) fn poll_pod_streams(&mut self, pod: Uid, out: &mut Out) {
        let inside = self.host.runtime.pod(pod).and_then(|runtime| runtime.inside());
        let needs_poll = |stream: &Stream| match &stream.kind {
            StreamKind::Exec(running) => running.needs_poll(inside, stream.next_poll),
            StreamKind::Tunnel(_) => false,
            _ => true,
        };
        let of_pod = self.server.streams.iter();
        let of_pod = of_pod.filter(|(_, stream)| stream.pod == pod && needs_poll(stream));
        for number in of_pod.map(|(number, _)| *number).collect::<Vec<_>>() {
            self.poll_stream(number, out);
        }
    }

    /// Returns the container instance that a stream targets, if it still exists.
    fn stream_target(&self, stream: &Stream) -> Option<StreamTarget<'_>> {
        let worker = self.workers.get(&stream.pod)?;
        let name = worker.about.containers.get(stream.at)?;
        let runtime = self.host.runtime.pod(stream.pod)?;
        let is_match = |run: &&Run| run.name == *name && run.attempt == stream.attempt;
        let run = runtime.containers().iter().find(is_match)?;
        let (started, ended) = run.times()?;
        Some(StreamTarget { worker, run, started, ended })
    }

    /// Starts interpreting a pod's programs.
    pub(super) fn start_interpreting(&mut self, pod: Uid) {
        if let Some(worker) = self.workers.get(&pod) {
            worker.start_interpreting(&mut self.host);
        }
    }
}

/// Returns the newest instance of a container that has started, if any.
fn last_run<'a>(runtime: Option<&'a PodRuntime>, name: &str) -> Option<&'a Run> {
    let runtime = runtime?;
    let latest = runtime.latest(name)?;
    if latest.times().is_some() { Some(latest) } else { runtime.previous(name) }
}

fn respond((client, id): (Address, u32), response: HttpResponse, out: &mut Out) {
    out.send(client, FromNode::Answer(id, Arc::new(response)).into());
}

fn send_chunk((client, id): (Address, u32), text: impl Into<Printout>, out: &mut Out) {
    let text: Printout = text.into();
    let chunk = if text.is_declined() { FromNode::Declining } else { FromNode::More };
    out.send(client, chunk(id, text.into_string().into()).into());
}

fn end_stream((client, id): (Address, u32), out: &mut Out) {
    out.send(client, FromNode::End(id).into());
}
