//! Behavior overrides: pod annotations that make a program slow, hang, crash or leak.
//!
//! They exist only in the simulation. `orrery.sim/KEY` applies to the pod's regular containers, and
//! `orrery.sim/KEY.CONTAINER` to one container of any type.

use super::shutdown::OnSigterm;
use orrery_api::types::{Container, ObjectMeta, PodSpec};
use orrery_api::{Quantity, Str, quote};
use orrery_sim::Duration;
use orrery_userland::shell::parse_duration;

/// The prefix of the annotations.
pub const PREFIX: &str = "orrery.sim/";
/// Each key with an example of its value.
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

/// Returns a message for each of a pod's annotations that has no effect.
pub fn errors(pod: &PodSpec, meta: &ObjectMeta) -> Vec<String> {
    let error = |(key, name, value): (&str, &str, &str)| {
        let mut containers = pod.init_containers.iter().chain(pod.containers.iter());
        let reason = match KEYS.iter().find(|(known, _)| *known == key) {
            None => format!("supported keys: {}", KEYS.map(|(key, _)| key).join(", ")),
            _ if !name.is_empty() && containers.all(|it| it.name != name) => {
                format!("container {} not found", quote(name))
            }
            Some((_, example)) if Overrides::default().set(key, value).is_none() => {
                format!("invalid value {}, expected one such as {}", quote(value), quote(example))
            }
            Some(_) => return None,
        };
        let dot = if name.is_empty() { "" } else { "." };
        Some(format!("Ignoring annotation {PREFIX}{key}{dot}{name}: {reason}"))
    };
    annotations(meta).filter_map(error).collect()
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
        let is_regular = pod.containers.iter().any(|it| it.name == container.name);
        let mut overrides = Self::default();
        let shared = annotations(meta).filter(|(_, name, _)| name.is_empty() && is_regular);
        let own = annotations(meta).filter(|(_, name, _)| container.name == *name);
        for (key, _, value) in shared.chain(own) {
            overrides.set(key, value);
        }
        overrides
    }

    /// Applies one annotation. Returns `None` if it is invalid.
    fn set(&mut self, key: &str, value: &str) -> Option<()> {
        match key {
            "ports" => {
                let port = |text: &str| text.trim().parse().ok().filter(|port| *port > 0);
                let ports = value.split(',').filter(|text| !text.is_empty()).map(port);
                let ports: Vec<u16> = ports.collect::<Option<_>>()?;
                self.ports = Some((ports.len() <= PORTS_MAX).then_some(ports)?);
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
            "status" => {
                self.status = Some(value.parse().ok().filter(|it| (200..600).contains(it))?)
            }
            "response" => self.response = Some(value.into()),
            "request-time" => self.request_time = request_duration(value)?,
            "request-cpu" => self.request_cpu = Some(request_duration(value)?),
            "on-sigterm" => self.on_sigterm = Some(OnSigterm::parse(value)?),
            "hang-after" => self.hang_after = Some(duration(value)?),
            _ => return None,
        }
        Some(())
    }

    /// Returns the run time and exit code, if the program is told to exit.
    pub fn exit(&self) -> Option<(Duration, i32)> {
        let after = self.exit_after.or(self.exit_code.map(|_| DEFAULT_EXIT_AFTER))?;
        Some((after, self.exit_code.unwrap_or(0).into()))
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
