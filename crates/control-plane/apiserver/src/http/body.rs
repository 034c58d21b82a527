//! Request body decoding: JSON, YAML and patches.
//!
//! Models apimachinery/pkg/runtime/serializer and the handlers that decode request bodies.

use super::negotiation::{self, MediaType};
use super::request_info::RequestInfo;
use orrery_api::rpc::Patch;
use orrery_api::{Fields, HttpRequest, Reason, Status, Value};
use orrery_manifest as manifest;

/// Decodes a request body according to its `Content-Type`.
pub(super) fn decode(http: &HttpRequest) -> Result<Value, Status> {
    let media = negotiation::from_content_type(http.header("content-type"))?;
    decode_as(media, &http.body).map(|(value, _)| value)
}

/// Returns the value, and whether the text is known to repeat no key.
fn decode_as(media: MediaType, text: &str) -> Result<(Value, bool), Status> {
    match media {
        MediaType::Json => checked_json(text),
        MediaType::Yaml => Ok((yaml(text)?, false)),
    }
}

/// Decodes the object in a request body, defaulting `apiVersion` and `kind` from the path.
pub(super) fn object(http: &HttpRequest, info: &RequestInfo) -> Result<Value, Status> {
    checked_object(http, info).map(|(value, _)| value)
}

/// Returns what [`object`] does, and whether the body is known to repeat no key.
pub(super) fn checked_object(
    http: &HttpRequest,
    info: &RequestInfo,
) -> Result<(Value, bool), Status> {
    let kind = match info.subresource.as_str() {
        "scale" => "Scale",
        "eviction" => "Eviction",
        "binding" => "Binding",
        "token" => "TokenRequest",
        _ => info.kind,
    };
    let unrecognized = |reason: &str| {
        Status::bad_request(format!(
            "the object provided is unrecognized (must be of type {kind}): couldn't get \
             version/kind; json parse error: {reason} ({})",
            summarize_data(&http.body)
        ))
    };
    let media = negotiation::from_content_type(http.header("content-type"))?;
    let (mut value, has_unique_keys) =
        decode_as(media, &http.body).map_err(|status| unrecognized(&status.message))?;
    if value.as_map().is_none() {
        return Err(unrecognized(&format!(
            "json: cannot unmarshal {} into Go value of type struct {{ APIVersion string \
             \"json:\\\"apiVersion,omitempty\\\"\"; Kind string \"json:\\\"kind,omitempty\\\"\" }}",
            value.go_kind()
        )));
    }
    if info.subresource.is_empty() || info.subresource == "status" || info.subresource == "finalize"
    {
        for (field, default) in [("apiVersion", info.group_version.clone()), ("kind", kind.into())]
        {
            if value.at(field).is_empty() {
                *value.entry(field) = default.into();
            }
        }
    }
    Ok((value, has_unique_keys))
}

/// Returns the start of an undecodable body for an error message, in hexadecimal unless it looks
/// like a JSON object. Models summarizeData.
fn summarize_data(body: &str) -> String {
    const PREFIX_LEN: usize = 30;
    let bytes = &body.as_bytes()[..body.len().min(PREFIX_LEN)];
    let prefix = match bytes.first() {
        None => return "<empty>".to_owned(),
        Some(b'{') => String::from_utf8_lossy(bytes).into_owned(),
        Some(_) => bytes.iter().map(|byte| format!("{byte:02x}")).collect(),
    };
    if body.len() > PREFIX_LEN { prefix + " ..." } else { prefix }
}

/// The patch media types.
const JSON_PATCH: &str = "application/json-patch+json";
const MERGE_PATCH: &str = "application/merge-patch+json";
const STRATEGIC_PATCH: &str = "application/strategic-merge-patch+json";
const APPLY_PATCH: &str = "application/apply-patch+yaml";

fn patch_type(http: &HttpRequest) -> &str {
    http.header("content-type").split(';').next().unwrap_or_default().trim()
}

/// Returns whether the patch is a server-side apply. Fails on an unknown patch type.
pub(super) fn is_apply(http: &HttpRequest) -> Result<bool, Status> {
    const PATCHES: [&str; 4] = [JSON_PATCH, MERGE_PATCH, STRATEGIC_PATCH, APPLY_PATCH];
    match patch_type(http) {
        known if PATCHES.contains(&known) => Ok(known == APPLY_PATCH),
        // Upstream's router returns this message before the API handler runs.
        _ => {
            let text = "415: Unsupported Media Type";
            Err(Status::new(415, Reason::UnsupportedMediaType, text))
        }
    }
}

/// Decodes the patch in a request body. The caller has already checked its media type.
pub(super) fn patch(http: &HttpRequest, force: bool) -> Result<Patch, Status> {
    const DECODING: &str = "error decoding patch: ";
    let patch = || {
        let with_context =
            |status: Status| Status::bad_request([DECODING, &status.message].concat());
        json(&http.body).map_err(with_context)
    };
    // A null patch is a no-op, except that a JSON merge patch rejects it.
    let null_to_empty = |value| if value == Value::Null { Fields::new().into() } else { value };
    Ok(match patch_type(http) {
        JSON_PATCH => Patch::Json(patch()?),
        MERGE_PATCH => match patch()? {
            Value::Null => return Err(Status::bad_request("Invalid JSON Patch")),
            patch => Patch::Merge(require_object(patch, DECODING)?),
        },
        APPLY_PATCH => {
            const UNMARSHALLING: &str =
                "error decoding YAML: error unmarshaling JSON: while decoding JSON: ";
            Patch::Apply(require_object(null_to_empty(yaml(&http.body)?), UNMARSHALLING)?, force)
        }
        _ => Patch::Strategic(require_object(null_to_empty(json(&http.body)?), "")?),
    })
}

/// Checks that a patch is an object. `context` prefixes the error message.
fn require_object(value: Value, context: &str) -> Result<Value, Status> {
    match value.as_map() {
        Some(_) => Ok(value),
        None => {
            let kind = value.go_kind();
            Err(Status::bad_request(format!(
                "{context}json: cannot unmarshal {kind} into Go value of type \
                 map[string]interface {{}}"
            )))
        }
    }
}

fn json(text: &str) -> Result<Value, Status> {
    checked_json(text).map(|(value, _)| value)
}

/// Returns the value, and whether the text repeats no key.
fn checked_json(text: &str) -> Result<(Value, bool), Status> {
    if text.trim().is_empty() {
        return Err(Status::bad_request("unexpected end of JSON input"));
    }
    let (value, duplicates) = manifest::parse_json_with_duplicates(text)
        .map_err(|error| Status::bad_request(error.to_string()))?;
    Ok((value, duplicates.is_empty()))
}

fn yaml(text: &str) -> Result<Value, Status> {
    let (mut documents, error) = manifest::read(text);
    match (error, documents.len()) {
        (Some(error), _) => Err(Status::bad_request(error.message)),
        (None, 0) => Ok(Value::Null),
        (None, _) => Ok(documents.swap_remove(0).value),
    }
}
