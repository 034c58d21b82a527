//! Pruning and defaulting of custom resources by their structural schema.
//!
//! Models apiextensions-apiserver/pkg/apiserver/schema/{pruning,defaulting}. Invariant: pruning and
//! defaulting are idempotent.

use orrery_api::{Fields, Path, Resource, Step, Value, decode};

/// Fields that every object has, whatever its schema declares.
const META_FIELDS: [&str; 3] = ["apiVersion", "kind", "metadata"];
/// Maximum nesting depth to which lists and maps are traversed.
pub(super) const DEPTH_MAX: usize = 64;

/// Removes the fields that an object's schema does not declare, and returns their paths.
pub(super) fn prune(schema: &Value, object: &mut Value) -> Vec<Path> {
    let mut unknown = Vec::new();
    prune_value(schema, object, true, &mut Path::default(), &mut unknown);
    unknown
}

fn is_true(schema: &Value, key: &str) -> bool {
    schema.at(key).as_bool() == Some(true)
}

fn prune_value(
    schema: &Value,
    value: &mut Value,
    is_object: bool,
    path: &mut Path,
    unknown: &mut Vec<Path>,
) {
    if path.0.len() > DEPTH_MAX {
        return;
    }
    let is_object = is_object || is_true(schema, "x-kubernetes-embedded-resource");
    if let Value::List(items) = value {
        if items.is_empty() || schema.at("items").is_null() {
            return;
        }
        for (at, item) in value.make_list().iter_mut().enumerate() {
            path.0.push(Step::Index(at));
            prune_value(schema.at("items"), item, false, path, unknown);
            path.0.pop();
        }
        return;
    }
    if value.as_map().is_none_or(Fields::is_empty) {
        return;
    }
    let preserves_unknown = is_true(schema, "x-kubernetes-preserve-unknown-fields");
    let properties = schema.at("properties");
    let additional = schema.at("additionalProperties");
    value.make_map().retain(|key, field| {
        if is_object && META_FIELDS.contains(&key) {
            if key == "metadata" && !path.0.is_empty() {
                *field = metadata(field, path, unknown);
            }
            return true;
        }
        let schema = match properties.at(key) {
            Value::Null if additional.as_map().is_some() => additional,
            Value::Null if preserves_unknown || additional.as_bool() == Some(true) => return true,
            Value::Null => {
                unknown.push(path.key(key));
                return false;
            }
            schema => schema,
        };
        path.0.push(Step::Key(key.into()));
        prune_value(schema, field, false, path, unknown);
        path.0.pop();
        true
    });
}

/// Returns an embedded resource's metadata without the fields that ObjectMeta lacks. Models
/// schema/objectmeta Coerce.
fn metadata(value: &Value, path: &Path, unknown: &mut Vec<Path>) -> Value {
    let object = Value::map([("metadata", value.clone())]);
    // All kinds share ObjectMeta, so any kind's type will do for decoding.
    let decoded = decode::examine(Resource::CONFIGMAPS.ty(), &object);
    let below = |inner: Path| Path(path.0.iter().cloned().chain(inner.0).collect());
    unknown.extend(decoded.unknown.into_iter().map(below));
    let mut metadata = decoded.value.at("metadata").clone();
    if metadata.at("creationTimestamp").is_null() {
        metadata.make_map().remove("creationTimestamp");
    }
    metadata
}

/// Removes null fields that are not nullable. Runs after defaulting, which replaces those that have
/// a default. Models PruneNonNullableNullsWithoutDefaults.
pub(super) fn drop_nulls(schema: &Value, value: &mut Value) {
    drop_nulls_below(schema, value, 0);
}

fn drop_nulls_below(schema: &Value, value: &mut Value, depth: usize) {
    if depth > DEPTH_MAX || schema.is_null() {
        return;
    }
    match value {
        Value::List(items) if !items.is_empty() => {
            let item_schema = schema.at("items");
            value
                .make_list()
                .iter_mut()
                .for_each(|it| drop_nulls_below(item_schema, it, depth + 1));
        }
        Value::Map(fields) if !fields.is_empty() => {
            let properties = schema.at("properties");
            let additional = schema.at("additionalProperties");
            value.make_map().retain(|key, field| {
                let schema =
                    if properties.at(key).is_null() { additional } else { properties.at(key) };
                if field.is_null() {
                    return schema.as_map().is_none() || is_true(schema, "nullable");
                }
                drop_nulls_below(schema, field, depth + 1);
                true
            });
        }
        _ => {}
    }
}

/// Applies the schema's defaults to missing fields.
pub(super) fn default(schema: &Value, value: &mut Value) {
    default_below(schema, value, 0);
}

