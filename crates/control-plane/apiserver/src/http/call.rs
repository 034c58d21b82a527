//! Resource request routing: maps a method and path to a typed call.
//!
//! Models the routes of apiserver/pkg/endpoints/installer.go and the request parsing in their
//! handlers.

use super::options::{self, WatchStart, WriteOptions};
use super::parameters::{self, Parameters};
use super::request_info::RequestInfo;
use super::response::{Operation, ResponseFormat};
use super::{body, connect, delete, duplicates, review};
use orrery_api::rpc::{Call, FieldValidation, Part, Payload, Request, Selection, Subject, Version};
use orrery_api::types::Uid;
use orrery_api::{HttpRequest, Reason, Resource, Status, Str, Value, quote};

/// The RPC request that carries the HTTP request, its HTTP request, and the query parameters.
type Incoming<'a> = (&'a Request, &'a HttpRequest, &'a Parameters);

/// Builds the typed request for the resource in `info`, and records in `format` how to respond.
pub(super) fn build_request(
    info: &RequestInfo,
    incoming: Incoming<'_>,
    format: &mut ResponseFormat,
) -> Result<Request, Status> {
    let (request, http, parameters) = incoming;
    format.set_resource(info);
    let mut builder = RequestBuilder {
        request: Request {
            manager: parameters::field_manager(parameters, &request.agent),
            as_table: format.is_table(),
            field_validation: FieldValidation::Ignore,
            ..request.clone()
        },
        info,
        http,
        parameters,
        has_unique_keys: false,
    };
    builder.request.call = match (info.resource, http.method.as_str(), info.subresource.as_str()) {
        (Some(_), _, "log" | "exec" | "attach" | "portforward" | "proxy") => {
            if let Some(protocol) = connect::unsupported_protocol(http) {
                format.operation = Operation::UnsupportedUpgrade(protocol);
            }
            connect::build_call(info, http, parameters)?
        }
        (None, "POST", _) => builder.create_virtual(format)?,
        (None, ..) => return Err(not_allowed()),
        (_, "PUT" | "PATCH", _) if info.name.is_empty() => return Err(not_allowed()),
        (Some(resource), "GET", _) => builder.read(resource, format)?,
        (Some(resource), "POST", _) => builder.create(resource, format)?,
        (Some(resource), "PUT", part) => {
            builder.options("UpdateOptions")?;
            let body = builder.payload()?;
            Call::Update { resource, key: info.key(), part: parse_subresource(part)?, body }
        }
        (Some(resource), "PATCH", part) => builder.patch(resource, parse_subresource(part)?)?,
        (Some(resource), "DELETE", "") => builder.delete(resource, format)?,
        _ => return Err(not_allowed()),
    };
    if let Some(resource) = info.resource.filter(|_| !builder.has_unique_keys) {
        format.warnings = duplicates::check(resource, http, builder.request.field_validation)?;
    }
    Ok(builder.request)
}

/// Returns the 405 status for a method that the path does not support.
pub(crate) fn not_allowed() -> Status {
    const TEXT: &str = "the server does not allow this method on the requested resource";
    Status::new(405, Reason::MethodNotAllowed, TEXT)
}

/// Parses the name of a subresource that supports get, update and patch.
fn parse_subresource(part: &str) -> Result<Part, Status> {
    match part {
        "" => Ok(Part::Main),
        "status" => Ok(Part::Status),
        "scale" => Ok(Part::Scale),
        "finalize" => Ok(Part::Finalize),
        "approval" => Ok(Part::Approval),
        "ephemeralcontainers" => Ok(Part::EphemeralContainers),
        "resize" => Ok(Part::Resize),
        _ => Err(not_allowed()),
    }
}

/// A typed request under construction.
struct RequestBuilder<'a> {
    request: Request,
    info: &'a RequestInfo,
    http: &'a HttpRequest,
    parameters: &'a Parameters,
    /// Whether the body is known to repeat no key, so that it need not be parsed again.
    has_unique_keys: bool,
}

