//! Resource usage endpoints: `/metrics/resource`, `/metrics/cadvisor` and `/stats/summary`.
//!
//! Models pkg/kubelet/metrics/collectors/resource_metrics.go.

use crate::Kubelet;
use crate::container;
use orrery_api::types::Pod;
use orrery_api::{Key, Timestamp, Value};
use orrery_images::usage;
use orrery_sim::{Duration, SharedSort, Time, VecMap};
use orrery_telemetry::prometheus::Page;

/// The machine's usage outside of pods: millicores and bytes.
pub(crate) const SYSTEM_USAGE: (u32, u64) = (45, 620 << 20);

/// A container's resource usage.
#[derive(Clone, Debug)]
pub struct Used {
    pub pod: Key,
    /// The container name.
    pub container: String,
    /// The container's start time.
    pub started: Time,
    /// The cumulative CPU time.
    pub cpu: Duration,
    /// The memory working set in bytes.
    pub memory: u64,
}

/// Formats a time as seconds in Prometheus's exponent notation.
fn format_timestamp(time: Time) -> String {
    format!("{:e}", time.as_micros() as f64 / 1e6).replace('e', "e+0")
}

fn labels(used: &Used) -> [(&str, &str); 3] {
    [("container", &used.container), ("namespace", used.pod.namespace()), ("pod", used.pod.name())]
}

/// Groups containers by pod.
fn by_pod(used: &[Used]) -> VecMap<&Key, Vec<&Used>> {
    let mut pods = VecMap::<_, Vec<_>>::new();
    used.iter().for_each(|it| pods.entry(&it.pod).or_default().push(it));
    pods
}

/// CPU time and bytes of memory.
type UsageTotals = (Duration, u64);

fn sum<'a>(all: impl IntoIterator<Item = &'a Used>) -> UsageTotals {
    all.into_iter()
        .fold(UsageTotals::default(), |(cpu, memory), it| (cpu + it.cpu, memory + it.memory))
}

impl Kubelet {
    /// Returns the usage of the running containers, sorted by container name and pod.
    pub fn used(&mut self, now: Time) -> Vec<Used> {
        self.share_cpu(now);
        let mut all = Vec::new();
        for worker in self.workers.values().cloned().collect::<Vec<_>>() {
            let pod: &Pod = &worker.pod;
            let Some(runtime) = self.host.runtime.pod(worker.uid()) else { continue };
            let running = container::all_containers(&pod.spec).filter_map(|container| {
                let latest = runtime.latest(&container.name).filter(|run| run.is_running())?;
                Some((container.name.clone(), latest.times()?.0, container))
            });
            let running: Vec<_> = running.collect();
            let inside = self.host.runtime.with_interpreter(worker.uid(), now, |inside, disks| {
                running.iter().map(|(name, ..)| inside.used(name, disks)).collect::<Vec<_>>()
            });
            let inside = inside.unwrap_or_else(|| vec![None; running.len()]);
            for ((name, started, container), inside) in running.into_iter().zip(inside) {
                let (cpu, mut memory) =
                    inside.unwrap_or((Duration::ZERO, usage::memory_of(&container.image)));
                memory += usage::Stress::of(container).map_or(0, |stress| stress.bytes);
                let pod = worker.about.pod.clone();
                let container = name.to_string();
                all.push(Used { pod, container, started, cpu, memory });
            }
        }
        all.shared_sort_by(|a, b| (&a.container, &a.pod).cmp(&(&b.container, &b.pod)));
        all
    }

    /// Renders cAdvisor's container and machine metrics. Samples have no timestamps, since a real
    /// Prometheus would drop those with a simulated date.
    pub(super) fn cadvisor_page(&mut self, now: Time) -> Page {
        let used = self.used(now);
        let mut page = Page::default();
        let mut cpu = page.counter("container_cpu_usage_seconds_total", "");
        used.iter().for_each(|it| cpu.add(&labels(it), it.cpu.as_secs_f64()));
        let mut memory = page.gauge("container_memory_working_set_bytes", "");
        used.iter().for_each(|it| memory.add(&labels(it), it.memory));
        for (name, resource) in [("machine_cpu_cores", "cpu"), ("machine_memory_bytes", "memory")] {
            let amount = self.host.config.capacity.get(resource).map_or(0, |it| it.value());
            page.gauge(name, "").add(&[], amount);
        }
        page
    }

