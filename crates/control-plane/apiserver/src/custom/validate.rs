//! OpenAPI schema validation of custom resources, with upstream's error messages.
//!
//! Models apiextensions-apiserver/pkg/apiserver/validation over kube-openapi's
//! pkg/validation/validate, and schema/listtype. Updates are ratcheted: an invalid value is
//! accepted if it is unchanged.

use super::formats;
use super::schema::DEPTH_MAX;
use orrery_api::{Cause, Fields, Value, quote};
use orrery_validation::{Errors, Field, Json, embedded};

/// Validates `object`, which replaces `old` on update. Metadata is validated separately.
pub(super) fn validate(schema: &Value, object: &Value, old: Option<&Value>) -> Vec<Cause> {
    if schema.is_null() {
        return Vec::new();
    }
    check(schema, &Field::root(object), old, 0).errors.into_causes()
}

/// Validates the embedded resources and list types in `object`, which replaces `old` on update.
/// List type errors are ignored if `old` already had any.
pub(super) fn validate_embedded_and_lists(
    schema: &Value,
    object: &Value,
    old: Option<&Value>,
) -> Vec<Cause> {
    let mut errors = Errors::default();
    check_embedded(schema, &Field::root(object), 0, &mut errors);
    if old.is_none_or(|old| validate_list_types(schema, old).is_empty()) {
        errors.append(validate_list_types(schema, object));
    }
    errors.into_causes()
}

/// Validates the type and object metadata of embedded resources. Models schema/objectmeta Validate.
fn check_embedded(schema: &Value, field: &Field, depth: usize, errors: &mut Errors) {
    if depth > DEPTH_MAX || schema.as_map().is_none() {
        return;
    }
    for item in field.items() {
        check_embedded(schema.at("items"), &item, depth + 1, errors);
    }
    let Some(fields) = field.value.as_map() else { return };
    if depth > 0 && is_true(schema, "x-kubernetes-embedded-resource") {
        embedded(field, errors);
    }
    let properties = schema.at("properties");
    let additional = schema.at("additionalProperties");
    for (name, _) in fields.iter() {
        match properties.at(name) {
            Value::Null => check_embedded(additional, &field.key(name), depth + 1, errors),
            below => check_embedded(below, &field.at(name), depth + 1, errors),
        }
    }
}

/// Validates a value below the root of an object, such as a default.
pub(super) fn validate_value(schema: &Value, part: &Value) -> Vec<Cause> {
    let mut found = check(schema, &Field::root(part), None, 1).errors;
    found.append(validate_list_types(schema, part));
    found.into_causes()
}

/// The errors from a check and the number of checks that passed. The count picks the best match
/// among alternative schemas.
#[derive(Default)]
struct ValidationResult {
    errors: Errors,
    matches: usize,
}

impl ValidationResult {
    fn merge(&mut self, other: Self) {
        self.errors.append(other.errors);
        self.matches += other.matches;
    }

    /// Merges the result of one of a schema's validators and counts it as a match.
    fn merge_match(&mut self, other: Self) {
        self.merge(other);
        self.matches += 1;
    }

    fn is_valid(&self) -> bool {
        self.errors.is_empty()
    }
}

/// Returns the JSON Schema type name of a value.
fn type_name(value: &Value) -> &'static str {
    match value {
        Value::Null => "null",
        Value::Bool(_) => "boolean",
        Value::Int(_) => "integer",
        Value::Float(_) => "number",
        Value::Str(_) => "string",
        Value::List(_) => "array",
        Value::Map(_) => "object",
    }
}

fn is_true(schema: &Value, key: &str) -> bool {
    schema.at(key).as_bool() == Some(true)
}

/// Validates a value, dropping the errors if it is unchanged. Models ratchetingValueValidator.
fn check(schema: &Value, field: &Field, old: Option<&Value>, depth: usize) -> ValidationResult {
    let found = check_all(schema, field, old, depth);
    match old {
        Some(old) if !found.is_valid() && old == field.value => {
            ValidationResult { matches: found.matches, ..ValidationResult::default() }
        }
        _ => found,
    }
}

