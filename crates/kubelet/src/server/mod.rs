//! The kubelet server: handles log, exec, attach, proxy and port-forward requests from apiservers.
//!
//! Models pkg/kubelet/server/server.go, pkg/kubelet/kubelet_pods.go (GetKubeletContainerLogs,
//! RunInContainer) and the container runtime's streaming server.
//!
//! A well-known server's log is computed from its spec on request. The first request that reaches
//! into a pod starts interpreting its programs. Invariant: without a request this module uses no
//! time or memory, and at most [`STREAMS_MAX`] requests are open at once.

mod exec;
mod forward;
mod log;
mod port;
pub(super) mod stats;

pub use log::Line;

use std::collections::BTreeMap;
use std::sync::Arc;

use super::Kubelet;
use super::cri::{Container as Run, PodRuntime};
use super::host::Out;
use super::message::Timer;
use super::start::HEAR;
use super::worker::PodWorker;
use orrery_api::rpc::{FromNode, NodeRequest, ToNode};
use orrery_api::types::Uid;
use orrery_api::{Connect, HttpResponse, Str, quote};
use orrery_sim::{Address, Duration, Time};

/// The maximum number of concurrent requests.
const STREAMS_MAX: usize = 256;
/// The maximum wait for the Services that a container's environment needs.
const PATIENCE: Duration = Duration::from_secs(1);
/// The longest interval between polls of an open stream.
const LOOK: Duration = Duration::from_secs(1);
/// The error for a container runtime that is not running.
pub const UNAVAILABLE: &str = "rpc error: code = Unavailable desc = connection error: desc = \"transport: \
     Error while dialing: dial unix /var/run/containerd/containerd.sock: connect: no such file or \
     directory\"";
const TEXT: &str = "text/plain";

/// The kubelet server's open requests.
#[derive(Clone, Default, Debug)]
pub struct Server {
    streams: BTreeMap<u32, Stream>,
    next: u32,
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
    wakes: Time,
    work: Work,
}

/// The state specific to each kind of request.
#[derive(Clone, Debug)]
enum Work {
    Log(log::Reading),
    Exec(exec::Running),
    Port,
    PortForward(forward::Forwarding),
}

/// The result of polling a stream.
enum Flow {
    /// Poll again at this time at the latest.
    Until(Time),
    Done,
}

