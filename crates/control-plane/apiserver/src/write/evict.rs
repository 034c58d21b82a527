//! The Eviction API: deletes a pod if its PodDisruptionBudget allows.
//!
//! Models pkg/registry/core/pod/storage/eviction.go. Invariant: the budget is decremented in the
//! transaction that deletes the pod, so concurrent evictions cannot both take the last allowed
//! disruption.

use crate::plan::{PlanError, TxnExtras, WriteContext};
use crate::storage::{key_of, put};
use orrery_api::types::{Pod, PodCondition};
use orrery_api::{
    Cause, Key, Object, Reason, Resource, Status, Str, Timestamp, Value, budget as of_budget,
};
use orrery_sim::Time;

const BUDGETS: Resource = Resource::PODDISRUPTIONBUDGETS;
const VIOLATION: &str = "Cannot evict pod as it would violate the pod's disruption budget.";

/// Checks and decrements the pod's PodDisruptionBudget, if it has one.
pub(super) fn check_and_decrement(
    pod: &Object,
    ctx: &WriteContext<'_>,
    extra: &mut TxnExtras,
) -> Result<(), PlanError> {
    let Some(body) = pod.get::<Pod>() else { return Ok(()) };
    let phase = body.status.phase.as_str();
    if pod.meta().is_deleting() || matches!(phase, "Succeeded" | "Failed" | "Pending") {
        return Ok(());
    }
    let cached = ctx.cache.collection(BUDGETS);
    let cached = cached.into_iter().flat_map(|budgets| budgets.in_namespace(pod.namespace()));
    let covers =
        |budget: &&Object| of_budget::selector(&budget.to_value()).matches(&pod.meta().labels);
    let keys: Vec<Key> = cached.filter(covers).map(Object::key).collect();
    let key = match &keys[..] {
        [] => return Ok(()),
        [key] => key,
        _ => {
            const TEXT: &str = "This pod has more than one PodDisruptionBudget, which the eviction \
                                subresource does not support.";
            return Err(Status::new(500, Reason::Unknown, TEXT).into());
        }
    };
    let Some(budget) = ctx.find_for_update(BUDGETS, key)? else { return Ok(()) };
    let mut value = budget.to_value();
    let number = |field: &str| value.at_path(&["status", field]).as_int().unwrap_or(0);
    let healthy = number("currentHealthy");
    let desired = number("desiredHealthy");
    // An unready pod can be evicted if enough others are healthy, or under `AlwaysAllow`.
    let always_allow =
        value.at_path(&["spec", "unhealthyPodEvictionPolicy"]).text() == "AlwaysAllow";
    if !body.is_ready() && (always_allow || healthy >= desired && desired > 0) {
        return Ok(());
    }
    let name = budget.name();
    if number("observedGeneration") < budget.meta().generation {
        let message =
            format!("The disruption budget {name} is still being processed by the server.");
        return Err(too_many_requests(message, 10));
    }
    let allowed = number("disruptionsAllowed");
    if allowed <= 0 {
        return Err(too_many_requests(
            denial_message(name, value.at("status"), (healthy, desired)),
            0,
        ));
    }
    let status = value.entry("status");
    *status.entry("disruptionsAllowed") = (allowed - 1).into();
    if allowed == 1 {
        of_budget::update_disruption_allowed_condition(status, ctx.now);
    }
    // The disruption controller must count the pod as disrupted even while it still sees it.
    let timestamp = Timestamp::at(ctx.now).to_string();
    *status.entry_path(&["disruptedPods", pod.name()]) = timestamp.into();
    let charged = Object::load(BUDGETS, &value).at_revision(budget.revision);
    let key = key_of(BUDGETS, key);
    extra.guards.push((key.clone(), budget.revision));
    extra.ops.push(put(key, &charged, 0));
    Ok(())
}

/// Adds the `DisruptionTarget` condition to a pod. Models addConditionAndDeletePod.
pub(super) fn add_disruption_target(object: &Object, now: Time) -> Object {
    let Some(pod) = object.typed::<Pod>() else { return object.clone() };
    let condition = PodCondition {
        kind: Str::new_static("DisruptionTarget"),
        status: Str::new_static("True"),
        reason: Str::new_static("EvictionByEvictionAPI"),
        message: Str::new_static("Eviction API: evicting"),
        ..PodCondition::default()
    };
    let mut status = (*pod.status).clone();
    status.set_condition(condition, Timestamp::at(now));
    pod.with(|pod| pod.status = status.into()).into()
}

/// Explains why a budget allows no disruption. Models checkAndDecrement.
fn denial_message(name: &str, status: &Value, (healthy, desired): (i64, i64)) -> String {
    let mut condition = status.at("conditions").items().iter();
    let condition = condition.find(|condition| !condition.at("message").is_empty());
    let of = |field: &str| condition.map_or("", |condition| condition.at(field).text());
    if of("reason") == "SyncFailed" {
        let message = of("message");
        return format!(
            "The disruption budget {name} does not allow evicting pods currently because it \
             failed sync: {message}"
        );
    }
    if healthy <= desired {
        return format!(
            "The disruption budget {name} needs {desired} healthy pods and has {healthy} currently"
        );
    }
    format!("The disruption budget {name} does not allow evicting pods currently")
}

fn too_many_requests(message: String, retry_after_secs: u32) -> PlanError {
    let cause = Cause {
        reason: Str::new_static("DisruptionBudget"),
        message: message.into(),
        field: Str::default(),
    };
    let status = Status::new(429, Reason::TooManyRequests, VIOLATION);
    Status { causes: [cause].into(), retry_after_secs, ..status }.into()
}
