//! Patches and fragments, which are not wrong, but need the manifest that they belong to.

use orrery_api::{Path, Status};
use orrery_finding_texts::repair as say;
use orrery_manifest::Issue;

use super::{Object, below, name_of, selector};
use crate::Finding;
use crate::TextFinding;

/// The directives of a strategic merge patch.
const DIRECTIVES: [&str; 4] =
    ["$patch", "$retainKeys", "$setElementOrder", "$deleteFromPrimitiveList"];

/// Returns the finding for an object whose unknown fields include a directive.
pub(super) fn check_directives(object: &Object, unknown: &[Path]) -> Option<Finding> {
    let is_directive =
        |path: &&Path| DIRECTIVES.contains(&name_of(path).split('/').next().unwrap_or_default());
    let path = unknown.iter().find(is_directive)?;
    let finding = Finding::error(object.key_span(path), say::patch_directive(name_of(path)));
    Some(finding.quoting(&Issue::UnknownField(path.clone())))
}

/// Returns the finding for a workload that says too little of its pods to be a whole manifest.
pub(super) fn check_refusal(object: &Object, status: &Status) -> Option<Finding> {
    let template = selector::pod_template(object).filter(|_| !status.causes.is_empty())?;
    let containers = object.at(&below(&template, "spec.containers")).items();
    let is_anonymous = object.at(&below(&template, "metadata.labels")).is_empty()
        && object.get("spec.selector").is_empty()
        && status.causes.iter().any(selector::is_about_selector);
    let lack = if containers.is_empty() {
        "containers"
    } else if is_anonymous && containers.iter().any(|it| it.at("image").is_null()) {
        "image"
    } else {
        return None;
    };
    let span = object.key_span(&below(&template, "spec.containers"));
    Some(Finding::error(span, say::incomplete(object.kind(), lack)).quoting(status))
}
