//! Request body decoding: checks types, collects unknown fields and canonicalizes values.
//!
//! Decoding is generic over kinds, except for the Go type names in `go`. Models sigs.k8s.io/json
//! UnmarshalStrict into the Go types, and their encoding back to JSON, with the same error
//! messages.

mod go;
mod path;
mod quantity;
mod timestamp;

pub use path::{Path, Step};

use super::schema::{Field, Ty, Type};
use super::{Fields, Resource, Str, Value, base64, json, quote};
use crate::fields::compare_keys;

/// A decoded object, with its unknown fields and type errors.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Decoded {
    /// The canonical value. Unknown, empty and mistyped fields are dropped, structs that Go always
    /// serializes are added, and quantities, times and bytes are normalized.
    pub value: Value,
    /// The paths of unknown fields, in input order.
    pub unknown: Vec<Path>,
    /// The decoding errors, in input order.
    pub mistakes: Vec<DecodeError>,
}

/// An error for a value that cannot be decoded into its field.
#[derive(Clone, PartialEq, Debug)]
pub struct DecodeError {
    /// The path of the value.
    pub path: Path,
    /// The error message, such as `json: cannot unmarshal string into Go struct field
    /// DeploymentSpec.spec.replicas of type int32`.
    pub text: Str,
    /// The message used instead for the result of a strategic merge patch, which is converted from
    /// unstructured field by field: `cannot convert int64 to string`.
    pub conversion: Str,
    /// Whether the error aborts decoding, as in types with their own `UnmarshalJSON` (quantities,
    /// times, `IntOrString`). A fatal error is reported in preference to earlier non-fatal ones.
    pub fatal: bool,
}

/// The maximum number of unknown fields reported.
const UNKNOWN_MAX: usize = 100;

/// Decodes `value` as an object of `resource`.
///
/// # Errors
///
/// Returns the API server's message if the kind or a field's type is wrong. Unknown fields are not
/// errors here: the request decides whether to reject, warn about or ignore them; see
/// [`Decoded::strict`].
pub fn decode(resource: Resource, value: &Value) -> Result<Decoded, Str> {
    let api_version = value.at("apiVersion").text();
    let kind = value.at("kind").text();
    if let Some(reason) = kind_mismatch(resource, api_version, kind) {
        let version = api_version.rsplit('/').next().unwrap_or_default();
        return Err(format_decode_error(kind, version, resource.info().kind, &reason));
    }
    let decoded = examine(resource.ty(), value);
    match decoded.error() {
        Some(error) => Err(cannot_be_handled(resource, &error.text)),
        None => Ok(decoded),
    }
}

/// Returns the error message if the object's kind is unregistered or is not the kind of `resource`.
fn kind_mismatch(resource: Resource, api_version: &str, kind: &str) -> Option<String> {
    let info = resource.info();
    if kind.is_empty() || kind == info.kind && Resource::of_kind(api_version, kind).is_some() {
        return None;
    }
    let Some(found) = Resource::of_kind(api_version, kind) else {
        let kind = quote(kind);
        let version = quote(api_version);
        return Some(format!(
            "no kind {kind} is registered for version {version} in scheme \
             \"pkg/api/legacyscheme/scheme.go:30\"",
        ));
    };
    // Internal types live in a Go package named after their API group.
    let package = match info.group {
        "" => "core",
        group => group.split('.').next().unwrap_or(group),
    };
    let version = found.info().version;
    let wanted = info.kind;
    Some(format!("converting ({version}.{kind}) to ({package}.{wanted}): unknown conversion"))
}

/// Formats the decoding error for an object of `resource`:
/// `Pod in version "v1" cannot be handled as a Pod: …`. Models
/// apiserver/pkg/endpoints/handlers/create.go transformDecodeError.
pub fn cannot_be_handled(resource: Resource, reason: &str) -> Str {
    let info = resource.info();
    format_decode_error(info.kind, info.version, info.kind, reason)
}

