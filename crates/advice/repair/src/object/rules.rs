//! The findings of `orrery_rules`, at their lines. None keeps the text from being applied.

use orrery_api::Value;
use orrery_lang::{Message, in_each};
use orrery_manifest::Severity;
use orrery_rules::Context;

use super::Object;
use crate::{Finding, Server};

pub(super) fn check(objects: &[Object], server: &dyn Server) -> Vec<Finding> {
    let values: Vec<Value> = objects.iter().map(|it| it.value.clone()).collect();
    let profiles = &server.profiles();
    let context = Context { namespace: server.namespace(), profiles, live: server };
    let found = orrery_rules::check(&values, context);
    found.iter().filter_map(|it| at_line(it, &objects[it.object])).collect()
}

fn at_line(found: &orrery_rules::Finding, object: &Object) -> Option<Finding> {
    let severity = match found.severity {
        // One file is often a part of an application, so this matters only if there is a choice.
        orrery_rules::Severity::Assumed if found.fixes.is_empty() => return None,
        orrery_rules::Severity::Assumed | orrery_rules::Severity::Info => Severity::Hint,
        orrery_rules::Severity::Warning | orrery_rules::Severity::Error => Severity::Warning,
    };
    let fixes = found.fixes.iter().map(|it| object.fix(it.label.clone(), vec![it.edit()]));
    Some(Finding {
        span: object.span(&found.field),
        severity,
        sentence: in_each(|lang| found.sentences(lang, Message::brief)),
        original: String::new(),
        rule: Some(found.rule),
        fixes: fixes.collect(),
    })
}
