//! The causes of a drain, a rollout or a Job that never ends.

use super::Definition;
use super::changed_fields::{NODE_SELECTOR, POD_FAULTS, REPLICAS, STILL_NAMED};
use crate::tested::TestedWorkload;
use orrery_finding_texts::stress::{self as texts, advice};
use orrery_report::Severity;

pub(super) const BUDGET_BLOCKS: Definition = Definition {
    severity: |_| Severity::Error,
    other_field: TestedWorkload::budget_field,
    changed_fields: &["PodDisruptionBudget", REPLICAS],
    candidates: |it| match it.replicas() {
        1 => vec![it.scale(2), it.allow_one_eviction()],
        _ => vec![it.allow_one_eviction()],
    },
    ..Definition::new("budget-blocks", texts::BUDGET_BLOCKS, texts::budget_blocks)
};

pub(super) const DRAIN_STUCK: Definition = Definition {
    severity: |_| Severity::Error,
    field: TestedWorkload::placement_field,
    changed_fields: &[NODE_SELECTOR, "topologySpreadConstraints", "affinity"],
    candidates: |it| vec![it.unpin()],
    advice: |it| it.is_pinned_to_data().then_some(advice::PINNED_DATA),
    ..Definition::new("drain-stuck", texts::DRAIN_STUCK, texts::drain_stuck)
};

pub(super) const ROLLOUT_STUCK: Definition = Definition {
    severity: |_| Severity::Error,
    severity_in_change: |_, _| Severity::Error,
    field: |it| it.strategy_field().into(),
    changed_fields: POD_FAULTS,
    candidates: |it| vec![it.recreate(), it.roll(false)],
    ..Definition::new("rollout-stuck", texts::ROLLOUT_STUCK, texts::rollout_stuck)
};

pub(super) const JOB_STUCK: Definition = Definition {
    severity: |_| Severity::Error,
    severity_in_change: |_, _| Severity::Error,
    changed_fields: &[
        STILL_NAMED,
        "Job.spec|CronJob.spec",
        "Job.Added|Job.Removed|CronJob.Added|CronJob.Removed",
        "ConfigMap.data",
        "Secret.data|Secret.stringData|Secret.type",
    ],
    advice: |_| Some(texts::release::LET_JOB_END),
    ..Definition::new("job-stuck", texts::release::JOB_STUCK, texts::release::job_stuck)
};
