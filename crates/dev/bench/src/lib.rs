//! Engine benchmarks: the measurements of `orrery bench`, run natively and in the page.
//!
//! A [`Suite`] runs one benchmark at a time and keeps the clusters that several share. Invariant:
//! benchmarks take no shortcuts. Tracing stays on, costs are the defaults, and time and memory are
//! read through the caller's [`Meter`].

mod autoscaling;
mod deploy;
mod editor;
mod fix_all;
mod growth;
mod history;
mod http;
mod large;
mod machines;
mod members;
mod requests;
mod scheduling;
mod services;
mod traffic;

use std::fmt;
use std::time::Duration;

pub use editor::{TYPED, keystrokes};
pub use fix_all::NAME as FIX_ALL_GROWTH;
pub use growth::growth_loads;
pub use orrery_sim::percentile;

/// The names of all benchmarks, in the best order to run them.
pub const NAMES: [&str; 26] = [
    "deploy-1000",
    "idle-100-nodes",
    "seek-100-nodes",
    "events-per-second",
    "seek-10-minutes",
    "clone-150000-pods",
    "memory-150000-pods",
    "propose-3",
    "propose-5",
    "idle-5-members",
    "keystroke-5000-lines",
    "table-10000-pods",
    "apply-1000-objects",
    "http-get",
    "http-list",
    "http-create",
    "requests-per-second",
    "dns-lookups",
    "steady-traffic",
    "call-hop",
    "scheduling-basic-5000",
    "endpoint-change-5000",
    "install-3-machines",
    "search-1000000-lines",
    "autoscaling-lab",
    GROWTH,
];

/// The benchmark with several figures.
const GROWTH: &str = "growth";

/// The platform's clock and memory probes.
#[derive(Clone, Copy, Debug)]
pub struct Meter {
    /// Reads a monotonic wall clock; only differences between readings matter.
    pub clock: fn() -> Duration,
    /// Returns the process's memory use in bytes.
    pub memory: fn() -> u64,
}

/// A benchmark result.
#[derive(Clone, PartialEq, Debug)]
pub struct Figure {
    /// The benchmark name.
    pub name: &'static str,
    pub value: f64,
    pub unit: &'static str,
}

/// A benchmark runner that caches shared clusters.
#[derive(Clone, Debug)]
pub struct Suite {
    meter: Meter,
    deployed: Option<deploy::Deployed>,
    history: Option<history::History>,
    large: Option<large::LargeCluster>,
    kubectl: Option<requests::KubectlBench>,
    http: Option<http::HttpBench>,
    traffic: Option<traffic::TrafficBench>,
}

impl Meter {
    /// Runs `work` and returns its result and the elapsed seconds.
    fn time<R>(&self, work: impl FnOnce() -> R) -> (R, f64) {
        let start = (self.clock)();
        let result = work();
        (result, (self.clock)().saturating_sub(start).as_secs_f64())
    }
}

impl Suite {
    pub const fn new(meter: Meter) -> Self {
        Self {
            meter,
            deployed: None,
            history: None,
            large: None,
            kubectl: None,
            http: None,
            traffic: None,
        }
    }

    /// Runs the benchmark `name` and returns all its figures, none if there is no such benchmark.
    /// The last is the one that [`Self::measure`] returns: for `growth`, the largest ratio.
    pub fn measure_all(&mut self, name: &str) -> Vec<Figure> {
        if name != GROWTH {
            return self.measure(name).into_iter().collect();
        }
        let mut figures = growth::ratios(self.meter, None);
        let value = figures.iter().fold(0.0, |largest, figure| figure.value.max(largest));
        figures.push(Figure { name: GROWTH, value, unit: "x" });
        figures
    }

