//! The CPU time of a request for a workload whose limit rules out the default.

use std::time::Duration;

use orrery_api::{Codec, Quantity};
use orrery_load::input::Item;
use orrery_report::Options;

/// Returns whether the user has left the load to the test.
pub(super) fn is_assumed(options: &Options) -> bool {
    let default = Options::default();
    options.rate == default.rate && options.request_cpu == default.request_cpu
}

/// Returns the time with which the default traffic takes half of a pod's CPU limit, if that is less
/// than the default. The test's own guess would otherwise fail every run before its disruption.
pub(super) fn lowered(workload: &Item) -> Option<Duration> {
    let default = Options::default();
    let limits = workload.containers().iter().map(|container| {
        let limit = container.at_path(&["resources", "limits", "cpu"]);
        u64::try_from(Quantity::load(limit).milli_value()).ok().filter(|it| *it > 0)
    });
    // A sidecar's small limit says nothing about the app.
    let millicores = limits.collect::<Option<Vec<_>>>()?.into_iter().max()?;
    let time = Duration::from_millis(millicores) / (2 * default.rate);
    let is_stated = workload.behaviors.iter().any(|it| it.stated("request-cpu").is_some());
    let is_known = workload.behaviors.iter().all(|it| it.known_startup().is_some());
    (time < default.request_cpu && !is_stated && !is_known).then_some(time)
}
