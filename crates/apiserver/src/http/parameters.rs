//! Parameters of the query, and what they select.
//!
//! Models apimachinery/pkg/runtime/conversion.go and the selectors of ListOptions.

use std::num::{IntErrorKind, ParseIntError};

use crate::cache::WatchCache;
use crate::custom::Definition;
use orrery_api::labels::{FieldSelector, Selector};
use orrery_api::rpc::{Call, Selection, Version};
use orrery_api::{Object, Resource, Status, Str, Value, quote};

/// The parameters of a query, in order.
pub type Parameters = [(String, String)];

/// What a parameter says, the first of its name; empty if it is not there.
pub fn text<'a>(parameters: &'a Parameters, name: &str) -> &'a str {
    parameters.iter().find(|(known, _)| known == name).map_or("", |(_, value)| value)
}

/// Whether a parameter is there, whatever it says.
pub fn is_given(parameters: &Parameters, name: &str) -> bool {
    parameters.iter().any(|(known, _)| known == name)
}

/// Whether a parameter says yes. Models Convert_Slice_string_To_bool.
pub fn is_on(parameters: &Parameters, name: &str) -> bool {
    let given = parameters.iter().find(|(known, _)| known == name);
    given.is_some_and(|(_, value)| value != "0" && !value.eq_ignore_ascii_case("false"))
}

/// A number; `None` if it is not there.
pub fn number(parameters: &Parameters, name: &str) -> Result<Option<i64>, Status> {
    if !is_given(parameters, name) {
        return Ok(None);
    }
    let text = text(parameters, name);
    let number = text.parse::<i64>().map(Some);
    number.map_err(|error| Status::bad_request(unparsed("ParseInt", text, &error)))
}

/// What Go's strconv says of a text that is no number.
pub fn unparsed(function: &str, text: &str, error: &ParseIntError) -> String {
    let why = match error.kind() {
        IntErrorKind::PosOverflow | IntErrorKind::NegOverflow => "value out of range",
        _ => "invalid syntax",
    };
    format!("strconv.{function}: parsing {}: {why}", quote(text))
}

/// Which objects of `resource` are meant, as of now.
pub fn selection(
    resource: Resource,
    namespace: &Str,
    parameters: &Parameters,
) -> Result<Selection, Status> {
    let labels = Selector::parse(text(parameters, "labelSelector"))
        .map_err(|error| Status::bad_request(error.to_string()))?;
    let fields = FieldSelector::parse(text(parameters, "fieldSelector")).map_err(|term| {
        Status::bad_request(format!("invalid selector: '{term}'; can't understand '{term}'"))
    })?;
    // Lists hear it without heeding it.
    number(parameters, "timeoutSeconds")?;
    let limit = number(parameters, "limit")?.and_then(|limit| u64::try_from(limit).ok());
    let (limit, version) = (limit.unwrap_or(0), Version::Newest);
    let (namespace, continuation) = (namespace.clone(), text(parameters, "continue").into());
    Ok(Selection { resource, namespace, labels, fields, version, limit, continuation })
}

/// Refuses a call that selects objects by what objects of its resource cannot be selected by.
pub fn selectable(cache: &WatchCache, call: &Call) -> Result<(), Status> {
    let (Call::List(selection)
    | Call::Watch { selection, .. }
    | Call::DeleteCollection { selection, .. }) = call
    else {
        return Ok(());
    };
    let definition = Definition::of(cache, selection.resource);
    let is_selectable = |path: &str| {
        is_selectable(selection.resource, path)
            || definition.as_ref().is_some_and(|definition| definition.selects(path))
    };
    match selection.fields.paths().find(|path| !is_selectable(path)) {
        Some(path) => Err(Status::bad_request(not_selectable(selection.resource, path))),
        None => Ok(()),
    }
}

/// What is said of a field by which nothing can be selected. Models the functions of pkg/apis that
/// convert field labels; kinds without one have that of all.
fn not_selectable(resource: Resource, path: &str) -> String {
    const NAMED: [Resource; 9] = [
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
        named if named.is_custom() || NAMED.contains(&named) => {
            format!("field label not supported: {path}")
        }
        _ => format!(
            "{} is not a known field selector: only \"metadata.name\", \"metadata.namespace\"",
            quote(path)
        ),
    }
}

/// Whether objects of `resource` can be selected by the field at `path`. Models
/// AddFieldLabelConversionFunc as the versions of pkg/apis call it.
fn is_selectable(resource: Resource, path: &str) -> bool {
    // What is known beyond the fields that the simulation selects by.
    let known = match resource {
        Resource::SECRETS => path == "type",
        Resource::JOBS => path == "status.successful",
        Resource::CERTIFICATESIGNINGREQUESTS => path == "spec.signerName",
        _ => false,
    };
    let nothing = Value::map::<&str, 0>([]);
    known || Object::load(resource, &nothing).field(path).is_some()
}

/// Who is noted as the manager of the fields that change: who the parameter names, or the program
/// that asks. Models managerOrUserAgent.
pub fn manager(parameters: &Parameters, agent: &str) -> Str {
    let program = agent.split('/').next().unwrap_or_default();
    let named = text(parameters, "fieldManager");
    let name = if named.is_empty() { program } else { named };
    // The longest name a manager may have; longer programs' names are cut.
    name.chars().filter(|c| !c.is_control()).take(128).collect::<String>().into()
}
