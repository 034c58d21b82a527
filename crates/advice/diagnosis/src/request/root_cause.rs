//! Finds why the hop that caused a failure failed: the fault of what it called, as the diagnosis
//! of that object has it, and the fields of the manifests behind that fault.

use orrery_api::types::{ContainerStatus, Pod, Service};
use orrery_api::{Key, Object, Path, Resource, Str};
use orrery_app::{Location, ObjectRef, Rule, Template, rules_of, top_owner, workloads_behind};
use orrery_cluster::steady::{Cause, Symptom};
use orrery_cluster::{CallError, Cluster};
use orrery_finding_texts::diagnosis::request::exits_by_annotation;
use orrery_images::overrides;
use orrery_lang::{Bilingual, Lang, Message, in_each};

use super::Findings;
use crate::{Context, Diagnosis, callees, crash, entry, failing_upstream, node, service, texts};

/// The states of a called workload that have a sentence, a field or a repair of their own.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) enum Outage {
    ScaledToZero,
    /// Its only pod is on this lost node.
    OnlyPodOn(Str),
    /// The next four have the index of the container.
    OutOfMemory(usize),
    Exited(usize),
    NoImage(usize),
    NotReady(usize),
}

#[derive(Clone, Debug)]
pub struct RootCause {
    /// The fault in English and Korean; `None` if the called workload has none.
    pub diagnosis: Option<Bilingual<Diagnosis>>,
    /// The fields behind the fault, most specific first.
    pub fields: Vec<Location>,
    /// The workload that was called, which may be a bare pod.
    pub workload: Option<Object>,
    /// The pod that has the fault.
    pub(super) pod: Option<Object>,
    pub(super) outage: Option<Outage>,
    /// Whether the fault lies behind the called Service's pods, whose probes need it.
    pub(super) is_upstream: bool,
    /// The Service that the failed call names, if it does not exist.
    missing: Option<Key>,
    /// Whether the user has injected a crash into that pod.
    pub(super) is_injected: bool,
}

impl Findings {
    pub(super) fn context(&self, lang: Lang) -> Context<'_> {
        Context { cluster: &self.cluster, session: None, lang, is_brief: true }
    }

    /// Returns the Service that the failed hop got no answer from.
    fn service(&self) -> Option<&Object> {
        let ctx = self.context(Lang::En);
        if self.failure.error == Some(CallError::NoDns) {
            return ctx.get(Resource::SERVICES, "kube-system", "kube-dns");
        }
        let key = self.failure.root_span().service.as_ref()?;
        ctx.get(Resource::SERVICES, key.namespace(), key.name())
    }

    /// Returns the Ingress and its rule, if the controller found no rule because it takes that
    /// one's path literally.
    fn unread_pattern(&self) -> Option<(&Object, Rule)> {
        let plan = &self.failure.plan;
        let entry = self.cluster.collection(plan.entry.resource)?.get(&plan.entry.key)?;
        let is_unmatched = self.failure.root == 0 && self.failure.symptom == Symptom::Status(404);
        let mut rules = rules_of(&self.cluster, entry).into_iter().filter(|_| is_unmatched);
        let rule = rules.find(|it| it.host == plan.host && it.path == plan.path)?;
        rule.is_pattern_unread.then_some((entry, rule))
    }

    /// Returns whether the hop failed for lack of any pod. No node announces the address of a load
    /// balancer without endpoints.
    fn lacks_endpoints(&self) -> bool {
        self.failure.cause == Cause::NoEndpoints
            || matches!(self.failure.error, Some(CallError::Unannounced(..)))
    }
}

