//! Converts a manifest of a removed API version, as the deprecated API migration guide describes.
//!
//! An old CRD or webhook configuration gets only a new `apiVersion`.

use orrery_api::{Path, Resource, Value};
use orrery_edit::Edit;
use orrery_finding_texts::repair as say;
use orrery_manifest::Issue;

use super::{Object, below, name_of};
use crate::Finding;
use crate::TextFinding;

/// Returns the finding for an object whose kind is served, but not in its version.
pub(super) fn check(object: &Object, resource: Resource) -> Finding {
    let path = Path::parse("apiVersion");
    let kind = object.kind();
    let old = object.at(&path).text();
    let new = match kind {
        "HorizontalPodAutoscaler" => "autoscaling/v2".to_owned(),
        _ => resource.api_version(),
    };
    let sentence = match old {
        "" => say::missing_version(kind, &new),
        _ => say::wrong_version(kind, old, &new),
    };
    let conversions = conversions(object);
    let fix = if conversions.is_empty() {
        object.setting(&path, new.into())
    } else {
        let version = vec![Edit::Set(path.clone(), new.as_str().into())];
        object.fix(say::convert_to(&new), [version, conversions].concat())
    };
    let keeps_meaning = match kind {
        // An empty selector selected no pod, and now selects all.
        "PodDisruptionBudget" => !object.get("spec.selector").is_empty(),
        "CustomResourceDefinition" => false,
        _ => !kind.ends_with("WebhookConfiguration"),
    };
    Finding::error(object.span(&path), sentence).with(fix.certain_if(keeps_meaning))
}

/// Returns a finding if the version is current, but unknown fields are those of an earlier one.
pub(super) fn check_old_fields(object: &Object, unknown: &[Path]) -> Option<Finding> {
    let version = object.get("apiVersion").text();
    if unknown.is_empty() || version == "autoscaling/v1" {
        return None;
    }
    let changes = conversions(object);
    let path = changes.iter().find_map(|change| match change {
        Edit::Move(from, _) if unknown.contains(from) => Some(from),
        _ => None,
    })?;
    let finding = Finding::error(object.key_span(path), say::old_field(name_of(path), version));
    let finding = finding.quoting(&Issue::UnknownField(path.clone()));
    Some(finding.with(object.fix(say::convert_to(version), changes)))
}

fn conversions(object: &Object) -> Vec<Edit> {
    let mut conversion = Conversion { object, changes: Vec::new() };
    let spec = Path::parse("spec");
    match object.kind() {
        "Deployment" | "DaemonSet" | "ReplicaSet" | "StatefulSet" => conversion.workload(&spec),
        "Ingress" => conversion.ingress(&spec),
        "HorizontalPodAutoscaler" => conversion.autoscaler(&spec),
        _ => {}
    }
    conversion.changes
}

struct Conversion<'a> {
    object: &'a Object<'a>,
    changes: Vec<Edit>,
}

impl Conversion<'_> {
    /// Moves a field below `base` if it is there, and returns whether it is.
    fn relocate(&mut self, base: &Path, from: &str, to: &str) -> bool {
        let from = base.key(from);
        let is_present = !self.object.at(&from).is_null();
        if is_present {
            self.changes.push(Edit::Move(from, below(base, to)));
        }
        is_present
    }

    fn set_default(&mut self, base: &Path, field: &str, value: Value) {
        let path = below(base, field);
        if self.object.at(&path).is_null() {
            self.changes.push(Edit::Set(path, value));
        }
    }

    fn workload(&mut self, spec: &Path) {
        let labels = self.object.get("spec.template.metadata.labels");
        if labels.as_map().is_some() {
            self.set_default(spec, "selector", Value::map([("matchLabels", labels.clone())]));
        }
        for path in [spec.key("rollbackTo"), spec.key("templateGeneration")] {
            if !self.object.at(&path).is_null() {
                self.changes.push(Edit::Remove(vec![path]));
            }
        }
    }

    fn ingress(&mut self, spec: &Path) {
        self.backend(&spec.key("backend"));
        self.backend(&spec.key("defaultBackend"));
        self.relocate(spec, "backend", "defaultBackend");
        for rule in self.object.items(&spec.key("rules")) {
            for path in self.object.items(&below(&rule, "http.paths")) {
                self.backend(&path.key("backend"));
                self.set_default(&path, "pathType", "ImplementationSpecific".into());
            }
        }
    }

    fn backend(&mut self, backend: &Path) {
        let port = self.object.at(backend).at("servicePort");
        let is_named = port.text().contains(char::is_alphabetic);
        let field = if is_named { "service.port.name" } else { "service.port.number" };
        self.relocate(backend, "servicePort", field);
        self.relocate(backend, "serviceName", "service.name");
    }

    fn autoscaler(&mut self, spec: &Path) {
        let metrics = self.object.items(&spec.key("metrics"));
        for metric in &metrics {
            for source in ["resource", "containerResource", "pods", "external", "object"] {
                self.metric_source(&metric.key(source));
            }
        }
        let utilization = "metrics[0].resource.target.averageUtilization";
        if metrics.is_empty() && self.relocate(spec, "targetCPUUtilizationPercentage", utilization)
        {
            self.set_default(spec, "metrics[0].resource.target.type", "Utilization".into());
            self.set_default(spec, "metrics[0].resource.name", "cpu".into());
            self.set_default(spec, "metrics[0].type", "Resource".into());
        }
        let target = spec.key("scaleTargetRef");
        let version = self.object.at(&target).at("apiVersion").text();
        if version == "extensions/v1beta1" || version.starts_with("apps/v1beta") {
            self.changes.push(Edit::Set(target.key("apiVersion"), "apps/v1".into()));
        }
    }

    fn metric_source(&mut self, source: &Path) {
        if !self.object.at(source).at("target").at("kind").is_null() {
            self.relocate(source, "target", "describedObject");
        }
        for (from, to, kind) in [
            ("targetAverageUtilization", "target.averageUtilization", "Utilization"),
            ("targetValue", "target.value", "Value"),
            ("targetAverageValue", "target.averageValue", "AverageValue"),
            ("averageValue", "target.averageValue", "AverageValue"),
        ] {
            if self.relocate(source, from, to) {
                self.set_default(source, "target.type", kind.into());
            }
        }
        self.relocate(source, "metricSelector", "metric.selector");
        self.relocate(source, "selector", "metric.selector");
        self.relocate(source, "metricName", "metric.name");
    }
}
