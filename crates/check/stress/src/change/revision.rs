//! One version of a workload, with the objects that a run has of that version.
//!
//! Invariant: an object that one revision has is in every revision whose version has it.

use std::collections::BTreeSet;
use std::sync::Arc;

use super::pairs::services_of;
use super::touched::callers_of;
use crate::group::{Group, is_used_by};
use crate::release;
use crate::testbed::Testbed;
use crate::tested::TestedWorkload;
use orrery_api::{Key, Resource};
use orrery_app::ObjectRef;
use orrery_load::input::{Input, Item};
use orrery_load::words::push_new;

pub(super) struct Revision {
    pub input: Arc<Input>,
    /// `None` if this version lacks the workload.
    pub tested: Option<TestedWorkload>,
    pub objects: Vec<Item>,
    /// Whether `kubectl apply set-last-applied` precedes its release.
    pub sets_last_applied: bool,
}

impl Revision {
    /// Creates a revision with the options and the cluster of `old`.
    pub(super) fn new(old: &TestedWorkload, input: &Arc<Input>, index: Option<usize>) -> Self {
        let tested = index.map(|it| {
            TestedWorkload::new(input.clone(), old.options.clone(), old.testbed.clone(), it)
        });
        Self { input: input.clone(), tested, objects: Vec::new(), sets_last_applied: false }
    }

    pub(super) fn workload(&self) -> Option<&Item> {
        self.tested.as_ref().map(TestedWorkload::workload)
    }

    pub(super) fn service(&self, key: &Key) -> Option<&Item> {
        self.objects.iter().find(|it| it.id() == (Resource::SERVICES, key.namespace(), key.name()))
    }

    /// Returns this version of an object.
    pub(super) fn version_of(&self, item: &Item) -> Option<&Item> {
        self.objects.iter().find(|it| it.id() == item.id())
    }

    /// Returns what the requests to the Services pass, and what the workload's Jobs need.
    fn needs(&self, services: &[Key]) -> Vec<ObjectRef> {
        let input = &self.input;
        let mut needs: Vec<&Item> = Vec::new();
        for service in services.iter().filter_map(|it| input.item(Resource::SERVICES, it)) {
            needs.push(service);
            needs.extend(input.items.iter().filter(|it| it.is_workload() && service.targets(it)));
        }
        for caller in callers_of(input, services) {
            let aliases = input.calls_of(caller).iter().filter_map(|it| it.alias.as_ref());
            needs.extend(aliases.filter_map(|it| input.item(Resource::SERVICES, it)));
            needs.extend(input.item(Resource::NAMESPACES, &Key::new("", caller.namespace())));
            let policies = input.all_of(Resource::NETWORKPOLICIES);
            needs.extend(policies.filter(|it| it.namespace() == caller.namespace()));
        }
        for job in self.jobs() {
            let spec = job.spec();
            needs.extend(input.items.iter().filter(|it| is_used_by(it, job, spec)));
        }
        needs.into_iter().map(Item::reference).collect()
    }

    pub(super) fn jobs(&self) -> impl Iterator<Item = &Item> {
        self.tested.iter().flat_map(release::jobs).map(|it| &self.input.items[it.item])
    }
}

/// Returns the workload's Services in any version, and those to which their routes are moved.
pub(super) fn services(revisions: &[Revision]) -> Vec<Key> {
    let mut all = Vec::new();
    for revision in revisions {
        let own = revision.workload().into_iter().flat_map(|it| services_of(&revision.input, it));
        own.for_each(|it| push_new(&mut all, it));
    }
    let old_rules = || revisions[0].input.app.routes.iter().flat_map(|it| &it.rules);
    let own_rules = old_rules().filter(|it| it.backends.iter().any(|it| all.contains(&it.0)));
    let labels: Vec<String> = own_rules.map(|it| it.label()).collect();
    for Revision { input, .. } in &revisions[1..] {
        let rules = input.app.routes.iter().flat_map(|it| &it.rules);
        for (key, _) in rules.filter(|it| labels.contains(&it.label())).flat_map(|it| &it.backends)
        {
            let was_routed = old_rules().flat_map(|it| &it.backends).any(|it| it.0 == *key);
            if !was_routed && input.item(Resource::SERVICES, key).is_some_and(Item::has_target) {
                push_new(&mut all, key.clone());
            }
        }
    }
    all
}

/// Gives each revision its version of `more` and of every object that any revision needs.
pub(super) fn align(revisions: &mut [Revision], more: Vec<ObjectRef>, testbed: &Testbed) {
    let services = services(revisions);
    let mut ids = BTreeSet::from_iter(more);
    ids.extend(revisions.iter().flat_map(|it| it.needs(&services)));
    loop {
        let count = ids.len();
        for revision in revisions.iter_mut() {
            let input = &revision.input;
            let found = ids.iter().filter_map(|it| input.index_of(it.resource, &it.key));
            let indexes: Vec<usize> = found.collect();
            revision.objects = match &mut revision.tested {
                Some(tested) => {
                    tested.include(&indexes);
                    tested.members().cloned().collect()
                }
                None => Group::of(input, &indexes).objects(input, &testbed.workers),
            };
            ids.extend(revision.objects.iter().map(Item::reference));
        }
        if ids.len() == count {
            return;
        }
    }
}
