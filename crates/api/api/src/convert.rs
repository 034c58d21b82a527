//! API version conversion between a resource's storage version and its other served version.
//!
//! Models pkg/apis/autoscaling/v1/conversion.go and the conversion between the two Event groups.
//! Invariant: a round trip through the storage version preserves a value, except for fields that
//! the other version cannot represent.

use super::{Resource, Value, decode};

/// Pairs of Event field names in `events.k8s.io` and in the core group.
const EVENT_FIELDS: [(&str, &str); 7] = [
    ("deprecatedCount", "count"),
    ("deprecatedFirstTimestamp", "firstTimestamp"),
    ("deprecatedLastTimestamp", "lastTimestamp"),
    ("deprecatedSource", "source"),
    ("note", "message"),
    ("regarding", "involvedObject"),
    ("reportingController", "reportingComponent"),
];

/// Converts a decoded object of `resource` to its storage version.
pub fn to_stored(resource: Resource, mut object: Value) -> Value {
    let stored = resource.stored();
    match resource {
        Resource::EVENTS_EVENTS => rename(&mut object, EVENT_FIELDS),
        Resource::HORIZONTALPODAUTOSCALERS_V1 => {
            let spec = object.entry("spec").make_map();
            if let Some(utilization) = spec.remove("targetCPUUtilizationPercentage") {
                let target = [("averageUtilization", utilization), ("type", "Utilization".into())];
                let cpu = [("name", "cpu".into()), ("target", Value::map(target))];
                let metric = [("type", "Resource".into()), ("resource", Value::map(cpu))];
                spec.insert("metrics", vec![Value::map(metric)].into());
            }
            object.entry("status").make_map().remove("currentCPUUtilizationPercentage");
        }
        _ => return object,
    }
    normalize(stored, object)
}

/// Converts an object from its storage version to the version of `resource`.
pub fn from_stored(resource: Resource, mut object: Value) -> Value {
    match resource {
        Resource::EVENTS_EVENTS => rename(&mut object, EVENT_FIELDS.map(|(new, old)| (old, new))),
        Resource::HORIZONTALPODAUTOSCALERS_V1 => {
            let utilization = |metric: &Value| {
                let cpu = metric.at("resource");
                let is_cpu = cpu.at("name").text() == "cpu";
                is_cpu.then(|| cpu.at_path(&["target", "averageUtilization"]).clone())
            };
            let metrics = object.at_path(&["spec", "metrics"]).items();
            let utilization =
                metrics.iter().find_map(utilization).filter(|utilization| !utilization.is_null());
            if let Some(utilization) = utilization {
                *object.entry_path(&["spec", "targetCPUUtilizationPercentage"]) = utilization;
            }
        }
        _ => return object,
    }
    normalize(resource, object)
}

/// Sets `apiVersion` for `resource` and drops the fields that its type does not have.
fn normalize(resource: Resource, mut object: Value) -> Value {
    *object.entry("apiVersion") = resource.api_version().into();
    decode::examine(resource.ty(), &object).value
}

fn rename<const N: usize>(object: &mut Value, names: [(&str, &'static str); N]) {
    let fields = object.make_map();
    for (from, to) in names {
        if let Some(value) = fields.remove(from) {
            fields.insert(to, value);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testkit::document;

    #[track_caller]
    fn check(resource: Resource, text: &str, path: &[&str]) {
        let object = document(text);
        let decoded = decode::decode(resource, &object).expect("the object is valid").value;
        let stored = to_stored(resource, decoded.clone());
        assert_eq!(stored.at("apiVersion").text(), resource.stored().api_version());
        assert!(!stored.at_path(path).is_null(), "{}", stored.to_json());
        assert_eq!(from_stored(resource, stored).to_json(), decoded.to_json());
    }

    #[test]
    fn conversion_round_trips() {
        check(
            Resource::HORIZONTALPODAUTOSCALERS_V1,
            "{apiVersion: autoscaling/v1, kind: HorizontalPodAutoscaler, metadata: {name: a}, \
             spec: {maxReplicas: 3, scaleTargetRef: {kind: Deployment, name: d}, \
             targetCPUUtilizationPercentage: 50}}",
            &["spec", "metrics"],
        );
        check(
            Resource::EVENTS_EVENTS,
            "{apiVersion: events.k8s.io/v1, kind: Event, metadata: {name: a}, note: hello, \
             eventTime: null}",
            &["message"],
        );
    }
}
