//! The time that a server takes for a request: its wait for the CPU, and the work itself.
//!
//! Departure: requests use the CPU in the order of their arrival, so the time of a response is
//! known when its request arrives. A probe waits its turn and takes no time of its own.

use std::sync::Arc;

use super::container::ContainerInstance;
use super::http::{self, Reply};
use super::nginx::LastResponse;
use super::test_servers;
use super::view::View;
use orrery_api::{HttpRequest, Str};
use orrery_sim::{Duration, Time};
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
    /// The reply; `None` if the server hangs.
    pub reply: Option<Reply>,
    /// The time until the reply is sent.
    pub duration: Duration,
    /// True if most of that time is spent waiting for the CPU.
    pub lacks_cpu: bool,
    /// True if the server has become slow enough to fail a probe.
    pub delays_probes: bool,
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
    pub fn accept(
        &mut self,
        port: u16,
        (request, client): (&HttpRequest, &str),
    ) -> Result<Accepted, Refusal> {
        let found = match request.method == DATAGRAM {
            true => self.udp_socket(port),
            false => self.listener_for(port, client),
        };
        let at = found.map(|(at, _)| at).ok_or_else(|| self.refusal(port))?;
        let now = self.now;
        let container = self.containers[at].as_mut().ok_or(Refusal::NoListener)?;
        let (server, cpu_time) = (container.id(), container.request_cpu());
        if container.requests.is_hung(now) {
            container.requests.is_stuck = true;
            let (duration, lacks_cpu, delays_probes) = Default::default();
            return Ok(Accepted { server, reply: None, duration, lacks_cpu, delays_probes });
        }
        if !cpu_time.is_zero() && container.meter.backlog(now) >= cpu_time * BACKLOG_MAX {
            return Err(Refusal::Backlog);
        }
        let on_cpu = container.meter.enqueue(cpu_time, container.cpu_rate(), now);
        let idle = container.overrides.0.request_time
            + test_servers::delay(&container.config.image, request);
        let (duration, requests) = (on_cpu + idle, &mut container.requests);
        requests.last_response = requests.last_response.max(now + duration);
        let delays_probes = on_cpu >= PROBE_TIMEOUT_MIN && now >= requests.backlog_reported_until;
        if delays_probes {
            requests.backlog_reported_until = now + PROBE_TIMEOUT_MIN;
        }
        let reply = Some(http::serve(self, port, request, client).ok_or(Refusal::NoListener)?);
        let lacks_cpu = on_cpu - cpu_time > duration / 2;
        Ok(Accepted { server, reply, duration, lacks_cpu, delays_probes })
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

    /// Returns whether a request to a port takes a time that a user would notice.
    pub(super) fn is_slow(&self, port: u16, request: &HttpRequest) -> bool {
        const NOTICEABLE: Duration = Duration::from_millis(1);
        self.is_unresponsive(port, NOTICEABLE)
            || self.container_at(port).is_some_and(|it| {
                let delay = test_servers::delay(&it.config.image, request);
                it.overrides.0.request_time + it.request_cpu() + delay >= NOTICEABLE
            })
    }
}