fn format_decode_error(kind: &str, version: &str, expected: &str, reason: &str) -> Str {
    let version = quote(version);
    format!("{kind} in version {version} cannot be handled as a {expected}: {reason}").into()
}

/// Decodes `value` as `ty`, collecting errors instead of failing.
pub fn examine(ty: &'static Type, value: &Value) -> Decoded {
    let mut decoder = Decoder::default();
    let decoded = decoder.decode_root(ty, value).unwrap_or_default();
    Decoded { value: decoded, unknown: decoder.unknown, mistakes: decoder.errors }
}

/// Returns the value that decoding gives the field `name` of `ty` when it is not set.
pub fn unset_field(ty: &'static Type, name: &str) -> Value {
    ty.field(name).and_then(unset_value).unwrap_or_default()
}

impl Decoded {
    /// Returns the error that the API server reports: the first fatal one, or else the first.
    pub fn error(&self) -> Option<&DecodeError> {
        self.mistakes.iter().find(|error| error.fatal).or(self.mistakes.first())
    }

    /// Returns the error for `fieldValidation=Strict` if there are unknown fields: `strict decoding
    /// error: unknown field "spec.replica", unknown field "spec.foo"`.
    pub fn strict(&self) -> Option<Str> {
        if self.unknown.is_empty() {
            return None;
        }
        Some(format!("strict decoding error: {}", self.warnings().join(", ")).into())
    }

    /// Returns the warnings for `fieldValidation=Warn`, one per unknown field.
    pub fn warnings(&self) -> Vec<String> {
        let unknown = self.unknown.iter().take(UNKNOWN_MAX);
        unknown.map(|path| format!("unknown field {}", quote(&path.to_string()))).collect()
    }
}

#[derive(Default)]
struct Decoder {
    path: Path,
    /// The current field path as Go's errors print it, including embedded structs.
    fields: Vec<&'static str>,
    /// The name of the struct type that declares the current field.
    owner: &'static str,
    unknown: Vec<Path>,
    errors: Vec<DecodeError>,
}

/// The destination of a value, which determines the Go type named in errors.
#[derive(Clone, Copy)]
struct Slot {
    field: &'static Field,
    /// Whether the value is an item of the list or map in `field`.
    item: bool,
}

impl Slot {
    fn type_name(self, ty: &Ty) -> String {
        match (self.item, ty) {
            (_, Ty::Time | Ty::MicroTime) => "string".into(),
            (_, Ty::IntOrString) => "int32".into(),
            (false, _) => go::type_name(self.field),
            (true, _) => go::item_type_name(self.field),
        }
    }
}

impl Decoder {
    /// Decodes the top-level object.
    fn decode_root(&mut self, ty: &'static Type, value: &Value) -> Option<Value> {
        match value {
            Value::Map(_) | Value::Null => Some(self.decode_struct(ty, value)),
            other => {
                let kind = other.go_kind();
                let name = go::struct_name(ty);
                let text = format!("json: cannot unmarshal {kind} into Go value of type {name}");
                self.push_error(text, false);
                None
            }
        }
    }

