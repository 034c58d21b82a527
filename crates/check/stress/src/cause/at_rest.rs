//! The causes that show before any disruption.

use super::Definition;
use super::changed_fields::{ADDRESSES, POD_FAULTS, POD_LABELS, PORTS, SELECTORS, STILL_NAMED};
use crate::proposal::Aim;
use orrery_finding_texts::stress::{self as texts, advice};

pub(super) const SELECTS_NO_POD: Definition = Definition {
    changed_fields: SELECTORS,
    advice: |_| Some(advice::CORRECT_SELECTOR),
    ..Definition::new("selects-no-pod", texts::SELECTS_NO_POD, texts::selects_no_pod)
};

pub(super) const SELECTS_OTHER_PODS: Definition = Definition {
    changed_fields: SELECTORS,
    advice: |_| Some(advice::NARROW_SELECTOR),
    ..Definition::new("selects-other-pods", texts::SELECTS_OTHER_PODS, texts::selects_other_pods)
};

pub(super) const BROKEN_ROUTE: Definition = Definition {
    changed_fields: ADDRESSES,
    advice: |_| Some(advice::CORRECT_BACKEND),
    ..Definition::new("broken-route", texts::BROKEN_ROUTE, texts::broken_route)
};

pub(super) const POLICY_BLOCKS: Definition = Definition {
    changed_fields: &["NetworkPolicy", POD_LABELS, "ports"],
    advice: |_| Some(advice::ALLOW_TRAFFIC),
    ..Definition::new("policy-blocks", texts::POLICY_BLOCKS, texts::policy_blocks)
};

pub(super) const WRONG_ADDRESS: Definition = Definition {
    changed_fields: ADDRESSES,
    advice: |_| Some(advice::CORRECT_ADDRESS),
    ..Definition::new("wrong-address", texts::WRONG_ADDRESS, texts::wrong_address)
};

pub(super) const NEAR_MISS: Definition = Definition {
    changed_fields: &[STILL_NAMED],
    advice: |_| Some(advice::CORRECT_REFERENCE),
    ..Definition::new("near-miss", texts::NEAR_MISS, texts::near_miss)
};

pub(super) const NEVER_UP: Definition = Definition {
    changed_fields: POD_FAULTS,
    candidates: |it| vec![it.probe_startup(Aim::Unblock), it.extend_startup()],
    ..Definition::new("never-up", texts::NEVER_UP, texts::never_up)
};

pub(super) const NEVER_SERVES: Definition = Definition {
    other_field: |it| Some((it.service()?, "spec.ports".into())),
    changed_fields: PORTS,
    advice: |_| Some(advice::CORRECT_PORT),
    ..Definition::new("never-serves", texts::NEVER_SERVES, texts::never_serves)
};

pub(super) const IDLE_AUTOSCALER: Definition = Definition {
    advice: |_| Some(advice::ENABLE_AUTOSCALER),
    ..Definition::new("idle-autoscaler", texts::IDLE_AUTOSCALER, texts::idle_autoscaler)
};