/// Validates a value without ratcheting at this level. Models SchemaValidator Validate.
fn check_all(schema: &Value, field: &Field, old: Option<&Value>, depth: usize) -> ValidationResult {
    let mut found = ValidationResult::default();
    if depth > DEPTH_MAX || schema.as_map().is_none() {
        return found;
    }
    if field.value.is_null() {
        found.merge(check_type(schema, field));
        found.merge(check_enum(schema, field));
        return found;
    }
    if !schema.at("type").is_null() || is_true(schema, "x-kubernetes-int-or-string") {
        found.merge_match(check_type(schema, field));
    }
    found.merge_match(check_compound(schema, field, old, depth));
    match field.value {
        Value::Str(text) => check_string(schema, field, text, &mut found),
        Value::Int(_) | Value::Float(_) => found.merge_match(check_number(schema, field)),
        Value::List(_) => found.merge_match(check_items(schema, field, old, depth)),
        _ => {}
    }
    found.merge_match(check_enum(schema, field));
    if field.value.as_map().is_some() {
        found.merge_match(check_fields(schema, field, old, depth));
    }
    found.matches += 1;
    found
}

/// Models typeValidator Validate.
fn check_type(schema: &Value, field: &Field) -> ValidationResult {
    let is_int_or_string = is_true(schema, "x-kubernetes-int-or-string");
    let expected = if is_int_or_string { "integer,string" } else { schema.at("type").text() };
    let has =
        |name: &str| expected.is_empty() || expected.split(',').any(|allowed| allowed == name);
    let actual = type_name(field.value);
    let format = formats::supported_format(schema);
    let (is_valid, actual_format) = match field.value {
        Value::Null => (has("null") || is_true(schema, "nullable"), ""),
        // A number with no fractional part is an integer, however it is written.
        Value::Float(number) => {
            let is_integer = *number == number.trunc() && number.abs() < EXACT_INTEGER_LIMIT;
            (has("number") || is_integer && has("integer"), "float64")
        }
        Value::Int(_) => (has("integer") || has("number"), "int64"),
        // With a format set, strings and lists pass unless the type is numeric.
        Value::Str(_) | Value::List(_) => {
            let is_numeric = has("integer") || has("number");
            (has(actual) || !format.is_empty() && !is_numeric, "")
        }
        _ => (has(actual), ""),
    };
    if is_valid {
        return ValidationResult { matches: 1, ..ValidationResult::default() };
    }
    let reports_format = !matches!(field.value, Value::Null | Value::Str(_) | Value::List(_));
    let (expected, actual) = match format {
        "" => (expected, actual),
        format if reports_format => (format, actual_format),
        _ => (expected, actual),
    };
    let mut found = ValidationResult::default();
    let detail = format!("{field} in body must be of type {expected}: {}", quote(actual));
    found.errors.type_invalid(field, actual, &detail);
    found
}

/// 2^53. From here on, an `f64` no longer represents every integer exactly.
const EXACT_INTEGER_LIMIT: f64 = 9_007_199_254_740_992.0;

fn check_enum(schema: &Value, field: &Field) -> ValidationResult {
    let allowed = schema.at("enum").items();
    let mut found = ValidationResult::default();
    if !allowed.is_empty() && !allowed.contains(field.value) {
        let text = |value: &Value| match value {
            Value::Str(text) => text.to_string(),
            other => other.to_json(),
        };
        let texts: Vec<String> = allowed.iter().map(text).collect();
        let texts: Vec<&str> = texts.iter().map(String::as_str).collect();
        found.errors.not_supported(field, field, &texts);
    }
    found
}

/// Checks a string's length and pattern, reporting only the first error, and its format.
fn check_string(schema: &Value, field: &Field, text: &str, found: &mut ValidationResult) {
    let mut result = ValidationResult::default();
    let length = text.chars().count() as i64;
    let min = schema.at("minLength").as_int();
    let max = schema.at("maxLength").as_int();
    let pattern = schema.at("pattern").text();
    if let Some(max) = max.filter(|max| length > *max) {
        result.errors.too_long(field, usize::try_from(max).unwrap_or(0));
    } else if let Some(min) = min.filter(|min| length < *min) {
        let detail = format!("{field} in body should be at least {min} chars long");
        result.errors.invalid(field, text, detail);
    } else if let Some(detail) = pattern_error(pattern, text) {
        result.errors.invalid(field, text, format!("{field} in body {detail}"));
    }
    found.merge_match(result);
    let format = formats::supported_format(schema);
    if formats::is_string_format(format) {
        let mut result = ValidationResult::default();
        if !formats::is_valid(format, text) {
            let detail = format!("{field} in body must be of type {format}: {}", quote(text));
            result.errors.type_invalid(field, text, &detail);
        }
        found.merge_match(result);
    }
}