    /// Renders `/metrics/resource`, which metrics-server scrapes.
    pub(super) fn resource_page(&mut self, now: Time) -> Page {
        let used = self.used(now);
        let mut page = Page::default();
        let containers: Vec<_> = used.iter().map(|it| (labels(it).to_vec(), sum([it]))).collect();
        write_sums("container", &containers, now, &mut page);
        let help = "[STABLE] Start time of the container since unix epoch in seconds";
        let mut started = page.gauge("container_start_time_seconds", help);
        used.iter().for_each(|it| started.add(&labels(it), format_timestamp(it.started)));
        write_sums("node", &[(Vec::new(), self.node_usage(&used, now))], now, &mut page);
        let pods = by_pod(&used).into_values().map(|all| (labels(all[0])[1..].to_vec(), sum(all)));
        write_sums("pod", &pods.collect::<Vec<_>>(), now, &mut page);
        let help = "[STABLE] 1 if there was an error while getting container metrics, 0 otherwise";
        page.gauge("resource_scrape_error", help).add(&[], 0);
        page
    }

    /// Renders `/stats/summary`, without network, disk or swap statistics.
    pub(super) fn summary(&mut self, now: Time) -> Value {
        let used = self.used(now);
        let time = |at: Time| Value::from(Timestamp::at(at).to_string());
        let stats = |name: (&str, Value), started: Time, (cpu, bytes): UsageTotals| {
            let cpu = ("usageCoreNanoSeconds", (cpu.as_nanos() as i64).into());
            // No page cache is simulated, so the three measures of memory are equal.
            let [rss, usage, working_set] = ["rssBytes", "usageBytes", "workingSetBytes"]
                .map(|name| (name, Value::from(bytes as i64)));
            Value::map([
                name,
                ("startTime", time(started)),
                ("cpu", Value::map([("time", time(now)), cpu])),
                ("memory", Value::map([("time", time(now)), rss, usage, working_set])),
            ])
        };
        let pods = by_pod(&used).into_iter().map(|(key, all)| {
            let name = [("name", key.name().into()), ("namespace", key.namespace().into())];
            let mut pod = stats(("podRef", Value::map(name)), all[0].started, sum(all.clone()));
            let one =
                |it: &Used| stats(("name", it.container.as_str().into()), it.started, sum([it]));
            *pod.entry("containers") = all.into_iter().map(one).collect();
            pod
        });
        let name = ("nodeName", self.host.config.name.clone().into());
        let node = stats(name, self.host.started, self.node_usage(&used, now));
        Value::map([("node", node), ("pods", pods.collect())])
    }

    /// Returns the node's total usage: these containers plus the system.
    fn node_usage(&self, used: &[Used], now: Time) -> UsageTotals {
        let (cpu, memory) = sum(used);
        (cpu + now.since(self.host.started) * SYSTEM_USAGE.0 / 1000, memory + SYSTEM_USAGE.1)
    }
}

/// Writes the CPU and memory metric families for containers, pods or the node.
fn write_sums(kind: &str, all: &[(Vec<(&str, &str)>, UsageTotals)], now: Time, page: &mut Page) {
    let millis = now.as_micros() / 1000;
    let name = format!("{kind}_cpu_usage_seconds_total");
    let help = format!("[STABLE] Cumulative cpu time consumed by the {kind} in core-seconds");
    let mut family = page.counter(&name, &help);
    for (labels, (cpu, _)) in all {
        family.add(labels, format_args!("{} {millis}", cpu.as_secs_f64()));
    }
    let name = format!("{kind}_memory_working_set_bytes");
    let help = format!("[STABLE] Current working set of the {kind} in bytes");
    let mut family = page.gauge(&name, &help);
    for (labels, (_, bytes)) in all {
        family.add(labels, format_args!("{bytes} {millis}"));
    }
}
