//! Validation of admission policies and their bindings, except for compiling CEL expressions.
//! Models pkg/apis/admissionregistration/validation/validation.go.

use super::admissionregistration::{conditions, rule};
use super::common::{distinct, one_of, one_of_if_set};
use super::{Errors, Field, Rules, meta, selector};
use orrery_api::formats as text;
use orrery_sim::VecSet;

/// Validators for ValidatingAdmissionPolicies and MutatingAdmissionPolicies.
pub(super) const RULES: Rules =
    Rules { create: policy, update: update_policy, status: update_status };
/// Validators for the bindings of both kinds of policy.
pub(super) const BINDING_RULES: Rules =
    Rules { create: binding, update: update_binding, status: update_binding };

const AUDIT_ANNOTATIONS_MAX: usize = 20;
const VALUE_EXPRESSION_BYTES_MAX: usize = 5 * 1024;

/// Models validateValidatingAdmissionPolicySpec and validateMutatingAdmissionPolicySpec.
fn policy(policy: &Field, errors: &mut Errors) {
    let metadata = policy.at("metadata");
    meta::create(&metadata, false, text::name_is_subdomain, errors);
    let spec = policy.at("spec");
    one_of_if_set(&spec.at("failurePolicy"), &["Fail", "Ignore"], errors);
    if spec.at("paramKind").is_set() {
        param_kind(&spec.at("paramKind"), errors);
    }
    let constraints = spec.at("matchConstraints");
    let mutates = is_mutating(policy);
    match constraints.is_set() {
        true => {
            resources(&constraints, mutates, errors);
            let rules = constraints.at("resourceRules");
            if rules.is_empty() {
                errors.required(&rules, "");
            }
        }
        false => errors.required(&constraints, ""),
    }
    conditions(&spec.at("matchConditions"), errors);
    spec.at("variables").items().for_each(|variable| self::variable(&variable, errors));
    match mutates {
        true => mutations(&spec, errors),
        false => validations(&spec, metadata.value.at("name").text(), errors),
    }
}

fn update_policy(policy: &Field, old: &Field, errors: &mut Errors) {
    update_status(policy, old, errors);
    self::policy(policy, errors);
}

fn update_status(policy: &Field, old: &Field, errors: &mut Errors) {
    meta::update(&policy.at("metadata"), &old.at("metadata"), errors);
}

fn is_mutating(object: &Field) -> bool {
    object.at("kind").text().starts_with("Mutating")
}

/// Models validateParamKind.
fn param_kind(param_kind: &Field, errors: &mut Errors) {
    let version = param_kind.at("apiVersion");
    let kind = param_kind.at("kind");
    let text = version.text();
    match text.rsplit_once('/').unwrap_or(("", text)) {
        _ if text.is_empty() => errors.required(&version, ""),
        (group, _) if group.contains('/') => {
            errors.invalid(&version, text, format!("unexpected GroupVersion string: {text}"));
        }
        (group, api_version) => {
            let messages = text::dns1123_subdomain(group);
            if !group.is_empty() && !messages.is_empty() {
                errors.invalid(&version, group, messages.join(","));
            }
            let messages = text::dns1035_label(api_version);
            if api_version.is_empty() {
                errors.invalid(&version, text, "version must be specified");
            } else if !messages.is_empty() {
                errors.invalid(&version, api_version, messages.join(","));
            }
        }
    }
    kind_name(&kind, errors);
}

/// Requires a kind name that is a DNS-1035 label when lowercased.
pub(super) fn kind_name(kind: &Field, errors: &mut Errors) {
    let messages = text::dns1035_label(&kind.text().to_lowercase());
    if kind.is_empty() {
        errors.required(kind, "");
    } else if !messages.is_empty() {
        let messages = messages.join(",");
        let detail = format!("may have mixed case, but should otherwise match: {messages}");
        errors.invalid(kind, kind.text(), detail);
    }
}

