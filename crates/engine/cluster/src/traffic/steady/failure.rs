//! A failed request of steady traffic: what its client saw, and the cause.

use std::fmt;
use std::net::Ipv4Addr;
use std::sync::Arc;

use super::super::CallError;
use super::{Plan, Span};
use orrery_api::Str;
use orrery_sim::{HostId, Time};
use orrery_userland::net::NetResult;

/// The reason that a request failed.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Cause {
    ClientDown,
    ContainerDown,
    CpuStarved,
    ErrorStatus,
    InFlightAtExit,
    NetworkPolicy,
    NoEndpoints,
    NoFreeConnection,
    NoService,
    NodeLost,
    NotListeningYet,
    PortClosed,
    ServerHung,
    SlowResponse,
    StaleRule,
    Tls,
}

/// What the client of a failed request saw.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Symptom {
    Refused,
    NoRoute,
    ConnectTimeout,
    ReadTimeout,
    /// The connection ended without a response.
    Closed,
    /// A response with this status code.
    Status(u16),
    /// The name of a call's host did not resolve.
    UnknownHost,
}

/// The pod that a request was sent to.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Backend {
    pub ip: Ipv4Addr,
    pub port: u16,
    /// Its name, if it accepted the connection.
    pub name: Option<Str>,
}

/// A failed request. Its `client`, `cause`, `error` and `backend` are those of the hop that caused
/// the failure.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Failure {
    pub plan: Arc<Plan>,
    /// The request's index in its stream.
    pub index: u64,
    pub client: HostId,
    pub sent: Time,
    /// The time at which the client gave up.
    pub ended: Time,
    pub cause: Cause,
    pub symptom: Symptom,
    pub error: Option<CallError>,
    pub backend: Option<Backend>,
    /// Its hops in depth-first order, starting with the user's own request.
    pub spans: Vec<Span>,
    /// The index of the hop that caused the failure.
    pub root: usize,
}

impl Cause {
    /// Every cause with its name in a report.
    pub const ALL: [(Self, &str); 16] = [
        (Self::ClientDown, "client-down"),
        (Self::ContainerDown, "container-down"),
        (Self::CpuStarved, "cpu-starved"),
        (Self::ErrorStatus, "error-status"),
        (Self::InFlightAtExit, "in-flight-at-exit"),
        (Self::NetworkPolicy, "network-policy"),
        (Self::NoEndpoints, "no-endpoints"),
        (Self::NoFreeConnection, "no-free-connection"),
        (Self::NoService, "no-service"),
        (Self::NodeLost, "node-lost"),
        (Self::NotListeningYet, "not-listening-yet"),
        (Self::PortClosed, "port-closed"),
        (Self::ServerHung, "server-hung"),
        (Self::SlowResponse, "slow-response"),
        (Self::StaleRule, "stale-rule"),
        (Self::Tls, "tls"),
    ];

    pub const fn name(self) -> &'static str {
        Self::ALL[self as usize].1
    }

    /// Returns the cause of a hop's failure.
    pub(super) fn of(span: &Span) -> Self {
        use CallError as E;
        let Some(error) = &span.error else {
            return match span.symptom {
                Some(Symptom::Status(_)) => Self::ErrorStatus,
                // Any other connection that a server closes has an error.
                Some(Symptom::Closed) => Self::Tls,
                _ => Self::SlowResponse,
            };
        };
        match error {
            E::Starting(..) => Self::NotListeningYet,
            // Only a rule leads from a Service to the address of a pod.
            E::Terminating(..) | E::NoPodAt(_) => Self::StaleRule,
            E::ContainerDown(_) => Self::ContainerDown,
            E::Cut(_) => Self::InFlightAtExit,
            E::Hung(_) => Self::ServerHung,
            E::Overloaded(_) => Self::CpuStarved,
            E::Slow(_) => Self::SlowResponse,
            E::Silent(_) | E::NoRoute(_) | E::Unannounced(..) | E::NoHealthyNode(_) => {
                Self::NodeLost
            }
            E::NoSelector(_)
            | E::NoPods(..)
            | E::NotReady(..)
            | E::NoneReady(..)
            | E::Nameless(_)
            | E::NoSuchMember(..)
            | E::NoDns
            | E::NoLocalPod(..)
            | E::Lagging(..) => Self::NoEndpoints,
            E::Policy(_) | E::NoDnsFor(_) => Self::NetworkPolicy,
            E::Closed(..) | E::ClosedAt(..) | E::NotHttp(..) => Self::PortClosed,
            E::NoService(..)
            | E::Elsewhere(..)
            | E::NoPort(..)
            | E::NoPortNamed(..)
            | E::NoServiceAt(_)
            | E::NoMachineAt(_)
            | E::Unresolved(_)
            | E::SecretAddress
            | E::NoEcho(_)
            | E::Inside(_) => Self::NoService,
        }
    }
}

