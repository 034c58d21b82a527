//! Validation of PriorityClasses. Models pkg/apis/scheduling/validation/validation.go.

use super::common::{one_of, require_immutable};
use super::{Errors, Field, Rules, meta};
use orrery_api::formats as text;

pub(super) const RULES: Rules = Rules { create, update, status: update };

/// Names and values of the built-in system priority classes. Models pkg/apis/scheduling/types.go.
pub const SYSTEM: [(&str, i64); 2] =
    [("system-cluster-critical", 2_000_000_000), ("system-node-critical", 2_000_001_000)];

/// Highest user-definable priority.
const VALUE_MAX: i64 = 1_000_000_000;

fn create(class: &Field, errors: &mut Errors) {
    let metadata = class.at("metadata");
    meta::create(&metadata, false, text::name_is_subdomain, errors);
    let name = metadata.at("name");
    let value = class.at("value");
    let number = value.int().unwrap_or(0);
    if name.text().starts_with("system-") {
        let known = SYSTEM.iter().find(|(known, _)| *known == name.text());
        let reason = match known {
            None => format!("{} is not a known system priority class", name.text()),
            Some((_, expected)) if *expected != number => {
                format!("value of {} PriorityClass must be {expected}", name.text())
            }
            Some(_) => String::new(),
        };
        if !reason.is_empty() {
            let detail = "priority class names with 'system-' prefix are reserved for system use \
                          only. error: ";
            errors.forbidden(&name, &[detail, &reason].concat());
        }
    } else if number > VALUE_MAX {
        let detail = format!("maximum allowed value of a user defined priority is {VALUE_MAX}");
        errors.forbidden(&value, &detail);
    }
    let policy = class.at("preemptionPolicy");
    match policy.is_empty() {
        true => errors.required(&policy, ""),
        false => one_of(&policy, &["PreemptLowerPriority", "Never"], errors),
    }
}

/// Models ValidatePriorityClassUpdate.
fn update(class: &Field, old: &Field, errors: &mut Errors) {
    meta::update(&class.at("metadata"), &old.at("metadata"), errors);
    let value = class.at("value");
    if value.value != old.value.at("value") {
        errors.forbidden(&value, "may not be changed in an update.");
    }
    require_immutable(class, old, &["preemptionPolicy"], errors);
}
