//! Resource request routing: maps a method and path to a typed call.
//!
//! Models the routes of apiserver/pkg/endpoints/installer.go and the request parsing in their
//! handlers.

use super::form::{Form, Purpose};
use super::options::{self, Beginning, Writing};
use super::parameters::{self, Parameters};
use super::path::Place;
use super::{body, connect, delete, review};
use orrery_api::rpc::{Call, FieldValidation, Part, Payload, Request, Selection, Subject, Version};
use orrery_api::types::Uid;
use orrery_api::{HttpRequest, Reason, Resource, Status, Str, Value, quote};

/// The enclosing request, its HTTP request, and the query parameters.
type Came<'a> = (&'a Request, &'a HttpRequest, &'a Parameters);

/// Builds the typed request for the resource in `info`, and records in `format` how to respond.
pub fn of(place: &Place, came: Came<'_>, form: &mut Form) -> Result<Request, Status> {
    let (request, http, parameters) = came;
    form.about(place);
    let mut asked = Asked {
        request: Request {
            manager: parameters::manager(parameters, &request.agent),
            as_table: form.is_table(),
            field_validation: FieldValidation::Ignore,
            ..request.clone()
        },
        place,
        http,
        parameters,
    };
    asked.request.call = match (place.resource, http.method.as_str(), place.part.as_str()) {
        (Some(_), _, "log" | "exec" | "attach" | "portforward" | "proxy") => {
            if let Some(protocol) = connect::unspoken(http) {
                form.purpose = Purpose::Unspoken(protocol);
            }
            connect::of(place, http, parameters)?
        }
        (None, "POST", _) => asked.unstored(form)?,
        (None, ..) => return Err(not_allowed()),
        (_, "PUT" | "PATCH", _) if place.name.is_empty() => return Err(not_allowed()),
        (Some(resource), "GET", _) => asked.read(resource, form)?,
        (Some(resource), "POST", _) => asked.create(resource, form)?,
        (Some(resource), "PUT", part) => {
            asked.options("UpdateOptions")?;
            let body = Payload::Text(body::object(http, place)?);
            Call::Update { resource, key: place.key(), part: part_of(part)?, body }
        }
        (Some(resource), "PATCH", part) => asked.patch(resource, part_of(part)?)?,
        (Some(resource), "DELETE", "") => asked.delete(resource, form)?,
        _ => return Err(not_allowed()),
    };
    Ok(asked.request)
}

/// Returns the 405 status for a method that the path does not support.
pub fn not_allowed() -> Status {
    const TEXT: &str = "the server does not allow this method on the requested resource";
    Status::new(405, Reason::MethodNotAllowed, TEXT)
}

/// Parses the name of a subresource that supports get, update and patch.
fn part_of(part: &str) -> Result<Part, Status> {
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
struct Asked<'a> {
    request: Request,
    place: &'a Place,
    http: &'a HttpRequest,
    parameters: &'a Parameters,
}

