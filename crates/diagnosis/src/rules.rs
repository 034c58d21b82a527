//! The rules' findings about live objects, so that Details words a fault as the editor does.

use orrery_api::{Object, Resource, Value};
use orrery_rules::{NoCluster, Severity};

use super::{Context, Diagnosis};

/// Maximum number of objects of one kind that a rule reads.
const OBJECTS_MAX: usize = 100;

/// Adds what a rule takes to be meant to the diagnosis of an object, if it finds the same fault.
/// The rule compares the object with those of `kinds` in its namespace.
pub(crate) fn explain(
    ctx: Context<'_>,
    object: &Object,
    kinds: &[Resource],
    found: Diagnosis,
) -> Diagnosis {
    let beside = kinds.iter().flat_map(|it| ctx.list(*it, object.namespace()).take(OBJECTS_MAX));
    let others = beside.filter(|it| it.uid() != object.uid() && it.meta().controller().is_none());
    let objects: Vec<Value> = [object].into_iter().chain(others).map(Object::to_value).collect();
    let profiles = ctx.cluster.profiles();
    let context =
        orrery_rules::Context { namespace: object.namespace(), profiles, live: &NoCluster };
    let mut findings = orrery_rules::check_first(&objects, context).into_iter();
    // In a cluster, nothing is kept elsewhere.
    let same = findings.find(|it| {
        it.severity != Severity::Assumed && ctx.format(it.headline.clone()) == found.cause
    });
    match same.and_then(|it| it.detail) {
        Some(detail) => Diagnosis { fix: format!("{} {}", ctx.format(detail), found.fix), ..found },
        None => found,
    }
}
