//! The kubelet's own API, as far as apiservers ask: logs, programs in containers, ports of pods.
//!
//! Models pkg/kubelet/server/server.go, pkg/kubelet/kubelet_pods.go (GetKubeletContainerLogs,
//! RunInContainer) and the streaming server of the container runtime.
//!
//! What a server has printed is worked out from its manifest when it is asked for; from the first
//! request on that reaches into a pod, what runs there is gone through. Invariant: without a
//! request nothing here takes time or room, and there are never more than [`STREAMS_MAX`] requests
//! at once.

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

/// How many requests are served at once.
const STREAMS_MAX: usize = 256;
/// How long to wait to hear of the Services that containers see.
const PATIENCE: Duration = Duration::from_secs(1);
/// How often it is looked whether something that is followed has ended.
const LOOK: Duration = Duration::from_secs(1);
/// What is said of a container runtime that does not run.
pub const UNAVAILABLE: &str = "rpc error: code = Unavailable desc = connection error: desc = \"transport: \
     Error while dialing: dial unix /var/run/containerd/containerd.sock: connect: no such file or \
     directory\"";
/// What text is.
const TEXT: &str = "text/plain";

/// Requests under way.
#[derive(Clone, Default, Debug)]
pub struct Server {
    streams: BTreeMap<u32, Stream>,
    next: u32,
}

/// A request under way.
#[derive(Clone, Debug)]
struct Stream {
    /// Who asked, and under what number.
    client: (Address, u32),
    request: Arc<NodeRequest>,
    pod: Uid,
    /// The container, by its number.
    at: usize,
    /// Which of its runs.
    attempt: u32,
    /// When it came.
    since: Time,
    /// When it is looked at next, if nothing comes before.
    wakes: Time,
    work: Work,
}

/// What a request needs beside its container.
#[derive(Clone, Debug)]
enum Work {
    Log(log::Reading),
    Exec(exec::Running),
    Port,
    PortForward(forward::Forwarding),
}

/// Whether a stream goes on.
enum Flow {
    /// Look again then, if not before.
    Until(Time),
    Done,
}

/// The run of a container that a request is about.
struct Found<'a> {
    worker: &'a PodWorker,
    run: &'a Run,
    started: Time,
    /// When it ended, if it has.
    ended: Option<Time>,
}

impl Kubelet {
    /// An apiserver asks.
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

    /// An apiserver has gone.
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

    /// The stream that a request opens, or why there is none: a status code and a text.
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

    /// Looks at a stream whose time has come. A timer that was set before something came in between
    /// has been replaced, and does nothing.
    pub(super) fn on_stream_timer(&mut self, number: u32, out: &mut Out) {
        if self.server.streams.get(&number).is_some_and(|stream| stream.wakes == out.now()) {
            self.look(number, out);
        }
    }

    /// Sees what there is to tell on a stream.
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

    /// Something has happened in a pod: who follows it hears of it.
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

    /// The run of a container that a stream is about, if anything of it is left.
    fn found(&self, stream: &Stream) -> Option<Found<'_>> {
        let worker = self.workers.get(&stream.pod)?;
        let name = worker.about.containers.get(stream.at)?;
        let runtime = self.host.runtime.pod(stream.pod)?;
        let is_it = |run: &&Run| run.name == *name && run.attempt == stream.attempt;
        let run = runtime.containers().iter().find(is_it)?;
        let (started, ended) = run.times()?;
        Some(Found { worker, run, started, ended })
    }

    /// Lets what runs in a pod be gone through from now on.
    pub(super) fn enter(&mut self, pod: Uid) {
        if let Some(worker) = self.workers.get(&pod) {
            worker.enter(&mut self.host);
        }
    }
}

/// The last run of a container that has started, if there is one.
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