/// Returns why `text` fails `pattern`, which may match anywhere. A pattern that regex-lite cannot
/// parse matches everything, because CRD validation has rejected those that Go cannot parse.
fn pattern_error(pattern: &str, text: &str) -> Option<String> {
    if pattern.is_empty() {
        return None;
    }
    match regex_lite::RegexBuilder::new(pattern).size_limit(PATTERN_BYTES_MAX).build() {
        Ok(regex) => (!regex.is_match(text)).then(|| format!("should match '{pattern}'")),
        Err(error) => (error.to_string().contains("size limit"))
            .then(|| "cannot be checked: simulation limit exceeded: pattern too large".to_owned()),
    }
}

/// Maximum size of a compiled pattern.
const PATTERN_BYTES_MAX: usize = 256 * 1024;

fn number(value: &Value) -> Option<f64> {
    match value {
        Value::Int(number) => Some(*number as f64),
        Value::Float(number) => Some(*number),
        _ => None,
    }
}

/// Models numberValidator Validate.
fn check_number(schema: &Value, field: &Field) -> ValidationResult {
    let mut found = ValidationResult { matches: 1, ..ValidationResult::default() };
    let Some(actual) = number(field.value) else { return found };
    let kind = schema.at("type").text();
    let format = schema.at("format").text();
    let in_range = match format {
        "int32" => actual >= f64::from(i32::MIN) && actual <= f64::from(i32::MAX),
        "float" => actual.abs() <= f64::from(f32::MAX),
        _ => true,
    };
    if matches!((kind, format), ("integer", "int32") | ("number", "float")) && !in_range {
        let detail =
            format!("Checked value must be of type {kind} with format {format} in {field}");
        found.errors.invalid_without_path(Json("\"\"".into()), &detail);
    }
    let mut report = |limit: &str, relation: &str| {
        let bound = schema.at(limit).to_json();
        found.errors.invalid(field, field, format!("{field} in body should be {relation} {bound}"));
    };
    if let Some(factor) = number(schema.at("multipleOf")) {
        // For an integer value, the factor is truncated to an integer.
        let factor = if matches!(field.value, Value::Int(_)) { factor.trunc() } else { factor };
        if factor <= 0.0 {
            let reason =
                format!("factor MultipleOf declared for {field} must be positive: {factor}");
            found.errors.invalid(field, Json(factor.to_string()), reason);
        } else if (actual / factor).fract() != 0.0 {
            report("multipleOf", "a multiple of");
        }
    }
    let mut report = |limit: &str, relation: &str| {
        let bound = schema.at(limit).to_json();
        found.errors.invalid(field, field, format!("{field} in body should be {relation} {bound}"));
    };
    if let Some(min) = number(schema.at("minimum")) {
        match is_true(schema, "exclusiveMinimum") {
            true if actual <= min => report("minimum", "greater than"),
            false if actual < min => report("minimum", "greater than or equal to"),
            _ => {}
        }
    }
    if let Some(max) = number(schema.at("maximum")) {
        match is_true(schema, "exclusiveMaximum") {
            true if actual >= max => report("maximum", "less than"),
            false if actual > max => report("maximum", "less than or equal to"),
            _ => {}
        }
    }
    found
}

/// Models schemaSliceValidator Validate.
fn check_items(
    schema: &Value,
    field: &Field,
    old: Option<&Value>,
    depth: usize,
) -> ValidationResult {
    let mut found = ValidationResult { matches: 1, ..ValidationResult::default() };
    let item_schema = schema.at("items");
    for item in field.items() {
        let before = old.and_then(|old| old_item(schema, old, item.value));
        found.merge(check(item_schema, &item, before, depth + 1));
    }
    let count = field.len();
    if let Some(min) = schema.at("minItems").as_int().filter(|min| (count as i64) < *min) {
        let detail = format!("{field} in body should have at least {min} items");
        found.errors.invalid(field, count as i64, detail);
    }
    if let Some(max) = schema.at("maxItems").as_int().filter(|max| count as i64 > *max) {
        found.errors.too_many(field, count, usize::try_from(max).unwrap_or(0));
    }
    found
}