/// Models validateMatchResources.
fn resources(resources: &Field, mutates: bool, errors: &mut Errors) {
    one_of_if_set(&resources.at("matchPolicy"), &["Equivalent", "Exact"], errors);
    selector::label_selector(&resources.at("namespaceSelector"), errors);
    selector::label_selector(&resources.at("objectSelector"), errors);
    for list in ["resourceRules", "excludeResourceRules"] {
        for rule in resources.at(list).items() {
            names(&rule.at("resourceNames"), errors);
            self::rule(&rule, errors);
        }
    }
    // Mutating policies cannot match DELETE, which has no object to mutate.
    let rules = resources.at("resourceRules");
    for rule in rules.items().filter(|_| mutates) {
        for operation in rule.value.at("operations").items() {
            let field = rules.called("operations", operation);
            one_of(&field, &["*", "CONNECT", "CREATE", "UPDATE"], errors);
        }
    }
}

fn names(names: &Field, errors: &mut Errors) {
    let mut seen = VecSet::new();
    for name in names.items() {
        errors.each(&name, text::name_is_path_segment(name.text(), false));
        distinct(&name, &mut seen, errors);
    }
}

/// Models validateVariable.
fn variable(variable: &Field, errors: &mut Errors) {
    let name = variable.at("name");
    let expression = variable.at("expression");
    let is_identifier = |text: &str| {
        let starts = text.starts_with(|c: char| c.is_ascii_alphabetic() || c == '_');
        starts && text.bytes().all(|b| b.is_ascii_alphanumeric() || b == b'_')
    };
    match name.text() {
        text if text.trim().is_empty() => errors.required(&name, "name is not specified"),
        text if !is_identifier(text) || crate::RESERVED_IN_CEL.contains(&text) => {
            errors.invalid(&name, text, "must be a valid CEL identifier");
        }
        _ => {}
    }
    if expression.text().trim().is_empty() {
        errors.required(&expression, "expression is not specified");
    }
}

/// Validates `validations` and `auditAnnotations`; `policy_name` prefixes the annotation keys.
fn validations(spec: &Field, policy_name: &str, errors: &mut Errors) {
    let validations = spec.at("validations");
    let annotations = spec.at("auditAnnotations");
    if validations.is_empty() && annotations.is_empty() {
        let detail = "validations or auditAnnotations must contain at least one item";
        errors.required(&validations, detail);
        errors.required(&annotations, detail);
    }
    validations.items().for_each(|validation| self::validation(&validation, errors));
    if annotations.len() > AUDIT_ANNOTATIONS_MAX {
        let detail = format!("must not have more than {AUDIT_ANNOTATIONS_MAX} auditAnnotations");
        errors.invalid(&annotations, &annotations, detail);
    }
    let mut seen = VecSet::new();
    for annotation in annotations.items() {
        let key = annotation.at("key");
        let value = annotation.at("valueExpression");
        let full_key = format!("{policy_name}/{}", key.text());
        match policy_name.is_empty() {
            true => errors.invalid(&key, key.text(), "requires metadata.name be non-empty"),
            false => errors.each_of(&key, &full_key, text::qualified_name(&full_key)),
        }
        match value.text().trim().len() {
            0 => errors.required(&value, "valueExpression is not specified"),
            1..=VALUE_EXPRESSION_BYTES_MAX => {}
            _ => {
                let detail =
                    format!("must not exceed {VALUE_EXPRESSION_BYTES_MAX} bytes in length");
                errors.required(&value, &detail);
            }
        }
        distinct(&key, &mut seen, errors);
    }
}

/// Models validateValidation.
fn validation(validation: &Field, errors: &mut Errors) {
    let expression = validation.at("expression");
    if expression.text().trim().is_empty() {
        errors.required(&expression, "expression is not specified");
    }
    for name in ["messageExpression", "message"] {
        let field = validation.at(name);
        let text = field.text().trim();
        if text.is_empty() && !field.text().is_empty() {
            errors.invalid(&field, field.text(), "must be non-empty if specified");
        } else if name == "message" && text.contains(['\n', '\r']) {
            errors.invalid(&field, field.text(), "must not contain line breaks");
        }
    }
    const REASONS: [&str; 3] = ["Forbidden", "Invalid", "RequestEntityTooLarge"];
    one_of_if_set(&validation.at("reason"), &REASONS, errors);
}