impl Symptom {
    /// Returns the symptom of a result; `None` for a response with a status below `first_error`.
    pub(in crate::traffic) fn of(result: &NetResult, first_error: u16) -> Option<Self> {
        Some(match result {
            NetResult::Reached(_) => return None,
            NetResult::Response(_, response) if response.code < first_error => return None,
            NetResult::UnknownHost => Self::UnknownHost,
            NetResult::Refused(_) => Self::Refused,
            NetResult::NoRoute(..) => Self::NoRoute,
            NetResult::TimedOut(..) => Self::ConnectTimeout,
            NetResult::NoResponse(..) => Self::ReadTimeout,
            NetResult::Response(_, response) => Self::Status(response.code),
            _ => Self::Closed,
        })
    }

    /// Returns its name in a report.
    pub(super) const fn name(self) -> &'static str {
        match self {
            Self::Refused => "refused",
            Self::NoRoute => "no-route",
            Self::ConnectTimeout => "connect-timeout",
            Self::ReadTimeout => "read-timeout",
            Self::Closed => "closed",
            Self::Status(_) => "error-status",
            Self::UnknownHost => "unknown-host",
        }
    }
}

impl fmt::Display for Symptom {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Status(code) => write!(f, "it responded with {code}"),
            other => f.write_str(other.name()),
        }
    }
}

impl Failure {
    /// Returns the hop that caused the failure.
    pub fn root_span(&self) -> &Span {
        &self.spans[self.root]
    }

    /// Returns the moment at which things went wrong. A connection that nothing answers is lost
    /// long before its client gives up.
    pub fn moment(&self) -> Time {
        let is_lost = matches!(self.symptom, Symptom::ConnectTimeout | Symptom::NoRoute);
        if is_lost { self.sent } else { self.ended }
    }

    /// Returns the hop to the first pod of the application, behind any ingress controller.
    pub fn front_span(&self) -> Option<&Span> {
        self.spans.iter().rfind(|hop| hop.depth == u8::from(self.plan.is_ingress))
    }

    /// Returns the name of the pod that accepted the request, or else that of the target.
    pub fn server(&self) -> &str {
        self.backend.as_ref().and_then(|it| it.name.as_deref()).unwrap_or(&self.plan.target)
    }
}

impl fmt::Display for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let hop = self.root_span();
        if let Some((caller, call)) = hop.caller.as_ref().zip(hop.call.as_ref()) {
            write!(f, "{} called {}: ", caller.name(), call.label())?;
        }
        match (&self.error, self.cause, hop.symptom.unwrap_or(self.symptom)) {
            (Some(error), ..) => error.fmt(f),
            (_, _, Symptom::Status(code)) => write!(f, "{} responded with {code}", self.server()),
            (_, Cause::Tls, _) => f.write_str("the TLS handshake failed"),
            (_, Cause::ClientDown, _) => f.write_str("the node that sends the requests is off"),
            (_, Cause::NoFreeConnection, _) => {
                f.write_str("it waited too long for a free keep-alive connection")
            }
            _ => write!(f, "{} did not respond in time", self.server()),
        }
    }
}