impl RequestBuilder<'_> {
    fn payload(&mut self) -> Result<Payload, Status> {
        let (value, has_unique_keys) = body::checked_object(self.http, self.info)?;
        self.has_unique_keys = has_unique_keys;
        Ok(Payload::Text(value))
    }

    /// Validates and applies the options common to all writes.
    fn options(&mut self, kind: &str) -> Result<(), Status> {
        self.set_write_options(options::write(self.parameters, kind)?);
        Ok(())
    }

    fn set_write_options(&mut self, options: WriteOptions) {
        self.request.dry_run = options.dry_run;
        self.request.field_validation = options.field_validation;
    }

    fn read(&mut self, resource: Resource, format: &mut ResponseFormat) -> Result<Call, Status> {
        let info = self.info;
        let parameters = self.parameters;
        if !info.name.is_empty() {
            return Ok(Call::Get {
                resource,
                key: info.key(),
                part: parse_subresource(&info.subresource)?,
            });
        }
        let selection = parameters::selection(resource, &info.namespace, parameters)?;
        if !parameters::is_true(parameters, "watch") {
            let version = options::list(parameters, selection.limit)?;
            return Ok(Call::List(Selection { version, ..selection }));
        }
        let timeout_secs = parameters::number(parameters, "timeoutSeconds")?;
        let start = options::watch(parameters)?;
        let bookmarks = parameters::is_true(parameters, "allowWatchBookmarks");
        format.set_watch(timeout_secs, start, bookmarks);
        let (version, from) = match start {
            WatchStart::InitialEvents(version) => (version, 0),
            WatchStart::After(revision) => (Version::Any, revision.unwrap_or(0)),
        };
        // Watches are not paginated, so `limit` and `continue` are ignored.
        let selection = Selection { version, limit: 0, continuation: Str::default(), ..selection };
        Ok(Call::Watch { selection, from, bookmarks })
    }

    fn create(&mut self, resource: Resource, format: &mut ResponseFormat) -> Result<Call, Status> {
        let info = self.info;
        let http = self.http;
        self.options("CreateOptions")?;
        match (resource, info.subresource.as_str()) {
            (Resource::PODS, "binding") => {
                format.operation = Operation::Bind(info.subresource.clone());
                bind(&info.name, info, &body::object(http, info)?)
            }
            (Resource::PODS, "eviction") => {
                format.operation = Operation::Evict;
                let (options, dry_run) = delete::eviction(&body::object(http, info)?, &info.name)?;
                self.request.dry_run |= dry_run;
                Ok(Call::Delete { resource, key: info.key(), options })
            }
            (Resource::SERVICEACCOUNTS, "token") => {
                format.operation = Operation::Create;
                Ok(Call::Token { key: info.key(), asked: body::object(http, info)? })
            }
            (_, "") if info.name.is_empty() => {
                if info.namespaced && info.namespace.is_empty() {
                    return Err(not_allowed());
                }
                format.operation = Operation::Create;
                let body = self.payload()?;
                Ok(Call::Create { resource, namespace: info.namespace.clone(), body })
            }
            _ => Err(not_allowed()),
        }
    }

    /// Handles a POST to a resource that is never stored: a Binding or a review.
    fn create_virtual(&mut self, format: &mut ResponseFormat) -> Result<Call, Status> {
        let info = self.info;
        let http = self.http;
        let body = body::object(http, info)?;
        if info.plural == "bindings" {
            self.options("CreateOptions")?;
            format.operation = Operation::Bind(Str::new_static("binding"));
            let name = body.at_path(&["metadata", "name"]).text().into();
            return bind(&name, info, &body);
        }
        let subject =
            Subject { user: self.request.user.clone(), groups: self.request.groups.clone() };
        let review = review::parse(info.kind, &body, &subject).ok_or_else(not_allowed)??;
        if format.is_table() {
            let text =
                format!("the resource {} does not support being converted to a Table", info.plural);
            return Err(Status::new(406, Reason::NotAcceptable, text));
        }
        format.operation = Operation::Review(info.kind, body);
        Ok(Call::Review(review))
    }

    fn patch(&mut self, resource: Resource, part: Part) -> Result<Call, Status> {
        let is_apply = body::is_apply(self.http)?;
        self.set_write_options(options::patch(self.parameters, is_apply)?);
        let patch = body::patch(self.http, parameters::is_true(self.parameters, "force"))?;
        Ok(Call::Patch { resource, key: self.info.key(), part, patch })
    }

    fn delete(&mut self, resource: Resource, format: &mut ResponseFormat) -> Result<Call, Status> {
        let info = self.info;
        let (options, dry_run) = delete::options(self.http, self.parameters)?;
        self.request.dry_run = dry_run;
        format.operation = Operation::Delete;
        if !info.name.is_empty() {
            return Ok(Call::Delete { resource, key: info.key(), options });
        }
        if !info.verbs.contains(&"deletecollection") || info.namespaced && info.namespace.is_empty()
        {
            return Err(not_allowed());
        }
        let selection = parameters::selection(resource, &info.namespace, self.parameters)?;
        let version = options::list(self.parameters, selection.limit)?;
        let selection = Selection { version, ..selection };
        Ok(Call::DeleteCollection { selection, options })
    }
}

/// Builds the call that binds pod `name` to the node in `body`. Models BindingREST Create and
/// ValidatePodBinding, whose errors carry no status reason.
fn bind(name: &Str, info: &RequestInfo, body: &Value) -> Result<Call, Status> {
    if name.is_empty() {
        return Err(Status::bad_request("Name parameter required."));
    }
    if body.at_path(&["metadata", "name"]).text() != name.as_str() {
        return Err(Status::bad_request("name in URL does not match name in Binding object"));
    }
    let kind = body.at_path(&["target", "kind"]);
    let node = body.at_path(&["target", "name"]);
    let mut errors = Vec::new();
    if !matches!(kind.text(), "" | "Node") {
        let kind = quote(kind.text());
        let supported = "supported values: \"Node\", \"<empty>\"";
        errors.push(format!("target.kind: Unsupported value: {kind}: {supported}"));
    }
    if node.text().is_empty() {
        errors.push("target.name: Required value".into());
    }
    match &errors[..] {
        [] => {}
        [one] => return Err(Status::new(500, Reason::Unknown, one.as_str())),
        all => return Err(Status::new(500, Reason::Unknown, format!("[{}]", all.join(", ")))),
    }
    let uid = Uid::of(body.at_path(&["metadata", "uid"]).text());
    let key = orrery_api::Key::new(&info.namespace, name);
    Ok(Call::Bind { key, uid, node: node.text().into() })
}
