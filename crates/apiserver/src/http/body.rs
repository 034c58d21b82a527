//! Request body decoding: JSON, YAML and patches.
//!
//! Models apimachinery/pkg/runtime/serializer and the handlers that decode request bodies.

use super::media::{self, Media};
use super::path::Place;
use orrery_api::rpc::Patch;
use orrery_api::{Fields, HttpRequest, Reason, Status, Value};
use orrery_manifest as manifest;

/// Decodes a request body according to its `Content-Type`.
pub fn of(http: &HttpRequest) -> Result<Value, Status> {
    read(media::of_body(http.header("content-type"))?, &http.body)
}

fn read(media: Media, text: &str) -> Result<Value, Status> {
    match media {
        Media::Json => json(text),
        Media::Yaml => yaml(text),
    }
}

/// Decodes the object in a request body, defaulting `apiVersion` and `kind` from the path.
pub fn object(http: &HttpRequest, place: &Place) -> Result<Value, Status> {
    let kind = match place.part.as_str() {
        "scale" => "Scale",
        "eviction" => "Eviction",
        "binding" => "Binding",
        "token" => "TokenRequest",
        _ => place.kind,
    };
    let unrecognized = |why: &str| {
        Status::bad_request(format!(
            "the object provided is unrecognized (must be of type {kind}): couldn't get \
             version/kind; json parse error: {why} ({})",
            beginning(&http.body)
        ))
    };
    let media = media::of_body(http.header("content-type"))?;
    let mut value = read(media, &http.body).map_err(|status| unrecognized(&status.message))?;
    if value.as_map().is_none() {
        return Err(unrecognized(&format!(
            "json: cannot unmarshal {} into Go value of type struct {{ APIVersion string \
             \"json:\\\"apiVersion,omitempty\\\"\"; Kind string \"json:\\\"kind,omitempty\\\"\" }}",
            value.go_kind()
        )));
    }
    if place.part.is_empty() || place.part == "status" || place.part == "finalize" {
        for (field, own) in [("apiVersion", place.group_version.clone()), ("kind", kind.into())] {
            if value.at(field).is_empty() {
                *value.entry(field) = own.into();
            }
        }
    }
    Ok(value)
}

/// Returns the start of an undecodable body for an error message, in hexadecimal unless it looks
/// like a JSON object. Models summarizeData.
fn beginning(body: &str) -> String {
    const SHOWN: usize = 30;
    let bytes = &body.as_bytes()[..body.len().min(SHOWN)];
    let shown = match bytes.first() {
        None => return "<empty>".to_owned(),
        Some(b'{') => String::from_utf8_lossy(bytes).into_owned(),
        Some(_) => bytes.iter().map(|byte| format!("{byte:02x}")).collect(),
    };
    if body.len() > SHOWN { shown + " ..." } else { shown }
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
pub fn applies(http: &HttpRequest) -> Result<bool, Status> {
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
pub fn patch(http: &HttpRequest, force: bool) -> Result<Patch, Status> {
    const DECODING: &str = "error decoding patch: ";
    let patch = || {
        let said = |status: Status| Status::bad_request([DECODING, &status.message].concat());
        json(&http.body).map_err(said)
    };
    // A null patch is a no-op, except that a JSON merge patch rejects it.
    let nothing = |value| if value == Value::Null { Fields::new().into() } else { value };
    Ok(match patch_type(http) {
        JSON_PATCH => Patch::Json(patch()?),
        MERGE_PATCH => match patch()? {
            Value::Null => return Err(Status::bad_request("Invalid JSON Patch")),
            patch => Patch::Merge(map(patch, DECODING)?),
        },
        APPLY_PATCH => {
            const UNMARSHALLING: &str =
                "error decoding YAML: error unmarshaling JSON: while decoding JSON: ";
            Patch::Apply(map(nothing(yaml(&http.body)?), UNMARSHALLING)?, force)
        }
        _ => Patch::Strategic(map(nothing(json(&http.body)?), "")?),
    })
}

/// Checks that a patch is an object. `context` prefixes the error message.
fn map(value: Value, context: &str) -> Result<Value, Status> {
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
    if text.trim().is_empty() {
        return Err(Status::bad_request("unexpected end of JSON input"));
    }
    manifest::parse_json(text).map_err(|error| Status::bad_request(error.to_string()))
}

fn yaml(text: &str) -> Result<Value, Status> {
    let (mut documents, error) = manifest::read(text);
    match (error, documents.len()) {
        (Some(error), _) => Err(Status::bad_request(error.message)),
        (None, 0) => Ok(Value::Null),
        (None, _) => Ok(documents.swap_remove(0).value),
    }
}
