//! Pairs the workloads of two versions, and finds those that the changed objects touch.

use std::collections::BTreeSet;

use super::Versions;
use super::diff::{self, Diff};
use super::versions::written;
use crate::group::is_used_by;
use orrery_api::labels::Selector;
use orrery_api::types::LabelSelector;
use orrery_api::{Codec, Key, Resource, Value};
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

/// A workload, as its index among the items of each version that has it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Pair {
    pub old: Option<usize>,
    pub new: Option<usize>,
}

fn workloads(input: &Input) -> impl Iterator<Item = (usize, &Item)> {
    input.items.iter().enumerate().filter(|(_, it)| it.is_workload())
}

pub(super) fn services_of(input: &Input, workload: &Item) -> Vec<Key> {
    input.targeting(Resource::SERVICES, workload).map(Item::key).collect()
}

/// Returns the workloads that call one of the Services.
pub(super) fn callers_of<'a>(
    input: &'a Input,
    services: &'a [Key],
) -> impl Iterator<Item = &'a Item> {
    workloads(input).map(|it| it.1).filter(|caller| {
        input.calls_of(caller).iter().filter_map(|it| it.service()).any(|it| services.contains(it))
    })
}

/// Returns the image of the first container without its tag, and its command line.
fn program(workload: &Item) -> Option<(&str, [&Value; 2])> {
    let container = workload.containers().first()?;
    let image = container.at("image").text().rsplit('/').next()?.split([':', '@']).next()?;
    Some((image, [container.at("command"), container.at("args")]))
}

/// A test of whether the second workload succeeds the first.
type Sign<'a> = &'a dyn Fn(&Item, &Item) -> bool;

/// Pairs each workload with itself, or else with the one that is plainly its successor.
pub(super) fn pairs(old: &Input, new: &Input) -> Vec<Pair> {
    let signs: [Sign<'_>; 5] = [
        &|from, to| from.id() == to.id(),
        &|from, to| services_of(old, from).iter().any(|it| services_of(new, to).contains(it)),
        &|from, to| from.name() == to.name(),
        &|from, to| from.claims().any(|claim| to.claims().any(|it| it == claim)),
        &|from, to| program(from) == program(to),
    ];
    let mut left: Vec<(usize, &Item)> = workloads(old).collect();
    let mut pairs: Vec<Pair> =
        workloads(new).map(|it| Pair { old: None, new: Some(it.0) }).collect();
    for is_successor in signs {
        for (pair, (_, to)) in pairs.iter_mut().zip(workloads(new)) {
            if pair.old.is_none() {
                let found = left.iter().position(|(_, from)| is_successor(from, to));
                pair.old = found.map(|at| left.remove(at).0);
            }
        }
    }
    pairs.extend(left.iter().map(|it| Pair { old: Some(it.0), new: None }));
    pairs
}

/// Returns the objects whose change can affect a workload.
fn surroundings<'a>(input: &'a Input, workload: &'a Item) -> Vec<&'a Value> {
    let services = services_of(input, workload);
    let called: Vec<&Key> = input.calls_of(workload).iter().filter_map(|it| it.service()).collect();
    let callees = called.iter().filter_map(|it| input.item(Resource::SERVICES, it));
    let callees =
        callees.flat_map(|it| &it.targets).filter_map(|it| input.item(it.resource, &it.key));
    let peers: Vec<&Item> = callers_of(input, &services).chain(callees).chain([workload]).collect();
    let jobs = input.jobs.iter().filter(|it| input.items[it.owner].id() == workload.id());
    let owners = jobs.map(|it| &input.items[it.item]).chain([workload]);
    let owners: Vec<&Item> = owners.collect();
    let has_claims = |owner: &&Item| has_field(owner.spec(), &|key, _| CLAIM_FIELDS.contains(&key));
    let shared: Vec<&Item> = input.items.iter().filter(|it| it.targets(workload)).collect();
    let matters = |item: &&Item| match item.kind() {
        "NetworkPolicy" => {
            let selector = Selector::from(&LabelSelector::load(item.spec().at("podSelector")));
            let mut beside = peers.iter().filter(|it| it.namespace() == item.namespace());
            beside.any(|it| selector.matches(&it.pod_labels()))
        }
        "Namespace" => peers.iter().any(|it| it.namespace() == item.name()),
        "Service" if called.contains(&&item.key()) => true,
        "StorageClass" | "PersistentVolume" => owners.iter().any(has_claims),
        _ if shared.iter().any(|it| it.targets(item)) => true,
        _ => owners.iter().any(|it| it.id() == item.id() || is_used_by(item, it, it.spec())),
    };
    let routes = input.app.routes.iter();
    let routes = routes.filter(|it| it.backends().any(|(key, _)| services.contains(key)));
    let items = input.items.iter().filter(matters).map(|it| &it.value);
    let faulty = input.findings_of(workload).map(|it| input.written(&it.place));
    items.chain(routes.map(|it| &it.value)).chain(faulty).collect()
}

