//! The close-up: follows one pod through its life, and past both of its ends.

use std::sync::Arc;

use orrery_api::types::Pod;
use orrery_api::{Key, Resource, Typed};
use orrery_apiserver::key_of;
use orrery_cluster::Session;
use orrery_i18n::pod_state as texts;
use orrery_sim::Time;
use orrery_view::node::NodeCondition;
use orrery_view::owners::{Owners, SYSTEM_COLOUR};
use orrery_view::pod::{PodDisplayState, PodView};
use orrery_view::pod_card::{CloseUp, HostNode, UsageSample};
use orrery_view::subject::ObjectId;

use super::headline::{self, both};
use super::milestones::Milestones;
use super::source::{Source, stored_pod};
use crate::map::picture::{Keys, PictureTracker, objects_with_prefix};
use crate::map::{nodes, pods};
use crate::names::id_of;
use crate::records::written_key;

/// The most pods that are read to find a successor.
const CANDIDATES_MAX: usize = 200;
/// The number of the latest writes that are searched for a deleted pod.
const WRITES_MAX: usize = 2000;

pub(super) struct Zoom {
    pub target: ObjectId,
    pub sent: Option<Arc<CloseUp>>,
    pub milestones: Milestones,
    known: Option<KnownPod>,
}

/// The pod as it was last found in the store.
struct KnownPod {
    pod: Typed<Pod>,
    create_revision: u64,
    owner: ObjectId,
}

impl Zoom {
    pub(super) fn new(target: ObjectId) -> Self {
        Self { target, sent: None, milestones: Milestones::default(), known: None }
    }

    /// Returns the close-up of a pod that was deleted lately, as it was before its last write.
    pub(super) fn of_deleted(target: ObjectId, session: &Session) -> Option<Self> {
        let key = key_of(Resource::PODS, &Key::new(&target.namespace, &target.name));
        let writes = session.timeline().writes_before(session.cluster().next_record());
        let mut records =
            writes.take(WRITES_MAX).filter_map(|it| session.timeline().get(it.record));
        let last = records.find(|it| written_key(it) == Some(&key))?;
        let mut earlier = session.clone();
        earlier.seek_position(last.position);
        let mut zoom = Self::new(target);
        zoom.known = Some(zoom.find(earlier.cluster().store()?.keys())?);
        Some(zoom)
    }

    /// Returns the close-up; `None` until the pod has been found.
    pub(super) fn update(
        &mut self,
        session: &Session,
        pictures: &PictureTracker,
        hides_causes: bool,
        wants_env: bool,
    ) -> Option<CloseUp> {
        let cluster = session.cluster();
        let keys = cluster.store().map(|store| store.keys().clone()).unwrap_or_default();
        let found = self.find(&keys);
        let is_gone = found.is_none();
        self.known = found.or(self.known.take());
        let known = self.known.as_ref()?;
        self.milestones.update(session, &known.pod, known.create_revision);
        let is_ahead = cluster.store().is_none_or(|it| it.revision() < known.create_revision);
        let mut source = Source::new(cluster, &keys, known.pod.clone(), wants_env);
        if is_gone {
            forget_state(&mut source, is_ahead);
        }
        let mut detail = source.detail();
        detail.endpoints.retain(|it| it.is_in || !is_gone);
        let has_successor = !is_ahead && (is_gone || known.pod.meta().is_deleting());
        let mut view = CloseUp {
            pod: pod_view(&source, &known.owner, pictures),
            node: host_node(&source),
            usage: (0..detail.containers.len()).map(|at| samples(&source, at)).collect(),
            headline: Default::default(),
            remark: Default::default(),
            is_gone,
            successor: has_successor.then(|| successor(&keys, known)).flatten(),
            milestones: self.milestones.until_now(cluster, &detail),
            detail,
        };
        if is_gone {
            mark_gone(&mut view, is_ahead, source.report.is_some());
        } else if hides_causes {
            view.headline = both(texts::status(&view.pod.status));
        } else {
            view.headline = headline::headline(&view, &source.pod);
        }
        view.remark = headline::remark(&view).filter(|_| !hides_causes).unwrap_or_default();
        Some(view)
    }

