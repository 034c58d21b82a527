//! Behavior overrides: pod annotations that make a program slow, hang, crash or leak.
//!
//! They exist only in the simulation. `orrery.sim/KEY` applies to the pod's regular containers, and
//! `orrery.sim/KEY.CONTAINER` to one container of any type. [`crate::behavior`] merges them with
//! what profiles say.
//!
//! After a change, `exit-after`, `hang-after` and a leak count from that moment. An invalid
//! annotation causes an `InvalidSimulationAnnotation` event.

use std::sync::Arc;

use super::behavior::Behavior;
use super::calls;
use super::listeners::Protocol;
use super::profile::Profiles;
use super::profile::settings::Described;
use super::shutdown::OnSigterm;
use orrery_api::types::{Container, ObjectMeta, PodSpec};
use orrery_api::{Quantity, Str, quote};
use orrery_sim::Duration;
use orrery_userland::shell::parse_duration;

/// The prefix of the annotations.
pub const PREFIX: &str = "orrery.sim/";
/// Each key except `calls`, with an example of its value.
pub const KEYS: [(&str, &str); 13] = [
    ("ports", "8080,9090"),
    ("startup", "30s"),
    ("exit-code", "1"),
    ("exit-after", "20s"),
    ("memory", "200Mi"),
    ("memory-leak", "1Mi/s"),
    ("log", "starting"),
    ("status", "503"),
    ("response", "hello"),
    ("request-time", "500ms"),
    ("request-cpu", "20ms"),
    ("on-sigterm", "drain"),
    ("hang-after", "20s"),
];
/// The key that declares calls, with an example of its value.
#[doc(hidden)]
pub const CALLS: (&str, &str) = ("calls", "api:8000, cache:6379 optional");
/// The protocols that may follow a port.
pub(crate) const PROTOCOLS: [(&str, Protocol); 5] = [
    ("http", Protocol::Http),
    ("https", Protocol::Https),
    ("grpc", Protocol::Grpc),
    ("tcp", Protocol::Tcp),
    ("udp", Protocol::Udp),
];

/// The run time of a program that has an exit code but no `exit-after`.
const DEFAULT_EXIT_AFTER: Duration = Duration::from_secs(2);
/// The largest amount of memory that an annotation can set.
const BYTES_MAX: u64 = 1 << 40;
/// The longest time, and the most CPU time, of one request.
const REQUEST_TIME_MAX: Duration = Duration::from_secs(600);
/// The maximum number of ports.
const PORTS_MAX: usize = 100;

/// The overridden behavior of one container.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Overrides {
    /// The ports that it listens on instead of its own.
    pub ports: Option<Vec<u16>>,
    /// The protocol of each of `ports`.
    protocols: Vec<Protocol>,
    /// The time from the container's start until it accepts connections.
    pub startup: Duration,
    exit_code: Option<u8>,
    exit_after: Option<Duration>,
    /// The memory in use at the start, in bytes.
    pub memory: Option<u64>,
    /// The growth of the memory in use, in bytes per minute.
    pub leak: u64,
    /// The lines that it logs.
    pub log: Str,
    /// The status code of every HTTP response.
    pub status: Option<u16>,
    /// The body of every HTTP response.
    pub response: Option<Str>,
    /// The time that a request takes besides its CPU time.
    pub(crate) request_time: Duration,
    /// The CPU time of a request.
    pub(crate) request_cpu: Option<Duration>,
    pub(crate) on_sigterm: Option<OnSigterm>,
    /// The time after which it stops answering, until it is restarted.
    pub(crate) hang_after: Option<Duration>,
    /// True if an annotation or a profile declares calls.
    pub(crate) has_calls: bool,
    /// What profiles say beyond the annotations' keys.
    pub(crate) described: Option<Arc<Described>>,
}

/// An annotation that has no effect.
#[doc(hidden)]
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct InvalidAnnotation {
    /// The whole key, such as `orrery.sim/status.web`.
    pub key: Str,
    pub message: String,
}

/// Returns every key with an example of its value.
#[doc(hidden)]
pub fn all_keys() -> impl Iterator<Item = (&'static str, &'static str)> {
    KEYS.into_iter().chain([CALLS])
}

/// Returns a pod's annotations as key, container name (empty for all) and value.
fn annotations(meta: &ObjectMeta) -> impl Iterator<Item = (&str, &str, &str)> {
    meta.annotations.iter().filter_map(|(name, value)| {
        let name = name.strip_prefix(PREFIX)?;
        let (key, container) = name.split_once('.').unwrap_or((name, ""));
        Some((key, container, value.as_str()))
    })
}

