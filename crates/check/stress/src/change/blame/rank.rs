//! Ranks the differences of two versions by how well each explains a finding.

use crate::cause::Cause;
use crate::cause::changed_fields::{ChangedField, POD_FAULTS};
use crate::change::diff::{FieldDiff, ObjectDiff, id};
use crate::change::live_fields::last_applied;
use crate::change::references;
use crate::observer::About;
use crate::tested::TestedWorkload;
use orrery_api::Path;
use orrery_diagnosis::Topic;
use orrery_edit::value_at;
use orrery_load::input::{Input, Item};
use orrery_rules::references::{has_field, has_text};

/// What is known of a finding.
pub(super) struct Clues<'a> {
    pub cause: Cause,
    /// The workload in the old version.
    pub tested: &'a TestedWorkload,
    /// The workload in the new version.
    pub successor: Option<&'a Item>,
    /// The objects that run with it, in either version.
    pub members: Vec<&'a Item>,
    pub about: &'a About,
}

/// How well a difference fits. The earlier field decides.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Fit {
    is_refused_object: bool,
    is_refused_field: bool,
    is_in_evidence: bool,
    /// Whether it is no part of another workload, or of that one's Service.
    is_own: bool,
    pattern: usize,
    is_named: bool,
    has_line: bool,
}

/// An object, with one of its fields if both versions have it.
type Difference<'d, 'a> = (&'d ObjectDiff<'a>, Option<&'d FieldDiff<'a>>);

impl Clues<'_> {
    pub(super) fn best<'d, 'a>(
        &self,
        diff: &'d [ObjectDiff<'a>],
        [old, new]: [&Input; 2],
    ) -> Option<Difference<'d, 'a>> {
        let mut all = Vec::new();
        for object in diff.iter().filter(|it| self.concerns(it)) {
            let Some((from, to)) = object.old.zip(object.new) else {
                all.push((object, None));
                continue;
            };
            // The test's own annotations are in no file.
            let written = object.fields.iter().filter(|it| {
                value_at(old.written(from.place), &it.old_path.0)
                    != value_at(new.written(to.place), &it.new_path.0)
            });
            // A dump has defaults and live fields, which an apply leaves alone.
            let stated = last_applied(old.written(from.place));
            let written = written
                .filter(|it| !it.new.is_null() || !value_at(&stated, &it.old_path.0).is_null());
            all.extend(written.map(|it| (object, Some(it))));
        }
        let ranked = all.into_iter().rev().filter_map(|it| Some((self.fit(it, new)?, it)));
        ranked.max_by(|a, b| a.0.cmp(&b.0)).map(|it| it.1)
    }

    fn concerns(&self, object: &ObjectDiff<'_>) -> bool {
        let own = id(object.value());
        let [_, kind, namespace, name] = own;
        let is_for_namespace = matches!(kind, "NetworkPolicy" | "ResourceQuota" | "LimitRange");
        self.members.iter().any(|it| id(&it.value) == own)
            || namespace == self.tested.workload().namespace()
                && (is_for_namespace || self.mentions(name) || self.is_own_route(own))
    }

    fn is_own_route(&self, object: [&str; 4]) -> bool {
        let routes = self.tested.input.app.routes.iter().filter(|it| id(&it.value) == object);
        let mut backends = routes.flat_map(|it| it.backends());
        backends.any(|(key, _)| {
            self.members.iter().any(|it| it.kind() == "Service" && it.key() == *key)
        })
    }

    /// Returns whether the diagnosis is about something other than the workload by this name.
    fn mentions(&self, name: &str) -> bool {
        name != self.tested.workload().name() && self.about.names.iter().any(|it| it == name)
    }

    fn fit(&self, (object, field): Difference<'_, '_>, new: &Input) -> Option<Fit> {
        let value = object.value();
        let [_, kind, _, name] = id(value);
        let changed = match field {
            Some(field) => ChangedField::at(kind, &field.new_path),
            None if object.old.is_none() => ChangedField::added(kind),
            None => ChangedField::removed(kind, !references::to(new, value).is_empty()),
        };
        let is_named = self.mentions(name);
        let refusal = self.about.refused.iter().find(|it| it[0] == kind && it[1] == name);
        let is_refused_object = refusal.is_some();
        let refused = refusal.map(|it| Path::parse(&it[2]).0).unwrap_or_default();
        let overlaps = |it: &FieldDiff<'_>| it.new_path.0.iter().zip(&refused).all(|(a, b)| a == b);
        let patterns = self.cause.definition().changed_fields;
        let pattern = patterns.iter().rev().rposition(|it| changed.matches(it));
        let pattern = pattern.filter(|_| !changed.is_metadata()).map_or(0, |it| it + 1);
        let workload = self.tested.workload();
        let item = self.tested.input.items.iter().find(|it| id(&it.value) == id(value));
        let is_of_other = |it: &Item| {
            it.has_pods() && it.id() != workload.id()
                || !it.targets.is_empty() && !it.targets(workload)
        };
        let fit = Fit {
            is_refused_object,
            is_refused_field: is_refused_object && field.is_some_and(overlaps),
            is_in_evidence: pattern > 0
                && field.is_some_and(|it| self.is_in_evidence(it, &changed)),
            is_own: !item.is_some_and(is_of_other),
            pattern,
            is_named,
            has_line: field.is_none_or(|it| !it.new.is_null()),
        };
        (pattern > 0 && (fit.is_own || is_named) || is_refused_object).then_some(fit)
    }

    /// Returns whether the cluster's report on a pod names a field's value, or is about its topic.
    fn is_in_evidence(&self, field: &FieldDiff<'_>, changed: &ChangedField<'_>) -> bool {
        let pattern = match self.about.topic {
            Topic::Room => Some("resources"),
            Topic::OutOfMemory => Some("memory"),
            Topic::NodeChoice => Some("nodeSelector|nodeName|nodeAffinity"),
            Topic::PodAntiAffinity => Some("affinity"),
            Topic::Security => Some("securityContext"),
            Topic::AttachedElsewhere | Topic::Retry | Topic::Other => None,
        };
        let is_missing_key =
            field.new.is_null() && changed.entry().is_some_and(|key| self.mentions(key));
        self.cause.definition().changed_fields == POD_FAULTS
            && (is_missing_key
                || has_text(field.new, &|text| self.mentions(text))
                || has_field(field.new, &|key, _| self.mentions(key))
                || pattern.is_some_and(|it| changed.matches(it)))
    }
}
