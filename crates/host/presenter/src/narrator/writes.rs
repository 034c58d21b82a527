//! Reads writes to etcd: who made each, what that writer had seen, and which thread it continues.

use orrery_api::types::{Node, Pod};
use orrery_api::{Object, Resource, Value};
use orrery_cluster::{Cluster, Component, PayloadSummary, Record, Writer};
use orrery_diagnosis::{Context, is_cut_off};
use orrery_etcd::KeyChange;
use orrery_i18n::Lang;
use orrery_scheduler::explain::{Decided, Decision};
use orrery_sim::Duration;
use orrery_view::beat::BeatKind;
use orrery_view::story::Actor;
use orrery_view::subject::{Location, ObjectId, Part};

use super::act::{Act, Action, Load, Observation};
use super::census::{named, stored, workload_of};
use super::{KnownWrite, Narrator, Reading, ThreadKey, change, runs_pods};
use crate::events::writing_actor;
use crate::inspector::decision::deciding_factor;
use crate::inspector::updates::versions;
use crate::names::{address_location, component_location, id_from_store_key, object_id};

/// The kinds that only repeat what another object says.
const BOOKKEEPING: [&str; 4] = ["Endpoints", "ControllerRevision", "IPAddress", "CSINode"];
/// The taints that only repeat a node's state.
const STATE_TAINTS: [&str; 3] = [
    "node.kubernetes.io/unschedulable:NoSchedule",
    "node.kubernetes.io/unreachable:NoSchedule",
    "node.kubernetes.io/not-ready:NoSchedule",
];
/// The age up to which a record is as good as present.
const PRESENT: Duration = Duration::from_secs(1);

impl Narrator {
    pub(super) fn read_write(&mut self, it: Reading<'_>, key: &str, change: KeyChange) {
        let Some((mut act, object)) = self.act_of_write(it, key, change) else { return };
        let mut known = KnownWrite {
            object: act.object.clone(),
            action: act.action.clone(),
            revision: self.revision,
            thread: None,
        };
        let thread = match (&act.actor, &act.program) {
            (_, Location::Terminal) => self.line_behind(it),
            (Actor::Controller(_), _) => self.explain_controller(it, &mut act, object),
            (Actor::Scheduler, _) => self.explain_scheduler(it, &mut act),
            (Actor::Kubelet(_), _) => self.explain_kubelet(it, &mut act),
            _ => self.thread_of(&act.object.id).max(self.claim_thread(object)),
        };
        let is_notable = is_notable(&act) && !(act.is_by_user() && is_side_effect(it, &act));
        if act.is_by_user() && act.action == Action::Status {
            act.action = Action::Updated;
        }
        let id = act.object.id.clone();
        let stall = is_notable.then(|| stall(it, &act, object)).flatten();
        known.thread = if is_notable { self.tell(it, thread, act) } else { thread };
        self.touch(&id, known.thread);
        self.note_handover(it, &known, object);
        stall.into_iter().for_each(|stall| _ = self.tell(it, known.thread, stall));
        if let Some(autoscaler) = object.filter(|_| id.kind == "HorizontalPodAutoscaler") {
            self.amend_load(it, autoscaler);
        }
        if change == KeyChange::Deleted && (id.kind == "Pod" || known.action == Action::Removed) {
            self.objects.remove(&id);
        }
        self.remember(it.id, known);
    }

