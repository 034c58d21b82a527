//! The object and the field that a cause points to.

use super::POD;
use crate::cause::Cause;
use crate::release;
use crate::tested::TestedWorkload;
use orrery_api::{Path, Resource, Value};
use orrery_cluster::ZONE_LABEL;
use orrery_edit::value_at;
use orrery_load::input::Item;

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
    pub(super) fn field(&self, field: &str) -> &Value {
        value_at(self.template_owner(), &Path::parse(field).0)
    }

    /// Returns the path of a field of the container that answers the requests.
    pub(super) fn in_server(&self, field: &str) -> String {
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

    pub(super) fn strategy_field(&self) -> &'static str {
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

    /// Returns the file and the line that a finding names, and whether that is rendered output.
    pub(crate) fn place_of(&self, cause: Cause) -> Option<(String, u32, bool)> {
        let at_rest = self.fault_at_rest(cause).map(|it| (&it.place, it.field.clone()));
        let beside = || self.place_beside(cause).map(|(item, field)| (&item.place, field));
        Some(match at_rest.or_else(beside) {
            Some((Some(place), field)) => self.input.written_at(place, &field),
            _ => {
                let field = self.own_field(cause);
                self.input.written_at(self.workload().place_of(&Path::parse(&field).0)?, &field)
            }
        })
    }

    /// Returns the place of a cause that can lie in another object than the workload.
    fn place_beside(&self, cause: Cause) -> Option<(&Item, String)> {
        Some(match cause {
            Cause::BudgetBlocks | Cause::NoBudget => {
                let budget = self.first(Resource::PODDISRUPTIONBUDGETS)?;
                let has_minimum = !budget.spec().at("minAvailable").is_null();
                let field = if has_minimum { "spec.minAvailable" } else { "spec.maxUnavailable" };
                (budget, field.into())
            }
            Cause::UnreadyPublished => (self.service()?, "spec.publishNotReadyAddresses".into()),
            Cause::NeverServes => (self.service()?, "spec.ports".into()),
            Cause::SingleReplica | Cause::NoMajority => {
                let (item, [least, _]) = self.replicas_fields();
                (item, least.into())
            }
            Cause::RecreatedByTool => {
                let item = release::recreated(self).or(release::deleted(self).next())?;
                (item, "metadata.annotations".into())
            }
            Cause::JobBehindService => {
                let job = release::job_behind_service(self)?;
                (job, format!("{}metadata.labels", job.template_field()))
            }
            _ => return None,
        })
    }

    fn own_field(&self, cause: Cause) -> String {
        match cause {
            Cause::ReplacedAtOnce | Cause::RolloutStuck => self.strategy_field().into(),
            Cause::ReplicasReset if self.field("spec.replicas").is_null() => {
                "metadata.annotations".into()
            }
            Cause::ReplicasReset => "spec.replicas".into(),
            Cause::NoSpread | Cause::DrainStuck => {
                let rules =
                    ["topologySpreadConstraints", "affinity"].map(|it| format!("{POD}.{it}"));
                let rule = rules.iter().find(|it| !self.field(it).is_empty());
                self.pin().unwrap_or_else(|| rule.unwrap_or(&rules[0]).clone())
            }
            Cause::StopsEarly => self.in_server("lifecycle"),
            Cause::PreStopFails => self.in_server("lifecycle.preStop"),
            Cause::SidecarStopsFirst => {
                in_container(self.sidecars().first().copied().unwrap_or_default(), "lifecycle")
            }
            Cause::NoProbe | Cause::ShallowProbe | Cause::ReadyTooEarly => {
                self.in_server("readinessProbe")
            }
            Cause::Overload => self.in_server("resources"),
            Cause::Restarts => self.in_server("livenessProbe"),
            _ => "metadata.name".into(),
        }
    }
}

pub(super) fn in_container(index: usize, field: &str) -> String {
    format!("{POD}.containers[{index}].{field}")
}
