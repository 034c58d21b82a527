//! The simulation's limit on the number of pods, which bounds its memory. Upstream has none.

use crate::plan::PlanError;
use orrery_api::{Object, Resource, Status, Value};

/// Maximum number of pods in a cluster. It leaves room for a rolling update of the 150,000 pods
/// that Kubernetes supports.
pub const PODS_MAX: usize = 200_000;

/// Returns whether a pod may join `pods` others.
pub(crate) const fn has_room(pods: usize) -> bool {
    pods < PODS_MAX
}

/// Rejects a workload that asks for more than [`PODS_MAX`] pods at once, and a pod that would join
/// as many. `pods` is the number of existing pods for a create, and 0 for an update.
pub(crate) fn validate(object: &Object, value: &Value, pods: usize) -> Result<(), PlanError> {
    let number = |field| value.at("spec").at(field).as_int();
    let fits = |desired: i64| desired <= PODS_MAX as i64;
    let is_allowed = match object.resource() {
        Resource::PODS => has_room(pods),
        Resource::DEPLOYMENTS
        | Resource::REPLICASETS
        | Resource::REPLICATIONCONTROLLERS
        | Resource::STATEFULSETS => fits(number("replicas").unwrap_or(0)),
        Resource::JOBS => {
            fits(number("parallelism").unwrap_or(0).min(number("completions").unwrap_or(i64::MAX)))
        }
        _ => true,
    };
    if is_allowed {
        return Ok(());
    }
    // A generated name would make each of a controller's FailedCreate events distinct.
    let name = super::name_for_error(value);
    let reason = format!("simulation limit exceeded: more than {PODS_MAX} pods in a cluster");
    Err(Status::forbidden(object.resource(), &name, &reason).into())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testkit::TestServer;
    use orrery_api::Key;
    use orrery_api::rpc::{Call, Part, Patch};

    const REASON: &str = "is forbidden: simulation limit exceeded: more than 200000 pods";

    fn workload(api_version: &str, kind: &str, spec: &str) -> String {
        let policy = if kind == "Job" { "Never" } else { "Always" };
        format!(
            "{{apiVersion: {api_version}, kind: {kind}, metadata: {{name: a}}, spec: {{{spec}, \
             template: {{metadata: {{labels: {{a: b}}}}, spec: {{restartPolicy: {policy}, \
             containers: [{{name: c, image: d}}]}}}}}}}}"
        )
    }

    #[test]
    fn workloads_cannot_ask_for_more_pods_than_the_limit() {
        let mut server = TestServer::new();
        let replicas = "selector: {matchLabels: {a: b}}, replicas";
        for (api_version, kind, field, part) in [
            ("apps/v1", "Deployment", replicas, Part::Scale),
            ("apps/v1", "ReplicaSet", replicas, Part::Main),
            ("apps/v1", "StatefulSet", replicas, Part::Scale),
            ("v1", "ReplicationController", "replicas", Part::Scale),
            ("batch/v1", "Job", "parallelism", Part::Main),
        ] {
            let text = |count| workload(api_version, kind, &format!("{field}: {count}"));
            let status = server.create(&text(PODS_MAX + 1)).unwrap_err();
            assert!(status.code == 403 && status.message.contains(REASON), "{status:?}");
            let resource = server.create(&text(PODS_MAX)).unwrap().resource();
            let spec = Value::map([(field.rsplit(' ').next().unwrap(), 1_000_000.into())]);
            let key = Key::new("default", "a");
            let patch = Value::map([("spec", spec)]);
            let call = Call::Patch { resource, key, part, patch: Patch::Merge(patch) };
            let status = server.call(call).unwrap_err();
            assert!(status.message.contains(REASON), "{status:?}");
        }
    }

    #[test]
    fn a_job_runs_no_more_pods_than_its_completions() {
        let job = workload("batch/v1", "Job", "parallelism: 1000000, completions: 5");
        TestServer::new().create(&job).unwrap();
    }

    #[test]
    fn a_full_cluster_accepts_no_pod() {
        let value = Value::map([("metadata", Value::map([("name", "a".into())]))]);
        let pod = Object::load(Resource::PODS, &value);
        assert!(validate(&pod, &value, PODS_MAX - 1).is_ok());
        assert!(validate(&pod, &value, PODS_MAX).is_err());
    }
}