/// Returns the old list item that correlates with `item`. Only map lists correlate, by their keys.
pub(super) fn old_item<'a>(schema: &Value, old: &'a Value, item: &Value) -> Option<&'a Value> {
    let keys = schema.at("x-kubernetes-list-map-keys").items();
    if schema.at("x-kubernetes-list-type").text() != "map" || keys.is_empty() {
        return None;
    }
    let has_same_keys =
        |old: &&Value| keys.iter().all(|key| old.at(key.text()) == item.at(key.text()));
    old.items().iter().find(has_same_keys)
}

/// Checks an object's properties, then its required fields. Models objectValidator Validate.
fn check_fields(
    schema: &Value,
    field: &Field,
    old: Option<&Value>,
    depth: usize,
) -> ValidationResult {
    let mut found = ValidationResult::default();
    let Some(fields) = field.value.as_map() else { return found };
    let count = fields.len();
    if let Some(min) = schema.at("minProperties").as_int().filter(|n| (count as i64) < *n) {
        let detail = format!("{field} in body should have at least {min} properties");
        found.errors.invalid(field, count as i64, detail);
    }
    if let Some(max) = schema.at("maxProperties").as_int().filter(|n| count as i64 > *n) {
        found.errors.too_many(field, count, usize::try_from(max).unwrap_or(0));
    }
    let properties = schema.at("properties");
    let additional = schema.at("additionalProperties");
    for (name, _) in fields.iter() {
        let below = match properties.at(name) {
            Value::Null if additional.as_map().is_some() => additional,
            Value::Null => continue,
            below => below,
        };
        // `apiVersion` and `kind` are not ratcheted: the old object may be of another version.
        let is_type_meta = depth == 0 && matches!(name.as_str(), "apiVersion" | "kind");
        let before = old.and_then(Value::as_map).and_then(|old| old.get(name));
        found.merge(check(below, &field.at(name), before.filter(|_| !is_type_meta), depth + 1));
    }
    for name in schema.at("required").items() {
        if !fields.contains_key(name.text()) {
            found.errors.required(&field.at(name.text()), "");
        }
    }
    found
}

/// Checks `anyOf`, `oneOf`, `allOf` and `not`. If no alternative is valid, reports the errors of
/// the closest one. Models schemaPropsValidator Validate.
fn check_compound(
    schema: &Value,
    field: &Field,
    old: Option<&Value>,
    depth: usize,
) -> ValidationResult {
    let mut found = ValidationResult::default();
    let results = |name: &str| -> Vec<ValidationResult> {
        let all = schema.at(name).items().iter();
        all.map(|part| check_all(part, field, old, depth + 1)).collect()
    };
    let path = quote(&field.to_string());
    let empty = || Json("\"\"".into());
    let any = results("anyOf");
    if !any.is_empty() {
        if !any.iter().any(ValidationResult::is_valid) {
            let detail = format!("{path} must validate at least one schema (anyOf)");
            found.errors.invalid_without_path(empty(), &detail);
        }
        best(any).into_iter().for_each(|best| found.merge(best));
    }
    let one = results("oneOf");
    if !one.is_empty() {
        let valid = one.iter().filter(|result| result.is_valid()).count();
        let reason = match valid {
            0 => "Found none valid".to_owned(),
            valid => format!("Found {valid} valid alternatives"),
        };
        if valid != 1 {
            let detail = format!("{path} must validate one and only one schema (oneOf). {reason}");
            found.errors.invalid_without_path(empty(), &detail);
        }
        if valid < 2 {
            best(one).into_iter().for_each(|best| found.merge(best));
        }
    }
    let all = results("allOf");
    let count = all.len();
    let valid = all.iter().filter(|result| result.is_valid()).count();
    all.into_iter().for_each(|result| found.merge(result));
    if valid != count {
        let more = if valid == 0 { ". None validated" } else { "" };
        let detail = format!("{path} must validate all the schemas (allOf){more}");
        found.errors.invalid_without_path(empty(), &detail);
    }
    let not = schema.at("not");
    if !not.is_null() && check_all(not, field, old, depth + 1).is_valid() {
        let detail = format!("{path} must not validate the schema (not)");
        found.errors.invalid_without_path(empty(), &detail);
    }
    found.matches += 1;
    found
}

