//! `Status` serialization.
//!
//! Models apimachinery's metav1.Status, with fields in Go struct order. Invariant: the details
//! carry the same information as the message, in machine-readable form.

use orrery_api::{Cause, Object, Reason, Resource, Status, Value};

/// Serializes a failure `Status`.
pub(crate) fn failure(status: &Status) -> String {
    let metadata = json_object(string_fields([("continue", &status.continuation)]));
    let mut out = format!(
        "{{\"kind\":\"Status\",\"apiVersion\":\"v1\",\"metadata\":{metadata},\
         \"status\":\"Failure\""
    );
    let mut put = |field: &str, value: Value| {
        out.push_str(&format!(",\"{field}\":{}", value.to_json()));
    };
    put("message", status.message.clone().into());
    let reason = status.reason.as_str();
    if !reason.is_empty() {
        put("reason", reason.into());
    }
    let details = details(status);
    // Errors raised before the object is known still have `details`, as an empty object.
    let has_empty_details = matches!(status.code, 404 | 405 | 406 | 415);
    if details != "{}" || has_empty_details && status.reason != Reason::Unknown {
        out.push_str(&format!(",\"details\":{details}"));
    }
    let code = status.code;
    out + &format!(",\"code\":{code}}}")
}

/// Serializes a success `Status`, with the details of the deleted object, if any.
pub(super) fn success(code: u16, deleted: Option<&Object>) -> String {
    let details = deleted.map(|object| {
        let info = object.resource().info();
        let uid = object.uid().to_string();
        let details =
            [("name", object.name()), ("group", info.group), ("kind", info.plural), ("uid", &uid)];
        format!(",\"details\":{}", json_object(string_fields(details)))
    });
    let details = details.unwrap_or_default();
    // The code is omitted when it is 200.
    let code = if code == 200 { String::new() } else { format!(",\"code\":{code}") };
    format!(
        "{{\"kind\":\"Status\",\"apiVersion\":\"v1\",\"metadata\":{{}},\"status\":\"Success\"\
         {details}{code}}}"
    )
}

fn details(status: &Status) -> String {
    let (kind, group) = kind_and_group(&status.kind);
    let mut fields =
        string_fields([("name", status.name.as_str()), ("group", group), ("kind", kind)]);
    if !status.causes.is_empty() {
        let causes: Vec<String> = status.causes.iter().map(cause).collect();
        fields.push(("causes", format!("[{}]", causes.join(","))));
    }
    if status.retry_after_secs > 0 {
        fields.push(("retryAfterSeconds", status.retry_after_secs.to_string()));
    }
    json_object(fields)
}

fn cause(cause: &Cause) -> String {
    let Cause { reason, message, field } = cause;
    json_object(string_fields([
        ("reason", reason.as_str()),
        ("message", message),
        ("field", field),
    ]))
}

/// Returns the non-empty fields, with JSON-encoded values.
fn string_fields<const N: usize>(fields: [(&'static str, &str); N]) -> Vec<(&'static str, String)> {
    let non_empty = fields.into_iter().filter(|(_, text)| !text.is_empty());
    non_empty.map(|(name, text)| (name, Value::from(text).to_json())).collect()
}

fn json_object(fields: Vec<(&str, String)>) -> String {
    let fields: Vec<String> =
        fields.into_iter().map(|(name, json)| format!("\"{name}\":{json}")).collect();
    format!("{{{}}}", fields.join(","))
}

/// Splits `deployments.apps` into resource and group. An Invalid status names only a kind, whose
/// group is then looked up.
fn kind_and_group(text: &str) -> (&str, &str) {
    if let Some((kind, group)) = text.split_once('.') {
        return (kind, group);
    }
    let is_kind = text.starts_with(|c: char| c.is_ascii_uppercase());
    let found = Resource::served().find(|r| is_kind && r.info().kind == text);
    (text, found.map_or("", |resource| resource.info().group))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_expired_list_carries_the_token_to_continue_with() {
        let status = Status { continuation: "next".into(), ..Status::expired("too old") };
        assert!(failure(&status).contains(r#""metadata":{"continue":"next"}"#));
    }
}
