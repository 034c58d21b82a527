//! The rules' findings about live objects, so that Details words a fault as the editor does.

use std::collections::BTreeSet;

use orrery_api::{Object, Resource, Value};
use orrery_app::Breakage;
use orrery_finding_texts::rules::did_you_mean;
use orrery_rules::{Finding, Fix, NoCluster, Severity};

use super::texts::Fault;
use super::{Context, Diagnosis, FileEdit, Remedy, shell, workload};

/// Maximum number of objects of one kind that a rule reads.
const OBJECTS_MAX: usize = 100;

/// Returns an object, followed by those of `kinds` in its namespace that no controller owns.
fn with_surroundings<'a>(
    ctx: Context<'a>,
    object: &'a Object,
    kinds: &[Resource],
) -> Vec<&'a Object> {
    let beside = kinds.iter().flat_map(|it| ctx.list(*it, object.namespace()).take(OBJECTS_MAX));
    let others = beside.filter(|it| it.uid() != object.uid() && it.meta().controller().is_none());
    [object].into_iter().chain(others).collect()
}

/// Returns the findings of the first object.
fn check(ctx: Context<'_>, objects: &[&Object]) -> Vec<Finding> {
    let values: Vec<Value> = objects.iter().map(|it| it.to_value()).collect();
    let profiles = ctx.cluster.profiles();
    let namespace = objects[0].namespace();
    orrery_rules::check_first(
        &values,
        orrery_rules::Context { namespace, profiles, live: &NoCluster },
    )
}

/// Diagnoses an autoscaler that cannot find, scale or measure its workload.
pub(crate) fn autoscaler(ctx: Context<'_>, object: &Object) -> Option<Diagnosis> {
    let kinds = [&workload::KINDS[..], &[object.resource(), Resource::LIMITRANGES]].concat();
    let mut objects = with_surroundings(ctx, object, &kinds);
    // Among too many workloads, its own would otherwise seem to be missing.
    let name = object.part("spec").at("scaleTargetRef").at("name").text().to_owned();
    for target in workload::KINDS.iter().filter_map(|it| ctx.get(*it, object.namespace(), &name)) {
        if objects.iter().all(|it| it.uid() != target.uid()) {
            objects.push(target);
        }
    }
    let finding = check(ctx, &objects).into_iter().find(|it| it.severity > Severity::Info)?;
    let faulty = objects[finding.at.object];
    let fix = finding.detail.unwrap_or_else(|| ["", ""].into());
    let state = super::State::NotReady;
    let mut found = ctx.diagnosis(Fault { state, cause: finding.headline, fix });
    found.remedies.extend(finding.fixes.into_iter().map(|it| remedy(ctx, faulty, it)));
    Some(found)
}

/// Returns the remedy that makes a rule's fix in the cluster and in the user's files.
pub(crate) fn remedy(ctx: Context<'_>, object: &Object, fix: Fix) -> (String, Remedy) {
    let Fix { label, field, value } = fix;
    let line = shell::patch_fields(object, "add", vec![(field.to_string(), value.clone())]);
    (
        label.plain(ctx.lang).replace('`', ""),
        FileEdit::set(object, field.to_string(), &value).remedy(line),
    )
}

/// Adds what a rule takes to be meant to the diagnosis of an object that lacks the same thing.
/// The rule compares the object with those of `kinds` in its namespace.
pub(crate) fn explain(
    ctx: Context<'_>,
    object: &Object,
    kinds: &[Resource],
    found: Diagnosis,
) -> Diagnosis {
    let mut findings = check(ctx, &with_surroundings(ctx, object, kinds)).into_iter();
    // In a cluster, nothing is kept elsewhere.
    let is_same = |it: &Finding| match &found.lack {
        Some(Breakage::SelectsNothing) => it.rule == "selects-no-pod",
        Some(Breakage::MissingObject(id)) if id.resource == Resource::SERVICES => {
            it.rule == "broken-route"
                && it.headline == super::texts::no_backend(id.key.name()).cause
        }
        lack => lack.is_some() && it.lack == *lack,
    };
    let same = findings.find(|it| !it.is_assumed && is_same(it));
    match same.and_then(|it| it.detail) {
        Some(detail) => Diagnosis { fix: format!("{} {}", ctx.format(detail), found.fix), ..found },
        None => found,
    }
}

/// Returns the findings of objects and keys that the user's objects lack and nearly have.
pub(crate) fn near_misses(ctx: Context<'_>, live: &[&Object]) -> Vec<Finding> {
    let mut objects: Vec<Value> = live.iter().map(|it| it.to_value()).collect();
    let namespaces: BTreeSet<&str> = live.iter().map(|it| it.namespace()).collect();
    for kind in [Resource::CONFIGMAPS, Resource::SECRETS, Resource::SERVICEACCOUNTS] {
        let all = namespaces.iter().flat_map(|it| ctx.list(kind, it));
        objects.extend(all.take(OBJECTS_MAX).map(Object::to_value));
    }
    let profiles = ctx.cluster.profiles();
    let context = orrery_rules::Context { namespace: "default", profiles, live: &NoCluster };
    let mut findings = orrery_rules::check_references(&objects, context);
    // In a cluster, nothing is kept elsewhere.
    for found in findings.iter_mut().filter(|it| it.is_assumed) {
        found.detail = found.fixes.first().map(|it| did_you_mean(it.value.text()));
    }
    findings.retain(|it| it.lack.is_some() && it.detail.is_some());
    findings.dedup_by(|one, other| one.lack == other.lack);
    findings
}