    fn find(&self, keys: &Keys) -> Option<KnownPod> {
        let pod = stored_pod(keys, &self.target)?;
        let create_revision = keys.get(&key_of(Resource::PODS, &pod.key()))?.create_revision;
        Some(KnownPod { owner: pods::workload(pod.object(), keys), create_revision, pod })
    }
}

fn successor(keys: &Keys, known: &KnownPod) -> Option<ObjectId> {
    let prefix = format!("{}/{}-", known.owner.namespace, known.owner.name);
    let named = objects_with_prefix(keys, Resource::PODS, &prefix).take(CANDIDATES_MAX);
    let siblings = named.filter(|pod| pods::workload(pod, keys) == known.owner);
    let staying = siblings.filter(|pod| !pod.meta().is_deleting());
    staying.max_by_key(|pod| pod.meta().creation_timestamp).as_ref().map(id_of)
}

/// Keeps only the manifest and the kubelet's status of a pod that the store lacks. The rest would
/// depend on when the pod was last seen.
fn forget_state(source: &mut Source<'_>, is_ahead: bool) {
    let status = source.report.as_ref().map(|it| it.status.clone()).unwrap_or_default();
    source.pod = source.pod.with(|pod| pod.status = status).with_meta(|meta| {
        meta.deletion_timestamp = None;
        meta.deletion_grace_period_seconds = None;
    });
    source.is_silent = false;
    source.host.take_if(|_| is_ahead);
}

fn mark_gone(view: &mut CloseUp, is_ahead: bool, is_known_to_kubelet: bool) {
    let name = &view.pod.name;
    view.headline = both(match (is_ahead, is_known_to_kubelet) {
        (true, _) => texts::not_yet(name),
        (false, true) => texts::deleted(name),
        (false, false) => texts::absent(name),
    });
    view.pod.look = PodDisplayState::Terminating;
    view.pod.status = if is_known_to_kubelet { "Deleted" } else { "NotFound" }.into();
    if !is_known_to_kubelet {
        for container in &mut view.detail.containers {
            container.look = view.pod.look;
            container.status = view.pod.status.clone();
        }
    }
}

fn pod_view(source: &Source<'_>, owner: &ObjectId, pictures: &PictureTracker) -> PodView {
    let pod = &source.pod;
    let mut view = pods::pod_view(pod.object(), pod, source.keys, &mut Owners::default());
    view.owner.id = owner.clone();
    if view.owner.slot != SYSTEM_COLOUR {
        view.owner.slot = pictures.color_of(owner);
    }
    view.is_last_reported = source.is_silent;
    view
}

fn host_node(source: &Source<'_>) -> Option<HostNode> {
    let host = source.host?;
    let name = source.pod.spec.node_name.clone();
    let node = nodes::node_at(source.keys, &name);
    Some(HostNode {
        power: nodes::power(source.cluster, host),
        condition: node.map_or(NodeCondition::NotReady, nodes::condition),
        is_stand_in: !source.cluster.has_kubelet(host),
        name,
    })
}

fn samples(source: &Source<'_>, container: usize) -> Vec<UsageSample> {
    let usage = source.container_report(container).and_then(|it| it.usage.as_ref());
    let samples = usage.map_or(&[][..], |it| &it.samples);
    let first = (source.cluster.now().as_secs() + 1).saturating_sub(samples.len() as u64);
    let timed = samples.iter().zip(first..).map(|(sample, second)| UsageSample {
        at: source.moment(Time::from_secs(second)),
        cpu_milli: sample.cpu_milli,
        memory_bytes: sample.memory,
    });
    timed.collect()
}
