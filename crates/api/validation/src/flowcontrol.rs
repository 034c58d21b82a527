//! API Priority and Fairness: validation of FlowSchemas and PriorityLevelConfigurations. Models
//! pkg/apis/flowcontrol/validation/validation.go.

use super::common::{distinct, exclusive_wildcard, one_of, require_fields};
use super::errors::Json;
use super::{Errors, Field, Rules, go, meta, semantically_equal};
use orrery_api::Value;
use orrery_api::formats as text;
use orrery_sim::VecSet;

/// Validators for FlowSchemas.
pub(super) const SCHEMA_RULES: Rules =
    Rules { create: schema, update: update_schema, status: update_status };
/// Validators for PriorityLevelConfigurations.
pub(super) const LEVEL_RULES: Rules =
    Rules { create: level, update: update_level, status: update_status };

const PRECEDENCE_MAX: i64 = 10_000;
const QUEUES_MAX: i64 = 10_000_000;
/// Number of hash bits available for shuffle sharding a flow onto queues.
const HASH_BITS: u32 = 60;
const VERBS: [&str; 9] =
    ["create", "delete", "deletecollection", "get", "list", "patch", "proxy", "update", "watch"];
/// Subject kinds, each with the field that identifies a subject of that kind.
const SUBJECTS: [(&str, &str); 3] =
    [("ServiceAccount", "serviceAccount"), ("User", "user"), ("Group", "group")];

/// Models ValidateFlowSchema.
fn schema(schema: &Field, errors: &mut Errors) {
    let metadata = schema.at("metadata");
    meta::create(&metadata, false, text::name_is_subdomain, errors);
    let name = metadata.at("name");
    let spec = schema.at("spec");
    schema_spec(&spec, name.text(), errors);
    if mandatory_schema_spec(name.text())
        .is_some_and(|fixed| !semantically_equal(spec.value, &fixed))
    {
        let detail = format!("spec of '{}' must equal the fixed value", name.text());
        errors.invalid(&spec, Json(go::compact(&go::FLOW_SCHEMA, spec.value)), detail);
    }
    conditions(schema, errors);
}

fn update_schema(schema: &Field, old: &Field, errors: &mut Errors) {
    meta::update(&schema.at("metadata"), &old.at("metadata"), errors);
    self::schema(schema, errors);
}

/// Models ValidateFlowSchemaSpec.
fn schema_spec(spec: &Field, name: &str, errors: &mut Errors) {
    let precedence = spec.at("matchingPrecedence");
    match precedence.int().unwrap_or(0) {
        number @ ..=0 => errors.invalid(&precedence, number, "must be a positive value"),
        1 if name != "exempt" => {
            let detail = "only the schema named 'exempt' may have matchingPrecedence 1";
            errors.invalid(&precedence, 1, detail);
        }
        number if number > PRECEDENCE_MAX => {
            let detail = format!("must not be greater than {PRECEDENCE_MAX}");
            errors.invalid(&precedence, number, detail);
        }
        _ => {}
    }
    let method = spec.at("distinguisherMethod");
    const METHODS: [&str; 2] = ["ByNamespace", "ByUser"];
    if method.is_set() && !METHODS.contains(&method.at("type").text()) {
        let bad_value = Json(go::compact(&go::DISTINGUISHER, method.value));
        errors.not_supported(&method.at("type"), bad_value, &METHODS);
    }
    let level = spec.at("priorityLevelConfiguration");
    let level = level.at("name");
    match level.is_empty() {
        true => errors.required(&level, "must reference a priority level"),
        false => errors.each(&level, text::dns1123_subdomain(level.text())),
    }
    spec.at("rules").items().for_each(|rule| self::rule(&rule, errors));
}

/// Models ValidateFlowSchemaPolicyRulesWithSubjects.
fn rule(rule: &Field, errors: &mut Errors) {
    let subjects = rule.at("subjects");
    if subjects.is_empty() {
        errors.required(&subjects, "subjects must contain at least one value");
    }
    subjects.items().for_each(|subject| self::subject(&subject, errors));
    let resources = rule.at("resourceRules");
    let non_resources = rule.at("nonResourceRules");
    if resources.is_empty() && non_resources.is_empty() {
        let detail = "at least one of resourceRules and nonResourceRules has to be non-empty";
        errors.required(rule, detail);
    }
    resources.items().for_each(|rule| resource_rule(&rule, errors));
    non_resources.items().for_each(|rule| non_resource_rule(&rule, errors));
}

