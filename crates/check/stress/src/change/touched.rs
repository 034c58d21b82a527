//! Finds the workloads that the changed objects can affect.

use std::collections::BTreeSet;

use super::Versions;
use super::diff;
use super::pairs::{self, Pair, services_of};
use super::versions::written;
use crate::group::is_used_by;
use crate::names::Name;
use orrery_api::{Key, Resource, Value};
use orrery_app::ObjectRef;
use orrery_diff::{EditCosts, edit_distance};
use orrery_load::input::{Input, Item};
use orrery_rules::references::has_field;

const CLAIM_FIELDS: [&str; 3] =
    ["persistentVolumeClaim", "volumeClaimTemplate", "volumeClaimTemplates"];

/// The kinds whose objects can be meant for a workload that they miss.
const POINTERS: [&str; 7] = [
    "Service",
    "Ingress",
    "HTTPRoute",
    "GRPCRoute",
    "HorizontalPodAutoscaler",
    "Gateway",
    "ReferenceGrant",
];

/// The group, kind, namespace and name of an object.
type Id<'a> = [&'a str; 4];

fn workloads(input: &Input) -> impl Iterator<Item = &Item> {
    input.items.iter().filter(|it| it.is_workload())
}

fn calls_any(input: &Input, caller: &Item, services: &[Key]) -> bool {
    input.calls_of(caller).iter().filter_map(|it| it.service()).any(|it| services.contains(it))
}

/// Returns the workloads that call one of the Services.
pub(super) fn callers_of<'a>(
    input: &'a Input,
    services: &'a [Key],
) -> impl Iterator<Item = &'a Item> {
    workloads(input).filter(|caller| calls_any(input, caller, services))
}

/// Returns a workload with its callers and with the workloads behind the Services that it calls.
fn peers<'a>(input: &'a Input, workload: &'a Item) -> Vec<&'a Item> {
    let services = services_of(input, workload);
    let mut peers = vec![workload];
    peers.extend(workloads(input).filter(|it| calls_any(input, it, &services)));
    for key in input.calls_of(workload).iter().filter_map(|it| it.service()) {
        let behind = input.item(Resource::SERVICES, key).into_iter().flat_map(|it| &it.targets);
        peers.extend(behind.filter_map(|it| input.item(it.resource, &it.key)));
    }
    peers
}

/// Returns a workload with the Jobs that run in its releases.
fn with_jobs<'a>(input: &'a Input, workload: &'a Item) -> Vec<&'a Item> {
    let jobs = input.jobs.iter().filter(|it| input.items[it.owner].id() == workload.id());
    jobs.map(|it| &input.items[it.item]).chain([workload]).collect()
}

fn has_claims(item: &Item) -> bool {
    has_field(item.spec(), &|key, _| CLAIM_FIELDS.contains(&key))
}

/// Returns the objects whose change can affect a workload.
fn surroundings<'a>(input: &'a Input, workload: &'a Item) -> Vec<&'a Value> {
    let peers = peers(input, workload);
    let released = with_jobs(input, workload);
    // Its Services, budgets and autoscalers, which can have other workloads too.
    let attached: Vec<&Item> = input.items.iter().filter(|it| it.targets(workload)).collect();
    let can_affect = |item: &&Item| match item.kind() {
        "NetworkPolicy" => peers.iter().any(|peer| item.isolates(peer)),
        "Namespace" => peers.iter().any(|peer| peer.namespace() == item.name()),
        "Service" if calls_any(input, workload, &[item.key()]) => true,
        "StorageClass" | "PersistentVolume" => released.iter().any(|it| has_claims(it)),
        _ if attached.iter().any(|it| it.targets(item)) => true,
        _ => released.iter().any(|it| it.id() == item.id() || is_used_by(item, it, it.spec())),
    };
    let mut all: Vec<&Value> = input.items.iter().filter(can_affect).map(|it| &it.value).collect();
    let services = services_of(input, workload);
    for route in &input.app.routes {
        if route.backends().any(|(key, _)| services.contains(key)) {
            all.push(&route.value);
        }
    }
    all.extend(input.findings_of(workload).map(|it| input.written(&it.place)));
    all
}

/// A call to a workload, as far as it decides whether the call works.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct IncomingCall {
    address: String,
    /// The labels of the caller, if a NetworkPolicy may read them.
    labels: Vec<(String, String)>,
}

fn calls_to(input: &Input, workload: &Item) -> BTreeSet<IncomingCall> {
    let services = services_of(input, workload);
    let has_policies = input.all_of(Resource::NETWORKPOLICIES).next().is_some();
    let mut all = BTreeSet::new();
    for caller in callers_of(input, &services) {
        let mut labels = Vec::new();
        if has_policies {
            labels.extend(caller.pod_labels().iter().map(|(k, v)| (k.to_string(), v.to_string())));
        }
        for call in input.calls_of(caller) {
            if call.service().is_some_and(|it| services.contains(it)) {
                all.insert(IncomingCall { address: call.label(), labels: labels.clone() });
            }
        }
    }
    all
}

/// Returns whether an object that belongs to no workload may have been meant for this one.
fn may_be_meant_for(object: &Id<'_>, workload: &Item) -> bool {
    let [_, kind, namespace, _] = *object;
    POINTERS.contains(&kind) && (namespace == workload.namespace() || kind == "Gateway")
}