/// Returns each call to a workload, with the labels of its caller if a policy may read them.
fn calls_to(input: &Input, workload: &Item) -> BTreeSet<String> {
    let services = services_of(input, workload);
    let has_policies = input.all_of(Resource::NETWORKPOLICIES).next().is_some();
    let mut all = BTreeSet::new();
    for caller in callers_of(input, &services) {
        let labels = has_policies.then(|| caller.template().at("metadata").at("labels").to_json());
        let calls = input.calls_of(caller).iter();
        let calls = calls.filter(|it| it.service().is_some_and(|it| services.contains(it)));
        all.extend(calls.map(|it| it.label() + labels.as_deref().unwrap_or_default()));
    }
    all
}

impl Versions {
    /// Returns the workloads that the change can affect.
    pub(crate) fn touched(&self) -> Vec<Pair> {
        let diff = Diff::of(&self.old, &self.new);
        let has_same_profiles = self.old.profiles.files().eq(self.new.profiles.files());
        let changed = diff.objects.iter().map(|it| it.value()).chain(self.changed_storage());
        let changed: BTreeSet<_> = changed.map(diff::id).collect();
        if changed.is_empty() && has_same_profiles {
            return Vec::new();
        }
        let mut unclaimed = changed.clone();
        let mut all = Vec::new();
        for pair in pairs(&self.old, &self.new) {
            let mut is_touched = !has_same_profiles;
            let mut calls = Vec::new();
            for (input, workload) in self.sides(pair) {
                calls.push(calls_to(input, workload));
                for id in surroundings(input, workload).into_iter().map(diff::id) {
                    is_touched |= changed.contains(&id);
                    unclaimed.remove(&id);
                }
            }
            all.push((pair, is_touched || calls.first() != calls.last()));
        }
        unclaimed.retain(|[_, kind, ..]| POINTERS.contains(kind));
        let unused_objects = self.unused_objects();
        all.retain(|(pair, is_touched)| {
            let may_be_meant = |(_, workload): (&Input, &Item)| {
                unclaimed.iter().any(|[_, kind, namespace, _]| {
                    *namespace == workload.namespace() || *kind == "Gateway"
                })
            };
            *is_touched
                || self.sides(*pair).any(may_be_meant)
                || unused_objects.iter().any(|(owner, _)| pair.old == Some(*owner))
        });
        all.into_iter().map(|it| it.0).collect()
    }

    /// Returns the claims and classes that differ as written, which their stand-ins can hide.
    fn changed_storage(&self) -> impl Iterator<Item = &Value> {
        let claims = self.old.all_of(Resource::PERSISTENTVOLUMECLAIMS);
        let changed = claims.chain(self.old.all_of(Resource::STORAGECLASSES)).filter(|old| {
            let new = self.new.item(old.resource, &old.key()).map(|it| written(&self.new, it));
            let old = written(&self.old, old);
            let mut fields = ["spec", "provisioner", "parameters"].into_iter();
            new.is_some_and(|new| fields.any(|it| new.at(it) != old.at(it)))
        });
        changed.map(|it| &it.value)
    }

    fn sides(&self, pair: Pair) -> impl Iterator<Item = (&Input, &Item)> {
        let sides = [(&*self.old, pair.old), (&*self.new, pair.new)].into_iter();
        sides.filter_map(|(input, at)| Some((input, &input.items[at?])))
    }

    /// Returns the objects that no workload uses, and whose change can be refused or lose data,
    /// each with the nearest old workload.
    fn unused_objects(&self) -> Vec<(usize, ObjectRef)> {
        let old = &self.old;
        let is_at_risk = |item: &&Item| {
            let new = self.new.item(item.resource, &item.key()).filter(|it| it.place.is_some());
            let differs =
                |field: &str| new.is_some_and(|it| it.value.at(field) != item.value.at(field));
            match item.kind() {
                "PersistentVolumeClaim" => new.is_none() || differs("spec"),
                "Job" | "Service" | "Deployment" | "StatefulSet" => differs("spec"),
                _ if item.value.at("immutable").as_bool() == Some(true) => {
                    ["data", "stringData", "immutable"].into_iter().any(differs)
                }
                _ => differs("roleRef") || differs("type"),
            }
        };
        let items = old.items.iter().filter(|it| it.place.is_some() && !it.is_workload());
        let items = items.filter(|it| it.hook().is_none()).filter(is_at_risk);
        let unused =
            items.filter(|item| !workloads(old).any(|(_, it)| is_used_by(item, it, it.spec())));
        let with_owner = |item: &Item| {
            let (owner, _) = workloads(old).min_by_key(|(_, it)| {
                let distance = edit_distance(item.name(), it.name(), EditCosts::LEVENSHTEIN);
                (it.namespace() != item.namespace(), distance)
            })?;
            Some((owner, item.reference()))
        };
        unused.filter_map(with_owner).collect()
    }

    /// Returns the objects that change with a workload although it does not use them.
    pub(super) fn unused_objects_of(&self, pair: Pair) -> Vec<ObjectRef> {
        let own = self.unused_objects().into_iter().filter(|(owner, _)| pair.old == Some(*owner));
        own.map(|it| it.1).collect()
    }
}
