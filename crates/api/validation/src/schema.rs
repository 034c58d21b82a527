//! Validation of the OpenAPI v3 schemas in CustomResourceDefinitions.
//!
//! Models apiextensions-apiserver/pkg/apis/apiextensions/validation/validation.go
//! ValidateCustomResourceDefinitionOpenAPISchema, and pkg/apiserver/schema/validation.go
//! ValidateStructural: every field has a type, and logical junctors such as `allOf` only add value
//! constraints.

use super::common::{one_of, one_of_if_set};
use super::customresourcedefinition::property_type;
use super::errors::Json;
use super::{Errors, Field, go, structural};
use orrery_api::Value;
use orrery_sim::VecSet;

/// Maximum nesting depth; deeper schemas are not validated.
pub(crate) const DEPTH_MAX: usize = 100;
/// Supported values of `type`.
const TYPES: [&str; 6] = ["array", "boolean", "integer", "number", "object", "string"];
/// JSON Schema keywords that CRDs do not support.
pub(crate) const UNSUPPORTED_KEYWORDS: [&str; 6] =
    ["id", "additionalItems", "patternProperties", "definitions", "dependencies", "$ref"];
/// Logical junctors that take a list of schemas.
pub(crate) const JUNCTORS: [&str; 3] = ["allOf", "oneOf", "anyOf"];

/// The TypeMeta and ObjectMeta fields of a resource.
const META_FIELDS: [&str; 3] = ["apiVersion", "kind", "metadata"];
/// Keywords forbidden at the root when the status subresource is enabled, since they would be lost
/// when the status is validated on its own.
const FORBIDDEN_AT_ROOT: [&str; 15] = [
    "additionalProperties",
    "allOf",
    "anyOf",
    "default",
    "enum",
    "maxProperties",
    "minProperties",
    "not",
    "nullable",
    "oneOf",
    "x-kubernetes-embedded-resource",
    "x-kubernetes-int-or-string",
    "x-kubernetes-list-map-keys",
    "x-kubernetes-list-type",
    "x-kubernetes-map-type",
];

/// Validates a version's `openAPIV3Schema`. `has_status` is whether the status subresource is
/// enabled.
pub(crate) fn check(root: &Field, has_status: bool, errors: &mut Errors) {
    if has_status {
        root_with_status(root, errors);
    }
    if root.at("nullable").is_true() {
        errors.forbidden(&root.at("nullable"), "nullable cannot be true at the root");
    }
    structural::check(root, errors);
    check_recursive(root, SchemaContext::default(), 0, errors);
}

fn root_with_status(root: &Field, errors: &mut Errors) {
    let kind = root.at("type");
    if !matches!(kind.text(), "" | "object") {
        let detail = "only \"object\" is allowed as the type at the root of the schema if the \
                      status subresource is enabled";
        errors.invalid(&kind, kind.text(), detail);
    } else if FORBIDDEN_AT_ROOT.iter().any(|name| !root.at(name).is_empty()) {
        let detail = "only [Description Type Format Title Maximum ExclusiveMaximum Minimum \
                      ExclusiveMinimum MaxLength MinLength Pattern MaxItems MinItems UniqueItems \
                      MultipleOf Required Items Properties ExternalDocs Example \
                      XPreserveUnknownFields XValidations] fields are allowed at the root of the \
                      schema if the status subresource is enabled";
        errors.invalid(root, Json(go::compact(&go::JSON_SCHEMA, root.value)), detail);
    }
}

/// State that a schema inherits from its ancestors.
#[derive(Clone, Copy, Default)]
struct SchemaContext<'a> {
    /// Whether the schema is under a resource's `apiVersion`, `kind` or `metadata`.
    in_meta: bool,
    /// The reason `default` is forbidden here, or `None` if it is allowed.
    no_default_reason: Option<&'a str>,
}

