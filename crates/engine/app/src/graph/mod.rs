//! The graph's types. Each list is in an order that no change of state affects.

mod build;
mod label_index;
mod reach;

use std::sync::Arc;

use orrery_api::types::{ObjectMeta, PodSpec};
use orrery_api::{Key, Object, Str};

use crate::{Call, Location, ObjectRef, Rule};

/// The parts of an application, and how they relate.
#[derive(Clone, Default, Debug)]
pub struct Graph {
    pub entries: Vec<Entry>,
    /// Sorted by key. A call or a rule can name a Service of a namespace that was left out.
    pub services: Vec<Service>,
    /// Sorted by `id`.
    pub workloads: Vec<Workload>,
    pub broken: Vec<BrokenReference>,
}

/// A way by which users come from outside.
#[derive(Clone, Debug)]
pub struct Entry {
    /// The Ingress, the HTTPRoute or the Service.
    pub id: ObjectRef,
    pub object: Object,
    pub kind: EntryKind,
    /// A Service has one rule for each of its ports.
    pub rules: Vec<Rule>,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum EntryKind {
    Ingress,
    HttpRoute,
    LoadBalancer,
    NodePort,
}

#[derive(Clone, Debug)]
pub struct Service {
    pub key: Key,
    pub object: Object,
    /// The workloads whose template or pods it selects, as indexes into [`Graph::workloads`].
    pub workloads: Vec<usize>,
}

/// A controller that no other workload controls, or a bare pod.
#[derive(Clone, Debug)]
pub struct Workload {
    pub id: ObjectRef,
    pub object: Object,
    /// The metadata of its pod template, with the workload's namespace.
    pub meta: ObjectMeta,
    pub spec: Arc<PodSpec>,
    /// The number of pods that it wants; `None` for a DaemonSet, a Job and a CronJob.
    pub replicas: Option<i64>,
    /// Its pods, including those that have ended or are terminating.
    pub pods: Vec<Object>,
    /// The Services that select it.
    pub services: Vec<Key>,
    /// The known calls of its template. The program may make others.
    pub calls: Vec<Call>,
    /// The calls that it would have if an annotation did not set them to `none`.
    pub removed_calls: Vec<Call>,
    /// Its ConfigMaps, Secrets, claims, autoscalers and disruption budgets, each once.
    pub attachments: Vec<Attachment>,
}

/// An object that belongs with a workload.
#[derive(Clone, Debug)]
pub struct Attachment {
    pub id: ObjectRef,
    /// `None` if it does not exist. Unless it is optional, [`Graph::broken`] then lists it.
    pub object: Option<Object>,
    /// The field that ties the two: in the workload, the autoscaler or the budget.
    pub location: Location,
}

/// A field that refers to something that is not there.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct BrokenReference {
    pub location: Location,
    pub breakage: Breakage,
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Breakage {
    MissingObject(ObjectRef),
    /// A ConfigMap or a Secret lacks a key.
    MissingKey(ObjectRef, Str),
    /// A Service lacks the port that a rule names, by name or by number.
    MissingPort(Key, Str),
    /// No workload behind a Service has a port with the name of its `targetPort`.
    MissingTargetPort(Str),
    /// The selector of a Service or of a budget matches no workload.
    SelectsNothing,
}

impl Graph {
    pub fn service(&self, key: &Key) -> Option<&Service> {
        self.services.get(self.services.binary_search_by(|it| it.key.cmp(key)).ok()?)
    }

    pub fn workload(&self, id: &ObjectRef) -> Option<&Workload> {
        self.workloads.get(self.workload_index(id)?)
    }

    pub fn workload_index(&self, id: &ObjectRef) -> Option<usize> {
        self.workloads.binary_search_by(|it| it.id.cmp(id)).ok()
    }
}
