//! Response encoding: writes results in the format that the client negotiated.
//!
//! Models apiserver/pkg/endpoints/handlers/response.go and responsewriters/writers.go.

use super::negotiation::{self, MediaType, Representation};
use super::objects::{self, IncludeObject};
use super::options::WatchStart;
use super::parameters::{self, Parameters};
use super::request_info::RequestInfo;
use super::{review, status, write};
use orrery_api::rpc::{ListMeta, Response, ResponseBody, Table};
use orrery_api::{
    Clock, Collection, HttpRequest, HttpResponse, Object, Resource, Status, Str, Value,
};
use orrery_sim::Duration;

/// The negotiated encoding of a response.
#[derive(Clone, Debug, Default)]
pub(crate) struct ResponseFormat {
    /// The serialization.
    pub media: MediaType,
    /// The representation requested with `as=` in the `Accept` header.
    pub representation: Representation,
    /// The content of each table row besides its cells.
    pub include_object: IncludeObject,
    /// Whether JSON is indented.
    pub pretty: bool,
    /// The clock in which the client measures time.
    pub clock: Clock,
    /// The requested resource.
    pub resource: Option<Resource>,
    /// The list kind of that resource.
    pub list_kind: Str,
    pub operation: Operation,
    /// The warnings about the encoding of the request body.
    pub warnings: Vec<Str>,
}

/// The operation, where it affects the response's status code or body.
#[derive(Clone, Debug, Default)]
pub(crate) enum Operation {
    /// A get, list, update or patch.
    #[default]
    Plain,
    Create,
    /// A delete of one object or a collection.
    Delete,
    /// A pod binding, through the named subresource.
    Bind(Str),
    /// A pod eviction.
    Evict,
    /// An authentication or authorization review: its kind and the submitted object.
    Review(&'static str, Value),
    /// A connection upgrade to the named, unsupported protocol.
    UnsupportedUpgrade(Str),
    Watch {
        /// The client's timeout; `None` leaves it to the server.
        timeout: Option<Duration>,
        /// Whether the watch starts with events for all existing objects.
        initial_events: bool,
        /// Whether a bookmark marks the end of the initial events.
        initial_bookmark: bool,
    },
}

impl ResponseFormat {
    /// Negotiates the format from a request's headers and parameters.
    pub(crate) fn negotiate(
        info: Option<&RequestInfo>,
        http: &HttpRequest,
        parameters: &Parameters,
    ) -> Result<Self, Status> {
        let is_list = info.is_some_and(|info| info.name.is_empty()) && http.method == "GET";
        let is_watch = is_list && parameters::is_true(parameters, "watch");
        let (media, representation) =
            negotiation::negotiate(http.header("accept"), is_list, is_watch)?;
        let agent = http.header("user-agent");
        // These user agents get indented output by default. Models isPrettyPrint.
        let is_interactive =
            ["curl", "Wget", "Mozilla/5.0"].iter().any(|start| agent.starts_with(start));
        let has_pretty = parameters.iter().any(|(name, _)| name == "pretty");
        let pretty =
            if has_pretty { parameters::is_true(parameters, "pretty") } else { is_interactive };
        let include_object = match parameters::text(parameters, "includeObject") {
            "None" => IncludeObject::Bare,
            "Object" => IncludeObject::Full,
            _ => IncludeObject::Metadata,
        };
        Ok(Self {
            media,
            representation,
            include_object,
            pretty,
            clock: http.clock,
            ..Self::default()
        })
    }

    /// Returns the format for a request that created its object, as server-side apply can.
    pub(crate) fn for_created(&self) -> Self {
        match self.operation {
            Operation::Plain => Self { operation: Operation::Create, ..self.clone() },
            _ => self.clone(),
        }
    }

    /// Records the requested resource.
    pub(crate) fn set_resource(&mut self, info: &RequestInfo) {
        self.resource = info.resource;
        self.list_kind = info.list_kind.clone();
    }

