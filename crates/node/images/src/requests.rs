//! The time that a server takes for a request: its wait for the CPU, and the work itself.
//!
//! Departure: requests use the CPU in the order of their arrival, so the time of a response is
//! known when its request arrives. A probe waits its turn and takes no time of its own.

use std::sync::Arc;

use super::container::ContainerInstance;
use super::container_config::ContainerConfig;
use super::http::{self, Reply};
use super::listeners::{Handler, Listener, Protocol};
use super::nginx::LastResponse;
use super::test_servers;
use super::view::View;
use orrery_api::{HttpRequest, Str};
use orrery_sim::{Duration, Time};
use orrery_userland::Stream;
use orrery_userland::net::DATAGRAM;

/// The most requests that wait for a container's CPU: the listen backlog of nginx, httpd and node.
const BACKLOG_MAX: u32 = 511;
/// The shortest timeout of a probe.
const PROBE_TIMEOUT_MIN: Duration = Duration::from_secs(1);

/// The requests of one container's server.
#[derive(Clone, Default, Debug)]
pub(crate) struct Requests {
    /// The time of the last response to the requests so far.
    last_response: Time,
    /// True if it has accepted a request that it never answers.
    is_stuck: bool,
    /// The number of requests for which it is making calls.
    pub held: u32,
    /// The time from which it answers nothing.
    pub hangs_at: Option<Time>,
    /// The ports that it has listened on and closed.
    pub closed_ports: Vec<u16>,
    /// The time until which its probes know of its backlog.
    backlog_reported_until: Time,
    pub last_of_nginx: Option<Arc<LastResponse>>,
}

/// One run of a container's program.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ServerId {
    pub container: Str,
    pub attempt: u32,
}

/// A request that a server has accepted.
#[derive(Clone, PartialEq, Debug)]
pub struct Accepted {
    pub server: ServerId,
    /// The reply; `None` if the server hangs, or holds the request.
    pub reply: Option<Reply>,
    pub held: Option<HeldRequest>,
    /// The time until the reply is sent.
    pub duration: Duration,
    /// True if most of that time is spent waiting for the CPU.
    pub lacks_cpu: bool,
    /// True if the server has become slow enough to fail a probe.
    pub delays_probes: bool,
}

/// What the cluster network knows about a request that its server does not.
pub struct Handling<'a> {
    /// True if the request stands for one in the server's own protocol, where that is not HTTP.
    pub speaks_any_protocol: bool,
    /// Tells whether the container with a name makes calls before it responds.
    pub makes_calls: &'a dyn Fn(&Str) -> bool,
}

/// A request that waits for its server's calls, until [`View::complete`].
#[derive(Clone, PartialEq, Debug)]
pub struct HeldRequest {
    server: ServerId,
    /// The index of the server's container.
    at: usize,
    /// The listener that accepted it, which a draining server may have closed since.
    listener: Listener,
    speaks_any_protocol: bool,
}

/// The end of a held request.
#[derive(Clone, Copy, Debug)]
pub enum Completion<'a> {
    Respond,
    /// A required call has failed, for this reason.
    Fail(&'a str),
    /// The client has gone.
    Abandon,
}

impl Handling<'static> {
    pub const PLAIN: Self = Self { speaks_any_protocol: false, makes_calls: &|_| false };
}

impl HeldRequest {
    /// Returns the name of the container that holds it.
    pub fn container(&self) -> &Str {
        &self.server.container
    }
}

/// The reason that a pod does not accept a connection.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Refusal {
    /// Its server has started and has not opened the port yet.
    Starting,
    /// Its server has closed the port or exited.
    Stopped,
    /// Nothing has listened on the port.
    NoListener,
    /// The server's backlog is full, so the kernel drops the packet.
    Backlog,
}

impl Requests {
    /// Returns the time at which all requests are answered; `None` if one never is.
    pub(crate) fn finished_at(&self) -> Option<Time> {
        (!self.is_stuck).then_some(self.last_response)
    }

    pub(crate) fn is_hung(&self, now: Time) -> bool {
        self.hangs_at.is_some_and(|at| at <= now)
    }
}

impl ContainerInstance {
    fn id(&self) -> ServerId {
        ServerId { container: self.config.name.clone(), attempt: self.attempt }
    }

    /// Returns the CPU time of one request.
    pub(super) fn request_cpu(&self) -> Duration {
        self.overrides.0.request_cpu.unwrap_or(self.config.image.request)
    }
}