    /// Runs the benchmark `name`, or returns `None` if there is none.
    pub fn measure(&mut self, name: &str) -> Option<Figure> {
        if name == fix_all::NAME {
            return Some(Figure {
                name: fix_all::NAME,
                value: fix_all::growth(self.meter),
                unit: "x",
            });
        }
        if growth_loads().any(|load| load == name) {
            return growth::ratios(self.meter, Some(name)).pop();
        }
        let name = *NAMES.iter().find(|known| **known == name)?;
        let meter = self.meter;
        let (value, unit) = match name {
            "deploy-1000" => (self.deployed().seconds, "s"),
            "idle-100-nodes" => (self.deployed().idle(meter), "x"),
            "seek-100-nodes" => (self.deployed().longest_seek_ms(meter), "ms"),
            "events-per-second" => (self.history().events_per_second, "1/s"),
            "seek-10-minutes" => (self.history().seek_ms(meter), "ms"),
            "clone-150000-pods" => (self.large().clone_ms(meter), "ms"),
            "memory-150000-pods" => (self.large().bytes_per_pod(), "B"),
            "propose-3" => (members::proposals_per_second(meter, 3), "1/s"),
            "propose-5" => (members::proposals_per_second(meter, 5), "1/s"),
            "table-10000-pods" => (self.kubectl().table_ms(meter), "ms"),
            "apply-1000-objects" => (self.kubectl().apply_seconds(meter), "s"),
            "keystroke-5000-lines" => (editor::keystroke_ms(meter), "ms"),
            "http-get" => (self.http().gets_per_second(meter), "1/s"),
            "http-list" => (self.http().lists_per_second(meter), "1/s"),
            "http-create" => (self.http().creates_per_second(meter), "1/s"),
            "idle-5-members" => (members::idle(meter, 5), "x"),
            "requests-per-second" => (self.traffic().requests_per_second(meter), "1/s"),
            "dns-lookups" => (self.traffic().lookups_per_second(meter), "1/s"),
            "steady-traffic" => (self.traffic().steady_cost(meter), "x"),
            "call-hop" => (self.traffic().hop_cost(meter), "x"),
            "scheduling-basic-5000" => (scheduling::pods_per_second(meter), "1/s"),
            "endpoint-change-5000" => (services::change_ms(meter), "ms"),
            "install-3-machines" => (machines::install_seconds(meter), "s"),
            "search-1000000-lines" => (machines::search_ms(meter), "ms"),
            "autoscaling-lab" => (autoscaling::speed(meter), "x"),
            GROWTH => return self.measure_all(name).pop(),
            _ => unreachable!("every name has a benchmark"),
        };
        Some(Figure { name, value, unit })
    }

    fn deployed(&mut self) -> &mut deploy::Deployed {
        let meter = self.meter;
        self.deployed.get_or_insert_with(|| deploy::Deployed::new(meter))
    }

    fn history(&mut self) -> &mut history::History {
        let meter = self.meter;
        self.history.get_or_insert_with(|| history::History::new(meter))
    }

    fn http(&mut self) -> &mut http::HttpBench {
        self.http.get_or_insert_with(http::HttpBench::new)
    }

    fn traffic(&mut self) -> &mut traffic::TrafficBench {
        self.traffic.get_or_insert_with(traffic::TrafficBench::new)
    }

    fn large(&mut self) -> &mut large::LargeCluster {
        let meter = self.meter;
        // Memory is measured for the whole process, so other benchmarks' clusters are dropped
        // first.
        (self.deployed, self.history) = (None, None);
        (self.kubectl, self.http, self.traffic) = (None, None, None);
        self.large.get_or_insert_with(|| large::LargeCluster::new(meter))
    }

    fn kubectl(&mut self) -> &mut requests::KubectlBench {
        self.kubectl.get_or_insert_with(requests::KubectlBench::new)
    }
}

/// Formats as `NAME VALUE UNIT`, with three decimals for values below 100.
impl fmt::Display for Figure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { name, value, unit } = self;
        let digits = if *value >= 100.0 { 0 } else { 3 };
        write!(f, "{name} {value:.digits$} {unit}")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn percentiles_are_values_that_occurred() {
        let mut values: Vec<f64> = (1..=100).rev().map(f64::from).collect();
        assert_eq!(percentile(&mut values, 95), 95.0);
        assert_eq!(percentile(&mut values, 50), 50.0);
        assert_eq!(percentile(&mut [3.0], 95), 3.0);
    }

    #[test]
    fn figures_are_one_line_each() {
        let figure = |value| Figure { name: "a", value, unit: "ms" }.to_string();
        assert_eq!(figure(0.12345), "a 0.123 ms");
        assert_eq!(figure(123_456.7), "a 123457 ms");
    }
}
