//! The revision of each pod on the map, and the progress of rollouts.

use orrery_api::{Key, Object, Resource};
use orrery_cluster::Cluster;
use orrery_sim::{SharedSort, VecMap};
use orrery_view::picture::Picture;
use orrery_view::pod::{PodDisplayState, PodView};
use orrery_view::rollout::{Revision, Rollout, Rollouts, shades};
use orrery_view::subject::ObjectId;

use crate::lookup::served;

/// The resources whose changes can change the view.
pub(crate) const INPUTS: [Resource; 3] =
    [Resource::PODS, Resource::REPLICASETS, Resource::CONTROLLERREVISIONS];

/// The revisions of one workload.
pub(crate) struct Revisions {
    /// Each by the name of its ReplicaSet or ControllerRevision.
    pub kept: Vec<(String, Revision)>,
    rollout: Rollout,
    has_old_pods: bool,
}

/// Returns the numbers that a ReplicaSet or ControllerRevision has had; the present one is last.
pub(crate) fn numbers(object: &Object) -> Vec<u64> {
    let meta = object.meta();
    let present = match meta.annotation("deployment.kubernetes.io/revision") {
        Some(text) => text.parse().ok(),
        None => object.part("revision").as_int().and_then(|it| it.try_into().ok()),
    };
    let history = meta.annotation("deployment.kubernetes.io/revision-history").unwrap_or_default();
    history.split(',').filter_map(|it| it.parse().ok()).chain(present).collect()
}

pub(crate) fn revisions_of(cluster: &Cluster, id: &ObjectId) -> Option<Revisions> {
    let kept_in = match id.kind.as_str() {
        "Deployment" => Resource::REPLICASETS,
        "StatefulSet" | "DaemonSet" => Resource::CONTROLLERREVISIONS,
        _ => return None,
    };
    let workload = served(cluster, id)?;
    let is_owned = |object: &&Object| {
        object.meta().controller().is_some_and(|it| it.kind == id.kind && it.name == id.name)
    };
    let owned: Vec<&Object> =
        cluster.collection(kept_in)?.in_namespace(&id.namespace).filter(is_owned).collect();
    let templates: Vec<Vec<u64>> = owned.iter().map(|it| numbers(it)).collect();
    let latest = templates.iter().filter_map(|it| it.last().copied()).max().unwrap_or(0);
    let kept = shades(&templates).into_iter().enumerate().filter_map(|(at, shade)| {
        let number = *templates[at].last()?;
        Some((owned[at].name().to_owned(), Revision { number, shade, is_old: number < latest }))
    });
    let value = workload.to_value();
    let wanted = value.at_path(&["spec", "replicas"]).as_int();
    let wanted = wanted.or(value.at_path(&["status", "desiredNumberScheduled"]).as_int());
    let rollout = Rollout { workload: id.clone(), ready: 0, wanted: wanted?.try_into().ok()? };
    Some(Revisions { kept: kept.collect(), rollout, has_old_pods: false })
}

impl Revisions {
    pub(crate) fn of(&self, pod: &Object) -> Option<Revision> {
        let label = |name| pod.meta().label(name);
        let hash = label("pod-template-hash").or(label("controller-revision-hash"))?;
        Some(self.kept.iter().find(|(name, _)| name.ends_with(hash))?.1)
    }

    /// Counts a pod of the workload, and returns its revision.
    fn add(&mut self, cluster: &Cluster, pod: &PodView) -> Option<Revision> {
        let object =
            cluster.collection(Resource::PODS)?.get(&Key::new(&pod.namespace, &pod.name))?;
        let revision = self.of(object)?;
        self.has_old_pods |= revision.is_old && pod.look != PodDisplayState::Failed;
        self.rollout.ready += u32::from(!revision.is_old && pod.look == PodDisplayState::Ready);
        Some(revision)
    }
}

/// Returns the revisions of the user's pods in `picture`.
pub(crate) fn view(cluster: &Cluster, picture: &Picture) -> Rollouts {
    let mut workloads: VecMap<&ObjectId, Option<Revisions>> = VecMap::new();
    let mut pods = Vec::new();
    for pod in picture.pods.values().filter(|pod| !pod.is_system()) {
        if !workloads.contains_key(&&pod.owner.id) {
            workloads.insert(&pod.owner.id, revisions_of(cluster, &pod.owner.id));
        }
        let revisions = workloads.get_mut(&&pod.owner.id).and_then(Option::as_mut);
        pods.extend(revisions.and_then(|it| it.add(cluster, pod)).map(|it| (pod.id.clone(), it)));
    }
    pods.shared_sort_by(|a, b| a.0.cmp(&b.0));
    let in_progress =
        workloads.into_values().flatten().filter(|it| it.has_old_pods).map(|it| it.rollout);
    Rollouts { pods, in_progress: in_progress.collect() }
}