impl RootCause {
    pub(super) fn of(findings: &Findings) -> Self {
        let ctx = findings.context(Lang::En);
        let cluster = &findings.cluster;
        let behind = findings.service().map(|it| workloads_behind(cluster, it)).unwrap_or_default();
        let has_lost_pod = findings.lacks_endpoints() || findings.deleted_at().is_some();
        let scaled_down = behind.first().map(|it| it.workload);
        let scaled_down = scaled_down
            .filter(|_| has_lost_pod && behind.iter().all(|it| it.replicas() == Some(0)));
        let [english, korean] = in_each(|lang| diagnose(findings, scaled_down, lang));
        let origin = english.as_ref().and_then(|it| it.origin.as_ref());
        let origin = origin.and_then(|it| ctx.stored(it));
        let faulty_pod = origin.filter(|it| it.resource() == Resource::PODS);
        let pod = faulty_pod.or(findings.pod.as_ref());
        let largest = behind.iter().max_by_key(|it| it.replicas()).map(|it| it.workload);
        let workload = scaled_down.or(pod.map(|pod| top_owner(cluster, pod))).or(largest);
        let outage = match scaled_down {
            Some(_) => Some(Outage::ScaledToZero),
            None => only_pod_lost(findings, &behind).or_else(|| container_outage(faulty_pod?)),
        };
        let hop = findings.failure.root_span();
        let caller = hop.caller.as_ref().zip(hop.call.as_ref());
        let service = hop.service.as_ref().filter(|_| findings.lacks_endpoints());
        let mut root = Self {
            is_upstream: service.is_some_and(|it| failing_upstream(cluster, it).is_some()),
            missing: caller.and_then(|(pod, call)| call.missing_service(pod.namespace())),
            diagnosis: english.zip(korean).map(Into::into),
            fields: Vec::new(),
            workload: workload.cloned(),
            pod: pod.cloned(),
            outage,
            is_injected: pod.is_some_and(|pod| crash::is_injected(ctx, pod)),
        };
        if let Some((ingress, rule)) = findings.unread_pattern() {
            root.fields.push(Location::new(ingress, &rule.path_field()));
            root.workload = Some(ingress.clone());
            root.pod = None;
        }
        let unresolved = hop.call.iter().filter(|_| root.missing.is_some());
        root.fields.extend(unresolved.map(|it| it.source.location.clone()));
        root.fields.extend(field_on_the_way(findings, &root));
        root.fields.extend(root.fields_of_outage());
        if root.is_injected {
            // No line of a manifest is at fault.
            root.fields.clear();
        } else if root.diagnosis.is_some() {
            let objects = origin.into_iter().chain(workload);
            root.fields.extend(objects.map(|it| Location::new(it, "metadata.name")));
        }
        root
    }

    /// Returns whether the objects behind the fault are unchanged, so that its repairs fit.
    pub fn persists(&self, cluster: &Cluster) -> bool {
        let ctx = Context { cluster, session: None, lang: Lang::En, is_brief: true };
        let present = |old: &Object| {
            let stored = ctx.get(old.resource(), old.namespace(), old.name());
            stored.filter(|it| it.uid() == old.uid() && !it.meta().is_deleting())
        };
        let has_same_spec = |old: &Object| {
            present(old).is_some_and(|it| it.meta().generation == old.meta().generation)
        };
        let has_same_behavior = |old: &Object| {
            present(old).is_some_and(|it| it.meta().annotations == old.meta().annotations)
        };
        let exits = self.is_injected || matches!(self.outage, Some(Outage::Exited(_)));
        let is_missing =
            |it: &Key| ctx.get(Resource::SERVICES, it.namespace(), it.name()).is_none();
        self.workload.iter().all(has_same_spec)
            && self.missing.iter().all(is_missing)
            && (!exits || self.pod.iter().all(has_same_behavior))
    }

    /// Names the annotation that makes the container exit, if one does.
    pub fn trigger(&self) -> Option<Message> {
        let name = self.annotations("exit-").pop().filter(|_| !self.is_injected)?;
        matches!(self.outage, Some(Outage::Exited(_))).then(|| exits_by_annotation(name))
    }

    /// Returns the pod's behavior annotations whose keys start with `key`.
    pub(super) fn annotations(&self, key: &str) -> Vec<&Str> {
        let start = [overrides::PREFIX, key].concat();
        let all = self.pod.iter().flat_map(|pod| pod.meta().annotations.iter());
        all.map(|(name, _)| name).filter(|name| name.starts_with(&start)).collect()
    }

    fn fields_of_outage(&self) -> Vec<Location> {
        let Some(template) = self.workload.as_ref().and_then(Template::of) else {
            return Vec::new();
        };
        let of_container = |index: usize, name: &str| {
            template.location(&format!("spec.containers[{index}].{name}"))
        };
        match self.outage {
            None => Vec::new(),
            Some(Outage::ScaledToZero | Outage::OnlyPodOn(_)) => {
                vec![Location::new(template.workload, "spec.replicas")]
            }
            Some(Outage::OutOfMemory(at)) => vec![of_container(at, "resources.limits.memory")],
            Some(Outage::NoImage(at)) => vec![of_container(at, "image")],
            Some(Outage::NotReady(at)) => vec![of_container(at, "readinessProbe")],
            Some(Outage::Exited(at)) => {
                let names = self.annotations("exit-").into_iter();
                let set = names.map(|it| template.location(&format!("metadata.annotations[{it}]")));
                set.chain([of_container(at, "name")]).collect()
            }
        }
    }
}

