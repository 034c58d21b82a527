//! Validation of StorageClasses and VolumeAttributesClasses. Models
//! pkg/apis/storage/validation/validation.go.

use super::common::{distinct, one_of, require_immutable};
use super::{Errors, Field, Rules, meta, semantically_equal};
use orrery_api::formats as text;
use orrery_sim::{VecMap, VecSet};

/// Validators for StorageClasses.
pub(super) const RULES: Rules = Rules { create, update, status: update };
/// Validators for VolumeAttributesClasses.
pub(super) const ATTRIBUTES_RULES: Rules =
    Rules { create: attributes, update: update_attributes, status: update_attributes };

/// Maximum number of parameters and, below, their maximum total size.
const PARAMETERS_MAX: usize = 512;
const PARAMETERS_BYTES_MAX: usize = 256 * 1024;

/// Models ValidateStorageClass.
fn create(class: &Field, errors: &mut Errors) {
    meta::create(&class.at("metadata"), false, text::name_is_subdomain, errors);
    driver(&class.at("provisioner"), errors);
    parameters(&class.at("parameters"), errors);
    let reclaim = class.at("reclaimPolicy");
    if !reclaim.is_empty() {
        one_of(&reclaim, &["Delete", "Retain"], errors);
    }
    let binding = class.at("volumeBindingMode");
    match binding.is_set() {
        true => one_of(&binding, &["Immediate", "WaitForFirstConsumer"], errors),
        false => errors.required(&binding, ""),
    }
    allowed_topologies(&class.at("allowedTopologies"), errors);
}

/// Models ValidateStorageClassUpdate.
fn update(class: &Field, old: &Field, errors: &mut Errors) {
    const IMMUTABLE_FIELDS: [&str; 4] =
        ["parameters", "provisioner", "reclaimPolicy", "volumeBindingMode"];
    meta::update(&class.at("metadata"), &old.at("metadata"), errors);
    create(class, errors);
    require_immutable(class, old, &IMMUTABLE_FIELDS, errors);
}

/// Models ValidateVolumeAttributesClass.
fn attributes(class: &Field, errors: &mut Errors) {
    meta::create(&class.at("metadata"), false, text::name_is_subdomain, errors);
    driver(&class.at("driverName"), errors);
    let parameters = class.at("parameters");
    self::parameters(&parameters, errors);
    if parameters.is_empty() {
        errors.required(&parameters, "must contain at least one key/value pair");
    }
}

/// Models ValidateVolumeAttributesClassUpdate.
fn update_attributes(class: &Field, old: &Field, errors: &mut Errors) {
    meta::update(&class.at("metadata"), &old.at("metadata"), errors);
    attributes(class, errors);
    for name in ["driverName", "parameters"] {
        let field = class.at(name);
        if !semantically_equal(field.value, old.value.at(name)) {
            errors.forbidden(&field, &format!("updates to {name} are forbidden."));
        }
    }
}

/// Validates a provisioner or driver name. Models validateProvisioner.
fn driver(name: &Field, errors: &mut Errors) {
    match name.is_empty() {
        true => errors.required(name, ""),
        false => {
            let lower = name.text().to_lowercase();
            errors.each_of(name, &lower, text::qualified_name(&lower));
        }
    }
}

/// Models validateParameters.
fn parameters(parameters: &Field, errors: &mut Errors) {
    if parameters.len() > PARAMETERS_MAX {
        return errors.too_long(parameters, PARAMETERS_MAX);
    }
    let mut bytes = 0;
    for (key, value) in parameters.entries() {
        if key.is_empty() {
            errors.invalid(parameters, "", "field can not be empty.");
        }
        bytes += key.len() + value.text().len();
    }
    if bytes > PARAMETERS_BYTES_MAX {
        errors.too_long(parameters, PARAMETERS_BYTES_MAX);
    }
}

/// Validates each term and rejects duplicates. Models validateAllowedTopologies.
fn allowed_topologies(terms: &Field, errors: &mut Errors) {
    let mut seen = VecSet::new();
    for term in terms.items() {
        let labels = topology_term(&term, errors);
        // An empty term counts as a duplicate, since upstream's list of seen terms starts with
        // empty entries.
        if labels.is_empty() || !seen.insert(labels) {
            errors.duplicate(&term.at("matchLabelExpressions"), "", "");
        }
    }
}

/// Validates a term and returns its label keys with their values. Models
/// ValidateTopologySelectorTerm.
fn topology_term(term: &Field, errors: &mut Errors) -> VecMap<String, VecSet<String>> {
    let mut labels = VecMap::new();
    for requirement in term.at("matchLabelExpressions").items() {
        let key = requirement.at("key");
        let values = requirement.at("values");
        if values.is_empty() {
            errors.required(&values, "");
        }
        let mut allowed = VecSet::new();
        for value in values.items() {
            distinct(&value, &mut allowed, errors);
        }
        errors.each(&key, text::qualified_name(key.text()));
        if labels.insert(key.text().to_owned(), allowed).is_some() {
            errors.duplicate(&key, key.text(), "");
        }
    }
    labels
}
