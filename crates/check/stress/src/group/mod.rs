//! The objects that run with a workload.
//!
//! Workloads run together if they share a selector or a volume, or if one does not start without
//! the other. Of the others, only the `room` that they take matters. Leaving them out makes the
//! cost of a test linear in the number of workloads.

pub(crate) mod room;

use orrery_api::labels::Selector;
use orrery_api::types::LabelSelector;
use orrery_api::{Codec, Key, Resource, Value};
use orrery_cluster::Machine;
use orrery_finding_texts::stress::at_rest as texts;
use orrery_load::input::{Input, Item, Notes};
use orrery_rules::references::{has_text, has_word};
use room::Room;

/// The most other workloads that run only because they compete for a quota or for the nodes.
const RIVALS_MAX: usize = 4;

#[derive(Clone, PartialEq)]
pub(crate) struct Group {
    /// Whether each item of the input is applied.
    is_member: Vec<bool>,
    /// Whether idle pods take the room of the workloads that are left out.
    has_filler: bool,
}

/// Returns the number of pods that an object with pods has when it is idle.
pub(crate) fn pod_count(input: &Input, workload: &Item, workers: &[Machine]) -> i64 {
    match workload.resource {
        Resource::DAEMONSETS => workers.len() as i64,
        Resource::JOBS => workload.spec().at("parallelism").as_int().unwrap_or(1),
        _ if workload.spec().at("replicas").as_int() == Some(0) => 0,
        _ => input.replicas(workload).max(workload.spec().at("replicas").as_int().unwrap_or(1)),
    }
}

pub(crate) fn pod_total<'a>(
    input: &Input,
    items: impl Iterator<Item = &'a Item>,
    workers: &[Machine],
) -> i64 {
    let counts = items.filter(|it| it.has_pods()).map(|it| pod_count(input, it, workers));
    counts.fold(0, i64::saturating_add)
}

/// Returns whether an object has pods between two releases.
fn is_lasting(item: &Item) -> bool {
    item.is_workload()
        || item.has_pods()
            && item.hook().is_none()
            && !matches!(item.resource, Resource::JOBS | Resource::CRONJOBS)
}

/// Returns whether Orrery simulates the program of a workload as a part of the cluster.
pub(crate) fn is_addon(workload: &Item) -> bool {
    workload.containers().iter().any(|it| orrery_images::assumed::is_addon(it.at("image").text()))
}

/// Returns the indexes of the Services of others that a workload or its ConfigMaps name.
pub(crate) fn named_services(input: &Input, workload: &Item) -> Vec<usize> {
    let spec = workload.pod_spec();
    let maps = input.all_of(Resource::CONFIGMAPS).filter(|it| is_used_by(it, workload, spec));
    let texts: Vec<&Value> = maps.map(|it| it.value.at("data")).chain([spec]).collect();
    let is_named = |it: &Item| {
        it.resource == Resource::SERVICES
            && !it.targets(workload)
            && texts.iter().any(|text| has_word(text, &[it.name()]))
    };
    (0..input.items.len()).filter(|at| is_named(&input.items[*at])).collect()
}

impl Group {
    pub(crate) fn new(input: &Input, workload: usize, workers: &[Machine]) -> Self {
        let mut group = Self { is_member: vec![false; input.items.len()], has_filler: false };
        group.add_workload(input, workload);
        let room = Room::new(input, &group, workers);
        let rivals = room.rivals();
        if rivals.len() <= RIVALS_MAX {
            let mut together = group.clone();
            rivals.into_iter().for_each(|at| together.add_workload(input, at));
            if together.pod_count(input, workers) <= super::limits::PODS_MAX {
                return together;
            }
        }
        group.has_filler = room.is_crowded();
        group
    }

    /// Creates the group of some items, which need not include a workload.
    pub(crate) fn of(input: &Input, indexes: &[usize]) -> Self {
        let mut group = Self { is_member: vec![false; input.items.len()], has_filler: false };
        group.add_all(input, indexes);
        group
    }

    /// Adds items, each with what it needs.
    pub(crate) fn add_all(&mut self, input: &Input, indexes: &[usize]) {
        for at in indexes.iter().copied() {
            match is_lasting(&input.items[at]) {
                true => self.add_workload(input, at),
                false => self.add_object(input, at),
            }
        }
    }