    /// Records that the request is a watch, with its timeout in seconds and its starting point.
    pub(crate) fn set_watch(&mut self, secs: Option<i64>, start: WatchStart, bookmarks: bool) {
        // The timeout is capped at a day. A negative timeout ends the watch at once.
        let timeout = secs.filter(|secs| *secs != 0).map(|secs| secs.clamp(0, 24 * 3600));
        let to_duration = |secs: i64| self.clock.lasting(Duration::from_secs(secs.unsigned_abs()));
        let timeout = timeout.map(to_duration);
        let initial_events = matches!(start, WatchStart::InitialEvents(_));
        self.operation = Operation::Watch {
            timeout,
            initial_events,
            initial_bookmark: initial_events && bookmarks,
        };
    }

    /// Returns the watch timeout, if the client set one.
    pub(crate) fn watch_timeout(&self) -> Option<Duration> {
        match &self.operation {
            Operation::Watch { timeout, .. } => *timeout,
            _ => None,
        }
    }

    /// Returns whether the watch times out immediately.
    pub(crate) fn has_zero_timeout(&self) -> bool {
        self.watch_timeout() == Some(Duration::ZERO)
    }

    /// Returns the error for an upgrade to an unsupported protocol, if one was requested.
    pub(crate) fn upgrade_error(&self) -> Option<Status> {
        let Operation::UnsupportedUpgrade(protocol) = &self.operation else { return None };
        let text = format!("unable to upgrade: {protocol} is not supported, use WebSockets");
        Some(Status::bad_request(text))
    }

    /// Returns whether the watch starts with events for all existing objects.
    pub(crate) fn sends_initial_events(&self) -> bool {
        matches!(self.operation, Operation::Watch { initial_events: true, .. })
    }

    /// Returns whether the watch sends a bookmark after its initial events.
    pub(crate) fn sends_initial_bookmark(&self) -> bool {
        matches!(self.operation, Operation::Watch { initial_bookmark: true, .. })
    }

    /// Encodes a response in this format.
    pub(crate) fn encode(&self, response: Response) -> HttpResponse {
        let Response { result, warnings } = response;
        let encoded = match result {
            Ok(ResponseBody::Http(response)) => (*response).clone(),
            Ok(ResponseBody::Watching) => {
                let streams = HttpResponse::new(200, self.media_type(), "");
                HttpResponse { streams: true, ..streams }
            }
            Ok(reply) => match self.document(reply) {
                Ok((code, document)) => self.encode_json(code, document),
                Err(status) => self.encode_failure(status),
            },
            Err(status) => self.encode_failure(status),
        };
        let warnings = warnings.iter().chain(&self.warnings).cloned().collect();
        HttpResponse { warnings, ..encoded }
    }

    /// Builds a response in this format from a JSON document.
    pub(crate) fn encode_json(&self, code: u16, json: String) -> HttpResponse {
        let body = match (self.media, self.pretty) {
            (MediaType::Yaml, _) => write::yaml(&json),
            (MediaType::Json, true) => write::indented(&json),
            (MediaType::Json, false) => json + "\n",
        };
        HttpResponse::new(code, self.media_type(), body)
    }

    /// Encodes a failure `Status` in this format.
    pub(crate) fn encode_failure(&self, mut status: Status) -> HttpResponse {
        if let (Operation::Bind(part), true) = (&self.operation, status.is_conflict()) {
            // A binding conflict names the subresource: `pods/binding "a"`.
            status.message =
                status.message.replacen("on pods ", &format!("on pods/{part} "), 1).into();
        }
        let retry_after_secs = status.retry_after_secs;
        let response = self.encode_json(status.code, status::failure(&status));
        HttpResponse { retry_after_secs, ..response }
    }

    /// Encodes a watch event as one newline-terminated line. Uses `table` for the object, if given.
    pub(crate) fn watch_event(&self, name: &str, object: &Object, table: Option<Table>) -> String {
        let requested = self.resource.unwrap_or(object.resource());
        let object = match table {
            Some(table) => {
                let meta = ListMeta::complete(object.revision);
                objects::table(requested, &Table { meta, ..table }, self.include_object)
            }
            None => self.object(requested, object),
        };
        format!("{{\"type\":\"{name}\",\"object\":{object}}}\n")
    }

    /// Returns whether the client requested a Table.
    pub(crate) fn is_table(&self) -> bool {
        self.representation == Representation::Table
    }

