//! Field errors (`field.ErrorList`), with upstream's messages.
//!
//! Models apimachinery/pkg/util/validation/field/errors.go.

use std::borrow::Cow;
use std::fmt;

use super::Field;
use orrery_api::{Cause, Quantity, Str, Value, quote};
use orrery_sim::{SharedSort, VecSet};

/// Total message size beyond which further errors are dropped. Some validators produce quadratic
/// output, listing every item of one list for each item of another.
const BYTES_MAX: usize = 64 << 20;

/// A list of field errors, in the order they were reported.
#[derive(Debug, Default)]
pub struct Errors {
    causes: Vec<Cause>,
    /// Total length of all messages.
    bytes: usize,
    /// Whether any qualified name is a valid finalizer, including non-standard names without a
    /// domain prefix.
    pub any_finalizer: bool,
}

impl Errors {
    /// Returns whether further errors would be dropped, so that validators with long messages can
    /// stop early.
    pub fn is_full(&self) -> bool {
        self.bytes > BYTES_MAX
    }

    /// Reports a missing required value.
    pub fn required(&mut self, field: &Field, detail: &str) {
        self.push(field, "FieldValueRequired", "Required value", detail);
    }

    /// Reports an invalid value.
    pub fn invalid(&mut self, field: &Field, value: impl Shown, detail: impl AsRef<str>) {
        let head = format!("Invalid value: {}", value.shown());
        self.push(field, "FieldValueInvalid", &head, detail.as_ref());
    }

    /// Reports an invalid value that is too large to print in the message.
    pub fn omitted(&mut self, field: &Field, detail: &str) {
        self.push(field, "FieldValueInvalid", "Invalid value", detail);
    }

    /// Reports a value of the wrong type.
    pub fn type_invalid(&mut self, field: &Field, value: impl Shown, detail: &str) {
        let head = format!("Invalid value: {}", value.shown());
        self.push(field, "FieldValueTypeInvalid", &head, detail);
    }

    /// Reports a value that is not one of `supported`.
    pub fn not_supported(&mut self, field: &Field, value: impl Shown, supported: &[&str]) {
        let head = format!("Unsupported value: {}", value.shown());
        let quoted: Vec<_> = supported.iter().map(|value| quote(value)).collect();
        let detail = match quoted.is_empty() {
            true => String::new(),
            false => format!("supported values: {}", quoted.join(", ")),
        };
        self.push(field, "FieldValueNotSupported", &head, &detail);
    }

    /// Reports a field that is not allowed in the current context.
    pub fn forbidden(&mut self, field: &Field, detail: &str) {
        self.push(field, "FieldValueForbidden", "Forbidden", detail);
    }

    /// Reports a value that must be unique but is not.
    pub fn duplicate(&mut self, field: &Field, value: impl Shown, detail: &str) {
        let head = format!("Duplicate value: {}", value.shown());
        self.push(field, "FieldValueDuplicate", &head, detail);
    }

    /// Reports a reference to something that does not exist.
    pub fn not_found(&mut self, field: &Field, value: impl Shown, detail: &str) {
        let head = format!("Not found: {}", value.shown());
        self.push(field, "FieldValueNotFound", &head, detail);
    }

    /// Reports a value longer than `bytes_max`.
    pub fn too_long(&mut self, field: &Field, bytes_max: usize) {
        let detail = format!("may not be more than {bytes_max} bytes");
        self.push(field, "FieldValueTooLong", "Too long", &detail);
    }

    /// Reports a list with more than `count_max` items.
    pub fn too_many(&mut self, field: &Field, count: usize, count_max: usize) {
        let head = format!("Too many: {count}");
        let noun = if count_max == 1 { "item" } else { "items" };
        let detail = format!("must have at most {count_max} {noun}");
        self.push(field, "FieldValueTooMany", &head, &detail);
    }

    /// Calls [`Errors::invalid`] with the field's string value for each message.
    pub fn each(&mut self, field: &Field, messages: orrery_api::formats::Messages) {
        self.each_of(field, field.text(), messages);
    }

    /// Calls [`Errors::invalid`] with `value` for each message.
    pub fn each_of(&mut self, field: &Field, value: &str, messages: orrery_api::formats::Messages) {
        for message in messages {
            self.invalid(field, value, message);
        }
    }

    /// Reports an invalid value that has no field path; the path prints as `<nil>`.
    pub fn invalid_without_path(&mut self, value: impl Shown, detail: &str) {
        let message = format!("Invalid value: {}: {detail}", value.shown());
        self.add("FieldValueInvalid", message, Str::new_static("<nil>"));
    }

