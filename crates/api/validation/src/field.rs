//! Field paths (`field.Path`): a cursor that pairs a value with its path, so that validators read
//! like upstream's and every error names its field.
//!
//! Models apimachinery/pkg/util/validation/field/path.go. A cursor lives on the stack and borrows
//! its parent; the path is formatted only when an error is reported.

use std::fmt;

use orrery_api::{Fields, Str, Value};

/// A value and its path from the root object.
#[derive(Clone, Copy)]
pub struct Field<'a> {
    parent: Option<&'a Field<'a>>,
    segment: PathSegment<'a>,
    /// The field's value; `Null` if the field is absent.
    pub value: &'a Value,
}

#[derive(Clone, Copy)]
enum PathSegment<'a> {
    Root,
    Name(&'a str),
    Key(&'a str),
    Index(usize),
}

static NULL: Value = Value::Null;

impl<'a> Field<'a> {
    /// Returns a cursor on `value` with an empty path.
    pub fn root(value: &'a Value) -> Self {
        Self { parent: None, segment: PathSegment::Root, value }
    }

    /// Returns the child field `name`.
    pub fn at<'b>(&'b self, name: &'b str) -> Field<'b> {
        Field { parent: Some(self), segment: PathSegment::Name(name), value: self.value.at(name) }
    }

    /// Returns the map entry for `key`; its path ends in `[key]`.
    pub fn key<'b>(&'b self, key: &'b str) -> Field<'b> {
        Field { parent: Some(self), segment: PathSegment::Key(key), value: self.value.at(key) }
    }

    /// Returns the list item at `index`.
    pub fn index(&self, index: usize) -> Field<'_> {
        let value = self.value.items().get(index).unwrap_or(&NULL);
        Field { parent: Some(self), segment: PathSegment::Index(index), value }
    }

    /// Returns a child with path `name` and an explicit `value`, for errors whose upstream path
    /// does not match the object's structure.
    pub fn called<'b>(&'b self, name: &'b str, value: &'b Value) -> Field<'b> {
        Field { parent: Some(self), segment: PathSegment::Name(name), value }
    }

    /// Like [`Field::called`], but the path ends in `[key]`.
    pub fn key_called<'b>(&'b self, key: &'b str, value: &'b Value) -> Field<'b> {
        Field { parent: Some(self), segment: PathSegment::Key(key), value }
    }

    /// Iterates over the items of a list.
    pub fn items(&self) -> impl Iterator<Item = Field<'_>> {
        let items = self.value.items().iter().enumerate();
        items.map(|(index, value)| Field {
            parent: Some(self),
            segment: PathSegment::Index(index),
            value,
        })
    }

    /// Iterates over the entries of a map; their paths end in `[key]`.
    pub fn entries(&self) -> impl Iterator<Item = (&Str, Field<'_>)> {
        let entries = self.value.as_map().into_iter().flat_map(Fields::iter);
        entries.map(|(key, value)| {
            (key, Field { parent: Some(self), segment: PathSegment::Key(key), value })
        })
    }

    /// Returns whether the field is present and not null.
    pub fn is_set(&self) -> bool {
        !self.value.is_null()
    }

    /// Returns whether the field is absent or has its zero value.
    pub fn is_empty(&self) -> bool {
        self.value.is_empty()
    }

    /// Returns the string value, or `""` if there is none.
    pub fn text(&self) -> &'a str {
        self.value.text()
    }

    /// Returns the integer value, if any.
    pub fn int(&self) -> Option<i64> {
        self.value.as_int()
    }

    /// Returns whether the value is the boolean `true`.
    pub fn is_true(&self) -> bool {
        self.value.as_bool() == Some(true)
    }

    /// Returns the number of list items or map entries.
    pub fn len(&self) -> usize {
        match self.value {
            Value::Map(fields) => fields.len(),
            other => other.items().len(),
        }
    }
}

/// Writes the path: `spec.containers[0].resources.limits[cpu]`.
impl fmt::Display for Field<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let needs_dot = match self.parent {
            Some(parent) => {
                parent.fmt(f)?;
                !matches!(parent.segment, PathSegment::Root)
            }
            None => false,
        };
        match self.segment {
            PathSegment::Root => Ok(()),
            PathSegment::Name(name) if needs_dot => write!(f, ".{name}"),
            PathSegment::Name(name) => f.write_str(name),
            PathSegment::Key(key) => write!(f, "[{key}]"),
            PathSegment::Index(index) => write!(f, "[{index}]"),
        }
    }
}

/// Returns whether two values are equal, treating null, empty lists and empty maps alike. Models
/// apimachinery/pkg/api/equality Semantic.DeepEqual.
pub fn semantically_equal(a: &Value, b: &Value) -> bool {
    let is_null_or_empty = |value: &Value| match value {
        Value::Null => true,
        Value::List(items) => items.is_empty(),
        Value::Map(fields) => fields.is_empty(),
        _ => false,
    };
    match (a, b) {
        (Value::Map(x), Value::Map(y)) => {
            std::sync::Arc::ptr_eq(x, y)
                || x.iter().all(|(key, value)| semantically_equal(value, b.at(key)))
                    && y.iter().all(|(key, value)| x.contains_key(key) || is_null_or_empty(value))
        }
        (Value::List(x), Value::List(y)) => {
            std::sync::Arc::ptr_eq(x, y)
                || x.len() == y.len()
                    && x.iter().zip(y.iter()).all(|(x, y)| semantically_equal(x, y))
        }
        _ => a == b || is_null_or_empty(a) && is_null_or_empty(b),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn writes_paths() {
        let value = Value::map([(
            "spec",
            Value::map([(
                "list",
                vec![Value::map([("limits", Value::map([("cpu", "1".into())]))])].into(),
            )]),
        )]);
        let root = Field::root(&value);
        let spec = root.at("spec");
        let list = spec.at("list");
        let item = list.index(0);
        let limits = item.at("limits");
        assert_eq!(limits.key("cpu").to_string(), "spec.list[0].limits[cpu]");
        assert_eq!(limits.key("cpu").text(), "1");
        assert_eq!(list.items().count(), 1);
        assert_eq!(root.to_string(), "");
    }

    #[test]
    fn null_equals_empty_collections() {
        let full = Value::map([("a", Value::Int(1)), ("b", vec![].into())]);
        assert!(semantically_equal(&full, &Value::map([("a", Value::Int(1))])));
        assert!(semantically_equal(&Value::map([("a", Value::Int(1))]), &full));
        assert!(!semantically_equal(&full, &Value::map([("a", Value::Int(2))])));
        assert!(!semantically_equal(&full, &Value::Null));
        assert!(semantically_equal(&Value::Null, &Value::map::<&str, 0>([])));
    }
}