/// Returns the first valid result, or else the first with the most matches.
fn best(mut results: Vec<ValidationResult>) -> Option<ValidationResult> {
    if let Some(at) = results.iter().position(ValidationResult::is_valid) {
        return Some(results.swap_remove(at));
    }
    let max = results.iter().map(|result| result.matches).max()?;
    let at = results.iter().position(|result| result.matches == max)?;
    Some(results.swap_remove(at))
}

/// Checks that set and map lists have no duplicates. Models ValidateListSetsAndMaps.
fn validate_list_types(schema: &Value, object: &Value) -> Errors {
    let mut errors = Errors::default();
    check_lists(schema, &Field::root(object), 0, &mut errors);
    errors
}

fn check_lists(schema: &Value, field: &Field, depth: usize, errors: &mut Errors) {
    if depth > DEPTH_MAX || schema.as_map().is_none() {
        return;
    }
    if let Value::List(items) = field.value {
        check_unique(schema, field, items, errors);
        for item in field.items() {
            check_lists(schema.at("items"), &item, depth + 1, errors);
        }
        return;
    }
    let properties = schema.at("properties");
    let additional = schema.at("additionalProperties");
    for (name, _) in field.value.as_map().into_iter().flat_map(Fields::iter) {
        match properties.at(name) {
            Value::Null => check_lists(additional, &field.key(name), depth + 1, errors),
            below => check_lists(below, &field.at(name), depth + 1, errors),
        }
    }
}