    /// Appends the errors of `other`.
    pub fn append(&mut self, mut other: Self) {
        self.causes.append(&mut other.causes);
        self.bytes += other.bytes;
    }

    pub fn is_empty(&self) -> bool {
        self.causes.is_empty()
    }

    pub fn len(&self) -> usize {
        self.causes.len()
    }

    /// Appends the errors of `other`, sorted by their text.
    pub fn append_sorted(&mut self, mut other: Self) {
        other.causes.shared_sort_by_cached_key(ToString::to_string);
        self.causes.append(&mut other.causes);
        self.bytes += other.bytes;
    }

    /// Returns the errors in order, without duplicates.
    pub fn into_causes(self) -> Vec<Cause> {
        let mut seen = VecSet::new();
        self.causes.into_iter().filter(|cause| seen.insert(cause.clone())).collect()
    }

    fn push(&mut self, field: &Field, reason: &'static str, head: &str, detail: &str) {
        let message = if detail.is_empty() { head.into() } else { format!("{head}: {detail}") };
        self.add(reason, message, field.to_string().into());
    }

    fn add(&mut self, reason: &'static str, message: String, field: Str) {
        if self.is_full() {
            return;
        }
        self.bytes += message.len();
        let reason = Str::new_static(reason);
        self.causes.push(Cause { reason, message: message.into(), field });
    }
}

/// A value that can be printed in a field error. Models field.Error ErrorBody.
pub trait Shown {
    /// Formats the value: strings quoted, other scalars bare, and everything else as JSON.
    fn shown(&self) -> Cow<'_, str>;
}

impl Shown for &str {
    fn shown(&self) -> Cow<'_, str> {
        quote(self).into()
    }
}

impl Shown for &String {
    fn shown(&self) -> Cow<'_, str> {
        quote(self).into()
    }
}

impl Shown for i64 {
    fn shown(&self) -> Cow<'_, str> {
        self.to_string().into()
    }
}

impl Shown for bool {
    fn shown(&self) -> Cow<'_, str> {
        self.to_string().into()
    }
}

/// Prints the quantity as a quoted string.
impl Shown for Quantity {
    fn shown(&self) -> Cow<'_, str> {
        quote(&self.to_string()).into()
    }
}

impl Shown for &Value {
    fn shown(&self) -> Cow<'_, str> {
        match self {
            Value::Str(text) => quote(text).into(),
            other => other.to_json().into(),
        }
    }
}

/// Prints the field's value, not its path.
impl Shown for &Field<'_> {
    fn shown(&self) -> Cow<'_, str> {
        match self.value {
            Value::Str(text) => quote(text).into(),
            other => other.to_json().into(),
        }
    }
}

/// Preformatted JSON that is printed verbatim, such as an apiserver-internal Go struct.
pub struct Json(pub String);

impl Shown for Json {
    fn shown(&self) -> Cow<'_, str> {
        self.0.as_str().into()
    }
}

impl fmt::Display for Json {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn messages_match_upstream() {
        let value = Value::map([("a", Value::from("x")), ("n", Value::Int(3))]);
        let root = Field::root(&value);
        let a = root.at("a");
        let n = root.at("n");
        let mut errors = Errors::default();
        errors.required(&a, "");
        errors.required(&a, "say it");
        errors.invalid(&n, &n, "must be 4");
        errors.invalid(&root.at("none"), &root.at("none"), "must be");
        errors.not_supported(&a, "x", &["A", "B"]);
        errors.forbidden(&a, "not now");
        errors.duplicate(&a, &value, "");
        errors.not_found(&a, "x", "");
        errors.too_long(&a, 10);
        errors.too_many(&a, 3, 1);
        errors.invalid(&a, Quantity::milli(1500), "must be an integer");
        errors.required(&a, "");
        let texts: Vec<_> = errors.into_causes().iter().map(Cause::to_string).collect();
        let expected = [
            "a: Required value",
            "a: Required value: say it",
            "n: Invalid value: 3: must be 4",
            "none: Invalid value: null: must be",
            r#"a: Unsupported value: "x": supported values: "A", "B""#,
            "a: Forbidden: not now",
            r#"a: Duplicate value: {"a":"x","n":3}"#,
            r#"a: Not found: "x""#,
            "a: Too long: may not be more than 10 bytes",
            "a: Too many: 3: must have at most 1 item",
            r#"a: Invalid value: "1500m": must be an integer"#,
        ];
        assert_eq!(texts, expected);
    }
}
