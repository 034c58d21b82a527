//! Go type names of API fields, for decoding error messages.
//!
//! Models staging/src/k8s.io/api types.go.

use crate::schema::{Field, Ty, Type};
use crate::{Str, Value};

/// Returns the embedded struct of `ty` that declares `field`, which Go includes in error paths.
pub(super) fn embedded(ty: &Type, field: &Field) -> Option<&'static str> {
    if matches!(field.name, "kind" | "apiVersion") && ty.is_root() {
        return Some("TypeMeta");
    }
    field.embedded
}

/// Returns the Go type name of `field`.
pub(super) fn type_name(field: &Field) -> String {
    match (field.go_type, field.ty) {
        (Some(name), Ty::List(_)) => format!("[]{name}"),
        (Some(name), _) => name.to_owned(),
        (None, ty) => plain_type_name(&ty),
    }
}

/// Returns the Go type name of the items of a list or map field.
pub(super) fn item_type_name(field: &Field) -> String {
    let name = type_name(field);
    match name.strip_prefix("[]").or_else(|| name.strip_prefix("map[string]")) {
        Some(item) => item.to_owned(),
        None => name,
    }
}

/// Returns the error for converting `value` (JSON kind `given`) from unstructured to `ty` (Go type
/// `name`). "cannot convert" appears only for types that Go could convert; other scalars give
/// "unrecognized type". Models apimachinery/pkg/runtime/converter.go fromUnstructured.
pub(super) fn conversion_error(given: &str, value: &Value, ty: &Ty, name: &str) -> Str {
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
        // These types implement `UnmarshalJSON`.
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

/// Returns the qualified Go name of a struct; its package is named after the API version.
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
        // These types unmarshal themselves from a string or a number.
        Ty::Time | Ty::MicroTime => "string".into(),
        Ty::IntOrString => "int32".into(),
        Ty::Quantity | Ty::Any => "interface {}".into(),
        Ty::Object(id) => struct_name(id.get()),
        Ty::List(item) => format!("[]{}", plain_type_name(item)),
        Ty::Map(Ty::Quantity) => "v1.ResourceList".into(),
        Ty::Map(item) => format!("map[string]{}", plain_type_name(item)),
    }
}
