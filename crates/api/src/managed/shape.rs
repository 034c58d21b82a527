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
    Plain(Sort),
    /// An untyped value, managed atomically.
    Whole,
    /// An untyped value: maps are granular, everything else is atomic.
    Free,
    /// A struct, and whether it is atomic.
    Struct(&'static Type, bool),
    /// A map's value type, and whether the map is atomic.
    Map(&'static Ty, bool),
    /// A list's item type and list type.
    List(&'static Ty, &'static ListType),
    /// A value described by a CRD schema.
    Custom(Node<'a>),
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Sort {
    Number,
    Text,
    Truth,
    Any,
}

/// A node of a CRD's OpenAPI schema.
#[derive(Clone, Copy, Debug)]
pub struct Node<'a> {
    schema: &'a Value,
    /// Whether unknown fields are preserved in this node and below.
    keeps_unknown: bool,
    /// Whether the node is a root or embedded resource, with `kind` and `metadata`.
    is_object: bool,
}

/// The structural kind that a value is treated as (an atom in structured-merge-diff).
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Form {
    Plain,
    /// A struct or a map.
    Fields,
    Items,
}

impl<'a> Node<'a> {
    fn new(schema: &'a Value, keeps_unknown: bool, is_object: bool) -> Self {
        let is = |key: &str| schema.at(key).as_bool() == Some(true);
        Self {
            schema,
            keeps_unknown: keeps_unknown || is("x-kubernetes-preserve-unknown-fields"),
            is_object: is_object || is("x-kubernetes-embedded-resource"),
        }
    }

    fn inner(self, schema: &'a Value) -> Shape<'a> {
        Shape::Custom(Self::new(schema, self.keeps_unknown, false))
    }

    fn field(self, name: &str) -> Option<Shape<'a>> {
        if self.is_object && OF_OBJECTS.contains(&name) {
            return Shape::custom_object().field(name);
        }
        let (known, others) =
            (self.schema.at("properties"), self.schema.at("additionalProperties"));
        match (known.at(name), others) {
            (Value::Null, Value::Map(_)) => Some(self.inner(others)),
            (Value::Null, Value::Bool(allowed)) => allowed.then_some(Shape::Free),
            (Value::Null, _) => {
                let is_free = known.as_map().is_none_or(Fields::is_empty) && !self.is_object;
                (self.keeps_unknown || is_free).then_some(Shape::Free)
            }
            (schema, _) => Some(self.inner(schema)),
        }
    }

    fn form(self) -> Option<Form> {
        match self.schema.at("type").text() {
            "" => None,
            "object" => Some(Form::Fields),
            "array" => Some(Form::Items),
            _ => Some(Form::Plain),
        }
    }

    fn sort(self) -> Sort {
        match (self.schema.at("type").text(), self.schema.at("format").text()) {
            ("integer" | "number", _) => Sort::Number,
            ("boolean", _) => Sort::Truth,
            ("string", "" | "byte") => Sort::Text,
            _ => Sort::Any,
        }
    }
}

/// The fields that every object has, regardless of its schema.
const OF_OBJECTS: [&str; 3] = ["apiVersion", "kind", "metadata"];

impl<'a> Shape<'a> {
    /// Returns the shape of custom resources with this schema.
    pub fn custom(schema: &'a Value, keeps_unknown: bool) -> Self {
        if schema.is_null() {
            return Self::Free;
        }
        Self::Custom(Node::new(schema, keeps_unknown, true))
    }

    fn custom_object() -> Self {
        Self::Struct(crate::schema::TypeId::CUSTOM.get(), false)
    }

    /// Returns the atom kind from the schema, or from `value` if the schema is untyped. Models
    /// deduceAtom.
    pub fn form(self, value: &Value) -> Form {
        let known = match self {
            Self::Plain(_) => Some(Form::Plain),
            Self::Struct(..) | Self::Map(..) => Some(Form::Fields),
            Self::List(..) => Some(Form::Items),
            Self::Whole | Self::Free => None,
            Self::Custom(node) => node.form(),
        };
        known.unwrap_or(match value {
            Value::Map(_) | Value::Null => Form::Fields,
            Value::List(_) => Form::Items,
            _ => Form::Plain,
        })
    }

    /// Returns whether a value of this atom kind is managed atomically.
    pub fn is_whole(self, form: Form) -> bool {
        match (self, form) {
            (_, Form::Plain) | (Self::Whole, _) => true,
            (Self::Free, Form::Fields) => false,
            (Self::Struct(_, whole) | Self::Map(_, whole), _) => whole,
            (Self::List(_, list), _) => *list == ListType::Atomic,
            (Self::Custom(node), Form::Fields) => {
                node.schema.at("x-kubernetes-map-type").text() == "atomic"
            }
            (Self::Custom(node), Form::Items) => {
                !matches!(node.schema.at("x-kubernetes-list-type").text(), "set" | "map")
            }
            (Self::Free | Self::Plain(_), _) => true,
        }
    }

    /// Returns the scalar type that this shape accepts.
    pub fn sort(self) -> Sort {
        match self {
            Self::Plain(sort) => sort,
            Self::Custom(node) => node.sort(),
            _ => Sort::Any,
        }
    }

    /// Returns the shape of the field `name`, or `None` if the schema does not allow it.
    pub fn field(self, name: &str) -> Option<Self> {
        match self {
            Self::Struct(ty, _) => ty.field(name).map(Self::of_field),
            Self::Map(item, _) => Some(Self::of_type(item, false)),
            Self::Custom(node) => node.field(name),
            Self::Free | Self::Whole => Some(self),
            Self::Plain(_) | Self::List(..) => None,
        }
    }

    /// Returns whether `name` is a declared field rather than a map key.
    pub fn names(self, name: &str) -> bool {
        match self {
            Self::Struct(ty, _) => ty.field(name).is_some(),
            Self::Custom(node) => {
                node.is_object && OF_OBJECTS.contains(&name)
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
            _ => Self::Whole,
        }
    }

    /// Returns the shape of the child at `step`.
    pub fn below(self, step: &Element) -> Self {
        match step {
            Element::Field(name) => self.field(name).unwrap_or(Self::Whole),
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
    pub fn step(self, item: &Value) -> Result<Element, String> {
        let keys = self.keys();
        if keys.is_empty() {
            let why = match item {
                Value::Map(_) => "associative list without keys has an element that's a map type",
                Value::List(_) => "not supported: associative list with lists as elements",
                Value::Null => {
                    "associative list without keys has an element that's an explicit null"
                }
                _ => return Ok(Element::Item(item.clone())),
            };
            return Err(why.into());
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
            let given = fields.get(key).cloned().or_else(|| inner.default_of(key))?;
            Some((Str::from(*key), given))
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
            (Ty::Any, _) if field.go_type == Some("runtime.RawExtension") => Self::Whole,
            (ty, _) => Self::of_type(ty, field.name == GRANULAR),
        }
    }

    fn of_type(ty: &'static Ty, granular: bool) -> Self {
        match ty {
            Ty::Bool => Self::Plain(Sort::Truth),
            Ty::Int32 | Ty::Int64 | Ty::Double => Self::Plain(Sort::Number),
            Ty::Text | Ty::Bytes => Self::Plain(Sort::Text),
            Ty::Time | Ty::MicroTime | Ty::Quantity | Ty::IntOrString => Self::Plain(Sort::Any),
            Ty::Any => Self::Free,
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
        named("Scale").map_or(Self::Free, Self::object)
    }
}
