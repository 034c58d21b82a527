//! `kubectl explain` schemas: one view over the field table of built-in types and the OpenAPI
//! schemas of CustomResourceDefinitions.
//!
//! Models the helpers of kubectl/pkg/explain/v2/templates/plaintext.tmpl: typeGuess, description,
//! and the descent through lists and maps to their elements' fields.

use crate::describe::prefix_writer::scalar;
use orrery_api::schema::{Field, Ty, Type, TypeId, descriptions};
use orrery_api::{Fields, Resource, Str, Value};
use orrery_sim::SharedSort;

/// The schema of a resource or field.
#[derive(Clone, Debug)]
pub(super) enum Schema {
    /// A built-in type from the field table.
    Type(&'static Type),
    /// A field of a built-in type.
    Field(&'static Type, &'static Field),
    /// The OpenAPI schema of a custom resource's field.
    Custom(Value),
    /// The top-level OpenAPI schema of a custom resource.
    Root(Value),
}

/// A named field of a schema.
pub(super) struct SchemaField {
    pub name: String,
    pub required: bool,
    pub schema: Schema,
}

impl Schema {
    /// Returns the type as `explain` prints it: `[]Container`, `map[string]string`.
    pub(super) fn type_name(&self) -> String {
        match self {
            Self::Type(ty) => ty.name.to_owned(),
            Self::Field(_, field) => builtin_type_name(&field.ty, field.go_type),
            Self::Custom(schema) | Self::Root(schema) => openapi_type_name(schema),
        }
    }

    /// Returns the allowed values; empty if the schema is not an enum.
    pub(super) fn enum_values(&self) -> Vec<String> {
        let enum_values: Vec<String> = match self {
            Self::Type(_) => Vec::new(),
            Self::Field(_, field) => field.values.iter().map(|&value| value.to_owned()).collect(),
            Self::Custom(schema) | Self::Root(schema) => {
                schema.at("enum").items().iter().map(scalar).collect()
            }
        };
        let quote_empty = |value: String| if value.is_empty() { "\"\"".to_owned() } else { value };
        enum_values.into_iter().map(quote_empty).collect()
    }

    /// Returns the description of this type or field alone.
    pub(super) fn description(&self) -> String {
        match self {
            Self::Type(ty) => descriptions::of_type(ty),
            Self::Field(ty, field) => descriptions::of_field(ty, field.name),
            Self::Custom(schema) | Self::Root(schema) => schema.at("description").text().to_owned(),
        }
    }

    /// Returns this schema's description followed by that of its type or elements, one per line.
    pub(super) fn descriptions(&self) -> String {
        let inner = match self {
            Self::Type(_) => String::new(),
            Self::Field(_, field) => match innermost(field.ty) {
                Ty::Object(id) => descriptions::of_type(id.get()),
                ty => descriptions::of_plain(ty, field.go_type),
            },
            Self::Custom(schema) | Self::Root(schema) => {
                let inner =
                    element_schema(schema).map(|inner| Self::Custom(inner.clone()).descriptions());
                return with_newline(self.description()) + &inner.unwrap_or_default();
            }
        };
        with_newline(self.description()) + &with_newline(inner)
    }

    /// Returns the built-in object type, unwrapping lists and maps. `None` for scalars and CRD
    /// schemas.
    pub(super) fn ty(&self) -> Option<&'static Type> {
        match self {
            Self::Type(ty) => Some(ty),
            Self::Field(_, field) => match innermost(field.ty) {
                Ty::Object(id) => Some(id.get()),
                _ => None,
            },
            Self::Custom(_) | Self::Root(_) => None,
        }
    }

    /// Returns the fields (of the elements, for a list or map), sorted by name.
    pub(super) fn fields(&self) -> Vec<SchemaField> {
        let builtin_fields = |ty: &'static Type| {
            let to_field = |field: &'static Field| SchemaField {
                name: field.name.to_owned(),
                required: field.required,
                schema: Self::Field(ty, field),
            };
            ty.fields.iter().map(to_field).collect::<Vec<_>>()
        };
        let mut fields = match self {
            Self::Type(_) | Self::Field(..) => {
                return self.ty().map(builtin_fields).unwrap_or_default();
            }
            Self::Custom(schema) => custom_fields(schema),
            Self::Root(schema) => {
                let mut fields = custom_fields(schema);
                // The fields common to all objects get their built-in documentation, not the CRD's.
                let mut common = builtin_fields(Resource::NAMESPACES.ty());
                common.retain(|field| TypeId::CUSTOM.get().field(&field.name).is_some());
                fields.retain(|field| !common.iter().any(|common| common.name == field.name));
                fields.extend(common);
                fields
            }
        };
        fields.shared_sort_by(|a, b| a.name.cmp(&b.name));
        fields
    }
}

fn with_newline(text: String) -> String {
    if text.is_empty() { text } else { text + "\n" }
}

/// Unwraps nested lists and maps to their element type.
fn innermost(ty: Ty) -> Ty {
    match ty {
        Ty::List(item) | Ty::Map(item) => innermost(*item),
        ty => ty,
    }
}

/// Returns the schema of a list's items or a map's values.
fn element_schema(schema: &Value) -> Option<&Value> {
    ["items", "additionalProperties"].map(|name| schema.at(name)).into_iter().find(|inner| {
        // `additionalProperties` may be `true` instead of a schema.
        inner.as_map().is_some()
    })
}

fn custom_fields(schema: &Value) -> Vec<SchemaField> {
    let mut schema = schema;
    while let Some(inner) = element_schema(schema) {
        schema = inner;
    }
    let required = schema.at("required").items();
    let to_field = |(name, field): (&Str, &Value)| SchemaField {
        name: name.to_string(),
        required: required.iter().any(|item| item.text() == name.as_str()),
        schema: Schema::Custom(field.clone()),
    };
    schema.at("properties").as_map().into_iter().flat_map(Fields::iter).map(to_field).collect()
}

fn builtin_type_name(ty: &Ty, go_type: Option<&str>) -> String {
    match ty {
        Ty::Bool => "boolean".into(),
        Ty::Int32 | Ty::Int64 => "integer".into(),
        Ty::Double => "number".into(),
        Ty::Text | Ty::Bytes | Ty::Time | Ty::MicroTime => "string".into(),
        Ty::Quantity => "Quantity".into(),
        Ty::IntOrString => "IntOrString".into(),
        Ty::Any => go_type.and_then(|name| name.rsplit('.').next()).unwrap_or("Object").into(),
        Ty::Object(id) => id.get().name.into(),
        Ty::List(item) => format!("[]{}", builtin_type_name(item, go_type)),
        Ty::Map(item) => format!("map[string]{}", builtin_type_name(item, go_type)),
    }
}

fn openapi_type_name(schema: &Value) -> String {
    if let Some(inner) = element_schema(schema) {
        let prefix = if schema.at("items").as_map().is_some() { "[]" } else { "map[string]" };
        return format!("{prefix}{}", openapi_type_name(inner));
    }
    match schema.at("type").text() {
        "" | "object" => "Object".into(),
        kind => kind.into(),
    }
}