    /// Encodes the `ERROR` event that ends a watch.
    pub(crate) fn watch_error(&self, status: &Status) -> String {
        format!("{{\"type\":\"ERROR\",\"object\":{}}}\n", status::failure(status))
    }

    const fn media_type(&self) -> &'static str {
        match self.media {
            MediaType::Json => "application/json",
            MediaType::Yaml => "application/yaml",
        }
    }

    /// Returns the status code and JSON body for a successful result.
    fn document(&self, reply: ResponseBody) -> Result<(u16, String), Status> {
        Ok(match (&self.operation, reply) {
            (Operation::Bind(_) | Operation::Evict, _) => (201, status::success(201, None)),
            (Operation::Review(kind, body), ResponseBody::Value(value)) => {
                (201, objects::value(&review::with_status(kind, body, value)))
            }
            (Operation::Delete, ResponseBody::Object(object)) if delete_returns_status(&object) => {
                (200, status::success(200, Some(&object)))
            }
            (operation, ResponseBody::Object(object)) => {
                let code = if matches!(operation, Operation::Create) { 201 } else { 200 };
                (code, self.object(self.resource.unwrap_or(object.resource()), &object))
            }
            (Operation::Create, ResponseBody::Value(value)) => (201, objects::value(&value)),
            (_, ResponseBody::Value(value)) => (200, objects::value(&value)),
            (_, ResponseBody::List(resource, objects, meta)) => {
                (200, self.list(resource, &objects, &meta))
            }
            (_, ResponseBody::Table(table)) => {
                let requested = self.resource.unwrap_or(table.resource);
                (200, objects::table(requested, &table, self.include_object))
            }
            (
                _,
                ResponseBody::Done
                | ResponseBody::Watching
                | ResponseBody::Served(..)
                | ResponseBody::Http(_),
            ) => (200, status::success(200, None)),
        })
    }

    /// Encodes an object in the requested representation.
    fn object(&self, requested: Resource, object: &Object) -> String {
        let converted = objects::to_version(requested, object);
        match self.representation {
            Representation::Metadata => objects::metadata(&converted),
            _ => objects::value(&converted),
        }
    }

    fn list(&self, requested: Resource, all: &Collection, meta: &ListMeta) -> String {
        if self.representation == Representation::Metadata {
            let item = |object: &Object| objects::metadata(&objects::to_version(requested, object));
            let items: Vec<String> = all.iter().map(item).collect();
            return objects::list("PartialObjectMetadataList", "meta.k8s.io/v1", meta, &items);
        }
        let item = |object: &Object| objects::item(&objects::to_version(requested, object));
        let items: Vec<String> = all.iter().map(item).collect();
        objects::list(&self.list_kind, &requested.api_version(), meta, &items)
    }
}

/// Returns whether a delete responds with a `Status`. It does once the object is gone, except for
/// kinds that return their final state.
fn delete_returns_status(object: &Object) -> bool {
    let meta = object.meta();
    let is_finalizing = meta.is_deleting() && !meta.finalizers.is_empty();
    !is_finalizing && !returns_deleted_object(object.resource())
}

/// Returns whether a delete responds with the object's final state. Models ReturnDeletedObject.
pub(super) fn returns_deleted_object(resource: Resource) -> bool {
    const RESOURCES: [Resource; 17] = [
        Resource::CSIDRIVERS,
        Resource::CSINODES,
        Resource::DEVICECLASSES,
        Resource::NAMESPACES,
        Resource::PERSISTENTVOLUMECLAIMS,
        Resource::PERSISTENTVOLUMES,
        Resource::PODS,
        Resource::PODTEMPLATES,
        Resource::RESOURCECLAIMS,
        Resource::RESOURCECLAIMTEMPLATES,
        Resource::RESOURCEQUOTAS,
        Resource::RESOURCESLICES,
        Resource::SERVICEACCOUNTS,
        Resource::SERVICES,
        Resource::STORAGECLASSES,
        Resource::VOLUMEATTACHMENTS,
        Resource::VOLUMEATTRIBUTESCLASSES,
    ];
    RESOURCES.contains(&resource)
}