/// Returns the diagnosis of the object that the failure points to.
fn diagnose(findings: &Findings, scaled_down: Option<&Object>, lang: Lang) -> Option<Diagnosis> {
    let ctx = findings.context(lang);
    if let Some(workload) = scaled_down {
        let found = ctx.diagnosis(texts::scaled_to_zero(workload.name()));
        return Some(Diagnosis { origin: Some(ObjectRef::of(workload)), ..found });
    }
    if let Some((ingress, rule)) = findings.unread_pattern() {
        return entry::unread_pattern(ctx, ingress, &rule);
    }
    let hop = findings.failure.root_span();
    match (findings.failure.cause, &findings.failure.error) {
        (Cause::NoService, _) => callees::of_call(ctx, findings.caller(hop)?, hop.call.as_ref()?),
        (_, Some(CallError::Silent(name))) => node::outage(ctx, name),
        (cause, _) if cause == Cause::PortClosed || findings.lacks_endpoints() => {
            service::backends(ctx, findings.service()?)
        }
        (Cause::ContainerDown | Cause::InFlightAtExit | Cause::NotListeningYet, _) => {
            let pod = findings.pod.as_ref()?;
            let stored = ctx.get(Resource::PODS, pod.namespace(), pod.name())?;
            crate::diagnose(ctx, stored).filter(Diagnosis::is_fault)
        }
        _ => None,
    }
}

/// Returns the outage of a Service whose one workload has one pod, on a lost node.
fn only_pod_lost(findings: &Findings, behind: &[Template<'_>]) -> Option<Outage> {
    let ctx = findings.context(Lang::En);
    let [Template { workload, .. }] = behind else { return None };
    let pods = ctx.list(Resource::PODS, workload.namespace());
    let mut pods = pods.filter(|pod| ctx.top_owner(pod).uid() == workload.uid());
    let name = &pods.next()?.get::<Pod>().filter(|pod| pod.is_assigned())?.spec.node_name;
    let is_lost = match &findings.failure.error {
        Some(CallError::Silent(silent)) => silent == name,
        _ => findings.lacks_endpoints() && node::outage(ctx, name).is_some(),
    };
    (is_lost && pods.next().is_none()).then(|| Outage::OnlyPodOn(name.clone()))
}

/// Returns the outage of a pod's first container that is not ready.
fn container_outage(object: &Object) -> Option<Outage> {
    const PULL_FAILURES: [&str; 4] =
        ["ErrImagePull", "ImagePullBackOff", "ErrImageNeverPull", "InvalidImageName"];
    let pod = object.get::<Pod>().filter(|_| !object.meta().is_deleting())?;
    let ContainerStatus { name, state, last_state, .. } =
        pod.status.container_statuses.iter().find(|status| !status.ready)?;
    let at = pod.spec.containers.iter().position(|container| container.name == *name)?;
    match state.terminated.as_ref().or(last_state.terminated.as_ref()) {
        _ if state.running.is_some() => Some(Outage::NotReady(at)),
        _ if state.waiting.iter().any(|it| PULL_FAILURES.contains(&it.reason.as_str())) => {
            Some(Outage::NoImage(at))
        }
        Some(ended) if ended.reason == "OOMKilled" => Some(Outage::OutOfMemory(at)),
        ended => ended.map(|_| Outage::Exited(at)),
    }
}

/// Returns the field of the NetworkPolicy or the Service that kept the hop from a server.
fn field_on_the_way(findings: &Findings, root: &RootCause) -> Option<Location> {
    match findings.failure.error.as_ref()? {
        CallError::Policy(refusal) | CallError::NoDnsFor(refusal) => {
            let key = refusal.policies.first()?.clone();
            let object = ObjectRef { resource: Resource::NETWORKPOLICIES, key };
            Some(Location { object, path: Path::parse("spec.podSelector") })
        }
        CallError::NoPods(..) if root.workload.is_none() => {
            let service = findings.service()?;
            let (label, _) = service.get::<Service>()?.spec.selector.iter().next()?;
            Some(Location::new(service, &format!("spec.selector[{label}]")))
        }
        CallError::Closed(..) | CallError::NoPort(..) => {
            let service = findings.service()?;
            let ports = &service.get::<Service>()?.spec.ports;
            let called = i32::from(findings.failure.root_span().port);
            let at = ports.iter().position(|port| port.port == called).unwrap_or(0);
            let has_target = ports.get(at)?.target_port != orrery_api::IntOrString::Int(called);
            let name = if has_target && ports[at].port == called { "targetPort" } else { "port" };
            Some(Location::new(service, &format!("spec.ports[{at}].{name}")))
        }
        _ => None,
    }
}
