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
    pub kind: Kind,
    /// The maximum length of a string, or the maximum number of items or entries.
    pub most: u64,
    /// The minimum size when serialized as JSON, in bytes.
    least_bytes: u64,
    /// The bounds of a list's items or a map's values.
    pub item: Option<Box<Bounds>>,
    /// The bounds of an object's fields.
    pub fields: Vec<(String, Bounds)>,
}

/// The value categories that cost estimation distinguishes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Kind {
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
    pub fn of(schema: &Value, is_object: bool) -> Self {
        let simple = |kind, most, least_bytes| Self {
            kind,
            most,
            least_bytes,
            item: None,
            fields: Vec::new(),
        };
        let limit = |name: &str| schema.at(name).as_int().map(|most| most.max(0).unsigned_abs());
        let length = limit("maxLength").map(|most| most.saturating_mul(4));
        if schema.at("x-kubernetes-int-or-string").as_bool() == Some(true) {
            return simple(Kind::Other, length.unwrap_or(REQUEST_MAX - 2), 1);
        }
        match schema.at("type").text() {
            "array" => {
                let item = Self::of(schema.at("items"), false);
                let most = (REQUEST_MAX - 2) / (item.least_bytes + 1);
                let most = limit("maxItems").unwrap_or(most);
                Self { item: Some(Box::new(item)), ..simple(Kind::List, most, 2) }
            }
            "object" if schema.at("additionalProperties").as_map().is_some() => {
                let item = Self::of(schema.at("additionalProperties"), false);
                let most = (REQUEST_MAX - 2) / (item.least_bytes + 6);
                let most = limit("maxProperties").unwrap_or(most);
                Self { item: Some(Box::new(item)), ..simple(Kind::Map, most, 2) }
            }
            "object" => Self::of_object(schema, is_object),
            "string" => match schema.at("format").text() {
                "byte" => simple(Kind::Text, limit("maxLength").unwrap_or(REQUEST_MAX - 2), 2),
                "duration" => simple(Kind::Scalar, 32, 3),
                "date" => simple(Kind::Scalar, 12, 12),
                "date-time" => simple(Kind::Scalar, 32, 21),
                _ => {
                    let words = schema.at("enum").items().iter().map(|word| word.text().len());
                    let longest = words.max().map(|longest| longest as u64);
                    let most = length.or(longest).unwrap_or(REQUEST_MAX - 2);
                    simple(Kind::Text, most, 2)
                }
            },
            "boolean" => simple(Kind::Scalar, 0, 4),
            "number" | "integer" => simple(Kind::Scalar, 0, 1),
            _ => simple(Kind::Other, 0, 0),
        }
    }

    fn of_object(schema: &Value, is_object: bool) -> Self {
        let required = schema.at("required").items();
        let mut least_bytes = 2;
        let mut fields = Vec::new();
        let is_embedded =
            |part: &Value| part.at("x-kubernetes-embedded-resource").as_bool() == Some(true);
        for (name, part) in schema.at("properties").as_map().into_iter().flat_map(Fields::iter) {
            let own = Self::of(part, is_embedded(part));
            let is_needed = required.iter().any(|own| own.text() == name.as_str());
            if is_needed && part.at("default").is_null() {
                least_bytes += name.len() as u64 + own.least_bytes + 4;
            }
            fields.push((name.to_string(), own));
        }
        if is_object {
            let text = || Self {
                kind: Kind::Text,
                most: REQUEST_MAX - 2,
                least_bytes: 2,
                item: None,
                fields: Vec::new(),
            };
            let names = ["name", "generateName"].map(|name| (name.to_owned(), text()));
            let metadata = Self { kind: Kind::Map, most: 0, fields: names.into(), ..text() };
            fields.retain(|(name, _)| !matches!(name.as_str(), "apiVersion" | "kind" | "metadata"));
            fields.push(("apiVersion".into(), text()));
            fields.push(("kind".into(), text()));
            fields.push(("metadata".into(), metadata));
        }
        Self { kind: Kind::Map, most: 0, least_bytes, item: None, fields }
    }

    /// Returns the maximum number of such values that fit in one request.
    pub fn count_max(&self) -> u64 {
        REQUEST_MAX / (self.least_bytes + 1)
    }
}