impl Asked<'_> {
    /// Validates and applies the options common to all writes.
    fn options(&mut self, kind: &str) -> Result<(), Status> {
        self.take_in(options::write(self.parameters, kind)?);
        Ok(())
    }

    fn take_in(&mut self, writing: Writing) {
        self.request.dry_run = writing.dry_run;
        self.request.field_validation = writing.field_validation;
    }

    fn read(&mut self, resource: Resource, form: &mut Form) -> Result<Call, Status> {
        let (place, parameters) = (self.place, self.parameters);
        if !place.name.is_empty() {
            return Ok(Call::Get { resource, key: place.key(), part: part_of(&place.part)? });
        }
        let selection = parameters::selection(resource, &place.namespace, parameters)?;
        if !parameters::is_on(parameters, "watch") {
            let version = options::list(parameters, selection.limit)?;
            return Ok(Call::List(Selection { version, ..selection }));
        }
        let timeout_secs = parameters::number(parameters, "timeoutSeconds")?;
        let beginning = options::watch(parameters)?;
        let bookmarks = parameters::is_on(parameters, "allowWatchBookmarks");
        form.watches(timeout_secs, beginning, bookmarks);
        let (version, from) = match beginning {
            Beginning::All(version) => (version, 0),
            Beginning::After(revision) => (Version::Any, revision.unwrap_or(0)),
        };
        // Watches are not paginated, so `limit` and `continue` are ignored.
        let selection = Selection { version, limit: 0, continuation: Str::default(), ..selection };
        Ok(Call::Watch { selection, from, bookmarks })
    }

    fn create(&mut self, resource: Resource, form: &mut Form) -> Result<Call, Status> {
        let (place, http) = (self.place, self.http);
        self.options("CreateOptions")?;
        match (resource, place.part.as_str()) {
            (Resource::PODS, "binding") => {
                form.purpose = Purpose::Bind(place.part.clone());
                bind(&place.name, place, &body::object(http, place)?)
            }
            (Resource::PODS, "eviction") => {
                form.purpose = Purpose::Evict;
                let (options, dry_run) =
                    delete::eviction(&body::object(http, place)?, &place.name)?;
                self.request.dry_run |= dry_run;
                Ok(Call::Delete { resource, key: place.key(), options })
            }
            (Resource::SERVICEACCOUNTS, "token") => {
                form.purpose = Purpose::Create;
                Ok(Call::Token { key: place.key(), asked: body::object(http, place)? })
            }
            (_, "") if place.name.is_empty() => {
                if place.namespaced && place.namespace.is_empty() {
                    return Err(not_allowed());
                }
                form.purpose = Purpose::Create;
                let body = Payload::Text(body::object(http, place)?);
                Ok(Call::Create { resource, namespace: place.namespace.clone(), body })
            }
            _ => Err(not_allowed()),
        }
    }

    /// Handles a POST to a resource that is never stored: a Binding or a review.
    fn unstored(&mut self, form: &mut Form) -> Result<Call, Status> {
        let (place, http) = (self.place, self.http);
        let body = body::object(http, place)?;
        if place.plural == "bindings" {
            self.options("CreateOptions")?;
            form.purpose = Purpose::Bind(Str::new_static("binding"));
            let name = body.at_path(&["metadata", "name"]).text().into();
            return bind(&name, place, &body);
        }
        let who = Subject { user: self.request.user.clone(), groups: self.request.groups.clone() };
        let review = review::of(place.kind, &body, &who).ok_or_else(not_allowed)??;
        form.purpose = Purpose::Review(place.kind, body);
        Ok(Call::Review(review))
    }

    fn patch(&mut self, resource: Resource, part: Part) -> Result<Call, Status> {
        let applies = body::applies(self.http)?;
        self.take_in(options::patch(self.parameters, applies)?);
        let patch = body::patch(self.http, parameters::is_on(self.parameters, "force"))?;
        Ok(Call::Patch { resource, key: self.place.key(), part, patch })
    }

    fn delete(&mut self, resource: Resource, form: &mut Form) -> Result<Call, Status> {
        let place = self.place;
        let (options, dry_run) = delete::options(self.http, self.parameters)?;
        self.request.dry_run = dry_run;
        form.purpose = Purpose::Delete;
        if !place.name.is_empty() {
            return Ok(Call::Delete { resource, key: place.key(), options });
        }
        if !place.verbs.contains(&"deletecollection")
            || place.namespaced && place.namespace.is_empty()
        {
            return Err(not_allowed());
        }
        let selection = parameters::selection(resource, &place.namespace, self.parameters)?;
        let version = options::list(self.parameters, selection.limit)?;
        let selection = Selection { version, ..selection };
        Ok(Call::DeleteCollection { selection, options })
    }
}

/// Builds the call that binds pod `name` to the node in `body`. Models BindingREST Create and
/// ValidatePodBinding, whose errors carry no status reason.
fn bind(name: &Str, place: &Place, body: &Value) -> Result<Call, Status> {
    if name.is_empty() {
        return Err(Status::bad_request("Name parameter required."));
    }
    if body.at_path(&["metadata", "name"]).text() != name.as_str() {
        return Err(Status::bad_request("name in URL does not match name in Binding object"));
    }
    let (kind, node) = (body.at_path(&["target", "kind"]), body.at_path(&["target", "name"]));
    let mut wrong = Vec::new();
    if !matches!(kind.text(), "" | "Node") {
        let kind = quote(kind.text());
        let supported = "supported values: \"Node\", \"<empty>\"";
        wrong.push(format!("target.kind: Unsupported value: {kind}: {supported}"));
    }
    if node.text().is_empty() {
        wrong.push("target.name: Required value".into());
    }
    match &wrong[..] {
        [] => {}
        [one] => return Err(Status::new(500, Reason::Unknown, one.as_str())),
        all => return Err(Status::new(500, Reason::Unknown, format!("[{}]", all.join(", ")))),
    }
    let uid = Uid::of(body.at_path(&["metadata", "uid"]).text());
    let key = orrery_api::Key::new(&place.namespace, name);
    Ok(Call::Bind { key, uid, node: node.text().into() })
}
