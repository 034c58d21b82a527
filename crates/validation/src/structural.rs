//! Structural schema validation for CustomResourceDefinitions: every field has a type, and logical
//! junctors such as `allOf` only constrain fields that are specified outside them. Models
//! apiextensions-apiserver/pkg/apiserver/schema/{validation,complete,convert}.go.

use super::schema::{COMBINED, DEPTH_MAX, UNKNOWN};
use super::{Errors, Field, pattern};
use orrery_api::{Fields, Str, Value};

const EMBEDDED: &str = "x-kubernetes-embedded-resource";
const OPEN: &str = "x-kubernetes-preserve-unknown-fields";
const INT_OR_STRING: &str = "x-kubernetes-int-or-string";

/// The position of a schema within its parent.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Level {
    Root,
    Item,
    Field,
}

/// Requires a version's schema to be structural. Models ValidateStructural.
pub fn check(root: &Field, errors: &mut Errors) {
    if !is_convertible(root.value, 0) {
        return;
    }
    let mut found = Errors::default();
    structural(root, Level::Root, 0, &mut found);
    complete(root, root, 0, &mut found);
    errors.append_sorted(found);
}

/// Returns whether a schema uses only keywords that a structural schema can represent. If not, the
/// structural checks are skipped. Models NewStructural.
fn is_convertible(schema: &Value, depth: usize) -> bool {
    let Some(fields) = schema.as_map().filter(|_| depth <= DEPTH_MAX) else { return true };
    let is_out = UNKNOWN.iter().any(|name| !schema.at(name).is_empty())
        || schema.at("type").text() == "null"
        || !schema.at("items").items().is_empty()
        || schema.at(OPEN).as_bool() == Some(false);
    !is_out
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
    let (kind, items) = (schema.at("type"), schema.at("items"));
    if kind.text() == "array" && !items.is_set() {
        errors.required(&items, "must be specified");
    }
    structural(&items, Level::Item, depth + 1, errors);
    let (properties, more) = (schema.at("properties"), schema.at("additionalProperties"));
    for (_, property) in properties.entries() {
        structural(&property, Level::Field, depth + 1, errors);
    }
    let is_embedded = schema.at(EMBEDDED).is_true();
    if more.is_set() && level == Level::Root {
        errors.forbidden(&more, "must not be used at the root");
    }
    if more.is_set() && is_embedded {
        errors.forbidden(&more, &format!("must not be used if {EMBEDDED} is set"));
    }
    structural(&more, Level::Field, depth + 1, errors);
    for other in [OPEN, EMBEDDED].map(|name| schema.at(name)) {
        if schema.at(INT_OR_STRING).is_true() && other.is_true() {
            errors.invalid(&other, true, format!("must be false if {INT_OR_STRING} is true"));
        }
    }
    narrowing(schema, true, depth, errors);
    typed(schema, level, errors);
    if level == Level::Root || is_embedded {
        metadata(&properties, level == Level::Root, errors);
    }
    if is_embedded && !schema.at(OPEN).is_true() && properties.is_empty() {
        let detail = format!("must not be empty if {EMBEDDED} is true without {OPEN}");
        errors.required(&properties, &detail);
    }
}

