//! The causes that only the change from one version to the next has.

use super::Definition;
use super::changed_fields::{
    ADDRESSES, ENV, IMAGE, POD_FAULTS, PORTS, REPLICAS, ROUTES, SELECTORS,
};
use orrery_finding_texts::stress::transition as texts;
use orrery_report::Severity;

pub(super) const APPLY_REFUSED: Definition = Definition {
    severity_in_change: |_, _| Severity::Error,
    changed_fields: &[
        "selector.matchLabels|selector.matchExpressions",
        "volumeClaimTemplates",
        "serviceName",
        "podManagementPolicy",
        "clusterIP|clusterIPs",
        "storage|storageClassName",
        "accessModes",
        "roleRef",
    ],
    ..Definition::new("apply-refused", texts::APPLY_REFUSED, texts::apply_refused)
};

pub(super) const WORKLOAD_REPLACED: Definition = Definition {
    changed_fields: &[
        "Deployment.Removed",
        "StatefulSet.Removed",
        "DaemonSet.Removed",
        "Namespace.Removed",
    ],
    ..Definition::new("workload-replaced", texts::WORKLOAD_REPLACED, texts::workload_replaced)
};

pub(super) const SELECTOR_CHANGED: Definition = Definition {
    changed_fields: SELECTORS,
    ..Definition::new("selector-changed", texts::SELECTOR_CHANGED, texts::selector_changed)
};

pub(super) const PORT_MOVED: Definition = Definition {
    changed_fields: PORTS,
    ..Definition::new("port-moved", texts::PORT_MOVED, texts::port_moved)
};

pub(super) const ADDRESS_REMOVED: Definition = Definition {
    severity_in_change: |change, mark| match change.has_known_users() {
        true => change.severity_of(mark),
        // Only the test says that anybody uses the address.
        false => change.severity_of(mark).min(Severity::Warning),
    },
    changed_fields: ADDRESSES,
    ..Definition::new("address-removed", texts::ADDRESS_REMOVED, texts::address_removed)
};

pub(super) const DATA_LOST: Definition = Definition {
    severity_in_change: |change, _| match change.pair.new {
        Some(_) => Severity::Error,
        None => Severity::Warning,
    },
    changed_fields: &[
        "PersistentVolumeClaim.Removed",
        "claimName",
        "volumeClaimTemplates",
        "StatefulSet.Removed",
        "volumes",
        "replicas",
    ],
    ..Definition::new("data-lost", texts::DATA_LOST, texts::data_lost)
};

pub(super) const PODS_LOST: Definition = Definition {
    severity_in_change: |_, _| Severity::Warning,
    changed_fields: &[REPLICAS, "HorizontalPodAutoscaler"],
    ..Definition::new("pods-lost", texts::PODS_LOST, texts::pods_lost)
};

pub(super) const BREAKS_LATER: Definition = Definition {
    severity_in_change: |_, _| Severity::Error,
    changed_fields: POD_FAULTS,
    ..Definition::new("breaks-later", texts::BREAKS_LATER, texts::breaks_later)
};

pub(super) const CHANGE_FAILS: Definition = Definition {
    changed_fields: &[
        "Service.spec",
        "Ingress",
        ROUTES,
        "ConfigMap.data",
        "args",
        "ports",
        ENV,
        IMAGE,
    ],
    ..Definition::new("change-fails", texts::CHANGE_FAILS, texts::change_fails)
};
