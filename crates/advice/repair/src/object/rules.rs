//! The findings of `orrery_rules`, at their lines. None keeps the text from being applied.

use orrery_api::Value;
use orrery_rules::Context;
use orrery_rules::Severity;

use super::Object;
use crate::{Finding, Server};

pub(super) fn check(objects: &[Object], server: &dyn Server) -> Vec<Finding> {
    let values: Vec<Value> = objects.iter().map(|it| it.value.clone()).collect();
    let profiles = &server.profiles();
    let context = Context { namespace: server.namespace(), profiles, live: server };
    let found = orrery_rules::check(&values, context);
    found.into_iter().filter_map(|it| at_line(it, objects)).collect()
}

fn at_line(found: orrery_rules::Finding, objects: &[Object]) -> Option<Finding> {
    // One file is often a part of an application, so this matters only if there is a choice.
    if found.is_assumed && found.fixes.is_empty() {
        return None;
    }
    // In the editor, an error means that the text cannot be applied.
    let severity = found.severity.min(Severity::Warning);
    let object = &objects[found.at.object];
    let fixes = found.fixes.iter().map(|it| object.fix(it.label.clone(), vec![it.edit()]));
    let fixes = fixes.collect();
    let span = object.span(&found.at.field);
    Some(Finding { severity, ..found.placed(span.into(), fixes) })
}
