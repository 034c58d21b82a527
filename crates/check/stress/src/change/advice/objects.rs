//! Edits for objects that are renamed or removed, or that hand a field over to another.

use super::draft::Edit;
use super::plan::{Situation, StepEdit, TemporaryEdit, written};
use crate::change::references::{self, Reference};
use orrery_api::{Path, Resource};
use orrery_finding_texts::stress::steps as texts;
use orrery_load::input::Item;
use orrery_report::Tool;

/// The most objects that a sentence names.
const NAMES_MAX: usize = 4;

impl Situation<'_> {
    /// Completes each rename that left references behind. A claim gets its old name back instead.
    pub(super) fn renames(self) -> impl Iterator<Item = StepEdit> {
        self.removed().filter_map(move |old| {
            let new = references::successor(self.old, self.new, old)?;
            let redirect = |from: &Item, to: &Item| -> Vec<Edit> {
                let edit = |Reference { place, path }: Reference<'_>| Edit::Set {
                    place: Some(place.clone()),
                    path,
                    value: to.name().into(),
                };
                references::to(self.new, &from.value).into_iter().map(edit).collect()
            };
            if old.namespace() != new.namespace() {
                return None;
            }
            if old.resource == Resource::PERSISTENTVOLUMECLAIMS {
                let mut edits = redirect(new, old);
                edits.push(Edit::set(new, "metadata.name", old.name()));
                return Some(StepEdit::new(texts::keep_claim_name(old.name()), edits));
            }
            let edits = Some(redirect(old, new)).filter(|it| !it.is_empty())?;
            Some(StepEdit::new(texts::follow_rename(&old.label(), new.name()), edits))
        })
    }

    fn keep(self, items: &[&Item]) -> Option<TemporaryEdit> {
        items.first()?;
        let edits = items.iter().map(|it| Edit::keep(self.old, it)).collect::<Option<_>>()?;
        let labels: Vec<String> = items.iter().map(|it| it.label()).collect();
        let labels: Vec<&str> = labels.iter().map(String::as_str).collect();
        let names = orrery_finding_texts::stress::some_of(&labels, NAMES_MAX);
        Some(StepEdit::new(texts::keep_objects(&names), edits).until(texts::remove_objects(&names)))
    }

    /// Keeps the old Services, and an old workload with all that it needs.
    pub(super) fn kept_objects(self) -> Option<TemporaryEdit> {
        let is_replaced = self.removed().any(Item::is_workload);
        let items = self.removed().filter(|it| match it.resource {
            Resource::SERVICES => true,
            // Two routes of one host clash, and a Job would run again.
            Resource::INGRESSES | Resource::JOBS => false,
            _ => is_replaced,
        });
        let mut temporary = self.keep(&items.collect::<Vec<_>>())?;
        temporary.step_edit.cost =
            Some(if is_replaced { texts::BOTH_RUN } else { texts::OTHER_CALLERS });
        Some(temporary)
    }

    /// Keeps for good the addresses that are removed, and the objects that are still referred to.
    pub(super) fn still_needed(self) -> Vec<StepEdit> {
        let items = self.removed().filter(|it| {
            it.resource == Resource::SERVICES || !references::to(self.new, &it.value).is_empty()
        });
        let all = self.keep(&items.collect::<Vec<_>>()).into_iter().chain(self.kept_ports());
        all.map(|it| it.step_edit.costs(texts::STAYS)).collect()
    }

    /// Leaves each route of the workload at its old backends until the new ones are there.
    pub(super) fn held_routes(self) -> impl Iterator<Item = TemporaryEdit> {
        self.old.app.routes.iter().filter_map(move |old| {
            let mut services = self.old.targeting(Resource::SERVICES, self.from);
            services.find(|service| old.backends().any(|it| it.0 == service.key()))?;
            let mut routes = self.new.app.routes.iter();
            let new = routes.find(|it| it.key == old.key && it.kind() == old.kind())?;
            let edit = Edit::Set {
                place: new.place.clone(),
                path: Path::parse("spec"),
                value: self.old.written(old.place.as_ref()?).at("spec").clone(),
            };
            let step_edit = StepEdit::new(texts::hold_route(&new.label()), vec![edit]);
            old.backends()
                .ne(new.backends())
                .then(|| step_edit.until(texts::switch_route(&new.label())))
        })
    }

    /// Keeps `replicas` until an autoscaler has taken over. Helm reads no last applied manifest.
    pub(super) fn held_replicas(self) -> Option<TemporaryEdit> {
        let replicas = written(self.old, self.to)?.spec().at("replicas").as_int()?;
        let recipe = self.new.sources[self.to.place.as_ref()?.source].recipe.as_ref();
        self.new.targeting(Resource::HORIZONTALPODAUTOSCALERS, self.to).next()?;
        let applies = replicas > 1
            && self.to.spec().at("replicas").is_null()
            && recipe.is_none_or(|it| it.tool != Tool::Helm);
        let edits = vec![Edit::set(self.to, "spec.replicas", replicas)];
        let step_edit = StepEdit::new(texts::hold_replicas(replicas, &self.to.label()), edits);
        applies.then(|| step_edit.costs(texts::CLIENT_SIDE).until(texts::DROP_REPLICAS.into()))
    }
}
