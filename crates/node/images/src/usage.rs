//! CPU and memory usage of containers.
//!
//! Models cgroup accounting. A busy process uses one CPU, and a server some time per request, both
//! capped by the container's limit and its share of the node; everything else is idle. Idle memory
//! and CPU per request are rounded public measurements for each image.

use super::Disks;
use super::container::ContainerInstance;
use super::images::{ResolvedImage, base_name};
use super::throttling::Throttling;
use orrery_sim::{Duration, Time};

/// The period of the CFS quota. A container can use the quota of one period at full speed.
pub(super) const CFS_PERIOD: Duration = Duration::from_millis(100);

/// A container's cumulative CPU time.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct Meter {
    spent: Duration,
    /// The number of busy processes, unchanged since `since`.
    busy: u32,
    since: Time,
    /// The time until which the requests so far use up the container's CPU.
    throttled_until: Time,
    /// The millicores with which `throttled_until` was computed.
    rate: u64,
    /// The CPU time that requests asked for in the second `second`, and in the one before it.
    requested: [Duration; 2],
    second: u64,
    pub(super) throttling: Throttling,
}

impl Meter {
    /// Returns the number of busy processes.
    pub(super) fn busy(&self) -> u32 {
        self.busy
    }

    /// Sets the number of busy processes from `now` on. `limit` is the CPU limit in millicores.
    pub fn note(&mut self, busy: u32, limit: Option<u64>, now: Time) {
        if busy != self.busy {
            self.settle(limit, now);
            self.busy = busy;
        }
    }

    /// Adds up the CPU time until `now`, because the load or the limit changes.
    pub(super) fn settle(&mut self, limit: Option<u64>, now: Time) {
        self.throttling = self.throttling_at(limit, now);
        (self.spent, self.since) = (self.charged(limit, now), now);
    }

    /// Returns the throttling up to `now`, for a container that gets `rate` millicores.
    pub(super) fn throttling_at(&self, rate: Option<u64>, now: Time) -> Throttling {
        self.throttling.after(now.since(self.since), u64::from(self.busy) * 1000, rate)
    }

    /// Adds the CPU time of one request.
    pub fn serve(&mut self, cpu_time: Duration) {
        self.spent += cpu_time;
    }

    /// Returns the CPU time that requests asked for in the current second and in the one before.
    fn requested(&self, now: Time) -> [Duration; 2] {
        match now.as_secs().saturating_sub(self.second) {
            0 => self.requested,
            1 => [Duration::ZERO, self.requested[0]],
            _ => Default::default(),
        }
    }

    fn request(&mut self, cpu_time: Duration, now: Time) {
        (self.requested, self.second) = (self.requested(now), now.as_secs());
        self.requested[0] += cpu_time;
        self.serve(cpu_time);
    }

    /// Queues the CPU time of a request behind the others, for a container that gets `rate`
    /// millicores. Returns the time until it is done.
    pub(super) fn enqueue(&mut self, cpu_time: Duration, rate: Option<u64>, now: Time) -> Duration {
        self.request(cpu_time, now);
        let Some(rate) = rate.filter(|rate| *rate > 0) else { return cpu_time };
        let at_rate =
            |time: Duration| Duration::from_micros(micros(time).saturating_mul(1000) / rate);
        if rate != self.rate && self.throttled_until > now {
            self.throttled_until = now + at_rate(self.backlog(now));
        }
        self.throttled_until = self.throttled_until.max(now - CFS_PERIOD) + at_rate(cpu_time);
        self.rate = rate;
        if self.throttled_until > now {
            // Requests that wait would keep one more CPU busy.
            let demand = (rate / 1000 + 1).saturating_mul(1000);
            let time = at_rate(cpu_time).min(self.wait(now));
            self.throttling = self.throttling.after(time, demand, Some(rate));
        }
        self.wait(now).max(cpu_time)
    }

    /// Adds the CPU time of requests that are spread over a second. Returns `false` and does
    /// nothing if they might have to wait for the CPU.
    pub(super) fn absorb(&mut self, cpu_time: Duration, rate: Option<u64>, now: Time) -> bool {
        let [current, previous] = self.requested(now);
        let millicores = micros(current.max(previous) + cpu_time) / 1000;
        let fits = self.throttled_until <= now && rate.is_none_or(|rate| millicores < rate);
        if fits {
            self.request(cpu_time, now);
        }
        fits
    }

    /// Returns the time until the requests so far have had their CPU time.
    pub(super) fn wait(&self, now: Time) -> Duration {
        self.throttled_until.since(now)
    }

    /// Returns whether requests wait because of the container's own limit.
    pub(super) fn waits_for_quota(&self, now: Time) -> bool {
        self.throttled_until > now && self.throttling.limit == Some(self.rate)
    }

    /// Returns the CPU time that the requests so far still need.
    pub(super) fn backlog(&self, now: Time) -> Duration {
        Duration::from_micros(micros(self.wait(now)).saturating_mul(self.rate) / 1000)
    }

    /// Returns the millicores that the container would use without any limit.
    pub(super) fn demand(&self, now: Time) -> u64 {
        let requests = self.requested(now)[1] + self.backlog(now);
        u64::from(self.busy) * 1000 + micros(requests) / 1000
    }

    /// Returns the CPU time used up to `now`.
    pub fn spent(&self, limit: Option<u64>, now: Time) -> Duration {
        self.charged(limit, now).saturating_sub(self.backlog(now))
    }

    /// Returns the CPU time used up to `now`, and that of the requests that wait.
    fn charged(&self, limit: Option<u64>, now: Time) -> Duration {
        let demand = u64::from(self.busy) * 1000;
        let milli = limit.map_or(demand, |limit| limit.min(demand));
        let elapsed = micros(now.since(self.since));
        self.spent + Duration::from_micros(elapsed.saturating_mul(milli) / 1000)
    }
}

fn micros(duration: Duration) -> u64 {
    duration.as_micros() as u64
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
        let cpu = count(&["--cpu", "-c", "-cpus"]);
        let vm = count(&["--vm", "-m"]);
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
    ResolvedImage::new(image).memory
}

/// Returns a container's memory usage in bytes, including its tmpfs volumes.
pub fn memory(container: &ContainerInstance, disks: &Disks) -> u64 {
    let mounts = container.config.mounts.iter();
    let disks = mounts.filter_map(|mount| disks.get(&mount.disk)).filter(|disk| disk.is_memory);
    let stored: u64 = disks.map(|disk| disk.bytes()).sum();
    // Files that a container of the same pod wrote count against that one's limit.
    let has_limit = container.config.memory.is_some();
    container.config.image.memory
        + if has_limit { stored.min(container.tmpfs_bytes) } else { stored }
}

/// Returns the bytes that a container's processes and tmpfs volumes use at `now`.
pub(super) fn working_set(container: &ContainerInstance, disks: &Disks, now: Time) -> u64 {
    memory(container, disks) - container.config.image.memory + container.process_memory(now)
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
    fn requests_beyond_the_limit_wait_for_the_cpu() {
        let run = |millis| {
            let mut meter = Meter::default();
            let start = Time::from_secs(1);
            let mut last = Duration::ZERO;
            for n in 0..1000 {
                let now = start + Duration::from_millis(10) * n;
                last = meter.enqueue(Duration::from_millis(millis), Some(500), now);
            }
            (meter.spent(None, Time::from_secs(11)).as_millis(), last.as_millis())
        };
        assert_eq!((run(4), run(10)), ((4000, 4), (5050, 9910)));
    }
}