    /// Returns what a write did, and the object if etcd still has that revision of it.
    fn act_of_write<'a>(
        &self,
        it: Reading<'a>,
        key: &str,
        change: KeyChange,
    ) -> Option<(Act, Option<&'a Object>)> {
        let cluster = it.session.cluster();
        let (before, after) = versions(&it.record.payload, cluster).unwrap_or_default();
        let object = after.or(before);
        let action = match change {
            _ if object.is_some() => change::action(before, after),
            KeyChange::Created => Action::Created,
            KeyChange::Updated => Action::Status,
            KeyChange::Deleted => Action::Removed,
        };
        let name = object.map(named).or_else(|| Some(id_from_store_key(key)?.into()))?;
        let mut writes = it.session.timeline().writes(self.revision);
        let writer = writes.find(|write| write.record == it.id)?.origin.writer?;
        let request = it.request()?;
        let program = address_location(request.message()?.from, it.topology());
        let actor = match (writer, &program) {
            (Writer::At(_), Location::Part(_, Part::Host)) => program_in_pod(request),
            _ => writing_actor(writer, it.topology()),
        };
        let mut act = Act::new(actor, program, action, name, it.place());
        act.trips.push(request.trip(BeatKind::Write, &act.object, &act.action));
        act.revision = Some(self.revision);
        act.is_terminating = after.is_some_and(|it| it.meta().deletion_timestamp.is_some());
        act.workload = object.map_or(act.workload, |object| workload_of(cluster, object));
        Some((act, object))
    }

    /// Adds what a controller saw to its act, and returns the act's thread.
    fn explain_controller(
        &self,
        it: Reading<'_>,
        act: &mut Act,
        object: Option<&Object>,
    ) -> Option<ThreadKey> {
        let cluster = it.session.cluster();
        let reconcile = it.request().and_then(Reading::reconcile)?;
        let Actor::Controller(controller) = &act.actor else { return None };
        let node = object.and_then(|it| it.get::<Pod>()).map(|pod| &pod.spec.node_name);
        // These act on a timer, whatever event armed it.
        match (controller.as_str(), &act.action, node) {
            ("horizontal-pod-autoscaler", Action::Scaled { .. }, _) => {
                act.observation = Some(Observation::Load(None));
                return None;
            }
            ("cronjob", Action::Created, _) => {
                act.observation = Some(Observation::Schedule);
                return None;
            }
            ("node-lifecycle", Action::NotReady, None) => {
                act.observation = Some(Observation::Silence(act.object.name.clone()));
                return self.fault_on(&act.object.name, it.record.time);
            }
            ("node-lifecycle", Action::Tainted(_) | Action::Untainted(_), _) => {
                return self.thread_of(&act.object.id);
            }
            ("node-lifecycle" | "taint-eviction" | "pod-garbage-collector", action, Some(node)) => {
                if *action == Action::Evicted && controller == "taint-eviction" {
                    act.observation = object.and_then(|pod| taint_behind(cluster, pod));
                }
                return self.thread_of(&ObjectId::node(node));
            }
            _ => {}
        }
        let watch = match self.watch_behind(&reconcile) {
            // A controller writes its revisions itself, on the way from a change of its workload.
            Some((trip, _)) if trip.object.id.kind == "ControllerRevision" => {
                let trip =
                    reconcile.manager().and_then(|to| self.delivery(it, &reconcile.object, to));
                trip.map(|trip| (trip, None))
            }
            watch => watch.map(|(trip, write)| (trip, write.thread)),
        };
        let cause = watch.as_ref().and_then(|(_, thread)| *thread);
        let change = watch.as_ref().map(|(it, _)| (it.object.clone(), it.action.clone()));
        // Such a step comes after other changes, of which the last explains nothing.
        let is_last_of_several = matches!(act.action, Action::Completed | Action::Bound(_));
        let change = change.filter(|_| !is_last_of_several);
        let changes_count =
            act.is_about_pod() && matches!(act.action, Action::Created | Action::Deleted);
        let change = change.map(|(object, action)| Observation::Change(object, action));
        act.observation = reconcile.count().filter(|_| changes_count).or(change);
        act.trips.splice(0..0, watch.map(|(trip, _)| trip));
        let reconciled = self.thread_of(&reconcile.object);
        cause.max(reconciled).or_else(|| self.thread_of(&act.workload))
    }

    fn explain_scheduler(&self, it: Reading<'_>, act: &mut Act) -> Option<ThreadKey> {
        let own = self.thread_of(&act.object.id);
        if act.action == Action::Evicted {
            // A pod is preempted for the latest one that found no node.
            let is_waiting = |it: &Act| matches!(it.action, Action::Unschedulable(_));
            let mut threads = self.threads.iter().rev();
            let waiting = threads.find(|(_, thread)| thread.latest().is_some_and(is_waiting));
            return waiting.map(|(key, _)| *key);
        }
        let scheduler = it.request().and_then(|it| it.topology().component(it.message()?.from));
        let watch = scheduler.and_then(|watcher| self.delivery(it, &act.object.id, watcher));
        // A pod that has waited is tried again for another reason than its creation.
        let progress = self.objects.get(&act.object.id).map(|it| &it.pod);
        let has_waited = progress.is_some_and(|it| it.has_waited);
        act.deciding = progress.and_then(|it| it.deciding);
        act.trips.splice(0..0, watch.filter(|_| !has_waited));
        own
    }

    /// Reads why the scheduler chose a pod's node, or its first failure to find one.
    pub(super) fn read_decision(&mut self, it: Reading<'_>, master: u8, decision: &Decision) {
        let id = object_id(Resource::PODS, &decision.pod);
        let reason = match &decision.result {
            Decided::Unschedulable(reason, _) => reason,
            Decided::Chosen(node) => {
                self.follow(&id).pod.deciding = Some(deciding_factor(decision, node));
                return;
            }
        };
        let cluster = it.session.cluster();
        let Some(pod) = stored(cluster, &id).filter(|_| decision.attempt == 1) else { return };
        self.follow(&id).pod.has_waited = true;
        let scheduler = Component::Scheduler(master);
        let program = component_location(scheduler, it.topology());
        let action = Action::Unschedulable(reason.clone());
        let mut act = Act::new(Actor::Scheduler, program, action, named(pod), it.place());
        act.workload = workload_of(cluster, pod);
        act.trips.extend(self.delivery(it, &id, scheduler));
        self.tell(it, self.thread_of(&id), act);
    }

    /// Returns the thread of the claim for which a volume was made.
    fn claim_thread(&self, volume: Option<&Object>) -> Option<ThreadKey> {
        let body = volume.filter(|it| it.resource() == Resource::PERSISTENTVOLUMES)?.body_value();
        let claim = body.at("spec").at("claimRef");
        let [namespace, name] = ["namespace", "name"].map(|it| claim.at(it).text());
        self.thread_of(&ObjectId::new("PersistentVolumeClaim", namespace, name))
    }

    /// Notes who must react to a write, and whether its pod is on its way.
    fn note_handover(&mut self, it: Reading<'_>, write: &KnownWrite, object: Option<&Object>) {
        let id = &write.object.id;
        if let Action::Endpoints { service, .. } = &write.action {
            let service = ObjectId::new("Service", &id.namespace, service);
            self.touch(&service, write.thread);
            return self.hand_over(&service, it.id);
        }
        let keeps_revisions = matches!(id.kind.as_str(), "StatefulSet" | "DaemonSet");
        if keeps_revisions && matches!(write.action, Action::Created | Action::NewTemplate(_)) {
            self.hand_over(id, it.id);
        }
        if let Action::ReadyReplicas(_) = write.action
            && let Some(thread) = write.thread.and_then(|key| self.threads.get_mut(&key))
        {
            thread.counted = Some(it.place());
        }
        let Some(pod) = object.and_then(|it| it.get::<Pod>()) else { return };
        let is_in_transit = match write.action {
            Action::Created | Action::Scheduled(_) => true,
            Action::Deleted | Action::Evicted => stored(it.session.cluster(), id).is_some(),
            Action::Ready => pod.spec.restart_policy != "Always",
            Action::Completed | Action::Failed(_) | Action::Removed => false,
            _ => return,
        };
        if write.action != Action::Ready && is_in_transit {
            self.hand_over(id, it.id);
        }
        if let Some(thread) = write.thread.and_then(|key| self.threads.get_mut(&key)) {
            thread.set_in_transit(id, is_in_transit);
        }
    }

    /// Adds an autoscaler's metric, which it reports afterwards, to the act in which it scaled.
    fn amend_load(&mut self, it: Reading<'_>, autoscaler: &Object) {
        let body = autoscaler.body_value();
        let spec = body.at("spec");
        let Some(load) = load_of(spec, body.at("status")) else { return };
        let target = spec.at("scaleTargetRef");
        let [kind, name] = ["kind", "name"].map(|it| target.at(it).text());
        let key = self.thread_of(&ObjectId::new(kind, autoscaler.namespace(), name));
        let Some(thread) = key.and_then(|key| self.threads.get_mut(&key)) else { return };
        let is_waiting = |act: &Act| {
            act.observation == Some(Observation::Load(None))
                && it.record.time < act.place.time + PRESENT
        };
        thread.amend(&is_waiting, &|act| {
            act.observation = Some(Observation::Load(Some(load.clone())));
        });
    }
}