/// Models ValidateFlowSchemaSubject.
fn subject(subject: &Field, errors: &mut Errors) {
    let kind = subject.at("kind");
    let Some((_, subject_field)) = SUBJECTS.iter().find(|(name, _)| *name == kind.text()) else {
        return errors.not_supported(&kind, kind.text(), &["Group", "ServiceAccount", "User"]);
    };
    let identity = subject.at(subject_field);
    match identity.is_set() {
        false => {
            let detail =
                format!("{subject_field} is required when subject kind is '{}'", kind.text());
            errors.required(&identity, &detail);
        }
        true if *subject_field == "serviceAccount" => service_account(&identity, errors),
        true => require_fields(&identity, &["name"], errors),
    }
    for (kind, other) in SUBJECTS.iter().filter(|(_, other)| other != subject_field) {
        if subject.at(other).is_set() {
            let detail = format!("{other} is forbidden when subject kind is not '{kind}'");
            errors.forbidden(&subject.at(other), &detail);
        }
    }
}

/// Models ValidateServiceAccountSubject.
fn service_account(account: &Field, errors: &mut Errors) {
    let name = account.at("name");
    let namespace = account.at("namespace");
    match name.text() {
        "" => errors.required(&name, ""),
        "*" => {}
        text => errors.each(&name, text::dns1123_subdomain(text)),
    }
    match namespace.is_empty() {
        true => errors.required(&namespace, "must specify namespace for service account"),
        false => errors.each(&namespace, text::dns1123_label(namespace.text())),
    }
}

/// Models ValidateFlowSchemaResourcePolicyRule.
fn resource_rule(rule: &Field, errors: &mut Errors) {
    verbs(&rule.at("verbs"), errors);
    for (name, noun) in [("apiGroups", "api group"), ("resources", "resource")] {
        let list = rule.at(name);
        if list.is_empty() {
            errors.required(&list, &format!("resource rules must supply at least one {noun}"));
        }
        exclusive_wildcard(&list, &format!("{noun}s"), errors);
    }
    let namespaces = rule.at("namespaces");
    if namespaces.is_empty() && !rule.at("clusterScope").is_true() {
        let detail = "resource rules that are not cluster scoped must supply at least one \
                      namespace";
        errors.required(&namespaces, detail);
    }
    if exclusive_wildcard(&namespaces, "namespaces", errors) {
        return;
    }
    for namespace in namespaces.items() {
        for message in text::dns1123_label(namespace.text()) {
            let detail =
                format!("each member of this list must be '*' or a DNS-1123 label; {message}");
            errors.invalid(&namespace, namespace.text(), detail);
        }
    }
}

/// Models ValidateFlowSchemaNonResourcePolicyRule.
fn non_resource_rule(rule: &Field, errors: &mut Errors) {
    verbs(&rule.at("verbs"), errors);
    let paths = rule.at("nonResourceURLs");
    if paths.is_empty() {
        errors.required(&paths, "nonResourceURLs must contain at least one value");
    }
    if exclusive_wildcard(&paths, "non-resource URLs", errors) {
        return;
    }
    for path in paths.items() {
        if let Some(detail) = path_error(path.text()) {
            errors.invalid(&path, path.text(), detail);
        }
    }
}

/// Models ValidateNonResourceURLPath.
fn path_error(path: &str) -> Option<&'static str> {
    let wildcards = path.matches('*').count();
    match path {
        "" => Some("must not be empty"),
        _ if !path.starts_with('/') => Some("must start with slash"),
        _ if path.contains(' ') => Some("must not contain white-space"),
        _ if path.contains("//") => Some("must not contain double slash"),
        _ if wildcards > 1 || wildcards == 1 && !path.ends_with("/*") => {
            Some("wildcard can only do suffix matching")
        }
        _ => None,
    }
}

