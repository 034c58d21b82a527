//! Size bounds of the values that a schema allows, for CEL cost estimation.
//!
//! Models SchemaDeclType of apiserver/pkg/cel/common/schemas.go: a size that the schema does not
//! limit is bounded by the maximum request size.

use orrery_api::{Fields, Value};

/// The maximum request size, in bytes.
const REQUEST_MAX: u64 = 3 * 1024 * 1024;

/// The size bounds of a schema's values.
#[derive(Clone, Debug)]
pub struct Bounds {
    /// The category of the value.
    pub kind: ValueKind,
    /// The maximum length of a string, or the maximum number of items or entries.
    pub max_size: u64,
    /// The minimum size when serialized as JSON, in bytes.
    min_serialized_size: u64,
    /// The bounds of a list's items or a map's values.
    pub item: Option<Box<Bounds>>,
    /// The bounds of an object's fields.
    pub fields: Vec<(String, Bounds)>,
}

/// The value categories that cost estimation distinguishes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ValueKind {
    /// A fixed-size value: a number, boolean, duration or timestamp.
    Scalar,
    /// A string or bytes.
    Text,
    List,
    /// A map or an object.
    Map,
    /// Any other type, or an unknown one.
    Other,
}

impl Bounds {
    /// Computes the bounds of `schema`. A resource root also gets `apiVersion`, `kind` and
    /// `metadata`. Models SchemaDeclType.
    pub fn of(schema: &Value, is_resource_root: bool) -> Self {
        let simple = |kind, max_size, min_serialized_size| Self {
            kind,
            max_size,
            min_serialized_size,
            item: None,
            fields: Vec::new(),
        };
        let limit =
            |name: &str| schema.at(name).as_int().map(|max_size| max_size.max(0).unsigned_abs());
        let length = limit("maxLength").map(|max_size| max_size.saturating_mul(4));
        if schema.at("x-kubernetes-int-or-string").as_bool() == Some(true) {
            return simple(ValueKind::Other, length.unwrap_or(REQUEST_MAX - 2), 1);
        }
        match schema.at("type").text() {
            "array" => {
                let item = Self::of(schema.at("items"), false);
                let max_size = (REQUEST_MAX - 2) / (item.min_serialized_size + 1);
                let max_size = limit("maxItems").unwrap_or(max_size);
                Self { item: Some(Box::new(item)), ..simple(ValueKind::List, max_size, 2) }
            }
            "object" if schema.at("additionalProperties").as_map().is_some() => {
                let item = Self::of(schema.at("additionalProperties"), false);
                let max_size = (REQUEST_MAX - 2) / (item.min_serialized_size + 6);
                let max_size = limit("maxProperties").unwrap_or(max_size);
                Self { item: Some(Box::new(item)), ..simple(ValueKind::Map, max_size, 2) }
            }
            "object" => Self::of_object(schema, is_resource_root),
            "string" => match schema.at("format").text() {
                "byte" => simple(ValueKind::Text, limit("maxLength").unwrap_or(REQUEST_MAX - 2), 2),
                "duration" => simple(ValueKind::Scalar, 32, 3),
                "date" => simple(ValueKind::Scalar, 12, 12),
                "date-time" => simple(ValueKind::Scalar, 32, 21),
                _ => {
                    let enum_lengths =
                        schema.at("enum").items().iter().map(|variant| variant.text().len());
                    let longest = enum_lengths.max().map(|longest| longest as u64);
                    let max_size = length.or(longest).unwrap_or(REQUEST_MAX - 2);
                    simple(ValueKind::Text, max_size, 2)
                }
            },
            "boolean" => simple(ValueKind::Scalar, 0, 4),
            "number" | "integer" => simple(ValueKind::Scalar, 0, 1),
            _ => simple(ValueKind::Other, 0, 0),
        }
    }

    fn of_object(schema: &Value, is_resource_root: bool) -> Self {
        let required = schema.at("required").items();
        let mut min_serialized_size = 2;
        let mut fields = Vec::new();
        let is_embedded = |property: &Value| {
            property.at("x-kubernetes-embedded-resource").as_bool() == Some(true)
        };
        for (name, property) in schema.at("properties").as_map().into_iter().flat_map(Fields::iter)
        {
            let field = Self::of(property, is_embedded(property));
            let is_required = required.iter().any(|field| field.text() == name.as_str());
            if is_required && property.at("default").is_null() {
                min_serialized_size += name.len() as u64 + field.min_serialized_size + 4;
            }
            fields.push((name.to_string(), field));
        }
        if is_resource_root {
            let text = || Self {
                kind: ValueKind::Text,
                max_size: REQUEST_MAX - 2,
                min_serialized_size: 2,
                item: None,
                fields: Vec::new(),
            };
            let names = ["name", "generateName"].map(|name| (name.to_owned(), text()));
            let metadata =
                Self { kind: ValueKind::Map, max_size: 0, fields: names.into(), ..text() };
            fields.retain(|(name, _)| !matches!(name.as_str(), "apiVersion" | "kind" | "metadata"));
            fields.push(("apiVersion".into(), text()));
            fields.push(("kind".into(), text()));
            fields.push(("metadata".into(), metadata));
        }
        Self { kind: ValueKind::Map, max_size: 0, min_serialized_size, item: None, fields }
    }

    /// Returns the maximum number of such values that fit in one request.
    pub fn max_cardinality(&self) -> u64 {
        REQUEST_MAX / (self.min_serialized_size + 1)
    }
}