fn default_below(schema: &Value, value: &mut Value, depth: usize) {
    if depth > DEPTH_MAX {
        return;
    }
    if let Value::List(items) = value {
        let item_schema = schema.at("items");
        if !items.is_empty() && !item_schema.is_null() {
            value
                .make_list()
                .iter_mut()
                .for_each(|item| default_below(item_schema, item, depth + 1));
        }
        return;
    }
    if value.as_map().is_none() {
        return;
    }
    let fields = value.make_map();
    for (key, schema) in schema.at("properties").as_map().into_iter().flat_map(Fields::iter) {
        let default = schema.at("default");
        let is_nullable = is_true(schema, "nullable");
        // A null in a non-nullable field counts as missing, so its default applies.
        let missing = match fields.get(key) {
            None => true,
            Some(Value::Null) => !is_nullable,
            Some(_) => false,
        };
        if missing && !default.is_null() {
            fields.insert(key.clone(), default.clone());
        }
        if let Some(field) = fields.get_mut(key) {
            default_below(schema, field, depth + 1);
        }
    }
    let additional = schema.at("additionalProperties");
    if additional.as_map().is_some() {
        let properties = schema.at("properties");
        let rest = fields.iter_mut().filter(|(key, _)| properties.at(key).is_null());
        rest.for_each(|(_, field)| default_below(additional, field, depth + 1));
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_testkit::document;

    fn schema() -> Value {
        document(
            "type: object
properties:
  spec:
    type: object
    properties:
      image: {type: string, default: nginx}
      size: {type: integer, nullable: true, default: 3}
      ports: {type: array, items: {type: object, properties: {port: {type: integer}, name: {type: string, default: web}}}}
      labels: {type: object, additionalProperties: {type: string}}
      free: {type: object, x-kubernetes-preserve-unknown-fields: true, properties: {a: {type: object}}}
",
        )
    }

    #[test]
    fn prunes_unknown_fields() {
        let check = |text: &str, expected: &str, unknown: &[&str]| {
            let mut value = document(text);
            let found = prune(&schema(), &mut value);
            let found: Vec<String> = found.iter().map(Path::to_string).collect();
            assert_eq!(
                (value, found),
                (document(expected), unknown.iter().map(|u| (*u).into()).collect())
            );
        };
        check(
            "{kind: A, metadata: {name: b}, spec: {size: 1}}",
            "{kind: A, metadata: {name: b}, spec: {size: 1}}",
            &[],
        );
        check("{spec: {x: 1, size: 2}, y: 3}", "{spec: {size: 2}}", &["spec.x", "y"]);
        check(
            "{spec: {ports: [{port: 1}, {port: 2, x: 3}]}}",
            "{spec: {ports: [{port: 1}, {port: 2}]}}",
            &["spec.ports[1].x"],
        );
        check("{spec: {labels: {a: b}}}", "{spec: {labels: {a: b}}}", &[]);
        check(
            "{spec: {free: {b: {c: 1}, a: {d: 1}}}}",
            "{spec: {free: {b: {c: 1}, a: {}}}}",
            &["spec.free.a.d"],
        );
    }

    #[test]
    fn drops_non_nullable_nulls() {
        let mut value = document("{spec: {size: null, ports: [null], labels: {a: null}, x: null}}");
        drop_nulls(&schema(), &mut value);
        assert_eq!(value, document("{spec: {size: null, ports: [null], labels: {}, x: null}}"));
    }

    #[test]
    fn embedded_metadata_is_pruned_as_object_meta() {
        let schema = document(
            "{type: object, properties: {o: {type: object, x-kubernetes-embedded-resource: true, \
             x-kubernetes-preserve-unknown-fields: true}}}",
        );
        let mut value = document("{o: {metadata: {name: a, foo: 1}, spec: 3}}");
        let unknown = prune(&schema, &mut value);
        assert_eq!(unknown.iter().map(Path::to_string).collect::<Vec<_>>(), ["o.metadata.foo"]);
        assert_eq!(value, document("{o: {metadata: {name: a}, spec: 3}}"));
    }

    #[test]
    fn fills_in_defaults() {
        let check = |text: &str, expected: &str| {
            let mut value = document(text);
            default(&schema(), &mut value);
            assert_eq!(value, document(expected));
        };
        check("{}", "{}");
        check("{spec: {}}", "{spec: {image: nginx, size: 3}}");
        check("{spec: {image: null, size: null}}", "{spec: {image: nginx, size: null}}");
        check(
            "{spec: {image: a, size: 1, ports: [{port: 1}]}}",
            "{spec: {image: a, size: 1, ports: [{port: 1, name: web}]}}",
        );
    }
}