/// Validates `mutations` and `reinvocationPolicy`. Models validateMutation.
fn mutations(spec: &Field, errors: &mut Errors) {
    let mutations = spec.at("mutations");
    let reinvocation = spec.at("reinvocationPolicy");
    if mutations.is_empty() {
        errors.required(&mutations, "mutations must contain at least one item");
    }
    for mutation in mutations.items() {
        let kind = mutation.at("patchType");
        let (patch_field, other) = match kind.text() {
            "JSONPatch" => ("jsonPatch", "applyConfiguration"),
            "ApplyConfiguration" => ("applyConfiguration", "jsonPatch"),
            "" => {
                errors.required(&kind, "");
                continue;
            }
            _ => {
                one_of(&kind, &["ApplyConfiguration", "JSONPatch"], errors);
                continue;
            }
        };
        let patch = mutation.at(patch_field);
        if !patch.is_set() {
            let detail = format!("must be specified when patchType is {}", kind.text());
            errors.required(&patch, &detail);
        } else if patch.value.at("expression").text().trim().is_empty() {
            errors.required(&patch.at("expression"), "");
        }
        if mutation.at(other).is_set() {
            let detail = format!("must not be specified when patchType is {}", kind.text());
            errors.invalid(&mutation.at(other), &format!("{{{other}}}"), detail);
        }
    }
    match reinvocation.is_empty() {
        true => errors.required(&reinvocation, ""),
        false => one_of(&reinvocation, &["IfNeeded", "Never"], errors),
    }
}

/// Models validateValidatingAdmissionPolicyBindingSpec and its mutating counterpart.
fn binding(binding: &Field, errors: &mut Errors) {
    meta::create(&binding.at("metadata"), false, text::name_is_subdomain, errors);
    let spec = binding.at("spec");
    let mutates = is_mutating(binding);
    let policy = spec.at("policyName");
    match policy.is_empty() {
        true => errors.required(&policy, ""),
        false => errors.each(&policy, text::dns1123_subdomain(policy.text())),
    }
    if spec.at("paramRef").is_set() {
        param_ref(&spec.at("paramRef"), errors);
    }
    resources(&spec.at("matchResources"), mutates, errors);
    if !mutates {
        actions(&spec.at("validationActions"), errors);
    }
}

fn update_binding(binding: &Field, old: &Field, errors: &mut Errors) {
    meta::update(&binding.at("metadata"), &old.at("metadata"), errors);
    self::binding(binding, errors);
}

/// Models validateParamRef.
fn param_ref(param_ref: &Field, errors: &mut Errors) {
    let name = param_ref.at("name");
    let selector = param_ref.at("selector");
    errors.each(&name, text::name_is_path_segment(name.text(), false));
    match (name.is_empty(), selector.is_set()) {
        (true, false) => {
            errors.required(param_ref, "one of name or selector must be specified");
        }
        (false, true) => {
            for field in [&name, &selector] {
                errors.forbidden(field, "name and selector are mutually exclusive");
            }
        }
        _ => selector::label_selector(&selector, errors),
    }
    let not_found_action = param_ref.at("parameterNotFoundAction");
    match not_found_action.is_empty() {
        true => errors.required(&not_found_action, ""),
        false => one_of(&not_found_action, &["Deny", "Allow"], errors),
    }
}

/// Models validateValidationActions.
fn actions(actions: &Field, errors: &mut Errors) {
    let mut seen = VecSet::new();
    for action in actions.items() {
        one_of(&action, &["Audit", "Deny", "Warn"], errors);
        distinct(&action, &mut seen, errors);
    }
    if seen.contains("Deny") && seen.contains("Warn") {
        let detail = "must not contain both Deny and Warn (repeating the same validation failure \
                      information in the API response and headers serves no purpose)";
        errors.invalid(actions, actions, detail);
    }
    if actions.is_empty() {
        errors.required(actions, "at least one validation action is required");
    }
}
