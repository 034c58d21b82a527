//! The inputs of a diagnosis: the stored objects, their Events and the language.
//!
//! Objects come from etcd's store rather than from an apiserver, which may be part of the fault.

use orrery_api::types::{Event, EventBody, Pod};
use orrery_api::{Key, Object, Resource, Timestamp, TypedCause, Verbatim};
use orrery_apiserver::key_of;
use orrery_cluster::{Cluster, Record, Session};
use orrery_kubelet::Kubelet;
use orrery_kubelet::failure::Failure;
use orrery_lang::{Lang, Message, Texts};
use orrery_scheduler::{self as scheduler, explain::Decision};
use orrery_sim::SharedSort;

use super::texts::Fault;
use super::{Diagnosis, ObjectRef, Remedy, resource_of};

/// Number of leading characters that a generated name is sure to keep of its owner's name.
const NAME_PREFIX_MAX: usize = 40;
/// Maximum number of owner references followed, since they may form a cycle.
const OWNERS_MAX: usize = 4;
/// Maximum number of writes searched for a scheduling decision.
const WRITES_MAX: usize = 20_000;

/// An Event, of which only the reason and the cause can be matched.
pub struct Reported<'a> {
    pub reason: &'a str,
    pub is_warning: bool,
    /// The container that it is about, if any.
    pub container: &'a str,
    pub message: Verbatim,
    /// The cause of the object's latest Event of this reason.
    pub cause: Option<&'a TypedCause>,
}

/// A read-only view of the cluster at the moment shown.
#[derive(Clone, Copy)]
pub struct Context<'a> {
    pub cluster: &'a Cluster,
    /// The source of scheduling decisions; `None` if the caller needs none.
    pub session: Option<&'a Session>,
    pub lang: Lang,
    /// Whether long names and commands are shortened to fit a panel.
    pub is_brief: bool,
}