    /// Decodes a struct's fields in input order, and returns them as Go would serialize them.
    fn decode_struct(&mut self, ty: &'static Type, value: &Value) -> Value {
        let mut out = Fields::new();
        let given = value.as_map();
        out.reserve(given.map_or(0, Fields::len));
        // The keys and the type's fields are both sorted.
        let mut declared = ty.fields.iter().peekable();
        for (key, item) in given.iter().flat_map(|fields| fields.iter()) {
            let key_text = key.as_str();
            while declared.next_if(|it| compare_keys(it.name, key_text).is_lt()).is_some() {}
            let Some(field) = declared.next_if(|it| it.name == key_text) else {
                // Open types keep undeclared fields; the CRD's schema validates those.
                if ty.is_open() {
                    out.insert(key.clone(), item.clone());
                    continue;
                }
                self.unknown.push(self.path.key(key.clone()));
                continue;
            };
            let depth = self.fields.len();
            self.fields.extend(go::embedded(ty, field));
            self.fields.push(field.name);
            self.path.0.push(Step::Key(Str::new_static(field.name)));
            let outer = std::mem::replace(&mut self.owner, ty.name);
            let slot = Slot { field, item: false };
            let decoded =
                if item.is_null() { None } else { self.decode_value(&field.ty, item, slot) };
            self.owner = outer;
            self.path.0.pop();
            self.fields.truncate(depth);
            if let Some(value) = decoded.filter(|value| is_serialized(field, value)) {
                // Empty lists and maps come back from storage as null.
                let is_empty_collection =
                    matches!(field.ty, Ty::List(_) | Ty::Map(_)) && value.is_empty();
                let value = if is_empty_collection { Value::Null } else { value };
                out.insert(Str::new_static(field.name), value);
            }
        }
        for field in &ty.fields {
            if !out.contains_key(field.name)
                && let Some(value) = unset_value(field)
            {
                out.insert(Str::new_static(field.name), value);
            }
        }
        out.into()
    }

    /// Decodes a non-null value. Returns `None` after recording an error.
    fn decode_value(&mut self, ty: &'static Ty, value: &Value, slot: Slot) -> Option<Value> {
        match (ty, value) {
            (Ty::Any, _) | (Ty::Bool, Value::Bool(_)) => Some(value.clone()),
            (Ty::Text, Value::Str(text)) => Some(Value::Str(text.clone())),
            (Ty::Int64, Value::Int(_)) | (Ty::Double, Value::Int(_) | Value::Float(_)) => {
                Some(value.clone())
            }
            (Ty::Int32, Value::Int(number)) if i32::try_from(*number).is_ok() => {
                Some(value.clone())
            }
            (Ty::Int32 | Ty::Int64, Value::Int(_) | Value::Float(_)) => {
                self.push_type_error(&number_kind(value), value, ty, slot.type_name(ty), false)
            }
            (Ty::Bytes, Value::Str(text)) => self.bytes(text),
            (Ty::Object(id), Value::Map(_)) => Some(self.decode_struct(id.get(), value)),
            (Ty::List(item), Value::List(items)) => Some(self.list(item, items, slot)),
            (Ty::Map(item), Value::Map(fields)) => Some(self.map(item, fields, slot)),
            (Ty::Quantity, _) => {
                let parsed = quantity::canonical(value);
                parsed.map_err(|text| self.push_error(text, true)).ok()
            }
            (Ty::IntOrString, _) => self.int_or_string(value),
            (Ty::Time | Ty::MicroTime, Value::Str(text)) => {
                let parsed = timestamp::canonical(text, matches!(ty, Ty::MicroTime));
                parsed.map_err(|text| self.push_error(text, true)).ok()
            }
            (Ty::Time | Ty::MicroTime, _) => {
                self.push_type_error(value.go_kind(), value, ty, "string".into(), true)
            }
            _ => self.push_type_error(value.go_kind(), value, ty, slot.type_name(ty), false),
        }
    }

    fn list(&mut self, ty: &'static Ty, items: &[Value], slot: Slot) -> Value {
        let mut out = Vec::with_capacity(items.len());
        for (index, item) in items.iter().enumerate() {
            self.path.0.push(Step::Index(index));
            out.push(self.item(ty, item, slot));
            self.path.0.pop();
        }
        out.into()
    }

    fn map(&mut self, ty: &'static Ty, fields: &Fields, slot: Slot) -> Value {
        let mut out = Fields::new();
        out.reserve(fields.len());
        for (key, item) in fields.iter() {
            self.path.0.push(Step::Key(key.clone()));
            out.insert(key.clone(), self.item(ty, item, slot));
            self.path.0.pop();
        }
        out.into()
    }

