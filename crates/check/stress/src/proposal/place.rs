//! The object and the field that a cause points to.

use super::POD;
use crate::cause::{Cause, ObjectField};
use crate::tested::TestedWorkload;
use orrery_api::{Path, Resource, Value};
use orrery_cluster::ZONE_LABEL;
use orrery_edit::value_at;
use orrery_load::input::{Item, Line};

impl TestedWorkload {
    pub(super) fn first(&self, resource: Resource) -> Option<&Item> {
        self.input.targeting(resource, self.workload()).next()
    }

    /// Returns the workload as it is written, without the test's stand-ins.
    pub(super) fn template_owner(&self) -> &Value {
        let written = self.workload().place.as_ref().map(|it| self.input.written(it));
        let written = written.filter(|it| !it.at("spec").at("template").is_null());
        written.unwrap_or(&self.workload().value)
    }

    /// Returns a field of the workload as it is written.
    pub(crate) fn field(&self, field: &str) -> &Value {
        value_at(self.template_owner(), &Path::parse(field).0)
    }

    /// Returns the path of a field of the container that answers the requests.
    pub(crate) fn in_server(&self, field: &str) -> String {
        in_container(self.server().0, field)
    }

    /// Returns the object that sets the number of replicas, and its fields for the least and most.
    pub(super) fn replicas_fields(&self) -> (&Item, [&'static str; 2]) {
        match self.first(Resource::HORIZONTALPODAUTOSCALERS) {
            None => (self.workload(), ["spec.replicas"; 2]),
            Some(it) if it.stands_for.is_none() => (it, ["spec.minReplicas", "spec.maxReplicas"]),
            Some(it) => (it, ["spec.minReplicaCount", "spec.maxReplicaCount"]),
        }
    }

    pub(crate) fn strategy_field(&self) -> &'static str {
        match self.workload().resource {
            Resource::DEPLOYMENTS => "spec.strategy",
            _ => "spec.updateStrategy",
        }
    }

    /// Returns the first field that can hold all pods on one node or in one zone.
    pub(super) fn pin(&self) -> Option<String> {
        let zone = format!("nodeSelector[{ZONE_LABEL}]");
        ["nodeSelector[kubernetes.io/hostname]", &zone, "nodeName", "affinity.podAffinity"]
            .map(|it| format!("{POD}.{it}"))
            .into_iter()
            .find(|it| !self.field(it).is_empty())
    }

    /// Returns the line that a finding names.
    pub(crate) fn line_of(&self, cause: Cause) -> Option<Line> {
        let definition = cause.definition();
        let at_rest = self.fault_at_rest(cause).map(|it| (&it.place, it.field.clone()));
        let other = || (definition.other_field)(self).map(|(item, field)| (&item.place, field));
        if let Some((Some(place), field)) = at_rest.or_else(other) {
            return Some(self.input.written_at(place, &field));
        }
        let field = (definition.field)(self);
        Some(self.input.written_at(self.workload().place_of(&Path::parse(&field).0)?, &field))
    }

    /// Returns the field of its budget that limits evictions.
    pub(crate) fn budget_field(&self) -> Option<ObjectField<'_>> {
        let budget = self.first(Resource::PODDISRUPTIONBUDGETS)?;
        let has_minimum = !budget.spec().at("minAvailable").is_null();
        let field = if has_minimum { "spec.minAvailable" } else { "spec.maxUnavailable" };
        Some((budget, field.into()))
    }

    /// Returns the field that sets its least number of replicas.
    pub(crate) fn replicas_field(&self) -> Option<ObjectField<'_>> {
        let (item, [least, _]) = self.replicas_fields();
        Some((item, least.into()))
    }

    /// Returns the field that decides where its pods run, or else the one that would spread them.
    pub(crate) fn placement_field(&self) -> String {
        let rules = ["topologySpreadConstraints", "affinity"].map(|it| format!("{POD}.{it}"));
        let rule = rules.iter().find(|it| !self.field(it).is_empty());
        self.pin().unwrap_or_else(|| rule.unwrap_or(&rules[0]).clone())
    }
}

pub(crate) fn in_container(index: usize, field: &str) -> String {
    format!("{POD}.containers[{index}].{field}")
}
