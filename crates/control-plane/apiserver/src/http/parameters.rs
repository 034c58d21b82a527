//! Query parameters: typed accessors, and label and field selectors.
//!
//! Models apimachinery/pkg/runtime/conversion.go and the selectors of ListOptions.

use std::num::{IntErrorKind, ParseIntError};

use crate::cache::WatchCache;
use crate::custom::Definition;
use orrery_api::labels::{FieldSelector, Selector};
use orrery_api::rpc::{Call, Selection, Version};
use orrery_api::{Object, Resource, Status, Str, Value, quote};

/// Query parameters, in request order.
pub(super) type Parameters = [(String, String)];

/// Returns a parameter's first value, or the empty string if it is absent.
pub(super) fn text<'a>(parameters: &'a Parameters, name: &str) -> &'a str {
    parameters.iter().find(|(key, _)| key == name).map_or("", |(_, value)| value)
}

/// Returns whether a parameter is present, with any value.
pub(super) fn is_present(parameters: &Parameters, name: &str) -> bool {
    parameters.iter().any(|(key, _)| key == name)
}

/// Parses a boolean parameter. Models Convert_Slice_string_To_bool.
pub(super) fn is_true(parameters: &Parameters, name: &str) -> bool {
    let found = parameters.iter().find(|(key, _)| key == name);
    found.is_some_and(|(_, value)| value != "0" && !value.eq_ignore_ascii_case("false"))
}

/// Parses an integer parameter; `None` if it is absent.
pub(super) fn number(parameters: &Parameters, name: &str) -> Result<Option<i64>, Status> {
    if !is_present(parameters, name) {
        return Ok(None);
    }
    let text = text(parameters, name);
    let number = text.parse::<i64>().map(Some);
    number.map_err(|error| Status::bad_request(strconv_error("ParseInt", text, &error)))
}

/// Formats an integer parse error as Go's strconv does.
pub(super) fn strconv_error(function: &str, text: &str, error: &ParseIntError) -> String {
    let reason = match error.kind() {
        IntErrorKind::PosOverflow | IntErrorKind::NegOverflow => "value out of range",
        _ => "invalid syntax",
    };
    format!("strconv.{function}: parsing {}: {reason}", quote(text))
}

/// Parses the selectors and pagination options into a selection at the latest version.
pub(super) fn selection(
    resource: Resource,
    namespace: &Str,
    parameters: &Parameters,
) -> Result<Selection, Status> {
    let labels = Selector::parse(text(parameters, "labelSelector"))
        .map_err(|error| Status::bad_request(error.to_string()))?;
    let fields = FieldSelector::parse(text(parameters, "fieldSelector")).map_err(|term| {
        Status::bad_request(format!("invalid selector: '{term}'; can't understand '{term}'"))
    })?;
    // Lists validate `timeoutSeconds` but ignore it.
    number(parameters, "timeoutSeconds")?;
    let limit = number(parameters, "limit")?.and_then(|limit| u64::try_from(limit).ok());
    let limit = limit.unwrap_or(0);
    let version = Version::Newest;
    let namespace = namespace.clone();
    let continuation = text(parameters, "continue").into();
    Ok(Selection { resource, namespace, labels, fields, version, limit, continuation })
}

/// Rejects a call whose field selector uses a field that its resource does not support.
pub(crate) fn validate_field_selector(cache: &WatchCache, call: &Call) -> Result<(), Status> {
    let (Call::List(selection)
    | Call::Watch { selection, .. }
    | Call::DeleteCollection { selection, .. }) = call
    else {
        return Ok(());
    };
    let definition = Definition::of(cache, selection.resource);
    let is_selectable = |path: &str| {
        is_selectable(selection.resource, path)
            || definition.as_ref().is_some_and(|definition| definition.is_selectable(path))
    };
    match selection.fields.paths().find(|path| !is_selectable(path)) {
        Some(path) => Err(Status::bad_request(unsupported_field_message(selection.resource, path))),
        None => Ok(()),
    }
}

/// Formats the error for an unsupported field selector. Models the field label conversion functions
/// of pkg/apis; kinds without one use the default.
fn unsupported_field_message(resource: Resource, path: &str) -> String {
    const WITH_CONVERSION_FUNC: [Resource; 9] = [
        Resource::PODS,
        Resource::NODES,
        Resource::REPLICATIONCONTROLLERS,
        Resource::EVENTS,
        Resource::EVENTS_EVENTS,
        Resource::NAMESPACES,
        Resource::SECRETS,
        Resource::SERVICES,
        Resource::CERTIFICATESIGNINGREQUESTS,
    ];
    match resource {
        Resource::JOBS => format!("field label {} not supported for Job", quote(path)),
        named if named.is_custom() || WITH_CONVERSION_FUNC.contains(&named) => {
            format!("field label not supported: {path}")
        }
        _ => format!(
            "{} is not a known field selector: only \"metadata.name\", \"metadata.namespace\"",
            quote(path)
        ),
    }
}

/// Returns whether `resource` supports a field selector on `path`. Models the
/// AddFieldLabelConversionFunc calls in pkg/apis.
fn is_selectable(resource: Resource, path: &str) -> bool {
    // These fields are accepted in addition to those that `Object::field` supports.
    let is_extra = match resource {
        Resource::EVENTS_EVENTS => {
            return core_event_field(path).is_some_and(|it| is_selectable(Resource::EVENTS, &it));
        }
        Resource::SECRETS => path == "type",
        Resource::JOBS => path == "status.successful",
        Resource::CERTIFICATESIGNINGREQUESTS => path == "spec.signerName",
        _ => false,
    };
    let empty = Value::map::<&str, 0>([]);
    is_extra || Object::load(resource, &empty).field(path).is_some()
}

/// Returns the field of a core Event for a selectable field of an `events.k8s.io` Event.
fn core_event_field(path: &str) -> Option<Str> {
    match path.split_once('.').unwrap_or((path, "")) {
        ("regarding", field) => Some(format!("involvedObject.{field}").into()),
        ("reportingController", "") => Some("reportingComponent".into()),
        ("metadata" | "reason" | "type", _) => Some(path.into()),
        _ => None,
    }
}

/// Converts the field selector of `call`, the `requested` call on the storage version.
pub(crate) fn convert_field_selector(requested: &Call, call: &mut Call) {
    if requested.resource() == Resource::EVENTS_EVENTS
        && let Call::List(selection)
        | Call::Watch { selection, .. }
        | Call::DeleteCollection { selection, .. } = call
    {
        selection.fields =
            selection.fields.with_paths(|path| core_event_field(path).unwrap_or_default());
    }
}

/// Returns the field manager: the `fieldManager` parameter, or else the user agent's program name.
/// Models managerOrUserAgent.
pub(super) fn field_manager(parameters: &Parameters, agent: &str) -> Str {
    let program = agent.split('/').next().unwrap_or_default();
    let named = text(parameters, "fieldManager");
    let name = if named.is_empty() { program } else { named };
    // Names are truncated to the maximum field manager length.
    name.chars().filter(|c| !c.is_control()).take(128).collect::<String>().into()
}
