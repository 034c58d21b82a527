//! What `explain` can say of a field: read off the field table, or off the schema that a
//! CustomResourceDefinition has.
//!
//! Models the helpers of kubectl/pkg/explain/v2/templates/plaintext.tmpl: typeGuess, description,
//! and the way through lists and maps to the fields of what is in them.

use crate::describe::sheet::scalar;
use orrery_api::schema::{Field, Ty, Type, TypeId, descriptions};
use orrery_api::{Fields, Resource, Str, Value};
use orrery_sim::SharedSort;

/// What is to be explained.
#[derive(Clone, Debug)]
pub enum Schema {
    /// A type of the field table.
    Type(&'static Type),
    /// A field of such a type.
    Field(&'static Type, &'static Field),
    /// A field of a custom resource.
    Custom(Value),
    /// A custom resource itself.
    Root(Value),
}

/// A field with its name, and whether it is required.
pub struct Named {
    /// Its name.
    pub name: String,
    /// Whether it is required.
    pub required: bool,
    /// What it holds.
    pub schema: Schema,
}

impl Schema {
    /// What is said of its type: `[]Container`, `map[string]string`.
    pub fn type_name(&self) -> String {
        match self {
            Self::Type(ty) => ty.name.to_owned(),
            Self::Field(_, field) => of_table(&field.ty, field.go_type),
            Self::Custom(schema) | Self::Root(schema) => of_schema(schema),
        }
    }

    /// The values allowed, if they are listed.
    pub fn values(&self) -> Vec<String> {
        let values: Vec<String> = match self {
            Self::Type(_) => Vec::new(),
            Self::Field(_, field) => field.values.iter().map(|&value| value.to_owned()).collect(),
            Self::Custom(schema) | Self::Root(schema) => {
                schema.at("enum").items().iter().map(scalar).collect()
            }
        };
        let visible = |value: String| if value.is_empty() { "\"\"".to_owned() } else { value };
        values.into_iter().map(visible).collect()
    }

    /// What is said of it itself.
    pub fn description(&self) -> String {
        match self {
            Self::Type(ty) => descriptions::of_type(ty),
            Self::Field(ty, field) => descriptions::of_field(ty, field.name),
            Self::Custom(schema) | Self::Root(schema) => schema.at("description").text().to_owned(),
        }
    }

    /// What is said of it and of what is in it, a line for each.
    pub fn descriptions(&self) -> String {
        let inner = match self {
            Self::Type(_) => String::new(),
            Self::Field(_, field) => match innermost(field.ty) {
                Ty::Object(id) => descriptions::of_type(id.get()),
                ty => descriptions::of_plain(ty, field.go_type),
            },
            Self::Custom(schema) | Self::Root(schema) => {
                let inner = held(schema).map(|inner| Self::Custom(inner.clone()).descriptions());
                return line(self.description()) + &inner.unwrap_or_default();
            }
        };
        line(self.description()) + &line(inner)
    }

    /// The type of the table whose fields it has, if it has such.
    pub fn ty(&self) -> Option<&'static Type> {
        match self {
            Self::Type(ty) => Some(ty),
            Self::Field(_, field) => match innermost(field.ty) {
                Ty::Object(id) => Some(id.get()),
                _ => None,
            },
            Self::Custom(_) | Self::Root(_) => None,
        }
    }

    /// Its fields, or those of what is in it, sorted by name.
    pub fn fields(&self) -> Vec<Named> {
        let known = |ty: &'static Type| {
            let named = |field: &'static Field| Named {
                name: field.name.to_owned(),
                required: field.required,
                schema: Self::Field(ty, field),
            };
            ty.fields.iter().map(named).collect::<Vec<_>>()
        };
        let mut fields = match self {
            Self::Type(_) | Self::Field(..) => return self.ty().map(known).unwrap_or_default(),
            Self::Custom(schema) => custom(schema),
            Self::Root(schema) => {
                let mut fields = custom(schema);
                // What every object has is described alike everywhere.
                let mut common = known(Resource::NAMESPACES.ty());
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

fn line(text: String) -> String {
    if text.is_empty() { text } else { text + "\n" }
}

/// What is in the lists and maps of a type.
fn innermost(ty: Ty) -> Ty {
    match ty {
        Ty::List(item) | Ty::Map(item) => innermost(*item),
        ty => ty,
    }
}

/// The schema of what a list or a map holds.
fn held(schema: &Value) -> Option<&Value> {
    ["items", "additionalProperties"].map(|name| schema.at(name)).into_iter().find(|inner| {
        // A map may also say `true` of its values.
        inner.as_map().is_some()
    })
}

fn custom(schema: &Value) -> Vec<Named> {
    let mut schema = schema;
    while let Some(inner) = held(schema) {
        schema = inner;
    }
    let required = schema.at("required").items();
    let named = |(name, field): (&Str, &Value)| Named {
        name: name.to_string(),
        required: required.iter().any(|item| item.text() == name.as_str()),
        schema: Schema::Custom(field.clone()),
    };
    schema.at("properties").as_map().into_iter().flat_map(Fields::iter).map(named).collect()
}

fn of_table(ty: &Ty, go_type: Option<&str>) -> String {
    match ty {
        Ty::Bool => "boolean".into(),
        Ty::Int32 | Ty::Int64 => "integer".into(),
        Ty::Double => "number".into(),
        Ty::Text | Ty::Bytes | Ty::Time | Ty::MicroTime => "string".into(),
        Ty::Quantity => "Quantity".into(),
        Ty::IntOrString => "IntOrString".into(),
        Ty::Any => go_type.and_then(|name| name.rsplit('.').next()).unwrap_or("Object").into(),
        Ty::Object(id) => id.get().name.into(),
        Ty::List(item) => format!("[]{}", of_table(item, go_type)),
        Ty::Map(item) => format!("map[string]{}", of_table(item, go_type)),
    }
}

fn of_schema(schema: &Value) -> String {
    if let Some(inner) = held(schema) {
        let many = if schema.at("items").as_map().is_some() { "[]" } else { "map[string]" };
        return format!("{many}{}", of_schema(inner));
    }
    match schema.at("type").text() {
        "" | "object" => "Object".into(),
        kind => kind.into(),
    }
}