impl<'a> Context<'a> {
    pub fn get(self, resource: Resource, namespace: &str, name: &str) -> Option<&'a Object> {
        let namespace = if resource.info().namespaced { namespace } else { "" };
        let key = key_of(resource, &Key::new(namespace, name));
        self.cluster.store()?.keys().get(&key)?.value.object()
    }

    pub(super) fn stored(self, id: &ObjectRef) -> Option<&'a Object> {
        self.get(id.resource, id.key.namespace(), id.key.name())
    }

    /// Returns the resource of a kind that is built in or that one of the cluster's CRDs defines.
    pub(super) fn resource(self, api_version: &str, kind: &str) -> Option<Resource> {
        Resource::of_kind(api_version, kind).or_else(|| {
            let (group, version) = api_version.split_once('/')?;
            let definition = self.list(Resource::CUSTOMRESOURCEDEFINITIONS, "").find(|it| {
                let spec = it.part("spec");
                spec.at("group").text() == group
                    && spec.at("names").at("kind").text() == kind
                    && spec.at("versions").items().iter().any(|it| it.at("name").text() == version)
            })?;
            Some(Resource::defined(&definition.to_value(), version))
        })
    }

    /// Returns the objects in a namespace whose names start with `prefix`, with their revisions.
    fn scan(
        self,
        resource: Resource,
        namespace: &str,
        prefix: &str,
    ) -> impl Iterator<Item = (u64, &'a Object)> + use<'a> {
        let separator = if namespace.is_empty() { "" } else { "/" };
        let all = key_of(resource, &Key::new("", ""));
        let start = format!("{all}{namespace}{separator}{prefix}");
        let first = orrery_etcd::mvcc::Key::from(&start);
        let from_start = self.cluster.store().map(|store| store.keys().range(first..));
        from_start
            .into_iter()
            .flatten()
            .take_while(move |(key, _)| key.starts_with(&start))
            .filter_map(|(_, kv)| Some((kv.mod_revision, kv.value.object()?)))
    }

    /// Returns the objects in a namespace, or in all of them if it is empty.
    pub fn list(
        self,
        resource: Resource,
        namespace: &str,
    ) -> impl Iterator<Item = &'a Object> + use<'a> {
        self.scan(resource, namespace, "").map(|(_, object)| object)
    }

    /// Returns the objects that `owner` controls and that are named after it.
    pub(super) fn owned(
        self,
        resource: Resource,
        owner: &Object,
    ) -> impl Iterator<Item = &'a Object> + use<'a> {
        let uid = owner.uid();
        let prefix = format!("{:.NAME_PREFIX_MAX$}", owner.name());
        let named = self.scan(resource, owner.namespace(), &prefix).map(|(_, object)| object);
        named.filter(move |object| object.meta().controller().is_some_and(|it| it.uid == uid))
    }

    /// Returns the workload that the user manages: a pod's Deployment rather than its ReplicaSet.
    pub(super) fn top_owner<'b>(self, object: &'b Object) -> &'b Object
    where
        'a: 'b,
    {
        let owner = |object: &&'b Object| -> Option<&'b Object> {
            let owner = object.meta().controller().filter(|owner| owner.kind != "Node")?;
            self.get(resource_of(&owner.kind)?, object.namespace(), &owner.name)
        };
        std::iter::successors(Some(object), owner).take(OWNERS_MAX).last().unwrap_or(object)
    }

    /// Returns the Events of a namespaced object, newest first.
    pub fn events(self, object: &Object) -> Vec<Reported<'a>> {
        let prefix = format!("{}.", object.name());
        let mut events: Vec<(u64, &EventBody)> = self
            .scan(Resource::EVENTS, object.namespace(), &prefix)
            .filter_map(|(revision, event)| Some((revision, &*event.get::<Event>()?.body)))
            .filter(|(_, event)| event.involved_object.uid == object.uid())
            .collect();
        events.shared_sort_by_key(|(revision, _)| std::cmp::Reverse(*revision));
        let reported = |(_, event): (u64, &'a EventBody)| Reported {
            reason: &event.reason,
            is_warning: event.kind == "Warning",
            container: event.involved_object.field_path.split(['{', '}']).nth(1).unwrap_or(""),
            message: (&event.message).into(),
            cause: self.cluster.event_cause(object.uid(), &event.reason),
        };
        events.into_iter().map(reported).collect()
    }

    /// Returns the newest Event of an object that has one of these reasons.
    pub fn last_event(self, object: &Object, reasons: &[&str]) -> Option<Reported<'a>> {
        self.events(object).into_iter().find(|event| reasons.contains(&event.reason))
    }

    pub fn kubelet_of(self, pod: &Pod) -> Option<&'a Kubelet> {
        self.cluster.kubelet(self.cluster.topology().host(&pod.spec.node_name)?)
    }

    /// Returns what a pod's kubelet knows of its failures, newest first.
    pub fn failures(self, pod: &Object) -> impl Iterator<Item = &'a Failure> + use<'a> {
        let kubelet = pod.get::<Pod>().and_then(|it| self.kubelet_of(it));
        kubelet.map_or(&[][..], |it| it.failures(pod.uid())).iter().rev()
    }

    /// Returns why the active scheduler has found no node for a pod.
    pub fn unfit(self, pod: &Object) -> Option<&'a scheduler::Unfit> {
        let all =
            (0..self.cluster.topology().masters()).filter_map(|at| self.cluster.scheduler(at));
        all.filter_map(|it| it.work()).find_map(|work| work.unfit(&pod.key()))
    }

    /// Returns the state of a pod whose cause is gone.
    pub(super) fn retrying(self) -> Diagnosis {
        self.diagnosis(super::texts::retrying()).about(super::Topic::Retry)
    }

    /// Returns the scheduling decision that a pod's status reports, unless it is long past.
    pub(super) fn decision(self, pod: &Object) -> Option<&'a Decision> {
        let records = self.session?.timeline();
        let mut writes = records.writes_before(self.cluster.next_record()).take(WRITES_MAX);
        writes.find_map(|write| match &records.get(write.origin.after)?.payload {
            Record::Scheduler(_, scheduler::Record::Decided(it)) if it.uid == pod.uid() => {
                Some(&**it)
            }
            _ => None,
        })
    }

    /// Returns the number of seconds since a timestamp; 0 if there is none.
    pub(super) fn seconds_since(self, time: Option<Timestamp>) -> i64 {
        time.map_or(0, |time| Timestamp::at(self.cluster.now()).0.saturating_sub(time.0))
    }

    pub fn format(self, message: impl Into<Message>) -> String {
        let message = message.into();
        if self.is_brief { message.brief(self.lang) } else { message.text(self.lang) }
    }

    pub(super) fn diagnosis(self, fault: Fault) -> Diagnosis {
        Diagnosis {
            state: fault.state,
            names: fault.cause.values().to_vec(),
            cause: self.format(fault.cause),
            fix: self.format(fault.fix),
            ..Diagnosis::default()
        }
    }

    /// Returns a remedy with its label.
    pub(super) fn offer(self, label: Texts, remedy: Remedy) -> Option<(String, Remedy)> {
        Some((self.format(label), remedy))
    }

    /// Returns a remedy that runs a command line in the terminal.
    pub(super) fn run(self, label: Texts, line: String) -> Option<(String, Remedy)> {
        self.offer(label, Remedy::Run(line))
    }
}