/// Recursively applies the checks that hold for every schema. Models
/// ValidateCustomResourceDefinitionOpenAPISchema.
fn check_recursive(schema: &Field, ctx: SchemaContext, depth: usize, errors: &mut Errors) {
    if depth > DEPTH_MAX || schema.value.as_map().is_none() {
        return;
    }
    keywords(schema, ctx, errors);
    let items = schema.at("items");
    let additional = schema.at("additionalProperties");
    if schema.at("uniqueItems").is_true() {
        let detail = "uniqueItems cannot be set to true since the runtime complexity becomes \
                      quadratic";
        errors.forbidden(&schema.at("uniqueItems"), detail);
    }
    if additional.is_set() && !additional.is_true() && !schema.at("properties").is_empty() {
        errors.forbidden(&additional, "additionalProperties and properties are mutual exclusive");
    }
    let inside = Some("inside additionalProperties applying to object metadata");
    let no_default_reason = if ctx.in_meta { inside } else { ctx.no_default_reason };
    check_recursive(&additional, SchemaContext { no_default_reason, ..ctx }, depth + 1, errors);
    for (name, property) in schema.at("properties").entries() {
        let is_meta = META_FIELDS.contains(&name.as_str())
            && (depth == 0 || schema.at("x-kubernetes-embedded-resource").is_true());
        let reason = format!("in top-level {name}");
        let no_default_reason =
            if is_meta && depth == 0 { Some(reason.as_str()) } else { ctx.no_default_reason };
        let ctx = SchemaContext { in_meta: ctx.in_meta || is_meta, no_default_reason };
        check_recursive(&property, ctx, depth + 1, errors);
    }
    check_recursive(&schema.at("not"), ctx, depth + 1, errors);
    for name in JUNCTORS {
        schema.at(name).items().for_each(|part| check_recursive(&part, ctx, depth + 1, errors));
    }
    check_recursive(&items, ctx, depth + 1, errors);
    extensions(schema, errors);
    schema
        .at("x-kubernetes-validations")
        .items()
        .for_each(|rule| self::rule(&rule, schema.value, errors));
}

/// Rejects unsupported JSON Schema keywords and values. Models specStandardValidatorV3 validate.
fn keywords(schema: &Field, ctx: SchemaContext, errors: &mut Errors) {
    let kind = schema.at("type");
    let default = schema.at("default");
    let items = schema.at("items");
    if !kind.is_empty() {
        one_of(&kind, &TYPES, errors);
    }
    if let (true, Some(reason)) = (default.is_set(), ctx.no_default_reason) {
        errors.forbidden(&default, &format!("must not be set {reason}"));
    }
    for name in UNSUPPORTED_KEYWORDS.iter().filter(|name| !schema.at(name).is_empty()) {
        errors.forbidden(&schema.at(name), &format!("{name} is not supported"));
    }
    if kind.text() == "null" {
        let detail = "type cannot be set to null, use nullable as an alternative";
        errors.forbidden(&kind, detail);
    }
    if !items.value.items().is_empty() {
        errors.forbidden(&items, "items must be a schema object and not an array");
    }
    let embedded = schema.at("x-kubernetes-embedded-resource");
    if ctx.in_meta && embedded.is_true() {
        errors.forbidden(&embedded, "must not be used inside of resource meta");
    }
}

/// Validates an `x-kubernetes-validations` rule. Its CEL expression is compiled by the code that
/// evaluates it, not here.
fn rule(rule: &Field, schema: &Value, errors: &mut Errors) {
    let expression = rule.at("rule");
    let message = rule.at("message");
    let has_line_breaks = |text: &str| text.trim().contains(['\n', '\r']);
    if expression.text().trim().is_empty() {
        errors.required(&expression, "rule is not specified");
    } else if !message.text().is_empty() && message.text().trim().is_empty() {
        errors.invalid(&message, message.text(), "must be non-empty if specified");
    } else if has_line_breaks(message.text()) {
        errors.invalid(&message, message.text(), "must not contain line breaks");
    } else if has_line_breaks(expression.text()) && message.is_empty() {
        errors.required(&message, "message must be specified if rule contains line breaks");
    }
    const REASONS: [&str; 4] =
        ["FieldValueDuplicate", "FieldValueForbidden", "FieldValueInvalid", "FieldValueRequired"];
    one_of_if_set(&rule.at("reason"), &REASONS, errors);
    let path = rule.at("fieldPath");
    // Paths in bracket notation are not resolved.
    if !path.text().is_empty()
        && !path.text().contains('[')
        && property_type(schema, path.text()).is_err()
    {
        errors.invalid(&path, path.text(), "must be a valid path");
    }
}