fn verbs(verbs: &Field, errors: &mut Errors) {
    if verbs.is_empty() {
        return errors.required(verbs, "verbs must contain at least one value");
    }
    let is_known = |verb: &Value| VERBS.contains(&verb.text());
    if !exclusive_wildcard(verbs, "verbs", errors) && !verbs.value.items().iter().all(is_known) {
        errors.not_supported(verbs, verbs, &VERBS);
    }
}

/// Models ValidatePriorityLevelConfiguration.
fn level(level: &Field, errors: &mut Errors) {
    let metadata = level.at("metadata");
    meta::create(&metadata, false, text::name_is_subdomain, errors);
    let name = metadata.at("name");
    let spec = level.at("spec");
    level_spec(&spec, name.text(), errors);
    let (is_unchanged, exception) = match name.text() {
        "exempt" => {
            let is_exempt = spec.at("type").text() == "Exempt" && !spec.at("limited").is_set();
            (is_exempt, " except the 'spec.exempt' field")
        }
        "catch-all" => (semantically_equal(spec.value, &catch_all_level_spec()), ""),
        _ => (true, ""),
    };
    if !is_unchanged {
        let detail = format!("spec of '{}'{exception} must equal the fixed value", name.text());
        errors.invalid(&spec, Json(go::compact(&go::PRIORITY_LEVEL, spec.value)), detail);
    }
    conditions(level, errors);
}

fn update_level(level: &Field, old: &Field, errors: &mut Errors) {
    meta::update(&level.at("metadata"), &old.at("metadata"), errors);
    self::level(level, errors);
}

/// Models ValidatePriorityLevelConfigurationSpec.
fn level_spec(spec: &Field, name: &str, errors: &mut Errors) {
    let kind = spec.at("type");
    let limited = spec.at("limited");
    let exempt = spec.at("exempt");
    if (name == "exempt") != (kind.text() == "Exempt") {
        let detail = "must be 'Exempt' if and only if `name` is 'exempt'";
        errors.invalid(&kind, kind.text(), detail);
    }
    match kind.text() {
        "Exempt" => {
            shares(&exempt, errors);
            if limited.is_set() {
                errors.forbidden(&limited, "must be nil if the type is not Limited");
            }
        }
        "Limited" => {
            if exempt.is_set() {
                errors.forbidden(&exempt, "must be nil if the type is Limited");
            }
            match limited.is_set() {
                true => self::limited(&limited, errors),
                false => errors.required(&limited, "must not be empty when type is Limited"),
            }
        }
        _ => one_of(&kind, &["Exempt", "Limited"], errors),
    }
}

/// Validates `nominalConcurrencyShares` and `lendablePercent`.
fn shares(level: &Field, errors: &mut Errors) {
    let shares = level.at("nominalConcurrencyShares");
    let lendable = level.at("lendablePercent");
    if let Some(number) = shares.int().filter(|number| *number < 0) {
        errors.invalid(&shares, number, "must be a non-negative integer");
    }
    for message in text::in_range(lendable.int().unwrap_or(0), 0, 100) {
        errors.invalid(&lendable, &lendable, message);
    }
}

/// Models ValidateLimitedPriorityLevelConfiguration and ValidateLimitResponse.
fn limited(limited: &Field, errors: &mut Errors) {
    shares(limited, errors);
    let borrowing_limit = limited.at("borrowingLimitPercent");
    if let Some(number) = borrowing_limit.int().filter(|number| *number < 0) {
        errors.invalid(&borrowing_limit, number, "if specified, must be a non-negative integer");
    }
    let response = limited.at("limitResponse");
    let kind = response.at("type");
    let queuing = response.at("queuing");
    match (kind.text(), queuing.is_set()) {
        ("Reject", true) => {
            let detail = "must be nil if limited.limitResponse.type is not Limited";
            errors.forbidden(&queuing, detail);
        }
        ("Queue", false) => {
            let detail = "must not be empty if limited.limitResponse.type is Limited";
            errors.required(&queuing, detail);
        }
        ("Queue", true) => queues(&queuing, errors),
        _ => one_of(&kind, &["Queue", "Reject"], errors),
    }
}

