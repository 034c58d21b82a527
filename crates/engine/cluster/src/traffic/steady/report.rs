//! The results of steady traffic: counts, causes, outages and latencies.

use std::collections::VecDeque;
use std::fmt::Write;
use std::sync::Arc;

use super::{Cause, Failure, Route, Stream};
use orrery_api::Value;
use orrery_machines::tools::text::columns;
use orrery_sim::{Duration, VecMap};

/// The latency percentiles of a report.
const PERCENTILES: [(&str, u64); 4] = [("p50", 50), ("p90", 90), ("p99", 99), ("max", 100)];

/// The results of one stream's requests.
#[derive(Clone, Default, Debug)]
pub(super) struct Tally {
    /// The number of answered requests by latency in microseconds, rounded to two digits.
    latencies: VecMap<u64, u64>,
    /// The number of failures of each cause, with the latest of them.
    causes: VecMap<Cause, (u64, Arc<Failure>)>,
    symptoms: VecMap<&'static str, u64>,
    /// The number of requests before the oldest one in flight.
    settled: u64,
    /// For the requests from `settled` on, whether each has failed; `None` while it is in flight.
    recent: VecDeque<Option<bool>>,
    /// The consecutive failures that end at `settled`, and the most that there have been.
    outage: u64,
    longest_outage: u64,
    /// The number of answered requests for which an optional call failed.
    pub degraded: u64,
    pub latest_degraded: Option<Arc<Failure>>,
    /// The number of requests for which a call was left out because of a limit.
    pub truncated: u64,
}

impl Tally {
    pub(super) fn answered(&self) -> u64 {
        self.latencies.values().sum()
    }

    pub(super) fn failed(&self) -> u64 {
        self.symptoms.values().sum()
    }

    pub(super) fn add_answer(&mut self, index: u64, latency: Duration) {
        self.settle(index, false);
        *self.latencies.entry(rounded_micros(latency)).or_default() += 1;
    }

    pub(super) fn add_failure(&mut self, failure: Arc<Failure>) {
        self.settle(failure.index, true);
        *self.symptoms.entry(failure.symptom.name()).or_default() += 1;
        self.add_cause(1, failure);
    }

    fn add_cause(&mut self, count: u64, latest: Arc<Failure>) {
        let before = self.causes.get(&latest.cause).map_or(0, |it| it.0);
        self.causes.insert(latest.cause, (before + count, latest));
    }

    /// Notes the result of the request with this index, and follows the outage.
    fn settle(&mut self, index: u64, has_failed: bool) {
        let at = index.saturating_sub(self.settled) as usize;
        self.recent.resize(self.recent.len().max(at + 1), None);
        self.recent[at] = Some(has_failed);
        while let Some(Some(has_failed)) = self.recent.front().copied() {
            self.recent.pop_front();
            self.settled += 1;
            self.outage = if has_failed { self.outage + 1 } else { 0 };
            self.longest_outage = self.longest_outage.max(self.outage);
        }
    }
}

/// Returns a latency in microseconds, rounded to two digits.
pub(super) fn rounded_micros(latency: Duration) -> u64 {
    let micros = (latency.as_micros() as u64).max(1);
    let unit = 10u64.pow(micros.ilog10().saturating_sub(1));
    (micros + unit / 2) / unit * unit
}

/// Returns a percentile of values, which are given with their counts.
pub(super) fn percentile(counts: &VecMap<u64, u64>, percent: u64) -> Option<u64> {
    let rank = (counts.values().sum::<u64>() * percent).div_ceil(100);
    let mut seen = 0;
    let found = counts.iter().find(|(_, count)| {
        seen += **count;
        seen >= rank
    });
    found.map(|(value, _)| *value)
}

/// The results of one or more streams.
#[derive(Default)]
struct Totals {
    tally: Tally,
    longest_outage_millis: u64,
}