/// Requires a `type`, unless the schema is int-or-string or preserves unknown fields.
fn typed(schema: &Field, level: Level, errors: &mut Errors) {
    let (kind, is_on) = (schema.at("type"), |name| schema.at(name).is_true());
    if is_on(EMBEDDED) && kind.text() != "object" {
        let detail = format!("must be object if {EMBEDDED} is true");
        match kind.text() {
            "" => errors.required(&kind, &detail),
            other => errors.invalid(&kind, other, detail),
        }
    } else if kind.is_empty() && !is_on(INT_OR_STRING) && !is_on(OPEN) {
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
    for (name, wanted) in [("kind", "string"), ("apiVersion", "string"), ("metadata", "object")] {
        let property = properties.key(name);
        let kind = property.at("type");
        if property.is_set() && kind.text() != wanted {
            errors.invalid(&kind, kind.text(), format!("must be {wanted}"));
        }
    }
    let metadata = properties.key("metadata");
    let is_name = |(name, _): (&Str, Field)| matches!(name.as_str(), "name" | "generateName");
    let is_more = |(name, part): (&Str, Field)| {
        !matches!(name.as_str(), "type" | "properties" | "default") && !part.is_empty()
    };
    if is_root
        && (metadata.entries().any(is_more) || !metadata.at("properties").entries().all(is_name))
    {
        let detail = "must not specify anything other than name and generateName, but metadata is \
                      implicitly specified";
        errors.forbidden(&metadata, detail);
    }
}

/// Validates a schema's logical junctors and `pattern`. `allow_int_or_string` permits an `anyOf` of
/// integer and string. Models validateValueValidation.
fn narrowing(schema: &Field, may_be_either: bool, depth: usize, errors: &mut Errors) {
    for name in COMBINED {
        let parts = schema.at(name);
        if name == "anyOf" && may_be_either && is_int_or_string(parts.value) {
            continue;
        }
        for (at, part) in parts.items().enumerate() {
            nested(&part, may_be_either && name == "allOf" && at == 0, depth + 1, errors);
        }
    }
    nested(&schema.at("not"), false, depth + 1, errors);
    let pattern = schema.at("pattern");
    if let Some(why) = pattern::problem(pattern.text()) {
        let detail = format!("must be a valid regular expression, but isn't: {why}");
        errors.invalid(&pattern, pattern.text(), detail);
    }
}

fn is_int_or_string(parts: &Value) -> bool {
    let is = |part: &Value, kind: &str| *part == Value::map([("type", kind.into())]);
    matches!(parts.items(), [a, b] if is(a, "integer") && is(b, "string"))
}

/// Models validateNestedValueValidation.
fn nested(schema: &Field, may_be_either: bool, depth: usize, errors: &mut Errors) {
    if depth > DEPTH_MAX || schema.value.as_map().is_none() {
        return;
    }
    narrowing(schema, may_be_either, depth, errors);
    nested(&schema.at("items"), false, depth + 1, errors);
    let properties = schema.at("properties");
    properties.entries().for_each(|(_, property)| nested(&property, false, depth + 1, errors));
    const EMPTY: &str = "must be empty to be structural";
    const UNDEFINED: &str = "must be undefined to be structural";
    const FALSE: &str = "must be false to be structural";
    const REFUSED: [(&str, &str); 13] = [
        ("type", EMPTY),
        ("additionalProperties", UNDEFINED),
        ("default", UNDEFINED),
        ("title", EMPTY),
        ("description", EMPTY),
        ("nullable", FALSE),
        (OPEN, FALSE),
        (EMBEDDED, FALSE),
        (INT_OR_STRING, FALSE),
        ("x-kubernetes-list-map-keys", EMPTY),
        ("x-kubernetes-list-type", UNDEFINED),
        ("x-kubernetes-map-type", UNDEFINED),
        ("x-kubernetes-validations", EMPTY),
    ];
    for (name, detail) in REFUSED {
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
fn complete(narrowing: &Field, schema: &Field, depth: usize, errors: &mut Errors) {
    if depth > DEPTH_MAX {
        return;
    }
    for name in COMBINED {
        let parts = narrowing.at(name);
        parts.items().for_each(|part| fields(&part, schema, depth + 1, errors));
    }
    fields(&narrowing.at("not"), schema, depth + 1, errors);
}

fn fields(narrowing: &Field, schema: &Field, depth: usize, errors: &mut Errors) {
    let mut both = |part: &Field, whole: &Field| match whole.is_set() {
        true => fields(part, whole, depth + 1, errors),
        false => errors.required(whole, &format!("because it is defined in {part}")),
    };
    if depth > DEPTH_MAX || narrowing.value.as_map().is_none() {
        return;
    }
    if narrowing.at("items").is_set() {
        both(&narrowing.at("items"), &schema.at("items"));
    }
    let properties = schema.at("properties");
    for (name, part) in narrowing.at("properties").entries() {
        both(&part, &properties.key(name));
    }
    complete(narrowing, schema, depth, errors);
}
