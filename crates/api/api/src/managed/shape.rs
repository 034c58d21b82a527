//! Merge schemas for server-side apply: whether a value is atomic, or managed per field or per
//! item.
//!
//! Models the schema that kube-openapi/pkg/schemaconv derives from the OpenAPI document. Built-in
//! kinds use the field table; custom resources use their CRD.

use super::element::Element;
use crate::schema::{Field, ListType, Ty, Type, named};
use crate::{Fields, Str, Value};

/// The types marked `x-kubernetes-map-type: atomic`, by their names in the field table.
pub(super) const ATOMIC: [&str; 27] = [
    "ConfigMapKeySelector",
    "EndpointAddress",
    "EndpointPort",
    "FileKeySelector",
    "LabelSelector",
    "LocalObjectReference",
    "MatchResources",
    "NamedRuleWithOperations",
    "NodeSelector",
    "NodeSelectorTerm",
    "ObjectFieldSelector",
    "ObjectReference",
    "OwnerReference",
    "ParamKind",
    "ParamRef",
    "ResourceFieldSelector",
    "RoleRef",
    "ScopeSelector",
    "SecretKeySelector",
    "SecretReference",
    "ServiceBackendPort",
    "Subject",
    "TopologySelectorTerm",
    "TypedLocalObjectReference",
    "Variable",
    "autoscaling.v1.CrossVersionObjectReference",
    "core.v1.EndpointPort",
];

/// The only field that is granular although its type is atomic: a PersistentVolume's `claimRef`.
const GRANULAR: &str = "claimRef";