impl Totals {
    fn of<'a>(streams: impl IntoIterator<Item = &'a Stream>) -> Self {
        let mut totals = Self::default();
        for Stream { tally, plan, .. } in streams {
            let Tally { latencies, symptoms, .. } = &mut totals.tally;
            tally
                .latencies
                .iter()
                .for_each(|(micros, count)| *latencies.entry(*micros).or_default() += count);
            tally
                .symptoms
                .iter()
                .for_each(|(name, count)| *symptoms.entry(name).or_default() += count);
            tally.causes.values().for_each(|it| totals.tally.add_cause(it.0, it.1.clone()));
            totals.tally.degraded += tally.degraded;
            totals.tally.truncated += tally.truncated;
            let outage = tally.longest_outage * 1000 / u64::from(plan.rate);
            totals.longest_outage_millis = totals.longest_outage_millis.max(outage);
        }
        totals
    }

    /// Returns a latency percentile of the answered requests in milliseconds, if there are any.
    fn latency(&self, percent: u64) -> Option<f64> {
        percentile(&self.tally.latencies, percent).map(|micros| micros as f64 / 1000.0)
    }

    fn to_value(&self) -> Value {
        let number = |count: u64| Value::from(count as i64);
        let mut causes = Value::map::<&str, 0>([]);
        let mut symptoms = Value::map::<&str, 0>([]);
        self.tally.causes.iter().for_each(|(cause, it)| *causes.entry(cause.name()) = number(it.0));
        self.tally.symptoms.iter().for_each(|(name, it)| *symptoms.entry(name) = number(*it));
        let latencies = PERCENTILES
            .map(|(name, at)| (name, self.latency(at).map_or(Value::Null, Value::Float)));
        Value::map([
            ("requests", number(self.tally.answered() + self.tally.failed())),
            ("answered", number(self.tally.answered())),
            ("failed", number(self.tally.failed())),
            ("degraded", number(self.tally.degraded)),
            ("truncated", number(self.tally.truncated)),
            ("causes", causes),
            ("symptoms", symptoms),
            ("longestOutageMs", number(self.longest_outage_millis)),
            ("latencyMs", Value::map(latencies)),
        ])
    }
}

fn route_value(Route { plan, meter, .. }: &Route) -> Value {
    Value::map([
        ("url", plan.url().into()),
        ("service", plan.service.name().into()),
        ("answered", (meter.answered as i64).into()),
        ("failed", (meter.failed as i64).into()),
    ])
}

/// Returns the totals of all streams, and under `streams` those of each.
pub(super) fn to_value(streams: &[Stream]) -> Value {
    let one = |stream: &Stream| {
        let mut value = Totals::of([stream]).to_value();
        *value.entry("target") = stream.plan.target.clone().into();
        *value.entry("namespace") = stream.plan.entry.key.namespace().into();
        *value.entry("rate") = i64::from(stream.plan.rate).into();
        *value.entry("running") = stream.is_running.into();
        *value.entry("routes") = stream.routes.iter().map(route_value).collect();
        value
    };
    let mut value = Totals::of(streams).to_value();
    *value.entry("streams") = streams.iter().map(one).collect();
    value
}

/// Returns the report of one stream as text.
pub(super) fn to_text(stream: &Stream) -> String {
    let totals = Totals::of([stream]);
    let plan = &stream.plan;
    let state = if stream.is_running { "running" } else { "stopped" };
    let mut text = format!(
        "Target:          {} in namespace {} ({state})\n",
        plan.target,
        plan.entry.key.namespace()
    );
    _ = writeln!(text, "Requests:        {}", totals.tally.answered() + totals.tally.failed());
    _ = writeln!(text, "Failed:          {}", totals.tally.failed());
    if let Some(latest) = stream.latest_degraded() {
        _ = writeln!(text, "Degraded:        {} (latest: {latest})", stream.degraded());
    }
    if stream.truncated() > 0 {
        let reason = "calls beyond the limits on depth and number were not simulated";
        _ = writeln!(text, "Truncated:       {} ({reason})", stream.truncated());
    }
    _ = writeln!(text, "Longest outage:  {}s", totals.longest_outage_millis as f64 / 1000.0);
    let latency = |(name, at): &(&str, u64)| Some(format!("{name} {}ms", totals.latency(*at)?));
    if let Some(latencies) = PERCENTILES.iter().map(latency).collect::<Option<Vec<_>>>() {
        _ = writeln!(text, "Latency:         {}", latencies.join(", "));
    }
    if stream.routes.len() > 1 {
        let mut rows = vec![["ROUTE", "SERVICE", "ANSWERED", "FAILED"].map(str::to_owned).to_vec()];
        rows.extend(stream.routes.iter().map(|Route { plan, meter, .. }| {
            let service = plan.service.name().to_owned();
            vec![plan.url(), service, meter.answered.to_string(), meter.failed.to_string()]
        }));
        _ = write!(text, "\n{}", columns(&rows, 0));
    }
    if totals.tally.failed() > 0 {
        let mut rows = vec![["CAUSE", "FAILED", "LATEST"].map(str::to_owned).to_vec()];
        let causes = totals.tally.causes.iter();
        rows.extend(causes.map(|(cause, (count, latest))| {
            vec![cause.name().to_owned(), count.to_string(), latest.to_string()]
        }));
        _ = write!(text, "\n{}", columns(&rows, 0));
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_outage_follows_the_order_in_which_requests_were_sent() {
        let mut tally = Tally::default();
        for (index, has_failed) in
            [(2, false), (4, true), (1, true), (5, true), (0, true), (3, true)]
        {
            match has_failed {
                true => tally.settle(index, true),
                false => tally.add_answer(index, Duration::from_micros(5_249)),
            }
        }
        assert_eq!((tally.settled, tally.longest_outage, tally.recent.len()), (6, 3, 0));
        assert_eq!(Totals { tally, longest_outage_millis: 0 }.latency(99), Some(5.2));
    }
}