/// The container instance that a request targets.
struct Found<'a> {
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
            ToNode::Ask(id, request) => self.on_ask((from, id), request, out),
            ToNode::Cancel(id) => self.forget(|client| client == (from, id), out),
            ToNode::Input(id, text) => {
                let mut streams = self.server.streams.iter_mut();
                let found = streams.find(|(_, stream)| stream.client == (from, id));
                let Some((&number, stream)) = found else { return };
                match &mut stream.work {
                    Work::Exec(running) => running.hear(&text),
                    Work::PortForward(all) => all.hear(&text),
                    Work::Log(_) | Work::Port => {}
                }
                self.look(number, out);
            }
        }
    }

    /// Closes the streams of an apiserver that disconnected.
    pub(super) fn on_node_disconnected(&mut self, peer: Address, out: &mut Out) {
        self.forget(|(from, _)| from == peer, out);
    }

    fn forget(&mut self, is_gone: impl Fn((Address, u32)) -> bool, out: &mut Out) {
        let is_gone = |_: &u32, stream: &mut Stream| is_gone(stream.client);
        let gone: Vec<_> = self.server.streams.extract_if(.., is_gone).collect();
        for (_, stream) in &gone {
            self.on_left(stream, out);
        }
    }

    fn on_ask(&mut self, client: (Address, u32), request: Arc<NodeRequest>, out: &mut Out) {
        if request.pod.name().is_empty() {
            let answer = match &*request.how {
                Connect::Proxy(options) if options.request.path.ends_with("healthz") => {
                    HttpResponse::new(200, TEXT, "ok")
                }
                Connect::Proxy(options) if options.request.path == "/metrics/resource" => {
                    self.resource_page(out.now()).into()
                }
                Connect::Proxy(options) if options.request.path == "/metrics/cadvisor" => {
                    self.cadvisor_page(out.now()).into()
                }
                Connect::Proxy(options) if options.request.path == "/stats/summary" => {
                    HttpResponse::new(
                        200,
                        "application/json",
                        self.summary(out.now()).to_json_pretty(),
                    )
                }
                _ => HttpResponse::new(404, TEXT, "404 page not found\n"),
            };
            return answer_with(client, answer, out);
        }
        match self.opened(client, &request, out.now()) {
            Ok(stream) => {
                self.server.next = self.server.next.wrapping_add(1);
                let number = self.server.next;
                self.server.streams.insert(number, stream);
                self.look(number, out);
            }
            Err((code, text)) => answer_with(client, HttpResponse::new(code, TEXT, text), out),
        }
    }

    /// Opens the stream for a request, or fails with an HTTP status code and message.
    fn opened(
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
            false => worker.position(&request.container).ok_or_else(|| {
                let (what, whose) = (quote(&request.container), quote(request.pod.name()));
                (404, format!("container {what} not found in pod {whose}"))
            })?,
        };
        let name = &worker.about.containers[at];
        let (attempt, work) = match &*request.how {
            Connect::Log(options) => {
                let run = log::run_of(worker, runtime, name, options.previous)?;
                (run.attempt, Work::Log(log::Reading::default()))
            }
            Connect::Exec(_) | Connect::Attach(_) if self.host.runtime.stopped_at.is_some() => {
                return Err((500, UNAVAILABLE.to_owned()));
            }
            Connect::Exec(options) | Connect::Attach(options) => {
                let run = runtime.and_then(|pod| pod.latest(name)).filter(|run| run.is_running());
                let run =
                    run.ok_or_else(|| (500, format!("container not found ({})", quote(name))))?;
                (run.attempt, Work::Exec(exec::Running::new(options)))
            }
            Connect::Proxy(_) => (0, Work::Port),
            Connect::PortForward(ports) => (0, Work::PortForward(forward::Forwarding::new(ports))),
        };
        let (request, pod) = (request.clone(), worker.uid());
        Ok(Stream { client, request, pod, at, attempt, since, wakes: Time::default(), work })
    }

    /// Polls a stream whose timer fired. Timers superseded by an earlier poll are ignored.
    pub(super) fn on_stream_timer(&mut self, number: u32, out: &mut Out) {
        if self.server.streams.get(&number).is_some_and(|stream| stream.wakes == out.now()) {
            self.look(number, out);
        }
    }

    /// Sends a stream's pending output and schedules its next poll.
    pub(super) fn look(&mut self, number: u32, out: &mut Out) {
        let Some(mut stream) = self.server.streams.remove(&number) else { return };
        let is_heard = self.host.objects.services().is_some();
        let flow = match &stream.work {
            Work::Log(_) => self.read_on(&mut stream, out),
            _ if !is_heard && out.now() < stream.since + PATIENCE => {
                self.host.follow_services(out);
                Flow::Until(out.now() + HEAR)
            }
            Work::Exec(_) => self.run_on(&mut stream, out),
            Work::Port => self.answer_at(&stream, out),
            Work::PortForward(_) => self.forward_on(&mut stream, out),
        };
        if let Flow::Until(time) = flow {
            let time = time.min(out.now() + LOOK).max(out.now() + Duration::from_millis(1));
            out.timer_at(time, Timer::Stream(number));
            stream.wakes = time;
            self.server.streams.insert(number, stream);
        }
    }

    /// Polls the streams of a pod that may have new output.
    pub(super) fn look_at_streams_of(&mut self, pod: Uid, out: &mut Out) {
        let inside = self.host.runtime.pod(pod).and_then(|runtime| runtime.inside());
        let has_news = |stream: &Stream| match &stream.work {
            Work::Exec(running) => running.has_news(inside, stream.wakes),
            _ => true,
        };
        let of_pod = self.server.streams.iter();
        let of_pod = of_pod.filter(|(_, stream)| stream.pod == pod && has_news(stream));
        for number in of_pod.map(|(number, _)| *number).collect::<Vec<_>>() {
            self.look(number, out);
        }
    }

    /// Returns the container instance that a stream targets, if it still exists.
    fn found(&self, stream: &Stream) -> Option<Found<'_>> {
        let worker = self.workers.get(&stream.pod)?;
        let name = worker.about.containers.get(stream.at)?;
        let runtime = self.host.runtime.pod(stream.pod)?;
        let is_it = |run: &&Run| run.name == *name && run.attempt == stream.attempt;
        let run = runtime.containers().iter().find(is_it)?;
        let (started, ended) = run.times()?;
        Some(Found { worker, run, started, ended })
    }

    /// Starts interpreting a pod's programs.
    pub(super) fn enter(&mut self, pod: Uid) {
        if let Some(worker) = self.workers.get(&pod) {
            worker.enter(&mut self.host);
        }
    }
}

/// Returns the newest instance of a container that has started, if any.
fn last_run<'a>(runtime: Option<&'a PodRuntime>, name: &str) -> Option<&'a Run> {
    let runtime = runtime?;
    let latest = runtime.latest(name)?;
    if latest.times().is_some() { Some(latest) } else { runtime.previous(name) }
}

fn answer_with((client, id): (Address, u32), answer: HttpResponse, out: &mut Out) {
    out.send(client, FromNode::Answer(id, Arc::new(answer)).into());
}

fn more((client, id): (Address, u32), text: impl Into<Str>, out: &mut Out) {
    out.send(client, FromNode::More(id, text.into()).into());
}

fn end((client, id): (Address, u32), out: &mut Out) {
    out.send(client, FromNode::End(id).into());
}