/// The merge schema of a value.
#[derive(Clone, Copy, Debug)]
pub enum Shape<'a> {
    /// A scalar.
    Scalar(ScalarType),
    /// An untyped value, managed atomically.
    Atomic,
    /// An untyped value: maps are granular, everything else is atomic.
    Deduced,
    /// A struct, and whether it is atomic.
    Struct(&'static Type, bool),
    /// A map's value type, and whether the map is atomic.
    Map(&'static Ty, bool),
    /// A list's item type and list type.
    List(&'static Ty, &'static ListType),
    /// A value described by a CRD schema.
    Custom(SchemaNode<'a>),
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ScalarType {
    Number,
    Text,
    Boolean,
    Any,
}

/// A node of a CRD's OpenAPI schema.
#[derive(Clone, Copy, Debug)]
pub struct SchemaNode<'a> {
    schema: &'a Value,
    /// Whether unknown fields are preserved in this node and below.
    preserves_unknown: bool,
    /// Whether the node is a root or embedded resource, with `kind` and `metadata`.
    is_object: bool,
}

/// The structural kind that a value is treated as (an atom in structured-merge-diff).
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum AtomKind {
    Scalar,
    /// A struct or a map.
    Fields,
    Items,
}

impl<'a> SchemaNode<'a> {
    fn new(schema: &'a Value, preserves_unknown: bool, is_object: bool) -> Self {
        let is = |key: &str| schema.at(key).as_bool() == Some(true);
        Self {
            schema,
            preserves_unknown: preserves_unknown || is("x-kubernetes-preserve-unknown-fields"),
            is_object: is_object || is("x-kubernetes-embedded-resource"),
        }
    }

    fn inner(self, schema: &'a Value) -> Shape<'a> {
        Shape::Custom(Self::new(schema, self.preserves_unknown, false))
    }

    fn field(self, name: &str) -> Option<Shape<'a>> {
        if self.is_object && META_FIELDS.contains(&name) {
            return Shape::custom_object().field(name);
        }
        let properties = self.schema.at("properties");
        let additional = self.schema.at("additionalProperties");
        match (properties.at(name), additional) {
            (Value::Null, Value::Map(_)) => Some(self.inner(additional)),
            (Value::Null, Value::Bool(allowed)) => allowed.then_some(Shape::Deduced),
            (Value::Null, _) => {
                let is_untyped =
                    properties.as_map().is_none_or(Fields::is_empty) && !self.is_object;
                (self.preserves_unknown || is_untyped).then_some(Shape::Deduced)
            }
            (schema, _) => Some(self.inner(schema)),
        }
    }

    fn atom_kind(self) -> Option<AtomKind> {
        match self.schema.at("type").text() {
            "" => None,
            "object" => Some(AtomKind::Fields),
            "array" => Some(AtomKind::Items),
            _ => Some(AtomKind::Scalar),
        }
    }

    fn scalar(self) -> ScalarType {
        match (self.schema.at("type").text(), self.schema.at("format").text()) {
            ("integer" | "number", _) => ScalarType::Number,
            ("boolean", _) => ScalarType::Boolean,
            ("string", "" | "byte") => ScalarType::Text,
            _ => ScalarType::Any,
        }
    }
}

/// The fields that every object has, regardless of its schema.
const META_FIELDS: [&str; 3] = ["apiVersion", "kind", "metadata"];

impl<'a> Shape<'a> {
    /// Returns the shape of custom resources with this schema.
    pub fn custom(schema: &'a Value, preserves_unknown: bool) -> Self {
        if schema.is_null() {
            return Self::Deduced;
        }
        Self::Custom(SchemaNode::new(schema, preserves_unknown, true))
    }

    fn custom_object() -> Self {
        Self::Struct(crate::schema::TypeId::CUSTOM.get(), false)
    }

    /// Returns the atom kind from the schema, or from `value` if the schema is untyped. Models
    /// deduceAtom.
    pub fn atom_kind(self, value: &Value) -> AtomKind {
        let declared = match self {
            Self::Scalar(_) => Some(AtomKind::Scalar),
            Self::Struct(..) | Self::Map(..) => Some(AtomKind::Fields),
            Self::List(..) => Some(AtomKind::Items),
            Self::Atomic | Self::Deduced => None,
            Self::Custom(node) => node.atom_kind(),
        };
        declared.unwrap_or(match value {
            Value::Map(_) | Value::Null => AtomKind::Fields,
            Value::List(_) => AtomKind::Items,
            _ => AtomKind::Scalar,
        })
    }

    /// Returns whether a value of this atom kind is managed atomically.
    pub fn is_atomic(self, kind: AtomKind) -> bool {
        match (self, kind) {
            (_, AtomKind::Scalar) | (Self::Atomic, _) => true,
            (Self::Deduced, AtomKind::Fields) => false,
            (Self::Struct(_, atomic) | Self::Map(_, atomic), _) => atomic,
            (Self::List(_, list), _) => *list == ListType::Atomic,
            (Self::Custom(node), AtomKind::Fields) => {
                node.schema.at("x-kubernetes-map-type").text() == "atomic"
            }
            (Self::Custom(node), AtomKind::Items) => {
                !matches!(node.schema.at("x-kubernetes-list-type").text(), "set" | "map")
            }
            (Self::Deduced | Self::Scalar(_), _) => true,
        }
    }

    /// Returns the scalar type that this shape accepts.
    pub fn scalar_type(self) -> ScalarType {
        match self {
            Self::Scalar(scalar) => scalar,
            Self::Custom(node) => node.scalar(),
            _ => ScalarType::Any,
        }
    }

    /// Returns the shape of the field `name`, or `None` if the schema does not allow it.
    pub fn field(self, name: &str) -> Option<Self> {
        match self {
            Self::Struct(ty, _) => ty.field(name).map(Self::of_field),
            Self::Map(item, _) => Some(Self::of_type(item, false)),
            Self::Custom(node) => node.field(name),
            Self::Deduced | Self::Atomic => Some(self),
            Self::Scalar(_) | Self::List(..) => None,
        }
    }

    /// Returns whether `name` is a declared field rather than a map key.
    pub fn declares_field(self, name: &str) -> bool {
        match self {
            Self::Struct(ty, _) => ty.field(name).is_some(),
            Self::Custom(node) => {
                node.is_object && META_FIELDS.contains(&name)
                    || !node.schema.at("properties").at(name).is_null()
            }
            _ => false,
        }
    }

    /// Returns the shape of a list's items.
    pub fn item(self) -> Self {
        match self {
            Self::List(item, _) => Self::of_type(item, false),
            Self::Custom(node) if !node.schema.at("items").is_null() => {
                node.inner(node.schema.at("items"))
            }
            _ => Self::Atomic,
        }
    }

    /// Returns the shape of the child at `step`.
    pub fn child(self, step: &Element) -> Self {
        match step {
            Element::Field(name) => self.field(name).unwrap_or(Self::Atomic),
            _ => self.item(),
        }
    }

    /// Returns the key fields of an associative list; empty for a set.
    pub fn keys(self) -> Vec<&'a str> {
        match self {
            Self::List(_, ListType::Map(keys)) => keys.clone(),
            Self::Custom(node) if node.schema.at("x-kubernetes-list-type").text() == "map" => {
                let keys = node.schema.at("x-kubernetes-list-map-keys").items();
                keys.iter().map(Value::text).collect()
            }
            _ => Vec::new(),
        }
    }

    /// Returns the default for a key field that an item omits, if the schema has one.
    fn default_of(self, key: &str) -> Option<Value> {
        match self {
            Self::Struct(ty, _) => {
                let field = ty.field(key)?;
                match field.ty {
                    _ if key == "protocol" => Some("TCP".into()),
                    Ty::Text if field.required || ty.name == "LocalObjectReference" => {
                        Some("".into())
                    }
                    Ty::Int32 if field.required => Some(Value::Int(0)),
                    _ => None,
                }
            }
            Self::Custom(node) => {
                let default = node.schema.at("properties").at(key).at("default");
                (!default.is_null()).then(|| default.clone())
            }
            _ => None,
        }
    }

    /// Returns the path element that identifies `item` in this list. Models listItemToPathElement.
    ///
    /// # Errors
    ///
    /// Fails if the item has the wrong type for the list, or has none of its key fields.
    pub fn item_element(self, item: &Value) -> Result<Element, String> {
        let keys = self.keys();
        if keys.is_empty() {
            let reason = match item {
                Value::Map(_) => "associative list without keys has an element that's a map type",
                Value::List(_) => "not supported: associative list with lists as elements",
                Value::Null => {
                    "associative list without keys has an element that's an explicit null"
                }
                _ => return Ok(Element::Item(item.clone())),
            };
            return Err(reason.into());
        }
        let fields = match item {
            Value::Map(fields) => fields,
            Value::Null => {
                return Err("associative list with keys may not have a null element".into());
            }
            _ => return Err("associative list with keys may not have non-map elements".into()),
        };
        let inner = self.item();
        let value = |key: &&str| {
            let key_value = fields.get(key).cloned().or_else(|| inner.default_of(key))?;
            Some((Str::from(*key), key_value))
        };
        let found: Fields = keys.iter().filter_map(value).collect();
        if found.is_empty() {
            let keys: Vec<String> = keys.iter().map(|key| crate::quote(key)).collect();
            return Err(format!(
                "associative list with keys has an element that omits all key fields [{}] (and \
                 doesn't have default values for any key fields)",
                keys.join(" ")
            ));
        }
        Ok(Element::Keys(found))
    }

    fn of_field(field: &'static Field) -> Self {
        match (&field.ty, &field.merge.list) {
            (Ty::List(item), list) => Self::List(item, list),
            (Ty::Map(item), _) => Self::Map(item, field.merge.atomic_map),
            (Ty::Any, _) if field.go_type == Some("runtime.RawExtension") => Self::Atomic,
            (ty, _) => Self::of_type(ty, field.name == GRANULAR),
        }
    }

    fn of_type(ty: &'static Ty, granular: bool) -> Self {
        match ty {
            Ty::Bool => Self::Scalar(ScalarType::Boolean),
            Ty::Int32 | Ty::Int64 | Ty::Double => Self::Scalar(ScalarType::Number),
            Ty::Text | Ty::Bytes => Self::Scalar(ScalarType::Text),
            Ty::Time | Ty::MicroTime | Ty::Quantity | Ty::IntOrString => {
                Self::Scalar(ScalarType::Any)
            }
            Ty::Any => Self::Deduced,
            Ty::Object(id) => Self::of(id.get(), granular),
            Ty::Map(item) => Self::Map(item, false),
            Ty::List(item) => Self::List(item, &ListType::Atomic),
        }
    }

    fn of(ty: &'static Type, granular: bool) -> Self {
        Self::Struct(ty, !granular && ATOMIC.binary_search(&ty.key).is_ok())
    }

    /// Returns the shape of top-level objects of type `ty`.
    pub fn object(ty: &'static Type) -> Self {
        Self::Struct(ty, false)
    }

    /// Returns the shape of the `scale` subresource.
    pub fn scale() -> Self {
        named("Scale").map_or(Self::Deduced, Self::object)
    }
}
