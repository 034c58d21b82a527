//! Follows a story's pod from its creation until it is ready, or to the cause of its failure.

use smol_str::SmolStr;

use orrery_api::types::Pod;
use orrery_api::{Object, Resource};
use orrery_cluster::{Record, Session};
use orrery_diagnosis::Severity;
use orrery_i18n::{Texts, caption as texts};
use orrery_kubelet::{self as kubelet, About, ContainerRecord};
use orrery_sim::{Duration, RecordId};
use orrery_view::story::StoryStep;
use orrery_view::subject::{Location, ObjectId, Part};
use orrery_view::walkthrough::{Step, StepMessage};

use super::lookahead::stored;
use super::steps;
use crate::inspector::trace::request_behind;
use crate::names::{instant, object_id};
use crate::records;

/// The time for which a ready pod is watched: without a probe, it is ready until it crashes.
const CRASH_WAIT: Duration = Duration::from_secs(10);
/// The time in which a failure may pass, as that of a pod that starts before its database.
const RECOVERY_WAIT: Duration = Duration::from_secs(40);
/// The time that a pod has for any one step.
const STEP_WAIT: Duration = Duration::from_secs(120);
const DIAGNOSIS_INTERVAL: Duration = Duration::from_millis(500);

pub(super) struct FollowedPod {
    id: ObjectId,
    store_key: SmolStr,
    /// The pod as it was last stored.
    object: Object,
    /// The object whose manifest describes the pod.
    workload: Object,
    steps: Vec<Step>,
    /// The fault since the last step.
    fault: Option<(Severity, Step)>,
    diagnosed_at: Duration,
    is_gone: bool,
}

impl FollowedPod {
    /// Starts following a pod that `steps` have just created.
    pub(super) fn new(object: Object, workload: Object, steps: Vec<Step>) -> Self {
        Self {
            id: object_id(Resource::PODS, &object.key()),
            store_key: orrery_apiserver::key_of(Resource::PODS, &object.key()),
            object,
            workload,
            steps,
            fault: None,
            diagnosed_at: Duration::ZERO,
            is_gone: false,
        }
    }

    /// Reads the last event, whose records begin at `first`. Returns whether the story goes on.
    pub(super) fn follow(&mut self, session: &Session, first: RecordId) -> bool {
        let cluster = session.cluster();
        for record in records::since(session, first) {
            match &record.payload {
                _ if records::written_key(record) == Some(&self.store_key) => {
                    self.read_write(session, request_behind(record, session));
                }
                Record::Kubelet(_, kubelet::Record::Container(about, index, event))
                    if about.pod == self.object.key() =>
                {
                    self.read_container(session, about, usize::from(*index), event);
                }
                _ => {}
            }
        }
        if self.is_gone || self.has(texts::COMPLETE) {
            return false;
        }
        let now = instant(cluster, cluster.now());
        let last_step = self.steps.last().map_or(now, |step| step.at);
        if now >= self.diagnosed_at.max(last_step) + DIAGNOSIS_INTERVAL {
            self.diagnosed_at = now;
            self.diagnose(session);
        }
        match &self.fault {
            _ if self.has(texts::READY) => now < last_step + CRASH_WAIT,
            Some((Severity::Failed, fault)) => now < fault.at + RECOVERY_WAIT,
            _ => now < last_step + STEP_WAIT,
        }
    }

    /// Returns all steps. The last one of a pod that did not become ready says why.
    pub(super) fn finish(mut self, session: &Session) -> Vec<Step> {
        let is_waiting = !self.is_gone && !self.has(texts::READY) && !self.has(texts::COMPLETE);
        let fault = self.fault.take().map(|(_, step)| step);
        let fault = fault.or_else(|| is_waiting.then(|| self.fault_step(session)));
        self.steps.extend(fault);
        self.steps
    }

    fn has(&self, label: Texts) -> bool {
        self.steps.iter().filter_map(Step::story).any(|step| step.label[0] == label[0])
    }

