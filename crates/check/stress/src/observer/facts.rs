//! Reads the facts of a verdict from the manifests and the cluster.

use crate::assumptions::Times;
use crate::census::Census;
use crate::tested::TestedWorkload;
use crate::verdict::Facts;
use crate::{majority, release};
use orrery_api::Resource;
use orrery_api::types::Event;
use orrery_load::driver::Driver;
use orrery_report::Disruption;

/// Returns what is known before the disruption.
pub(super) fn at_start(
    tested: &TestedWorkload,
    driver: &Driver,
    disruption: Disruption,
    census: &Census,
) -> Facts {
    let workload = tested.workload();
    let is_release = matches!(disruption, Disruption::RollingUpdate | Disruption::BrokenRelease);
    let needs_majority = majority::is_needed(&tested.input, workload);
    // An autoscaler may remove the pods above its minimum at any time.
    let spare = match workload.resource {
        Resource::DAEMONSETS => 0,
        _ => census.ready.len().saturating_sub(tested.input.replicas(workload).max(1) as usize),
    };
    let budgets = tested.input.targeting(Resource::PODDISRUPTIONBUDGETS, workload);
    let mut budgets =
        budgets.filter_map(|it| driver.cluster.collection(it.resource)?.get(&it.key()));
    let has_budget = budgets.any(|it| {
        let allowed = it.to_value().at("status").at("disruptionsAllowed").as_int();
        allowed.unwrap_or(0) < census.working as i64
    });
    Facts {
        disruption,
        pods: census.working.saturating_sub(spare),
        needs_majority,
        may_surge: workload.resource == Resource::DEPLOYMENTS && !tested.must_run_once(),
        has_budget,
        has_probe: !tested.server().1.at("readinessProbe").is_null(),
        publishes_unready: tested.service().is_some_and(|it| it.publishes_unready()),
        is_recreated: is_release && release::recreated(tested).is_some(),
        is_reset: is_release && release::resets_replicas(tested),
        ..Facts::default()
    }
}

/// Returns whether the server's `preStop` hook has failed, although the grace period was enough.
pub(super) fn has_failed_hook(
    tested: &TestedWorkload,
    driver: &Driver,
    before: &Census,
    times: Times,
) -> bool {
    let workload = tested.workload();
    let grace = workload.pod_spec().at("terminationGracePeriodSeconds").as_int().unwrap_or(30);
    let field = format!("spec.containers{{{}}}", tested.server().1.at("name").text());
    let events = driver.list(Resource::EVENTS, workload.namespace());
    let events = events.filter_map(|it| Some(&*it.get::<Event>()?.body));
    let mut failed =
        events.filter(|it| it.reason == "FailedPreStopHook").map(|it| &it.involved_object);
    grace.unsigned_abs() > (times.lag + times.request).as_secs()
        && failed.any(|it| {
            it.field_path == field.as_str() && before.pods.iter().any(|pod| it.name == pod.name())
        })
}
