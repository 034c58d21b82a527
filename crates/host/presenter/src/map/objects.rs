//! View models of stored objects other than pods and nodes, for the object tree.

use smol_str::{SmolStr, format_smolstr};

use orrery_api::{Body, Object, Resource, Value};
use orrery_apiserver::{key_of, printers};
use orrery_cluster::Cluster;
use orrery_diagnosis::creation::{self, Uncreated};
use orrery_sim::{SharedSort, Time, VecMap};
use orrery_view::object::ObjectView;
use orrery_view::object::UncreatedPods;
use orrery_view::owners::Owners;
use orrery_view::subject::ObjectId;

use super::picture::{Keys, objects_with_prefix};
use super::pods::owner_id;
use crate::names::{id_of, id_of_ref};

/// The workloads that roll out a new template.
const ROLLED_OUT: [Resource; 3] =
    [Resource::DEPLOYMENTS, Resource::STATEFULSETS, Resource::DAEMONSETS];

/// Returns whether a resource gets an `ObjectView`. Pods and nodes have their own views; Leases and
/// Events are too numerous and appear with the objects they concern.
pub(crate) fn is_shown(resource: Resource) -> bool {
    !matches!(resource, Resource::LEASES | Resource::EVENTS | Resource::PODS | Resource::NODES)
}

/// Returns the view of an object that is neither a pod nor a node.
pub(crate) fn object_view(object: &Object, owners: &mut Owners) -> ObjectView {
    let id = id_of(object);
    let owner = object.meta().controller().map(|owner| owner_id(object, owner));
    let ready = ready(object);
    // System workloads have no color of their own.
    let has_color = ready.is_some() && owner.is_none() && !id.is_system();
    let slot = has_color.then(|| owners.slot(&id));
    ObjectView {
        id,
        owner,
        ready,
        slot,
        note: note(object),
        uncreated: None,
        containers: containers(object),
        targets: targets(object),
    }
}

fn containers(object: &Object) -> Vec<(SmolStr, SmolStr)> {
    if !ROLLED_OUT.contains(&object.resource()) {
        return Vec::new();
    }
    let value = object.to_value();
    let all = value.at_path(&["spec", "template", "spec", "containers"]).items();
    all.iter().map(|it| (it.at("name").text().into(), it.at("image").text().into())).collect()
}

fn targets(object: &Object) -> Vec<ObjectId> {
    let id = |kind: &str, it: &Value| ObjectId::new(kind, object.namespace(), it.at("name").text());
    match object.resource() {
        Resource::HORIZONTALPODAUTOSCALERS => {
            let target = object.part("spec").at("scaleTargetRef");
            vec![id(Resource::mapped_kind(target.at("kind").text()), target)]
        }
        Resource::INGRESSES => {
            let spec = object.part("spec");
            let paths =
                spec.at("rules").items().iter().flat_map(|it| it.at("http").at("paths").items());
            let backends = paths.map(|it| it.at("backend")).chain([spec.at("defaultBackend")]);
            backends.filter(|it| !it.is_null()).map(|it| id("Service", it.at("service"))).collect()
        }
        _ => Vec::new(),
    }
}

/// Returns the ready and desired replica counts of a workload.
fn ready(object: &Object) -> Option<(u32, u32)> {
    let field = |part: &str, name: &str| object.part(part).at(name).as_int().unwrap_or(0) as i32;
    let (ready, desired) = match object.body() {
        Body::Deployment(it) => (it.status.ready_replicas, it.spec.replicas),
        Body::ReplicaSet(it) => (it.status.ready_replicas, it.spec.replicas),
        Body::ReplicationController(it) => (it.status.ready_replicas, it.spec.replicas),
        _ if object.resource() == Resource::STATEFULSETS => {
            (field("status", "readyReplicas"), Some(field("spec", "replicas")))
        }
        _ if object.resource() == Resource::DAEMONSETS => {
            (field("status", "numberReady"), Some(field("status", "desiredNumberScheduled")))
        }
        _ => return None,
    };
    let count = |number: i32| u32::try_from(number).unwrap_or(0);
    Some((count(ready), count(desired.unwrap_or(1))))
}

/// Returns a short summary taken from the `kubectl get` columns.
fn note(object: &Object) -> SmolStr {
    let cells = printers::row(object, Time::default()).cells;
    let cell = |at: usize| cells.get(at).map_or("", |cell| cell.as_str());
    match object.resource() {
        Resource::SERVICES => format_smolstr!("{} {}  {}", cell(1), cell(2), cell(4)),
        Resource::CONFIGMAPS => match cell(1) {
            "1" => "1 key".into(),
            keys => format_smolstr!("{keys} keys"),
        },
        Resource::ENDPOINTSLICES | Resource::INGRESSES => cell(3).into(),
        Resource::HORIZONTALPODAUTOSCALERS => format_smolstr!("{}–{}", cell(3), cell(4)),
        Resource::NAMESPACES => cell(1).into(),
        _ => SmolStr::default(),
    }
}

/// Colors the workloads in the order of their creation, as for someone who watched them appear.
pub(crate) fn assign_colors(keys: &Keys, owners: &mut Owners) {
    let mut workloads: Vec<Object> =
        ROLLED_OUT.into_iter().flat_map(|kind| objects_with_prefix(keys, kind, "")).collect();
    workloads.shared_sort_by_key(|it| {
        keys.get(&key_of(it.resource(), &it.key())).map(|kv| kv.create_revision)
    });
    for workload in &workloads {
        object_view(workload, owners);
    }
}

/// Returns the pods that controllers fail to create, by top-level workload. `owners` are the
/// objects that have a `FailedCreate` Event.
pub(crate) fn uncreated(
    cluster: &Cluster,
    owners: &mut dyn Iterator<Item = &ObjectId>,
) -> VecMap<ObjectId, UncreatedPods> {
    let mut all: VecMap<ObjectId, UncreatedPods> = VecMap::new();
    let of_owner = |id: &ObjectId| creation::uncreated(cluster, &id.kind, &id.namespace, &id.name);
    for Uncreated { workload, count, reason } in owners.filter_map(of_owner) {
        let id = id_of_ref(&workload);
        match all.get_mut(&id) {
            // The ReplicaSets of a rollout stand for the same pods.
            Some(known) => known.count = known.count.max(count),
            None => _ = all.insert(id, UncreatedPods { count, reason }),
        }
    }
    all
}
