//! CPU and memory usage of containers.
//!
//! Models cgroup accounting. A busy process uses one CPU, capped by the container's limit; a server
//! uses a little per request; everything else is idle. Idle memory and CPU per request are rounded
//! public measurements for each image.

use super::Disks;
use super::container::ContainerInstance;
use super::images::{ResolvedImage, base_name};
use orrery_sim::{Duration, Time};

/// The longest that requests can keep a throttled server busy in advance.
const BACKLOG: Duration = Duration::from_secs(1);

/// A container's cumulative CPU time.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct Meter {
    spent: Duration,
    /// The number of busy processes, unchanged since `since`.
    busy: u32,
    since: Time,
    /// The time until which the requests so far use up the CPU limit.
    throttled_until: Time,
}

impl Meter {
    /// Sets the number of busy processes from `now` on. `limit` is the CPU limit in millicores.
    pub fn note(&mut self, busy: u32, limit: Option<u64>, now: Time) {
        if busy != self.busy {
            self.settle(limit, now);
            self.busy = busy;
        }
    }

    /// Adds up the CPU time until `now`, because the load or the limit changes.
    pub(super) fn settle(&mut self, limit: Option<u64>, now: Time) {
        (self.spent, self.since) = (self.spent(limit, now), now);
    }

    /// Adds the CPU time of one request.
    pub fn serve(&mut self, cpu_time: Duration) {
        self.spent += cpu_time;
    }

    /// Adds the CPU time of requests at `now`, as far as a limit in millicores allows.
    pub(super) fn serve_within(&mut self, cpu_time: Duration, limit: Option<u64>, now: Time) {
        let Some(limit) = limit.filter(|limit| *limit > 0) else { return self.serve(cpu_time) };
        let start = self.throttled_until.max(now);
        let free = (now + BACKLOG).since(start).as_micros() as u64;
        let micros = (cpu_time.as_micros() as u64).min(free.saturating_mul(limit) / 1000);
        self.throttled_until = start + Duration::from_micros(micros.saturating_mul(1000) / limit);
        self.serve(Duration::from_micros(micros));
    }

    /// Returns the CPU time used up to `now`.
    pub fn spent(&self, limit: Option<u64>, now: Time) -> Duration {
        let demand = u64::from(self.busy) * 1000;
        let milli = limit.map_or(demand, |limit| limit.min(demand));
        let micros = now.since(self.since).as_micros() as u64;
        self.spent + Duration::from_micros(micros.saturating_mul(milli) / 1000)
    }
}

/// The resources that `stress` is configured to use.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Stress {
    /// The number of busy workers.
    pub busy: u32,
    /// The total memory of the workers.
    pub bytes: u64,
}

impl Stress {
    /// Parses the arguments of `stress`.
    pub fn read(args: &[&str]) -> Self {
        let value = |names: &[&str]| {
            args.windows(2).find(|pair| names.contains(&pair[0])).map(|pair| pair[1])
        };
        let count = |names| value(names).and_then(|it| it.parse::<u16>().ok()).map_or(0, u32::from);
        let (cpu, vm) = (count(&["--cpu", "-c", "-cpus"]), count(&["--vm", "-m"]));
        let each =
            value(&["--vm-bytes"]).and_then(orrery_userland::parse_size).unwrap_or(256 << 20);
        let busy = if args.contains(&"--vm-hang") { cpu } else { cpu + vm };
        // The `stress` of Kubernetes' documentation takes a total instead of workers.
        let total = value(&["-mem-total"]).and_then(orrery_api::Quantity::parse);
        let total = total.map(|total| total.value().unsigned_abs());
        Self { busy, bytes: total.unwrap_or(each.saturating_mul(vm.into())).min(1 << 50) }
    }

    /// Returns the usage of a container whose command is `stress`.
    pub fn of(container: &orrery_api::types::Container) -> Option<Self> {
        let program = container.command.iter().chain(container.args.iter()).next();
        let is_stress = program.is_some_and(|program| base_name(program) == "stress")
            || container.command.is_empty() && container.image.contains("vish/stress");
        let argv = container.command.iter().chain(container.args.iter()).map(|arg| arg.as_str());
        is_stress.then(|| Self::read(&argv.collect::<Vec<_>>()))
    }
}

/// Returns the CPU time of one request to an image's server.
pub fn of_request(image: &str) -> Duration {
    ResolvedImage::new(image).request
}

/// Returns the idle memory usage of an image in bytes.
pub fn memory_of(image: &str) -> u64 {
    let kib = ResolvedImage::new(image).known().and_then(|image| image.number("memory"));
    u64::from(kib.unwrap_or(12_000)) << 10
}

/// Returns a container's memory usage in bytes, including its tmpfs volumes.
pub fn memory(container: &ContainerInstance, disks: &Disks) -> u64 {
    let mounts = container.config.mounts.iter();
    let disks = mounts.filter_map(|mount| disks.get(&mount.disk)).filter(|disk| disk.is_memory);
    memory_of(&container.config.image) + disks.map(|disk| disk.bytes()).sum::<u64>()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn busy_processes_use_cpu_up_to_the_limit() {
        let at = Time::from_secs;
        let mut meter = Meter::default();
        meter.note(1, Some(100), at(10));
        assert_eq!(meter.spent(Some(100), at(20)), Duration::from_secs(1));
        meter.note(2, Some(100), at(20));
        meter.note(0, Some(100), at(30));
        meter.serve(Duration::from_secs(3));
        assert_eq!(meter.spent(Some(100), at(90)), Duration::from_secs(5));
        assert!(memory_of("docker.io/library/mysql:8") > memory_of("busybox:1.37"));
    }

    #[test]
    fn requests_use_cpu_up_to_the_limit() {
        let spent = |millis| {
            let mut meter = Meter::default();
            for n in 0..1000 {
                let now = Time::default() + Duration::from_millis(10) * n;
                meter.serve_within(Duration::from_millis(millis), Some(500), now);
            }
            meter.spent.as_millis()
        };
        assert_eq!((spent(4), spent(60)), (4000, 5495));
    }
}
