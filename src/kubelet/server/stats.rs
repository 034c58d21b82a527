//! What the node, its pods and their containers use: `/metrics/resource` and `/metrics/cadvisor`.
//!
//! Models pkg/kubelet/metrics/collectors/resource_metrics.go.

use std::fmt::Write;

use crate::api::Key;
use crate::api::types::Pod;
use crate::kubelet::Kubelet;
use crate::kubelet::container;
use crate::kubelet::workload::usage;
use crate::sim::{Duration, Time};

/// The media type of both pages.
pub(super) const PROMETHEUS: &str = "text/plain; version=0.0.4; charset=utf-8";
/// What a machine uses beside its pods: thousandths of a processor, and bytes.
const SYSTEM: (u64, u64) = (45, 620 << 20);

/// What a container has used.
#[derive(Clone, Debug)]
pub struct Used {
    /// Its pod.
    pub pod: Key,
    /// Its name.
    pub container: String,
    /// Since when it runs.
    pub started: Time,
    /// Its processor time.
    pub cpu: Duration,
    /// Its memory in bytes.
    pub memory: u64,
}

/// A moment in seconds, as Prometheus writes large numbers.
fn moment(time: Time) -> String {
    format!("{:e}", time.as_micros() as f64 / 1e6).replace('e', "e+0")
}

fn labels(used: &Used) -> String {
    let (namespace, pod) = (used.pod.namespace(), used.pod.name());
    format!("container=\"{}\",namespace=\"{namespace}\",pod=\"{pod}\"", used.container)
}

impl Kubelet {
    /// What the containers that run have used, in the order of their names.
    pub fn used(&mut self, now: Time) -> Vec<Used> {
        let mut all = Vec::new();
        for worker in self.workers.values().cloned().collect::<Vec<_>>() {
            let pod: &Pod = &worker.pod;
            let Some(runtime) = self.host.runtime.pod(worker.uid()) else { continue };
            let running = container::all(&pod.spec).filter_map(|container| {
                let latest = runtime.latest(&container.name).filter(|run| run.is_running())?;
                Some((container.name.clone(), latest.times()?.0, container))
            });
            let running: Vec<_> = running.collect();
            let inside = self.host.runtime.within(worker.uid(), now, |inside, disks| {
                running.iter().map(|(name, ..)| inside.used(name, disks)).collect::<Vec<_>>()
            });
            let inside = inside.unwrap_or_else(|| vec![None; running.len()]);
            for ((name, started, container), inside) in running.into_iter().zip(inside) {
                let (mut cpu, mut memory) =
                    inside.unwrap_or((Duration::ZERO, usage::memory_of(&container.image)));
                if let Some(stress) = usage::Stress::of(container) {
                    let limit = container.resources.limits.get("cpu").or(self
                        .host
                        .config
                        .capacity
                        .get("cpu"));
                    let (limit, mut meter) =
                        (limit.map(|it| it.milli_value().unsigned_abs()), usage::Meter::default());
                    meter.note(stress.busy, limit, started);
                    cpu += meter.spent(limit, now);
                    memory += stress.bytes;
                }
                let (pod, container) = (worker.about.pod.clone(), name.to_string());
                all.push(Used { pod, container, started, cpu, memory });
            }
        }
        all.sort_by(|a, b| (&a.container, &a.pod).cmp(&(&b.container, &b.pod)));
        all
    }

    /// What cAdvisor tells of containers and of the machine. The samples carry no time: a real
    /// Prometheus would drop them for the simulated date.
    pub(super) fn cadvisor_page(&mut self, now: Time) -> String {
        let mut cpu = "# TYPE container_cpu_usage_seconds_total counter\n".to_owned();
        let mut memory = "# TYPE container_memory_working_set_bytes gauge\n".to_owned();
        for used in self.used(now) {
            let (labels, seconds) = (labels(&used), used.cpu.as_secs_f64());
            _ = writeln!(cpu, "container_cpu_usage_seconds_total{{{labels}}} {seconds}");
            _ = writeln!(memory, "container_memory_working_set_bytes{{{labels}}} {}", used.memory);
        }
        let mut page = cpu + &memory;
        for (name, resource) in [("machine_cpu_cores", "cpu"), ("machine_memory_bytes", "memory")] {
            let amount = self.host.config.capacity.get(resource).map_or(0, |it| it.value());
            _ = writeln!(page, "# TYPE {name} gauge\n{name} {amount}");
        }
        page
    }

    /// The page that metrics-server reads.
    pub(super) fn resource_page(&mut self, now: Time) -> String {
        let used = self.used(now);
        let millis = now.as_micros() / 1000;
        let mut out = String::new();
        let mut family = |(name, kind, help): (&str, &str, &str), lines: Vec<String>| {
            let level = if name.contains("swap") { "ALPHA" } else { "STABLE" };
            _ = write!(
                out,
                "# HELP {name} [{level}] {help}\n# TYPE {name} {kind}\n{}",
                lines.concat()
            );
        };

        let containers = |name: &str, value: &dyn Fn(&Used) -> String| -> Vec<String> {
            let line = |it: &Used| format!("{name}{{{}}} {} {millis}\n", labels(it), value(it));
            used.iter().map(line).collect()
        };
        let name = "container_cpu_usage_seconds_total";
        family(
            (name, "counter", "Cumulative cpu time consumed by the container in core-seconds"),
            containers(name, &|it| it.cpu.as_secs_f64().to_string()),
        );
        let name = "container_memory_working_set_bytes";
        family(
            (name, "gauge", "Current working set of the container in bytes"),
            containers(name, &|it| it.memory.to_string()),
        );
        let name = "container_start_time_seconds";
        let started = |it: &Used| format!("{name}{{{}}} {}\n", labels(it), moment(it.started));
        let help = "Start time of the container since unix epoch in seconds";
        family((name, "gauge", help), used.iter().map(started).collect());
        let uptime = now.since(self.host.started).as_secs_f64();
        let cpu = used.iter().map(|it| it.cpu.as_secs_f64()).sum::<f64>();
        let memory = used.iter().map(|it| it.memory).sum::<u64>() + SYSTEM.1;
        let name = "node_cpu_usage_seconds_total";
        let line = format!("{name} {} {millis}\n", cpu + uptime * SYSTEM.0 as f64 / 1000.0);
        let help = "Cumulative cpu time consumed by the node in core-seconds";
        family((name, "counter", help), vec![line]);
        let name = "node_memory_working_set_bytes";
        let help = "Current working set of the node in bytes";
        family((name, "gauge", help), vec![format!("{name} {memory} {millis}\n")]);
        let name = "resource_scrape_error";
        let help = "1 if there was an error while getting container metrics, 0 otherwise";
        family((name, "gauge", help), vec![format!("{name} 0\n")]);
        out
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn moments_are_written_as_prometheus_does() {
        let time = Time::from_micros(1_798_050_542_330_489);
        assert_eq!(moment(time), "1.798050542330489e+09");
    }
}
