//! Typed structs for the API kinds that the simulation reads.
//!
//! Each struct declares only the fields that some component reads or writes; other fields are
//! preserved untyped. Models staging/src/k8s.io/api.

mod apps;
mod event;
mod meta;
mod network;
mod node;
mod pod;
mod policy;
mod uid;

pub use apps::*;
pub use event::*;
pub use meta::*;
pub use network::*;
pub use node::*;
pub use pod::*;
pub use policy::*;
pub use uid::Uid;

#[cfg(test)]
mod tests {
    use super::*;
    use crate::schema::{Field, Type};

    /// The fields that Go always serializes although OpenAPI does not require them, such as
    /// non-pointer structs and times.
    const WRITTEN_EMPTY: [&str; 5] = [
        "Container.resources",
        "EndpointSlice.endpoints",
        "EndpointSlice.ports",
        "PodCondition.lastProbeTime",
        "ServiceStatus.loadBalancer",
    ];

    fn check(name: &str, fields: &[(&str, bool)]) {
        let ty: &Type = crate::schema::named(name).unwrap_or_else(|| panic!("no type {name}"));
        for (field, always) in fields {
            let declared: &Field =
                ty.field(field).unwrap_or_else(|| panic!("{name} has no field {field}"));
            let path = format!("{name}.{field}");
            assert!(!declared.required || *always, "{path} is required but may be omitted");
            let allowed = declared.required
                || is_struct_or_time(declared)
                || WRITTEN_EMPTY.contains(&path.as_str());
            assert!(!always || allowed, "{path} is not required");
        }
    }

    fn is_struct_or_time(field: &Field) -> bool {
        use crate::schema::Ty;
        matches!(field.ty, Ty::Object(_) | Ty::Time | Ty::MicroTime | Ty::IntOrString)
            || ["reportingComponent", "reportingInstance"].contains(&field.name)
    }

    #[test]
    fn structs_agree_with_the_field_table() {
        macro_rules! check_all {
            ($($ty:ident $(as $name:literal)?),* $(,)?) => {
                $(check(check_all!(@name $ty $($name)?), $ty::FIELDS);)*
            };
            (@name $ty:ident) => { stringify!($ty) };
            (@name $ty:ident $name:literal) => { $name };
        }
        check_all!(
            ObjectMeta, OwnerReference, LabelSelector, LabelSelectorRequirement, ObjectReference,
            PodSpec, PodSettings as "PodSpec", Container, ContainerSettings as "Container", ContainerPort, ResourceRequirements, Affinity, NodeAffinity,
            NodeSelector, NodeSelectorTerm, NodeSelectorRequirement, PreferredSchedulingTerm,
            PodAffinity, PodAffinityTerm, WeightedPodAffinityTerm, PodReadinessGate, Toleration,
            TopologySpreadConstraint, PodStatus, HostIp as "PodIP", PodCondition, ContainerStatus,
            ContainerState, ContainerStateRunning, ContainerStateTerminated, ContainerStateWaiting,
            PodTemplateSpec, NodeSpec, Taint, NodeStatus, NodeAddress, NodeCondition,
            ContainerImage, NodeSystemInfo, LeaseSpec, NamespaceSpec, NamespaceStatus,
            DeploymentSpec, DeploymentStrategy, RollingUpdateDeployment, DeploymentStatus,
            ReplicaSetSpec, ReplicationControllerSpec, ReplicaSetStatus, ServiceSpec, ServicePort,
            ServiceStatus, LoadBalancerStatus, EndpointSliceBody as "EndpointSlice", Endpoint,
            EndpointConditions, EndpointPort, EventBody as "Event", EventClass as "Event", EventSource, EventSeries,
            ConfigMapBody as "ConfigMap", ResourceQuotaSpec, ResourceQuotaStatus,
        );
    }
}