/// Validates the `x-kubernetes-*` extensions.
fn extensions(schema: &Field, errors: &mut Errors) {
    let preserve_unknown = schema.at("x-kubernetes-preserve-unknown-fields");
    if preserve_unknown.value.as_bool() == Some(false) {
        errors.invalid(&preserve_unknown, false, "must be true or undefined");
    }
    require_type(schema, "x-kubernetes-map-type", "object", errors);
    let map = schema.at("x-kubernetes-map-type");
    one_of_if_set(&map, &["atomic", "granular"], errors);
    require_type(schema, "x-kubernetes-list-type", "array", errors);
    let list = schema.at("x-kubernetes-list-type");
    if list.text() == "set" && schema.at("type").text() == "array" {
        set_items(&schema.at("items"), errors);
    }
    one_of_if_set(&list, &["atomic", "set", "map"], errors);
    let keys = schema.at("x-kubernetes-list-map-keys");
    let detail = "must be map if x-kubernetes-list-map-keys is non-empty";
    match list.text() {
        _ if keys.is_empty() => {}
        "map" => {}
        "" => errors.required(&list, detail),
        other => errors.invalid(&list, other, detail),
    }
    if list.text() == "map" {
        list_map(schema, &keys, errors);
    }
    let items = schema.at("items");
    if matches!(list.text(), "set" | "map") && items.at("nullable").is_true() {
        let detail = format!("cannot be nullable when x-kubernetes-list-type is {}", list.text());
        errors.forbidden(&items.at("nullable"), &detail);
    }
    if list.text() == "map" {
        list_map_keys(&items, &keys, errors);
    }
}

/// Requires a schema that sets the extension `name` to have the type `expected`.
fn require_type(schema: &Field, name: &str, expected: &str, errors: &mut Errors) {
    let kind = schema.at("type");
    let detail = format!("must be {expected} if {name} is specified");
    match kind.text() {
        _ if !schema.at(name).is_set() => {}
        "" => errors.required(&kind, &detail),
        text if text != expected => errors.invalid(&kind, text, detail),
        _ => {}
    }
}

/// Requires the array or object items of a `set` list to be atomic.
fn set_items(items: &Field, errors: &mut Errors) {
    let (name, is_atomic) = match items.at("type").text() {
        "array" => (
            "x-kubernetes-list-type",
            matches!(items.at("x-kubernetes-list-type").text(), "" | "atomic"),
        ),
        "object" => ("x-kubernetes-map-type", items.at("x-kubernetes-map-type").text() == "atomic"),
        _ => return,
    };
    if !is_atomic {
        // Upstream prints the list type even when the error is about the map type.
        let bad_value = items.value.at("x-kubernetes-list-type");
        let detail = "must be atomic as item of a list with x-kubernetes-list-type=set";
        errors.invalid(&items.at(name), bad_value, detail);
    }
}

/// Validates the keys and item schema of a `map` list.
fn list_map(schema: &Field, keys: &Field, errors: &mut Errors) {
    if keys.is_empty() {
        errors.required(keys, "must not be empty if x-kubernetes-list-type is map");
    }
    let items = schema.at("items");
    let kind = items.at("type");
    if !items.is_set() {
        return errors.required(&items, "must have a schema if x-kubernetes-list-type is map");
    }
    if kind.text() != "object" {
        let detail = "must be object if parent array's x-kubernetes-list-type is map";
        return errors.invalid(&kind, kind.text(), detail);
    }
    let properties = items.at("properties");
    let mut seen = VecSet::new();
    let mut has_unknown = false;
    let mut has_duplicate = false;
    for key in keys.value.items().iter().map(Value::text) {
        let property = properties.key(key);
        has_unknown |= !property.is_set();
        has_duplicate |= !seen.insert(key);
        if matches!(property.at("type").text(), "array" | "object") {
            let detail = "must be a scalar type if parent array's x-kubernetes-list-type is map";
            errors.invalid(&property.at("type"), kind.text(), detail);
        }
    }
    if has_unknown {
        errors.invalid(keys, keys, "entries must all be names of item properties");
    }
    if has_duplicate {
        errors.invalid(keys, keys, "must not contain duplicate entries");
    }
}

/// Requires each list map key to be non-nullable and either required or defaulted. Models
/// validateMapListKeysMapSet.
fn list_map_keys(items: &Field, keys: &Field, errors: &mut Errors) {
    let required: VecSet<&str> =
        items.value.at("required").items().iter().map(Value::text).collect();
    let properties = items.at("properties");
    for key in keys.value.items().iter().map(Value::text) {
        let property = properties.key(key);
        let default = property.at("default");
        let nullable = property.at("nullable");
        if property.is_set() && !required.contains(key) && !default.is_set() {
            let detail = "this property is in x-kubernetes-list-map-keys, so it must have a \
                          default or be a required property";
            errors.required(&default, detail);
        }
        if nullable.is_true() {
            let detail = "this property is in x-kubernetes-list-map-keys, so it cannot be nullable";
            errors.forbidden(&nullable, detail);
        }
    }
}
