//! Structural schema validation for CustomResourceDefinitions: every field has a type, and logical
//! junctors such as `allOf` only constrain fields that are specified outside them. Models
//! apiextensions-apiserver/pkg/apiserver/schema/{validation,complete,convert}.go.

use super::schema::{DEPTH_MAX, JUNCTORS, UNSUPPORTED_KEYWORDS};
use super::{Errors, Field, regexp};
use orrery_api::{Fields, Str, Value};

const EMBEDDED: &str = "x-kubernetes-embedded-resource";
const PRESERVE_UNKNOWN: &str = "x-kubernetes-preserve-unknown-fields";
const INT_OR_STRING: &str = "x-kubernetes-int-or-string";

/// The position of a schema within its parent.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Level {
    Root,
    Item,
    Field,
}

/// Requires a version's schema to be structural. Models ValidateStructural.
pub(crate) fn check(root: &Field, errors: &mut Errors) {
    if !is_convertible(root.value, 0) {
        return;
    }
    let mut found = Errors::default();
    structural(root, Level::Root, 0, &mut found);
    completeness(root, root, 0, &mut found);
    errors.append_sorted(found);
}

/// Returns whether a schema uses only keywords that a structural schema can represent. If not, the
/// structural checks are skipped. Models NewStructural.
fn is_convertible(schema: &Value, depth: usize) -> bool {
    let Some(fields) = schema.as_map().filter(|_| depth <= DEPTH_MAX) else { return true };
    let is_unsupported = UNSUPPORTED_KEYWORDS.iter().any(|name| !schema.at(name).is_empty())
        || schema.at("type").text() == "null"
        || !schema.at("items").items().is_empty()
        || schema.at(PRESERVE_UNKNOWN).as_bool() == Some(false);
    !is_unsupported
        && fields.iter().all(|(name, part)| match name.as_str() {
            "properties" => {
                let mut all = part.as_map().into_iter().flat_map(Fields::iter);
                all.all(|(_, part)| is_convertible(part, depth + 1))
            }
            "allOf" | "oneOf" | "anyOf" => {
                part.items().iter().all(|part| is_convertible(part, depth + 1))
            }
            "items" | "additionalProperties" | "not" => is_convertible(part, depth + 1),
            _ => true,
        })
}

/// Models validateStructuralInvariants.
fn structural(schema: &Field, level: Level, depth: usize, errors: &mut Errors) {
    if depth > DEPTH_MAX || schema.value.as_map().is_none() {
        return;
    }
    let kind = schema.at("type");
    let items = schema.at("items");
    if kind.text() == "array" && !items.is_set() {
        errors.required(&items, "must be specified");
    }
    structural(&items, Level::Item, depth + 1, errors);
    let properties = schema.at("properties");
    let additional = schema.at("additionalProperties");
    for (_, property) in properties.entries() {
        structural(&property, Level::Field, depth + 1, errors);
    }
    let is_embedded = schema.at(EMBEDDED).is_true();
    if additional.is_set() && level == Level::Root {
        errors.forbidden(&additional, "must not be used at the root");
    }
    if additional.is_set() && is_embedded {
        errors.forbidden(&additional, &format!("must not be used if {EMBEDDED} is set"));
    }
    structural(&additional, Level::Field, depth + 1, errors);
    for other in [PRESERVE_UNKNOWN, EMBEDDED].map(|name| schema.at(name)) {
        if schema.at(INT_OR_STRING).is_true() && other.is_true() {
            errors.invalid(&other, true, format!("must be false if {INT_OR_STRING} is true"));
        }
    }
    value_validation(schema, true, depth, errors);
    require_type(schema, level, errors);
    if level == Level::Root || is_embedded {
        metadata(&properties, level == Level::Root, errors);
    }
    if is_embedded && !schema.at(PRESERVE_UNKNOWN).is_true() && properties.is_empty() {
        let detail = format!("must not be empty if {EMBEDDED} is true without {PRESERVE_UNKNOWN}");
        errors.required(&properties, &detail);
    }
}

/// Requires a `type`, unless the schema is int-or-string or preserves unknown fields.
fn require_type(schema: &Field, level: Level, errors: &mut Errors) {
    let kind = schema.at("type");
    let is_enabled = |name| schema.at(name).is_true();
    if is_enabled(EMBEDDED) && kind.text() != "object" {
        let detail = format!("must be object if {EMBEDDED} is true");
        match kind.text() {
            "" => errors.required(&kind, &detail),
            other => errors.invalid(&kind, other, detail),
        }
    } else if kind.is_empty() && !is_enabled(INT_OR_STRING) && !is_enabled(PRESERVE_UNKNOWN) {
        let detail = match level {
            Level::Root => "must not be empty at the root",
            Level::Item => "must not be empty for specified array items",
            Level::Field => "must not be empty for specified object fields",
        };
        errors.required(&kind, detail);
    }
    if level == Level::Root && !matches!(kind.text(), "" | "object") {
        errors.invalid(&kind, kind.text(), "must be object at the root");
    }
}