    /// Decodes a list or map item. A null or invalid item becomes the zero value of its type.
    fn item(&mut self, ty: &'static Ty, value: &Value, slot: Slot) -> Value {
        let slot = Slot { item: true, ..slot };
        let decoded = if value.is_null() { None } else { self.decode_value(ty, value, slot) };
        decoded.unwrap_or_else(|| match ty {
            Ty::Bytes => "".into(),
            _ => zero_value(ty),
        })
    }

    fn int_or_string(&mut self, value: &Value) -> Option<Value> {
        match value {
            Value::Str(text) => Some(Value::Str(text.clone())),
            Value::Int(number) if i32::try_from(*number).is_ok() => Some(value.clone()),
            Value::Int(_) | Value::Float(_) => self.push_type_error(
                &number_kind(value),
                value,
                &Ty::IntOrString,
                "int32".into(),
                true,
            ),
            other => {
                self.push_type_error(other.go_kind(), other, &Ty::IntOrString, "int32".into(), true)
            }
        }
    }

    fn bytes(&mut self, text: &str) -> Option<Value> {
        match base64::decode(text) {
            Ok(bytes) => Some(base64::encode(&bytes).into()),
            Err(error) => {
                self.push_error(format!("illegal base64 data at input byte {}", error.0), false);
                None
            }
        }
    }

    /// Records that `value` (`given` in the message) cannot be unmarshaled into `ty` (`name` in the
    /// message).
    fn push_type_error(
        &mut self,
        given: &str,
        value: &Value,
        ty: &Ty,
        name: String,
        fatal: bool,
    ) -> Option<Value> {
        let owner = self.owner;
        let field = self.fields.join(".");
        let text = format!(
            "json: cannot unmarshal {given} into Go struct field {owner}.{field} of type {name}"
        );
        let conversion = go::conversion_error(given, value, ty, &name);
        let path = self.path.clone();
        self.errors.push(DecodeError { path, text: text.into(), conversion, fatal });
        None
    }

    fn push_error(&mut self, text: String, fatal: bool) {
        let path = self.path.clone();
        let text = Str::from(text);
        self.errors.push(DecodeError { path, conversion: text.clone(), text, fatal });
    }
}

/// Returns whether Go serializes the field with this value. `omitempty` drops zero values, but
/// never structs.
fn is_serialized(field: &Field, value: &Value) -> bool {
    match field.ty {
        Ty::Object(_) | Ty::Time | Ty::MicroTime | Ty::Quantity | Ty::IntOrString => true,
        // Raw JSON is kept even when empty.
        Ty::Any => !value.is_null(),
        _ => field.always || field.pointer || !value.is_empty(),
    }
}

/// Returns the value that Go serializes for an unset field, if any.
fn unset_value(field: &'static Field) -> Option<Value> {
    match field.ty {
        Ty::Time | Ty::MicroTime if field.required || !field.pointer => Some(Value::Null),
        Ty::Object(_) | Ty::Quantity | Ty::IntOrString if !field.pointer => {
            Some(zero_value(&field.ty))
        }
        _ if !field.always => None,
        Ty::Bool | Ty::Int32 | Ty::Int64 | Ty::Double | Ty::Text if !field.pointer => {
            Some(zero_value(&field.ty))
        }
        _ => Some(Value::Null),
    }
}

/// Returns the JSON form of the zero value of a non-pointer Go type.
fn zero_value(ty: &Ty) -> Value {
    match ty {
        Ty::Bool => Value::Bool(false),
        Ty::Int32 | Ty::Int64 | Ty::Double | Ty::IntOrString => Value::Int(0),
        Ty::Text => "".into(),
        Ty::Quantity => "0".into(),
        Ty::Object(id) => Decoder::default().decode_struct(id.get(), &Value::Null),
        Ty::Bytes | Ty::Time | Ty::MicroTime | Ty::Any | Ty::List(_) | Ty::Map(_) => Value::Null,
    }
}

/// Describes a number as Go's unmarshal errors do: `number 3.5`.
fn number_kind(value: &Value) -> String {
    match value {
        Value::Float(number) => format!("number {}", json::float(*number)),
        other => format!("number {}", other.to_json()),
    }
}