    fn add(&mut self, step: Step) {
        self.fault = None;
        self.steps.push(step);
    }

    fn read_write(&mut self, session: &Session, request: Option<StepMessage>) {
        let object = stored(session.cluster(), &self.id);
        let Some(object) = object.filter(|it| it.meta().deletion_timestamp.is_none()) else {
            self.is_gone = true;
            return;
        };
        let before = std::mem::replace(&mut self.object, object.clone());
        let Some((before, pod)) = before.get::<Pod>().zip(object.get::<Pod>()) else { return };
        let name = object.name();
        let node = pod.spec.node_name.as_str();
        let line = |field| steps::container_line(session, &self.workload, ("containers", 0), field);
        let (content, news) = if pod.is_assigned() && !before.is_assigned() {
            let content =
                steps::content(texts::SCHEDULE, &self.id, |_| texts::scheduled(node, name));
            let chosen_node = Some(node.into());
            (StoryStep { chosen_node, line: line("resources"), ..content }, format!("→ {node}"))
        } else if pod.status.phase == "Succeeded" {
            let content =
                steps::content(texts::COMPLETE, &self.id, |_| texts::completed(node, name));
            (content, "Completed".to_owned())
        } else if pod.is_ready() && !self.has(texts::READY) {
            let content = steps::content(texts::READY, &self.id, |_| texts::ready(node, name));
            (StoryStep { line: line("readinessProbe"), ..content }, "Ready".to_owned())
        } else {
            return;
        };
        let label = format!("{} {news}", steps::short_name(&self.object));
        self.add(steps::with_write(steps::now(session, content), request, &label));
    }

    fn read_container(
        &mut self,
        session: &Session,
        about: &About,
        index: usize,
        event: &ContainerRecord,
    ) {
        let init_count = self.object.get::<Pod>().map_or(0, |pod| pod.spec.init_containers.len());
        let place = index
            .checked_sub(init_count)
            .map_or(("initContainers", index), |at| ("containers", at));
        let container = about.containers.get(index).map_or("", |name| name.as_str());
        let pod = &self.id.name;
        let (label, text, field) = match event {
            ContainerRecord::Pulling(image) => {
                (texts::PULL, texts::pulling(&about.node, image, pod), "image")
            }
            ContainerRecord::Started if index < init_count => {
                (texts::INIT, texts::started_init(&about.node, container, pod), "name")
            }
            ContainerRecord::Started => {
                (texts::START, texts::started(&about.node, container, pod), "name")
            }
            _ => return,
        };
        if self.has(label) || self.has(texts::START) {
            return;
        }
        let line = steps::container_line(session, &self.workload, place, field);
        let content = StoryStep { line, ..steps::content(label, &self.id, |_| text.clone()) };
        let locations = [Part::Kubelet, Part::Runtime].map(|it| Location::part(&about.node, it));
        self.add(Step { locations: locations.into(), ..steps::now(session, content) });
    }

    /// Keeps the first failure, or else the first moment of the latest lesser fault.
    fn diagnose(&mut self, session: &Session) {
        let is_ready = self.object.get::<Pod>().is_some_and(Pod::is_ready);
        if is_ready || matches!(self.fault, Some((Severity::Failed, _))) {
            return;
        }
        let Some(severity) = steps::severity(session, &self.object) else { return };
        let step = self.fault_step(session);
        if self.fault.as_ref().is_none_or(|(_, known)| known.content != step.content) {
            self.fault = Some((severity, step));
        }
    }

    fn fault_step(&self, session: &Session) -> Step {
        let location = match self.object.get::<Pod>().filter(|pod| pod.is_assigned()) {
            Some(pod) => Some(Location::part(&pod.spec.node_name, Part::Kubelet)),
            None => steps::leader(session.cluster(), Part::Scheduler),
        };
        steps::fault(session, &self.object, location)
    }
}