impl View<'_> {
    /// Passes a request to the server on a port, which logs it and charges its CPU time.
    pub fn accept(&mut self, port: u16, sent: (&HttpRequest, &str)) -> Result<Accepted, Refusal> {
        self.accept_with(port, sent, &Handling::PLAIN)
    }

    /// Does what [`Self::accept`] does, and holds the request if the server makes calls for it.
    #[doc(hidden)]
    pub fn accept_with(
        &mut self,
        port: u16,
        (request, client): (&HttpRequest, &str),
        handling: &Handling<'_>,
    ) -> Result<Accepted, Refusal> {
        let found = match request.method == DATAGRAM {
            true => self.udp_socket(port),
            false => self.listener_for(port, client),
        };
        let (at, listener) = found.ok_or_else(|| self.refusal(port))?;
        let listener = listener.clone();
        let now = self.now;
        let container = self.containers[at].as_mut().ok_or(Refusal::NoListener)?;
        let server = container.id();
        let cpu_time = container.request_cpu();
        if container.requests.is_hung(now) {
            container.requests.is_stuck = true;
            let (duration, lacks_cpu, delays_probes) = Default::default();
            return Ok(Accepted {
                server,
                reply: None,
                held: None,
                duration,
                lacks_cpu,
                delays_probes,
            });
        }
        if !cpu_time.is_zero() && container.meter.backlog(now) >= cpu_time * BACKLOG_MAX {
            return Err(Refusal::Backlog);
        }
        container.record_usage(now);
        let on_cpu = container.meter.enqueue(cpu_time, container.cpu_rate(), now);
        let idle = container.overrides.0.request_time
            + test_servers::delay(&container.config.image, request);
        let duration = on_cpu + idle;
        let requests = &mut container.requests;
        requests.last_response = requests.last_response.max(now + duration);
        let delays_probes = on_cpu >= PROBE_TIMEOUT_MIN && now >= requests.backlog_reported_until;
        if delays_probes {
            requests.backlog_reported_until = now + PROBE_TIMEOUT_MIN;
        }
        let lacks_cpu = on_cpu - cpu_time > duration / 2;
        let speaks_any_protocol = handling.speaks_any_protocol;
        let held = HeldRequest { server: server.clone(), at, listener, speaks_any_protocol };
        let mut accepted =
            Accepted { server, reply: None, held: None, duration, lacks_cpu, delays_probes };
        if (handling.makes_calls)(held.container()) {
            requests.held += 1;
            accepted.held = Some(held);
        } else {
            accepted.reply = Some(self.reply_to(&held, request, client));
        }
        Ok(accepted)
    }

    /// Ends a held request. Returns the reply, unless the client or the server has gone.
    #[doc(hidden)]
    pub fn complete(
        &mut self,
        held: &HeldRequest,
        (request, client): (&HttpRequest, &str),
        completion: Completion<'_>,
    ) -> Option<Reply> {
        let container = self.containers.get_mut(held.at)?.as_mut();
        let container = container.filter(|it| it.attempt == held.server.attempt)?;
        container.requests.held = container.requests.held.saturating_sub(1);
        match completion {
            Completion::Respond => Some(self.reply_to(held, request, client)),
            Completion::Fail(reason) => {
                let line = format!("{} {} 500: {reason}\n", request.method, request.path);
                container.log(self.now, Stream::Err, &line);
                Some(Reply::Ready(http::plain(500, &format!("Internal Server Error: {reason}\n"))))
            }
            Completion::Abandon => None,
        }
    }

    fn reply_to(&mut self, held: &HeldRequest, request: &HttpRequest, client: &str) -> Reply {
        let listener = &held.listener;
        if held.speaks_any_protocol && matches!(listener.protocol, Protocol::Tcp | Protocol::Grpc) {
            if let Some(container) = &mut self.containers[held.at] {
                container.request_count += 1;
                container.last_request_at = self.now;
            }
            let code = if self.answers_with_error(listener.port) { 503 } else { 200 };
            return Reply::Ready(http::plain(code, ""));
        }
        http::serve_at(self, held.at, listener.clone(), request, client)
    }

    /// Returns whether the server on a port may make calls for a request. Only the cluster network
    /// knows them, so such a request must pass through it.
    #[doc(hidden)]
    pub fn may_make_calls(&self, port: u16) -> bool {
        let Some((at, listener)) = self.listener(port) else { return false };
        self.containers[at].as_ref().is_some_and(|container| {
            let is_application = matches!(listener.handler, Handler::Other(_))
                && listener.protocol != Protocol::Tcp
                && container.config.image.may_have_unknown_calls();
            is_application || container.overrides.0.has_calls
        })
    }

    /// Returns the configurations with which the pod's containers have started.
    #[doc(hidden)]
    pub fn container_configs(&self) -> Vec<Arc<ContainerConfig>> {
        self.containers.iter().flatten().map(|container| container.config.clone()).collect()
    }

    /// Returns why nothing accepts connections on a port.
    pub fn refusal(&self, port: u16) -> Refusal {
        let containers = || self.containers.iter().flatten();
        let mut planned = containers().flat_map(ContainerInstance::all_listeners);
        if self.listener(port).is_none() && planned.any(|it| it.port == port) {
            Refusal::Starting
        } else if containers().any(|it| it.requests.closed_ports.contains(&port)) {
            Refusal::Stopped
        } else {
            Refusal::NoListener
        }
    }

    fn container_at(&self, port: u16) -> Option<&ContainerInstance> {
        self.containers[self.listener(port)?.0].as_ref()
    }

    /// Returns the server that listens on a port.
    pub fn server_at(&self, port: u16) -> Option<ServerId> {
        self.container_at(port).map(ContainerInstance::id)
    }

    /// Returns whether the server on a port hangs, or has requests for the CPU until after `limit`.
    pub fn is_unresponsive(&self, port: u16, limit: Duration) -> bool {
        self.container_at(port).is_some_and(|container| {
            container.requests.is_hung(self.now) || container.meter.wait(self.now) >= limit
        })
    }

    /// Returns whether the server on a port is told to answer with an error.
    pub fn answers_with_error(&self, port: u16) -> bool {
        self.container_at(port).is_some_and(ContainerInstance::answers_with_error)
    }

    /// Returns whether a request to a port may take a time that a user would notice.
    pub(super) fn is_slow(&self, port: u16, request: &HttpRequest) -> bool {
        const NOTICEABLE: Duration = Duration::from_millis(1);
        self.is_unresponsive(port, NOTICEABLE)
            || self.may_make_calls(port)
            || self.container_at(port).is_some_and(|it| {
                let delay = test_servers::delay(&it.config.image, request);
                it.overrides.0.request_time + it.request_cpu() + delay >= NOTICEABLE
            })
    }
}
