//! The causes for which too few pods work.

use super::Definition;
use super::changed_fields::{NODE_SELECTOR, REPLICAS, STRATEGY};
use crate::proposal::Aim;
use crate::release;
use crate::tested::TestedWorkload;
use orrery_api::Value;
use orrery_finding_texts::stress::{self as texts, advice};
use orrery_report::{Mark, Severity};

pub(super) const RECREATED_BY_TOOL: Definition = Definition {
    severity: |it| match it.mark {
        Mark::Stuck => Severity::Error,
        _ => it.of_outage(),
    },
    other_field: |it| {
        let item = release::recreated(it).or(release::deleted(it).next())?;
        Some((item, "metadata.annotations".into()))
    },
    advice: |_| Some(advice::UPDATE_IN_PLACE),
    ..Definition::new("recreated-by-tool", texts::RECREATED_BY_TOOL, texts::recreated_by_tool)
};

pub(super) const REPLICAS_RESET: Definition = Definition {
    field: |it| match it.field("spec.replicas") {
        Value::Null => "metadata.annotations".into(),
        _ => "spec.replicas".into(),
    },
    changed_fields: &[REPLICAS, "HorizontalPodAutoscaler"],
    candidates: |it| vec![it.leave_replicas()],
    advice: |_| Some(advice::KEEP_REPLICAS),
    ..Definition::new("replicas-reset", texts::REPLICAS_RESET, texts::replicas_reset)
};

pub(super) const REPLACED_AT_ONCE: Definition = Definition {
    missing: "rollingUpdate",
    is_chosen: |it| it.workload().spec().at("strategy").at("type").text() == "Recreate",
    field: |it| it.strategy_field().into(),
    changed_fields: &[STRATEGY],
    candidates: |it| vec![it.roll(true)],
    advice: |it| match it.replicas() {
        2.. => Some(advice::ONE_AT_A_TIME),
        _ => Some(it.obstacle()?.advice()),
    },
    ..Definition::new("replaced-at-once", texts::REPLACED_AT_ONCE, texts::replaced_at_once)
};

pub(super) const SINGLE_REPLICA: Definition = Definition {
    missing: "replicas > 1",
    is_chosen: |it| it.must_run_once() || it.keeps_own_data(),
    other_field: TestedWorkload::replicas_field,
    changed_fields: &[REPLICAS, "HorizontalPodAutoscaler"],
    candidates: |it| vec![it.scale(2)],
    advice: |it| Some(it.obstacle()?.advice()),
    ..Definition::new("single-replica", texts::SINGLE_REPLICA, texts::single_replica)
};

pub(super) const NO_MAJORITY: Definition = Definition {
    missing: "replicas > 2",
    other_field: TestedWorkload::replicas_field,
    changed_fields: &[REPLICAS, "HorizontalPodAutoscaler"],
    advice: |_| Some(advice::THREE_MEMBERS),
    ..Definition::new("no-majority", texts::NO_MAJORITY, texts::no_majority)
};

pub(super) const NO_SPREAD: Definition = Definition {
    missing: "topologySpreadConstraints",
    field: TestedWorkload::placement_field,
    changed_fields: &[NODE_SELECTOR, "topologySpreadConstraints", "affinity"],
    candidates: |it| vec![it.unpin(), it.spread(false), it.spread(true)],
    advice: |it| it.is_pinned_to_data().then_some(advice::PINNED_DATA),
    ..Definition::new("no-spread", texts::NO_SPREAD, texts::no_spread)
};

pub(super) const NO_BUDGET: Definition = Definition {
    missing: "PodDisruptionBudget",
    other_field: TestedWorkload::budget_field,
    changed_fields: &["PodDisruptionBudget", REPLICAS],
    candidates: |it| vec![it.allow_one_eviction()],
    ..Definition::new("no-budget", texts::NO_BUDGET, texts::no_budget)
};

pub(super) const OVERLOAD: Definition = Definition {
    // The load is the test's assumption.
    severity: |it| if it.serves_users { Severity::Warning } else { Severity::Info },
    field: |it| it.in_server("resources"),
    changed_fields: &["resources", REPLICAS],
    candidates: |it| vec![it.scale(it.replicas() * 2), it.scale(it.replicas() * 4)],
    advice: |_| Some(advice::MORE_CPU),
    ..Definition::new("overload", texts::OVERLOAD, texts::overload)
};

pub(super) const RESTARTS: Definition = Definition {
    severity: |it| match it.mark {
        Mark::Stuck => it.for_users(Severity::Error),
        _ => it.of_outage(),
    },
    field: |it| it.in_server("livenessProbe"),
    changed_fields: &["livenessProbe", "startupProbe", "limits.memory"],
    candidates: |it| vec![it.probe_startup(Aim::Improve)],
    ..Definition::new("restarts", texts::RESTARTS, texts::restarts)
};