/// Returns whether an act is worth a step.
fn is_notable(act: &Act) -> bool {
    match &act.action {
        _ if act.is_by_user() => true,
        _ if BOOKKEEPING.contains(&&*act.object.id.kind) => false,
        Action::Status | Action::ReadyReplicas(_) | Action::Relabeled => false,
        Action::Released | Action::Adopted => act.is_about_pod(),
        // Binding takes several updates, of which the last one says it all.
        Action::Updated => !act.object.id.kind.starts_with("PersistentVolume"),
        Action::Tainted(taint) | Action::Untainted(taint) => !STATE_TAINTS.contains(&&**taint),
        _ => true,
    }
}

/// Returns whether the API server has made a write by itself within a request, as when it allocates
/// a Service's address or establishes a CustomResourceDefinition.
fn is_side_effect(it: Reading<'_>, act: &Act) -> bool {
    let Some(PayloadSummary::Request(asked)) =
        it.request().and_then(|it| Some(&it.message()?.said))
    else {
        return false;
    };
    let is_update = matches!(act.action, Action::Status | Action::Updated);
    match &*act.object.id.kind {
        "CustomResourceDefinition" => act.action == Action::Status,
        // That is what a Binding asks for.
        "Pod" if matches!(act.action, Action::Scheduled(_)) => false,
        // A raw request does not say what it is for.
        kind if asked.path.is_some() => matches!(kind, "IPAddress" | "APIService"),
        kind => kind != asked.resource.info().kind || is_update && asked.verb == "create",
    }
}