/// Reports each duplicated item once.
fn check_unique(schema: &Value, field: &Field, items: &[Value], errors: &mut Errors) {
    let keys = schema.at("x-kubernetes-list-map-keys").items();
    let identity = |item: &Value| -> Value {
        let present = keys.iter().filter(|key| !item.at(key.text()).is_null());
        let key = |key: &Value| (key.text().into(), item.at(key.text()).clone());
        match schema.at("x-kubernetes-list-type").text() {
            "set" => item.clone(),
            _ => present.map(key).collect::<Fields>().into(),
        }
    };
    match schema.at("x-kubernetes-list-type").text() {
        "set" => {}
        "map" => {
            let invalid =
                field.items().find(|item| !item.value.is_null() && item.value.as_map().is_none());
            if let Some(invalid) = invalid {
                let detail = "must be an object for an array of list-type map";
                return errors.invalid(&invalid, &invalid, detail);
            }
        }
        _ => return,
    }
    let mut seen = orrery_sim::VecMap::new();
    for (at, item) in items.iter().enumerate() {
        let identity = identity(item);
        let times = seen.entry(identity.to_json()).or_insert(0);
        *times += 1;
        if *times == 2 {
            errors.duplicate(&field.index(at), &identity, "");
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_testkit::document;

    fn validate_all(schema: &Value, object: &Value) -> Vec<Cause> {
        let mut causes = validate(schema, object, None);
        causes.extend(validate_embedded_and_lists(schema, object, None));
        causes
    }

    #[track_caller]
    fn check(schema: &str, value: &str, expected: &[&str]) {
        let schema = format!("{{type: object, properties: {{spec: {schema}}}}}");
        let object = document(&format!("{{kind: A, spec: {value}}}"));
        let found: Vec<String> =
            validate_all(&document(&schema), &object).iter().map(Cause::to_string).collect();
        assert_eq!(found, expected, "{schema} {value}");
    }

    #[test]
    fn scalar_errors_match_upstream() {
        check(
            "{type: integer}",
            "many",
            &["spec: Invalid value: \"string\": spec in body must be of type integer: \"string\""],
        );
        check(
            "{type: integer}",
            "3.5",
            &["spec: Invalid value: \"number\": spec in body must be of type integer: \"number\""],
        );
        check("{type: number}", "3", &[]);
        check(
            "{type: string}",
            "null",
            &["spec: Invalid value: \"null\": spec in body must be of type string: \"null\""],
        );
        check("{type: string, nullable: true}", "null", &[]);
        check("{x-kubernetes-int-or-string: true}", "80", &[]);
        check(
            "{x-kubernetes-int-or-string: true}",
            "true",
            &["spec: Invalid value: \"boolean\": spec in body must be of type integer,string: \
             \"boolean\""],
        );
        check(
            "{type: integer, minimum: 1, maximum: 10}",
            "15",
            &["spec: Invalid value: 15: spec in body should be less than or equal to 10"],
        );
        check(
            "{type: integer, minimum: 1, exclusiveMinimum: true}",
            "1",
            &["spec: Invalid value: 1: spec in body should be greater than 1"],
        );
        check(
            "{type: integer, multipleOf: 2}",
            "3",
            &["spec: Invalid value: 3: spec in body should be a multiple of 2"],
        );
        check(
            "{type: string, enum: [a, b]}",
            "c",
            &["spec: Unsupported value: \"c\": supported values: \"a\", \"b\""],
        );
        check(
            "{type: string, pattern: '^a+$'}",
            "b",
            &["spec: Invalid value: \"b\": spec in body should match '^a+$'"],
        );
        check(
            "{type: string, maxLength: 2}",
            "abc",
            &["spec: Too long: may not be more than 2 bytes"],
        );
        check(
            "{type: string, minLength: 2}",
            "a",
            &["spec: Invalid value: \"a\": spec in body should be at least 2 chars long"],
        );
        check(
            "{type: string, format: date-time}",
            "noon",
            &["spec: Invalid value: \"noon\": spec in body must be of type date-time: \"noon\""],
        );
    }

    #[test]
    fn list_and_map_errors_match_upstream() {
        let spec = |fields: &str| format!("{{type: object, properties: {{{fields}}}}}");
        check(
            "{type: array, items: {type: string}, minItems: 1}",
            "[]",
            &["spec: Invalid value: 0: spec in body should have at least 1 items"],
        );
        check(
            "{type: array, items: {type: string}, maxItems: 1}",
            "[a, b]",
            &["spec: Too many: 2: must have at most 1 item"],
        );
        check(
            "{type: array, items: {type: string}, x-kubernetes-list-type: set}",
            "[a, b, a]",
            &["spec[2]: Duplicate value: \"a\""],
        );
        check(
            "{type: array, items: {type: object, properties: {n: {type: string}}}, \
             x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [n]}",
            "[{n: a}, {n: a}]",
            &["spec[1]: Duplicate value: {\"n\":\"a\"}"],
        );
        check(
            &format!("{{required: [image, size], {}", &spec("image: {type: string}")[1..]),
            "{image: 3}",
            &[
                "spec.image: Invalid value: \"integer\": spec.image in body must be of type \
                 string: \"integer\"",
                "spec.size: Required value",
            ],
        );
        check(
            "{type: object, additionalProperties: {type: string}}",
            "{a: 1}",
            &["spec.a: Invalid value: \"integer\": spec.a in body must be of type string: \
             \"integer\""],
        );
        check(
            &spec("l: {type: array, items: {type: object, properties: {p: {type: integer}}}}"),
            "{l: [{p: 1}, {p: x}]}",
            &["spec.l[1].p: Invalid value: \"string\": spec.l[1].p in body must be of type \
               integer: \"string\""],
        );
        check(
            "{type: object, oneOf: [{required: [a]}, {required: [b]}]}",
            "{}",
            &[
                "<nil>: Invalid value: \"\": \"spec\" must validate one and only one schema \
                 (oneOf). Found none valid",
                "spec.a: Required value",
            ],
        );
        check("{type: object, anyOf: [{required: [a]}, {required: [b]}]}", "{b: 1}", &[]);
        check(
            "{type: object, not: {required: [a]}}",
            "{a: 1}",
            &["<nil>: Invalid value: \"\": \"spec\" must not validate the schema (not)"],
        );
    }

    #[test]
    fn an_oversized_pattern_fails_instead_of_matching_everything() {
        assert_eq!(super::pattern_error("^a+$", "aa"), None);
        assert!(super::pattern_error("(a{999}){999}", "b").unwrap().contains("limit exceeded"));
    }
}