/// Validates the schemas of `kind`, `apiVersion` and `metadata`. At the root, `metadata` may
/// constrain only `name` and `generateName`. Models validateStructuralMetadataInvariants.
fn metadata(properties: &Field, is_root: bool, errors: &mut Errors) {
    for (name, expected) in [("kind", "string"), ("apiVersion", "string"), ("metadata", "object")] {
        let property = properties.key(name);
        let kind = property.at("type");
        if property.is_set() && kind.text() != expected {
            errors.invalid(&kind, kind.text(), format!("must be {expected}"));
        }
    }
    let metadata = properties.key("metadata");
    let is_name = |(name, _): (&Str, Field)| matches!(name.as_str(), "name" | "generateName");
    let is_extra_keyword = |(name, part): (&Str, Field)| {
        !matches!(name.as_str(), "type" | "properties" | "default") && !part.is_empty()
    };
    if is_root
        && (metadata.entries().any(is_extra_keyword)
            || !metadata.at("properties").entries().all(is_name))
    {
        let detail = "must not specify anything other than name and generateName, but metadata is \
                      implicitly specified";
        errors.forbidden(&metadata, detail);
    }
}

/// Validates a schema's logical junctors and `pattern`. `allow_int_or_string` permits an `anyOf` of
/// integer and string. Models validateValueValidation.
fn value_validation(schema: &Field, allow_int_or_string: bool, depth: usize, errors: &mut Errors) {
    for name in JUNCTORS {
        let parts = schema.at(name);
        if name == "anyOf" && allow_int_or_string && is_int_or_string(parts.value) {
            continue;
        }
        for (at, part) in parts.items().enumerate() {
            nested_value_validation(
                &part,
                allow_int_or_string && name == "allOf" && at == 0,
                depth + 1,
                errors,
            );
        }
    }
    nested_value_validation(&schema.at("not"), false, depth + 1, errors);
    let pattern = schema.at("pattern");
    if let Some(error) = regexp::syntax_error(pattern.text()) {
        let detail = format!("must be a valid regular expression, but isn't: {error}");
        errors.invalid(&pattern, pattern.text(), detail);
    }
}

fn is_int_or_string(parts: &Value) -> bool {
    let is = |part: &Value, kind: &str| *part == Value::map([("type", kind.into())]);
    matches!(parts.items(), [a, b] if is(a, "integer") && is(b, "string"))
}

/// Models validateNestedValueValidation.
fn nested_value_validation(
    schema: &Field,
    allow_int_or_string: bool,
    depth: usize,
    errors: &mut Errors,
) {
    if depth > DEPTH_MAX || schema.value.as_map().is_none() {
        return;
    }
    value_validation(schema, allow_int_or_string, depth, errors);
    nested_value_validation(&schema.at("items"), false, depth + 1, errors);
    let properties = schema.at("properties");
    properties
        .entries()
        .for_each(|(_, property)| nested_value_validation(&property, false, depth + 1, errors));
    const EMPTY: &str = "must be empty to be structural";
    const UNDEFINED: &str = "must be undefined to be structural";
    const FALSE: &str = "must be false to be structural";
    const FORBIDDEN: [(&str, &str); 13] = [
        ("type", EMPTY),
        ("additionalProperties", UNDEFINED),
        ("default", UNDEFINED),
        ("title", EMPTY),
        ("description", EMPTY),
        ("nullable", FALSE),
        (PRESERVE_UNKNOWN, FALSE),
        (EMBEDDED, FALSE),
        (INT_OR_STRING, FALSE),
        ("x-kubernetes-list-map-keys", EMPTY),
        ("x-kubernetes-list-type", UNDEFINED),
        ("x-kubernetes-map-type", UNDEFINED),
        ("x-kubernetes-validations", EMPTY),
    ];
    for (name, detail) in FORBIDDEN {
        if !schema.at(name).is_empty() {
            errors.forbidden(&schema.at(name), detail);
        }
    }
    if properties.key("metadata").is_set() {
        errors.forbidden(&properties.key("metadata"), "must not be specified in a nested context");
    }
}

/// Requires every field mentioned in the junctors of `value_validation` to be specified in `schema`
/// too. Models validateValueValidationCompleteness.
fn completeness(value_validation: &Field, schema: &Field, depth: usize, errors: &mut Errors) {
    if depth > DEPTH_MAX {
        return;
    }
    for name in JUNCTORS {
        let parts = value_validation.at(name);
        parts.items().for_each(|part| nested_completeness(&part, schema, depth + 1, errors));
    }
    nested_completeness(&value_validation.at("not"), schema, depth + 1, errors);
}

fn nested_completeness(
    value_validation: &Field,
    schema: &Field,
    depth: usize,
    errors: &mut Errors,
) {
    let mut check_pair = |part: &Field, specified: &Field| match specified.is_set() {
        true => nested_completeness(part, specified, depth + 1, errors),
        false => errors.required(specified, &format!("because it is defined in {part}")),
    };
    if depth > DEPTH_MAX || value_validation.value.as_map().is_none() {
        return;
    }
    if value_validation.at("items").is_set() {
        check_pair(&value_validation.at("items"), &schema.at("items"));
    }
    let properties = schema.at("properties");
    for (name, part) in value_validation.at("properties").entries() {
        check_pair(&part, &properties.key(name));
    }
    completeness(value_validation, schema, depth, errors);
}