/// Returns whether a pod has any override.
pub fn has_any(meta: &ObjectMeta) -> bool {
    annotations(meta).next().is_some()
}

/// Returns the known keys and their values that apply to a container, weakest first.
pub(crate) fn of_container<'a>(
    container: &Container,
    pod: &PodSpec,
    meta: &'a ObjectMeta,
) -> Vec<(&'static str, &'a str)> {
    let is_regular = pod.containers.iter().any(|it| it.name == container.name);
    let shared = annotations(meta).filter(|(_, name, _)| name.is_empty() && is_regular);
    let own = annotations(meta).filter(|(_, name, _)| container.name == *name);
    let known = |key: &str| all_keys().find(|(known, _)| *known == key);
    shared.chain(own).filter_map(|(key, _, value)| Some((known(key)?.0, value))).collect()
}

/// Returns a message for each of a pod's annotations that has no effect.
pub fn errors(pod: &PodSpec, meta: &ObjectMeta) -> Vec<String> {
    let invalid = invalid_annotations(pod, meta).into_iter();
    invalid.map(|it| format!("Ignoring annotation {}: {}", it.key, it.message)).collect()
}

/// Returns each of a pod's annotations that has no effect, with the reason.
#[doc(hidden)]
pub fn invalid_annotations(pod: &PodSpec, meta: &ObjectMeta) -> Vec<InvalidAnnotation> {
    let error = |(key, name, value): (&str, &str, &str)| {
        let mut containers = pod.init_containers.iter().chain(pod.containers.iter());
        let message = match all_keys().find(|(known, _)| *known == key) {
            None => {
                let keys: Vec<&str> = all_keys().map(|(key, _)| key).collect();
                let meant = orrery_manifest::nearest(key, keys.iter().copied());
                let hint = meant.map(|key| format!(" (did you mean {}?)", quote(key)));
                format!("supported keys: {}{}", keys.join(", "), hint.unwrap_or_default())
            }
            _ if !name.is_empty() && containers.all(|it| it.name != name) => {
                format!("container {} not found", quote(name))
            }
            Some(CALLS) => calls::parse_list(value).err()?,
            Some((_, example)) if Overrides::default().set(key, value).is_none() => {
                invalid_value(value, example)
            }
            Some(_) => return None,
        };
        let dot = if name.is_empty() { "" } else { "." };
        Some(InvalidAnnotation { key: [PREFIX, key, dot, name].concat().into(), message })
    };
    annotations(meta).filter_map(error).collect()
}

pub(crate) fn invalid_value(value: &str, example: &str) -> String {
    format!("invalid value {}, expected one such as {}", quote(value), quote(example))
}

/// Parses the status code of a final response.
pub(crate) fn status(text: &str) -> Option<u16> {
    text.parse().ok().filter(|code| (200..600).contains(code))
}

/// Parses `PORT` or `PORT/PROTOCOL`.
fn port(text: &str) -> Option<(u16, Protocol)> {
    let mut parts = text.trim().splitn(2, '/');
    let number = parts.next()?.parse().ok().filter(|port| *port > 0)?;
    let Some(name) = parts.next() else { return Some((number, Protocol::Any)) };
    Some((number, PROTOCOLS.iter().find(|(known, _)| *known == name)?.1))
}

/// Writes a port as `ports` has it.
pub(crate) fn port_text(port: u16, protocol: Protocol) -> String {
    match PROTOCOLS.iter().find(|(_, known)| *known == protocol) {
        Some((name, _)) => format!("{port}/{name}"),
        None => port.to_string(),
    }
}

/// Parses a duration as Go or `sleep` writes it.
pub fn duration(text: &str) -> Option<Duration> {
    let in_go = || orrery_api::parse_duration(text).ok().filter(|_| !text.starts_with('-'));
    parse_duration(text).or_else(in_go)
}

fn request_duration(text: &str) -> Option<Duration> {
    duration(text).filter(|duration| *duration <= REQUEST_TIME_MAX)
}

fn bytes(text: &str) -> Option<u64> {
    u64::try_from(Quantity::parse(text)?.value()).ok().filter(|bytes| *bytes <= BYTES_MAX)
}