    fn items<'a>(&self, input: &'a Input) -> impl Iterator<Item = &'a Item> {
        input.items.iter().zip(&self.is_member).filter(|it| *it.1).map(|it| it.0)
    }

    pub(crate) fn pod_count(&self, input: &Input, workers: &[Machine]) -> i64 {
        pod_total(input, self.items(input), workers)
    }

    /// Returns the objects to apply.
    pub(crate) fn objects(&self, input: &Input, workers: &[Machine]) -> Vec<Item> {
        let room = Room::new(input, self, workers);
        let own = self.items(input).map(|it| room.reduced_quota(it).unwrap_or_else(|| it.clone()));
        own.chain(room.filler().filter(|_| self.has_filler)).collect()
    }

    pub(crate) fn write_notes(&self, input: &Input, workers: &[Machine], notes: &mut Notes) {
        let room = Room::new(input, self, workers);
        for quota in self.items(input).filter(|it| room.reduced_quota(it).is_some()) {
            notes.add(texts::reduced_quota(quota.name()));
        }
        for quota in self.items(input).filter(|it| room.ignores_others(it)) {
            notes.leave_out(texts::scoped_quota(quota.name()));
        }
        if self.has_filler {
            notes.add(texts::FILLER);
        }
        if room.is_half_full() && room.filler().is_some() {
            notes.leave_out(texts::HALF_FULL);
        }
    }

    /// Returns whether it had filler pods.
    pub(crate) fn remove_filler(&mut self) -> bool {
        std::mem::take(&mut self.has_filler)
    }

    /// Adds an object and its namespace.
    pub(crate) fn add_object(&mut self, input: &Input, at: usize) {
        let namespace =
            input.index_of(Resource::NAMESPACES, &Key::new("", input.items[at].namespace()));
        namespace.into_iter().chain([at]).for_each(|at| self.is_member[at] = true);
    }

    /// Adds a Service and the workloads behind it.
    pub(crate) fn add_service(&mut self, input: &Input, at: usize) {
        self.add_object(input, at);
        let graph = &input.app.graph;
        for behind in graph.service(&input.items[at].key()).into_iter().flat_map(|it| &it.workloads)
        {
            let id = &graph.workloads[*behind].id;
            if let Some(at) =
                input.index_of(id.resource, &id.key).filter(|at| is_lasting(&input.items[*at]))
            {
                self.add_workload(input, at);
            }
        }
    }

    /// Adds the Services that its workloads name. Returns whether anything was new.
    pub(crate) fn add_named(&mut self, input: &Input) -> bool {
        let before = self.clone();
        for workload in before.items(input).filter(|it| it.has_pods()) {
            named_services(input, workload).into_iter().for_each(|at| self.add_service(input, at));
        }
        *self != before
    }

    /// Adds what a pod can need without naming it: permissions, endpoints, and add-ons such as a
    /// provisioner with their settings. Returns whether anything was new.
    pub(crate) fn add_infrastructure(&mut self, input: &Input) -> bool {
        let before = self.clone();
        for (at, item) in input.items.iter().enumerate() {
            if item.is_workload() && is_addon(item) {
                self.add_workload(input, at);
            } else if !item.has_pods() && !item.has_target() && item.resource != Resource::INGRESSES
            {
                self.add_object(input, at);
            }
        }
        *self != before
    }

    /// Adds a workload, those that affect it, and the objects that they use.
    fn add_workload(&mut self, input: &Input, workload: usize) {
        let items = &input.items;
        let mut pending = vec![workload];
        while let Some(next) = pending.pop() {
            if std::mem::replace(&mut self.is_member[next], true) {
                continue;
            }
            let member = &items[next];
            let spec = member.spec();
            let shared: Vec<&Item> = items.iter().filter(|it| it.targets(member)).collect();
            let is_coupled = |other: &Item| {
                shared.iter().any(|it| it.targets(other))
                    || places_by(member, other)
                    || places_by(other, member)
                    || member.claims().any(|claim| other.claims().any(|it| it == claim))
            };
            for (at, item) in items.iter().enumerate() {
                self.is_member[at] |= is_used_by(item, member, spec);
                if !self.is_member[at] && is_lasting(item) && is_coupled(item) {
                    pending.push(at);
                }
            }
            // These include the Services of single pods.
            let own = input
                .app
                .graph
                .workload(&member.reference())
                .into_iter()
                .flat_map(|it| &it.services);
            // nginx does not start unless the names of its upstreams resolve.
            let dialed = input.calls_of(member).iter().filter(|it| it.is_made_by_program);
            let services = own.chain(dialed.filter_map(|it| it.service()));
            for at in services.filter_map(|it| input.index_of(Resource::SERVICES, it)) {
                self.add_object(input, at);
            }
        }
    }
}

/// Returns whether a workload's affinities or spread constraints count the pods of another.
fn places_by(workload: &Item, other: &Item) -> bool {
    let pod = workload.pod_spec();
    let affinities =
        ["podAffinity", "podAntiAffinity"].map(|it| pod.at("affinity").at(it).as_map());
    let terms =
        affinities.into_iter().flatten().flat_map(|it| it.iter()).flat_map(|(_, it)| it.items());
    let terms = terms.flat_map(|term| [term, term.at("podAffinityTerm")]);
    let selectors =
        terms.chain(pod.at("topologySpreadConstraints").items()).map(|it| it.at("labelSelector"));
    let matches =
        |it: &Value| Selector::from(&LabelSelector::load(it)).matches(&other.pod_labels());
    selectors.filter(|it| !it.is_null()).any(matches)
}

/// Returns whether an object without pods matters to a workload, which has the `spec`.
pub(crate) fn is_used_by(item: &Item, workload: &Item, spec: &Value) -> bool {
    let is_beside = item.namespace() == workload.namespace();
    match item.kind() {
        _ if item.has_pods() => false,
        _ if item.has_target() => item.targets(workload),
        "Namespace" => item.name() == workload.namespace(),
        "ClusterRole" | "ClusterRoleBinding" | "Role" | "RoleBinding" | "Ingress" => false,
        "LimitRange" | "ResourceQuota" | "NetworkPolicy" => is_beside,
        _ if item.namespace().is_empty() => true,
        _ => is_beside && has_text(spec, &|text| text == item.name()),
    }
}
