//! What Go calls the types of fields, for the messages that name them.
//!
//! Models staging/src/k8s.io/api types.go.

use crate::schema::{Field, Ty, Type};
use crate::{Str, Value};

/// The embedded struct that `field` of `ty` comes from. Go names it in its messages.
pub(super) fn embedded(ty: &Type, field: &Field) -> Option<&'static str> {
    if ty.is_root() && matches!(field.name, "kind" | "apiVersion") {
        return Some("TypeMeta");
    }
    field.embedded
}

/// What Go calls the type of `field`.
pub(super) fn type_name(field: &Field) -> String {
    match (field.go_type, field.ty) {
        (Some(name), Ty::List(_)) => format!("[]{name}"),
        (Some(name), _) => name.to_owned(),
        (None, ty) => plain_type_name(&ty),
    }
}

/// What Go calls the type of the items of `field`.
pub(super) fn item_type_name(field: &Field) -> String {
    let name = type_name(field);
    match name.strip_prefix("[]").or_else(|| name.strip_prefix("map[string]")) {
        Some(item) => item.to_owned(),
        None => name,
    }
}

/// Why `value`, which JSON calls `given`, cannot be taken over as a `ty`, called `name`. That two
/// types cannot be converted is only said where Go could; all else is of a type nobody knows.
/// Models apimachinery/pkg/runtime/converter.go fromUnstructured.
pub(super) fn conversion(given: &str, value: &Value, ty: &Ty, name: &str) -> Str {
    let kind = match value {
        Value::Null => "nil",
        Value::Bool(_) => "bool",
        Value::Int(_) => "int64",
        Value::Float(_) => "float64",
        Value::Str(_) => "string",
        Value::List(_) => "slice",
        Value::Map(_) => "map",
    };
    match (ty, value) {
        (Ty::Map(_), _) => format!("cannot restore map from {kind}"),
        (Ty::List(_) | Ty::Bytes, _) => format!("cannot restore slice from {kind}"),
        (Ty::Object(_), _) => format!("cannot restore struct from: {kind}"),
        // These read themselves, from JSON.
        (Ty::IntOrString | Ty::Time | Ty::MicroTime, _) => {
            format!("json: cannot unmarshal {given} into Go value of type {name}")
        }
        (Ty::Text | Ty::Int32, Value::Int(_)) | (Ty::Int32 | Ty::Int64, Value::Float(_)) => {
            format!("cannot convert {kind} to {name}")
        }
        _ => format!("unrecognized type: {}", plain_type_name(ty)),
    }
    .into()
}

/// What Go calls a struct: packages are called after their version.
pub(super) fn struct_name(ty: &Type) -> String {
    let package = ty.package.rsplit('.').next().unwrap_or_default();
    format!("{package}.{}", ty.name)
}

fn plain_type_name(ty: &Ty) -> String {
    match ty {
        Ty::Bool => "bool".into(),
        Ty::Int32 => "int32".into(),
        Ty::Int64 => "int64".into(),
        Ty::Double => "float64".into(),
        Ty::Text => "string".into(),
        Ty::Bytes => "[]uint8".into(),
        // These read themselves, from text or a number.
        Ty::Time | Ty::MicroTime => "string".into(),
        Ty::IntOrString => "int32".into(),
        Ty::Quantity | Ty::Any => "interface {}".into(),
        Ty::Object(id) => struct_name(id.get()),
        Ty::List(item) => format!("[]{}", plain_type_name(item)),
        Ty::Map(Ty::Quantity) => "v1.ResourceList".into(),
        Ty::Map(item) => format!("map[string]{}", plain_type_name(item)),
    }
}