impl Versions {
    /// Returns the workloads that the change can affect.
    pub(crate) fn touched(&self) -> Vec<Pair> {
        if !self.old.profiles.files().eq(self.new.profiles.files()) {
            return pairs::of(&self.old, &self.new);
        }
        let diff = diff::of(&self.old, &self.new);
        let changed = diff.iter().map(|it| it.value()).chain(self.changed_storage());
        let changed: BTreeSet<Id<'_>> = changed.map(diff::id).collect();
        if changed.is_empty() {
            return Vec::new();
        }
        let pairs = pairs::of(&self.old, &self.new);
        let around: Vec<_> = pairs.iter().map(|pair| self.surroundings(*pair)).collect();
        let mut ownerless = changed.clone();
        ownerless.retain(|id| around.iter().all(|it| !it.contains(id)));
        let near_unused = self.unused_objects().filter_map(|it| nearest_workload(&self.old, it));
        let near_unused: Vec<usize> = near_unused.collect();
        let mut touched = Vec::new();
        for (pair, around) in pairs.into_iter().zip(around) {
            let may_be_meant =
                |id| self.sides(pair).any(|(_, workload)| may_be_meant_for(id, workload));
            if !around.is_disjoint(&changed)
                || self.gets_other_calls(pair)
                || self.has_other_findings(pair)
                || ownerless.iter().any(may_be_meant)
                || pair.old.is_some_and(|it| near_unused.contains(&it))
            {
                touched.push(pair);
            }
        }
        touched
    }

    /// Returns whether a name is that of a pair's new workload, or of its old one if that is gone.
    pub(super) fn is_name_of(&self, pair: Pair, name: &Name) -> bool {
        match pair.new {
            Some(new) => name.find(&self.new) == Some(new),
            None => name.find(&self.old) == pair.old,
        }
    }

    /// Returns each version that has a pair's workload, with that workload.
    fn sides(&self, pair: Pair) -> impl Iterator<Item = (&Input, &Item)> {
        let sides = [(&*self.old, pair.old), (&*self.new, pair.new)].into_iter();
        sides.filter_map(|(input, at)| Some((input, &input.items[at?])))
    }

    fn surroundings(&self, pair: Pair) -> BTreeSet<Id<'_>> {
        let objects = self.sides(pair).flat_map(|(input, workload)| surroundings(input, workload));
        objects.map(diff::id).collect()
    }

    fn has_other_findings(&self, pair: Pair) -> bool {
        let sides =
            self.sides(pair).map(|(input, it)| input.findings_of(it).map(|it| &it.evidence));
        let findings: Vec<Vec<_>> = sides.map(Iterator::collect).collect();
        findings.first() != findings.last()
    }

    fn gets_other_calls(&self, pair: Pair) -> bool {
        let calls: Vec<_> = self.sides(pair).map(|(input, it)| calls_to(input, it)).collect();
        calls.first() != calls.last()
    }

    /// Returns the claims and classes that differ as written, which their stand-ins can hide.
    fn changed_storage(&self) -> impl Iterator<Item = &Value> {
        let claims = self.old.all_of(Resource::PERSISTENTVOLUMECLAIMS);
        let classes = self.old.all_of(Resource::STORAGECLASSES);
        let differs = |old: &&Item| {
            let Some(new) = self.new.item(old.resource, &old.key()) else { return false };
            let before = written(&self.old, old);
            let after = written(&self.new, new);
            ["spec", "provisioner", "parameters"].iter().any(|it| before.at(it) != after.at(it))
        };
        claims.chain(classes).filter(differs).map(|it| &it.value)
    }

    /// Returns whether the change of an old object can be refused or lose data.
    fn is_at_risk(&self, old: &Item) -> bool {
        let new = self.new.item(old.resource, &old.key()).filter(|it| it.place.is_some());
        let Some(new) = new else { return old.resource == Resource::PERSISTENTVOLUMECLAIMS };
        let is_immutable = old.value.at("immutable").as_bool() == Some(true);
        let fields: &[&str] = match old.kind() {
            "PersistentVolumeClaim" | "Job" | "Service" | "Deployment" | "StatefulSet" => &["spec"],
            _ if is_immutable => &["data", "stringData", "immutable"],
            _ => &["roleRef", "type"],
        };
        fields.iter().any(|it| old.value.at(it) != new.value.at(it))
    }

    /// Returns the old objects that no workload uses, and whose change can be refused or lose data.
    fn unused_objects(&self) -> impl Iterator<Item = &Item> {
        self.old.items.iter().filter(|item| {
            let is_plain = item.place.is_some() && !item.is_workload() && item.hook().is_none();
            let is_used = || workloads(&self.old).any(|it| is_used_by(item, it, it.spec()));
            is_plain && self.is_at_risk(item) && !is_used()
        })
    }

    /// Returns the unused objects that change in the runs of an old workload, as it is the nearest.
    pub(super) fn unused_objects_of(&self, index: usize) -> Vec<ObjectRef> {
        let own = self.unused_objects().filter(|it| nearest_workload(&self.old, it) == Some(index));
        own.map(Item::reference).collect()
    }
}

/// Returns the index of the workload whose namespace and name are nearest to an object's.
fn nearest_workload(input: &Input, item: &Item) -> Option<usize> {
    pairs::workloads(input).min_by_key(|at| {
        let workload = &input.items[*at];
        let distance = edit_distance(item.name(), workload.name(), EditCosts::LEVENSHTEIN);
        (workload.namespace() != item.namespace(), distance)
    })
}