impl Overrides {
    /// Reads the overrides of a container, skipping invalid annotations.
    pub fn of(container: &Container, pod: &PodSpec, meta: &ObjectMeta) -> Self {
        let mut overrides = Self::default();
        for (key, value) in of_container(container, pod, meta) {
            overrides.set(key, value);
            overrides.has_calls |=
                key == CALLS.0 && calls::parse_list(value).is_ok_and(|it| !it.is_empty());
        }
        overrides
    }

    /// Returns what annotations and profiles change in a container. It is cheap if there are none.
    #[doc(hidden)]
    pub fn resolve(
        container: &Container,
        pod: &PodSpec,
        meta: &ObjectMeta,
        profiles: &Profiles,
    ) -> Self {
        match profiles.describes(&container.image) {
            true => Behavior::of(container, pod, meta, profiles).overrides().clone(),
            false => Self::of(container, pod, meta),
        }
    }

    /// Applies one annotation. Returns `None` if it is invalid.
    pub(crate) fn set(&mut self, key: &str, value: &str) -> Option<()> {
        match key {
            "ports" => {
                let ports = value.split(',').filter(|text| !text.is_empty()).map(port);
                let ports = ports.collect::<Option<Vec<_>>>().filter(|it| it.len() <= PORTS_MAX)?;
                self.ports = Some(ports.iter().map(|(port, _)| *port).collect());
                self.protocols = ports.iter().map(|(_, protocol)| *protocol).collect();
            }
            "startup" => self.startup = duration(value)?,
            "exit-code" => self.exit_code = Some(value.parse().ok()?),
            "exit-after" => self.exit_after = Some(duration(value)?),
            "memory" => self.memory = Some(bytes(value)?),
            "memory-leak" => {
                self.leak = match value.split_once('/')? {
                    (amount, "s") => bytes(amount)? * 60,
                    (amount, "m") => bytes(amount)?,
                    _ => return None,
                };
            }
            "log" => self.log = value.into(),
            "status" => self.status = Some(status(value)?),
            "response" => self.response = Some(value.into()),
            "request-time" => self.request_time = request_duration(value)?,
            "request-cpu" => self.request_cpu = Some(request_duration(value)?),
            "on-sigterm" => self.on_sigterm = Some(OnSigterm::parse(value)?),
            "hang-after" => self.hang_after = Some(duration(value)?),
            _ => return None,
        }
        Some(())
    }

    /// Returns the overridden ports with their protocols.
    pub(crate) fn listeners(&self) -> impl Iterator<Item = (u16, Protocol)> {
        let protocols = self.protocols.iter().copied().chain(std::iter::repeat(Protocol::Any));
        self.ports.iter().flatten().copied().zip(protocols)
    }

    /// Returns whether a profile gives the program's ports, log or responses.
    pub(crate) fn is_described(&self) -> bool {
        self.described.as_ref().is_some_and(|it| it.is_known)
    }

    /// Returns the run time and exit code, if the program is told to exit.
    pub fn exit(&self) -> Option<(Duration, i32)> {
        let after = self.exit_after.or(self.exit_code.map(|_| DEFAULT_EXIT_AFTER))?;
        Some((after, self.exit_code.unwrap_or(0).into()))
    }

    /// Returns whether the program does anything differently before it gets a request.
    pub(crate) fn changes_program(&self) -> bool {
        *self != Self { has_calls: self.has_calls, ..Self::default() }
    }

    /// Returns whether the memory in use is overridden.
    pub fn sets_memory(&self) -> bool {
        self.memory.is_some() || self.leak > 0
    }

    /// Returns the memory in use after `elapsed`, for a program that uses `idle` bytes by default.
    pub fn memory_after(&self, idle: u64, elapsed: Duration) -> u64 {
        let leaked = self.leak.saturating_mul(elapsed.as_secs()) / 60;
        self.memory.unwrap_or(idle).saturating_add(leaked).min(BYTES_MAX)
    }

    /// Returns the time until the memory in use exceeds `limit`, if it does within a year.
    pub fn time_to_exceed(&self, idle: u64, limit: u64) -> Option<Duration> {
        const YEAR: u64 = 365 * 86_400;
        let Some(left) = limit.checked_sub(self.memory.unwrap_or(idle)) else {
            return self.sets_memory().then_some(Duration::ZERO);
        };
        let secs = left.saturating_mul(60).checked_div(self.leak).filter(|secs| *secs < YEAR)?;
        Some(Duration::from_secs(secs + 1))
    }
}