/// Returns the actor for a program in a pod. Only an add-on's record gives it a name.
fn program_in_pod(request: Reading<'_>) -> Actor {
    let cluster = request.session.cluster();
    let pod = request.trigger().and_then(|it| match &it.record.payload {
        Record::Addon(_, record) => stored(cluster, &object_id(Resource::PODS, &record.pod)),
        _ => None,
    });
    Actor::Client(pod.map(|pod| workload_of(cluster, pod).name).unwrap_or_default())
}

/// Returns the taint for which a pod is evicted, with the time for which it was tolerated.
fn taint_behind(cluster: &Cluster, object: &Object) -> Option<Observation> {
    let pod = object.get::<Pod>()?;
    let node = stored(cluster, &ObjectId::node(&pod.spec.node_name))?.get::<Node>()?;
    let taints = node.spec.taints.iter().filter(|it| it.effect == "NoExecute");
    let tolerated = taints.filter_map(|taint| {
        match pod.spec.tolerations.iter().find(|it| it.tolerates(taint)) {
            Some(toleration) => toleration.toleration_seconds.map(Some),
            None => Some(None),
        }
    });
    Some(Observation::Taint(pod.spec.node_name.clone(), tolerated.min()?))
}

/// Returns an autoscaler's utilization and its target, if that is its only metric.
fn load_of(spec: &Value, status: &Value) -> Option<Load> {
    let [wanted] = spec.at("metrics").items() else { return None };
    let [current] = status.at("currentMetrics").items() else { return None };
    let percent = |metric: &Value, part: &str| {
        metric.at("resource").at(part).at("averageUtilization").as_int()
    };
    let resource = match wanted.at("resource").at("name").text() {
        "cpu" => "CPU",
        other => other,
    };
    Some(Load {
        resource: resource.into(),
        percent: percent(current, "current")?,
        target: percent(wanted, "target")?,
    })
}

/// Returns the act that ends a chain, if the component that must react to a write is not there.
fn stall(it: Reading<'_>, act: &Act, object: Option<&Object>) -> Option<Act> {
    let cluster = it.session.cluster();
    // The state of the components is known only for the present.
    if cluster.now() > it.record.time + PRESENT {
        return None;
    }
    let node = object.and_then(|it| it.get::<Pod>()).map(|pod| pod.spec.node_name.as_str());
    let is_deletion = matches!(act.action, Action::Deleted | Action::Evicted);
    let concerns_controllers = match act.action {
        Action::Created | Action::Scaled { .. } | Action::NewTemplate(_) => node.is_none(),
        _ => is_deletion && act.workload != act.object.id,
    };
    let program = match node {
        _ if concerns_controllers && runs_pods(&act.workload) => absent(cluster, Part::Controllers),
        Some("") if act.action == Action::Created => absent(cluster, Part::Scheduler),
        _ => None,
    };
    let concerns_kubelet = is_deletion && stored(cluster, &act.object.id).is_some()
        || matches!(act.action, Action::Scheduled(_));
    let program =
        program.or_else(|| unreachable_kubelet(cluster, node.filter(|_| concerns_kubelet)?))?;
    let actor = crate::events::actor_at(Some(&program));
    let mut stall = Act::new(actor, program, Action::Stalled, act.object.clone(), act.place);
    stall.workload = act.workload.clone();
    let trip = it.trip(BeatKind::Missed, &act.object, &act.action);
    stall.trips.push(super::act::Trip { position: act.place.position, ..trip });
    Some(stall)
}

/// Returns the place of the scheduler or the controller manager, if no replica of it is active.
fn absent(cluster: &Cluster, part: Part) -> Option<Location> {
    let topology = cluster.topology();
    let is_active = |at: u8| match part {
        Part::Scheduler => cluster.scheduler(at).is_some_and(|it| it.is_leading()),
        _ => cluster.controller_manager(at).is_some_and(|it| it.is_leading()),
    };
    let is_absent = !(0..topology.masters()).any(is_active);
    is_absent.then(|| Location::part(topology.name(topology.master(0)), part))
}

fn unreachable_kubelet(cluster: &Cluster, node: &str) -> Option<Location> {
    let host = cluster.topology().host(node).filter(|host| cluster.has_kubelet(*host))?;
    let ctx = Context { cluster, session: None, lang: Lang::En, is_brief: true };
    let is_reachable =
        cluster.network().is_up(host) && cluster.kubelet(host).is_some() && !is_cut_off(ctx, host);
    (!is_reachable).then(|| Location::part(node, Part::Kubelet))
}