/// Models ValidatePriorityLevelQueuingConfiguration.
fn queues(queuing: &Field, errors: &mut Errors) {
    const POSITIVE: &str = "must be positive";
    let limit = queuing.at("queueLengthLimit");
    let queues = queuing.at("queues");
    let hand_size_field = queuing.at("handSize");
    let number = |field: &Field| field.int().unwrap_or(0);
    if number(&limit) <= 0 {
        errors.invalid(&limit, number(&limit), POSITIVE);
    }
    let deck_size = number(&queues);
    let hand_size = number(&hand_size_field);
    if deck_size <= 0 {
        errors.invalid(&queues, deck_size, POSITIVE);
    } else if deck_size > QUEUES_MAX {
        errors.invalid(&queues, deck_size, format!("must not be greater than {QUEUES_MAX}"));
    }
    if hand_size <= 0 {
        errors.invalid(&hand_size_field, hand_size, POSITIVE);
    } else if hand_size > deck_size {
        errors.invalid(
            &hand_size_field,
            hand_size,
            format!("should not be greater than queues ({deck_size})"),
        );
    } else if count_deals(deck_size, hand_size).is_none_or(|deals| deals > 1 << HASH_BITS) {
        let detail = format!(
            "required entropy bits of deckSize {deck_size} and handSize {hand_size} should not be greater \
             than {HASH_BITS}"
        );
        errors.invalid(&hand_size_field, hand_size, detail);
    }
}

/// Returns the number of ways to deal `hand_size` of `deck_size` queues with repetition, or `None`
/// on overflow.
fn count_deals(deck_size: i64, hand_size: i64) -> Option<i64> {
    deck_size.checked_pow(u32::try_from(hand_size).ok()?)
}

/// Validates the status conditions of a FlowSchema or priority level.
fn conditions(object: &Field, errors: &mut Errors) {
    let mut seen = VecSet::new();
    let status = object.at("status");
    for condition in status.at("conditions").items() {
        let kind = condition.at("type");
        distinct(&kind, &mut seen, errors);
        if kind.is_empty() {
            errors.required(&kind, "must not be empty");
        }
    }
}

fn update_status(object: &Field, old: &Field, errors: &mut Errors) {
    meta::update(&object.at("metadata"), &old.at("metadata"), errors);
    conditions(object, errors);
}

/// Returns the fixed spec of the mandatory FlowSchema `name`, if there is one. These schemas ensure
/// that every request has a priority level. Models apiserver/pkg/apis/flowcontrol/bootstrap
/// MandatoryFlowSchemas.
fn mandatory_schema_spec(name: &str) -> Option<Value> {
    let (precedence, method, groups) = match name {
        "exempt" => (1, Value::Null, &["system:masters"][..]),
        "catch-all" => {
            let method = Value::map([("type", "ByUser".into())]);
            (PRECEDENCE_MAX, method, &["system:unauthenticated", "system:authenticated"][..])
        }
        _ => return None,
    };
    let all = || Value::from(vec!["*".into()]);
    let named = |name: &str| Value::map([("name", name.into())]);
    let group = |name: &&str| Value::map([("kind", "Group".into()), ("group", named(name))]);
    let resources = Value::map([
        ("verbs", all()),
        ("apiGroups", all()),
        ("resources", all()),
        ("clusterScope", Value::Bool(true)),
        ("namespaces", all()),
    ]);
    let paths = Value::map([("verbs", all()), ("nonResourceURLs", all())]);
    let rule = Value::map([
        ("subjects", groups.iter().map(group).collect::<Vec<_>>().into()),
        ("resourceRules", vec![resources].into()),
        ("nonResourceRules", vec![paths].into()),
    ]);
    Some(Value::map([
        ("priorityLevelConfiguration", named(name)),
        ("matchingPrecedence", Value::Int(precedence)),
        ("distinguisherMethod", method),
        ("rules", vec![rule].into()),
    ]))
}

/// Returns the fixed spec of the `catch-all` priority level, for requests that match no other
/// schema.
fn catch_all_level_spec() -> Value {
    let limited = Value::map([
        ("nominalConcurrencyShares", Value::Int(5)),
        ("lendablePercent", Value::Int(0)),
        ("limitResponse", Value::map([("type", "Reject".into())])),
    ]);
    Value::map([("type", "Limited".into()), ("limited", limited)])
}
